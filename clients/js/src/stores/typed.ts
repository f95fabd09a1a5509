import { parseSpans, type Span } from "./spans.js";

/** A part of a text that a person typed. An item of a numbered list has its number as text. */
export type TypedToken =
  | Span
  | { type: "code"; text: string }
  | { type: "paragraph" | "heading" | "blockquote" | "list_item"; tokens: TypedToken[] }
  | { type: "bullets" | "numbers"; tokens: TypedToken[] }
  | { type: "table"; header: Cell[]; rows: Cell[][] };
type Cell = { tokens: Span[] };

/** A block, and the number of its lines. */
type Block = [token: TypedToken, lines: number];
/** Reads the block that starts at a line, if there is one of its kind. */
type BlockReader = (lines: string[], start: number, depth: number) => Block | undefined;

const MAX_DEPTH = 5;
const FENCE = /^ *(`{3,})(?!`)([^`]*)$/;
const LANGUAGE = /^[\w+#.-]*\s*$/;
const QUOTE = /^> (?![\s\p{N}\p{Sc}=<.+-])/u; // not a comparison, such as "> 5"
const BULLET = /^[-*] (?=\S)/;
const NUMBER = /^\d{1,9}\. (?=\S)/;
const INDENT = /^(?: {2,4}|\t)(?=\s*\S)/;
const TABLE_RULE = /^ *:?-+:? *$/;
const OTHER_MARKDOWN = /\*\*\p{L}|\]\(http|^##+ /u;

/** Returns the lines from `start` on that pass a test. */
function takeLines(lines: string[], start: number, test: (line: string) => boolean): string[] {
  let end = start;
  while (end < lines.length && test(lines[end] as string)) end++;
  return lines.slice(start, end);
}

const readCode: BlockReader = (lines, start) => {
  const [, fence, rest = ""] = FENCE.exec(lines[start] as string) ?? [];
  if (!fence) return undefined;
  const inside = takeLines(lines, start + 1, (line) => !line.trimEnd().endsWith(fence));
  const last = lines[start + 1 + inside.length]?.trimEnd().slice(0, -fence.length);
  if (last === undefined) return undefined;
  // In chats, people also start and end their code on the lines of the fences.
  const hasLanguage = !rest.trim() || (LANGUAGE.test(rest) && inside.length > 0 && !last.trim());
  const code = [...(hasLanguage ? [] : [rest]), ...inside, ...(last.trim() ? [last] : [])];
  return [{ type: "code", text: code.join("\n") }, inside.length + 2];
};

const readHeading: BlockReader = (lines, start) => {
  const [, level, title] = /^(#{1,6}) (\S.*)$/.exec(lines[start] as string) ?? [];
  // A single # also means "number" and starts a comment.
  if (!title || (level === "#" && !lines.slice(start, start + 50).some((line) => OTHER_MARKDOWN.test(line)))) return;
  return [{ type: "heading", tokens: parseSpans(title) }, 1];
};

const readQuote: BlockReader = (lines, start, depth) => {
  if (!QUOTE.test(lines[start] as string)) return undefined;
  const quoted = takeLines(lines, start, (line) => /^>( |$)/.test(line)).map((line) => line.slice(2));
  return [{ type: "blockquote", tokens: parseBlocks(quoted, depth + 1) }, quoted.length];
};

const readList: BlockReader = (lines, start, depth) => {
  const bullet = BULLET.exec(lines[start] as string)?.[0];
  const startsItem = (line = "") => (bullet ? line.startsWith(bullet) : NUMBER.test(line));
  const items: TypedToken[] = [];
  let end = start;
  while (startsItem(lines[end])) {
    const first = parseSpans((lines[end] as string).slice(bullet?.length));
    const inside = takeLines(lines, end + 1, (line) => INDENT.test(line)).map((line) => line.replace(INDENT, ""));
    items.push({ type: "list_item", tokens: [...first, ...parseBlocks(inside, depth + 1)] });
    end += 1 + inside.length;
  }
  // One line is rather a date, a negative number or a correction.
  if (end - start < (depth ? 1 : 2)) return undefined;
  return [{ type: bullet ? "bullets" : "numbers", tokens: items }, end - start];
};

const readTable: BlockReader = (lines, start) => {
  const cellsOf = (line = "") =>
    line.includes("|")
      ? line
          .trim()
          .replace(/^\||\|$/g, "")
          .split("|")
      : [];
  const rule = cellsOf(lines[start + 1]);
  if (rule.length < 2 || !rule.every((cell) => TABLE_RULE.test(cell))) return undefined;
  const table = takeLines(lines, start, (line) => cellsOf(line).length === rule.length);
  const [header, , ...rows] = table.map((line) => cellsOf(line).map((cell) => ({ tokens: parseSpans(cell.trim()) })));
  return header && [{ type: "table", header, rows }, table.length];
};

const READERS = [readCode, readHeading, readQuote, readList, readTable];

function readBlock(lines: string[], start: number, depth: number): Block | undefined {
  if (depth > MAX_DEPTH) return undefined;
  for (const read of READERS) {
    const block = read(lines, start, depth);
    if (block) return block;
  }
  return undefined;
}

function parseBlocks(lines: string[], depth: number): TypedToken[] {
  const tokens: TypedToken[] = [];
  const paragraph: string[] = [];
  const endParagraph = () => {
    if (paragraph.length) tokens.push({ type: "paragraph", tokens: parseSpans(paragraph.splice(0).join("\n")) });
  };
  for (let at = 0; at < lines.length; ) {
    const line = lines[at] as string;
    const [token, length = 1] = readBlock(lines, at, depth) ?? [];
    if (token || !line.trim()) endParagraph();
    else paragraph.push(line);
    if (token) tokens.push(token);
    at += length;
  }
  endParagraph();
  return tokens;
}

/** Finds the formatting in a text that a person typed. It knows only the Markdown that nobody types by accident. */
export const parseTyped = (text: string): TypedToken[] => parseBlocks(text.split(/\r\n?|\n/), 0);

/** Returns the text of some tokens without its formatting. */
export function textOf(tokens: TypedToken[]): string {
  const textOfOne = (token: TypedToken): string => {
    switch (token.type) {
      case "text":
      case "codespan":
        return token.text;
      case "strong":
      case "em":
      case "del":
      case "link":
        return textOf(token.tokens);
      case "code":
        return `\n${token.text}\n`;
      case "bullets":
        return token.tokens.map((item) => `\n- ${textOfOne(item)}`).join("");
      case "table":
        return [token.header, ...token.rows].map((row) => `\n${row.map((c) => textOf(c.tokens)).join(" | ")}`).join("");
      default:
        return `\n${textOf(token.tokens)}\n`;
    }
  };
  return tokens.map(textOfOne).join("");
}
