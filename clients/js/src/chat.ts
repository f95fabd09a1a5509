import { type BlockHost, BlockList } from "./blocks.js";
import type { Client } from "./client.js";
import type { Conn } from "./conn.js";
import { type ConversationHost, Conversations } from "./conversations.js";
import type { DurableQueue } from "./durable.js";
import { isMessage, isPlaceholder, outdatedBy } from "./entries.js";
import type { MusterError } from "./error.js";
import type { Stale } from "./events.js";
import { Files } from "./files.js";
import { type Log, notEntered } from "./log.js";
import { Logs, type LogsHost } from "./logs.js";
import type { MusterOptions } from "./options.js";
import { Receipts } from "./receipts.js";
import { request } from "./requests.js";
import { type Message, type Place, Unsent, isShown } from "./unsent.js";
import type * as wire from "./wire.js";
import type { WriteData } from "./writes.js";

const ROOM_COPIES = ["pins", "members", "state", "threads"] as const;

/** @internal The features that build on the logs of rooms. */
export interface ChatObserver {
  entryDelivered(entry: wire.RoomMessage): void;
  epochSeen(room: string, epoch: string): void;
  /** A room's messages have changed. Without `room`, the conversation list has changed. */
  chatChanged(room?: string): void;
}

/** @internal Joins the parts that show persistent rooms: logs, unsent messages, receipts and the conversation list. */
export class Chat implements LogsHost, ConversationHost, BlockHost {
  #client: Client & ChatObserver;
  #listsConversations: boolean;
  #unsent: Unsent;
  #stale = new Map<string, Stale>(); // events that wait for the end of the frame
  readonly writes: DurableQueue;
  readonly logs: Logs;
  readonly conversations: Conversations;
  readonly receipts: Receipts;
  readonly blocks: BlockList;
  readonly files: Files;

  constructor(client: Client & ChatObserver, writes: DurableQueue, options: MusterOptions) {
    const conversations = !!options.conversations;
    this.#client = client;
    this.#listsConversations = conversations;
    this.#unsent = new Unsent(writes);
    this.writes = writes;
    this.blocks = new BlockList(!!options.hideBlocked, this);
    this.files = new Files(client.session);
    this.logs = new Logs(this);
    this.conversations = new Conversations(conversations, this);
    this.receipts = new Receipts(
      () => client.session.conn,
      (room, ticks) => client.emit("ticks", { room, ...ticks }),
    );
  }
  get session() {
    return this.#client.session;
  }
  get subscriptions() {
    return this.#client.subscriptions;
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

  /** Returns the ID of a place's room, or "" for a direct room that is not known yet. */
  roomOf({ room = "", user }: Place): string {
    return user ? this.conversations.roomOf(user) : room;
  }
  #placeOf(room: string): Place {
    return { room, user: this.conversations.get(room)?.user };
  }
  messages(place: Place): readonly Message[] {
    return this.logs.get(this.roomOf(place))?.view?.room.messages ?? this.#unsent.list(place);
  }

  // Data from the server.

  push(push: wire.Push): void {
    const { logs, conversations } = this;
    // A full list of occupants means that the room has moved to another node, so pushes may have been missed.
    if (push.room?.all && this.subscriptions.room(push.room.room)) logs.get(push.room.room)?.catchUp();
    for (const entry of push.messages ?? []) {
      const { room, from } = entry;
      if (from && isMessage(entry)) this.#client.typists.end(from, room);
      if (from && isMessage(entry) && room.startsWith("direct:")) this.#client.typists.end(from);
      conversations.count(entry, false);
      logs.get(room)?.push(entry);
      if (entry.ended) this.subscriptions.reenter(room);
    }
    for (const c of push.conversations ?? []) conversations.push(c);
    for (const trimmed of push.trimmed ?? []) {
      conversations.trim(trimmed);
      logs.get(trimmed.room)?.trim(trimmed.first);
      this.files.forgetUrls(trimmed.room);
      this.#invalidateRoom(trimmed.room ?? "", ["pins", "threads"]);
    }
    for (const room of push.missed ?? []) logs.get(room)?.catchUp();
    for (const ticks of push.ticks ?? []) this.receipts.push(ticks);
    for (const own of push.reacted ?? []) logs.get(own.room)?.applyReactions(own);
    for (const chunk of push.append ?? []) logs.get(chunk.room)?.applyChunk(chunk);
    for (const cast of push.cast ?? []) this.#client.emit("cast", cast);
    for (const room of push.scheduled ?? []) this.invalidate({ what: "scheduled", room });
    for (const { room } of push.threads ?? []) this.threadRead(room);
    if (push.notifications) this.invalidate({ what: "notifications" });
  }
  threadRead(room: string): void {
    this.#invalidateRoom(room, ["threads"]);
  }
  deliver(entry: wire.RoomMessage): void {
    const { room, offset, members, changed, edits } = entry;
    this.conversations.count(entry, true);
    this.#client.entryDelivered(entry);
    if (entry.body !== undefined) this.receipts.markReceived(room, offset);
    if (outdatedBy(entry)) this.#invalidateRoom(room, ROOM_COPIES);
    if (members || entry.asks) this.#invalidateRoom(room, ["members"]);
    if (members || changed) this.#invalidateRoom(room, ["state"]);
    if (entry.pins_changed || edits) this.#invalidateRoom(room, ["pins"], edits);
    if (entry.reply_to || edits) this.#invalidateRoom(room, ["threads"]);
    if (outdatedBy(entry) || (edits && entry.deleted)) this.files.forgetUrls(room, edits);
    // Joining can change how much of the history the user may read, and each page reports that.
    if (members?.some((m) => m.user === this.writes.user && m.role && !m.seat)) this.logs.get(room)?.recheck(offset);
    if (!isPlaceholder(entry)) this.#client.emit("message", entry);
  }
  pageArrived(page: wire.HistoryReply): void {
    this.receipts.update(page);
    this.#client.epochSeen(page.room, page.epoch);
  }
  epochChanged({ id, epoch }: Log): void {
    this.#unsent.dropStored(this.#placeOf(id));
    this.files.forgetUrls(id);
    this.#invalidateRoom(id, ROOM_COPIES);
    this.#client.epochSeen(id, epoch);
  }
  described(c: wire.Conversation): void {
    if (c.gone) this.files.forgetUrls(c.room);
    if (c.gone) return this.subscriptions.room(c.room) ? undefined : this.receipts.remove(c.room);
    if (!c.epoch) return;
    this.receipts.update(c);
    this.logs.get(c.room)?.compare(c);
    this.subscriptions.retryRefused(c.room);
  }
  changed(): void {
    this.#client.emit("conversations", this.conversations.list);
    this.#client.chatChanged();
  }
  blocksChanged(): void {
    this.conversations.blocksChanged();
    for (const log of this.logs.entered) {
      this.show(log);
      this.#invalidateRoom(log.id, ["threads"]);
    }
  }

  // Access to rooms.

  admitted(room: string): void {
    this.logs.get(room)?.catchUp();
    this.#invalidateRoom(room, ROOM_COPIES);
  }
  refused(room: string): void {
    this.#unsent.dropStored(this.#placeOf(room));
    this.receipts.remove(room);
    this.files.forgetUrls(room);
    this.logs.get(room)?.discard();
  }
  left(room: string): void {
    this.#unsent.dropStored(this.#placeOf(room));
    this.logs.close(room);
    if (!this.conversations.get(room)) this.receipts.remove(room);
  }
  /** Discards everything that belongs to a user. The cursors of entered rooms stay, in case the same user returns. */
  clear(): void {
    const places = this.#unsent.clear();
    this.conversations.clear();
    this.receipts.clear();
    this.blocks.clear();
    this.files.abortUploads();
    this.files.forgetUrls();
    this.logs.clear(false);
    for (const place of places) this.#showPlace(place);
  }

  // Unsent messages.

  queueChanged(write: WriteData): void {
    if (isShown(write)) this.#showPlace(write.params);
  }
  /** Shows a message that has left the queue. */
  sendSettled(write: WriteData, reply: wire.SendReply | undefined, error?: MusterError): void {
    if (!isShown(write)) return;
    const log = this.logs.get(this.roomOf(write.params));
    const entered = log?.view && this.subscriptions.room(log.id);
    const sameEpoch = !log?.epoch || !reply?.epoch || reply.epoch >= log.epoch;
    if (reply && entered && sameEpoch && !write.cancelled)
      this.#unsent.keep(write, { state: "sent", offset: reply.offset, at: reply.at });
    if (error && (log?.view || this.#listsConversations) && !write.cancelled)
      this.#unsent.keep(write, { state: "failed", error });
    this.#showPlace(write.params);
  }
  /** Removes and returns a failed message. */
  dropFailed(id: string | undefined): Message | undefined {
    const failed = this.#unsent.dropFailed(id);
    if (failed) this.#showPlace(failed);
    return failed;
  }
  #showPlace(place: Place): void {
    const log = this.logs.get(this.roomOf(place));
    const { user } = place;
    if (log?.view) this.show(log);
    else if (user) this.#client.emit("messages", { room: "", user, messages: this.#unsent.list({ user }) });
  }
  show(log: Log): void {
    if (!log.view) return;
    const { room, window } = log.view;
    const place = this.#placeOf(log.id);
    const loaded = window.messages;
    if (window.last !== undefined) this.#unsent.dropStored(place, Math.max(window.last, log.cursor ?? 0));
    const messages = [...this.blocks.filter(loaded), ...this.#unsent.list(place, loaded)];
    Object.assign(room, { messages, more: window.more, newer: log.hasNewer });
    this.#client.emit("messages", { room: log.id, user: place.user, messages });
    this.#client.chatChanged(log.id);
  }

  // Paging.

  /** See {@link Muster#jump}. */
  async jump(room: string, to: number | "unread" | "latest"): Promise<number | undefined> {
    const log = this.logs.get(room);
    if (!log) throw notEntered(room);
    await log.loaded(() => this.session.begun && !!this.subscriptions.room(room));
    if (to !== "unread") return log.jump(to === "latest" ? undefined : to);
    await this.blocks.loaded();
    const listed = this.conversations.get(room);
    const { read = 0, settings } = listed
      ? { read: listed.read, settings: listed }
      : await request(this.session, "read", { room, offset: 0 });
    const marked = settings?.marked_from || Infinity;
    const unread = (m: wire.RoomMessage) => m.offset === marked || m.from !== this.writes.user;
    return log.jump(Math.min(read + 1, marked), (m) => unread(m) && !this.blocks.hides(room, m));
  }

  // Data that the application caches.

  #invalidateRoom(room: string, copies: readonly Stale["what"][], offset?: number): void {
    if (!this.logs.get(room)?.view) return;
    for (const what of copies) this.invalidate(offset ? { what, room, offset } : { what, room });
  }
  /** Emits a `stale` event in a microtask, once for all entries of a frame or page. */
  invalidate(stale: Stale): void {
    if (!this.#stale.size) {
      queueMicrotask(() => {
        const events = [...this.#stale.values()];
        this.#stale.clear();
        for (const event of events) this.#client.emit("stale", event);
      });
    }
    const { what, room } = stale;
    const key = `${what} ${room}`;
    const before = this.#stale.get(key);
    this.#stale.set(key, before && before.offset !== stale.offset ? { what, room } : stale);
  }
}
