import { size } from "../frame.js";
import type { AnswerBody, Part, UIValue } from "./parts.js";

const MAX_PARTS_BYTES = 14_000; // of a body's 16 KiB, which leaves some for the worker's own fields

/** What {@link writeAnswer} needs of the answer that `runBot` passes to its handler. */
export interface AnswerWriter {
  write(text: string): void;
  checkpoint?(): void;
  body: unknown;
}

/**
 * Writes the result of `streamText` into an answer. Text goes to `text`, and tool calls and sources to `body.parts`.
 * Reasoning and generated files are left out. It throws if the model fails.
 */
export async function writeAnswer(answer: AnswerWriter, result: { stream: AsyncIterable<UIValue> }): Promise<void> {
  const parts: Required<AnswerBody>["parts"] = [];
  const texts: Required<AnswerBody>["texts"] = [];
  let textMetadata: unknown; // of the current block of text
  let at = 0;
  const store = (fields: AnswerBody) => {
    answer.body = { ...(answer.body as object), ...fields };
  };
  const fittingParts = () => shorten(parts, MAX_PARTS_BYTES - sizeOf(texts));
  for await (const event of result.stream) {
    if (event.type === "error") throw event.error;
    if (event.type === "abort") throw new Error("the model call was aborted");
    if (event.type === "finish" && at + parts.length > 0) store({ finishReason: event.finishReason });
    if (event.type === "text-delta" && event.text) {
      answer.write(event.text);
      at += event.text.length;
    }
    if (event.type === "text-start") textMetadata = undefined;
    if (event.type.startsWith("text-")) textMetadata = event.providerMetadata ?? textMetadata;
    if (event.type === "text-end" && textMetadata && at > 0 && sizeOf([texts, textMetadata]) <= MAX_PARTS_BYTES / 2) {
      texts.push({ at, providerMetadata: textMetadata });
      store({ texts, parts: fittingParts() });
    }
    const part = toPart(event);
    if (!part || (part.type === "step-start" && at + parts.length === 0)) continue;
    const call = parts.find((other) => part.toolCallId && other.toolCallId === part.toolCallId);
    if (call) Object.assign(call, part, { type: call.type });
    else parts.push({ ...part, at });
    store({ parts: fittingParts() });
    if (event.type === "tool-result" || event.type === "tool-error") answer.checkpoint?.();
  }
}

/** Returns the part of a `UIMessage` that an event of the model's stream adds or updates. */
function toPart(event: UIValue): Part | undefined {
  const { toolCallId, toolName, input, output, id: sourceId, url, title, mediaType, filename } = event;
  const { providerExecuted, providerMetadata } = event;
  const tool = { ...(event.dynamic ? { type: "dynamic-tool", toolName } : { type: `tool-${toolName}` }), toolCallId };
  switch (event.type) {
    case "start-step":
      return { type: "step-start" };
    case "tool-call":
      return { ...tool, state: "input-available", input, providerExecuted, callProviderMetadata: providerMetadata };
    case "tool-result":
      return { ...tool, state: "output-available", output: output ?? null, resultProviderMetadata: providerMetadata };
    case "tool-error": // members read the body, and the error may have your secrets
      return { ...tool, state: "output-error", errorText: "The tool failed." };
    case "source":
      return { type: `source-${event.sourceType}`, sourceId, url, title, mediaType, filename, providerMetadata };
  }
}

const sizeOf = (value: unknown) => size(JSON.stringify(value) ?? "");

/** Returns parts that fit into a body. It replaces the largest inputs and outputs first, and then drops parts. */
function shorten<P extends Part>(all: P[], maxBytes: number): P[] {
  const [parts, omitted] = [all.map((part): Part => ({ ...part })), { omitted: true }];
  const values = parts.flatMap((part) => ["input", "output"].map((key) => ({ part, key, size: sizeOf(part[key]) })));
  let excess = sizeOf(parts) - maxBytes;
  for (const { part, key, size } of values.sort((a, b) => b.size - a.size)) {
    if (excess <= 0 || size <= sizeOf(omitted)) break;
    part[key] = omitted;
    excess -= size - sizeOf(omitted);
  }
  let room = maxBytes;
  return parts.filter((part) => {
    const size = sizeOf(part) + 1;
    if (size > room) return false;
    room -= size;
    return true;
  }) as P[];
}
