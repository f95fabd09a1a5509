// Measures the client's CPU time with a large account, against a scripted socket.
//
//   node large.js [ROUNDS]
import { mock } from "node:test";
import { Muster } from "../dist/muster.js";
import { Store } from "./device.js";

const CONVERSATIONS = 2_000;
const UNREAD = 500;
const ROUNDS = Number(process.argv[2] ?? 300);
const TOKEN = `e30.${Buffer.from('{"sub":"ann"}').toString("base64url")}.x`;
const TEXT = "Are we still on for tomorrow? I can bring the slides and some coffee.";
const SESSION = { revision: 6, app: "default", user: "ann", session_id: "s1", ping_ms: 1e8, done: true };
const RATE = { interval_us: 1, burst: 1e6 };
const LIMITS = { commands: RATE, casts: RATE, acks: RATE, typing_ms: 3_000, watches: 5_000 };

/** Three quarters are direct rooms. */
const rows = Array.from({ length: CONVERSATIONS }, (_, n) => {
  const room = n % 4 ? `direct:${n}` : `group:${n}`;
  const last = { room, offset: 5, from: `user${n}`, at: n + 1, preview: TEXT };
  const kind = n % 4 ? { user: last.from } : { members: 10, public: { title: `Group number ${n}` } };
  const position = { head: 5, acked: 5, read: 5, ticks: { delivered: 5, read: 4 } };
  return { room, epoch: "0000000000000001", at: last.at, last, segment: `${n % 16}`, ...kind, ...position };
});
const profiles = rows.map(({ last }, n) => ({ user: last.from, name: `Contact number ${n}` }));

class Socket {
  /** @type {Socket} */
  static latest;
  readyState = 1;
  /** @type {Record<string, any>} the client sets its handlers here */
  handlers = this;
  constructor() {
    Socket.latest = this;
    queueMicrotask(() => this.handlers.onopen());
  }
  send(/** @type {string} */ text) {
    const { id, ...command } = JSON.parse(text);
    const [method = ""] = Object.keys(command);
    const sync = command.connect?.sync?.token ? {} : { reset_all: true, token: "t", conversations: rows, profiles };
    const reply = command.connect ? { ...SESSION, limits: LIMITS, sync } : {};
    if (id && method !== "read" && method !== "sync") queueMicrotask(() => this.receive({ id, [method]: reply }));
  }
  receive(/** @type {object} */ message) {
    this.handlers.onmessage({ data: JSON.stringify(message) });
  }
  close() {}
}

/** Returns the CPU time of some work and of its promises in ms, with that of the compiler and the garbage collector. */
async function cpuOf(/** @type {() => unknown} */ work) {
  const before = process.cpuUsage();
  await work();
  await new Promise(setImmediate);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

/**
 * Prints the mean CPU time of some work, and of the saves that follow it.
 * @param {string} name
 * @param {number} rounds
 * @param {(round: number) => unknown} work
 */
async function measure(name, rounds, work) {
  let working = 0;
  let saving = 0;
  for (let round = 0; round < rounds; round++) {
    working += await cpuOf(() => work(round));
    saving += await cpuOf(() => mock.timers.tick(1_000));
  }
  console.log(`| ${name} | ${(working / rounds).toFixed(2)} ms | ${(saving / rounds).toFixed(2)} ms |`);
}

mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"], now: Date.now() });
const storage = new Store();
const muster = new Muster({
  url: "ws://scripted/v1/ws",
  token: TOKEN,
  WebSocket: /** @type {never} */ (Socket),
  conversations: true,
  storage,
  cache: { store: new Store(), user: "ann" },
});
muster.addEventListener("conversations", () => muster.unreadTotal);
muster.addEventListener("error", ({ detail }) => console.error(detail));
console.log("| Case | CPU | Saving, in later tasks |\n|---|---|---|");
await measure("The first start", 1, () => muster.connect());
await measure("One message", ROUNDS, (round) => {
  const { room, last } = /** @type {(typeof rows)[0]} */ (rows[(round % 20) * 7]);
  const offset = 6 + Math.floor(round / 20);
  const message = { ...last, room, offset, at: Date.now(), body: { text: TEXT } };
  Socket.latest.receive({ push: { messages: [message] } });
});
await measure("A return with nothing changed", ROUNDS, async () => {
  muster.close();
  await muster.connect();
});
const unread = rows.slice(-UNREAD).map((row) => ({ ...row, head: 6, acked: 6, unread: 1, unread_visible: 1 }));
await cpuOf(() => Socket.latest.receive({ push: { conversations: unread } }));
storage.written = 0;
await measure(`Marking ${UNREAD} conversations as read`, 1, () => {
  for (const { room } of unread) muster.read(room);
});
console.log(`| Written to the queue for those | ${Math.round(storage.written / 1_000)} KB | |`);
process.exit();
