import type { Conn } from "./conn.js";
import { isMessage } from "./entries.js";
import { MusterError } from "./error.js";
import type { Position } from "./outbox.js";
import type { Room } from "./room.js";
import { MessageWindow, type Query } from "./window.js";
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
  /** The server has lost or replaced part of the log. */
  epochChanged(log: Log): void;
  /** The window has changed. */
  show(log: Log): void;
}

/**
 * @internal
 * The client's copy of a persistent room's log. Its cursor delivers each entry once and in order, whether the server
 * pushes it twice, late or not at all. While the room is entered, its window holds the messages on screen.
 */
export class Log {
  #host: LogHost;
  #cursorAt = 0; // when the entry at the cursor was written
  #head = 0; // the highest offset known to exist
  #ahead = new Map<number, wire.RoomMessage>();
  #reactionsUnsure = false; // the push about one of the user's own reactions may have been missed
  #waiting: (() => void)[] = []; // for the window to load
  readonly id: string;
  epoch = "";
  /** The offset of the last entry delivered. It is undefined until the first page arrives. */
  cursor: number | undefined;
  /** Set while the room is entered. */
  view: { room: Room; window: MessageWindow } | undefined;
  /** The log may lack entries that no request in flight will return. */
  behind = false;
  /** The connection on which a page for the cursor is in flight. */
  reading: Conn | undefined;

  constructor(id: string, host: LogHost, after?: Position) {
    this.id = id;
    this.#host = host;
    if (after) [this.epoch, this.cursor] = [after.epoch, after.offset];
  }

  /** Starts showing the log in an entered room: the latest page, or with `fromCursor` only later entries. */
  open(room: Room, fromCursor: boolean): void {
    const window: MessageWindow = new MessageWindow({
      fetch: (query, background) => this.#host.fetch(this, query, background),
      accepts: (page) => !this.#changeEpoch(page),
      changed: () => this.view?.window === window && this.#host.show(this),
      failed: (error) => this.#host.failed(this, error, () => this.view?.window.refresh()),
    });
    if (fromCursor) window.clear(this.cursor);
    this.view = { room, window };
    this.#setPosition();
  }
  /** Stops showing the log. The cursor keeps advancing if the room is one of the user's conversations. */
  close(): void {
    this.view?.window.clear();
    this.view = undefined;
    this.wake();
  }
  /** Discards the window, and ignores the pages in flight. The next page loads the window again. */
  discard(): void {
    this.view?.window.clear();
    this.#ahead.clear();
    this.#head = 0;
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
    if (this.view && this.#ahead.size < MAX_AHEAD) this.#ahead.set(offset, entry);
    if (cursor !== undefined && (!this.reading || offset <= cursor)) this.catchUp();
  }
  /** Compares the log with the server's, as a conversation describes it. */
  compare({ epoch, head = 0, first }: wire.Conversation): void {
    if (this.cursor === undefined) return;
    if (epoch !== this.epoch || head > this.cursor) this.catchUp();
    if (epoch === this.epoch && head >= this.cursor) this.trim(first);
  }
  /** Fetches the entries that may have been missed. */
  catchUp(): void {
    this.behind = true;
    this.#host.schedule(this);
  }
  /** The offset after which the next page must start, or undefined if it must be the latest page. */
  get readAfter(): number | undefined {
    return this.view && this.view.window.last === undefined ? undefined : this.cursor;
  }

  /** Applies the page that was requested for `after`, and the pushed entries that follow it. */
  receive(page: wire.HistoryReply, after: number | undefined): void {
    if (this.#changeEpoch(page)) return;
    const { from, to = 0, head, messages = [] } = page;
    const window = this.view?.window;
    const cursor = this.cursor ?? from - 1;
    this.epoch = page.epoch;
    this.#head = Math.max(this.#head, head);
    if (after !== undefined) { // chunks and the user's own reactions are not entries
      window?.invalidate((message) => message.open);
      this.#reactionsUnsure = true;
    } else if (window?.last === undefined) window?.open(page);
    const gap = after === undefined && from > cursor + 1;
    const entries = gap ? [] : messages.filter((entry) => entry.offset > cursor);
    let end = gap ? cursor : Math.max(cursor, to);
    for (let next = this.#ahead.get(end + 1); next; next = this.#ahead.get(end + 1)) {
      entries.push(next);
      end++;
    }
    for (const offset of this.#ahead.keys()) if (offset <= end) this.#ahead.delete(offset);
    this.cursor = cursor;
    this.#advance(entries, end, page, after === undefined);
    if (gap || (end > cursor && end < this.#head)) this.catchUp();
    this.wake();
  }
  /** Returns false unless a page is from another epoch. In that case any entry may differ, so start over. */
  #changeEpoch({ epoch, began = 0 }: wire.HistoryReply): boolean {
    if (!this.epoch || epoch === this.epoch) return false;
    this.epoch = epoch;
    this.#cursorAt = 0;
    if (this.cursor !== undefined) this.cursor = Math.min(this.cursor, began);
    this.#host.epochChanged(this);
    this.discard();
    this.catchUp();
    return true;
  }

  #advance(entries: wire.RoomMessage[], to = entries.at(-1)?.offset ?? 0, page?: wire.HistoryReply, opened = false) {
    const window = this.view?.window;
    const after = this.cursor ?? 0;
    this.cursor = to;
    window?.apply({ after, to, entries, page });
    const trimmed = window?.trim(page?.first);
    for (const entry of entries) {
      if (entry.offset > (page?.to ?? 0)) this.#checkPushed(entry);
      this.#cursorAt = entry.at;
      this.#setPosition(entry.offset);
      this.#host.deliver(entry);
    }
    this.#setPosition();
    if (!opened && entries.some((entry) => entry.changed?.settings?.history)) {
      this.discard(); // older entries may have become readable
      this.catchUp();
    } else if (entries.length || trimmed || opened) this.#host.show(this);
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
  /** Whether the window ends before the cursor. */
  get hasNewer(): boolean {
    return (this.view?.window.last ?? Infinity) < (this.cursor ?? 0);
  }
  /** Makes the callers of {@link Log#loaded} check again. */
  wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
  /** Resolves when the window has its first page. Rejects when `entered` is false. */
  async loaded(entered: () => boolean): Promise<void> {
    for (; this.view && entered(); await new Promise<void>((resolve) => this.#waiting.push(resolve))) {
      if (this.view.window.last !== undefined) return;
    }
    throw notEntered(this.id);
  }
  /**
   * Moves the window to the first message at or after an offset that passes a test, and returns the message's offset.
   * Without an offset, it moves to the latest page.
   */
  async jump(offset?: number, test = (_: wire.RoomMessage) => true): Promise<number | undefined> {
    const window = this.view?.window;
    if (!window) throw notEntered(this.id);
    if (offset === undefined || offset > Math.max(this.cursor ?? 0, window.last ?? 0)) {
      if (this.hasNewer) await window.moveTo();
      return undefined;
    }
    await window.moveTo(offset);
    for (let last: number | undefined; ; last = window.last, await window.newer(() => this.hasNewer)) {
      const found = window.messages.find((m) => m.offset >= offset && isMessage(m) && test(m));
      if (found || !this.hasNewer || last === window.last) return found?.offset;
    }
  }
}
