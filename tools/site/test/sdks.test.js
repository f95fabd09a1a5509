import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { read } from "../manual.js";
import { sdkOverview, sdkPages } from "../sdks/pages.js";
import { readPythonModule } from "../sdks/python.js";

const pages = sdkPages("");
const page = (/** @type {string} */ name) => pages.get(`docs/reference/sdks/${name}.md`) ?? "";

for (const [name, method, signature] of [
  ["js", "Muster.older", "older(room: string): Promise<boolean>"],
  ["dart", "Chat.fileLinks", "Future<List<FileLink>> fileLinks(String room, int offset)"],
  ["csharp", "MusterClient.Update", "public void Update()"],
  ["go", "Client.SetAway", "func (c *Client) SetAway(ctx context.Context) error"],
  ["python", "Backend.with_user_rights", "def with_user_rights(self, enabled: bool = True) -> Self"],
]) {
  test(`${name}: a method has its signature without a body, and its comment`, () => {
    const [, code, comment] = page(name)
      .split(`### \`${method}\``)[1]
      .split(/\s*```\w*\s*/);
    assert.equal(code, signature);
    assert.match(comment, /^[A-Z]\w* /);
  });
}

test("private names are left out", () => {
  assert.doesNotMatch(page("js"), /#private|\w\$\d/);
  assert.doesNotMatch(page("dart") + page("python"), /^#+ `(\w+\.)?_[A-Za-z]/m);
  assert.doesNotMatch(page("csharp"), /^(- `` )?(internal|private) /m);
  assert.doesNotMatch(page("go"), /^#+ `(\w+\.)?[a-z]|^- `` [a-z]/m);
});

test("every page has declarations, and every export of the npm package is on one", async () => {
  for (const [file, text] of pages) if (file !== sdkOverview) assert.match(text, /^## `\w/m, file);
  const { exports } = JSON.parse(read("clients/js/package.json"));
  const entries = Object.keys(exports).filter((entry) => /^\.\/\w+$/.test(entry) && entry !== "./presence");
  for (const entry of entries.map((key) => key.slice(2))) {
    for (const name of Object.keys(await import(`../../../clients/js/dist/muster.${entry}.js`))) {
      assert.ok(page(`js-${entry}`).includes(`## \`${name}\``), `${name} of muster-client/${entry}`);
    }
  }
});

test("a declaration that cannot be parsed stops the build", (t) => {
  const dir = mkdtempSync(path.join(tmpdir(), "sdk"));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(path.join(dir, "new.py"), "import os\nsealed class ? Room:\n    pass\n");
  assert.throws(() => readPythonModule(path.join(dir, "new.py")), /new\.py:2: cannot parse/);
});
