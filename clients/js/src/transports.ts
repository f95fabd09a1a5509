import { ANSWER_MS, type Socket } from "./conn.js";
import { Stream, beside } from "./stream.js";

/** How the client connects: over a WebSocket, or with server-sent events and POST requests. */
export type Transport = "websocket" | "sse";

const PROBE_MS = { min: 10_000, max: 300_000 };

/** React Native's fetch answers when the body has ended. */
const streams = (): boolean => typeof Response === "function" && "body" in Response.prototype;

/**
 * @internal Chooses the transport. An attempt begins with the one that has worked last, and goes on with the other if
 * the server says nothing by it.
 */
export class Transports {
  #auto: boolean;
  #first: Transport;
  #other = false; // the attempt has come to it
  #probes = 0; // since a WebSocket has worked
  #stop = () => {};

  constructor(wanted: Transport | "auto") {
    this.#auto = wanted === "auto";
    this.#first = wanted === "sse" ? wanted : "websocket";
  }
  /** That of the next socket. */
  get next(): Transport {
    if (!this.#other) return this.#first;
    return this.#first === "sse" ? "websocket" : "sse";
  }
  /** Opens a socket of server-sent events, given the URL of the WebSocket. */
  openStream(url: string, token: () => string): Socket {
    return new Stream(beside(url, "sse"), token);
  }
  /** A socket has not come to a session. Returns whether the attempt goes on at once. */
  failed(answered: boolean): boolean {
    this.#other = this.#auto && !answered && !this.#other && streams();
    return this.#other;
  }
  /** The session is there. From a stream it goes `back` when a WebSocket opens again. */
  worked(transport: Transport, open: () => Promise<Socket>, back: () => void): void {
    this.drop();
    this.#first = transport;
    if (transport === "websocket") this.#probes = 0;
    else if (this.#auto) this.#probeLater(open, back);
  }
  drop(): void {
    this.#other = false;
    this.#stop();
  }

  #probeLater(open: () => Promise<Socket>, back: () => void): void {
    let probe: Socket | undefined;
    let stopped = false;
    const over = (opened: boolean) => {
      if (stopped) return;
      this.#stop();
      this.#probes++;
      if (!opened) return this.#probeLater(open, back);
      this.#first = "websocket";
      back();
    };
    const begin = (socket: Socket) => {
      probe = Object.assign(socket, { onopen: () => over(true), onclose: () => over(false), onerror() {} });
      if (stopped) probe.close();
      else timer = setTimeout(() => over(false), ANSWER_MS);
    };
    const wait = (Math.min(PROBE_MS.max, PROBE_MS.min * 2 ** this.#probes) * (1 + Math.random())) / 2;
    let timer = setTimeout(() => open().then(begin, () => over(false)), wait);
    this.#stop = () => {
      stopped = true;
      clearTimeout(timer);
      probe?.close();
    };
  }
}
