// How the computer plays Hearts: it passes its dangerous cards, ducks when it can, and discards points when it may.
/** @import { Play } from "./rules.js" */
import { currentTrick, legalCards, PASSED, PLAYERS, pointsOf, QUEEN, rankOf, suitOf, winnerOf } from "./rules.js";

/** @param {string[]} cards @param {(card: string) => number} value */
const best = (cards, value) => cards.reduce((a, b) => (value(b) > value(a) ? b : a));

/** Returns how much the computer wants to be rid of a card. @param {string} card @param {Play[]} plays */
function danger(card, plays) {
  const queenIsOut = !plays.some((play) => play.card === QUEEN);
  if (card === QUEEN) return 100;
  if (queenIsOut && suitOf(card) === "♠") return rankOf(card) > rankOf(QUEEN) ? 50 : rankOf(card) / 4;
  return rankOf(card) + 3 * pointsOf(card);
}

/** @param {string[]} hand */
export const cardsToPass = (hand) => hand.toSorted((a, b) => danger(b, []) - danger(a, [])).slice(0, PASSED);

/** @param {string[]} hand @param {Play[]} plays */
export function cardToPlay(hand, plays) {
  const [cards, trick] = [legalCards(hand, plays), currentTrick(plays)];
  const risk = (/** @type {string} */ card) => danger(card, plays);
  if (!trick.length) return best(cards, (card) => -risk(card));

  const top = winnerOf(trick).card;
  if (suitOf(cards[0]) !== suitOf(top)) return best(cards, risk);
  const isLast = trick.length === PLAYERS - 1;
  const isFree = (isLast || plays.length < PLAYERS) && !trick.some(({ card }) => pointsOf(card));
  const lower = cards.filter((card) => rankOf(card) < rankOf(top));
  if (lower.includes(QUEEN)) return QUEEN;
  if (lower.length && !isFree) return best(lower, rankOf);
  return best(cards, (card) => (card === QUEEN ? -100 : rankOf(card) * (isFree || isLast ? 1 : -1)));
}
