import type { Conversation, Muster } from "../index.js";
import type { Place } from "../stores/index.js";
import type { Target } from "./scrolling.js";

const placesByClient = /* @__PURE__ */ new WeakMap<Muster, Map<string, Target>>();

/** Returns a place's entry in the conversation list. */
export const conversationAt = (muster: Muster, room: Place): Conversation | undefined =>
  muster.conversations.find((one) => (typeof room === "string" ? one.room === room : one.user === room.user));

const keyOf = (muster: Muster, room: Place) =>
  JSON.stringify([muster.identity, room, conversationAt(muster, room)?.epoch]);

/** Remembers where the user is in a room's messages, until the page is closed. At the end, they have no place. */
export function savePlace(muster: Muster, room: Place, place: Target | undefined): void {
  const places = placesByClient.get(muster) ?? new Map<string, Target>();
  placesByClient.set(muster, places);
  if (place) places.set(keyOf(muster, room), place);
  else places.delete(keyOf(muster, room));
}

/** Returns where the user left a room's messages, unless they have marked one as unread since, on any device. */
export function savedPlace(muster: Muster, room: Place): Target | undefined {
  const listed = conversationAt(muster, room);
  return listed?.marked_from ? undefined : placesByClient.get(muster)?.get(keyOf(muster, room));
}
