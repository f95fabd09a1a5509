// A small game. Here are the ways into a lobby; then read teams.js, match.js and referee.js.
/** @import { JoinOptions, Lobby, wire } from "../muster.js" */
import { $, button, draw, field, h, submitted } from "../shared/dom.js";
import { drawTalk, enter, lobby } from "../shared/lobby.js";
import { avatar, nameOf } from "../shared/people.js";
import { me, muster, redraw, signIn } from "../shared/session.js";
import { play } from "./match.js";
import { drawLobby } from "./teams.js";

// Teams, code and countdown are the defaults of this kind, which --dev sets: see kinds.go.
const kind = "demo-puck";
const mine = { document: { public: { host: me } } };
const WORDS = {
  UNKNOWN_TARGET: "There is no such lobby.",
  EXPIRED: "That lobby has ended.",
  FULL: "That lobby is full.",
  kicked: "The host has removed you.",
  replaced: "You have joined another lobby in another tab.",
  gone: "You were away for too long.",
};

/** @type {wire.ListedLobby[]} */
let open = [];

signIn({}, drawGame);
setInterval(() => lobby?.status.phase === "countdown" && redraw(), 250);
muster.lobbies.watch({ kind, running: true, full: true, limit: 20 }, ({ lobbies = [] }) => {
  open = lobbies;
  redraw();
});

$("quick").onclick = () => join({ quick: { kind, sort: ["-taken"], create: mine } });
$("create").onclick = () => sit(muster.lobbies.create({ kind, ...mine, switch: true }));
$("by-code").onsubmit = submitted(() => join({ code: field("code").value }));
const named = decodeURIComponent(location.hash.slice(1));
if (named) void join(named.includes(":") ? { room: named } : { code: named });

/** Who comes too late for a team may watch. @param {JoinOptions} how */
function join(how) {
  const seat = (/** @type {string | undefined} */ type) => muster.lobbies.join({ ...how, type, switch: true });
  const late = (/** @type {Error} */ error) => ["FULL", "LOCKED"].includes(error.name);
  return sit(seat(undefined).catch((error) => (late(error) ? seat("spectator") : Promise.reject(error))));
}

/** @param {Promise<Lobby>} joining */
async function sit(joining) {
  const before = lobby;
  await enter(joining, WORDS);
  if (lobby && lobby !== before) play(lobby);
}

function drawGame() {
  const running = lobby?.status.phase === "in_game";
  $("home").hidden = $("open").hidden = !!lobby;
  $("lobby").hidden = !lobby;
  if (running && $("match").hidden) {
    $("words").blur(); // the keys are for skating now
    scrollTo(0, 0);
  }
  $("match").hidden = !running;
  const controls = matchMedia("(pointer: coarse)").matches ? "Drag here to skate." : "Skate with ← ↑ ↓ → or WASD.";
  $("how").textContent = lobby?.me?.type === "spectator" ? "You are watching." : controls;
  if (lobby) drawLobby(lobby);
  else draw($("lobbies"), ...open.map(row), !open.length && h("li.hint", {}, "None yet. Play now opens one."));
  drawTalk();
}

/** @param {wire.ListedLobby} listed */
function row({ room, taken = 0, capacity, free, phase, public: about }) {
  const [host, running] = [String(Object(about).host), phase === "in_game"];
  return h("li.row", { "data-key": room },
    avatar(host),
    h("span.what", {},
      h("b.name", {}, `${nameOf(host)}’s lobby`),
      h("span.line", {}, `${taken} of ${capacity} players${running ? " · playing" : ""}`)),
    button(free && !running ? "Join" : "Watch", () => join({ room })));
}
