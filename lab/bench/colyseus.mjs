// The lobby that `muster bench lobby` measures beside Muster's: seats, and a text that each player sets and all see.
// `make colyseus` puts it beside its packages. Arguments: the port, and the key of the players' tokens.
import { createHmac, timingSafeEqual } from "node:crypto";
import { Room, Server } from "@colyseus/core";
import { schema, t } from "@colyseus/schema";
import { WebSocketTransport } from "@colyseus/ws-transport";

const [port, key] = process.argv.slice(2);
const Player = schema({ user: t.string(), data: t.string() }, "Player");
const State = schema({ players: t.map(Player) }, "State");

class Lobby extends Room {
  maxClients = 4;
  state = new State();
  messages = {
    data: (client, text) => {
      this.state.players.get(client.sessionId).data = text;
    },
  };

  // The same token as Muster checks: a JWT with HS256.
  static async onAuth(token) {
    const [head, claims, signature] = token.split(".");
    const right = createHmac("sha256", key).update(`${head}.${claims}`).digest();
    return timingSafeEqual(right, Buffer.from(signature, "base64url")) && JSON.parse(Buffer.from(claims, "base64url"));
  }

  onJoin(client) {
    this.state.players.set(client.sessionId, new Player({ user: client.auth.sub, data: "" }));
  }

  onLeave(client) {
    this.state.players.delete(client.sessionId);
  }
}

// It pings as seldom as Muster does.
const server = new Server({ transport: new WebSocketTransport({ pingInterval: 20_000 }), greet: false });
server.define("lobby", Lobby);
await server.listen(Number(port), "127.0.0.1");
console.log(`ready listen=127.0.0.1:${port}`);
