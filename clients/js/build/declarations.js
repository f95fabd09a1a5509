// Checks the types in src, and bundles the declarations of each entry.
/** @import { Entry } from "./project.js" */
import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rolldown } from "rolldown";
import { dts } from "rolldown-plugin-dts";
import { ENTRIES, keepImports, otherEntries, pathOf } from "./project.js";

// Only the fixture for tests may use Node's types.
const PROJECTS = ["tsconfig.kit.json", "src/testing/tsconfig.json"];

/**
 * Returns the text of each declaration file. The declarations are in the .d.cts files, because an ES module can
 * re-export CommonJS, but not the reverse.
 */
export async function bundleDeclarations() {
  /** @type {Map<string, string>} */
  const files = new Map();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "muster-types-")));
  try {
    for (const project of PROJECTS) {
      const tsc = [pathOf("node_modules/typescript/bin/tsc"), "-p", pathOf(project), "--outDir", folder];
      execFileSync(process.execPath, tsc, { stdio: "inherit" });
    }
    for (const entry of ENTRIES) {
      files.set(`${entry.name}.d.cts`, await bundleEntry(folder, entry));
      files.set(`${entry.name}.d.ts`, `export * from "./${entry.name}.cjs";\n`);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  return files;
}

/**
 * @param {string} folder The compiler's output.
 * @param {Entry} entry
 */
async function bundleEntry(folder, entry) {
  const build = await rolldown({
    cwd: folder,
    input: join(folder, `${entry.types ?? entry.module}.d.ts`),
    makeAbsoluteExternalsRelative: false,
    plugins: [
      keepImports(folder, otherEntries(entry, "cjs")),
      dts({ cwd: folder, dtsOnly: true, generator: "oxc", tsconfig: false }),
    ],
  });
  return (await build.generate()).output[0].code;
}
