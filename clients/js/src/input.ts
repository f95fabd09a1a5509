import type { Conn } from "./conn.js";
import type * as wire from "./wire.js";

const ACTIVITY_MS = 30_000;

/** @internal Tracks the user's last input and the page's visibility, and reports both to the server. */
export class Input {
  #conn: () => Conn | null;
  #hidden: () => boolean;
  #at = Date.now();
  /** Set by `away`, until the next input. */
  isAway = false;
  #reportedAt = 0; // the time of the last input that was reported to the server

  constructor(conn: () => Conn | null, hidden: () => boolean) {
    this.#conn = conn;
    this.#hidden = hidden;
  }

  /**
   * Records user input without reporting it. The server sees the command that it causes, but a reconnect needs its
   * time.
   */
  note(): void {
    this.#at = Date.now();
    this.isAway = false;
  }
  /** The time since the last input, in milliseconds. */
  get idleMs(): number {
    return Math.max(0, Date.now() - this.#at);
  }
  /** Records input that causes no command, and reports it at most once every 30 s. */
  activity(): void {
    this.note();
    const conn = this.#conn();
    // The difference is negative if the clock was set back.
    if (conn && Math.abs(this.#at - this.#reportedAt) >= ACTIVITY_MS) this.#report(conn);
  }
  #report(conn: Conn): void {
    this.#reportedAt = this.#at;
    conn.send({ activity: {} });
  }
  away(): void {
    this.#reportedAt = 0;
    this.isAway = true;
  }
  /** Reports the page's visibility if it has changed. */
  visibility(): void {
    const conn = this.#conn();
    if (!conn || conn.inactive === this.#hidden()) return;
    conn.inactive = this.#hidden();
    conn.send({ client_state: { inactive: this.#hidden() } });
  }

  /** Returns the activity fields of `connect`. */
  declare(conn: Conn): Pick<wire.Connect, "idle_ms" | "away" | "inactive"> {
    conn.inactive = this.#hidden();
    conn.inputAt = this.#at;
    return {
      idle_ms: this.idleMs,
      away: this.isAway || undefined,
      inactive: conn.inactive || undefined,
    };
  }
  /** Records that the server has accepted the fields from `declare`. */
  declared(conn: Conn): void {
    this.#reportedAt = conn.inputAt;
  }
  /** Reports the changes since `connect` was sent. */
  catchUp(conn: Conn): void {
    this.visibility();
    if (this.#at > conn.inputAt) this.#report(conn);
  }
}
