import type { Conversation, Entry } from "../index.js";
import { lastMessageStore } from "../stores/index.js";
import { useStoreOf } from "./context.js";

/** Returns a conversation's last message, also if it has no preview or a blocked user's has hidden it. */
export function useLast({ room, last }: Conversation): Entry | undefined {
  return useStoreOf(lastMessageStore, room) ?? last;
}
