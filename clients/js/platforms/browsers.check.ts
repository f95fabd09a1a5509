// Builds a Next.js app with the packed SDK, and uses its kit and the script tag's widget in Firefox and WebKitGTK.
// Run it with: make prepare-more test-browsers
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Backend } from "../dist/muster.server.js";
import { startNode } from "../dist/muster.testing.js";
import { Chat } from "./chat.ts";
import { ENGINES } from "./engines.ts";
import { Page } from "./page.ts";
import { Site } from "./site.ts";
import * as stories from "./stories.ts";

const node = await startNode();
const app = node.createApp();
const backend = new Backend({ ...app.backend, app: undefined }); // the manual's token route names no app
const site = new Site();
before(() => site.start(app.client("").url));
after(() => Promise.all([site.stop(), node.stop()]));

test("Next.js builds without a warning, and renders the kit on the server", async () => {
  assert.doesNotMatch(site.buildLog, /warning/i);
  const response = await fetch(site.origin);
  assert.match(await response.text(), /<h2[^>]*>Chats<\/h2>/);
});

const PATHS = { kit: "/", widget: "/widget", "customized kit": "/guest" };

for (const [engine, start] of Object.entries(ENGINES)) {
  describe(engine, () => {
    let page: Page;
    before(async () => {
      page = new Page(await start());
      await page.driver.manage().window().setRect({ width: 1280, height: 900 });
    });
    after(() => page?.driver.quit());

    function testStory(screen: keyof typeof PATHS, name: string, story: (scene: stories.Scene) => Promise<void>) {
      test(`the ${screen} ${name}`, async (t) => {
        t.after(() => page.saveScreenshot(t.fullName));
        const chat = new Chat(backend);
        const open = async () => {
          await page.open(site.origin + PATHS[screen], chat.user);
          if (screen === "widget") await page.press("Chats");
          await page.click("nav button", "Orders");
        };
        await chat.create();
        await story({ page, chat, open });
        assert.deepEqual(await page.errors(), []);
      });
    }

    for (const screen of ["kit", "widget"] as const) {
      testStory(screen, "sends and receives", stories.sendAndReceive);
      testStory(screen, "sends files", stories.sendFiles);
      testStory(screen, "replies in a thread", stories.replyInThread);
      testStory(screen, "keeps the read position", stories.keepReadPosition);
      testStory(screen, "keeps its styles in Tailwind and Bootstrap", stories.keepOwnStyles);
    }
    testStory("customized kit", "keeps the styles of Tailwind and Bootstrap", stories.keepAppStyles);
  });
}
