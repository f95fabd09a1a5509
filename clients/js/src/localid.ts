import { messageId, messageTime } from "./tab.js";

const LOCAL = "local:";

/** @internal Returns the ID that stands for a file until it is uploaded. It contains the time. */
export const newLocalId = (): string => LOCAL + messageId(Date.now());

/** @internal */
export const isLocalId = (id: unknown): id is string => typeof id === "string" && id.startsWith(LOCAL);

/** @internal */
export const localIdTime = (id: string): number => messageTime(id.slice(LOCAL.length));
