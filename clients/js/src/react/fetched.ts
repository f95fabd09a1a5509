import type { Message, Muster, RoomEvent, SearchOptions, Stale, wire } from "../index.js";
import { type Source, listen } from "./hub.js";
import { PagedList } from "./pages.js";
import { NONE, all, room, unset } from "./sources.js";
import type { FilesView, ListView, SearchView, ThreadsView } from "./views.js";

// The sources whose data the hooks fetch themselves, because the client keeps no current copy.

const DEBOUNCE_MS = 300;
const RENEW_MS = 30_000; // the client caches URLs until a minute before they expire
const IDLE: ListView = { loading: false, more: false, loadMore() {}, error: undefined };

/** Calls `connected` now and after each connect, and resets a list when its user signs out or is replaced. */
function followUser(muster: Muster, list: Pick<PagedList<unknown>, "reset" | "stop">, connected = () => {}) {
  let user = muster.user;
  const check = () => {
    const { state } = muster.connection;
    if (state === "closed" && !muster.me) list.reset();
    if (state !== "connected") return;
    if (user && user !== muster.user) list.reset();
    user = muster.user;
    connected();
  };
  if (muster.connected) connected();
  return all(listen(muster, ["state"], check), () => list.stop()).end;
}

export function fileUrls(message: Pick<Message, "room" | "offset" | "files"> | undefined): Source<FilesView> {
  const empty = { files: NONE, error: undefined };
  const { room = "", offset, files } = message ?? {};
  if (!room || !offset || !files?.length) return unset(empty);
  return {
    key: `files ${JSON.stringify([room, offset, files[0]?.id])}`,
    empty,
    begin({ muster }, show) {
      const list = new PagedList(
        async () => ({ items: await muster.fileUrls({ room, offset }) }),
        (files, { error }) => show({ files: error ? NONE : files, error }),
      );
      const timer = setInterval(() => muster.connected && list.reload(), RENEW_MS);
      return all(followUser(muster, list, () => list.reload()), () => clearInterval(timer));
    },
  };
}

export function search(query: string, scope: Pick<SearchOptions, "room" | "user" | "limit">): Source<SearchView> {
  if (!query.trim()) return unset({ messages: NONE, ...IDLE });
  const { room, user, limit } = scope;
  return {
    key: `search ${JSON.stringify([query, room, user, limit])}`,
    empty: { messages: NONE, ...IDLE, loading: true },
    begin({ muster }, show) {
      const fetchPage = async (after: string | undefined, signal: AbortSignal) => {
        const { messages, next } = await muster.search(query, { room, user, limit, after, signal });
        return { items: messages, next };
      };
      const list = new PagedList(fetchPage, (messages, view) => show({ messages, ...view }));
      let stop = () => clearTimeout(timer);
      const timer = setTimeout(() => (stop = followUser(muster, list, () => list.start())), DEBOUNCE_MS);
      return all(() => stop());
    },
  };
}

export function threads(id: string | undefined): Source<ThreadsView> {
  if (!id) return unset({ threads: NONE, ...IDLE });
  return {
    key: `threads ${id}`,
    empty: { threads: NONE, ...IDLE, loading: true },
    begin(hub, show) {
      const { muster } = hub;
      const fetchPage = async (before: number | undefined, signal: AbortSignal) => {
        const { threads = [], next } = await muster.threads(id, { before, signal });
        return { items: threads, next };
      };
      const list = new PagedList(fetchPage, (threads, view) => show({ threads, ...view }));
      if (muster.connected) list.start();
      return all(
        followUser(muster, list),
        hub.hold(room(id, { subscribe_only: true })), // only an entered room has `stale` events
        listen(muster, ["stale"], (stale: Stale) => stale.what === "threads" && stale.room === id && list.reload()),
        listen(muster, ["room"], (event: RoomEvent) => event.room === id && event.error && list.reset(event.error)),
      );
    },
  };
}

export const notificationSettings: Source<wire.NotificationSettings | undefined> = {
  key: "notifications",
  empty: undefined,
  begin({ muster }, show) {
    const list = new PagedList(
      async () => ({ items: [await muster.notificationSettings()] }),
      ([settings]) => show(settings),
    );
    if (muster.connected) list.start();
    return all(
      followUser(muster, list),
      listen(muster, ["stale"], ({ what }: Stale) => what === "notifications" && list.reload()),
    );
  },
};
