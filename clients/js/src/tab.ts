import { SafeStore } from "./storage.js";

const DUPLICATE_MS = 300; // how long a tab waits for another tab to report the same device ID

/** @internal Returns 128 random bits in hex. crypto.randomUUID would need a secure context. */
export function newId(): string {
  const words = new Uint32Array(4);
  // React Native has no crypto. Math.random is enough, because IDs are not secret and need only be unique per user.
  const random = globalThis.crypto?.getRandomValues(words) ?? words.map(() => Math.random() * 2 ** 32);
  return Array.from(random, (word) => word.toString(16).padStart(8, "0")).join("");
}

/** Returns a new UUIDv7 for a time in Unix milliseconds. */
export function messageId(ms: number): string {
  const hex = Math.floor(ms).toString(16).padStart(12, "0") + newId();
  return hex.replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-7$3-8$4-$5");
}

/** @internal Returns the time of a UUIDv7 in Unix milliseconds. */
export const messageTime = (id: string): number => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);

/**
 * @internal Stores the device ID, session ID and attempt number across reloads. A duplicated tab gets a new device ID.
 */
export class Tab {
  #store: SafeStore;
  #channel: BroadcastChannel | undefined;
  #nonce = newId();
  #asking = false;
  #taken = false;
  device: string;
  renewed = false; // the device ID has replaced an earlier one

  constructor(store: SafeStore) {
    const { failures } = store;
    this.device = store.getItem("device") || "";
    // If the stored device is unknown, this one is temporary, and its session must not be stored beside the other's ID.
    this.#store = store.failures > failures ? new SafeStore(() => undefined, "", () => {}) : store;
  }
  get(key: string): string | null {
    return this.#store.getItem(key);
  }
  set(key: string, value: string): void {
    if (value) this.#store.setItem(key, value);
    else this.#store.removeItem(key);
  }
  /** Returns an attempt number above all earlier ones. The server gives the session to the highest attempt. */
  attempt(): number {
    const next = Number(this.get("attempt")) + 1;
    const n = Math.max(Date.now(), Number.isSafeInteger(next) ? next : 0);
    this.set("attempt", String(n));
    return n;
  }
  /** Returns whether this tab's device ID is `named`, or was derived from it by {@link Tab#beside}. */
  is(named: string): boolean {
    return this.device === named || this.device.startsWith(`${named.slice(0, 100)}=`);
  }
  /** Returns a unique device ID for a tab whose `deviceId` option is also used by other tabs. */
  static beside(named: string): string {
    return `${named.slice(0, 100)}=${newId().slice(0, 16)}`;
  }
  /** Switches to another device ID, by default a new one, and discards the session. */
  renew(device = newId()): void {
    this.renewed = this.device !== "";
    this.device = device;
    this.set("device", this.device);
    this.set("session", "");
  }

  /**
   * Determines this tab's device ID. It keeps the saved ID if the previous page released it (a reload), or if no other
   * tab reports using it. Otherwise this tab is a duplicate, and gets a new ID.
   */
  async claim(): Promise<void> {
    const free = this.get("free");
    this.set("free", "");
    if (!this.device) this.renew();
    const channel = this.#listen();
    if (!channel || free || !this.get("session")) return;
    this.#asking = true;
    this.#taken = false;
    channel.postMessage({ ask: this.device, nonce: this.#nonce });
    await new Promise((r) => setTimeout(r, DUPLICATE_MS));
    this.#asking = false;
    if (this.#taken) this.renew();
  }
  #listen(): BroadcastChannel | undefined {
    this.#channel?.close();
    let channel: BroadcastChannel;
    try {
      channel = this.#channel = new BroadcastChannel("muster.device");
    } catch {
      return undefined; // BroadcastChannel is missing or blocked
    }
    channel.onmessage = ({ data }) => {
      if (data.ask === this.device && (!this.#asking || this.#nonce < data.nonce))
        channel.postMessage({ taken: data.nonce });
      if (data.taken === this.#nonce) this.#taken = true;
    };
    (channel as { unref?(): void }).unref?.(); // an open channel would keep Node from exiting
    return channel;
  }
  /** Stops answering other tabs' questions about the device ID. */
  release(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }
}
