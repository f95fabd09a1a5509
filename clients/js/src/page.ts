import type { Intervals } from "./intervals.js";

const INPUT = ["pointerdown", "pointermove", "keydown", "wheel", "touchstart"];
const TICK_MS = 5_000;

/** Receives the events of the page that the client runs in. In Node, there are none. */
export interface Reader {
  /** Called on user input. It is unset if the application reports activity itself. */
  input?: (() => void) | undefined;
  /** The page was hidden or shown. */
  visibility(): void;
  /** The network may have changed, or the machine may have slept. */
  change(): void;
  /** The page is unloading. If `kept` is set, it may return from the back/forward cache. */
  hide(kept: boolean): void;
  back(): void;
  /** Another tab has changed the storage. */
  storage(): void;
}

/** The subset of React Native's AppState that the client uses. */
export interface AppState {
  readonly currentState: string | null | undefined;
  addEventListener(type: "change", listener: () => void): { remove(): void };
}

export const hidden = (app?: AppState): boolean =>
  app ? app.currentState === "background" : globalThis.document?.visibilityState === "hidden";

export function listen(reader: Reader, signal: AbortSignal, intervals: Intervals, app?: AppState): void {
  const on = <E extends Event>(target: EventTarget | undefined, type: string, f: (event: E) => void) =>
    target?.addEventListener?.(type, f as (event: Event) => void, { signal, passive: true, capture: true });
  const { input } = reader;
  let position = "";
  const onInput = ({ type, isTrusted, screenX, screenY, view }: PointerEvent) => {
    const before = position;
    if (type === "pointermove" && isTrusted) position = `${screenX} ${screenY}`;
    // Browsers also report a move when the content moves under a resting pointer.
    const rests = type === "pointermove" && isTrusted && position === before;
    const isScripted = view !== undefined && !isTrusted; // only the DOM's input events have a view
    if (!rests && !isScripted) input?.();
  };
  if (input) for (const type of INPUT) on(globalThis, type, onInput);
  const seen = () => {
    if (!hidden(app)) {
      if (app?.currentState !== "inactive") input?.(); // an iPhone that locks itself passes through this state
      reader.change();
    }
    reader.visibility();
  };
  on(globalThis.document, "visibilitychange", seen);
  const subscription = app?.addEventListener("change", seen);
  if (subscription) signal.addEventListener("abort", () => subscription.remove(), { once: true });
  for (const type of ["online", "offline", "focus"]) on(globalThis, type, () => reader.change());
  on(globalThis.document, "resume", () => reader.change());
  on((globalThis.navigator as { connection?: EventTarget } | undefined)?.connection, "change", () => reader.change());
  on(globalThis, "storage", reader.storage);
  on(globalThis, "pagehide", (e: PageTransitionEvent) => reader.hide(e.persisted));
  on(globalThis, "pageshow", (e: PageTransitionEvent) => (e.persisted ? reader.back() : reader.change()));
  if (globalThis.document) watchClock(() => reader.change(), signal, intervals);
}

/** Calls `slept` when the clock has advanced much further than the timers, which means that the machine slept. */
function watchClock(slept: () => void, signal: AbortSignal, intervals: Intervals): void {
  let last = Date.now();
  const stop = intervals.add(() => {
    const now = Date.now();
    if (now - last > 2 * TICK_MS && !hidden()) slept(); // timers are always late in hidden tabs
    last = now;
  }, TICK_MS);
  signal.addEventListener("abort", stop, { once: true });
}
