// The main stories, which run on the kit and on the widget. browser/ tests the details in Chromium.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Key } from "selenium-webdriver";
import { assertSameStyles, buildFrameworks, MARKDOWN, readStyles } from "../browser/styles.js";
import { pathOf } from "../build/project.js";
import type { Chat } from "./chat.ts";
import type { Page } from "./page.ts";
import { until } from "./wait.ts";

export interface Scene {
  page: Page;
  chat: Chat;
  /** Loads the page anew, and opens the chat's room. */
  open(): Promise<void>;
}

const LIST = '[aria-label="Messages"]';

export async function sendAndReceive({ page, chat, open }: Scene): Promise<void> {
  await open();
  await page.send("Is it **30*40*50** cm?");
  await until(() => chat.find("Is it **30*40*50** cm?"));
  await page.see('article [aria-label="Sent"]');
  await chat.post("Yes, **exactly**.");
  await page.see("article strong", "exactly");
  await page.see("article", "Maria Silva");

  await page.press("Emoji");
  await page.see('[aria-label="Search emoji"]:focus');
  await page.type("rocket");
  await page.see('[aria-label="rocket"]');
  await page.gone('[role="gridcell"]:not([aria-label="rocket"], [aria-label$="astronaut"])'); // results for a prefix
  await page.click('[data-active][aria-label="rocket"]');
  await page.gone("dialog");
  await page.send("");
  await until(() => chat.find("🚀"));
}

export async function sendFiles({ page, chat, open }: Scene): Promise<void> {
  const license = pathOf("../../LICENSE");
  await open();
  await page.attach(license);
  await page.attach(pathOf("../../docs/chat.png"));
  await page.see('button[aria-label*="chat.png"]');
  await page.send("Two files");
  const { offset } = await until(() => chat.find("Two files"));
  const { files } = await chat.backend.fileUrls(chat.room, offset);
  assert.equal(files.map(({ file }) => file.name).join(), "LICENSE,chat.png");
  assert.deepEqual(await page.errors(), []);

  await open(); // the files now come from the server
  const link = await page.see(".mu-file[href]", "LICENSE");
  const download = await fetch(await link.getProperty("href"));
  assert.equal(await download.text(), readFileSync(license, "utf8"));
  await untilDecoded(page, ".mu-picture img");
  await page.click(".mu-picture");
  await untilDecoded(page, "dialog img");
  await page.type(Key.ESCAPE);
  await page.gone("dialog");
}

async function untilDecoded(page: Page, selector: string): Promise<void> {
  const picture = await page.see(selector);
  await until(() => picture.getProperty("naturalWidth"), `${selector} to load`);
}

export async function replyInThread({ page, chat, open }: Scene): Promise<void> {
  const { offset } = await chat.post("Lunch?");
  await open();
  await page.hover(".mu-bubble", "Lunch?");
  await page.choose("Message actions", "Reply in thread");
  await page.send("Where?", ".mu-panel");
  const reply = await until(() => chat.find("Where?"));
  assert.equal(reply.reply_to, offset);
  await page.press("Close");
  await page.gone(".mu-panel");

  await chat.post("You choose", { reply_to: offset, mentions: [chat.user] });
  await until(async () => (await chat.conversation()).reply_mentions);
  await page.click("button", "1 mention in a thread");
  await page.see(".mu-panel article", "You choose");
  await until(async () => !(await chat.conversation()).reply_mentions);
}

/** Runs in the page, and returns the numbers of the messages that are at least partly in view. */
function numbersInView(list: Element): number[] {
  const view = list.getBoundingClientRect();
  return [...list.querySelectorAll("article")].flatMap((row) => {
    const { top, bottom } = row.getBoundingClientRect();
    const number = /Number (\d+)\./.exec(row.textContent)?.[1];
    const isInView = bottom > view.top && top < view.bottom && row.checkVisibility({ visibilityProperty: true });
    return number && isInView ? Number(number) : [];
  });
}

export async function keepReadPosition({ page, chat, open }: Scene): Promise<void> {
  const total = 150;
  const inView = async () => page.driver.executeScript<number[]>(numbersInView, await page.see(LIST));
  const countRead = async () => total - ((await chat.conversation()).unread_visible ?? 0);
  const untilReadFollowsScreen = () =>
    until(async () => {
      const read = await countRead();
      const lastTwo = (await inView()).slice(-2); // the last one may be cut off
      return lastTwo.includes(read) ? read : undefined;
    });
  for (let i = 1; i <= total; i++) await chat.backend.send(chat.room, { body: { text: `Number ${i}.` } });
  await open();
  assert.ok((await untilReadFollowsScreen()) < 30, "the room opens at its first unread message");

  await until(async () => {
    const [first] = await inView();
    if (first < 60) await page.driver.executeScript("arguments[0].scrollBy(0, 300)", await page.see(LIST));
    return first >= 60;
  });
  const read = await untilReadFollowsScreen();
  assert.ok(read < 110, `${read} messages are read`);
  await page.see(".mu-to-end-count", `${total - read}`);
  assert.deepEqual(await page.errors(), []);

  await open();
  await page.see('[data-mark="unread"]', `Number ${read + 1}.`);
  await until(async () => (await inView()).includes(read + 1));
  await untilReadFollowsScreen();
  await page.press("Go to the latest message");
  await until(async () => (await inView()).includes(total) && (await countRead()) === total);
}

/** Returns the styles with each framework's sheet before and after the kit's. */
async function readAllStyles(page: Page) {
  const results: ReturnType<typeof readStyles>[] = [];
  for (const css of Object.values(await buildFrameworks("platforms/next/app/guest/page.tsx"))) {
    for (const place of ["prepend", "append"]) {
      results.push(await page.driver.executeScript(readStyles, { css, place }));
    }
  }
  return results;
}

export async function keepOwnStyles({ page, chat, open }: Scene): Promise<void> {
  await chat.post("Markdown", { body: { text: MARKDOWN, markdown: true } });
  await open();
  await page.see("article table");
  await page.choose("Chat options", "Settings");
  await page.see("dialog select, dialog input");
  for (const { styled, plain } of await readAllStyles(page)) assertSameStyles(styled, plain);
}

export async function keepAppStyles({ page, chat, open }: Scene): Promise<void> {
  await chat.post("Order 7");
  await open();
  await page.see(".mu .card");
  await page.press("New chat");
  await page.see("dialog label", "Maria Silva");
  for (const { inside, outside, styled, plain } of await readAllStyles(page)) {
    assertSameStyles(inside, outside);
    assertSameStyles(styled, plain);
  }
}
