import type { Conn } from "./conn.js";
import type * as wire from "./wire.js";

const MAX_REFRESH = 200; // the server's limit

/** @internal What a sync needs beside the rows. It is valid only together with them. */
export interface SyncState {
  token?: string | undefined;
  refresh: string[];
}

/** @internal A `sync` command for the list, and the state that it was built from. */
export interface SyncRequest {
  params: wire.Sync;
  token: string | undefined;
  edits: number;
}

/** @internal Returns the users whose names a conversation needs. */
export const namedBy = ({ user, last }: Pick<wire.Conversation, "user" | "last">): string[] =>
  [user, last?.from].filter((id) => id !== undefined);

/**
 * @internal
 * Tracks what the server believes that the conversation list holds: the token, each row's segment, and the rows that
 * have changed on this side since. See docs/reference/sync.md.
 */
export class ListSync {
  #token: string | undefined;
  #segments = new Map<string, string>(); // by room; a row without one has yet to be confirmed
  #edited = new Map<string, number>(); // by room, the number of its last edit
  #edits = 0;
  #declared = new WeakMap<Conn, SyncRequest>();

  get state(): SyncState {
    return { token: this.#token, refresh: [...this.#edited.keys()] };
  }
  restore({ token, refresh }: SyncState): void {
    this.#token = token;
    for (const room of refresh) this.noteEdit(room);
  }
  /** Makes the next sync return every row. */
  reset(): void {
    this.#token = undefined;
    this.#segments.clear();
    this.#edited.clear();
  }
  segmentOf(room: string): string | undefined {
    return this.#segments.get(room);
  }
  setSegment(room: string, segment: string | undefined): void {
    if (segment) this.#segments.set(room, segment);
    else this.#segments.delete(room);
  }
  /** Notes that a row was added, removed or changed, other than by a sync or a log entry. */
  noteEdit(room: string): void {
    this.#edited.set(room, ++this.#edits);
  }

  request(): SyncRequest {
    const usable = this.#token && this.#edited.size <= MAX_REFRESH;
    const refresh = usable && this.#edited.size ? [...this.#edited.keys()] : undefined;
    const params = { conversations: true, token: usable ? this.#token : undefined, refresh };
    return { params, token: this.#token, edits: this.#edits };
  }
  /** Returns the command for a connection's `connect`. */
  declare(conn: Conn): wire.Sync {
    const request = this.request();
    this.#declared.set(conn, request);
    return request.params;
  }
  /** Returns the request that a page in the reply to `connect` answers, unless the list has changed too much since. */
  requestOf(conn: Conn, page: wire.SyncReply): SyncRequest | undefined {
    const request = this.#declared.get(conn);
    return page.reset_all || request?.token === this.#token ? request : undefined;
  }
  /** The command for the next page. */
  get next(): wire.Sync {
    return { conversations: true, token: this.#token };
  }

  /** Applies all of a page but its rows. */
  apply({ token, reset_all, reset_segments = [], conversations = [] }: wire.SyncReply): void {
    this.#token = token ?? this.#token;
    if (reset_all) this.#segments.clear();
    for (const [room, segment] of reset_segments.length ? this.#segments : []) {
      if (reset_segments.includes(segment)) this.#segments.delete(room);
    }
    for (const { room, segment } of conversations) this.setSegment(room, segment);
  }
  /** A sync has returned all that a request asked for. */
  complete({ edits }: SyncRequest): void {
    for (const [room, edit] of this.#edited) if (edit <= edits) this.#edited.delete(room);
  }
}
