import type { DurableQueue } from "./durable.js";
import type { MusterError } from "./error.js";
import { UNDO, firstIdOf } from "./queuerules.js";
import { sameItems } from "./reuse.js";
import type { DurableWrite } from "./storedqueue.js";
import type * as wire from "./wire.js";
import type { MessageUpload, WriteData } from "./writes.js";

const OWN = "own "; // starts the key of the user's own messages
const BOOKKEEPING = ["read", "thread.read", "upload"];

/** A change of this user that the server has not confirmed. See {@link Muster#unsent}. */
export interface UnsentChange<Body = unknown> {
  /** Identifies the change across retries and reloads. For a message, it is the {@link Message#key}. */
  readonly key: string;
  /** The command, such as `send`, `edit`, `delete`, `react`, `conversation` or `room.quit`. */
  readonly method: string;
  readonly room?: string | undefined;
  /** The other user, if the command names one instead of a room. */
  readonly user?: string | undefined;
  /** The fields of the command. */
  readonly params: Readonly<Record<string, unknown>>;
  /** The content of a message or an edit. */
  readonly body?: Body | undefined;
  readonly files?: readonly wire.Attachment[] | undefined;
  /** See {@link Message#uploads}. */
  readonly uploads?: readonly MessageUpload[] | undefined;
  /** When the user made or last retried the change, in Unix milliseconds. */
  readonly at: number;
  /** Only a message or an edit stays in the list when it has failed. */
  readonly state: "sending" | "failed";
  readonly error?: MusterError | undefined;
}

/**
 * Summarizes {@link Muster#unsent}: `unknown` until the stored queue has been read, `sending` while a change is
 * waiting, `failed` if only failures are left, and otherwise `none`.
 */
export type UnsentState = "unknown" | "sending" | "failed" | "none";

const isListed = ({ data: { method, key, local, automatic, cancelled } }: DurableWrite) =>
  !BOOKKEEPING.includes(method) && !local && !automatic && !cancelled && !key?.endsWith(UNDO);

/** @internal Returns the key of a message of this user. */
export const ownKey = (firstId: string): string => OWN + firstId;
/** @internal The reverse of {@link ownKey}. */
export const idOfKey = (key = ""): string => (key.startsWith(OWN) ? key.slice(OWN.length) : "");

/** @internal The user's unconfirmed work in all rooms. */
export class UnsentList {
  #writes: DurableQueue;
  #emit: (list: readonly UnsentChange[]) => void;
  #items = new WeakMap<WriteData, UnsentChange>();
  #list: readonly UnsentChange[] = Object.freeze([]);
  #isOutdated = false;
  #isNotifying = false;
  #reported: [readonly UnsentChange[], UnsentState];

  constructor(writes: DurableQueue, emit: (list: readonly UnsentChange[]) => void) {
    this.#writes = writes;
    this.#emit = emit;
    this.#reported = [this.#list, this.state];
  }

  get list(): readonly UnsentChange[] {
    if (!this.#isOutdated) return this.#list;
    const { failed, list } = this.#writes;
    const items = [...failed, ...list].filter(isListed).map((write) => this.#itemOf(write));
    const waiting = items.splice(items.filter(({ error }) => error).length);
    const all = mergeByTime(items, waiting);
    if (!sameItems(all, this.#list)) this.#list = Object.freeze(all);
    this.#isOutdated = false;
    return this.#list;
  }
  get state(): UnsentState {
    const { isComplete, list, failed } = this.#writes;
    if (!isComplete) return "unknown";
    if (list.some(isListed)) return "sending";
    return failed.size ? "failed" : "none";
  }
  #itemOf({ data, uploads, error }: DurableWrite): UnsentChange {
    const known = this.#items.get(data);
    if (known) return known;
    const { method, attachments: files, at } = data;
    const params = { ...data.params, ...data.amendment };
    const key = method === "send" ? ownKey(firstIdOf(data)) : (data.key ?? "");
    const target = { room: params.room || undefined, user: params.user };
    const state = error ? "failed" : "sending";
    const item = { key, method, ...target, params, body: params.body, files, uploads, at, state, error } as const;
    this.#items.set(data, item);
    return item;
  }
  /** Returns the write that has a key of this list. */
  find(key: string | undefined): DurableWrite | undefined {
    const write = this.#writes.get(key) ?? this.#writes.find(idOfKey(key)).find(isListed);
    return write && isListed(write) ? write : undefined;
  }

  queueChanged(writes: WriteData[]): void {
    for (const data of writes) this.#items.delete(data);
    this.#isOutdated ||= writes.some(({ method }) => method !== "read");
    if (this.#isNotifying) return;
    this.#isNotifying = true;
    queueMicrotask(() => {
      const [list, state] = this.#reported;
      this.#isNotifying = false;
      this.#reported = [this.list, this.state];
      if (list !== this.#reported[0] || state !== this.#reported[1]) this.#emit(this.#list);
    });
  }
}

/** Places the failures among the waiting changes, which keep their order even if the clock has jumped. */
function mergeByTime(failed: UnsentChange[], waiting: UnsentChange[]): UnsentChange[] {
  const all: UnsentChange[] = [];
  let next = 0;
  for (const item of failed.sort((a, b) => a.at - b.at)) {
    while ((waiting[next]?.at ?? Infinity) < item.at) all.push(waiting[next++] as UnsentChange);
    all.push(item);
  }
  return [...all, ...waiting.slice(next)];
}
