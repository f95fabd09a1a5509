// What the client does differently for servers before revision 4 of the protocol. Add no guess here: a server states
// any new fact in a field, or implies it with its revision.
import type { ErrorDetails } from "./error.js";
import { messageId } from "./tab.js";
import type * as wire from "./wire.js";

const MINUTE_MS = 60_000;

/** @internal The revision of the protocol that this client implements. */
export const REVISION = 4;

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
/** @internal An older server rejects a strict command with `partial`. */
export const hasPartialLists = (revision = 0): boolean => revision >= 3;
/** @internal Without `sync`, the client loads the whole list, and reads the logs of its saved windows. */
export const canSync = (revision = 0): boolean => revision >= 4;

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

// An older node gives errors no reason, so it is inferred from their wording. No other file may match a message.

const CLIENT_REASONS: [string, RegExp][] = [
  ["message_lost", /^epoch:/],
  ["wrong_device", /^the token is for another device$/],
  ["invalid_device_id", /^connect\.device_id\b/],
  ["invalid_session_id", /^connect\.session_id\b/],
  ["invalid_outbox", /^connect\.outbox\b/],
];

/** @internal Returns an error's reason. Of an older node's, it knows only those that the client acts on. */
export const reasonOf = ({ reason, message }: ErrorDetails & Error): string | undefined =>
  reason ?? CLIENT_REASONS.find(([, wording]) => wording.test(message))?.[0];

const ROOM_MUTED = /^the user is muted for another (\d+) ms$/;

/** Muster's own messages for PERMISSION_DENIED. Any other one is a moderation hook's, so each pattern is narrow. */
const DENIALS: [string, RegExp][] = [
  ["muted", /^the user is muted$/],
  ["room_banned", /^the user is banned from the room$/],
  ["room_closed", /^the room is closed$/],
  ["member_required", /^only members can send to this room$|^only: the sender must be a member$/],
  ["moderator_required", /^only moderators can (send to this room|add members|pin and unpin|list bans|reserve seats)/],
  ["moderator_required", /^only moderators can (change the document|mention everyone in|move other|send or end this)/],
  ["moderator_required", /^only moderators can assign (or vacate )?seats |^only the author or a moderator can delete /],
  ["owner_required", /^only the (owner can (assign roles|change settings|end a room)$|owner of the lobby |party's )/],
  ["", /^((room|lobby|send|settings)\.\S+|term|cast|typing): |\bonly the (game server or the )?backend can /],
  ["", /(^|: )the token (does not allow|is restricted to|is for another) |^rejected by the moderation hook$/],
  ["", /^\S+ is not invited$|^users cannot (be added to a lobby|list rooms of) |^no member owns this lobby/],
  ["", /^only moderators can .+, and only the owner |^only the author can edit a message$|^make another member the /],
  ["", /^not allowed in a direct room$|^the room does not allow private messages$|^a request with this client_id /],
  ["", /^only players can be ready$|^players cannot change the teams |^the user does not play in this game/],
];

/** @internal Returns the details that the kit needs to describe an error, also if an older node has left them out. */
export function detailsOf(name: string, message: string, given: ErrorDetails = {}): ErrorDetails {
  if (given.reason || name !== "PERMISSION_DENIED") return given;
  const mutedMs = ROOM_MUTED.exec(message)?.[1];
  if (mutedMs) return { reason: "room_muted", until: Date.now() + Number(mutedMs) };
  const denial = DENIALS.find(([, wording]) => wording.test(message));
  if (denial) return { reason: denial[0] };
  // The node that calls the hook is the one that the client is connected to.
  return (given.serverRevision ?? 0) < 3 ? { reason: "moderated", data: { text: message } } : given;
}
