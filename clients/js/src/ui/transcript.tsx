import { type ReactNode, useEffect, useState } from "react";
import type { Message, wire } from "../index.js";
import { useConnection, useEvent, useMuster, useProfile, useProfiles } from "../react/index.js";
import { readBody } from "../stores/index.js";
import { useAuthor, useKit, useMe } from "./context.js";
import { displayText } from "./format.js";
import { MessageContent } from "./message.js";
import { hueOf } from "./presence.js";
import { loadJson, saveJson } from "./saved.js";
import { useBeforePaint } from "./scrolling.js";

const MAX_MESSAGES = 200;
const MAX_AGE_MS = 86_400_000; // a browser can restore a tab weeks later

/** The latest messages of a case, as one user has received them. */
export interface Transcript {
  user: string;
  room: string;
  messages: Message[];
  isCustomer: boolean;
  /** When the client last received the messages. */
  at: number;
}

/**
 * Removes the IDs of the authors whose names the server does not return, as an erasure does. Once the room is gone, an
 * erased profile looks like a cleared or hidden one. It returns the same object if nothing changes.
 */
function anonymize(transcript: Transcript, profiles: readonly (wire.Profile | undefined)[]): Transcript {
  const nameless = profiles.flatMap((profile) => (profile && !profile.name ? profile.user : []));
  if (!nameless.length) return transcript;
  const messages = transcript.messages.map((message) => ({
    ...message,
    ...(nameless.includes(message.from ?? "") && { from: undefined, from_erased: true }),
    mentions: message.mentions?.filter((user) => !nameless.includes(user)),
  }));
  return { ...transcript, messages };
}

/**
 * Returns the transcript of a case, by default the user's latest one of a kind. Closing a case deletes its messages, so
 * this is a copy. That of the user's own case lasts until they close the tab or sign out.
 */
export function useTranscript(kind: string, only?: string): Transcript | undefined {
  const muster = useMuster();
  const me = useMe();
  const signedOut = useConnection().state === "closed" && !muster.me;
  const [transcript, setTranscript] = useState<Transcript>();
  const key = `muster.transcript.${kind}`;
  useEffect(() => {
    if (only || !(me || signedOut)) return;
    const saved = loadJson<Transcript>("sessionStorage", key);
    const isOwn = !signedOut && saved?.user === me && Array.isArray(saved.messages);
    const isUsable = isOwn && Date.now() - saved.at < MAX_AGE_MS;
    if (isUsable) setTranscript((current) => (current?.user === me ? current : saved));
    else saveJson("sessionStorage", key, undefined);
  }, [key, only, me, signedOut]);
  useEvent(muster, "messages", ({ room, messages: entries }) => {
    if (only ? room !== only : !room.startsWith(`${kind}:`)) return;
    const sent = entries.filter(({ state }) => state === "sent");
    if (!sent.length) return; // the client has discarded the room
    const messages = sent.filter(({ body, deleted }) => body !== undefined && !deleted).slice(-MAX_MESSAGES);
    const seat = muster.lobbies.get(room)?.me;
    const isCustomer = seat ? seat.type === "customer" : !!transcript?.isCustomer;
    setTranscript({ user: muster.user, room, messages, isCustomer, at: Date.now() });
  });
  const isWanted = only ? transcript?.room === only : transcript?.room.startsWith(`${kind}:`);
  const own = isWanted && !signedOut && transcript?.user === me ? transcript : undefined;
  const profiles = useProfiles([...new Set(own?.messages.flatMap(({ from }) => (from && from !== me ? from : [])))]);
  const current = own && anonymize(own, profiles);
  if (current !== own) setTranscript(current);
  useBeforePaint(() => {
    if (current && !only) saveJson("sessionStorage", key, current);
  }, [key, only, current]);
  return current;
}

function PastMessage({ message, standIn }: { message: Message; standIn: string }) {
  const { strings, format } = useKit();
  const author = useAuthor(message);
  const isNameless = !useProfile(message.from)?.name && (message.from || message.from_erased);
  const mine = message.from === useMe();
  const { files = [], ...content } = message; // the files were deleted with the case
  return (
    <article className="mu-row">
      <div className="mu-message" data-mine={mine || undefined}>
        <div className="mu-column">
          <div className="mu-bubble">
            <b className={mine ? "mu-hidden" : "mu-author"} style={hueOf(message.from)}>
              {mine ? strings.you : isNameless ? standIn : author}
            </b>
            {files.length > 0 && <i className="mu-faint">{format.list(files.map(({ name }) => displayText(name)))}</i>}
            {(!files.length || readBody(message).text) && <MessageContent message={content} />}
            <span className="mu-meta">{format.brief(message.at)}</span>
          </div>
        </div>
      </div>
    </article>
  );
}

/** The messages of a case that has ended. */
export function PastMessages({ messages, isCustomer }: Transcript): ReactNode {
  const { strings } = useKit();
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
    <section className="mu-transcript" aria-label={strings.messages} tabIndex={0}>
      <div>
        {messages.map((message) => (
          <PastMessage
            key={message.offset}
            message={message}
            standIn={isCustomer ? strings.support : strings.someone}
          />
        ))}
      </div>
    </section>
  );
}
