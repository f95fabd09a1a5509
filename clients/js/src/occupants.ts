import { compare } from "./frame.js";
import { backoff } from "./retry.js";
import { type Room, type RoomChange, difference } from "./room.js";
import type { SubscriptionHost, Subscriptions } from "./subscriptions.js";
import type * as wire from "./wire.js";

const SPREAD_MS = 2; // jitter per known occupant, because all of a room's clients reload its list at once

/** Applies a page of occupants, unless it is older than what the pushes have reported. */
function applyPage(room: Room, { mode, ver, occupants = [], more }: wire.RoomWindowReply): RoomChange | undefined {
  const { unseen } = room;
  if (!unseen || mode !== "merged" || !ver || compare(ver, room.ver) < 0) return undefined;
  for (const { user } of occupants) unseen.delete(user);
  const gone = more ? [] : [...unseen].filter((user) => room.occupants.has(user));
  if (!more) room.unseen = undefined;
  return room.merge(difference(room.occupants, occupants, gone));
}

/** @internal Loads the occupants of a room in `merged` mode page by page, until the server starts another list. */
export function loadOccupants(host: SubscriptionHost & { subscriptions: Subscriptions }, room: Room): void {
  const { unseen, id } = room;
  const current = () => room.unseen === unseen && host.subscriptions.room(id) === room;
  const load = (after: string) => {
    const { conn } = host.session;
    if (!conn || !current()) return;
    const apply = (page: wire.RoomWindowReply) => {
      const change = current() && applyPage(room, page);
      if (!change) return void setTimeout(load, backoff(3), after);
      host.subscriptions.report(room, change);
      load(page.occupants?.at(-1)?.user ?? after);
    };
    conn.call("room.window", { room: id, after }).then(apply, (error) => host.retry(conn, error, () => load(after)));
  };
  if (unseen?.size) setTimeout(load, Math.random() * unseen.size * SPREAD_MS, "");
  else if (unseen) load("");
}
