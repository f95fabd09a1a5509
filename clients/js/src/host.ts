// What lobbies need from the objects that own them. They depend on these interfaces, not on Muster or FullClient, which
// import them.
import type { Casts } from "./casts.js";
import type { Client } from "./client.js";
import type { MusterError } from "./error.js";
import type { SendOptions } from "./options.js";
import type { Writer } from "./requests.js";
import type { Identity } from "./identity.js";
import type { Room } from "./room.js";
import type { RoomOptions } from "./subscriptions.js";
import type { Message } from "./unsent.js";
import type * as wire from "./wire.js";

/** @internal The members of the public Muster object that a lobby uses for its room. */
export interface LobbyChat {
  readonly user: string;
  readonly identity: Identity;
  enter(room: string, how?: RoomOptions): Room;
  messages(room: string): readonly Message[];
  send(room: string, body: unknown, how?: SendOptions): Promise<wire.SendReply>;
}

/** @internal The members of FullClient that lobbies and tickets use. */
export interface Host extends Writer, Pick<Client, "subscriptions" | "retry" | "emit" | "error"> {
  readonly casts: Casts;
  /** The error with which the session has ended, while the client is closed. */
  readonly endedWith: MusterError | undefined;
  /** The status of a room's views, or of the user's own, may have changed. */
  checkStatus(room?: string): void;
}
