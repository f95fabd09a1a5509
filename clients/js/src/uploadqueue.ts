import type { Answer, Method, Params } from "./conn.js";
import { type DurableHost, type DurableOptions, DurableQueue, type DurableWrite } from "./durable.js";
import { type MusterError, asError, fault } from "./error.js";
import type { Files } from "./files.js";
import type { Identity } from "./identity.js";
import { isLocalId, newLocalId } from "./localid.js";
import type { SendOptions } from "./options.js";
import type { SavedFiles } from "./savedfiles.js";
import type { Message } from "./unsent.js";
import { awaitsUploads } from "./uploadorder.js";
import type * as wire from "./wire.js";
import type { Departure, MessageUpload, Write } from "./writes.js";

const PROGRESS_STEP = 0.05; // each step renders the room's messages
const UPLOADED_MS = 5 * 3_600_000; // the server keeps an unsent file for 6 hours

/** @internal */
export interface UploadHost extends DurableHost {
  readonly chat: { readonly files: Files };
}

/** @internal */
export interface UploadQueueOptions extends DurableOptions {
  /** The contents of a message's files, by position. */
  blobs?: (Blob | undefined)[] | undefined;
}

/** What this tab does for a queued message with files. */
interface Job {
  /** Aborted when the message leaves the queue. */
  controller: AbortController;
  /** Resolves once no other tab uploads the files. */
  lock?: Promise<void>;
  uploading?: boolean;
}

type GivenFile = NonNullable<SendOptions["files"]>[number];

const isBlob = (file: unknown): file is Blob => typeof file === "object" && !!file && "slice" in file;
const fileIdsOf = ({ data }: Write) => (data.params as wire.Send).files ?? [];

/** Describes a file of a message. A retry names the files of `failed` by their IDs. */
function describeFile(file: GivenFile, failed: Message | undefined): [wire.Attachment | undefined, Blob | undefined] {
  if (isBlob(file)) {
    const name = (file as Partial<File>).name || "file";
    return [{ id: newLocalId(), name, type: file.type, size: file.size }, file];
  }
  if (typeof file === "string") {
    const index = failed?.files?.findIndex(({ id }) => id === file) ?? -1;
    return [failed?.files?.[index], failed?.uploads?.[index]?.data];
  }
  if (!file?.data) return [file, undefined];
  const { data, ...attachment } = file;
  return [attachment, data];
}

/** @internal Splits the files of a message into IDs to send, attachments to display and contents to upload. */
export function splitFiles(given: SendOptions["files"], failed: Message | undefined) {
  const list = given ?? failed?.file_ids;
  if (!Array.isArray(list)) return { files: list }; // the server rejects any other value
  const described = list.map((file) => describeFile(file, failed));
  const files = described.map(([attachment], i) => attachment?.id ?? list[i]);
  const blobs = described.map(([, data]) => data);
  if (blobs.some(Boolean) || files.some(isLocalId)) {
    const attachments = described.map(([known], i) => known ?? { id: files[i], name: "", type: "", size: 0 });
    return { files, attachments, blobs };
  }
  const attachments = described.flatMap(([attachment]) => attachment ?? []);
  return { files, attachments: attachments.length ? attachments : undefined };
}

/** Takes a lock that all tabs share, and holds it until the signal aborts. Without Web Locks, it resolves at once. */
function holdLock(name: string, signal: AbortSignal): Promise<void> {
  const released = new Promise((resolve) => signal.addEventListener("abort", resolve));
  return new Promise((resolve) => {
    const hold = () => {
      resolve();
      return released;
    };
    const request = globalThis.navigator?.locks?.request(name, { signal }, hold);
    if (request) request.catch(() => resolve());
    else resolve();
  });
}

/**
 * @internal
 * Adds messages whose files are not uploaded yet. Such a message has local IDs among its files, and is not sent until
 * uploads have replaced them all. Meanwhile it keeps its place in the queue, so later messages wait for it. Of the tabs
 * that share the queue, only the one with the message's lock uploads.
 */
export class UploadQueue extends DurableQueue {
  #host: UploadHost;
  #saved: SavedFiles;
  #jobs = new Map<DurableWrite, Job>();
  #given = new WeakMap<string[], (Blob | undefined)[]>(); // by the `localIds` of a write that is being added

  constructor(host: UploadHost, shared: boolean, saved: SavedFiles) {
    super(host, shared);
    this.#host = host;
    this.#saved = saved;
  }

  override add<M extends Method>(
    method: M,
    params: Partial<Params<M>>,
    how: UploadQueueOptions = {},
  ): Promise<Answer<M>> {
    const { blobs, ...options } = how;
    if (blobs) {
      options.localIds = (params as Partial<wire.Send>).files?.filter(isLocalId) ?? [];
      this.#given.set(options.localIds, blobs);
    }
    return super.add(method, params, options);
  }
  override pump(): void {
    super.pump();
    this.updateJobs();
  }
  override start(identity: Identity): void {
    super.start(identity);
    if (identity.app) this.#saved.removeOrphans(identity.app, this.#isInUse);
  }
  override clear(why: Departure, cause?: MusterError): void {
    if (why === "otherApp") return super.clear(why, cause);
    const { app } = this.owner;
    this.#host.chat.files.notes.clear();
    super.clear(why, cause);
    if (why !== "otherTab") this.#saved.clear(app, this.#isInUse); // the user may be back in that tab
  }
  #isInUse = (id: string) => this.list.some(({ data }) => data.localIds?.includes(id));

  /** Starts a job for each new message with files, and ends those of the messages that have left the queue. */
  updateJobs(): void {
    for (const [write, { controller }] of this.#jobs) {
      if (this.list.includes(write)) continue;
      this.#jobs.delete(write);
      controller.abort();
      if (write.parked) continue;
      for (const id of write.data.localIds ?? []) if (!this.#isInUse(id)) this.#forget(id);
    }
    for (const write of this.list) if (write.data.localIds && !this.#jobs.has(write)) this.#startJob(write);
  }
  #forget(localId: string): void {
    this.#saved.remove(localId);
    this.#host.chat.files.notes.delete(localId);
  }
  #startJob(write: Write): void {
    const job: Job = { controller: new AbortController() };
    const blobs = this.#given.get(write.data.localIds ?? []);
    const ids = fileIdsOf(write);
    this.#jobs.set(write, job);
    write.uploads = ids.map((id, i) => ({ data: blobs?.[i], progress: isLocalId(id) ? 0 : 1 }));
    if (!blobs) return void this.#load(write);
    for (const [i, data] of blobs.entries())
      if (data && isLocalId(ids[i])) this.#saved.save(ids[i], this.owner.app, data);
    if (!awaitsUploads(write.data)) return;
    void this.#lock(write, job);
    void this.#run(write, job, () => this.#uploadAll(write, job));
  }
  #lock({ data }: Write, job: Job): Promise<void> {
    job.lock ??= holdLock(`muster.upload.${data.key}`, job.controller.signal);
    return job.lock;
  }
  /** Reads the files that another page has saved. */
  async #load(write: Write): Promise<void> {
    for (const [i, id] of fileIdsOf(write).entries()) {
      const data = isLocalId(id) && !write.uploads?.[i]?.data && (await this.#saved.load(id, this.owner.app));
      if (data) this.#show(write, i, { data });
    }
  }
  #show(write: Write, index: number, change: Partial<MessageUpload>): void {
    write.uploads = write.uploads?.map((upload, i) => (i === index ? { ...upload, ...change } : upload));
    this.#host.queueChanged(write.data);
  }

  protected override send(write: Write): void {
    if (!awaitsUploads(write.data)) return super.send(write);
    this.updateJobs();
    const job = this.#jobs.get(write);
    if (!job || job.uploading) return;
    void this.#run(write, job, async () => {
      await this.#lock(write, job);
      await this.#load(write);
      this.pump(); // the tab that had the lock may have sent the message
      await this.#uploadAll(write, job);
    });
  }
  async #run(write: Write, job: Job, upload: () => Promise<void>): Promise<void> {
    job.uploading = true;
    const error = await upload().catch(asError);
    job.uploading = false;
    if (!this.list.includes(write)) return;
    // After the session has ended, the message stays queued, and the next connection starts again.
    const wasClosed = !error?.code && (error?.name === "CLOSED" || error?.name === "NOT_CONNECTED");
    const isInterrupted = wasClosed || !this.#host.session.begun;
    if (error && !isInterrupted) this.finish(write, undefined, error);
    else this.pump();
  }
  /** Uploads one file of a message, unless an earlier page has. */
  async #uploadFile(write: Write, index: number, signal: AbortSignal): Promise<wire.Attachment> {
    const { files } = this.#host.chat;
    const { room, user } = write.data.params;
    const local = write.data.attachments?.[index] as wire.Attachment;
    const uploaded = files.notes.get(local.id);
    if (uploaded) return { ...local, id: uploaded };
    const { name, type } = local;
    const data = write.uploads?.[index]?.data;
    if (!data) throw fault("FILE_LOST", `the file ${name} is no longer available; attach it again`);
    const onProgress = (sent: number, total: number) => {
      const progress = sent / (total || 1);
      const shown = write.uploads?.[index]?.progress ?? 0;
      if (Math.abs(progress - shown) >= PROGRESS_STEP) this.#show(write, index, { progress });
    };
    const file = await files.takeOver({ room, user }, data, { name, type, onProgress, signal });
    files.notes.set(local.id, file.id, this.#host.session.serverTime() + UPLOADED_MS);
    return file;
  }
  async #uploadAll(write: Write, { controller: { signal } }: Job): Promise<void> {
    const uploadOne = async (id: string, index: number) => {
      if (!isLocalId(id)) return;
      const file = await this.#uploadFile(write, index, signal);
      if (!isLocalId(fileIdsOf(write)[index])) return; // another tab has been faster
      Object.assign(write.data.params, { files: fileIdsOf(write).map((id, i) => (i === index ? file.id : id)) });
      write.data.attachments = write.data.attachments?.map((local, i) => (i === index ? file : local));
      this.#show(write, index, { progress: 1 });
    };
    await Promise.all(fileIdsOf(write).map(uploadOne));
  }
}
