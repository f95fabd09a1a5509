import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { startNode } from "../dist/muster.testing.js";

/** @typedef {{ name: string, binary: string, sdk: string }} Build */

/** @type {Build[]} from the arguments, each of the form NAME=BINARY,SDK_DIRECTORY */
export const builds = process.argv.slice(2).map((argument) => {
  const [, name = "", binary = "", sdk = ""] = /^(.+)=(.+),(.+)$/.exec(argument) ?? [];
  return { name, binary, sdk };
});

/** Starts a build's server, and loads its SDK. */
export async function startBuild(/** @type {Build} */ { binary, sdk }) {
  const { Muster } = await import(pathToFileURL(resolve(sdk, "muster.js")).href);
  const node = await startNode({ binary, flags: ["--user-rate", "100000", "--conn-rate", "1000"] });
  return { Muster, node };
}
