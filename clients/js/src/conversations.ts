import type { Conn } from "./conn.js";
import type { Conversation, SavedConversation } from "./conversation.js";
import { asLast, conversationOf, replyCounts, titleOf, toTotal, withDefaults } from "./conversation.js";
import type { DurableQueue } from "./durable.js";
import { isMessage, unstatedBy } from "./entries.js";
import type { MusterError } from "./error.js";
import { ListLoader, type ListLoaderHost } from "./listloader.js";
import { ListSync, type SyncState, namedBy } from "./listsync.js";
import { ListView, type ListViewHost } from "./listview.js";
import type { Logs } from "./logs.js";
import type { Receipts } from "./receipts.js";
import { reuse } from "./reuse.js";
import { type ReadPositions, savedRead, takeLegacyReads } from "./savedreads.js";
import type { Progress } from "./statuses.js";
import type { SafeStore } from "./storage.js";
import type * as wire from "./wire.js";
import type { WriteData } from "./writes.js";

const UNKNOWN_TARGET = 102;
const REFETCH_MS = 1_000; // between two requests for stale conversations
const ALL_READ = { unread: 0, unread_visible: 0, mentions: 0, named_mentions: 0 };

/** @internal */
export interface ConversationHost extends ListLoaderHost, ListViewHost {
  readonly store: SafeStore;
  readonly writes: DurableQueue;
  readonly logs: Logs;
  readonly receipts: Receipts;
  /**
   * The server has described a conversation, or said that it is gone. With `unchanged`, it has only confirmed it. With
   * `followed`, it has pushed it after all of its entries.
   */
  described(c: wire.Conversation, unchanged?: boolean, followed?: boolean): void;
  changed(): void;
}

/** What the client knows about one room. Times are values of a counter, which orders pushes against requests. */
interface Row {
  /** Absent until the room is listed, and after the user has left it. */
  shown?: Conversation;
  settings?: wire.ConversationSettings;
  settingsAt: number;
  /** When the server last confirmed the conversation, or that it is gone. */
  confirmedAt: number;
  /** When the server last pushed it. A reply that was requested before may be older. */
  pushedAt?: number;
  /** The highest offset that was pushed and could not be counted. */
  uncounted?: number;
  /** The lowest offset that the user can read. */
  first?: number;
  large?: boolean;
  /** When this client last enqueued a `read` for the room. */
  readAt?: number;
  /** `shown` comes from the device's cache. */
  cached?: boolean;
}

/** Where a description of a conversation comes from. A sync confirms the rows that it does not return. */
type Source = "reply" | "push" | "sync" | "confirmation";

/**
 * @internal
 * The user's conversation list. It is synced on each connection, and then a pushed entry advances its row, and a pushed
 * row replaces it. A row that neither describes is fetched.
 */
export class Conversations {
  #host: ConversationHost;
  #enabled: boolean;
  #rows = new Map<string, Row>();
  readonly view: ListView;
  readonly loader: ListLoader;
  #notifying = false;
  #clock = 0;
  #loadAt = 0; // when the latest load of the list began
  #early: Map<string, number> | undefined = new Map(); // during the first load: each room's offset before any push
  #legacyReads: ReadPositions = new Map();
  #stale = new Set<string>();
  #loaded = false; // from the server or from the device
  #loadedOn: Conn | null | undefined;
  #error: MusterError | undefined;
  #sync = new ListSync();
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param enabled If false, there is no list, and only {@link Conversations#read} is used. */
  constructor(enabled: boolean, host: ConversationHost) {
    this.#enabled = enabled;
    this.#host = host;
    this.view = new ListView(host, (room) => this.get(room));
    this.loader = new ListLoader(host, this.#sync, this);
  }

  /** The pinned ones first, and then the most recently active. Every change creates a new array. */
  get list(): readonly Conversation[] {
    return this.view.list;
  }
  /** Call it when the queued changes, the blocked users or the mutes that are in effect have changed. */
  overlayChanged(): void {
    for (const room of this.#rows.keys()) this.view.dirty.add(room);
    this.#changed();
  }
  /** Removes a last message that has expired. */
  dropLast(room: string): void {
    const row = this.#row(room);
    if (row.shown) this.#show(row, { ...row.shown, last: undefined });
  }
  get(room: string): Conversation | undefined {
    return this.#rows.get(room)?.shown;
  }
  /** Returns a room's last offset, if the server has confirmed it since the client started. */
  headOf(room: string): number | undefined {
    return this.confirmed(room)?.head;
  }
  /** Returns a conversation, if the server has confirmed it since the client started. */
  confirmed(room: string): Conversation | undefined {
    return this.#rows.get(room)?.cached ? undefined : this.get(room);
  }
  /** Returns the ID of the direct room with a user, or "" if none is known. */
  roomOf(user: string): string {
    return this.list.find((c) => c.user === user)?.room ?? "";
  }
  #row(room: string): Row {
    const row = this.#rows.get(room) ?? { settingsAt: 0, confirmedAt: 0 };
    this.#rows.set(room, row);
    return row;
  }
  /** @param isEdit Whether the next sync could miss the change; see {@link ListSync#noteEdit}. */
  #show(row: Row, c: Conversation, isEdit = true): void {
    // With a spread, V8 gives each frozen row a hidden class of its own, which makes every pass over the list slow.
    const shown = Object.assign({}, c, withDefaults(row.settings), { title: titleOf(c.public) });
    if (shown.read !== row.shown?.read || JSON.stringify(shown) !== JSON.stringify(row.shown)) {
      row.shown = Object.freeze(shown);
      if (isEdit) this.#sync.noteEdit(c.room);
    }
    this.#changed(c.room);
  }
  /** Without a room, only the list's status has changed. */
  #changed(room = ""): void {
    this.view.dirty.add(room);
    if (this.#notifying || !this.#enabled) return;
    this.#notifying = true;
    queueMicrotask(() => {
      this.#notifying = false;
      this.#host.changed();
    });
  }
  #remove(room: string): void {
    if (this.get(room)) this.#host.described({ room, gone: true });
    this.#rows.delete(room);
    this.#sync.setSegment(room, undefined);
    this.#stale.delete(room);
    this.#host.logs.unfollow(room);
    this.#changed(room);
  }
  get progress(): Progress {
    const loaded = this.#loaded || this.list.length > 0;
    return { loaded, current: this.#loadedOn === this.#host.session.conn, error: this.#error };
  }
  /** See {@link Muster#unreadTotal}. */
  get unread(): number {
    const now = this.#host.session.serverTime();
    const sum = () => this.list.reduce((total, c) => total + toTotal(c, now), 0);
    return this.loader.running?.unread ?? sum();
  }
  /** Returns the list to keep on the device, once it is loaded or a sync can complete it. */
  save(): { conversations?: SavedConversation[]; sync?: SyncState } {
    const sync = this.#sync.state;
    if (!this.#loaded && !sync.token) return {};
    const conversations: SavedConversation[] = [];
    for (const row of this.#rows.values()) {
      const { shown, first, large } = row;
      if (!shown) continue;
      const segment = this.#sync.segmentOf(shown.room);
      const ticks = this.#host.receipts.get(shown.room);
      // An unchanged row keeps its identity, so that the cache does not serialize it again.
      const build = () => ({ ...shown, first, large, segment, ticks });
      conversations.push(reuse(row, [shown, first, large, segment, ticks], build));
    }
    return { conversations, sync };
  }
  /** Shows a saved list, unless the server has answered first. */
  restore(list: readonly SavedConversation[] | undefined, sync: SyncState | undefined): void {
    if (!this.#enabled || !list || this.progress.loaded || this.#error) return;
    this.#loaded = true;
    if (sync && !this.#rows.size && !this.loader.running) this.#sync.restore(sync);
    for (const { first, large, segment, ticks, ...c } of list) {
      if (this.#rows.has(c.room)) continue;
      const settings = { ...c, level: c.level === "default" ? undefined : c.level };
      const complete = { ...c, ...replyCounts(c) }; // an earlier release saved none
      this.#show(Object.assign(this.#row(c.room), { settings, first, large, cached: true }), complete, false);
      if (!this.loader.running) this.#sync.setSegment(c.room, segment);
      if (ticks) this.#host.receipts.update({ room: c.room, epoch: c.epoch, ticks });
    }
    this.#changed();
  }
  /** Discards the list, and ignores the pages in flight. With an error, the list has failed. */
  clear(error?: MusterError): void {
    for (const room of [...this.#rows.keys()]) this.#remove(room);
    [this.#loaded, this.#loadedOn, this.#error] = [false, undefined, error];
    this.#sync.reset();
    this.loader.clear();
    this.#loadAt = ++this.#clock;
    this.#early = new Map();
    this.#legacyReads.clear();
  }
  /** Stops the timers of a closed client. */
  stop(): void {
    this.loader.stop();
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  // Loading.

  /** Returns the `sync` for a connection's `connect`. */
  declare(conn: Conn): wire.Sync {
    return this.#sync.declare(conn);
  }
  /** Whether a sync has further pages. */
  get syncing(): boolean {
    return this.loader.running?.conn === this.#host.session.conn;
  }
  /** The users whose names the list needs. */
  get users(): string[] {
    return ([] as string[]).concat(...this.names.values());
  }
  /** By room, the users whose names the list needs. */
  get names(): Map<string, string[]> {
    const names = new Map<string, string[]>();
    for (const { shown } of this.#rows.values()) if (shown) names.set(shown.room, namedBy(shown));
    return names;
  }
  /** Makes the next sync return the conversations that name a user, whose profile has changed in another way. */
  profileChanged(user: string): void {
    for (const [room, users] of this.names) if (users.includes(user)) this.#sync.noteEdit(room);
  }

  /** Starts a load, and returns whether the list is wanted. */
  begin(): boolean {
    const { store, writes } = this.#host;
    this.#loadAt = ++this.#clock;
    this.#stale.clear();
    this.#error = undefined;
    for (const [room, [epoch, offset]] of takeLegacyReads(store, writes.user)) {
      if (this.#enabled) this.#legacyReads.set(room, [epoch, offset]);
      else writes.read(room, offset, epoch || undefined);
    }
    return this.#enabled;
  }
  /** Applies a row of a sync. */
  take(c: wire.Conversation): void {
    const began = this.#loadAt;
    const row = this.#row(c.room);
    const { shown, confirmedAt, settingsAt } = row;
    const wasPushed = confirmedAt > began;
    if (c.gone) return wasPushed ? undefined : this.#remove(c.room);
    if (wasPushed && !shown) return; // the user has left it since
    if (settingsAt <= began) row.settings = c.settings;
    if (wasPushed && shown) this.#show(row, { ...shown, members: shown.members ?? c.members });
    else this.#apply(row, c, "sync");
    if (wasPushed || settingsAt > began) this.#sync.noteEdit(c.room); // the token describes an older state
  }
  /** Confirms or removes the rows that a sync has not returned. After a partial one, they go on counting entries. */
  finish(partial: boolean): void {
    for (const row of this.#rows.values()) {
      const { shown, first, large, cached, confirmedAt } = row;
      if (!shown || confirmedAt > this.#loadAt) continue;
      const { room, epoch, head, read } = shown;
      if (partial ? cached : !this.#sync.segmentOf(room)) continue;
      const ticks = this.#host.receipts.get(room);
      this.#apply(row, { room, epoch, head, read, first, large, ticks, acked: head }, "confirmation");
    }
    this.#loadedOn = partial ? undefined : this.#host.session.conn;
    this.#changed();
    if (partial) return;
    this.#rows.forEach(({ confirmedAt }, room) => confirmedAt < this.#loadAt && this.#remove(room));
    this.#loaded = true;
    this.#early = undefined;
    this.#legacyReads.clear();
    this.#refetchStale();
  }
  /** A load has failed, for good unless the error is retryable. */
  fail(error: MusterError, isCurrent: boolean): void {
    if (isCurrent && !error.retryable) this.clear(error);
    this.#changed();
  }
  /** Fetches a conversation again if it has not counted the entries up to an offset. */
  catchUp(room: string, epoch: string, offset: number): void {
    const c = this.syncing ? undefined : this.confirmed(room);
    if (c && (c.epoch !== epoch || c.head < offset)) this.refresh(room);
  }
  /** Fetches a conversation again if it is listed, at most once per second. */
  refresh(room: string): void {
    if (this.get(room)) this.#stale.add(room);
    this.#refetchStale();
  }
  #refetchStale(): void {
    const { conn } = this.#host.session;
    if (!conn || this.#timer || !this.#stale.size) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#refetchStale();
    }, REFETCH_MS);
    const askedAt = this.#clock;
    for (const room of this.#stale) {
      conn.call("read", { room, offset: 0 }, undefined, { background: true }).then( // offset 0 only fetches
        (c) => conn === this.#host.session.conn && this.#update(c, askedAt),
        (error) => error.retryable && this.refresh(room),
      );
    }
    this.#stale.clear();
  }

  // Changes.

  push(c: wire.Conversation): void {
    if (!this.#enabled) return this.#host.described(c);
    if (c.gone) this.#remove(c.room);
    if (c.gone) this.#sync.noteEdit(c.room);
    const row = this.#row(c.room);
    if (c.gone) row.confirmedAt = ++this.#clock; // a page in flight may still list it
    if (c.settings) [row.settings, row.settingsAt] = [c.settings, ++this.#clock];
    if (c.epoch) row.pushedAt = ++this.#clock;
    if (c.epoch) this.#apply(row, c, "push");
    else if (row.shown) this.#show(row, row.shown);
  }
  /** Applies a reply about a conversation, unless the user has left it or it has been pushed since the request. */
  #update(c: wire.Conversation, askedAt: number): void {
    const row = this.#rows.get(c.room);
    if (c.epoch && row?.shown && (row.pushedAt ?? 0) <= askedAt) this.#apply(row, c);
  }
  /** Applies the server's description of a conversation, which may be older than what is shown. */
  #apply(row: Row, c: wire.Conversation, source: Source = "reply"): void {
    const pushed = source === "push";
    const { room, epoch = "", head = 0, read = 0 } = c;
    const { logs, writes } = this.#host;
    const shown = row.shown?.epoch === epoch && !row.cached ? row.shown : undefined;
    row.cached = false;
    row.confirmedAt = ++this.#clock;
    if (c.large) logs.unfollow(room); // only occupants receive its entries
    else logs.follow(room, { epoch, offset: shown?.head ?? (this.#early ? (this.#early.get(room) ?? head) : read) });
    row.large = c.large;
    this.#host.described(c, source === "confirmation", pushed && !!shown && head <= shown.head);
    if (head < Math.max(shown?.head ?? 0, row.uncounted ?? 0)) this.#stale.add(room);
    this.#refetchStale();
    row.uncounted = 0;
    if (shown && head < shown.head) return this.#show(row, shown);
    const members = c.members ?? row.shown?.members;
    row.first = c.first;
    const known = Math.min(head, savedRead(writes, this.#legacyReads, room, epoch));
    if (read < known) writes.read(room, known, epoch);
    else if (source === "confirmation") return;
    const described = source === "confirmation" ? (row.shown as Conversation) : conversationOf(c);
    const next = { ...described, read: Math.max(read, known), ...(read < known && known >= head && ALL_READ) };
    this.#show(row, members ? { ...next, members } : next, source === "reply" || pushed);
    if (read < known) this.#sync.noteEdit(room);
  }

  /** Advances a row by a pushed entry. If more of it changes, the server pushes the row or it is fetched. */
  count(entry: wire.RoomMessage): void {
    if (!this.#enabled) return;
    const { room, offset, from, at, targets } = entry;
    const row = this.#row(room);
    const { shown } = row;
    if (!shown || row.cached || row.confirmedAt < this.#loadAt) { // the load will include it
      row.uncounted = Math.max(row.uncounted ?? 0, offset);
      if (!this.#early?.has(room)) this.#early?.set(room, offset - 1);
      return;
    }
    if (offset <= shown.head) return;
    if (offset > shown.head + 1 || unstatedBy(entry).has("read")) this.refresh(room);
    if (offset > shown.head + 1) return void (row.uncounted = offset);
    const next = { ...shown, head: offset };
    const target = targets?.find((message) => message.offset === shown.last?.offset);
    if (target) next.last = asLast(target);
    if (isMessage(entry) && !entry.thread_only && !entry.only) {
      const added = from === this.#host.writes.user ? 0 : 1;
      next.at = at;
      next.last = asLast(entry);
      next.unread += added;
      next.unread_visible += added;
    }
    this.#show(row, next, false);
  }

  // Reading.

  /** Marks a room as read up to an offset of an epoch, by default entirely. */
  read(room: string, offset: number | undefined, epoch = this.get(room)?.epoch): void {
    const { writes } = this.#host;
    const row = this.#rows.get(room);
    const shown = row?.shown;
    const queuedMark = this.#host.changes
      .of({ room })
      .flatMap(({ data }) => data.params.marked ?? (data.params.marked_from ? true : []))
      .pop();
    if (queuedMark ?? shown?.marked) writes.addDetached("conversation", { room, marked: false });
    const to = offset ?? shown?.head;
    if (to === undefined) return;
    if (row && shown) {
      // A new member's position starts after the earlier messages, but only a `read` gives their senders a receipt.
      const { last } = shown;
      const earlier = !!last && last.offset < shown.read && last.from !== writes.user && !row.readAt;
      if (Math.min(to, shown.head) <= shown.read && !earlier) return;
      row.readAt = ++this.#clock;
      if (to >= shown.head) this.#show(row, { ...shown, read: shown.head, ...ALL_READ });
    }
    writes.read(room, Math.min(to, shown?.head ?? to), epoch);
  }
  /** Applies the result of a queued `read`. Returns whether its error needs no report. */
  readSettled({ params: { room = "" } }: WriteData, reply: object | undefined, error?: MusterError): boolean {
    if (reply) this.#update(reply as wire.Conversation, this.#rows.get(room)?.readAt ?? 0);
    if (error?.code === UNKNOWN_TARGET) return this.#enabled; // the list shows that the room has gone
    if (error) this.refresh(room);
    return false;
  }
}
