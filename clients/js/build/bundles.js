// Bundles the code of the npm entries, and of the element that the server serves.
/** @import { InputOptions, OutputOptions, Plugin } from "rolldown" */
/** @import { Entry } from "./project.js" */
import { rolldown } from "rolldown";
import { keepImports, licenseBanner, otherEntries, pathOf } from "./project.js";

const SOURCE = pathOf("src");
const EMOJI = { "ui/emojidata": "muster.emoji.js" };
const ELEMENT_LIBRARIES = ["virtua", "preact"];
/** The modules that the element imports from the served client. See src/embed/client.ts. */
const SHARED = ["index", "conversation", "entries", "error", "pages", "storage", "tab"];
const LAZY_PICKER = redirectImport("ui/emoji.tsx", "frimousse", "ui/picker.tsx");
const MINIFIED = { minify: true, comments: false };

/**
 * Returns the code of an entry.
 * @param {Entry} entry
 * @param {"esm" | "cjs"} format
 */
export function bundleEntry(entry, format) {
  const isCommonJs = format === "cjs";
  const contained = isCommonJs ? (entry.esmOnly ?? []) : [];
  const files = { ...otherEntries(entry, isCommonJs ? "cjs" : "js"), ...EMOJI };
  const plugins = [LAZY_PICKER, keepImports(SOURCE, files, contained)];
  if (entry.name === "muster.presence") return bundle(entry.module, { plugins }, { format, ...MINIFIED });
  const banner = (entry.usesReact ? '"use client";\n' : "") + licenseBanner(contained);
  // People read muster.js, which they can copy without its declarations.
  const jsdoc = entry.name === "muster" && !isCommonJs;
  return bundle(entry.module, { plugins }, { format, banner, comments: { jsdoc } });
}

/**
 * Returns an entry's code for React Native. It is CommonJS, because React Native's Jest preset loads it too, and keeps
 * its names for stack traces.
 * @param {Entry} entry
 */
export function bundleNativeEntry(entry) {
  const plugins = [replaceModule("./importws.js", "export function importWs() {}")];
  return bundle(entry.module, { plugins }, { format: "cjs", minify: { mangle: false }, comments: false });
}

/**
 * Returns muster.chat.js, which contains its styles. It imports the client, and on demand the picker and the lexer.
 * @param {string} css
 */
export function bundleElement(css) {
  const minifiedCss = css
    .replaceAll(/\/\*.*?\*\//gs, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(/ ?([{};,]) ?/g, "$1")
    .replaceAll(": ", ":")
    .replaceAll(";}", "}");
  const files = {
    ...Object.fromEntries(SHARED.map((module) => [module, "muster.js"])),
    "embed/pickerlibrary": "muster.picker.js",
    "ui/lexer": "muster.lexer.js",
    ...EMOJI,
  };
  const plugins = [
    replaceModule("./styles.js", `export default ${JSON.stringify(minifiedCss)};`),
    LAZY_PICKER,
    redirectImport("ui/markdown.tsx", "./lexer.js", "embed/lexer.ts"),
    redirectImport("ui/picker.tsx", "./loadpicker.js", "embed/loadpicker.ts"),
    keepImports(SOURCE, files, [...ELEMENT_LIBRARIES, "react", "react-dom"]),
  ];
  const alias = {
    "react-dom/client": "preact/compat/client",
    "react-dom": "preact/compat",
    react: "preact/compat",
  };
  const define = { "process.env.NODE_ENV": '"production"' };
  return bundle(
    "embed/index",
    { plugins, resolve: { alias }, transform: { define } },
    { postBanner: licenseBanner(ELEMENT_LIBRARIES), ...MINIFIED },
  );
}

/** Returns muster.min.js, the client that the server serves beside the element. */
export function bundleMinifiedClient() {
  return bundle("embed/client", {}, MINIFIED);
}

/** Returns muster.lexer.js, which the element loads for the first formatted text. */
export function bundleLexer() {
  return bundle("ui/lexer", {}, { postBanner: licenseBanner(["marked"]), ...MINIFIED });
}

/** Returns muster.picker.js: the emoji picker's library, as a function that takes the element's copy of Preact. */
export async function bundlePicker() {
  const build = await rolldown({
    cwd: pathOf(),
    input: "frimousse",
    external: /^react/,
    transform: { define: { "process.env.NODE_ENV": '"production"' } },
    checks: { moduleLevelDirective: false },
  });
  const [{ code }] = (await build.generate({ format: "cjs", ...MINIFIED })).output;
  return `${licenseBanner(["frimousse"])}export default function(require,exports={}){${code}\nreturn exports}\n`;
}

/**
 * @param {string} module
 * @param {InputOptions} input
 * @param {OutputOptions} output
 */
async function bundle(module, input, output) {
  const build = await rolldown({
    ...input,
    cwd: pathOf(),
    input: pathOf("src", `${module}.ts`),
    platform: "neutral",
    tsconfig: false,
    makeAbsoluteExternalsRelative: false,
    resolve: { ...input.resolve, symlinks: false },
    checks: { moduleLevelDirective: false },
  });
  return (await build.generate(output)).output[0].code;
}

/**
 * Returns a plugin that supplies the code of an imported module.
 * @param {string} specifier
 * @param {string} code
 * @returns {Plugin}
 */
function replaceModule(specifier, code) {
  const virtualId = `\0${specifier}`;
  return {
    name: `replace ${specifier}`,
    resolveId: (imported) => (imported === specifier ? virtualId : null),
    load: (id) => (id === virtualId ? code : null),
  };
}

/**
 * Returns a plugin that gives one module another in place of an import. The paths are in src.
 * @param {string} importer
 * @param {string} specifier
 * @param {string} target
 * @returns {Plugin}
 */
function redirectImport(importer, specifier, target) {
  return {
    name: `redirect ${specifier}`,
    resolveId: {
      order: "pre",
      handler: (imported, by) =>
        imported === specifier && by === pathOf("src", importer) ? pathOf("src", target) : null,
    },
  };
}
