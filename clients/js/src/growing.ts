import { bytes } from "./entries.js";
import { once } from "./once.js";
import type { Session } from "./session.js";
import type * as wire from "./wire.js";

const PIECE = 8_192; // UTF-16 units, which fit a frame however they are escaped

/** @internal Appends pieces to an open message, and ends it. What comes while one is on its way goes as one. */
export async function grow(
  session: Session,
  of: Pick<wire.Append, "room" | "user" | "offset">,
  pieces: AsyncIterable<string> | Iterable<string>,
): Promise<void> {
  let [at, unsent, busy, failed] = [0, "", false, false];
  const next = () => unsent.slice(0, PIECE).replace(/[\ud800-\udbff]$/, ""); // half a character waits for the rest
  const drain = async () => {
    busy = true;
    for (let text = next(); text; text = next()) {
      unsent = unsent.slice(text.length);
      await once(session, "append", { ...of, at, text }, {});
      at += bytes(text);
    }
    busy = false;
  };
  let sending = Promise.resolve();
  try {
    for await (const piece of pieces) {
      if (failed) break;
      unsent += piece;
      if (busy) continue;
      sending = drain();
      sending.catch(() => {
        failed = true;
      });
    }
  } finally {
    await sending;
    await once(session, "append", { ...of, at, end: true }, {});
  }
}
