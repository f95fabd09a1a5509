// The entry point `muster-client/presence`, which is minified.
import { test } from "node:test";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { PresenceClient } from "../dist/muster.js";
import { Muster } from "../dist/muster.presence.js";
import { Socket, Store, page, pass, turn, up, welcome, withoutId } from "./harness.js";

test("it is at most 20 KB gzipped", () => {
  const { length } = gzipSync(readFileSync(new URL("../dist/muster.presence.js", import.meta.url)));
  assert.ok(length <= 20 * 1024, `${length} bytes`);
});

/** Uses every method, and returns all that an application, the server and the storage can observe. */
async function transcript(Client, browser) {
  const storage = new Store();
  const m = new Client({ url: "ws://test/v1/ws", token: () => "t", WebSocket: Socket, storage, deviceId: "d" });
  const events = [];
  for (const type of ["state", "enter", "update", "leave", "self", "typing", "room", "error"])
    m.addEventListener(type, ({ detail }) => events.push([type, detail]));
  m.watch("bob");
  const room = m.enter("page", { info: 1 });
  const bob = { user: "bob", state: "online", ver: [1, 1] };
  const first = await up(m, { presences: [bob], self: {}, rooms: [{ room: "page", ver: [1, 1], occupants: [bob] }] });
  const changes = Promise.all([m.setClaim({ id: "call" }), m.setStatus({ text: "a" }), m.endClaim("call")]);
  m.typing({ user: "bob" });
  first.say({ push: { typing: [{ user: "bob" }], room: { room: "page", ver: [1, 2], enter: [{ user: "cat" }] } } });
  first.break();
  await pass(200);
  const s = await welcome(Socket.all.at(-1), { rooms: [{ room: "page", error: { code: 103 } }] });
  for (const method of ["claim", "status", "claim.end"]) {
    s.say({ id: s.of(method).at(-1).id, [method]: {} });
    await turn();
  }
  await changes;
  const query = m.query(["dan"]);
  s.say({ id: s.sent.at(-1).id, query: { done: true } });
  browser.show(false);
  browser.show(true);
  m.unwatch("bob");
  await pass(500);
  const state = [[...(await query)], m.watched, m.connected, m.deviceId, m.manualStatus, room.count, room.params];
  m.bye();
  const varying = ["attempt", "idle_ms", "retry_at", "as_of_at"];
  const stable = (key, value) => (varying.includes(key) ? 0 : value?.client_id ? withoutId(value) : value);
  return JSON.stringify([events, first.sent, s.sent, state, [...storage.items.keys()].sort()], stable, 1);
}

test("it behaves like the client that is not minified", async (t) => {
  const browser = page(t);
  const want = await transcript(PresenceClient, browser);
  assert.match(want, /"claim.end"/);
  assert.equal(await transcript(Muster, browser), want);
  const names = (Client) => Object.getOwnPropertyNames(Client.prototype);
  assert.deepEqual(names(Muster), names(PresenceClient));
});
