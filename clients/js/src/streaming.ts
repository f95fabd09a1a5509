import { size } from "./frame.js";
import { MusterError } from "./error.js";
import type { Ending } from "./options.js";
import type { Writer } from "./requests.js";
import type * as wire from "./wire.js";

const CHUNK = 8_192; // UTF-16 units, which fit in a frame however they are escaped
const KEEP_ALIVE_MS = 20_000; // the server abandons a stream after 60 s without a chunk
const CONTENT_ERRORS = ["BAD_REQUEST", "LIMIT_EXCEEDED", "PERMISSION_DENIED", "TOO_LARGE"];

/**
 * @internal Appends chunks to an open message, and ends it. Chunks that arrive during a request are sent together, and
 * an empty one is sent while none arrives.
 */
export async function appendAll(
  client: Writer,
  message: Pick<wire.Append, "room" | "user" | "offset" | "writer">,
  chunks: AsyncIterable<string> | Iterable<string>,
  ending?: () => Ending | Promise<Ending>,
): Promise<wire.AppendReply> {
  let [at, unsent, busy, failed] = [0, "", false, false];
  let sending = Promise.resolve();
  let keepAlive: ReturnType<typeof setTimeout> | undefined;
  const next = () => unsent.slice(0, CHUNK).replace(/[\ud800-\udbff]$/, ""); // don't split a surrogate pair
  const drain = async () => {
    busy = true;
    clearTimeout(keepAlive);
    let reply: wire.AppendReply;
    do {
      const text = next();
      unsent = unsent.slice(text.length);
      reply = await client.write("append", { ...message, at, text });
      at += size(text);
    } while (next());
    busy = false;
    if (!reply.outcome) keepAlive = setTimeout(flush, KEEP_ALIVE_MS);
  };
  const flush = () => {
    sending = drain();
    sending.catch(() => {
      failed = true;
    });
  };
  const end = async (how: Ending | undefined) => {
    await sending;
    clearTimeout(keepAlive);
    return client.write("append", { ...message, at, end: true, ...how });
  };
  keepAlive = setTimeout(flush, KEEP_ALIVE_MS);
  try {
    for await (const chunk of chunks) {
      if (failed) break;
      unsent += chunk;
      if (!busy && next()) flush();
    }
    return await end(failed ? undefined : await ending?.());
  } catch (error) {
    await sending.catch(() => {});
    // After any other error of the client, the stream has ended or is not this writer's.
    if (!(error instanceof MusterError) || CONTENT_ERRORS.includes(error.name)) {
      sending = Promise.resolve();
      await end({ outcome: "failed" }).catch(() => {});
    }
    throw error;
  } finally {
    clearTimeout(keepAlive);
  }
}
