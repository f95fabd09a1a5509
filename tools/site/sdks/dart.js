// Reads what a Dart library exports.
import path from "node:path";
import { bracketsAsCode, childrenOf, commentAbove, loadParser, nameOf, textBefore } from "./syntax.js";

/** @import { Declaration, Node } from "./syntax.js" */

const parse = await loadParser("dart");

/** @param {string} file @returns {Declaration[]} */
export function readDart(file) {
  if (file.endsWith(".g.dart")) return []; // the protocol has its own reference
  const root = parse(file);
  const included = root.descendantsOfType(["library_export", "part_directive"]).flatMap((directive) => {
    const uri = directive.descendantsOfType("uri")[0].text.slice(1, -1);
    const [keyword, ...names] = childrenOf(directive, /combinator/)[0]?.text.split(/\W+/) ?? ["hide"];
    const all = readDart(path.posix.join(path.posix.dirname(file), uri));
    return all.filter(({ name }) => names.includes(name) === (keyword === "show"));
  });
  return [...membersOf(root), ...included];
}

/** @param {Node | undefined} parent @returns {Declaration[]} */
function membersOf(parent) {
  return childrenOf(parent, /(definition|declaration|signature|type_alias|enum_constant)$/).flatMap((node) => {
    const name = declaredName(node);
    if (/(^|\.)_/.test(name)) return [];
    const [body] = childrenOf(node, /_body$|^initializers$|^redirection$/);
    const isField = childrenOf(node, /(function|constructor)_signature$/).length === 0;
    const signature = textBefore(node, body)
      .replace(/^late final (\w+) = (\w+)[\s\S]*/, "final $2 $1") // the constructor shows the type
      .replace(/^late (.*?) =[\s\S]*/, "$1");
    return [{ name, signature, doc: bracketsAsCode(commentAbove(node, "///")), members: membersOf(body), isField }];
  });
}

/** @param {Node} node @returns {string} */
function declaredName(node) {
  if (node.type === "type_alias") return node.firstNamedChild?.text ?? "";
  const [inner] = childrenOf(node, /_signature$|^initialized_identifier|^static_final_declaration/);
  if (inner) return declaredName(inner);
  const names = childrenOf(node, /^identifier$|^qualified$/).map((part) => part.text);
  return node.type.includes("constructor") ? (names[1] ?? "new") : nameOf(node) || (names[0] ?? "");
}
