// What chess and the card game share outside a game: finding a lobby, and the list of the user's running games.
/** @import { JoinOptions, Lobby, TurnGame, wire } from "../muster.js" */
/** @import { Child } from "../shared/dom.js" */
import { $, button, draw, field, h, submitted } from "../shared/dom.js";
import { enter, lobby } from "../shared/lobby.js";
import { avatar, nameList, summary } from "../shared/people.js";
import { muster, redraw, signIn } from "../shared/session.js";
import { setTitle } from "../shared/title.js";
import { drawLobby } from "./lobby.js";

const MESSAGES = {
  UNKNOWN_TARGET: "Game not found. Check the code and try again.",
  EXPIRED: "That game has ended.",
  FULL: "That game is full.",
  gone: "You lost your seat while you were offline.",
};

/** @type {readonly wire.OwnGame[]} */
let games = [];

/**
 * Starts a page. The seats, clocks and piles are locked room defaults of its kind, which --dev sets; see kinds.go.
 * @param {string} kind
 * @param {string} title
 * @param {(game: TurnGame) => import("./lobby.js").Panel} drawGame draws the table
 * @param {(lobby?: Lobby) => Child[]} followLobby runs before each redraw, and returns buttons for an open lobby
 */
export function startPage(kind, title, drawGame, followLobby = () => []) {
  signIn({}, () => {
    const game = lobby?.game;
    setTitle(title, lobby ? Number(!!game?.myTurn) : games.filter((own) => own.your_turn).length);
    $("home").hidden = $("own").hidden = !!lobby;
    $("side").hidden = !lobby;
    $("table").hidden = $("record").hidden = !game;
    const lobbyButtons = followLobby(lobby);
    if (lobby) drawLobby(lobby, lobbyButtons, game && drawGame(game));
    else draw($("games"), ...games.map(row), !games.length && h("li.hint", {}, "You have no running games."));
  });
  muster.lobbies.watchTurns((list) => {
    games = list.games.filter(({ room }) => room.startsWith(`${kind}:`));
    redraw();
  }, { all: true });

  $("quick").onclick = () => join({ quick: { kind, sort: ["-taken"], create: {} } });
  $("create").onclick = () => enter(muster.lobbies.create({ kind }), MESSAGES);
  $("by-code").onsubmit = submitted(() => join({ code: field("code").value }));
  const named = decodeURIComponent(location.hash.slice(1));
  if (named) void join(named.includes(":") ? { room: named } : { code: named });
}

/** Joins as a player, or as a spectator if the lobby is full or its game has started. @param {JoinOptions} how */
function join(how) {
  const joining = muster.lobbies.join(how).catch((error) => {
    if (!["FULL", "LOCKED"].includes(error.name)) throw error;
    return muster.lobbies.join({ ...how, type: "spectator" });
  });
  return enter(joining, MESSAGES);
}

/** @param {wire.OwnGame} own */
function row({ room, opponents = [], your_turn }) {
  return h("li.row", { "data-key": room },
    avatar(opponents[0] ?? ""),
    summary(nameList(opponents), your_turn ? "Your turn" : "Waiting for their move"),
    button("Open", () => join({ room })));
}
