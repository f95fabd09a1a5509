// What chess and the card game share during a game: clocks, and agreeing on the result.
/** @import { TurnGame, wire } from "../muster.js" */
import { h } from "../shared/dom.js";
import { lobby } from "../shared/lobby.js";
import { complain } from "../shared/session.js";

const LOW_MS = 20_000;

/** @param {number} ms @param {boolean} running @param {string} label */
export function clockFace(ms, running, label) {
  const seconds = Math.ceil(ms / 1000);
  const looks = { role: "timer", "aria-label": label, "data-running": running, "data-low": ms < LOW_MS };
  return h("span.clock", looks, `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`);
}

/** Calls `tick` several times a second while a game runs. @param {(game: TurnGame) => void} tick */
export const whilePlaying = (tick) => setInterval(() => lobby?.game && !lobby.game.winners && tick(lobby.game), 200);

let reportedTurn = "";

/**
 * Uses the user's turn to claim the result that this page has derived from the moves. The game ends when all pages
 * have claimed the same one, or as disputed if they keep disagreeing.
 * @param {TurnGame} game @param {wire.GameResult | undefined} result undefined while the rules let the game go on
 */
export function reportResult(game, result) {
  const turn = `${lobby?.id} ${game.status.turn}`;
  if (!result || !game.myTurn || turn === reportedTurn) return;
  reportedTurn = turn;
  game.claim(result).catch(complainUnlessLate);
}

/** Shows the error of a move, unless another tab or click was first or the game is over. @param {Error} error */
export function complainUnlessLate(error) {
  if (!["CONFLICT", "EXPIRED", "CLOSED"].includes(error.name)) complain(error);
}
