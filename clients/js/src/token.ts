import { ANSWER_MS } from "./conn.js";
import { setback } from "./error.js";
import { DEFAULT_APP, type Identity, NOBODY } from "./identity.js";

const MAX = 8_192; // the server's limit for a token, in characters

/** A JWT, or a function that fetches one. */
export type TokenSource = string | (() => string | Promise<string>);

/** Returns the claims of a token without verifying it. An opaque token has none. */
function claimsOf(token: string): Record<string, unknown> {
  try {
    const payload = atob((token.split(".")[1] ?? "").replaceAll("-", "+").replaceAll("_", "/"));
    const utf8 = payload.replace(/[^ -$&-~]/g, (c) => `%${c.charCodeAt(0).toString(16).padStart(2, "0")}`);
    return JSON.parse(decodeURIComponent(utf8)) ?? {};
  } catch {
    return {};
  }
}

/** @internal Returns whom a token names. Its app is certain, but the server may take the user from another claim. */
export function identityOf(token: string): Identity {
  const claims = claimsOf(token);
  if (!Object.keys(claims).length) return NOBODY;
  const { app, sub } = claims;
  return { app: typeof app === "string" ? app : DEFAULT_APP, user: typeof sub === "string" ? sub : "" };
}

/** @internal Returns whether a token is restricted to some rooms. */
export const isRestricted = (token: string): boolean => Array.isArray(claimsOf(token).only);

/** @internal Returns the `caps` claim of a token, if it has one. */
export function capsOf(token: string): string[] | undefined {
  const { caps } = claimsOf(token);
  return Array.isArray(caps) ? caps : undefined;
}

/** @internal Returns the claims from which the server may have taken the user whom it has confirmed. */
export function claimsNaming(token: string, user: string): string[] {
  return Object.entries(claimsOf(token)).flatMap(([name, value]) => (value === user ? name : []));
}

/** @internal Returns someone else's ID if all the claims that have named a user now have another value, or else "". */
export function otherUserOf(token: string, user: string, names: readonly string[]): string {
  const claims = claimsOf(token);
  const values = names.map((name) => claims[name]);
  return values.every((value) => typeof value === "string" && value !== user) ? String(values[0] ?? "") : "";
}

/** @internal Holds the current token, and fetches the next one before it expires. */
export class Token {
  /** The token in use. If it is null, call {@link Token#fetch}. */
  current: string | null = null;
  #source: TokenSource;
  #timer?: ReturnType<typeof setTimeout>;
  #drops = 0;
  #dueAt = Infinity; // when the current token should be replaced

  constructor(source: TokenSource) {
    this.#source = source;
  }
  get refreshable(): boolean {
    return typeof this.#source === "function";
  }
  fetch(): Promise<string> {
    const source = this.#source;
    if (typeof source !== "function") return Promise.resolve(source);
    let timer: ReturnType<typeof setTimeout>;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(setback("TIMEOUT", "the token function timed out")), ANSWER_MS);
    });
    const asked = (async () => {
      const token: unknown = await source();
      if (typeof token === "string" && token && token.length <= MAX) return token;
      // The function may have fetched something else, such as a captive portal's page.
      throw setback("BAD_TOKEN", "the token function returned no token");
    })();
    return Promise.race([asked, late]).finally(() => clearTimeout(timer));
  }

  /**
   * Schedules a refresh before the token expires in `left` ms. It passes the new token to `use`, which returns that
   * token's remaining lifetime.
   */
  renewIn(
    left: number | undefined,
    use: (token: string) => Promise<number | undefined>,
    failed: (error: unknown) => void,
  ): void {
    clearTimeout(this.#timer);
    this.#dueAt = Infinity;
    if (left === undefined || !this.refreshable) return;
    const wait = Math.min(2 ** 31 - 1, Math.max(1_000, left - Math.min(60_000, left / 2)));
    const drops = this.#drops;
    this.#dueAt = Date.now() + wait;
    this.#timer = setTimeout(async () => {
      try {
        const token = await this.fetch();
        if (drops !== this.#drops) return;
        this.current = token;
        this.renewIn(await use(token), use, failed);
      } catch (error) {
        failed(error);
        // Retry if there is time. Otherwise the server closes the socket with 4013 when the token expires.
        if (drops === this.#drops && left - wait > 2_000) this.renewIn(left - wait, use, failed);
      }
    }, wait);
  }
  /** Forgets a token whose refresh was missed, which saves a rejected connection. */
  dropIfDue(): void {
    if (Date.now() >= this.#dueAt) this.current = null;
  }
  /** Cancels the scheduled refresh, because the connection is closed. */
  drop(): void {
    this.#drops++;
    clearTimeout(this.#timer);
  }
}
