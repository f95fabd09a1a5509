import type { Muster } from "../index.js";
import { Hub, type Source } from "./hub.js";

/** A value that changes. It follows Svelte's store contract, and fits React's `useSyncExternalStore`. */
export interface Store<T> {
  /** The value before anything has loaded, and during server-side rendering. */
  readonly initial: T;
  /** Returns the current value. It is the same object until something changes. */
  get(): T;
  /** Calls a listener now and after each change, and returns a function that unsubscribes. */
  subscribe(listener: (value: T) => void): () => void;
}

/** A room ID, or the direct room with a user. */
export type Place = string | { user: string };

/** @internal Returns a store that loads while it has subscribers. It shares its subscription with the React hooks. */
export function storeOf<T>(muster: Muster, source: Source<T>): Store<T> {
  const hub = Hub.of(muster);
  const get = () => hub.value(source);
  return {
    initial: source.empty,
    get,
    subscribe(listener) {
      const end = hub.hold(source, () => listener(get()));
      listener(get());
      return end;
    },
  };
}
