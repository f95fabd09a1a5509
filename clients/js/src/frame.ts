import { type MusterError, fault } from "./error.js";
import type * as wire from "./wire.js";

const FRAME = 65_536; // bytes
const DEPTH = 32; // the nesting limit of a command
const WATCH = { ids: 1_000, bytes: 32_768 }; // per frame

/** Parses a text frame into its messages, one JSON object per line. Invalid lines are skipped. */
export function decode(frame: unknown): wire.Reply[] {
  const out: wire.Reply[] = [];
  for (const line of String(frame).split("\n")) {
    try {
      const m = JSON.parse(line);
      if (m && typeof m === "object" && !Array.isArray(m)) out.push(m);
    } catch {
      // Skip the line, which may be empty or come from a newer server.
    }
  }
  return out;
}

/**
 * @internal Encodes a command as JSON. Like browsers, it replaces a lone surrogate (half of an emoji) with U+FFFD,
 * because the server rejects the escape that JSON.stringify writes for it.
 */
export const encode = (command: object): string =>
  JSON.stringify(command).replace(/\\(?:u(d[89a-f])..|.)/g, (found, half) => (half ? "\ufffd" : found));

/** @internal Returns the length of a text in UTF-8 bytes. Jest's jsdom has no TextEncoder. */
export function size(text: string): number {
  let bytes = 0;
  for (const c of text) bytes += c.length > 1 ? 4 : c > "\u07ff" ? 3 : c > "\x7f" ? 2 : 1;
  return bytes;
}

const nested = (value: unknown): number =>
  value && typeof value === "object" ? 1 + Math.max(0, ...Object.values(value).map(nested)) : 0;

/**
 * @internal Returns an error if a command is too large or too deeply nested. Sending it would make the server close the
 * socket, on every retry.
 */
export function checkLimits(text: string, what: string): MusterError | undefined {
  if (text.length * 3 > FRAME && size(text) > FRAME)
    return fault("TOO_LARGE", `${what}: the command is larger than 64 KiB`, 125);
  const deep = text.split(/[[{]/, DEPTH + 2).length > DEPTH + 1 && nested(JSON.parse(text)) > DEPTH;
  return deep ? fault("BAD_REQUEST", `${what}: nested over ${DEPTH} levels deep`, 107) : undefined;
}

/** Compares two `[term, version]` pairs. A missing version is older than any other. */
export function compare(a?: number[], b?: number[]): number {
  for (let i = 0; i < 2; i++) {
    const d = (a?.[i] ?? 0) - (b?.[i] ?? 0);
    if (d) return d;
  }
  return 0;
}

/** Splits IDs or other JSON values into batches that each fit in one frame. */
export function portions<T>(ids: Iterable<T>, limit: { ids: number; bytes: number } = WATCH): T[][] {
  const out: T[][] = [];
  let last: T[] = [];
  let bytes = 0;
  for (const id of ids) {
    const more = size(JSON.stringify(id)) + 1;
    if (!out.length || last.length >= limit.ids || bytes + more > limit.bytes) {
      out.push((last = []));
      bytes = 0;
    }
    last.push(id);
    bytes += more;
  }
  return out;
}
