import type { Message } from "../index.js";
import { previewOfMessage } from "../stores/index.js";
import { displayText } from "./format.js";
import type { Strings } from "./strings.js";

/** Returns a message as one line of plain text. */
export function excerptOf(message: Omit<Message, "state">, strings: Strings): string {
  if (message.deleted) return strings.deleted;
  return displayText(previewOfMessage(message) || message.files?.[0]?.name);
}
