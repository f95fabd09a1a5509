import { asError, fault } from "./error.js";
import { fileKey, parseFileKey } from "./identitystore.js";
import { localIdTime } from "./localid.js";
import type { BlobStore } from "./storage.js";

const ORPHAN_MS = 7 * 86_400_000; // a younger file may belong to the queue of another tab

/** @internal Keeps the files of unsent messages in the cache's store, by local ID. Operations run one at a time. */
export class SavedFiles {
  #store: BlobStore | undefined;
  #prefix: string;
  #report: ((error: unknown) => void) | undefined; // only the first error is reported
  #tasks: Promise<unknown> = Promise.resolve();

  constructor(store: BlobStore | undefined, prefix: string, report: (error: unknown) => void) {
    this.#store = store;
    this.#prefix = prefix;
    this.#report = report;
  }

  save(id: string, app: string, data: Blob): void {
    void this.#enqueue((store) => store.set(this.#prefix + fileKey(id, app), data));
  }
  load(id: string, app: string): Promise<Blob | undefined> {
    return this.#enqueue(async (store) => {
      const own = await store.get(this.#prefix + fileKey(id, app));
      return own ?? (await store.get(this.#prefix + fileKey(id, ""))) ?? undefined;
    });
  }
  remove(id: string): void {
    this.#removeIf((file) => file.id === id);
  }
  /** Removes an app's files that are not in use, or if the app is unknown, those of all apps. */
  clear(app: string, inUse: (id: string) => boolean): void {
    this.#removeIf((file) => (!app || file.app === app) && !inUse(file.id));
  }
  /** Removes the old files whose queue is gone, such as that of a closed tab, unless they are another app's. */
  removeOrphans(app: string, inUse: (id: string) => boolean): void {
    const isOrphan = (id: string) => !inUse(id) && Date.now() - localIdTime(id) >= ORPHAN_MS;
    this.#removeIf((file) => (!file.app || file.app === app) && isOrphan(file.id));
  }

  #removeIf(matches: (file: { id: string; app: string }) => boolean): void {
    void this.#enqueue(async (store) => {
      for (const key of await store.keys()) {
        const file = parseFileKey(key.slice(this.#prefix.length));
        if (key.startsWith(this.#prefix) && file.id && matches(file)) await store.remove(key);
      }
    });
  }
  #enqueue<T>(task: (store: BlobStore) => Promise<T>): Promise<T | undefined> {
    const store = this.#store;
    const result = this.#tasks
      .then(() => store && task(store))
      .catch((error) => {
        this.#report?.(fault("CACHE_FAILED", `the cache cannot keep files: ${asError(error)?.message}`));
        this.#report = undefined;
        return undefined;
      });
    this.#tasks = result;
    return result;
  }
}
