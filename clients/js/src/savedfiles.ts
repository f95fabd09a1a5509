import type { BlobStore } from "./cache.js";
import { asError, fault } from "./error.js";
import { localIdTime } from "./localid.js";

const ORPHAN_MS = 7 * 86_400_000; // a younger file may belong to the queue of another tab

/** @internal Keeps the files of unsent messages in the cache's store, by local ID. Operations run one at a time. */
export class SavedFiles {
  #store: BlobStore | undefined;
  #prefix: string;
  #report: ((error: unknown) => void) | undefined; // only the first error is reported
  #tasks: Promise<unknown> = Promise.resolve();

  constructor(store: BlobStore | undefined, prefix: string, report: (error: unknown) => void) {
    this.#store = store;
    this.#prefix = `${prefix}file.`;
    this.#report = report;
  }

  save(id: string, data: Blob): void {
    void this.#enqueue((store) => store.set(this.#prefix + id, data));
  }
  load(id: string): Promise<Blob | undefined> {
    return this.#enqueue(async (store) => (await store.get(this.#prefix + id)) ?? undefined);
  }
  remove(id: string): void {
    void this.#enqueue((store) => store.remove(this.#prefix + id));
  }
  /** Removes all files that are not in use. */
  clear(inUse: (id: string) => boolean): void {
    void this.#enqueue(async (store) => {
      const keys = (await store.keys()).filter((key) => key.startsWith(this.#prefix));
      for (const key of keys) if (!inUse(key.slice(this.#prefix.length))) await store.remove(key);
    });
  }
  /** Removes the old files whose queue is gone, such as that of a closed tab. */
  removeOrphans(inUse: (id: string) => boolean): void {
    this.clear((id) => inUse(id) || Date.now() - localIdTime(id) < ORPHAN_MS);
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
