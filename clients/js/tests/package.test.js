// Installs the package in each way that the docs name, and uses it as programs do.
import { test, before, after } from "node:test";
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const here = fileURLToPath(new URL("..", import.meta.url));
const root = join(here, "../..");
const manifest = (folder) => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
const run = (cwd, program, ...args) => {
  const env = { ...process.env, npm_config_cache: join(tmp, "cache") }; // other npms lock theirs
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
  assert.equal(status, 0, `${program} ${args.join(" ")}\n${stdout}${stderr}`);
  return stdout;
};
let tmp;

before(() => {
  tmp = mkdtempSync(join(tmpdir(), "muster-package-"));
});
after(() => rmSync(tmp, { recursive: true }));

/** A repository of what npm takes from the one this file is in, as it is now. */
function repository() {
  const folder = join(tmp, "repository");
  for (const file of ["package.json", ...manifest(root).files]) cpSync(join(root, file), join(folder, file));
  run(folder, "git", "init", "-q");
  run(folder, "git", "add", ".");
  run(folder, "git", "-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "-qm", "package");
  return `git+file://${folder}`;
}

const packed = (folder) => join(tmp, run(tmp, "npm", "pack", "--silent", folder).trim());

/** The examples of docs/javascript.md. */
const examples = readFileSync(join(root, "docs/javascript.md"), "utf8").match(/(?<=^```ts\n).*?(?=^```$)/gms);

const program = `
const muster = new Muster({ url: "ws://127.0.0.1:1/v1/ws", token: () => "t" });
muster.watch("bob");
muster.addEventListener("enter", () => {});
const state: string = muster.connection.state;
console.log(state, muster.presence("bob")?.state);
`;

for (const [name, source] of [
  ["the tarball of clients/js", () => packed(here)],
  ["the tarball of the repository", () => packed(root)],
  ["the repository's git URL", repository],
]) {
  test(`installed from ${name} it runs in both kinds of modules, and its types are strict`, () => {
    const app = join(tmp, name.replaceAll(/\W/g, "-"));
    mkdirSync(app);
    writeFileSync(join(app, "package.json"), "{}");
    run(app, "npm", "install", "--offline", "--no-audit", "--no-fund", source());
    writeFileSync(join(app, "module.mts"), `import { Muster } from "muster-client";${program}`);
    writeFileSync(join(app, "common.cts"), `import { Muster } from "muster-client";${program}`);
    examples.forEach((text, i) => writeFileSync(join(app, `example${i}.mts`), text));
    run(
      app,
      process.execPath,
      join(here, "node_modules/typescript/bin/tsc"),
      "--strict",
      "--module",
      "node16",
      "--target",
      "es2022",
      "--types",
      "",
      "module.mts",
      "common.cts",
      ...examples.map((_, i) => `example${i}.mts`),
    );
    for (const file of ["module.mjs", "common.cjs"])
      assert.equal(run(app, process.execPath, file), "idle unknown\n", file);
  });
}

test("both manifests describe one package", () => {
  const { scripts, devDependencies, ...inner } = manifest(here);
  assert.deepEqual(JSON.parse(JSON.stringify(manifest(root)).replaceAll("clients/js/", "")), {
    ...inner,
    files: inner.files,
  });
});
