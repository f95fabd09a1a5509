import type { AppendRequest, BotLease, SendRequest } from "./api.js";
import { ApiError } from "./call.js";
import { type Caller, sleep } from "./caller.js";

/** The minimum time between two chunks. */
const chunkMs = 50;
const maxPreview = 256;
const lastAttempt = 5;
/** The pause after a RATE_LIMITED that names no delay. */
const limitedMs = 1000;

/**
 * The message with which a bot's handler answers. The first write, even an empty one, opens a streamed message, and the
 * handler's return ends it. If the handler neither writes nor sets `body`, the bot stays silent.
 */
export interface Answer {
  /**
   * Adds text to the answer, which can have up to 64 KiB. It does not wait for the network: chunks are batched and sent
   * in the background. It throws once the job's signal has aborted.
   */
  write(text: string): void;
  /** Stores `body` with the next chunk, so that readers see it and a stop keeps it. It opens the message. */
  checkpoint?(): void;
  /** All text that was written. */
  readonly text: string;
  /**
   * The message's JSON content, which defaults to `{}`. It is stored at the first write and again at the end. An object
   * gets the field `answers_to`, with the offsets of the job's messages.
   */
  body: unknown;
  /** Represents the message in conversation lists. It is cut to 256 characters, and stored together with `body`. */
  preview?: string;
  /** The offset of the message to reply to. It defaults to the questions' thread. Set it before writing. */
  replyTo?: number;
  /**
   * Asks for another call of a handler at this time, in Unix milliseconds, even if no message arrives. If the handler
   * throws, the next attempt waits until then.
   */
  wakeAt?: number;
}

/** @internal Sends an answer while its handler writes it. */
export class AnswerStream implements Answer {
  text = "";
  body: unknown;
  preview?: string;
  replyTo?: number;
  wakeAt?: number;

  #api: Caller;
  #lease: BotLease;
  #signal: AbortSignal;
  /** The public fields at the first write. */
  #opening?: SendRequest;
  #unsent = "";
  /** The body of a checkpoint that has yet to be sent. */
  #unsentBody: unknown;
  /** Set once the handler has returned or thrown. */
  #outcome?: "done" | "failed";
  #offset = 0;
  /** The number of bytes that are stored. */
  #length = 0;
  #changed = () => {};

  constructor(api: Caller, lease: BotLease, signal: AbortSignal) {
    this.#api = api;
    this.#lease = lease;
    this.#signal = signal;
    this.replyTo = lease.thread;
    signal.addEventListener("abort", () => this.#changed());
  }

  write = (text: string): void => {
    this.#signal.throwIfAborted();
    if (typeof text !== "string") throw new TypeError(`answer.write needs a string, but got ${typeof text}`);
    this.#opening ??= { ...this.#message(), open: true };
    this.text += text;
    this.#unsent += text;
    this.#changed();
  };

  checkpoint = (): void => {
    if (!this.#lease.checkpoints) return;
    if (this.#opening) this.#unsentBody = this.#withQuestions(this.body);
    this.write("");
  };

  /** Reports that the handler has returned or thrown. */
  end(outcome: "done" | "failed"): void {
    this.#outcome = outcome;
    this.#changed();
  }

  /**
   * Sends what the handler writes, and ends the lease when it ends. Rejects if the handler's signal aborts first. The
   * last request uses `worker` instead of that signal, which the request itself aborts.
   */
  async stream(worker: AbortSignal): Promise<void> {
    for (;;) {
      await this.#until(() => (this.#offset ? this.#sendable() !== "" || !!this.#unsentBody : !!this.#opening));
      if (this.#outcome) return this.#finish(worker);
      const started = Date.now();
      const checkpoint = this.#unsentBody ? { checkpoint: true, body: this.#unsentBody } : undefined;
      this.#unsentBody = undefined;
      await this.#sendChunk(this.#sendable(), this.#signal, checkpoint);
      await this.#until(() => false, Math.min(chunkMs, started + chunkMs - Date.now()));
    }
  }

  /**
   * Ends the lease with a failed answer if no attempt should follow the rejection of a write, or none will. Otherwise
   * readers could not tell the failure from silence. Returns whether it has ended the lease.
   */
  async giveUp(cause: unknown, signal: AbortSignal): Promise<boolean> {
    const name = cause instanceof ApiError ? cause.name : "";
    // Before the message is open, the limit can be that on a room's open streams, which passes.
    const hopeless = name === "BAD_REQUEST" || name === "TOO_LARGE" || (name === "LIMIT_EXCEEDED" && this.#offset > 0);
    if (!hopeless && (this.#offset || this.#lease.attempt !== lastAttempt)) return false;
    this.#opening = this.#emptyOpening();
    return this.#sendChunk("", signal, { end: true, outcome: "failed", done: { retry: !hopeless } }).then(
      () => true,
      () => false,
    );
  }

  /** Waits until a condition holds, the handler has ended, or a time has passed. Rejects if the signal aborts. */
  async #until(holds: () => boolean, ms?: number): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    await new Promise<void>((resolve) => {
      if (ms !== undefined) timer = setTimeout(resolve, Math.max(ms, 0));
      this.#changed = () => (this.#outcome || this.#signal.aborted || holds()) && resolve();
      this.#changed();
    });
    clearTimeout(timer);
    this.#changed = () => {};
    this.#signal.throwIfAborted();
  }

  /** Returns the unsent text without the first half of a surrogate pair. */
  #sendable(): string {
    return this.#unsent.replace(/[\ud800-\udbff]$/, "");
  }

  #message(): SendRequest {
    const preview = this.preview && [...this.preview].slice(0, maxPreview).join("");
    return { body: this.#withQuestions(this.body), preview, reply_to: this.replyTo, term: this.#lease.term };
  }

  #emptyOpening(): SendRequest {
    return { body: this.#withQuestions({}), reply_to: this.#lease.thread, term: this.#lease.term, open: true };
  }

  /** Returns a copy of a body, which names the lease's messages if it is an object. */
  #withQuestions(body: unknown): unknown {
    const copy = JSON.parse(JSON.stringify(body ?? {}));
    if (copy?.constructor === Object) copy.answers_to = (this.#lease.messages ?? []).map((m) => m.offset);
    return copy;
  }

  /** Repeats a write for as long as it is rate limited and the lease lasts. Slow mode can outlast a call's timeout. */
  async #outwait<T>(write: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await write();
      } catch (e) {
        if (!(e instanceof ApiError && e.name === "RATE_LIMITED")) throw e;
        await sleep(e.retryAfterMs || limitedMs, this.#signal);
      }
    }
  }

  /** Stores the rest of the answer and ends the lease, in one write. */
  async #finish(signal: AbortSignal): Promise<void> {
    const { room, term, attempt } = this.#lease;
    const [outcome, message] = [this.#outcome, this.#message()];
    const done = { retry: outcome === "failed", wake_at: this.wakeAt };
    const body = this.body === undefined ? undefined : message.body;
    if (done.retry && attempt === lastAttempt) this.#opening ??= this.#emptyOpening(); // see giveUp
    if (this.#opening) {
      await this.#sendChunk(this.#unsent, signal, { end: true, outcome, body, preview: message.preview, done });
    } else if (body !== undefined && !done.retry) {
      await this.#outwait(() => this.#api.send(room, { ...message, done }, { signal }));
    } else {
      await this.#api.withoutUserRights().endBotLease(room, { term, ...done }, { signal });
    }
  }

  /** Appends a prefix of the unsent text, and first opens the message if necessary. */
  async #sendChunk(chunk: string, signal: AbortSignal, fields?: AppendRequest): Promise<void> {
    const opening = this.#opening;
    if (!opening) return;
    const { room, term } = this.#lease;
    this.#unsent = this.#unsent.slice(chunk.length);
    this.#offset ||= (await this.#outwait(() => this.#api.send(room, opening, { signal }))).offset ?? 0;
    if (!chunk && !fields) return; // the lease keeps the stream open
    const text = chunk.replaceAll(/\p{Surrogate}/gu, "\ufffd"); // Muster accepts only valid Unicode
    const request = { ...fields, at: this.#length, text, term };
    this.#length = (await this.#outwait(() => this.#api.append(room, this.#offset, request, { signal }))).length ?? 0;
  }
}
