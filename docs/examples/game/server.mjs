// A game server for the game of the demo. Muster asks it for each launch; it attaches to that lobby and is its referee.
// docs/game.md says how to run it.
import { createHmac, timingSafeEqual } from "node:crypto";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { Muster } from "../../../clients/js/muster.js";
import { Referee } from "../../../edge/demo/assets/game/referee.js";

const {
  LISTEN = "127.0.0.1:9000",
  MUSTER_URL = "ws://127.0.0.1:8000/v1/ws",
  WEBHOOK_SECRET = "whsec_bXVzdGVyLWRldi1tdXN0ZXItZGV2LW11c3Rlcg==", // that of --dev
} = process.env;
const running = new Set(); // launches: Muster may ask more than once for one

async function run({ launch, room, token }) {
  const muster = new Muster({ url: MUSTER_URL, token });
  running.add(launch);
  try {
    await muster.connect();
    const lobby = await muster.lobbies.attach(room);
    await lobby.serve({ launch, address: MUSTER_URL }); // the game begins, and its players talk to it through Muster
    new Referee(lobby, muster.user);
    await lobby.until(() => lobby.status.launch !== launch || lobby.left);
  } finally {
    muster.bye();
    running.delete(launch);
  }
}

/** Whether a request is Muster's, by the rules of Standard Webhooks. */
function signed({ "webhook-id": id, "webhook-timestamp": at, "webhook-signature": words = "" }, body) {
  const key = Buffer.from(WEBHOOK_SECRET.slice("whsec_".length), "base64");
  const want = Buffer.from(`v1,${createHmac("sha256", key).update(`${id}.${at}.`).update(body).digest("base64")}`);
  const fits = (word) => word.length === want.length && timingSafeEqual(word, want);
  return Math.abs(Date.now() / 1000 - at) < 300 && words.split(" ").some((word) => fits(Buffer.from(word)));
}

const { hostname, port } = new URL(`http://${LISTEN}`);
createServer(async (request, response) => {
  const body = await buffer(request).catch(() => "");
  if (!signed(request.headers, body)) return response.writeHead(401).end();
  const asked = JSON.parse(body);
  if (!running.has(asked.launch)) run(asked).catch(console.error);
  response.writeHead(202).end("{}");
}).listen(port, hostname, () => console.log(`Waiting for launches at http://${LISTEN}`));
