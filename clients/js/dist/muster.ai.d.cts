import { Muster, wire } from "./muster.cjs";
/** A part or chunk of the package `ai`. Its types are not imported, so that this package does not depend on it. */
type UIValue = any;
/** A part of a message: `text`, a tool call, a source and so on. */
interface Part {
  type: string;
  [field: string]: unknown;
}
/** The body of an answer. Each part has `at`, its position in the message's `text` in UTF-16 units. */
interface AnswerBody {
  /** The offsets of the questions that it answers. The worker loops set it. */
  answers_to?: number[];
  parts?: (Part & {
    at: number;
  })[];
  /** The provider's metadata for the blocks of text that end at these positions. */
  texts?: {
    at: number;
    providerMetadata: unknown;
  }[];
  /** Why the model stopped, such as `stop` or `length`. */
  finishReason?: string;
}
/** The body of a question. A later question with the same `id` replaces it, and its author's later ones. */
interface QuestionBody {
  text?: string;
  id?: string;
}
/** A `UIMessage` of the package `ai`. Its metadata describes the Muster message. */
interface ChatMessage {
  id: string;
  role: "user" | "assistant";
  parts: UIValue[];
  metadata: Pick<wire.RoomMessage, "offset" | "from" | "open" | "outcome"> & Pick<AnswerBody, "finishReason">;
}
/** The fields of a log entry that {@link toUIMessages} reads. */
type ChatEntry = Partial<Pick<wire.RoomMessage, "offset" | "from" | "body" | "text" | "open" | "outcome" | "edits" | "only" | "files">>;
/** Options for {@link toUIMessages}. */
interface ConvertOptions {
  finished?: boolean;
  until?: number | undefined;
  /** The URLs of attachments, by ID. A file without one becomes a text that names it. */
  urls?: Record<string, string>;
}
/**
 * Converts a room's entries, oldest first, for `useChat` or `convertToModelMessages`. Each answer follows its
 * questions. It leaves out failed answers that were attempted again, and what a regenerated or edited question has
 * replaced. For a prompt, set `finished`, which leaves out all failed answers, and set `until` to the job's `last`,
 * which ends the list with that question. Private messages are always left out, because answers are public.
 */
export declare function toUIMessages(entries: readonly ChatEntry[], bot: string, { finished, until, urls }?: ConvertOptions): ChatMessage[];
/** What {@link writeAnswer} needs of the answer that `runBot` passes to its handler. */
interface AnswerWriter {
  write(text: string): void;
  checkpoint?(): void;
  body: unknown;
}
/**
 * Writes the result of `streamText` into an answer. Text goes to `text`, and tool calls and sources to `body.parts`.
 * Reasoning and generated files are left out. It throws if the model fails.
 */
export declare function writeAnswer(answer: AnswerWriter, result: {
  stream: AsyncIterable<UIValue>;
}): Promise<void>;
/** What `useChat` passes to its transport. The chat's ID is the room's. */
interface ChatRequest {
  chatId: string;
  abortSignal?: AbortSignal | undefined;
  body?: object | undefined;
}
/** A `ChatTransport` with which a bot answers in `useChat`. Pass the room as the chat's `id`. */
export declare class MusterChatTransport {
  #private;
  /** A resumed answer starts from its beginning. */
  readonly resumeStreamIsReplay = true;
  /**
   * `useChat` aborts its request both for its `stop` and when its component unmounts. With `stopOnAbort: false`,
   * neither stops the answer, and your stop button calls {@link MusterChatTransport#stop}.
   */
  constructor(muster: Muster<UIValue>, { bot, stopOnAbort }: {
    bot: string;
    stopOnAbort?: boolean;
  });
  /** Returns a room's latest messages, for the option `messages` of `useChat`. */
  loadMessages(room: string): Promise<ChatMessage[]>;
  /** Sends the last message as a question, and follows its answer. The request's `body` is added to the question's. */
  sendMessages(request: ChatRequest & {
    messages: readonly {
      id: string;
      role: string;
      parts: UIValue[];
    }[];
  }): Promise<ReadableStream<UIValue>>;
  /** Stops the answer that a room's chat is waiting for, if the question is the user's own. */
  stop(room: string): Promise<void>;
  /** Follows the answer that is being written, or returns null if there is none. */
  reconnectToStream(request: ChatRequest): Promise<ReadableStream<UIValue> | null>;
  /** Leaves the rooms that the transport has entered and no longer follows. */
  close(except?: string): void;
}
export type { AnswerBody, AnswerWriter, ChatEntry, ChatMessage, ConvertOptions, QuestionBody };