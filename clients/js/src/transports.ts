import { ANSWER_MS, type Socket } from "./conn.js";
import { Stream, beside } from "./stream.js";

/** How the client connects: over a WebSocket, or with server-sent events and POST requests. */
export type Transport = "websocket" | "sse";

const PROBE_MS = { min: 10_000, max: 300_000 };

/** Returns whether fetch can stream a response. React Native's resolves only after the whole body has arrived. */
const streams = (): boolean => typeof Response === "function" && "body" in Response.prototype;

/**
 * @internal Chooses the transport. Each connection attempt starts with the transport that last worked, and tries the
 * other if the server does not respond.
 */
export class Transports {
  #auto: boolean;
  #first: Transport;
  #fellBack = false; // this attempt has fallen back to the other transport
  #probes = 0; // probes since a WebSocket last worked
  #stop = () => {};

  constructor(wanted: Transport | "auto") {
    this.#auto = wanted === "auto";
    this.#first = wanted === "sse" ? wanted : "websocket";
  }
  /** The transport for the next socket. */
  get next(): Transport {
    if (!this.#fellBack) return this.#first;
    return this.#first === "sse" ? "websocket" : "sse";
  }
  /** Opens a socket of server-sent events, given the URL of the WebSocket. */
  openStream(url: string, token: () => string): Socket {
    return new Stream(beside(url, "sse"), token);
  }
  /** Records that a socket failed to connect. Returns whether to try the other transport immediately. */
  failed(answered: boolean): boolean {
    this.#fellBack = this.#auto && !answered && !this.#fellBack && streams();
    return this.#fellBack;
  }
  /**
   * Records a successful connection. On server-sent events, it keeps probing WebSockets and calls `back` if one opens.
   */
  worked(transport: Transport, open: () => Promise<Socket>, back: () => void): void {
    this.drop();
    this.#first = transport;
    if (transport === "websocket") this.#probes = 0;
    else if (this.#auto) this.#probeLater(open, back);
  }
  drop(): void {
    this.#fellBack = false;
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
