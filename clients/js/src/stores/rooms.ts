import type { Conversation, Entry, ListView, Message, Muster, RoomEvent, RoomOptions, Stale } from "../index.js";
import type { MusterError, ViewState, wire } from "../index.js";
import { PagedList } from "../pages.js";
import { followUser } from "./fetched.js";
import { type Hub, type Source, listen } from "./hub.js";
import { type MemberPage, membersAfter, stateAfter } from "./members.js";
import * as sources from "./sources.js";
import type { ConversationView, ThreadView } from "./views.js";
import { type Permissions, permissionsOf } from "./permissions.js";
import { type Place, type Store, storeOf } from "./store.js";

const MAX_TIMER_MS = 2 ** 31 - 1;
const GATHER_MS = 2_000; // for the changes that cannot be applied, so that one request covers a burst
const { NONE, all } = sources;

/** A list that loads page by page and stays up to date. */
export interface ListState<T> extends ListView {
  readonly items: readonly T[];
}

export interface ConversationsState extends ViewState {
  /** The pinned conversations, and then the most recently active. Archived ones have `hidden`. */
  readonly items: readonly Conversation[];
}

/** Returns the user's conversations. Requires the client's `conversations` option. */
export function conversationsStore(muster: Muster): Store<ConversationsState> {
  return storeOf<ConversationsState>(muster, {
    key: "conversation list",
    empty: { items: NONE, status: "loading", error: undefined },
    begin(_, show) {
      let times = new Map<string, number>();
      const update = () => {
        // A blocked user's message leaves its conversation without `last`, and must not move it up.
        const items = muster.conversations
          .map((one) => (one.last ? one : { ...one, at: times.get(one.room) ?? one.at }))
          .sort((a, b) => b.pinned_at - a.pinned_at || b.at - a.at);
        times = new Map(items.map(({ room, at }) => [room, at]));
        show({ items, ...muster.viewState("conversations") });
      };
      update();
      return all(listen(muster, ["conversations", "status"], update));
    },
  });
}

/** Enters a room and returns its messages. Page through them with `muster.older` and `muster.newer`. */
export function timelineStore(
  muster: Muster,
  place: Place | undefined,
  options: Pick<RoomOptions, "at" | "top_level"> = {},
): Store<ConversationView> {
  return storeOf(muster, sources.conversation(place, options));
}

/** Returns a message and its replies. With `at`, it opens at that reply. */
export function threadStore(muster: Muster, parent: Pick<Message, "room" | "offset">, at?: number): Store<ThreadView> {
  return storeOf(muster, sources.thread(parent, at));
}

/** Returns the users who are typing in a room. */
export function typingStore(muster: Muster, room: string | undefined): Store<readonly string[]> {
  return storeOf(muster, sources.typing(room ? { room } : undefined));
}

type FetchPage<T, Cursor> = (
  room: string,
  cursor: Cursor | undefined,
  signal: AbortSignal,
) => Promise<{ items: readonly T[]; next?: Cursor | undefined }>;

/** Returns the items after an entry with `members` or `lobby`, or undefined if they must be fetched. */
type ApplyMembers<T, Cursor> = (
  page: { items: readonly T[]; next?: Cursor | undefined },
  entry: Entry,
) => readonly T[] | undefined;

/** Returns a source that fetches data of a room, and again after each `stale` event that `apply` has not covered. */
function fetched<T, Cursor>(
  what: Stale["what"],
  room: string | undefined,
  fetchPage: FetchPage<T, Cursor>,
  apply?: ApplyMembers<T, Cursor>,
): Source<ListState<T>> {
  const empty: ListState<T> =
    { items: NONE, status: "loading", loading: true, more: false, loadMore() {}, error: undefined };
  if (!room) return { ...sources.unset(empty), key: `no ${what}` };
  return {
    key: `${what} ${room}`,
    empty,
    begin(hub, show) {
      const { muster } = hub;
      const list = new PagedList<T, Cursor>(
        (cursor, signal) => fetchPage(room, cursor, signal),
        (items, view) => show({ items, ...view }),
      );
      let timer: ReturnType<typeof setTimeout> | undefined;
      const applyEntry = (entry: Entry) => {
        if (!apply || entry.room !== room || !(entry.members || entry.lobby) || timer) return;
        if (list.apply((page) => apply(page, entry))) return;
        if (entry.members?.some(({ seat, reason }) => seat || reason)) return list.reload(); // seats must not lag
        timer = setTimeout(() => {
          timer = undefined;
          list.reload();
        }, GATHER_MS);
      };
      const reload = (stale: Stale) => {
        if (stale.what !== what || stale.room !== room || (stale.described && apply)) return;
        if (!stale.offset || list.mayHave((item) => (item as Entry).offset === stale.offset)) list.reload();
      };
      return all(
        followUser(muster, list, () => list.start()),
        hub.hold(sources.room(room, { subscribe_only: true })), // only an entered room has `stale` events
        listen(muster, ["stale"], reload),
        listen(muster, ["message"], applyEntry),
        () => clearTimeout(timer),
        listen(muster, ["room"], (event: RoomEvent) => event.room === room && event.error && list.reset(event.error)),
      );
    },
  };
}

function members(muster: Muster, room: string | undefined): Source<ListState<wire.RoomMember>> {
  const fetchPage: FetchPage<wire.RoomMember, string> = async (room, after, signal) => {
    const { members = [], next } = await muster.commands.roomMembers({ room, after }, { signal });
    return { items: members, next };
  };
  return fetched("members", room, fetchPage, membersAfter);
}

/** Returns the members of a room, sorted by user ID. */
export function membersStore(muster: Muster, room: string | undefined): Store<ListState<wire.RoomMember>> {
  return storeOf(muster, members(muster, room));
}

/** Returns the members that a store has loaded, if they are current. */
function loadedMembers(hub: Hub, room: string): MemberPage | undefined {
  const { items, status, more } = hub.value(members(hub.muster, room));
  return status === "ready" ? { items, next: more ? (items.at(-1)?.user ?? "") : undefined } : undefined;
}

function roomState(hub: Hub, room: string | undefined): Source<ListState<wire.RoomState>> {
  const fetchPage: FetchPage<wire.RoomState, never> = async (room, _, signal) => ({
    items: [await hub.muster.commands.roomGet({ room }, { signal })],
  });
  return fetched("state", room, fetchPage, ({ items: [before] }, entry) => {
    const log = hub.muster.room(entry.room)?.newer ? NONE : hub.muster.messages(entry.room);
    const after = before?.lobby
      ? hub.muster.lobbies.stateAfter(before, entry)
      : before && stateAfter(before, entry, loadedMembers(hub, entry.room), log);
    return after && [after];
  });
}

/** Returns the pinned messages of a room, most recently pinned first. It follows the option `hideBlocked`. */
export function pinsStore(muster: Muster, room: string | undefined): Store<ListState<Entry>> {
  const fetchPage: FetchPage<Entry, number> = async (room, skip, signal) => {
    const { messages = [], next } = await muster.commands.pins({ room, skip }, { signal });
    return { items: messages, next };
  };
  const pins = fetched("pins", room, fetchPage);
  const isShown = ({ room, from = "" }: Entry) => room.startsWith("direct:") || !muster.isBlocked(from);
  return storeOf(muster, {
    key: `shown ${pins.key}`,
    empty: pins.empty,
    begin(hub, show) {
      const update = () => show({ ...hub.value(pins), items: hub.value(pins).items.filter(isShown) });
      const end = hub.hold(pins, update);
      update();
      return all(end, listen(muster, ["stale"], update));
    },
  });
}

/** Returns the current version of one message: null once it is deleted, and undefined until it is loaded. */
export function messageStore(
  muster: Muster,
  { room, offset = 0 }: Partial<Pick<Message, "room" | "offset">>,
): Store<Entry | null | undefined> {
  // The `stale` event for pins names each message that changes, whether it is pinned or not.
  const source = fetched<Entry, never>("pins", offset ? room : undefined, async (room) => {
    const { messages = [] } = await muster.history(room, { before: offset + 1, limit: 1 });
    return { items: messages.filter((one) => one.offset === offset && !one.deleted) };
  });
  const current = ({ items, status }: ListState<Entry>) => items[0] ?? (status === "ready" ? null : undefined);
  const { get, subscribe } = storeOf(muster, { ...source, key: `message ${room} ${offset}` });
  return { initial: undefined, get: () => current(get()), subscribe: (call) => subscribe((v) => call(current(v))) };
}

/** Returns a source that derives its value from a room's state, the token and the end of a mute. */
function fromState<T>(
  name: string,
  room: string | undefined,
  derive: (state?: wire.RoomState, error?: MusterError) => T,
): Source<T> {
  return {
    key: `${name} ${room ?? ""}`,
    empty: derive(),
    begin(hub, show) {
      const source = roomState(hub, room);
      let timer: ReturnType<typeof setTimeout> | undefined;
      const update = () => {
        const { items: [state], error } = hub.value(source);
        const mutedMs = (state?.muted_until ?? 0) - Date.now();
        clearTimeout(timer);
        if (mutedMs > 0) timer = setTimeout(update, Math.min(mutedMs, MAX_TIMER_MS));
        show(derive(state, error));
      };
      const end = hub.hold(source, update);
      update();
      return all(end, listen(hub.muster, ["state", "stale"], update), () => clearTimeout(timer));
    },
  };
}

/** Returns a room's settings, document, member count and working bots, or undefined until they are loaded. */
export function roomStore(muster: Muster, room: string | undefined): Store<wire.RoomState | undefined> {
  return storeOf(muster, fromState("details", room, (state) => state));
}

/** Returns what the user may do in a room, given their role, the room's settings and the `caps` of their token. */
export function permissionsStore(muster: Muster, room: string | undefined): Store<Permissions> {
  return storeOf(muster, fromState("permissions", room, (state, error) => permissionsOf(state, error, muster.caps)));
}
