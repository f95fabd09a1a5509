// Three nodes, of which the first is killed with the shards that it leads and the socket that it holds.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { ask, client, echo, get, hooked, hooks, join, server, told, until } from "./app.js";

const [first, second, third] = told.ports;
const { channels } = told; // one in each shard
const app = server(third);

// Bob is behind a balancer, which can keep him waiting.
let target = Promise.resolve(first);
const balancer = createServer(async (socket) => {
  socket.on("error", () => {});
  pipeline(socket, connect(await target, "127.0.0.1"), socket, () => {});
});
await once(balancer.listen(0, "127.0.0.1"), "listening");
const bob = client(balancer.address().port, "bob");
const bobs = await Promise.all(channels.map((name) => join(bob, name)));

const ann = client(second, "ann");
const anns = await Promise.all(channels.map((name) => join(ann, name)));
const cay = echo(third, "cay");
const cays = { here: [], left: [], heard: [] };
cay
  .join(channels[0].replace("presence-", ""))
  .here((all) => (cays.here = all.map((m) => m.name).sort()))
  .leaving((m) => cays.left.push(m.name))
  .listen(".tick", (n) => cays.heard.push(n));
await until("all see all", () => anns.every((c) => c.members.get("bob")) && cays.here.join() === "ann,bob,cay");
await until("the webhook knows bob", () => channels.every((name) => hooked("member_added", name, "bob")));

const heard = (channel, name) => channel.heard.filter(([is]) => is === name).map(([, data]) => data);
const unavailable = (error) => assert.equal(error.status, 503); // on a machine that stands still for ten seconds

// Events are sent until one reaches all: an edge that has not found a new leader yet misses them.
let ticks = 0;
async function reach(subscribed) {
  const from = ticks;
  await until("an event reaches all", async () => {
    await app.trigger(channels, "tick", ++ticks).catch(unavailable);
    await pause(100);
    return subscribed.every((c) => heard(c, "tick").some((n) => n > from)) && cays.heard.some((n) => n > from);
  });
}
await reach([...anns, ...bobs]);

let letIn;
target = new Promise((resolve) => (letIn = resolve));
await ask("kill");
await until("bob has lost his socket", () => bob.connection.state !== "connected");
await reach(anns); // so each channel has a leader that has heard all edges, and none of them has bob
const users = (name) => get(app, `/channels/${name}/users`).catch(unavailable);
for (const name of channels.slice(1)) {
  let answer;
  await until("users are listed", async () => (answer = await users(name)));
  assert.deepEqual(answer, { users: [{ id: "ann" }, { id: "bob" }] }, name);
}
letIn(second);
await until("bob is back", () => bobs.every((c) => c.subscribed && c.members.get("ann")));
await reach([...anns, ...bobs]);

for (const c of anns) {
  assert.deepEqual(heard(c, "pusher:member_removed"), [], `${c.name} has flickered`);
  assert.equal(new Set(heard(c, "tick")).size, heard(c, "tick").length, `${c.name} had an event twice`);
}
assert.deepEqual([cays.left, hooks.filter((e) => e.name === "member_removed")], [[], []]);

// The place that was kept for him does not outlast his goodbye. One that is said while a shard moves is not heard, and
// ends with its grace, for which this test does not wait.
for (const name of channels) bob.unsubscribe(name);
await until("bob has left", () => anns.some((c) => !c.members.get("bob") && hooked("member_removed", c.name, "bob")));
process.exit(0);
