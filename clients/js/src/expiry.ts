import type { Conversations } from "./conversations.js";
import type { Copy } from "./copy.js";
import type { Logs } from "./logs.js";
import { unref } from "./retry.js";
import type { SavedWindows } from "./savedwindows.js";
import type { Session } from "./session.js";
import type { MessageWindow } from "./window.js";

const MAX_WAIT_MS = 86_400_000; // a timer can't wait for months

/** @internal By room, its `keep_ms` and the offset at which that was known to apply. */
export type Retention = Record<string, [keepMs: number, offset: number]>;

/** @internal */
export interface ExpiryHost {
  readonly session: Session;
  readonly logs: Logs;
  readonly saved: SavedWindows;
  readonly conversations: Conversations;
  show(window: MessageWindow): void;
  savedChanged(): void;
}

/**
 * @internal
 * Applies what changes with time alone, also without a connection: messages expire, and mutes end. It has one timer,
 * which does not run in the background.
 */
export class Expiry {
  #host: ExpiryHost;
  #fetches: boolean;
  #limits = new Map<string, Retention[string]>();
  #asked = new Set<string>();
  #muteEndsAt = Infinity;
  #dueAt = Infinity; // of the timer
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isChecking = false;

  /** @param fetches Whether messages stay on the device, so that a room's limit is worth a request. */
  constructor(host: ExpiryHost, fetches: boolean) {
    this.#host = host;
    this.#fetches = fetches;
  }

  /** Returns the limits of the rooms that the client has something of. */
  save(): Retention | undefined {
    const { conversations, logs, saved } = this.#host;
    const held = [...this.#limits].filter(([room]) => conversations.get(room) || logs.get(room) || saved.has(room));
    const limited = held.filter(([, [keepMs]]) => keepMs < Number.MAX_SAFE_INTEGER);
    return limited.length ? Object.fromEntries(limited) : undefined;
  }
  restore(retention: Retention = {}): void {
    for (const [room, limit] of Object.entries(retention)) if (Array.isArray(limit)) this.#learn(room, ...limit);
  }
  clear(): void {
    this.#limits.clear();
    this.#asked = new Set();
  }
  /** Fetches the limit of a room that has been entered, once. Later changes are entries of its log. */
  entered(room: string): void {
    const { conn } = this.#host.session;
    const asked = this.#asked;
    if (!this.#fetches || !conn || asked.has(room) || !this.#host.logs.windowOf(room)) return;
    asked.add(room);
    conn.call("room.get", { room }, undefined, { background: true }).then(
      ({ settings, head = 0 }) => {
        if (asked !== this.#asked) return;
        this.#limits.set(room, [settings?.keep_ms || Number.MAX_SAFE_INTEGER, head]);
        this.#host.savedChanged();
        this.checkSoon();
      },
      ({ retryable }) => retryable && asked.delete(room),
    );
  }
  #learn(room: string, keepMs: number, offset: number): void {
    if (offset > (this.#limits.get(room)?.[1] ?? -1)) this.#limits.set(room, [keepMs, offset]);
  }

  /** Call it when messages, conversations, the connection or the visibility have changed. */
  checkSoon(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    queueMicrotask(() => {
      this.#isChecking = false;
      this.check();
    });
  }
  check(): void {
    const { session, logs, conversations } = this.#host;
    const now = session.serverTime();
    for (const { id, copy } of logs.entered) {
      for (const { changed, offset } of copy?.entries ?? []) {
        if (changed?.settings?.keep_ms) this.#learn(id, changed.settings.keep_ms, offset);
      }
    }
    let next = Infinity;
    for (const [room, [keepMs]] of this.#limits) next = Math.min(next, this.#dropUntil(room, now - keepMs) + keepMs);
    if (this.#muteEndsAt <= now) conversations.overlayChanged();
    this.#muteEndsAt = Infinity;
    for (const until of conversations.view.muteEnds)
      if (until > now) this.#muteEndsAt = Math.min(this.#muteEndsAt, until);
    this.#setTimer(session.begun && !session.suspended ? Math.min(next, this.#muteEndsAt) : Infinity, now);
  }
  /** Drops a room's messages up to a time, and returns the time of the oldest one that is left. */
  #dropUntil(room: string, time: number): number {
    const { logs, saved, conversations } = this.#host;
    const windows = logs.windowsOf(room);
    const drop = (copy: Copy | undefined) => !!copy?.dropUntil(time);
    for (const window of windows) {
      const hasStandIn = window.standIn?.some(({ at }) => at <= time);
      if (hasStandIn) window.standIn = window.standIn?.filter(({ at }) => at > time);
      if (drop(window.copy) || hasStandIn) this.#host.show(window);
    }
    if (drop(saved.get(room))) this.#host.savedChanged();
    if ((conversations.get(room)?.last?.at ?? Infinity) <= time) conversations.dropLast(room);
    const oldest = [saved.get(room), ...windows.map(({ copy }) => copy)].map((copy) => copy?.entries[0]);
    return Math.min(...[...oldest, conversations.get(room)?.last].map((entry) => entry?.at ?? Infinity));
  }
  #setTimer(dueAt: number, now: number): void {
    if (dueAt === Infinity && this.#dueAt === Infinity) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    if (dueAt < Infinity) this.#timer = unref(setTimeout(() => this.check(), Math.min(dueAt - now + 1, MAX_WAIT_MS)));
  }
}
