// The package's entries and files.
/** @import { Plugin } from "rolldown" */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * @typedef {object} Entry
 * @property {string} name The name of its files in dist, without the extension.
 * @property {string} module Its path in src, without the extension.
 * @property {string} [types] The module that has its declarations, if that is another one.
 * @property {string[]} [esmOnly] Its libraries that have no CommonJS build, and which its .cjs file therefore contains.
 *   Neither Jest nor Node before 20.19 can require an ES module.
 * @property {boolean} [usesReact]
 * @property {boolean} [native] Whether it contains importws.ts, and so needs another file for React Native.
 */

/** @type {Entry[]} */
export const ENTRIES = [
  { name: "muster", module: "index", native: true },
  { name: "muster.presence", module: "presenceonly", types: "presencetypes", native: true },
  { name: "muster.stores", module: "stores/index" },
  { name: "muster.react", module: "react/index", usesReact: true },
  { name: "muster.ui", module: "ui/index", usesReact: true, esmOnly: ["marked"] },
  { name: "muster.ai", module: "ai/index" },
  { name: "muster.server", module: "server/index", esmOnly: ["jose"] },
  { name: "muster.testing", module: "testing/index" },
];

/**
 * Returns the absolute path of a file in the package.
 * @param {string[]} parts
 */
export function pathOf(...parts) {
  return join(fileURLToPath(new URL("..", import.meta.url)), ...parts);
}

/** @param {string[]} parts */
export function readText(...parts) {
  return readFileSync(pathOf(...parts), "utf8");
}

/**
 * Returns the licenses of the libraries that a file contains. The release's bill of materials reads these comments.
 * @param {string[]} libraries
 */
export function licenseBanner(libraries) {
  const comments = libraries.map((library) => {
    const file = readdirSync(pathOf("node_modules", library)).find((name) => name.startsWith("LICENSE"));
    return `/*! ${library}\n\n${readText("node_modules", library, file ?? "LICENSE")}*/\n`;
  });
  return comments.join("");
}

/**
 * Returns a plugin that makes a bundle import libraries and other files of dist, instead of containing them.
 * @param {string} root The folder of the modules.
 * @param {Record<string, string>} files The file in dist for each module that is left out.
 * @param {string[]} [contained] The libraries to bundle nevertheless.
 * @returns {Plugin}
 */
export function keepImports(root, files, contained = []) {
  const filesByPath = new Map(Object.entries(files).map(([module, file]) => [join(root, `${module}.js`), file]));
  return {
    name: "keep-imports",
    resolveId: {
      order: "pre",
      handler(specifier, importer) {
        if (!importer || specifier.startsWith("\0")) return null;
        if (specifier.startsWith(".")) {
          const file = filesByPath.get(join(dirname(importer), specifier));
          return file ? { id: `./${file}`, external: true } : null;
        }
        const [library] = specifier.split("/");
        return contained.includes(library) ? null : { id: specifier, external: true };
      },
    },
  };
}

/**
 * Returns the file with an extension for each entry's module, except for one entry.
 * @param {Entry} entry
 * @param {string} extension
 */
export function otherEntries(entry, extension) {
  const others = ENTRIES.filter((other) => other !== entry);
  return Object.fromEntries(others.map(({ module, name }) => [module, `${name}.${extension}`]));
}
