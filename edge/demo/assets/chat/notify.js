// Notifies the user of new messages: in the tab's title, with a toast, and with Web Push while the page is closed.
/** @import { Conversation, wire } from "/v1/ui/muster.js" */
import { Avatar, createElement as h, excerptOf, placeOf, useConversations } from "/v1/ui/chat.js";
import { useEffect, useEvent, useKit, useMuster, useName, useNotificationSettings, useRoomId } from "/v1/ui/chat.js";
import { useState, useStore, useTitle } from "/v1/ui/chat.js";
import { useTabTitle } from "../messenger/app.js";
import { summary } from "../messenger/controls.js";
import { createStore } from "../messenger/store.js";
import { me } from "../shared/identity.js";
import { wantsNotification } from "./preferences.js";
import { hrefOf, navigate, usePlace } from "./route.js";

const TOAST_MS = 5_000;
const BELL = "M5 17h14l-1.5-2.5V10a5.5 5.5 0 0 0-11 0v4.5zM10 20a2.2 2.2 0 0 0 4 0";
/** Why there is no Web Push, by error name. @type {Record<string, string>} */
const NO_PUSH = {
  PUSH_FAILED: "Your browser can’t reach a push service",
  NOT_AVAILABLE: "The server was started without --push",
};

/** The client's push option: the URL that a notification opens. */
export const push = { url: `/?as=${encodeURIComponent(me)}#{room}` };

/** Whether the user wants notifications but has no Web Push, so that the open page shows them itself. */
const fromPage = createStore(false);

// The content security policy requires Trusted Types. Allow the service worker's URL and nothing else.
Object(window).trustedTypes?.createPolicy("default", {
  createScriptURL: (/** @type {string} */ url) => (url === "/muster-sw.js" ? url : null),
});

/** Turns the browser's notifications on and off. */
export function Bell() {
  const muster = useMuster();
  const { attempt } = useKit();
  const [state, setState] = useState(muster.push.state);
  useEvent(muster, "push", () => setState(muster.push.state));
  const on = useStore(fromPage) || state === "on";
  /** @param {Error} error */
  const fallBack = (error) => {
    if (!NO_PUSH[error.name]) throw error;
    fromPage.set(Notification.permission === "granted");
    throw new Error(`${NO_PUSH[error.name]}, so you get notifications only while this tab is open.`);
  };
  const onClick = () => {
    fromPage.set(false);
    attempt(() => (on ? muster.push.unsubscribe() : muster.push.subscribe().catch(fallBack)));
  };
  const label = { "aria-label": "Notifications", title: "Notifications", "aria-pressed": on };
  return state !== "unsupported" && h("button", { type: "button", className: "mu-icon-button bell", ...label, onClick },
    h("svg", { className: "mu-icon", viewBox: "0 0 24 24", "aria-hidden": true }, h("path", { d: BELL })));
}

/** @typedef {{ conversation: Conversation, message: wire.RoomMessage }} News */

export function Notifier() {
  const muster = useMuster();
  const conversations = useConversations();
  const settings = useNotificationSettings() ?? {};
  const open = useRoomId(usePlace() ?? "");
  const [news, setNews] = useState(/** @type {News | undefined} */ (undefined));
  const counted = conversations.filter((c) => c.muted_until <= Date.now() && c.level !== "none" && !c.hidden);
  useTabTitle("Chat", counted.reduce((sum, c) => sum + c.unread_visible + c.unread_replies, 0));
  useEvent(muster, "message", (message) => {
    const { room, from = "", body, edits, thread_only } = message;
    const conversation = muster.conversations.find((c) => c.room === room);
    if (!conversation || from === me || body === undefined || edits || thread_only || muster.isBlocked(from)) return;
    if (muster.manualStatus.state === "dnd" || (room === open && !document.hidden)) return;
    if (wantsNotification(settings, conversation, message)) setNews({ conversation, message });
  });
  useEffect(() => {
    const timer = news && setTimeout(() => setNews(undefined), news.message.room === open ? 0 : TOAST_MS);
    return () => clearTimeout(timer);
  }, [news, open]);
  return h("div", { className: "toast", role: "status" }, news && h(Toast, news));
}

/** @param {News} props */
function Toast({ conversation, message }) {
  const [author, title] = [useName(message.from), useTitle(conversation)];
  const heading = conversation.user || !author ? title : `${author} in ${title}`;
  const body = excerptOf(message, useKit().strings);
  useEffect(() => {
    if (!document.hidden || !fromPage.get()) return;
    new Notification(heading, { body, tag: message.room }).onclick = () => {
      focus();
      navigate(placeOf(conversation));
    };
  }, [heading, body, message, conversation]);
  return h("a", { className: "mu-item", href: hrefOf(placeOf(conversation)) },
    h(Avatar, { user: message.from }), summary(heading, body));
}
