import { useState } from "react";
import type { Conversation, Message } from "../index.js";
import { useMuster } from "../react/index.js";
import { type BeforeSend, conversationsStore, isMarkdown, isTyped, markTyped } from "../stores/index.js";
import { previewOfMessage, readBody } from "../stores/index.js";
import { replaceable, useKit, useStoreOf } from "./context.js";
import { Placeholder } from "./controls.js";
import { placeOf, useMatching, useTitle } from "./conversations.js";
import { FormDialog } from "./dialogs.js";
import { NotSent } from "./notsent.js";
import { Avatar } from "./presence.js";

const MAX_OFFERED = 50; // each one on screen watches a profile

/** Returns a message with the body for its copy. A custom body stays as it is, because only its app understands it. */
function labelAsForwarded(message: Message): Message {
  const { body } = message;
  const isStandard = message.text !== undefined || typeof (Object(body).text ?? body) === "string";
  if (!isStandard) return message;
  const { text } = readBody(message); // the server does not copy streamed text
  const fields = typeof body === "object" ? body : undefined;
  const markdown = isMarkdown(message) || Object(fields).markdown; // the copy has a person as its sender
  const preview = message.preview || previewOfMessage(message);
  return { ...message, body: { ...fields, text, markdown, forwarded: true }, preview };
}

/** Returns the copy of a message for one chat, or undefined if the app's hook cancels it. */
async function reviewCopy(message: Message, to: Conversation, beforeSend: BeforeSend | undefined) {
  const copy = labelAsForwarded(message);
  const { text } = readBody(copy); // the hook can rely on a text, which for a custom body is its preview
  const given = { ...Object(copy.body), text };
  const outgoing = { room: placeOf(to), body: given, files: [], forwarding: message };
  const verdict = await Promise.resolve(beforeSend?.(outgoing));
  if (verdict === false) return undefined;
  if (!verdict || typeof verdict !== "object") return copy;
  const body = isTyped(copy) ? markTyped(verdict) : verdict;
  const preview = body.text === text ? copy.preview : previewOfMessage({ body });
  return { ...copy, body, preview };
}

function Choice({
  conversation,
  checked,
  onChange,
}: {
  conversation: Conversation;
  checked: boolean;
  onChange(): void;
}) {
  return (
    <label className="mu-item">
      <Avatar user={conversation.user} room={conversation.room} />
      <span className="mu-stack">
        <b>{useTitle(conversation)}</b>
      </span>
      <input type="checkbox" checked={checked} onChange={onChange} />
    </label>
  );
}

export interface ForwardDialogProps {
  message: Message;
}

/** Sends copies of a message, with its files, to some of the user's chats. Show it with {@link Kit#showDialog}. */
export const ForwardDialog = replaceable<ForwardDialogProps>("ForwardDialog", ({ message }) => {
  const muster = useMuster();
  const { strings, attempt, notify, beforeSend } = useKit();
  const view = useStoreOf(conversationsStore);
  const [query, setQuery] = useState("");
  const [chosen, setChosen] = useState<string[]>([]);
  const matching = useMatching(view.items, query.trim()).slice(0, MAX_OFFERED);
  const offered = [...view.items.filter((one) => chosen.includes(one.room) && !matching.includes(one)), ...matching];
  const toggle = (room: string) =>
    setChosen(chosen.includes(room) ? chosen.filter((one) => one !== room) : [...chosen, room]);
  const forwardTo = async (to: Conversation) => {
    const { identity } = muster;
    const copy = await reviewCopy(message, to, beforeSend);
    if (!copy || identity !== muster.identity) return "cancelled";
    return muster.forward(copy, to.room).then(
      () => "sent",
      (error) => {
        if (error.kept || error.name === "CANCELLED") throw error;
        notify(<NotSent room={to.room} error={error} />);
        return "failed";
      },
    );
  };
  const forward = async () => {
    const results = await Promise.all(view.items.filter(({ room }) => chosen.includes(room)).map(forwardTo));
    if (results.includes("sent") && !results.includes("failed")) notify(strings.forwarded);
  };
  // The dialog closes at once, because the copies wait in their rooms like any message, also offline.
  return (
    <FormDialog
      title={strings.forwardTo}
      action={strings.forward}
      disabled={!chosen.length}
      onSubmit={() => attempt(forward)}
    >
      <input
        className="mu-input"
        type="search"
        value={query}
        placeholder={strings.findChat}
        aria-label={strings.findChat}
        onChange={(event) => setQuery(event.currentTarget.value)}
      />
      <fieldset className="mu-people" aria-label={strings.chats}>
        {offered.map((one) => (
          <Choice
            key={one.room}
            conversation={one}
            checked={chosen.includes(one.room)}
            onChange={() => toggle(one.room)}
          />
        ))}
        {!offered.length && <Placeholder view={view} empty={strings.noResults} />}
      </fieldset>
    </FormDialog>
  );
});
