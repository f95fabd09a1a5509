// The visitor and the sample users. Each has a real client with its own socket, and reports to the tally what it sees.
import { Muster } from "/v1/ui/chat.js";
import { Tally } from "./tally.js";

/** @import { Actor } from "./types.js" */

const CHAT_INTERVAL_MS = 1_000;
/** The sample users stop chatting while this many messages are pending. */
const MAX_PENDING = 15;
/** By default the server's grace periods apply. The test asks for a longer one, because its machine may stall. */
const GRACE_MS = Number(new URLSearchParams(location.search).get("grace_ms")) || undefined;

/** What the sample users say, in the order of the rooms. */
const LINES = [
  [
    "Morning! Is everyone here?", "Here!", "Someone has a finger on the kill button today.", "Let them try.",
    "I'll keep talking, and you tell me if I skip a beat.", "Loud and clear so far.", "Who has the notes from Monday?",
    "I do, sending them after lunch.", "Thanks!", "The plant by the window has a new leaf.", "Best news all week.",
  ],
  [
    "The release notes are ready for review.", "Reading them now.", "Do we ship on Thursday?",
    "If the tests stay green.", "They are green.", "I still owe you the screenshots.", "No rush, tomorrow is fine.",
  ],
  [
    "Noodles or tacos?", "Tacos, obviously.", "We had tacos yesterday.", "And they were great.",
    "Noodles, then. At noon?", "I'll book a table.",
  ],
];

/** Returns a UUIDv7, which Muster accepts as a client ID. */
function newId() {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${crypto.randomUUID().slice(15)}`;
}

/** @param {string} user @returns {Promise<string>} */
async function fetchToken(user) {
  const response = await fetch(`/cluster/tokens/${user}`, { method: "POST" });
  const { token, message } = await response.json();
  if (!response.ok) throw new Error(message);
  return token;
}

/** A client that reports to a tally. */
class ObservedClient extends Muster {
  #tally;

  /** @param {string} user @param {Tally} tally @param {boolean} isVisitor */
  constructor(user, tally, isVisitor) {
    const token = () => fetchToken(user);
    const storagePrefix = `muster.${user}.`;
    super({ token, storagePrefix, transport: "websocket", graceMs: GRACE_MS, conversations: isVisitor });
    this.#tally = tally;
    this.addEventListener("message", ({ detail }) => tally.receive(user, detail, performance.now()));
    this.addEventListener("enter", ({ detail }) => tally.seeOnline(user, detail.user));
    // What a client learns when it reconnects can be an absence that the observer has already seen end.
    this.addEventListener("leave", ({ detail }) => detail.previous.stale || tally.seeOffline(user, detail.user));
  }

  /** The node that the socket is connected to, or "". */
  get connectedTo() {
    return this.connection.state === "connected" ? this.node : "";
  }

  /** The kit sends through this method too, so the visitor's messages count. @type {Muster["send"]} */
  send(to, body, options = {}) {
    if (typeof to !== "string") return super.send(to, body, options);
    const id = options.client_id ?? newId();
    this.#tally.send(id, performance.now());
    const sent = super.send(to, body, { ...options, client_id: id });
    sent.then(({ offset = 0 }) => this.#tally.acknowledge(id, to, offset), () => this.#tally.reject(id));
    return sent;
  }
}

/**
 * Watches all users from outside the proxy. Their own clients see nothing while it is down.
 * @param {string[]} users @param {Tally} tally
 */
function startObserver(users, tally) {
  const name = "observer";
  const url = `ws://${location.host}/cluster/v1/ws`;
  const token = () => fetchToken(name);
  const client = new Muster({ url, token, storagePrefix: `muster.${name}.`, transport: "websocket" });
  client.addEventListener("enter", ({ detail }) => tally.seeOnline(name, detail.user));
  client.addEventListener("leave", ({ detail }) => tally.seeOffline(name, detail.user));
  client.watch(...users);
  client.connect().catch(() => {}); // it fails only if the other clients do
}

/** The clients of all users, in all rooms. */
export class Users {
  #rooms;
  #said = LINES.map(() => 0);
  #turn = 0;
  #started = false;

  /** @param {Actor[]} actors */
  constructor(actors) {
    const idsOf = (/** @type {string} */ kind) => actors.filter((actor) => actor.kind === kind).map(({ id }) => id);
    const users = idsOf("user");
    this.#rooms = idsOf("room");
    this.tally = new Tally(users);
    this.clients = new Map(users.map((user, i) => [user, new ObservedClient(user, this.tally, i === 0)]));
    const [visitor, ...samples] = this.clients.values();
    this.visitor = visitor;
    this.samples = samples;
    for (const client of this.clients.values()) {
      for (const room of this.#rooms) client.enter(room);
    }
    this.#connectAndWatch(users).catch(() => {}); // the page shows who is not connected
    setInterval(() => this.#chat(), CHAT_INTERVAL_MS);
  }

  /**
   * Nobody watches until all are connected, or the end of the previous page's sessions could count as an absence.
   * @param {string[]} users
   */
  async #connectAndWatch(users) {
    await Promise.all([...this.clients.values()].map((client) => client.connect()));
    for (const [user, client] of this.clients) client.watch(...users.filter((other) => other !== user));
    startObserver(users, this.tally);
  }

  /** Whether every client has loaded every room. A message from before then would be history, and cause no event. */
  get started() {
    this.#started ||= [...this.clients.values()].every((client) =>
      this.#rooms.every((room) => client.viewState("messages", room).status === "ready"));
    return this.#started;
  }

  /** Sends a message to each room at once, so that a pause is measured from its beginning. */
  probe() {
    for (const i of this.#rooms.keys()) this.#say(i);
  }

  #chat() {
    if (!document.hidden && this.tally.pending.size < MAX_PENDING) this.#say(this.#turn++ % this.#rooms.length);
  }

  /** @param {number} room The room's index. */
  #say(room) {
    if (!this.started) return;
    const n = this.#said[room]++;
    const text = LINES[room][n % LINES[room].length];
    const speaker = this.samples[(n + 2 * room) % this.samples.length];
    speaker.send(this.#rooms[room], { text }, { preview: text }).catch(() => {}); // the tally counts it
  }
}
