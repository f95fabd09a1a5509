import { Chat, type ChatObserver } from "./chat.js";
import { Client, type Declaration, type Facade } from "./client.js";
import type { Answer, Conn, Method, Params } from "./conn.js";
import { type DurableHost, type DurableOptions, DurableQueue } from "./durable.js";
import { MusterError, asError } from "./error.js";
import type { Host, LobbyChat } from "./host.js";
import { Lobbies } from "./lobbies.js";
import { loadOccupants } from "./occupants.js";
import type { MusterOptions, SendOptions } from "./options.js";
import { Outbox, type Position, positionIn } from "./outbox.js";
import { ProfileCache, type ProfileHost } from "./profiles.js";
import { Push } from "./push.js";
import { Queries } from "./queries.js";
import { namesOffset } from "./queuerules.js";
import { AutoReader } from "./reading.js";
import type { Room } from "./room.js";
import type { RoomEvent } from "./subscriptions.js";
import { Transports } from "./transports.js";
import type { Message } from "./unsent.js";
import type * as wire from "./wire.js";
import type { Fields, Write, WriteData } from "./writes.js";

const ON_SCREEN = 3; // the most recently entered rooms, which load first
const REGISTER_AGAIN_MS = 60_000; // the retry delay if the server had no disk space to register the device

/** Splits the files of a message into IDs to send and attachments to display. A retry keeps those of `failed`. */
function splitFiles(given: SendOptions["files"], failed: Message | undefined) {
  const files = given ?? failed?.file_ids;
  if (!Array.isArray(files)) return { files }; // the server rejects any other value
  const describe = (file: wire.Attachment | string) =>
    typeof file === "string" ? failed?.files?.find(({ id }) => id === file) : file;
  const attachments = files.flatMap((file) => describe(file) ?? []);
  return { files: files.map((file) => file?.id ?? file), attachments: attachments.length ? attachments : undefined };
}

/** @internal Adds chat, lobbies, the outbox, Web Push, server-sent events and a persistent queue to the client. */
export class FullClient extends Client implements DurableHost, ChatObserver, ProfileHost, Host {
  declare writes: DurableQueue;
  #facade: Facade;
  #options: MusterOptions;
  #outbox: Outbox | undefined;
  #lastTickets = new Map<string, number>(); // by pool
  recentRooms: string[] = [];
  readonly chat: Chat;
  readonly profiles = new ProfileCache(this);
  readonly queries: Queries;
  readonly reader: AutoReader;
  readonly lobbies: Lobbies;
  readonly webPush: Push;

  constructor(facade: Facade & LobbyChat, options: MusterOptions) {
    super(facade, options, new Transports(options.transport ?? (options.WebSocket ? "websocket" : "auto")));
    this.#facade = facade;
    this.#options = options;
    this.writes = new DurableQueue(this, !!options.storage);
    this.chat = new Chat(this, this.writes, options);
    this.queries = new Queries(this.session, this.chat.blocks);
    this.reader = new AutoReader(this, this.chat);
    this.lobbies = new Lobbies(facade, this);
    this.webPush = new Push(options.push, this.session, this.openStore(() => options.push && globalThis.localStorage), {
      user: () => facade.user,
      device: () => this.device.id,
      changed: (state) => this.emit("push", { state }),
      tapped: (about) => this.emit("notification", about),
      error: (error) => this.error(error),
    });
    if (options.outbox) {
      this.#outbox = new Outbox(options.outbox.handle, options.outbox.position ?? positionIn(this.store, "outbox"), {
        ack: () => this.ack(),
        error: (error) => this.error(error),
      });
    }
  }

  // Writes.

  write<M extends Method>(method: M, params: Partial<Params<M>>, options?: DurableOptions): Promise<Answer<M>> {
    const fields = params as Fields & Pick<SendOptions, "reply_to" | "files">;
    const { logs, conversations } = this.chat;
    const room = namesOffset(method, fields) ? this.chat.roomOf(fields) : "";
    const epoch = logs.get(room)?.epoch || conversations.get(room)?.epoch;
    const failed = method === "send" && fields.client_id ? this.chat.dropFailed(fields.client_id) : undefined;
    const { files, attachments } = splitFiles(fields.files, failed);
    const result = this.writes.add(method, { ...params, files }, { epoch, attachments, ...options });
    if ((method === "send" && !fields.due) || method === "publish") this.#stopTyping(fields);
    return result;
  }
  /** A message ends its author's typing indicator. A direct room can have one for the room and one for the user. */
  #stopTyping(to: Fields): void {
    const room = this.chat.roomOf(to);
    const user = to.user || this.chat.conversations.get(room)?.user;
    if (room) this.typing({ room, stop: true });
    if (user) this.typing({ user, stop: true });
  }
  queueChanged(write: WriteData): void {
    this.chat.queueChanged(write);
  }
  lobbyIds(): string[] {
    return this.lobbies.ids();
  }
  lastTicket(pool: string): number | undefined {
    return this.#lastTickets.get(pool);
  }
  directRoom(user: string): string {
    return this.chat.roomOf({ user });
  }
  override settled(write: Write, reply: object | undefined, error?: MusterError): void {
    const { data } = write;
    const { method } = data;
    if (method === "send") this.chat.sendSettled(data, reply as wire.SendReply | undefined, error);
    if (data.cancelled || (method === "read" && this.chat.conversations.readSettled(data, reply, error))) return;
    const { room, pool, id } = (reply ?? {}) as Partial<wire.RoomState & wire.Ticket>;
    if (pool && id) this.#lastTickets.set(pool, id);
    if (room && method === "thread.read") this.chat.threadRead(room);
    if (reply && method === "notifications.set") this.chat.invalidate({ what: "notifications" });
    if (room && (method === "room.create" || method === "room.join")) this.subscriptions.retryRefused(room);
    super.settled(write, reply, error);
  }
  /** Acknowledges the outbox entries that the application has processed. */
  ack(): void {
    const { conn } = this.session;
    const ack = conn && this.#outbox?.owed(); // without a connection, `connect` will acknowledge them
    if (ack) conn.send({ ack });
  }

  // Rooms.

  /** Notes that the application has entered a room, which is probably on screen now. */
  roomOpened(room: Room, after: Position | undefined): void {
    this.recentRooms = [room.id, ...this.recentRooms.filter((id) => id !== room.id)].slice(0, ON_SCREEN);
    if (room.id.includes(":")) this.chat.logs.open(room, after);
  }
  admitted(room: Room): void {
    if (!room.params.enter_only) this.chat.admitted(room.id);
    loadOccupants(this, room);
    this.lobbies.get(room.id)?.resume();
  }
  left(id: string): void {
    this.chat.left(id);
  }
  override roomChanged(event: RoomEvent): void {
    if (event.error) {
      this.chat.refused(event.room);
      this.lobbies.get(event.room)?.refused(event.error);
    }
    super.roomChanged(event);
  }
  entryDelivered(entry: wire.RoomMessage): void {
    this.lobbies.get(entry.room)?.apply(entry, false);
  }
  epochSeen(room: string, epoch: string): void {
    this.lobbies.get(room)?.checkEpoch(epoch);
  }
  chatChanged(room?: string): void {
    const lobby = this.lobbies.get(room);
    lobby?.emit("messages", lobby.messages);
    this.reader.check();
  }
  profileChanged(profile: wire.Profile): void {
    this.emit("profile", profile);
  }

  // The life cycle.

  protected override async dial(): Promise<void> {
    try {
      await this.#outbox?.start();
      if (this.device.tab.renewed) this.#outbox?.move();
    } catch (error) {
      const reason = `cannot load the outbox position: ${asError(error).message}`;
      return this.session.end(asError(error), { state: "closed", reason });
    }
    return super.dial();
  }
  dialing(token: string): void {
    this.writes.expect(token);
  }
  override bye(forget: boolean): void {
    this.ack();
    this.webPush.bye();
    this.profiles.prune();
    super.bye(forget);
  }
  protected override forgetUser(): void {
    this.#outbox?.discard();
    this.lobbies.clear();
    this.chat.clear();
    this.profiles.discard();
    super.forgetUser();
  }
  protected override deviceChanged(named: boolean): void {
    this.#outbox?.move();
    super.deviceChanged(named);
  }
  protected override listen(signal: AbortSignal): void {
    super.listen(signal);
    this.webPush.listen(signal);
  }
  protected override visibilityChanged(): void {
    super.visibilityChanged();
    this.webPush.seen();
    this.reader.check();
  }
  discardInvalid(reason: string): boolean {
    const field = /^connect\.(\w+)/.exec(reason)?.[1];
    const { deviceId } = this.#options;
    if (field === "outbox" && this.#outbox) this.#outbox.forget();
    else if (field === "session_id" && this.#facade.sessionId) this.device.keep("");
    else if (field === "device_id" && this.device.id !== deviceId) this.device.become(deviceId || undefined);
    else return false;
    this.error(new MusterError({ name: "SPOILED", message: `discarded invalid saved data: ${reason}` }));
    return true;
  }
  override ended(code?: number): void {
    super.ended(code);
    this.#outbox?.stop();
    this.chat.receipts.end();
    this.chat.files.abortUploads();
    this.chat.conversations.stop();
    this.chat.logs.wake();
  }

  // The connection.

  override declare(conn: Conn, plain: boolean): Declaration {
    const [fields, apply] = super.declare(conn, plain);
    return [
      { ...fields, conversations: this.#options.conversations || undefined, outbox: this.#outbox?.declare() },
      (part) => {
        apply(part);
        if (part.outbox) this.#outbox?.take(part.outbox, conn);
      },
    ];
  }
  override welcome(conn: Conn, reply: wire.ConnectReply): void {
    const outbox = this.#outbox;
    if (outbox && !reply.outbox) this.session.redial(REGISTER_AGAIN_MS, () => outbox.hears(conn));
    if (this.#facade.user && reply.user !== this.#facade.user) this.chat.logs.clear(true);
    super.welcome(conn, reply);
    this.chat.blocks.load(conn);
    this.profiles.connected(conn);
    void this.chat.conversations.load(conn, reply.conversations);
    this.chat.logs.resume();
    for (const what of ["contacts", "scheduled", "notifications"] as const) this.chat.invalidate({ what });
    this.webPush.confirm();
    this.lobbies.connected(conn);
  }
  override refreshed(conn: Conn, denied: string[]): void {
    const { restricted } = conn;
    super.refreshed(conn, denied);
    if (denied.includes("conversations")) this.chat.conversations.clear();
    else if (restricted) void this.chat.conversations.load(conn);
    if (restricted && !denied.includes("lobby.list")) this.lobbies.connected(conn);
    if (restricted) this.chat.logs.retryEntered();
    if (restricted) this.chat.blocks.load(conn);
    if (restricted) this.chat.invalidate({ what: "notifications" });
    this.profiles.refreshed(conn, !denied.includes("profiles"));
  }
  override push(conn: Conn, push: wire.Push): void {
    const room = push.room?.all ? this.subscriptions.room(push.room.room) : undefined;
    const listing = room?.unseen;
    super.push(conn, push);
    if (room && room.unseen !== listing) loadOccupants(this, room);
    if (conn !== this.session.conn && conn.openedAt) return; // a listener has closed the client
    if (push.outbox && conn === this.session.conn) this.#outbox?.take(push.outbox, conn);
    for (const { from } of push.outbox?.entries ?? []) if (from) this.typists.end(from);
    if (push.profiles) this.profiles.push(push.profiles);
    if (push.contact) this.chat.blocks.push(push.contact);
    for (const contact of push.contact ?? []) this.emit("contact", contact);
    if (push.contact) this.chat.invalidate({ what: "contacts" });
    this.chat.push(push);
    this.lobbies.push(push);
  }
  /** Any frame answers a ping, so send the acknowledgement if one is due. */
  override pong(conn: Conn): wire.Command {
    this.writes.pump(); // browsers throttle the queue's own timer in hidden tabs
    const ack = conn === this.session.conn && this.#outbox?.owed();
    return ack ? { ack } : {};
  }
}
