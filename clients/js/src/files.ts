import { MusterError } from "./error.js";
import { type PutResult, put } from "./put.js";
import { request } from "./requests.js";
import { abortable, backoff, reasonOf } from "./retry.js";
import type { Session } from "./session.js";
import type { Store } from "./storage.js";
import { messageId } from "./tab.js";
import type { Place } from "./unsent.js";
import { UploadNotes } from "./uploadnotes.js";
import type * as wire from "./wire.js";

const MAX_ATTEMPTS = 8; // per upload, while connected. Browsers report a CORS error as a network failure.
const RENEW_MS = 60_000; // before a URL expires
const STALL_MS = 60_000;
const ALREADY_STORED = 412;
const MAY_HAVE_EXPIRED = [400, 401, 403];
const TEMPORARY = [0, 408, 409, 429]; // and 5xx

/** Options for {@link Muster#upload}. */
export interface UploadOptions {
  /** The file name. Default: the name of the `File`, or "file". */
  name?: string;
  /** The media type. Default: the type of the `Blob`. */
  type?: string;
  /** Called with the number of bytes sent. A retry starts again at 0. */
  onProgress?: (sent: number, total: number) => void;
  /** Cancels the upload, which then rejects with the signal's reason. */
  signal?: AbortSignal;
}

/** An attachment with its temporary download URL. */
export interface FileUrl {
  readonly file: wire.Attachment;
  /** An absolute URL that needs no credentials. */
  readonly url: string;
  /** When the URL expires, in Unix milliseconds on the server's clock. */
  readonly expires_at: number;
}

/** @internal */
export interface FilesHost {
  readonly session: Session;
  readonly ownStore: Store;
  readonly device: { readonly id: string };
}

interface RunningUpload {
  place: Place;
  result: Promise<wire.Attachment>;
  /** Receive the progress. */
  listeners: Set<UploadOptions["onProgress"]>;
  abort(reason: unknown): void;
}

interface Reservation extends wire.UploadReply {
  /** Its key in the notes. */
  note: string;
  /** Whether an earlier upload has made it. */
  resumed: boolean;
}

interface CachedUrls {
  room: string;
  urls: Promise<readonly FileUrl[]>;
  /** Infinite while the request is in flight. */
  renewAt: number;
}

/** @internal Uploads files, and caches their download URLs. */
export class Files {
  readonly notes: UploadNotes;
  #session: Session;
  #device: FilesHost["device"];
  #stallMs: number;
  #uploads = new Set<(reason: unknown) => void>(); // each function aborts one
  #running = new WeakMap<Blob, RunningUpload>();
  #reservations = new Map<AbortSignal, string>(); // the `client_id` of each running upload
  #cache = new Map<string, CachedUrls>(); // oldest first

  constructor({ session, ownStore, device }: FilesHost, stallMs = STALL_MS) {
    this.notes = new UploadNotes(ownStore, session);
    this.#session = session;
    this.#device = device;
    this.#stallMs = stallMs;
  }

  /** Makes a URL absolute, because a single node returns only a path. React Native's `URL` cannot do this. */
  #resolve(url: string): string {
    const [origin = ""] = /^https?:\/\/[^/?#]*/.exec(this.#session.url.replace(/^ws/, "http")) ?? [];
    return url.startsWith("/") ? origin + url : url;
  }

  /** See {@link Muster#upload}. It bypasses the write queue, because the bytes do not survive a reload. */
  async upload(place: Place, data: Blob, options: UploadOptions): Promise<wire.Attachment> {
    const { signal } = options;
    if (signal?.aborted) throw reasonOf(signal);
    if (typeof data?.size !== "number")
      throw new MusterError({ code: 107, name: "BAD_REQUEST", message: "upload: the data must be a Blob or a File" });
    const controller = new AbortController();
    let reason: unknown; // React Native's signals have no `reason`
    const abort = (why: unknown) => {
      reason = why;
      controller.abort();
    };
    const cancel = () => signal && abort(reasonOf(signal));
    signal?.addEventListener("abort", cancel);
    this.#uploads.add(abort);
    const listeners = new Set([options.onProgress]);
    const onProgress = (sent: number, total: number) => {
      for (const listener of listeners) listener?.(sent, total);
    };
    const result = this.#upload(place, data, { ...options, onProgress, signal: controller.signal }).catch((error) => {
      throw controller.signal.aborted ? reason : error;
    });
    this.#running.set(data, { place, result, listeners, abort });
    try {
      return await result;
    } finally {
      signal?.removeEventListener("abort", cancel);
      this.#uploads.delete(abort);
      this.#reservations.delete(controller.signal);
      if (this.#running.get(data)?.result === result) this.#running.delete(data);
    }
  }
  /** Uploads a message's file. If it is already on its way to the same place, the message takes that upload over. */
  takeOver(place: Place, data: Blob, options: UploadOptions & { signal: AbortSignal }): Promise<wire.Attachment> {
    const running = this.#running.get(data);
    const { signal, onProgress } = options;
    const isSame = running && running.place.room === place.room && running.place.user === place.user;
    const result = isSame ? running.result : this.upload(place, data, options);
    this.#running.delete(data); // an upload belongs to one message
    if (isSame) {
      running.listeners.add(onProgress);
      signal.addEventListener("abort", () => running.abort(reasonOf(signal)));
    }
    return result;
  }
  /** Reserves a file. At first, it prefers what this tab has reserved for an upload that was interrupted. */
  async #reserve(params: wire.Upload, signal: AbortSignal): Promise<Reservation> {
    const note = JSON.stringify([this.#device.id, params.user || params.room, params.name, params.type, params.size]);
    const earlier = !this.#reservations.has(signal) && this.notes.get(note);
    const resumed = !!earlier && ![...this.#reservations.values()].includes(earlier);
    const client_id = resumed ? earlier : messageId(this.#session.serverTime());
    this.#reservations.set(signal, client_id);
    const reply = await request(this.#session, "upload", { ...params, client_id }, signal);
    if (resumed && !reply.url) return this.#reserve(params, signal); // as after a mute; a new request gets the reason
    this.notes.set(note, client_id, reply.expires_at - RENEW_MS);
    return { ...reply, note, resumed };
  }
  async #upload(place: Place, data: Blob, options: UploadOptions & { signal: AbortSignal }): Promise<wire.Attachment> {
    const session = this.#session;
    const { name = (data as Partial<File>).name || "file", type = data.type, onProgress, signal } = options;
    const { size } = data;
    let sent = 0;
    const progress = (bytes: number) => {
      sent = bytes;
      onProgress?.(sent, size);
    };
    const params = { ...place, name, type: type || undefined, size };
    let reserved: Reservation | undefined;
    for (let failures = 0, breaks = 0, renewed = false; ; ) {
      await abortable(session.up(false), signal);
      const now = session.serverTime();
      if (!reserved || now > reserved.expires_at - RENEW_MS)
        reserved = await this.#reserve(params, signal);
      const { file, url, headers = [] } = reserved;
      progress(0);
      const { conn } = session;
      const stallMs = this.#stallMs;
      const { status, stalled } = await put({ url: this.#resolve(url), headers, data, signal, stallMs, progress });
      if (status === ALREADY_STORED && reserved.resumed) {
        reserved = undefined; // the earlier upload may have had other contents
        continue;
      }
      if ((status >= 200 && status < 300) || status === ALREADY_STORED) {
        this.notes.delete(reserved.note);
        if (sent < size) progress(size);
        return file;
      }
      if (MAY_HAVE_EXPIRED.includes(status) && !renewed) {
        [reserved, renewed] = [undefined, true];
        continue;
      }
      // A store that answers before it has read the body closes the connection, which can hide the answer.
      breaks = !status && !stalled && sent > 0 && sent < size ? breaks + 1 : 0;
      if (breaks === 2) [reserved, breaks] = [undefined, 0];
      const retryable = status >= 500 || TEMPORARY.includes(status);
      if (conn === session.conn) failures++;
      if (!retryable || failures >= MAX_ATTEMPTS) throw uploadFailed(name, { status, stalled }, retryable);
      await abortable(new Promise((resolve) => setTimeout(resolve, backoff(failures))), signal);
    }
  }
  /** Fails all uploads, because the client has closed or another user has connected. */
  abortUploads(cause = new MusterError({ name: "CLOSED", message: "the client was closed" })): void {
    for (const abort of this.#uploads) abort(cause);
  }

  /** See {@link Muster#fileUrls}. */
  urls(room: string, offset: number): Promise<readonly FileUrl[]> {
    const key = `${offset} ${room}`;
    const now = this.#session.serverTime();
    const cached = this.#cache.get(key);
    if (cached && now < cached.renewAt) return cached.urls;
    this.#cache.delete(key);
    for (const [old, { renewAt }] of this.#cache) {
      if (now < renewAt) break;
      this.#cache.delete(old);
    }
    const urls = request(this.#session, "download", { room, offset }).then(
      ({ files = [], expires_at }) => {
        entry.renewAt = expires_at - RENEW_MS;
        return Object.freeze(files.map(({ file, url }) => ({ file, url: this.#resolve(url), expires_at })));
      },
      (error) => {
        entry.renewAt = 0;
        throw error;
      },
    );
    const entry: CachedUrls = { room, urls, renewAt: Infinity };
    this.#cache.set(key, entry);
    return urls;
  }
  /** Discards the cached URLs of a message, of a room, or of all rooms. */
  forgetUrls(room?: string, offset?: number): void {
    if (offset) this.#cache.delete(`${offset} ${room}`);
    else for (const [key, entry] of this.#cache) if (room === undefined || entry.room === room) this.#cache.delete(key);
  }
}

function uploadFailed(name: string, { status, stalled }: PutResult, retryable: boolean): MusterError {
  const silence = stalled ? "stalled" : "did not respond; check its address and its CORS rules";
  const cause = status ? `returned HTTP ${status}` : silence;
  const message = `cannot upload ${name}: the file store ${cause}`;
  return new MusterError({ name: "UPLOAD_FAILED", message, retryable });
}
