import type { Store } from "muster-client/stores";
import { useSyncExternalStore } from "react";

/** Returns a store's current value. The same hook in muster-client/ui would bring the browser's components along. */
export function useStore<T>(store: Store<T>): T {
  return useSyncExternalStore(store.subscribe, store.get);
}
