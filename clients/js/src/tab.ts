import type { Store } from "./storage.js";

const DUPLICATE_MS = 300; // how long a tab waits for another to say that it has the same device id

/** @internal 128 random bits in hex. crypto.randomUUID would need a secure context. */
export function newId(): string {
  const bytes = new Uint8Array(16);
  // React Native has no crypto. Ids are no secrets: they only have to differ from the user's others.
  const random = globalThis.crypto?.getRandomValues(bytes) ?? bytes.map(() => Math.random() * 256);
  return Array.from(random, (b) => b.toString(16).padStart(2, "0")).join("");
}

/** Returns a new UUIDv7 for a time in Unix milliseconds. */
export function messageId(ms: number): string {
  const hex = Math.floor(ms).toString(16).padStart(12, "0") + newId();
  return hex.replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-7$3-8$4-$5");
}

/** @internal The time of a UUIDv7, in Unix ms. */
export const messageTime = (id: string): number => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);

/** @internal What outlives a page in its tab: device id, session id, attempt. A copied tab gets an id of its own. */
export class Tab {
  #store: Store;
  #channel: BroadcastChannel | undefined;
  #nonce = newId();
  #asking = false;
  #taken = false;
  device: string;
  renewed = false; // it was another device before

  constructor(store: Store) {
    this.#store = store;
    this.device = this.get("device") || "";
  }
  get(key: string): string | null {
    return this.#store.getItem(key);
  }
  set(key: string, value: string): void {
    if (value) this.#store.setItem(key, value);
    else this.#store.removeItem(key);
  }
  /** A number above that of every try before; the highest attempt of a session wins. */
  attempt(): number {
    const next = Number(this.get("attempt")) + 1;
    const n = Math.max(Date.now(), Number.isSafeInteger(next) ? next : 0);
    this.set("attempt", String(n));
    return n;
  }
  /** Whether this tab is the device that the application names, or one that {@link Tab#beside} it. */
  is(named: string): boolean {
    return this.device === named || this.device.startsWith(`${named.slice(0, 100)}=`);
  }
  /** An id for a tab whose application gives the same one to others. */
  static beside(named: string): string {
    return `${named.slice(0, 100)}=${newId().slice(0, 16)}`;
  }
  /** Starts over as another device, by default one that nobody knows. */
  renew(device = newId()): void {
    this.renewed = this.device !== "";
    this.device = device;
    this.set("device", this.device);
    this.set("session", "");
  }

  /**
   * Settles which device this tab is: the stored one, if the page before in this tab let
   * go of it (a reload), or if no other tab answers that it is that device. If one does,
   * this tab is a copy of it.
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
      return undefined; // there is none, or it is forbidden as storage is
    }
    channel.onmessage = ({ data }) => {
      if (data.ask === this.device && (!this.#asking || this.#nonce < data.nonce))
        channel.postMessage({ taken: data.nonce });
      if (data.taken === this.#nonce) this.#taken = true;
    };
    (channel as { unref?(): void }).unref?.(); // Node's would keep the process
    return channel;
  }
  /** Stops answering for the device. */
  release(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }
}
