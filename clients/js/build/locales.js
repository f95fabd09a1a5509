// Builds the kit's translations. Each is an entry of its own, and all share one declaration.
import { readdirSync } from "node:fs";
import { bundleEntry } from "./bundles.js";
import { pathOf } from "./project.js";

const DECLARATION = `import type { AllStrings } from "./muster.ui.cjs";
/** Model-translated text for the prop \`strings\` of \`ChatProvider\`. No native speaker has reviewed it. */
export declare const strings: AllStrings;
`;

/** Returns the text of each file of the translations. */
export async function bundleLocales() {
  const files = new Map([
    ["muster.locale.d.cts", DECLARATION],
    ["muster.locale.d.ts", 'export * from "./muster.locale.cjs";\n'],
  ]);
  const bundling = readdirSync(pathOf("src/ui/locales")).map(async (file) => {
    const locale = file.replace(/\.ts$/, "");
    const entry = { name: `muster.locale.${locale}`, module: `ui/locales/${locale}` };
    files.set(`${entry.name}.js`, await bundleEntry(entry, "esm"));
    files.set(`${entry.name}.cjs`, await bundleEntry(entry, "cjs"));
  });
  await Promise.all(bundling);
  return files;
}
