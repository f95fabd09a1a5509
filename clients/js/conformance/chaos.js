// Runs the users of a drill for `muster chaos --clients`. lab/chaos/app_process.go defines the messages.
//
//     node chaos.js websocket|sse [MODULE]    MODULE is a build of this SDK, by default ../dist/muster.js
//     node chaos.js pusher MODULE             MODULE is the directory of the package pusher-js
import { createHmac } from "node:crypto";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import WebSocket from "ws";

/**
 * @typedef {object} Request
 * @property {string} id
 * @property {"hello" | "connect" | "enter" | "join" | "play" | "queue" | "send" | "bye" | "close"} op
 * @property {string} user
 * @property {string} target
 * @property {string} token
 * @property {string[]} users
 * @property {boolean} [visitor]
 * @property {number} think_ms
 * @property {string} client_id
 * @property {string} [device]
 *
 * @typedef {Partial<Record<Request["op"], (request: Request) => unknown>>} App
 */

const [transport, path = ""] = process.argv.slice(2);
if (!["websocket", "sse", "pusher"].includes(transport)) throw new Error("usage: chaos.js websocket|sse|pusher MODULE");
const library = transport === "pusher"
  ? createRequire(import.meta.url)(resolve(path))
  : await import(path ? pathToFileURL(path).href : "../dist/muster.js");
let pusherSecret = "";

/** @param {object} message */
function write(message) {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

/**
 * Reports what the app of `user` shows.
 * @param {string} user
 * @param {"connection" | "presence" | "room"} event
 * @param {string} about
 * @param {boolean} present
 */
function report(user, event, about, present, reason = "") {
  write({ user, event, about, present, reason });
}

/**
 * @param {import("../dist/muster.js").Lobby} lobby
 * @param {number} thinkMs
 */
async function answerTurns(lobby, thinkMs) {
  for (;;) {
    await lobby.until(() => lobby.game?.myTurn);
    await sleep(thinkMs);
    await lobby.game?.move(1).catch(console.error);
  }
}

/**
 * @param {Request} request
 * @returns {App}
 */
function musterApp({ user, target: url, token, device }) {
  /** @type {import("../dist/muster.js").Muster} */
  const muster = new library.Muster({ url, token, transport, WebSocket, deviceId: device });
  muster.addEventListener("state", ({ detail: { state, code, reason } }) => {
    if (state !== "connecting") report(user, "connection", muster.node, state === "connected", `${code} ${reason}`);
  });
  for (const type of /** @type {const} */ (["enter", "update", "leave"])) {
    muster.addEventListener(type, ({ detail }) => {
      const { state, reason, text } = detail.presence;
      if (state !== "unknown") report(user, "presence", detail.user, state !== "offline", reason);
      if (text) write({ user, event: "status", about: detail.user, text });
    });
  }
  return {
    connect: () => muster.connect(),
    enter: ({ target, users, visitor = false }) => new Promise((entered, failed) => {
      muster.watch(users);
      const room = muster.enter(target, { subscribe_only: visitor });
      muster.addEventListener("room", ({ detail }) => {
        if (detail.room !== target) return;
        if (detail.error) return failed(detail.error);
        for (const occupant of detail.enter) report(user, "room", occupant.user, true);
        for (const occupant of detail.leave) report(user, "room", occupant.user, false, occupant.reason);
        entered([...room.occupants.keys()]);
      });
    }),
    join: ({ target }) => muster.lobbies.join({ room: target }),
    async play({ target, think_ms }) {
      const lobby = await muster.lobbies.join({ room: target });
      answerTurns(lobby, think_ms).catch(console.error);
      await lobby.ready();
    },
    queue: ({ target }) => muster.lobbies.queue({ pool: target, attributes: { key: user }, ttl_ms: 3_600_000 }),
    send: ({ target, client_id }) => muster.publish(target, 1, { client_id }),
    bye: () => muster.bye(),
    close: () => muster.close(),
  };
}

/**
 * Returns the options with which pusher-js signs in and subscribes as a user, without a backend.
 * @param {string} user
 */
function pusherAuthorization(user) {
  /** @typedef {(to: {socketId: string, channelName: string}, done: (e: null, data: object) => void) => void} Auth */
  /** @param {string} text */
  const sign = (text) => `${pusherSecret}:${createHmac("sha256", pusherSecret).update(text).digest("hex")}`;
  const user_data = JSON.stringify({ id: user });
  const channel_data = JSON.stringify({ user_id: user });
  /** @type {Auth} */
  const signIn = (to, done) => done(null, { user_data, auth: sign(`${to.socketId}::user::${user_data}`) });
  /** @type {Auth} */
  const subscribe = (to, done) =>
    done(null, { channel_data, auth: sign(`${to.socketId}:${to.channelName}:${channel_data}`) });
  return { userAuthentication: { customHandler: signIn }, channelAuthorization: { customHandler: subscribe } };
}

/**
 * @param {Request} request
 * @returns {App}
 */
function pusherApp({ user, target }) {
  const { hostname, port } = new URL(target);
  const pusher = new (library.Pusher ?? library)(pusherSecret, {
    cluster: "", wsHost: hostname, wsPort: port, wssPort: port, forceTLS: true, enabledTransports: ["ws", "wss"],
    enableStats: false, ...pusherAuthorization(user),
  });
  const { connection } = pusher;
  connection.bind("state_change", () => report(user, "connection", "", connection.state === "connected"));
  pusher.signin();
  return {
    connect: () => new Promise((connected) => connection.bind("connected", connected)),
    enter: ({ target, users }) => new Promise((entered, failed) => {
      const channel = pusher.subscribe(`presence-${target}`);
      const show = () => {
        for (const other of users) report(user, "room", other, Boolean(channel.members.get(other)));
        entered(Object.keys(channel.members.members));
      };
      for (const type of ["subscription_succeeded", "member_added", "member_removed"]) {
        channel.bind(`pusher:${type}`, show);
      }
      channel.bind("pusher:subscription_error", failed);
    }),
    close: () => pusher.disconnect(),
  };
}

/** @type {Map<string, App>} */
const apps = new Map();

/** @param {Request} request */
async function handle(request) {
  const { op, user } = request;
  if (op === "hello") {
    pusherSecret = request.token;
    return { rooms_only: transport === "pusher", revision: 1 };
  }
  if (op === "connect") apps.set(user, transport === "pusher" ? pusherApp(request) : musterApp(request));
  const method = apps.get(user)?.[op];
  if (!method) throw new Error(`${user} cannot ${op}`);
  const result = await method(request);
  return op === "enter" ? { occupants: result } : {};
}

for await (const line of createInterface({ input: process.stdin })) {
  /** @type {Request} */
  const request = JSON.parse(line);
  handle(request).then(
    (reply) => write({ id: request.id, ...reply }),
    (error) => write({ id: request.id, error: String(error) }),
  );
}
process.exit();
