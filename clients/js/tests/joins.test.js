// How the stores of a large room, of which they hold only the first members, follow its membership.
import assert from "node:assert/strict";
import { test } from "node:test";
import { membersStore, roomStore } from "../dist/muster.stores.js";
import { client, pass, ROOM, turn, up } from "./harness.js";

async function openLargeRoom() {
  const muster = client();
  const socket = await up(muster, { self: {} });
  const [members, state] = [membersStore(muster, ROOM), roomStore(muster, ROOM)];
  for (const store of [state, members]) store.subscribe(() => {});
  await turn();
  const answer = (method, reply) => socket.say({ id: socket.of(method).at(-1).id, [method]: reply });
  answer("room.members", { members: ["b", "m"].map((user) => ({ user, role: "member", since: 1 })), next: "m" });
  answer("room.get", { room: ROOM, head: 5, members: 500 });
  await turn();
  const emit = (type, detail) => muster.dispatchEvent(new CustomEvent(type, { detail: { room: ROOM, ...detail } }));
  return {
    socket,
    shown: () => [state.get().members, members.get().items.map(({ user }) => user)],
    change(offset, user, role, details) {
      emit("message", { offset, members: [{ user, role, ...details }] });
      for (const what of ["members", "state"]) emit("stale", { what, described: true });
    },
  };
}

test("a change among the loaded members, and any departure, needs no request", async () => {
  const { socket, shown, change } = await openLargeRoom();
  change(5, "y", undefined); // the reply has counted it already
  change(6, "c", "member");
  change(7, "b", "moderator");
  assert.deepEqual(shown(), [501, ["b", "c", "m"]]);
  change(8, "z", undefined);
  assert.deepEqual(shown(), [500, ["b", "c", "m"]]);
  await pass(5_000);
  assert.deepEqual([socket.of("room.get").length, socket.of("room.members").length], [1, 1]);
});

test("changes that may or may not be joins share one request", async () => {
  const { socket, shown, change } = await openLargeRoom();
  for (let i = 0; i < 20; i++) change(6 + i, `z${i}`, "member");
  assert.deepEqual(shown(), [500, ["b", "m"]]);
  await pass(5_000);
  assert.deepEqual([socket.of("room.get").length, socket.of("room.members").length], [2, 1]);
});

test("a marked join is counted, and a reserved seat is not", async () => {
  const { socket, shown, change } = await openLargeRoom();
  change(6, "y", "member", { joined: true });
  change(7, "z", undefined, { seat: { number: 1, state: "reserved" } });
  assert.deepEqual(shown(), [501, ["b", "m"]]);
  await pass(5_000);
  assert.equal(socket.of("room.get").length, 1);
});
