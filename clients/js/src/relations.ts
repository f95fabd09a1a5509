import { type MusterError, asError } from "./error.js";
import { portions } from "./frame.js";
import type { Session } from "./session.js";
import type * as wire from "./wire.js";
import type { WriteQueue } from "./writes.js";

type Caller = Pick<Session, "call">;

const BLOCK = { ids: 100, bytes: 32_768 }; // per frame

/** Fetches all pages of the user's contacts, requests and blocks. */
export async function listContacts(muster: Caller): Promise<wire.ContactRow[]> {
  const all: wire.ContactRow[] = [];
  for (;;) {
    const last = all.at(-1);
    const { contacts = [], more } = await muster.call("contacts", last ? { after: last.user } : {});
    all.push(...contacts);
    if (!more || !contacts.length) return all;
  }
}

/** Blocks or unblocks users. At the block limit, the error lists the users who did not fit. */
export async function setBlocks(writes: WriteQueue, change: "add" | "remove", users: string[]): Promise<void> {
  const parts = portions(users, BLOCK).map((part) => writes.add("block", { [change]: part }));
  let over: MusterError | undefined;
  for (const result of await Promise.allSettled(parts)) {
    if (result.status === "fulfilled") continue;
    const error = asError(result.reason);
    if (!error.users) throw error;
    error.users.unshift(...(over?.users ?? []));
    over = error;
  }
  if (over) throw over;
}
