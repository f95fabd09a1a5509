// The kit inside other people's pages: their props, style sheets, shortcuts and navigation.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Site, assertAccessible, reference, until } from "./harness.js";
import { PHONE, button, field, gone, row, say, see } from "./steps.js";
import { MARKDOWN, assertSameStyles, buildFrameworks, readStyles } from "./styles.js";

const site = new Site({ fixtures: "guest.jsx" });
before(() => site.start());
after(() => site.stop());

const openApp = (t, user, room, props) => site.open(t, `/fixtures.html?as=${user}&room=${room}&props=${props}`);

/** Creates a room in which Maria has written to a new user. */
async function createChat() {
  const [user, maria, room] = [randomUUID(), randomUUID(), `team:${randomUUID()}`];
  await site.api(`users/${maria}/profile`, { name: "Maria Silva" }, "PUT");
  await site.api("rooms", { room, members: [user, maria], document: { public: { title: "Orders" } } });
  await site.post(room, maria, "Hello");
  return { user, maria, room };
}

test("no prop blanks the app", async (t) => {
  const { user, room } = await createChat();
  const page = await openApp(t, user, room, "posix");
  const switchTo = (props) => page.goto(page.url().replace(/\w+$/, props));
  await see(page.getByText("hoje"));
  assert.equal(await page.locator(".mu").getAttribute("lang"), "pt-BR");

  await switchTo("invalid");
  await see(row(page, "Hello"));
  await see(page.getByRole("heading", { name: "Chats" }));
  await see(page.getByText("2 members"));

  await switchTo("failing");
  await see(row(page, "Hello"));
  await see(page.locator(".mu-main").getByText("This cannot be shown"));
  await button(page, "New chat").click();
  await say(page, "It still works");
  await see(row(page, "It still works"));

  await switchTo("clientless");
  await see(page.getByText("This cannot be shown"));
  await see(page.getByRole("heading", { name: "The app" }));
});

test("no UUID shows while profiles load", async (t) => {
  const { user, maria, room } = await createChat();
  await site.api(`users/${user}/profile`, { name: "Ann Lee" }, "PUT");
  await site.post(room, user, "Hi"); // the name of the last author comes with the conversation
  const page = await site.open(t, "/token");
  const held = [];
  let holding = true;
  await page.routeWebSocket(/v1\/ws/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => {
      for (const line of frame.split("\n")) {
        if (holding && line.includes('"profiles"')) held.push(() => server.send(line));
        else if (line) server.send(line);
      }
    });
  });
  await page.goto(`${site.origin}/fixtures.html?as=${user}&room=${room}`);
  await see(row(page, "Hello").getByText("Someone"));
  assert.doesNotMatch(await page.locator("body").ariaSnapshot(), new RegExp(`${user}|${maria}`));
  holding = false;
  for (const send of held) send();
  await see(row(page, "Hello").getByText("Maria Silva"));
});

test("without a connection, no URL or room ID shows", async (t) => {
  const page = await site.open(t, "/token");
  await page.routeWebSocket(/v1\/ws/, (socket) => socket.close());
  await page.route(/v1\/sse/, (route) => route.abort());
  await page.goto(`${site.origin}/fixtures.html?as=${randomUUID()}&room=team:${randomUUID()}`);
  await see(page.getByText(/^Connecting… \(.+\)/));
  assert.doesNotMatch(await page.locator("body").ariaSnapshot(), /:\/\/|[\da-f]{8}-/);
});

test("Tailwind and Bootstrap don't change the kit, and the kit doesn't change their components", async (t) => {
  const frameworks = await buildFrameworks("browser/guest.jsx");
  const { user, maria, room } = await createChat();
  await site.post(room, "", MARKDOWN);
  await site.post(room, maria, "", { body: { order: 7 } });
  const page = await openApp(t, user, room, "card");
  await page.setViewportSize({ width: 1200, height: 1400 });
  await page.addStyleTag({ content: "#root { width: 1100px } * { transition: none !important }" });
  await see(button(page.locator(".mu"), "Track"));
  await button(page, "New chat").click();
  await see(page.getByRole("checkbox", { name: "Maria Silva" }));
  await page.mouse.move(0, 0);

  for (const [name, css] of Object.entries(frameworks)) {
    for (const place of ["prepend", "append"]) {
      await t.test(`${name}, ${place === "prepend" ? "before" : "after"} the kit's style sheet`, async () => {
        const { styled, plain, inside, outside } = await page.evaluate(readStyles, { css, place });
        assertSameStyles(inside, outside);
        assertSameStyles(styled, plain);
      });
    }
  }
});

/** Seats a new customer in a case with an agent, and serves a page with the widget at the returned path. */
async function createCase(attributes = "", claims = "") {
  const [user, agent, room] = [randomUUID(), randomUUID(), `case:${randomUUID()}`];
  const caps = [...JSON.parse(/## Support chat.*?```json(.*?)```/s.exec(reference)[1]), "room.create"];
  await site.api(`users/${agent}/profile`, { name: "Maria Silva" }, "PUT");
  await site.api("rooms", { room });
  await site.api(`rooms/${room}/join?user=${user}`, { type: "customer" });
  await site.api(`rooms/${room}/join?user=${agent}`, { type: "agent" });
  const body = `<script type="module" src="http://${site.address}/v1/ui/chat.js"></script>
    <muster-chat token-url="/token?as=${user}&caps=${caps}${claims}" support="case" floating
      ${attributes}></muster-chat>`;
  site.pages.set(`/${user}`, { body });
  return { agent, room, path: `/${user}` };
}

test("the support widget keeps its read state, stays open and keeps its transcript", async (t) => {
  const { agent, room, path } = await createCase("stay-open");
  const page = await site.open(t, path);
  const unread = (count) => see(page.getByText(`Chats: ${count} unread`));
  await site.post(room, agent, "How can I help?");
  await unread(1);
  await page.reload();
  await unread(1);
  await button(page, "Chats").click();
  await say(page, "My parcel is late");
  await see(row(page, "My parcel").getByRole("img", { name: "Sent" }));
  await page.reload();
  await see(row(page, "My parcel"));

  await button(page, "Chats").click();
  await page.reload();
  await site.post(room, agent, "It arrives **today**");
  await unread(1);
  await site.api(`rooms/${room}`, undefined, "DELETE");
  await button(page, "Chats").click();
  for (const reloads of [false, true]) {
    if (reloads) await page.reload();
    await see(page.getByText("This conversation has ended."));
    await see(row(page, "My parcel"));
    await see(row(page, "It arrives today").getByText("Maria Silva"));
  }
  await assertAccessible(page);

  await site.api(`users/${agent}?messages=erase`, undefined, "DELETE");
  await gone(row(page, "It arrives today"));
  await until(() => page.evaluate((id) => JSON.stringify(sessionStorage).includes(id), agent), false);
  await see(row(page, "My parcel"));

  await page.locator("muster-chat").evaluate(({ client }) => client.bye());
  await gone(row(page, "My parcel"));
  await until(() => page.evaluate(() => JSON.stringify(sessionStorage).includes("parcel")), false);
});

test("a guest's transcript outlasts their access to the agent's profile", async (t) => {
  const { agent, room, path } = await createCase("stay-open", "&only=case:*");
  await site.post(room, agent, "Solved");
  const page = await site.open(t, path);
  await button(page, "Chats").click();
  await see(row(page, "Solved").getByText("Maria Silva"));
  await site.api(`rooms/${room}`, undefined, "DELETE");
  await see(page.getByText("This conversation has ended."));
  await page.reload();
  await see(row(page, "Solved").getByText("Maria Silva"));

  await page.clock.setSystemTime(Date.now() + 86_400_000);
  await page.reload();
  const saved = () => page.evaluate(() => JSON.stringify(sessionStorage));
  await until(async () => new RegExp(`${agent}|Maria|Solved`).test(await saved()), false);
});

test("erasing an agent removes their messages from a guest's transcript", async (t) => {
  const { agent, room, path } = await createCase("", "&only=case:*");
  await site.post(room, agent, "Solved");
  const page = await site.open(t, path);
  await button(page, "Chats").click();
  await see(row(page, "Solved").getByText("Maria Silva"));
  await say(page, "Thanks");
  await see(row(page, "Thanks").getByRole("img", { name: "Sent" }));
  // This follows the widget's own request, which must be answered while the case is open.
  await page.locator("muster-chat").evaluate(({ client }, user) => client.commands.profiles({ users: [user] }), agent);
  await site.api(`rooms/${room}`, undefined, "DELETE");
  await see(page.getByText("This conversation has ended."));
  await site.api(`users/${agent}?messages=erase`, undefined, "DELETE");
  await gone(row(page, "Solved"));
});

test("the widget has methods and a position, and typing fires no shortcut of the page", async (t) => {
  const { room, path } = await createCase('position="top-left" style="--muster-offset-y: 40px"');
  const page = await site.open(t, path, { viewport: PHONE.viewport });
  const element = page.locator("muster-chat");
  assert.deepEqual(await button(page, "Chats").boundingBox(), { x: 16, y: 40, width: 56, height: 56 });
  await element.evaluate((chat) => {
    window.keys = [];
    for (const type of ["keydown", "keypress", "keyup"]) addEventListener(type, ({ key }) => window.keys.push(key));
    chat.open();
  });
  await see(page.getByRole("heading", { name: "Maria Silva" }));
  await site.post(room, "", "See https://a.example/b.");
  await see(page.getByRole("link", { name: "https://a.example/b", exact: true }));
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.doesNotMatch(loaded.join(), /lexer/);
  await site.post(room, "", "Day|Hours\n-|-\nMonday|9"); // its parser loads on demand
  await see(page.getByRole("cell", { name: "Monday" }));
  await field(page).pressSequentially("/k?");
  await button(page, "Emoji").click();
  await until(() => page.getByLabel("Search emoji").evaluate((input) => input.matches(":focus")));
  await page.keyboard.type("rocket");
  await see(page.locator('[data-active][aria-label="rocket"]'));
  assert.deepEqual(await page.evaluate(() => window.keys), []);
  await page.keyboard.press("Enter");
  await until(() => field(page).inputValue(), "/k?🚀");
  await element.evaluate((chat) => chat.close());
  await gone(field(page));

  await element.evaluate((chat) => {
    chat.setAttribute("strings", "de-AT");
    chat.open();
  });
  await see(field(page, "Nachricht"));
});

test("a pinned copy of the script works on another origin, and loads no script from the server", async (t) => {
  const section = reference.split("### Pin a copy")[1].replaceAll("s://chat.example", `://${site.address}`);
  const [, commands, body] = /```sh\n(.*?)```.*?```html\n(.*?)```/s.exec(section);
  execSync(commands, { cwd: join(site.folder, "dist") });
  const { user, maria, room } = await createChat();
  await site.post(room, maria, "**Bold**");
  site.pages.set("/pinned", {
    headers: { "Content-Security-Policy": "script-src 'self'" },
    body: body.replace("/token", `/token?as=${user}`).replace("team:general", room),
  });
  const page = await site.open(t, "/pinned");
  await see(page.locator("strong", { hasText: "Bold" }));
  await button(page, "Emoji").click();
  await page.getByRole("gridcell", { name: "grinning face", exact: true }).click();
  await button(page, "Senden").click();
  await until(async () => (await site.api(`rooms/${room}/messages`)).messages.at(-1).body.text, "😀");
});
