// The lists at the side: conversations with what is unread, and people with their presence.
/** @import { Conversation } from "../muster.js" */
/** @import { Place } from "./place.js" */
import { answers, befriend, isContact, relations } from "../shared/contacts.js";
import { $, dialog, draw, field, h, unseen } from "../shared/dom.js";
import { NO_NAME, avatar, idOf, nameOf, stateLine, statusText, typing, when } from "../shared/people.js";
import { LOBBY, attempt, complain, me, muster } from "../shared/session.js";
import { createGroup, pictureOf, titleOf, typingIn } from "./groups.js";
import { ticks } from "./message.js";
import { hrefOf } from "./place.js";

export function startLists() {
  $("new-group").onclick = askForGroup;
  $("group-form").onsubmit = () => {
    const members = [...$("group-members").querySelectorAll("input")].filter((i) => i.checked).map((i) => i.value);
    attempt(createGroup(field("group-name").value.trim(), members).then((room) => location.assign(hrefOf({ room }))));
  };
  $("new-contact").onclick = () => {
    field("contact-name").value = "";
    dialog("contact").showModal();
  };
  $("contact-form").onsubmit = () => {
    const user = idOf(field("contact-name").value);
    if (!user || user === me) complain(user ? "That is you." : NO_NAME);
    else attempt(befriend(user).then(() => location.assign(hrefOf({ user }))));
  };
}

export function askForGroup() {
  const choice = (/** @type {string} */ user) =>
    h("label.row", {}, h("input", { type: "checkbox", value: user, checked: true }), avatar(user), nameOf(user));
  $("group-members").replaceChildren(...people().map(choice));
  field("group-name").value = "";
  dialog("group").showModal();
}

/** Contacts, those who were written to, all who have the demo open, and three to begin with. */
export function people() {
  const related = [...relations.values()].filter((c) => isContact(c) || c.pending_in || c.pending_out || c.blocked);
  const known = [...related, ...muster.conversations, ...(muster.room(LOBBY)?.occupants.values() ?? [])];
  const all = new Set(["alice", "bob", "carol", ...known.flatMap(({ user }) => user ?? [])]);
  return [...all].filter((user) => user !== me).sort();
}

/** @param {Place | undefined} place */
export function drawLists(place) {
  const users = people();
  muster.watch(users); // does nothing for those who are watched already
  const rows = muster.conversations.map((c) => conversation(c, hrefOf(c) === place?.href));
  draw($("conversations"), ...rows, !rows.length && h("li.hint", {}, "None yet. Choose somebody below."));
  draw($("people"), ...users.map(person));
}

/** @param {Conversation} c @param {boolean} open */
function conversation(c, open) {
  const typists = typingIn(c);
  const muted = c.muted_until > Date.now();
  return h("li", { "data-key": c.room },
    h("a.row", { href: hrefOf(c), "aria-current": open && "page", "data-muted": muted },
      pictureOf(c),
      h("span.what", {}, h("b.name", {}, titleOf(c)), h("span.line", {}, ...(typists ? [typing(typists)] : last(c)))),
      h("span.aside", {},
        h("time", {}, when(c.at)),
        c.unread > 0 && h("span.unread", {}, h("b", {}, String(c.unread)), unseen(" unread")))));
}

/** The list has no bodies: it shows the preview that the sender has given. @param {Conversation} c */
function last({ last, user }) {
  if (!last) return ["No messages yet"];
  const text = last.deleted ? "Deleted message" : last.preview || "Message";
  if (last.from === me) return [ticks({ ...last, state: "sent" }), text];
  return [user ? text : `${nameOf(last.from)}: ${text}`];
}

/** @param {string} user */
function person(user) {
  const [presence, relation] = [muster.presence(user), relations.get(user)];
  const asks = relation?.pending_in && !relation.blocked;
  const tag = relation?.blocked ? "blocked" : relation?.pending_out ? "asked" : isContact(relation) && "contact";
  const line = [stateLine(presence), statusText(presence)].filter(Boolean).join(" · ");
  return h("li.person", { "data-key": user, "data-user": user, "data-state": presence?.state },
    h("a.row", { href: hrefOf({ user }) },
      avatar(user, presence?.state),
      h("span.what", {},
        h("b.name", {}, nameOf(user)),
        h("span.line", {}, muster.isTyping(user) ? typing("typing") : line)),
      tag && h("span.tag", {}, tag)),
    asks && h("p.actions", {}, h("span", {}, "Asks to be your contact"), ...answers(user)));
}
