import type { Conn } from "./conn.js";
import { type MusterError, asError } from "./error.js";
import { UNKNOWN_TARGET, isMessage } from "./log.js";
import type { Position } from "./outbox.js";
import type { SafeStore } from "./storage.js";
import type * as wire from "./wire.js";

const READ_MS = 1_000; // between two frames that say how far a room was read
const KEY = "read";
const STORED = 200; // rooms

/** One of the user's persistent rooms, with its unread count and settings. It is the same on all their devices. */
export interface Conversation
  extends Readonly<Required<
    Omit<wire.Conversation, "user" | "last" | "settings" | "gone" | "large" | "ticks" | "acked" | "first"> &
    wire.ConversationSettings
  >> {
  /** The other user, if this is a direct room. */
  readonly user?: string | undefined;
  /** The last message, without its body. Display its `preview`. */
  readonly last?: Readonly<wire.RoomMessage> | undefined;
}

/** @internal Whom {@link Conversations} serve. */
export interface ConversationReader {
  conn(): Conn | null;
  user(): string;
  changed(): void;
  /** A room stands so: something may have been missed there. */
  stands(c: wire.Conversation): void;
  /** The user belongs to a room: the application is told what is said there after a position. */
  follow(room: string, after: Position): void;
  unfollow(room: string): void;
  error(error: unknown): void;
  /** A part of the list did not come. */
  amiss(conn: Conn, error: MusterError, again: () => void): void;
}

/** A room that was told of. The numbers are moments of a clock that counts what is told. */
interface Row {
  shown?: Conversation; // while the user belongs to it
  told: number; // when it was last heard of
  kept: number; // when the user's other devices, or this one, last changed how it is kept
  reported?: boolean; // this client has sent a `read` for it
}

/**
 * @internal
 * The user's conversations: listed at each connect, and counted on from there with all that is pushed. When pushes and
 * answers do not fit together the room is asked how it stands, by saying how far the user has read it.
 */
export class Conversations {
  #lists: boolean;
  #store: SafeStore;
  #on: ConversationReader;
  #rows = new Map<string, Row>();
  #list: readonly Conversation[] | undefined = Object.freeze([]);
  #telling = false;
  #clock = 0;
  #began = 0; // when the list was last asked for
  #moved = new Set<string>(); // heard of since, before they were listed: they may be on no page
  // until the first list is complete: the last offset in a room before what was heard there
  #early: Map<string, number> | undefined = new Map();
  #before: Record<string, [epoch: string, offset: number]> = {}; // how far pages before this one have read, until then
  #owed = new Map<string, { offset: number; opened: boolean }>(); // what to say of reading, by room
  #timer: ReturnType<typeof setTimeout> | undefined; // until more may be said

  /** @param lists false: only {@link Conversations#read} is used */
  constructor(lists: boolean, store: SafeStore, on: ConversationReader) {
    this.#lists = lists;
    this.#store = store;
    this.#on = on;
  }

  /** The latest first. Each change makes another list. */
  get list(): readonly Conversation[] {
    this.#list ??= Object.freeze(
      [...this.#rows.values()].flatMap((r) => r.shown ?? []).sort((a, b) => b.at - a.at || (a.room < b.room ? -1 : 1)),
    );
    return this.#list;
  }
  /** The other user of a room of two. */
  userOf(room: string): string | undefined {
    return this.#rows.get(room)?.shown?.user;
  }
  /** The room that this user has with another; "": none is known. */
  roomOf(user: string): string {
    return this.list.find((c) => c.user === user)?.room ?? "";
  }
  #changed(): void {
    this.#list = undefined;
    if (this.#telling) return;
    this.#telling = true;
    queueMicrotask(() => {
      this.#telling = false;
      this.#on.changed();
    });
  }
  #show(row: Row, now: Conversation): void {
    row.shown = Object.freeze(now);
    this.#rows.set(now.room, row);
    this.#changed();
  }
  /** The user signs out. */
  forget(): void {
    this.clear();
    this.#store.removeItem(KEY);
  }
  /** Another user is connected. */
  clear(): void {
    for (const room of this.#rows.keys()) this.#drop(room);
    this.#early = new Map();
    this.#owed = new Map();
  }
  /** The user does not belong to a room any more. */
  #drop(room: string): void {
    this.#rows.delete(room);
    this.#owed.delete(room);
    this.#on.unfollow(room);
    this.#changed();
  }
  /** The connection is about to end: says what is owed. */
  end(): void {
    this.#rest();
    this.#tell();
    this.#rest();
  }
  #rest(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Takes the list that a connect has brought, and asks for what is missing of it. */
  async connected(conn: Conn, page?: wire.ConversationsReply): Promise<void> {
    this.#began = ++this.#clock;
    this.#moved.clear();
    if (this.#early) this.#before = this.#stored();
    if (!this.#lists) for (const [room, [, offset]] of Object.entries(this.#before)) this.#owe(room, offset, true);
    try {
      let more = this.#lists && this.#page(this.#began, page ?? (await conn.call("conversations", {})), conn);
      while (more) more = this.#page(this.#clock, await conn.call("conversations", { before: more }), conn);
      if (this.#moved.size) await this.#findMoved(conn);
    } catch (error) {
      return this.#on.amiss(conn, error as MusterError, () => void this.connected(conn));
    }
    if (conn !== this.#on.conn()) return;
    for (const [room, { told }] of this.#rows) if (told < this.#began) this.#drop(room);
    this.#early = undefined;
    this.#before = {};
    if (this.#lists) this.#changed();
    this.#tell();
  }
  /** Reads the list from its top again, until it has the rooms that moved there or no more of them turn up. */
  async #findMoved(conn: Conn): Promise<void> {
    const lacking = () => [...this.#moved].filter((room) => (this.#rows.get(room)?.told ?? 0) < this.#began).join();
    for (let lacked = ""; lacking() && lacking() !== lacked && conn === this.#on.conn(); ) {
      lacked = lacking();
      let before: number | undefined;
      do before = this.#page(this.#clock, await conn.call("conversations", { before }), conn);
      while (before && lacking());
    }
  }
  /**
   * Takes a part of the list that was asked for at a moment. Returns before which time the next one begins, 0 if there
   * is none.
   */
  #page(asked: number, { conversations = [], more = false }: wire.ConversationsReply, conn: Conn): number {
    if (conn !== this.#on.conn()) return 0;
    for (const c of conversations) {
      const row = this.#rows.get(c.room);
      const since = !!row && row.told > asked;
      if (since && !row.shown) continue; // the user has left it
      this.#stands(c, !since, row && row.kept > asked ? undefined : (c.settings ?? {}));
    }
    return more ? (conversations.at(-1)?.at ?? 0) : 0;
  }

  /** Takes what the server tells of a conversation. */
  push(c: wire.Conversation): void {
    if (!this.#lists) return this.#on.stands(c);
    const row = this.#rows.get(c.room) ?? { told: 0, kept: 0 };
    if (c.gone) {
      this.#drop(c.room);
      return void this.#rows.set(c.room, { told: ++this.#clock, kept: 0 }); // a page of the list may be older
    }
    if (c.settings) {
      row.kept = ++this.#clock;
      this.#rows.set(c.room, row);
      if (row.shown) this.#show(row, { ...row.shown, ...kept(c.settings) });
    }
    if (c.epoch) this.#stands(c, !row.shown, c.settings);
  }
  /**
   * Takes how a room stands. Sure: nothing was pushed of it since the question that this answers, which said that it
   * was read up to an offset.
   */
  #stands(c: wire.Conversation, sure: boolean, settings?: wire.ConversationSettings, said = 0): void {
    const { room, user, last, epoch = "", head = 0, at = 0, read = 0, unread = 0, mentions = 0 } = c;
    const row = this.#rows.get(room) ?? { told: 0, kept: 0 };
    const { shown } = row;
    const now = { room, user, epoch, head, at, last, read, unread, mentions, ...kept(settings ?? shown ?? {}) };
    row.told = ++this.#clock;
    if (c.large) this.#on.unfollow(room); // its entries are for those who enter it
    else {
      const offset = shown?.head ?? (this.#early ? (this.#early.get(room) ?? head) : read);
      this.#on.follow(room, { epoch, offset });
    }
    this.#on.stands(c);
    const [of, offset] = shown ? [shown.epoch, shown.read] : (this.#before[room] ?? ["", 0]);
    // a restore from a backup may take it back
    const known = !of || of === epoch ? Math.min(offset, head) : 0;
    const odd = read < known || (shown?.epoch === epoch && head < shown.head);
    if (sure ? read < known && said < known : odd) this.#owe(room, Math.max(read, known));
    if (odd && !sure) return;
    if (said < known) now.read = Math.max(read, known);
    if (now.read >= head) now.unread = now.mentions = 0;
    this.#show(row, now);
  }

  /** Counts an entry of a room's log: as it is pushed and, as some may be missing then, when it is given in order. */
  said(entry: wire.RoomMessage, given = false): void {
    const { room, offset, from, at, count, preview, deleted, edits, mentions = [] } = entry;
    const row = this.#rows.get(room);
    const shown = row?.shown;
    if (!shown || row.told < this.#began) { // the list says how it stands
      this.#moved.add(room);
      if (!this.#early?.has(room)) this.#early?.set(room, offset - 1);
      return;
    }
    row.told = ++this.#clock;
    if (offset <= shown.head) return;
    // the log does not have them any more
    if (offset > shown.head + 1) return given ? this.#owe(room, shown.read) : undefined;
    const now = { ...shown, head: offset };
    if (edits && edits === shown.last?.offset) now.last = { ...shown.last, preview, deleted };
    if (isMessage(entry)) {
      now.at = at;
      now.last = { room, offset, from, at, count, preview, deleted };
      if (entry.from_erased) now.last = { ...now.last, from_erased: true };
      const me = this.#on.user();
      if (from !== me) {
        now.unread++;
        if (mentions.includes(me) || mentions.includes("room")) now.mentions++;
      }
    }
    this.#show(row, now);
  }

  /** Notes how far the user has read a room. */
  read(room: string, offset?: number): void {
    const row = this.#rows.get(room);
    const shown = row?.shown;
    const to = shown ? Math.min(offset ?? shown.head, shown.head) : offset;
    // A new member's position starts after the earlier messages, but only a `read` gives their senders a receipt.
    const last = shown?.last;
    const earlier = !!last && last.offset < shown.read && last.from !== this.#on.user() && !row?.reported;
    if (to === undefined || (shown && to <= shown.read && !shown.marked && !earlier)) return;
    if (row) row.reported = true;
    if (shown && to === shown.head) this.#show(row, { ...shown, read: to, unread: 0, mentions: 0 });
    this.#keep(room, [shown?.epoch ?? "", to]);
    this.#owe(room, to, true);
  }
  /** Keeps how far a room was read over a reload of the page. Without a position it need not be kept any more. */
  #keep(room: string, position?: [epoch: string, offset: number]): void {
    const user = this.#on.user();
    const rooms = Object.entries(this.#stored()).filter(([id]) => id !== room);
    if (position) rooms.push([room, position]);
    if (user) this.#store.keep(KEY, () => JSON.stringify({ user, rooms: Object.fromEntries(rooms.slice(-STORED)) }));
  }
  #stored(): Record<string, [epoch: string, offset: number]> {
    try {
      const { user, rooms } = JSON.parse(this.#store.getItem(KEY) ?? "{}");
      return user === this.#on.user() ? (rooms ?? {}) : {};
    } catch {
      return {}; // spoiled
    }
  }
  #owe(room: string, offset: number, opened = false): void {
    const before = this.#owed.get(room);
    this.#owed.set(room, { offset: Math.max(offset, before?.offset ?? 0), opened: opened || !!before?.opened });
    this.#tell();
  }
  /** Says what is owed, at most once a second. */
  #tell(): void {
    const conn = this.#on.conn();
    if (!conn || this.#timer || !this.#owed.size) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#tell();
    }, READ_MS);
    const owed = [...this.#owed];
    this.#owed.clear();
    for (const [room, { offset, opened }] of owed) void this.#say(conn, room, offset, opened);
  }
  async #say(conn: Conn, room: string, offset: number, opened: boolean): Promise<void> {
    const owed = this.#owed;
    try {
      if (opened && this.#rows.get(room)?.shown?.marked) await conn.call("conversation", { room, marked: false });
      const asked = this.#clock;
      const c = await conn.call("read", { room, offset });
      if (owed !== this.#owed) return; // it was for another user
      const row = this.#rows.get(room);
      if (row?.shown && conn === this.#on.conn()) this.#stands(c, row.told <= asked, undefined, offset);
      if (!this.#lists && !((this.#stored()[room]?.[1] ?? 0) > offset)) this.#keep(room);
    } catch (thrown) {
      const error = asError(thrown);
      if (owed !== this.#owed) return;
      if (error.retryable) return this.#owe(room, offset, opened);
      this.#keep(room);
      const removed = this.#lists && error.code === UNKNOWN_TARGET; // the list tells that
      if (opened && !removed) this.#on.error(error);
    }
  }
}

const kept = ({ muted_until = 0, hidden = false, marked = false }: wire.ConversationSettings) =>
  ({ muted_until, hidden, marked });
