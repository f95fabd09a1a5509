// The rules and the computer player of the demo's Hearts.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as rules from "../../../edge/demo/assets/cards/rules.js";
import { cardsToPass, cardToPlay } from "../../../edge/demo/assets/cards/strategy.js";

const SEATS = [4, 7, 8, 9];
const DECK = [..."♣♦♠♥"].flatMap((suit) => "2 3 4 5 6 7 8 9 10 J Q K A".split(" ").map((rank) => rank + suit));

/** Holds the hands, and logs moves as Muster does. */
class Game {
  moves = [];
  hands = new Map();
  constructor(seed) {
    this.seed = seed;
    this.deal();
  }
  get table() {
    return rules.replay(SEATS, this.moves);
  }
  /** Without a seed, each player gets one suit. */
  deal() {
    const deck = [...DECK];
    const take = () => {
      this.seed = (this.seed * 48_271) % 2_147_483_647;
      return deck.splice(this.seed % deck.length, 1)[0];
    };
    for (const seat of SEATS) this.hands.set(seat, Array.from({ length: 13 }, take));
  }
  /** Logs one turn, given the transfers of each seat. */
  turn(seats, transfersOf) {
    const turn = this.moves.length;
    this.moves.push(...seats.map((seat) => ({ turn, seat, transfer: transfersOf(seat) })));
  }
  remove(seat, cards) {
    const rest = this.hands.get(seat).filter((card) => !cards.includes(card));
    this.hands.set(seat, rest);
  }
  play(seat, card) {
    if (!card) return undefined;
    this.remove(seat, [card]);
    return [{ from: "hand", to: "table", count: 1, items: [{ pile: "deck", item: card }] }];
  }
  pass(table) {
    const passed = new Map(SEATS.map((seat) => [seat, cardsToPass(this.hands.get(seat))]));
    this.turn(SEATS, (seat) => {
      const { items, ...transfer } = rules.passMove(table, seat, passed.get(seat)).transfer[0];
      this.remove(seat, passed.get(seat));
      this.hands.get(transfer.to_seat).push(...passed.get(seat));
      return [{ ...transfer, count: items.length }];
    });
  }
  step(choose = cardToPlay) {
    const { table } = this;
    const opening = (seat) => this.play(seat, rules.legalCards(this.hands.get(seat), [])[0]);
    const playing = (seat) => this.play(seat, choose(this.hands.get(seat), table.plays));
    if (table.phase === "pass") this.pass(table);
    if (table.phase === "open") this.turn(SEATS, opening);
    if (table.phase === "play") this.turn([table.actor], playing);
    if (table.phase === "deal") this.turn([table.actor], () => rules.dealMove(table).transfer);
    if (table.phase === "deal") this.deal();
  }
  finishDeal(choose) {
    for (let n = 0; n < 60 && !["deal", "over"].includes(this.table.phase); n++) this.step(choose);
    return this.table;
  }
}

test("computers play to 100 points, passing left, right, across and not at all", () => {
  const game = new Game(1);
  const recipients = [];
  while (game.table.phase !== "over" && recipients.length < 40) {
    recipients.push(game.table.phase === "pass" ? rules.recipientOf(game.table, 4) : "nobody");
    game.finishDeal();
    game.step();
  }
  const { table } = game;
  const totals = SEATS.map((seat) => rules.totalOf(table, seat));
  assert.deepEqual([table.phase, table.cheat], ["over", undefined]);
  assert.deepEqual(recipients.slice(0, 5), [7, 9, 8, "nobody", 7]);
  for (const points of table.sheet) assert.ok([26, 78].includes(points.reduce((a, b) => a + b)));
  assert.ok(totals.some((total) => total >= 100));
  assert.ok(totals.every((total, i) => total - table.sheet.at(-1)[i] < 100));
  assert.deepEqual(rules.resultOf(table, SEATS).winners, [SEATS[totals.indexOf(Math.min(...totals))]]);
});

test("a player who takes every point shoots the moon", () => {
  const game = new Game(0);
  game.step();
  game.deal();
  assert.deepEqual(game.finishDeal().sheet, [[0, 26, 26, 26]]);
});

test("which cards can be played", () => {
  const legal = (hand, played) => {
    const plays = played.split(" ").map((card) => ({ seat: 4, card }));
    return rules.legalCards(hand.split(" "), plays).join(" ");
  };
  assert.equal(legal("3♣ 4♦ A♥", "2♣"), "3♣");
  assert.equal(legal("Q♠ 4♦ A♥", "2♣"), "4♦");
  assert.equal(legal("Q♠ A♥", "2♣"), "Q♠ A♥");
  assert.equal(legal("Q♠ A♥", "2♣ 3♣ 4♣ 5♣"), "Q♠");
  assert.equal(legal("2♥ A♥", "2♣ 3♣ 4♣ 5♣"), "2♥ A♥");
  assert.equal(legal("Q♠ A♥", "2♣ 3♣ 4♣ 5♣ 6♣"), "Q♠ A♥");
  assert.equal(legal("Q♠ A♥", "2♣ 3♣ 4♣ 5♣ 6♣ 2♥ 7♣ 8♣"), "Q♠ A♥");
});

test("a player who does not follow suit, or passes too few cards, cannot win", () => {
  const offSuit = (hand, plays) => hand.find((card) => !rules.legalCards(hand, plays).includes(card));
  const game = new Game(1);
  const table = game.finishDeal((hand, plays) => (plays.length === 1 ? offSuit : cardToPlay)(hand, plays));
  assert.deepEqual([table.phase, table.cheat], ["over", table.plays[1].seat]);
  assert.ok(!rules.resultOf(table, SEATS).winners.includes(table.cheat));

  const stingy = new Game(1);
  stingy.step();
  stingy.moves[2].transfer[0].count = 2;
  assert.equal(stingy.table.cheat, 8);
});
