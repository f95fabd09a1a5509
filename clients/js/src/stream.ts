import { ANSWER_MS, type Socket } from "./conn.js";
import { size } from "./frame.js";
import { backoff } from "./retry.js";
import { BYTES_PER_MS } from "./stall.js";
import type * as wire from "./wire.js";

const FRAME = { lines: 64, bytes: 65_536 };
const TRY_MS = 5_000; // the timeout of one POST; a retry may reach another node
const COPY_MS = 1_000; // how long the first POST may take before a copy is sent
const CLOSES: Record<number, number> = { 101: 4504, 109: 4013 }; // maps token errors to close codes

/** @internal Returns the URL of an HTTP endpoint on the same server as a WebSocket URL. */
export const beside = (url: string, name: string): string =>
  url.replace(/^ws/, "http").replace(/(\/v1\/ws|\/)?(\?.*)?$/, `/v1/${name}$2`);

/** @internal Implements a socket with server-sent events and POST requests. See docs/reference/sse.md. */
export class Stream implements Socket {
  readyState = 0;
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: string }) => void) | null = null;
  onclose: ((event: { code: number; reason: string }) => void) | null = null;
  onerror = null;
  #url: string;
  #token: () => string;
  #key = "";
  #owesNotice = false; // a client that asks for beats must announce that it closes the stream
  #lines: string[] = []; // commands that wait for the next POST
  #frames = 0;
  #posting: Promise<void> | null = null;
  #abort = new AbortController();

  constructor(url: string, token: () => string) {
    this.#url = url;
    this.#token = token;
    this.#listen().then(
      (reason) => this.#end(1006, reason),
      (error) => this.#end(1006, error?.cause?.message || error?.message),
    );
  }

  noteBeats(): void {
    this.#owesNotice = true;
  }
  send(line: string): void {
    this.#lines.push(line);
    this.#posting ??= this.#postAll();
  }
  /** Closes the stream after the pending commands, such as `bye`, have been sent, as a WebSocket does. */
  close(): void {
    const notifies = this.readyState === 1 && this.#owesNotice;
    this.readyState = 3;
    // Without the notice, many tabs that close together look like a failed proxy. A closing page cannot wait or retry.
    if (notifies) void this.#attemptPost("close", { "Muster-Stream": this.#key, "Muster-Frame": "1" });
    void Promise.resolve(this.#posting).then(() => this.#abort.abort());
  }
  #end(code: number, reason = ""): void {
    this.readyState = 3;
    this.#abort.abort();
    this.onclose?.({ code, reason });
  }

  /** Reads the stream until it ends. Resolves to the HTTP status if the response was not a stream of Muster. */
  async #listen(): Promise<string> {
    const headers = { Accept: "text/event-stream" };
    const response = await fetch(this.#url, { headers, cache: "no-store", signal: this.#abort.signal });
    if (!response.ok || !response.body) return `HTTP ${response.status}`;
    const [reader, decoder] = [response.body.getReader(), new TextDecoder()];
    let rest = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const events = (rest + decoder.decode(part.value, { stream: true })).split("\n\n");
      rest = events.pop() ?? "";
      for (const event of events) this.#onEvent(event);
      if (rest && this.readyState === 1) this.onmessage?.({ data: "" }); // a part of an event is a sign of life
    }
    return this.#key ? "" : `HTTP ${response.status}`;
  }
  #onEvent(event: string): void {
    const [, name, data = ""] = /^(?:event: (\w+)\n)?data: (.*)$/s.exec(event) ?? [];
    if (this.readyState === 3) return;
    if (name === "stream") {
      [this.#key, this.readyState] = [JSON.parse(data).key, 1];
      this.onopen?.();
    } else if (name === "close") {
      const { code, reason } = JSON.parse(data);
      this.#end(code, reason);
    } else if (!name && data) this.onmessage?.({ data });
  }

  /** Sends one POST at a time, which keeps the order. Commands that arrive meanwhile are batched into the next. */
  async #postAll(): Promise<void> {
    await Promise.resolve(); // also batch the commands of the current task
    while (this.#lines.length && !this.#abort.signal.aborted) await this.#post(this.#nextFrame());
    this.#posting = null;
  }
  #nextFrame(): string {
    let bytes = -1;
    const beyond = this.#lines.findIndex((line, i) => (bytes += size(line) + 1) > FRAME.bytes || i === FRAME.lines);
    return this.#lines.splice(0, beyond < 0 ? FRAME.lines : beyond).join("\n");
  }
  /** Posts a frame, and retries temporary errors. The server deduplicates frames by their number. */
  async #post(body: string): Promise<void> {
    const numbered = { "Muster-Stream": this.#key, "Muster-Frame": String(++this.#frames) };
    const until = Date.now() + ANSWER_MS;
    for (let n = 0; !this.#abort.signal.aborted; n++) {
      const error = this.#frames === 1
        ? await this.#attemptFirstPost(body, numbered)
        : await this.#attemptPost(body, numbered);
      if (!error) return;
      if (error.name === "EXPIRED") return; // the stream may still deliver the reason for the close
      const code = CLOSES[error.code ?? 0];
      if (code) {
        this.onmessage?.({ data: JSON.stringify({ push: { disconnect: { code, reason: error.message } } }) });
        return this.#end(code);
      }
      if (!error.retryable || Date.now() > until) return this.#end(1006, error.message);
      await new Promise((again) => setTimeout(again, backoff(Math.min(n, 2), error.retry_after_ms)));
    }
  }
  /** Sends a late `connect` twice, because it may have been routed to a dead node, and no probe covers it. */
  #attemptFirstPost(body: string, numbered: Record<string, string>): Promise<Partial<wire.Error> | undefined> {
    return new Promise((resolve) => {
      const attempt = () => this.#attemptPost(body, numbered).then(resolve);
      const timer = setTimeout(attempt, COPY_MS + size(body) / BYTES_PER_MS);
      void attempt().then(() => clearTimeout(timer));
    });
  }
  async #attemptPost(body: string, numbered: Record<string, string>): Promise<Partial<wire.Error> | undefined> {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), TRY_MS);
    try {
      const headers = { ...numbered, Authorization: `Bearer ${this.#token()}` };
      const keepalive = this.readyState === 3 && size(body) < 1_024; // lets `bye` outlive the page
      const response = await fetch(this.#url, { method: "POST", headers, body, keepalive, signal: late.signal });
      return response.status === 204 ? undefined : { retryable: response.status >= 500, ...(await response.json()) };
    } catch {
      return { retryable: true }; // a network error, or a proxy's response that is not JSON
    } finally {
      clearTimeout(timer);
    }
  }
}
