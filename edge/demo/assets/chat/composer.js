// Writing. The client shows a message at once, sends it when it can, and stores it once whatever fails.
/** @import { Message, SendOptions } from "../muster.js" */
/** @import { Place } from "./place.js" */
import { $, button, draw, field, h, submitted } from "../shared/dom.js";
import { nameOf } from "../shared/people.js";
import { muster, redraw } from "../shared/session.js";
import { textOf } from "./message.js";
import { toEnd } from "./thread.js";

/** What is half written in the conversations that are not open. @type {Map<string, string>} */
const drafts = new Map();
/** @type {Place | undefined} */
let open;
/** @type {Message | undefined} */
let answered;

export function startComposer() {
  const draft = field("draft");
  $("composer").onsubmit = submitted(submit);
  draft.oninput = () => sayTyping(!!draft.value);
  draft.onblur = () => sayTyping(false);
  draft.onkeydown = (event) => {
    if (event.isComposing) return;
    if (event.key === "Enter" && !event.shiftKey) submit();
    else if (event.key === "ArrowUp" && !draft.value) focusLastMessage();
    else if (event.key === "Escape") replyTo(undefined);
    else return;
    event.preventDefault();
  };
}

function submit() {
  const text = field("draft").value.trim();
  if (!open || !text) return;
  send(open.to, text, { reply_to: answered?.offset });
  field("draft").value = "";
  sayTyping(false);
  replyTo(undefined);
  toEnd();
}

/** @param {Place["to"]} to @param {string} text @param {SendOptions} [how] */
export function send(to, text, how) {
  const preview = [...text.replace(/\s+/g, " ")].slice(0, 100).join(""); // for lists and notifications
  muster.send(to, { text }, { preview, ...how }).catch(() => {}); // the message itself shows what became of it
}

/** Under the same id it is the same message. @param {Message} m @param {Place} place */
export const resend = (m, { to }) => send(to, textOf(m), { client_id: m.client_id, reply_to: m.reply_to });

/** For each key: the client sends one frame in three seconds. @param {boolean} on */
function sayTyping(on) {
  if (open) muster.typing({ ...(typeof open.to === "string" ? { room: open.to } : open.to), stop: !on });
}

/** @param {Message | undefined} m */
export function replyTo(m) {
  answered = m;
  $("draft").focus();
  redraw();
}

function focusLastMessage() {
  const last = [...$("messages").querySelectorAll(".message")].at(-1);
  if (last instanceof HTMLElement) last.focus();
}

/** @param {Place | undefined} place */
export function drawComposer(place) {
  const draft = field("draft");
  if (place?.href !== open?.href) {
    sayTyping(false);
    if (open) drafts.set(open.href, draft.value);
    draft.value = drafts.get(place?.href ?? "") ?? "";
    answered = undefined;
  }
  open = place;
  draft.placeholder = muster.connected ? "Message" : "Message: it waits until you are online";
  $("composer").hidden = !place?.user && !place?.conversation;
  $("replying").hidden = !answered;
  const quote = answered && h("span.line", {}, `Reply to ${nameOf(answered.from)}: ${textOf(answered)}`);
  draw($("replying"), quote, button("Cancel", () => replyTo(undefined)));
}
