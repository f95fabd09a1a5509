import type { Conn } from "./conn.js";
import { type MusterError, asError } from "./error.js";
import { type ListSync, namedBy } from "./listsync.js";
import { backoff } from "./retry.js";
import type { Session } from "./session.js";
import type * as wire from "./wire.js";

const RELOAD_MS = 1_000; // the first wait after a partial list
const FIRST_ROWS = 100; // `connect` resolves with this many conversations

/** @internal */
export interface ListLoaderHost {
  readonly session: Session;
  /** A page of a sync has brought these profiles. */
  namesSynced(profiles: wire.Profile[]): void;
  /** A sync has ended. The server watches the profiles of these users. */
  listSynced(users: string[]): void;
  retry(conn: Conn, error: MusterError, again: () => void): void;
}

/** The rows that a loader fills; see `Conversations`. */
interface Rows {
  /** By room, the users whose names it needs. */
  readonly names: Map<string, string[]>;
  get(room: string): unknown;
  /** Starts a load, and returns whether the list is wanted. */
  begin(): boolean;
  take(c: wire.Conversation): void;
  /** The last page has arrived. */
  finish(partial: boolean): void;
  /** A load has failed, for good unless the error is retryable. */
  fail(error: MusterError, isCurrent: boolean): void;
}

/** @internal Updates the conversation list with the pages of a `sync`, and repeats a partial or failed one. */
export class ListLoader {
  /** The sync that has further pages. `unread` is the server's total. */
  running: { conn: Conn; unread?: number | undefined; firstRows: Promise<void> } | undefined;
  #host: ListLoaderHost;
  #sync: ListSync;
  #rows: Rows;
  #loads = 0; // only the latest one may change the rows
  #timer: ReturnType<typeof setTimeout> | undefined; // runs while the list is partial

  constructor(host: ListLoaderHost, sync: ListSync, rows: Rows) {
    this.#host = host;
    this.#sync = sync;
    this.#rows = rows;
  }

  /** Ignores the pages in flight. */
  clear(): void {
    this.running = undefined;
    this.#loads++;
  }
  stop(): void {
    clearTimeout(this.#timer);
  }
  /** `first` has the first page, if the reply to `connect` had it. `tries` counts the earlier partial loads. */
  async load(conn: Conn, first?: wire.SyncReply, tries = 0): Promise<void> {
    this.stop();
    const number = ++this.#loads;
    const current = () => number === this.#loads && conn === this.#host.session.conn;
    const reloadLater = () => {
      this.#timer = setTimeout(() => current() && this.load(conn, undefined, tries + 1), backoff(tries, RELOAD_MS));
    };
    if (!this.#rows.begin()) return;
    try {
      await this.#syncPages(conn, first, current, reloadLater);
    } catch (error) {
      this.#rows.fail(asError(error), current());
      this.#host.retry(conn, asError(error), () => void this.load(conn));
    }
  }
  /** Applies the changes since the last sync. A sync shows the list as it was at its start, also on later pages. */
  async #syncPages(conn: Conn, first: wire.SyncReply | undefined, current: () => boolean, reloadLater: () => void) {
    const sync = this.#sync;
    const rows = this.#rows;
    const { names } = rows;
    const declared = first && sync.requestOf(conn, first);
    const request = declared ?? sync.request();
    let release = () => {};
    const firstRows = new Promise<void>((resolve) => (release = resolve));
    const running = (this.running = { conn, firstRows, unread: undefined as number | undefined });
    try {
      let page = (declared && first) || (await conn.call("sync", request.params));
      for (let count = 0; current(); page = await conn.call("sync", sync.next)) {
        running.unread = page.unread;
        sync.apply(page);
        for (const c of page.conversations ?? []) {
          names.set(c.room, namedBy(c));
          rows.take(c);
          if (++count === FIRST_ROWS) release();
        }
        this.#host.namesSynced(page.profiles ?? []);
        if (page.more || !current()) continue;
        if (page.partial) reloadLater();
        else sync.complete(request);
        return rows.finish(!!page.partial);
      }
    } finally {
      release();
      if (this.running === running) this.running = undefined;
      const users: string[] = [];
      names.forEach((named, room) => rows.get(room) && users.push(...named));
      if (current()) this.#host.listSynced(users);
    }
  }
}
