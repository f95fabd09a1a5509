import type * as wire from "./wire.js";

// What later words of a room mean for a message that is shown. Each may come twice, or be in the message already.

const utf8 = new TextEncoder();
/** @internal Places in a text that grows count these. */
export const bytes = (text: string) => utf8.encode(text).length;

/** @internal A message after an entry; the same object if that is about others. Pushed entries do not say `mine`. */
export function amended<M extends wire.RoomMessage>(m: M, entry: wire.RoomMessage, pushed: boolean): M {
  const { edits, body, preview, text, deleted, edited_at, reply_to, reply_number = 0 } = entry;
  if (edits === m.offset) {
    return { ...m, body, preview, text, deleted, edited_at, open: false, reactions: deleted ? [] : m.reactions };
  }
  if (reply_to === m.offset && reply_number > (m.replies ?? 0)) return { ...m, replies: reply_number };
  const now = entry.reacted?.find((r) => r.offset === m.offset);
  if (!now) return m;
  const mine = (key: string) => pushed && m.reactions?.some((r) => r.key === key && r.mine);
  return { ...m, reactions: now.reactions?.map((r) => (mine(r.key) ? { ...r, mine: true } : r)) };
}

/** @internal A text with a piece; undefined: something is missing between them. */
export function grown(text: string, piece: wire.AppendPush): string | undefined {
  const known = bytes(text) - (piece.at ?? 0);
  if (known < 0) return undefined;
  return known === 0 ? text + piece.text : text; // what was read has whole pieces
}
