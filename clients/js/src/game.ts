import { playerOf } from "./seats.js";
import type * as wire from "./wire.js";

/** A move, a timeout or a forfeit, with its place in the lobby's log. */
export interface PlayedMove extends wire.GameMove {
  /** The player's user ID. It is undefined for anonymous transfers, and if the user has been erased. */
  user: string | undefined;
  offset: number;
  at: number;
}

/** What a move does besides carrying its body. See LobbyMove in docs/reference/protocol/lobbies.md. */
export type MoveOptions = Pick<
  wire.LobbyMove,
  "state" | "next" | "draw" | "show" | "transfer" | "reverse" | "admit" | "result" | "proposal_kind"
>;

/** @internal */
export type MoveRequest = Omit<wire.LobbyMove, "room">;

/** @internal */
export interface GameSource {
  status: wire.Game;
  user: string;
  moves: readonly PlayedMove[];
  loaded: boolean;
  pending: MoveRequest | undefined;
  serverTime(): number;
  send(move: MoveRequest): Promise<void>;
}

const NONE: readonly never[] = [];

/**
 * A game with turns at one moment: see {@link Lobby#game}. Every change replaces the object. Its methods act on the
 * turn that it shows, so a move that was chosen for an earlier turn rejects with CONFLICT.
 */
export class TurnGame {
  #source: GameSource;
  /** The turn's number and deadline, the sizes of the piles, a proposed result, and all other fields of the server. */
  readonly status: wire.Game;
  /** The players, in the order of their turns. */
  readonly players: readonly wire.GamePlayer[];
  /** This user as a player. A spectator is none. */
  readonly me: wire.GamePlayer | undefined;
  /** The players who must still move in this turn. */
  readonly waiting: readonly wire.GamePlayer[];
  /** The user's own items. */
  readonly hand: readonly wire.GameItem[];
  /** All moves of this game, in order. The moves of a sealed turn appear together. */
  readonly moves: readonly PlayedMove[];
  /** Whether `moves`, `hand` and `status.sealed` are complete. A `change` event follows when they have loaded. */
  readonly loaded: boolean;
  /** The move that this client has sent for this turn, until the game shows it or the server rejects it. */
  readonly pending: (MoveOptions & { body?: unknown }) | undefined;
  /** Whether the user can move now: it is their turn, the game has loaded, and no move is pending. */
  readonly myTurn: boolean;

  /** @internal */
  constructor(source: GameSource) {
    const { status, user, pending } = (this.#source = source);
    this.status = status;
    this.players = status.players ?? NONE;
    this.me = playerOf(status, user);
    this.waiting = this.players.filter(({ seat }) => status.waiting?.includes(seat));
    this.hand = status.hand ?? NONE;
    this.moves = source.moves;
    this.loaded = source.loaded;
    const mustMove = !!this.me && this.waiting.includes(this.me);
    const unseen = mustMove || (!!this.me && !!status.moved?.includes(this.me.seat) && !status.sealed);
    this.pending = unseen && pending?.turn === status.turn ? pending : undefined;
    this.myTurn = mustMove && this.loaded && !this.pending;
  }

  /** The shared state, which moves patch with their option `state`. */
  get state(): Record<string, unknown> {
    return (this.status.state ?? {}) as Record<string, unknown>;
  }
  /** The items that transfers have shown to the user, oldest first. */
  get seen(): readonly wire.SeenItem[] {
    return this.status.seen ?? NONE;
  }
  /** The other players who were dealt the same item of a pile's `allies` as the user. */
  get allies(): readonly wire.GamePlayer[] {
    return this.players.filter(({ seat }) => this.status.allies?.includes(seat));
  }
  /**
   * The winners. It is undefined while the game runs, and empty after a draw or a game without a result. `status.cause`
   * tells these apart, for example `disputed` or `aborted`.
   */
  get winners(): readonly wire.GamePlayer[] | undefined {
    const { cause, result } = this.status;
    return cause ? this.players.filter(({ seat }) => result?.winners?.includes(seat)) : undefined;
  }

  /** Returns the items of `table` or another open zone, in the order of their arrival. */
  zone(name: string): readonly wire.GameItem[] {
    return this.status.zones?.find((zone) => zone.name === name)?.items ?? NONE;
  }
  /** Returns the milliseconds until this turn times out, by the server's clock. */
  timeLeft(): number {
    return Math.max(0, (this.status.until ?? 0) - this.#source.serverTime());
  }
  /** Returns the milliseconds on a player's chess clock now. It needs the setting `clock_ms`. */
  clock({ seat }: Pick<wire.GamePlayer, "seat">): number {
    const { waiting, since = 0 } = this.status;
    const used = waiting?.includes(seat) ? Math.max(0, this.#source.serverTime() - since) : 0;
    return Math.max(0, (this.players.find((player) => player.seat === seat)?.clock_ms ?? 0) - used);
  }

  /** Makes a move, and resolves once {@link Lobby#game} shows it and its draws. It is retried until then. */
  move(body: unknown, how: MoveOptions = {}): Promise<void> {
    return this.#source.send({ ...how, body, turn: this.status.turn });
  }
  /** Makes a move out of turn, such as calling "Uno". The turn continues. It needs the setting `calls`. */
  call(body: unknown, how: Pick<MoveOptions, "draw" | "show" | "transfer"> = {}): Promise<void> {
    return this.#source.send({ ...how, body, call: true, turn: this.status.turn });
  }
  /** Makes a move which claims that the rules have ended the game. If the others keep disagreeing, it is `disputed`. */
  claim(result: wire.GameResult, body?: unknown, how: MoveOptions = {}): Promise<void> {
    return this.move(body, { ...how, result, proposal_kind: "claim" });
  }
  /** Makes a move which offers a result, such as `{}` for a draw. It stands only if all others accept it. */
  offer(result: wire.GameResult, body?: unknown, how: MoveOptions = {}): Promise<void> {
    return this.move(body, { ...how, result, proposal_kind: "offer" });
  }
  /** Uses the turn to confirm the result in `status.proposal`. Any other move rejects the proposal. */
  async accept(): Promise<void> {
    if (!this.status.proposal) throw new TypeError("no result has been proposed");
    await this.move(undefined, { result: this.status.proposal });
  }
  /** Forfeits the game, even out of turn. The user keeps their seat. With `abort_ms`, it can abort instead. */
  resign(): Promise<void> {
    return this.#source.send({ resign: true, turn: this.status.turn });
  }
}
