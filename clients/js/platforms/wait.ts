import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";

const TIMEOUT_MS = Number(process.env.TEST_TIMEOUT_MS ?? 120_000);

/** Waits until a function returns a truthy value, and returns that. */
export async function until<T>(get: () => T | Promise<T>, what = String(get)): Promise<NonNullable<T>> {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end; await pause(100)) {
    const got = await get();
    if (got) return got;
  }
  assert.fail(`timed out waiting for ${what}`);
}
