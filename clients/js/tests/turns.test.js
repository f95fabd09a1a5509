import { test } from "node:test";
import assert from "node:assert/strict";
import { Hall, ROOM, Socket, client, entered, pass, turn, up, welcome } from "./harness.js";

const card = (item) => ({ pile: "deck", item });

/** The server's side of a game between alice, who has seat 1 and begins, and bob. */
class Table extends Hall {
  hand = [];
  sealed = undefined;
  status = { start: 1, turn: 1, first_turn: 1, waiting: [1] };
  constructor() {
    super();
    this.add({});
  }
  /** Appends an entry with the game's status, unless `game` is null. */
  add(entry, game = {}) {
    const players = [{ seat: 1, hand_size: this.hand.length, clock_ms: 9_000 }, { seat: 2, clock_ms: 7_000 }];
    this.status = { ...this.status, players, ...game };
    const offset = this.entries.length + 1;
    this.entries.push({ room: ROOM, offset, at: 1_000 + offset, ...entry, ...(game && { game: this.status }) });
    return { push: { messages: [this.entries.at(-1)] } };
  }
  move(body, more) {
    const { turn, waiting: [seat] } = this.status;
    return this.add({ move: { turn, seat, body, ...more } }, { turn: turn + 1, waiting: [3 - seat] });
  }
  get state() {
    const users = ["alice", "bob"];
    const players = this.status.players.map((player, i) => ({ ...player, user: users[i] }));
    const lobby = { phase: "in_game", seats: users.map((user, i) => ({ user, number: i + 1, state: "taken" })) };
    const game = { ...this.status, players, hand: this.hand, sealed: this.sealed };
    const settings = { lobby: { turn_ms: 60_000 } };
    return { room: ROOM, epoch: this.epoch, head: this.entries.length, role: "member", settings, lobby, game };
  }
  async answer(socket) {
    await super.answer(socket);
    const get = socket.sent.find((c) => (c["room.get"] || c["room.join"]) && !this.answered.has(c));
    if (!get) return;
    this.answered.add(get);
    socket.say({ id: get.id, [get["room.get"] ? "room.get" : "room.join"]: this.state });
    await this.answer(socket);
  }
}

async function playing(table = new Table()) {
  const m = client();
  const socket = await up(m);
  const joining = m.lobbies.join(ROOM);
  await table.answer(socket);
  return { m, table, socket, lobby: await joining };
}

async function reply(socket, method, answer) {
  await turn();
  const { id } = socket.of(method).at(-1);
  socket.say(answer.code ? { id, error: answer } : { id, [method]: answer });
  await turn();
}

async function reconnect(socket, welcomed = entered) {
  socket.break();
  await pass(1_000);
  return welcome(Socket.all.at(-1), welcomed);
}

const bodies = ({ game }) => game.moves.map((move) => move.body);
const numbers = (n) => Array.from({ length: n }, (_, i) => i);

test("a game has all its moves after a late join, lost pushes and a long disconnect", async () => {
  const table = new Table();
  for (const n of numbers(250)) table.move(n);
  const { socket, lobby } = await playing(table);
  assert.deepEqual(bodies(lobby), numbers(250));
  assert.deepEqual(lobby.game.moves.slice(0, 2).map((move) => move.user), ["alice", "bob"]);
  assert.equal(socket.of("lobby.token").length, 0);

  const wrong = [];
  lobby.addEventListener("change", () => {
    const { loaded, myTurn, moves, status } = lobby.game;
    if (loaded ? moves.length !== status.turn - 1 : myTurn) wrong.push(status.turn);
  });
  table.move(250);
  const pushed = table.move(251);
  socket.say(pushed, pushed);
  await table.answer(socket);
  for (let n = 252; n < 1_000; n++) table.move(n);
  await table.answer(await reconnect(socket));
  assert.deepEqual([bodies(lobby), lobby.game.myTurn, wrong], [numbers(1_000), true, []]);
});

test("the moves that a snapshot skips are read from the log, and so is the hand after a draw", async () => {
  const { table, socket, lobby } = await playing();
  table.hand = [card("ace")];
  socket.say(table.move(0, { draw: [{ pile: "deck", count: 1, to: 1 }] }));
  assert.equal(lobby.game.loaded, false);
  table.move(1);
  await table.answer(socket);
  assert.deepEqual([bodies(lobby), lobby.game.hand, lobby.game.myTurn], [[0, 1], [card("ace")], true]);

  table.hand = [];
  socket.say(table.move(2, { show: [card("ace")] }));
  assert.deepEqual([lobby.game.hand, lobby.game.loaded], [[], true]);
});

test("a move is pending until the game shows it, and is for the turn that the player saw", async () => {
  const { table, socket, lobby } = await playing();
  const seen = lobby.game;
  let done = false;
  const moving = seen.move("e4").then(() => (done = true));
  await reply(socket, "lobby.move", { head: 2 });
  assert.deepEqual([done, lobby.game.myTurn, lobby.game.pending.body], [false, false, "e4"]);
  socket.say(table.move("e4"), table.move("e5"));
  await moving;
  assert.deepEqual([lobby.game.myTurn, lobby.game.pending], [true, undefined]);

  const failures = [];
  for (const game of [seen, lobby.game]) {
    const failing = game.move("d4").catch((error) => failures.push(error.name));
    await reply(socket, "lobby.move", { code: 123, name: "CONFLICT" });
    await failing;
  }
  assert.deepEqual(socket.of("lobby.move").map((c) => c["lobby.move"].turn), [1, 1, 3]);
  assert.deepEqual([failures, lobby.game.myTurn], [["CONFLICT", "CONFLICT"], true]);
});

test("a sealed move is pending until it has been fetched, and a turn's moves appear together", async () => {
  const { table, socket, lobby } = await playing();
  const moving = lobby.game.move("rock");
  table.sealed = { turn: 1, seat: 1, body: "rock" };
  socket.say(table.add({}, { waiting: [2], moved: [1] }));
  await reply(socket, "lobby.move", { head: 2 });
  assert.equal(lobby.game.pending?.body, "rock");
  await table.answer(socket);
  await moving;
  assert.deepEqual([lobby.game.status.sealed.body, lobby.game.pending], ["rock", undefined]);

  const counts = new Set();
  lobby.addEventListener("change", () => counts.add(lobby.game.moves.length));
  socket.say(table.add({ move: table.sealed }, null));
  socket.say(table.add({ move: { turn: 1, seat: 2, body: "paper" } }, { turn: 2, waiting: [1, 2], moved: [] }));
  assert.deepEqual([[...counts], lobby.game.status.sealed], [[0, 2], undefined]);
});

test("a deletion reloads the moves, and a rematch starts without any", async () => {
  const { table, socket, lobby } = await playing();
  socket.say(table.move("rude"), table.move("fine"));
  table.entries[1] = { ...table.entries[1], move: { turn: 1, seat: 1, deleted: true } };
  socket.say(table.add({ reload: { from: 2, to: 2 } }, null));
  await table.answer(socket);
  assert.deepEqual(bodies(lobby), [undefined, "fine"]);

  assert.equal(lobby.game.winners, undefined);
  socket.say(table.add({}, { waiting: [], cause: "agreed", result: { winners: [2] } }));
  assert.deepEqual(lobby.game.winners.map(({ user }) => user), ["bob"]);
  socket.say(table.add({}, { start: 6, turn: 4, waiting: [1], cause: undefined, result: undefined }));
  assert.deepEqual([bodies(lobby), lobby.game.myTurn], [[], true]);
});

test("clocks run by the server's time, and only for the player to move", async () => {
  const m = client();
  const table = new Table();
  const socket = await up(m, { server_at: 5_002_000 });
  table.add({}, { since: 5_000_000, until: 5_009_000 });
  const joining = m.lobbies.join(ROOM);
  await table.answer(socket);
  const { game } = await joining;
  const [mine, his] = game.players.map((player) => game.clock(player));
  assert.ok(mine <= 7_000 && game.timeLeft() <= mine, `${mine} ms`);
  assert.equal(his, 7_000);
});

test("the list of turns follows pushes, reconnects and the lobbies that the client is in", async () => {
  const { m, table, socket } = await playing();
  let shown;
  const stop = m.lobbies.watchTurns(({ games, status }) => (shown = `${status} ${games.map((g) => g.room)}`));
  const answer = async (to, ...rooms) => {
    await reply(to, "lobby.turns", { games: rooms.map((room) => ({ room })) });
    assert.equal(shown, `ready ${rooms}`);
  };
  await answer(socket, ROOM);
  socket.say(table.move("e4"));
  await answer(socket);
  socket.say({ push: { stale: [{ command: "lobby.turns" }] } });
  await answer(socket, "chess:b");
  socket.break();
  await turn();
  assert.equal(shown, "stale chess:b");
  await pass(1_000);
  const next = await welcome(Socket.all.at(-1), entered);
  await answer(next, "chess:c");
  stop();
  next.say({ push: { stale: [{ command: "lobby.turns" }] } });
  await turn();
  assert.equal(next.of("lobby.turns").length, 1);
});

test("with zones, a hand that keeps its size is fetched again, also if it changes during the fetch", async () => {
  const table = new Table();
  const swap = (item, hand_ver) => {
    table.hand = [card(item)];
    const players = [{ seat: 1, hand_size: 1, hand_ver }, { seat: 2 }];
    return table.add({}, { players, zones: [{ name: "table", open: true }] });
  };
  swap("ace", 1);
  const { socket, lobby } = await playing(table);
  const usable = [];
  lobby.addEventListener("change", () => lobby.game.myTurn && usable.push(lobby.game.hand[0].item));
  socket.say(swap("king", 2));
  assert.equal(lobby.game.loaded, false);
  await turn();
  const [get, outdated] = [socket.of("room.get").at(-1), table.state];
  table.answered.add(get);
  socket.say(swap("queen", 3), { id: get.id, "room.get": outdated });
  await table.answer(socket);
  assert.deepEqual([...new Set(usable)], ["queen"]);
});

test("a call leaves the turn to the player, and claims and offers name their kind", async () => {
  const { socket, lobby } = await playing();
  const { game } = lobby;
  const sent = async (sending) => {
    await turn();
    const { room, client_id, ...move } = socket.of("lobby.move").at(-1)["lobby.move"];
    const { myTurn } = lobby.game;
    await reply(socket, "lobby.move", { head: 1 });
    await sending;
    return [move, myTurn];
  };
  assert.deepEqual(await sent(game.call("uno")), [{ body: "uno", call: true, turn: 1 }, true]);
  const [win, draw] = [{ winners: [1] }, {}];
  assert.deepEqual(await sent(game.claim(win)), [{ result: win, proposal_kind: "claim", turn: 1 }, false]);
  assert.deepEqual(await sent(game.offer(draw, 7)), [{ body: 7, result: {}, proposal_kind: "offer", turn: 1 }, false]);
});
