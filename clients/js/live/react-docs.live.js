// Renders the chat component of docs/reference/react.md, as printed there, against a real server.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Window } from "happy-dom";
import { createElement as h } from "react";
import { rolldown } from "rolldown";
import { MusterProvider } from "../dist/muster.react.js";
import { client, connected, until } from "./harness.js";

const window = new Window();
const { document } = window;
const input = new EventTarget(); // receives what a browser dispatches on the window
Object.assign(globalThis, { window, document, addEventListener: input.addEventListener.bind(input) });
globalThis.navigator ??= window.navigator;
const { createRoot } = await import("react-dom/client"); // needs the window

/** Compiles the example, with another idle timeout. */
async function compileChat(idleMs) {
  const page = readFileSync(new URL("../../../docs/reference/react.md", import.meta.url), "utf8");
  const source = page.match(/(?<=^```tsx\n).*?(?=^```$)/gms).find((block) => block.includes("function Chat("));
  assert.ok(source.includes("useReadWhileVisible(room)"));
  const locate = (id) => import.meta.resolve(id === "muster-client/react" ? "../dist/muster.react.js" : id);
  const example = {
    name: "example",
    resolveId: (id) => (id === "chat.tsx" ? id : { id: locate(id), external: true }),
    load: () => source.replace("useReadWhileVisible(room)", `useReadWhileVisible(room, { idleMs: ${idleMs} })`),
  };
  const { output } = await (await rolldown({ input: "chat.tsx", tsconfig: false, plugins: [example] })).generate({});
  return (await import(`data:text/javascript;base64,${Buffer.from(output[0].code).toString("base64")}`)).Chat;
}

function setHidden(hidden) {
  Object.defineProperty(document, "visibilityState", { configurable: true, value: hidden ? "hidden" : "visible" });
  document.dispatchEvent(new window.Event("visibilitychange"));
}

/** Mounts the example for one user, in a room that they share with another. */
async function openChat(t, name, idleMs = 600_000) {
  const reader = client(t, `${name}-reader`, { conversations: true });
  const writer = await connected(t, `${name}-writer`);
  const { room } = await writer.createRoom({ kind: "team", members: [`${name}-reader`] });
  const element = document.createElement("div");
  const root = createRoot(element);
  t.after(() => root.unmount());
  root.render(h(MusterProvider, { client: reader }, h(await compileChat(idleMs), { room })));
  await until(() => reader.room(room)?.count && reader.conversations.length);
  return {
    element,
    history: async () => (await writer.history(room)).messages,
    unread: () => reader.conversations[0].unread,
    /** Sends a message as the chat tutorial does, and waits until it is displayed and effects have run. */
    async receive(text) {
      await writer.send(room, { text }, { preview: text });
      await until(() => element.textContent.includes(`${name}-writer: ${text}`));
      await pause(100);
    },
  };
}

test("the example displays and sends the tutorial's message bodies", async (t) => {
  const chat = await openChat(t, "body");
  await chat.receive("hello");
  await until(chat.unread, 0);

  const { FormData } = globalThis;
  globalThis.FormData = window.FormData;
  t.after(() => Object.assign(globalThis, { FormData }));
  chat.element.querySelector("input").value = "hi";
  chat.element.querySelector("form").dispatchEvent(new window.Event("submit", { bubbles: true, cancelable: true }));
  const { body, preview } = await until(async () => (await chat.history()).find((m) => m.from === "body-reader"));
  assert.deepEqual([body, preview], [{ text: "hi" }, "hi"]);
});

test("the example leaves messages unread in a hidden tab", async (t) => {
  const chat = await openChat(t, "hidden");
  setHidden(true);
  t.after(() => setHidden(false));
  await chat.receive("hello");
  assert.equal(chat.unread(), 1);
  setHidden(false);
  await until(chat.unread, 0);
});

test("the example leaves messages unread while the user is idle", async (t) => {
  const chat = await openChat(t, "idle", 300);
  await pause(600);
  await chat.receive("hello");
  assert.equal(chat.unread(), 1);
  const moveMouse = () => input.dispatchEvent(new Event("pointermove"));
  await until(() => moveMouse() && chat.unread(), 0);
});
