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
    // The caller may be in the middle of a change, so decide later.
    this.#timer = setTimeout(() => {
      const isIdle = !writes.list.length && !session.busy;
      if (isIdle || Date.now() >= this.#deadline) this.#suspend();
      else this.check();
    }, CHECK_MS);
  }
  #suspend(): void {
    this.#deadline = 0;
    this.#unfinished = new WeakSet(this.#host.writes.list);
    this.#host.session.suspend();
  }
  /** Connects if the queue has a new write. */
  queueChanged(): void {
    const { session, writes } = this.#host;
    if (session.suspended && writes.list.some((write) => !this.#unfinished.has(write))) session.wake();
  }
}
