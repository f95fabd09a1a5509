import type { Conn } from "./conn.js";
import type * as wire from "./wire.js";

const ACTIVITY_MS = 30_000;

/** @internal Whether the user is there: the last input, whether the page is seen, and what the server knows of both. */
export class Input {
  #conn: () => Conn | null;
  #hidden: () => boolean;
  #at = Date.now();
  /** Set by `away`, until the next input. */
  isAway = false;
  #toldAt = 0; // the last input that the server knows

  constructor(conn: () => Conn | null, hidden: () => boolean) {
    this.#conn = conn;
    this.#hidden = hidden;
  }

  /** Notes what the user did. Of a command the server knows; a reconnect has to say how long ago it was. */
  note(): void {
    this.#at = Date.now();
    this.isAway = false;
  }
  /** The time since the last input, in milliseconds. */
  get idleMs(): number {
    return Math.max(0, Date.now() - this.#at);
  }
  /** Notes input that is no command, and tells of it at most once in 30 s. */
  activity(): void {
    this.note();
    const conn = this.#conn();
    if (conn && Math.abs(this.#at - this.#toldAt) >= ACTIVITY_MS) this.#tell(conn); // the clock may have been set back
  }
  #tell(conn: Conn): void {
    this.#toldAt = this.#at;
    conn.send({ activity: {} });
  }
  away(): void {
    this.#toldAt = 0;
    this.isAway = true;
  }
  /** The page may have been hidden or shown. */
  visibility(): void {
    const conn = this.#conn();
    if (!conn || conn.inactive === this.#hidden()) return;
    conn.inactive = this.#hidden();
    conn.send({ client_state: { inactive: this.#hidden() } });
  }

  /** What connect says of it. */
  declare(conn: Conn): Pick<wire.Connect, "idle_ms" | "away" | "inactive"> {
    conn.inactive = this.#hidden();
    conn.inputAt = this.#at;
    return {
      idle_ms: this.idleMs,
      away: this.isAway || undefined,
      inactive: conn.inactive || undefined,
    };
  }
  /** The server has taken that connect. */
  declared(conn: Conn): void {
    this.#toldAt = conn.inputAt;
  }
  /** Tells what has changed since that connect was sent. */
  catchUp(conn: Conn): void {
    this.visibility();
    if (this.#at > conn.inputAt) this.#tell(conn);
  }
}
