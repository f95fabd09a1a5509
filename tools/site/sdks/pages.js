// Generates the SDKs' reference as Markdown, from their declarations and comments. The pages exist only on the site.
import { readCSharp } from "./csharp.js";
import { readDart } from "./dart.js";
import { readGo } from "./go.js";
import { readPythonModule, readPythonPackage } from "./python.js";
import { readTypeScript } from "./typescript.js";

/** @import { Declaration } from "./syntax.js" */

/** The page of the manual to which the site appends the list of the generated ones. */
export const sdkOverview = "docs/reference/sdks.md";

/** Each SDK's reader, and for each of its pages the name, the title and the source. */
const sdks = [
  {
    language: "ts",
    read: readTypeScript,
    modules: [
      ["js", "JavaScript", "js/dist/muster.d.cts"],
      ...["react", "ui", "stores", "ai", "server", "testing"].map((entry) => [
        `js-${entry}`,
        `JavaScript (muster-client/${entry})`,
        `js/dist/muster.${entry}.d.cts`,
      ]),
    ],
  },
  {
    language: "dart",
    read: readDart,
    modules: [
      ["dart", "Dart", "dart/lib/muster.dart"],
      ...["push", "io", "web"].map((name) => [`dart-${name}`, `Dart (${name}.dart)`, `dart/lib/${name}.dart`]),
    ],
  },
  { language: "csharp", read: readCSharp, modules: [["csharp", "C#", "csharp/Runtime"]] },
  {
    language: "go",
    read: readGo,
    modules: [
      ["go", "Go", "go"],
      ["go-backend", "Go (backend)", "go/backend"],
    ],
  },
  { language: "python", read: readPythonPackage, modules: [["python", "Python", "python/muster"]] },
  {
    language: "python",
    read: readPythonModule,
    modules: [["python-testing", "Python (muster.testing)", "python/muster/testing.py"]],
  },
];

/** Returns the text of the overview and of the generated pages, by file. @param {string} overview its text so far */
export function sdkPages(overview) {
  const pages = /** @type {Map<string, string>} */ (new Map());
  const links = [];
  for (const { language, read, modules } of sdks) {
    for (const [name, title, source] of modules) {
      const sections = read(source)
        .sort(byImportance)
        .flatMap((declaration) => render(declaration, language));
      const introduction = `This part of the [SDK reference](../sdks.md) is generated from \`clients/${source}\`.`;
      pages.set(
        `docs/reference/sdks/${name}.md`,
        [`# SDK reference: ${title}`, introduction, ...sections].join("\n\n"),
      );
      links.push(`- [${title}](sdks/${name}.md)\n`);
    }
  }
  return pages.set(sdkOverview, `${overview}\n${links.join("")}`);
}

const methodsOf = (/** @type {Declaration} */ { members = [] }) => members.filter((member) => !member.isField);

/** Puts the classes with the most methods first, and the rest by name. @param {Declaration} a @param {Declaration} b */
const byImportance = (a, b) => methodsOf(b).length - methodsOf(a).length || a.name.localeCompare(b.name, "en");

/** @param {Declaration} declaration @param {string} language @param {string} [parent] @returns {string[]} */
function render(declaration, language, parent) {
  const { name, signature, doc, members = [] } = declaration;
  const fields = members.filter((member) => member.isField).map(renderField);
  return [
    parent ? `### \`${parent}.${name}\`` : `## \`${name}\``,
    signature && `\`\`\`${language}\n${signature}\n\`\`\``,
    escapeTags(doc),
    fields.join("\n"),
    ...methodsOf(declaration).flatMap((method) => render(method, language, name)),
  ].filter(Boolean);
}

/** @param {Declaration} field */
function renderField({ signature, doc }) {
  const code = `\`\` ${signature} \`\``; // two backticks, because it can contain one
  return `- ${code}${doc && `<br> ${escapeTags(doc)}`}`.replace(/\s+/g, " ");
}

/** Keeps a comment's <audio> or List<T> from becoming HTML. Code needs no escapes. @param {string} doc */
const escapeTags = (doc) =>
  doc.trim().replace(/```[\s\S]*?```|`[^`]*`|^(\t| {4}).*|</gm, (found) => (found === "<" ? "&lt;" : found));
