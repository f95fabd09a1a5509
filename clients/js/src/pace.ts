import { Overload } from "./overload.js";
import type * as wire from "./wire.js";

interface Waiting {
  /** Returns whether it has sent anything. */
  send(round: number): boolean;
  /** Whether the command may go while the client backs off. */
  urgent?: (() => boolean) | undefined;
}

/**
 * @internal Sends at the server's rate, which is 20 commands a second and 50 at once unless it is configured otherwise,
 * and holds commands back while the server is overloaded.
 */
export class Pace {
  #each = 55; // ms
  #burst = 40; // the rest is for what cannot wait
  #full = 0; // when so many may go at once again
  #pause = { from: 0, ms: 0 };
  #slipped = 0; // when the last one went that could not wait
  #overload = new Overload();
  #queue: Waiting[] = [];
  #many: Waiting[] = []; // take turns with those
  #turn = false;
  #timer?: ReturnType<typeof setTimeout>;

  /** Sends a command now or later, in order. One of many does not hold up the others. */
  run(command: Waiting, many?: boolean): void {
    (many ? this.#many : this.#queue).push(command);
    this.go();
  }
  /** Runs those whose time has come. */
  go(): void {
    clearTimeout(this.#timer);
    while (this.#queue.length || this.#many.length) {
      const held = this.#overload.delay();
      const urgent = held > 0 ? this.#queue.findIndex((command) => command.urgent?.()) : -1;
      const wait = Math.max(this.#wait(), urgent < 0 ? held : 0);
      if (wait > 0) {
        this.#timer = setTimeout(() => this.go(), wait);
        return;
      }
      this.#turn = !this.#turn;
      const [first, second] = this.#turn ? [this.#queue, this.#many] : [this.#many, this.#queue];
      const next = urgent < 0 ? (first.shift() ?? second.shift()) : this.#queue.splice(urgent, 1)[0];
      if (!next?.send(this.#overload.round)) continue;
      this.#full += this.#each;
      if (!next.urgent?.()) this.#overload.sent();
    }
  }
  /** Takes the answer to a command that was sent in `round`. A backoff does not end with a burst. */
  record(round: number, scope: string, error?: wire.Reply["error"]): void {
    if (this.#overload.record(round, scope, error)) this.pause(0);
  }
  /** Whether one that cannot wait may go now. One a second may, ahead of the others. */
  slip(): boolean {
    if (this.#wait() > 0 && Math.abs(Date.now() - this.#slipped) < 1_000) return false;
    this.#slipped = Date.now();
    this.#full += this.#each;
    return true;
  }
  /** How long it is until the next one may go. */
  #wait(): number {
    const now = Date.now();
    const most = this.#burst * this.#each;
    this.#full = Math.min(Math.max(this.#full, now), now + most); // the clock may have jumped
    const { from, ms } = this.#pause;
    return Math.max(this.#full + this.#each - now - most, now < from ? 0 : from + ms - now);
  }
  /** The server takes nothing for a time, and few at once then. */
  pause(ms: number): void {
    this.#pause = { from: Date.now(), ms };
    this.#full = Math.max(this.#full, Date.now() + this.#burst * this.#each);
  }
  /** The server takes less than that. */
  slower(): void {
    this.#each = Math.min(this.#each * 2, 1_000);
    this.#burst = Math.max(Math.floor(this.#burst / 2), 1);
  }
}
