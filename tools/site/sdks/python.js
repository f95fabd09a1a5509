// Reads the public names of a Python package.
import { childrenOf, filesIn, loadParser, nameOf, textBefore } from "./syntax.js";

/** @import { Declaration, Node } from "./syntax.js" */

const parse = await loadParser("python");

/** Returns the names in `__all__`, each with what it inherits. @param {string} dir @returns {Declaration[]} */
export function readPythonPackage(dir) {
  const list = parse(`${dir}/__init__.py`)
    .descendantsOfType("assignment")
    .find((node) => node.text.startsWith("__all__"));
  const exported = list?.descendantsOfType("string_content").map((name) => name.text) ?? [];
  const all = filesIn(dir, /^_[a-z].*\.py$/).flatMap((file) => declarationsIn(parse(file)));
  return all
    .filter(({ name }) => exported.includes(name))
    .map(({ bases, members = [], ...declaration }) => {
      const inherited = bases.flatMap((base) => all.find(({ name }) => name === base)?.members ?? []);
      const kept = inherited.filter(({ name }) => !members.some((member) => member.name === name));
      return { ...declaration, members: [...kept, ...members] };
    });
}

/** @param {string} file */
export const readPythonModule = (file) => declarationsIn(parse(file)).filter((d) => isPublic(d) && !d.isField);

const isPublic = (/** @type {Declaration} */ { name }) => !name.startsWith("_") || name === "__init__";

/** @param {Node | null} block @returns {(Declaration & {bases: string[]})[]} */
function declarationsIn(block) {
  return childrenOf(block, /definition$|^expression_statement$/).flatMap((statement) => {
    const node = statement.childForFieldName("definition") ?? statement; // without decorators
    const body = node.childForFieldName("body");
    const name = nameOf(node) || childrenOf(node, /^assignment$/)[0]?.firstNamedChild?.text;
    if (!name) return [];
    return {
      name,
      signature: textBefore(statement, body),
      doc: docstring(body ? body.firstNamedChild : node.nextNamedSibling),
      members: node.type === "class_definition" ? declarationsIn(body).filter(isPublic) : [],
      isField: !body,
      bases: node.childForFieldName("superclasses")?.namedChildren.map((base) => base.text.split("[")[0]) ?? [],
    };
  });
}

/** @param {Node | null} statement */
function docstring(statement) {
  if (!statement?.text.startsWith('"""')) return "";
  const text = textBefore(statement).slice(3, -3);
  return text.replace(/^:param (\w+):/gm, "- `$1`:");
}
