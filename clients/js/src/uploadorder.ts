// An upload can take minutes, so most writes overtake a message that is waiting for one.
import { isLocalId } from "./localid.js";
import type * as wire from "./wire.js";
import type { WriteData } from "./writes.js";

const AFTER_MESSAGES = ["send", "scheduled", "delete_all", "room.clear", "room.quit", "room.end"];

/** @internal Returns whether a write is a message with files that are not uploaded yet. */
export const awaitsUploads = ({ localIds, params }: WriteData): boolean =>
  !!localIds && !!(params as wire.Send).files?.some(isLocalId);

/** @internal Returns whether a write must follow such a message: it is one too, applies to it or could make it fail. */
export const followsUploads = ({ method, params }: WriteData): boolean =>
  AFTER_MESSAGES.includes(method) || (method === "room.set" && !!(params as wire.RoomSet).settings?.closed);

/** @internal Returns whether others may overtake a write. They could delete the original of a forwarded message. */
export const canBeOvertaken = ({ method, params }: WriteData): boolean =>
  method === "send" && !(params as wire.Send).forward;
