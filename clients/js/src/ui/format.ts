const DAY_MS = 86_400_000;
const DISGUISES = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
const VISIBLE = /[^\p{White_Space}\p{Cf}\p{Default_Ignorable_Code_Point}\u2800]/u;
const RIGHT_TO_LEFT = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const OPAQUE_IDS = [
  /[\da-f]{8}(-[\da-f]{4}){3}/i, // a UUID
  /^\d+$/,
  /(?=[a-z]*\d[a-z\d]*\d[a-z]+\d|\d{16})[a-z\d]{16}/i, // a long run with scattered digits, such as a ULID or a hash
  /^(?=(.*[A-Z]){5})(?=(.*[a-z]){5})[\w-]{20,}$/, // random letters of both cases
];

/** Returns a name or title without control characters, isolated so that it cannot reorder the text around it. */
export function displayText(text: unknown): string {
  const cleaned = typeof text === "string" ? text.replace(/\s/g, " ").replace(DISGUISES, "") : "";
  if (!VISIBLE.test(cleaned)) return "";
  return RIGHT_TO_LEFT.test(cleaned) ? `\u2068${cleaned}\u2069` : cleaned;
}

/** Returns whether an ID can stand in for a name that is still loading, as `ann` can and a UUID cannot. */
export const isReadableId = (id: string): boolean => !OPAQUE_IDS.some((pattern) => pattern.test(id));

/** Returns a locale as a language tag, also from forms such as `pt_BR.UTF-8`. An invalid one becomes undefined. */
export function languageTagOf(locale: string | undefined): string | undefined {
  try {
    return Intl.getCanonicalLocales(locale?.replace(/[.@].*/, "").replaceAll("_", "-"))[0];
  } catch {
    return undefined;
  }
}

/** Returns whether a query starts an ID or a word of a name, regardless of case and accents. */
export function matches(query: string, ...names: string[]): boolean {
  const fold = (text: string) => ` ${text.normalize("NFD").replace(/[\p{M}\p{Cf}]/gu, "").toLowerCase()}`;
  return names.some((name) => fold(name).includes(fold(query)));
}

/** Returns the number of calendar days from one time to another, in the local time zone. */
export const daysBetween = (from: number, to: number): number =>
  Math.round((new Date(to).setHours(0, 0, 0, 0) - new Date(from).setHours(0, 0, 0, 0)) / DAY_MS);

/** Returns a URL if it is safe to link to. */
export const safeUrl = (url: string): string | undefined => (/^(https?:\/\/|mailto:)/i.test(url) ? url : undefined);

export interface Formats {
  time(at: number): string;
  /** Such as "Today" or "March 3". */
  day(at: number): string;
  /** The time for today, and otherwise the weekday or date. */
  brief(at: number): string;
  full(at: number): string;
  ago(at: number, now: number): string;
  list(names: readonly string[]): string;
  /** Orders names alphabetically. */
  compare(a: string, b: string): number;
  number(n: number): string;
  bytes(size: number): string;
}

/** Returns the formats of a locale, by default the browser's. */
export function formatsOf(locale: string | undefined): Formats {
  const dates = (options: Intl.DateTimeFormatOptions) => {
    let format: Intl.DateTimeFormat | undefined; // they are slow to create
    return (at: number) => (format ??= new Intl.DateTimeFormat(locale, options)).format(at);
  };
  const [time, weekday] = [dates({ timeStyle: "short" }), dates({ weekday: "short" })];
  const [short, long] = [dates({ dateStyle: "short" }), dates({ dateStyle: "long" })];
  const relative = (n: number, unit: Intl.RelativeTimeFormatUnit) =>
    new Intl.RelativeTimeFormat(locale, { numeric: "auto" }).format(-n, unit);
  return {
    time,
    full: dates({ dateStyle: "long", timeStyle: "short" }),
    day(at) {
      const days = daysBetween(at, Date.now());
      return days === 0 || days === 1 ? relative(days, "day") : long(at);
    },
    brief(at) {
      const days = daysBetween(at, Date.now());
      return days < 1 ? time(at) : days < 7 ? weekday(at) : short(at);
    },
    ago(at, now) {
      const minutes = Math.max(1, Math.floor((now - at) / 60_000));
      if (minutes < 60) return relative(minutes, "minute");
      return minutes < 24 * 60 ? relative(Math.floor(minutes / 60), "hour") : relative(daysBetween(at, now), "day");
    },
    list: (names) => new Intl.ListFormat(locale).format(names),
    compare: (a, b) => a.localeCompare(b, locale),
    number: (n) => n.toLocaleString(locale),
    bytes(size) {
      const [unit, value] = size < 1e6 ? ["kilobyte", Math.ceil(size / 1e3)] : ["megabyte", size / 1e6];
      return value.toLocaleString(locale, { style: "unit", unit, maximumFractionDigits: 1 });
    },
  };
}
