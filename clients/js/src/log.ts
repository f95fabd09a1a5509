import type { Conn } from "./conn.js";
import { isMessage } from "./entries.js";
import { MusterError } from "./error.js";
import { type Filter, isFiltered } from "./filter.js";
import type { Position } from "./outbox.js";
import type { Room } from "./room.js";
import type { Progress } from "./statuses.js";
import { LONG_GAP, MessageWindow, type Query, type SavedWindow } from "./window.js";
import type * as wire from "./wire.js";

const MAX_AHEAD = 100; // pushed entries that wait for a gap to be filled

/** @internal */
export const notEntered = (room: string) =>
  new MusterError({ name: "NOT_ENTERED", message: `the client is not in the room ${room}` });

/** @internal */
export interface LogHost {
  /** Arranges for {@link Log#receive} to be called with the next page. */
  schedule(log: Log): void;
  /** Fetches a page for the window. */
  fetch(log: Log, query: Query, background: boolean): Promise<wire.HistoryReply>;
  failed(log: Log, error: MusterError, again: () => void): void;
  /** Receives each entry once and in order. */
  deliver(entry: wire.RoomMessage): void;
  /** Returns whether anyone needs every entry of a room. Otherwise the cursor skips long gaps. */
  needsEntries(room: string): boolean;
  /** The log has a long gap, whose entries will come late or never. */
  skipped(log: Log): void;
  keyOf(entry: wire.RoomMessage): string;
  hides(entry: wire.RoomMessage): boolean;
  /** The server has lost or replaced part of the log. */
  epochChanged(log: Log): void;
  /** The window has changed. */
  show(log: Log): void;
}

/**
 * @internal
 * The client's copy of a persistent room's log. Its cursor delivers each entry once and in order, whether the server
 * pushes it twice, late or not at all. While the room is entered, its window holds the messages on screen. An open
 * thread has a log of its own, which receives the same pushes and delivers nothing.
 */
export class Log {
  #host: LogHost;
  #jumps = 0; // only the latest jump may start again
  #cursorAt = 0; // when the entry at the cursor was written
  #head = 0; // the highest offset known to exist
  #ahead = new Map<number, wire.RoomMessage>();
  #reactionsUnsure = false; // the push about one of the user's own reactions may have been missed
  #waiting: (() => void)[] = []; // for the window to load
  #gapEnd = 0; // the window has been reloaded past this offset, so earlier entries are only delivered
  #described: Position | undefined; // the end of the log, according to its conversation
  #resumed = false; // the application has asked for all entries after a position
  readonly id: string;
  epoch = "";
  /** What the window shows. The cursor always reads the whole log. */
  filter: Filter = {};
  /** The offset of the last entry delivered. It is undefined until the first page arrives. */
  cursor: number | undefined;
  /** Set while the room is entered. */
  view: { room: Room; window: MessageWindow } | undefined;
  /** The log may lack entries that no request in flight will return. */
  behind = false;
  /** The connection on which a page for the cursor is in flight. */
  reading: Conn | undefined;
  /** The connection on which the window has last caught up. */
  syncedOn: Conn | undefined;
  /** Why the log cannot be read. */
  error: MusterError | undefined;
  /** Whether the application has asked for newer messages, or has opened the window at a message. */
  pagesForward = false;
  /** The option `at` with which the room was last entered. */
  openedAt: number | "unread" | undefined;
  /** While the room is opening at a message: what to show until the window is there. */
  standIn: MessageWindow["messages"] | undefined;

  constructor(id: string, host: LogHost, after?: Position) {
    this.id = id;
    this.#host = host;
    if (after) [this.epoch, this.cursor] = [after.epoch, after.offset];
  }

  /** Starts showing the log in an entered room: the latest page, or with `fromCursor` only later entries. */
  open(room: Room, fromCursor: boolean): void {
    const window: MessageWindow = new MessageWindow({
      fetch: (query, background) => this.#host.fetch(this, query, background),
      keyOf: this.#host.keyOf,
      hides: this.#host.hides,
      filter: () => this.filter,
      pagesForward: () => this.pagesForward,
      accepts: (page) => !this.#changeEpoch(page) && !this.#changeSetting(page),
      changed: () => this.view?.window === window && this.#host.show(this),
      failed: (error) => this.#host.failed(this, error, () => this.view?.window.refresh()),
    });
    if (fromCursor) window.clear(this.cursor);
    this.#resumed = fromCursor;
    this.view = { room, window };
    this.#setPosition();
  }
  /** Sets whether the window leaves out the replies that stay in their threads. */
  setTopLevel(on: boolean): void {
    if (on === !!this.filter.top_level) return;
    this.filter = { ...this.filter, top_level: on || undefined };
    const window = this.view?.window;
    window?.applyFilter();
    if (window?.last === undefined) return;
    // A narrower filter needs no other messages, and the latest page would replace the place where the room has opened.
    const staysInPlace = on && this.openedAt !== undefined && window.inside && window.messages.length > 0;
    if (staysInPlace) this.#host.show(this);
    else this.#reload();
  }
  /** Shows saved messages until the first page arrives. Returns false if it is too late for that. */
  restore(saved: SavedWindow): boolean {
    const window = this.view?.window;
    if (!window || window.last !== undefined || this.error || !saved.last) return false;
    if ((this.epoch ||= saved.epoch) !== saved.epoch) return false;
    this.filter = { ...this.filter, threads: saved.filter?.threads };
    window.restore(saved);
    return true;
  }
  /** Returns the messages to show when the room opens again. */
  save(): SavedWindow | undefined {
    const window = this.view?.window;
    return window?.last && this.epoch ? window.save(this.epoch, this.hasNewer ? this.#end : undefined) : undefined;
  }
  progress(conn: Conn | null): Progress {
    const { last, outdated, verifying, filling } = this.view?.window ?? {};
    const hasContents = last !== undefined && !filling && (!this.#resumed || !!this.syncedOn);
    const loaded = this.standIn ? !!this.standIn.length : hasContents;
    return { loaded, current: this.syncedOn === conn && !outdated && !verifying && !this.standIn, error: this.error };
  }
  /** Stops showing the log. The cursor keeps advancing if the room is one of the user's conversations. */
  close(): void {
    this.view?.window.clear();
    this.view = this.syncedOn = this.openedAt = this.standIn = this.error = undefined;
    this.#resumed = this.pagesForward = false;
    this.wake();
  }
  /** Discards the window, and ignores the pages in flight. The next page loads the window again. */
  discard(error?: MusterError): void {
    this.view?.window.clear();
    this.standIn &&= [];
    this.error = error;
    this.#startOver();
  }
  /** Keeps showing the window, but replaces it with the latest page. */
  #reload(): void {
    if (this.view?.window.last !== undefined) this.view.window.outdate();
    this.#startOver();
    this.catchUp();
  }
  #startOver(): void {
    this.#ahead.clear();
    this.#head = this.#gapEnd = 0;
    this.reading = undefined;
    this.#host.show(this);
    this.wake();
  }
  /** Stops delivering entries, and ignores the page in flight. */
  end(): void {
    this.close();
    this.#host = { ...this.#host, deliver() {}, schedule() {} };
    this.reading = undefined;
  }

  // The cursor.

  /** Applies a pushed entry. It may arrive before the reply to entering the room. */
  push(entry: wire.RoomMessage): void {
    const { offset, at } = entry;
    const { cursor } = this;
    if (cursor !== undefined && offset === cursor + 1 && !this.behind && !this.reading) return this.#advance([entry]);
    if (cursor !== undefined && offset <= cursor && at <= this.#cursorAt) return; // a later time means a new epoch
    this.#head = Math.max(this.#head, offset);
    const window = this.view?.window;
    if (window && !window.outdated && window.last === offset - 1 && offset > (cursor ?? offset) + 1) {
      window.apply({ after: offset - 1, to: offset, entries: [entry] }); // the window does not wait for the cursor
      this.#changed();
    }
    if (this.view && this.#ahead.size < MAX_AHEAD) this.#ahead.set(offset, entry);
    if (cursor !== undefined && (!this.reading || offset <= cursor)) this.catchUp();
  }
  /** Compares the log with the server's, as a conversation describes it. */
  compare({ epoch, head = 0, first }: wire.Conversation): void {
    if (this.cursor === undefined) return;
    if (epoch) this.#described = { epoch, offset: head };
    if (epoch !== this.epoch || head > this.cursor) this.catchUp();
    if (epoch === this.epoch && head >= this.cursor) this.trim(first);
  }
  /** Fetches the entries that may have been missed. */
  catchUp(): void {
    this.behind = true;
    this.#host.schedule(this);
  }
  /** Moves the cursor to the known end of a log that is not shown, instead of fetching entries that nobody needs. */
  skipToEnd(): void {
    const { epoch = "", offset = 0 } = this.#described ?? {};
    const isNewEpoch = epoch > this.epoch;
    if (isNewEpoch) [this.epoch, this.cursor, this.#head, this.#cursorAt] = [epoch, 0, 0, 0];
    this.cursor = Math.max(this.cursor ?? 0, this.#head, epoch === this.epoch ? offset : 0);
    [this.behind, this.reading] = [false, undefined];
    if (isNewEpoch) this.#host.epochChanged(this);
    this.#host.skipped(this);
  }
  /** The offset after which the next page must start, or undefined if it must be the latest page. */
  get readAfter(): number | undefined {
    return this.#needsLatest ? undefined : this.cursor;
  }
  get #needsLatest(): boolean {
    return !!this.view && (this.view.window.last === undefined || this.view.window.outdated);
  }
  /** Whether the window has its contents from the server, rather than from a saved or outdated copy. */
  get hasPage(): boolean {
    return !!this.view && !this.#needsLatest;
  }
  /** Whether the cursor is reading a gap that the window has passed. */
  get replaying(): boolean {
    return !this.#needsLatest && (this.cursor ?? 0) < this.#gapEnd;
  }

  /** Applies the page that was requested for `after`, and the pushed entries that follow it. */
  receive(page: wire.HistoryReply, after: number | undefined, conn: Conn): void {
    if (this.#changeEpoch(page) || this.#changeSetting(page)) return;
    const { to = 0, head } = page;
    // A filtered page lacks entries, so for the cursor it is an empty page at the end of the log.
    const filtered = after === undefined && isFiltered(this.filter);
    const [from, messages] = filtered ? [to + 1, []] : [page.from, page.messages ?? []];
    const window = this.view?.window;
    const reads = this.#resumed || this.#host.needsEntries(this.id);
    let cursor = this.cursor ?? Math.min(from, ...(filtered ? this.#ahead.keys() : [])) - 1;
    this.epoch = page.epoch;
    this.error = undefined;
    this.#head = Math.max(this.#head, head);
    const missed = head - Math.max(cursor, this.#gapEnd, this.#needsLatest ? 0 : (window?.last ?? 0));
    const long = missed > (window?.maxGap(this.#end) ?? LONG_GAP);
    if (after === undefined) {
      if (this.#needsLatest) window?.open(page);
      if (from > cursor + 1) this.#gapEnd = from - 1;
    } else if (long) this.#passGap(head);
    else if (cursor >= this.#gapEnd) { // chunks and the user's own reactions are not entries
      window?.invalidate((message) => message.open);
      this.#reactionsUnsure = true;
    }
    const skips = !reads && cursor < this.#gapEnd;
    if (skips) cursor = this.cursor = this.#gapEnd;
    if (skips || long) this.#host.skipped(this);
    if (Math.max(to, this.#gapEnd, window?.last ?? 0) >= head && !this.#needsLatest) this.syncedOn = conn;
    const gap = after === undefined && from > cursor + 1;
    const entries = gap ? [] : messages.filter((entry) => entry.offset > cursor);
    let end = gap ? cursor : Math.max(cursor, to);
    for (let next = this.#ahead.get(end + 1); next; next = this.#ahead.get(end + 1)) {
      entries.push(next);
      end++;
    }
    for (const offset of this.#ahead.keys()) if (offset <= end) this.#ahead.delete(offset);
    this.cursor = cursor;
    this.#advance(entries, end, page, after === undefined || long);
    if (gap || this.#needsLatest || ((end > cursor || skips) && end < this.#head)) this.catchUp();
    this.wake();
  }
  /** Takes the window past a long gap, so that the missed entries don't run across the screen. */
  #passGap(head: number): void {
    this.view?.window.skipGap(this.#end, head);
    this.#gapEnd = head;
  }
  /** Returns false unless a page is from another epoch. In that case any entry may differ, so start over. */
  #changeEpoch({ epoch, began = 0 }: wire.HistoryReply): boolean {
    if (!this.epoch || epoch === this.epoch) return false;
    this.epoch = epoch;
    this.#cursorAt = 0;
    if (this.cursor !== undefined) this.cursor = Math.min(this.cursor, began);
    this.#host.epochChanged(this);
    this.#reload();
    return true;
  }

  /** Notes the room's setting `threads`. Returns true if that changes which messages are listed, and starts over. */
  #changeSetting({ threads = false }: wire.HistoryReply): boolean {
    const outdated = !!this.filter.top_level && this.filter.threads === !threads && this.hasPage;
    this.filter = { ...this.filter, threads };
    if (outdated) this.#reload();
    return outdated;
  }

  #advance(entries: wire.RoomMessage[], to = entries.at(-1)?.offset ?? 0, page?: wire.HistoryReply, opened = false) {
    const window = this.view?.window;
    const after = this.cursor ?? 0;
    this.cursor = to;
    const passed = to <= this.#gapEnd;
    if (!passed) window?.apply({ after, to, entries, page });
    const trimmed = window?.trim(page?.first);
    for (const entry of entries) {
      if (entry.offset > (page?.to ?? 0)) this.#checkPushed(entry);
      this.#cursorAt = entry.at;
      this.#setPosition(entry.offset);
      this.#host.deliver(entry);
    }
    this.#setPosition();
    const relists = (set?: wire.RoomSettings) => set?.history || (this.filter.top_level && set?.threads !== undefined);
    const reopened = entries.some((entry) => relists(entry.changed?.settings) && entry.offset > this.#gapEnd);
    if (!opened && reopened) this.#reload(); // older entries may have become readable
    else if ((entries.length && !passed) || trimmed || opened) this.#host.show(this);
    this.view?.window.refresh();
  }
  /** A pushed entry lacks `mine`. After missed pushes, the window's own value may be wrong too. */
  #checkPushed({ reacted }: wire.RoomMessage): void {
    if (!reacted || !this.#reactionsUnsure) return;
    this.#reactionsUnsure = false;
    this.view?.window.invalidate((message) => reacted.some(({ offset }) => offset === message.offset));
  }
  #setPosition(offset = this.cursor): void {
    if (this.view) this.view.room.position = offset === undefined ? undefined : { epoch: this.epoch, offset };
  }

  // The window.

  trim(first: number | undefined): void {
    if (this.view?.window.trim(first)) this.#host.show(this);
  }
  /** Fetches the last entry before an offset again, if it was loaded earlier, to learn the lowest readable offset. */
  recheck(offset: number): void {
    const window = this.view?.window;
    const before = window?.messages.filter((message) => message.offset < offset).pop();
    window?.invalidate((message, asOf) => message === before && asOf < offset);
  }
  applyReactions(own: wire.Reacted): void {
    this.view?.window.applyReactions(own, !!this.reading);
    this.#changed();
  }
  applyChunk(chunk: wire.AppendPush): void {
    this.view?.window.applyChunk(chunk);
    this.#changed();
  }
  #changed(): void {
    this.#host.show(this);
    this.view?.window.refresh();
  }
  /** The last offset that a window at the end of the log has. */
  get #end(): number {
    return Math.max(this.cursor ?? 0, this.#gapEnd);
  }
  /** Whether the window ends before the log does. */
  get hasNewer(): boolean {
    return !this.#needsLatest && (this.view?.window.last ?? Infinity) < this.#end;
  }
  /** Loads one page of newer messages, and returns whether even newer ones exist. */
  async newer(): Promise<boolean> {
    if (this.view) this.pagesForward = true;
    await this.view?.window.newer(() => this.hasNewer);
    return this.hasNewer;
  }
  /** Makes the callers of {@link Log#loaded} check again. */
  wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
  /** Resolves after the next page, or when the window is discarded or the client closes. */
  nextChange(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
  /** Resolves when the window has its first page. Rejects when `entered` is false. */
  async loaded(entered: () => boolean): Promise<void> {
    for (; this.view && entered(); await this.nextChange()) {
      if (this.error) throw this.error;
      if (!this.#needsLatest) return;
    }
    throw notEntered(this.id);
  }
  /**
   * Moves the window to the first message at or after an offset that passes a test, and returns the message's offset.
   * Without an offset, it moves to the latest page. If the window is reloaded meanwhile, it starts again.
   */
  async jump(offset?: number, entered = () => true, test = (_: wire.RoomMessage) => true): Promise<number | undefined> {
    const window = this.view?.window;
    if (!window) throw notEntered(this.id);
    const turn = ++this.#jumps;
    const { version, outdated } = window;
    const found = await this.#move(window, offset, test);
    const wasReloaded = (outdated || version !== window.version) && this.view?.window === window;
    if (wasReloaded && offset !== undefined) {
      await this.loaded(entered);
      return turn === this.#jumps ? this.jump(offset, entered, test) : undefined;
    }
    window.anchor = found;
    if (found !== this.view?.room.anchor) this.#host.show(this);
    return found;
  }
  async #move(window: MessageWindow, offset: number | undefined, test: (entry: wire.RoomMessage) => boolean) {
    if (offset === undefined || offset > Math.max(this.#end, window.last ?? 0)) return this.#jumpToEnd(window);
    await window.moveTo(offset);
    for (let last: number | undefined; ; last = window.last, await window.newer(() => this.hasNewer)) {
      const found = window.messages.find((m) => m.offset >= offset && isMessage(m) && test(m));
      if (found) window.inside = true;
      if (found || (this.hasNewer && last === window.last)) return found?.offset;
      if (!this.hasNewer) return this.#jumpToEnd(window);
    }
  }
  async #jumpToEnd(window: MessageWindow): Promise<undefined> {
    if (this.hasNewer) return void (await window.moveTo());
    const { length } = window.messages;
    window.inside = false;
    window.keepNewest();
    if (length !== window.messages.length) this.#host.show(this);
    return undefined;
  }
}
