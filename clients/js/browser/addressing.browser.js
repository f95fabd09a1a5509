// Messages go where people think they go, and people learn of those that concern them.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { text as readText } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { Site, assertAccessible, until } from "./harness.js";
import { act, button, field, gone, row, say, see } from "./steps.js";

const hook = createServer(async (request, response) => {
  const allow = !(await readText(request)).includes("555 0100");
  response.setHeader("Content-Type", "application/json");
  response.end(JSON.stringify({ allow, reason: "Please remove the phone number" }));
}).listen(0, "127.0.0.1");
await once(hook, "listening");

const site = new Site({
  fixtures: "addressing.jsx",
  search: "team",
  flags: [
    `--check-hook=http://127.0.0.1:${hook.address().port}`,
    "--check-rooms=checked",
    "--check-timeout=5s",
    `--webhook-secret=whsec_${Buffer.alloc(24, 1).toString("base64")}`,
  ],
});
before(() => site.start());
after(() => Promise.all([site.stop(), hook.close()]));

const rename = (user, name) => site.api(`users/${user}/profile`, { name }, "PUT");
const screenshot = (page, name) =>
  process.env.TEST_SCREENSHOTS && page.screenshot({ path: `${process.env.TEST_SCREENSHOTS}/${name}.png` });

/** Creates a room of Ann, Bob and Cat, and opens it as Ann. */
async function openRoom(t, kind = "team", settings = {}) {
  const [ann, bob, cat, room] = [randomUUID(), randomUUID(), randomUUID(), `${kind}:${randomUUID()}`];
  await Promise.all([rename(ann, "Ann"), rename(bob, "Bob Diaz"), rename(cat, "Cat")]);
  await site.api("rooms", { room, members: [ann, bob, cat], settings, document: { public: { title: "Order 7" } } });
  const page = await site.open(t, `/fixtures.html?as=${ann}&room=${room}`);
  await page.waitForFunction((room) => window.muster?.viewState("messages", room).status === "ready", room);
  const stored = async (text) => (await site.api(`rooms/${room}/messages`)).messages.find((m) => m.body?.text === text);
  return { page, ann, bob, cat, room, stored };
}

test("one tab alerts, and none for a chat on screen", async (t) => {
  const { page, ann, bob, room } = await openRoom(t);
  const tabs = [page, await page.context().newPage(), await page.context().newPage()];
  for (const tab of tabs.slice(1)) {
    await tab.goto(`${site.origin}/fixtures.html?as=${ann}&elsewhere`);
    await tab.waitForFunction(() => window.muster?.viewState("conversations").status === "ready");
  }
  const all = async (list) => (await Promise.all(tabs.map((tab) => tab.evaluate(list)))).flat().join();
  await site.post(room, bob, "On screen");
  await until(() => all("received"), "On screen,On screen,On screen");

  const direct = (await site.api(`users/${bob}/direct`, { user: ann })).room;
  await site.post(direct, bob, "Got a minute?");
  const winner = await Promise.any(tabs.map((tab) => see(tab.locator(".mu-alert")).then(() => tab)));
  assert.equal(await winner.locator(".mu-alert").getByText("Got a minute?").count(), 1);
  await winner.locator(".mu-alert").getByText("Bob Diaz").click();
  assert.deepEqual(await winner.evaluate("opened"), { user: bob });

  // Each tab has decided on the earlier alerts before this one.
  await site.post(direct, bob, "Hello?");
  await until(async () => (await all("alerted")).includes("Hello?"));
  await Promise.all(tabs.map((tab, i) => screenshot(tab, `alert-${i}`)));
  assert.deepEqual((await all("alerted")).split(",").sort(), ["Got a minute?", "Hello?"]);
});

test("a click on the element's alert opens its floating chat", async (t) => {
  const [ann, room] = [randomUUID(), `team:${randomUUID()}`];
  await site.api("rooms", { room, members: [ann] });
  const script = `<script type="module" src="http://${site.address}/v1/ui/chat.js"></script>`;
  const element = `<muster-chat token-url="/token?as=${ann}" floating alerts></muster-chat>`;
  site.pages.set("/shop", { body: script + element });
  const page = await site.open(t, "/shop");
  const isReady = () => document.querySelector("muster-chat").client?.viewState("conversations").status === "ready";
  await page.waitForFunction(isReady);
  await site.post(room, undefined, "Your order has shipped");
  await page.locator(".mu-alert").getByText("Your order has shipped").click();
  await see(row(page, "Your order has shipped"));
});

test("a click on an alert shows its message: in a long room, in a thread, outside the element's room", async (t) => {
  const [ann, bob, own, other] = [randomUUID(), randomUUID(), `team:${randomUUID()}`, `team:${randomUUID()}`];
  for (const room of [own, other]) await site.api("rooms", { room, members: [ann, bob], settings: { threads: true } });
  await site.post(own, bob, "In the element's room");
  const root = await site.post(other, ann, "Who takes this?");
  for (let i = 0; i < 45; i++) await site.post(other, bob, `Filler ${i}`);
  const script = `<script type="module" src="http://${site.address}/v1/ui/chat.js"></script>`;
  const element = `<muster-chat token-url="/token?as=${ann}" room="${own}" alerts></muster-chat>`;
  site.pages.set("/order", { body: script + element });
  const page = await site.open(t, "/order");
  await see(row(page, "In the element's room"));
  await page.waitForFunction(() => document.querySelector("muster-chat").client.conversations.length === 2);
  const isInView = (element) =>
    new Promise((resolve) =>
      new IntersectionObserver(([{ isIntersecting }]) => resolve(isIntersecting)).observe(element),
    );

  for (const [text, fields] of [
    ["Your turn", {}],
    ["In the thread", { reply_to: root.offset }],
  ]) {
    await site.post(other, bob, text, { mentions: [ann], ...fields });
    await page.locator(".mu-alert").getByText(text).click();
    const list = page.locator(fields.reply_to ? ".mu-panel" : ".mu-main");
    await until(() => list.locator("article .mu-markdown", { hasText: text }).evaluate(isInView));
    await button(page, "Back").first().click();
    await see(row(page, "In the element's room"));
  }
});

test("a typed name is a mention, which follows the profile", async (t) => {
  const { page, bob, cat, stored } = await openRoom(t);
  const text = "@Bob Diaz and @Cat, see `@Ann` and __tablename__ here.";
  await say(page, text);
  assert.deepEqual((await until(() => stored(text))).mentions, [bob, cat]);
  const mentions = async () => (await page.locator(".mu-mention").allTextContents()).join();
  await until(mentions, "@Bob Diaz,@Cat");
  await see(row(page, "and __tablename__ here"));

  await rename(bob, "Robert Diaz");
  await until(mentions, "@Robert Diaz,@Cat");
  await site.api(`users/${cat}`, undefined, "DELETE");
  await until(mentions, "@Robert Diaz");
  await see(row(page, "@Robert Diaz and @Deleted user"));
  await act(row(page, "@Robert Diaz"), "Reply");
  await say(page, "See above");
  await see(row(page, "See above").locator(".mu-quote", { hasText: /@Robert Diaz.*@Deleted user/ }));
  await say(page, ">>> print(1)");
  await see(row(page, ">>> print(1)"));
});

test("the kit and the server agree on where an @ is a mention", async (t) => {
  const { page, cat, stored } = await openRoom(t);
  const text = "thanks...＠Cat/@room, see https://example.org/#@Cat";
  await field(page).fill("@Cat");
  await see(page.locator(".mu-mentions"));
  await field(page).fill(text);
  await gone(page.locator(".mu-mentions"));
  await field(page).press("Enter");
  assert.deepEqual((await until(() => stored(text))).mentions, [cat, "room"]);
  await until(async () => (await page.locator(".mu-mention").allTextContents()).join(), "@Cat,@room");
});

test("a private note is labeled, and so is its reply, which stays private", async (t) => {
  const { page, ann, bob, cat, room, stored } = await openRoom(t, "team", { threads: true });
  const former = randomUUID();
  await site.api(`rooms/${room}/members`, { users: [former] });
  await site.post(room, cat, "Where is my parcel?");
  await site.post(room, bob, "Offer a refund", { only: { users: [ann, former] } });
  await site.api(`rooms/${room}/members/remove`, { users: [former] });
  await see(row(page, "Offer a refund").getByText("Private: You, Bob Diaz"));
  assert.equal(await row(page, "parcel").locator(".mu-private").count(), 0);

  await act(row(page, "Offer a refund"), "Reply");
  const label = page.locator(".mu-composer").getByText("Private: You and Bob Diaz");
  await see(label);
  await field(page).fill("Up to 20 euros?");
  await screenshot(page, "private");
  await assertAccessible(page);
  await page.reload();
  await see(label);
  await field(page).press("Enter");
  assert.deepEqual((await until(() => stored("Up to 20 euros?"))).only.users, [bob]);

  await gone(label);
  await act(row(page, "Offer a refund"), "Reply");
  await see(label);
  await say(page, "Done");
  assert.deepEqual((await until(() => stored("Done"))).only.users, [bob]);

  await act(row(page, "Offer a refund"), "Reply");
  await field(page).fill("She asked twice");
  await act(row(page, "Where is my parcel?"), "Reply");
  await field(page).press("Escape");
  await gone(page.locator(".mu-composer").getByText("Where is my parcel?"));
  await field(page).press("Enter");
  assert.deepEqual((await until(() => stored("She asked twice"))).only.users, [bob]);
  await say(page, "It arrives tomorrow");
  assert.equal((await until(() => stored("It arrives tomorrow"))).only, undefined);
});

test("a private message offers no Pin", async (t) => {
  const { page, ann, bob, room } = await openRoom(t);
  await site.api(`rooms/${room}/members`, { users: [ann], role: "owner" });
  await site.post(room, bob, "For everyone");
  await site.post(room, bob, "For Ann", { only: { users: [ann] } });
  const itemsOf = async (text) => {
    await act(row(page, text), "Message actions");
    await see(page.getByRole("menuitem").first());
    const items = await page.getByRole("menuitem").allTextContents();
    await page.keyboard.press("Escape");
    return items;
  };
  await until(async () => (await itemsOf("For everyone")).includes("Pin"));
  assert.ok(!(await itemsOf("For Ann")).includes("Pin"));
});

test("search is offered where it works, and says what it has left out", async (t) => {
  const indexed = await openRoom(t, "team");
  await see(button(indexed.page, "Search this chat"));

  const { page, bob, room } = await openRoom(t, "plain");
  await site.post(room, bob, "A needle");
  await see(row(page, "A needle"));
  assert.equal(await button(page, "Search this chat").count(), 0);
  await page.getByRole("searchbox", { name: "Search" }).fill("needle");
  await see(page.getByText("Messages in some chats cannot be searched."));
});

test("the words of a blocked user's reaction are hidden", async (t) => {
  const { page, ann, bob, cat, room } = await openRoom(t);
  const { offset } = await site.post(room, ann, "My plan");
  const react = (user, key) => site.api(`rooms/${room}/messages/${offset}/reactions?user=${user}`, { key });
  const shown = async () => (await page.locator(".mu-reactions button").allTextContents()).join();
  await react(bob, "idiot");
  await until(shown, "idiot 1");
  await page.evaluate((bob) => window.muster.block(bob), bob);
  await until(shown, "");
  await react(bob, "loser");
  await react(cat, "nice");
  await until(shown, "nice 1");
});

test("the user edits a message that the moderation hook has rejected", async (t) => {
  const { page, bob, room, stored } = await openRoom(t, "checked");
  const { offset } = await site.post(room, bob, "Any questions?");
  await act(row(page, "Any questions?"), "Reply");
  const file = { name: "contract.txt", mimeType: "text/plain", buffer: Buffer.from("Sign here") };
  await page.locator("input[type=file]").setInputFiles(file);
  await say(page, "Call me at 555 0100");
  await see(page.getByText("Please remove the phone number"));
  await screenshot(page, "rejected");
  await button(page.locator(".mu-failure"), "Edit").click();
  await until(() => field(page).inputValue(), "Call me at 555 0100");
  await say(page, "Call me");
  const { reply_to, files } = await until(() => stored("Call me"));
  assert.deepEqual([reply_to, files.map(({ name, size }) => [name, size])], [offset, [["contract.txt", 9]]]);
  await gone(page.locator(".mu-failure"));
});

test("a closed chat is archived, and the header's open menu follows the chat", async (t) => {
  const { page, ann, room } = await openRoom(t);
  await button(page, "Chat options").click();
  await see(page.getByRole("menuitem", { name: "Mute", exact: true }));
  await page.evaluate((room) => window.muster.mute(room), room);
  await see(page.getByRole("menuitem", { name: "Unmute" }));

  await page.goto(`${site.origin}/fixtures.html?as=${ann}`);
  await see(page.locator("nav").getByText("Order 7"));
  await site.post(room, undefined, "Your pickup code is 4711");
  await site.api(`rooms/${room}`, { settings: { closed: true } });
  await page.getByRole("button", { name: /Archived/ }).click();
  await page.locator("nav").getByText("Order 7").click();
  await see(row(page, "4711"));
  await screenshot(page, "closed");
  await until(async () => (await site.api(`users/${ann}/conversations?closed=true`)).conversations[0].unread ?? 0, 0);
  await page.getByRole("searchbox").fill("pickup");
  await see(page.locator(".mu-sidebar").getByRole("button", { name: /Order 7.*4711/ }));
});
