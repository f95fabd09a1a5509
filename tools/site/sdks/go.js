// Reads the exported declarations of a Go package.
import { bracketsAsCode, childrenOf, commentAbove, filesIn, loadParser, nameOf, textBefore } from "./syntax.js";

/** @import { Declaration, Node } from "./syntax.js" */

const parse = await loadParser("go");

/** @param {string} dir @returns {Declaration[]} */
export function readGo(dir) {
  const files = filesIn(dir, /(?<!_test)\.go$/).map(parse);
  const all = (/** @type {RegExp} */ type) => files.flatMap((file) => childrenOf(file, type));
  const methods = all(/^method_/).map((node) => ({ receiver: typeNameIn(node), ...readFunction(node) }));
  const specs = all(/^type_/).flatMap((node) => childrenOf(node, /^type_/));
  /** Includes the members that an embedded, unexported type promotes. @param {Node} spec @returns {Declaration[]} */
  const membersOf = (spec) => {
    const embedded = fieldsOf(spec).flatMap((field) => (nameOf(field) ? [] : typeNameIn(field)));
    const hidden = specs.filter((other) => embedded.includes(nameOf(other)) && /^[a-z]/.test(nameOf(other)));
    const own = [...fieldsOf(spec).map(readField), ...methods.filter(({ receiver }) => receiver === nameOf(spec))];
    const promoted = hidden.flatMap(membersOf).filter(({ name }) => !own.some((member) => member.name === name));
    return [...own, ...promoted].filter(isExported);
  };
  const types = specs.map((spec) => ({
    name: nameOf(spec),
    signature: `type ${textBefore(spec, fieldListOf(spec))}`,
    doc: docOf(spec) || docOf(spec.parent ?? spec),
    members: membersOf(spec),
  }));
  return [...types, ...all(/^function_/).map(readFunction), ...all(/^(const|var)_/).map(readValues)].filter(isExported);
}

const isExported = (/** @type {Declaration} */ { name }) => /^[A-Z]/.test(name);
const docOf = (/** @type {Node} */ node) => bracketsAsCode(commentAbove(node, "//"));
const typeNameIn = (/** @type {Node} */ node) => node.firstNamedChild?.descendantsOfType("type_identifier")[0]?.text;
const fieldListOf = (/** @type {Node} */ spec) => childrenOf(spec.childForFieldName("type"), /^field_/)[0];
const fieldsOf = (/** @type {Node} */ spec) => childrenOf(fieldListOf(spec), /^field_/);

/** @param {Node} node @returns {Declaration} */
function readFunction(node) {
  return { name: nameOf(node), signature: textBefore(node, node.childForFieldName("body")), doc: docOf(node) };
}

/** Reads a field or a constant, whose comment can also follow it. @param {Node} node @returns {Declaration} */
function readField(node) {
  const next = node.nextNamedSibling;
  const beside = next?.type === "comment" && next.startPosition.row === node.endPosition.row ? next.text.slice(2) : "";
  return {
    name: nameOf(node) || (typeNameIn(node) ?? ""),
    signature: textBefore(node, node.childForFieldName("tag")),
    doc: `${docOf(node)}${bracketsAsCode(beside)}`,
    isField: true,
  };
}

/** Reads a group of constants or variables, and names it after the first. @param {Node} node @returns {Declaration} */
function readValues(node) {
  const members = node.descendantsOfType(["const_spec", "var_spec"]).map(readField).filter(isExported);
  const name = members.length > 1 ? `${members[0].name}, …` : (members[0]?.name ?? "");
  return { name, signature: "", doc: docOf(node), members };
}
