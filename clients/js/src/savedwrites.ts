import type { SafeStore } from "./storage.js";
import type * as wire from "./wire.js";
import type { WriteData } from "./writes.js";

const LEGACY_KEY = "unsent"; // older releases saved only messages, in one list for all users

/** @internal Tells the author of a write that another tab has finished it. */
export interface Note {
  key: WriteData["key"];
  /** The ID that the write was sent with. */
  id: string | undefined;
  /** `applied` is set only for an empty reply. To get any other reply, the author sends the write again. */
  outcome?: "applied" | "cancelled" | undefined;
}

/** @internal */
export interface Saved {
  writes: WriteData[];
  notes: Note[];
}

const keyOf = (user: string) => `writes.${user}`;

function parse<T>(text: string | null): T | undefined {
  try {
    return JSON.parse(text ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}
const listOf = <T>(value: T[] | undefined): T[] => (Array.isArray(value) ? value.filter(Boolean) : []);

/** @internal The format of the write queues in storage. Invalid data counts as an empty queue. */
export class SavedWrites {
  #store: SafeStore;
  #text: string | null = null;
  #parsed: Saved = { writes: [], notes: [] };

  constructor(store: SafeStore) {
    this.#store = store;
  }

  /** Returns a user's queue. The result is the same object while the storage is unchanged; don't modify it. */
  read(user: string): Saved {
    const text = this.#store.getItem(keyOf(user));
    if (text !== this.#text) {
      const saved = parse<Saved>(text);
      const writes = listOf(saved?.writes).filter((w) => w.key && typeof w.method === "string" && w.params);
      [this.#text, this.#parsed] = [text, { writes, notes: listOf(saved?.notes) }];
    }
    return this.#parsed;
  }
  /** Replaces a user's queue, and returns whether the storage has accepted it. */
  write(user: string, saved: Saved): boolean {
    if (saved.writes.length || saved.notes.length) return this.#store.keep(keyOf(user), JSON.stringify(saved));
    this.#store.removeItem(keyOf(user));
    return true;
  }

  /** Removes and returns the messages that an earlier release has saved for a user. */
  takeLegacy(user: string, device: string): WriteData[] {
    type Unsent = { user: string; device: string; tried: boolean; at: number; send: wire.Send };
    const all = listOf(parse<Unsent[]>(this.#store.getItem(LEGACY_KEY)));
    const others = all.filter((unsent) => unsent.user !== user);
    if (others.length === all.length) return [];
    if (others.length) this.#store.keep(LEGACY_KEY, JSON.stringify(others));
    else this.#store.removeItem(LEGACY_KEY);
    return all
      .filter((unsent) => unsent.user === user && unsent.send?.client_id)
      .map(({ send, at, ...unsent }) => {
        const tried = unsent.tried || unsent.device !== device; // its tab may still be sending it
        return { key: send.client_id, method: "send", params: send, at, tried };
      });
  }
}
