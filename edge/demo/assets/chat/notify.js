// Telling the user of what is new: in the title, and by a note on the page.
/** @import { wire } from "../muster.js" */
import { $, draw, h, unseen } from "../shared/dom.js";
import { avatar, nameOf } from "../shared/people.js";
import { me, muster } from "../shared/session.js";
import { titleOf } from "./groups.js";
import { textOf } from "./message.js";
import { currentPlace, hrefOf } from "./place.js";

const TOAST_MS = 5_000;
let timer = 0;

export function startNotifications() {
  muster.addEventListener("message", ({ detail }) => toast(detail)); // of all conversations, open or not
  addEventListener("hashchange", () => draw($("toast")));
}

const loud = () => muster.conversations.filter((c) => c.muted_until <= Date.now());

export function drawTitle() {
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
}
