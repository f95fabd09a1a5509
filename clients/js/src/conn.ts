import { MusterError } from "./error.js";
import { decode, encode, fault } from "./frame.js";
import type { Pace } from "./pace.js";
import { LAST_WINS, SKIPS_BACKOFF } from "./rules.js";
import type * as wire from "./wire.js";

/** The subset of the WebSocket API that the client uses. */
export interface Socket {
  readonly readyState: number;
  onopen: ((event: never) => void) | null;
  onmessage: ((event: never) => void) | null;
  onclose: ((event: never) => void) | null;
  onerror: ((event: never) => void) | null;
  send(data: string): void;
  close(code?: number, reason?: string): void;
}

/** The name of a protocol command. */
export type Method = Exclude<keyof wire.Command, "id" | "cancel" | "epoch">;
export type Params<M extends Method> = NonNullable<wire.Command[M]>;
export type Answer<M extends Method> = NonNullable<wire.Reply[M]>;

/** @internal What the server said before it closed. */
export type Parting = Partial<wire.DisconnectPush>;

/** @internal Who is told of what happens on a {@link Conn}. */
export interface Listener {
  open(conn: Conn): void;
  push(conn: Conn, push: wire.Push): void;
  /** The answer to a ping. */
  pong(conn: Conn): wire.Command;
  /** An error that is no answer. */
  stray(error: MusterError): void;
  lost(conn: Conn, code: number, reason: string): void;
}

/** @internal */
export interface CallOptions {
  /** The command is one of many, such as entering 100 rooms, and must not hold up what the user is waiting for. */
  background?: boolean;
  /** Asked whenever the rate limiter releases the command. If it returns false, the command is dropped. */
  wanted?: () => boolean;
  /** Asked while the client backs off. If it returns true, the command is sent all the same. */
  urgent?: () => boolean;
  /** Fields to send beside `id`. */
  envelope?: { epoch?: string | undefined; cancel?: boolean | undefined };
}

interface Call extends CallOptions {
  method: Method;
  text: string;
  subject: string;
  scope: string; // the room, or else the method: what a BUSY may be limited to
  round?: number | undefined; // of the Overload, when the command was sent, unless it is exempt
  sent?: boolean; // and not refused for the rate
  resolve(reply: object): void;
  reject(error: MusterError): void;
  onPart: ((part: never) => void) | undefined;
  timer?: ReturnType<typeof setTimeout>;
}

/** @internal How long an answer may take. */
export const ANSWER_MS = 10_000;
/** @internal Close codes that follow what the server, or a proxy before it, cannot read. */
export const UNREADABLE = [1007, 1009, 4001, 4002];
/** @internal The close code for more commands than the server takes. */
export const TOO_FAST = 4008;
const BAD_REQUEST = 107;
const RATE_LIMITED = 111;
// answers that pushes build on: onPart has them at once, a promise only after the rest of their frame
const WHOLE: Method[] = ["room.enter", "lobby.list"];
const PING_MS = 1_000; // how late a ping may be
const ALIVE_MS = 2_000; // for any answer, once the server is doubted

/** What a command sets, so that the last one about it counts; "": nothing. */
function subjectOf(method: Method, params: object | undefined): string {
  const { user, room, id } = (params ?? {}) as Record<string, unknown>;
  return LAST_WINS.includes(method) ? `${method.split(".")[0]} ${user ?? room ?? id}` : "";
}

/** @internal Of a command that was held back for the rate when its socket went: it is for the next one. */
export class HeldBack extends MusterError {}

/** @internal One socket: commands and their replies, and the watchdog. */
export class Conn {
  #ws: Socket;
  #on: Listener;
  #pace: Pace;
  #calls = new Map<number, Call>();
  #id = 0;
  #pings = 0; // the longest time between two, once welcome
  #heard = 0; // when the last frame came
  #spoke = 0; // when the last one went
  #dog?: ReturnType<typeof setTimeout>; // until the next one
  #doubted = false;
  asked = new Set<string>(); // users the server was asked to watch
  unasked = new Set<string>(); // those it is to forget
  // rooms the server was asked to let us in: the params of room.enter, by id
  entered = new Map<string, wire.RoomEnter | undefined>();
  inactive = false;
  inputAt = 0; // the last input that the server was told on connect
  followed = false; // a newer socket of this client has asked for the session
  openedAt = 0; // when the connect reply came
  parting: Parting | null = null;
  /** The best explanation of why the socket failed: the error reply to `connect`, or the network error. */
  cause = "";
  /** The protocol revision of the server. It is 0 for servers that predate the field. */
  revision = 0;
  /** The token has been denied a subscription on this socket, so a new token may restore it. */
  restricted = false;

  constructor(ws: Socket, pace: Pace, on: Listener) {
    this.#ws = ws;
    this.#pace = pace;
    this.#on = on;
    ws.onopen = () => {
      this.#hear();
      on.open(this);
    };
    ws.onmessage = (e: MessageEvent) => this.#frame(e.data);
    ws.onclose = (e: CloseEvent) => this.end(e.code, e.reason);
    // a close follows. Never unset: an error that nobody takes ends a program with the package ws
    ws.onerror = (e?: ErrorEvent) => {
      this.cause ||= e?.message || e?.error?.code || "";
    };
    this.#hear();
  }

  /** From now on the server is doubted when a ping is missing. */
  expectPings(ms: number): void {
    this.#pings = ms || 20_000;
    this.#hear();
  }
  /**
   * Starts the wait for the next frame. As a frame starts it, browsers keep to the time in hidden tabs, too;
   * timers that timers start run there once a minute.
   */
  #hear(): void {
    this.#heard = Date.now();
    this.#doubted = false;
    this.#wait(this.#pings ? this.#pings + PING_MS : ANSWER_MS, () => this.#doubt());
  }
  #wait(ms: number, then: () => void): void {
    clearTimeout(this.#dog);
    this.#dog = setTimeout(then, ms);
  }
  /** Something may have happened to the connection: if nothing comes for 2 s it is lost. */
  check(): void {
    const opening = this.#ws.readyState === 0;
    if (opening || this.#pings) this.#doubt(); // in between, the server may take its time
  }
  #doubt(): void {
    if (this.#doubted) return;
    this.#doubted = true;
    const silent = () => this.end(4012, "the server stopped responding");
    // little or none after sleep, or with a late timer
    const left = this.#pings + ANSWER_MS - (Date.now() - this.#heard);
    if (left <= 0) return silent();
    this.#wait(Math.min(left, ALIVE_MS), silent);
    if (this.#pings) this.call("ping", {}).catch(() => {});
  }
  forget(user: string): void {
    if (this.asked.delete(user)) this.unasked.add(user);
  }
  send(command: wire.Command): void {
    const text = encode(command);
    const why = fault(text, Object.keys(command).join());
    if (why) this.#on.stray(why);
    else this.#write(text);
  }
  /** Sends what is of the moment, unless the rate has no room for it. */
  offer(command: wire.Command): void {
    if (this.#pace.slip()) this.send(command);
  }
  #write(text: string): void {
    this.#spoke = Date.now();
    if (this.#ws.readyState === 1) this.#ws.send(text);
  }

  /**
   * Sends a command. With onPart the answer may come in parts, each given to it, the
   * last one marked done; otherwise the promise has the one reply.
   */
  call<M extends Method>(
    method: M,
    params: Params<M>,
    onPart?: (part: Answer<M>) => void,
    options?: CallOptions,
  ): Promise<Answer<M>> {
    const id = ++this.#id;
    const text = encode({ id, [method]: params, ...options?.envelope });
    const why = fault(text, method);
    if (why) return Promise.reject(why);
    const subject = subjectOf(method, params);
    return new Promise((resolve, reject) => {
      // Commands about one subject wait in one lane, so that they stay in order.
      const earlier = subject && [...this.#calls.values()].find((call) => !call.sent && call.subject === subject);
      const background = (earlier || options)?.background;
      const scope = (params as { room?: string } | undefined)?.room ?? method;
      const call = { ...options, background, method, text, subject, scope, resolve, reject, onPart } as Call;
      this.#calls.set(id, call);
      if (method === "connect") this.#ask(id); // for which the server waits 5 s
      else this.#queue(id, call);
    });
  }
  #queue(id: number, { background, method, urgent }: Call): void {
    const exempt = SKIPS_BACKOFF.includes(method);
    const send = (round: number) => this.#ask(id, exempt ? undefined : round);
    this.#pace.run({ send, urgent: exempt ? () => true : urgent }, background);
  }
  /** Sends the waiting commands that have become urgent. */
  flush(): void {
    this.#pace.go();
  }
  /** Says a command again after a time, and behind it the later ones about its subject: they may have overtaken it. */
  #repeat(first: number, subject: string, ms: number): void {
    this.#pace.pause(ms);
    for (const [old, call] of [...this.#calls]) {
      if (old < first || call.subject !== subject) continue;
      const id = ++this.#id; // an answer to the old one counts for nothing
      this.#settle(old, () => this.#calls.set(id, { ...call, text: encode({ ...JSON.parse(call.text), id }) }));
      this.#queue(id, call);
    }
  }
  #ask(id: number, round?: number): boolean {
    const call = this.#calls.get(id);
    if (!call || call.wanted?.() === false) {
      this.#calls.delete(id);
      return false;
    }
    const late = new MusterError({ name: "TIMEOUT", message: `${call.method} timed out`, retryable: true });
    call.timer = setTimeout(() => this.#settle(id, (c) => c.reject(late)), ANSWER_MS);
    call.sent = true;
    call.round = round;
    this.#write(call.text);
    return true;
  }

  /** Another socket follows: gives back the commands that wait for their turn, or all. */
  handOver(all = false): void {
    const held = new HeldBack({ name: "DISCONNECTED", message: "the connection was lost", retryable: true });
    for (const [id, { sent }] of [...this.#calls]) if (all || !sent) this.#settle(id, (c) => c.reject(held));
  }

  /** Closes the socket and reports code at once, without waiting for the peer. */
  end(code: number, reason = ""): void {
    this.handOver(code === TOO_FAST);
    this.discard(undefined, UNREADABLE.includes(code) ? `connection closed with code ${code} ${reason}` : "");
    this.#on.lost(this, code, reason);
  }

  /**
   * Closes the socket and reports nothing. Browsers refuse to say 1001 for a page; it
   * is what they send themselves when the page goes.
   */
  discard(code?: number, unreadable = ""): void {
    clearTimeout(this.#dog);
    const ws = this.#ws;
    ws.onopen = ws.onmessage = ws.onclose = null;
    try {
      ws.close(code);
    } catch (error) {
      if (code !== 1001) throw error;
    }
    const [name, message] = unreadable
      ? ["UNREADABLE", unreadable]
      : ["DISCONNECTED", "the connection was lost"];
    for (const id of [...this.#calls.keys()]) {
      this.#settle(id, (c) => c.reject(new MusterError({ name, message, retryable: true })));
    }
  }

  #settle(id: number, how: (call: Call) => void): void {
    const call = this.#calls.get(id);
    if (!call) return;
    clearTimeout(call.timer);
    this.#calls.delete(id);
    how(call);
  }

  #frame(data: unknown): void {
    this.#hear();
    for (const m of decode(data)) {
      try {
        this.#message(m);
      } catch (error) {
        this.#on.stray(
          new MusterError({
            name: "BAD_MESSAGE",
            message: `invalid message from the server: ${(error as Error).message}`,
          }),
        );
      }
    }
    // frames come and no ping does: it waits behind them, and the server for its answer
    if (this.#pings && Date.now() - this.#spoke >= this.#pings + PING_MS) this.send(this.#on.pong(this));
    this.#pace.go(); // in hidden tabs timers are late
  }
  #message(m: wire.Reply): void {
    if (m.id) this.#answer(m.id, m);
    else if (m.push) this.#on.push(this, m.push);
    else if (m.error) this.#on.stray(new MusterError(m.error));
    else if (!Object.keys(m).length) this.send(this.#on.pong(this));
  }

  #answer(id: number, m: wire.Reply): void {
    const call = this.#calls.get(id);
    if (!call) return;
    const { error } = m;
    if (call.round && error?.code !== RATE_LIMITED) this.#pace.record(call.round, call.scope, error);
    if (error?.code === RATE_LIMITED && this.openedAt) { // it was not looked at
      call.sent = false;
      const ms = error.retry_after_ms ?? 1_000;
      if (call.subject) return this.#repeat(id, call.subject, ms);
      clearTimeout(call.timer);
      call.timer = setTimeout(() => this.#queue(id, call), ms);
      return;
    }
    if (error && call.method === "connect") this.cause = error.message; // the close that follows has only a name
    if (error?.code === BAD_REQUEST && call.method === "connect") { // the close that follows would say to come back
      this.#settle(id, (c) => c.reject(new MusterError(error)));
      this.parting = { code: error.code, reason: error.message ?? "", reconnect: false };
      return this.end(error.code);
    }
    if (error) return this.#settle(id, (c) => c.reject(new MusterError(error)));
    const body: object & { done?: boolean } = m[call.method] ?? {};
    call.onPart?.(body as never);
    if (!call.onPart || body.done || WHOLE.includes(call.method)) this.#settle(id, (c) => c.resolve(body));
  }
}
