import type * as wire from "./wire.js";

// Applies log entries to a lobby's snapshot to get the next snapshot. clients/testdata/lobby has examples.

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** @internal Returns a value after a JSON merge patch (RFC 7386). */
export function patched(value: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const fields = new Map(Object.entries(isObject(value) ? value : {})); // a Map is safe against `__proto__` keys
  for (const [key, change] of Object.entries(patch)) {
    if (change === null) fields.delete(key);
    else fields.set(key, patched(fields.get(key), change));
  }
  return Object.fromEntries(fields);
}

/** Returns a lobby's state for a user after the next log entry. Unchanged parts keep their object identity. */
export function applied(state: wire.RoomState, entry: wire.RoomMessage, user: string): wire.RoomState {
  const now = { ...state, head: entry.offset };
  if (entry.count) now.count = entry.count;
  if (entry.lobby) now.lobby = { ...entry.lobby, seats: state.lobby?.seats };
  if (entry.changed) change(now, entry.changed);
  if (entry.members) reseat(now, entry.members, user);
  if (entry.move || entry.game) now.game = played(now, entry, user);
  return now;
}

/** @internal Returns whether the user has items or a sealed move that only a snapshot can show. */
export function lacksSecrets(game: wire.Game | undefined, user: string): boolean {
  const me = playerOf(game, user);
  if (!game || !me) return false;
  return (game.hand?.length ?? 0) !== (me.hand_size ?? 0) || (!!game.moved?.includes(me.seat) && !game.sealed);
}

/** @internal Returns whether the user's hand or `seen` has changed in a game with zones, even if its size has not. */
export function handChanged(before: wire.Game | undefined, after: wire.Game | undefined, user: string): boolean {
  return !!after?.zones?.length && playerOf(before, user)?.hand_ver !== playerOf(after, user)?.hand_ver;
}

/** @internal Returns a user as a player. One who has left and been admitted again is listed twice. */
export function playerOf(game: wire.Game | undefined, user: string): wire.GamePlayer | undefined {
  return game?.players?.filter((player) => player.user === user).at(-1);
}

/** Returns the items without the first equal one for each of `taken`. */
function without(items: wire.GameItem[], taken: wire.GameItem[]): wire.GameItem[] {
  const rest = [...items];
  for (const { pile, item } of taken) {
    const at = rest.findIndex((held) => held.pile === pile && held.item === item);
    if (at >= 0) rest.splice(at, 1);
  }
  return rest;
}

/** Returns a zone of an entry with its items, if it is open. */
function withItems(zone: wire.GameZone, before: wire.Game | undefined, move: wire.GameMove | undefined): wire.GameZone {
  if (!zone.open) return zone;
  let items = before?.zones?.find(({ name }) => name === zone.name)?.items ?? [];
  for (const { from, to, items: moved = [] } of move?.transfer ?? []) {
    if (to && from === zone.name) items = without(items, moved);
    if (to === zone.name) items = [...items, ...moved];
  }
  return { ...zone, items: items.length ? items : undefined };
}

/** Returns the game after an entry. The hand loses the items that the user shows, and gains none. */
function played({ game, lobby }: wire.RoomState, entry: wire.RoomMessage, user: string): wire.Game | undefined {
  const { move, game: status = game } = entry;
  if (!status) return undefined;
  const before = game?.start === status.start ? game : undefined;
  const userOf = (seat: number) =>
    (before?.players?.find((p) => p.seat === seat) ?? lobby?.seats?.find((s) => s.number === seat))?.user;
  const players = status.players?.map((player) => ({ ...player, user: userOf(player.seat) }));
  const hand = without(before?.hand ?? [], (move && userOf(move.seat) === user && move.show) || []);
  return {
    ...status,
    players,
    state: move?.state ? patched(before?.state, move.state) : before?.state,
    hand: hand.length ? hand : undefined,
    sealed: before?.turn === status.turn && status.moved?.length ? before.sealed : undefined,
    ...(status.zones && {
      zones: status.zones.map((zone) => withItems(zone, before, move)),
      seen: before?.seen,
    }),
    ...(before?.allies && { allies: before.allies }),
  };
}

function change(now: wire.RoomState, { settings, document }: wire.RoomChange): void {
  now.ver = now.head;
  if (settings) now.settings = { ...now.settings, ...settings, lobby: { ...now.settings?.lobby, ...settings.lobby } };
  if (document) now.document = patched(now.document, document) as wire.RoomDocument;
}

function reseat(now: wire.RoomState, changes: wire.MemberChange[], me: string): void {
  const seats = new Map(now.lobby?.seats?.map((seat) => [seat.user, seat]));
  for (const { user, seat, role, muted_until } of changes) {
    if (seat) seats.set(user, { ...seat, user });
    else seats.delete(user);
    if (user === me) Object.assign(now, { role, muted_until });
  }
  const sorted = [...seats.values()].sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
  now.lobby = { ...(now.lobby as wire.Lobby), seats: sorted };
  now.members = sorted.filter((seat) => seat.state !== "reserved" && seat.state !== "pending").length;
}
