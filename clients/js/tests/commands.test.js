// The methods that are generated from the schema.
import { test } from "node:test";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { client, pass, turn, up } from "./harness.js";

const busy = { code: 110, name: "BUSY", retryable: true };

for (const [name, method, params, retried, id] of [
  ["roomMute", "room.mute", { room: "a:b", users: ["bob"] }, true, /^[\da-f-]{36}$/],
  ["roomMute", "room.mute", { room: "a:b", users: ["bob"], client_id: "mine" }, true, /^mine$/],
  ["queueLeave", "queue.leave", { pool: "duel" }, true, /^[\da-f-]{36}$/],
  ["queueLeave", "queue.leave", { pool: "duel", client_id: "mine" }, true, /^mine$/],
  ["roomEnd", "room.end", { room: "a:b" }, true, /^[\da-f-]{36}$/],
  ["read", "read", { room: "a:b", offset: 1, client_id: "mine" }, true, /^mine$/],
  ["roomMembers", "room.members", { room: "a:b" }, false, /^$/],
  ["roomGet", "room.get", { room: "a:b" }, true, /^$/],
]) {
  test(`commands.${name}(${JSON.stringify(params)}) retries as the schema declares`, async () => {
    const m = client();
    const socket = await up(m);
    const outcome = m.commands[name](params).catch((error) => error.name);
    await turn();
    socket.say({ id: socket.of(method)[0].id, error: busy });
    await turn();
    await pass(1_000);
    const [first, second] = socket.of(method);
    assert.match(first[method].client_id ?? "", id);
    assert.deepEqual(second?.[method], retried ? first[method] : undefined);
    if (retried) socket.say({ id: second.id, [method]: {} });
    assert.deepEqual(await outcome, retried ? {} : "BUSY");
  });
}

test("scheduled() fetches every page", async () => {
  const m = client();
  const socket = await up(m);
  const all = m.scheduled();
  const pages = [{ messages: [{ send: { body: 1 } }], next: "n" }, { messages: [{ send: { body: 2 } }] }];
  for (const [i, page] of pages.entries()) {
    await turn();
    const { id, scheduled } = socket.of("scheduled")[i];
    assert.deepEqual(scheduled, i ? { after: "n", limit: 100 } : { limit: 100 });
    socket.say({ id, scheduled: page });
  }
  assert.deepEqual((await all).map((message) => message.send.body), [1, 2]);
});

test("every command that the schema marks as a write gets an ID from the queue", async () => {
  const schema = readFileSync(new URL("../../wire/muster.proto", import.meta.url), "utf8");
  const writes = [...schema.matchAll(/(\w+) = \d+ \[[^{\]]*\(spec\) = \{[^}]*writes: true/g)].map(([, name]) => name);
  assert.ok(writes.includes("send"));
  for (const name of writes.filter((name) => name !== "ack")) {
    const m = client();
    const socket = await up(m);
    const method = m.commands[name.replace(/_(.)/g, (_, letter) => letter.toUpperCase())];
    if (!method) continue; // only for backends
    method(name === "scheduled" ? { client_id: "a message" } : {}).catch(() => {});
    assert.match(JSON.stringify(socket.sent.at(-1)), /"(client|change)_id":"[\da-f-]{36}"/, name);
  }
});
