// A support desk. A case is a lobby with one seat for its customer and one for an agent, and everybody has at most one
// seat in all cases: these are the defaults of the kind, see kinds.go. So nothing here has to prevent a double.
/** @import { Lobby, LobbyQuery, wire } from "../muster.js" */
import { $, button, draw, field, h, submitted } from "../shared/dom.js";
import { drawTalk, enter, lobby } from "../shared/lobby.js";
import { avatar, clock, nameOf } from "../shared/people.js";
import { attempt, me, muster, peer, redraw, signIn } from "../shared/session.js";

const kind = "demo-case";
/** The cases that have a customer and no agent, the oldest first. @satisfies {LobbyQuery} */
const WAITING = { kind, filters: [{ key: "free.agent", value: 1 }, { key: "free.customer", value: 0 }] };
const WORDS = {
  FULL: "Another agent was faster.",
  ELSEWHERE: "You have a case already: finish it first.",
  UNKNOWN_TARGET: "Nobody is waiting.",
  EXPIRED: "That case is closed.",
  closed: "The case is closed.",
};

/** @type {wire.ListedLobby[]} */
let waiting = [];

signIn({}, drawDesk);
muster.lobbies.watch(WAITING, ({ lobbies = [] }) => {
  waiting = lobbies;
  redraw();
});
// A case outlives the tab.
attempt(muster.lobbies.mine().then(({ seats = [] }) => {
  const own = seats.find((seat) => seat.group === kind);
  return own && void sit(muster.lobbies.join(own.room));
}));

$("be-peer").setAttribute("href", `?as=${peer}`);
$("next").onclick = () => sit(muster.lobbies.join({ quick: WAITING, type: "agent" }));
$("new-case").onsubmit = submitted(() => {
  const document = { public: { customer: me, topic: field("topic").value } };
  field("topic").value = "";
  return sit(muster.lobbies.create({ kind, type: "customer", document }));
});

/** The owner of a case can close it. That is its customer, until an agent is there. @param {Promise<Lobby>} joining */
async function sit(joining) {
  await enter(joining, WORDS);
  const open = lobby;
  const handOver = () => {
    const agent = open?.seats.find((seat) => seat.type === "agent" && seat.state === "taken")?.user;
    if (agent && agent !== me && open?.me?.owner) open.handOver(agent).catch(() => {}); // twice, or the agent has left
  };
  handOver();
  open?.addEventListener("change", handOver);
}

function drawDesk() {
  $("ask").hidden = $("queue").hidden = !!lobby;
  $("case").hidden = !lobby;
  if (lobby) drawCase(lobby);
  else draw($("cases"), ...waiting.map(row), !waiting.length && h("li.hint", {}, "Nobody is waiting."));
  drawTalk();
}

/** @param {wire.ListedLobby} listed */
function row({ room, created_at, public: about }) {
  const { customer, topic } = Object(about);
  return h("li.row", { "data-key": room },
    avatar(String(customer)),
    h("span.what", {},
      h("b.name", {}, String(topic)),
      h("span.line", {}, `${nameOf(String(customer))} · since ${clock(created_at)}`)),
    button("Take", () => sit(muster.lobbies.join({ room, type: "agent" }))));
}

/** @param {Lobby} open */
function drawCase(open) {
  const agent = open.me?.type === "agent";
  const other = open.seats.find((seat) => seat.user !== me && seat.state !== "pending");
  const alone = agent ? "The customer has left." : wait(open);
  const leave = agent ? "Hand it back" : "Leave";
  draw(
    $("case"),
    h("h2", {}, String(Object(open.state.document?.public).topic)),
    h("p.notice", { id: "with", role: "status" }, other ? company(other) : alone),
    h("div.actions", {},
      open.me?.owner && button("Close the case", () => attempt(open.close()), { id: "close", "data-key": "close" }),
      other && button(leave, () => attempt(open.quit()), { id: "quit", "data-key": "quit" })),
  );
}

/** @param {wire.Seat} seat */
const company = ({ user, type, state }) =>
  `${nameOf(user)} ${state === "disconnected" ? "has lost the connection" : `is your ${type}`}.`;

/** @param {Lobby} open */
function wait(open) {
  const place = waiting.findIndex(({ room }) => room === open.id) + 1;
  return place ? `Waiting for an agent. You are number ${place} in line.` : "Waiting for an agent.";
}
