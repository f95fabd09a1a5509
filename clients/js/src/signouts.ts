import type { Identity } from "./identity.js";
import type { Store } from "./storage.js";
import { newId } from "./tab.js";

const KEY = "signouts";
const KEPT = 20; // lines

const appLine = (id: string, app: string) => `${id}0\t${app}`; // no user ID contains a tab

/**
 * @internal
 * Passes sign-outs between the clients that share a storage. Each note is a line with a random ID of 32 characters, the
 * digit 1 if the server has ended the session or else 0, and the user's ID. A note without a user applies to everyone.
 *
 * The line before a note has its ID and its app, in a form that older releases take for another user's note. A note
 * without an app applies to all apps.
 */
export class SignOuts {
  #store: Store;
  #seen = "";

  constructor(store: Store) {
    this.#store = store;
  }

  #read(): string {
    return this.#store.getItem(KEY) ?? "";
  }
  /** Ignores the notes that exist now. */
  skip(): void {
    this.#seen = this.#read();
  }
  add({ app, user }: Identity, revoked: boolean): void {
    const id = newId();
    const lines = [...(app ? [appLine(id, app)] : []), id + +revoked + user, ...this.#read().split("\n")];
    this.#store.setItem(KEY, lines.slice(0, KEPT).join("\n"));
    this.skip();
  }
  /** Returns whether a new note signs a user out. A connected client learns of a revocation from the server instead. */
  take({ app, user }: Identity, connected: boolean): boolean {
    const lines = this.#read().split("\n");
    const found = lines.some((note, i) => {
      if (this.#seen.includes(note) || (connected && note[32] === "1")) return false;
      const id = note.slice(0, 32);
      const isOtherApp = lines[i - 1]?.startsWith(id) && lines[i - 1] !== appLine(id, app);
      return !isOtherApp && [user, ""].includes(note.slice(33));
    });
    if ((app && user) || found) this.skip(); // otherwise a note may still turn out to apply
    return found;
  }
}
