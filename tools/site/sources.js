// The manual links to images, source files and directories. Until the project has a public repository to link to, each
// source file and directory gets a page. Linked files, deployment files and examples are also copied to their paths in
// the repository, so that the examples and overlays work in the site's directory.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { linkedFiles, linkTarget, parsePage, project, read, root } from "./manual.js";
import { isImage } from "./markdown.js";

/** Larger files are not highlighted, and a directory's page only names them. */
const largeFile = 40_000;
/** A directory's page shows this many files, and names the rest. */
const maxShown = 30;

/** @param {import("./manual.js").Manual} manual */
export function sourceFiles(manual) {
  const linked = [...new Set([...manual.pages.values()].flatMap(linkedFiles))].filter(
    (file) => !file.endsWith(".md") && !file.startsWith("..") && existsSync(path.join(root, file)),
  );
  const raw = new Set([...linked.filter(isCopied), ...filesBelow("deploy"), ...filesBelow("docs/examples")]);
  const scripts = new Set([...raw].filter((file) => file.endsWith(".mjs")));
  for (const script of scripts) for (const file of importsOf(script)) scripts.add(file);
  /** @type {[string, Buffer][]} */
  const copies = [...new Set([...raw, ...scripts])].map((file) => [file, readFileSync(path.join(root, file))]);
  const { type, dependencies } = JSON.parse(read("package.json")); // for the SDK's files, which examples import
  copies.push(["package.json", Buffer.from(`${JSON.stringify({ type, dependencies }, null, 2)}\n`)]);
  const shown = project.repository ? [] : linked.filter((file) => !isImage(file));
  return { copies, pages: shown.map((file) => parsePage(file, `# \`${file}\`\n\n${describe(file)}`)) };
}

/** @param {string} file */
const isFile = (file) => statSync(path.join(root, file)).isFile();

/** An HTML file would be taken for a page of the site. @param {string} file */
const isCopied = (file) => isFile(file) && !file.endsWith(".html");

/** Returns the files that a script imports by a relative path. @param {string} file */
const importsOf = (file) =>
  [...read(file).matchAll(/^import .* from "(\.[^"]+)";$/gm)].map(([, to]) => linkTarget(file, to));

/** @param {string} file */
function describe(file) {
  const download = isCopied(file) ? ` <a href="${path.basename(file)}" download>Download it</a>.` : "";
  if (isFile(file)) return `A file of Muster's source code.${download}\n\n${codeBlock(file)}`;
  const parts = filesBelow(file).map((name, i) => {
    const text = read(name);
    const shown = i < maxShown && text.length <= largeFile && !text.includes("\0");
    return `## \`${name.slice(file.length + 1)}\`\n\n${shown ? codeBlock(name) : "See the source code for this file."}`;
  });
  return ["A directory of Muster's source code.", ...parts].join("\n\n");
}

/** Lists a directory's files before those of its subdirectories. @param {string} dir @returns {string[]} */
function filesBelow(dir) {
  const entries = readdirSync(path.join(root, dir), { withFileTypes: true })
    .filter((entry) => !/^(\.|node_modules$|build$|pubspec\.lock$)/.test(entry.name))
    .sort((a, b) => Number(a.isDirectory()) - Number(b.isDirectory()) || (a.name < b.name ? -1 : 1));
  return entries.flatMap((entry) =>
    entry.isDirectory() ? filesBelow(`${dir}/${entry.name}`) : `${dir}/${entry.name}`,
  );
}

/** @param {string} file */
function codeBlock(file) {
  const text = read(file);
  const fence = "`".repeat(10); // longer than any in the file
  const language = text.length <= largeFile ? path.basename(file).replace(/.*\./, "") : "";
  return `${fence}${language}\n${text.trimEnd()}\n${fence}`;
}
