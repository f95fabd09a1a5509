import type { Muster, MusterEvents, PresenceChange, RoomOptions } from "../index.js";

/** Something that components show: how to get it from the client, and to let go of it. */
export interface Source<T> {
  /** Sources with one key are the same thing. */
  key: unknown;
  /** What is shown before it has begun, and on a server. */
  empty: T;
  /** How its holder wants to be in the room. */
  wish?: RoomOptions;
  begin(hub: Hub, show: (value: T) => void): Begun;
}
interface Begun {
  end(): void;
  /** Told the wishes of all holders, oldest first, whenever they change. */
  want?(wishes: RoomOptions[]): void;
}
interface Topic {
  empty: unknown;
  value?: unknown;
  holders: Set<{ wish: RoomOptions; changed(): void }>;
  begun?: Begun;
}

export const userKey = (user: string): string => `user ${user}`;

/** What the components of one client hold. A source begins with its first holder, and ends after its last. */
export class Hub {
  static #all = new WeakMap<Muster, Hub>();
  #topics = new Map<unknown, Topic>();
  readonly muster: Muster;

  static of(muster: Muster): Hub {
    const hub = Hub.#all.get(muster) ?? new Hub(muster);
    Hub.#all.set(muster, hub);
    return hub;
  }
  private constructor(muster: Muster) {
    this.muster = muster;
    // One listener for all users: with one each, the first answer about n of them would cost n² calls.
    listen(muster, ["enter", "update", "leave"], (c: PresenceChange) => this.#show(userKey(c.user), c.presence));
  }

  value<T>(source: Source<T>): T {
    return (this.#topics.get(source.key)?.value as T | undefined) ?? source.empty;
  }
  /** Keeps a source going until the function that it returns is called. */
  hold<T>(source: Source<T>, changed = () => {}): () => void {
    const { key, wish = {} } = source;
    const topic: Topic = this.#topics.get(key) ?? { empty: source.empty, holders: new Set() };
    this.#topics.set(key, topic);
    topic.begun ??= source.begin(this, (value) => this.#topics.get(key) === topic && this.#show(key, value));
    const holder = { wish, changed };
    topic.holders.add(holder);
    this.#settle(key);
    return () => {
      topic.holders.delete(holder);
      // React ends effects and begins the next ones in one go, in strict mode all of them: the server is not to hear.
      queueMicrotask(() => this.#settle(key));
    };
  }

  #settle(key: unknown): void {
    const topic = this.#topics.get(key);
    if (topic?.holders.size) return topic.begun?.want?.([...topic.holders].map((holder) => holder.wish));
    this.#topics.delete(key);
    topic?.begun?.end();
  }
  #show(key: unknown, value: unknown): void {
    const topic = this.#topics.get(key);
    if (!topic || alike(topic.value ?? topic.empty, value)) return;
    topic.value = value;
    for (const { changed } of [...topic.holders]) changed();
  }
}

/** Whether two values are the same, or lists or plain objects of such. What the client has not changed is the same. */
function alike(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!plain(a) || !plain(b) || Array.isArray(a) !== Array.isArray(b)) return false;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => key in b && alike(a[key], b[key]));
}
const plain = (value: unknown): value is Record<string, unknown> =>
  Array.isArray(value) || (!!value && Object.getPrototypeOf(value) === Object.prototype);

/** Gives the `detail` of events to a function, until the one that it returns is called. */
export function listen<T>(target: EventTarget, types: string[], take: (detail: T) => void): () => void {
  const listener = (event: Event) => take((event as CustomEvent<T>).detail);
  for (const type of types) target.addEventListener(type, listener);
  return () => types.forEach((type) => target.removeEventListener(type, listener));
}

/** A part of the client that is there anyway, and that events report. */
export function part<T>(events: (keyof MusterEvents)[], empty: T, read: (muster: Muster) => T): Source<T> {
  return {
    key: events[0],
    empty,
    begin({ muster }, show) {
      show(read(muster));
      return { end: listen(muster, events, () => show(read(muster))) };
    },
  };
}
