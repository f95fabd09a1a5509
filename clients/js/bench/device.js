/** @import { Muster } from "../dist/muster.js" */
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { CACHED_ROOMS } from "./account.js";

const ROWS_ON_SCREEN = 12;
const QUIET_MS = 2_500; // longer than the pause between two frames of acknowledgements

export class Store {
  /** @type {Map<string, string>} */
  items = new Map();
  written = 0;
  getItem(/** @type {string} */ key) {
    return this.items.get(key) ?? null;
  }
  setItem(/** @type {string} */ key, /** @type {string} */ value) {
    this.written += Buffer.byteLength(value);
    this.items.set(key, value);
  }
  removeItem(/** @type {string} */ key) {
    this.items.delete(key);
  }
}

/**
 * Returns whether a condition became true in time.
 * @param {() => unknown} condition
 */
export async function until(condition, ms = 60_000) {
  const deadline = performance.now() + ms;
  while (!condition() && performance.now() < deadline) await sleep(1);
  return !!condition();
}

/** A phone with the Expo example's client and its list of conversations. It counts its traffic. */
export class Device {
  storage = new Store();
  cache = new Store();
  /** The payload in both directions, and the longest chain of commands that each waited for a reply. */
  traffic = { sockets: 0, bytes: 0, framesIn: 0, roundTrips: 0, lastAt: 0 };
  unanswered = 0;
  /** @type {string | undefined} the address of a proxy for the next sockets */
  line;
  /** @type {Set<() => void>} */
  #listeners = new Set();
  #appState = {
    currentState: "active",
    addEventListener: (/** @type {string} */ _, /** @type {() => void} */ listener) => {
      this.#listeners.add(listener);
      return { remove: () => this.#listeners.delete(listener) };
    },
  };

  /**
   * @param {typeof Muster} Client
   * @param {import("./account.js").Account} account
   */
  constructor(Client, account) {
    this.Client = Client;
    this.account = account;
    this.muster = this.#create();
  }
  #create() {
    const { user, app } = this.account;
    const muster = new this.Client({
      url: app.client(user).url,
      token: app.client(user).token,
      WebSocket: /** @type {never} */ (this.#countingSocket()),
      conversations: true,
      deviceClass: "mobile",
      appState: this.#appState,
      storage: this.storage,
      cache: { store: this.cache, user },
    });
    muster.followLifecycle?.(this.#appState); // 0.5 has none
    muster.addEventListener("conversations", () => {
      for (const { user } of this.rowsOnScreen) {
        if (!user) continue;
        muster.profile(user);
        muster.watch(user);
      }
    });
    return muster;
  }
  #countingSocket() {
    const device = this;
    return class extends WebSocket {
      /** @type {Map<number, number>} for each command, the round trips up to its reply */
      #depths = new Map();
      #depth = 0;
      constructor(/** @type {string} */ url, /** @type {string[]} */ protocols) {
        super(device.line ?? url, protocols);
        device.traffic.sockets++;
        device.unanswered = 0;
        this.on("message", (data) => {
          const { traffic } = device;
          traffic.framesIn++;
          traffic.bytes += Buffer.byteLength(String(data));
          for (const [, id] of String(data).matchAll(/^\{"id":(\d+)/gm)) {
            this.#depth = Math.max(this.#depth, this.#depths.get(Number(id)) ?? 0);
            if (this.#depths.delete(Number(id))) device.unanswered--;
            [traffic.roundTrips, traffic.lastAt] = [Math.max(traffic.roundTrips, this.#depth), performance.now()];
          }
        });
      }
      /** @override */
      send(/** @type {string} */ text) {
        const { id } = JSON.parse(text);
        device.traffic.bytes += Buffer.byteLength(text);
        if (id) this.#depths.set(id, this.#depth + 1);
        if (id) device.unanswered++;
        super.send(text);
      }
    };
  }

  get rowsOnScreen() {
    return this.muster.conversations.filter(({ user }) => user).slice(0, ROWS_ON_SCREEN);
  }
  get listIsReady() {
    return this.muster.viewState("conversations").status === "ready";
  }
  resetCounts() {
    this.traffic = { sockets: 0, bytes: 0, framesIn: 0, roundTrips: 0, lastAt: performance.now() };
    this.cache.written = 0;
  }
  /** Starts the app from what it has stored, and counts from zero. */
  start() {
    this.resetCounts();
    this.muster = this.#create();
    this.muster.connect().catch(() => {});
  }
  async stop() {
    this.muster.close();
    await sleep(100);
  }
  /** Waits until the client has nothing left to fetch. */
  async settle() {
    const isQuiet = () => this.listIsReady && !this.unanswered && performance.now() - this.traffic.lastAt > QUIET_MS;
    if (!(await until(isQuiet, 120_000))) throw new Error("the client does not settle");
  }
  /** Reads the first groups, so that the cache has their messages. */
  async openGroups() {
    const { muster } = this;
    for (const { room } of this.account.groups.slice(0, CACHED_ROOMS)) {
      muster.enter(room);
      await until(() => muster.viewState("messages", room).status === "ready");
      await muster.older(room);
      muster.leave(room);
    }
    await this.settle();
  }
  /** @param {"active" | "background"} state */
  setAppState(state) {
    this.#appState.currentState = state;
    for (const listener of this.#listeners) listener();
  }
}
