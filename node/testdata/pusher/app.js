// An application as Pusher's guides have it, for the tests of node/pusher_packages_test.go. They talk in lines:
// it says where its webhook is, is told where the nodes are, and may ask for one to be killed.
import { once } from "node:events";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import Echo from "laravel-echo";
import Server from "pusher";
import Client from "pusher-js";

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

/** Says a line to the test, and returns its answer. */
export async function ask(line) {
  console.log(line);
  return JSON.parse((await lines.next()).value);
}

/** Waits until something is so. */
export async function until(what, check) {
  for (const end = Date.now() + 90_000; !(await check()); await pause(20)) {
    if (Date.now() > end) throw new Error(`never: ${what}`);
  }
}

/** What the webhook was sent with a good signature. */
export const hooks = [];
export const hooked = (name, channel, user) =>
  hooks.find((e) => e.name === name && e.channel === channel && e.user_id === user);

const web = createServer(async (request, response) => {
  const [, path, user] = request.url.split("/");
  const rawBody = await text(request);
  if (path === "hook") {
    const hook = signer.webhook({ headers: request.headers, rawBody });
    if (!hook.isValid()) throw new Error(`a webhook is not valid: ${rawBody}`);
    hooks.push(...hook.getEvents());
    return response.end();
  }
  const { socket_id, channel_name } = Object.fromEntries(new URLSearchParams(rawBody));
  const named = channel_name?.startsWith("presence-") && channel_name !== "presence-signed-in";
  const member = named ? { user_id: user, user_info: { name: user } } : undefined;
  const auth =
    path === "user"
      ? signer.authenticateUser(socket_id, { id: user, user_info: { signedIn: true }, watchlist: ["bob", "nobody"] })
      : signer.authorizeChannel(user === "thief" ? "1.1" : socket_id, channel_name, member);
  response.end(JSON.stringify(auth));
});
await once(web.listen(0, "127.0.0.1"), "listening");
const base = `http://127.0.0.1:${web.address().port}`;

export const told = await ask(`${base}/hook`);

/** The server package, for the node at a port. */
export const server = (port, secret = told.secret) =>
  new Server({
    appId: "1",
    key: told.key,
    secret,
    host: "127.0.0.1",
    port,
    encryptionMasterKeyBase64: Buffer.alloc(32, 7).toString("base64"),
  });
const signer = server(told.ports[0]);

export const get = async (from, path, params) => (await from.get({ path, params })).json();

const options = (port, user) => ({
  cluster: "",
  wsHost: "127.0.0.1",
  wsPort: port,
  forceTLS: false,
  enabledTransports: ["ws"],
  enableStats: false,
  channelAuthorization: { endpoint: `${base}/channel/${user}` },
  userAuthentication: { endpoint: `${base}/user/${user}` },
});

export const client = (port, user) => new Client(told.key, options(port, user));

export const echo = (port, user) =>
  new Echo({ broadcaster: "pusher", Pusher: Client, key: told.key, ...options(port, user) });

/** Subscribes. The channel's heard has all events but the success, as [name, data]. */
export async function join(socket, name) {
  const channel = socket.subscribe(name);
  channel.heard = [];
  channel.bind_global((...event) => event[0] !== "pusher:subscription_succeeded" && channel.heard.push(event));
  await until(`${name} is subscribed`, () => channel.subscribed);
  return channel;
}
