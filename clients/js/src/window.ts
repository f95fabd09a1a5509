import { amended, appended, isListed, isMessage, isSparse, outdatedBy, withFields } from "./entries.js";
import type { MusterError } from "./error.js";
import type { Message } from "./unsent.js";
import type * as wire from "./wire.js";

const CAPACITY = 500; // entries, in addition to those that the application has asked for
const MAX_PAGE = 100;
const ENOUGH = 25; // a load of older entries stops after this many messages
const MAX_PAGES = 40; // per load; only long runs of entries that are not messages need more than two

/** @internal */
export type Query = Omit<wire.History, "room" | "user">;

/** @internal Consecutive entries that the log's cursor has passed. */
export interface Batch {
  /** The cursor before and after the batch. */
  after: number;
  to: number;
  entries: wire.RoomMessage[];
  /** The page that the first entries come from. The others were pushed. */
  page?: wire.HistoryReply | undefined;
}

/** @internal */
export interface WindowHost {
  /** Fetches a page. `background` is set unless the application has asked for it. */
  fetch(query: Query, background: boolean): Promise<wire.HistoryReply>;
  /** Returns whether a page is from the log's current epoch. */
  accepts(page: wire.HistoryReply): boolean;
  changed(): void;
  /** A background fetch has failed. */
  failed(error: MusterError): void;
}

interface Item {
  message: Message & wire.RoomMessage;
  /** The message already reflects all entries up to this offset. */
  asOf: number;
}

const itemOf = (entry: wire.RoomMessage, asOf: number): Item => ({ message: { ...entry, state: "sent" }, asOf });
const itemsOf = ({ messages = [], head }: wire.HistoryReply) => messages.filter(isListed).map((m) => itemOf(m, head));

/**
 * @internal
 * The range of a room's log that is on screen. It shows what `history` would return now: it applies each change whose
 * effect is known, and otherwise marks messages as stale and fetches them again. One page is in flight at a time, and
 * the changes that arrive meanwhile are applied again on top of it.
 */
export class MessageWindow {
  #host: WindowHost;
  #items: Item[] = [];
  #first = 0; // the lowest offset covered
  #floor = 0; // the lowest offset that the user can read
  #capacity = CAPACITY;
  #sparse = false; // the oldest page had few messages, so the next one skips other entries
  #needsOlder = false;
  #stale = new Set<number>();
  #refreshing = false;
  #replay: (() => void)[] | undefined; // set while a page is in flight
  #version = 0; // incremented to invalidate the pages in flight
  #tasks: Promise<unknown> = Promise.resolve();
  #older: Promise<unknown> | undefined;
  #newer: Promise<unknown> | undefined;
  /** The highest offset covered. It is undefined while nothing is loaded. */
  last: number | undefined;
  /** Whether older entries exist. */
  more = false;

  constructor(host: WindowHost) {
    this.#host = host;
  }

  get messages(): Item["message"][] {
    return this.#items.map((item) => item.message);
  }
  /** Discards everything. With an offset, the window starts right after it. */
  clear(after?: number): void {
    this.#version++;
    this.#items = [];
    this.#stale.clear();
    this.#floor = 0;
    this.#needsOlder = this.#sparse = false;
    this.#capacity = CAPACITY;
    [this.#first, this.last, this.more] = [(after ?? 0) + 1, after, !!after];
  }
  /** Replaces the contents with a page. */
  open(page: wire.HistoryReply, more = !!page.more): void {
    this.#items = itemsOf(page);
    this.#capacity = CAPACITY;
    [this.#first, this.last, this.more] = [page.from, page.to ?? 0, more];
    this.#needsOlder = this.#sparse = more && isSparse(page.messages ?? []);
  }

  // Changes. The caller reports them to the application.

  apply(batch: Batch): void {
    this.#replay?.push(() => this.apply(batch));
    const { after, to, entries, page } = batch;
    const { last } = this;
    if (last === undefined) return;
    const pushed = ({ offset }: wire.RoomMessage) => offset > (page?.to ?? 0);
    if (after <= last && to > last) {
      const added = entries.filter((e) => e.offset > last && isListed(e));
      this.#items = [...this.#items, ...added.map((e) => itemOf(e, pushed(e) ? e.offset : (page?.head ?? 0)))];
      this.last = to;
    }
    for (const entry of entries) {
      const { from = 0, to = 0 } = outdatedBy(entry) ?? {};
      if (entry.members?.some((m) => m.erased)) this.#stale.add(entry.offset); // the stored entry lacks the user
      if (!to && !entry.edits && !entry.reacted && !entry.reply_to) continue;
      for (const item of this.#items) {
        const { message } = item;
        if (item.asOf >= entry.offset) continue;
        if (message.offset >= from && message.offset <= to) this.#stale.add(message.offset);
        item.message = amended(message, entry, pushed(entry));
      }
    }
    if (this.#items.length > this.#capacity) {
      this.#items = this.#items.slice(-this.#capacity);
      [this.#first, this.more] = [this.#items[0]?.message.offset ?? 0, true];
    }
  }
  /** Applies the user's own reactions, which have no offset that could order them against a page. */
  applyReactions({ offset, reactions }: wire.Reacted, pageInFlight: boolean): void {
    const item = this.#find(offset);
    if (item) item.message = withFields(item.message, { reactions });
    if (!item || pageInFlight || this.#replay) this.#stale.add(offset);
  }
  applyChunk(chunk: wire.AppendPush): void {
    this.#replay?.push(() => this.applyChunk(chunk));
    const item = this.#find(chunk.offset);
    if (item && !item.message.open) return;
    const text = item && appended(item.message.text ?? "", chunk);
    if (item && text) item.message = { ...item.message, text };
    else this.#stale.add(chunk.offset);
  }
  /** Removes the entries that the user can no longer read, and returns whether that has changed anything. */
  trim(floor = 0): boolean {
    this.#floor = Math.max(this.#floor, floor);
    const [count, more] = [this.#items.length, this.more];
    if (this.last === undefined || this.#first > this.#floor) return false;
    this.#items = this.#items.filter((item) => item.message.offset >= this.#floor);
    [this.#first, this.more] = [this.#floor, false];
    return more || count !== this.#items.length;
  }
  /** Marks messages as stale. {@link MessageWindow#refresh} fetches them. */
  invalidate(test: (message: wire.RoomMessage, asOf: number) => unknown): void {
    for (const { message, asOf } of this.#items) if (test(message, asOf)) this.#stale.add(message.offset);
  }
  #find(offset: number): Item | undefined {
    return this.#items.find((item) => item.message.offset === offset);
  }

  // Loading.

  /** Fetches whatever is stale or missing, in the background. */
  refresh(): void {
    if (this.#refreshing || (!this.#stale.size && !this.#needsOlder)) return;
    this.#refreshing = true;
    void this.#enqueue(async () => {
      try {
        while (this.#needsOlder || this.#staleHeld().length) {
          const version = this.#version;
          if (this.#needsOlder) await this.#loadOlder(true);
          else if (!(await this.#reloadStale()) && version === this.#version) break; // the log is changing its epoch
        }
      } catch (error) {
        this.#host.failed(error as MusterError);
      } finally {
        this.#refreshing = false;
      }
    });
  }
  /** Returns the stale offsets in the window, in order. Those beyond it stay marked until their entries arrive. */
  #staleHeld(): number[] {
    const held = this.#items.map((item) => item.message.offset).filter((offset) => this.#stale.has(offset));
    const ahead = [...this.#stale].filter((offset) => offset > (this.last ?? 0));
    this.#stale = new Set([...held, ...ahead.slice(-MAX_PAGE)]);
    return held;
  }
  /** Fetches the newest stale messages that fit in one page. */
  async #reloadStale(): Promise<boolean> {
    const held = this.#staleHeld();
    const before = (held.at(-1) ?? 0) + 1;
    const offsets = held.filter((offset) => offset >= before - MAX_PAGE);
    let missing = offsets;
    for (const offset of offsets) this.#stale.delete(offset); // a change during the fetch marks it again
    try {
      return await this.#load({ before, limit: before - (offsets[0] ?? 0) }, true, (page) => {
        const from = page.more ? page.from : 0; // a page of large messages can be shorter than requested
        const fresh = new Map(itemsOf(page).map((item) => [item.message.offset, item]));
        const covered = (offset: number) => offset >= from && offset < before;
        this.#items = this.#items.flatMap((i) => (covered(i.message.offset) ? (fresh.get(i.message.offset) ?? []) : i));
        missing = offsets.filter((offset) => !covered(offset));
      });
    } finally {
      for (const offset of missing) this.#stale.add(offset);
    }
  }

  /** Prepends a page. Calls during a load share it. */
  older(): Promise<unknown> {
    this.#older ??= this.#enqueue(() => this.#loadOlder(false)).finally(() => {
      this.#older = undefined;
    });
    return this.#older;
  }
  async #loadOlder(background: boolean): Promise<void> {
    for (let pages = 0, found = 0; this.more && found < ENOUGH && pages < MAX_PAGES; pages++) {
      const before = this.#first;
      const loaded = await this.#load({ before, messages_only: this.#sparse || undefined }, background, (page) => {
        if (this.#first !== before) return; // the window has dropped entries meanwhile
        const items = itemsOf(page);
        this.#items = [...items, ...this.#items];
        this.#capacity += items.length;
        [this.#first, this.more, this.#sparse] = [page.from, !!page.more, isSparse(page.messages ?? [])];
        found += this.#sparse ? items.filter((item) => isMessage(item.message)).length : ENOUGH;
      });
      if (!loaded) return;
    }
    this.#needsOlder = false;
  }
  /** Appends pages until one has a message, while `behind` is true. Calls during a load share it. */
  newer(behind: () => boolean): Promise<unknown> {
    this.#newer ??= this.#enqueue(async () => {
      for (let pages = 0, found = false; behind() && !found && pages < MAX_PAGES; pages++) {
        const after = this.last ?? 0;
        const loaded = await this.#load({ after, limit: pages ? MAX_PAGE : undefined }, false, (page) => {
          const items = itemsOf(page).filter((item) => item.message.offset > (this.last ?? 0));
          this.#items = [...this.#items, ...items];
          this.#capacity += items.length;
          this.last = Math.max(this.last ?? 0, page.to ?? 0);
          found = items.some((item) => isMessage(item.message));
        });
        if (!loaded) return;
      }
    }).finally(() => {
      this.#newer = undefined;
    });
    return this.#newer;
  }
  /** Moves the window to the entries around an offset, or without one to the latest entries. */
  moveTo(offset?: number): Promise<unknown> {
    return this.#enqueue(async () => {
      if (offset === undefined) return this.#load({}, false, (page) => this.open(page));
      if (offset >= this.#first && offset <= (this.last ?? 0)) return;
      const open = (page: wire.HistoryReply) => this.open(page, page.from > (page.first ?? 1));
      if (!(await this.#load({ after: Math.max(offset - 1, 0) }, false, open))) return;
      this.#sparse = false;
      await this.#loadOlder(false);
    });
  }

  #enqueue(task: () => Promise<unknown>): Promise<unknown> {
    const done = this.#tasks.then(task);
    this.#tasks = done.catch(() => {});
    return done;
  }
  /** Fetches a page and merges it into the window. Returns false if it was discarded. */
  async #load(query: Query, background: boolean, merge: (page: wire.HistoryReply) => void): Promise<boolean> {
    const [version, replay] = [this.#version, [] as (() => void)[]];
    this.#replay = replay;
    let page: wire.HistoryReply;
    try {
      page = await this.#host.fetch(query, background);
    } finally {
      this.#replay = undefined;
    }
    if (version !== this.#version || !this.#host.accepts(page)) return false;
    merge(page);
    for (const change of replay) change();
    this.trim(page.first);
    this.#host.changed();
    this.refresh();
    return true;
  }
}
