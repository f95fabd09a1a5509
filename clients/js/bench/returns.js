// Measures the server's CPU time for a phone's return with nothing changed. The builds take turns, because the speed of
// a shared host varies. `make phone` runs it.
//
//   node returns.js NAME=BINARY,SDK_DIRECTORY...
import { Account } from "./account.js";
import { builds, startBuild } from "./builds.js";
import { Device, until } from "./device.js";

const ROUNDS = 10;
const RETURNS = 60; // in each round

async function prepare(/** @type {import("./builds.js").Build} */ build) {
  const { Muster, node } = await startBuild(build);
  const device = new Device(Muster, await new Account(node).fill(200));
  device.start();
  await device.settle();
  await device.openGroups();
  return { node, device, cpuMs: 0 };
}

async function reconnect(/** @type {Device} */ device) {
  device.muster.close();
  await device.muster.connect();
  await until(() => device.listIsReady && !device.unanswered);
}

const runs = await Promise.all(builds.map(prepare));
for (let round = 0; round < ROUNDS; round++) {
  for (const run of runs) {
    const before = await run.device.account.serverCpu();
    for (let i = 0; i < RETURNS; i++) await reconnect(run.device);
    run.cpuMs += (await run.device.account.serverCpu()) - before;
  }
}
const cells = runs.map(({ cpuMs }) => `${(cpuMs / ROUNDS / RETURNS).toFixed(1)} ms`);
console.log(`| The server's CPU for a return with nothing changed | ${cells.join(" | ")} |`);
await Promise.all(runs.map(({ node }) => node.stop()));
process.exit();
