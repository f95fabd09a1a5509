import type { Message, Muster, SendOptions, wire } from "../index.js";
import { type Mention, type MessageBody, mentionsIn, previewOf, readBody } from "./body.js";
import { type PreparedFile, prepareFile } from "./photos.js";
import type { Place, Store } from "./store.js";

const MAX_FILES = 10; // per message
const MAX_BODY = 16_384; // bytes

/** A file that is attached to a draft. */
export interface Upload extends Readonly<PreparedFile> {
  readonly id: number;
  /** The part that has been uploaded, from 0 to 1. */
  readonly progress: number;
  /** Set once the upload has ended. */
  readonly attachment?: wire.Attachment | undefined;
  readonly error?: Error | undefined;
}

/** What the user is writing. */
export interface Draft {
  readonly text: string;
  readonly mentions: readonly Mention[];
  readonly uploads: readonly Upload[];
  /** The message that the draft answers. */
  readonly replyTo?: Message | undefined;
  /** The message whose text the draft replaces. */
  readonly editing?: Message | undefined;
  /** Whether the user has submitted the draft, which is waiting for its uploads. */
  readonly waiting?: boolean;
}

const EMPTY: Draft = { text: "", mentions: [], uploads: [] };

const failure = (name: string, message: string) => Object.assign(new Error(message), { name });

/** The draft of one room or thread, and the actions on it. Get one from {@link composerStore}. */
export class ComposerStore implements Store<Draft> {
  #muster: Muster;
  #place: Place;
  #thread: number | undefined;
  #changed: () => void;
  #draft = EMPTY;
  #beforeEdit = EMPTY;
  #listeners = new Set<(draft: Draft) => void>();
  #running = new Map<number, { abort(): void; done: Promise<void> }>(); // by upload ID
  #lastId = 0;
  readonly initial: Draft = EMPTY;

  /** @internal */
  constructor(muster: Muster, place: Place, thread: number | undefined, changed: () => void) {
    this.#muster = muster;
    this.#place = place;
    this.#thread = thread;
    this.#changed = changed;
  }

  get = (): Draft => this.#draft;
  subscribe = (listener: (draft: Draft) => void): (() => void) => {
    const call = (draft: Draft) => listener(draft); // so that a listener can subscribe twice
    this.#listeners.add(call);
    call(this.#draft);
    return () => void this.#listeners.delete(call);
  };
  #set(change: Partial<Draft>): void {
    this.#draft = { ...this.#draft, ...change };
    for (const listener of [...this.#listeners]) listener(this.#draft);
    this.#changed();
  }
  #replace(draft: Draft): void {
    this.#draft = draft;
    this.#set({});
  }
  /** @internal The part of the draft that survives a reload. */
  get saved(): Pick<Draft, "text" | "mentions"> {
    const { text, mentions } = this.#draft.editing ? this.#beforeEdit : this.#draft;
    return { text, mentions };
  }
  /** @internal Discards everything, and starts again with a saved draft. */
  reset(saved?: unknown): void {
    for (const { abort } of this.#running.values()) abort();
    const { text, mentions } = readBody({ body: saved });
    this.#beforeEdit = EMPTY;
    this.#replace({ ...EMPTY, text, mentions });
  }

  /** Replaces the text, and shows the others that the user is typing. */
  setText(text: string): void {
    this.#set({ text });
    if (this.#draft.editing) return;
    const [place, { conversations }] = [this.#place, this.#muster];
    const room = typeof place === "string" ? place : conversations.find((c) => c.user === place.user)?.room;
    if (room) this.#muster.typing({ room, stop: !text || undefined });
  }
  /** Replaces a range of the text with a mention, and returns the position after it. */
  mention({ user, name }: Mention, start: number, end = start): number {
    const { text } = this.#draft;
    const mentions = mentionsIn(text, this.#draft.mentions);
    const taken = mentions.some((other) => other.name === name && other.user !== user);
    const mention = { user, name: taken ? `${name} (${user})` : name };
    const before = `${text.slice(0, start)}@${mention.name} `;
    this.#set({ text: before + text.slice(end), mentions: [...mentions, mention] });
    return before.length;
  }
  /** Makes the draft a reply to a message. */
  reply(message: Message): void {
    this.cancel();
    this.#set({ replyTo: message });
  }
  /** Starts editing a message. The current draft returns afterwards. */
  edit(message: Message): void {
    if (!this.#draft.editing) this.#beforeEdit = { ...this.#draft, waiting: false };
    const { text, mentions } = readBody(message);
    this.#replace({ ...EMPTY, text, mentions, editing: message });
  }
  /** Ends an edit without saving it, or else stops replying. */
  cancel(): void {
    if (this.#draft.editing) this.#replace(this.#beforeEdit);
    else this.#set({ replyTo: undefined });
  }

  /** Starts uploading files. Photos first go through {@link prepareFile}. It throws TOO_MANY_FILES beyond ten. */
  attach(files: Iterable<File>): void {
    if (this.#draft.editing) return; // an edit cannot change the files
    const added = [...files].map((file) => ({ id: ++this.#lastId, file, progress: 0 }));
    const uploads = [...this.#draft.uploads, ...added];
    if (uploads.length > MAX_FILES) throw failure("TOO_MANY_FILES", `a message can have at most ${MAX_FILES} files`);
    this.#set({ uploads });
    for (const upload of added) this.#start(upload);
  }
  /** Starts a failed upload again. */
  retryUpload(id: number): void {
    const upload = this.#draft.uploads.find((one) => one.id === id);
    if (upload?.error) this.#start(upload);
  }
  /** Removes a file from the draft, and cancels its upload. */
  removeUpload(id: number): void {
    this.#running.get(id)?.abort();
    this.#set({ uploads: this.#draft.uploads.filter((one) => one.id !== id), waiting: false });
  }
  #start({ id, file, width }: Upload): void {
    const controller = new AbortController();
    const update = (change: Partial<Upload>) => {
      const changed = ({ uploads }: Draft) => uploads.map((one) => (one.id === id ? { ...one, ...change } : one));
      if (this.#draft.editing) this.#beforeEdit = { ...this.#beforeEdit, uploads: changed(this.#beforeEdit) };
      else this.#set({ uploads: changed(this.#draft) });
    };
    const run = async () => {
      update({ error: undefined, progress: 0 });
      if (!file.size) throw failure("EMPTY_FILE", "the file is empty");
      const prepared = width ? { file } : await prepareFile(file);
      update(prepared);
      const onProgress = (sent: number, total: number) => update({ progress: sent / (total || 1) });
      const options = { onProgress, signal: controller.signal };
      update({ attachment: await this.#muster.upload(this.#place, prepared.file, options) });
    };
    const done = run().catch((error) => update({ error })).finally(() => void this.#running.delete(id));
    this.#running.set(id, { abort: () => controller.abort(), done });
  }

  /**
   * Sends the draft once its uploads have ended, or saves the edit. `fields` are added to the body. If an upload has
   * failed or the text is too long, it rejects and keeps the draft. If the server rejects the message, it appears in
   * the timeline as failed.
   */
  async submit(fields: object = {}): Promise<void> {
    if (this.#draft.waiting) return;
    if (this.#draft.editing) return this.#saveEdit(this.#draft.editing, fields);
    while (this.#draft.uploads.some(({ id }) => this.#running.has(id))) {
      this.#set({ waiting: true });
      await Promise.all([...this.#running.values()].map(({ done }) => done));
      if (!this.#draft.waiting) return; // the user has removed a file or signed out
      this.#set({ waiting: false });
    }
    const { uploads, replyTo } = this.#draft;
    for (const { error } of uploads) if (error) throw error;
    const pictures = uploads.flatMap(({ width, height }, index) => (width && height ? { index, width, height } : []));
    const body = this.#bodyWith({ ...fields, ...(pictures.length > 0 && { pictures }) });
    if (!body.text && !uploads.length) return;
    const sent = this.#muster.send(this.#place, body, {
      preview: previewOf(body.text || uploads.map(({ file }) => file.name).join(", ")),
      mentions: body.mentions?.map(({ user }) => user),
      files: uploads.length ? uploads.flatMap(({ attachment }) => attachment ?? []) : undefined,
      reply_to: this.#thread ?? replyTo?.offset,
      in_room: (!this.#thread && !!replyTo) || undefined,
    });
    this.#replace(EMPTY);
    sent.catch(() => {}); // the timeline shows the failure
  }
  async #saveEdit(message: Message, fields: object): Promise<void> {
    const [draft, kept] = [this.#draft, typeof message.body === "object" ? message.body : {}];
    const body = this.#bodyWith({ ...kept, ...fields });
    if (!body.text && !message.files?.length) return;
    this.cancel();
    const isChanged = ([name, value]: [string, unknown]) =>
      JSON.stringify(value) !== JSON.stringify(Object(kept)[name]);
    if (body.text === readBody(message).text && !Object.entries(fields).some(isChanged)) return;
    const user = this.#muster.user;
    await this.#muster.edit(message, body, { preview: previewOf(body.text) || message.preview }).catch((error) => {
      if (!this.#draft.editing && user === this.#muster.user && this.#muster.me) {
        this.edit(message); // don't lose the new text
        this.#replace(draft);
      }
      throw error;
    });
  }
  #bodyWith(fields: object): MessageBody {
    const text = this.#draft.text.replace(/^\s*\n/, "").trimEnd();
    const mentions = mentionsIn(text, this.#draft.mentions);
    const body = { ...fields, text, mentions: mentions.length ? mentions : undefined };
    if (new Blob([JSON.stringify(body)]).size > MAX_BODY) throw failure("TOO_LONG", "the message is too long");
    return body;
  }
}

/** Sends a failed message again. It keeps its place in the timeline and its files. */
export function resend(muster: Muster, message: Message): Promise<wire.SendReply> {
  const { room, user, body, client_id, preview, mentions, reply_to, in_room, only } = message;
  const options: SendOptions = { client_id, preview, mentions, reply_to, in_room, only };
  return muster.send(user ? { user } : room, body, options);
}
