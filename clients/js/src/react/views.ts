import type { Lobby, Message, MusterError, Ticks, wire } from "../index.js";

/** The occupants of a room. */
export interface RoomView {
  /** The users in the room. A large room may report only `count`, depending on `mode`. */
  readonly occupants: readonly wire.Occupant[];
  readonly count: number;
  readonly mode: wire.RoomPush["mode"];
  /** Why the user cannot enter the room. It clears when they get access. */
  readonly error: MusterError | undefined;
}

/** The messages of a persistent room. */
export interface ConversationView<Body = unknown> {
  /** The room ID. A direct room has none until its first message. */
  readonly room: string | undefined;
  /** The messages in order, followed by this user's unsent messages. */
  readonly messages: readonly Message<Body>[];
  /** Whether older messages exist. Load them with `muster.older(room)`. */
  readonly more: boolean;
  /** Whether newer messages exist after a `muster.jump(room, to)`. Load them with `muster.newer(room)`. */
  readonly newer: boolean;
  readonly ticks: Ticks | undefined;
  /** Why the user cannot enter the room. It clears when they get access. */
  readonly error: MusterError | undefined;
}

/** A lobby's state, with the fields of {@link Lobby}. Until the user is seated, it describes the attempt to join. */
export interface LobbyView extends Readonly<Partial<Pick<Lobby, "state" | "status" | "me" | "left">>> {
  /** The lobby object, for sending commands. */
  readonly lobby?: Lobby;
  readonly seats: readonly wire.Seat[];
  /** The waitlist position. 1 is next, and 0 means that the host has yet to approve. */
  readonly place?: number;
  /** Why the user could not join. */
  readonly error?: MusterError;
}
