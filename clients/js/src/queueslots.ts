// How a write queue is stored. Later releases read it.
//
//   slot<n>:<key>   one write, so that the cost of a change does not depend on the length of the queue
//   slots:<key>     how many slots to read, because a store can't list its keys, and a stamp that each change replaces
//   <key>           the notes, and the writes of releases up to 0.6, whose open tabs may still use them
import type { Identity } from "./identity.js";
import { IdentityStore, queueName, slotCountKey, slotKey } from "./identitystore.js";
import type { SafeStore } from "./storage.js";
import { newId } from "./tab.js";
import type { WriteData } from "./writes.js";

const STEP = 16; // the count is a multiple of it, and this many slots are read even without a count
const MAX_SLOTS = 100_000; // in case the count is damaged
const MAX_NOTES = 500;

/** @internal Tells the author of a write that another tab has finished it. */
export interface Note {
  key: WriteData["key"];
  /** The ID that the write was sent with. */
  id: string | undefined;
  /** `applied` is set only for an empty reply. To get any other reply, the author sends the write again. */
  outcome?: "applied" | "cancelled" | undefined;
}

/** @internal */
export interface Saved {
  writes: WriteData[];
  notes: Note[];
}

interface Slot {
  text: string;
  /** It is undefined if the text is damaged. */
  data: WriteData | undefined;
}

/** @internal Returns undefined for invalid data. */
export function parse<T>(text: string | null): T | undefined {
  try {
    return JSON.parse(text ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}
/** @internal */
export const listOf = <T>(value: T[] | undefined): T[] => (Array.isArray(value) ? value.filter(Boolean) : []);
/** @internal */
export const isWriteData = (w: WriteData | undefined): w is WriteData =>
  typeof w?.key === "string" && typeof w.method === "string" && !!w.params;

function slotOf(text: string): Slot {
  const data = parse<WriteData>(text);
  return { text, data: isWriteData(data) ? data : undefined };
}
const countFor = (length: number) => Math.max(STEP, Math.ceil(length / STEP) * STEP);
const inRankOrder = (a: WriteData, b: WriteData) =>
  (a.rank ?? 0) - (b.rank ?? 0) || ((a.key ?? "") < (b.key ?? "") ? -1 : 1);

/**
 * @internal
 * One identity's stored writes. A change must follow a successful `refresh`, returns whether the storage has accepted
 * it, and can be repeated. Tabs have no lock, so one can overwrite the slot that another has just taken. The loser
 * finds its write missing, and saves it again.
 */
export class QueueSlots {
  /** Counts the changes that other clients have made. */
  version = 0;
  #store: SafeStore;
  #own: IdentityStore;
  #name: string;
  #key = "";
  #head: string | null | undefined; // as this client has last read or written it
  #count = STEP;
  #slots: (Slot | undefined)[] = [];
  #numbers = new Map<WriteData["key"], number>();
  #stamp = Number.parseInt(newId().slice(0, 10), 16); // makes each head differ from all that other clients write
  #firstFree = 0; // no lower slot is free
  #rank = 0;
  #listText: string | null = null;
  #list: Saved = { writes: [], notes: [] };

  constructor(store: SafeStore, owner: Identity) {
    this.#store = store;
    this.#own = new IdentityStore(store, () => owner);
    this.#name = queueName(owner);
  }

  /** The writes in order, and the notes. Don't modify them. */
  get saved(): Saved {
    const listed = this.#list.writes.filter(({ key }) => !this.#numbers.has(key));
    const slotted = [...this.#numbers.values()].flatMap((number) => this.#slots[number]?.data ?? []);
    return { writes: [...listed, ...slotted.sort(inRankOrder)], notes: this.#list.notes };
  }
  has(key: WriteData["key"]): boolean {
    return this.#numbers.has(key) || this.#isListed(key);
  }
  #isListed(key: WriteData["key"]): boolean {
    return this.#list.writes.some((data) => data.key === key);
  }

  /** Reads what has changed. Returns false if the storage fails, or the identity has no place in it yet. */
  refresh(isWrite: boolean): boolean {
    const store = this.#store;
    const key = this.#own.locate(this.#name, isWrite);
    if (!key) return false;
    const { failures } = store;
    const head = store.getItem(slotCountKey(key));
    const listText = store.getItem(key);
    if (store.failures > failures) return false;
    if (key === this.#key && head === this.#head && listText === this.#listText) return true;
    const count = countFor(Math.min(Number.parseInt(head ?? "", 10) || 0, MAX_SLOTS));
    const texts = Array.from({ length: count }, (_, number) => store.getItem(slotKey(key, number)));
    if (store.failures > failures) return false;
    [this.#key, this.#head, this.#count] = [key, head, count];
    this.#takeList(listText);
    this.#takeSlots(texts);
    this.version++;
    return true;
  }
  #takeList(text: string | null): void {
    if (text === this.#listText) return;
    const list = parse<Saved>(text);
    this.#listText = text;
    this.#list = { writes: listOf(list?.writes).filter(isWriteData), notes: listOf(list?.notes) };
  }
  #takeSlots(texts: (string | null)[]): void {
    const before = this.#slots;
    this.#slots = texts.map((text, i) =>
      text && text !== before[i]?.text ? slotOf(text) : text ? before[i] : undefined,
    );
    this.#numbers.clear();
    this.#firstFree = 0;
    for (const [number, slot] of this.#slots.entries()) {
      if (!slot?.data) continue;
      this.#rank = Math.max(this.#rank, Number(slot.data.rank) || 0);
      if (this.#numbers.has(slot.data.key)) this.#free(number);
      else this.#numbers.set(slot.data.key, number);
    }
  }

  /** Adds or replaces a write. A failed one leaves the list, where an earlier release would send it. */
  put(data: WriteData): boolean {
    if (!data.failure && !this.#numbers.has(data.key) && this.#isListed(data.key)) {
      const writes = this.#list.writes.map((other) => (other.key === data.key ? data : other));
      return this.#saveList({ ...this.#list, writes });
    }
    data.rank ??= ++this.#rank;
    const number = this.#numbers.get(data.key) ?? this.#findFree();
    if (number === undefined || (number >= this.#count && !this.#saveHead(number + 1))) return false;
    const text = JSON.stringify(data);
    if (!this.#store.keep(slotKey(this.#key, number), text)) return false;
    this.#slots[number] = slotOf(text);
    this.#numbers.set(data.key, number);
    return this.#saveHead() && this.#unlist(data.key);
  }
  #findFree(): number | undefined {
    const { failures } = this.#store;
    for (; ; this.#firstFree++) {
      const number = this.#firstFree;
      if (this.#slots[number]) continue;
      const text = this.#store.getItem(slotKey(this.#key, number));
      if (!text) return this.#store.failures > failures ? undefined : number;
      const slot = slotOf(text); // another tab has written it, but not yet the stamp
      this.#slots[number] = slot;
      if (slot.data && !this.#numbers.has(slot.data.key)) this.#numbers.set(slot.data.key, number);
      this.version++;
    }
  }
  remove(key: WriteData["key"]): boolean {
    const number = this.#numbers.get(key);
    if (!this.#unlist(key)) return false;
    if (number === undefined) return true;
    this.#numbers.delete(key);
    this.#free(number);
    this.#saveHead(); // without the stamp, another tab only repeats the write
    return true;
  }
  addNotes(notes: Note[]): boolean {
    return this.#saveList({ ...this.#list, notes: [...this.#list.notes, ...notes].slice(-MAX_NOTES) });
  }
  /** Removes everything, except for the writes that pass a test. */
  clear(stays: (data: WriteData) => boolean): boolean {
    for (const [number, slot] of this.#slots.entries()) {
      if (!slot || (slot.data && stays(slot.data))) continue;
      this.#numbers.delete(slot.data?.key);
      this.#free(number);
    }
    this.#saveHead();
    if (!this.#saveList({ writes: this.#list.writes.filter(stays), notes: [] })) return false;
    if (!this.#head && !this.#listText) this.#own.forget(this.#name);
    this.version++;
    return true;
  }

  #free(number: number): void {
    this.#store.removeItem(slotKey(this.#key, number));
    this.#slots[number] = undefined;
    this.#firstFree = Math.min(this.#firstFree, number);
  }
  #saveHead(minLength = 0): boolean {
    while (this.#slots.length && !this.#slots.at(-1)) this.#slots.pop();
    const length = Math.max(this.#slots.length, minLength);
    const head = length ? `${countFor(length)} ${this.#stamp++}` : null;
    if (!this.#save(slotCountKey(this.#key), head)) return false;
    [this.#head, this.#count] = [head, countFor(length)];
    return true;
  }
  #unlist(key: WriteData["key"]): boolean {
    if (!this.#isListed(key)) return true;
    return this.#saveList({ ...this.#list, writes: this.#list.writes.filter((data) => data.key !== key) });
  }
  #saveList(list: Saved): boolean {
    const text = list.writes.length || list.notes.length ? JSON.stringify(list) : null;
    if (text !== this.#listText && !this.#save(this.#key, text)) return false;
    this.#takeList(text);
    return true;
  }
  /** A deletion counts as done, because the store repeats it. */
  #save(key: string, text: string | null): boolean {
    if (text) return this.#store.keep(key, text);
    this.#store.removeItem(key);
    return true;
  }
}
