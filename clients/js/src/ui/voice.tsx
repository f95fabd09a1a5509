import { type ReactNode, useEffect, useRef, useState } from "react";
import type { Identity } from "../identity.js";
import { useMuster } from "../react/index.js";
import type { ComposerStore } from "../stores/index.js";
import { useKit, useNow } from "./context.js";
import { IconButton } from "./controls.js";

const MAX_MS = 10 * 60_000; // after which a forgotten microphone is turned off
const BITS_PER_SECOND = 48_000;
const TYPES = ["audio/mp4;codecs=mp4a.40.2", "audio/webm;codecs=opus"]; // the one that most browsers play comes first
const MICROPHONE = "M12 3a3 3 0 0 0-3 3v5a3 3 0 0 0 6 0V6a3 3 0 0 0-3-3zM5.5 11a6.5 6.5 0 0 0 13 0M12 17.5V21";

interface Recording {
  /** Who is speaking, if they have connected. The sound must not reach the next user's draft. */
  identity: Identity | null;
  startedAt: number;
  /** Set once the microphone is off. */
  endedAt?: number;
  /** Turns the microphone off, and resolves to the sound. */
  stop(): Promise<Blob>;
}

/** Records a stream until `stop` is called, the time is up or the microphone is unplugged. */
function record(stream: MediaStream, identity: Identity | null): Recording {
  const mimeType = TYPES.find((type) => MediaRecorder.isTypeSupported(type));
  const recorder = new MediaRecorder(stream, { mimeType, audioBitsPerSecond: BITS_PER_SECOND });
  const chunks: Blob[] = [];
  recorder.ondataavailable = ({ data }) => chunks.push(data);
  recorder.start();
  const sound = new Promise<Blob>((resolve) => {
    recorder.onstop = () => {
      clearTimeout(timer);
      release(stream);
      recording.endedAt = Date.now();
      resolve(new Blob(chunks, { type: (chunks[0]?.type || mimeType)?.split(";")[0] }));
    };
  });
  const stop = () => {
    if (recorder.state !== "inactive") recorder.stop();
    return sound;
  };
  const timer = setTimeout(stop, MAX_MS);
  const recording: Recording = { identity, startedAt: Date.now(), stop };
  return recording;
}

function release(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}

export interface Recorder {
  /** False on the server, on an insecure page and in browsers that cannot record. */
  supported: boolean;
  recording: Recording | undefined;
  start(): void;
  cancel(): void;
  /** Ends the recording, and resolves to its file. */
  finish(): Promise<File | undefined>;
}

/** Records a voice message. When the component unmounts or `store` changes, it ends and is attached to the draft. */
export function useRecorder(store: ComposerStore): Recorder {
  const muster = useMuster();
  const { strings, notify, attempt } = useKit();
  const [supported, setSupported] = useState(false);
  const [recording, setRecording] = useState<Recording>();
  const request = useRef<object>(undefined); // identifies the latest request for the microphone
  const unfinished = useRef<Recording>(undefined);
  useEffect(() => setSupported(!!globalThis.MediaRecorder && !!navigator.mediaDevices), []);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a recording must not pass to another conversation
  useEffect(() => {
    return () => {
      request.current = undefined;
      attempt(async () => {
        const file = await finish();
        if (file) store.attach([file]);
      });
    };
  }, [store]);
  const start = async () => {
    const current = {};
    let stream: MediaStream | undefined;
    request.current = current;
    try {
      stream = await navigator.mediaDevices.getUserMedia({ audio: true });
      if (request.current !== current || unfinished.current) return release(stream);
      unfinished.current = record(stream, muster.me && muster.identity);
      setRecording(unfinished.current);
    } catch (error) {
      if (stream) release(stream);
      const isRefused = ["NotAllowedError", "SecurityError"].includes((error as Error).name);
      notify(isRefused ? strings.microphoneRefused : strings.microphoneUnavailable);
    }
  };
  const finish = async () => {
    const ending = unfinished.current;
    unfinished.current = undefined;
    setRecording(undefined);
    const sound = await ending?.stop();
    const isSameUser = !ending?.identity || (muster.me && muster.identity === ending.identity);
    if (!sound?.size || !isSameUser) return undefined;
    const extension = sound.type.replace("audio/", "").replace("mp4", "m4a");
    return new File([sound], `${strings.voiceMessage}.${extension}`, { type: sound.type });
  };
  return { supported, recording, start, finish, cancel: () => void finish() };
}

export function RecordButton({ onClick }: { onClick(): void }): ReactNode {
  const { recordVoice } = useKit().strings;
  return (
    <button type="button" className="mu-icon-button" aria-label={recordVoice} title={recordVoice} onClick={onClick}>
      <svg className="mu-icon" viewBox="0 0 24 24" aria-hidden="true">
        <path d={MICROPHONE} />
      </svg>
    </button>
  );
}

interface RecordingBarProps {
  recording: Recording;
  onCancel(): void;
  onSend(): void;
}

/** Takes the place of the text field while the user is recording. Enter sends, and Escape cancels. */
export function RecordingBar({ recording, onCancel, onSend }: RecordingBarProps): ReactNode {
  const { strings, format } = useKit();
  const now = useNow(250);
  const bar = useRef<HTMLFieldSetElement>(null);
  useEffect(() => bar.current?.querySelector<HTMLElement>(".mu-send")?.focus(), []);
  const seconds = Math.max(0, Math.floor(((recording.endedAt ?? now) - recording.startedAt) / 1000));
  const [minutes, tens, ones] = [seconds / 60, (seconds % 60) / 10, seconds % 10].map(Math.floor).map(format.number);
  return (
    <fieldset
      ref={bar}
      className="mu-field mu-recording"
      aria-label={strings.voiceMessage}
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        onCancel();
      }}
    >
      <IconButton icon="close" label={strings.cancel} onClick={onCancel} />
      <span role="status" data-live={!recording.endedAt || undefined}>
        {recording.endedAt ? strings.voiceMessage : strings.recording}
      </span>
      <span role="timer">{`${minutes}:${tens}${ones}`}</span>
      <IconButton className="mu-send" icon="send" label={strings.send} onClick={onSend} />
    </fieldset>
  );
}
