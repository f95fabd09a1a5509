import { type Commands, DEDUPLICATED, IDEMPOTENT, NOT_RETRIED } from "./commands.js";
import type { Answer, Params } from "./conn.js";
import { asError } from "./error.js";
import type { OnceOptions } from "./options.js";
import { abortable, backoff, reasonOf } from "./retry.js";
import type { Session } from "./session.js";
import { messageId } from "./tab.js";

const OUTBOX_FULL = 127;

/** The commands that are safe to retry, either by their `client_id` or because they are idempotent. */
export type Repeatable = (typeof DEDUPLICATED | typeof IDEMPOTENT)[number];
/** The commands that change a room's members, settings or document. */
export type RoomMethod = "room.join" | "room.quit" | "room.add" | "room.remove" | "room.mute" | "room.set";

/**
 * @internal Resolves when the server has stored what a command says. Until then it is sent again and again under one
 * id, on new sockets too. Rejects when the server refuses for a reason that waiting cannot mend, when the client is
 * closed or the signal aborts.
 */
export async function once<M extends Repeatable>(
  session: Session,
  method: M,
  params: Omit<Params<M>, "client_id">,
  { client_id = "", signal }: Omit<OnceOptions, "client_id"> & { client_id?: string | (() => string) | undefined },
): Promise<Answer<M>> {
  let id = "";
  for (let n = 0, unreadable = 0; ; n++) {
    try {
      if (signal?.aborted) throw reasonOf(signal);
      while (!session.conn) await session.up();
      if (signal?.aborted) throw reasonOf(signal);
      id ||= (typeof client_id === "string" ? client_id : client_id()) || messageId(session.serverTime());
      const all = IDEMPOTENT.some((m) => m === method) ? params : { ...params, client_id: id };
      return await abortable(session.conn.call(method, all as Params<M>), signal);
    } catch (thrown) {
      const error = asError(thrown);
      if (error.name === "UNREADABLE") unreadable++; // perhaps for another one that was on the way
      if (!error.retryable || error.code === OUTBOX_FULL || signal?.aborted || unreadable === 3) {
        if (id && thrown instanceof Error) error.clientId = id;
        throw thrown;
      }
      await abortable(new Promise((r) => setTimeout(r, backoff(n, error.retryAfterMs))), signal).catch(() => {});
    }
  }
}

/** @internal Builds the methods of {@link Commands}, each of which retries as its command declares. */
export function bindCommands(session: Session): Commands {
  const methods: Record<string, unknown> = {};
  for (const method of [...NOT_RETRIED, ...IDEMPOTENT, ...DEDUPLICATED]) {
    const name = method.replace(/[._](.)/g, (_, letter) => letter.toUpperCase());
    methods[name] = async (params: OnceOptions = {}, { signal }: OnceOptions = {}) => {
      if (signal?.aborted) throw reasonOf(signal);
      if (NOT_RETRIED.some((m) => m === method)) return abortable(session.call(method, params as never), signal);
      return once(session, method as Repeatable, params as never, { client_id: params.client_id, signal });
    };
  }
  return methods as unknown as Commands;
}
