// Reads the public types of the C# client.
import { childrenOf, commentAbove, filesIn, loadParser, nameOf, textBefore } from "./syntax.js";

/** @import { Declaration, Node } from "./syntax.js" */

const parse = await loadParser("c_sharp");

/** @param {string} dir @returns {Declaration[]} */
export function readCSharp(dir) {
  const namespaces = filesIn(dir, /(?<!\.g)\.cs$/).flatMap((file) => childrenOf(parse(file), /^namespace/));
  const types = /** @type {Map<string, Declaration>} */ (new Map());
  for (const part of namespaces.flatMap(membersOf)) {
    const earlier = types.get(part.name); // of a partial class
    const members = [...(part.members ?? []), ...(earlier?.members ?? [])];
    types.set(part.name, { ...(earlier?.doc ? earlier : part), members });
  }
  return [...types.values()];
}

/** @param {Node} parent @returns {Declaration[]} */
function membersOf(parent) {
  return childrenOf(parent.childForFieldName("body"), /declaration$/)
    .filter((node) => /^(enum|interface)_/.test(parent.type) || childrenOf(node, /modifier/)[0]?.text === "public")
    .map((node) => ({
      name: nameOf(node) || nameOf(node.descendantsOfType("variable_declarator")[0]),
      signature: signatureOf(node),
      doc: docOf(node),
      members: membersOf(node),
      isField: !/^(method|constructor|class)_/.test(node.type),
    }));
}

/** @param {Node} node */
function signatureOf(node) {
  const [body] = childrenOf(node, /^block$|^arrow_|^accessor_list|^constructor_initializer|declaration_list$/);
  if (!/^(property|indexer)_/.test(node.type)) return textBefore(node, body);
  const canSet = childrenOf(body, /^accessor/).some((accessor) => accessor.text.startsWith("set"));
  return `${textBefore(node, body)} { get; ${canSet ? "set; " : ""}}`;
}

/** @param {Node} node */
const docOf = (node) =>
  commentAbove(node, "///")
    .replace(/<(?:see|paramref) \w+="([^"]+)" ?\/>/g, "`$1`")
    .replace(/<\/?c>/g, "`")
    .replace(/<\/?code>/g, "\n```\n")
    .replace(/<(?:param|exception) \w+="([^"]+)">/g, "\n\n`$1`: ")
    .replace(/<returns>/g, "\n\nReturns: ")
    .replace(/<\/?\w+ ?\/?>/g, "\n");
