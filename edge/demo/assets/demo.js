// The page about presence: watch others come and go, and leave notes in their outbox.
/** @import { PresenceChange } from "./muster.js" */
/** @import { Received } from "./inbox.js" */
import { Inbox } from "./inbox.js";
import { answers, relations, startContacts } from "./shared/contacts.js";
import { $, draw, h, unseen } from "./shared/dom.js";
import { avatar, nameOf, stateNames, statusText, when } from "./shared/people.js";
import { LOBBY, me, muster, peer, redraw, signIn } from "./shared/session.js";
import { drawMe, startStatus } from "./shared/status.js";
import { drawWatched, keepAwaited, startWatched } from "./watched.js";

/** @type {Record<string, string>} */
const left = {
  explicit: "left",
  timeout: "left: connection lost",
  kicked: "was signed out by the server",
  node_lost: "left: their server is gone",
  expired: "left: session expired",
};

const inbox = new Inbox(sessionStorage, `muster.${me}.inbox`, ({ kind, from }) => {
  if (kind === "online" && from) keepAwaited(from, false);
  redraw();
});
signIn({ outbox: inbox.outbox }, drawPage);
startStatus();
startContacts();
startWatched();
muster.addEventListener("enter", ({ detail }) => noteChange(detail));
muster.addEventListener("update", ({ detail }) => noteChange(detail));
muster.addEventListener("leave", ({ detail }) => noteChange(detail));
muster.addEventListener("state", () => muster.connected && note(muster.resumed ? "The session goes on" : "Connected"));

document.title = `${nameOf(me)} · Muster`;
for (const name of document.querySelectorAll(".peer")) name.textContent = nameOf(peer);
$("open-peer").setAttribute("href", `?${new URLSearchParams({ as: peer, watch: encodeURIComponent(me) })}`);
$("to-chat").setAttribute("href", `/?as=${encodeURIComponent(me)}`);
$("inbox-clear").onclick = () => {
  inbox.clear();
  redraw();
};

function drawPage() {
  drawMe();
  drawWatched();
  drawRoom();
  drawInbox();
}

function drawRoom() {
  const all = [...(muster.room(LOBBY)?.occupants.values() ?? [])];
  draw($("room-count"), String(muster.room(LOBBY)?.count ?? ""));
  draw($("occupants"), ...all.map(({ user, state }) =>
    h("li", { "data-key": user, "data-user": user },
      avatar(user, state), h("span.name", {}, nameOf(user)), unseen(stateNames[state]))));
}

function drawInbox() {
  const asking = [...relations.values()].filter((c) => c.pending_in && !c.blocked);
  draw($("requests"), ...asking.map(({ user }) =>
    h("li", { "data-key": user },
      avatar(user), h("p", {}, `${nameOf(user)} asks to be your contact`), ...answers(user))));
  draw($("messages"), ...inbox.messages.map((m) =>
    h("li", {}, avatar(m.from ?? "muster"), h("p", {}, lineOf(m)), h("time", {}, when(m.at)))));
  $("inbox").hidden = !inbox.messages.length && !asking.length;
  $("inbox-clear").hidden = !inbox.messages.length;
}

/** @param {Received} m */
const lineOf = ({ kind, from, text }) =>
  ({
    message: `${nameOf(from)}: ${text}`,
    online: `${nameOf(from)} is here, as you wanted to know`,
    missed: `Notes that waited too long and went: ${text}`,
    reset: "What was stored for you was lost; this is what is left",
  })[kind];

/** @param {PresenceChange} change */
function noteChange({ user, presence: p, previous }) {
  if (p.state === "unknown" || (previous.state === "unknown" && p.state === "offline")) return;
  const name = nameOf(user);
  if (p.state !== previous.state) {
    const is = `is ${stateNames[p.state].toLowerCase()}${previous.state === "offline" ? " now" : ""}`;
    note(`${name} ${(p.state === "offline" && left[p.reason ?? ""]) || is}`);
  }
  if (p.state !== "offline" && statusText(p) !== statusText(previous)) note(`${name}: ${statusText(p) || "no status"}`);
}

/** @param {string} text */
function note(text) {
  $("log").prepend(h("p", {}, h("time", {}, new Date().toLocaleTimeString()), h("span", {}, text)));
  $("log").children[60]?.remove();
}
