import { endsWithSession } from "./claims.js";
import type { Answer, Method, Params } from "./conn.js";
import { type MusterError, fault } from "./error.js";
import { UNDO, type UndoCommand, firstIdOf, idField, idOf, keepsFailure } from "./queuerules.js";
import { precedesClose, subjectsOf, undoOf } from "./queuerules.js";
import { reasonOf } from "./retry.js";
import { type DurableHost, type DurableWrite, StoredQueue, cancelledError, describeError } from "./storedqueue.js";
import { messageId, messageTime, newId } from "./tab.js";
import { awaitsUploads, canBeOvertaken, followsUploads } from "./uploadorder.js";
import type * as wire from "./wire.js";
import type { Amendment, Departure, Fields, Write, WriteData, WriteOptions } from "./writes.js";

const MAX_REMEMBERED = 500; // posted messages and replaced IDs
const MAX_FAILED = 2_000;
const MAX_READS = 8; // in flight, so that a burst of them delays nothing else
const LONG_QUEUE = 32; // beyond it, each `read` is enqueued in its own task, so that a burst doesn't block the page
const TAKE_OVER_MS = 2_000; // after which a tab sends another tab's write
const READ_MS = 1_000; // between two `read` commands for a room
const ID_AGE_MS = 300_000; // lobbies accept IDs for 10 minutes
const MINUTE_MS = 60_000;
const EDIT = ".edit"; // the suffix of the key of an amendment's command
const ID_EXPIRED = 126;
const OUTCOME_UNKNOWN = [0, 110, 121, ID_EXPIRED]; // after these errors, an earlier copy may have been applied

/** @internal */
export interface DurableOptions extends WriteOptions {
  signal?: AbortSignal | undefined;
}

/** Returns whether an error shows that a write has not been applied, and never will be under its ID. */
const isRejection = ({ retryable, code = 0, name }: Partial<wire.Error>) =>
  !retryable && !OUTCOME_UNKNOWN.includes(code) && name !== "REFUSED" && name !== "WRONG_USER";
const copyOf = <T>(value: T): T => JSON.parse(JSON.stringify(value));

/**
 * @internal
 * Sends unrelated writes in parallel, and lets the user cancel, retry and edit them. Any of the tabs that share a queue
 * may send any write, because the server deduplicates.
 */
export class DurableQueue extends StoredQueue {
  #host: DurableHost;
  #replacedIds = new Map<string, string>(); // the server has rejected the key for good, so a retry uses the value
  #posted = new Map<string, [WriteData, wire.SendReply]>(); // recent messages, by ID
  #readAt = new Map<string, number>();
  #reading = new Set<Write>(); // the `read` commands that have been sent; some may have ended since
  #deferredReads = new Set<() => void>(); // each function enqueues a `read`, and removes itself

  constructor(host: DurableHost, shared: boolean) {
    super(host, shared);
    this.#host = host;
  }

  /** Whether the session has ended without the application's doing, and left no user whom a write could belong to. */
  get #signedOut(): boolean {
    const { begun, connection } = this.#host.session;
    return !begun && !!connection.reason && !this.owner.user;
  }

  /** Enqueues a command, and resolves to its reply. Only `send` is accepted before `connect` and after `close`. */
  override add<M extends Method>(method: M, params: Partial<Params<M>>, how: DurableOptions = {}): Promise<Answer<M>> {
    const { signal, ...options } = how;
    return new Promise((resolve, reject) => {
      if (signal?.aborted) throw reasonOf(signal);
      this.#host.followSignOut();
      if (method !== "send" || this.#signedOut) this.#host.session.assertStarted();
      this.#takeDeferredReads();
      this.pull();
      const copy = this.findCopy(method, params as Fields);
      const write = copy ?? this.#create(method, params, options);
      if (copy?.data.failure) this.#resend(copy, params as Fields, options);
      const abort = () => signal && this.cancel(write, reasonOf(signal) as MusterError);
      const settle = (then: (value: never) => void) => (value: unknown) => {
        signal?.removeEventListener("abort", abort);
        then(value as never);
      };
      signal?.addEventListener("abort", abort);
      write.callers.push({ resolve: settle(resolve), reject: settle(reject) });
      this.#commit(write);
    });
  }
  /** Enqueues a command that the client sends by itself. Its error becomes an event. */
  addDetached<M extends Method>(method: M, params: Partial<Params<M>>): void {
    if (this.#host.followSignOut() || this.#signedOut) return;
    this.#takeDeferredReads();
    this.pull();
    this.#commit(this.#create(method, params, { automatic: true }));
  }
  /** Returns the waiting or failed write that has the caller's idempotency key. */
  findCopy(method: Method, params: Fields): DurableWrite | undefined {
    const id = params[idField(method)];
    const isCopy = ({ data: w }: Write) =>
      w.method === method && (w.params.room || "") === (params.room || "") && w.params.user === params.user;
    return id ? this.find(id).find((write) => isCopy(write) && !write.data.cancelled) : undefined;
  }
  /** Returns the waiting and failed writes that have an ID, now or earlier. */
  find(id: string | undefined): DurableWrite[] {
    const current = this.#currentId(id);
    const hasId = ({ data }: Write) => idOf(data) === current || idOf(data) === id || data.firstId === id;
    return id ? [...this.list, ...this.failed].filter(hasId) : [];
  }
  #create(method: Method, given: object, options: WriteOptions, place?: [key: string, at: number]): DurableWrite {
    const params: Fields = copyOf(given);
    const at = this.#host.session.serverTime();
    const named = params[idField(method)];
    const id = messageId(at);
    const data: WriteData = { ...options, key: place?.[0] ?? id, method, params, at: Math.floor(at) };
    const write: DurableWrite = { data, callers: [], failures: 0, unreadable: 0, storage: "new" };
    const endsLocal = method === "claim.end" && this.list.some((w) => w.data.local && w.data.params.id === params.id);
    if (method === "device" || (method === "claim" && endsWithSession(params)) || endsLocal) data.local = true;
    if (this.nextUser) write.unconfirmed = this.#host.session.begun ? "connecting" : "closed";
    if (named) data.named = true;
    params[idField(method)] = named || id;
    this.#setId(data, this.#currentId(idOf(data)));
    this.insert(write, place?.[1]);
    return write;
  }
  #currentId(id = ""): string {
    const next = this.#replacedIds.get(id);
    return next ? this.#currentId(next) : id;
  }
  #setId(data: WriteData, id: string): void {
    if (id !== idOf(data)) data.firstId = firstIdOf(data);
    data.params[idField(data.method)] = id;
  }
  /** Notes that the server has rejected a write's ID for good, and returns the ID for the next attempt. */
  #replaceId(data: WriteData): string {
    const id = idOf(data) ?? "";
    if (!this.#replacedIds.has(id)) remember(this.#replacedIds, id, messageId(this.#host.session.serverTime()));
    return this.#currentId(id);
  }
  /** Makes a write that has not been applied start over with a new ID. */
  protected restart(write: DurableWrite, id = this.#replaceId(write.data)): void {
    const { data } = write;
    this.#setId(data, id);
    Object.assign(data.params, data.amendment);
    Object.assign(data, { tried: false, named: false, amendment: undefined });
    Object.assign(write, { current: undefined, failures: 0, doubtsId: false });
  }
  /** Enqueues a `read` command, or raises the offset of one that is waiting. */
  read(room: string, offset: number, epoch: string | undefined): void {
    const enqueue = () => this.#deferredReads.delete(enqueue) && this.#enqueueRead(room, offset, epoch);
    this.#deferredReads.add(enqueue);
    if (this.list.length < LONG_QUEUE) this.#takeDeferredReads();
    else setTimeout(enqueue, 0);
  }
  /** Call it before enqueuing a later write, and before the page may end. */
  #takeDeferredReads(): void {
    for (const enqueue of this.#deferredReads) enqueue();
  }
  override saveAll(): boolean {
    this.#takeDeferredReads();
    return super.saveAll();
  }
  #enqueueRead(room: string, offset: number, epoch: string | undefined): void {
    if (this.#host.followSignOut() || this.#signedOut) return;
    this.pull();
    const last = this.lastRead(room);
    const queued = last?.data.epoch === epoch ? last : undefined;
    if (queued && (queued.data.params.offset ?? 0) >= offset) return;
    const write = queued && !queued.data.tried ? queued : this.#create("read", { room }, { epoch });
    write.data.params.offset = offset;
    this.save(write);
    this.changed([write]);
    if (this.#mayRead) this.pump(); // otherwise the next reply does
  }
  #commit(write: DurableWrite): void {
    this.save(write);
    this.changed([write]);
    this.pump();
  }

  // Sending.

  override pump(): void {
    this.pull();
    if (!this.#host.session.conn || this.awaitsStorage) return;
    const held = new Set<unknown>();
    const heldByUploads = new Set<unknown>(); // by the messages that wait for their own files or for earlier ones
    const replaced = this.findReplaced();
    for (const write of [...this.list]) {
      if (replaced.has(write)) continue;
      const [needs, holds] = subjectsOf(write.data);
      const needsAny = (subjects: Set<unknown>) => needs.some((subject) => subject && subjects.has(subject));
      const isBehindUpload = followsUploads(write.data) && needsAny(heldByUploads);
      if (!isBehindUpload && !needsAny(held) && this.#isDue(write)) this.send(write);
      const yields = (isBehindUpload || awaitsUploads(write.data)) && canBeOvertaken(write.data);
      for (const subject of holds) (yields ? heldByUploads : held).add(subject);
    }
  }
  get #mayRead(): boolean {
    const { conn } = this.#host.session;
    for (const write of this.#reading) if (write.current !== conn || !this.has(write)) this.#reading.delete(write);
    return !!conn && this.#reading.size < MAX_READS;
  }
  #isDue(write: DurableWrite): boolean {
    const { method, params, device, at } = write.data;
    if (write.current || (method === "read" && !this.#mayRead)) return false;
    if (write.adopted && device !== this.#host.device.id) {
      const young = Math.abs(this.#host.session.serverTime() - at) < TAKE_OVER_MS;
      if (this.shared && young && this.list.slice(this.list.indexOf(write)).every((w) => w.adopted)) return false;
    }
    const wait = method === "read" ? READ_MS - Math.abs(Date.now() - (this.#readAt.get(params.room ?? "") ?? 0)) : 0;
    if (wait > 0) this.delay(write, wait);
    return wait <= 0;
  }
  override flush(): void {
    this.#takeDeferredReads();
    this.pull();
    if (!this.awaitsStorage) super.flush(this.list.filter(({ data }) => precedesClose(data)));
  }
  protected override ageOf({ at }: WriteData): number {
    return Math.floor(this.#host.session.serverTime() - at); // a saved write has the server's time
  }
  /** The ID is kept unless the storage records the new one, or a restart could apply the write under both. */
  protected override prepare(write: DurableWrite): void {
    const { data } = write;
    const before = idOf(data);
    const id = this.#currentId(before);
    this.#setId(data, id);
    data.tried = true;
    write.doubtsId = !data.named && Math.abs(this.#host.session.serverTime() - messageTime(id)) > ID_AGE_MS;
    if (write.doubtsId && !write.adopted) this.#moveId(write);
    else if (data.method !== "read") this.save(write); // repeating a `read` does no harm
    if (idOf(data) !== before) this.changed([write]);
  }
  /** Gives a write's ID the current time, and returns whether that is safe. */
  #moveId(write: DurableWrite): boolean {
    const { data } = write;
    const before = idOf(data) ?? "";
    const now = this.#host.session.serverTime();
    // Tabs that share the write must arrive at the same ID, so round the time and keep the random part.
    this.#setId(data, messageId(now - (now % MINUTE_MS)).slice(0, 14) + before.slice(14));
    this.revise(write);
    const isSafe = !this.saved.isPending(data.key) || !this.saved.has(data.key);
    if (isSafe) write.doubtsId = false;
    else this.#setId(data, before);
    return isSafe;
  }
  protected override send(write: Write): void {
    const { method, params } = write.data;
    if (!this.#host.session.conn || !this.has(write) || write.data.failure) return;
    if (method === "read") {
      if (this.#superseded(write)) return this.finish(write, {});
      remember(this.#readAt, params.room ?? "", Date.now());
      write.background = this.#reading.size > 0;
      this.#reading.add(write);
    }
    super.send(write);
  }
  /** Returns whether a later `read` makes this one unnecessary. */
  #superseded({ data: { params, epoch }, callers }: Write): boolean {
    const last = this.lastRead(params.room)?.data;
    return !callers.length && !!last && last.epoch === epoch && (last.params.offset ?? 0) > (params.offset ?? 0);
  }

  // Results.

  protected override finish(write: DurableWrite, reply: object | undefined, error?: MusterError): void {
    const { data } = write;
    this.pull(); // another tab may have edited or cancelled it
    if (error?.code === ID_EXPIRED && write.doubtsId && !write.failures && this.#moveId(write)) {
      write.current = undefined;
      return this.#commit(write);
    }
    const undo = data.cancelled && reply && undoOf(data, reply, this.#host);
    if (undo || (error && data.cancelled && isRejection(error))) this.#replaceId(data);
    if (undo) this.#insertAfter(write, UNDO, undo);
    if (reply && !data.cancelled) this.#succeed(write, reply as wire.SendReply);
    const isEmpty = reply && !Object.keys(reply).length;
    if (error && keepsFailure(data) && this.has(write)) this.#keepFailed(write, error);
    else this.remove(write, data.cancelled ? "cancelled" : isEmpty ? "applied" : undefined);
    if (error) this.changed([write]); // a listener for the error can find it in `unsent`
    this.#host.settled(write, reply, error);
    this.changed(write.successor ? [write, write.successor] : [write]);
    if (error) this.reject(write, error);
    for (const { resolve } of write.callers.splice(0)) resolve(reply as never);
    this.pump();
  }
  #succeed(write: DurableWrite, reply: wire.SendReply): void {
    const { data } = write;
    const { room, user, client_id, due, offset } = data.params;
    if (data.method === "send") {
      const withoutBody = { ...data, amendment: undefined, params: { room, user, client_id, due } };
      for (const id of [firstIdOf(data), client_id]) remember(this.#posted, id ?? "", [withoutBody, reply]);
    }
    if (!data.amendment) return;
    const target = data.method === "edit" ? { room, user, offset } : { room, user, offset: reply.offset };
    const command: UndoCommand = due
      ? ["scheduled", { room: room || this.#host.directRoom(user ?? ""), client_id, ...data.amendment }, undefined]
      : ["edit", { ...target, ...data.amendment }, reply.epoch];
    write.successor = this.#insertAfter(write, EDIT, command);
  }
  /** Puts a command in the place of a write. Its key is the same in all tabs. */
  #insertAfter(write: DurableWrite, suffix: string, [method, params, epoch]: UndoCommand): DurableWrite {
    const key = write.data.key + suffix;
    const next = this.get(key) ?? this.#create(method, params, { epoch }, [key, this.list.indexOf(write) + 1]);
    next.data.rank ??= write.data.rank ?? 0;
    this.save(next);
    return next;
  }
  #keepFailed(write: DurableWrite, error: MusterError): void {
    const { data } = write;
    this.detach(write);
    write.current = undefined;
    write.error = error;
    data.failure = describeError(error);
    if (error.reason === "message_lost" && data.method === "send") {
      // A restore has lost the message that it answers, and another one may have that offset now.
      const { reply_to, in_room, ...params } = data.params as wire.Send;
      Object.assign(data, { params, epoch: undefined });
    }
    this.insert(write);
    this.revise(write);
    const [oldest] = this.failed;
    if (!oldest || this.failed.size <= MAX_FAILED) return;
    this.cancel(oldest);
    this.#host.error(fault("QUEUE_FULL", `discarded the oldest of more than ${MAX_FAILED} failed messages`));
  }
  override clear(why: Departure, cause?: MusterError): void {
    this.#deferredReads.clear();
    this.#replacedIds.clear();
    this.#posted.clear();
    super.clear(why, cause);
  }

  // Retrying and editing.

  /** Resolves to the reply for a write, which is sent again if it has failed. An amendment replaces its text. */
  async retry(write: DurableWrite, amendment?: Amendment): Promise<wire.SendReply> {
    const { data } = write;
    this.#host.followSignOut();
    this.pull();
    if (!this.has(write) || data.cancelled) throw fault("UNKNOWN_TARGET", "the change is no longer unsent");
    const result = () => new Promise<wire.SendReply>((resolve, reject) => write.callers.push({ resolve, reject }));
    const sent = result();
    if (data.failure) this.#revive(write, data.failure.code === ID_EXPIRED); // that ID can never succeed
    if (amendment && data.tried) data.amendment = { ...data.amendment, ...copyOf(amendment) };
    else if (amendment) Object.assign(data.params, copyOf(amendment));
    this.revise(write);
    this.changed([write]);
    this.pump();
    const reply = await sent;
    return amendment && write.successor && this.has(write.successor) ? this.retry(write.successor) : reply;
  }
  /** Moves a failed write to the end of the queue. If it may have been applied, it keeps its ID. */
  #revive(write: DurableWrite, needsNewId = false): void {
    const { data } = write;
    this.detach(write);
    if (needsNewId || isRejection(data.failure ?? {})) this.restart(write);
    Object.assign(data, { failure: undefined, rank: undefined, at: Math.floor(this.#host.session.serverTime()) });
    Object.assign(write, { error: undefined, unreadable: 0, reuploaded: false });
    data.device = this.#host.device.id;
    this.insert(write);
  }
  /** Replaces a failed write with a call that names its ID. */
  #resend(write: DurableWrite, params: Fields, options: WriteOptions): void {
    const { data } = write;
    this.#revive(write);
    Object.assign(data, options, { params: { ...copyOf(params), client_id: idOf(data) } });
    data.revision = (data.revision ?? 0) + 1;
  }
  /** Returns where a message is whose reply has arrived recently. */
  findPosted(id = ""): (Fields & { offset: number }) | undefined {
    const [data, reply] = this.#posted.get(id) ?? [];
    return data && reply?.offset ? { room: data.params.room, user: data.params.user, offset: reply.offset } : undefined;
  }

  // Cancelling.

  /** Fails the callers of a write, and makes sure that it has no effect. A failed write is only deleted. */
  cancel(write: DurableWrite, reason: MusterError = cancelledError()): void {
    const { data } = write;
    this.pull();
    if (!this.has(write) || data.cancelled) return;
    if (data.failure) {
      if (isRejection(data.failure)) this.#replaceId(data);
      this.remove(write, "cancelled");
      return this.changed([write]);
    }
    data.cancelled = true;
    write.current = undefined;
    this.reject(write, reason);
    if (data.tried)
      this.#commit(write); // the next attempt asks the server to reject it
    else this.finish(write, undefined, cancelledError());
  }
  /** Deletes a message whose reply arrived just before the application cancelled it. */
  cancelPosted(id = ""): void {
    const [data, reply] = this.#posted.get(id) ?? [];
    const undo = data && reply && undoOf(data, reply, this.#host);
    if (!undo) return;
    for (const [key, [other]] of this.#posted) if (other === data) this.#posted.delete(key);
    this.#replaceId(data);
    this.pull();
    this.#commit(this.#create(undo[0], undo[1], { epoch: undo[2] }, [newId() + UNDO, this.list.length]));
  }
}

/** Sets a value in a map of bounded size, which drops its oldest keys. */
function remember<V>(map: Map<string, V>, key: string, value: V): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > MAX_REMEMBERED) map.delete(map.keys().next().value as string);
}
