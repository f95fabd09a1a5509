// Implements "Late replies" in docs/internals/writing-an-sdk.md.

const MIN_PATIENCE_MS = 750;
const MAX_PATIENCE_MS = 5_000;
const HALF_LIFE_MS = 60_000;
const AFTER_MOVE_MS = 10_000;
const QUICK_SPARES = 3; // each later spare gets twice as long to open as the one before
const BEAT_SLACK_MS = 500; // how late a beat may be
// The clients of a dead node all miss their beats at once, and would keep abandoning their slow handshakes. Their
// first spare gets this long to open, which soon gives up on a frozen proxy, and each later one twice as long.
const CROWD_OPEN_MS = 3_000;
/** @internal The speed of the thinnest line that the client allows for. */
export const BYTES_PER_MS = 4;

const since = (time: number) => Math.abs(Date.now() - time); // the clock may have been set back

/** @internal What a client has learned about its network. It outlives the sockets. */
export class Patience {
  #learned = 0;
  #learnedAt = 0;
  #movedAt = 0;

  /** How long an answer may take before it is late. */
  get ms(): number {
    return Math.max(MIN_PATIENCE_MS, this.#learned / 2 ** (since(this.#learnedAt) / HALF_LIFE_MS));
  }
  recordRoundTrip(ms: number): void {
    this.#learned = Math.min(Math.max(this.ms, 2 * ms), MAX_PATIENCE_MS);
    this.#learnedAt = Date.now();
  }
  recordMove(): void {
    this.#movedAt = Date.now();
  }
  /**
   * Returns how long to wait for a probe that may be queued behind some bytes. If the last move was needless, its cause
   * is likely to recur, so the new socket gets time to deliver.
   */
  forProbe(bytesAhead: number): number {
    return Math.max(this.ms + bytesAhead / BYTES_PER_MS, AFTER_MOVE_MS - since(this.#movedAt));
  }
}

interface Watched {
  /** Returns the size of the commands that await replies, and of a frame that the server has announced. */
  bytesAhead(): number;
  /** Returns the longest time between beats, or 0 if the server sends none now. */
  beatMs(): number;
  ping(): Promise<unknown>;
  openSpare(): void;
}

/** @internal Tracks the silence of a socket that owes replies or beats. */
export class Stall {
  #patience: Patience;
  #socket: Watched;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #beatTimer: ReturnType<typeof setTimeout> | undefined;
  #probes = 0; // since the last command
  #spares = 0; // since the last data
  #probing = false; // nothing has arrived since the last probe
  #crowdMs = 0; // for the next spare to open; 0 until a beat is late

  constructor(patience: Patience, socket: Watched) {
    this.#patience = patience;
    this.#socket = socket;
  }
  /** Whether a probe is late, and nothing has arrived since. */
  get active(): boolean {
    return this.#spares > 0;
  }
  expectReply(): void {
    this.#probes = 0;
    this.#timer ??= setTimeout(() => this.#probe(), this.#patience.ms);
  }
  stop(): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#beatTimer);
    this.#spares = this.#crowdMs = 0;
    this.#probing = false;
  }
  /** Ends the silence. If replies or beats are still owed, a new one begins. */
  reset(owed: boolean): void {
    this.stop();
    const wait = this.#patience.ms * 2 ** Math.min(this.#probes, 2); // a node that is merely busy gets fewer probes
    this.#timer = owed ? setTimeout(() => this.#probe(), wait) : undefined;
    const beatMs = this.#socket.beatMs();
    if (beatMs) this.#beatTimer = setTimeout(() => this.#missBeat(), beatMs + BEAT_SLACK_MS);
  }

  #missBeat(): void {
    if (!this.#socket.beatMs()) return; // the client has gone into the background
    this.#crowdMs = CROWD_OPEN_MS;
    if (!this.#probing) this.#probe();
  }
  #probe(): void {
    clearTimeout(this.#timer);
    this.#probing = true;
    const sentAt = Date.now();
    this.#probes++;
    this.#timer = setTimeout(() => this.#openSpare(), this.#patience.forProbe(this.#socket.bytesAhead()));
    this.#socket.ping().then(() => this.#patience.recordRoundTrip(since(sentAt)), () => {});
  }
  #openSpare(): void {
    this.#spares++;
    const wait = 2 * this.#patience.ms * 2 ** Math.max(this.#spares - QUICK_SPARES, 0);
    this.#timer = setTimeout(() => this.#openSpare(), Math.max(wait, this.#crowdMs));
    this.#crowdMs *= 2;
    this.#socket.openSpare();
  }
}
