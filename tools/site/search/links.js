// Collects the links to each section, which describe it in other words.
import { linkTarget, plainText } from "../manual.js";
import { sentences } from "./terms.js";

/**
 * @typedef {object} Link
 * @property {string} text
 * @property {string} sentence the sentence that contains it
 * @property {string[]} questions what the heading above it asks, as in the FAQ
 */

/** Returns the links to each "file#id". @param {import("../manual.js").Page[]} pages */
export function incomingLinks(pages) {
  const links = /** @type {Map<string, Link[]>} */ (new Map());
  for (const { to, ...link } of pages.flatMap(outgoingLinks)) links.set(to, [...(links.get(to) ?? []), link]);
  return links;
}

/** @param {import("../manual.js").Page} page */
function outgoingLinks({ file, tokens }) {
  let questions = /** @type {string[]} */ ([]);
  return tokens.flatMap((block, at) => {
    if (block.type === "heading_open") questions = plainText(tokens[at + 1]).match(/[^?]+\?/g) ?? [];
    return (block.children ?? []).flatMap((token, i, inline) => {
      const href = String(token.attrGet("href") ?? "");
      if (!href || href.includes(":")) return [];
      const to = `${linkTarget(file, href) || file}#${href.split("#")[1] ?? ""}`;
      const text = inline[i + 1].content;
      const sentence = sentences(plainText(block)).find((candidate) => candidate.includes(text)) ?? "";
      return [{ to, text, sentence, questions }];
    });
  });
}
