// Rooms of any size: what the client knows of who is there.
import { test } from "node:test";
import assert from "node:assert/strict";
import { ROOM, client, pass, turn, up } from "./harness.js";

const names = (users) => users.split(" ").map((user) => ({ user, state: "online" }));

test("the names of a merged room are read by pages, and nobody has left before the last one", async () => {
  const m = client();
  const room = m.enter(ROOM);
  const s = await up(m, { rooms: [{ room: ROOM, ver: [1, 5], count: 3, mode: "merged" }] });
  const push = (rest) => s.say({ push: { room: { room: ROOM, mode: "merged", ...rest } } });
  const known = () => [...room.occupants.keys()].sort().join(" ");
  let asked = 0;
  async function answer(after, reply) {
    await pass(1000);
    const { id, "room.window": params } = s.of("room.window")[asked++];
    assert.deepEqual(params, { room: ROOM, after });
    s.say({ id, ...reply });
    await turn();
  }
  const page = (ver, users, more) => ({ "room.window": { ver, mode: "merged", occupants: names(users), more } });

  await answer("", page([1, 5], "ann bob", true));
  push({ ver: [1, 6], count: 3, enter: names("al"), leave: [{ user: "ann" }] });
  await answer("bob", page([1, 5], "gone")); // older than what is known
  await answer("bob", { error: { code: 110, retryable: true } });
  await answer("bob", page([1, 6], "cat"));
  assert.deepEqual([known(), room.count, room.mode], ["al bob cat", 3, "merged"]);

  const before = m.events("room").length;
  push({ ver: [2, 1], count: 3, all: true });
  await answer("", page([2, 1], "al", true));
  assert.equal(known(), "al bob cat");
  await answer("al", page([2, 1], "cat dan"));
  const told = (what) => m.events("room").slice(before).flatMap((e) => e[what].map((o) => o.user));
  assert.deepEqual([known(), told("enter"), told("update"), told("leave")], ["al cat dan", ["dan"], [], ["bob"]]);

  push({ ver: [2, 2], count: 5001, all: true, mode: "counted" });
  push({ ver: [2, 3], count: 5007, mode: "counted" });
  await pass(1000);
  assert.deepEqual([known(), m.events("room").at(-1).count, room.mode], ["", 5007, "counted"]);
  assert.deepEqual([s.of("room.window").length, m.events("error")], [asked, []]);

  const window = m.window(ROOM, { after: "x" });
  await answer("x", { "room.window": { mode: "counted", occupants: names("y"), more: true } });
  assert.deepEqual([(await window).occupants, known()], [names("y"), ""]);
});
