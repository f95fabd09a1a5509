// A mask stands in for a mark while Markdown is parsed. Unlike an escape, it also works in code and in a mention.

const MARKS = "\\`*_~#>+-=.)]@";
const FIRST_MASK = 0xfdd0; // Unicode reserves 32 noncharacters from here for a program's internal use

/** The mask after the last, which stands for no mark. It keeps the spaces after it from being an indent. */
export const EMPTY_MASK = "\ufdde";

/** Hides all marks in a text from the parser. */
export const mask = (text: string): string =>
  text.replace(/[\\`*_~#>+\-=.)\]@]/g, (mark) => String.fromCharCode(FIRST_MASK + MARKS.indexOf(mark)));

export const unmask = (text: string): string =>
  text.replace(/[\ufdd0-\ufdde]/g, (masked) => MARKS.charAt(masked.charCodeAt(0) - FIRST_MASK));
