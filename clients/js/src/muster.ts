import { MIN_TTL_MS } from "./claims.js";
import { Client } from "./client.js";
import type { Commands } from "./commands.js";
import type { Answer, Method, Params } from "./conn.js";
import type { Conversation } from "./conversations.js";
import type { MusterError } from "./error.js";
import { type MusterEvents, Target } from "./events.js";
import { grow } from "./growing.js";
import type { Lobbies } from "./lobbies.js";
import { type RoomMethod, bindCommands, once } from "./once.js";
import type { CreateOptions, MusterOptions, PublishOptions, SendOptions } from "./options.js";
import type { Push } from "./push.js";
import type { Ticks } from "./receipts.js";
import { listContacts, setBlocks } from "./relations.js";
import type { Room } from "./room.js";
import type { Message } from "./sending.js";
import type { Connection } from "./session.js";
import { type Presence, View } from "./view.js";
import type { Transport } from "./transports.js";
import type * as wire from "./wire.js";
import type { RoomOptions } from "./wishes.js";

/** A room, or the one that this user and another have for themselves. */
const place = (of: string | { user: string }) => (typeof of === "string" ? { room: of } : { room: "", user: of.user });

const FOREVER_MS = 8.64e15; // the last time that a Date can be

/** A connection to Muster for one user on one device. See {@link MusterEvents} for its events. */
export class Muster extends Target<MusterEvents> {
  #client: Client;

  /** The user's own presence, including their claims and whether they are invisible. */
  me: wire.Self | null = null;
  user = "";
  node = "";
  sessionId = "";
  resumed = false;
  /** The round-trip time of the last {@link Muster#ping} in milliseconds, or undefined before the first. */
  latencyMs: number | undefined = undefined;

  /**
   * The protocol's commands as methods, for example `commands.roomMembers({ room })`. Prefer the method of Muster where
   * there is one: for example, only {@link Muster#setClaim} restores a claim after a reconnect.
   */
  readonly commands: Commands;

  constructor(options: MusterOptions) {
    super();
    this.#client = new Client(this, options);
    this.commands = bindCommands(this.#client.session);
  }

  /** The current connection state. */
  get connection(): Connection {
    return this.#client.session.connection;
  }
  get connected(): boolean {
    return this.#client.session.conn !== null;
  }
  /** The transport in use. */
  get transport(): Transport {
    return this.#client.session.transport;
  }
  /** Web Push notifications in this browser. Requires the `push` option. */
  get push(): Push {
    return this.#client.webPush;
  }
  /** Lobbies, parties and matchmaking. */
  get lobbies(): Lobbies {
    return this.#client.lobbies;
  }
  get deviceId(): string {
    return this.#client.device.id;
  }

  /**
   * Connects, and reconnects automatically from then on. Resolves on the first connection. Rejects if the server
   * refuses the connection permanently. Also rejects after three rejected tokens in a row, but keeps retrying with new
   * tokens.
   */
  connect(): Promise<void> {
    return this.#client.connect();
  }

  /**
   * Signs out and discards unsent messages. The device goes offline immediately. With `forget`, it also unregisters the
   * device: see {@link Muster#forgetDevice}.
   */
  bye({ forget = false } = {}): void {
    this.#client.bye(forget);
  }

  /** Disconnects without signing out. The session can resume during its grace period. */
  close(): void {
    this.#client.close();
  }

  /** Watches users. Their presence arrives as events, and {@link Muster#presence} returns it. */
  watch(...users: (string | string[])[]): void {
    this.#client.wishes.watch(users.flat());
  }
  unwatch(...users: (string | string[])[]): void {
    for (const u of users.flat()) {
      this.#client.view.remove(u);
      this.#client.session.conn?.forget(u);
    }
    this.#client.wishes.sync();
  }
  get watched(): string[] {
    return this.#client.view.ids();
  }
  /** Returns a watched user's presence, or undefined if the user is not watched. */
  presence(user: string): Presence | undefined {
    return this.#client.view.get(user);
  }
  /** Returns whether a user is typing to this user, or in the given room. */
  isTyping(user: string, room = ""): boolean {
    return this.#client.typists.has(user, room);
  }

  /** Fetches the presence of up to 1,000 users once, without watching them. */
  async query(users: string[]): Promise<Map<string, Presence>> {
    const answer = new View(() => {});
    for (const u of users) answer.add(u);
    await this.call("query", { users }, (part) => answer.snapshot(users, part, 0));
    return new Map(users.map((u) => [u, answer.get(u) as Presence]));
  }

  /**
   * Sets the user's status. `online` clears an earlier status, and `invisible` makes the user appear offline to
   * everyone else. A status with a `ttl_ms` of up to 5 minutes ends with the session. Any other outlives it.
   */
  async setStatus(status: wire.Status): Promise<wire.Empty> {
    this.#client.input.note();
    const reply = await this.call("status", status);
    if (status.state === "invisible") return reply; // which leaves the status as it is
    // a claim has to name one
    if (status.ttl_ms)
      this.#client.claims.hold({ ...status, id: "manual", source: "manual", state: status.state || "online" });
    else this.#client.claims.drop("manual");
    return reply;
  }
  /** Makes the user appear offline to everyone. Pass `false` to restore their previous status. */
  setInvisible(on = true): Promise<wire.Empty> {
    if (on) return this.setStatus({ state: "invisible" });
    const { id, source, priority, activity, ttl_ms, ...says } = this.manualStatus;
    const status: wire.Status = says;
    if (ttl_ms) status.ttl_ms = Math.max(ttl_ms - (Date.now() - this.#client.toldAt), MIN_TTL_MS);
    return this.setStatus(status);
  }
  /** The status last set with {@link Muster#setStatus} on any device. Its state is `online` if none is set. */
  get manualStatus(): Partial<wire.Claim> & { state: "online" | "away" | "dnd" } {
    const claim = this.me?.claims?.find((c) => c.id === "manual");
    return { ...claim, state: claim?.state === "away" || claim?.state === "dnd" ? claim.state : "online" };
  }
  /**
   * Sets a status from one of several sources, such as a call or a game. A claim that lasts up to 5 minutes ends with
   * the session, and a longer one outlives it. See Claim in docs/reference/protocol.md.
   */
  async setClaim(claim: wire.Claim): Promise<wire.Empty> {
    const reply = await this.call("claim", claim);
    this.#client.claims.hold(claim);
    return reply;
  }
  async endClaim(id: string): Promise<wire.Empty> {
    try {
      return await this.call("claim.end", { id });
    } finally {
      this.#client.claims.drop(id); // also if the server does not know it (any more)
    }
  }
  /** Sets the user's privacy rules. See Audience in docs/reference/protocol.md. */
  setAudience(audience: wire.Audience): Promise<wire.Empty> {
    return this.call("audience", audience);
  }

  /** Reports user input. You can call it for every input event: the client sends at most one frame every 30 s. */
  activity(): void {
    this.#client.input.activity();
  }
  /** Marks this device as away until the next input. */
  away(): Promise<wire.Empty> {
    this.#client.input.away();
    return this.call("activity", { away: true });
  }

  /**
   * Reports that the user is typing in a room or to another user. Two users must watch each other to see it. Call it
   * for every keystroke: the client sends at most one frame every 3 s.
   */
  typing({ stop = false, ...target }: wire.Typing): void {
    if (!stop) this.#client.input.note();
    if (!this.#client.typists.news({ ...target, stop })) return;
    this.#client.session.conn?.offer({ typing: stop ? { ...target, stop } : target });
  }

  /**
   * Enters a room, or only subscribes to it. Occupants arrive as `room` events. Call it again to change the options.
   */
  enter(id: string, how: RoomOptions = {}): Room {
    return this.#client.wishes.enter(id, how);
  }
  leave(id: string): void {
    this.#client.wishes.leave(id);
  }
  /** Returns an entered room, or undefined. */
  room(id: string): Room | undefined {
    return this.#client.wishes.room(id);
  }
  /**
   * Fetches a page of a room's occupants, sorted by user, without entering. While `more` is true, pass the last user as
   * `after`.
   */
  window(room: string, how: Omit<wire.RoomWindow, "room"> = {}): Promise<wire.RoomWindowReply> {
    return this.call("room.window", { room, ...how });
  }

  /**
   * Sends a message, any JSON of up to 16 KiB, to a user's outbox. Resolves once it is stored durably, and retries
   * idempotently across reconnects until then.
   *
   * Rejects on a permanent error, on OUTBOX_FULL, when the client closes, or when the signal aborts. The message may
   * still have been stored. To retry safely, pass the error's `clientId` as `client_id`.
   */
  publish(user: string, body: unknown, { client_id, signal, ...how }: PublishOptions = {}): Promise<wire.PublishReply> {
    if (how.class !== "presence") this.#client.input.note();
    return once(this.#client.session, "publish", { user, body, ...how }, { client_id, signal });
  }

  /** Creates a persistent room with this user as its owner. */
  createRoom({ client_id, signal, ...how }: CreateOptions): Promise<wire.RoomState> {
    return once(this.#client.session, "room.create", how, { client_id, signal });
  }
  /** Changes a persistent room's members, settings or document. Retries idempotently until the server replies. */
  change<M extends RoomMethod>(method: M, params: Omit<Params<M>, "client_id">): Promise<Answer<M>> {
    return once(this.#client.session, method, params, {});
  }
  /**
   * Sends a message, any JSON of up to 16 KiB, to a persistent room or directly to a user. It appears in the room's
   * message list immediately. Resolves once it is stored, and rejects if the server rejects it.
   *
   * Messages are sent in order and without duplicates. In a browser, unsent messages survive reconnects and page
   * reloads. They survive closing the tab only with `storage: localStorage`.
   */
  send(to: string | { user: string }, body: unknown, { client_id, ...how }: SendOptions = {}): Promise<wire.SendReply> {
    this.#client.input.note();
    const message = { ...place(to), body, ...how };
    if (how.due) return once(this.#client.session, "send", message, { client_id }); // not shown yet
    return this.#client.sending.send(message, client_id);
  }
  /**
   * Returns the messages to display for a room: {@link Room#messages} if you entered it, and otherwise only this user's
   * unsent messages. Passing a `user` requires the `conversations` option.
   */
  messages(of: string | { user: string }): readonly Message[] {
    return this.#client.messages(place(of));
  }
  /** Discards a message that is still unsent or has failed. An attempt that is already in flight may still succeed. */
  cancel(message: Pick<Message, "room" | "user" | "client_id">): void {
    this.#client.sending.cancel(message);
  }
  /** Replaces the body of one of this user's messages. */
  edit(
    { room, offset = 0 }: Pick<Message, "room" | "offset">,
    body: unknown,
    how: Pick<wire.Edit, "preview"> = {},
  ): Promise<wire.SendReply> {
    this.#client.input.note();
    return once(this.#client.session, "edit", { room, offset, body, ...how }, {});
  }
  /** Deletes a message. Its author and the room's moderators can do this. */
  delete({ room, offset = 0 }: Pick<Message, "room" | "offset">): Promise<wire.SendReply> {
    return once(this.#client.session, "delete", { room, offset }, {});
  }
  /** Streams a message, such as an AI response, by appending each chunk to its `text`. Resolves when it has ended. */
  async stream(
    to: string | { user: string },
    body: unknown,
    pieces: AsyncIterable<string> | Iterable<string>,
    how: SendOptions = {},
  ): Promise<wire.SendReply> {
    const sent = await this.send(to, body, { ...how, open: true });
    await grow(this.#client.session, { ...place(to), offset: sent.offset ?? 0 }, pieces);
    return sent;
  }
  /** Adds a reaction, such as an emoji, to a message. Pass `false` to remove it. */
  react({ room, offset = 0 }: Pick<Message, "room" | "offset">, key: string, on = true): Promise<wire.Reacted> {
    this.#client.input.note();
    return once(this.#client.session, "react", { room, offset, key, end: !on }, {});
  }
  /** Returns the receipts of an entered room or a conversation, or undefined if the room has no receipts. */
  ticks(room: string): Ticks | undefined {
    return this.#client.receipts.get(room);
  }
  /**
   * Sends transient data, such as a cursor position, to a room's current occupants. It is not stored, and it is dropped
   * while the client is disconnected.
   */
  cast(to: string | { user: string }, body: unknown, how: Pick<wire.Cast, "key" | "to"> = {}): void {
    const refused = (error: MusterError) => error.retryable || this.#client.error(error);
    this.#client.session.conn?.call("cast", { ...place(to), body, ...how }).catch(refused);
  }
  /** Loads one page of older messages into an entered room. Resolves to whether even older ones exist. */
  older(room: string): Promise<boolean> {
    return this.#client.wishes.older(room, (how) => this.history(room, how));
  }
  /**
   * Fetches a page of a persistent room's history: the latest entries, or those after or before an offset. An entered
   * room receives its messages automatically.
   */
  history(of: string | { user: string }, how: Omit<wire.History, "room" | "user"> = {}): Promise<wire.HistoryReply> {
    return this.call("history", { ...place(of), ...how });
  }
  /** Fetches all pages of the user's scheduled messages, earliest first. Pass a room to get only its messages. */
  async scheduled(room?: string): Promise<wire.ScheduledMessage[]> {
    const all: wire.ScheduledMessage[] = [];
    let after: string | undefined;
    do {
      const page: wire.ScheduledReply = await this.call("scheduled", { room, after, limit: 100 });
      all.push(...(page.messages ?? []));
      after = page.next;
    } while (after);
    return all;
  }

  /**
   * The user's persistent rooms, most recently active first. Requires the `conversations` option. Every change creates
   * a new array, in which unchanged conversations keep their object identity.
   */
  get conversations(): readonly Conversation[] {
    return this.#client.conversations.list;
  }
  /**
   * Marks a room as read on all devices, entirely or up to an offset, and clears a {@link Muster#mark}. The client
   * sends at most one frame per second and retries after a reconnect.
   *
   * Call it only while the user is looking at the page. Muster sends no push for a message that has been read.
   */
  read(room: string, offset = this.room(room)?.position?.offset): void {
    this.#client.conversations.read(room, offset);
  }
  /** Mutes a conversation on all devices until a time in Unix milliseconds, by default forever. Pass 0 to unmute. */
  mute(room: string, until = FOREVER_MS): Promise<wire.Empty> {
    return this.call("conversation", { room, muted_until: until });
  }
  /**
   * Sets a conversation's `hidden` flag on all devices. It stays in {@link Muster#conversations}, so filter it out when
   * you render.
   */
  hide(room: string, on = true): Promise<wire.Empty> {
    return this.call("conversation", { room, hidden: on });
  }
  /** Marks a conversation as unread until the user reads it. */
  mark(room: string, on = true): Promise<wire.Empty> {
    return this.call("conversation", { room, marked: on });
  }

  /**
   * Performs one step of the contact handshake, and resolves to the resulting relationship.
   *
   * `subscribe` asks to see the other user, and `unsubscribe` stops seeing them. `approve` lets them see this user,
   * even before they ask, and `deny` rejects or revokes that. `remove` ends both directions and deletes the contact.
   */
  async contact(user: string, action: wire.Contact["action"]): Promise<wire.ContactRow> {
    return (await this.call("contact", { user, action })).contact ?? { user };
  }
  /**
   * Lists all contacts, pending requests and blocks, sorted by user ID. `contact` events report changes only while the
   * client is connected, so call this again after each reconnect.
   */
  contacts(): Promise<wire.ContactRow[]> {
    return listContacts(this);
  }
  /**
   * Blocks users. A block hides both sides from each other, overrides all privacy rules, and is not revealed to the
   * blocked user. At the limit, the error's `users` lists those who could not be blocked.
   */
  block(...users: (string | string[])[]): Promise<void> {
    return setBlocks(this, "add", users);
  }
  unblock(...users: (string | string[])[]): Promise<void> {
    return setBlocks(this, "remove", users);
  }
  /** Requests one outbox entry of type `notify_when` when a user next comes online. `ttl_ms` defaults to 7 days. */
  notifyWhen(user: string, ttl_ms?: number): Promise<wire.Empty> {
    return this.call("notify_when", { user, ttl_ms });
  }
  endNotifyWhen(user: string): Promise<wire.Empty> {
    return this.call("notify_when", { user, end: true });
  }
  /**
   * Registers this device's push token with a provider: `fcm`, `apns`, `webpush` or your own. Pass empty strings to
   * unregister.
   */
  registerPush(provider: string, token: string): Promise<wire.Empty> {
    return this.call("device", { provider, token });
  }
  /** Unregisters this device from push, and from the outbox until it connects again. */
  forgetDevice(): Promise<wire.Empty> {
    this.#client.ack(); // what only this device has is done with
    return this.call("device", { forget: true });
  }

  /** Measures the round-trip time to the server in milliseconds. */
  async ping(): Promise<number> {
    const start = performance.now();
    await this.call("ping", {});
    this.latencyMs = performance.now() - start;
    this.#client.emit("latency", { ms: this.latencyMs });
    return this.latencyMs;
  }

  /**
   * Sends any protocol command, after waiting up to 10 s for a connection. Resolves to the reply, or rejects with a
   * {@link MusterError}.
   */
  call<M extends Method>(method: M, params: Params<M>, onPart?: (part: Answer<M>) => void): Promise<Answer<M>> {
    return this.#client.session.call(method, params, onPart);
  }
}
