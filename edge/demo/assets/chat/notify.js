// Telling the user of what is new: in the title, by a note on the page, and by Web Push while the page is closed.
/** @import { wire } from "../muster.js" */
import { $, draw, h, unseen } from "../shared/dom.js";
import { avatar, nameOf } from "../shared/people.js";
import { attempt, me, muster, redraw } from "../shared/session.js";
import { titleOf } from "./groups.js";
import { textOf } from "./message.js";
import { currentPlace, hrefOf } from "./place.js";

const TOAST_MS = 5_000;
let timer = 0;
/** The user has asked for notifications in this tab. Without a push service the page shows them, while it is open. */
let asked = false;

/** The client's option: what a tap on a notification opens. */
export const push = { url: `/?as=${encodeURIComponent(me)}#{room}` };

// The page's content security policy lets no text become a script, but for this one.
Object(window).trustedTypes?.createPolicy("default", {
  createScriptURL: (/** @type {string} */ url) => (url === "/muster-sw.js" ? url : null),
});

export function startNotifications() {
  muster.addEventListener("message", ({ detail }) => toast(detail)); // of all conversations, open or not
  addEventListener("hashchange", () => draw($("toast")));
  muster.addEventListener("notification", ({ detail }) => detail.room && location.assign(hrefOf(detail)));
  $("ring").onclick = () => {
    asked = !ringing();
    attempt(asked ? muster.push.subscribe().catch(explain) : muster.push.unsubscribe());
    redraw();
  };
}

const ringing = () => muster.push.state === "on" || (asked && window.Notification?.permission === "granted");

/** @param {Error} error */
function explain(error) {
  const why = { PUSH_FAILED: "The browser reaches no push service", NOT_AVAILABLE: "The server runs without --push" };
  if (error.name !== "PUSH_FAILED" && error.name !== "NOT_AVAILABLE") throw error;
  throw new Error(`${why[error.name]}, so notifications come only while this tab is open.`);
}

const loud = () => muster.conversations.filter((c) => c.muted_until <= Date.now());

export function drawNotifications() {
  $("ring").ariaPressed = String(ringing());
  $("ring").hidden = muster.push.state === "unsupported";
  const unread = loud().reduce((sum, c) => sum + c.unread, 0);
  document.title = `${unread ? `(${unread}) ` : ""}${nameOf(me)} · Muster`;
}

/** @param {wire.RoomMessage} m */
function toast(m) {
  const c = loud().find(({ room }) => room === m.room);
  if (!c || m.from === me || m.body === undefined || m.edits || muster.manualStatus.state === "dnd") return;
  const from = c.user ? nameOf(m.from) : `${nameOf(m.from)} in ${titleOf(c)}`;
  const note = h("a.row", { href: hrefOf(c) },
    avatar(m.from ?? "muster"),
    h("span.what", {}, h("b.name", {}, from), h("span.line", {}, textOf(m))));
  // What the eye sees in the open conversation is only told to screen readers.
  draw($("toast"), currentPlace()?.conversation === c ? unseen(`${from}: ${textOf(m)}`) : note);
  clearTimeout(timer);
  timer = setTimeout(() => draw($("toast")), TOAST_MS);
  if (!document.hidden || !ringing() || muster.push.state === "on") return;
  new Notification(from, { body: textOf(m), tag: m.room }).onclick = () => {
    focus();
    location.assign(hrefOf(c));
  };
}
