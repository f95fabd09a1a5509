/** The letters of scripts in which the next word, or a particle, follows a URL or a mark without a space. */
export const UNSPACED = String.raw`\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}ー`;

const CHARACTER = String.raw`[!#-;=?-[\]-_a-~]|(?![${UNSPACED}])[\p{L}\p{M}\p{N}]`;
// Such letters belong to a URL only where a part of it begins, as in /wiki/東京. Hiragana there is usually a particle.
const UNSPACED_PART = String.raw`(?<=[/=#_(+:-])(?!\p{sc=Hiragana})[${UNSPACED}]+`;
const URL_AT_START = new RegExp(
  String.raw`^(?:https?://|www\.)(?=[\p{L}\p{N}[])(?:${CHARACTER}|${UNSPACED_PART})+`,
  "iu",
);
const PUNCTUATION = ".,:;!?'*~([";

/** Returns the URL with which a text starts, without the punctuation and the words of the sentence around it. */
export function leadingUrl(text: string): string | undefined {
  const url = URL_AT_START.exec(text)?.[0];
  if (!url) return undefined;
  let depth = 0;
  let end = 0;
  for (let i = 0; i < url.length; i++) {
    const character = url.charAt(i);
    if ("([".includes(character)) depth++;
    if (")]".includes(character) && --depth < 0) break;
    if (!PUNCTUATION.includes(character)) end = i + 1;
  }
  return url.slice(0, end);
}
