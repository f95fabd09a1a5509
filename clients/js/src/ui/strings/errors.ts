const MUTED = /^the user is muted(?: for another (\d+) ms)?$/;
/** Matches text for developers: a socket's URL, a duration or a UUID. */
const INTERNALS = /wss?:\/\/|\d ms\b|[\da-f]{8}-[\da-f]{4}-/;
/**
 * Matches those of the server's refusals that have internals. A moderation hook's reason has the same error name and
 * must be shown, so each pattern is narrow.
 */
const TECHNICAL_REFUSALS = [
  /^(room|lobby|send|settings)\.\S+: |\bonly the backend can |^rejected by the moderation hook$/,
  /(^|: )the token (does not allow|is restricted to) /,
  /^\S+ is not invited$|^users cannot be added to a lobby |^no member owns this lobby/,
];
/** The names of the errors of the server, the client and the runtime. An app's own `Error` is meant for its user. */
const TECHNICAL = /^[A-Z_]+$|.Error$/;

const SYNONYMS: Record<string, string> = {
  REFUSED: "CLOSED",
  NOT_CONNECTED: "CLOSED",
  DISCONNECTED: "CLOSED",
  TIMEOUT: "UNREACHABLE",
  BAD_TOKEN: "UNAUTHORIZED",
  TOKEN_EXPIRED: "UNAUTHORIZED",
};

/** The text of errors in one language. */
export interface ErrorTexts {
  locale: string;
  byName: Record<string, string>;
  unknown: string;
  /** It is followed by a moderation hook's reason. */
  notAllowed: string;
  limitReached: string;
  muted: string;
  /** `when` is such as "in 10 minutes". */
  mutedUntil(when: string): string;
}

function formatWait(ms: number, locale: string): string {
  const format = new Intl.RelativeTimeFormat(locale);
  const minutes = Math.ceil(ms / 60_000);
  if (minutes < 120) return format.format(minutes, "minute");
  const hours = Math.ceil(minutes / 60);
  return hours < 48 ? format.format(hours, "hour") : format.format(Math.ceil(hours / 24), "day");
}

/** Returns what to tell a user about an error. It includes the error's own message only if that is fit for users. */
export function describeError(texts: ErrorTexts, name: string, message = ""): string {
  const known = texts.byName[name] ?? texts.byName[SYNONYMS[name] ?? ""];
  if (known) return known;
  const muted = MUTED.exec(message);
  if (muted) return muted[1] ? texts.mutedUntil(formatWait(Number(muted[1]), texts.locale)) : texts.muted;
  if (name === "LIMIT_EXCEEDED") return texts.limitReached;
  const hasReason = message && !TECHNICAL_REFUSALS.some((pattern) => pattern.test(message));
  if (name === "PERMISSION_DENIED") return hasReason ? `${texts.notAllowed}: ${message}` : texts.notAllowed;
  return (!TECHNICAL.test(name) && !INTERNALS.test(message) && message) || texts.unknown;
}
