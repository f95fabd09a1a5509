import { asError } from "./error.js";
import { backoff } from "./retry.js";
import type { Store } from "./storage.js";
import type * as wire from "./wire.js";

/** A position in an outbox or in a room's log. */
export interface Position {
  epoch: string;
  offset: number;
}

/** Saves one device's outbox position. Both methods can be async. */
export interface PositionStore {
  /** Returns the saved position, or null to start at the oldest retained entry. */
  load(): Position | null | undefined | Promise<Position | null | undefined>;
  /** Saves the position. Every entry up to it has been processed. */
  save(position: Position): unknown;
}

/** One item from the outbox: an entry, a gap or a reset. */
export interface Delivery {
  /** The outbox position after this item. */
  position: Position;
  /** A message. If `from` is absent, your backend sent it. */
  entry?: wire.OutboxEntry;
  /** A range of offsets that will not arrive. The reasons `ttl` and `overflow` mean that the device missed entries. */
  gap?: wire.OutboxGap;
  /** The outbox was lost or purged, or this device was away too long. Reload your application's state. */
  reset?: boolean;
}

const ACK = { ms: 1_000, entries: 64 };
const WINDOW = 512; // the limit of queued deliveries; the server has at most 256 in flight

/**
 * Returns a {@link PositionStore} backed by a Storage. A crash between `handle` and `save` delivers the entry again.
 * For exactly-once processing, save the position with your results inside `handle`, and make `save` do nothing.
 */
export function positionIn(storage: Store | undefined, key: string) {
  return {
    load: (): Position | null => {
      try {
        return JSON.parse(storage?.getItem(key) || "null");
      } catch {
        return null; // the storage is blocked or corrupt, so start at the oldest entry
      }
    },
    save: (position: Position): void => storage?.setItem(key, JSON.stringify(position)),
  };
}

/**
 * Reads the user's outbox on this device. The server delivers at least once, and this class drops duplicates by offset.
 * An entry counts as processed when the handler's promise resolves. If it rejects, the handler receives the same entry
 * again after a backoff.
 */
export class Outbox {
  #handle: (delivery: Delivery) => unknown;
  #store: PositionStore;
  #on: { ack(): void; error(e: unknown): void };
  #queue: { era: number; delivery: Delivery }[] = []; // the handler may be processing the first one
  #queued: Position = { epoch: "", offset: 0 }; // the position of the last queued delivery
  #anyOffset = true; // the next entry may have any offset
  #newDevice = false; // the server has no position for this device
  #era = 0; // counts resets and discards
  #done = 0; // the last offset that was processed and saved in this era
  #acked = 0; // the last offset that was acknowledged
  #unacked = 0; // deliveries processed since the last ack
  #declared = 0; // the offset that the last `connect` sent
  #conn: unknown; // the connection that last delivered outbox data
  #received = 0; // the highest offset received on it; the server rejects a higher ack
  #timer?: ReturnType<typeof setTimeout>; // for the next ack
  #retryTimer?: ReturnType<typeof setTimeout>; // for the next attempt after the handler has failed
  #tries = 0;
  #running = false;
  #saved = true; // whether the last save succeeded
  #stopped = true;

  /** @param on `ack` is called when it is time to send {@link Outbox#owed}. */
  constructor(
    handle: (delivery: Delivery) => unknown,
    store: PositionStore,
    on: { ack(): void; error(e: unknown): void },
  ) {
    this.#handle = handle;
    this.#store = store;
    this.#on = on;
  }

  /** Loads the position on the first call, then starts or resumes calling the handler. */
  async start(): Promise<void> {
    if (this.#era === 0 && !this.#queued.epoch) this.seek(await this.#load());
    this.#stopped = false;
    void this.#run();
  }
  /** @internal Continues after a saved position, or without one at the oldest retained entry. */
  seek(position: Position | null | undefined): void {
    const { epoch = "", offset = 0 } = position ?? {};
    this.#queued = { epoch, offset };
    this.#anyOffset = this.#newDevice || !offset;
    this.#done = this.#acked = offset;
  }
  /**
   * Loads the position. Blocked storage counts as empty. Other errors are thrown, because ignoring a saved position
   * would deliver entries twice.
   */
  async #load(): Promise<Position | null | undefined> {
    try {
      return await this.#store.load();
    } catch (error) {
      if (asError(error)?.name !== "SecurityError") throw error;
      this.#saved = false;
      this.#on.error(error);
      return null;
    }
  }
  stop(): void {
    this.#stopped = true;
    this.#unacked = 0;
    clearTimeout(this.#timer);
    clearTimeout(this.#retryTimer);
  }

  /** @internal Drops the deliveries that the handler has not processed, because their user has gone. */
  discard(): void {
    this.#queue = [];
    this.#queued.offset = this.#done;
    this.#anyOffset = true;
    this.#era++;
  }

  /** @internal Discards an invalid saved position, and restarts at the oldest retained entry. */
  forget(): void {
    this.seek(null);
    void this.#save({ ...this.#queued });
  }

  /** Keeps the current position, but treats the next connection as a new device. */
  move(): void {
    this.#newDevice = this.#anyOffset = true;
  }

  /** Returns the position to send in `connect`, which also acknowledges it. */
  declare(): wire.OutboxPosition {
    this.#unacked = 0;
    this.#declared = this.#newDevice ? 0 : this.#done;
    if (this.#newDevice) return {}; // `take` drops the entries that were already queued
    return this.#done
      ? { epoch: this.#queued.epoch, offset: this.#done }
      : this.#queued.epoch
        ? { epoch: this.#queued.epoch }
        : {};
  }
  /** Returns whether the server has sent any outbox data on a connection. */
  hears(conn: unknown): boolean {
    return conn === this.#conn;
  }
  /** Returns the acknowledgment that the caller should send now, or undefined if none is due. */
  owed(): wire.Ack | undefined {
    clearTimeout(this.#timer);
    this.#unacked = 0;
    const outbox = Math.min(this.#done, this.#received);
    if (outbox <= this.#acked) return undefined;
    this.#acked = outbox;
    return { outbox, epoch: this.#queued.epoch };
  }

  /** Queues the new items of an outbox push. */
  take({ epoch = "", reset, gap, entries = [] }: Partial<wire.OutboxPush>, conn?: unknown): void {
    this.#newDevice = false;
    if (conn !== this.#conn) {
      this.#conn = conn;
      this.#received = this.#acked = this.#declared; // what the previous connection received no longer counts
    }
    if (reset || (this.#queued.epoch && epoch !== this.#queued.epoch)) {
      this.#queued = { epoch, offset: 0 };
      this.#done = this.#acked = this.#received = this.#unacked = 0;
      this.#era++;
      this.#anyOffset = true;
      this.#add({ reset: true });
    } else this.#queued.epoch ||= epoch;
    this.#received = Math.max(this.#received, gap?.to ?? 0, entries.at(-1)?.offset ?? 0);
    const first = entries[0]?.offset;
    if (first !== undefined && first <= this.#done) { // the server has missed an ack
      this.#acked = Math.min(this.#acked, first - 1);
      this.#scheduleAck();
    }
    if (gap && !this.#skipGap(gap)) return;
    for (const entry of entries) {
      const { offset } = entry;
      if (!(offset > this.#queued.offset)) continue;
      if (!this.#anyOffset && offset !== this.#queued.offset + 1) return; // the server will resend the missing entries
      if (this.#queue.length >= WINDOW) return; // the server will resend this entry
      this.#queued.offset = offset;
      this.#anyOffset = false;
      this.#add({ entry });
    }
    void this.#run();
  }
  #skipGap({ from, to, reason }: wire.OutboxGap): boolean {
    const next = this.#queued.offset + 1;
    if (!(to >= next)) return true;
    if (from > next && !this.#anyOffset) return false;
    const before = next === 1 && reason === "acked"; // the gap predates this device
    this.#queued.offset = to;
    this.#anyOffset = false;
    if (!before) this.#add({ gap: { from: Math.max(from, next), to, reason } });
    return true;
  }
  #add(delivery: Omit<Delivery, "position">): void {
    this.#queue.push({ era: this.#era, delivery: { position: { ...this.#queued }, ...delivery } });
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    try {
      for (let next = this.#queue[0]; next && !this.#stopped; next = this.#queue[0]) {
        const { era, delivery } = next;
        await this.#handle(delivery);
        if (next !== this.#queue[0]) continue; // it was discarded while the handler ran
        this.#queue.shift();
        this.#tries = 0;
        await this.#save(delivery.position);
        if (era === this.#era) this.#finished(delivery.position.offset);
      }
    } catch (error) {
      clearTimeout(this.#retryTimer);
      if (!this.#stopped) this.#retryTimer = setTimeout(() => this.#run(), backoff(this.#tries++));
      this.#on.error(error);
    } finally {
      this.#running = false;
    }
  }
  /**
   * Saves the position. A failure does not redeliver the entry: the position stays in memory, and the next save may
   * succeed.
   */
  async #save(position: Position): Promise<void> {
    try {
      await this.#store.save(position);
      this.#saved = true;
    } catch (error) {
      if (this.#saved) this.#on.error(error);
      this.#saved = false;
    }
  }
  #finished(offset: number): void {
    this.#done = offset;
    this.#scheduleAck();
    if (this.#unacked >= ACK.entries) this.#on.ack();
  }
  /** Schedules an ack, unless one is scheduled already. */
  #scheduleAck(): void {
    if (++this.#unacked > 1) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#on.ack(), ACK.ms);
  }
}
