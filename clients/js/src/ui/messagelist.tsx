import { type ReactNode, useEffect, useMemo, useRef, useState } from "react";
import type { Message } from "../index.js";
import { useMuster } from "../react/index.js";
import { type Place, composerStore, roomStore, threadStore, timelineStore } from "../stores/index.js";
import { Composer } from "./composer.js";
import { replaceable, useKit, useStoreOf } from "./context.js";
import { Button } from "./controls.js";
import { Panel } from "./dialogs.js";
import { type ListActions, ListActionsContext } from "./message.js";
import { type Target, Timeline } from "./timeline.js";

export interface MessageListProps {
  /** A room ID, or `{ user }` for a direct room. */
  room: Place;
  /** A message to scroll to. Pass a new object to scroll again. By default it opens at the first unread message. */
  show?: { offset: number } | undefined;
  /** Called with a message's offset when the user wants to see its replies. */
  onThread?: ((offset: number) => void) | undefined;
}

function RoomMessages({ room: place, show, onThread }: MessageListProps): ReactNode {
  const muster = useMuster();
  const { strings, attempt } = useKit();
  const [opening] = useState(show);
  const view = useStoreOf(timelineStore, place, { at: opening?.offset ?? "unread" });
  const { room = "", anchor, more, newer } = view;
  const { threads, lobby } = useStoreOf(roomStore, view.room)?.settings ?? {};
  const reads = lobby && !lobby.conversation ? undefined : view.room; // other lobbies keep no read positions
  useStoreOf(timelineStore, threads ? place : undefined, { top_level: true }); // it filters the shared messages
  const [opened, setOpened] = useState<Target>();
  const [jumped, setJumped] = useState<Target | false>();
  if (anchor && !opened && jumped === undefined) setOpened({ offset: anchor, unread: !opening });

  const latestOnThread = useRef(onThread);
  const hasThreads = !!onThread;
  const composer = composerStore(muster, place);
  useEffect(() => {
    latestOnThread.current = onThread;
  });
  const actions = useMemo((): ListActions => {
    const openThread = (offset: number) => latestOnThread.current?.(offset);
    const inThread = ({ offset = 0, reply_to = offset }: Message) => openThread(reply_to);
    return {
      reply: threads && hasThreads ? inThread : (message) => composer.reply(message),
      edit: (message) => composer.edit(message),
      openThread: hasThreads ? openThread : undefined,
      jump: (to) => attempt(async () => {
        setJumped((before) => before ?? false);
        const offset = await muster.jump(room, to);
        setJumped(offset ? { offset } : false);
      }),
    };
  }, [muster, room, composer, threads, hasThreads, attempt]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each `show` scrolls once
  useEffect(() => void (show && show !== opening && actions.jump?.(show.offset)), [show]);
  return (
    <ListActionsContext.Provider value={actions}>
      <Timeline label={strings.messages} view={view} reads={reads} target={jumped || opened} quotes more={more}
        newer={newer} load={(direction) => muster[direction](room)} toLatest={() => muster.jump(room, "latest")} />
    </ListActionsContext.Provider>
  );
}

/** The messages of a room. It enters the room, loads pages as the user scrolls, and marks what they see as read. */
export const MessageList = replaceable<MessageListProps>("MessageList", (props) => (
  <RoomMessages key={JSON.stringify(props.room)} {...props} />
));

export interface ThreadPanelProps {
  room: string;
  /** The offset of the message that started the thread. */
  offset: number;
  /** The offset of a reply to open at. */
  at?: number | undefined;
  onClose?: (() => void) | undefined;
}

/** A message with its replies, and a composer for them. */
export const ThreadPanel = replaceable<ThreadPanelProps>("ThreadPanel", ({ room, offset, at, onClose }) => {
  const muster = useMuster();
  const { strings, attempt } = useKit();
  const view = useStoreOf(threadStore, { room, offset }, at);
  const { thread, following, anchor, more, newer } = view;
  const composer = composerStore(muster, room, offset);
  const actions = useMemo((): ListActions => ({ edit: (message) => composer.edit(message) }), [composer]);
  const target = useMemo(() => (anchor ? { offset: anchor } : undefined), [anchor]);
  // Tells the client that this list pages forward. A thread that opens at a reply has already done so.
  useEffect(() => {
    if (at === undefined) thread?.newer().catch(() => {});
  }, [thread, at]);
  const canFollow = useStoreOf(roomStore, room)?.settings?.threads;
  const replies = view.messages.filter((message) => message.offset !== offset && !message.deleted).length;
  const follow = canFollow && (
    <Button onClick={() => attempt(() => muster.followThread({ room, offset }, !following))}>
      {following ? strings.unfollow : strings.follow}
    </Button>
  );
  return (
    <Panel key={`${room} ${offset}`} title={strings.thread} onClose={onClose} actions={follow}>
      <ListActionsContext.Provider value={actions}>
        <Timeline label={strings.replies(replies)} view={view} reads={thread}
          target={target} quotes={false} more={more} newer={newer}
          load={async (direction) => thread?.[direction]()} toLatest={async () => thread?.jump("latest")} />
      </ListActionsContext.Provider>
      <Composer room={room} thread={offset} />
    </Panel>
  );
});
