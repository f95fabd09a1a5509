import { type ReactNode, useEffect, useState } from "react";
import type { Muster, wire } from "../index.js";
import { useEvent, useMuster } from "../react/index.js";
import type { Place } from "../stores/index.js";
import { useKit, useListed, useName } from "./context.js";
import { IconButton } from "./controls.js";
import { placeOf, useTitle } from "./conversations.js";
import { displayText } from "./format.js";
import { isOnScreen } from "./onscreen.js";
import { Avatar } from "./presence.js";
import { revealMessage } from "./reveal.js";

const SHOWN_MS = 6_000;

// Each tab receives an alert, and the first to claim it wins. A tab that shows the chat claims it at once, and stays
// silent. It does so when the message arrives, because rendering that can delay its alert for longer than the others
// wait. Among those, a visible tab comes before a hidden one.
const VISIBLE_DELAY_MS = 250;
const HIDDEN_DELAY_MS = 600;
const CLAIM_MS = 90_000; // a browser can delay the timers of a hidden tab by a minute

export interface AlertsProps {
  /** Called when the user clicks an alert. Open the room, and its `Conversation` shows the message. */
  onOpen?: ((room: Place, alert: wire.Alert) => void) | undefined;
  /** Called in the one tab that alerts, for example to show a notification of the browser if it is hidden. */
  onAlert?: ((alert: wire.Alert) => void) | undefined;
  /** Whether to play a short sound. Browsers allow that only after the user has interacted with the page. */
  sound?: boolean | undefined;
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Resolves to whether this tab is the first to claim an alert. Without Web Locks, each visible tab is. */
function claim(muster: Muster, { room, offset }: Pick<wire.Alert, "room" | "offset">): Promise<boolean> {
  const name = `muster.alert ${JSON.stringify([muster.identity, room, offset])}`;
  return new Promise((resolve) => {
    const fallBack = () => resolve(!document.hidden);
    if (!navigator.locks) return fallBack();
    const hold = (lock: Lock | null) => (resolve(!!lock), lock && pause(CLAIM_MS));
    navigator.locks.request(name, { ifAvailable: true }, hold).catch(fallBack);
  });
}

/** Resolves to whether this tab must show an alert. */
async function shouldShow(muster: Muster, alert: wire.Alert): Promise<boolean> {
  const { identity } = muster;
  const isSeen = () => isOnScreen(muster, alert.room, alert.thread);
  if (!isSeen()) await pause(document.hidden ? HIDDEN_DELAY_MS : VISIBLE_DELAY_MS);
  const wasSeen = isSeen();
  return (await claim(muster, alert)) && !wasSeen && identity === muster.identity && !!muster.me;
}

let audio: AudioContext | undefined;

function playSound(): void {
  if (navigator.userActivation?.hasBeenActive === false) return; // it would be played at the first click instead
  audio ??= new AudioContext();
  const start = audio.currentTime;
  const tone = new OscillatorNode(audio, { frequency: 660 });
  const volume = new GainNode(audio, { gain: 0.1 });
  tone.frequency.setValueAtTime(880, start + 0.09);
  volume.gain.setTargetAtTime(0, start + 0.1, 0.06);
  tone.connect(volume).connect(audio.destination);
  tone.start(start);
  tone.stop(start + 0.4);
}

function AlertCard({ alert, onOpen, onClose }: { alert: wire.Alert; onClose(): void } & Pick<AlertsProps, "onOpen">) {
  const muster = useMuster();
  const { strings } = useKit();
  const { room, from, preview } = alert;
  const conversation = useListed(room) ?? { room, user: undefined };
  const title = useTitle(conversation);
  const author = useName(from);
  const prefix = author && !conversation.user ? `${author}: ` : "";
  const open = () => {
    onClose();
    revealMessage(muster, alert);
    onOpen?.(placeOf(conversation), alert);
  };
  return (
    <div className="mu-alert">
      <button type="button" className="mu-item" onClick={open}>
        <Avatar user={conversation.user} room={room} />
        <span className="mu-stack">
          <b>{title}</b>
          <small>
            {prefix}
            {displayText(preview) || strings.newMessages}
          </small>
        </span>
      </button>
      <IconButton icon="close" label={strings.close} onClick={onClose} />
    </div>
  );
}

/**
 * Shows a new message that should notify the user, in one of their tabs, unless its chat is on screen in any of them.
 * Requires the client's options `alerts` and `conversations`.
 */
export function Alerts({ onOpen, onAlert, sound }: AlertsProps): ReactNode {
  const muster = useMuster();
  const [shown, setShown] = useState<wire.Alert>();
  const close = () => setShown(undefined);
  const present = async (alert: wire.Alert) => {
    if (!(await shouldShow(muster, alert))) return;
    setShown(alert);
    onAlert?.(alert);
    if (sound) playSound();
  };
  useEvent(muster, "alert", (alert) => void present(alert).catch(console.warn));
  useEvent(muster, "message", (message) => {
    const { room, edits, thread_only, reply_to } = message;
    if (isOnScreen(muster, room, thread_only ? reply_to : undefined)) void claim(muster, message);
    if (room === shown?.room && edits === shown.offset) close();
  });
  useEffect(() => {
    const dismiss = () => setShown(undefined);
    const timer = shown && setTimeout(dismiss, SHOWN_MS);
    muster.addEventListener("departure", dismiss);
    return () => {
      clearTimeout(timer);
      muster.removeEventListener("departure", dismiss);
    };
  }, [muster, shown]);
  return (
    <div className="mu-alerts" role="status">
      {shown && <AlertCard alert={shown} onOpen={onOpen} onClose={close} />}
    </div>
  );
}
