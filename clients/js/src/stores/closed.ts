import { conversationOf, titleOf } from "../conversation.js";
import type { Conversation, Muster, wire } from "../index.js";
import { type Source, listen } from "./hub.js";
import { NONE, all, unset } from "./sources.js";
import { type Store, storeOf } from "./store.js";

/** The user's closed rooms, most recently active first. It stays empty unless `enabled` is set. */
export function closedStore(muster: Muster, enabled = true): Store<readonly Conversation[]> {
  return storeOf(muster, enabled ? closedRooms : { ...unset<readonly Conversation[]>(NONE), key: "no closed rooms" });
}

const closedRooms: Source<readonly Conversation[]> = {
  key: "closed rooms",
  empty: NONE,
  begin({ muster }, show) {
    let controller = new AbortController();
    const reload = () => {
      controller.abort();
      controller = new AbortController();
      const { signal } = controller;
      // After a failure, the previous list stays until the next change or connect.
      if (muster.connected)
        fetchClosed(muster, signal).then(
          (rooms) => signal.aborted || show(rooms),
          () => {},
        );
    };
    reload();
    return all(
      listen(muster, ["archive", "state"], reload),
      listen(muster, ["departure"], () => (controller.abort(), show(NONE))),
      () => controller.abort(),
    );
  },
};

async function fetchClosed(muster: Muster, signal: AbortSignal): Promise<Conversation[]> {
  const rooms: Conversation[] = [];
  for (let more = true; more;) {
    const page = await muster.commands.conversations({ closed: true, before: rooms.at(-1)?.at }, { signal });
    rooms.push(...(page.conversations ?? []).map((row) => closedRoomOf(muster, row)));
    more = !!page.more;
  }
  return rooms;
}

function closedRoomOf(muster: Muster, row: wire.Conversation): Conversation {
  const closed = { ...conversationOf(row), title: titleOf(row.public), hidden: true };
  return muster.isBlocked(row.last?.from ?? "") ? { ...closed, last: undefined, last_blocked: true } : closed;
}
