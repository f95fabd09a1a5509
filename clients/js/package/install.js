// Lets tests install the package without a registry.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const here = fileURLToPath(new URL("..", import.meta.url));

/**
 * Copies the libraries that the package needs into an app, where `npm install --offline` finds them. npm removes those
 * that the package fails to declare.
 * @param {string} app
 */
export function copyDependencies(app) {
  const { packages } = JSON.parse(readFileSync(join(here, "package-lock.json"), "utf8"));
  for (const [path, { dev, devOptional, optional, bin = {} }] of Object.entries(packages)) {
    const isRequired = path !== "" && !dev && !devOptional && !optional;
    if (!isRequired) continue;
    // npm fetches a library again if the links to its commands are missing.
    const links = Object.keys(bin).map((command) => `node_modules/.bin/${command}`);
    for (const file of [path, ...links]) {
      cpSync(join(here, file), join(app, file), { recursive: true, verbatimSymlinks: true });
    }
  }
}
