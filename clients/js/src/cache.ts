import type { Conversation } from "./conversations.js";
import { MusterError, asError } from "./error.js";
import type { SavedWindow } from "./window.js";

const FORMAT = 1;
const SAVE_MS = 500;
const LAST_USER = "cache"; // the key that names whose cache to remove if an unknown user signs out

/** A string store whose methods can be async, such as {@link indexedDbStore} or React Native's AsyncStorage. */
export interface CacheStore {
  getItem(key: string): string | null | undefined | Promise<string | null | undefined>;
  setItem(key: string, value: string): unknown;
  removeItem(key: string): unknown;
  /** Keeps the files of unsent messages across a reload. {@link indexedDbStore} has it. */
  blobs?: BlobStore;
}

/** A store for files. */
export interface BlobStore {
  get(key: string): Promise<Blob | null | undefined>;
  set(key: string, value: Blob): Promise<unknown>;
  remove(key: string): Promise<unknown>;
  keys(): Promise<string[]>;
}

/** The `cache` option. */
export interface CacheOptions {
  store: CacheStore;
  /**
   * The ID of the signed-in user, or a function that returns it. Without it, the cache opens only once a token names
   * the user, so not while the token function fails offline.
   */
  user?: string | (() => string | undefined);
}

/** @internal What is kept for one user. Later releases read it, so change `FORMAT` along with its fields. */
export interface Cached {
  conversations?: readonly Conversation[] | undefined;
  blocked?: string[] | undefined;
  /** The claims that named the user in their last token. */
  claims?: string[] | undefined;
  windows: [room: string, window: SavedWindow][];
}

/** @internal */
export interface CacheHost {
  /** Returns what to keep now. */
  contents(): Cached;
  /** Returns false if the client does not act for that user, so that it has ignored the data. */
  restore(user: string, cached: Cached): boolean;
  error(error: unknown): void;
}

interface Opened {
  user: string;
  loaded?: boolean;
  /** The value that this client has last read or written. */
  text?: string | null | undefined;
}

function parse(text: string | null | undefined): Cached | undefined {
  try {
    const { format, conversations, blocked, claims = [], windows } = JSON.parse(text ?? "");
    const isEntry = (m: SavedWindow["messages"][number]) => m.offset > 0 && typeof m.room === "string";
    const isWindow = ([room, w]: Cached["windows"][number]) => room && w.epoch && w.messages.every(isEntry);
    const valid = windows.every(isWindow) && (conversations ?? []).every((c: Conversation) => c.room && c.epoch);
    if (format !== FORMAT || !valid) return undefined;
    return { conversations, blocked: blocked && [...blocked], claims: [...claims], windows };
  } catch {
    return undefined;
  }
}

/**
 * @internal
 * Keeps one user's conversations and recent messages on the device. They are one value in the store, which is replaced
 * as a whole, so nothing that the client has discarded stays behind. Store operations run one at a time.
 */
export class DeviceCache {
  #store: CacheStore;
  #named: CacheOptions["user"];
  #prefix: string;
  #host: CacheHost;
  #open: Opened | undefined;
  #tasks: Promise<unknown> = Promise.resolve();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #reported = false;

  constructor({ store, user }: CacheOptions, prefix: string, host: CacheHost) {
    this.#store = store;
    this.#named = user;
    this.#prefix = prefix;
    this.#host = host;
  }

  /** The user whom the application names, or "". */
  get named(): string {
    return (typeof this.#named === "function" ? this.#named() : this.#named) ?? "";
  }
  #key(user: string): string {
    return `${this.#prefix}cache.${user}`;
  }
  #enqueue(task: () => unknown): void {
    this.#tasks = this.#tasks.then(task).catch((error) => {
      const message = `the cache is not available: ${asError(error)?.message}`;
      if (!this.#reported) this.#host.error(new MusterError({ name: "CACHE_FAILED", message }));
      this.#reported = true;
    });
  }

  /** Restores a user's data, unless that has been done, and saves theirs from then on. */
  open(user: string): void {
    if (!user || user === this.#open?.user) return;
    const open: Opened = (this.#open = { user });
    this.#enqueue(async () => {
      try {
        open.text = await this.#store.getItem(this.#key(user));
        const cached = parse(open.text);
        if (cached && open === this.#open && !this.#host.restore(user, cached)) this.#open = undefined;
      } finally {
        open.loaded = true;
        this.changed();
      }
    });
  }
  changed(): void {
    if (this.#open?.loaded) this.#timer ??= setTimeout(() => this.flush(), SAVE_MS);
  }
  /** Saves the pending changes now. */
  flush(): void {
    const open = this.#open;
    if (!this.#timer || !open?.loaded) return;
    this.#stopTimer();
    this.#enqueue(async () => {
      if (open !== this.#open) return;
      const contents = this.#host.contents();
      const text = JSON.stringify({ format: FORMAT, ...contents });
      if (text === open.text || (!open.text && !contents.conversations && !contents.windows.length)) return;
      await this.#write(open.user, text);
      open.text = text;
    });
  }
  async #write(user: string, text: string): Promise<void> {
    try {
      await this.#store.setItem(this.#key(user), text);
      await this.#store.setItem(this.#prefix + LAST_USER, user);
    } catch (error) {
      await this.#store.removeItem(this.#key(user)); // the old value may hold messages that have been erased since
      throw error;
    }
  }
  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
  /** Removes the data of a user who has gone. If they are unknown, it removes those of the last user. */
  remove(known: string): void {
    const given = known || this.named;
    this.#stopTimer();
    this.#open = undefined;
    if (typeof this.#named === "string") this.#named = undefined; // the next user may be someone else
    this.#enqueue(async () => {
      if (given) await this.#store.removeItem(this.#key(given));
      const last = await this.#store.getItem(this.#prefix + LAST_USER);
      if (!last || (given && last !== given)) return;
      await this.#store.removeItem(this.#key(last));
      await this.#store.removeItem(this.#prefix + LAST_USER);
    });
  }
}
