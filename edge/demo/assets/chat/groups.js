// Groups are rooms of the kind "team". The name of one stands in its document.
import { h } from "../shared/dom.js";
import { icon } from "../shared/icons.js";
import { avatar, colourOf, nameOf } from "../shared/people.js";
import { me, muster, redraw } from "../shared/session.js";

/** @typedef {{ name: string, members: string[], role?: string }} Group */
/** @type {Map<string, Group>} */
const groups = new Map();
/** Those that were asked for since they last changed. @type {Set<string>} */
const asked = new Set();

export function startGroups() {
  muster.addEventListener("message", ({ detail }) => (detail.members || detail.changed) && asked.delete(detail.room));
  muster.addEventListener("state", () => asked.clear()); // an answer may have gone with the connection
}

/** What is known of a group; the page is drawn again when that is more. @param {string} room @returns {Group} */
export function groupOf(room) {
  if (muster.connected && !asked.has(room)) {
    asked.add(room);
    load(room).then(redraw, () => {}); // the user has just left it, or the next connection asks again
  }
  return groups.get(room) ?? { name: "…", members: [] };
}

/** @param {string} room */
async function load(room) {
  const [state, page] = await Promise.all([muster.call("room.get", { room }), muster.call("room.members", { room })]);
  const members = page.members.map((member) => member.user);
  groups.set(room, { name: nameIn(state.document) || members.map(nameOf).join(", "), members, role: state.role });
}

/** @param {{ public?: unknown } | undefined} document any JSON that a moderator has written */
export function nameIn(document) {
  const { name } = Object(document?.public);
  return typeof name === "string" ? name : "";
}

/** @param {string} name @param {string[]} members */
export async function createGroup(name, members) {
  const { room } = await muster.createRoom({ kind: "team", members });
  await muster.change("room.set", { room, document: { public: { name } } });
  return room;
}

// A conversation is with a user or a group.

/** @param {{ room: string, user?: string }} c */
export const titleOf = ({ room, user }) => (user ? nameOf(user) : groupOf(room).name);

/** @param {{ room: string, user?: string }} c */
export function pictureOf({ room, user }) {
  if (user) return avatar(user, muster.presence(user)?.state ?? "unknown");
  return h("span.avatar.group", { "aria-hidden": "true", "data-colour": colourOf(room) }, icon("group"));
}

/** Such as "Bob is typing"; nothing if nobody is. @param {{ room: string, user?: string }} c */
export function typingIn({ room, user }) {
  if (user) return muster.isTyping(user) ? "typing" : "";
  const names = groupOf(room).members.filter((member) => member !== me && muster.isTyping(member, room)).map(nameOf);
  return names.length ? `${names.join(", ")} ${names.length > 1 ? "are" : "is"} typing` : "";
}
