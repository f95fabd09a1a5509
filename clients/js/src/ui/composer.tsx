import { type ClipboardEvent, type KeyboardEvent, type ReactNode, type RefObject, useEffect } from "react";
import { useLayoutEffect, useRef, useState } from "react";
import { useMuster } from "../react/index.js";
import { type ComposerStore, type Draft, type Place, type Upload, composerStore } from "../stores/index.js";
import { conversationsStore, permissionsStore, roomStore } from "../stores/index.js";
import { replaceable, useAuthor, useCurrent, useIsBlocked, useIsOrphaned, useKit, useName } from "./context.js";
import { useNames, useStore, useStoreOf } from "./context.js";
import { Button, Dots, Icon, IconButton } from "./controls.js";
import { EmojiButton } from "./emoji.js";
import { displayText } from "./format.js";
import { useMentionPicker } from "./mentions.js";
import { Excerpt } from "./excerpt.js";
import { isEditable } from "./message.js";
import { onScreen, useFailureNotice } from "./notsent.js";
import { PrivateLabel } from "./private.js";
import { RecordButton, RecordingBar, useRecorder } from "./voice.js";

const LEAVING_MS = 200;
const FINAL_ERRORS = ["EMPTY_FILE", "UNREADABLE_PICTURE", "TOO_LARGE"]; // of an upload, which a retry cannot fix

/** Returns the ID of a place's room. A direct room has none until its first message. */
export function useRoomId(place: Place): string | undefined {
  const { items } = useStoreOf(conversationsStore);
  return typeof place === "string" ? place : items.find(({ user }) => user === place.user)?.room;
}

/** How long a bot without a worker still counts as answering, so that the status doesn't flicker before each answer. */
const claimMs = 5000;

/** Returns whether a room has been passed for `claimMs` without a change. */
function useOverdue(room: string | undefined): boolean {
  const [overdue, setOverdue] = useState(false);
  useEffect(() => {
    const timer = room ? setTimeout(() => setOverdue(true), claimMs) : undefined;
    return () => {
      clearTimeout(timer);
      setOverdue(false);
    };
  }, [room]);
  return overdue;
}

/**
 * The bots that are answering in a room, or else those that lack a worker, and a button that stops the user's own
 * questions. Without any, it stops all for a moderator, or for the bot's only peer.
 */
export const BotStatus = replaceable<{ room: string }>("BotStatus", ({ room }) => {
  const muster = useMuster();
  const { strings, format, attempt } = useKit();
  const state = useStoreOf(roomStore, room);
  const can = useStoreOf(permissionsStore, room);
  const { working = [], unclaimed = [] } = state ?? {};
  const overdue = useOverdue(unclaimed.length > 0 ? room : undefined);
  const answering = working.filter((bot) => !(overdue && unclaimed.includes(bot)));
  const names = useNames(answering.length > 0 ? answering : working);
  const { questions = [], role, members } = state ?? {};
  const stopsAll = role === "moderator" || role === "owner" || members === 2;
  const stop = () => attempt(async () => {
    if (!questions.length) await muster.commands.roomStop({ room });
    // The latest go first, so that none starts when the one before it ends.
    await Promise.all([...questions].reverse().map((question) => muster.commands.roomStop({ room, question })));
  });
  return names.length > 0 && (
    <div className="mu-working">
      <span className="mu-typing" role="status">
        {answering.length > 0
          ? <><Dots />{strings.answering(format.list(names), names.length)}</>
          : strings.waitingForBot(format.list(names))}
      </span>
      {can.stopBots && (questions.length > 0 || stopsAll) &&
        <Button onClick={stop}><Icon name="stop" />{strings.stop}</Button>}
    </div>
  );
});

function PendingUpload({ upload, store }: { upload: Upload; store: ComposerStore }) {
  const { strings, format } = useKit();
  const { id, file, width, progress, attachment, error, original } = upload;
  const [thumbnail, setThumbnail] = useState<string>();
  useEffect(() => {
    if (!width || !file.size) return;
    const url = URL.createObjectURL(file);
    setThumbnail(url);
    return () => URL.revokeObjectURL(url);
  }, [file, width]);
  const name = displayText(file.name);
  return (
    <li className="mu-upload">
      {thumbnail ? <img src={thumbnail} alt="" /> : <Icon name="file" />}
      <span className="mu-stack">
        <b>{name}</b>
        {error && <small className="mu-error" role="alert">{strings.error(error.name, error.message, error)}</small>}
        {attachment && <small>{format.bytes(file.size || (attachment.size ?? 0))}</small>}
        {!attachment && !error && <progress value={progress} aria-label={name} />}
      </span>
      {original !== undefined && (
        <label className="mu-original" title={strings.originalHint}>
          <input type="checkbox" checked={original} onChange={() => store.setOriginal(id, !original)} />
          {strings.original}
        </label>
      )}
      {error && !FINAL_ERRORS.includes(error.name) &&
        <Button onClick={() => store.retryUpload(id)}>{strings.retry}</Button>}
      <IconButton icon="close" label={strings.removeNamed(name)} onClick={() => store.removeUpload(id)} />
    </li>
  );
}

/** The messages that are not in the timeline yet. Most get there at once, so it appears after a delay. */
function Leaving({ drafts }: { drafts: readonly Draft[] }) {
  const { strings } = useKit();
  const [late, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), LEAVING_MS);
    return () => clearTimeout(timer);
  }, []);
  const texts = drafts.map(({ text, uploads }) => displayText(text || uploads[0]?.file.name));
  return late && (
    <div className="mu-leaving mu-line" role="status">
      <Icon name="clock" label={strings.sending} /><small>{texts.join(" · ")}</small>
    </div>
  );
}

/** What a draft answers or edits, and its files. */
function DraftDetails({ draft, store }: { draft: Draft; store: ComposerStore }) {
  const subject = useCurrent(draft.editing ?? draft.replyTo, () => store.dropSubject());
  const { strings, format } = useKit();
  const author = useAuthor(subject);
  const isKnown = !!subject && ("body" in subject || "files" in subject || "text" in subject); // not from a saved draft
  return (
    <>
      {draft.lostFiles && (
        <div className="mu-line">
          <span className="mu-quote mu-stack" role="alert">
            <b>{format.list(draft.lostFiles.map(displayText))}</b>
            <small className="mu-error">{strings.error("FILE_LOST", "")}</small>
          </span>
          <IconButton icon="close" label={strings.close} onClick={() => store.dismissLostFiles()} />
        </div>
      )}
      {draft.leaving && <Leaving drafts={draft.leaving} />}
      {(subject || draft.only || draft.editing) && (
        <div className="mu-line">
          <span className="mu-quote mu-stack">
            {subject && <b>{draft.editing ? strings.editing : strings.replyingTo(author)}</b>}
            {subject && <span>{isKnown ? <Excerpt message={subject} /> : strings.earlierMessage}</span>}
            {!subject && draft.editing && <span className="mu-error" role="alert">{strings.deleted}</span>}
            {draft.only && <PrivateLabel users={draft.only} isNote={!!draft.noteFor} />}
          </span>
          <IconButton icon="close" label={strings.cancel} onClick={() => store.cancel()} />
        </div>
      )}
      {draft.uploads.length > 0 && (
        <ul className="mu-uploads">
          {draft.uploads.map((upload) => <PendingUpload key={upload.id} upload={upload} store={store} />)}
        </ul>
      )}
      {draft.uploads.some(({ original }) => original) && <small className="mu-faint">{strings.originalHint}</small>}
    </>
  );
}

/** Accepts files that are dropped on the conversation or panel around a composer. Returns whether some are over it. */
function useDrop(form: RefObject<HTMLElement | null>, store: ComposerStore, enabled: boolean): boolean {
  const [over, setOver] = useState(false);
  const { attempt } = useKit();
  useEffect(() => {
    const area = form.current?.closest<HTMLElement>(".mu-main, .mu-panel") ?? form.current;
    if (!area || !enabled) return;
    const handle = (event: DragEvent) => {
      const { type, dataTransfer, relatedTarget } = event;
      if (!dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      setOver(type === "dragover" || (type === "dragleave" && area.contains(relatedTarget as Node | null)));
      if (type === "drop") attempt(() => store.attach(dataTransfer.files));
    };
    const types = ["dragover", "dragleave", "drop"] as const;
    for (const type of types) area.addEventListener(type, handle);
    return () => types.forEach((type) => area.removeEventListener(type, handle));
  }, [form, store, enabled, attempt]);
  return over;
}

/** Tracks the caret of a textarea. It focuses the textarea after `place`, and when `subject` is set or changes. */
function useCaret(subject: unknown) {
  const ref = useRef<HTMLTextAreaElement>(null);
  const [at, setAt] = useState(0);
  const [wanted, setWanted] = useState<{ at: number }>();
  // Within the same task, or it would move a caret that the user has placed meanwhile.
  useLayoutEffect(() => void (subject && setWanted({ at: ref.current?.value.length ?? 0 })), [subject]);
  useEffect(() => {
    if (!wanted) return;
    ref.current?.focus();
    ref.current?.setSelectionRange(wanted.at, wanted.at);
    setAt(wanted.at);
  }, [wanted]);
  const place = (to: number) => {
    setAt(to); // a key can arrive before the effect's update, and must not find the mention picker still open
    setWanted({ at: to });
  };
  return { ref, at, track: () => setAt(ref.current?.selectionStart ?? 0), place };
}

function AttachButton({ onFiles }: { onFiles(files: File[]): void }) {
  const { strings } = useKit();
  const input = useRef<HTMLInputElement>(null);
  const chosen = (picker: HTMLInputElement) => {
    onFiles([...(picker.files ?? [])]);
    picker.value = ""; // so that the same file can be chosen again
  };
  return (
    <>
      <IconButton icon="attach" label={strings.attach} onClick={() => input.current?.click()} />
      <input ref={input} type="file" multiple hidden onChange={(event) => chosen(event.currentTarget)} />
    </>
  );
}

export interface ComposerProps {
  /** A room ID, or `{ user }` for a direct room. */
  room: Place;
  /** The offset of the message whose thread it writes to. */
  thread?: number | undefined;
  /** Your own buttons, which appear before the emoji button. `composerStore` lets them change the draft. */
  buttons?: ReactNode;
  /** In a lobby, adds a button for a private note, which all who have or later take a seat of this type can read. */
  notesFor?: string | undefined;
}

type EditorProps = Omit<ComposerProps, "room"> & { room: string | undefined; place: Place; store: ComposerStore };

function Editor({ room, place, thread, store, buttons, notesFor }: EditorProps) {
  const muster = useMuster();
  const { strings, attempt, beforeSend, voice } = useKit();
  const draft = useStore(store);
  const can = useStoreOf(permissionsStore, room);
  const form = useRef<HTMLFormElement>(null);
  const caret = useCaret(draft.editing ?? draft.replyTo);
  const canAttach = can.upload && !draft.editing;
  const dropping = useDrop(form, store, canAttach);
  const picker = useMentionPicker(room, draft.text.slice(0, caret.at), draft.mentions, (mention, start) =>
    caret.place(store.mention(mention, start, caret.at)));
  const attach = (files: Iterable<File>) => attempt(() => store.attach(files));
  const onFailure = useFailureNotice(place);
  const submit = () => attempt(() => store.send({ beforeSend, onFailure }));
  const recorder = useRecorder(store);
  const cancelRecording = () => {
    recorder.cancel();
    caret.place(draft.text.length);
  };
  const sendRecording = () => attempt(async () => {
    caret.place(draft.text.length);
    const file = await recorder.finish();
    if (file) await store.send({ beforeSend, onFailure, file });
  });
  const lastOwn = () => muster.messages(room ?? "").findLast((m) => m.from === muster.user && isEditable(m));
  const onKeyDown = (event: KeyboardEvent) => {
    // These keys belong to an input method. Safari ends the composition before its Enter, which has the code 229.
    if (event.nativeEvent.isComposing || event.keyCode === 229) return;
    const { key, shiftKey, ctrlKey, metaKey } = event;
    const sends = ctrlKey || metaKey || (!shiftKey && !globalThis.matchMedia?.("(pointer: coarse)").matches);
    const previous = key === "ArrowUp" && !draft.text && !thread && can.editOwn && lastOwn();
    if (picker.handleKey(event)) event.preventDefault();
    else if (key === "Enter" && sends) event.preventDefault(), submit();
    else if (key === "Escape" && (draft.editing || draft.replyTo)) event.preventDefault(), store.cancel();
    else if (previous) event.preventDefault(), store.edit(previous);
  };
  const onPaste = (event: ClipboardEvent) => {
    const { files, types } = event.clipboardData;
    // Office programs add a picture of the copied text.
    if (!canAttach || !files.length || (types.includes("text/plain") && types.includes("text/html"))) return;
    event.preventDefault();
    attach(files);
  };
  const insert = (text: string) => {
    const { value, selectionStart, selectionEnd } = caret.ref.current as HTMLTextAreaElement;
    store.setText(value.slice(0, selectionStart) + text + value.slice(selectionEnd));
    caret.place(selectionStart + text.length);
  };
  const toggleNote = () => {
    store.setNote(draft.noteFor ? undefined : notesFor);
    caret.place(caret.at);
  };
  const label = thread ? strings.reply : strings.message;
  return (
    <form ref={form} className="mu-composer" onSubmit={(event) => (event.preventDefault(), submit())}>
      {dropping && <p className="mu-drop">{strings.dropFiles}</p>}
      {picker.list}
      <DraftDetails draft={draft} store={store} />
      {recorder.recording &&
        <RecordingBar recording={recorder.recording} onCancel={cancelRecording} onSend={sendRecording} />}
      <div className="mu-field" hidden={!!recorder.recording}>
        {canAttach && <AttachButton onFiles={attach} />}
        <div className="mu-text" data-text={draft.text}>
          <textarea ref={caret.ref} rows={1} dir={draft.text ? "auto" : undefined} value={draft.text}
            placeholder={label} aria-label={label} aria-autocomplete="list" {...picker.attributes}
            onChange={(event) => (store.setText(event.currentTarget.value), caret.track())}
            onKeyDown={onKeyDown} onKeyUp={caret.track} onClick={caret.track} onPaste={onPaste} />
        </div>
        {buttons}
        {notesFor && !draft.editing &&
          <IconButton icon="lock" label={strings.note} aria-pressed={!!draft.noteFor} onClick={toggleNote} />}
        <EmojiButton label={strings.emoji} onPick={insert} />
        {voice && canAttach && recorder.supported && !draft.text && <RecordButton onClick={recorder.start} />}
        <IconButton className="mu-send" type="submit" icon={draft.waiting ? "clock" : draft.editing ? "check" : "send"}
          label={draft.editing ? strings.save : strings.send} disabled={!draft.text.trim() && !draft.uploads.length}
          onMouseDown={(event) => event.preventDefault()} /* keeps a phone's keyboard open */ />
      </div>
    </form>
  );
}

/** The field in which the user writes, with mentions, emoji and files. If they may not write, it says why. */
export const Composer = replaceable<ComposerProps>("Composer", ({ room: place, ...props }): ReactNode => {
  const muster = useMuster();
  const { strings, attempt } = useKit();
  const room = useRoomId(place);
  const can = useStoreOf(permissionsStore, room);
  const user = typeof place === "string" ? "" : place.user;
  const name = useName(user || undefined);
  const orphaned = useIsOrphaned(room);
  const reason = useIsBlocked(user) ? "blocked" : orphaned ? "erased" : can.reason;
  const store = composerStore(muster, place, props.thread);
  useEffect(() => {
    onScreen.add(store);
    return () => void onScreen.delete(store);
  }, [store]);
  if (!reason) return <Editor {...props} room={room} place={place} store={store} />;
  return (
    <div className="mu-composer mu-readonly">
      {strings.cannotSend[reason]}
      {reason === "blocked" &&
        <Button onClick={() => attempt(() => muster.unblock(user))}>{strings.unblock(name)}</Button>}
      {can.join &&
        <Button primary onClick={() => attempt(() => muster.commands.roomJoin({ room }))}>{strings.join}</Button>}
    </div>
  );
});
