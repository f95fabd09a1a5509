import type { DurableQueue } from "./durable.js";
import type { SafeStore } from "./storage.js";

const LEGACY_KEY = "read"; // where earlier releases saved read positions

/** @internal By room, how far the user has read. */
export type ReadPositions = Map<string, [epoch: string, offset: number]>;

/** @internal Returns how far this or an earlier page has read a room, if the server may not know that yet. */
export function savedRead(writes: DurableQueue, legacy: ReadPositions, room: string, epoch: string): number {
  const queued = writes.lastRead(room)?.data;
  const inEpoch = (of?: string, offset = 0) => (!of || of === epoch ? offset : 0);
  const old = legacy.get(room);
  return Math.max(inEpoch(queued?.epoch, queued?.params.offset), inEpoch(old?.[0], old?.[1]));
}

/** @internal Removes a user's positions that an earlier release has saved, and returns them. */
export function takeLegacyReads(store: SafeStore, owner: string): [room: string, [epoch: string, offset: number]][] {
  let positions: ReturnType<typeof takeLegacyReads> = [];
  try {
    const { user, rooms = {} } = JSON.parse(store.getItem(LEGACY_KEY) ?? "{}");
    if (user !== owner) return [];
    positions = Object.entries<[string, number]>(rooms).filter(([, position]) => Array.isArray(position));
  } catch {
    // It is damaged.
  }
  store.removeItem(LEGACY_KEY);
  return positions;
}
