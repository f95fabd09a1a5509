// What counts as read, and the parts for threads, reactions, forwarding and settings.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { Site, assertAccessible, until } from "./harness.js";
import { PHONE, button, choose, confirm, field, gone, row, say, see } from "./steps.js";

const site = new Site({ fixtures: "reading.jsx" });
before(() => site.start());
after(() => site.stop());

const CAPS = "*,send,react,upload,room.create,room.set";

async function createUser(name) {
  const user = randomUUID();
  await site.api(`users/${user}/profile`, { name }, "PUT");
  return user;
}
async function createRoom(title, members, settings) {
  const room = `team:${randomUUID()}`;
  await site.api("rooms", { room, members, settings, document: { public: { title } } });
  return room;
}
/** Posts some messages, ten at a time. */
async function postMany(room, count) {
  for (let i = 0; i < count; i += 10)
    await Promise.all(Array.from({ length: 10 }, (_, j) => site.post(room, "", `m${i + j}${"\nmore".repeat(j % 3)}`)));
}

const open = (t, user, query = "", options) => site.open(t, `/fixtures.html?as=${user}&caps=${CAPS}${query}`, options);
const chat = (page, title) => page.getByRole("navigation").getByRole("button", { name: title });
const list = (page) => page.getByRole("region", { name: "Messages" });
const conversationOf = (page, room) =>
  page.evaluate((room) => window.muster.conversations.find((one) => one.room === room), room);
async function chooseOption(page, item) {
  await button(page, "Chat options").click();
  await page.getByRole("menuitem", { name: item }).click();
}

/** Returns the offset and position of each message that is in view, with `whole` if its end is. */
const inView = (page, room) =>
  list(page).evaluate((scroller, room) => {
    const view = scroller.getBoundingClientRect();
    return [...scroller.querySelectorAll("article")].flatMap((row) => {
      const { top, bottom } = row.getBoundingClientRect();
      if (bottom <= view.top || top >= view.bottom || !row.checkVisibility({ visibilityProperty: true })) return [];
      const { offset } = window.muster.messages(room).find(({ key }) => key === row.dataset.key) ?? {};
      return { offset, top: Math.round(top), whole: bottom <= view.bottom };
    });
  }, room);

/** Waits until a room is read as far as the screen shows it, and the down button counts the rest. Returns the rest. */
async function untilReadFollowsScreen(page, room) {
  return until(async () => {
    const [rows, { read, head }] = await Promise.all([inView(page, room), conversationOf(page, room)]);
    const follows = read >= rows.findLast(({ whole }) => whole)?.offset && read <= rows.at(-1).offset;
    return follows && (await page.locator(".mu-to-end-count").allTextContents())[0] === `${head - read}` && head - read;
  });
}
/** Waits until the line "New messages" is in view, above the message with an offset. */
async function untilFirstUnread(page, room, offset, text) {
  await see(page.locator('[data-mark="unread"]', { hasText: text }));
  await until(async () => (await inView(page, room)).some((row) => row.offset === offset));
}

test("the read position follows the screen, and each room keeps its place", async (t) => {
  const user = await createUser("Ann");
  const room = await createRoom("Long", [user]);
  await createRoom("Other", [user]);
  await postMany(room, 200);
  const page = await open(t, user);
  await chat(page, /Long/).click();
  assert.ok((await untilReadFollowsScreen(page, room)) > 180);

  await until(async () => {
    const [top] = await inView(page, room);
    if (top?.offset < 80) await list(page).evaluate((e) => e.scrollBy(0, 500));
    return top?.offset >= 80;
  });
  const unread = await untilReadFollowsScreen(page, room);
  assert.ok(unread > 80 && unread < 120, `${unread} unread`);
  await assertAccessible(page);

  const [, before] = await inView(page, room);
  await list(page).evaluate((e) => new Promise((done) => (e.addEventListener("scrollend", done), e.scrollBy(0, -333))));
  const [, place] = await until(async () => {
    const rows = await inView(page, room);
    return rows[1]?.offset < before.offset && rows;
  });
  await chat(page, /Other/).click();
  await see(page.getByRole("heading", { name: "Other" }));
  await chat(page, /Long/).click();
  await until(
    async () => Math.abs((await inView(page, room)).find((r) => r.offset === place.offset)?.top - place.top) < 3,
  );
  const { read, unread_visible } = await conversationOf(page, room);
  assert.ok(unread_visible >= unread - 1, `${unread_visible} of ${unread} are still unread`); // one was cut off

  await page.reload(); // the server knows the position too
  await chat(page, /Long/).click();
  await untilFirstUnread(page, room, read + 1);
  await button(page, "Go to the latest message").click();
  await until(async () => (await conversationOf(page, room)).unread_visible, 0);
});

test("messages that arrive unseen stay unread, and the list shows the first of them", async (t) => {
  const user = await createUser("Bob");
  const room = await createRoom("Missed", [user]);
  await site.post(room, "", "Hello");
  const page = await open(t, user, `&room=${room}`);
  const untilAllRead = () => until(async () => (await conversationOf(page, room))?.unread_visible, 0);
  const miss = async (text, count) => {
    await untilAllRead();
    await gone(button(page, "Go to the latest message"));
    return async () => {
      const { offset } = await site.post(room, "", text);
      await postMany(room, count);
      return offset;
    };
  };
  const expectFirst = async (offset, text) => {
    await untilFirstUnread(page, room, offset, text);
    assert.ok((await untilReadFollowsScreen(page, room)) > 0);
    await button(page, "Go to the latest message").click();
  };

  await t.test("in a hidden list", async () => {
    const post = await miss("While hidden", 30);
    await page.locator("#root").evaluate((e) => (e.hidden = true));
    const offset = await post();
    await until(async () => (await conversationOf(page, room)).unread_visible, 31);
    await page.locator("#root").evaluate((e) => (e.hidden = false));
    await expectFirst(offset, "While hidden");
  });
  for (const count of [20, 150]) {
    await t.test(`during a disconnect, ${count} of them`, async () => {
      const post = await miss(`Offline ${count}`, count);
      await page.context().setOffline(true);
      await page.evaluate(() => window.muster.close());
      const offset = await post();
      await page.context().setOffline(false);
      await page.evaluate(() => window.muster.connect().then(() => {}));
      await expectFirst(offset, `Offline ${count}`);
    });
  }
  await t.test("a message that arrives in view is read", async () => {
    await (await miss("Live", 0))();
    await see(row(page, "Live"));
    await untilAllRead();
  });
  await t.test("a mark as unread lasts until the user writes", async () => {
    await choose(row(page, "Live"), "Mark as unread");
    await until(async () => (await conversationOf(page, room)).marked);
    await site.post(room, "", "Later");
    await see(row(page, "Later"));
    await until(async () => (await conversationOf(page, room)).unread_visible, 2);
    assert.ok((await conversationOf(page, room)).marked);
    await say(page, "Back again");
    await until(async () => (await conversationOf(page, room)).marked, false);
  });
});

test("messages that a search result skips, or that pass an idle user, stay unread", async (t) => {
  const user = await createUser("Gus");
  const room = await createRoom("Busy", [user]);
  const first = await site.post(room, "", "First");
  await postMany(room, 100);
  await site.post(room, "", "needle");
  await site.post(room, "", "Last");
  const page = await open(t, user);
  const unread = async () => (await conversationOf(page, room)).unread_visible;
  await page.getByRole("searchbox").fill("needle");
  await page
    .locator(".mu-sidebar")
    .getByRole("button", { name: /needle/ })
    .click();
  await see(row(page, "needle"));
  await see(button(page, "103 unread"));
  await assertAccessible(page);
  await button(page, "103 unread").click();
  await untilFirstUnread(page, room, first.offset, "First");
  assert.ok((await untilReadFollowsScreen(page, room)) > 80);
  await button(page, "Go to the latest message").click();
  await until(unread, 0);

  await page.evaluate(() => window.muster.away());
  await postMany(room, 20);
  await see(button(page, "20 unread"));
  await page.keyboard.press("Shift");
  assert.equal(await unread(), 20);
  await button(page, "Mark as read").click();
  await until(unread, 0);

  await page.evaluate(() => window.muster.away());
  await site.post(room, "", "Still in view");
  await see(row(page, "Still in view"));
  await page.keyboard.press("Shift");
  await until(unread, 0);
});

test("a mention in a thread shows, and leads to its thread", async (t) => {
  const [user, other] = await Promise.all(["Cy", "Dee"].map(createUser));
  const room = await createRoom("Plans", [user, other], { threads: true });
  const lunch = await site.post(room, other, "Lunch?");
  const own = await site.post(room, user, "Dinner?");
  const page = await open(t, user, "", PHONE);
  await chat(page, /Plans/).tap();
  await see(row(page, "Dinner?"));
  await site.post(room, other, "@Cy are you in?", { reply_to: lunch.offset, mentions: [user] });
  await site.post(room, other, "Sure", { reply_to: own.offset });
  await see(row(page, "Lunch?").getByRole("img", { name: "Mentions you" }));
  await see(row(page, "Dinner?").getByRole("img", { name: "1 unread" }));
  await assertAccessible(page);
  await button(page, "1 mention in a thread 2 unread replies").tap();
  await see(page.locator(".mu-panel .mu-mention[data-me]"));
  await until(async () => (await conversationOf(page, room)).reply_mentions, 0);
  await button(page, "Close").tap();
  await see(button(page, "1 unread reply"));
  await gone(page.getByRole("img", { name: "Mentions you" }));

  await chooseOption(page, "Threads");
  const item = page.getByRole("region", { name: "Threads" }).getByRole("button", { name: /Dinner.*1 reply.*1 unread/ });
  await see(item);
  await assertAccessible(page);
  await item.tap();
  await see(page.locator(".mu-panel article", { hasText: "Sure" }));
  await until(async () => (await conversationOf(page, room)).unread_replies, 0);

  await button(page, "Close").tap();
  for (let i = 0; i < 20; i++) await site.post(room, other, `r${i}\n\nand\n\nmore`, { reply_to: own.offset });
  await see(row(page, "Dinner?").getByRole("img", { name: "20 unread" }));
  await button(page, "21 replies").tap();
  await see(page.locator('.mu-panel [data-mark="target"]', { hasText: "r0" }));
  await see(page.locator(".mu-panel .mu-to-end-count").getByText(/^1\d$/)); // replies below the screen stay unread
});

test("users see who reacted, forward, mark as unread and change settings", async (t) => {
  const [user, other] = await Promise.all(["Eve", "Fay Wu"].map(createUser));
  const target = await createRoom("Archive", [user, other]);
  const page = await open(t, user);
  await see(chat(page, /Archive/));
  const { room } = await page.evaluate(async (other) => {
    const { muster } = window;
    const created = await muster.createRoom({
      kind: "group",
      members: [other],
      document: { public: { title: "Hike", icon: 1 } },
    });
    const files = [await muster.upload(created.room, new File(["north"], "route.txt"))];
    await muster.send(created.room, { text: "The route" }, { files, mentions: [other] });
    return created;
  }, other);
  const { offset } = await site.post(room, other, "Thanks");
  await chat(page, /Hike/).click();

  await t.test("who reacted", async () => {
    await page.evaluate((message) => window.muster.react(message, "🎉"), { room, offset });
    await see(page.getByRole("button", { name: /1 reaction/ }));
    await choose(row(page, "Thanks"), "See who reacted");
    await until(() => page.getByRole("dialog").getByRole("listitem").textContent(), "Eve🎉");
    await assertAccessible(page);
    await confirm(page, "Close");
  });
  await t.test("forwarding", async () => {
    await choose(row(page, "The route"), "Forward");
    await page.getByLabel("Find a chat").fill("arch");
    await gone(page.getByRole("checkbox", { name: "Hike" }));
    await page.getByRole("checkbox", { name: "Archive" }).check();
    await assertAccessible(page);
    await confirm(page, "Forward");
    const copy = await until(async () => (await site.api(`rooms/${target}/messages`)).messages.find((m) => m.body));
    assert.deepEqual(
      [copy.body, copy.files[0].name, copy.mentions],
      [{ text: "The route", forwarded: true }, "route.txt", undefined],
    );
    await chat(page, /Archive/).click();
    await see(row(page, "The route").getByText("Forwarded"));
  });
  await t.test("marking as unread", async () => {
    await chooseOption(page, "Settings");
    await see(page.getByLabel("Notify me about"));
    assert.equal(await field(page, "Group name").count(), 0, "a member cannot rename the group");
    await confirm(page, "Cancel");
    await chat(page, /Hike/).click();
    await choose(row(page, "Thanks"), "Mark as unread");
    await see(page.getByText("Choose a chat"));
    await chat(page, /Hike.*1 unread/).click();
    await untilFirstUnread(page, room, offset, "Thanks");
    await gone(chat(page, /unread/));
  });
  await t.test("a group's settings", async () => {
    await chooseOption(page, "Settings");
    await field(page, "Group name").fill(" Climb ");
    await page.getByLabel("Anyone can join").check();
    await page.getByLabel("Notify me about").selectOption("Mentions");
    await assertAccessible(page);
    await confirm(page, "Save");
    await gone(page.getByRole("dialog"));
    await see(page.getByRole("heading", { name: "Climb" }));
    const { document, settings } = await site.api(`rooms/${room}`);
    assert.deepEqual([document.public, settings.join], [{ title: "Climb", icon: 1 }, "everyone"]);
    await until(async () => (await conversationOf(page, room)).level, "mentions");
  });
  await t.test("notification settings", async () => {
    const quiet_hours = {
      start: "22:00",
      end: "07:00",
      time_zone: "Asia/Tokyo",
      friday: { start: "23:30", end: "10:00" },
    };
    await page.evaluate((settings) => window.muster.setNotificationSettings(settings), { quiet_hours });
    await button(page, "Notification settings").click();
    await see(page.getByText("Fridays: 23:30 to 10:00"));
    await page.getByLabel("From", { exact: true }).fill("21:15");
    await page.getByLabel("Notify me about").selectOption("Nothing");
    await assertAccessible(page);
    await confirm(page, "Save");
    await gone(page.getByRole("dialog"));
    const saved = await page.evaluate(() => window.muster.notificationSettings());
    assert.deepEqual(saved, { level: "none", quiet_hours: { ...quiet_hours, start: "21:15" } });
  });
});
