import { type Commands, DEDUPLICATED, IDEMPOTENT, NOT_RETRIED } from "./commands.js";
import type { Answer, Method, Params } from "./conn.js";
import type { DurableOptions } from "./durable.js";
import { asError } from "./error.js";
import { isWrite } from "./queuerules.js";
import { abortable, backoff, reasonOf } from "./retry.js";
import type { Session } from "./session.js";
import type { Fields } from "./writes.js";

/** The commands that are safe to retry, either by their `client_id` or because they are idempotent. */
export type Repeatable = (typeof DEDUPLICATED | typeof IDEMPOTENT)[number];
/** The commands that change a room's members, settings or document. */
export type RoomMethod = "room.join" | "room.quit" | "room.add" | "room.remove" | "room.mute" | "room.set";

/** @internal */
export interface Writer {
  readonly session: Session;
  /** Enqueues a command that changes something. */
  write<M extends Method>(method: M, params: Partial<Params<M>>, options?: DurableOptions): Promise<Answer<M>>;
}

/** @internal Sends a command that only reads, and retries it until there is a final result or the client closes. */
export async function request<M extends Method>(
  session: Session,
  method: M,
  params: Params<M>,
  signal?: AbortSignal,
): Promise<Answer<M>> {
  for (let n = 0, unreadable = 0; ; n++) {
    try {
      if (signal?.aborted) throw reasonOf(signal);
      return await abortable(session.call(method, params), signal);
    } catch (thrown) {
      const error = asError(thrown);
      if (error?.name === "UNREADABLE") unreadable++;
      if (signal?.aborted || !error.retryable || unreadable > 2) throw thrown;
      await abortable(new Promise((resolve) => setTimeout(resolve, backoff(n, error.retryAfterMs))), signal);
    }
  }
}

/** @internal Builds the methods of {@link Commands}. Writes are queued, and reads retry as their command declares. */
export function bindCommands(client: Writer): Commands {
  const methods: Record<string, unknown> = {};
  const among = (list: readonly string[], method: string) => list.includes(method);
  for (const method of [...NOT_RETRIED, ...IDEMPOTENT, ...DEDUPLICATED]) {
    const name = method.replace(/[._](.)/g, (_, letter) => letter.toUpperCase());
    methods[name] = async (params: Fields = {}, { signal }: DurableOptions = {}) => {
      if (signal?.aborted) throw reasonOf(signal);
      if (isWrite(method, params)) return client.write(method, params as never, { signal });
      if (among(NOT_RETRIED, method)) return abortable(client.session.call(method, params as never), signal);
      return request(client.session, method, params as never, signal);
    };
  }
  return methods as unknown as Commands;
}
