import { Claims } from "./claims.js";
import type { Conn } from "./conn.js";
import { Conversations } from "./conversations.js";
import { Device } from "./device.js";
import { MusterError, asError } from "./error.js";
import type { MusterEvents } from "./events.js";
import { compare } from "./frame.js";
import type { Chat, Host } from "./host.js";
import { Input } from "./input.js";
import { Lobbies } from "./lobbies.js";
import { blank } from "./log.js";
import type { MusterOptions } from "./options.js";
import { Outbox, positionIn } from "./outbox.js";
import { hidden, listen } from "./page.js";
import { Push } from "./push.js";
import { Receipts } from "./receipts.js";
import type { Room } from "./room.js";
import { type Message, type Place, Sending } from "./sending.js";
import { type Connection, type Owner, Session } from "./session.js";
import { SafeStore } from "./storage.js";
import { Typists } from "./typing.js";
import { View } from "./view.js";
import type * as wire from "./wire.js";
import { Wishes } from "./wishes.js";

const DEAF_MS = 60_000; // until a device asks again that the server had no room to register

/** @internal The members of the public {@link Muster} object that the client updates or calls. */
export interface Facade extends Chat, EventTarget {
  me: wire.Self | null;
  sessionId: string;
  connect(): Promise<void>;
  activity(): void;
}

/** @internal The parts behind a {@link Muster}: it joins them, and tells each what happens to the connection. */
export class Client implements Owner, Host {
  #shown: Facade;
  #options: MusterOptions;
  #outbox: Outbox | null = null;
  #unlisten = new AbortController();
  device: Device;
  session: Session;
  sending: Sending;
  webPush: Push;
  lobbies: Lobbies;
  input = new Input(() => this.session.conn, () => hidden(this.#options.appState));
  typists = new Typists((event) => this.emit("typing", event));
  view = new View((event, detail) => {
    if (event === "leave") this.typists.end(detail.user);
    this.emit(event, detail);
  });
  receipts = new Receipts(
    () => this.session.conn,
    (room, ticks) => this.emit("ticks", { room, ...ticks }),
  );
  wishes = new Wishes(this.view, {
    conn: () => this.session.conn,
    room: (event) => {
      if (event.error) this.lobbies.get(event.room)?.refused(event.error);
      this.emit("room", event);
    },
    message: (entry) => {
      this.conversations.said(entry, true);
      this.lobbies.get(entry.room)?.take(entry, false);
      if (entry.body !== undefined) this.receipts.got(entry.room, entry.offset);
      if (!blank(entry)) this.emit("message", entry);
    },
    page: (page) => {
      this.receipts.stands(page);
      this.lobbies.page(page);
    },
    unsent: (room, ...of) => this.sending.after({ room, user: this.conversations.userOf(room) }, ...of),
    changed: ({ id, messages }) => {
      this.emit("messages", { room: id, user: this.conversations.userOf(id), messages });
      const lobby = this.lobbies.get(id);
      lobby?.emit("messages", lobby.messages);
    },
    error: (error) => this.error(error),
  });
  conversations: Conversations;
  claims = new Claims({
    conn: () => this.session.conn,
    amiss: (conn, error, again) => this.wishes.amiss(conn, error, again),
  });
  /** When the own view came: its claims' ttl_ms count from then. */
  toldAt = 0;

  constructor(shown: Facade, options: MusterOptions) {
    this.#shown = shown;
    this.#options = { deviceClass: "web", client: "muster.js", trackActivity: true, ...options };
    this.view.follows = !!options.contacts;
    const { storage, storagePrefix = "muster." } = options;
    const store = new SafeStore(
      () => storage ?? globalThis.sessionStorage,
      storagePrefix,
      (error) => this.error(error),
    );
    this.device = new Device(store, options.deviceId, shown, (named) => {
      this.#outbox?.move();
      if (!named) this.claims.clear(); // they stay with the session, which goes on in a copy of this tab
    });
    const { token, WebSocket, transport = WebSocket ? "websocket" : "auto", url } = options;
    this.session = new Session(this, token, transport, WebSocket ?? globalThis.WebSocket, url);
    this.lobbies = new Lobbies(shown, this);
    this.sending = new Sending(this.session, store, {
      device: () => this.device.tab.device,
      show: (place) => this.#show(place),
      keeps: (m) => !!this.#entered(m) || (m.state === "failed" && !!options.conversations),
      error: (error) => this.error(error),
    });
    this.conversations = new Conversations(!!options.conversations, store, {
      conn: () => this.session.conn,
      user: () => shown.user,
      changed: () => this.emit("conversations", this.conversations.list),
      stands: (c) => {
        this.receipts.stands(c);
        this.wishes.stands(c);
      },
      follow: (room, after) => this.wishes.follow(room, after),
      unfollow: (room) => this.wishes.unfollow(room),
      error: (error) => this.error(error),
      amiss: (conn, error, again) => this.wishes.amiss(conn, error, again),
    });
    const shared = new SafeStore(
      () => options.push && globalThis.localStorage,
      storagePrefix,
      (error) => this.error(error),
    );
    this.webPush = new Push(options.push, this.session, shared, {
      user: () => shown.user,
      device: () => this.device.id,
      changed: (state) => this.emit("push", { state }),
      tapped: (about) => this.emit("notification", about),
      error: (error) => this.error(error),
    });
    if (options.outbox) {
      this.#outbox = new Outbox(options.outbox.handle, options.outbox.position ?? positionIn(store, "outbox"), {
        ack: () => this.ack(),
        error: (error) => this.error(error),
      });
    }
  }

  async connect(): Promise<void> {
    if (this.session.begun) return this.session.up(false);
    this.session.begin();
    const up = this.session.up(false);
    up.catch(() => {}); // it may be closed before this returns
    this.#listen();
    const asking = this.device.claim();
    if (asking !== undefined) await asking;
    this.device.recall();
    try {
      await this.#outbox?.start();
      if (this.device.tab.renewed) this.#outbox?.move();
    } catch (error) {
      const reason = `cannot load the outbox position: ${asError(error).message}`;
      this.session.end(asError(error), { state: "closed", reason });
      return up;
    }
    void this.session.dial();
    return up;
  }
  bye(forget: boolean): void {
    this.ack();
    this.conversations.end();
    this.webPush.bye();
    if (forget) this.session.conn?.send({ device: { forget: true } });
    this.session.conn?.send({ bye: {} });
    this.device.keep("");
    this.claims.clear();
    this.sending.clear();
    this.conversations.forget();
    this.close(1000);
  }
  close(code?: number): void {
    this.session.end(new MusterError({ name: "CLOSED", message: "the client was closed" }), { state: "closed" }, code);
  }
  /** Says how far the outbox is done with. */
  ack(): void {
    const { conn } = this.session;
    const ack = conn && this.#outbox?.owed(); // without a connection connect will say it
    if (ack) conn.send({ ack });
  }
  emit<K extends keyof MusterEvents>(type: K, detail: MusterEvents[K]): void {
    this.#shown.dispatchEvent(new CustomEvent(type, { detail }));
  }

  messages(place: Place): readonly Message[] {
    return this.#entered(place)?.messages ?? this.sending.after(place);
  }
  #entered({ room, user }: Place): Room | undefined {
    return this.wishes.room(user ? this.conversations.roomOf(user) : room);
  }
  /** Shows what this user has written. Two users have no room before the first message is stored. */
  #show(place: Place): void {
    const room = this.#entered(place);
    if (room) this.wishes.log(room.id)?.show();
    else if (place.user) this.emit("messages", { room: "", user: place.user, messages: this.messages(place) });
  }

  #listen(): void {
    this.#unlisten.abort();
    this.#unlisten = new AbortController();
    const reader = {
      input: this.#options.trackActivity ? () => this.#shown.activity() : undefined,
      visibility: () => {
        this.input.visibility();
        this.webPush.seen();
      },
      change: () => this.session.check(),
      hide: (kept: boolean) => {
        this.device.tab.release();
        this.conversations.end();
        this.session.drop(kept ? undefined : 1001);
        this.session.say({ state: "idle" });
      },
      back: () => {
        this.#shown.connect().catch(() => {});
      },
    };
    listen(reader, this.#unlisten.signal, this.#options.appState);
    this.webPush.listen(this.#unlisten.signal);
  }

  // What the session calls: see Owner.

  declare(conn: Conn, plain: boolean): [Omit<wire.Connect, "token">, (part: wire.ConnectReply) => void] {
    const { watch, rooms } = this.wishes.declare(conn, plain);
    const { deviceClass, graceMs, client, contacts, conversations } = this.#options;
    const wants = {
      ...this.device.declare(),
      ...this.input.declare(conn),
      class: deviceClass,
      watch,
      contacts: contacts || undefined,
      conversations: conversations || undefined,
      rooms,
      grace_ms: graceMs,
      client,
      outbox: this.#outbox?.declare(),
    };
    let mark: number | undefined;
    const take = (part: wire.ConnectReply) => {
      mark ??= this.view.mark; // what the socket before said is older than the answer, or comes again
      this.view.snapshot(watch, part, mark, true);
      if (part.outbox) this.#outbox?.take(part.outbox, conn);
    };
    return [wants, take];
  }

  welcome(conn: Conn, reply: wire.ConnectReply): void {
    const outbox = this.#outbox;
    if (outbox && !reply.outbox) this.session.redial(DEAF_MS, () => outbox.hears(conn));
    if (reply.user !== this.#shown.user) {
      this.#shown.me = null;
      this.claims.clear();
      this.receipts.clear();
      if (this.#shown.user) this.conversations.clear();
      this.lobbies.clear();
    }
    if (!reply.resumed) this.claims.lose();
    Object.assign(this.#shown, { user: reply.user, node: reply.node ?? "", resumed: !!reply.resumed });
    this.device.keep(reply.session_id);
    this.input.declared(conn);
    this.session.say({ state: "connected" });
    this.#self(reply.self);
    for (const r of reply.rooms ?? []) this.wishes.entered(conn, conn.entered.get(r.room), r);
    this.claims.restore(conn);
    this.input.catchUp(conn);
    this.wishes.sync();
    this.sending.start(reply.user);
    void this.conversations.connected(conn, reply.conversations);
    this.webPush.confirm();
    this.lobbies.connected(conn);
  }

  push(conn: Conn, push: wire.Push): void {
    if (push.presence) this.view.push(push.presence);
    this.#self(push.self);
    if (push.outbox && conn === this.session.conn) this.#outbox?.take(push.outbox, conn);
    for (const contact of push.contact ?? []) this.emit("contact", contact);
    for (const t of push.typing ?? []) this.typists.push(t);
    if (push.room) this.wishes.push(push.room);
    for (const entry of push.messages ?? []) {
      this.conversations.said(entry);
      this.wishes.log(entry.room)?.push(entry);
    }
    for (const c of push.conversations ?? []) this.conversations.push(c);
    for (const room of push.missed ?? []) this.wishes.log(room)?.missed();
    for (const ticks of push.ticks ?? []) this.receipts.push(ticks);
    for (const own of push.reacted ?? []) this.wishes.log(own.room)?.reacted(own);
    for (const piece of push.append ?? []) this.wishes.log(piece.room)?.piece(piece);
    for (const room of push.expelled ?? []) this.wishes.again(room);
    for (const cast of push.cast ?? []) this.emit("cast", cast);
    this.lobbies.push(push);
  }

  #self(self: wire.Self | undefined): void {
    if (!self) return;
    this.claims.see(self.claims);
    const ver = this.#shown.me?.presence?.ver;
    if (ver && self.presence?.ver && compare(self.presence.ver, ver) < 0) return;
    this.#shown.me = self;
    this.toldAt = Date.now();
    this.emit("self", self);
  }

  /** Answers a ping: with an ack if one is due, as any frame will do. */
  pong(conn: Conn): wire.Command {
    const ack = conn === this.session.conn && this.#outbox?.owed();
    return ack ? { ack } : {};
  }
  lost(): void {
    this.typists.endAll();
    this.view.lose(Date.now());
  }
  doubt({ message }: MusterError): void {
    this.claims.lose();
    this.device.refused(message);
  }
  mend(reason: string): boolean {
    const field = /^connect\.(\w+)/.exec(reason)?.[1];
    if (field === "outbox" && this.#outbox) this.#outbox.forget();
    else if (!this.device.mend(field)) return false;
    this.error(new MusterError({ name: "SPOILED", message: `discarded invalid saved data: ${reason}` }));
    return true;
  }
  replaced(): "now" | "later" {
    return this.device.replaced();
  }
  ended(): void {
    this.#unlisten.abort();
    this.#outbox?.stop();
    this.sending.end();
    this.receipts.end();
    this.conversations.end();
    this.device.tab.release();
  }
  say(connection: Connection): void {
    this.emit("state", connection);
  }
  error(error: unknown): void {
    this.emit("error", asError(error));
  }
}
