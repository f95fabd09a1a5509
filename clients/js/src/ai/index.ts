// The entry muster-client/ai connects the npm package `ai` to Muster's bots. It imports nothing at run time.
export { type AnswerWriter, writeAnswer } from "./answer.js";
export type { AnswerBody, ChatEntry, ChatMessage, ConvertOptions, QuestionBody } from "./parts.js";
export { toUIMessages } from "./parts.js";
export { MusterChatTransport } from "./transport.js";
