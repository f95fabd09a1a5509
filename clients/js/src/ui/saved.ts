// Small values that outlive a page. A browser may forbid storage or have no room, and then they are not kept.

type Area = "localStorage" | "sessionStorage";

export function loadJson<T>(area: Area, key: string): T | undefined {
  try {
    return JSON.parse(globalThis[area].getItem(key) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}

/** Saves a value, or with `undefined` deletes it. */
export function saveJson(area: Area, key: string, value: unknown): void {
  try {
    if (value === undefined) globalThis[area].removeItem(key);
    else globalThis[area].setItem(key, JSON.stringify(value));
  } catch {
    // The value lasts as long as the page.
  }
}
