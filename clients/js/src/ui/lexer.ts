import { Lexer, type Token, Tokenizer } from "marked";
import { leadingUrl, UNSPACED } from "../stores/urls.js";
import { linkTo } from "./linktoken.js";

// Before a comma or a closing bracket, the marks hide a part of a name, as in 张**，李**.
const BOLD = /^\*\*(?![\s\p{Term}\p{Pe}\p{Pf}])((?:[^*`\\]|`[^*`]*`)+)(?<!\s)\*\*(?!\*)/u;
const CJK = new RegExp(`[${UNSPACED}、-〟！-･]`, "u");

/** Leaves HTML and link definitions as text, and ends a URL where CJK text continues. */
class ChatTokenizer extends Tokenizer {
  override html = () => undefined;
  override tag = () => undefined;
  override def = () => undefined;
  override url = (text: string) => {
    const url = leadingUrl(text);
    return url ? linkTo(url) : super.url(text);
  };
  /** CommonMark wants a space around bold text that starts or ends with punctuation, and CJK text has none. */
  override emStrong = (source: string, masked: string, before = "") => {
    const [raw = "", text] = BOLD.exec(source) ?? [];
    const touchesCjk = text && CJK.test(before + text[0] + text.at(-1) + source.charAt(raw.length));
    if (!touchesCjk) return super.emStrong(source, masked, before);
    return { type: "strong" as const, raw, text, tokens: this.lexer.inlineTokens(text) };
  };
}

export type Lex = (text: string) => Token[];

export const lex: Lex = (text) => new Lexer({ gfm: true, breaks: true, tokenizer: new ChatTokenizer() }).lex(text);

/** Returns the lexer for a text. The element has its own version, which loads it when it is first needed. */
export const useLexer = (_text: string): Lex => lex;
