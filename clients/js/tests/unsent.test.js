// What a user has entered is on the server, or on their screen with its state, until they discard it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { client, entered, Hall, pass, ROOM, Socket, Store, storedWrites, turn, up, welcome } from "./harness.js";

const DENIED = { code: 103, name: "PERMISSION_DENIED", reason: "room_closed" };
const TOKEN = `e30.${Buffer.from('{"sub":"alice"}').toString("base64url")}.x`;
const outcome = (promise) => promise.catch((error) => error.name);
const listed = (m) => m.unsent.map(({ method, body, state }) => `${method} ${body} ${state}`);
const sent = (socket, method = "send") => socket.of(method).map((command) => command[method]);

/** Answers the last command of a method. A reply with a code is an error. */
async function answer(socket, method, reply = {}) {
  const { id } = socket.of(method).at(-1);
  socket.say(reply.code ? { id, error: reply } : { id, [method]: reply });
  await turn();
}
/** Ends a client, and starts another one on its storage, without a connection. */
async function restart(m, options) {
  m.close();
  const next = client({ token: TOKEN, ...options });
  next.enter(ROOM);
  next.connect().catch(() => {});
  await turn();
  return next;
}
async function withFailure(error = DENIED) {
  const storage = new Store();
  const m = client({ storage });
  const socket = await up(m);
  const failed = outcome(m.send(ROOM, "report"));
  await answer(socket, "send", error);
  assert.equal(await failed, error.name);
  return { m, storage, socket, first: sent(socket)[0] };
}

test("a failed message survives a restart, is not sent by itself, and keeps its key in a retry", async () => {
  const { m: before, storage, first } = await withFailure();
  const [{ key }] = before.messages(ROOM);
  assert.equal(storage.getItem("muster.writes.alice"), null, "release 0.6 would send it from there");
  assert.equal(client({ storage }).unsentState, "unknown");
  const m = await restart(before, { storage });
  assert.deepEqual([listed(m), m.unsentState], [["send report failed"], "failed"]);
  assert.deepEqual([m.unsent[0].key, m.unsent[0].error.reason], [key, "room_closed"]);
  const socket = await welcome(Socket.all.at(-1));
  await pass(3_000);
  assert.deepEqual(sent(socket), []);
  const retried = m.retry(m.unsent[0]);
  assert.deepEqual([m.messages(ROOM)[0].key, m.unsentState], [key, "sending"]);
  assert.notEqual(sent(socket)[0].client_id, first.client_id);
  await answer(socket, "send", { offset: 1 });
  assert.equal((await retried).offset, 1);
  assert.equal((await restart(m, { storage })).unsentState, "none");
});

for (const [error, keepsId] of [
  [{ code: 110, name: "EXPIRED" }, true],
  [{ code: 126, name: "ID_EXPIRED" }, false],
]) {
  test(`a retry after ${error.name} ${keepsId ? "keeps" : "replaces"} the ID`, async () => {
    const { m, socket, first } = await withFailure(error);
    void outcome(m.retry(m.unsent[0]));
    assert.equal(sent(socket)[1].client_id === first.client_id, keepsId);
  });
}

for (const end of ["discard", "delete", "bye"]) {
  test(`${end} removes a failed message from the storage`, async () => {
    const { m, storage } = await withFailure();
    await (end === "bye" ? m.bye() : m[end](m.messages(ROOM)[0]));
    assert.deepEqual([m.unsent, m.unsentState], [[], "none"]);
    assert.doesNotMatch([...storage.items].join(), /report/);
  });
}

test("another tab sees a failure, and that it has been discarded", async () => {
  const { m, storage } = await withFailure();
  const other = client({ storage, deviceId: "other" });
  await up(other);
  other.discard(other.unsent[0]);
  await pass(1_000);
  assert.deepEqual([m.unsent, other.unsent], [[], []]);
});

test("beyond 2,000 failures, the oldest goes with an error event", async () => {
  const storage = new Store();
  const failed = (n) => ({ key: `k${n}`, method: "send", params: { room: ROOM, body: n }, rank: n, failure: DENIED });
  storage.setItem("muster.slots:writes.alice", "2000 x");
  for (let n = 0; n < 2_000; n++) storage.setItem(`muster.slot${n}:writes.alice`, JSON.stringify(failed(n)));
  const m = client({ storage });
  const socket = await up(m);
  void outcome(m.send(ROOM, "new"));
  await answer(socket, "send", DENIED);
  assert.deepEqual([m.unsent.length, m.unsent[0].body, m.events("error")[0].name], [2_000, 1, "QUEUE_FULL"]);
});

test("an edit changes a message in place until it is sent, and follows it from then on", async () => {
  const storage = new Store();
  const before = client({ storage });
  await up(before);
  for (const body of ["a", "b"]) void outcome(before.send(ROOM, body));
  for (const message of before.messages(ROOM)) void outcome(before.edit(message, message.body.toUpperCase()));
  const m = await restart(before, { storage });
  assert.deepEqual(listed(m), ["send A sending", "send B sending"]);
  await pass(3_000);
  const socket = await welcome(Socket.all.at(-1), entered);
  await answer(socket, "send", { offset: 7, epoch: "e" });
  assert.equal(m.messages(ROOM)[0].body, "A");
  await answer(socket, "edit", { offset: 8 });
  const bodies = sent(socket).map(({ body }) => body);
  assert.deepEqual([bodies, sent(socket, "edit")[0].offset, sent(socket, "edit")[0].body], [["a", "B"], 7, "A"]);
});

test("a message that fails after an edit keeps the new text", async () => {
  const m = client();
  const socket = await up(m);
  void outcome(m.send(ROOM, "old"));
  const edited = outcome(m.edit(m.unsent[0], "new"));
  await answer(socket, "send", DENIED);
  assert.deepEqual([await edited, listed(m)], ["PERMISSION_DENIED", ["send new failed"]]);
  void outcome(m.edit(m.unsent[0], "newer"));
  await answer(socket, "send", { offset: 1 });
  assert.deepEqual([sent(socket)[1].body, sent(socket, "edit")], ["newer", []]);
});

async function inRoom(options) {
  const hall = new Hall();
  for (const body of ["one", "two"]) hall.say(body, undefined, "alice");
  const m = client({ conversations: true, ...options });
  const row = { room: ROOM, epoch: hall.epoch, head: 2, unread: 2, last: { room: ROOM, offset: 2, preview: "two" } };
  m.enter(ROOM);
  const socket = await up(m, { ...entered, conversations: { conversations: [row] } });
  await hall.answer(socket);
  return { m, socket, hall };
}
const shown = (m) => m.messages(ROOM).map((one) => `${one.deleted ? "deleted" : one.body}${one.pending ? "?" : ""}`);

test("an edit and a deletion show at once, also after a restart, and never reach the cache", async () => {
  const options = { storage: new Store(), cache: { store: new Store(), user: "alice" } };
  const { m: before } = await inRoom(options);
  const [one, two] = before.messages(ROOM);
  for (const call of [before.edit(one, "uno"), before.delete(two)]) void outcome(call);
  assert.deepEqual([shown(before), before.conversations[0].last.deleted], [["uno?", "deleted?"], true]);
  await pass(1_000);
  const m = await restart(before, options);
  await new Promise(setImmediate);
  assert.deepEqual(shown(m), ["uno?", "deleted?"]);
  assert.doesNotMatch([...options.cache.store.items].join(), /uno/);
  for (const change of m.unsent) m.discard(change);
  assert.deepEqual([shown(m), m.unsent], [["one", "two"], []]);
});

test("a rejected edit is undone and kept, and a confirmed one shows until its entry arrives", async () => {
  const { m, socket, hall } = await inRoom();
  const [one] = m.messages(ROOM);
  void outcome(m.edit(one, "uno"));
  await answer(socket, "edit", DENIED);
  assert.deepEqual([shown(m)[0], listed(m)], ["one", ["edit uno failed"]]);
  const seen = new Set();
  m.addEventListener("messages", () => seen.add(shown(m)[0]));
  void outcome(m.retry(m.unsent[0]));
  await answer(socket, "edit", { offset: 3 });
  socket.say(hall.change({ edits: 1 }, { ...hall.entries[0], body: "uno" }));
  assert.deepEqual([...seen], ["uno?", "uno"]);
});

test("a reaction shows until its push arrives, or has failed to for a while", async () => {
  const { m, socket } = await inRoom();
  const reactions = [{ key: "a", count: 1, mine: true }];
  for (const offset of [1, 2]) {
    void m.react({ room: ROOM, offset }, "a");
    assert.deepEqual(m.messages(ROOM)[offset - 1].reactions, reactions);
    await answer(socket, "react", { offset, reactions });
    assert.deepEqual(m.messages(ROOM)[offset - 1].reactions, reactions);
  }
  socket.say({ push: { reacted: [{ room: ROOM, offset: 1, reactions }] } });
  socket.say({ push: { reacted: [{ room: ROOM, offset: 1 }] } }); // from another device
  assert.equal(m.messages(ROOM)[0].reactions, undefined);
  await pass(5_000);
  assert.equal(m.messages(ROOM)[1].reactions, undefined);
});

test("muting and leaving change the list and its total at once", async () => {
  const { m, socket } = await inRoom();
  const muted = outcome(m.mute(ROOM));
  assert.deepEqual([m.conversations[0].pending, m.unreadTotal], [true, 0]);
  await answer(socket, "conversation", DENIED);
  assert.deepEqual([await muted, m.conversations[0].pending, m.unreadTotal], ["PERMISSION_DENIED", undefined, 2]);
  socket.break();
  void outcome(m.change("room.quit", { room: ROOM }));
  assert.deepEqual([m.conversations, m.unreadTotal], [[], 0]);
  m.discard(m.unsent[0]);
  assert.equal(m.unreadTotal, 2);
});

test("marking 500 conversations as read stores little, and delays no message", async (t) => {
  const storage = new Store();
  const rows = Array.from({ length: 500 }, (_, n) => ({ room: `team:${n}`, epoch: "0000000000000001", head: 1 }));
  const m = client({ storage, conversations: true });
  const socket = await up(m, { conversations: { conversations: rows } });
  const { setItem, getItem } = storage;
  const counts = { bytes: 0, reads: 0 };
  storage.setItem = (key, text) => ((counts.bytes += key.length + text.length), setItem.call(storage, key, text));
  storage.getItem = (key) => (counts.reads++, getItem.call(storage, key));
  for (const { room } of rows) m.read(room);
  assert.ok(counts.reads < 500 * 30, `${counts.reads} reads`);
  void outcome(m.send(ROOM, "hello"));
  assert.deepEqual([sent(socket).length, sent(socket, "read").length, listed(m)], [1, 8, ["send hello sending"]]);
  await answer(socket, "send", { offset: 1 });
  for (let n = 0; n < 500; n++) {
    socket.say({ id: socket.of("read")[n].id, read: { ...rows[n], read: 1 } });
    await pass(60);
  }
  t.diagnostic(`${counts.bytes} bytes`);
  assert.ok(counts.bytes < 210_000, `${counts.bytes} bytes`);
  assert.doesNotMatch([...storage.items.keys()].join(), /slot/);
});

for (const [when, next] of Object.entries({
  "in later tasks": () => pass(1),
  "before a later write": (m) => void outcome(m.change("room.quit", { room: ROOM })),
  "when the application asks": (m) => m.saved(),
  "when the client closes": (m) => m.close(),
})) {
  test(`a burst of reads shows at once, and is saved ${when}`, async () => {
    const storage = new Store();
    const rooms = Array.from({ length: 100 }, (_, n) => `team:${n}`);
    const rows = rooms.map((room) => ({ room, epoch: "0000000000000001", head: 1, unread: 1 }));
    const m = client({ storage, conversations: true });
    await up(m, { conversations: { conversations: rows } });
    assert.equal(m.unreadTotal, 100);
    for (const room of rooms) m.read(room);
    assert.deepEqual([m.unreadTotal, storedWrites(storage).length], [0, 32]);
    await next(m);
    const stored = storedWrites(storage).sort((a, b) => a.rank - b.rank);
    assert.deepEqual(
      stored.slice(0, 100).map(({ params }) => params.room),
      rooms,
    );
  });
}

test("an offline client drops expired messages from its views and its cache, also at its next start", async () => {
  const options = { storage: new Store(), cache: { store: new Store(), user: "alice" } };
  const start = Date.now();
  const { m: before, socket, hall } = await inRoom(options);
  socket.say(hall.say("three", start), hall.say("four", start + 60_000));
  await answer(socket, "room.get", { settings: { keep_ms: 3_600_000 }, head: 4 });
  assert.deepEqual(shown(before), ["three", "four"]);
  socket.break();
  await pass(3_600_001);
  await pass(1_000);
  assert.deepEqual(shown(before), ["four"]);
  assert.doesNotMatch([...options.cache.store.items].join(), /three/);
  before.close();
  await pass(60_000);
  const m = await restart(before, { ...options, conversations: true });
  await new Promise(setImmediate);
  assert.deepEqual([shown(m), m.conversations[0].last], [[], undefined]);
});

test("the end of a mute changes the total without a connection", async () => {
  const { m, socket } = await inRoom();
  socket.say({ push: { conversations: [{ room: ROOM, settings: { muted_until: Date.now() + 60_000 } }] } });
  socket.break();
  await turn();
  const totals = [m.unreadTotal];
  m.addEventListener("conversations", () => totals.push(m.unreadTotal));
  await pass(60_001);
  assert.deepEqual(totals, [0, 2]);
});

test("a sign-out without a connection is completed by a later client, without a token", async () => {
  const storage = new Store();
  const first = client({ storage });
  await up(first, { sign_out_key: "k" });
  (await restart(first, { storage })).bye();
  const items = new Map(storage.items);
  assert.doesNotMatch(items.get("muster.byes"), /alice/);
  await pass(5_000);
  const next = Object.assign(new Store(), { items });
  client({ storage: next });
  await turn();
  const socket = Socket.all.at(-1);
  socket.open();
  assert.deepEqual(socket.sent, [{ id: 1, age_ms: 5_000, bye: { key: "k" } }]);
  socket.break();
  await turn();
  await pass(200);
  Socket.all.at(-1).open();
  await answer(Socket.all.at(-1), "bye");
  assert.deepEqual([next.getItem("muster.byes"), Socket.all.at(-1).readyState], [null, 3]);
});

for (const code of [4505, 4506]) {
  test(`after the close code ${code}, the client sends no sign-out, and starts a new session`, async () => {
    const m = client();
    (await up(m, { sign_out_key: "k" })).break(code);
    await pass(1_000);
    assert.equal(Socket.all.length, 1);
    assert.equal((await up(m)).of("connect")[0].connect.session_id, undefined);
  });
}
