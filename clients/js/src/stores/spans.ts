import { leadingUrl, UNSPACED } from "./urls.js";

/** A part of a paragraph. */
export type Span =
  | { type: "text" | "codespan"; text: string }
  | { type: "strong" | "em" | "del"; tokens: Span[] }
  | { type: "link"; href: string; text: string; tokens: Span[] };

const STYLES: Record<string, ("strong" | "em" | "del")[] | undefined> = {
  "*": ["em"],
  _: ["em"],
  "**": ["strong"],
  "***": ["em", "strong"],
  "~~": ["del"],
};

const WIDE_PUNCTUATION = "、。，．：；！？（）「」『』【】《》";
const OPENING = String.raw`\s(["'“‘„«»¿¡—–*_~${WIDE_PUNCTUATION}`;
const CLOSING = String.raw`\s)\]"'“”’«».,:;!?…—–*_~،؛؟।${WIDE_PUNCTUATION}\p{Extended_Pictographic}`;
const BEFORE_MARK = new RegExp(`^$|[${OPENING}]$`, "u");
const AFTER_MARK = new RegExp(`^$|^[${CLOSING}]|^-[^-]`, "u");
const UNSPACED_LETTER = new RegExp(`[${UNSPACED}]`, "u");
const STARTS_PHRASE = /^[\p{L}\p{N}\p{Sc}\p{Extended_Pictographic}"'“‘„«¿¡「『【《([<@#`*_~]/u;
const HAS_WORD = /[\p{L}\p{N}\p{Extended_Pictographic}]/u;
const FACTOR_OR_IDENTIFIER = /^\*[\d.,]+\*$|^_[^\s_]+_\S+$/;

const SYNTAX = new RegExp(
  [
    String.raw`(?<=^|[${OPENING}${UNSPACED}/=])\x60(?<code>[^\s\x60](?:[^\x60\n]*[^\s\x60])?)\x60(?!\x60)`,
    String.raw`(?<!\x60)(?<ticks>\x60{2,3})(?!\x60) ?(?<longCode>.{1,500}?) ?(?<!\x60)\k<ticks>(?!\x60)`,
    String.raw`(?:(?<!\S)!)?\[(?<label>[^[\]\n]+)\]` +
      String.raw`\((?<target>(?:https?://|mailto:)(?:[^\s()]|\([^\s()]*\)){1,2000})\)`,
    String.raw`<(?<bracketed>https?://[^\s<>]+)>`,
    String.raw`(?<![A-Za-z0-9@./])(?<url>[Hh]ttps?://|[Ww]ww\.)`,
    String.raw`(?<![\w.+@:/-])(?<email>[A-Za-z0-9][\w.+-]*@[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)*\.[A-Za-z]{2,})` +
      String.raw`(?![\w@-]|:\S)`,
    // A backslash is an escape only around a phrase that would be formatted, and after the number of a list item.
    String.raw`(?<!\S)\\(?<escaped>[*_\x60])(?<phrase>[\p{L}\p{N}][^\\\n]*)\\\k<escaped>(?![\p{L}\p{N}\\])`,
    String.raw`^(?<number>\d+)\\\.(?= )`,
    String.raw`(?<mark>\*+|_+|~+|\n)`,
  ].join("|"),
  "gmu",
);

const plain = (text: string): Span => ({ type: "text", text });
const link = (href: string, text: string): Span => ({ type: "link", href, text, tokens: [plain(text)] });

/** Returns the span for a match that is neither a mark nor a bare URL. */
function spanOf(groups: Record<string, string | undefined>): Span {
  const { code, longCode, label, target = "", bracketed, email, escaped, phrase, number } = groups;
  if (label) return { type: "link", href: target, text: label, tokens: parseSpans(label, true) };
  if (bracketed) return link(bracketed, bracketed);
  if (email) return link(`mailto:${email}`, email);
  if (escaped) return plain(escaped + phrase + escaped);
  if (number) return plain(`${number}.`);
  return { type: "codespan", text: code ?? longCode ?? "" };
}

/** Only bold text can touch a word of a script without spaces. There, `*` multiplies and `~~` softens a sentence. */
const touchesWord = (mark: string, neighbor: string) => mark.startsWith("**") && UNSPACED_LETTER.test(neighbor);

function canOpen(mark: string, before: string, after: string): boolean {
  return (BEFORE_MARK.test(before) || touchesWord(mark, before.slice(-1))) && STARTS_PHRASE.test(after);
}

function canClose(mark: string, before: string, after: string): boolean {
  return !/[\s\\/(]$/.test(before) && (AFTER_MARK.test(after) || touchesWord(mark, after.charAt(0)));
}

/** Joins neighboring texts, so that a mention whose name has a mark stays in one piece. */
function joinTexts(spans: Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans) {
    const last = joined.at(-1);
    if (span.type === "text" && last?.type === "text") last.text += span.text;
    else if (span.type !== "text" || span.text) joined.push(span);
  }
  return joined;
}

/** Splits a paragraph that a person typed. A pair of marks formats whole words, and any other mark is text. */
export function parseSpans(text: string, inLink = false): Span[] {
  const spans: Span[] = [];
  const open = new Map<string, { span: number; at: number }>(); // the marks that await their partner
  const syntax = new RegExp(SYNTAX);

  const addMark = (mark: string, at: number) => {
    const end = at + mark.length;
    const before = text.slice(Math.max(0, at - 2), at);
    const after = text.slice(end, end + 2);
    const first = open.get(mark);
    if (!first || !canClose(mark, before, after)) {
      if (STYLES[mark] && canOpen(mark, before, after)) open.set(mark, { span: spans.length, at });
      return void spans.push(plain(mark));
    }
    for (const [other, { span }] of open) if (span >= first.span) open.delete(other);
    const phrase = text.slice(first.at, end);
    if (!HAS_WORD.test(phrase) || FACTOR_OR_IDENTIFIER.test(phrase)) return void spans.push(plain(mark));
    let tokens = joinTexts(spans.splice(first.span).slice(1));
    for (const type of STYLES[mark] ?? []) tokens = [{ type, tokens }];
    spans.push(...tokens);
  };
  const addUrl = (at: number, scheme: string) => {
    const found = leadingUrl(text.slice(at));
    const url = open.has("_") ? found?.replace(/_$/, "") : found;
    spans.push(url ? link(/^w/i.test(url) ? `http://${url}` : url, url) : plain(scheme));
    syntax.lastIndex = at + (url ?? scheme).length;
  };

  let done = 0;
  for (let match = syntax.exec(text); match; match = syntax.exec(text)) {
    const { groups = {}, index } = match;
    spans.push(plain(text.slice(done, index)));
    if (groups.mark === "\n") for (const mark of "*_") open.delete(mark); // italics end with their line
    if (groups.mark) addMark(groups.mark, index);
    else if (inLink && (groups.url || groups.email || groups.bracketed)) spans.push(plain(match[0]));
    else if (groups.url) addUrl(index, groups.url);
    else spans.push(spanOf(groups));
    done = syntax.lastIndex;
  }
  return joinTexts([...spans, plain(text.slice(done))]);
}
