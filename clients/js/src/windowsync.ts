import type { Conn } from "./conn.js";
import { type Conversation, isSilenced } from "./conversation.js";
import { type MusterError, asError } from "./error.js";
import { lists } from "./filter.js";
import type { Session } from "./session.js";
import { type SavedWindow, newestOf } from "./window.js";
import type * as wire from "./wire.js";

const ROOMS = 10; // per request
const LIMIT = 100; // new entries per room
const MUTED_LIMIT = 20; // a muted room that is further behind gets only the changes to its saved messages

/** @internal */
export interface WindowSyncHost {
  readonly session: Session;
  /** Returns a room's conversation, if the server has confirmed it. */
  confirmed(room: string): Conversation | undefined;
  isOpen(room: string): boolean;
  /** Whether the conversation list is syncing. It goes first, and tells which rooms have changed. */
  readonly listSyncing: boolean;
  /** A page has been applied. */
  windowsSynced(profiles: wire.Profile[]): void;
  retry(conn: Conn, error: MusterError, again: () => void): void;
}

/** The saved windows; see `SavedWindows`. */
interface Windows {
  get(room: string): SavedWindow | undefined;
  headOf(room: string): number;
  hasSpaceFor(at: number): boolean;
  replace(room: string, window: SavedWindow | undefined, head: number): void;
}

/** Returns a window after an update, or undefined if nothing is left to show. */
function updated(saved: SavedWindow | undefined, u: wire.SyncedRoom, limit = 0): SavedWindow | undefined {
  const { epoch = "", first: floor = 1, from = 1, to: last = 0, changed = [], messages: added = [] } = u;
  const filter = saved?.filter ?? {};
  const connects = !!saved && from <= saved.last + 1 && !saved.stopsAt;
  const kept = !u.discard && (connects || !limit) ? saved : undefined;
  const stopsAt = kept && !connects ? (kept.stopsAt ?? kept.last) : undefined;
  const first = Math.max(kept?.first ?? from, floor);
  const byOffset = new Map((kept ? [...kept.messages, ...changed, ...added] : added).map((m) => [m.offset, m]));
  const messages = [...byOffset.values()]
    .filter((m) => m.offset >= first && m.offset <= (stopsAt ?? last) && lists(filter, m))
    .sort((a, b) => a.offset - b.offset);
  if (!messages.length && !kept) return undefined;
  return newestOf({ epoch, first, last, stopsAt, more: first > Math.max(floor, 1), messages, filter });
}

/**
 * @internal
 * Updates saved windows with the command `sync`, and fetches the unread messages of rooms that have none. One request
 * is in flight at a time, so that it leaves a slow line to what is on screen.
 */
export class WindowSync {
  #host: WindowSyncHost;
  #saved: Windows;
  #due = new Set<string>();
  #busyOn: Conn | undefined;

  constructor(host: WindowSyncHost, saved: Windows) {
    this.#host = host;
    this.#saved = saved;
  }

  /** Returns whether a room's messages have yet to be fetched. */
  isDue(room: string): boolean {
    return this.#due.has(room) && !!this.#requestFor(room);
  }
  /** Updates some rooms, and those that are left over, if they are behind. */
  check(rooms: string[]): void {
    for (const room of rooms) this.#due.add(room);
    const { conn } = this.#host.session;
    if (!conn || this.#busyOn === conn || !this.#due.size) return;
    this.#busyOn = conn;
    queueMicrotask(() => void this.#run(conn));
  }
  clear(): void {
    this.#due.clear();
    this.#busyOn = undefined;
  }

  #requestFor(room: string): wire.SyncRoom | undefined {
    const [saved, c] = [this.#saved.get(room), this.#host.confirmed(room)];
    if (!saved) {
      const wanted = c && c.unread_visible > 0 && !isSilenced(c) && !this.#host.isOpen(room);
      return wanted && this.#saved.hasSpaceFor(c.at) ? { room, after: c.read, limit: LIMIT } : undefined;
    }
    const behind = Math.max(c?.head ?? 0, this.#saved.headOf(room)) - saved.last;
    if (c?.epoch === saved.epoch && behind <= 0) return undefined;
    const changesOnly = saved.stopsAt || (c && isSilenced(c) && behind > MUTED_LIMIT);
    return { room, epoch: saved.epoch, from: saved.first, after: saved.last, limit: changesOnly ? undefined : LIMIT };
  }
  #nextRequests(): wire.SyncRoom[] {
    const requests: wire.SyncRoom[] = [];
    for (const room of this.#due) {
      const request = this.#requestFor(room);
      if (!request) this.#due.delete(room);
      else if (requests.push(request) === ROOMS) break;
    }
    return requests;
  }
  async #run(conn: Conn): Promise<void> {
    const isCurrent = () => this.#busyOn === conn && conn === this.#host.session.conn;
    let failure: MusterError | undefined;
    while (isCurrent() && !this.#host.listSyncing && !failure) {
      const rooms = this.#nextRequests();
      if (!rooms.length) break;
      const before = rooms.map(({ room }) => this.#saved.get(room));
      const page = await conn
        .call("sync", { rooms }, undefined, { background: true })
        .catch((error): wire.SyncReply => ({ rooms: rooms.map(({ room }) => ({ room, error: asError(error) })) }));
      if (!isCurrent()) return;
      for (const [i, update] of (page.rooms ?? []).entries()) {
        if (update.error?.retryable) failure = this.#postpone(update);
        else if (this.#saved.get(update.room) === before[i]) this.#apply(update, rooms[i]?.limit);
      }
      this.#host.windowsSynced(page.profiles ?? []);
    }
    if (this.#busyOn === conn) this.#busyOn = undefined;
    if (failure) this.#host.retry(conn, failure, () => this.check([]));
  }
  /** Moves a room whose shard is unavailable behind the others. */
  #postpone({ room, error }: wire.SyncedRoom): MusterError {
    this.#due.delete(room);
    this.#due.add(room);
    return error as MusterError;
  }
  #apply(update: wire.SyncedRoom, limit: number | undefined): void {
    const { room, error, epoch, head = 0, to = 0 } = update;
    const window = error ? undefined : updated(this.#saved.get(room), update, limit);
    const c = this.#host.confirmed(room);
    const known = Math.max(head, c?.epoch === epoch ? (c?.head ?? 0) : 0);
    if (!this.#host.isOpen(room)) this.#saved.replace(room, window, known);
    if (!this.#saved.get(room) || to >= this.#saved.headOf(room)) this.#due.delete(room);
  }
}
