import { type BlockHost, BlockList } from "./blocks.js";
import { type Cached, authorsOf } from "./cacheformat.js";
import { Changes, type ChangesHost } from "./changes.js";
import type { Client } from "./client.js";
import type { Conn } from "./conn.js";
import { type ConversationHost, Conversations } from "./conversations.js";
import type { DurableQueue } from "./durable.js";
import { isMessage, isPlaceholder } from "./entries.js";
import type { MusterError } from "./error.js";
import { Expiry } from "./expiry.js";
import { Files, type FilesHost } from "./files.js";
import { listsMessage } from "./filter.js";
import { ELECTION_KEY } from "./hostelection.js";
import { jump, openAt } from "./jumps.js";
import type { Log } from "./log.js";
import { Logs, type LogsHost } from "./logs.js";
import type { MusterOptions } from "./options.js";
import { OUTDATES } from "./outdates.js";
import { type Change, hasReacted, hasSettings, isOverlaid } from "./overlay.js";
import type { ProfileCache } from "./profiles.js";
import { Receipts } from "./receipts.js";
import type { Room } from "./room.js";
import { MAX_SAVED_ROOMS, SavedWindows, type SavedWindowsHost } from "./savedwindows.js";
import type { Connection } from "./session.js";
import { StaleCopies, type StaleHost } from "./stale.js";
import type { DurableWrite } from "./storedqueue.js";
import type { RoomOptions } from "./subscriptions.js";
import { type Message, type Place, Unsent, isShown } from "./unsent.js";
import type { MessageWindow } from "./window.js";
import type * as wire from "./wire.js";
import type { WriteData } from "./writes.js";

/** @internal The features that build on the logs of rooms. */
export interface ChatObserver {
  readonly ownStore: FilesHost["ownStore"];
  readonly recentRooms: string[];
  readonly profiles: ProfileCache;
  /** Receives the next entry of a log, with its `targets`. */
  entryPushed(entry: wire.RoomMessage): void;
  entryDelivered(entry: wire.RoomMessage): void;
  epochSeen(room: string, epoch: string): void;
  /** A room's messages have changed. Without `room`, the conversation list has changed. */
  chatChanged(room?: string): void;
  /** Returns whether the application or a lobby needs every entry of a room. */
  needsEntries(room: string): boolean;
  /** The status of a room's views may have changed. */
  checkStatus(room: string): void;
  savedChanged(): void;
  readonly threads: StaleHost["threads"] & { discard(room: string): void };
}

/** @internal Joins the parts that show persistent rooms: logs, unsent messages, receipts and the conversation list. */
export class Chat implements LogsHost, ConversationHost, BlockHost, SavedWindowsHost, ChangesHost {
  #client: Client & ChatObserver;
  #unsent: Unsent;
  #retrying = false; // the connection is lost, or an attempt has failed
  readonly writes: DurableQueue;
  readonly changes = new Changes(this);
  readonly logs: Logs;
  readonly conversations: Conversations;
  readonly receipts: Receipts;
  readonly blocks: BlockList;
  readonly expiry: Expiry;
  readonly files: Files;
  readonly saved: SavedWindows;
  readonly stale: StaleCopies;

  constructor(client: Client & ChatObserver, writes: DurableQueue, options: MusterOptions) {
    const conversations = !!options.conversations;
    this.#client = client;
    this.#unsent = new Unsent(writes);
    this.writes = writes;
    this.blocks = new BlockList(options.hideBlocked, this);
    this.files = new Files(client, options.uploadStallMs);
    this.saved = new SavedWindows(this, !!options.cache);
    this.expiry = new Expiry(this, !!options.cache);
    this.logs = new Logs(this);
    this.stale = new StaleCopies(client, this.logs);
    this.conversations = new Conversations(conversations, this);
    this.receipts = new Receipts(
      () => client.session.conn,
      (room, ticks) => {
        client.emit("ticks", { room, ...ticks });
        client.savedChanged();
      },
      (room) => this.saved.isDue(room),
    );
  }
  get session() {
    return this.#client.session;
  }
  get subscriptions() {
    return this.#client.subscriptions;
  }
  get recentRooms() {
    return this.#client.recentRooms;
  }
  get store() {
    return this.#client.store;
  }
  retry(conn: Conn, error: MusterError, again: () => void): void {
    this.#client.retry(conn, error, again);
  }
  error(error: unknown): void {
    this.#client.error(error);
  }
  needsEntries(room: string): boolean {
    return this.#client.needsEntries(room);
  }
  savedChanged(): void {
    this.#client.savedChanged();
  }
  confirmed(room: string) {
    return this.conversations.confirmed(room);
  }
  isOpen(room: string): boolean {
    return !!this.logs.windowOf(room);
  }
  get listSyncing(): boolean {
    return this.conversations.syncing;
  }
  keyOf(entry: wire.RoomMessage): string {
    return this.#unsent.keyOf(entry);
  }
  hides(entry: wire.RoomMessage): boolean {
    return this.blocks.isHidden(entry);
  }

  /** Returns the ID of a place's room, or "" for a direct room that is not known yet. */
  roomOf({ room = "", user }: Place): string {
    return user ? this.conversations.roomOf(user) : room;
  }
  #placeOf(room: string): Place {
    return { room, user: this.conversations.get(room)?.user };
  }
  messages(place: Place): readonly Message[] {
    return this.logs.windowOf(this.roomOf(place))?.room.messages ?? this.#unsent.list(place);
  }

  // Data from the server.

  push(push: wire.Push): void {
    const { logs, conversations, stale } = this;
    // A full list of occupants means that the room has moved to another node, so pushes may have been missed.
    if (push.room?.all) for (const window of logs.windowsOf(push.room.room)) window.resume();
    for (const entry of push.messages ?? []) {
      const { room, from } = entry;
      if (from && isMessage(entry)) this.#client.typists.end(from, room);
      if (from && isMessage(entry) && room.startsWith("direct:")) this.#client.typists.end(from);
      conversations.count(entry);
      this.saved.compare(room, { head: entry.offset });
      logs.push(entry);
      if (entry.ended) this.subscriptions.reenter(room);
    }
    for (const c of push.conversations ?? []) conversations.push(c);
    for (const trimmed of push.trimmed ?? []) this.#trimmed(trimmed);
    for (const room of push.expelled ?? []) this.saved.take(room);
    for (const room of push.missed ?? []) this.pushesMissed(room);
    for (const ticks of push.ticks ?? []) this.receipts.push(ticks);
    for (const own of push.reacted ?? []) for (const window of logs.windowsOf(own.room)) window.takeReactions(own);
    for (const chunk of push.append ?? []) for (const window of logs.windowsOf(chunk.room)) window.streams.take(chunk);
    for (const cast of push.cast ?? []) if (cast.key !== ELECTION_KEY) this.#client.emit("cast", cast);
    for (const room of push.scheduled ?? []) stale.emit({ what: "scheduled", room });
    for (const thread of push.threads ?? []) stale.threadChanged(thread);
    if (push.notifications) stale.emit({ what: "notifications" });
    for (const query of push.stale ?? []) {
      if (query.command === "conversations") this.#client.emit("archive", { room: query.room ?? "" });
      stale.queryChanged(query);
    }
    if (push.messages || push.reacted || push.conversations) this.changes.check();
  }
  #trimmed({ room = "", first }: wire.Trimmed): void {
    for (const window of this.logs.windowsOf(room)) window.trim(first, true);
    this.conversations.refresh(room);
    this.saved.compare(room, { first });
    this.files.forgetUrls(room);
    this.stale.roomChanged(room, OUTDATES.Trimmed.first);
  }
  pushesMissed(room: string): void {
    for (const window of this.logs.windowsOf(room)) window.doubt();
    this.conversations.refresh(room);
  }
  entryPushed(entry: wire.RoomMessage): void {
    const { room, offset, members, edits } = entry;
    const { user } = this.writes;
    this.saved.entryPushed(entry);
    this.stale.entryPushed(entry, user);
    this.#client.entryPushed(entry);
    if (entry.body !== undefined) this.receipts.markReceived(room, offset);
    if (entry.reload || (edits && entry.deleted)) this.files.forgetUrls(room, edits);
    // Joining can change how much of the history the user may read, and a sync reports that.
    const hasJoined = members?.some((m) => m.user === user && m.role && !m.seat);
    if (hasJoined) for (const window of this.logs.windowsOf(room)) window.doubt();
  }
  deliver(entry: wire.RoomMessage): void {
    this.#client.entryDelivered(entry);
    if (!isPlaceholder(entry)) this.#client.emit("message", entry);
  }
  roomSeen(room: string, epoch: string, head: number): void {
    this.conversations.catchUp(room, epoch, head);
    this.#client.epochSeen(room, epoch);
  }
  received(reply: wire.Conversation, isPage: boolean): void {
    if (reply.ticks || isPage) this.receipts.update(reply);
    else this.receipts.markReceived(reply.room, reply.head ?? 0); // a node of 0.6 leaves the ticks out of a sync
  }
  skipped({ id, epoch }: Log, isNewEpoch: boolean): void {
    if (isNewEpoch) this.#unsent.dropStored(this.#placeOf(id));
    if (isNewEpoch) this.#client.epochSeen(id, epoch);
    this.saved.check(id);
    this.files.forgetUrls(id);
    this.stale.roomChanged(id);
  }
  described(c: wire.Conversation, unchanged = false, followed = false): void {
    if (c.gone) this.files.forgetUrls(c.room);
    if (c.gone) this.saved.take(c.room);
    if (c.gone) return this.subscriptions.room(c.room) ? undefined : this.receipts.remove(c.room);
    if (!c.epoch) return;
    this.receipts.update(c, followed);
    this.saved.compare(c.room, c);
    if (!unchanged && !c.large) this.saved.update(c.room); // a large room's conversation changes all the time
    this.logs.get(c.room)?.reach(c.epoch, c.head ?? 0);
    for (const window of this.logs.windowsOf(c.room)) if ((c.head ?? 0) >= window.head) window.trim(c.first, false);
    this.subscriptions.retryRefused(c.room);
  }
  namesSynced(profiles: wire.Profile[]): void {
    this.#client.profiles.supply(profiles, true);
  }
  listSynced(users: string[]): void {
    const authors = this.#windows().flatMap(([, window]) => authorsOf(window));
    this.#client.profiles.setListed(users, authors);
    this.saved.check();
    this.receipts.resume();
  }
  windowsSynced(profiles: wire.Profile[]): void {
    this.#client.profiles.supply(profiles);
    this.receipts.resume();
  }
  changed(): void {
    this.expiry.checkSoon();
    this.#client.emit("conversations", this.conversations.list);
    this.#client.chatChanged();
  }
  blocksChanged(): void {
    this.conversations.overlayChanged();
    this.#client.threads.invalidateUnread();
    for (const { id } of this.logs.entered) {
      for (const window of this.logs.windowsOf(id)) {
        window.blocksChanged();
        this.show(window);
      }
      this.stale.emit({ what: "threads", room: id });
    }
  }

  // Access to rooms.

  /** Starts showing a room, at first with what the client has: its saved window and its unsent messages. */
  opened(room: Room, { after, at, top_level }: RoomOptions): void {
    const isNew = this.logs.open(room, after);
    const window = this.logs.windowOf(room.id) as MessageWindow;
    const saved = isNew ? this.saved.take(room.id) : undefined;
    const opensAt = at !== undefined && !after && at !== window.openedAt;
    window.openedAt = at;
    window.setTopLevel(!!top_level);
    if (saved) window.restore(saved);
    if (opensAt) openAt(this, window, at);
    // The caller may add its listeners after entering.
    if ((isNew || opensAt) && (this.#compose(window).length || !isNew)) queueMicrotask(() => this.show(window));
  }
  /** Shows what a window has if the place where it is opening can't be loaded. Returns whether it does. */
  standInIfOffline(window: MessageWindow): boolean {
    const offline = this.#retrying || this.session.connection.state === "closed";
    if (!offline || window.standIn?.length !== 0 || !window.messages.length) return false;
    window.standIn = window.messages;
    return true;
  }
  connectionChanged({ state }: Connection): void {
    this.expiry.checkSoon();
    if (state === "connected") this.changes.startTimers();
    if (state !== "connecting") this.#retrying = state === "waiting";
    for (const window of this.logs.entered) if (this.standInIfOffline(window)) this.show(window);
  }
  admitted(room: string): void {
    for (const window of this.logs.windowsOf(room)) window.resume();
    this.expiry.entered(room);
    this.stale.roomChanged(room);
  }
  refused(room: string): void {
    this.#unsent.dropStored(this.#placeOf(room));
    this.receipts.remove(room);
    this.files.forgetUrls(room);
    this.saved.take(room);
    this.#client.threads.discard(room);
    for (const window of this.logs.windowsOf(room)) window.discard();
  }
  left(room: string): void {
    const window = this.logs.windowOf(room);
    const saved = window?.save();
    const head = Math.max(window?.head ?? 0, this.conversations.headOf(room) ?? 0);
    const current = window?.progress(this.session.conn).current && saved?.last === head;
    this.#unsent.dropStored(this.#placeOf(room));
    this.logs.close(room);
    this.#client.threads.discard(room);
    if (saved) this.saved.add(room, saved, head);
    if (saved && !current) this.saved.check(room);
    this.savedChanged();
    if (!this.conversations.get(room)) this.receipts.remove(room);
  }
  /** Discards everything that belongs to a user. The cursors of entered rooms stay, in case the same user returns. */
  clear(cause?: MusterError): void {
    const places = this.#unsent.clear();
    this.conversations.clear();
    this.receipts.clear();
    this.blocks.clear();
    this.saved.clear();
    this.files.abortUploads(cause);
    this.files.forgetUrls();
    this.logs.clear(false);
    this.changes.clear();
    this.expiry.clear();
    this.#showPlaces(places);
  }

  // The device's cache.

  /** Returns the windows that are worth keeping: those of the rooms that were entered last, and the unopened ones. */
  #windows(): Cached["windows"] {
    const recent = this.recentRooms;
    const open = this.logs.entered.sort((a, b) => Number(recent.includes(a.id)) - Number(recent.includes(b.id)));
    const windows = this.saved.all;
    for (const window of open) {
      const saved = window.save();
      if (saved) windows.push([window.id, saved]);
    }
    const unopened = new Set(this.saved.unopened);
    const opened = windows.filter(([room]) => !unopened.has(room));
    return [...windows.filter(([room]) => unopened.has(room)), ...opened.slice(-MAX_SAVED_ROOMS)];
  }
  /** Returns what to keep on the device. It requests the names that are missing for direct rooms. */
  contents(): Cached {
    const { profiles } = this.#client;
    const list = this.conversations.save();
    for (const { user } of list.conversations ?? []) if (user && !profiles.peek(user)) profiles.get(user);
    return {
      ...list,
      blocked: this.blocks.users,
      windows: this.#windows(),
      unopened: this.saved.unopened,
      profiles: profiles.all,
      retention: this.expiry.save(),
    };
  }
  restore({ conversations, sync, blocked, windows, unopened, profiles, retention }: Cached): void {
    this.expiry.restore(retention);
    this.blocks.restore(blocked);
    this.#client.profiles.restore(profiles);
    this.conversations.restore(conversations, sync);
    for (const [room, saved] of windows) {
      const window = this.logs.windowOf(room);
      const head = this.conversations.headOf(room);
      if (!window && !this.saved.has(room)) this.saved.add(room, saved, head, unopened.includes(room));
      else if (this.subscriptions.room(room) && window?.restore(saved)) {
        this.standInIfOffline(window);
        this.show(window);
      }
    }
    this.expiry.check();
    this.saved.check();
  }

  // Unsent messages.

  queueChanged(writes: WriteData[]): void {
    const shown = writes.filter((write) => isShown(write) || isOverlaid(write));
    if (shown.length) this.changes.queueChanged();
    if (shown.some(isOverlaid)) this.conversations.overlayChanged();
    const inTimelines = shown.filter(({ method }) => method !== "conversation" && method !== "room.quit");
    this.#showPlaces(inTimelines.map(({ params }) => params));
  }
  overlayChanged(places: Place[]): void {
    this.conversations.overlayChanged();
    this.#showPlaces(places.filter((place) => "offset" in place));
  }
  hasEffect({ data, reply }: Change): boolean {
    const { method, params } = data;
    const room = this.roomOf(params);
    const row = this.conversations.get(room);
    if (method === "room.quit") return !row;
    if (method === "conversation") return !row || hasSettings(row, data);
    const copies = this.logs.windowsOf(room).flatMap(({ copy }) => copy ?? []);
    const messages = copies.flatMap((copy) => copy.find(params.offset ?? 0) ?? []);
    if (method === "react") return messages.every((message) => hasReacted(message, params as wire.React));
    return Math.min(row?.head ?? Infinity, ...copies.map(({ position }) => position)) >= (reply?.offset ?? 0);
  }
  /** Keeps showing a write that the server has applied, until the copies have it. */
  confirmWrite(write: DurableWrite, reply: wire.SendReply): void {
    const { data } = write;
    this.changes.confirm(data, reply);
    const window = isShown(data) && !data.cancelled ? this.logs.windowOf(this.roomOf(data.params)) : undefined;
    const sameEpoch = !window?.epoch || !reply.epoch || reply.epoch >= window.epoch;
    if (window && this.subscriptions.room(window.id) && sameEpoch) this.#unsent.keep(write, reply);
  }
  /** The user has written to a room, so they are reading at its end, unless they have jumped elsewhere. */
  wrote(message: Place & Pick<wire.Send, "reply_to" | "in_room">): void {
    for (const window of this.logs.windowsOf(this.roomOf(message))) {
      if (!listsMessage(window.filter, message)) continue;
      if (!window.hasNewer) window.inside = false;
      else if (window.stopped) jump(this, window, "latest").catch(() => {}); // without a connection, the window stays
    }
  }
  #showPlaces(places: Place[]): void {
    for (const place of new Map(places.map((one) => [`${one.room} ${one.user}`, one])).values()) this.#showPlace(place);
  }
  #showPlace(place: Place): void {
    const window = this.logs.windowOf(this.roomOf(place));
    const { user } = place;
    for (const thread of this.logs.threadsOf(this.roomOf(place))) this.show(thread);
    if (window) this.show(window);
    else if (user) this.#client.emit("messages", { room: "", user, messages: this.#unsent.list({ user }) });
  }
  show(window: MessageWindow): void {
    if (window.closed) return;
    const { id: room } = window;
    const messages = this.#compose(window);
    this.expiry.checkSoon();
    if (window.filter.thread) return this.#client.checkStatus(room);
    this.#client.emit("messages", { room, user: this.#placeOf(room).user, messages });
    this.#client.chatChanged(room);
  }
  /** Updates the list of messages that a window gives to the application, and returns it. */
  #compose(window: MessageWindow): Message[] {
    const { id, room, standIn, anchor } = window;
    const place = this.#placeOf(id);
    const loaded = standIn ?? window.messages;
    const reached = ({ copy }: MessageWindow) => copy?.position ?? 0;
    const showing = this.logs.windowsOf(id).filter((one) => one.hasPage && !one.standIn);
    if (showing.includes(window)) this.#unsent.dropStored(place, Math.min(...showing.map(reached)));
    const awaited = ({ offset = Infinity }: Message) => !showing.includes(window) || offset > reached(window);
    const unsent = this.#unsent.list(place, loaded).filter((m) => listsMessage(window.filter, m) && awaited(m));
    const all = [...this.blocks.filter(loaded), ...unsent];
    const messages = this.changes.overlayMessages(all, place, window.epoch, reached(window));
    Object.assign(room, { messages, more: !!window.copy?.more && !standIn, newer: window.hasNewer && !standIn });
    room.anchor = !standIn && loaded.some(({ offset }) => offset === anchor) ? anchor : undefined;
    return messages;
  }

  /** See {@link Muster#older}. */
  async older(window: MessageWindow | undefined): Promise<boolean> {
    if (window?.copy && !window.hasPage) {
      await this.session.up();
      await window.loaded();
    }
    if (window?.hasPage) await window.older();
    return !!window?.copy?.more;
  }
}
