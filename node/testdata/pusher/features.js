// Everything that the packages can do, against one node.
import assert from "node:assert/strict";
import { client, echo, get, hooked, hooks, join, server, told, until } from "./app.js";

const [port] = told.ports;
const app = server(port);
const [ann, bob] = [client(port, "ann"), client(port, "bob")];
const names = (channel) => channel.heard.map(([name]) => name);
const hears = (channel, name) => until(`${channel.name} has ${name}`, () => names(channel).includes(name));
const data = (channel, name) => channel.heard.find(([is]) => is === name)[1];

// Events, in order, and not to the socket that is excluded.
const long = `private-a;b=c@d,e.${"x".repeat(182)}`;
const [news, bobsNews, mine] = await Promise.all([join(ann, "news"), join(bob, "news"), join(ann, long)]);
await app.trigger(["news", long], "first", { text: "<é>\n" });
await app.trigger("news", "not-ann", "no JSON", { socket_id: ann.connection.socket_id });
const batch = await app.triggerBatch([
  { channel: "news", name: "second", data: 2, info: "subscription_count" },
  { channel: "news", name: "third", data: "x".repeat(10_240) },
]);
assert.deepEqual(await batch.json(), { batch: [{ subscription_count: 2 }, {}] });
await Promise.all([hears(news, "third"), hears(bobsNews, "third"), hears(mine, "first")]);
assert.deepEqual(names(news), ["first", "second", "third"]);
assert.deepEqual(names(bobsNews), ["first", "not-ann", "second", "third"]);
assert.deepEqual([data(mine, "first"), data(bobsNews, "not-ann")], [{ text: "<é>\n" }, "no JSON"]);
await assert.rejects(app.trigger("news", "large", "x".repeat(10_241)), { status: 413 });
await assert.rejects(server(port, "another secret").trigger("news", "forged", {}), { status: 401 });

// A signature for another socket opens nothing.
const stolen = client(port, "thief").subscribe("private-ann");
assert.equal((await new Promise((done) => stolen.bind("pusher:subscription_error", done))).status, 401);

// Presence is by user. Client events say whose they are.
const room = await join(ann, "presence-room");
const bobsRoom = await join(bob, "presence-room");
const bobsTab = await join(client(port, "bob"), "presence-room");
assert.deepEqual(bobsRoom.members.members, { ann: { name: "ann" }, bob: { name: "bob" } });
assert.deepEqual([bobsTab.members.count, bobsTab.members.me], [2, { id: "bob", info: { name: "bob" } }]);
const typing = [];
room.bind("client-typing", (...what) => typing.push(...what));
bobsRoom.trigger("client-typing", { on: true });
await Promise.all([hears(room, "client-typing"), hears(bobsTab, "client-typing")]);
assert.deepEqual(typing, [{ on: true }, { user_id: "bob" }]);
await app.trigger("presence-room", "end", {});
await hears(bobsRoom, "end");
assert.deepEqual(names(bobsRoom), ["end"]);

// Queries.
assert.deepEqual(await get(app, "/channels"), { channels: { news: {}, [long]: {}, "presence-room": {} } });
assert.deepEqual(await get(app, "/channels", { filter_by_prefix: "private-a;b=" }), { channels: { [long]: {} } });
assert.deepEqual(await get(app, "/channels", { filter_by_prefix: "presence-", info: "user_count" }), {
  channels: { "presence-room": { user_count: 2 } },
});
await assert.rejects(get(app, "/channels", { info: "user_count" }), { status: 400 });
assert.deepEqual(await get(app, "/channels/news", { info: "subscription_count" }), {
  occupied: true,
  subscription_count: 2,
});
assert.deepEqual(await get(app, "/channels/none"), { occupied: false });
assert.deepEqual(await get(app, "/channels/presence-room/users"), { users: [{ id: "ann" }, { id: "bob" }] });

bob.unsubscribe("presence-room");
bobsTab.pusher.unsubscribe("presence-room");
await hears(room, "pusher:member_removed");
assert.deepEqual(names(room), ["pusher:member_added", "client-typing", "end", "pusher:member_removed"]);
ann.unsubscribe("presence-room");

// Cache channels, and encrypted ones.
await hears(await join(ann, "cache-price"), "pusher:cache_miss");
await app.trigger("cache-price", "price", 1);
await app.trigger("cache-price", "price", 2);
const price = await join(bob, "cache-price");
await hears(price, "price");
assert.deepEqual([names(price), data(price, "price")], [["price"], 2]);
const sealed = await join(ann, "private-encrypted-ann");
await app.trigger("private-encrypted-ann", "secret", { pin: 1234 });
await hears(sealed, "secret");
assert.deepEqual(data(sealed, "secret"), { pin: 1234 });

// Users: events for one, the watchlist, and the end of one's connections.
const watched = [];
const letters = [];
const errors = [];
for (const state of ["online", "offline"]) {
  ann.user.watchlist.bind(state, (e) => watched.push(...e.user_ids.map((id) => `${id} ${state}`)));
}
ann.signin();
await until("ann knows who is offline", () => watched.length === 2);
bob.user.bind("letter", (letter) => letters.push(letter));
bob.connection.bind("error", (e) => errors.push(e.data?.code));
bob.signin();
await until("bob has signed in", () => bob.user.serverToUserChannel?.subscribed && watched.length === 3);
const signedIn = await join(ann, "presence-signed-in"); // authorized without channel_data
assert.deepEqual(signedIn.members.me, { id: "ann", info: { signedIn: true } });
await app.sendToUser("ann", "letter", { to: "ann" });
await app.sendToUser("bob", "letter", { to: "bob" });
await until("bob has his letter", () => letters.length > 0);
await app.terminateUserConnections("bob");
await app.terminateUserConnections("nobody");
await until("bob is gone", () => bob.connection.state === "disconnected" && watched.length === 4);
assert.deepEqual([letters, errors[0]], [[{ to: "bob" }], 4009]);
assert.deepEqual(watched.slice(0, 2).sort(), ["bob offline", "nobody offline"]);
assert.deepEqual(watched.slice(2), ["bob online", "bob offline"]);

// A repeated subscribe causes no webhook; see the end.
const repeated = await join(ann, "presence-repeated");
repeated.subscribed = false;
repeated.subscriptionPending = false;
repeated.subscribe();
await until("the repeated subscribe succeeds", () => repeated.subscribed);
ann.unsubscribe("presence-repeated");

// Laravel Echo.
const log = [];
const logged = (line) => until(line, () => log.includes(line));
const [cay, dan] = [echo(port, "cay"), echo(port, "dan")];
cay
  .join("chat")
  .here((all) => log.push(`here ${all.map((m) => m.name)}`))
  .joining((m) => log.push(`joining ${m.name}`))
  .leaving((m) => log.push(`leaving ${m.name}`))
  .listen("OrderShipped", (e) => log.push(`order ${e.id}`))
  .listenForWhisper("typing", (e) => log.push(`typing ${e.name}`));
await logged("here cay");
const chat = dan.join("chat").here(() => chat.whisper("typing", { name: "dan" }));
await logged("typing dan");
await app.trigger("presence-chat", "App\\Events\\OrderShipped", { id: 1 }, { socket_id: cay.socketId() });
await app.trigger("presence-chat", "App\\Events\\OrderShipped", { id: 2 });
dan.leave("chat");
await logged("leaving dan");
assert.deepEqual(log, ["here cay", "joining dan", "typing dan", "order 2", "leaving dan"]);

// Webhooks.
await until("the room is vacated", () => hooked("channel_vacated", "presence-room"));
await until("the miss is told", () => hooked("cache_miss", "cache-price"));
assert.deepEqual(hooked("client_event", "presence-room", "bob").data, '{"on":true}');
const story = hooks.filter((e) => e.channel === "presence-room");
assert.deepEqual(
  story.map((e) => `${e.name} ${e.user_id ?? ""}`.trim()),
  [
    "channel_occupied",
    "member_added ann",
    "member_added bob",
    "client_event bob",
    "member_removed bob",
    "member_removed ann",
    "channel_vacated",
  ],
);
await until("the repeated channel is vacated", () => hooked("channel_vacated", "presence-repeated"));
assert.deepEqual(
  hooks.filter((e) => e.channel === "presence-repeated").map((e) => e.name),
  ["channel_occupied", "member_added", "member_removed", "channel_vacated"],
);
process.exit(0);
