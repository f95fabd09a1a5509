import type { Conn } from "./conn.js";
import { amended, grown } from "./entries.js";
import type { MusterError } from "./error.js";
import type { Position } from "./outbox.js";
import type { Room } from "./room.js";
import type { Message } from "./sending.js";
import type * as wire from "./wire.js";

const AHEAD = 100; // entries that wait for what is missing before them
const SHOWN = 500; // entries that a room has at hand, beside those that the application has asked for
const PAGE = 100;
const ENOUGH = 25; // messages, after which one load of older entries stops
const MAX_PAGES = 40; // per load; only a server that ignores `messages_only` needs more than two
/** @internal */
export const UNKNOWN_TARGET = 102;

/** @internal Whether an entry is a message, even a deleted one. */
export const isMessage = (e: wire.RoomMessage) => !e.edits && (e.body !== undefined || !!e.deleted);
/** @internal Whether an entry stands for one that this user is not to know. */
export const blank = (entry: wire.RoomMessage) =>
  Object.keys(entry).every((key) => ["room", "offset", "at", "count"].includes(key));
/** Those entries that a room shows: an edit changes another one. */
const shown = (entries: wire.RoomMessage[]) =>
  entries.filter((e) => !e.edits && !e.reacted && !blank(e)).map((e) => ({ ...e, state: "sent" as const }));
/** Whether a page has no message, or mostly entries that are not shown, such as edits. */
const sparse = (entries: wire.RoomMessage[]) =>
  entries.length > 0 && (!entries.some(isMessage) || 2 * shown(entries).length < entries.length);

/** @internal Whom a {@link Log} serves. */
export interface LogReader {
  conn(): Conn | null;
  message(entry: wire.RoomMessage): void;
  changed(room: Room): void;
  page(page: wire.HistoryReply): void;
  /** What this user has written and the log does not have yet. */
  unsent(room: string, entries: readonly wire.RoomMessage[], last: number): Message[];
  /** A page did not come. */
  amiss(conn: Conn, error: MusterError, again: () => void): void;
}

/**
 * @internal
 * What is said in a room that lasts, from a position on: each entry once and in order, whatever the server says twice,
 * late or not at all. Offsets are dense, so a hole shows with the next entry, and history fills it.
 */
export class Log {
  #room: Room;
  #entries: (wire.RoomMessage & Message)[] = []; // the latest, which the room shows
  #on: LogReader;
  #epoch = "";
  #first = 0; // the oldest offset that was looked at
  #last: number | undefined; // offset of the last entry given; undefined: it begins with the latest page
  #at = 0; // when that was written
  #head = 0; // the highest offset heard of
  #ahead = new Map<number, wire.RoomMessage>(); // by offset
  #reading: Conn | undefined; // on which a page is on its way
  #most = SHOWN; // entries; 0: the room was not entered, and keeps none
  #bare = false; // it was entered, and has too few of the earlier messages
  #sparse = false; // the oldest page was sparse, so the next one skips to the messages
  #older: Promise<boolean> | undefined;
  #ended = false;
  #rereading = new Set<number>(); // messages that grow, of which a piece was missed
  #missed = false; // since the last page was asked for

  constructor(room: Room, after: Position | undefined, on: LogReader) {
    this.#room = room;
    this.#on = on;
    if (after) [this.#epoch, this.#last] = [after.epoch, after.offset];
  }
  /** Goes on for a room that was entered, and shows what was said before there, too; or for one that is not entered. */
  turn(room: Room, entered: boolean): void {
    this.#room = room;
    this.#most = entered ? SHOWN : 0;
    this.#entries = [];
    if (this.#last === undefined) return;
    this.#first = this.#last + 1;
    this.#bare = room.more = entered && this.#last > 0;
    room.position = { epoch: this.#epoch, offset: this.#last };
  }
  end(): void {
    this.#ended = true;
    this.#reading = undefined;
  }

  /** Takes what the server says as it is written; it may come before the room is known to be entered. */
  push(entry: wire.RoomMessage): void {
    const { offset, at } = entry;
    const next = this.#last !== undefined && !this.#reading && offset === this.#last + 1;
    if (next) return this.#give([entry]);
    // said twice; what is newer stands in another epoch
    if (this.#last !== undefined && offset <= this.#last && !(at > this.#at)) return;
    this.#head = Math.max(this.#head, offset);
    if (this.#most && this.#ahead.size < AHEAD) this.#ahead.set(offset, entry);
    const conn = this.#on.conn();
    if (conn && this.#last !== undefined) void this.read(conn);
  }

  /** Takes what this user has reacted, on whichever device. */
  reacted({ offset, reactions }: wire.Reacted): void {
    this.#change(offset, (m) => ({ ...m, reactions }));
  }
  /** Takes a piece of a message that grows. */
  piece(piece: wire.AppendPush): void {
    this.#change(piece.offset, (m) => {
      const text = grown(m.text ?? "", piece);
      if (m.open && text === undefined) void this.#reread(m.offset);
      return m.open && text ? { ...m, text } : m;
    });
  }
  /** If that fails the next piece tries again, and the end has all. */
  async #reread(offset: number): Promise<void> {
    if (this.#rereading.has(offset)) return;
    this.#rereading.add(offset);
    const one = { room: this.#room.id, after: offset - 1, limit: 1 };
    const page = await this.#on.conn()?.call("history", one).catch(() => undefined);
    this.#rereading.delete(offset);
    const text = page?.messages?.find((m) => m.offset === offset)?.text;
    if (text) this.#change(offset, (m) => (m.open ? { ...m, text } : m));
  }
  #change(offset: number, change: (m: wire.RoomMessage & Message) => wire.RoomMessage & Message): void {
    this.#entries = this.#entries.map((m) => (m.offset === offset ? change(m) : m));
    this.show();
  }

  /** Takes how far the log goes: something may have been missed. */
  stands(epoch: string, head: number): void {
    if (this.#last !== undefined && (epoch !== this.#epoch || head > this.#last)) this.missed();
  }
  /** There may be entries that no push tells of, nor a page that is on its way. */
  missed(): void {
    const conn = this.#on.conn();
    this.#missed = true;
    if (conn) void this.read(conn);
  }

  /** Reads on from the last entry until nothing is missing. */
  async read(conn: Conn): Promise<void> {
    if (this.#ended || this.#reading === conn) return;
    this.#reading = conn;
    try {
      for (let more = true; more; ) {
        this.#missed = false;
        const from = this.#last === undefined ? {} : { after: this.#last, limit: PAGE };
        const page = await conn.call("history", { room: this.#room.id, ...from });
        if (this.#reading !== conn) return;
        this.#on.page(page);
        more = this.#page(page) || this.#missed;
      }
      this.#reading = undefined;
    } catch (thrown) {
      if (this.#reading !== conn) return;
      this.#reading = undefined;
      const error = thrown as MusterError;
      if (this.#most || error.code !== UNKNOWN_TARGET) this.#on.amiss(conn, error, () => void this.read(conn));
    }
    if (this.#bare) await this.#precede(conn);
  }
  /** Shows a page of what was said before the room was entered. */
  async #precede(conn: Conn): Promise<void> {
    try {
      await this.older((how) => conn.call("history", { room: this.#room.id, ...how }));
      this.#bare = false;
    } catch (error) {
      this.#on.amiss(conn, error as MusterError, () => void this.#precede(conn));
    }
  }

  /** Gives what is new in a page, and what follows it. Returns whether something is missing still. */
  #page({ epoch, from, to = 0, head, began = 0, messages = [], more = false }: wire.HistoryReply): boolean {
    const first = this.#last === undefined;
    if (this.#epoch && epoch !== this.#epoch && this.#rewind(began)) {
      this.#epoch = epoch;
      return true;
    }
    this.#epoch = epoch;
    this.#head = Math.max(this.#head, head);
    const last = this.#last ?? 0;
    if (!this.#first) [this.#first, this.#room.more] = first ? [from, more] : [last + 1, last > 0];
    if (first && more && this.#most && sparse(messages)) this.#bare = this.#sparse = true;
    const entries = [...messages];
    let end = Math.max(last, to);
    for (const offset of [...this.#ahead.keys()].sort((a, b) => a - b)) {
      const entry = this.#ahead.get(offset) as wire.RoomMessage;
      if (offset > end + 1) break;
      this.#ahead.delete(offset);
      if (offset === end + 1) end = entries.push(entry) && offset;
    }
    this.#give(entries, end, to);
    return !this.#ended && end > last && ((more && !first) || end < this.#head);
  }
  /** What came after an offset was lost, and others stand there now. False: nothing of it had been given. */
  #rewind(began: number): boolean {
    this.#ahead.clear();
    this.#head = 0;
    if (this.#last === undefined || this.#last <= began) return false;
    this.#last = began;
    this.#first = Math.min(this.#first, began + 1);
    this.#at = 0;
    this.#entries = this.#entries.filter((m) => m.offset <= began);
    this.show();
    return true;
  }

  /** Shows what was said before, a page more. Resolves with whether there is more still. */
  older(read: (how: Omit<wire.History, "room" | "user">) => Promise<wire.HistoryReply>): Promise<boolean> {
    this.#older ??= this.#back(read).finally(() => {
      this.#older = undefined;
    });
    return this.#older;
  }
  async #back(read: (how: Omit<wire.History, "room" | "user">) => Promise<wire.HistoryReply>): Promise<boolean> {
    for (let pages = 0, found = 0; this.#room.more && found < ENOUGH && pages < MAX_PAGES; pages++) {
      const before = this.#first;
      const page = await read(this.#sparse ? { before, messages_only: true } : { before });
      const { epoch, from, messages = [], more = false } = page;
      if (this.#ended || epoch !== this.#epoch || this.#first !== before) break; // the list is another one by now
      const older = shown(messages);
      this.#entries = [...older, ...this.#entries];
      this.#most += older.length;
      this.#first = from;
      this.#room.more = more;
      this.#sparse = sparse(messages);
      this.show();
      if (!this.#sparse) break;
      found += messages.filter(isMessage).length;
    }
    return this.#room.more;
  }

  /** Gives entries: up to `read` they are of a page, and the others were pushed. */
  #give(entries: wire.RoomMessage[], last = entries.at(-1)?.offset ?? 0, read = 0): void {
    const room = this.#room;
    this.#last = last;
    if (this.#most) this.#entries = [...this.#entries, ...shown(entries)];
    for (const e of entries) {
      if (e.edits || e.reacted || e.reply_to) this.#entries = this.#entries.map((m) => amended(m, e, e.offset > read));
    }
    if (this.#entries.length > this.#most) {
      this.#entries = this.#entries.slice(-this.#most);
      this.#first = this.#entries[0]?.offset ?? 0;
      room.more = true;
    }
    for (const entry of entries) {
      if (this.#ended) return;
      this.#at = entry.at;
      room.position = { epoch: this.#epoch, offset: entry.offset };
      this.#on.message(entry);
    }
    room.position = { epoch: this.#epoch, offset: last };
    if (entries.length) this.show();
  }
  /** Shows what there is. */
  show(): void {
    if (this.#ended || !this.#most) return;
    this.#room.messages = [...this.#entries, ...this.#on.unsent(this.#room.id, this.#entries, this.#last ?? 0)];
    this.#on.changed(this.#room);
  }
}
