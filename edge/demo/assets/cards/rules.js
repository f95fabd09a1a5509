// The rules of Hearts. Muster certifies that a player holds the cards that they pass and play. Each page replays the
// moves to check everything else.
/** @import { MoveOptions, PlayedMove, wire } from "../muster.js" */

export const TARGET = 100;
export const PLAYERS = 4;
export const PASSED = 3;
export const FIRST_CARD = "2♣";
export const QUEEN = "Q♠";
const TRICKS = 13;
const ALL_POINTS = 26;
const RANKS = "2 3 4 5 6 7 8 9 10 J Q K A".split(" ");
/** How many places to the left the cards go, deal by deal: left, right, across and not at all. */
const PASSES = [1, 3, 2, 0];

/** @typedef {{ seat: number, card: string }} Play */
/**
 * The public state of a game. In the phase `open`, the holder of the first card plays it, and the others do nothing.
 * @typedef {object} Table
 * @property {readonly number[]} seats clockwise
 * @property {"pass" | "open" | "play" | "deal" | "over"} phase
 * @property {number} actor the seat that plays or deals next
 * @property {Play[]} plays of the current deal
 * @property {number[][]} sheet the points of each finished deal, in the order of `seats`
 * @property {number} [cheat] the seat that has broken the rules
 */

/** @param {string} card such as "10♥" */
export const suitOf = (card) => card.slice(-1);
/** @param {string} card */
export const rankOf = (card) => RANKS.indexOf(card.slice(0, -1));
/** @param {string} card */
export const pointsOf = (card) => (card === QUEEN ? 13 : Number(suitOf(card) === "♥"));
/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/** Returns the unfinished trick. @param {Play[]} plays */
export const currentTrick = (plays) => plays.slice(plays.length - (plays.length % PLAYERS));

/** Returns the finished tricks. @param {Play[]} plays */
export const tricksOf = (plays) =>
  Array.from({ length: Math.floor(plays.length / PLAYERS) }, (_, i) => plays.slice(i * PLAYERS, (i + 1) * PLAYERS));

/** Returns the highest card of the suit that was led. @param {Play[]} trick */
export const winnerOf = (trick) =>
  trick.reduce((best, p) => (suitOf(p.card) === suitOf(best.card) && rankOf(p.card) > rankOf(best.card) ? p : best));

/** Returns the points that a seat has taken in this deal. @param {Play[]} plays @param {number} seat */
export function pointsTaken(plays, seat) {
  const won = tricksOf(plays).filter((trick) => winnerOf(trick).seat === seat);
  return sum(won.flat().map(({ card }) => pointsOf(card)));
}

/** @param {Table} table @param {number} seat */
export const totalOf = ({ seats, sheet }, seat) => sum(sheet.map((points) => points[seats.indexOf(seat)]));

/** @param {Table} table @param {number} seat @param {number} places */
const leftOf = ({ seats }, seat, places) => seats[(seats.indexOf(seat) + places) % PLAYERS];

/** Returns who gets a seat's cards in this deal. @param {Table} table @param {number} seat */
export const recipientOf = (table, seat) => leftOf(table, seat, PASSES[table.sheet.length % PASSES.length]);

/** Returns the cards of a hand that can be played next. @param {string[]} hand @param {Play[]} plays */
export function legalCards(hand, plays) {
  if (!plays.length) return hand.filter((card) => card === FIRST_CARD);
  const [lead] = currentTrick(plays);
  const following = hand.filter((card) => lead && suitOf(card) === suitOf(lead.card));
  if (following.length) return following;
  const heartsBroken = plays.some(({ card }) => suitOf(card) === "♥");
  let allowed = hand;
  if (plays.length < PLAYERS) allowed = hand.filter((card) => !pointsOf(card));
  else if (!lead && !heartsBroken) allowed = hand.filter((card) => suitOf(card) !== "♥");
  return allowed.length ? allowed : hand;
}

/** Returns the first illegal play of a finished deal, which has revealed every hand. @param {Play[]} plays */
function illegalPlay(plays) {
  return plays.find(({ seat, card }, i) => {
    const held = plays.slice(i).filter((play) => play.seat === seat);
    const hand = held.map((play) => play.card);
    return !legalCards(hand, plays.slice(0, i)).includes(card);
  });
}

/** Returns the table after a card. @param {Table} table @param {Play} play @returns {Table} */
function afterPlay(table, play) {
  const plays = [...table.plays, play];
  const actor = plays.length % PLAYERS ? leftOf(table, play.seat, 1) : winnerOf(plays.slice(-PLAYERS)).seat;
  if (plays.length < PLAYERS * TRICKS) return { ...table, phase: "play", plays, actor };

  const cheat = illegalPlay(plays)?.seat;
  if (cheat) return { ...table, phase: "over", plays, cheat };
  const taken = table.seats.map((seat) => pointsTaken(plays, seat));
  const points = taken.includes(ALL_POINTS) ? taken.map((n) => ALL_POINTS - n) : taken; // shooting the moon
  const scored = { ...table, plays, actor, sheet: [...table.sheet, points] };
  return { ...scored, phase: table.seats.some((seat) => totalOf(scored, seat) >= TARGET) ? "over" : "deal" };
}

/** @param {string} item */
const itemOf = (item) => ({ pile: "deck", item });

/** @param {Table} table @param {number} seat @param {string[]} cards @returns {MoveOptions} */
export function passMove(table, seat, cards) {
  return { transfer: [{ from: "hand", to: "hand", to_seat: recipientOf(table, seat), items: cards.map(itemOf) }] };
}

/** @param {Table} table @param {Play} play @returns {MoveOptions} */
export function playMove(table, play) {
  const { phase, actor } = afterPlay(table, play);
  return { show: [itemOf(play.card)], next: table.phase === "play" && phase !== "over" ? [actor] : undefined };
}

/** Shuffles the played cards, and deals them again. @param {Table} table @returns {MoveOptions} */
export function dealMove({ seats }) {
  const deals = seats.map((to_seat) => ({ from: "deck", to: "hand", to_seat, count: TRICKS }));
  return { transfer: [{ from: "table", to: "deck", count: PLAYERS * TRICKS }, ...deals] };
}

/** Returns what transfers do, in a form that can be compared. @param {wire.ItemTransfer[]} transfers */
function describe(transfers = []) {
  return transfers.map(({ from, to, to_seat = 0, count, items }) => [from, to, to_seat, count ?? items?.length]).join();
}

const ONE_CARD = describe([{ from: "hand", to: "table", count: 1 }]);

/** @param {PlayedMove} move */
const cardOf = (move) => move.transfer?.[0].items?.[0].item ?? "";

/** Returns whether the rules allow a move. @param {Table} table @param {PlayedMove} move @param {boolean} sealed */
function isAllowed(table, move, sealed) {
  const [did, { phase, actor }] = [describe(move.transfer), table];
  if (sealed !== isSealed(table)) return !did; // such a turn can only be handed on
  if (phase === "pass") return did === describe(passMove(table, move.seat, Array(PASSED).fill("")).transfer);
  if (phase === "open") return !did || (did === ONE_CARD && cardOf(move) === FIRST_CARD);
  if (move.seat !== actor) return !did;
  return did === (phase === "deal" ? describe(dealMove(table).transfer) : ONE_CARD);
}

/** Returns whether all players must move at once. @param {Table} table */
export const isSealed = ({ phase }) => phase === "pass" || phase === "open";

/** Returns the table after the moves of one turn. @param {Table} table @param {PlayedMove[]} moves @returns {Table} */
function afterTurn(table, moves) {
  if (table.phase === "over") return table;
  if (moves.some(({ missed }) => missed)) return { ...table, phase: "over" }; // Hearts needs all four
  const cheat = moves.find((move) => !isAllowed(table, move, moves.length === PLAYERS))?.seat;
  if (cheat) return { ...table, phase: "over", cheat };
  const move = moves.find(({ transfer }) => transfer?.length);
  if (!move) return table;
  if (table.phase === "pass") return { ...table, phase: "open" };
  if (table.phase !== "deal") return afterPlay(table, { seat: move.seat, card: cardOf(move) });
  return { ...table, phase: recipientOf(table, move.seat) === move.seat ? "open" : "pass", plays: [] };
}

/** Returns the table after a game's moves. @param {readonly number[]} seats @param {readonly PlayedMove[]} moves */
export function replay(seats, moves) {
  /** @type {Map<number, PlayedMove[]>} */
  const turns = new Map();
  for (const move of moves) turns.set(move.turn, [...(turns.get(move.turn) ?? []), move]);
  /** @type {Table} */
  const start = { seats, phase: "pass", actor: 0, plays: [], sheet: [] };
  return [...turns.values()].reduce(afterTurn, start);
}

/** The lowest score wins. @param {Table} table @param {number[]} active the seats that have not forfeited */
export function resultOf(table, active) {
  const honest = active.filter((seat) => seat !== table.cheat);
  const lowest = Math.min(...honest.map((seat) => totalOf(table, seat)));
  return { winners: honest.filter((seat) => totalOf(table, seat) === lowest) };
}
