// How a customer begins: a form, and a chat with the scripted assistant, which ends when the assistant opens a case.
import { Avatar, BotStatus, Button, Composer, IconButton, MessageList, createElement as h } from "/v1/ui/chat.js";
import { markTyped, useConversation, useEffect, useKit, useMuster, useName, useRef, useState } from "/v1/ui/chat.js";
import { ASSISTANT, ASSISTANT_LINE, useAssistant } from "../messenger/assistant.js";
import { textField } from "../messenger/controls.js";
import { me } from "../shared/identity.js";

const storageKey = `demo-help.${me}`;

/** @param {{ onCase(text: string): Promise<void>, onAssistant(text: string): Promise<void> }} props */
export function Ask({ onCase, onAssistant }) {
  const { attempt } = useKit();
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  /** @param {(text: string) => Promise<void>} start @param {string} [fallback] */
  const begin = (start, fallback) => attempt(async () => {
    const input = /** @type {HTMLInputElement} */ (field.current);
    const text = input.value.trim() || fallback;
    if (!text) throw new Error("Describe your problem in a few words.");
    await start(text);
    input.value = "";
  });
  /** @param {{ preventDefault(): void }} event */
  const onSubmit = (event) => {
    event.preventDefault();
    begin(onCase);
  };
  return h("form", { className: "mu-form ask", onSubmit },
    h("h2", { tabIndex: -1 }, "How can we help?"),
    textField("Describe your problem in a few words",
      { ref: field, name: "topic", maxLength: 200, placeholder: "My parcel is late", required: true }),
    h(Button, { type: "submit", primary: true }, "Open a case"),
    h(Button, { onClick: () => begin(onAssistant, "Hello") }, "Ask the scripted assistant first"));
}

/** Returns the room of the chat with the assistant, if one is open. It survives a reload. */
export function useHelp() {
  const muster = useMuster();
  const [room, setRoom] = useState(sessionStorage.getItem(storageKey) ?? undefined);
  /** @param {string} text */
  const start = async (text) => {
    const created = await muster.createRoom({ kind: "demo-help", members: [ASSISTANT] });
    await muster.send(created.room, markTyped({ text }));
    sessionStorage.setItem(storageKey, created.room);
    setRoom(created.room);
  };
  const leave = () => {
    sessionStorage.removeItem(storageKey);
    setRoom(undefined);
  };
  return { room, start, leave };
}

/** A conversation from the kit's parts. @param {{ room: string, onLeave(): void, onHandOver(): void }} props */
export function Help({ room, onLeave, onHandOver }) {
  const muster = useMuster();
  const { attempt } = useKit();
  useAssistant(true);
  const handedOver = useConversation(room).messages.some((m) => m.outcome === "done" && Object(m.body).handed_over);
  useEffect(() => {
    if (!handedOver) return;
    onLeave();
    onHandOver();
  }, [handedOver, onLeave, onHandOver]);
  const askForPerson = () => attempt(() => muster.send(room, { text: "I would like to talk to a person." }));
  return h("div", { className: "mu-main case" },
    h("div", { className: "mu-header" },
      h(Avatar, { user: ASSISTANT }),
      h("div", { className: "mu-stack" },
        h("h2", { tabIndex: -1 }, useName(ASSISTANT)), h("small", null, ASSISTANT_LINE)),
      h(IconButton, { icon: "close", label: "Leave", onClick: onLeave })),
    h(MessageList, { room }),
    h(BotStatus, { room }),
    h("p", { className: "suggestion" }, h(Button, { onClick: askForPerson }, "Talk to a person")),
    h(Composer, { room }));
}
