// The demo's pages run as they are written. Here their types are checked against the client's, and they are linted.
// The chess page needs its library's types: run `make chess` first, as `make test` does.
import { test } from "node:test";
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

for (const demo of ["edge/demo", "lab/clusterdemo"]) {
  for (const [tool, ...args] of [["tsc"], ["biome", "format"], ["biome", "lint", "--error-on-warnings"]]) {
    test(`${[tool, ...args].join(" ")} finds nothing in ${demo}`, () => {
      const options = { cwd: path(`../../../${demo}`), encoding: "utf8" };
      const { status, stdout, stderr } = spawnSync(path(`../node_modules/.bin/${tool}`), args, options);
      assert.equal(status, 0, stdout + stderr);
    });
  }
}
