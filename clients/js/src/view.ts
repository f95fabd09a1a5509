import { compare } from "./frame.js";
import type * as wire from "./wire.js";

/** One user as this session may see it. `state` is `unknown` until the cluster has answered. */
export interface Presence extends wire.Presence {
  /** The view cannot be confirmed; as_of_at tells when it was last known to be true. */
  stale: boolean;
}

/** The relation to one user; with user alone there is none any more. */
export type Contact = wire.ContactRow;

/** Of the events `enter`, `update` and `leave`. */
export interface PresenceChange {
  user: string;
  presence: Presence;
  previous: Presence;
}

interface Row {
  presence: Presence;
  ver?: number[] | undefined;
  seen: number; // the tick of the last news
  contact?: boolean; // not asked for by name
}

/** An answer about several users, or a part of one. */
type Part = Pick<wire.QueryReply, "presences" | "pending" | "done">;

const STATES: wire.State[] = ["online", "away", "dnd", "offline", "invisible", "unknown"];
const visible = (p: wire.Presence) => p.state === "online" || p.state === "away" || p.state === "dnd";
const unknown = (user: string): Presence => Object.freeze({ user, state: "unknown", stale: false });

/** What is known of the watched users. It holds one frozen Presence per user. */
export class View {
  #users = new Map<string, Row>();
  #emit: (event: "enter" | "update" | "leave", detail: PresenceChange) => void;
  #tick = 0;
  /** Contacts come and go by themselves: the server says who is watched, and who no longer. */
  follows = false;

  constructor(emit: (event: "enter" | "update" | "leave", detail: PresenceChange) => void) {
    this.#emit = emit;
  }
  /** A mark that {@link View#snapshot} compares with: what changes later is newer. */
  get mark(): number {
    return this.#tick;
  }
  ids(): string[] {
    return [...this.#users.keys()];
  }
  has(user: string): boolean {
    return this.#users.has(user);
  }
  /** Those who were asked for by name. */
  named(): string[] {
    return this.ids().filter((user) => !this.#users.get(user)?.contact);
  }
  #row(user: string): Row | undefined {
    if (this.follows && !this.has(user)) this.#users.set(user, { presence: unknown(user), seen: 0, contact: true });
    return this.#users.get(user);
  }
  /** The server watches a user no longer, unless it is wanted by name again. */
  #gone(user: string): void {
    const row = this.#users.get(user);
    if (!row?.contact) return;
    const previous = row.presence;
    this.#users.delete(user);
    this.#emit(visible(previous) ? "leave" : "update", { user, presence: unknown(user), previous });
  }
  /** undefined when the user is not watched */
  get(user: string): Presence | undefined {
    return this.#users.get(user)?.presence;
  }
  add(user: string): void {
    const row = this.#users.get(user);
    if (row) row.contact = false;
    else this.#users.set(user, { presence: unknown(user), seen: 0 });
  }
  /** Who may be a contact stays until the server has said. */
  remove(user: string): void {
    const row = this.#users.get(user);
    if (row && this.follows && row.presence.state !== "unknown") row.contact = true;
    else this.#users.delete(user);
  }

  /** Applies pushed views; one that is not newer than what is known is dropped. */
  push(presences: wire.Presence[]): void {
    for (const p of presences) {
      if (this.follows && p.state === "unknown" && !p.stale) {
        this.#gone(p.user);
        continue;
      }
      const row = this.#row(p.user);
      if (!row) continue;
      if (p.stale && p.state === "unknown") {
        // The node cannot vouch for what it told before.
        if (row.presence.state !== "unknown") this.#put(row, { ...row.presence, stale: true, as_of_at: p.as_of_at });
        continue;
      }
      const order = p.ver ? compare(p.ver, row.ver) : 1;
      const { state, ver, stale } = row.presence; // without ver it is offline because a snapshot left it out
      if (order > 0 || state === "unknown" || (order === 0 && (!ver || !!p.stale !== stale))) this.#put(row, p);
    }
  }

  /**
   * Applies one part of the answer to a question about the ids asked, put at mark.
   * When the last part (done) has come, ids that none named are offline; with whole, contacts that none named are none
   * any more.
   */
  snapshot(asked: string[], part: Part, mark: number, whole = false): void {
    for (const p of part.presences ?? []) {
      if (this.follows && p.state === "unknown") {
        this.#gone(p.user);
        continue;
      }
      const row = this.#row(p.user);
      if (!row) continue;
      row.seen = ++this.#tick;
      if (row.presence.state === "unknown" || compare(p.ver, row.ver) >= 0) this.#put(row, p);
    }
    for (const user of part.pending ?? []) {
      const row = this.#row(user);
      if (!row) continue;
      row.seen = ++this.#tick;
      if (row.presence.state !== "unknown") this.#put(row, { ...row.presence, stale: true });
    }
    if (!part.done) return;
    for (const user of asked) {
      const row = this.#users.get(user);
      if (row && row.seen <= mark) this.#put(row, { user, state: "offline" });
    }
    if (whole) for (const [user, row] of [...this.#users]) if (row.seen <= mark) this.#gone(user);
  }

  /** The connection is gone: nothing known can be confirmed. */
  lose(now: number): void {
    for (const row of this.#users.values()) {
      const p = row.presence;
      if (!p.stale && p.state !== "unknown") this.#put(row, { ...p, stale: true, as_of_at: now });
    }
  }

  #put(row: Row, p: wire.Presence): void {
    const previous = row.presence;
    const presence: Presence = Object.freeze({
      ...p,
      state: STATES.includes(p.state) ? p.state : "unknown",
      stale: !!p.stale,
    });
    row.seen = ++this.#tick;
    if (p.ver) row.ver = p.ver;
    if (JSON.stringify(previous) === JSON.stringify(presence)) return;
    row.presence = presence;
    const left = presence.state === "offline" ? "leave" : "update";
    const event = visible(presence) === visible(previous) ? "update" : visible(presence) ? "enter" : left;
    this.#emit(event, { user: p.user, presence, previous });
  }
}
