// The lobby that `muster bench lobby` measures beside Muster's: seats, and a text that each player sets and all see.
// `make colyseus` puts it beside its packages. Arguments: the port, and the key of the players' tokens.
import { createHmac, timingSafeEqual } from "node:crypto";
import { createServer } from "node:http";
import { Room, Server } from "@colyseus/core";
import { schema, t } from "@colyseus/schema";
import { WebSocketTransport } from "@colyseus/ws-transport";

const [port, key] = process.argv.slice(2);
const Player = schema({ user: t.string(), data: t.string() }, "Player");
const State = schema({ players: t.map(Player) }, "State");

const lobbies = new Set();
let sendAtOnce = false;

// After SIGHUP, each change is sent at once, instead of with the next of 20 patches a second. A patchRate of 0 would
// start an even faster timer for the room's clock, so a long interval is the cheapest way to turn the timer off.
process.on("SIGHUP", () => {
  sendAtOnce = true;
  for (const lobby of lobbies) lobby.patchRate = 3_600_000;
});

class Lobby extends Room {
  maxClients = 4;
  seatReservationTimeout = 120; // seconds; longer than the benchmark waits for a join
  state = new State();
  messages = {
    data: (client, text) => {
      this.state.players.get(client.sessionId).data = text;
      if (sendAtOnce) this.broadcastPatch();
    },
  };

  // The same token as Muster checks: a JWT with HS256.
  static async onAuth(token) {
    const [head, claims, signature] = token.split(".");
    const right = createHmac("sha256", key).update(`${head}.${claims}`).digest();
    return timingSafeEqual(right, Buffer.from(signature, "base64url")) && JSON.parse(Buffer.from(claims, "base64url"));
  }

  onCreate() {
    lobbies.add(this);
  }

  onJoin(client) {
    this.state.players.set(client.sessionId, new Player({ user: client.auth.sub, data: "" }));
  }

  onLeave(client) {
    this.state.players.delete(client.sessionId);
  }
}

// Node closes an HTTP connection after five idle seconds. If it is too busy to read a request that has arrived
// meanwhile, the client gets a reset.
const http = createServer({ keepAliveTimeout: 0 });
// It pings as seldom as Muster does.
const server = new Server({ transport: new WebSocketTransport({ server: http, pingInterval: 20_000 }), greet: false });
server.define("lobby", Lobby);
await server.listen(Number(port), "127.0.0.1", 4096); // a listen queue like Muster's; Node's default is 511
console.log(`ready listen=127.0.0.1:${port}`);
