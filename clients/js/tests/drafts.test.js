// What a reload, or a restore from a backup, does to drafts.
import assert from "node:assert/strict";
import { afterEach, beforeEach, test } from "node:test";
import { composerStore } from "../dist/muster.stores.js";
import { client, Store, turn, up } from "./harness.js";

const ROOM = "direct:a";
const [BEFORE, AFTER] = ["0000000000000001", "0000000000000002"];

beforeEach(() => {
  globalThis.sessionStorage = new Store();
});
afterEach(() => {
  delete globalThis.sessionStorage;
});

const listAt = (epoch) => ({ conversations: [{ room: ROOM, user: "bob", epoch, head: 4 }] });

async function openPage(epoch) {
  const muster = client({ conversations: true });
  const socket = await up(muster, { self: {}, conversations: listAt(epoch) });
  const [room, thread] = [composerStore(muster, { user: "bob" }), composerStore(muster, ROOM, 4)];
  return { socket, room, thread, texts: () => [room.get().text, thread.get().text] };
}

test("a thread's draft moves to its room, with its files", async () => {
  const { socket, room, thread, texts } = await openPage(BEFORE);
  room.setText("Hello");
  thread.setText("Yes");
  thread.attach([new File(["a"], "a.txt")]);
  socket.say({ push: listAt(AFTER) });
  await turn();
  assert.deepEqual(texts(), ["Yes\nHello", ""]);
  assert.equal(room.get().uploads[0].file.name, "a.txt");
  (await openPage(AFTER)).thread.setText("New");
  assert.deepEqual((await openPage(AFTER)).texts(), ["Yes\nHello", "New"]);
});

test("a thread's draft also moves if the restore happens between two pages", async () => {
  (await openPage(BEFORE)).thread.setText("Yes");
  assert.deepEqual((await openPage(BEFORE)).texts(), ["", "Yes"]);
  assert.deepEqual((await openPage(AFTER)).texts(), ["Yes", ""]);
});

test("a reply to a lost message returns to the room's draft, and not to the thread at its offset", async () => {
  const { socket, thread } = await openPage(BEFORE);
  thread.setText("Yes");
  await thread.send();
  socket.say({ push: listAt(AFTER) });
  socket.say({ id: socket.of("send")[0].id, error: { code: 102, name: "UNKNOWN_TARGET", message: "epoch: lost" } });
  await turn();
  assert.deepEqual((await openPage(AFTER)).texts(), ["Yes", ""]);
});

test("a draft names the files that a reload has dropped, until the user attaches one", async () => {
  (await openPage(BEFORE)).room.attach([new File(["a"], "a.txt")]);
  (await openPage(BEFORE)).room.setText("Here");
  const { room } = await openPage(BEFORE);
  assert.deepEqual(room.get().lostFiles, ["a.txt"]);
  room.attach([new File(["b"], "b.txt")]);
  assert.equal(room.get().lostFiles, undefined);
  await room.send();
  assert.equal((await openPage(BEFORE)).room.get().lostFiles, undefined);
});

test("a draft names the files of a failed message without text after a reload", async () => {
  const { socket, room } = await openPage(BEFORE);
  await room.send({ file: new File(["a"], "a.txt") });
  await turn();
  socket.say({ id: socket.of("upload")[0].id, error: { code: 103, name: "PERMISSION_DENIED" } });
  await turn();
  const { failed, lostFiles } = (await openPage(BEFORE)).room.get();
  assert.deepEqual([failed, lostFiles], [true, ["a.txt"]]);
});
