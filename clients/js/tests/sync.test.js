// The conversation list, names and saved messages with a server that has `sync`; the cache's keys; the background.
import assert from "node:assert/strict";
import { test } from "node:test";
import { composerStore } from "../dist/muster.stores.js";
import { client, page, pass, Socket, Store, turn, up, welcome } from "./harness.js";

const EPOCH = "0000000000000001";
const TOKEN = `e30.${Buffer.from('{"sub":"alice"}').toString("base64url")}.x`;
const settle = () => new Promise(setImmediate);
const row = (room, more) => ({ room, epoch: EPOCH, head: 5, read: 5, at: 1, segment: "1", settings: {}, ...more });
const message = (room, offset, more) => ({ room, offset, at: offset, from: "bob", body: `m${offset}`, ...more });
const DIRECT = row("direct:1", { user: "bob", segment: "2", ticks: { read: 3 }, acked: 5 });
const FIRST = {
  reset_all: true,
  token: "t1",
  conversations: [row("team:a", { members: 3 }), DIRECT],
  profiles: [{ user: "bob", name: "Bob" }],
};
const reply = (sync) => ({ app: "default", ping_ms: 1e8, sync });
const rooms = (m) => m.conversations.map(({ room }) => room).sort();
const requested = (socket) => socket.of("connect")[0].connect.sync;
const methods = (socket) => socket.sent.flatMap((command) => Object.keys(command).filter((key) => key !== "id"));

async function start(sync, options) {
  const m = client({ conversations: true, token: TOKEN, ...options });
  m.connect().catch(() => {});
  await settle();
  return { m, socket: await welcome(Socket.all.at(-1), reply(sync)) };
}
async function reconnect(socket, sync) {
  socket.break();
  await pass(2_000);
  return welcome(Socket.all.at(-1), reply(sync));
}
async function answer(socket, sync) {
  socket.say({ id: socket.of("sync").at(-1).id, sync });
  await turn();
}
async function save() {
  await turn();
  await pass(500);
  await settle();
}
async function startOffline(store) {
  const m = client({ conversations: true, cache: { store, user: "alice" }, token: () => Promise.reject(new Error()) });
  m.connect().catch(() => {});
  await settle();
  return m;
}

test("a return without changes keeps the list, its ticks and its names, and sends nothing else", async () => {
  const { m, socket } = await start(FIRST);
  assert.equal(m.profile("bob").name, "Bob");
  const before = m.conversations;
  const next = await reconnect(socket, {});
  await pass(1_000);
  assert.deepEqual([requested(next), methods(next)], [{ conversations: true, token: "t1" }, ["connect"]]);
  assert.deepEqual([m.conversations, m.viewState("conversations").status], [before, "ready"]);
  assert.deepEqual([m.ticks("direct:1").read, m.conversations[1].members], [3, 3]);
});

test("a return without changes takes one round trip, which also brings the blocked users", async () => {
  const last = { room: "team:a", offset: 5, from: "max", preview: "hi" };
  const { m, socket } = await start({ ...FIRST, conversations: [row("team:a", { last })] });
  socket.break();
  await pass(2_000);
  const next = Socket.all.at(-1);
  next.open();
  await turn();
  await pass(5_000); // a slow `connect` is no reason for a probe
  assert.deepEqual(methods(next), ["connect", "contacts"]);
  await welcome(next, reply({}), [{ user: "max", blocked: true }]);
  await pass(1_000);
  const [{ last: shown, last_blocked }] = m.conversations;
  assert.deepEqual([methods(next), shown, last_blocked], [["connect"], undefined, true]);
});

test("a sync names the rows that a push has changed, until it is complete", async () => {
  const { socket } = await start(FIRST);
  socket.say({ push: { messages: [message("team:a", 6)], conversations: [row("team:new"), DIRECT] } });
  socket.say({ push: { conversations: [{ room: "team:old", gone: true }] } });
  await turn();
  const second = await reconnect(socket, { token: "t2", more: true });
  assert.deepEqual(requested(second).refresh, ["team:new", "team:old"]);
  second.say({ push: { profiles: [{ user: "bob", name: "Robert" }] } });
  await turn();
  const third = await reconnect(second, {});
  assert.deepEqual(requested(third), {
    conversations: true,
    token: "t2",
    refresh: ["team:new", "team:old", "team:a", "direct:1"],
  });
  assert.equal(requested(await reconnect(third, {})).refresh, undefined);
});

test("a row of a reset segment goes only when the sync is complete", async () => {
  const { m, socket } = await start(FIRST);
  const next = await reconnect(socket, { token: "t2", reset_segments: ["1"], more: true });
  assert.deepEqual(rooms(m), ["direct:1", "team:a"]);
  await reconnect(next, { token: "t3", conversations: [row("team:b")] });
  assert.deepEqual(rooms(m), ["direct:1", "team:b"]);
});

test("the first page shows with the total, and connect waits for the others", async () => {
  const m = client({ conversations: true });
  let connected = false;
  void m.connect().then(() => (connected = true));
  const socket = await up(m, reply({ ...FIRST, more: true, unread: 7 }));
  assert.deepEqual([connected, rooms(m).length, m.unreadTotal], [false, 2, 7]);
  socket.say({ push: { conversations: [{ room: "team:b", settings: { muted_until: 8e15 } }] } });
  const later = [row("team:b", { unread_visible: 4 }), row("team:c", { unread_visible: 3 })];
  await answer(socket, { token: "t2", conversations: later, unread: 7 });
  assert.deepEqual([connected, rooms(m).length, m.unreadTotal], [true, 4, 3]);
});

test("the total has replies, only the mentions by name of a muted room, and nothing of a hidden one", async () => {
  const m = client({ conversations: true });
  const connected = m.connect();
  const counts = { head: 9, unread_visible: 1000, named_mentions: 100, unread_replies: 20, reply_mentions: 3 };
  const socket = await up(m, reply({ token: "t1", conversations: [row("team:a", counts)] }));
  await connected;
  const totalWith = (settings) => {
    socket.say({ push: { conversations: [{ room: "team:a", settings }] } });
    return m.unreadTotal;
  };
  assert.deepEqual([{}, { hidden: true }, { muted_until: 8e15 }].map(totalWith), [1020, 0, 103]);
  m.read("team:a");
  assert.equal(m.unreadTotal, 3);
});

test("missed entries are fetched only for a listener", async () => {
  const { m, socket } = await start(FIRST);
  const second = await reconnect(socket, { token: "t2", conversations: [row("team:a", { head: 305 })] });
  assert.deepEqual(methods(second), ["connect"]);
  m.addEventListener("message", () => {});
  const third = await reconnect(second, { token: "t3", conversations: [row("team:a", { head: 310 })] });
  assert.equal(third.of("history")[0].history.after, 305);
});

test("an offline start has the names, the delivered messages and the drafts", async () => {
  const store = new Store();
  const unread = { ...DIRECT, head: 6, unread_visible: 1 };
  const { m, socket } = await start({ ...FIRST, conversations: [row("team:a"), unread] }, { cache: { store } });
  await pass(1_000);
  assert.deepEqual(
    [socket.of("sync")[0].sync.rooms, socket.of("ack")],
    [[{ room: "direct:1", after: 5, limit: 100 }], []],
  );
  const update = {
    room: "direct:1",
    epoch: EPOCH,
    head: 6,
    first: 1,
    from: 6,
    to: 6,
    messages: [message("direct:1", 6)],
  };
  await answer(socket, { rooms: [update] });
  socket.say({ push: { messages: [message("team:a", 6)] } });
  composerStore(m, "team:a").setText("draft");
  await save();
  assert.deepEqual(socket.of("ack")[0].ack.rooms, [{ room: "direct:1", offset: 6 }]);

  const offline = await startOffline(store);
  const bodies = (room) => offline.enter(room).messages.map(({ body }) => body);
  assert.deepEqual([bodies("direct:1"), bodies("team:a")], [["m6"], ["m6"]]);
  assert.deepEqual([offline.profile("bob").name, composerStore(offline, "team:a").get().text], ["Bob", "draft"]);
});

test("a muted room that is far behind gets only the changes to its saved messages", async () => {
  const store = new Store();
  const { socket } = await start(FIRST, { cache: { store } });
  socket.say({ push: { messages: [message("team:a", 6), message("team:a", 7)] } });
  const muted = row("team:a", { head: 307, settings: { muted_until: 8e15 } });
  const next = await reconnect(socket, { token: "t2", conversations: [muted] });
  assert.deepEqual(next.of("sync")[0].sync.rooms, [{ room: "team:a", epoch: EPOCH, from: 6, after: 7 }]);
  const changed = [message("team:a", 6, { body: undefined, deleted: true })];
  await answer(next, { rooms: [{ room: "team:a", epoch: EPOCH, head: 307, first: 1, from: 308, to: 307, changed }] });
  await save();
  assert.deepEqual([...store.items.values()].join().match(/"m\d"/g), ['"m7"']);
});

test("a message rewrites only its room and the index, and a lost room leaves nothing", async (t) => {
  const store = new Store();
  const { socket } = await start(FIRST, { cache: { store } });
  await save();
  const { mock } = t.mock.method(store, "setItem");
  socket.say({ push: { messages: [message("team:a", 6)] } });
  await save();
  assert.doesNotMatch(mock.calls.map((call) => call.arguments[1]).join(), /direct:1/);
  assert.match([...store.items.values()].join(), /"m6"/);
  socket.say({ push: { conversations: [{ room: "team:a", gone: true }] } });
  await save();
  assert.doesNotMatch([...store.items.values()].join(), /"m6"/);
});

test("after a crash between two writes, the token is used only with its own rows", async (t) => {
  const store = new Store();
  const { socket } = await start(FIRST, { cache: { store } });
  await save();
  const states = [];
  t.mock.method(store, "setItem", (key, value) => states.push(new Map(store.items.set(key, value))));
  await reconnect(socket, { token: "t2", conversations: [row("team:b"), row("team:c")] });
  await save();
  const seen = new Set();
  for (const items of states) {
    const restarted = await start({}, { cache: { store: Object.assign(new Store(), { items }) } });
    seen.add(`${requested(restarted.socket).token} ${rooms(restarted.m).length}`);
  }
  assert.deepEqual(
    [...seen].filter((state) => !state.startsWith("undefined")),
    ["t1 2", "t2 4"],
  );
});

test("a tab removes what another tab has stored and it does not have", async () => {
  const store = new Store();
  const [first, second] = [await start(FIRST, { cache: { store } }), await start(FIRST, { cache: { store } })];
  await save();
  second.socket.say({ push: { conversations: [row("team:secret")] } });
  await save();
  second.m.close();
  first.socket.say({ push: { messages: [message("team:a", 6)] } });
  await save();
  assert.doesNotMatch([...store.items.values()].join(), /secret/);
  first.m.bye();
  await settle();
  assert.equal(store.items.size, 0);
});

test("each tab's drafts stay in the cache", async () => {
  const store = new Store();
  const [first, second] = [await start(FIRST, { cache: { store } }), await start(FIRST, { cache: { store } })];
  await save();
  for (const [{ m }, room, text] of [
    [first, "team:a", "first"],
    [first, "team:b", "discarded"],
    [second, "direct:1", "second"],
    [first, "team:b", ""],
  ]) {
    composerStore(m, room).setText(text);
    await save();
  }
  const later = await startOffline(store);
  const texts = ["team:a", "team:b", "direct:1"].map((room) => composerStore(later, room).get().text);
  assert.deepEqual(texts, ["first", "", "second"]);
});

test("a tab without a connection does not store again what another tab has removed", async () => {
  const store = new Store();
  const asleep = await start({ ...FIRST, conversations: [row("team:a"), row("team:secret")] }, { cache: { store } });
  const [app, composer] = [phone(), composerStore(asleep.m, "team:a")];
  asleep.m.followLifecycle(app);
  await app.become("background");
  await answerPing(asleep.socket);
  await save();
  await start(FIRST, { cache: { store } });
  await save();
  for (const text of ["one", "two"]) {
    composer.setText(text);
    await save();
    assert.doesNotMatch([...store.items.values()].join(), /secret/);
    assert.match([...store.items.values()].join(), new RegExp(text));
  }
});

function phone() {
  const listeners = new Set();
  return {
    currentState: "active",
    addEventListener: (_, listener) => (listeners.add(listener), { remove: () => listeners.delete(listener) }),
    async become(state) {
      this.currentState = state;
      for (const listener of listeners) listener();
      await turn();
    },
  };
}

async function answerPing(socket) {
  socket.say({ id: socket.of("ping").at(-1).id, ping: {} });
  await turn();
}

test("the client disconnects in the background although no timer runs there", async () => {
  const app = phone();
  const { m, socket } = await start(FIRST);
  m.followLifecycle(app);
  await app.become("background");
  assert.equal(socket.closedWith, null, "the server may not have read that the device is away");
  await answerPing(socket);
  assert.deepEqual([socket.closedWith, m.connection.state], [{ code: undefined }, "waiting"]);
});

test("without timers, the server's next ping ends the work that has taken too long", async (t) => {
  const app = phone();
  const { m, socket } = await start(FIRST);
  m.followLifecycle(app);
  m.send("team:a", "unanswered").catch(() => {});
  await app.become("background");
  const later = Date.now() + 6_000;
  t.mock.method(Date, "now", () => later);
  socket.say({});
  await turn();
  assert.equal(m.connected, false);
});

test("in the background, the client becomes away, finishes its writes, and then sleeps", async (t) => {
  const app = phone();
  const storage = new Store();
  const { m, socket } = await start(FIRST, { storage });
  m.followLifecycle(app);
  const sent = m.send("team:a", "last words");
  await app.become("background");
  await pass(400);
  assert.deepEqual([socket.of("activity").at(-1).activity, socket.closedWith], [{ away: true }, null]);
  socket.say({ id: socket.of("send")[0].id, send: { offset: 6 } });
  await sent;
  await pass(300);
  const again = socket.of("activity").at(-1); // the server counted the message as input
  assert.deepEqual([again.activity, again.id > 0, socket.closedWith], [{ away: true }, true, null]);
  socket.say({ id: again.id, activity: {} });
  await pass(100);
  assert.deepEqual([socket.closedWith, socket.of("bye")], [{ code: undefined }, []]);

  const reads = t.mock.method(storage, "getItem").mock;
  await pass(3_600_000);
  assert.deepEqual([Socket.all.length, reads.callCount()], [1, 0]);
  await app.become("active");
  const next = await welcome(Socket.all[1], reply({}));
  assert.deepEqual([next.of("connect")[0].connect.away, m.connected], [undefined, true]);
});

test("a message from the background connects once, for at most five seconds", async () => {
  const app = phone();
  const { m, socket: first } = await start(FIRST);
  m.followLifecycle(app);
  await app.become("background");
  await answerPing(first);
  m.send("team:a", "reply").catch(() => {});
  await turn();
  const socket = await welcome(Socket.all[1], reply({}));
  const { away, inactive } = socket.of("connect")[0].connect;
  assert.deepEqual([away, inactive, socket.of("send").length], [true, true, 1]);
  for (let i = 0; i < 51; i++) await pass(100);
  const dialed = Socket.all.length;
  await pass(3_600_000);
  assert.deepEqual([m.connected, Socket.all.length], [false, dialed]);
});

for (const awayWhenHidden of [true, false])
  test(`with awayWhenHidden ${awayWhenHidden}, a hidden page stays connected`, async (t) => {
    const browser = page(t);
    const { m, socket } = await start(FIRST, { awayWhenHidden });
    browser.show(false);
    await pass(1_000);
    assert.deepEqual(
      [socket.of("activity").some(({ activity }) => activity.away), m.connected],
      [awayWhenHidden, true],
    );
  });

test("a message or an unchanged return costs no work for the other conversations", async (t) => {
  const conversations = Array.from({ length: 300 }, (_, n) => row(`team:${n}`, { at: ((n * 7) % 300) + 1 }));
  const store = new Store();
  const { m, socket } = await start({ ...FIRST, conversations }, { cache: { store, user: "alice" } });
  await save();
  const serialized = t.mock.method(JSON, "stringify").mock;
  const sort = Array.prototype.sort;
  let comparisons = 0;
  t.after(() => (Array.prototype.sort = sort));
  Array.prototype.sort = function (compare) {
    return sort.call(this, compare && ((a, b) => (comparisons++, compare(a, b))));
  };
  socket.say({ push: { messages: [message("team:7", 6, { at: 1_000 })] } });
  await save();
  assert.deepEqual(
    m.conversations.slice(0, 2).map(({ room }) => room),
    ["team:7", "team:257"],
  );
  assert.ok(comparisons < 10, `${comparisons} comparisons`);
  await reconnect(socket, {});
  await save();
  assert.ok(serialized.callCount() < 50, `${serialized.callCount()} values were serialized`);

  Socket.all.at(-1).say({ push: { ticks: [{ room: "team:8", read: 4 }] } });
  await save();
  const restored = await startOffline(store);
  assert.deepEqual([restored.conversations[0].unread, restored.ticks("team:8").read], [1, 4]);
});
