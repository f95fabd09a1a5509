// In the element's script, this module takes the place of ui/lexer.ts. Most messages don't need that lexer.
import type { Token } from "marked";
import { useEffect, useState } from "react";
import { leadingUrl } from "../stores/urls.js";
import type { Lex } from "../ui/lexer.js";
import { linkTo } from "../ui/linktoken.js";

const SYNTAX = /[*_~`\\|<]|\]\(|\w@\w|www\.|\n\s|^(?:[\s#>+=-]|\d+[.)])/im;

let lexer: { lex: Lex } | undefined;

/** Finds only the URLs in a text. */
const lexUrls: Lex = (text) => {
  const tokens = text.split(/(?<![\w=/])(?=https?:\/\/)/i).flatMap((part): Token[] => {
    const url = leadingUrl(part) ?? "";
    const rest = { type: "text", raw: part.slice(url.length) };
    return url ? [linkTo(url), rest] : [rest];
  });
  return [{ type: "paragraph", raw: text, tokens }];
};

/** Returns a lexer for a text. Until that of Markdown has loaded, or if it cannot, the text has only links. */
export function useLexer(text: string): Lex {
  const [loaded, setLoaded] = useState(lexer);
  const needed = SYNTAX.test(text);
  useEffect(() => {
    if (!needed || loaded) return;
    import("../ui/lexer.js").then((module) => setLoaded((lexer = module)), console.warn);
  }, [needed, loaded]);
  return loaded?.lex ?? lexUrls;
}
