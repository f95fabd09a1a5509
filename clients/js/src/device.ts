import { hidden } from "./page.js";
import type { Store } from "./storage.js";
import { Tab } from "./tab.js";
import type * as wire from "./wire.js";

/** Where the application reads the id of the session. */
type Shown = { sessionId: string };

/** @internal Which device and session this client is, also if the application names one device in several tabs. */
export class Device {
  #named: string | undefined; // by the application
  #shown: Shown;
  #changed: (named: boolean) => void;
  #bound = false; // to the device that the application names, by a server of before: one tab at a time is connected
  readonly tab: Tab;

  /** @param changed It is another device now: one that the application has named, or one that nobody knows. */
  constructor(store: Store, named: string | undefined, shown: Shown, changed: (named: boolean) => void) {
    this.tab = new Tab(store);
    this.#named = named;
    this.#shown = shown;
    this.#changed = changed;
    this.recall();
  }

  get id(): string {
    return this.#named && !this.tab.is(this.#named) ? this.#named : this.tab.device;
  }
  /** Settles which device this is. Only one without a name has to be waited for: it asks the other tabs. */
  claim(): Promise<void> | undefined {
    if (!this.#named) return this.tab.claim();
    if (!this.tab.is(this.#named)) this.tab.renew(this.#named); // the stored session is that of another device
    return undefined;
  }
  /** Resumes the saved session, unless it belongs to another tab that shares the storage. */
  recall(): void {
    this.#shown.sessionId = (this.tab.get("device") === this.tab.device && this.tab.get("session")) || "";
  }
  /** Stores the session; "": there is none. */
  keep(session: string): void {
    this.#shown.sessionId = session;
    this.#save("");
  }
  /** Leaves the device and its session to the next page. */
  release(): void {
    this.tab.release();
    this.#save("1");
  }
  /** Saves all three values together, because other tabs overwrite them if they share the storage. */
  #save(free: string): void {
    this.tab.set("device", this.tab.device);
    this.tab.set("session", this.#shown.sessionId);
    this.tab.set("free", free);
  }

  /** What connect says of it. */
  declare(): Pick<wire.Connect, "device_id" | "session_id" | "attempt"> {
    if (this.#bound && this.#named && this.tab.device !== this.#named) this.become(this.#named);
    return { device_id: this.id, session_id: this.#shown.sessionId || undefined, attempt: this.tab.attempt() };
  }
  /** A connect was refused. */
  refused(reason: string): void {
    if (reason === "the token is for another device") this.#bound = true;
  }
  /** Another client has this session. Returns when to go on with a new one: "later" is when the page is seen. */
  replaced(): "now" | "later" {
    if (this.#bound) return "later";
    this.become(this.#named && Tab.beside(this.#named)); // the application has given its id to another tab: both live
    return hidden() && !this.#named ? "later" : "now";
  }
  /** Starts over as another device, by default one with a new ID. */
  become(device?: string): void {
    this.tab.renew(device);
    this.#shown.sessionId = "";
    this.#changed(!!device);
  }
}
