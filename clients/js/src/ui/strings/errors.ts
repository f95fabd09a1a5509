const MUTED = /^the user is muted(?: for another (\d+) ms)?$/;
/** Matches text for developers: a socket's URL, a duration, a UUID, a field's path or a term of the protocol. */
const INTERNALS =
  /wss?:\/\/|\d ms\b|[\da-f]{8}-[\da-f]{4}-|^[a-z_]+(\.[a-z_]+)+:|\b(the token|the backend|(a|this) session)\b/;
/** Matches the server's own refusals, which have the same name as those of a moderation hook. */
const REFUSALS = [
  /^(only (members|moderators|players|the .+) can|the (room|user) (is|does)|(users|players) cannot) /,
  /^[a-z].* (moderation hook|owner instead|direct room|not invited)$/,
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
  const reason = INTERNALS.test(message) ? "" : message;
  if (name === "LIMIT_EXCEEDED") return texts.limitReached;
  const isFromHook = reason && !REFUSALS.some((pattern) => pattern.test(reason));
  if (name === "PERMISSION_DENIED") return isFromHook ? `${texts.notAllowed}: ${reason}` : texts.notAllowed;
  return (!TECHNICAL.test(name) && reason) || texts.unknown;
}
