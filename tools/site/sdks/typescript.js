// Reads the type declarations that the npm package ships.
import { childrenOf, commentAbove, loadParser, nameOf, textBefore } from "./syntax.js";

/** @import { Declaration, Node } from "./syntax.js" */

const parse = await loadParser("typescript");

/** Parts of the client's implementation that the package exports, but that an app has no use for. */
const internals = new Set(["Outbox", "View", "applied", "backoff", "compare", "decode", "portions", "verdict"]);

/** Returns a file's exports, and the types that they refer to. @param {string} file @returns {Declaration[]} */
export function readTypeScript(file) {
  const statements = childrenOf(parse(file), /^export|declaration$/);
  const nodes = statements.map(unwrap);
  const wire = nodes.find((node) => nameOf(node).startsWith("wire_"));
  const protocol = new Set(wire?.descendantsOfType("export_specifier").map(nameOf));
  /** Restores the names that the bundler has numbered because they clash. @param {Declaration} declaration */
  const withNames = ({ signature, ...rest }) => ({
    ...rest,
    signature: signature.replace(/(\w+)\$\d/g, (numbered, name) => (protocol.has(numbered) ? `wire.${name}` : name)),
  });
  return statements.flatMap((statement, i) => {
    const node = nodes[i];
    const name = nameOf(node.type === "lexical_declaration" ? node.firstNamedChild : node);
    const isType = /^(interface|type_alias|class|abstract_class)_/.test(node.type);
    if (!name || protocol.has(name) || internals.has(name)) return [];
    if (!isType && statement.type !== "export_statement") return [];
    const body = node.childForFieldName("body");
    const members = childrenOf(body, /signature$|definition$/)
      .flatMap(readMember)
      .map(withNames);
    return [withNames({ name, signature: signatureOf(node, body), doc: docOf(statement), members })];
  });
}

/** Skips the keywords export and declare. @param {Node} node @returns {Node} */
const unwrap = (node) =>
  /^(export_statement|ambient)/.test(node.type) && node.firstNamedChild ? unwrap(node.firstNamedChild) : node;

/** @param {Node} node @returns {Declaration[]} */
function readMember(node) {
  if (/^(#|private |protected )/.test(node.text)) return [];
  const isMethod = node.parent?.type === "class_body" && node.type.includes("method");
  const isField = !isMethod || /^[gs]et /.test(node.text);
  return [{ name: nameOf(node), signature: signatureOf(node), doc: docOf(node), isField }];
}

/**
 * Puts short object types on one line, because the bundler spreads each over several.
 * @param {Node} node @param {Node | null} [body]
 */
const signatureOf = (node, body) =>
  textBefore(node, body).replace(/\{\n[^{}/]{0,80}\}/g, (type) => type.replace(/;\s*\}/, " }").replace(/\s+/g, " "));

/** @param {Node} node */
const docOf = (node) =>
  commentAbove(node, "/**").replace(/\{@link\s+([^}]+)\}/g, (_, name) => `\`${name.replace("#", ".")}\``);
