// Builds and tests the Expo example with the packed SDK. Run it with: make prepare-more test-expo
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { after, before, test } from "node:test";
import { App } from "./app.ts";

const app = new App();
before(() => app.install("examples/expo"));
after(() => app.remove());

test("the example passes the type check", () => {
  app.run("node_modules/.bin/tsc", "--noEmit");
});

test("expo export compiles it to Hermes bytecode for Android and iOS", () => {
  app.run("node_modules/.bin/expo", "export");
  for (const platform of ["android", "ios"]) {
    assert.equal(globSync(`dist/_expo/static/js/${platform}/*.hbc`, { cwd: app.folder }).length, 1, platform);
  }
});

test("its screens work on a simulated phone", () => {
  app.run("node_modules/.bin/jest", "--runInBand");
});
