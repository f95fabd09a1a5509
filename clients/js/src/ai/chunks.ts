import type { ChatMessage, Part, UIValue } from "./parts.js";

/** @internal Turns the successive states of an answer into the chunks with which `useChat` rebuilds it. */
export class ChunkEncoder {
  #shown: Part[] | undefined;
  #send: (chunk: UIValue) => void;

  constructor(send: (chunk: UIValue) => void) {
    this.#send = send;
  }

  /** Sends what is new. If anything else has changed, for example after a takeover, it starts the answer over. */
  update(answer: ChatMessage): void {
    // Without steps, the chunk reset-step clears the whole answer.
    const parts: Part[] = answer.parts.filter((part) => part.type !== "step-start");
    if (!this.#shown) this.#send({ type: "start", messageId: answer.id, messageMetadata: answer.metadata });
    let shown = this.#shown ?? [];
    const [last, now] = [shown.at(-1), parts[shown.length - 1]];
    const grows = last?.type === "text" && now?.type === "text" && String(now.text).startsWith(String(last.text));
    const fixed = shown.length - (grows ? 1 : 0);
    if (JSON.stringify(shown.slice(0, fixed)) !== JSON.stringify(parts.slice(0, fixed))) {
      this.#send({ type: "reset-step" });
      shown = [];
    } else if (grows && now.text !== last.text) {
      this.#send({ type: "text-delta", id: "text", delta: String(now.text).slice(String(last.text).length) });
    }
    this.#shown = parts.slice(0, shown.length);
    for (const part of parts.slice(shown.length)) {
      this.#endText();
      this.#shown.push(part);
      for (const chunk of toChunks(part)) this.#send(chunk);
    }
    this.#shown = parts;
  }

  /** Sends the end of the answer that was last passed to update. */
  finish({ metadata }: ChatMessage): void {
    this.#endText();
    this.#send({ type: "finish", finishReason: metadata.finishReason, messageMetadata: { ...metadata, open: false } });
  }

  #endText(): void {
    const last = this.#shown?.at(-1);
    if (last?.type === "text") this.#send({ type: "text-end", id: "text", providerMetadata: last.providerMetadata });
  }
}

function toChunks(part: Part): UIValue[] {
  const { type, toolCallId, input, output, errorText, state } = part;
  if (type === "text") {
    return [
      { type: "text-start", id: "text" },
      { type: "text-delta", id: "text", delta: part.text },
    ];
  }
  if (!toolCallId) return [part];
  const dynamic = type === "dynamic-tool";
  const toolName = dynamic ? part.toolName : type.slice("tool-".length);
  const call = { toolCallId, dynamic, providerExecuted: true }; // the worker runs the tool, so onToolCall must not
  const chunks: UIValue[] = [
    { type: "tool-input-available", ...call, toolName, input, providerMetadata: part.callProviderMetadata },
  ];
  if (state === "output-available") {
    chunks.push({ type: "tool-output-available", ...call, output, providerMetadata: part.resultProviderMetadata });
  }
  if (state === "output-error") chunks.push({ type: "tool-output-error", ...call, errorText });
  return chunks;
}
