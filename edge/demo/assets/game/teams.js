// The lobby: its code, who sits where, and who is ready. Each button is one call of the client.
/** @import { Lobby, wire } from "../muster.js" */
import { $, button, draw, h } from "../shared/dom.js";
import { avatar, nameOf } from "../shared/people.js";
import { attempt, me, peer } from "../shared/session.js";
import { secondsOf } from "./referee.js";
import { TEAMS } from "./rules.js";

const LENGTHS = [90, 180, 30]; // of a game, in seconds

/** @param {Lobby} lobby */
export function drawLobby(lobby) {
  const { code = "", phase } = lobby.status;
  const link = { href: `?as=${peer}#${code}`, target: "_blank", rel: "noopener" };
  draw(
    $("lobby"),
    h("div.title", {},
      h("p", {}, h("span.hint", {}, "Code for friends "), h("span.code", { id: "own-code" }, code)),
      h("a.button.small", link, `Be ${nameOf(peer)}, too`)),
    h("div.pair", {}, ...TEAMS.map((type) => team(lobby, type, 2))),
    team(lobby, "spectator", 0),
    h("p.notice", { id: "phase", role: "status", "data-phase": phase }, phaseLine(lobby)),
    actions(lobby),
  );
}

/** @param {Lobby} lobby @param {string} type @param {number} places */
function team(lobby, type, places) {
  const seats = lobby.seats.filter((seat) => seat.type === type);
  const bots = Array.from({ length: places - seats.length }, () => h("li.row.bot.hint", {}, h("span.avatar"), "Bot"));
  const open = lobby.me?.type !== type && lobby.status.phase !== "in_game" && (!places || bots.length > 0);
  return h("div.team", { "data-team": type },
    h("div.title", {},
      h("h3", {}, places ? nameOf(type) : "Spectators"),
      open && button(places ? `Join ${type}` : "Watch", () => attempt(lobby.move(type)), { "data-move": type })),
    h("ul", {}, ...seats.map((seat) => player(lobby, seat)), ...bots));
}

/** @param {Lobby} lobby @param {wire.Seat} seat */
function player(lobby, { user = "", state, ready, owner }) {
  const notes = [user === me && "you", owner && "host", state === "disconnected" && "connection lost"];
  const kick = lobby.me?.owner && user !== me;
  return h("li.row.seat", { "data-key": user, "data-user": user, "data-state": state, "data-ready": ready },
    avatar(user),
    h("span.what", {}, h("b.name", {}, nameOf(user)), h("span.line", {}, notes.filter(Boolean).join(" · "))),
    ready && h("span.tag", {}, "Ready"),
    kick && button("✕", () => attempt(lobby.kick(user)), { "aria-label": `Remove ${user}`, "data-kick": user }));
}

/** @param {Lobby} lobby */
function phaseLine({ status: { phase, until = 0, cause }, seats, messages }) {
  if (phase === "countdown") return `Face-off in ${Math.max(1, Math.ceil((until - Date.now()) / 1000))} …`;
  if (phase === "allocating") return "Asking for a game server …";
  if (phase === "in_game") return "The game is on.";
  if (cause === "failed" || cause === "server_gone") return "The game server does not answer.";
  const slow = seats.filter((seat) => !seat.ready && seat.type !== "spectator").map((seat) => nameOf(seat.user));
  const { news } = Object(cause === "ended" && messages.at(-1)?.body); // the referee's last word
  const next = news ? `${news}. Another game?` : "The game begins when all are ready.";
  return `${next}${slow.length ? ` Waiting for ${slow.join(", ")}.` : ""}`;
}

/** @param {Lobby} lobby */
function actions(lobby) {
  const { ready, owner, type } = lobby.me ?? {};
  const before = lobby.status.phase !== "in_game";
  const plays = before && type !== "spectator";
  const next = { seconds: LENGTHS[(LENGTHS.indexOf(secondsOf(lobby)) + 1) % LENGTHS.length] };
  /** @param {string} id @param {string} label @param {() => Promise<void>} action */
  const act = (id, label, action, looks = "") =>
    h(`button${looks}`, { id, "data-key": id, type: "button", onclick: () => attempt(action()) }, label);
  return h("div.actions", {},
    plays && ready && act("ready", "Wait for me", () => lobby.ready(false)),
    plays && !ready && act("ready", "I am ready", () => lobby.ready(), ".primary"),
    before && owner && act("length", `Length: ${secondsOf(lobby)} s`, () => lobby.set({ document: { public: next } })),
    !before && owner && !lobby.status.address && act("stop", "End the game", () => lobby.serve({ end: true })),
    act("quit", "Leave", () => lobby.quit()));
}
