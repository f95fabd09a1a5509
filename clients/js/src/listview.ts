import type { BlockList } from "./blocks.js";
import type { Changes } from "./changes.js";
import { type Conversation, inListOrder } from "./conversation.js";
import { reuse } from "./reuse.js";

const MAX_MOVED = 10; // for more changed rows, sorting the list is faster

/** Replaces an item of a sorted list. A new message moves it to the top, so the search usually ends at once. */
function move(list: Conversation[], old: Conversation | undefined, next: Conversation | undefined): void {
  if (old) list.splice(list.indexOf(old), 1);
  if (!next) return;
  const at = list.findIndex((other) => inListOrder(next, other) < 0);
  list.splice(at < 0 ? list.length : at, 0, next);
}

/** @internal */
export interface ListViewHost {
  readonly changes: Changes;
  readonly blocks: BlockList;
}

/** @internal The conversations as the application sees them: in order, with unsent changes, without blocked users. */
export class ListView {
  /** The rooms that may have changed since `list` was built. */
  readonly dirty = new Set<string>();
  #host: ListViewHost;
  #rowOf: (room: string) => Conversation | undefined;
  #listed = new Map<string, Conversation>(); // the items of `#list`, by room
  #mutes = new Map<string, number>(); // by room, the `muted_until` of the items that have one
  #list: readonly Conversation[] = Object.freeze([]);

  constructor(host: ListViewHost, rowOf: (room: string) => Conversation | undefined) {
    this.#host = host;
    this.#rowOf = rowOf;
  }

  get list(): readonly Conversation[] {
    this.#update();
    return this.#list;
  }
  #update(): void {
    const { dirty } = this;
    if (!dirty.size) return;
    const list = [...this.#list];
    const sortsAll = dirty.size > MAX_MOVED;
    for (const room of dirty) {
      const old = this.#listed.get(room);
      const row = this.#rowOf(room);
      const listed = row && this.#host.changes.overlayConversation(this.#hideBlocked(row));
      if (listed) this.#listed.set(room, listed);
      else this.#listed.delete(room);
      if (listed?.muted_until) this.#mutes.set(room, listed.muted_until);
      else this.#mutes.delete(room);
      if (!sortsAll) move(list, old, listed);
    }
    dirty.clear();
    this.#list = Object.freeze(sortsAll ? [...this.#listed.values()].sort(inListOrder) : list);
  }
  /** The times at which the conversations' mutes end or have ended. */
  get muteEnds(): Iterable<number> {
    this.#update();
    return this.#mutes.values();
  }
  #hideBlocked(c: Conversation): Conversation {
    if (!this.#host.blocks.hides(c.room, c.last)) return c;
    // Until the list of blocked users is loaded, every other user's message is hidden.
    const blocked = this.#host.blocks.has(c.last?.from ?? "");
    return reuse(c, [blocked], () => Object.freeze({ ...c, last: undefined, ...(blocked && { last_blocked: true }) }));
  }
}
