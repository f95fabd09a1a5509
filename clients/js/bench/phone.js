// Measures what a phone transfers, stores and costs when it returns. `make phone` runs it; see "A phone" in
// docs/internals/performance.md.
//
//   node phone.js NAME=BINARY,SDK_DIRECTORY...
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { startNode } from "../dist/muster.testing.js";
import { Account, CACHED_ROOMS } from "./account.js";
import { Device, until } from "./device.js";
import { slowLine } from "./line.js";

const RETURNS = 300;
const BACKGROUND_MS = 60_000;

const kilobytes = (/** @type {number} */ bytes) => `${(bytes / 1000).toFixed(1)} KB`;
const cost = (/** @type {Device} */ { traffic }) => `${kilobytes(traffic.bytes)}, ${traffic.roundTrips}`;

/** Restarts the app after something has happened without it, and returns the cost of catching up. */
async function returnAfter(/** @type {Device} */ device, meanwhile = async () => {}) {
  await device.stop();
  await meanwhile();
  device.start();
  await device.settle();
  return cost(device);
}

async function firstStart(/** @type {Device} */ device) {
  device.start(await slowLine(device.account.app.client("").url, 2_000, 100)); // later pages must not get ahead
  const hasTotal = () => device.listIsReady || "unreadTotal" in device.muster;
  const hasNames = () =>
    device.muster.conversations.slice(0, 12).every(({ user }) => !user || device.muster.profile(user));
  await until(() => device.muster.conversations.length >= 12 && hasNames() && hasTotal());
  const first = cost(device);
  await device.settle();
  return first;
}

async function openGroups(/** @type {Device} */ device) {
  for (const { room } of device.account.groups.slice(0, CACHED_ROOMS)) {
    device.muster.enter(room);
    await until(() => device.muster.viewState("messages", room).status === "ready");
    await device.muster.older(room);
    device.muster.leave(room);
  }
  await device.settle();
}

async function incomingMessage(/** @type {Device} */ device) {
  device.resetCounts();
  await device.account.post(device.account.groups[0], 1);
  await device.settle();
  return kilobytes(device.cache.written);
}

async function mutedBacklog(/** @type {Device} */ device) {
  const { backend, user, groups } = device.account;
  const mute = async (/** @type {number} */ muted_until) => {
    for (const { room } of groups.slice(0, 10)) await backend.conversation(user, room, { muted_until });
  };
  const result = await returnAfter(device, async () => {
    await mute(Date.now() + 3_600_000);
    for (const group of groups.slice(0, 10)) await device.account.post(group, 300);
  });
  await mute(0);
  await openGroups(device);
  return result;
}

/** The app returns from the background with a room on screen. */
async function slowReturn(/** @type {Device} */ device) {
  const { groups, app } = device.account;
  await device.stop();
  device.start(await slowLine(app.client("").url, 200, 200));
  const { muster } = device;
  const { room } = groups[0];
  muster.enter(room);
  await device.settle();
  await device.stop();
  const heads = new Map();
  for (const group of groups.slice(0, CACHED_ROOMS)) heads.set(group.room, await device.account.post(group, 100));
  device.resetCounts();
  const began = performance.now();
  muster.connect().catch(() => {});
  const hasRows = () => muster.conversations.every((c) => c.head >= (heads.get(c.room) ?? 0));
  const isShown = await until(() => hasRows() && muster.messages(room).at(-1)?.offset === heads.get(room));
  const shown = isShown ? `${((performance.now() - began) / 1000).toFixed(1)} s` : "not within 60 s";
  const ends = await device.settle().then(
    () => "",
    () => ", without end",
  );
  return `${shown}; ${device.traffic.sockets} socket(s)${ends}`;
}

async function wakeUps(/** @type {Device} */ device) {
  device.setAppState("background");
  await sleep(6_000);
  device.resetCounts();
  await sleep(BACKGROUND_MS);
  const { framesIn, sockets } = device.traffic;
  device.setAppState("active");
  await device.settle();
  return String(((framesIn + sockets) * 3_600_000) / BACKGROUND_MS);
}

/** Returns the server's CPU time for one return, without what an idle server uses in that time. */
async function serverCpu(/** @type {Device} */ device) {
  const { account, muster } = device;
  const [began, before] = [performance.now(), await account.serverCpu()];
  for (let i = 0; i < RETURNS; i++) {
    muster.close();
    await muster.connect();
    await until(() => device.listIsReady && !device.unanswered);
  }
  const [elapsed, after] = [performance.now() - began, await account.serverCpu()];
  await device.stop();
  await sleep(elapsed);
  const idle = (await account.serverCpu()) - after;
  device.start();
  await device.settle();
  return `${((after - before - idle) / RETURNS).toFixed(2)} ms`;
}

/**
 * @param {string} binary
 * @param {string} sdk
 */
async function measure(binary, sdk) {
  const { Muster } = await import(pathToFileURL(resolve(sdk, "muster.js")).href);
  const node = await startNode({ binary, flags: ["--user-rate", "100000", "--conn-rate", "1000"] });
  const device = new Device(Muster, await new Account(node).fill(200));
  const large = new Device(Muster, await new Account(node).fill(1_000));
  /** @type {Record<string, string>} */
  const results = { "First start, until the first screen": await firstStart(device) };
  await openGroups(device);
  results["Return with nothing changed"] = await returnAfter(device);
  large.start();
  await large.settle();
  await openGroups(large);
  results["The same with 1,000 conversations"] = await returnAfter(large);
  await large.stop();
  results["The server's CPU for a return with nothing changed"] = await serverCpu(device);
  const { account } = device;
  results["Return with one new message"] = await returnAfter(device, async () => {
    await account.post(account.groups[1], 1);
  });
  results["Written to the cache for one incoming message"] = await incomingMessage(device);
  results["Return after 300 messages in each of 10 muted groups"] = await mutedBacklog(device);
  results["Wake-ups in an hour in the background"] = await wakeUps(device);
  results["Return at 200 kbit/s, after 100 messages in each of 20 groups"] = await slowReturn(device);
  await device.stop();
  await node.stop();
  return results;
}

/** @type {[string, Record<string, string>][]} */
const columns = [];
for (const argument of process.argv.slice(2)) {
  const [, name = "", binary = "", sdk = ""] = /^(.+)=(.+),(.+)$/.exec(argument) ?? [];
  console.error(`measuring ${name}`);
  columns.push([name, await measure(binary, sdk)]);
}
const row = (/** @type {string[]} */ cells) => console.log(`| ${cells.join(" | ")} |`);
row(["Case; KB, round trips", ...columns.map(([name]) => name)]);
row(["---", ...columns.map(() => "---")]);
for (const name of Object.keys(columns[0]?.[1] ?? {})) row([name, ...columns.map(([, results]) => results[name])]);
process.exit();
