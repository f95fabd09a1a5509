import { useState } from "react";
import type { Message } from "../index.js";
import { useMe } from "./context.js";
import { isMessage } from "./notices.js";
import { type Scrolling, type Target, useBeforePaint } from "./scrolling.js";

interface SkippedOptions {
  rows: readonly Message[];
  /** Whether there are messages before the rows. */
  more: boolean;
  read: number;
  unread: number;
  target: Target | undefined;
  scrolling: Scrolling;
}

interface Skipped {
  /** Set while there are unseen messages above the screen: the offset that they follow. */
  after: number | undefined;
  /** Returns how far the list may be marked as read. */
  readableUpTo(isIdle: boolean): number | undefined;
  /** Lets the skipped messages count as read. */
  dismiss(): void;
}

/**
 * Tracks the unread messages that a jump has passed, or that scrolled past an idle user. A read position covers all
 * earlier messages, so it stays where it is until the user has gone back to them.
 */
export function useSkipped({ rows, more, read, unread, target, scrolling }: SkippedOptions): Skipped {
  const me = useMe();
  const [after, setAfter] = useState<number>();
  const [now] = useState({
    seen: 0, // is ahead of `read` until the server has answered
    movedTo: 0, // where the list has moved by itself, or 0 once that has turned out to skip nothing
  });
  useBeforePaint(() => {
    if (target) now.movedTo = target.offset;
  }, [now, target]);

  const hasUnreadBetween = (start: number, end: number) => {
    const isBetween = (offset = 0) => offset > start && offset < end;
    if (more && isBetween((rows[0]?.offset ?? 0) - 1)) return true;
    return rows.some((row) => isBetween(row.offset) && isMessage(row) && !row.deleted && row.from !== me);
  };
  const readableUpTo = (isIdle: boolean) => {
    if (isIdle) now.movedTo = Infinity;
    const last = scrolling.lastSeen();
    if (last === undefined) return undefined;
    const start = Math.max(read, now.seen);
    const hasSkipped = unread > 0 && hasUnreadBetween(start, Math.min(now.movedTo, scrolling.firstSeen()));
    setAfter(hasSkipped ? start : undefined);
    if (hasSkipped || isIdle) return undefined;
    now.movedTo = 0;
    now.seen = Math.max(now.seen, last);
    return last;
  };
  const dismiss = () => {
    now.movedTo = 0;
    setAfter(undefined);
  };
  return { after, readableUpTo, dismiss };
}
