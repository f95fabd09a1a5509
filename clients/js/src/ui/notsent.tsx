import type { ReactNode } from "react";
import { useMuster } from "../react/index.js";
import type { Place } from "../stores/index.js";
import { useKit } from "./context.js";
import { useTitle } from "./conversations.js";
import { conversationAt } from "./places.js";

/** The notice for a message that has failed in a chat that is not on screen. */
export function NotSent({ room, error }: { room: Place; error: Error }): ReactNode {
  const { strings } = useKit();
  const title = useTitle(conversationAt(useMuster(), room) ?? (typeof room === "string" ? { room } : room));
  return `${title}: ${strings.notSent} ${strings.error(error.name, error.message)}`;
}
