import type { Session } from "./session.js";
import type { Store } from "./storage.js";

const KEY = "uploads";

type Note = [key: string, id: string, expiresAt: number];

/**
 * @internal
 * Keeps the IDs of recent uploads across a reload. The server counts each reservation toward the user's quota for
 * hours, so the next page should use it instead of making another.
 */
export class UploadNotes {
  #store: Store;
  #session: Session;

  constructor(store: Store, session: Session) {
    this.#store = store;
    this.#session = session;
  }

  get(key: string): string | undefined {
    return this.#read().find(([other]) => other === key)?.[1];
  }
  /** Saves an ID until a time on the server's clock. */
  set(key: string, id: string, expiresAt: number): void {
    this.#replace(key, [[key, id, expiresAt]]);
  }
  delete(key: string): void {
    this.#replace(key, []);
  }
  clear(): void {
    this.#store.removeItem(KEY);
  }

  #read(): Note[] {
    try {
      const notes: Note[] = JSON.parse(this.#store.getItem(KEY) ?? "[]");
      return notes.filter(([, , expiresAt]) => expiresAt > this.#session.serverTime());
    } catch {
      return []; // something else has overwritten the item
    }
  }
  #replace(key: string, added: Note[]): void {
    const notes = [...this.#read().filter(([other]) => other !== key), ...added];
    if (notes.length) this.#store.setItem(KEY, JSON.stringify(notes));
    else this.clear();
  }
}
