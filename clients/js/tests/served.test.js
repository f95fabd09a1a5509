// The scripts that the server serves.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import * as served from "../dist/muster.min.js";

test("the served client exports every name that the element imports", () => {
  const element = readFileSync(new URL("../dist/muster.chat.js", import.meta.url), "utf8");
  const [, imports] = /import\{([^}]*)\}from"\.\/muster\.js"/.exec(element);
  const names = imports.split(",").map((item) => item.split(" ")[0]);
  const missing = names.filter((name) => !(name in served));
  assert.deepEqual(missing, []);
});
