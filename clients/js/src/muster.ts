import { Claims, MIN_TTL_MS } from "./claims.js";
import type { Answer, Conn, Method, Params } from "./conn.js";
import { type Conversation, Conversations } from "./conversations.js";
import { MusterError, asError } from "./error.js";
import { type MusterEvents, Target } from "./events.js";
import { compare } from "./frame.js";
import { grow } from "./growing.js";
import { blank } from "./log.js";
import { type RoomMethod, once } from "./once.js";
import type { CreateOptions, MusterOptions, PublishOptions, SendOptions } from "./options.js";
import { Outbox, positionIn } from "./outbox.js";
import { hidden, listen } from "./page.js";
import { Receipts, type Ticks } from "./receipts.js";
import { listContacts, setBlocks } from "./relations.js";
import type { Room } from "./room.js";
import { type Message, Sending } from "./sending.js";
import { type Connection, Session } from "./session.js";
import { SafeStore } from "./storage.js";
import { Tab } from "./tab.js";
import { Typists } from "./typing.js";
import { type Presence, View } from "./view.js";
import type * as wire from "./wire.js";
import { type RoomOptions, Wishes } from "./wishes.js";

/** A room, or the one that this user and another have for themselves. */
const place = (of: string | { user: string }) => (typeof of === "string" ? { room: of } : { room: "", user: of.user });

const FOREVER_MS = 8.64e15; // the last time that a Date can be
const ACTIVITY_MS = 30_000;
const DEAF_MS = 60_000; // until a device asks again that the server had no room to register

/** One user's presence in this tab. See {@link MusterEvents} for its events. */
export class Muster extends Target<MusterEvents> {
  #options: MusterOptions;
  #tab: Tab;
  #session: Session;
  #typists = new Typists((event) => this.#emit("typing", event));
  #view = new View((event, detail) => {
    if (event === "leave") this.#typists.end(detail.user);
    this.#emit(event, detail);
  });
  #receipts = new Receipts(
    () => this.#session.conn,
    (room, ticks) => this.#emit("ticks", { room, ...ticks }),
  );
  #wishes = new Wishes(this.#view, {
    conn: () => this.#session.conn,
    room: (event) => this.#emit("room", event),
    message: (entry) => {
      this.#conversations.said(entry, true);
      if (entry.body !== undefined) this.#receipts.got(entry.room, entry.offset);
      if (!blank(entry)) this.#emit("message", entry);
    },
    page: (page) => this.#receipts.stands(page),
    unsent: (...of) => this.#sending.after(...of),
    changed: ({ id, messages }) => this.#emit("messages", { room: id, messages }),
    error: (error) => this.#error(error),
  });
  #conversations: Conversations;
  #claims = new Claims({
    conn: () => this.#session.conn,
    amiss: (conn, error, again) => this.#wishes.amiss(conn, error, again),
  });
  #outbox: Outbox | null = null;
  #sending: Sending;
  #inputAt = Date.now();
  #away = false; // by away(), and no input since
  #activeAt = 0; // the last input that the server knows
  #bound = false; // to the device that the application names, by a server of before: one tab at a time is connected
  #toldAt = 0; // when the own view came: its claims' ttl_ms count from then
  #unlisten = new AbortController();

  /** The own view, with claims and the invisible flag. */
  me: wire.Self | null = null;
  user = "";
  node = "";
  sessionId = "";
  resumed = false;
  /** Round trip of the last ping of ours, in ms; undefined before one. */
  latencyMs: number | undefined = undefined;

  constructor(options: MusterOptions) {
    super();
    this.#options = { deviceClass: "web", client: "muster.js", trackActivity: true, ...options };
    this.#view.follows = !!options.contacts;
    const { storage, storagePrefix = "muster." } = options;
    const store = new SafeStore(
      () => storage ?? globalThis.sessionStorage,
      storagePrefix,
      (error) => this.#error(error),
    );
    this.#tab = new Tab(store);
    this.#session = this.#newSession();
    this.#sending = new Sending(this.#session, store, {
      device: () => this.#tab.device,
      show: (room) => this.#wishes.show(room),
      error: (error) => this.#error(error),
    });
    this.#conversations = new Conversations(!!options.conversations, store, {
      conn: () => this.#session.conn,
      user: () => this.user,
      changed: () => this.#emit("conversations", this.conversations),
      stands: (c) => {
        this.#receipts.stands(c);
        this.#wishes.stands(c);
      },
      follow: (room, after) => this.#wishes.follow(room, after),
      unfollow: (room) => this.#wishes.unfollow(room),
      error: (error) => this.#error(error),
      amiss: (conn, error, again) => this.#wishes.amiss(conn, error, again),
    });
    this.sessionId = this.#tab.get("session") || "";
    if (options.outbox) {
      this.#outbox = new Outbox(options.outbox.handle, options.outbox.position ?? positionIn(store, "outbox"), {
        ack: () => this.#ack(),
        error: (error) => this.#error(error),
      });
    }
  }

  /** How the connection is. */
  get connection(): Connection {
    return this.#session.connection;
  }
  get connected(): boolean {
    return this.#session.conn !== null;
  }
  get deviceId(): string {
    const { deviceId } = this.#options;
    return deviceId && !this.#tab.is(deviceId) ? deviceId : this.#tab.device;
  }

  /**
   * Connects and stays connected. Resolves at the first connection, rejects when the server refuses for good, or three
   * tokens in a row: the function is asked for others all the same.
   */
  async connect(): Promise<void> {
    if (this.#session.begun) return this.#session.up(false);
    this.#session.begin();
    const up = this.#session.up(false);
    up.catch(() => {}); // it may be closed before this returns
    this.#listen();
    const { deviceId } = this.#options;
    if (!deviceId) await this.#tab.claim();
    else if (!this.#tab.is(deviceId)) this.#tab.renew(deviceId); // the stored session is that of another device
    this.sessionId = this.#tab.get("session") || "";
    try {
      await this.#outbox?.start();
      if (this.#tab.renewed) this.#outbox?.move();
    } catch (error) {
      this.#session.end(asError(error), { state: "closed", reason: `the outbox position: ${asError(error).message}` });
      return up;
    }
    void this.#session.dial();
    return up;
  }

  /**
   * Signs out: others see this device leave at once. With forget, nothing waits for it any more: see {@link
   * Muster#forgetDevice}.
   */
  bye({ forget = false } = {}): void {
    this.#ack();
    this.#conversations.end();
    if (forget) this.#session.conn?.send({ device: { forget: true } });
    this.#session.conn?.send({ bye: {} });
    this.#tab.set("session", "");
    this.sessionId = "";
    this.#claims.clear();
    this.#sending.clear();
    this.#conversations.forget();
    this.#stop(1000);
  }

  /** Stops without a goodbye: the session can be resumed while its grace runs. */
  close(): void {
    this.#stop();
  }
  #stop(code?: number): void {
    this.#session.end(new MusterError({ name: "CLOSED", message: "the client was closed" }), { state: "closed" }, code);
  }

  /** Watches users: their presence arrives as events and can be read with {@link Muster#presence}. */
  watch(...users: (string | string[])[]): void {
    this.#wishes.watch(users.flat());
  }
  unwatch(...users: (string | string[])[]): void {
    for (const u of users.flat()) {
      this.#view.remove(u);
      this.#session.conn?.forget(u);
    }
    this.#wishes.sync();
  }
  get watched(): string[] {
    return this.#view.ids();
  }
  /** undefined when the user is not watched */
  presence(user: string): Presence | undefined {
    return this.#view.get(user);
  }
  /** Whether a user is composing something for us, or in a room. */
  isTyping(user: string, room = ""): boolean {
    return this.#typists.has(user, room);
  }

  /** Asks once, without watching, for at most 1,000 users. */
  async query(users: string[]): Promise<Map<string, Presence>> {
    const answer = new View(() => {});
    for (const u of users) answer.add(u);
    await this.call("query", { users }, (part) => answer.snapshot(users, part, 0));
    return new Map(users.map((u) => [u, answer.get(u) as Presence]));
  }

  /**
   * Sets what others see. `online` ends a status set before; `invisible` shows the
   * user offline to everyone else. A status for up to 5 minutes belongs to the session, any other to the user.
   */
  async setStatus(status: wire.Status): Promise<wire.Empty> {
    this.#input();
    const reply = await this.call("status", status);
    if (status.state === "invisible") return reply; // which leaves the status as it is
    // a claim has to name one
    if (status.ttl_ms)
      this.#claims.hold({ ...status, id: "manual", source: "manual", state: status.state || "online" });
    else this.#claims.drop("manual");
    return reply;
  }
  /** Hides this user from everyone, or shows it again with the status it had set. */
  setInvisible(on = true): Promise<wire.Empty> {
    if (on) return this.setStatus({ state: "invisible" });
    const { id, source, priority, activity, ttl_ms, ...says } = this.manualStatus;
    const status: wire.Status = says;
    if (ttl_ms) status.ttl_ms = Math.max(ttl_ms - (Date.now() - this.#toldAt), MIN_TTL_MS);
    return this.setStatus(status);
  }
  /** The status set by {@link Muster#setStatus}, on whichever device; state online when there is none. */
  get manualStatus(): Partial<wire.Claim> & { state: "online" | "away" | "dnd" } {
    const claim = this.me?.claims?.find((c) => c.id === "manual");
    return { ...claim, state: claim?.state === "away" || claim?.state === "dnd" ? claim.state : "online" };
  }
  /**
   * One source of status among several, such as a call or a game: see Claim in docs/protocol.md. One for more
   * than 5 minutes belongs to the user, any other to the session.
   */
  async setClaim(claim: wire.Claim): Promise<wire.Empty> {
    const reply = await this.call("claim", claim);
    this.#claims.hold(claim);
    return reply;
  }
  async endClaim(id: string): Promise<wire.Empty> {
    try {
      return await this.call("claim.end", { id });
    } finally {
      this.#claims.drop(id); // also if the server does not know it (any more)
    }
  }
  /** Who may see what: see Audience in docs/protocol.md. */
  setAudience(audience: wire.Audience): Promise<wire.Empty> {
    return this.call("audience", audience);
  }

  /** The user gave input. Cheap: at most one frame in 30 s. */
  activity(): void {
    this.#input();
    const { conn } = this.#session;
    if (!conn || Math.abs(this.#inputAt - this.#activeAt) < ACTIVITY_MS) return; // the clock may have been set back
    this.#activeAt = this.#inputAt;
    conn.send({ activity: {} });
  }
  /** Notes what the user did. Of a command the server knows; a reconnect has to say how long ago it was. */
  #input(): void {
    this.#inputAt = Date.now();
    this.#away = false;
  }
  /** The user is away now, until the next input. */
  away(): Promise<wire.Empty> {
    this.#activeAt = 0;
    this.#away = true;
    return this.call("activity", { away: true });
  }

  /**
   * Says that the user is composing something, for a user (watched, and watching us) or in a room.
   * Call it for every key: one frame in 3 s is sent.
   */
  typing({ stop = false, ...target }: wire.Typing): void {
    if (!stop) this.#input();
    if (!this.#typists.news({ ...target, stop })) return;
    this.#session.conn?.offer({ typing: stop ? { ...target, stop } : target });
  }

  /** Enters a room, or subscribes to it only; its occupants arrive as `room` events. Called again, it changes how. */
  enter(id: string, how: RoomOptions = {}): Room {
    return this.#wishes.enter(id, how);
  }
  leave(id: string): void {
    this.#wishes.leave(id);
  }
  /** undefined when it was not entered */
  room(id: string): Room | undefined {
    return this.#wishes.room(id);
  }

  /**
   * Puts a message, any JSON of at most 16 KiB, into the outbox of a user and resolves when it is stored for good.
   * Until then the same id is sent again and again, on new sockets too, so that it is stored once whatever fails.
   * Rejects when the server refuses for a reason that waiting cannot mend, with OUTBOX_FULL, when the client is closed
   * or the signal aborts; the error's `clientId` then is that of a message that may have been stored.
   */
  publish(user: string, body: unknown, { client_id, signal, ...how }: PublishOptions = {}): Promise<wire.PublishReply> {
    if (how.class !== "presence") this.#input();
    return once(this.#session, "publish", { user, body, ...how }, { client_id, signal });
  }

  /** Makes a room that lasts, with members and a log of what they say. This user is its owner. */
  createRoom({ client_id, signal, ...how }: CreateOptions): Promise<wire.RoomState> {
    return once(this.#session, "room.create", how, { client_id, signal });
  }
  /** Changes the members of such a room, its settings or its document: once, whatever fails meanwhile. */
  change<M extends RoomMethod>(method: M, params: Omit<Params<M>, "client_id">): Promise<Answer<M>> {
    return once(this.#session, method, params, {});
  }
  /**
   * Writes a message, any JSON of at most 16 KiB, into a room that lasts, or to a user: into the room that the two have
   * for themselves. The room shows it at once. It goes out in order and is stored once, also if the connection is lost
   * or, with storage, the page is loaded anew. Resolves when it is stored, rejects when it is refused.
   */
  send(to: string | { user: string }, body: unknown, { client_id, ...how }: SendOptions = {}): Promise<wire.SendReply> {
    this.#input();
    if (how.due) return once(this.#session, "send", { ...place(to), body, ...how }, { client_id }); // not shown yet
    return this.#sending.send({ ...place(to), body, ...how }, client_id);
  }
  /** Takes back a message that is not stored yet, or forgets one that has failed. */
  cancel(message: Pick<Message, "room" | "client_id">): void {
    this.#sending.cancel(message);
  }
  /** Gives a message of this user another body. */
  edit(
    { room, offset = 0 }: Pick<Message, "room" | "offset">,
    body: unknown,
    how: Pick<wire.Edit, "preview"> = {},
  ): Promise<wire.SendReply> {
    return once(this.#session, "edit", { room, offset, body, ...how }, {});
  }
  /** Takes back what a message says. Its author can, and who moderates the room. */
  delete({ room, offset = 0 }: Pick<Message, "room" | "offset">): Promise<wire.SendReply> {
    return once(this.#session, "delete", { room, offset }, {});
  }
  /** Sends a message whose `text` grows by each piece, such as the answer of a model. Resolves when it has ended. */
  async stream(
    to: string | { user: string },
    body: unknown,
    pieces: AsyncIterable<string> | Iterable<string>,
    how: SendOptions = {},
  ): Promise<wire.SendReply> {
    const sent = await this.send(to, body, { ...how, open: true });
    await grow(this.#session, { ...place(to), offset: sent.offset ?? 0 }, pieces);
    return sent;
  }
  /** Puts a reaction of this user on a message, such as an emoji, or takes it away. */
  react({ room, offset = 0 }: Pick<Message, "room" | "offset">, key: string, on = true): Promise<wire.Reacted> {
    return once(this.#session, "react", { room, offset, key, end: !on }, {});
  }
  /** How far the others are in a room that is entered or in the list; undefined if it has no receipts. */
  ticks(room: string): Ticks | undefined {
    return this.#receipts.get(room);
  }
  /**
   * Shows something to those who are in a room now, such as a cursor. It is not stored, nor sent without a connection.
   */
  cast(to: string | { user: string }, body: unknown, how: Pick<wire.Cast, "key" | "to"> = {}): void {
    const refused = (error: MusterError) => error.retryable || this.#error(error);
    this.#session.conn?.call("cast", { ...place(to), body, ...how }).catch(refused);
  }
  /**
   * Has a room that was entered show a page more of what was said before. Resolves with whether there is more still.
   */
  older(room: string): Promise<boolean> {
    return this.#wishes.older(room, (how) => this.history(room, how));
  }
  /**
   * Reads a page of the log of a room that lasts: after an offset, before one, or the latest. What is said in a room
   * that was entered comes by itself.
   */
  history(of: string | { user: string }, how: Omit<wire.History, "room" | "user"> = {}): Promise<wire.HistoryReply> {
    return this.call("history", { ...place(of), ...how });
  }

  /**
   * The rooms that last and that the user belongs to, where something was said last first; needs the option
   * `conversations`. Each change makes another list, and those of its objects that have not changed stay.
   */
  get conversations(): readonly Conversation[] {
    return this.#conversations.list;
  }
  /**
   * The user has read a room, up to an offset or all there is: on all devices, and whatever becomes of the connection.
   * Call it for each message that is shown: one frame a second is sent. It ends a mark.
   */
  read(room: string, offset = this.room(room)?.position?.offset): void {
    this.#conversations.read(room, offset);
  }
  /**
   * The user does not want to be disturbed by a room until a time, in Unix ms; 0 ends that. Like `hide` and `mark` it
   * holds for all devices.
   */
  mute(room: string, until = FOREVER_MS): Promise<wire.Empty> {
    return this.call("conversation", { room, muted_until: until });
  }
  /**
   * The user does not want to see a conversation in the list, or does again: the list has it all the same, with
   * `hidden`.
   */
  hide(room: string, on = true): Promise<wire.Empty> {
    return this.call("conversation", { room, hidden: on });
  }
  /** Marks a conversation as unread, until the user reads it. */
  mark(room: string, on = true): Promise<wire.Empty> {
    return this.call("conversation", { room, marked: on });
  }

  /**
   * One step of the handshake with a user: `subscribe` asks to see the user, `approve` lets the user see us (before
   * being asked: in advance), `deny` refuses or ends that, `unsubscribe` sees the user no longer, `remove` does both
   * and forgets. Resolves with how the two stand then.
   */
  async contact(user: string, action: wire.Contact["action"]): Promise<wire.ContactRow> {
    return (await this.call("contact", { user, action })).contact ?? { user };
  }
  /**
   * Lists all relations by id, also requests and blocks. `contact` events tell what changes while connected: list again
   * after each connect.
   */
  contacts(): Promise<wire.ContactRow[]> {
    return listContacts(this);
  }
  /**
   * Hides users and us from each other, above all rules; they cannot tell. At a limit those who fit are blocked: the
   * error names the others.
   */
  block(...users: (string | string[])[]): Promise<void> {
    return setBlocks(this, "add", users);
  }
  unblock(...users: (string | string[])[]): Promise<void> {
    return setBlocks(this, "remove", users);
  }
  /** Asks for one outbox entry, of the type notify_when, when a user next comes online; ttl_ms: 7 days. */
  notifyWhen(user: string, ttl_ms?: number): Promise<wire.Empty> {
    return this.call("notify_when", { user, ttl_ms });
  }
  endNotifyWhen(user: string): Promise<wire.Empty> {
    return this.call("notify_when", { user, end: true });
  }
  /**
   * Says how a push service (fcm, apns, webpush or the application's own) reaches this device; with "" it does not any
   * more.
   */
  registerPush(provider: string, token: string): Promise<wire.Empty> {
    return this.call("device", { provider, token });
  }
  /** Ends what is kept for this device: push, and its place in the outbox, until it connects again. */
  forgetDevice(): Promise<wire.Empty> {
    this.#ack(); // what only this device has is done with
    return this.call("device", { forget: true });
  }

  /** Measures a round trip to the server, in ms. */
  async ping(): Promise<number> {
    const start = performance.now();
    await this.call("ping", {});
    this.latencyMs = performance.now() - start;
    this.#emit("latency", { ms: this.latencyMs });
    return this.latencyMs;
  }

  /**
   * Sends any command once connected (at most 10 s later) and resolves with its reply, or rejects with a MusterError.
   */
  call<M extends Method>(method: M, params: Params<M>, onPart?: (part: Answer<M>) => void): Promise<Answer<M>> {
    return this.#session.call(method, params, onPart);
  }

  // The connection.

  #newSession(): Session {
    const { token, WebSocket = globalThis.WebSocket, url } = this.#options;
    return new Session(
      {
        declare: (conn, plain) => this.#declare(conn, plain),
        welcome: (conn, reply) => this.#welcome(conn, reply),
        push: (conn, push) => this.#push(conn, push),
        pong: (conn) => this.#pong(conn),
        lost: () => {
          this.#typists.endAll();
          this.#view.lose(Date.now());
        },
        doubt: ({ message }) => {
          this.#claims.lose();
          if (message === "the token is for another device") this.#bound = true;
        },
        mend: (reason) => this.#mend(reason),
        replaced: () => this.#replaced(),
        ended: () => {
          this.#unlisten.abort();
          this.#outbox?.stop();
          this.#sending.end();
          this.#receipts.clear();
          this.#conversations.end();
          this.#tab.release();
        },
        say: (connection) => this.#emit("state", connection),
        error: (error) => this.#error(error),
      },
      token,
      WebSocket,
      url,
    );
  }

  #declare(conn: Conn, plain: boolean): [Omit<wire.Connect, "token">, (part: wire.ConnectReply) => void] {
    const { watch, rooms } = this.#wishes.declare(conn, plain);
    const named = this.#options.deviceId;
    if (this.#bound && named && this.#tab.device !== named) this.#become(named);
    conn.inactive = hidden();
    conn.inputAt = this.#inputAt;
    const { deviceClass, graceMs, client, contacts, conversations } = this.#options;
    const wants = {
      device_id: this.deviceId,
      class: deviceClass,
      session_id: this.sessionId || undefined,
      attempt: this.#tab.attempt(),
      idle_ms: Math.max(0, Date.now() - this.#inputAt),
      away: this.#away || undefined,
      watch,
      contacts: contacts || undefined,
      conversations: conversations || undefined,
      rooms,
      grace_ms: graceMs,
      inactive: conn.inactive || undefined,
      client,
      outbox: this.#outbox?.declare(),
    };
    let mark: number | undefined;
    const take = (part: wire.ConnectReply) => {
      mark ??= this.#view.mark; // what the socket before said is older than the answer, or comes again
      this.#view.snapshot(watch, part, mark, true);
      if (part.outbox) this.#outbox?.take(part.outbox, conn);
    };
    return [wants, take];
  }

  #welcome(conn: Conn, reply: wire.ConnectReply): void {
    const outbox = this.#outbox;
    if (outbox && !reply.outbox) this.#session.redial(DEAF_MS, () => outbox.hears(conn));
    if (reply.user !== this.user) {
      this.me = null;
      this.#claims.clear();
      this.#receipts.clear();
      if (this.user) this.#conversations.clear();
    }
    if (!reply.resumed) this.#claims.lose();
    Object.assign(this, {
      user: reply.user,
      node: reply.node ?? "",
      resumed: !!reply.resumed,
      sessionId: reply.session_id,
    });
    this.#tab.set("session", reply.session_id);
    this.#activeAt = conn.inputAt;
    this.#session.say({ state: "connected" });
    this.#self(reply.self);
    for (const r of reply.rooms ?? []) this.#wishes.entered(conn, conn.entered.get(r.room), r);
    this.#claims.restore(conn);
    this.#visibility();
    if (this.#inputAt > conn.inputAt) { // since connect was sent
      this.#activeAt = this.#inputAt;
      conn.send({ activity: {} });
    }
    this.#wishes.sync();
    this.#sending.start(reply.user);
    void this.#conversations.connected(conn, reply.conversations);
  }

  #mend(reason: string): boolean {
    const field = /^connect\.(\w+)/.exec(reason)?.[1];
    const named = this.#options.deviceId;
    if (field === "session_id" && this.sessionId) {
      this.sessionId = "";
      this.#tab.set("session", "");
    } else if (field === "device_id" && this.deviceId !== named) this.#become(named || undefined);
    else if (field === "outbox" && this.#outbox) this.#outbox.forget();
    else return false;
    this.#error(new MusterError({ name: "SPOILED", message: `dropped what was stored: ${reason}` }));
    return true;
  }

  #replaced(): "now" | "later" {
    const { deviceId } = this.#options;
    if (this.#bound) return "later";
    this.#become(deviceId && Tab.beside(deviceId)); // the application has given its id to another tab, too: both live
    return hidden() && !deviceId ? "later" : "now"; // when the page is seen
  }
  #become(device?: string): void {
    this.#tab.renew(device);
    this.#outbox?.move();
    this.sessionId = "";
    if (!device) this.#claims.clear(); // they stay with the session, which goes on in a copy of this tab
  }

  // What the server says.

  #push(conn: Conn, push: wire.Push): void {
    if (push.presence) this.#view.push(push.presence);
    this.#self(push.self);
    if (push.outbox && conn === this.#session.conn) this.#outbox?.take(push.outbox, conn);
    for (const contact of push.contact ?? []) this.#emit("contact", contact);
    for (const t of push.typing ?? []) this.#typists.push(t);
    if (push.room) this.#wishes.push(push.room);
    for (const entry of push.messages ?? []) {
      this.#conversations.said(entry);
      this.#wishes.log(entry.room)?.push(entry);
    }
    for (const c of push.conversations ?? []) this.#conversations.push(c);
    for (const room of push.missed ?? []) this.#wishes.log(room)?.missed();
    for (const ticks of push.ticks ?? []) this.#receipts.push(ticks);
    for (const own of push.reacted ?? []) this.#wishes.log(own.room)?.reacted(own);
    for (const piece of push.append ?? []) this.#wishes.log(piece.room)?.piece(piece);
    for (const room of push.expelled ?? []) this.#wishes.again(room);
    for (const cast of push.cast ?? []) this.#emit("cast", cast);
  }

  #self(self: wire.Self | undefined): void {
    if (!self) return;
    this.#claims.see(self.claims);
    const ver = this.me?.presence?.ver;
    if (ver && self.presence?.ver && compare(self.presence.ver, ver) < 0) return;
    this.me = self;
    this.#toldAt = Date.now();
    this.#emit("self", self);
  }

  /** Answers a ping: with an ack if one is due, as any frame will do. */
  #pong(conn: Conn): wire.Command {
    const ack = conn === this.#session.conn && this.#outbox?.owed();
    return ack ? { ack } : {};
  }
  #ack(): void {
    const { conn } = this.#session;
    const ack = conn && this.#outbox?.owed(); // without a connection connect will say it
    if (ack) conn.send({ ack });
  }

  // The page.

  #listen(): void {
    this.#unlisten.abort();
    this.#unlisten = new AbortController();
    const reader = {
      input: this.#options.trackActivity ? () => this.activity() : undefined,
      visibility: () => this.#visibility(),
      change: () => this.#session.check(),
      hide: (kept: boolean) => {
        this.#tab.release();
        this.#conversations.end();
        this.#session.drop(kept ? undefined : 1001);
        this.#session.say({ state: "idle" });
      },
      back: () => {
        this.connect().catch(() => {});
      },
    };
    listen(reader, this.#unlisten.signal);
  }
  #visibility(): void {
    const { conn } = this.#session;
    if (!conn || conn.inactive === hidden()) return;
    conn.inactive = hidden();
    conn.send({ client_state: { inactive: hidden() } });
  }

  #error(error: unknown): void {
    this.#emit("error", asError(error));
  }
  #emit<K extends keyof MusterEvents>(type: K, detail: MusterEvents[K]): void {
    this.dispatchEvent(new CustomEvent(type, { detail }));
  }
}
