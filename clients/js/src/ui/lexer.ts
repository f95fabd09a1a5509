import { Lexer, type Token, Tokenizer } from "marked";
import { leadingUrl } from "../stores/urls.js";
import { linkTo } from "./linktoken.js";

/** Leaves HTML and link definitions as text, and ends a URL where CJK text continues. */
class ChatTokenizer extends Tokenizer {
  override html = () => undefined;
  override tag = () => undefined;
  override def = () => undefined;
  override url = (text: string) => {
    const url = leadingUrl(text);
    return url ? linkTo(url) : super.url(text);
  };
}

export type Lex = (text: string) => Token[];

export const lex: Lex = (text) => new Lexer({ gfm: true, breaks: true, tokenizer: new ChatTokenizer() }).lex(text);

/** Returns the lexer for a text. The element has its own version, which loads it when it is first needed. */
export const useLexer = (_text: string): Lex => lex;
