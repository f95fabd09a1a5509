// What the client does differently for servers before revision 3 of the protocol. Add no guess here: a server states
// any new fact in a field, or implies it with its revision.
import { messageId } from "./tab.js";
import type * as wire from "./wire.js";

const MINUTE_MS = 60_000;

/** @internal The revision of the protocol that this client implements. */
export const REVISION = 3;

/** @internal An older server ignores the flag `cancel`, and applies the write. */
export const canCancel = (revision = 0): boolean => revision >= 1;
/** @internal */
export const hasProfiles = (revision: number): boolean => revision >= 1;
/** @internal An older server reports only one unread count. */
export const hasUnreadVisible = (revision = 0): boolean => revision >= 1;
/** @internal Returns whether `watch` can request profiles. */
export const canWatchProfiles = (revision: number): boolean => revision >= 2;
/** @internal An older server ignores the `query` of `room.members`. */
export const canSearchMembers = (revision: number): boolean => revision >= 2;
/** @internal An older server rejects a strict command with `age_ms`. */
export const acceptsAge = (revision: number): boolean => revision >= 3;

/** @internal Returns the `revision` for `connect`. A 0.5 server rejects a strict `connect` that has the field. */
export const declaredRevision = (strict?: boolean): number | undefined => (strict ? undefined : REVISION);

// An older server counts a write as input unless its ID is at a full minute. IDs follow that rule on every server,
// because a retry can reach an older node.

/** @internal Returns the ID of a new write. */
export const inputId = (ms: number): string => messageId(ms % MINUTE_MS < 1 ? ms + 1 : ms);
/** @internal Returns the ID of a write that has waited too long to count as input. */
export const oldWriteId = (ms: number): string => messageId(ms - (ms % MINUTE_MS));

/** @internal Returns the offsets that an entry makes outdated. Before revision 1, no `reload` names them. */
export function guessReload(entry: wire.RoomMessage): wire.Reload | undefined {
  const all = entry.erased || entry.members?.some((m) => m.erased) || entry.changed?.settings?.history;
  return all ? { from: 1, to: entry.offset } : undefined;
}
