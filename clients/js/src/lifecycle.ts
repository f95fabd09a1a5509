import type { Session } from "./session.js";
import type { Write } from "./writes.js";

const FINISH_MS = 5_000; // iOS suspends an app after about that long
const CHECK_MS = 100;

/** @internal */
export interface LifecycleHost {
  readonly session: Session;
  readonly hidden: boolean;
  readonly writes: { readonly list: readonly Write[] };
}

/**
 * @internal
 * Keeps a client in the background disconnected, except while it has work to finish. It runs no timer in between.
 */
export class Lifecycle {
  #host: LifecycleHost;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #deadline = 0; // for the work in progress; 0 if there is none
  #unfinished = new WeakSet<Write>(); // these wait for the foreground, or for a later write
  #owesAway = false; // the server counts a write as input, so the device is no longer away
  enabled = false;

  constructor(host: LifecycleHost) {
    this.#host = host;
  }

  /** Call it when the visibility or the connection's state has changed. */
  check(): void {
    const { session, hidden, writes } = this.#host;
    clearTimeout(this.#timer);
    if (!this.enabled || !hidden || !session.begun) {
      this.#deadline = 0;
      return session.wake();
    }
    if (session.suspended) return;
    this.#deadline ||= Date.now() + FINISH_MS;
    this.#owesAway ||= writes.list.length > 0;
    // The caller may be in the middle of a change, so decide later.
    this.#timer = setTimeout(() => {
      const isLate = Date.now() >= this.#deadline;
      if (isLate || !writes.list.length) this.#reportAway();
      if (isLate || (!writes.list.length && !session.busy)) this.#suspend();
      else this.check();
    }, CHECK_MS);
  }
  /** This is a call, which keeps the session busy, because the server can drop a command that a close follows. */
  #reportAway(): void {
    const { conn } = this.#host.session;
    if (!this.#owesAway || !conn) return;
    this.#owesAway = false;
    conn.call("activity", { away: true }).catch(() => {});
  }
  #suspend(): void {
    this.#deadline = 0;
    this.#unfinished = new WeakSet(this.#host.writes.list);
    this.#host.session.suspend();
  }
  /** Connects if the queue has a new write. */
  queueChanged(): void {
    const { session, hidden, writes } = this.#host;
    this.#owesAway = hidden;
    if (session.suspended && writes.list.some((write) => !this.#unfinished.has(write))) session.wake();
  }
}
