import { type Cached, join, nameOfPart, split } from "./cacheformat.js";
import type { CacheItem } from "./identitystore.js";

interface Slot {
  number: number;
  text: string;
  hash: number;
}

/** FNV-1a. */
function slotOf(number: number, text: string): Slot {
  let hash = 0x811c9dc5 ^ number;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return { number, text, hash };
}
const checksumOf = (slots: Iterable<Slot>) => [...slots].reduce((sum, { hash }) => (sum + hash) >>> 0, 0);

/**
 * @internal
 * Stores a cache under several keys, and writes only those that change. A store can't list its keys, so the parts are
 * in numbered slots, and the count of slots is written before a new one is used. A store has no transactions either, so
 * the index has a checksum of the parts. It reveals a crash between two writes, and another tab's writes.
 */
export class CacheParts {
  #item: CacheItem;
  #index: string | null | undefined; // as this client has last read or written it
  #slots = new Map<string, Slot>(); // by the name of the part
  #strays: number[] = []; // the slots with damaged or repeated parts
  #count = 0;
  #unsure = false; // the last write may have been mixed with another tab's

  constructor(item: CacheItem) {
    this.#item = item;
  }

  async load(): Promise<Cached | undefined> {
    const [index, count] = await Promise.all([this.#item.load(), this.#item.loadCount()]);
    const texts = await Promise.all(Array.from({ length: count }, (_, number) => this.#item.loadPart(number)));
    [this.#index, this.#count, this.#strays, this.#unsure] = [index, count, [], false];
    this.#slots.clear();
    for (const [number, text] of texts.entries()) {
      const name = text && nameOfPart(text);
      if (text && name && !this.#slots.has(name)) this.#slots.set(name, slotOf(number, text));
      else if (text) this.#strays.push(number);
    }
    const isWhole = !!index?.startsWith(`{"checksum":${checksumOf(this.#slots.values())},`);
    return join(
      index ?? "",
      [...this.#slots.values()].map(({ text }) => text),
      isWhole,
    );
  }
  /**
   * Finds out what is stored now, and returns it if another tab has changed it. A page that is unloading has no time
   * for that, and must pass `skip`.
   */
  async catchUp(skip: boolean): Promise<Cached | undefined> {
    const known = this.#index || "";
    this.#unsure ||= skip;
    if (skip || (!this.#unsure && ((await this.#item.load()) || "") === known)) return undefined;
    const stored = await this.load();
    return this.#index === known ? undefined : stored;
  }
  /** Whether nothing is stored. */
  get isEmpty(): boolean {
    return !this.#index && !this.#slots.size && !this.#strays.length;
  }

  /** Starts all writes at once, in an order after any part of which the cache can be read. */
  async save(cached: Cached): Promise<void> {
    const [index, parts] = split(cached);
    const after = new Map<string, Slot>();
    const unused = new Set(this.#strays);
    const taken: boolean[] = []; // by slot
    const changed: Slot[] = [];
    this.#slots.forEach(({ number }, name) => {
      if (parts.has(name)) taken[number] = true;
      else unused.add(number);
    });
    let count = this.#count;
    let free = 0;
    parts.forEach((text, name) => {
      let slot = this.#slots.get(name);
      if (slot?.text !== text) {
        while (!slot && taken[free]) free++;
        slot = slotOf(slot?.number ?? free++, text);
        changed.push(slot);
        unused.delete(slot.number);
        count = Math.max(count, slot.number + 1);
      }
      after.set(name, slot);
    });
    const text = JSON.stringify({ checksum: checksumOf(after.values()), ...index });
    if (text === this.#index && !changed.length && !unused.size) return;
    const writes = [
      this.#item.claim(),
      count > this.#count && this.#item.saveCount(count),
      ...changed.map((slot) => this.#item.savePart(slot.number, slot.text)),
      this.#item.save(text),
      ...[...unused].map((number) => this.#item.savePart(number, "")),
    ];
    [this.#index, this.#slots, this.#strays, this.#count] = [text, after, [], count];
    await Promise.all(writes);
  }
  /** Removes the index and the parts that this client knows, without a read. */
  remove(): Promise<unknown> {
    const parts = [...this.#slots.values()].map(({ number }) => this.#item.savePart(number, ""));
    return Promise.all([this.#item.save(""), ...parts]);
  }
}
