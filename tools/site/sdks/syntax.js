// Parses the SDKs' source with tree-sitter's grammars. They are WebAssembly, so the site needs no SDK's toolchain.
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Language, Parser } from "web-tree-sitter";

/** @typedef {import("web-tree-sitter").Node} Node */
/**
 * @typedef {object} Declaration
 * @property {string} name
 * @property {string} signature
 * @property {string} doc its comment, as Markdown
 * @property {Declaration[]} [members]
 * @property {boolean} [isField] a member that is listed without a heading
 */

const clients = path.resolve(import.meta.dirname, "../../../clients");

await Parser.init();

/** Returns a function that parses a file, given its path from the directory clients. @param {string} grammar */
export async function loadParser(grammar) {
  const url = import.meta.resolve(`@repomix/tree-sitter-wasms/out/tree-sitter-${grammar}.wasm`);
  const parser = new Parser().setLanguage(await Language.load(fileURLToPath(url)));
  return (/** @type {string} */ file) => {
    const root = parser.parse(readFileSync(path.resolve(clients, file), "utf8"))?.rootNode;
    // A grammar can lag behind its language. Outside a function, that would silently drop declarations.
    const error = root?.hasError ? root.descendantsOfType("ERROR").find((node) => !isInFunction(node)) : undefined;
    if (!root || error) throw new Error(`${file}:${(error?.startPosition.row ?? 0) + 1}: cannot parse a declaration`);
    return root;
  };
}

/** @param {Node} node @returns {boolean} */
const isInFunction = ({ parent }) =>
  !!parent && (/^(function|method)_(body|declaration|definition)$/.test(parent.type) || isInFunction(parent));

/** Lists the files of a directory whose names match. @param {string} dir @param {RegExp} pattern */
export const filesIn = (dir, pattern) =>
  readdirSync(path.resolve(clients, dir))
    .filter((name) => pattern.test(name))
    .sort()
    .map((name) => `${dir}/${name}`);

/** @param {Node | null | undefined} node @param {RegExp} type */
export const childrenOf = (node, type) => node?.namedChildren.filter((child) => type.test(child.type)) ?? [];

/** @param {Node | null | undefined} node */
export const nameOf = (node) => node?.childForFieldName("name")?.text ?? "";

/**
 * Returns a node's text up to one of its parts, without its indentation.
 * @param {Node} node @param {Node | null} [end]
 */
export function textBefore(node, end) {
  const text = node.text.slice(0, end ? end.startIndex - node.startIndex : undefined);
  return text.replace(new RegExp(`\n[ \t]{0,${node.startPosition.column}}`, "g"), "\n").replace(/[\s:;]+$/, "");
}

/** Returns the comment directly above a node, without its markers. @param {Node} node @param {string} marker */
export function commentAbove(node, marker) {
  const comments = [];
  let row = node.startPosition.row;
  for (let above = node.previousNamedSibling; above; above = above.previousNamedSibling) {
    if (!/comment|annotation/.test(above.type) || above.endPosition.row < row - 1) break;
    if (above.previousNamedSibling?.endPosition.row === above.startPosition.row) break; // it ends a line of code
    if (above.text.startsWith(marker)) comments.unshift(above.text);
    row = above.startPosition.row;
  }
  const markers = /\s*\*\/$|^[ \t]*(\/\/+|\/\*\*|\*) ?/gm;
  return comments.join("\n").replace(markers, "").trim();
}

/** Turns the [Name] links of Go's and Dart's comments into code. @param {string} doc */
export const bracketsAsCode = (doc) => doc.replace(/(?<![\w`])\[([A-Za-z*][\w.]*)\]/g, "`$1`");
