import type { Cached } from "./cacheformat.js";

function parse(drafts: string | undefined): Record<string, unknown> {
  try {
    return Object(JSON.parse(drafts || "{}"));
  } catch {
    return {};
  }
}

/** @internal Decides what one tab stores, so that it undoes nothing that another tab has stored. */
export class CacheMerger {
  #others: Cached | undefined; // what another tab has stored since this one was last connected
  #storedDrafts: string | undefined;
  #ownDrafts: string | undefined; // as of the last save

  constructor(restored: Cached | undefined) {
    this.#storedDrafts = this.#ownDrafts = restored?.drafts;
  }

  /**
   * Returns what to store. A tab without a connection may hold messages that are gone, so it yields to another.
   * @param stored The store's contents, if another tab has changed them.
   */
  merge(own: Cached, stored: Cached | undefined, connected: boolean): Cached {
    if (stored) this.#storedDrafts = stored.drafts;
    this.#others = connected ? undefined : (stored ?? this.#others);
    return { ...(this.#others ?? own), drafts: this.#mergeDrafts(own.drafts) };
  }
  /** Applies the drafts that this tab has changed to the stored ones. */
  #mergeDrafts(own: string | undefined): string | undefined {
    if (own === this.#ownDrafts) return this.#storedDrafts;
    const [before, after, merged] = [parse(this.#ownDrafts), parse(own), parse(this.#storedDrafts)];
    for (const key of Object.keys({ ...before, ...after })) {
      if (JSON.stringify(before[key]) !== JSON.stringify(after[key])) merged[key] = after[key];
    }
    const text = JSON.stringify(merged);
    [this.#ownDrafts, this.#storedDrafts] = [own, text === "{}" ? "" : text];
    return this.#storedDrafts;
  }
}
