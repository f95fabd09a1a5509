import { type RefObject, useEffect, useState } from "react";
import type { Message } from "../index.js";
import { useMe } from "./context.js";
import { isVisible } from "./controls.js";
import { isMessage } from "./notices.js";
import { type Scrolling, type Target, lastOffset, useBeforePaint } from "./scrolling.js";

const MAX_FOLLOWED = 30; // messages that arrive at once; more than these would pass the screen unseen

export interface TargetOptions {
  rows: readonly Message[];
  /** The message that the list's owner wants to show. */
  wanted: Target | undefined;
  status: string;
  newer: boolean;
  scrolling: Scrolling;
  scroller: RefObject<Element | null>;
  /** Loads the first unread message after an offset, and resolves to its offset if there is one. */
  loadUnread(after: number): Promise<number | undefined>;
}

interface Progress {
  /** The list in the previous render. `last` is undefined unless it was loaded up to the latest message. */
  before: { last: number | undefined; live: boolean };
  /** The target to which the list has scrolled. */
  reached?: Target | undefined;
  /** Set while the messages after an offset have arrived unseen, and the list has yet to show the first. */
  missed?: { after: number; loading?: boolean } | undefined;
  /** Whether the list has to move as soon as it is on screen. */
  waiting?: boolean;
}

const isOnScreen = (element: Element | null) => !!element && !document.hidden && isVisible(element);

/**
 * Scrolls to the wanted message, or to the first one that arrived while the list was hidden or disconnected, and
 * returns it. Until the list is there, it is on hold, so that nothing counts as seen.
 */
export function useTarget(options: TargetOptions): [target: Target | undefined, showUnread: (after: number) => void] {
  const { rows, wanted, status, newer, scrolling, scroller, loadUnread } = options;
  const me = useMe();
  const [found, setFound] = useState<{ target: Target; replaces: Target | undefined }>();
  const target = found && found.replaces === wanted ? found.target : wanted;
  const [now] = useState<Progress>({ before: { last: undefined, live: false } });
  useRenderWhenShown(scroller, now);

  const noteMissed = ({ last, live }: Progress["before"]) => {
    if (last === undefined || !scrolling.isAtEnd() || lastOffset(rows) <= last) return;
    const arrived = rows.filter((row) => (row.offset ?? 0) > last && isMessage(row) && row.from !== me).length;
    const watched = live && status === "ready" && arrived <= MAX_FOLLOWED && isOnScreen(scroller.current);
    if (!arrived || watched) return;
    now.missed = { after: last };
    scrolling.hold();
  };
  const showMissed = async (missed: NonNullable<Progress["missed"]>) => {
    missed.loading = true;
    const offset = await loadUnread(missed.after).catch(() => null);
    missed.loading = false;
    if (offset === null || now.missed !== missed) return; // after a failure, the next render tries again
    now.missed = undefined;
    if (!scrolling.isHeld()) return;
    if (offset) setFound({ target: { offset, unread: true }, replaces: wanted });
    else scrolling.toEnd();
  };
  const showTarget = (index: number, { unread, abovePx }: Target) => {
    now.missed = undefined;
    if (!isOnScreen(scroller.current)) return scrolling.hold();
    now.reached = target;
    scrolling.toIndex(index, unread || abovePx !== undefined ? "start" : "center", abovePx);
  };
  useBeforePaint(() => {
    const { before } = now;
    now.before = { last: status === "loading" || newer ? undefined : lastOffset(rows), live: status === "ready" };
    if (!scrolling.isHeld()) now.missed = undefined; // the user has gone to the end
    const index = target && target !== now.reached ? rows.findIndex(({ offset }) => offset === target.offset) : -1;
    if (target && index >= 0) showTarget(index, target);
    else noteMissed(before);
    const { missed } = now;
    if (missed && !missed.loading && status === "ready" && isOnScreen(scroller.current)) void showMissed(missed);
    now.waiting = scrolling.isHeld();
  });
  const showUnread = (after: number) => {
    now.missed = { after };
    scrolling.hold();
    void showMissed(now.missed);
  };
  return [target, showUnread];
}

/** Renders again when the tab or the list may have become visible, if the list is waiting for that. */
function useRenderWhenShown(scroller: RefObject<Element | null>, progress: Progress): void {
  const [, setChanges] = useState(0);
  useEffect(() => {
    const changed = () => progress.waiting && setChanges((n) => n + 1);
    const observer = new ResizeObserver(changed);
    observer.observe(scroller.current as Element);
    document.addEventListener("visibilitychange", changed);
    return () => {
      observer.disconnect();
      document.removeEventListener("visibilitychange", changed);
    };
  }, [scroller, progress]);
}
