/** A synchronous string store, such as localStorage. */
export interface Store {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** @internal Keeps strings in a store, and in memory what that does not take: it may be full, forbidden or missing. */
export class SafeStore implements Store {
  #store: Store | undefined;
  #prefix: string;
  #memory = new Map<string, string>();
  #failed: (error: unknown) => void;

  /** @param failed is told once, after its caller had the time to listen */
  constructor(store: () => Store | undefined, prefix: string, failed: (error: unknown) => void) {
    this.#failed = failed;
    this.#store = this.#try(store);
    this.#prefix = prefix;
  }
  getItem(key: string): string | null {
    return this.#memory.get(key) ?? this.#try(() => this.#store?.getItem(this.#prefix + key)) ?? null;
  }
  setItem(key: string, value: string): void {
    if (this.keep(key, value)) return void this.#memory.delete(key);
    this.removeItem(key); // or a reload would bring back what was there before
    this.#memory.set(key, value);
  }
  /** Keeps a text in the store alone; what does not fit leaves there what was before. Returns whether it fit. */
  keep(key: string, value: string): boolean {
    return !!this.#try(() => {
      this.#store?.setItem(this.#prefix + key, value);
      return this.#store;
    });
  }
  /** Whether values can outlive the client. */
  get persistent(): boolean {
    return !!this.#store;
  }
  removeItem(key: string): void {
    this.#memory.delete(key);
    this.#try(() => this.#store?.removeItem(this.#prefix + key));
  }
  #try<T>(what: () => T): T | undefined {
    try {
      return what();
    } catch (error) {
      const failed = this.#failed;
      this.#failed = () => {};
      queueMicrotask(() => failed(error));
      return undefined;
    }
  }
}
