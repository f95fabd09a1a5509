// Decides whether a person has started the client. Browsers don't tell, so each page leaves the time of its last input
// to the next one in its tab. If a person has caused the reload or the navigation, that input was a moment ago.
import { type AppState, hidden } from "./page.js";

const KEY = "muster-input";
const HANDOVER_MS = 60_000; // after a longer gap, the tab may have had input that no client has seen

/** @internal The last user input. `at` is 0 if it is unknown. */
export interface LastInput {
  at: number;
  away: boolean;
}

interface Saved extends LastInput {
  savedAt: number;
  page: number;
  navigates: boolean;
}

let navigates = false; // this page itself is loading another one

/** @internal Notes a navigation that a link or a script starts. A page may withhold the referrer that would show it. */
export function watchNavigation(signal: AbortSignal): void {
  const note = (event: NavigateEvent) => {
    navigates = !event.destination.sameDocument;
  };
  globalThis.navigation?.addEventListener?.("navigate", note, { signal });
}

/** @internal Saves the last input for the next client of this tab, or without one forgets it. */
export function saveInput(last?: LastInput): void {
  try {
    const saved = { ...last, savedAt: Date.now(), page: performance.timeOrigin, navigates };
    if (last) sessionStorage.setItem(KEY, JSON.stringify(saved));
    else sessionStorage.removeItem(KEY);
  } catch {
    // Without the storage, the next page counts as opened by a person.
  }
}

/** @internal Returns the last input if the client may be starting without its user, and otherwise undefined. */
export function inheritedInput(seesAllInput: boolean, app?: AppState): LastInput | undefined {
  const isPrerendering = (globalThis.document as { prerendering?: boolean } | undefined)?.prerendering;
  if ((app && hidden(app)) || isPrerendering || "ServiceWorkerGlobalScope" in globalThis) return { at: 0, away: true };
  try {
    const saved: Saved = JSON.parse(sessionStorage.getItem(KEY) ?? "");
    const [{ type }] = performance.getEntriesByType("navigation") as [PerformanceNavigationTiming];
    const fromThisSite =
      type === "navigate" && (saved.navigates || document.referrer.startsWith(`${location.origin}/`));
    const continues = type === "reload" || (seesAllInput && (fromThisSite || saved.page === performance.timeOrigin));
    const isRecent = Date.now() - saved.savedAt < HANDOVER_MS;
    return hidden() || (continues && isRecent && !navigator.userActivation?.isActive) ? saved : undefined;
  } catch {
    return undefined; // this is not a page, or it is the tab's first
  }
}
