import { MusterError, asError } from "./error.js";
import { once } from "./once.js";
import type { Session } from "./session.js";
import type { SafeStore } from "./storage.js";
import { messageId, messageTime } from "./tab.js";
import type * as wire from "./wire.js";

const KEY = "unsent";
const STORED = 500; // messages
const FAILED = 50; // that a room goes on to show
const ORPHAN_MS = 20_000; // after which one tab sends what another has left
const NEW_ID_MS = { old: 12 * 3_600_000, ahead: 5 * 60_000 }; // the server takes ids of 24 h, and 10 min ahead

/** A message to display: either a log entry, or one of this user's messages that is not in the log yet. */
export interface Message extends Omit<wire.RoomMessage, "offset"> {
  /** The position in the log, once the message is stored. */
  offset?: number;
  /** The recipient of a direct message. `room` is empty until the message is in the log. */
  user?: string;
  state: "sending" | "sent" | "failed";
  /** Why sending failed. */
  error?: MusterError;
}

/** A message as it is kept in storage. */
interface Unsent {
  user: string;
  device: string; // which sends it
  tried: boolean; // it may have been stored under its id
  at: number;
  send: wire.Send;
}
/** @internal A room, or the one that this user and another have for themselves. */
export type Place = Pick<Message, "room" | "user">;
/** The id of a room has no end of line. */
const queueOf = ({ room, user }: Place) => (user ? `\n${user}` : room);

interface Teller {
  device(): string;
  /** Shows what has changed in a place. */
  show(place: Place): void;
  /** Whether a message that is stored, or has failed, is still to be shown. */
  keeps(message: Message): boolean;
  error(error: unknown): void;
}
interface Item {
  unsent: Unsent;
  message: Message;
  callers: { resolve(reply: wire.SendReply): void; reject(error: unknown): void }[];
  abort: AbortController;
}

/**
 * @internal
 * What this user writes into rooms, until it is stored there: in each room in order, one at a time, each once by its
 * id. It outlives the connection, and where there is storage the page.
 */
export class Sending {
  #session: Session;
  #store: SafeStore;
  #on: Teller;
  #queues = new Map<string, Item[]>();
  #running = new Set<string>(); // queues
  #user = ""; // who is connected, or was a moment ago
  #timer?: ReturnType<typeof setTimeout>;

  constructor(session: Session, store: SafeStore, on: Teller) {
    this.#session = session;
    this.#store = store;
    this.#on = on;
  }

  /** Resolves when the message is stored. */
  send(params: Omit<wire.Send, "client_id">, named = ""): Promise<wire.SendReply> {
    return new Promise((resolve, reject) => {
      const at = this.#session.serverTime();
      // as the body may change
      const send = JSON.parse(JSON.stringify({ ...params, client_id: named || messageId(at) }));
      const before = this.#find(send);
      if (before?.message.state === "sending") return before.callers.push({ resolve, reject });
      if (before) this.#remove(before);
      const now = !!this.#session.conn && !this.#queues.has(queueOf(send));
      const unsent = { user: this.#user, device: this.#on.device(), tried: !!named || now, at, send };
      this.#add(unsent).callers.push({ resolve, reject });
      if (this.#user) this.#write([...this.#stored(), unsent]); // else nobody knows yet who writes it
      this.#on.show(send);
      void this.#run(queueOf(send));
    });
  }
  /** Takes back a message that is not stored yet, or forgets one that has failed. */
  cancel(message: Place & Pick<Message, "client_id">): void {
    const item = this.#find(message);
    if (!item) return;
    this.#remove(item);
    this.#forget(item);
    this.#stop(item, new MusterError({ name: "CANCELLED", message: "the message was cancelled" }));
    this.#on.show(message);
  }
  /** What a room shows after the entries of its log, which was read up to an offset. */
  after(place: Place, entries: readonly wire.RoomMessage[] = [], last = 0): Message[] {
    const queues = place.user ? [place.room, queueOf(place)] : [place.room];
    const items = () => queues.flatMap((queue) => this.#queues.get(queue) ?? []);
    if (!items().length) return [];
    const there = new Set(entries.map((m) => m.client_id));
    for (const item of items()) {
      if (item.message.offset !== undefined && item.message.offset <= last) this.#remove(item);
    }
    return items().map((i) => i.message).filter((m) => !there.has(m.client_id));
  }

  /** A user is connected. Nobody sends what another one has written. */
  start(user: string): void {
    this.#user = user;
    for (const item of this.#all()) {
      if (!item.unsent.user) {
        item.unsent.user = user;
        item.message = { ...item.message, from: user };
        this.#write([...this.#stored(), item.unsent]);
      } else if (item.unsent.user !== user) {
        this.#remove(item);
        this.#stop(item, new MusterError({ name: "CLOSED", message: "a different user has connected" }));
        this.#on.show(item.message);
      }
    }
    this.#restore(true);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#restore(false), ORPHAN_MS);
  }
  /** The client was closed: what is not sent waits for the next connect. */
  end(): void {
    clearTimeout(this.#timer);
    this.#user = "";
    const error = new MusterError(
      { name: "CLOSED", message: "the client was closed; the message stays queued for the next connection" },
    );
    for (const item of this.#all()) for (const { reject } of item.callers.splice(0)) reject(error);
  }
  /** The user signs out. */
  clear(): void {
    for (const { message } of this.#all()) this.cancel(message);
  }

  #all(): Item[] {
    return [...this.#queues.values()].flat();
  }
  #find(of: Place & Pick<Message, "client_id">): Item | undefined {
    return this.#queues.get(queueOf(of))?.find((i) => i.message.client_id === of.client_id);
  }
  #add(unsent: Unsent, first = false): Item {
    const { send, at, user } = unsent;
    const { files: _ids, ...content } = send; // a stored message has descriptions of its files instead
    const item: Item = {
      unsent, message: { ...content, at, from: user, state: "sending" }, callers: [], abort: new AbortController(),
    };
    const items = this.#queues.get(queueOf(send)) ?? [];
    this.#queues.set(queueOf(send), items);
    if (first) items.unshift(item);
    else items.push(item);
    return item;
  }
  #remove(item: Item): void {
    const items = this.#queues.get(queueOf(item.message)) ?? [];
    items.splice(items.indexOf(item), 1);
    if (!items.length) this.#queues.delete(queueOf(item.message));
  }
  #stop(item: Item, error: MusterError): void {
    item.abort.abort(error);
    for (const { reject } of item.callers.splice(0)) reject(error);
  }

  // What is sent.

  async #run(queue: string): Promise<void> {
    if (!this.#user || this.#running.has(queue)) return;
    this.#running.add(queue);
    const next = () => this.#queues.get(queue)?.find((i) => i.message.state === "sending");
    for (let item: Item | undefined; this.#user && (item = next()); ) {
      await this.#deliver(item);
    }
    this.#running.delete(queue);
  }
  async #deliver(item: Item): Promise<void> {
    const { signal } = item.abort;
    try {
      const reply = await once(this.#session, "send", item.unsent.send, { client_id: () => this.#id(item), signal });
      this.#settle(item, { state: "sent", offset: reply.offset, at: reply.at });
      for (const { resolve } of item.callers) resolve(reply);
    } catch (thrown) {
      if (signal.aborted || !this.#user) return;
      const error = asError(thrown);
      this.#settle(item, { state: "failed", error });
      if (!item.callers.length) this.#on.error(error); // as when the page was loaded anew
      for (const { reject } of item.callers.splice(0)) reject(error);
    }
  }
  /** The id of a message that is sent now. One that was never sent may have waited for longer than its id is good. */
  #id(item: Item): string {
    const { unsent } = item;
    if (unsent.tried) return unsent.send.client_id;
    const before = unsent.send.client_id;
    const now = this.#session.serverTime();
    const age = now - messageTime(before);
    if (age > NEW_ID_MS.old || -age > NEW_ID_MS.ahead) {
      unsent.send = { ...unsent.send, client_id: messageId(now) };
      item.message = { ...item.message, client_id: unsent.send.client_id };
    }
    unsent.tried = true;
    this.#write(this.#stored().map((u) => (u.send.client_id === before ? unsent : u)));
    return unsent.send.client_id;
  }
  #settle(item: Item, now: Partial<Message>): void {
    item.message = { ...item.message, ...now };
    this.#forget(item);
    const failed = this.#queues.get(queueOf(item.message))?.filter((i) => i.message.state === "failed") ?? [];
    if (failed[FAILED]) this.#remove(failed[0] as Item);
    if (!this.#on.keeps(item.message)) this.#remove(item);
    this.#on.show(item.message);
  }

  // What is stored.

  #stored(): Unsent[] {
    try {
      return JSON.parse(this.#store.getItem(KEY) ?? "[]");
    } catch {
      return []; // spoiled
    }
  }
  /** What does not fit is in memory alone. */
  #write(list: Unsent[]): void {
    if (list.length) this.#store.keep(KEY, () => JSON.stringify(list.slice(0, STORED)));
    else this.#store.removeItem(KEY);
  }
  /** Takes a message out of the storage. */
  #forget({ unsent }: Item): void {
    this.#write(this.#stored().filter((u) => u.send.client_id !== unsent.send.client_id));
  }
  /**
   * Takes up what pages before this one have left; at first only those of this very tab, as others may be sending
   * theirs.
   */
  #restore(own: boolean): void {
    const device = this.#on.device();
    const left = this.#stored().filter(
      (u) => u.user === this.#user && (!own || u.device === device) && !this.#find(u.send),
    );
    for (const unsent of own ? left.reverse() : left) this.#add(unsent, own).unsent.tried ||= !own;
    for (const [queue, [first]] of [...this.#queues]) {
      if (first) this.#on.show(first.message);
      void this.#run(queue);
    }
  }
}
