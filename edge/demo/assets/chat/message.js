// One message: its text, ticks and reactions, and what can be done with it.
/** @import { Message } from "../muster.js" */
/** @import { Place } from "./place.js" */
import { $, button, h, item, unseen } from "../shared/dom.js";
import { icon } from "../shared/icons.js";
import { clock, colourOf, nameOf } from "../shared/people.js";
import { attempt, me, muster } from "../shared/session.js";
import { replyTo, resend } from "./composer.js";
import { nameIn } from "./groups.js";

const EMOJI = ["👍", "❤️", "😂", "😮", "🎉"];
const RUN_MS = 5 * 60_000; // messages of one author within this time stand together

/** @param {Message} m */
export const isMine = (m) => m.from === me || m.state !== "sent";

/**
 * This chat writes {"text": …}; other programs may write any JSON.
 * @param {Pick<Message, "body" | "text" | "open">} m
 */
export function textOf({ body, text, open }) {
  const said = text ?? Object(body).text ?? (open ? "…" : body); // text: of a message that grows
  return typeof said === "string" ? said : (JSON.stringify(said) ?? "Deleted message");
}

/** How far a message of this user has come. @param {Message} m */
function progress({ state, room, offset = Infinity }) {
  const { delivered = 0, read = 0 } = muster.ticks(room) ?? {};
  return offset <= read ? "read" : offset <= delivered ? "delivered" : state;
}

/** @param {Message} m */
export function ticks(m) {
  const state = progress(m);
  const shape = { read: "delivered", failed: "close" }[String(state)] ?? state;
  return h("span.ticks", { "data-state": state, role: "img", "aria-label": state, title: state }, icon(shape));
}

/** @param {readonly Message[]} all @param {number} i which of them @param {Place} place */
export function message(all, i, place) {
  const [m, before] = [all[i], all[i - 1]];
  const mine = isMine(m);
  const run = before?.body !== undefined && before.from === m.from && m.at - before.at < RUN_MS;
  const quoted = m.reply_to ? all.find((other) => other.offset === m.reply_to) : undefined;
  const tabindex = i === all.length - 1 ? 0 : -1; // one stop for the Tab key; the arrows lead to the others
  const key = `${mine || m.from} ${m.client_id ?? m.offset}`; // the same before and after it is stored
  // The client makes another object of a message that changes.
  return item(key, [m, run, quoted, tabindex, mine && progress(m)], () =>
    h("li.message", { "data-mine": mine, "data-run": run, tabindex },
      bubble(m, !mine && !run && !place.user, quoted),
      m.state === "sent" && !m.deleted && tools(m),
      !!m.reactions?.length && h("div.reactions", {}, ...m.reactions.map(({ key, count }) => reaction(m, key, count))),
      m.error && failure(m, place)));
}

/** @param {Message} m @param {boolean} named @param {Message} [quoted] */
function bubble(m, named, quoted) {
  const author = isMine(m) ? "You" : nameOf(m.from);
  const edited = !!m.edited_at && !m.deleted && !m.text;
  return h("div.bubble", {},
    named ? h("b.author", { "data-colour": colourOf(m.from ?? "") }, author) : unseen(`${author}: `),
    !!m.reply_to && h("blockquote", {}, quoted ? `${nameOf(quoted.from)}: ${textOf(quoted)}` : "An earlier message"),
    h(m.deleted ? "i.text" : "span.text", { dir: "auto" }, textOf(m)),
    h("span.meta", {}, edited && "edited", h("time", {}, clock(m.at)), isMine(m) && ticks(m)));
}

/** @param {Message} m @param {string} key @param {number} [count] */
function reaction(m, key, count) {
  const mine = !!m.reactions?.some((r) => r.key === key && r.mine);
  const toggle = () => attempt(muster.react(m, key, !mine));
  return button(count ? `${key} ${count}` : key, toggle, { "data-key": key, "aria-pressed": String(mine) });
}

/** @param {Message} m */
function tools(m) {
  /** @param {string} label @param {() => unknown} onclick */
  const tool = (label, onclick) =>
    h("button.small", { type: "button", "aria-label": label, title: label, onclick }, icon(label.toLowerCase()));
  return h("div.tools", { role: "group", "aria-label": "React, or more" },
    ...EMOJI.map((key) => reaction(m, key)),
    tool("Reply", () => replyTo(m)),
    isMine(m) && tool("Delete", () => attempt(muster.delete(m).then(() => $("draft").focus()))));
}

/** @param {Message} m @param {Place} place */
const failure = (m, place) =>
  h("p.actions.fault", {}, `Not sent: ${m.error?.message}`,
    button("Try again", () => resend(m, place)),
    button("Discard", () => muster.cancel(m)));

/** An entry that is no message: what has happened to a group. @param {Message} m */
export function notice({ from, offset, members = [], changed }) {
  const added = members.filter(({ user, role }) => user !== from && role === "member").map(({ user }) => nameOf(user));
  const name = nameIn(changed?.document);
  const lines = [
    offset === 1 && `${nameOf(from)} started the group${added.length ? ` with ${added.join(", ")}` : ""}.`,
    offset !== 1 && members.some(({ user, role }) => user === from && role) && `${nameOf(from)} joined.`,
    offset !== 1 && added.length > 0 && `${nameOf(from)} added ${added.join(", ")}.`,
    ...members.map(({ user, role }) => !role && `${nameOf(user)} ${user === from ? "left" : "was removed"}.`),
    name && `${nameOf(from)} named the group “${name}”.`,
  ].filter(Boolean);
  return lines.length > 0 && h("li.notice", { "data-key": offset }, lines.join(" "));
}
