import type { MusterError } from "./error.js";
import type { ViewStatus } from "./statuses.js";

const RELOAD_MS = 250; // between two reloads of a list that keeps changing

/** The state of a list that loads page by page. */
export interface ListView {
  readonly status: ViewStatus;
  /** Whether the first page, or one that `loadMore` requested, has yet to arrive. */
  readonly loading: boolean;
  /** Whether another page may exist. */
  readonly more: boolean;
  /** Appends the next page. It does nothing while one is loading. */
  readonly loadMore: () => void;
  /** Why the latest request failed. */
  readonly error: MusterError | undefined;
}

type Page<T, Cursor> = { items: readonly T[]; next?: Cursor | undefined };
type FetchPage<T, Cursor> = (cursor: Cursor | undefined, signal: AbortSignal) => Promise<Page<T, Cursor>>;

/** @internal A list that is fetched page by page, one at a time. A reload keeps the old items until it has ended. */
export class PagedList<T, Cursor = never> {
  #fetchPage: FetchPage<T, Cursor>;
  #show: (items: readonly T[], view: ListView) => void;
  #list: Page<T, Cursor> = { items: [] };
  #loaded = 0; // pages
  #wanted = 1;
  #stale = false;
  #offline = false;
  #ended: MusterError | undefined;
  #reloading = false;
  #error: MusterError | undefined;
  #running: AbortController | undefined;

  constructor(fetchPage: FetchPage<T, Cursor>, show: (items: readonly T[], view: ListView) => void) {
    this.#fetchPage = fetchPage;
    this.#show = show;
  }

  /** Returns whether an item passes a test, or one that is being fetched might. */
  mayHave(test: (item: T) => boolean): boolean {
    return !!this.#running || this.#list.items.some(test);
  }
  /** Fetches the first page, unless it is loaded or loading. */
  start(): void {
    if (!this.#loaded && !this.#running) this.reload();
  }
  /** Fetches all loaded pages again. */
  reload(): void {
    this.#stale = this.#reloading = true;
    if (this.#loaded) this.#report(this.#error);
    void this.#run();
  }
  /**
   * Applies a pushed change to the items. Returns false if `change` returns undefined. A reply in flight may lack the
   * change, so then the list is fetched again instead.
   */
  apply(change: (page: Page<T, Cursor>) => readonly T[] | undefined): boolean {
    if (this.#running || this.#reloading || !this.#loaded) {
      this.reload();
      return true;
    }
    const items = change(this.#list);
    if (!items) return false;
    this.#list = { ...this.#list, items };
    this.#report(this.#error);
    return true;
  }
  /** Marks the items as stale while there is no connection. `ended` fails a list that has none. */
  setOffline(offline: boolean, ended?: MusterError): void {
    [this.#offline, this.#ended] = [offline, ended];
    this.#report(this.#error);
  }
  #loadMore = (): void => {
    if (this.#list.next === undefined || this.#wanted > this.#loaded) return;
    this.#wanted++;
    this.#report();
    void this.#run();
  };
  /** Discards the items, and ignores the request in flight. */
  reset(error?: MusterError): void {
    this.stop();
    [this.#list, this.#loaded, this.#wanted, this.#stale] = [{ items: [] }, 0, 1, false];
    this.#report(error);
  }
  stop(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  #report(failure?: MusterError): void {
    const error = failure ?? (this.#loaded ? undefined : this.#ended);
    const [loading, more] = [!error && this.#wanted > this.#loaded, this.#list.next !== undefined];
    const loaded: ViewStatus = this.#offline || this.#reloading ? "stale" : "ready";
    const status = this.#loaded ? loaded : error ? "failed" : "loading";
    this.#error = failure;
    this.#show(this.#list.items, { status, loading, more, loadMore: this.#loadMore, error });
  }
  async #run(): Promise<void> {
    if (this.#running) return;
    const { signal } = (this.#running = new AbortController());
    try {
      while (!signal.aborted && (this.#stale || this.#wanted > this.#loaded)) {
        await this.#load(signal);
        if (this.#stale) await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
      }
    } catch (error) {
      if (signal.aborted) return;
      this.#wanted = this.#loaded || 1;
      this.#report(error as MusterError);
    }
    if (!signal.aborted) this.#running = undefined;
  }
  async #load(signal: AbortSignal): Promise<void> {
    let [list, loaded]: [Page<T, Cursor>, number] = this.#stale ? [{ items: [] }, 0] : [this.#list, this.#loaded];
    this.#stale = false;
    do {
      const page = await this.#fetchPage(list.next, signal);
      if (signal.aborted) return;
      list = { items: [...list.items, ...page.items], next: page.next };
    } while (++loaded < this.#wanted && list.next !== undefined);
    [this.#list, this.#loaded, this.#wanted] = [list, loaded, loaded];
    this.#reloading = this.#stale;
    this.#report();
  }
}
