// The hooks with React in strict mode. Each test has users of its own.
import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { Window } from "happy-dom";
import { StrictMode, createElement as h, useEffect, useRef } from "react";
import { renderToString } from "react-dom/server";
import * as hooks from "../dist/muster.react.js";
import { client, connected, settled, until } from "./harness.js";

const window = new Window();
Object.assign(globalThis, { window, document: window.document });
globalThis.navigator ??= window.navigator;
const { createRoot, hydrateRoot } = await import("react-dom/client"); // which looks for a window
const { MusterProvider, useConversation, useLobby, usePresence, usePresences, useRoom, useTyping } = hooks;

const complaints = [];
console.error = (...args) => complaints.push(args.join(" "));
afterEach(() => assert.deepEqual(complaints.splice(0), []));

/** Shows what a function makes of hooks. */
function Part({ name, use }) {
  return h("p", { id: name }, use());
}
function Committed({ done }) {
  useEffect(() => void done?.());
}
function tree(muster, parts, done) {
  const children = Object.entries(parts).map(([name, use]) => h(Part, { key: name, name, use }));
  return h(StrictMode, null, h(MusterProvider, { client: muster }, children, h(Committed, { done })));
}

/** A page of named parts; `show` replaces them. */
async function mount(t, muster, parts) {
  const element = window.document.createElement("div");
  const root = createRoot(element);
  t.after(() => root.unmount());
  const page = {
    root,
    show: (now, by = muster) => new Promise((done) => root.render(tree(by, now, done))),
    says: (name, want) => until(() => element.querySelector(`#${name}`)?.textContent, want),
  };
  await page.show(parts);
  return page;
}
const names = (list) => list.map((one) => one.user).sort().join();
const bodies = (messages) => messages.flatMap((m) => (m.body ? `${m.body}:${m.state}` : [])).join();

test("components share a watch, which ends with the last of them", async (t) => {
  const [ann, bob] = [client(t, "a1"), await connected(t, "b1")];
  const one = () => usePresence("b1").state;
  const list = () => usePresences(["c1", "b1"]).map((p) => p.state).join();
  const page = await mount(t, ann, { one, list });
  await page.says("list", "offline,online");
  await page.says("one", "online");

  await page.show({ one });
  await bob.setStatus({ state: "dnd" });
  await page.says("one", "dnd");
  await page.show({ other: one });
  await page.says("other", "dnd");
  await settled(ann);
  assert.deepEqual(ann.sent("watch"), [{ remove: ["c1"] }]);

  await page.show({ other: () => usePresence("c1").state });
  await page.says("other", "offline");
  assert.deepEqual(ann.watched, ["c1"]);
  await page.show({});
  await settled(ann);
  assert.deepEqual(ann.sent("watch").slice(1), [{ remove: ["b1"] }, { add: ["c1"] }, { remove: ["c1"] }]);
  assert.equal(ann.sockets.length, 1);
});

test("only the components concerned render again", async (t) => {
  const [ann, bob] = [client(t, "a2", { conversations: true }), await connected(t, "b2")];
  const { room } = await bob.createRoom({ kind: "team", members: ["a2"] });
  bob.enter(room);
  const needless = [];
  /** Notes the renders that show what the one before has shown. */
  const noting = (use, text) => () => {
    const [value, before] = [use(), useRef()];
    useEffect(() => {
      if (before.current === JSON.stringify(value)) needless.push(String(use));
      before.current = JSON.stringify(value);
    });
    return text(value);
  };
  const page = await mount(t, ann, {
    bob: noting(() => usePresence("b2"), (p) => p.state),
    others: noting(() => usePresences(["c2", "d2"]), (list) => list.map((p) => p.state).join()),
    room: noting(() => useRoom(room), (r) => r.occupants.map((o) => `${o.user} ${o.state}`).sort().join()),
    elsewhere: noting(() => useRoom("page2"), (r) => r.count),
    chat: noting(() => useConversation(room), (c) => bodies(c.messages)),
    typing: noting(() => useTyping({ room }), String),
    direct: noting(() => useTyping({ user: "b2" }), String),
  });
  await page.says("room", "a2 online,b2 online");
  await page.says("others", "offline,offline");
  needless.length = 0; // strict mode has run the first effects twice

  await bob.send(room, "one");
  await page.says("chat", "one:sent");
  bob.typing({ room });
  await page.says("typing", "b2");
  bob.typing({ room, stop: true });
  await page.says("typing", "");
  await bob.setStatus({ state: "dnd" });
  await page.says("bob", "dnd");
  await page.says("room", "a2 online,b2 dnd");
  await settled(ann);
  assert.deepEqual(needless, []);
});

test("a room is entered once and left once, and as an occupant if one component wants that", async (t) => {
  const [ann, bob] = [await connected(t, "a3"), await connected(t, "b3")];
  const there = bob.enter("page3");
  const looks = () => names(useRoom("page3", { subscribe_only: true }).occupants);
  const at = (line) => () => useRoom("page3", { info: { line } }).count;
  const page = await mount(t, ann, { looks });
  await page.says("looks", "b3");
  await page.show({ looks, is: at(1) });
  await page.says("is", "2");
  await page.show({ looks, is: at(2) });
  await until(() => there.occupants.get("a3")?.info.line, 2);
  await page.show({ moved: at(2), looks });
  await page.show({ looks });
  await until(() => there.count, 1);
  await page.show({});
  await settled(ann);
  const ways = ann.sent("room.enter").map((how) => how.info?.line ?? how.subscribe_only);
  assert.deepEqual(ways, [true, 1, 2, true]);
  assert.deepEqual(ann.sent("room.leave"), [{ room: "page3" }]);
});

test("who may not be in a room is told why", async (t) => {
  const [ann, bob] = [client(t, "a4"), await connected(t, "b4")];
  const { room } = await bob.createRoom({ kind: "team", members: ["a4"] });
  const page = await mount(t, ann, {
    room: () => useRoom(room).error?.name ?? "none",
    chat: () => useConversation(room).error?.name ?? "none",
    lobby: () => useLobby("game:none").error?.name,
  });
  await until(() => ann.room(room)?.count, 1);
  await bob.change("room.remove", { room, users: ["a4"] });
  for (const name of ["room", "chat", "lobby"]) await page.says(name, "UNKNOWN_TARGET");
});

test("a conversation opens by itself when the user gets access, and is read while it is shown", async (t) => {
  const [ann, bob] = [client(t, "a11"), await connected(t, "b11")];
  const { room } = await bob.createRoom({ kind: "team" });
  const { offset } = await bob.send(room, "hi");
  const page = await mount(t, ann, {
    chat: function Chat() {
      const { error, messages } = useConversation(room);
      hooks.useReadWhileVisible(room);
      return error?.name ?? bodies(messages);
    },
  });
  await page.says("chat", "UNKNOWN_TARGET");
  await bob.change("room.add", { room, users: ["a11"] });
  await page.says("chat", "hi:sent");
  await until(() => ann.sent("read").some((read) => read.offset > offset));
});

test("two users talk before they have a room, and over a lost connection", async (t) => {
  const [ann, bob] = [client(t, "a5", { conversations: true }), await connected(t, "b5")];
  const heard = [];
  const page = await mount(t, ann, {
    chat: () => bodies(useConversation({ user: "b5" }).messages),
    list: () => hooks.useConversations().map((c) => `${c.user} ${c.unread}`).join(),
    typing: () => useTyping({ user: "b5" }).join(),
    self: () => `${hooks.useSelf()?.presence.user} ${hooks.useConnection().state}`,
    events: () => hooks.useEvent(hooks.useMuster(), "message", (m) => m.body && heard.push(m.body)),
  });
  await page.says("self", "a5 connected");
  bob.watch("a5");
  await until(() => `${ann.presence("b5").state} ${bob.presence("a5").state}`, "online online");
  bob.typing({ user: "a5" });
  await page.says("typing", "b5");
  await ann.send({ user: "b5" }, "hi");
  await page.says("chat", "hi:sent");
  ann.sockets[0].terminate();
  await bob.send({ user: "a5" }, "ho");
  await page.says("chat", "hi:sent,ho:sent");
  await page.says("list", "b5 1");
  assert.equal(heard.filter((body) => body === "ho").length, 1);

  const { room } = ann.conversations[0];
  assert.ok(ann.room(room));
  await page.show({});
  await until(() => !ann.room(room));
});

test("a lobby is joined once, and its seat outlives the components", async (t) => {
  const [ann, bob] = [client(t, "a6"), await connected(t, "b6")];
  const list = () => hooks.useLobbies({ kind: "six" })?.lobbies?.map((l) => l.taken).join() ?? "none";
  const page = await mount(t, ann, { list, again: list });
  const host = await bob.lobbies.create({ kind: "six", settings: { lobby: { listed: true, capacity: 4 } } });
  await page.says("again", "1");
  const seats = () => names(useLobby(host.id).seats);
  await page.show({ list, seats, me: () => String(useLobby({ room: host.id }).me?.ready) });
  await page.says("seats", "a6,b6");
  await page.says("list", "2");
  const lobby = ann.lobbies.get(host.id);
  await lobby.ready();
  await page.says("me", "true");

  await page.show({ typing: () => useTyping({ room: host.id }).join() });
  await page.show({});
  await page.show({ seats, left: () => useLobby(lobby).left ?? "in" });
  await page.says("seats", "a6,b6");
  await settled(ann);
  assert.equal(ann.sent("room.join").length, 1);
  assert.deepEqual(ann.sent("room.enter"), [{ room: host.id }]);
  assert.deepEqual([...ann.sent("room.leave"), ...ann.sent("room.quit")], []);
  assert.deepEqual(ann.sent("lobby.list").map((c) => !!c.end), [false, true]);
  await host.kick("a6");
  await page.says("left", "kicked");
});

test("who looked into a lobby before going back to its seat is there", async (t) => {
  const [ann, bob] = [await connected(t, "a7"), await connected(t, "b7")];
  const host = await bob.lobbies.create({ kind: "seven", settings: { lobby: { listed: true, capacity: 2 } } });
  (await ann.lobbies.join(host.id)).detach();
  const typing = () => useTyping({ room: host.id }).join();
  const page = await mount(t, ann, { typing, seats: () => names(useLobby(host.id).seats) });
  await page.says("seats", "a7,b7");
  assert.deepEqual(ann.room(host.id).params, { room: host.id });
});

test("a place in line ends with its component", async (t) => {
  const [ann, bob] = [client(t, "a8"), await connected(t, "b8")];
  const settings = { lobby: { listed: true, capacity: 1 } };
  const host = await bob.lobbies.create({ kind: "eight", settings });
  const page = await mount(t, ann, { place: () => useLobby({ room: host.id, wait: true }).place });
  await page.says("place", "1");
  assert.deepEqual(ann.sent("room.quit"), []);
  await page.show({});
  await until(() => ann.sent("room.quit").length, 1);
});

test("the provider closes a client that it has no more, and the hooks go on with the next", async (t) => {
  const [ann, bob] = [client(t, "a9"), client(t, "b9")];
  const parts = { room: () => `${hooks.useSelf()?.presence.user} ${useRoom("page9").count > 0}` };
  const page = await mount(t, ann, parts);
  await page.says("room", "a9 true");
  await page.show(parts, bob);
  await page.says("room", "b9 true");
  assert.deepEqual([ann.connection.state, ann.room("page9")], ["closed", undefined]);
  page.root.unmount();
  await until(() => bob.connection.state, "closed");
  assert.throws(() => renderToString(h(Part, { use: () => usePresence("b9").state })), /need a <MusterProvider>/);
});

test("a server renders without a socket, and the page hydrates though its client knows more", async (t) => {
  const parts = {
    bob: () => usePresence("b10").state,
    all: () => JSON.stringify([
      usePresences(["b10"]), useRoom("page10"), useTyping({ user: "b10" }), useConversation({ user: "b10" }),
      hooks.useConversations(), useLobby({ code: "NONE" }), hooks.useLobbies({ kind: "ten" }), hooks.useSelf(),
      hooks.useConnection(),
    ]),
  };
  const idle = client(t, "a10", { token: () => assert.fail("no token is needed") });
  const element = window.document.createElement("div");
  element.innerHTML = renderToString(tree(idle, parts));
  assert.equal(element.firstChild.textContent, "unknown");

  const [ann] = [client(t, "a10"), await connected(t, "b10")];
  await (await mount(t, ann, parts)).says("bob", "online"); // another root of the page
  const root = hydrateRoot(element, tree(ann, parts), { onRecoverableError: console.error });
  t.after(() => root.unmount());
  await until(() => element.firstChild.textContent, "online");
  assert.deepEqual([idle.sockets, idle.watched, idle.connection.state], [[], [], "idle"]);
});
