// Measures the server's CPU time for a phone's return with nothing changed. The builds take turns, because the speed of
// a shared host varies. `make phone` runs it.
//
//   node returns.js NAME=BINARY,SDK_DIRECTORY...
import { setTimeout as sleep } from "node:timers/promises";
import { Account } from "./account.js";
import { builds, startBuild } from "./builds.js";
import { Device, until } from "./device.js";

const PHONES = 20;
const ROUNDS = 25;
const AWAY_MS = 1_200; // long enough for the server to end a phone's subscriptions

async function prepare(/** @type {import("./builds.js").Build} */ build) {
  const { Muster, node } = await startBuild(build);
  const preparePhone = async () => {
    const device = new Device(Muster, await new Account(node).fill(200));
    device.start();
    await device.settle();
    await device.openGroups();
    await device.stop();
    return device;
  };
  return { node, devices: await Promise.all(Array.from({ length: PHONES }, preparePhone)) };
}

async function visit(/** @type {Device} */ device) {
  await device.muster.connect();
  await until(() => device.listIsReady && !device.unanswered);
  device.muster.close();
}

async function playRounds(/** @type {number} */ rounds) {
  for (let round = 0; round < rounds; round++) {
    for (const { devices } of runs) {
      for (const device of devices) await visit(device);
    }
    await sleep(AWAY_MS);
  }
}

/** Returns each server's CPU time during some work, in milliseconds. */
async function cpuDuring(/** @type {() => Promise<unknown>} */ work) {
  const read = () => Promise.all(runs.map(({ devices }) => devices[0].account.serverCpu()));
  const before = await read();
  await work();
  return (await read()).map((after, i) => after - before[i]);
}

const runs = await Promise.all(builds.map(prepare));
await playRounds(10); // until the work that the set-up has caused is over
const began = performance.now();
const busy = await cpuDuring(() => playRounds(ROUNDS));
const idle = await cpuDuring(() => sleep(performance.now() - began));
const cells = runs.map((_, i) => `${((busy[i] - idle[i]) / ROUNDS / PHONES).toFixed(2)} ms`);
console.log(`| The server's CPU for a return with nothing changed | ${cells.join(" | ")} |`);
await Promise.all(runs.map(({ node }) => node.stop()));
process.exit();
