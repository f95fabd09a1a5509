import type { Conn } from "./conn.js";
import { type MusterError, isNoAccess } from "./error.js";
import { Feed, type FeedHost } from "./feed.js";
import { isFiltered } from "./filter.js";
import { Log, type LogHost } from "./log.js";
import type { Position } from "./outbox.js";
import type { Room } from "./room.js";
import type { Subscriptions } from "./subscriptions.js";
import { MessageWindow, type WindowHost } from "./window.js";
import type * as wire from "./wire.js";

/** @internal */
export interface LogsHost extends FeedHost, LogHost, Pick<WindowHost, "keyOf" | "hides" | "show" | "roomSeen"> {
  readonly subscriptions: Subscriptions;
  /** The rooms that are probably on screen. */
  readonly recentRooms: string[];
  /** A page or a sync has brought a window up to date. */
  received(reply: wire.Conversation, isPage: boolean): void;
  /** Receives each pushed entry that is new to its log. */
  entryPushed(entry: wire.RoomMessage): void;
  /** Pushes for a room may have been lost. */
  pushesMissed(room: string): void;
}

/** @internal The logs of the entered rooms and of the user's conversations, and the windows that show them. */
export class Logs {
  #host: LogsHost;
  #windowHost: WindowHost;
  #feed: Feed;
  #logs = new Map<string, Log>();
  #entered = new Set<string>();
  #threads = new Map<string, MessageWindow[]>(); // by room
  #followed = new Map<string, Position>(); // conversations

  constructor(host: LogsHost) {
    this.#host = host;
    this.#feed = new Feed(host);
    this.#windowHost = {
      session: host.session,
      keyOf: (entry) => host.keyOf(entry),
      hides: (entry) => host.hides(entry),
      show: (window) => host.show(window),
      logOf: (room) => this.get(room),
      isEntered: (room) => host.session.begun && !!host.subscriptions.room(room),
      isOnScreen: ({ id, filter }) => !!filter.thread || host.recentRooms.includes(id),
      roomSeen: (room, epoch, head) => this.#roomSeen(room, epoch, head),
      synced: (reply) => this.#synced(reply),
      opened: (window, page) => this.#opened(window, page),
      failed: (window, conn, error) => this.#failed(window, conn, error),
    };
  }

  get(room = ""): Log | undefined {
    return this.#logs.get(room);
  }
  /** Returns the window of an entered room. */
  windowOf(room = ""): MessageWindow | undefined {
    return this.get(room)?.window;
  }
  /** Returns a room's window, followed by those of its open threads. */
  windowsOf(room = ""): MessageWindow[] {
    const window = this.windowOf(room);
    return [...(window ? [window] : []), ...this.threadsOf(room)];
  }
  threadsOf(room: string): readonly MessageWindow[] {
    return this.#threads.get(room) ?? [];
  }
  /** The windows of the entered rooms. */
  get entered(): MessageWindow[] {
    return [...this.#entered].flatMap((room) => this.windowOf(room) ?? []);
  }
  get #windows(): MessageWindow[] {
    return [...this.entered, ...[...this.#threads.values()].flat()];
  }

  /** Starts showing a thread in `shown`. It loads while the room is entered. */
  openThread(shown: Room, thread: number): MessageWindow {
    const window = new MessageWindow(this.#windowHost, shown, { thread });
    this.#threads.set(shown.id, [...this.threadsOf(shown.id), window]);
    window.resume();
    return window;
  }
  closeThread(window: MessageWindow): void {
    const others = this.threadsOf(window.id).filter((other) => other !== window);
    if (others.length) this.#threads.set(window.id, others);
    else this.#threads.delete(window.id);
    window.close();
  }
  /** Starts showing a room: its latest page, or the entries after a position. Returns false if it is shown already. */
  open(room: Room, after: Position | undefined): boolean {
    const known = this.get(room.id);
    if (known?.window?.room === room) return false;
    const log = known && !after ? known : this.#create(room.id, after);
    log.resumed = !!after;
    this.#entered.add(room.id);
    log.window?.close();
    log.window = new MessageWindow(this.#windowHost, room, {}, after?.offset);
    room.position = log.cursor;
    return true;
  }
  /** Stops showing a room. Its log goes on if the room is one of the user's conversations. */
  close(room: string): void {
    const [log, position] = [this.get(room), this.#followed.get(room)];
    this.#entered.delete(room);
    for (const thread of this.threadsOf(room)) thread.discard();
    if (!position) return this.#remove(room);
    if (!log?.cursor) return void this.#create(room, position); // it was left before its first page
    log.window?.close();
    log.window = undefined;
    log.resumed = false;
    this.#feed.check(log);
  }
  /** Delivers a conversation's entries, even if the room is not entered. A new log starts after the position. */
  follow(room: string, after: Position): void {
    this.#followed.set(room, after);
    if (!this.get(room)) this.#create(room, after);
  }
  unfollow(room: string): void {
    if (this.#followed.delete(room) && !this.windowOf(room)) this.#remove(room);
  }
  /** Discards all windows. With `cursors`, the logs also forget which entries they have delivered. */
  clear(cursors: boolean): void {
    for (const log of cursors ? [...this.#logs.values()] : []) {
      const { window } = log;
      if (!window) continue;
      log.window = window.room.position = undefined;
      this.#create(log.id).window = window;
    }
    for (const window of this.#windows) window.discard();
  }
  #create(room: string, after?: Position): Log {
    this.#remove(room);
    const log = new Log(room, { skipped: (_, isNewEpoch) => this.#skipped(log, isNewEpoch) }, after);
    this.#logs.set(room, log);
    return log;
  }
  #remove(room: string): void {
    const log = this.get(room);
    if (!log) return;
    log.ended = true;
    log.window?.close();
    log.window = undefined;
    this.#logs.delete(room);
  }

  /** Makes callers that wait for a window check whether the client has closed. */
  wake(): void {
    for (const window of this.#windows) window.wake();
  }
  /** Resumes the reading that a lost connection has interrupted. Windows wait for their admission. */
  resume(): void {
    for (const log of this.#logs.values()) this.#feed.check(log);
  }
  /** Updates all windows, after the token has regained permissions. */
  retryEntered(): void {
    for (const window of this.#windows) window.resume();
  }

  /** Takes a pushed entry. It may arrive before the reply to entering the room. */
  push(entry: wire.RoomMessage): void {
    const { room, offset, at } = entry;
    const log = this.get(room);
    if (!log) return;
    if (offset <= (log.last ?? 0)) {
      const isOtherEpoch = offset <= (log.cursor?.offset ?? 0) && at > log.cursorAt; // a repeat has the same time
      return isOtherEpoch ? this.#host.pushesMissed(room) : this.#feed.add(log, entry);
    }
    log.reach(log.epoch, offset - 1);
    log.last = offset;
    log.firstPushed ??= offset;
    const windows = this.windowsOf(room);
    for (const window of windows) window.take(entry);
    this.#host.entryPushed(entry);
    this.#feed.add(log, entry);
    for (const window of windows) if (window.hasPage) this.#host.show(window);
  }
  #skipped(log: Log, isNewEpoch: boolean): void {
    for (const window of this.windowsOf(log.id)) {
      if (isNewEpoch) window.outdate();
      else window.update();
    }
    this.#host.skipped(log, isNewEpoch);
    this.#feed.check(log);
  }
  #roomSeen(room: string, epoch: string, head: number): void {
    const log = this.get(room);
    this.#host.roomSeen(room, epoch, head);
    if (log) this.#feed.check(log);
  }
  /** Delivers the entries of a room's first page. A filtered page lacks some, so the cursor starts behind it. */
  #opened(window: MessageWindow, page: wire.HistoryReply): void {
    this.#host.received(page, true);
    const log = this.get(window.id);
    if (log?.window !== window) return;
    const isWhole = !isFiltered(window.filter);
    const start = isWhole ? page.from : Math.min(page.head + 1, log.firstPushed ?? Infinity);
    if (!log.cursor) log.moveCursor(start - 1);
    if (isWhole) this.#feed.addPage(log, page);
    this.#feed.check(log);
  }
  /** Delivers the new entries of a sync, unless it has left out some, such as edits. The feed then reads them all. */
  #synced(reply: wire.SyncedRoom): void {
    this.#host.received(reply, false);
    const { room, epoch = "", head = 0, from = 1, to = 0, messages = [] } = reply;
    const log = this.get(room);
    const isWhole = messages.length === to - from + 1;
    if (log && isWhole) this.#feed.addPage(log, { room, epoch, head, from, to, messages });
  }
  #failed(window: MessageWindow, conn: Conn, error: MusterError): void {
    if (isNoAccess(error)) return this.#host.subscriptions.refuse(window.id, error);
    if (!error.retryable) window.discard(error);
    this.#host.retry(conn, error, () => window.resume());
  }
}
