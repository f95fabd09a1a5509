import { test } from "node:test";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { applied } from "../dist/muster.js";
import { Hall, ROOM, Socket, client, entered, pass, turn, up, welcome } from "./harness.js";

for (const v of JSON.parse(readFileSync(new URL("../../testdata/lobby/state.json", import.meta.url), "utf8"))) {
  test(`vector: ${v.name}`, () => {
    const before = JSON.stringify(v.snapshot);
    const got = v.entries.reduce((state, entry) => applied(state, entry, v.user), v.snapshot);
    assert.deepEqual(JSON.parse(JSON.stringify(got)), v.want);
    assert.equal(JSON.stringify(v.snapshot), before);
  });
}

const MOVING = { code: 113, name: "MOVING", retryable: true };
const seat = (number, more) => ({ number, state: "taken", ...more });

/** The server's side of a lobby in which alice has the first seat. */
class Table extends Hall {
  users = [];
  constructor() {
    super();
    this.comes("alice");
  }
  add(entry) {
    this.entries.push({ room: ROOM, offset: this.entries.length + 1, at: 1_000 + this.entries.length, ...entry });
    return { push: { messages: [this.entries.at(-1)] } };
  }
  comes(user) {
    return this.add({ members: [{ user, role: "member", seat: seat(this.users.push(user)) }] });
  }
  get state() {
    const lobby = { phase: "open", term: 7, seats: this.users.map((user, i) => seat(i + 1, { user })) };
    return { room: ROOM, epoch: this.epoch, head: this.entries.length, role: "member", lobby };
  }
}

/** Answers the last command of a method. */
async function reply(socket, method, answer) {
  await turn();
  const { id } = socket.of(method).at(-1);
  socket.say(answer.code ? { id, error: answer } : { id, [method]: answer });
  await turn();
}
const asked = (socket, method) => socket.of(method).map((c) => c[method]);
const users = (lobby) => lobby.seats.map((s) => s.user).join();
const settled = (promise) => promise.then(() => "resolved", (error) => error.name);

async function again(socket, welcomed = entered) {
  socket.break();
  await pass(1_000);
  return welcome(Socket.all.at(-1), welcomed);
}

/** Alice in a lobby. Meanwhile is what happens there between the snapshot and the first page of the log. */
async function seated(meanwhile = () => {}) {
  const [m, table] = [client(), new Table()];
  const socket = await up(m);
  const joining = m.lobbies.join(ROOM);
  await reply(socket, "room.join", table.state);
  const lobby = await joining;
  const told = [];
  for (const type of ["launch", "went", "left", "cast"]) lobby.addEventListener(type, (e) => told.push(e.detail));
  meanwhile(table);
  await table.answer(socket);
  return { m, table, socket, lobby, told };
}

test("a join is repeated under one id, over a failover and a lost socket; FULL is final", async () => {
  const m = client();
  const first = await up(m);
  const joining = m.lobbies.join({ code: "ABC123" });
  await reply(first, "room.join", MOVING);
  await pass(200);
  const second = await again(first, {});
  await pass(1_000);
  await reply(second, "room.join", new Table().state);
  assert.equal(users(await joining), "alice");
  const tries = [...asked(first, "room.join"), ...asked(second, "room.join")];
  assert.deepEqual(tries, Array(3).fill({ code: "ABC123", client_id: tries[0].client_id }));

  const refused = m.lobbies.join("game:b").catch((error) => error);
  await reply(second, "room.join", { code: 130, name: "FULL", lobbies: [{ room: "game:c" }] });
  assert.deepEqual((await refused).lobbies, [{ room: "game:c" }]);
});

test("a retried join rejects with LEFT if the user has lost the seat since", async () => {
  const m = client();
  const socket = await up(m);
  const joining = settled(m.lobbies.join(ROOM));
  await reply(socket, "room.join", { room: ROOM });
  assert.equal(await joining, "LEFT");
});

test("each entry after the snapshot is applied once and in order, whichever are pushed", async () => {
  let { table, socket, lobby } = await seated((t) => t.comes("bob"));
  const offsets = [];
  lobby.addEventListener("change", ({ detail }) => offsets.push(detail.entry.offset));
  const cat = table.comes("cat");
  socket.say(cat, cat);
  table.comes("dan");
  socket.say(table.comes("eve"));
  assert.equal(users(lobby), "alice,bob,cat");
  await table.answer(socket);
  table.comes("fay");
  socket = await again(socket);
  await table.answer(socket);
  assert.equal(users(lobby), "alice,bob,cat,dan,eve,fay");
  assert.deepEqual(offsets, [3, 4, 5, 6]);
  assert.equal(socket.of("room.get").length, 0);
});

test("where the log does not reach back to the snapshot another one is fetched, which may be late", async () => {
  const { table, socket, lobby } = await seated((t) => Array.from({ length: 60 }, (_, i) => t.comes(`u${i}`)));
  assert.equal(users(lobby), "alice");
  await reply(socket, "room.get", table.state);
  const late = table.state;
  socket.say(table.comes("bob"));
  await reply(socket, "room.get", late);
  assert.equal(users(lobby), table.users.join());
});

test("an entry that has lost the change of an erased user leaves no seat behind", async () => {
  const { table, socket, lobby } = await seated((t) => t.comes("bob"));
  socket.say(table.add({ erased: true }));
  table.users.pop();
  await reply(socket, "room.get", table.state);
  assert.equal(users(lobby), "alice");
});

test("after a restore the lobby is what the server has", async () => {
  let { socket, lobby } = await seated((t) => t.comes("bob"));
  const restored = Object.assign(new Table(), { epoch: "0000000000000002", began: 1 });
  socket = await again(socket);
  await restored.answer(socket);
  await reply(socket, "room.get", restored.state);
  assert.equal(users(lobby), "alice");
});

test("a seat that an erasure has taken out of the log does not stay", async () => {
  const { table, socket, lobby } = await seated();
  socket.say(table.comes("bob"));
  table.users.pop();
  socket.say(table.add({ erased: true }));
  await reply(socket, "room.get", table.state);
  assert.equal(users(lobby), "alice");
});

test("who becomes the owner gets the owner's part of the document", async () => {
  const { table, socket, lobby } = await seated();
  socket.say(table.add({ members: [{ user: "alice", role: "owner", seat: seat(1, { owner: true }) }] }));
  await reply(socket, "room.get", { ...table.state, role: "owner", document: { owner: { a: 1 } } });
  assert.deepEqual(lobby.state.document, { owner: { a: 1 } });
});

test("commands keep their order and their term while they are repeated", async () => {
  const { table, socket, lobby } = await seated();
  const { head } = lobby.state;
  const done = Promise.all([lobby.ready(), lobby.ready(false), lobby.kick("bob", { ban: true })].map(settled));
  await reply(socket, "lobby.ready", MOVING);
  socket.say(table.add({ lobby: { phase: "open", term: 8 } }));
  await pass(200);
  await reply(socket, "lobby.ready", {});
  await reply(socket, "lobby.ready", { code: 103, name: "PERMISSION_DENIED" });
  await reply(socket, "room.remove", {});
  assert.deepEqual(await done, ["resolved", "PERMISSION_DENIED", "resolved"]);
  assert.deepEqual(asked(socket, "lobby.ready").map((c) => c.ready), [true, true, false]);
  assert.deepEqual(asked(socket, "lobby.ready").map((c) => c.seen), [head, head, head]);
  assert.ok(lobby.state.head > head);
  assert.equal(asked(socket, "room.remove")[0].term, 7);
});

test("a lobby outlasts a token that does not allow it, and then loads its state again", async () => {
  const { table, socket, lobby, told } = await seated();
  const denied = { code: 103, name: "PERMISSION_DENIED" };
  socket.say({ push: { expelled: [ROOM] } });
  await reply(socket, "room.enter", denied);
  table.comes("bob");
  await pass(500);
  await reply(socket, "room.enter", entered.rooms[0]);
  assert.deepEqual(told, []);
  await reply(socket, "room.get", table.state);
  assert.equal(users(lobby), "alice,bob");
  socket.say(table.add({ reload: { from: 1, to: 1 } }));
  await reply(socket, "room.get", denied);
  assert.deepEqual([lobby.left, socket.of("room.get").length], [undefined, 2]);
});

for (const [reason, end] of Object.entries({
  banned: ({ table, socket }) => {
    table.comes("bob"); // missed, and not to be read any more
    socket.say(table.add({ members: [{ user: "alice", reason: "banned" }] }));
  },
  closed: ({ table, socket }) => socket.say(table.add({ ended: true })),
  gone: ({ socket }) => again(socket, { rooms: [{ room: ROOM, error: { code: 102, name: "UNKNOWN_TARGET" } }] }),
  left: ({ lobby, socket }) => Promise.all([lobby.quit(), reply(socket, "room.quit", {})]),
  detached: ({ socket }) => again(socket, { user: "bob" }),
})) {
  test(`the end of a lobby is told once: ${reason}`, async () => {
    const s = await seated();
    const waiting = settled(s.lobby.until(() => false));
    await end(s);
    assert.deepEqual([s.told, await waiting], [[{ reason }], "LEFT"]);
    assert.deepEqual([s.m.lobbies.get(ROOM), s.m.room(ROOM)], [undefined, undefined]);
  });
}

test("a launch is told once with a token, unless it is over by then; so are casts and a party's moves", async () => {
  const { table, socket, told } = await seated();
  socket.say(table.add({ lobby: { phase: "in_game", launch: "1" } }), table.add({ lobby: { phase: "open" } }));
  await reply(socket, "lobby.token", { token: "late" });
  const status = { phase: "in_game", launch: "2" };
  socket.say(table.add({ lobby: status }), table.add({ lobby: { ...status, went: "game:b", went_at: 5 } }));
  socket.say(table.add({ lobby: { ...status, went: "game:b", went_at: 5, data: {} } }));
  await reply(socket, "lobby.token", { token: "t" });
  socket.say({ push: { cast: [{ room: "game:other" }, { room: ROOM }] } });
  assert.deepEqual(told, [{ room: "game:b" }, { token: "t" }, { room: ROOM }]);
  assert.equal(socket.of("lobby.token").length, 2);
});

test("who waits in line is told its place, takes its seat, or gives up", async () => {
  const [m, places, impatience] = [client(), [], new AbortController()];
  const socket = await up(m);
  const joining = m.lobbies.join({ room: ROOM, wait: true, onPlace: (place) => places.push(place) });
  for (const answer of [{ room: ROOM, place: 2 }, { room: ROOM, place: 1 }, new Table().state]) {
    await reply(socket, "room.join", answer);
    await pass(3_000);
  }
  assert.deepEqual([places, users(await joining)], [[2, 1], "alice"]);
  assert.equal(new Set(asked(socket, "room.join").map((c) => c.client_id)).size, 3);

  const second = settled(m.lobbies.join({ code: "ABC123", wait: true, signal: impatience.signal }));
  await reply(socket, "room.join", { room: "game:b", place: 1 });
  impatience.abort();
  assert.equal(await second, "AbortError");
  assert.equal(asked(socket, "room.quit")[0].room, "game:b");
});

test("who asks the host does so once, and hears if the answer is no", async () => {
  const m = client();
  const socket = await up(m);
  const joining = settled(m.lobbies.join(ROOM));
  await reply(socket, "room.join", { room: ROOM, asking: true });
  for (const asking of [true, false]) {
    await pass(3_000);
    await reply(socket, "room.get", { room: ROOM, asking });
  }
  assert.deepEqual([await joining, socket.of("room.join").length], ["DECLINED", 1]);
});

test("a list is watched again after an error and on each socket, until it is ended", async () => {
  const [m, totals] = [client(), []];
  const end = m.lobbies.watch({ kind: "game" }, (page) => totals.push(page.total));
  let socket = await up(m);
  await reply(socket, "lobby.list", MOVING);
  await pass(2_000);
  await reply(socket, "lobby.list", { total: 1 });
  const { watch } = asked(socket, "lobby.list")[1];
  socket.say({ push: { lobbies: { watch, total: 2 } } });
  socket = await again(socket, {});
  await reply(socket, "lobby.list", { total: 3 });
  end();
  socket.say({ push: { lobbies: { watch, total: 4 } } });
  assert.deepEqual(totals, [1, 2, 3]);
  assert.deepEqual(asked(socket, "lobby.list"), [{ kind: "game", watch, partial: true }, { watch, end: true }]);
  assert.deepEqual(asked(await again(socket, {}), "lobby.list"), []);
});

test("a ticket is told as it stands: no late answer takes a push back, and no lost socket hides one", async () => {
  const [m, states] = [client(), []];
  m.addEventListener("ticket", ({ detail }) => states.push(detail.state));
  let socket = await up(m);
  const ticket = (state) => ({ id: 1, pool: "duel", state });
  const queued = m.lobbies.queue({ pool: "duel" });
  socket.say({ push: { ticket: ticket("matched") } });
  await reply(socket, "queue.join", ticket("waiting"));
  await queued;
  assert.deepEqual(states, ["matched"]);
  for (const tickets of [[ticket("matched")], [ticket("waiting")], []]) {
    socket = await again(socket, {});
    await reply(socket, "lobby.mine", { tickets });
  }
  assert.deepEqual(states, ["matched", "waiting", "ended"]);
  assert.deepEqual(asked(await again(socket, {}), "lobby.mine"), []);
});

test("a partial page keeps the lobbies that were shown, and is stale until a complete one arrives", async () => {
  const [m, pages, statuses] = [client(), [], []];
  const show = (page) => pages.push(page.lobbies.map(({ room }) => room).join(""));
  m.lobbies.watch({ kind: "game", limit: 3 }, show, ({ status }) => statuses.push(status));
  const socket = await up(m);
  const lobbies = (rooms) => [...rooms].map((room) => ({ room }));
  await reply(socket, "lobby.list", { lobbies: lobbies("abc") });
  const [{ watch, partial }] = asked(socket, "lobby.list");
  socket.say({ push: { lobbies: { watch, partial: true } } });
  socket.say({ push: { lobbies: { watch, lobbies: lobbies("da"), partial: true } } });
  socket.say({ push: { lobbies: { watch, lobbies: lobbies("d") } } });
  assert.deepEqual([partial, pages, statuses], [true, ["abc", "abc", "dab", "d"], ["ready", "stale", "ready"]]);
});

test("a lobby reports its messages only when they have changed", async () => {
  const { table, socket, lobby } = await seated();
  const reports = [];
  lobby.addEventListener("messages", ({ detail }) => reports.push(detail.map((m) => m.body).join()));
  socket.say(table.say("hello"));
  await turn();
  socket.say(table.comes("bob"));
  await turn();
  socket.say(table.say("again"));
  await turn();
  assert.equal(users(lobby), "alice,bob");
  assert.deepEqual(reports, ["hello", "hello,again"]);
});
