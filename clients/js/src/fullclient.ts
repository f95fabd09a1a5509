import { AccountClient } from "./accountclient.js";
import { DeviceCache } from "./cache.js";
import { Casts } from "./casts.js";
import { Chat, type ChatObserver } from "./chat.js";
import type { Declaration, Facade } from "./client.js";
import type { Answer, Conn, Method, Params } from "./conn.js";
import { fileStoreOf } from "./defaultstores.js";
import type { DurableOptions } from "./durable.js";
import { MusterError } from "./error.js";
import type { Host, LobbyChat } from "./host.js";
import type { Identity } from "./identity.js";
import { IdentityStore } from "./identitystore.js";
import { Lifecycle } from "./lifecycle.js";
import { Lobbies } from "./lobbies.js";
import type { FileWatch } from "./media.js";
import { loadOccupants } from "./occupants.js";
import { OnlineLists } from "./online.js";
import type { MusterOptions, SendOptions } from "./options.js";
import { Outbox } from "./outbox.js";
import { ProfileCache, type ProfileHost } from "./profiles.js";
import { Push } from "./push.js";
import { Queries } from "./queries.js";
import { namesOffset } from "./queuerules.js";
import { AutoReader } from "./reading.js";
import { abandonRequests } from "./requests.js";
import type { Room } from "./room.js";
import { SavedFiles } from "./savedfiles.js";
import type { Connection } from "./session.js";
import { SignOuts } from "./signouts.js";
import { type Progress, type StatusChange, type StatusHost, Statuses } from "./statuses.js";
import { type ViewName, type ViewState, stateOf } from "./statuses.js";
import { DEFAULT_PREFIX } from "./storage.js";
import type { DurableHost } from "./storedqueue.js";
import type { RoomEvent, RoomOptions } from "./subscriptions.js";
import { Threads } from "./threads.js";
import { Transports } from "./transports.js";
import type { Place } from "./unsent.js";
import { UnsentList } from "./unsentlist.js";
import { UploadQueue, splitFiles } from "./uploadqueue.js";
import type * as wire from "./wire.js";
import { type Departure, type Fields, type Write, type WriteData, isSignOut } from "./writes.js";

const REPORT_AFTER = 5; // retryable errors in a row
const NOT_FAILURES = [111, 128]; // RATE_LIMITED and BUSY end by themselves
const ON_SCREEN = 3; // the most recently entered rooms, which load first

const denial = (message: string) => new MusterError({ code: 103, name: "PERMISSION_DENIED", message });
const notAllowed = (command: string) => denial(`the token does not allow ${command}`);

/** @internal Adds chat, lobbies, the outbox, Web Push, server-sent events and a persistent queue to the client. */
export class FullClient extends AccountClient implements DurableHost, ChatObserver, ProfileHost, Host, StatusHost {
  #facade: Facade;
  #options: MusterOptions;
  #lifecycle = new Lifecycle(this);
  #statuses = new Statuses(this);
  #admissions = new WeakMap<Room, Conn | null>(); // the connection on which each room was last entered
  #refusals = new Map<string, MusterError>(); // by room
  #failures = new Map<string, number>(); // by command and room
  readonly ownStore: IdentityStore = new IdentityStore(this.store, () => this.writes.owner);
  recentRooms: string[] = [];
  /** The application's listeners for the `message` event. */
  readonly entryListeners = new Set<unknown>();
  readonly fileWatches = new Set<FileWatch>();
  readonly casts = new Casts(
    this.session,
    (id) => {
      const room = this.subscriptions.room(id);
      return !!room && this.#admissions.get(room) !== this.session.conn;
    },
    (error) => this.error(error),
  );
  readonly chat: Chat;
  readonly unsent: UnsentList;
  readonly savedFiles: SavedFiles;
  readonly profiles = new ProfileCache(this);
  readonly onlineLists: OnlineLists = new OnlineLists(this);
  readonly threads: Threads;
  readonly queries: Queries;
  readonly reader: AutoReader;
  readonly lobbies: Lobbies;
  readonly webPush: Push;

  constructor(facade: Facade & LobbyChat, options: MusterOptions) {
    super(facade, options, new Transports(options.transport ?? (options.WebSocket ? "websocket" : "auto")));
    this.#facade = facade;
    this.#options = options;
    const prefix = options.storagePrefix ?? DEFAULT_PREFIX;
    const reportOnce = (error: unknown) => this.queueStore.isFailing || this.error(error);
    this.savedFiles = new SavedFiles(fileStoreOf(options), prefix, reportOnce);
    this.writes = new UploadQueue(this, !!this.signOuts, this.savedFiles);
    this.unsent = new UnsentList(this.writes, (list) => this.emit("unsent", list));
    this.chat = new Chat(this, this.writes, options);
    this.threads = new Threads(this, (room, body, how) => facade.send(room, body, how));
    this.queries = new Queries(this.session, this.chat.blocks);
    this.reader = new AutoReader(this, this.chat);
    this.lobbies = new Lobbies(facade, this);
    this.webPush = new Push(options.push, this.session, this.openStore(() => options.push && globalThis.localStorage), {
      identity: () => facade.identity,
      device: () => this.device.id,
      changed: (state) => this.emit("push", { state }),
      tapped: (about) => this.emit("notification", about),
      error: (error) => this.error(error),
    });
    if (options.cache) {
      this.cache = new DeviceCache(options.cache, prefix, this);
      // Tabs share the cache, so a tab that stayed signed in would fill it again.
      this.signOuts ??= globalThis.document && new SignOuts(this.openStore(() => globalThis.localStorage));
    }
    if (options.outbox) {
      this.outbox = new Outbox(options.outbox.handle, options.outbox.position ?? this.position, {
        ack: () => this.ack(false),
        error: (error) => this.error(error),
      });
    }
  }

  // Writes.

  write<M extends Method>(method: M, params: Partial<Params<M>>, options?: DurableOptions): Promise<Answer<M>> {
    const fields = params as Fields & Pick<SendOptions, "reply_to" | "files" | "forward" | "only">;
    const copy = method === "send" ? this.writes.findCopy(method, fields) : undefined;
    const failed = copy?.data.failure ? copy : undefined;
    const before = failed?.data.params as wire.Send | undefined;
    const firstEpoch = before?.reply_to === fields.reply_to ? failed?.data.epoch : undefined;
    const epoch = namesOffset(method, fields) ? (firstEpoch ?? this.epochOf(fields)) : undefined;
    const { files, ...contents } = splitFiles(fields.files, failed);
    const source = fields.forward ?? before?.forward;
    const forward = source && { ...source, epoch: source.epoch ?? this.epochOf(source) };
    const only = fields.only ?? before?.only; // a retry must not publish a private message
    const result = this.writes.add(method, { ...params, files, forward, only }, { epoch, ...contents, ...options });
    if ((method === "send" && !fields.due) || method === "publish") this.#stopTyping(fields);
    if (method === "send" && !fields.due) this.chat.wrote(fields);
    return result;
  }
  /** Returns the epoch in which the user has seen a room's messages. */
  epochOf(place: Place): string | undefined {
    const room = this.chat.roomOf(place);
    return this.chat.logs.get(room)?.epoch || this.chat.conversations.get(room)?.epoch;
  }
  /** A message ends its author's typing indicator. A direct room can have one for the room and one for the user. */
  #stopTyping(to: Fields): void {
    const room = this.chat.roomOf(to);
    const user = to.user || this.chat.conversations.get(room)?.user;
    if (room) this.typing({ room, stop: true });
    if (user) this.typing({ user, stop: true });
  }
  queueChanged(writes: WriteData[]): void {
    this.unsent.queueChanged(writes);
    this.chat.queueChanged(writes);
    if (writes.length) this.#lifecycle.queueChanged();
  }
  directRoom(user: string): string {
    return this.chat.roomOf({ user });
  }
  override settled(write: Write, reply: object | undefined, error?: MusterError): void {
    const { data } = write;
    const { method } = data;
    if (reply) this.chat.confirmWrite(write, reply as wire.SendReply);
    if (data.cancelled || (method === "read" && this.chat.conversations.readSettled(data, reply, error))) return;
    const { room } = (reply ?? {}) as Partial<wire.RoomState>;
    if (room && method.startsWith("thread.")) this.chat.stale.threadChanged(reply as wire.RoomThread);
    if (reply && method === "notifications.set") this.chat.stale.emit({ what: "notifications" });
    if (room && (method === "room.create" || method === "room.join")) this.subscriptions.retryRefused(room);
    super.settled(write, reply, error);
  }

  // Rooms.

  /** Notes that the application has entered a room, which is probably on screen now. */
  roomOpened(room: Room, options: RoomOptions): void {
    this.recentRooms = [room.id, ...this.recentRooms.filter((id) => id !== room.id)].slice(0, ON_SCREEN);
    if (room.id.includes(":")) this.chat.opened(room, options);
    this.#refusals.delete(room.id);
    this.checkStatus(room.id);
  }
  admitted(room: Room): void {
    this.#admissions.set(room, this.session.conn);
    this.#refusals.delete(room.id);
    this.checkStatus(room.id);
    if (!room.params.enter_only) this.chat.admitted(room.id);
    loadOccupants(this, room);
    this.lobbies.get(room.id)?.resume();
  }
  left(id: string): void {
    this.chat.left(id);
    this.#refusals.delete(id);
    this.checkStatus(id);
  }
  override roomChanged(event: RoomEvent): void {
    if (typeof event.room !== "string") return super.roomChanged(event); // an invalid ID
    this.checkStatus(event.room);
    if (event.error) {
      this.#refusals.set(event.room, event.error);
      this.chat.refused(event.room);
      this.lobbies.get(event.room)?.refused(event.error);
    }
    super.roomChanged(event);
  }
  entryPushed(entry: wire.RoomMessage): void {
    this.#facade.dispatchEvent(new CustomEvent("pushed", { detail: entry })); // internal, for the stores
  }
  entryDelivered(entry: wire.RoomMessage): void {
    this.lobbies.get(entry.room)?.apply(entry, false);
  }
  epochSeen(room: string, epoch: string): void {
    this.lobbies.get(room)?.checkEpoch(epoch);
  }
  chatChanged(room?: string): void {
    this.lobbies.get(room)?.logChanged();
    this.reader.check();
    this.checkStatus(room);
    this.savedChanged();
  }
  needsEntries(room: string): boolean {
    return this.entryListeners.size > 0 || !!this.lobbies.get(room);
  }
  profileChanged(profile: wire.Profile): void {
    this.emit("profile", profile);
  }
  nameChanged(user: string, listed: boolean): void {
    if (!listed) this.chat.conversations.profileChanged(user);
    this.savedChanged();
  }
  sendWatch(send: (profiles?: string[]) => Promise<unknown>): Promise<unknown> {
    if (!this.session.restricted) return this.profiles.shareRequest(send);
    // This is the server's answer until the connection ends, because a refresh cannot change `only`.
    return Promise.reject(denial("watch: the token is restricted to specific rooms and their users"));
  }

  // The statuses of views.

  viewState(view: ViewName, id = ""): ViewState | undefined {
    const progress = this.#progressOf(view, id);
    return progress && stateOf(progress, this.endedWith);
  }
  #progressOf(view: ViewName, id: string): Progress | undefined {
    if (view === "conversations") return this.#options.conversations ? this.chat.conversations.progress : undefined;
    if (view === "tickets") return this.lobbies.ticketProgress;
    const [room, lobby] = [this.subscriptions.room(id), this.lobbies.get(id)];
    const { conn } = this.session;
    if ((view === "lobby" && !lobby) || (view === "messages" && !id.includes(":"))) return undefined;
    const error = this.#refusals.get(id);
    if (error || !room) return error && { loaded: false, current: false, error };
    const messages = this.chat.logs.windowOf(id)?.progress(conn);
    if (view === "messages") return messages;
    if (view === "lobby") return { loaded: true, current: !!messages?.current && !lobby?.outdated };
    const loaded = this.#admissions.has(room) && !!(room.ver || room.params.enter_only);
    return { loaded, current: !!conn && this.#admissions.get(room) === conn && !room.unseen };
  }
  checkStatus(room?: string): void {
    this.#statuses.check(room);
    this.threads.check();
  }
  statusChanged(change: StatusChange): void {
    this.emit("status", change);
  }
  override setConnection(connection: Connection): void {
    if (connection.state !== "closed") this.endedWith = undefined;
    if (connection.state === "waiting") this.actOnGuess();
    this.chat.connectionChanged(connection);
    this.#statuses.checkAll();
    super.setConnection(connection);
    this.lobbies.checkLists();
    this.onlineLists.report();
    this.threads.connectionChanged(connection.state === "connected");
    if (!this.session.begun || this.session.suspended) this.cache?.flush();
    this.#lifecycle.check();
  }

  /** See {@link Muster#followLifecycle}. */
  followLifecycle(appState = this.appState): void {
    this.#lifecycle.enabled = this.awayWhenHidden = true;
    this.appState = appState;
    if (!this.session.begun) return;
    this.listenAgain();
    this.visibilityChanged();
  }
  protected override forgetUser(why: Departure, cause?: MusterError): void {
    super.forgetUser(why, cause);
    if (why === "otherTab" || why === "revoked") this.webPush.bye();
    if (isSignOut(why)) this.profiles.prune();
    if (cause) abandonRequests(this.session, cause);
    this.outbox?.discard();
    this.casts.clear();
    this.lobbies.clear();
    this.onlineLists.clear();
    this.chat.clear(cause);
    this.threads.clear();
    this.profiles.discard();
    this.#refusals.clear();
    for (const watch of this.fileWatches) watch.clear();
    this.#statuses.checkAll();
    this.#facade.dispatchEvent(new CustomEvent("departure", { detail: why })); // internal, for the stores and the kit
  }
  protected override listen(signal: AbortSignal): void {
    super.listen(signal);
    this.webPush.listen(signal);
  }
  protected override visibilityChanged(): void {
    super.visibilityChanged();
    this.webPush.seen();
    this.chat.expiry.checkSoon();
    if (!this.hidden) this.storedSignOuts.resume();
    this.cache?.flush();
    this.reader.check();
    this.#lifecycle.check();
  }
  override ended(error: MusterError): void {
    super.ended(error);
    abandonRequests(this.session, error);
    this.casts.clear();
    this.chat.receipts.end();
    this.chat.files.abortUploads(error);
    this.chat.conversations.stop();
    this.chat.logs.wake();
  }

  // The connection.

  /** Reports an error that keeps coming, because the client retries it without end. */
  answered(method: Method, scope: string, error: wire.Error | undefined): void {
    const key = `${method} ${scope}`;
    this.#lifecycle.progressed();
    if (!error?.retryable) return void this.#failures.delete(key);
    if (NOT_FAILURES.includes(error.code) || method === "cast") return;
    this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
    if (this.#failures.get(key) === REPORT_AFTER) this.error(new MusterError(error));
  }
  override declare(conn: Conn, plain: boolean): Declaration {
    const [fields, apply] = super.declare(conn, plain);
    const sync = this.#options.conversations ? this.chat.conversations.declare(conn) : undefined;
    const alerts = this.#options.alerts || undefined;
    return [
      { ...fields, sync, alerts, outbox: this.outbox?.declare() },
      (part) => {
        apply(part);
        if (part.outbox) this.outbox?.take(part.outbox, conn);
      },
    ];
  }
  connectSent(conn: Conn): void {
    this.chat.blocks.prefetch(conn);
  }
  override welcome(conn: Conn, reply: wire.ConnectReply, identity: Identity): void {
    super.welcome(conn, reply, identity);
    if (conn !== this.session.conn) return;
    this.chat.blocks.load(conn);
    this.profiles.connected(conn, this.chat.conversations.users);
    void this.chat.conversations.loader.load(conn, reply.sync);
    this.chat.logs.resume();
    this.chat.saved.check();
    this.chat.receipts.resume();
    this.threads.invalidateUnread();
    for (const watch of this.fileWatches) watch.renew();
    for (const what of ["contacts", "scheduled", "notifications"] as const) this.chat.stale.emit({ what });
    this.webPush.confirm();
    this.lobbies.connected(conn);
    this.onlineLists.connected();
  }
  override refreshed(conn: Conn, denied: string[]): void {
    const { restricted } = conn;
    super.refreshed(conn, denied);
    if (denied.includes("lobby.list")) this.lobbies.denyLists(notAllowed("lobby.list"));
    if (denied.length) this.chat.saved.check();
    this.checkStatus();
    if (denied.includes("conversations")) this.chat.conversations.clear(notAllowed("conversations"));
    else if (restricted) void this.chat.conversations.loader.load(conn);
    if (restricted && !denied.includes("lobby.list")) this.lobbies.connected(conn);
    if (restricted) this.chat.logs.retryEntered();
    if (restricted) this.chat.blocks.load(conn);
    this.threads.invalidateUnread();
    if (restricted) this.chat.stale.emit({ what: "notifications" });
    this.onlineLists.refreshed();
    this.profiles.refreshed(conn, !denied.includes("profiles"));
  }
  override push(conn: Conn, push: wire.Push): void {
    const room = push.room?.all ? this.subscriptions.room(push.room.room) : undefined;
    const listing = room?.unseen;
    super.push(conn, push);
    if (room && room.unseen !== listing) loadOccupants(this, room);
    if (conn !== this.session.conn && conn.openedAt) return; // a listener has closed the client
    if (push.outbox && conn === this.session.conn) this.outbox?.take(push.outbox, conn);
    for (const { from } of push.outbox?.entries ?? []) if (from) this.typists.end(from);
    if (push.online) this.onlineLists.push(conn, push.online);
    if (push.profiles) this.profiles.push(push.profiles);
    if (push.contact) this.chat.blocks.push(push.contact);
    if (push.stale?.some(({ command }) => command === "contacts")) this.chat.blocks.load(conn);
    for (const contact of push.contact ?? []) this.emit("contact", contact);
    if (push.contact) this.chat.stale.emit({ what: "contacts" });
    this.chat.push(push);
    if (push.alert && conn === this.session.conn) this.emit("alert", push.alert);
    this.lobbies.push(push);
  }
  /** Any frame answers a ping, so send the acknowledgement if one is due. */
  override pong(conn: Conn): wire.Command {
    this.#lifecycle.progressed();
    this.writes.pump(); // browsers throttle the queue's own timer in hidden tabs
    const ack = conn === this.session.conn && this.outbox?.owed();
    return ack ? { ack } : {};
  }
}
