import type { Muster } from "../index.js";
import { ComposerStore } from "./composer.js";
import type { Place } from "./store.js";

/**
 * The composers of one client. Their texts are kept in `sessionStorage`, like the client's unsent messages by default.
 * They belong to one user, and are deleted when that user signs out or is replaced.
 */
class Drafts {
  #muster: Muster;
  #composers = new Map<string, ComposerStore>();
  #user = "";
  #saved: Record<string, unknown> = {};

  constructor(muster: Muster) {
    this.#muster = muster;
    muster.addEventListener("state", () => this.#followUser());
    this.#followUser();
  }
  composer(place: Place, thread: number | undefined): ComposerStore {
    const key = JSON.stringify([place, thread]);
    const known = this.#composers.get(key);
    if (known) return known;
    const composer: ComposerStore = new ComposerStore(this.#muster, place, thread, () => this.#save(key, composer));
    this.#composers.set(key, composer);
    if (this.#saved[key]) composer.reset(this.#saved[key]);
    return composer;
  }

  #followUser(): void {
    const { connection, me, user } = this.#muster;
    const signedOut = connection.state === "closed" && !me;
    const next = signedOut ? "" : connection.state === "connected" ? user : this.#user;
    if (next === this.#user) return;
    const previous = this.#user;
    if (previous) this.#withStorage((storage, key) => storage.removeItem(key));
    this.#user = next;
    this.#saved = Object(this.#withStorage((storage, key) => JSON.parse(storage.getItem(key) ?? "{}")));
    for (const [key, composer] of this.#composers) {
      if (previous || (this.#saved[key] && !composer.get().text)) composer.reset(this.#saved[key]);
      else this.#save(key, composer); // what was typed before the user was known
    }
  }
  #save(key: string, { saved }: ComposerStore): void {
    if (!saved.text && !this.#saved[key]) return;
    this.#saved[key] = saved.text ? saved : undefined;
    this.#withStorage((storage, key) => storage.setItem(key, JSON.stringify(this.#saved)));
  }
  #withStorage(use: (storage: Storage, key: string) => unknown): unknown {
    try {
      return this.#user ? use(sessionStorage, `muster.drafts.${this.#user}`) : undefined;
    } catch {
      return undefined; // the storage is missing, full or forbidden, so drafts stay in memory
    }
  }
}

const draftsByClient = new WeakMap<Muster, Drafts>();

/** Returns the composer of a room, or of the thread at an offset. The same arguments return the same composer. */
export function composerStore(muster: Muster, place: Place, thread?: number): ComposerStore {
  const drafts = draftsByClient.get(muster) ?? new Drafts(muster);
  draftsByClient.set(muster, drafts);
  return drafts.composer(place, thread);
}
