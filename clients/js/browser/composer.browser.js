import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { Site, assertAccessible, until } from "./harness.js";
import { PHONE, act, button, choose, confirm, field, gone, row, say, see } from "./steps.js";

const site = new Site({ fixtures: "composer.jsx" });
before(() => site.start());
after(() => site.stop());

const CONTRACT = { name: "contract.txt", mimeType: "text/plain", buffer: Buffer.from("Sign here") };

function deferred() {
  let resolve;
  const promise = new Promise((settle) => (resolve = settle));
  return { promise, resolve };
}

/** Creates a room, and opens it as a new user. `prepare` can set up the page before it loads. */
async function openRoom(t, { query = "", others = [], options, prepare } = {}) {
  const [user, room] = [randomUUID(), `team:${randomUUID()}`];
  await site.api("rooms", { room, members: [user, ...others] });
  const page = await site.open(t, "/token", options);
  await prepare?.(page);
  await page.goto(`${site.origin}/fixtures.html?as=${user}&room=${room}&${query}`);
  await page.waitForFunction((room) => window.muster?.viewState("messages", room).status === "ready", room);
  const stored = async () => (await site.api(`rooms/${room}/messages`)).messages.filter(({ body }) => body);
  const texts = async () => (await stored()).map(({ body }) => body.text).join("|");
  return { page, user, room, stored, texts };
}

/** Holds the uploads of a page and its sibling tabs until `release` is called, with a status to make them fail. */
async function holdUploads(page) {
  const gate = deferred();
  const line = { requests: 0, status: 0 };
  line.release = (status = 0) => {
    line.status = status;
    gate.resolve();
  };
  await page.context().route(`http://${site.address}/**`, async (route) => {
    if (route.request().method() !== "PUT") return route.continue();
    line.requests++;
    await gate.promise;
    const headers = { "Access-Control-Allow-Origin": "*" };
    await (line.status ? route.fulfill({ status: line.status, headers }) : route.continue()).catch(() => {});
  });
  return line;
}

const attach = (page, file) => page.locator("input[type=file]").setInputFiles(file);
const attachPicture = (page, width, height) =>
  field(page).evaluate(
    async (textarea, [width, height]) => {
      const context = new OffscreenCanvas(width, height).getContext("2d");
      context.fillStyle = "teal";
      context.fillRect(0, 0, width, height);
      const clipboardData = new DataTransfer();
      const file = new File([await context.canvas.convertToBlob(), "GPS"], "shot.png", { type: "image/png" });
      clipboardData.items.add(file);
      textarea.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, clipboardData }));
      return file.size;
    },
    [width, height],
  );
const download = async (page, message) => {
  const [{ url }] = await page.evaluate((message) => window.muster.fileUrls(message), message);
  return (await fetch(url)).text();
};
const savedFiles = (page) =>
  page.evaluate(async () => {
    const result = (request) => new Promise((resolve) => request.addEventListener("success", resolve));
    const db = (await result(indexedDB.open("muster"))).target.result;
    const keys = (await result(db.transaction("items").objectStore("items").getAllKeys())).target.result;
    return keys.filter((key) => key.startsWith("muster.file.")).length;
  });

test("Enter moves a message and its files into the timeline, and later messages wait for it", async (t) => {
  const { page, stored, texts } = await openRoom(t);
  const line = await holdUploads(page);
  await attach(page, CONTRACT);
  await until(() => line.requests, 1);
  await say(page, "Here is the contract");
  await page.keyboard.type("Please do not sign\nAnd th");
  await see(row(page, "Here is the contract").getByText("contract.txt"));
  await see(row(page, "Please do not sign").getByRole("img", { name: "Sending" }));
  await assertAccessible(page);
  assert.equal(await texts(), "");
  line.release();
  await until(texts, "Here is the contract|Please do not sign");
  assert.equal(await field(page).inputValue(), "And th");
  assert.equal(await download(page, (await stored())[0]), "Sign here");
  assert.equal(line.requests, 1, "the message takes over the running upload");
});

test("an unsent picture has a preview and shows its progress", async (t) => {
  const { page } = await openRoom(t);
  const line = await holdUploads(page);
  await attachPicture(page, 64, 48);
  await say(page, "Look");
  const picture = row(page, "Look").getByRole("img", { name: "shot.png" });
  const loaded = () => picture.evaluate((img) => `${new URL(img.src).protocol}${img.naturalWidth}`);
  await until(loaded, "blob:64");
  await see(row(page, "Look").getByRole("progressbar"));
  await assertAccessible(page);
  line.release();
  await until(loaded, "http:64");
  await gone(page.getByRole("progressbar"));
});

test("a message whose upload fails can be retried, and one that is uploading can be discarded", async (t) => {
  const { page, stored, texts } = await openRoom(t);
  const line = await holdUploads(page);
  for (const text of ["discarded", "retried"]) {
    await attach(page, CONTRACT);
    await say(page, text);
    await see(row(page, text));
  }
  await until(() => line.requests, 2);
  const aborted = page.waitForEvent("requestfailed", (request) => request.method() === "PUT");
  await act(row(page, "discarded"), "Discard");
  await aborted;
  line.release(413);
  await see(row(page, "retried").getByText("The upload failed."));
  line.release();
  await button(row(page, "retried"), "Retry").click();
  await until(texts, "retried");
  assert.equal(await download(page, (await stored())[0]), "Sign here");
  await page.reload();
  await see(row(page, "retried"));
  assert.equal(await field(page).inputValue(), "");
});

test("with a cache, a message that was written offline survives a reload with its files", async (t) => {
  let online = true;
  const sockets = [];
  const prepare = (page) =>
    page.routeWebSocket(/v1\/ws/, (socket) =>
      online ? sockets.push(socket) && socket.connectToServer() : socket.close(),
    );
  const { page, stored, texts } = await openRoom(t, { query: "cache", prepare });
  await page.route(`http://${site.address}/**`, (route) => (online ? route.continue() : route.abort()));
  online = false;
  await sockets[0].close();
  await page.waitForFunction(() => !window.muster.connected);
  await attach(page, CONTRACT);
  await say(page, "first");
  await say(page, "second");
  await see(row(page, "second"));
  await until(() => savedFiles(page), 1);
  await page.reload();
  await see(row(page, "first").getByText("contract.txt"));
  online = true;
  await page.reload();
  await until(texts, "first|second");
  assert.equal(await download(page, (await stored())[0]), "Sign here");
  await until(() => savedFiles(page), 0);

  await page.unrouteAll();
  await holdUploads(page);
  await attach(page, CONTRACT);
  await say(page, "third");
  await until(() => savedFiles(page), 1);
  await page.evaluate(() => window.muster.bye());
  await until(() => savedFiles(page), 0);
});

test("another tab leaves an upload alone, and reports the file as lost if its store lacks it", async (t) => {
  const { page, texts } = await openRoom(t, { query: "forgetful" });
  const line = await holdUploads(page);
  await attach(page, CONTRACT);
  await say(page, "first");
  await see(row(page, "first"));
  const other = await page.context().newPage();
  await other.goto(page.url());
  await say(other, "second");
  await until(() =>
    other.evaluate(async () => (await navigator.locks.query()).pending.some(({ name }) => /upload/.test(name))),
  );
  assert.equal(await texts(), "");
  assert.equal(line.requests, 1);
  await page.close();
  await see(button(row(other, "first"), "Discard").and(other.locator(".mu-button")));
  await until(texts, "second");
  await see(row(other, "first").getByText("Attach the file again."));
  await gone(button(other, "Retry"));
  await button(row(other, "first"), "Edit").click();
  await until(() => field(other).inputValue(), "first");
  await gone(row(other, "first"));
});

test("a long screenshot keeps its proportions within an area, or is sent as the original", async (t) => {
  const { page, stored, texts } = await openRoom(t);
  await attachPicture(page, 1280, 8000);
  await say(page, "scaled");
  await until(texts, "scaled");
  const size = await attachPicture(page, 1280, 8000);
  await page.getByRole("checkbox", { name: "Original" }).check();
  await see(page.getByText("An original keeps"));
  await assertAccessible(page);
  await say(page, "original");
  await until(texts, "scaled|original");
  const [scaled, original] = await stored();
  assert.deepEqual(scaled.body.pictures, [{ index: 0, width: 819, height: 5120 }]);
  assert.doesNotMatch(await download(page, scaled), /GPS$/);
  assert.deepEqual(original.body.pictures, [{ index: 0, width: 1280, height: 8000 }]);
  assert.equal(original.files[0].size, size);
});

test("mentions find any part of a name", async (t) => {
  const crowd = Array.from({ length: 30 }, () => `0${randomUUID().slice(1)}`);
  const [silva, lopez] = [`f${randomUUID().slice(1)}`, `f${randomUUID().slice(1)}`];
  await site.api(`users/${silva}/profile`, { name: "María Silva" }, "PUT");
  await site.api(`users/${lopez}/profile`, { name: "Maria Lopez" }, "PUT");
  const limits = [];
  const forward = (server, line) => {
    const command = JSON.parse(line);
    const members = command["room.members"];
    if (members) limits.push(members.limit ?? 0);
    server.send(JSON.stringify(command));
  };
  const prepare = (page) =>
    page.routeWebSocket(/v1\/ws/, (socket) => {
      const server = socket.connectToServer();
      socket.onMessage((frame) => {
        for (const line of frame.split("\n")) forward(server, line);
      });
    });
  const { page, stored, texts } = await openRoom(t, { others: [...crowd, silva, lopez], prepare });
  const options = async () => (await page.getByRole("option").allTextContents()).join();
  await field(page).pressSequentially("@Maria Si");
  await until(options, "María Silva");
  await assertAccessible(page);
  await page.keyboard.type("\nand @ope");
  await until(options, "Maria Lopez");
  await page.keyboard.press("Escape");
  await page.keyboard.type("z\n");
  await until(texts, "@María Silva and @opez");
  assert.deepEqual((await stored())[0].mentions, [silva]);
  assert.equal(Math.max(...limits), 20);
});

test("an app adds a button, and a hook that adds link previews or cancels", async (t) => {
  const { page, stored, texts } = await openRoom(t, { query: "hooks" });
  const backend = deferred();
  await page.route("**/preview?*", async (route) => route.fulfill({ json: await backend.promise }));
  await say(page, "See https://example.com/hike");
  await say(page, "my password");
  await button(page, "Greet").click();
  await field(page).press("Enter");
  await field(page).fill("typing");
  await see(page.getByRole("status").filter({ hasText: "See https://example.com/hike" }));
  await assertAccessible(page);
  backend.resolve({ title: "A hike in the Alps" });
  await until(texts, "See https://example.com/hike|Hello!");
  await see(row(page, "See").getByText("A hike in the Alps"));
  assert.equal(await field(page).inputValue(), "my password\ntyping");

  await say(page, "crash");
  await see(page.locator(".mu-toast p"));
  assert.equal(await field(page).inputValue(), "crash");
  await field(page).fill("");
  await field(page).press("ArrowUp");
  await say(page, "Hello https://example.com");
  await until(async () => (await stored()).some(({ body }) => body.text.startsWith("Hello h") && body.link));
});

test("the hook also changes or cancels a forwarded copy", async (t) => {
  const { page, user, room } = await openRoom(t, { query: "hooks" });
  const target = `team:${randomUUID()}`;
  await site.api("rooms", { room: target, members: [user], document: { public: { title: "Archive" } } });
  await see(page.getByRole("navigation").getByText("Archive"));
  assert.equal(await button(page, "Record a voice message").count(), 0, "voice messages are opt-in");
  await page.route("**/preview?*", (route) => route.fulfill({ json: { title: "Alps" } }));
  for (const text of ["my password", "See https://example.com"]) {
    await site.post(room, user, text);
    await see(row(page, text));
    await choose(row(page, text), "Forward");
    await page.getByRole("checkbox", { name: "Archive" }).check();
    await confirm(page, "Forward");
    await gone(page.getByRole("dialog"));
  }
  const copy = await until(async () => (await site.api(`rooms/${target}/messages`)).messages.find((m) => m.body));
  assert.deepEqual(copy.body, { text: "See https://example.com", forwarded: true, link: { title: "Alps" } });
});

test("a forwarded copy of typed text is still marked as typed", async (t) => {
  const { page, user, room } = await openRoom(t);
  const target = `team:${randomUUID()}`;
  await site.api("rooms", { room: target, members: [user], document: { public: { title: "Archive" } } });
  await see(page.getByRole("navigation").getByText("Archive"));
  const body = { text: String.raw`grep a\.b`, markdown: false };
  await site.post(room, user, body.text, { body });
  await choose(row(page, body.text), "Forward");
  await page.getByRole("checkbox", { name: "Archive" }).check();
  await confirm(page, "Forward");
  const copy = await until(async () => (await site.api(`rooms/${target}/messages`)).messages.find((m) => m.body));
  assert.deepEqual(copy.body, { ...body, forwarded: true });
});

test("a voice message is recorded, cancelled and sent, and a refused microphone is explained", async (t) => {
  const prepare = (page) =>
    page.addInitScript(() => {
      window.streams = [];
      navigator.mediaDevices.getUserMedia = async () => {
        if (!window.allowed) throw new DOMException("Permission denied", "NotAllowedError");
        const audio = new AudioContext();
        const [tone, microphone] = [audio.createOscillator(), audio.createMediaStreamDestination()];
        tone.connect(microphone);
        tone.start();
        Object.assign(window, { audio }).streams.push(microphone.stream);
        return microphone.stream;
      };
    });
  const { page, stored } = await openRoom(t, { options: PHONE, prepare });
  const live = () => page.evaluate(() => window.streams.filter((stream) => stream.active).length);
  const record = async () => {
    await button(page, "Record a voice message").tap();
    await see(page.getByRole("timer"));
  };
  await button(page, "Record a voice message").tap();
  await see(page.getByText("The microphone is blocked."));
  await page.evaluate(() => Object.assign(window, { allowed: true }).allowed);
  await record();
  await assertAccessible(page);
  await page.keyboard.press("Escape");
  await gone(page.getByRole("timer"));
  await until(live, 0);

  await record();
  const from = await page.evaluate(() => window.audio.currentTime);
  await page.waitForFunction((from) => window.audio.currentTime > from + 0.6, from);
  await page.keyboard.press("Enter");
  const message = await until(async () => (await stored())[0]);
  assert.match(message.files[0].type, /^audio\//);
  const seconds = await page.evaluate(async (message) => {
    const [{ url }] = await window.muster.fileUrls(message);
    return (await window.audio.decodeAudioData(await (await fetch(url)).arrayBuffer())).duration;
  }, message);
  assert.ok(seconds > 0.1, `${seconds} s`);

  await record();
  const again = await page.evaluate(() => window.audio.currentTime);
  await page.waitForFunction((from) => window.audio.currentTime > from + 0.6, again);
  await button(page, "Back").tap();
  await until(live, 0);
  await page.locator("nav button").first().tap();
  await see(page.locator(".mu-upload").getByText("Voice message"));
  assert.equal((await stored()).length, 1);
});

test("the mention picker takes a full-width ＠, and ignores hidden IDs", async (t) => {
  const [bob, ann] = [`a${randomUUID().slice(1)}`, randomUUID()];
  await site.api(`users/${bob}/profile`, { name: "Bob" }, "PUT");
  await site.api(`users/${ann}/profile`, { name: "Ann" }, "PUT");
  const { page } = await openRoom(t, { others: [bob, ann] });
  await field(page).fill("＠");
  await see(page.getByRole("option", { name: "Bob" }));
  await page.keyboard.type("a");
  await until(async () => (await page.getByRole("option").allTextContents()).join(), "Ann");
  await page.keyboard.press("Enter");
  await until(() => field(page).inputValue(), "@Ann ");
});

test("a failure in another chat names that chat, and its text survives a reload", async (t) => {
  const { page, user, room } = await openRoom(t);
  const other = `team:${randomUUID()}`;
  await site.api("rooms", { room: other, members: [user], document: { public: { title: "Sales" } } });
  await site.post(room, user, "News");
  const open = (text) => page.locator("nav").getByText(text).click();
  const line = await holdUploads(page);
  await open("Sales");
  await attach(page, CONTRACT);
  await say(page, "Sign it");
  await see(row(page, "Sign it"));
  await open("News");
  await see(row(page, "News"));
  line.release(413);
  await see(page.getByText("Sales: Not sent. The upload failed."));

  await site.api(`users/${user}/mute`, {}, "PUT");
  await choose(row(page, "News"), "Forward");
  await page.getByRole("checkbox", { name: "Sales" }).check();
  await confirm(page, "Forward");
  await see(page.getByText(/^Sales: Not sent. .*muted/));
  await page.reload();
  await open("Sales");
  await see(row(page, "Sign it").getByText("Not sent. The upload failed."));
});

test("a message that fails after a reload has a notice, and stays marked in the list", async (t) => {
  const { page, user } = await openRoom(t);
  await site.api("rooms", { room: `team:${randomUUID()}`, members: [user], document: { public: { title: "Sales" } } });
  const line = await holdUploads(page);
  await page.locator("nav").getByText("Sales").click();
  await attach(page, CONTRACT);
  await say(page, "Sign it");
  await see(row(page, "Sign it"));
  await page.evaluate(() => window.muster.saved());
  await page.reload();
  await see(page.locator("nav").getByText("Sales"));
  line.release(413);
  await see(page.getByText("Sales: Not sent. The upload failed."));
  await page.reload();
  await page.locator("nav").getByText("Not sent. Sign it").click();
  await button(row(page, "Sign it"), "Discard").click();
  await gone(page.getByText("Not sent."));
});

for (const query of ["cache", ""]) {
  test(`a reload during an upload counts the file once, ${query ? "with" : "without"} a cache`, async (t) => {
    const { page, stored, texts } = await openRoom(t, { query });
    const line = await holdUploads(page);
    const reserved = page.waitForRequest((request) => request.method() === "PUT");
    await attach(page, CONTRACT);
    await say(page, "Sign it");
    await see(row(page, "Sign it"));
    await until(() => line.requests, 1);
    await until(() => savedFiles(page), 1);
    await page.reload();
    line.release();
    await until(texts, "Sign it");
    const [message] = await stored();
    assert.ok((await reserved).url().includes(message.files[0].id));
    assert.equal(await download(page, message), "Sign here");
  });
}

test("after a restore, nothing refers to the message that has taken a lost one's offset", async (t) => {
  let online = true;
  const prepare = (page) =>
    page.routeWebSocket(/v1\/ws/, (socket) => (online ? socket.connectToServer() : socket.close()));
  const { page, room, stored, texts } = await openRoom(t, { others: ["bob"], prepare });
  await page.route(`http://${site.address}/**`, (route) => (online ? route.continue() : route.abort()));
  site.backUp();
  await site.post(room, "bob", "Lunch?");
  await choose(row(page, "Lunch?"), "Reply in thread");
  await field(page, "Reply").fill("Threaded");
  await act(row(page, "Lunch?"), "Reply");
  online = false;
  await site.restore();
  await say(page, "Queued");
  await act(row(page, "Lunch?"), "Reply");
  await field(page).fill("Drafted");
  await site.post(room, "bob", "Cancel?");
  online = true;
  await page.evaluate(() => window.dispatchEvent(new Event("online")));
  await see(row(page, "Cancel?"));
  await gone(page.getByText("Reply to bob"));
  await gone(field(page, "Reply"));
  await button(row(page, "Queued"), "Retry").click();
  await until(() => field(page).inputValue(), "Threaded\nDrafted");
  await field(page).press("Enter");
  await until(texts, "Cancel?|Queued|Threaded\nDrafted");
  assert.ok((await stored()).every(({ reply_to }) => !reply_to));
});

test("with a tab for each of two apps, a restart posts each message only in its own", async (t) => {
  const { page: first, user, room } = await openRoom(t, { query: "cache" });
  const texts = async (app = "default") => {
    const { messages } = await site.api(`rooms/${room}/messages?app=${app}`);
    return messages.flatMap(({ body }) => body?.text ?? []).join("|");
  };
  await site.api("rooms?app=globex", { room, members: [user] });
  const second = await first.context().newPage();
  await second.goto(`${first.url()}&app=globex`);
  await second.waitForFunction(() => window.muster?.connected);
  await say(second, "Hello");
  await until(() => texts("globex"), "Hello");
  await site.stopMuster();
  await say(first, "For the first");
  await see(row(first, "For the first"));
  await say(second, "For Globex");
  await see(row(second, "For Globex"));
  await site.startMuster();
  for (const page of [first, second]) await say(page, "End"); // follows all that the tab has queued
  await until(async () => (await texts()).includes("End") && (await texts("globex")).includes("End"));
  assert.deepEqual([await texts(), await texts("globex")], ["For the first|End", "Hello|For Globex|End"]);
});

test("Enter right after a click on a mention sends the message", async (t) => {
  const { page, texts } = await openRoom(t, { others: ["quentin"] });
  await field(page).pressSequentially("@quen");
  await page.getByRole("option", { name: /quentin/ }).evaluate(async (option) => {
    option.click();
    await new Promise(queueMicrotask); // the click renders, but no later task runs, as on a busy device
    const enter = new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true });
    document.querySelector("textarea").dispatchEvent(enter);
  });
  await until(async () => (await texts()).includes("quentin"));
});

test("an edit places the caret before the user can type or select", async (t) => {
  const { page, texts } = await openRoom(t);
  await say(page, "first");
  await until(texts, "first");
  await act(row(page, "first"), "Message actions");
  const caret = await page.getByRole("menuitem", { name: "Edit" }).evaluate(async (item) => {
    item.click();
    await Promise.resolve(); // React renders a click in a microtask
    return [document.activeElement.value, document.activeElement.selectionStart];
  });
  assert.deepEqual(caret, ["first", 5]);
});
