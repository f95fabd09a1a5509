// The requests that the kit sends, its picture viewer and its audio player.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { Site, until } from "./harness.js";
import { button, see } from "./steps.js";

const site = new Site({ fixtures: "media.jsx" });
before(() => site.start());
after(() => site.stop());

const open = (t, user, room = "", options) => site.open(t, `/fixtures.html?as=${user}&room=${room}`, options);
const newUsers = (count) => Array.from({ length: count }, () => randomUUID());

async function newRoom(members) {
  const room = `team:${randomUUID()}`;
  await site.api("rooms", { room, members });
  return room;
}

/** Returns how often the page has sent each command since the last call. */
async function takeCommands(t, page) {
  const counts = {};
  for (const name of await page.evaluate(() => window.sent.splice(0))) counts[name] = (counts[name] ?? 0) + 1;
  t.diagnostic(JSON.stringify(counts));
  return counts;
}

test("joins, new roles and departures are applied without fetching the room again", async (t) => {
  const [me, first, ...others] = newUsers(7);
  const room = await newRoom([me]);
  const page = await open(t, me, room);
  await button(page, "Members").click();
  const rows = page.locator(".mu-panel li");
  await until(() => rows.count(), 1);
  await see(page.getByText("1 member", { exact: true }));
  await site.post(room, "", "loaded");
  await see(page.locator("article").getByText("loaded"));
  await takeCommands(t, page);

  for (const [i, user] of [first, ...others].entries()) {
    await site.api(`rooms/${room}/members`, { users: [user] });
    await see(page.getByText(`${i + 2} members`));
  }
  await site.api(`rooms/${room}/members`, { users: [first], role: "moderator" });
  await see(rows.getByText("Moderator"));
  await site.api(`rooms/${room}/members/remove`, { users: [others[0]] });
  await see(page.getByText("6 members"));
  await until(() => rows.count(), 6);
  const sent = await takeCommands(t, page);
  assert.deepEqual([sent["room.get"], sent["room.members"]], [undefined, undefined]);
});

test("conversations without previews load in one request, and then follow the pushes", async (t) => {
  const [me, other, blocked] = newUsers(3);
  const rooms = await Promise.all(Array.from({ length: 12 }, () => newRoom([me, other, blocked])));
  const post = (room, user, text) => site.post(room, user, text, { preview: undefined });
  await Promise.all(rooms.map((room) => post(room, other, "first")));
  const page = await open(t, me);
  const list = page.getByRole("navigation");
  await until(() => list.getByText(/: first$/).count(), 12);
  const loading = await takeCommands(t, page);
  assert.deepEqual([loading.history, loading.histories], [undefined, 1]);

  const { offset } = await post(rooms[0], other, "second");
  await see(list.getByText(/: second$/));
  await site.api(`rooms/${rooms[0]}/messages/${offset}?user=${other}`, { body: { text: "edited" } }, "PUT");
  await see(list.getByText(/: edited$/));
  await post(rooms[0], blocked, "unwanted");
  await see(list.getByText(/: unwanted$/));
  const pushed = await takeCommands(t, page);
  assert.deepEqual([pushed.history, pushed.histories], [undefined, undefined]);

  await page.evaluate((user) => window.muster.block(user), blocked);
  await see(list.getByText(/: edited$/));
});
