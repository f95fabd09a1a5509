import type { Tokens } from "marked";

/** Returns the token for a bare URL. That of the library would lack a final underscore. */
export function linkTo(url: string): Tokens.Link {
  const href = /^www/i.test(url) ? `http://${url}` : url;
  return { type: "link", raw: url, href, text: url, tokens: [{ type: "text", raw: url }] };
}
