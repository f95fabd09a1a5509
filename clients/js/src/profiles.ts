import type { Conn } from "./conn.js";
import { MusterError, asError } from "./error.js";
import { portions } from "./frame.js";
import { backoff } from "./retry.js";
import type { Session } from "./session.js";
import type * as wire from "./wire.js";

const PERMISSION_DENIED = 103;
const BAD_REQUEST = 107;
const MAX_WATCHED = 5_000; // the server's limit for a session
const BATCH = { ids: 200, bytes: 30_000 }; // for each of the command's two lists

const firstBatch = (users: string[]) => portions(users.slice(0, BATCH.ids), BATCH)[0] ?? [];

/** Receives a user's profile, or undefined when the client has discarded it. */
export type ProfileListener = (profile: wire.Profile | undefined) => void;

/** @internal */
export interface ProfileHost {
  readonly session: Session;
  profileChanged(profile: wire.Profile): void;
  /** The result of {@link ProfileCache#peek} has changed. `listed` is set if a sync of the list was the cause. */
  nameChanged(user: string, listed: boolean): void;
  error(error: unknown): void;
}

/** The state of the watches on one connection. They end with it. */
interface Watches {
  conn: Conn;
  /** The users whom the server may be watching. */
  watched: Set<string>;
  /** The users whom the server watches because the conversation list names them. */
  listed: Set<string>;
  /** The users to request. */
  due: Set<string>;
  busy: boolean;
  /** Whether a `watch` command may request the users who are due. */
  shares: boolean;
}

/**
 * @internal
 * The profiles that the application has asked for. The server watches all cached users, so the cache has the server's
 * size limit and evicts the least recently used. One request is in flight at a time. The profiles that come with a sync
 * or from the device are kept apart until the application asks for them.
 */
export class ProfileCache {
  #host: ProfileHost;
  #cache = new Map<string, wire.Profile | undefined>(); // least recently used first
  #supplied = new Map<string, wire.Profile>();
  #listeners = new Map<string, Set<{ notify: ProfileListener }>>();
  #watches: Watches | undefined; // unset while the token does not allow `profiles`

  constructor(host: ProfileHost) {
    this.#host = host;
  }

  /** Returns a cached profile, and requests it if the user is new. */
  get(user: string | undefined): wire.Profile | undefined {
    if (!user) return undefined;
    const profile = this.peek(user);
    const known = this.#cache.delete(user);
    if (!known && this.#cache.size >= MAX_WATCHED) this.#evictOne();
    this.#cache.set(user, profile);
    if (!known) this.#requestUnlisted([user]);
    return profile;
  }
  /** Returns a profile if the client has it. */
  peek(user: string): wire.Profile | undefined {
    return this.#cache.get(user) ?? this.#supplied.get(user);
  }
  /** The profiles that the client has. Of two for the same user, the later one counts. */
  get all(): wire.Profile[] {
    return [...this.#supplied.values(), ...this.#cache.values()].filter((profile) => !!profile);
  }
  #requestUnlisted(users: Iterable<string>): void {
    const watches = this.#watches;
    for (const user of users) {
      const isWatched = watches?.listed.has(user) && this.peek(user);
      if (!isWatched) watches?.due.add(user);
    }
    this.#schedule();
  }
  /** Takes profiles that the application may not have asked for. With `listed`, the server is watching them. */
  supply(profiles: wire.Profile[], listed = false): void {
    for (const profile of profiles) {
      if (listed) this.#watches?.listed.add(profile.user);
      if (listed) this.#watches?.due.delete(profile.user);
      this.#set(profile.user, profile, listed);
      this.#supplied.set(profile.user, Object.freeze(profile));
    }
  }
  /** Takes the profiles that were saved on the device, unless newer ones have arrived. */
  restore(profiles: wire.Profile[]): void {
    for (const profile of profiles) {
      if (this.peek(profile.user)) continue;
      this.#set(profile.user, profile, true);
      this.#supplied.set(profile.user, Object.freeze(profile));
    }
  }
  /** Sets whom the server watches for the list, and forgets the supplied profiles of all but them and `authors`. */
  setListed(users: string[], authors: string[]): void {
    const [watches, listed] = [this.#watches, new Set(users)];
    const needed = new Set([...users, ...authors]);
    for (const user of this.#supplied.keys()) if (!needed.has(user)) this.#supplied.delete(user);
    if (!watches) return;
    const dropped = [...watches.listed].filter((user) => !listed.has(user) && !watches.watched.has(user));
    watches.listed = listed;
    this.#requestUnlisted(dropped.filter((user) => this.#cache.has(user)));
  }
  #evictOne(): void {
    for (const user of this.#cache.keys()) {
      if (this.#listeners.has(user)) continue;
      this.#cache.delete(user);
      this.#watches?.due.delete(user);
      return;
    }
  }
  /** Reports a user's profile and its changes, and keeps it in the cache until the returned function is called. */
  watch(user: string, notify: ProfileListener): () => void {
    const listener = { notify };
    const listeners = this.#listeners.get(user) ?? new Set();
    this.#listeners.set(user, listeners.add(listener));
    const profile = this.get(user);
    if (profile) notify(profile);
    return () => void (listeners.delete(listener) && !listeners.size && this.#listeners.delete(user));
  }
  #set(user: string, profile: wire.Profile | undefined, listed = false): void {
    const before = this.peek(user);
    if (JSON.stringify(before) === JSON.stringify(profile)) return;
    if (profile && this.#supplied.has(user)) this.#supplied.set(user, Object.freeze(profile));
    if (profile) this.#host.nameChanged(user, listed || !before);
    if (!this.#cache.has(user)) return;
    this.#cache.set(user, profile && Object.freeze(profile));
    for (const { notify } of [...(this.#listeners.get(user) ?? [])]) {
      try {
        notify(profile);
      } catch (error) {
        this.#host.error(error);
      }
    }
    if (profile) this.#host.profileChanged(profile);
  }

  /** Requests all cached users on a new connection, except those whom its sync of the list will probably watch. */
  connected(conn: Conn, listed: string[] = []): void {
    this.#watches = { conn, watched: new Set(), listed: new Set(listed), due: new Set(), busy: false, shares: true };
    this.#requestUnlisted(this.#cache.keys());
  }
  refreshed(conn: Conn, allowed: boolean): void {
    if (!allowed) this.discard();
    else if (!this.#watches) this.connected(conn);
  }
  /** Discards the profiles. Their users are requested again on the next connection. */
  discard(): void {
    this.#watches = undefined;
    this.#supplied.clear();
    for (const user of [...this.#cache.keys()]) this.#set(user, undefined);
  }
  /** Forgets the users who have no listener. */
  prune(): void {
    for (const user of this.#cache.keys()) if (!this.#listeners.has(user)) this.#cache.delete(user);
  }
  push(profiles: wire.Profile[]): void {
    const watches = this.#watches;
    // Profiles have no version. A reply is applied in a microtask, so this keeps the order within a frame.
    queueMicrotask(() => {
      if (watches === this.#watches) for (const profile of profiles) this.#set(profile.user, profile);
    });
  }

  /**
   * Lets a `watch` command request the profiles that are due, which then arrive as a push. If it fails, the cache
   * requests them itself. After a final rejection, which may concern either part, `send` runs again without them.
   */
  shareRequest(send: (profiles?: string[]) => Promise<unknown>): Promise<unknown> {
    const watches = this.#watches;
    const isFull = this.#cache.size >= MAX_WATCHED; // only `profiles` can end the watches of evicted users
    if (!watches?.shares || !watches.due.size || isFull || !this.#isCurrent(watches)) return send();
    const users = firstBatch([...watches.due]);
    for (const user of users) {
      watches.due.delete(user);
      watches.watched.add(user);
    }
    this.#host.session.pace.takeExtra();
    return send(users).catch((error: MusterError) => {
      for (const user of users) if (this.#cache.has(user)) watches.due.add(user);
      this.#schedule();
      if (error.retryable || watches.conn !== this.#host.session.conn) throw error;
      watches.shares = false;
      return send();
    });
  }

  #schedule(): void {
    const watches = this.#watches;
    if (!watches || watches.busy) return;
    watches.busy = true;
    queueMicrotask(() => void this.#requestDue(watches));
  }
  #isCurrent(watches: Watches): boolean {
    return watches === this.#watches && watches.conn === this.#host.session.conn;
  }
  async #requestDue(watches: Watches): Promise<void> {
    const { due, watched } = watches;
    if (watches.shares) await Promise.resolve(); // so that a `watch` of the same turn goes first
    while (due.size && this.#isCurrent(watches)) {
      const unwatch = firstBatch([...watched].filter((user) => !this.#cache.has(user)));
      const users = firstBatch([...due]);
      for (const user of unwatch) watched.delete(user);
      for (const user of users) due.delete(user);
      await this.#request(watches, users, unwatch);
    }
    watches.busy = false;
  }
  /** Requests and watches some users, and retries until there is a final result. */
  async #request(watches: Watches, users: string[], unwatch: string[]): Promise<void> {
    const apply = ({ profiles = [] }: wire.ProfilesReply) => {
      const found = new Map(profiles.map((profile) => [profile.user, profile]));
      for (const user of users) if (this.#isCurrent(watches)) this.#set(user, found.get(user) ?? { user });
    };
    const params = { users, watch: true, unwatch: unwatch.length ? unwatch : undefined };
    for (let n = 0; this.#isCurrent(watches); n++) {
      try {
        await watches.conn.call("profiles", params, undefined, { background: true }).then(apply);
        for (const user of users) watches.watched.add(user);
        return;
      } catch (thrown) {
        const error = asError(thrown);
        if (!this.#isCurrent(watches)) return;
        if (!error.retryable) return this.#rejected(watches, users, unwatch, error);
        await new Promise((resolve) => setTimeout(resolve, backoff(n, error.retryAfterMs)));
      }
    }
  }
  async #rejected(watches: Watches, users: string[], unwatch: string[], error: MusterError): Promise<void> {
    if (error.code === BAD_REQUEST && users.length > 1) { // bisect to isolate the invalid ID
      if (unwatch.length) await this.#request(watches, [], unwatch);
      await this.#request(watches, users.slice(0, users.length >> 1), []);
      return this.#request(watches, users.slice(users.length >> 1), []);
    }
    for (const user of unwatch) watches.watched.add(user);
    if (error.code === PERMISSION_DENIED) this.#watches = undefined;
    const message = `cannot load the profile of ${users[0]}: ${error.message}`;
    this.#host.error(error.code === BAD_REQUEST ? new MusterError({ ...error, message }) : error);
  }
}
