// Builds the site, and checks the files that a reader receives.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, test } from "node:test";
import { copyDependencies } from "../../../clients/js/package/install.js";
import { contents, linkedFiles, parsePage, project, read, readManual, root } from "../manual.js";

const scratch = mkdtempSync(path.join(tmpdir(), "site"));
after(() => rmSync(scratch, { recursive: true }));

/** Builds the site, and returns its files by path. @param {string} name @param {Record<string, string>} env */
function build(name, env = {}) {
  const dir = path.join(scratch, name);
  execFileSync("node", [path.join(root, "tools/site/build.js"), dir], {
    cwd: scratch,
    env: { ...process.env, ...env },
  });
  const files = readdirSync(dir, { recursive: true, encoding: "utf8" });
  return new Map(
    files.filter((f) => statSync(path.join(dir, f)).isFile()).map((f) => [f, readFileSync(path.join(dir, f), "utf8")]),
  );
}

const site = build("first");
const { pages, order } = readManual();
const endingIn = (/** @type {string} */ suffix) => [...site].filter(([file]) => file.endsWith(suffix));

test("every link is relative and has a target, and nothing is loaded from elsewhere", () => {
  const broken = [];
  for (const [file, html] of endingIn(".html")) {
    for (const [, tag, url] of html.matchAll(/<(\w+)[^<>]* (?:href|src)="([^"]*)"/g)) {
      if (tag === "a" && /^(https?|mailto):/.test(url)) continue;
      const [to, id] = decodeURIComponent(url).split("#");
      const target = to ? site.get(path.posix.join(path.posix.dirname(file), to)) : html;
      if (to.startsWith("/") || !target || (id && !target.includes(` id="${id}"`))) broken.push(`${file}: ${url}`);
    }
  }
  assert.deepEqual(broken, []);
  assert.doesNotMatch(site.get("assets/site.css") ?? "", /url\(|@import/);
});

test("the deployment files and examples can be used from the site's directory", () => {
  for (const file of ["alerts.yml", "grafana.json", "kustomization.yaml", "kubernetes.yaml"]) {
    assert.equal(site.get(`deploy/${file}`), read(`deploy/${file}`));
  }
  assert.ok(site.has("docs/examples/kubernetes/small/kustomization.yaml"));
  if (!project.repository) assert.match(site.get("deploy/alerts.yml.html") ?? "", /href="alerts.yml" download/);
  // The game server gets as far as its port only if it has found all its imports.
  const options = { cwd: path.join(scratch, "first"), env: { ...process.env, LISTEN: "127.0.0.1:99999" } };
  copyDependencies(options.cwd);
  execFileSync("npm", ["install", "--offline", "--no-audit", "--no-fund"], options);
  const { stderr } = spawnSync("node", ["docs/examples/game/server.mjs"], options);
  assert.match(String(stderr), /ERR_SOCKET_BAD_PORT|ERR_INVALID_URL/);
});

test("the navigation has every page of the manual", () => {
  const inManual = /^docs\/(getting-started|guides|reference|operations|internals)\//;
  const missing = [...pages.keys()].filter((file) => inManual.test(file) && !order.includes(file));
  assert.deepEqual(missing, [], `add these to ${contents}`);
  assert.ok(order.includes("ARCHITECTURE.md"));
});

test("llms.txt has a title, a summary, and lists of links to Markdown", () => {
  const [head, ...sections] = (site.get("llms.txt") ?? "").split("\n\n## ");
  assert.match(head, /^# Muster\n\n> .+\.$/);
  const items = sections.flatMap((section) => section.trim().split("\n").slice(2));
  assert.equal(items.length, order.length);
  for (const item of items) {
    const url = /^- \[[^\]]+\]\((\S+\.md)\)(: .+)?$/.exec(item)?.[1] ?? "";
    assert.match(site.get(url.replace(project.homepage ?? "", "").replace(/^\//, "")) ?? "", /^# /, item);
  }
  for (const [file, text] of endingIn(".md")) {
    for (const to of linkedFiles(parsePage(file, text))) assert.ok(site.has(to), `${file}: ${to}`);
  }
});

test("the site does not depend on the time, the locale or the checkout's path", () => {
  const again = build("second", { TZ: "Asia/Tokyo", LC_ALL: "tr_TR.UTF-8" });
  assert.equal(again.size, site.size);
  for (const [file, text] of site) {
    assert.ok(again.get(file) === text, `${file} differs between builds`);
    assert.ok(!text.includes(`${root}/tools/site`), `${file} names the checkout`);
  }
});
