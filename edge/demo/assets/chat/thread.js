// The open conversation: its messages, older ones as the user scrolls back, and how far they are read.
/** @import { Conversation, Message } from "../muster.js" */
/** @import { Place } from "./place.js" */
import { $, draw, h } from "../shared/dom.js";
import { icon } from "../shared/icons.js";
import { devices, nameOf, sameDay, stateLine, statusText, typing } from "../shared/people.js";
import { muster, redraw } from "../shared/session.js";
import { groupOf, pictureOf, titleOf, typingIn } from "./groups.js";
import { isMine, message, notice } from "./message.js";

const date = new Intl.DateTimeFormat([], { dateStyle: "full" }).format;
const ENTERED = 20; // rooms: going back to one shows it at once, also while offline
/** The latest first. @type {string[]} */
let entered = [];
let open = "";
/** The offset after which "New messages" stands. @type {number | undefined} */
let newAfter;
let loading = false;

// The scroller is a reversed column: it is at 0 at the end, and stays where it is when older messages come.
const atEnd = () => $("scroller").scrollTop > -40;
const nearTop = () => $("scroller").scrollHeight + $("scroller").scrollTop < $("scroller").clientHeight + 300;

export function startThread() {
  $("scroller").onscroll = () => (atEnd() !== $("latest").hidden || nearTop()) && redraw();
  $("latest").onclick = () => {
    toEnd();
    $("draft").focus();
  };
  $("messages").onkeydown = (event) => {
    const all = [...$("messages").querySelectorAll(".message"), $("draft")];
    const at = all.findIndex((element) => element.contains(document.activeElement));
    const next = { ArrowUp: all[at - 1], ArrowDown: all[at + 1], Escape: $("draft") }[event.key];
    if (!(next instanceof HTMLElement)) return;
    event.preventDefault();
    next.focus();
  };
}

export function toEnd() {
  $("scroller").scrollTop = 0;
  newAfter = undefined;
}

/** @param {Place | undefined} place */
export function drawThread(place) {
  const c = place?.conversation;
  const opened = open !== (c?.room ?? "");
  open = c?.room ?? "";
  if (!place) return;
  if (opened) toEnd();
  if (opened && c) enter(c.room);
  if (place.user) muster.watch(place.user);
  const looking = !document.hidden && atEnd();
  if (c?.unread && (opened || !looking)) newAfter ??= c.read;

  const messages = muster.messages(place.to);
  draw($("heading"), ...heading(place));
  draw($("messages"), beginning(place), ...rows(messages, place));
  draw($("latest"), icon("down"), c?.unread ? `${c.unread} new` : "Latest");
  $("latest").hidden = atEnd();
  if (!c || !messages.some((m) => m.offset)) return;
  if (looking) muster.read(c.room); // cheap: the client sends one frame a second, and none if nothing is new
  if (nearTop()) loadOlder(c);
}

/** A room shows its messages to who has entered it. @param {string} room */
function enter(room) {
  muster.enter(room);
  entered = [room, ...entered.filter((other) => other !== room)];
  for (const other of entered.splice(ENTERED)) muster.leave(other);
}

/** @param {Conversation} c */
function loadOlder({ room }) {
  if (loading || !muster.connected || !muster.room(room)?.more) return;
  loading = true;
  const done = () => {
    loading = false;
    redraw();
  };
  muster.older(room).then(done, () => setTimeout(done, 3_000));
}

/** @param {Place} place */
function heading({ user, conversation }) {
  if (!user && !conversation) return [h("h2.name", { id: "title", tabindex: -1 }, "Conversation")];
  const c = { room: conversation?.room ?? "", user };
  const presence = user ? muster.presence(user) : undefined;
  const about = user ? [stateLine(presence), statusText(presence)] : [groupOf(c.room).members.map(nameOf).join(", ")];
  const line = typingIn(c) ? typing(typingIn(c)) : about.filter(Boolean).join(" · ");
  const title = h("h2.name", { id: "title", tabindex: -1 }, titleOf(c));
  return [pictureOf(c), h("div.what", {}, title, h("p.line", {}, line)), ...devices(presence)];
}

/** What stands above the first message that is shown. @param {Place} place */
function beginning({ user, conversation }) {
  const line = (/** @type {string} */ text) => h("li.notice", { "data-key": "beginning" }, text);
  if (conversation) {
    const wait = muster.connected ? "Loading earlier messages …" : "Earlier messages come when you are online.";
    return muster.room(conversation.room)?.more && line(wait);
  }
  if (!muster.user) return line("Loading …");
  return line(user ? `Say hello to ${nameOf(user)}.` : "You are not in this conversation.");
}

/**
 * Messages, with a line for each new day and one before those that are unread.
 * @param {readonly Message[]} all @param {Place} place
 */
function rows(all, place) {
  const firstNew = all.find((m) => (m.offset ?? 0) > (newAfter ?? Infinity) && !isMine(m) && m.body !== undefined);
  return all.flatMap((m, i) => [
    (i === 0 || !sameDay(m.at, all[i - 1].at)) && h("li.notice.day", {}, sameDay(m.at) ? "Today" : date(m.at)),
    m === firstNew && h("li.notice.new", { "data-key": "new" }, "New messages"),
    m.body !== undefined || m.deleted ? message(all, i, place) : !place.user && notice(m),
  ]);
}
