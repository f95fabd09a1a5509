// Measures what a phone transfers and stores when it returns. `make phone` runs it; see "A phone" in
// docs/internals/performance.md.
//
//   node phone.js NAME=BINARY,SDK_DIRECTORY...
import { setTimeout as sleep } from "node:timers/promises";
import { Account, CACHED_ROOMS } from "./account.js";
import { builds, startBuild } from "./builds.js";
import { Device, until } from "./device.js";
import { slowLine } from "./line.js";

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
  device.line = await slowLine(device.account.app.client("").url, 2_000, 100); // later pages must not get ahead
  device.start();
  const hasTotal = () => device.listIsReady || "unreadTotal" in device.muster;
  const hasNames = () =>
    device.muster.conversations.slice(0, 12).every(({ user }) => !user || device.muster.profile(user));
  await until(() => device.muster.conversations.length >= 12 && hasNames() && hasTotal());
  const first = cost(device);
  device.line = undefined;
  await device.settle();
  return first;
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
  await device.openGroups();
  return result;
}

/** The app returns from the background with a room on screen. */
async function slowReturn(/** @type {Device} */ device) {
  const { groups, app } = device.account;
  const { muster } = device;
  const { room } = groups[0];
  muster.enter(room);
  await device.settle();
  await device.stop();
  device.line = await slowLine(app.client("").url, 200, 200);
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

async function measure(/** @type {import("./builds.js").Build} */ build) {
  const { Muster, node } = await startBuild(build);
  const device = new Device(Muster, await new Account(node).fill(200));
  const large = new Device(Muster, await new Account(node).fill(1_000));
  /** @type {Record<string, string>} */
  const results = { "First start, until the first screen": await firstStart(device) };
  await device.openGroups();
  results["Return with nothing changed"] = await returnAfter(device);
  large.start();
  await large.settle();
  await large.openGroups();
  results["The same with 1,000 conversations"] = await returnAfter(large);
  await large.stop();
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
for (const build of builds) {
  console.error(`measuring ${build.name}`);
  columns.push([build.name, await measure(build)]);
}
const row = (/** @type {string[]} */ cells) => console.log(`| ${cells.join(" | ")} |`);
row(["Case; KB, round trips", ...columns.map(([name]) => name)]);
row(["---", ...columns.map(() => "---")]);
for (const name of Object.keys(columns[0]?.[1] ?? {})) row([name, ...columns.map(([, results]) => results[name])]);
process.exit();
