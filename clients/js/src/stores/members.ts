import type { Entry, Message, wire } from "../index.js";

/** The first members of a room, sorted by user ID. `next` is the ID after which the others follow. */
export interface MemberPage {
  items: readonly wire.RoomMember[];
  next?: string | undefined;
}

const covers = ({ next }: MemberPage, user: string) => next === undefined || user <= next;

/** Returns a list of members after an entry. Applying the entry again has no further effect. */
export function membersAfter(page: MemberPage, { members = [], offset }: Entry): wire.RoomMember[] {
  const byUser = new Map(page.items.map((member) => [member.user, member]));
  for (const { user, role } of members) {
    const { since = offset } = byUser.get(user) ?? {};
    if (since > offset || !covers(page, user)) continue;
    if (role) byUser.set(user, { user, role, since });
    else byUser.delete(user);
  }
  return [...byUser.values()].sort((a, b) => (a.user < b.user ? -1 : 1));
}

/** Returns the members before an offset, as far as some entries name them. */
function membersIn(log: readonly Message[], before: number): Set<string> {
  const users = new Set<string>();
  for (const { user, role } of log.flatMap(({ offset = before, members = [] }) => (offset < before ? members : []))) {
    if (role) users.add(user);
    else users.delete(user);
  }
  return users;
}

/**
 * Returns a room's state after an entry that changes other users' memberships, or undefined if it must be fetched.
 * Without `joined`, a join looks like a demotion. `page` tells them apart, from before or after it. So does `log`, if
 * its entries name all members.
 */
export function stateAfter(
  state: wire.RoomState,
  entry: Entry,
  page: MemberPage | undefined,
  log: readonly Message[],
): wire.RoomState | undefined {
  const { offset, count = state.count } = entry;
  if (offset <= (state.head ?? 0)) return state;
  const logged = membersIn(log, offset);
  let members = state.members ?? 0;
  for (const { user, role, joined, seat, reason } of entry.members ?? []) {
    if (reason) return undefined; // the seat may have been only reserved
    if (joined) {
      members++;
    } else if (!role) {
      if (!seat) members--;
    } else if (page && covers(page, user)) {
      const { since = offset } = page.items.find((member) => member.user === user) ?? {};
      if (since > offset) return undefined;
      if (since === offset) members++;
    } else if (logged.size === state.members) {
      if (!logged.has(user)) members++;
    } else {
      return undefined;
    }
  }
  return { ...state, members, head: offset, count };
}
