// Lists a room's threads. Each has a read position and an unread count of its own.
/** @import { wire } from "/v1/ui/muster.js" */
import { Avatar, Placeholder, ShowMore, createElement as h, excerptOf, useKit, useMuster } from "/v1/ui/chat.js";
import { useThreads } from "/v1/ui/chat.js";
import { Sheet, summary } from "../messenger/controls.js";
import { navigate, route } from "./route.js";

/** @param {{ room: string }} props */
export function ThreadsDialog({ room }) {
  const view = useThreads(room);
  return h(Sheet, { title: "Threads" },
    h("ul", null, view.threads.map((thread) => h(Thread, { key: thread.offset, thread }))),
    !view.threads.length && h(Placeholder, { view, empty: "No threads yet. Reply to a message to start one." }),
    h(ShowMore, { list: view }));
}

/** @param {{ thread: wire.RoomThread }} props */
function Thread({ thread: { offset, message, replies = 0, deleted_replies = 0, last, unread = 0 } }) {
  const muster = useMuster();
  const { showDialog, strings } = useKit();
  const shown = message && !muster.isBlocked(message.from ?? "") ? message : undefined;
  const onClick = () => {
    showDialog(undefined);
    navigate(route.get().place, { message: { offset: last?.offset ?? offset, reply_to: offset, thread_only: true } });
  };
  return h("li", null,
    h("button", { type: "button", className: "mu-item", onClick },
      h(Avatar, { user: shown?.from }),
      summary(shown ? excerptOf(shown, strings) : strings.earlierMessage, strings.replies(replies - deleted_replies)),
      unread > 0 && h("span", { className: "mu-badge", role: "img", "aria-label": strings.unread(unread) }, unread)));
}
