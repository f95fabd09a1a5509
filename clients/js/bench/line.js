import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const PACKET = 1_400;

/**
 * Forwards one direction of a connection. All connections share `line`, which holds the time at which it is free.
 * @param {import("node:net").Socket} from
 * @param {import("node:net").Socket} to
 * @param {{ freeAt: number, bytesPerMs: number, delayMs: number }} line
 */
async function forward(from, to, line) {
  try {
    for await (const data of from) {
      for (let at = 0; at < data.length && !to.destroyed; at += PACKET) {
        const packet = data.subarray(at, at + PACKET);
        line.freeAt = Math.max(line.freeAt, performance.now()) + packet.length / line.bytesPerMs;
        await sleep(line.freeAt - performance.now());
        setTimeout(() => to.write(packet), line.delayMs);
      }
    }
  } catch {
    // The other direction has closed the connection.
  }
  setTimeout(() => to.destroy(), line.delayMs);
}

/**
 * Starts a proxy that limits the bandwidth to a server, and adds a round-trip time.
 * @param {string} url
 * @param {number} kbits per second
 * @param {number} roundTripMs
 */
export async function slowLine(url, kbits, roundTripMs) {
  const { hostname, port } = new URL(url);
  const up = { freeAt: 0, bytesPerMs: kbits / 8, delayMs: roundTripMs / 2 };
  const down = { ...up };
  const proxy = createServer({ noDelay: true }, async (client) => {
    client.on("error", () => {});
    await sleep(roundTripMs); // TCP's handshake
    const server = connect({ host: hostname, port: Number(port), noDelay: true }).on("error", () => {});
    await Promise.all([forward(client, server, up), forward(server, client, down)]);
  });
  await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
  const address = /** @type {import("node:net").AddressInfo} */ (proxy.address());
  return url.replace(`:${port}/`, `:${address.port}/`);
}
