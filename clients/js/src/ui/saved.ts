// Small values that outlive a page, for the client's current identity. A browser may forbid storage or have no room,
// and then they are not kept.
import type { Muster } from "../index.js";

type Area = "localStorage" | "sessionStorage";

export function loadJson<T>(muster: Muster, area: Area, name: string): T | undefined {
  try {
    return JSON.parse(muster.browserStore(area).getItem(name) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}

/** Saves a value, or with `undefined` deletes it. */
export function saveJson(muster: Muster, area: Area, name: string, value: unknown): void {
  const store = muster.browserStore(area);
  if (value === undefined) store.forget(name);
  else store.keep(name, JSON.stringify(value));
}
