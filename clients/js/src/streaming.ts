import { bytes } from "./entries.js";
import type { Writer } from "./requests.js";
import type * as wire from "./wire.js";

const CHUNK = 8_192; // UTF-16 units, which fit in a frame however they are escaped

/** @internal Appends chunks to an open message, and ends it. Chunks that arrive during a request are sent together. */
export async function appendAll(
  client: Writer,
  message: Pick<wire.Append, "room" | "user" | "offset">,
  chunks: AsyncIterable<string> | Iterable<string>,
): Promise<void> {
  let [at, unsent, busy, failed] = [0, "", false, false];
  const next = () => unsent.slice(0, CHUNK).replace(/[\ud800-\udbff]$/, ""); // don't split a surrogate pair
  const drain = async () => {
    busy = true;
    for (let text = next(); text; text = next()) {
      unsent = unsent.slice(text.length);
      await client.write("append", { ...message, at, text });
      at += bytes(text);
    }
    busy = false;
  };
  let sending = Promise.resolve();
  try {
    for await (const chunk of chunks) {
      if (failed) break;
      unsent += chunk;
      if (busy) continue;
      sending = drain();
      sending.catch(() => {
        failed = true;
      });
    }
  } finally {
    await sending;
    await client.write("append", { ...message, at, end: true });
  }
}
