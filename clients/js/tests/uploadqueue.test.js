// Messages whose files are not uploaded yet. browser/composer.browser.js covers reloads and tabs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { composerStore } from "../dist/muster.stores.js";
import { client, pass, ROOM, Store, turn, up } from "./harness.js";

const FILE = { id: "f1", name: "a.txt", type: "text/plain", size: 1 };
const newFile = () => new File(["a"], "a.txt", { type: "text/plain" });
const bodies = (socket) => socket.of("send").map(({ send }) => send.body);

async function finishUpload(t, socket) {
  t.mock.method(globalThis, "fetch", async () => ({ status: 200 }));
  await turn();
  socket.say({ id: socket.of("upload").at(-1).id, upload: { file: FILE, url: "/f1", expires_at: Date.now() + 1e6 } });
  await turn();
  await turn();
}

test("a message with a file holds back only its own room", async (t) => {
  const muster = client();
  const socket = await up(muster);
  const data = newFile();
  muster.send(ROOM, "file", { files: [data] }).catch(() => {});
  muster.send(ROOM, "later").catch(() => {});
  muster.send("team:b", "elsewhere").catch(() => {});
  await turn();
  assert.deepEqual(bodies(socket), ["elsewhere"]);
  assert.equal(muster.messages(ROOM)[0].uploads[0].data, data);
  await finishUpload(t, socket);
  assert.deepEqual(bodies(socket), ["elsewhere", "file"]);
  assert.deepEqual(socket.of("send")[1].send.files, ["f1"]);
});

test("other writes overtake an upload and the messages behind it, but leaving the room waits", async () => {
  const muster = client();
  const socket = await up(muster);
  muster.send(ROOM, "file", { files: [newFile()] }).catch(() => {});
  muster.send(ROOM, "later").catch(() => {});
  const deleted = muster.commands.delete({ room: ROOM, offset: 1 });
  muster.commands.roomQuit({ room: ROOM }).catch(() => {});
  muster.commands.roomJoin({ room: ROOM }).catch(() => {});
  await turn();
  socket.say({ id: socket.of("delete")[0].id, delete: {} });
  await deleted;
  await turn();
  assert.deepEqual(
    ["send", "room.quit", "room.join"].flatMap((method) => socket.of(method)),
    [],
  );
});

test("an upload starts again after the client has closed and connected", async (t) => {
  const muster = client();
  muster.send(ROOM, "file", { files: [newFile()] }).catch(() => {});
  await up(muster);
  muster.close();
  const socket = await up(muster);
  await finishUpload(t, socket);
  assert.deepEqual(bodies(socket), ["file"]);
});

test("a rejected upload fails its message, and the next one is sent", async () => {
  const muster = client();
  const socket = await up(muster);
  const failed = assert.rejects(muster.send(ROOM, "file", { files: [newFile()] }), { name: "TOO_LARGE" });
  muster.send(ROOM, "later").catch(() => {});
  await turn();
  socket.say({ id: socket.of("upload")[0].id, error: { code: 108, name: "TOO_LARGE" } });
  await failed;
  await turn();
  assert.deepEqual(bodies(socket), ["later"]);
});

test("submit does not send what is typed while it waits for an upload", async (t) => {
  const muster = client();
  const socket = await up(muster, { self: {} });
  t.mock.method(muster, "upload", async () => FILE);
  const composer = composerStore(muster, ROOM);
  composer.attach([newFile()]);
  composer.setText("Here is the contract");
  const submitted = composer.submit();
  composer.setText("Here is the contractPlease do not si");
  await submitted;
  await turn();
  assert.deepEqual(bodies(socket), [{ text: "Here is the contract" }]);
  assert.equal(composer.get().text, "Please do not si");
});

test("a message that waits for its hook is not sent for the next user", async () => {
  const muster = client();
  await up(muster, { self: {} });
  const composer = composerStore(muster, ROOM);
  let allow;
  composer.setText("secret");
  const sent = composer.send({ beforeSend: () => new Promise((resolve) => (allow = resolve)) });
  await turn();
  muster.bye();
  const socket = await up(muster, { user: "eve", self: {} });
  allow();
  await sent;
  await turn();
  assert.deepEqual(bodies(socket), []);
  assert.deepEqual(composer.get(), composer.initial);
});

/** Opens a page and starts an upload, whose PUT gets a status or else hangs. */
async function startUpload(t, storage, { status, deviceId = "tab", url = "/f1" } = {}) {
  t.mock.method(globalThis, "fetch", () => new Promise((resolve) => status && resolve({ status })));
  const muster = client({ storage, deviceId });
  const socket = await up(muster);
  muster.upload(ROOM, newFile()).catch(() => {});
  await turn();
  socket.say({ id: socket.of("upload")[0].id, upload: { file: FILE, url, expires_at: Date.now() + 300_000 } });
  await turn();
  return { muster, ids: () => socket.of("upload").map(({ upload }) => upload.client_id) };
}

test("after a reload, the same file uses its reservation, once", async (t) => {
  const storage = new Store();
  const first = await startUpload(t, storage);
  assert.deepEqual((await startUpload(t, storage, { status: 200 })).ids(), first.ids());
  assert.notDeepEqual((await startUpload(t, storage)).ids(), first.ids());
});

test("a reservation that an earlier upload has filled is replaced", async (t) => {
  const storage = new Store();
  await startUpload(t, storage);
  const { ids } = await startUpload(t, storage, { status: 412 });
  assert.equal(new Set(ids()).size, 2);
});

test("a reservation that the server no longer gives a URL for is replaced", async (t) => {
  const storage = new Store();
  await startUpload(t, storage);
  const { ids } = await startUpload(t, storage, { url: "" });
  assert.equal(new Set(ids()).size, 2);
});

test("a reservation is not shared with another upload or tab, and ends with its URL or a sign-out", async (t) => {
  const storage = new Store();
  const first = await startUpload(t, storage);
  first.muster.upload(ROOM, newFile()).catch(() => {});
  await turn();
  const other = await startUpload(t, storage, { deviceId: "other" });
  for (const { muster } of [first, other]) muster.close();
  await pass(300_000);
  const late = await startUpload(t, storage);
  assert.equal(new Set([first, other, late].flatMap(({ ids }) => ids())).size, 4);
  const isSaved = () => [...storage.items.values()].join().includes("a.txt");
  assert.ok(isSaved());
  late.muster.bye();
  assert.ok(!isSaved());
});

test("after a reload, a queued message keeps the file that it has uploaded", async (t) => {
  const storage = new Store();
  const before = client({ storage });
  const first = await up(before);
  before.send(ROOM, "ahead").catch(() => {});
  before.send(ROOM, "file", { files: [newFile()] }).catch(() => {});
  await finishUpload(t, first);
  const reloaded = Object.assign(new Store(), { items: new Map(storage.items) });
  before.bye(); // releases its lock, as the end of a page would
  const socket = await up(client({ storage: reloaded, deviceId: "next" }));
  await pass(3_000);
  socket.say({ id: socket.of("send").at(-1).id, send: { offset: 1 } });
  await new Promise(setImmediate);
  assert.deepEqual(socket.of("send").at(-1).send.files, ["f1"]);
});
