import type { Answer, Params } from "./conn.js";
import { MusterError, asError } from "./error.js";
import { Target } from "./events.js";
import type { TurnGame } from "./game.js";
import { GameTracker } from "./gametracker.js";
import type { Host, LobbyChat } from "./host.js";
import { ELECTION_KEY, HostElection } from "./hostelection.js";
import type { CastOptions, SendOptions } from "./options.js";
import { type Repeatable, request } from "./requests.js";
import { sameItems } from "./reuse.js";
import { applied, handChanged, lacksSecrets } from "./seats.js";
import type { Message } from "./unsent.js";
import type * as wire from "./wire.js";

/** Maps each event of {@link Lobby} to the type of its `detail`. */
export interface LobbyEvents<Body = unknown> {
  /** {@link Lobby#state} or {@link Lobby#game} changed. `entry` is the log entry that changed it, if one did. */
  change: { state: wire.RoomState; entry?: wire.RoomMessage | undefined };
  /** {@link Lobby#messages} changed. */
  messages: readonly Message<Body>[];
  cast: wire.CastPush;
  /**
   * A game without turns started, was already running when the user joined, or has moved to a new host's address.
   * Carries its address and the user's join token.
   */
  launch: Answer<"lobby.token">;
  /**
   * With `server: owner`, this client must run the game: it is starting, or the client has taken it over. Only one of
   * the owner's tabs and devices does so at a time. Stop when `signal` aborts. `checkpoint` is the `owner` part of the
   * document. Pass `term` with the host's casts and messages.
   */
  host: { term: number; checkpoint: unknown; signal: AbortSignal };
  /** The party moved to another lobby, where this user has a seat. Join that lobby. */
  went: { room: string };
  /** The user is no longer in the lobby: see {@link Lobby#left}. No events follow. */
  left: { reason: string };
}

type Without<M extends Repeatable, K extends string = never> = Omit<Params<M>, "room" | "client_id" | K>;

/**
 * A lobby that stays up to date across reconnects and failovers. Get one from {@link Muster#lobbies}. Its commands are
 * sent in order and retried idempotently until the server replies.
 */
export class Lobby<Body = unknown> extends Target<LobbyEvents<Body>> {
  #muster: LobbyChat;
  #client: Host;
  #onLeft: () => void;
  #buffered: wire.RoomMessage[] | undefined; // the entries that arrive while a snapshot is being fetched
  #stale = false; // another snapshot is needed
  #launch: string | undefined;
  #tracker: GameTracker;
  #handOutdated = false; // an entry has changed it since the snapshot
  #address: string | undefined;
  #election: HostElection | undefined; // while the user is the owner of a game that runs on their device
  #reported: readonly Message<Body>[] = []; // in the last `messages` event
  readonly id: string;
  /** The lobby's complete state. Every change replaces the object. */
  state: wire.RoomState;
  /**
   * Why the user is no longer in the lobby, or undefined while they are. The server's reasons include `left`, `kicked`,
   * `banned`, `timeout`, `replaced` and `closed`. It is `gone` if the user lost the seat while disconnected, and
   * `detached` after {@link Lobby#detach}.
   */
  left: string | undefined = undefined;

  /** @internal */
  constructor(muster: LobbyChat, client: Host, state: wire.RoomState, onLeft: () => void) {
    super();
    this.#muster = muster;
    this.#client = client;
    this.#onLeft = onLeft;
    this.id = state.room;
    this.state = state;
    this.#tracker = new GameTracker(this, client, muster.user);
    this.#tracker.update();
    this.#checkLaunch();
    this.#checkHost();
  }

  /** The lobby's phase, join code, game address and other status fields. */
  get status(): Omit<wire.Lobby, "seats"> {
    return this.state.lobby as wire.Lobby;
  }
  /** The seats, in the order they were assigned. */
  get seats(): readonly wire.Seat[] {
    return this.state.lobby?.seats ?? [];
  }
  /** This user's seat. A game server has none. */
  get me(): wire.Seat | undefined {
    return this.seats.find((seat) => seat.user === this.#muster.user);
  }
  /** In a lobby with turns, the running game or else the last one. Every change replaces the object. */
  get game(): TurnGame | undefined {
    return this.#tracker.game;
  }
  /** The lobby's chat: {@link Muster#messages} without the entries about seats. */
  get messages(): readonly Message<Body>[] {
    return this.#muster.messages(this.id).filter((m) => m.body !== undefined) as Message<Body>[];
  }

  /** Resolves as soon as the condition is true. Rejects with LEFT if the user leaves the lobby first. */
  until(holds: (lobby: Lobby<Body>) => unknown): Promise<void> {
    return new Promise((resolve, reject) => {
      const done = new AbortController();
      const check = () => {
        if (holds(this)) resolve();
        else if (this.left) reject(new MusterError({ name: "LEFT", message: `left ${this.id} (${this.left})` }));
        else return;
        done.abort();
      };
      for (const type of ["change", "messages", "left"]) this.addEventListener(type, check, { signal: done.signal });
      check();
    });
  }

  /** Moves to a seat of another type, such as a team or `spectator`. The owner can pass a list of atomic moves. */
  move(to: string | NonNullable<wire.LobbySeat["moves"]>): Promise<void> {
    const what = typeof to === "string" ? { moves: [{ type: to }] } : { moves: to, term: this.status.term };
    return this.#write("lobby.seat", what);
  }
  /** Applies JSON merge patches to the user's seat data. Everyone sees `public`, and only this user sees `self`. */
  async setData(data: NonNullable<wire.LobbySeat["data"]>): Promise<void> {
    await this.#write("lobby.seat", { data });
    if (data.self !== undefined) this.refresh();
  }
  /**
   * Sets whether the user is ready to play. Getting ready rejects with CONFLICT if someone else has changed the lobby's
   * rules or the user's team, and {@link Lobby#state} does not show that yet.
   */
  ready(ready = true): Promise<void> {
    return this.#write("lobby.ready", { ready, seen: this.state.head });
  }
  /** Leaves the lobby and frees the seat. */
  async quit(): Promise<void> {
    await this.#write("room.quit", {}).catch((error) => {
      if (!this.left) throw error;
    });
    this.over("left");
  }
  /** Unsubscribes from the lobby. The user keeps the seat until its grace period ends. */
  detach(): void {
    this.over("detached");
  }
  send(body: Body, how?: SendOptions): Promise<wire.SendReply> {
    return this.#muster.send(this.id, body, how);
  }
  /** Like {@link Muster#cast}, but reports no error for casts that are in flight when the user leaves. */
  cast(body: unknown, how?: CastOptions): void {
    if (!this.#client.session.begun) return;
    this.#client.casts.send({ room: this.id, body, ...how }).catch((error) => this.left || this.#client.error(error));
  }
  /** Allows users to join, and sends an invite to their outboxes. */
  invite(users: string[], how: Without<"lobby.invite", "users"> = {}): Promise<void> {
    return this.#write("lobby.invite", { users, ...how });
  }
  /** Reserves seats for all of the users, or for none if they don't all fit. */
  reserve(users: string[], how: Without<"lobby.reserve", "users"> = {}): Promise<void> {
    return this.#write("lobby.reserve", { users, ...how });
  }
  /** Requests a new join token for the running game. */
  token(): Promise<Answer<"lobby.token">> {
    return request(this.#client.session, "lobby.token", { room: this.id });
  }

  // Owner commands. They carry the owner's term, so the server rejects one that arrives after the owner has changed.

  /** Starts the countdown, or the ready check that precedes it. Pass `cancel` to stop either. Owner only. */
  start(how: Without<"lobby.start"> = {}): Promise<void> {
    return this.#write("lobby.start", { term: this.status.term, seen: this.state.head, ...how });
  }
  kick(user: string, how: Without<"room.remove", "users"> = {}): Promise<void> {
    return this.#write("room.remove", { term: this.status.term, users: [user], ...how });
  }
  /** Updates the lobby's `settings`, such as `{ lobby: { locked: true } }`, and its `document`. */
  set(change: Without<"room.set">): Promise<void> {
    return this.#write("room.set", { term: this.status.term, ...change });
  }
  /** Transfers ownership to another member. */
  handOver(user: string): Promise<void> {
    return this.#write("lobby.owner", { term: this.status.term, user });
  }
  /** Closes the lobby for everyone. */
  async close(): Promise<void> {
    await this.#write("room.end", {});
    this.over("closed");
  }
  /**
   * Attaches the game server to the launch or renews its lease. It can also publish `address` and `data`, open seats
   * for backfill, or `end` the game.
   */
  serve(what: Without<"lobby.server"> = {}): Promise<void> {
    const { launch, term } = this.status;
    return this.#write("lobby.server", { launch, ...(this.#migrates && { term }), ...what });
  }

  get #migrates(): boolean {
    const settings = this.state.settings?.lobby;
    return !!settings?.host_migration && settings.server === "owner";
  }
  async #write<M extends Repeatable>(method: M, params: Without<M>): Promise<void> {
    await this.#client.write(method, { ...params, room: this.id } as never);
  }

  /** @internal Applies an entry: when it is pushed, and again from the log, because pushes can have gaps. */
  apply(entry: wire.RoomMessage, pushed: boolean): void {
    this.#buffered?.push(entry);
    const { head = 0, role } = this.state;
    if (entry.offset <= head || this.left) return;
    const own = entry.members?.find((change) => change.user === this.#muster.user);
    const next = entry.offset === head + 1 ? applied(this.state, entry, this.#muster.user) : this.state;
    this.#handOutdated ||= handChanged(this.state.game, next.game, this.#muster.user);
    if (next !== this.state) this.#setState(next, entry);
    if (entry.ended) return this.over("closed");
    if (own && !own.seat) return this.over(own.reason ?? "gone"); // the user can no longer read the log
    const gap = entry.offset > head + 1 && !pushed; // the entries in between have expired
    // Log entries omit the owner's part of the document, so only a snapshot has it.
    const hasHiddenChange = role !== this.state.role || (role === "owner" && entry.changed?.document);
    // A deleted move lacks its patch of the game's state.
    const gameIncomplete = entry.move?.deleted || (entry.game && this.lacksSecrets);
    if (gap || hasHiddenChange || gameIncomplete || entry.erased || entry.reload) this.refresh();
  }
  /** @internal Reports the chat if it has changed. The log also has entries about seats and the game. */
  logChanged(): void {
    const { messages } = this;
    if (sameItems(messages, this.#reported)) return;
    this.#reported = messages;
    this.emit("messages", messages);
  }
  /** @internal Fetches a snapshot if the epoch has changed, because the log may have lost entries that were applied. */
  checkEpoch(epoch: string): void {
    if (epoch !== this.state.epoch) this.refresh();
  }
  /**
   * @internal Fetches the snapshot if an earlier attempt failed because the client was closed or its token restricted.
   */
  resume(): void {
    if (this.#stale) this.refresh();
    this.#tracker.resume();
    this.#election?.resume();
  }

  /** @internal Whether the user has items or a sealed move that only a snapshot can show. */
  get lacksSecrets(): boolean {
    return this.#handOutdated || lacksSecrets(this.state.game, this.#muster.user);
  }
  /** @internal Whether a snapshot is needed or on its way. */
  get outdated(): boolean {
    return this.#stale || !!this.#buffered;
  }
  /** @internal Fetches a snapshot. */
  refresh(): void {
    this.#stale = true;
    this.#client.checkStatus(this.id);
    if (!this.#buffered) void this.#fetch();
  }
  async #fetch(): Promise<void> {
    try {
      while (this.#stale && !this.left) {
        this.#stale = false;
        this.#buffered = [];
        let state = await request(this.#client.session, "room.get", { room: this.id });
        if (!state.lobby) return this.over("gone");
        const fetched = state.game;
        for (const entry of this.#buffered.sort((a, b) => a.offset - b.offset)) {
          if (entry.offset !== (state.head ?? 0) + 1) continue;
          state = applied(state, entry, this.#muster.user);
          this.#stale ||= lacksSecrets(state.game, this.#muster.user);
        }
        this.#handOutdated = handChanged(fetched, state.game, this.#muster.user);
        this.#stale ||= this.#handOutdated;
        if (!this.left) this.#setState(state);
      }
    } catch (error) {
      if (asError(error).code && this.#client.session.begun) this.refused(asError(error));
      else this.#stale = true;
    } finally {
      this.#buffered = undefined;
      this.#client.checkStatus(this.id);
    }
  }

  #setState(state: wire.RoomState, entry?: wire.RoomMessage): void {
    const before = this.status.went_at;
    this.state = state;
    this.#tracker.update(entry);
    this.emit("change", { state, entry });
    const { went, went_at } = this.status;
    if (went && went_at !== before) this.emit("went", { room: went });
    this.#checkLaunch();
    this.#checkHost(entry);
  }
  #checkHost(entry?: wire.RoomMessage): void {
    const { launch, term = 0 } = this.status;
    const { server, turn_ms } = this.state.settings?.lobby ?? {};
    const mustHost = server === "owner" && !turn_ms && launch && this.me?.owner && !this.left;
    const game = mustHost ? `${launch} ${term}` : undefined;
    if (game === this.#election?.game) return;
    this.#election?.stop();
    const announce = (signal: AbortSignal) => this.#announceHost(launch, term, signal);
    this.#election = game ? new HostElection(this.#client, this.id, this.#muster.user, game, announce) : undefined;
    this.#election?.start(entry?.at ?? 0);
  }
  #announceHost(launch: string | undefined, term: number, signal: AbortSignal): void {
    request(this.#client.session, "room.get", { room: this.id }).then(
      ({ lobby, document }) => {
        const isCurrent = !signal.aborted && lobby?.launch === launch && lobby?.term === term;
        if (isCurrent) this.emit("host", { term, checkpoint: document?.owner, signal });
      },
      (error) => signal.aborted || this.#client.error(error),
    );
  }
  #checkLaunch(): void {
    const { phase, launch, address } = this.status;
    const moved = this.#migrates && address && address !== this.#address;
    this.#address = address;
    if (phase !== "in_game" || (launch === this.#launch && !moved) || !this.me) return;
    if (this.state.settings?.lobby?.turn_ms) return;
    this.#launch = launch;
    const runs = () => !this.left && this.status.phase === "in_game" && this.status.launch === launch;
    this.token().then(
      (token) => runs() && this.emit("launch", token),
      (error) => runs() && this.#client.error(error),
    );
  }

  /** @internal */
  receiveCast(cast: wire.CastPush): void {
    if (cast.key === ELECTION_KEY) this.#election?.hear(cast);
    else this.emit("cast", cast);
  }
  /** @internal Handles the user losing access to the lobby. */
  refused({ name }: MusterError): void {
    // This error is about the token. The seat may still exist, and a later token may show it again.
    if (name === "PERMISSION_DENIED") this.#stale = true;
    else this.over(name === "EXPIRED" ? "closed" : "gone");
  }
  /** @internal */
  over(reason: string): void {
    if (this.left) return;
    this.left = reason;
    this.#checkHost();
    this.#onLeft();
    this.emit("left", { reason });
  }
  /** @internal */
  emit<K extends keyof LobbyEvents>(type: K, detail: LobbyEvents[K]): void {
    this.dispatchEvent(new CustomEvent(type, { detail }));
  }
}
