import { compare } from "./frame.js";
import type * as wire from "./wire.js";

/** A user's presence as this session can see it. `state` is `unknown` until the server has replied. */
export interface Presence extends wire.Presence {
  /** Whether the presence may be outdated. `as_of_at` is when it was last confirmed. */
  stale: boolean;
}

/** The relationship with another user. If only `user` is set, the relationship has ended. */
export type Contact = wire.ContactRow;

/** The `detail` of the `enter`, `update` and `leave` events. */
export interface PresenceChange {
  user: string;
  presence: Presence;
  previous: Presence;
}

interface Row {
  presence: Presence;
  ver?: number[] | undefined;
  seen: number; // the value of #tick at the last update
  contact?: boolean; // watched as a contact, not by ID
}

/** All or part of a reply about several users. */
type Part = Pick<wire.QueryReply, "presences" | "pending" | "done">;

const STATES: wire.State[] = ["online", "away", "dnd", "offline", "invisible", "unknown"];
const visible = (p: wire.Presence) => p.state === "online" || p.state === "away" || p.state === "dnd";
const unknown = (user: string): Presence => Object.freeze({ user, state: "unknown", stale: false });

/** The presence of the watched users, with one frozen Presence per user. */
export class View {
  #users = new Map<string, Row>();
  #emit: (event: "enter" | "update" | "leave", detail: PresenceChange) => void;
  #tick = 0;
  /** Whether the server adds and removes the user's contacts automatically. */
  follows = false;

  constructor(emit: (event: "enter" | "update" | "leave", detail: PresenceChange) => void) {
    this.#emit = emit;
  }
  /** A counter to pass to {@link View#snapshot}, which treats later changes as newer than its reply. */
  get mark(): number {
    return this.#tick;
  }
  ids(): string[] {
    return [...this.#users.keys()];
  }
  has(user: string): boolean {
    return this.#users.has(user);
  }
  /** Returns the users who are watched explicitly rather than as contacts. */
  named(): string[] {
    return this.ids().filter((user) => !this.#users.get(user)?.contact);
  }
  #row(user: string): Row | undefined {
    if (this.follows && !this.has(user)) this.#users.set(user, { presence: unknown(user), seen: 0, contact: true });
    return this.#users.get(user);
  }
  /** Removes a user whom the server no longer watches, unless the application watches them by ID. */
  #removeContact(user: string): void {
    const row = this.#users.get(user);
    if (!row?.contact) return;
    const previous = row.presence;
    this.#users.delete(user);
    this.#emit(visible(previous) ? "leave" : "update", { user, presence: unknown(user), previous });
  }
  /** Returns a watched user's presence, or undefined if the user is not watched. */
  get(user: string): Presence | undefined {
    return this.#users.get(user)?.presence;
  }
  add(user: string): void {
    const row = this.#users.get(user);
    if (row) row.contact = false;
    else this.#users.set(user, { presence: unknown(user), seen: 0 });
  }
  /** Stops watching a user. A possible contact stays until the server confirms the removal. */
  remove(user: string): void {
    const row = this.#users.get(user);
    if (row && this.follows && row.presence.state !== "unknown") row.contact = true;
    else this.#users.delete(user);
  }

  /** Applies pushed presence, and drops outdated versions. */
  push(presences: wire.Presence[]): void {
    for (const p of presences) {
      if (this.follows && p.state === "unknown" && !p.stale) {
        this.#removeContact(p.user);
        continue;
      }
      const row = this.#row(p.user);
      if (!row) continue;
      if (p.stale && p.state === "unknown") {
        // The node can no longer confirm the presence that it sent earlier.
        if (row.presence.state !== "unknown") this.#put(row, { ...row.presence, stale: true, as_of_at: p.as_of_at });
        continue;
      }
      const order = p.ver ? compare(p.ver, row.ver) : 1;
      const { state, ver, stale } = row.presence; // no `ver` means offline, inferred from a snapshot
      if (order > 0 || state === "unknown" || (order === 0 && (!ver || !!p.stale !== stale))) this.#put(row, p);
    }
  }

  /**
   * Applies one part of the reply to a query for `asked`, which was sent at `mark`. After the last part (`done`), users
   * that no part mentioned are offline. With `whole`, unmentioned contacts are removed.
   */
  snapshot(asked: string[], part: Part, mark: number, whole = false): void {
    for (const p of part.presences ?? []) {
      if (this.follows && p.state === "unknown") {
        this.#removeContact(p.user);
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
    if (whole) for (const [user, row] of [...this.#users]) if (row.seen <= mark) this.#removeContact(user);
  }

  /** Marks all known presence as stale after the connection is lost. */
  lose(now: number): void {
    for (const row of this.#users.values()) {
      const p = row.presence;
      if (!p.stale && p.state !== "unknown") this.#put(row, { ...p, stale: true, as_of_at: now });
    }
  }

  /** @internal Forgets all presence, because it was another user's view. Users who are watched by ID stay watched. */
  clear(): void {
    for (const [user, row] of [...this.#users]) {
      row.ver = undefined;
      if (row.contact) this.#removeContact(user);
      else this.#put(row, unknown(user));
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
