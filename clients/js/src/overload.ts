import { backoff } from "./retry.js";
import type * as wire from "./wire.js";

const BUSY = 128;
const MAX_LEVEL = 4; // for a jitter of up to 3.2 s
const PROBE_MS = 1_000; // how long an unanswered probe holds up the next one

/**
 * @internal
 * Makes the client back off as a whole: after a `BUSY`, commands wait for one deadline, and then go one at a time until
 * the server accepts one. See "Back off together" in docs/internals/writing-an-sdk.md.
 */
export class Overload {
  #probing = false;
  #level = 0;
  #jitter = 0;
  #until = 0; // by performance.now(), which does not jump
  #suspect = ""; // the scope whose BUSY began the last wait
  /** Counts the waits. A reply to a command from an earlier round reveals nothing new about the server's load. */
  round = 1;

  /** Returns how long commands must still wait. */
  delay(): number {
    return this.#probing ? this.#until - performance.now() : 0;
  }
  /** Notes that a command was sent, which is a probe if the client is backing off. */
  sent(): void {
    this.#until = performance.now() + PROBE_MS;
  }
  /** Records the reply to a command that was sent in `round`, and returns whether it ends the backoff. */
  record(round: number, scope: string, error?: wire.Reply["error"]): boolean {
    const probing = this.#probing;
    const current = round === this.round;
    if (error?.code !== BUSY) {
      if (!current) return false;
      this.#probing = false;
      if (this.#level) this.#level--;
      if (scope === this.#suspect) this.#suspect = "";
      return probing;
    }
    if (current && (probing || scope !== this.#suspect)) {
      this.round++;
      this.#probing = true;
      this.#suspect = scope;
      this.#jitter = backoff(this.#level);
      this.#until = 0;
      if (this.#level < MAX_LEVEL) this.#level++;
    }
    this.#until = Math.max(this.#until, performance.now() + (error.retry_after_ms ?? 0) + this.#jitter);
    return false;
  }
}
