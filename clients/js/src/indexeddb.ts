import type { CacheStore } from "./storage.js";

const ITEMS = "items";

/** Returns a store for the `cache` option that uses IndexedDB. It opens the database on first use. */
export function indexedDbStore(database = "muster"): CacheStore {
  let opening: Promise<IDBDatabase> | undefined;
  const open = () =>
    new Promise<IDBDatabase>((resolve, reject) => {
      const request = indexedDB.open(database, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(ITEMS);
      request.onerror = () => reject(request.error);
      request.onsuccess = () => {
        const db = request.result;
        // Don't block the deletion of the database, and open it again after the browser has closed it.
        db.onversionchange = db.onclose = () => {
          db.close();
          opening = undefined;
        };
        resolve(db);
      };
    });
  async function run<T>(mode: IDBTransactionMode, start: (items: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    try {
      const transaction = (await (opening ??= open())).transaction(ITEMS, mode);
      const request = start(transaction.objectStore(ITEMS));
      transaction.commit?.(); // so that it can finish while the page unloads
      return await new Promise((resolve, reject) => {
        transaction.oncomplete = () => resolve(request.result);
        transaction.onabort = () => reject(transaction.error);
      });
    } catch (error) {
      opening = undefined;
      throw error;
    }
  }
  return {
    getItem: async (key) => (await run("readonly", (items) => items.get(key))) ?? null,
    setItem: (key, value) => run("readwrite", (items) => items.put(value, key)),
    removeItem: (key) => run("readwrite", (items) => items.delete(key)),
    blobs: {
      get: (key) => run("readonly", (items) => items.get(key)),
      set: (key, value) => run("readwrite", (items) => items.put(value, key)),
      remove: (key) => run("readwrite", (items) => items.delete(key)),
      keys: async () => (await run("readonly", (items) => items.getAllKeys())).map(String),
    },
  };
}
