// The JavaScript client against a server: what its tests in virtual time assume of one.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Muster } from "../../../../clients/js/dist/muster.js";

const site = `http://${process.env.ADDRESS}`;
const plain = (value) => JSON.parse(JSON.stringify(value));
const next = async (target, type) => (await once(target, type))[0].detail;
const refusal = (promise) => promise.then(() => "none", (error) => error.name);

function people(t, ...names) {
  return Promise.all(names.map(async (user) => {
    const ask = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ user }) };
    const { token } = await (await fetch(`${site}/demo/token`, ask)).json();
    const muster = new Muster({ url: `${site.replace("http", "ws")}/v1/ws`, token });
    t.after(() => muster.bye());
    await muster.connect();
    return muster;
  }));
}

/** Compares what a client has made of entries with the server's snapshot at the same place. */
async function agrees(muster, lobby) {
  for (;;) {
    const snapshot = await muster.call("room.get", { room: lobby.id });
    await lobby.until(() => lobby.state.head >= snapshot.head);
    if (lobby.state.head === snapshot.head) return assert.deepEqual(plain(lobby.state), snapshot);
  }
}

test("after each command, snapshot and entries are the server's snapshot", async (t) => {
  const [ann, bob, cat] = await people(t, "ann", "bob", "cat");
  const types = [{ type: "red", capacity: 3 }, { type: "blue", capacity: 3 }];
  const host = await ann.lobbies.create({ kind: "plain", settings: { lobby: { types, countdown_ms: 0 } } });
  await host.invite(["bob", "cat"]);
  const guest = await bob.lobbies.join(host.id);
  const launch = next(guest, "launch");
  for (const command of [
    () => host.set({ settings: { slow_ms: 1, lobby: { code: true } }, document: { public: { a: { b: 1, c: 2 } } } }),
    () => host.set({ document: { public: { a: { b: null } }, members: { d: [1] } } }),
    () => guest.move("red"),
    () => host.move([{ user: "bob", type: "blue" }]),
    () => guest.setData({ public: { skin: 3 } }),
    () => guest.send("hi"),
    () => host.reserve(["dan"], { ttl_ms: 120_000 }),
    () => host.reserve(["dan"], { end: true }),
    () => cat.lobbies.join(host.id),
    () => host.kick("cat", { ban: true }),
    () => guest.ready(),
    () => host.start(),
    async () => assert.equal((await launch).type, "blue"),
    () => host.serve({ data: { round: 1 } }),
    () => host.serve({ end: true }),
    () => host.handOver("bob"),
    () => host.quit(),
  ]) {
    await command();
    await agrees(bob, guest);
  }
  await guest.setData({ self: { secret: 1 } });
  await guest.until(() => guest.state.self?.secret);
  await guest.close();
  assert.deepEqual([host.left, guest.left], ["left", "closed"]);
});

test("a friend follows, and the next one waits in line", async (t) => {
  const [eve, fay, gus] = await people(t, "eve", "fay", "gus");
  const settings = { lobby: { capacity: 2, joinable: true, code: true } };
  const lobby = await eve.lobbies.create({ kind: "game", settings });
  fay.watch("eve");
  while (!fay.presence("eve").joinable) await Promise.race([next(fay, "enter"), next(fay, "update")]);
  const second = await fay.lobbies.join({ friend: "eve" });
  const { code } = lobby.status;
  assert.equal(await refusal(gus.lobbies.join({ code })), "FULL");
  const third = await gus.lobbies.join({ code, wait: true, onPlace: () => second.left || second.quit() });
  assert.deepEqual(third.seats.map((seat) => seat.user), ["eve", "gus"]);
});

test("the host lets one in, and not another", async (t) => {
  const [kim, lea, max] = await people(t, "kim", "lea", "max");
  const lobby = await kim.lobbies.create({ kind: "plain", settings: { join: "ask", lobby: { code: true } } });
  const ask = (muster, answer) =>
    refusal(muster.lobbies.join({
      code: lobby.status.code,
      onPlace: () => kim.change(answer, { room: lobby.id, users: [muster.user] }),
    }));
  assert.deepEqual(await Promise.all([ask(lea, "room.add"), ask(max, "room.remove")]), ["none", "DECLINED"]);
});

test("a party travels as one, and is matched with another player", async (t) => {
  const all = await people(t, "hal", "ida", "jon");
  const [hal, ida, jon] = all;
  const party = await hal.lobbies.create({ kind: "party" });
  const went = next(await ida.lobbies.join({ code: party.status.code }), "went");
  const game = await jon.lobbies.create({ kind: "game", settings: { lobby: { listed: true } } });
  await hal.lobbies.join({ room: game.id, party: party.id });
  const followed = await ida.lobbies.join((await went).room);
  assert.equal(followed.seats.length, 3);

  const left = next(followed, "left");
  const matches = all.map(async (muster) => {
    for (;;) {
      const { state, room } = await next(muster, "ticket");
      if (state === "matched") return muster.lobbies.join({ room, switch: true });
    }
  });
  await hal.lobbies.queue({ pool: "trio", party: party.id, switch: true });
  await jon.lobbies.queue({ pool: "trio", switch: true });
  for (const match of await Promise.all(matches)) await match.until(() => match.status.match.complete);
  assert.deepEqual(await left, { reason: "replaced" });
});
