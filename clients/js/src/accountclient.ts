import type { CacheHost, DeviceCache } from "./cache.js";
import type { Cached } from "./cacheformat.js";
import type { Chat } from "./chat.js";
import { Client, type Facade } from "./client.js";
import type { Conn } from "./conn.js";
import { lastingStorage } from "./defaultstores.js";
import { DraftStorage } from "./draftstorage.js";
import { MusterError, asError } from "./error.js";
import { DEFAULT_APP, type Identity, NOBODY, changeBetween } from "./identity.js";
import { IdentityStore } from "./identitystore.js";
import type { MusterOptions } from "./options.js";
import { type Outbox, positionIn } from "./outbox.js";
import type { Push } from "./push.js";
import { RetryingStore } from "./retryingstore.js";
import type { SavedFiles } from "./savedfiles.js";
import { SignOuts } from "./signouts.js";
import { DEFAULT_PREFIX, SafeStore, type Store } from "./storage.js";
import { StoredSignOuts } from "./storedsignouts.js";
import { claimsNaming, identityOf, otherUserOf } from "./token.js";
import type { Transports } from "./transports.js";
import type { UploadQueue } from "./uploadqueue.js";
import type * as wire from "./wire.js";
import { type Departure, isSignOut } from "./writes.js";

const TOKEN_WAIT_MS = 1_000; // before the client acts on a guess at the app
const REGISTER_AGAIN_MS = 60_000; // the retry delay if the server had no disk space to register the device

/**
 * @internal
 * The part of `FullClient` that decides whom the client acts for, and opens and closes what the device keeps for them:
 * the cache, the queue and the outbox position.
 */
export abstract class AccountClient extends Client implements CacheHost {
  declare writes: UploadQueue;
  readonly tabStore = this.store as RetryingStore;
  /** Keeps the write queue. By default it outlasts the tab, unlike `tabStore`, which has the device ID. */
  readonly queueStore: RetryingStore;
  #facade: Facade;
  #options: MusterOptions;
  #drafts: string | undefined; // set once the cache is open
  #draftStorage: DraftStorage | undefined;
  #ack: { at: number; timer?: ReturnType<typeof setTimeout> } = { at: 0 };
  #token = ""; // of the latest attempt to connect
  #userClaims: string[] | undefined; // those that named the user when the server last confirmed them
  #ownerToken = ""; // the one from which the queue has guessed its owner
  #guess: Identity | undefined; // its app comes from the cache, and no token has confirmed it
  #guessTimer: ReturnType<typeof setTimeout> | undefined;
  #dialed = NOBODY; // the app of the latest token, whose outbox position is in use
  protected position = positionIn(new IdentityStore(this.store, () => this.#dialed), "outbox");
  protected readonly storedSignOuts: StoredSignOuts;
  protected outbox: Outbox | undefined;
  protected cache: DeviceCache | undefined;
  endedWith: MusterError | undefined;
  abstract readonly chat: Chat;
  abstract readonly savedFiles: SavedFiles;
  abstract readonly webPush: Push;

  constructor(facade: Facade, options: MusterOptions, transports: Transports) {
    super(facade, options, transports);
    this.#facade = facade;
    this.#options = options;
    const lasting = options.storage ? undefined : lastingStorage();
    this.queueStore = lasting ? this.openStore(() => lasting) : this.tabStore;
    if (lasting) this.signOuts = new SignOuts(this.queueStore);
    this.storedSignOuts = new StoredSignOuts(this.queueStore, options, () => !!this.appState && this.hidden);
  }
  protected override openStore(store: () => Store | undefined): RetryingStore {
    return super.openStore(store, RetryingStore) as RetryingStore;
  }

  // The device's cache.

  savedChanged(): void {
    this.cache?.changed();
  }
  get restoring(): Promise<unknown> | undefined {
    return this.#options.conversations ? this.cache?.loading : undefined;
  }
  /** The composers' drafts in the cache, once that has been restored. */
  get drafts(): string | undefined {
    return this.#drafts;
  }
  set drafts(text: string | undefined) {
    this.#drafts = text;
    this.savedChanged();
  }
  contents(): Cached {
    return { ...this.chat.contents(), claims: this.#userClaims, drafts: this.#drafts };
  }
  restore(identity: Identity, cached: Cached): boolean {
    if (this.session.begun && !this.writes.user) this.#assume(identity);
    if (!this.writes.user || changeBetween(identity, this.writes.identity)) return false;
    this.#userClaims ??= cached.claims;
    if (this.#leaveForToken()) return false;
    this.chat.restore(cached);
    this.#drafts ??= cached.drafts ?? "";
    this.#facade.dispatchEvent(new CustomEvent("restored")); // internal, for the stores
    return true;
  }
  appGuessed(identity: Identity): void {
    if (!this.session.begun) return;
    this.#guess = identity;
    // A named app suggests that there are others, so give the token a moment to name the right one.
    const mayBeWrong = identity.app && identity.app !== DEFAULT_APP;
    if (!mayBeWrong || this.session.connection.state === "waiting") return this.actOnGuess();
    clearTimeout(this.#guessTimer);
    this.#guessTimer = setTimeout(() => this.actOnGuess(), TOKEN_WAIT_MS);
  }
  protected actOnGuess(): void {
    const { app, user, usesUnowned } = this.writes.identity;
    if (this.#guess?.user === user && !app && !usesUnowned) this.#assume(this.#guess);
  }
  signedOut(identity: Identity): void {
    this.writes.forgetSaved(identity);
    this.#openDrafts(identity).forget();
  }

  // The identity.

  /** Whom the options name. */
  get #named(): Identity {
    const { token } = this.#options;
    const { app, user } = this.cache?.named ?? NOBODY;
    return { app: app || (typeof token === "string" ? identityOf(token).app : ""), user };
  }
  /** Acts for an identity before the server has confirmed it. If it names another one, that is a change of identity. */
  #assume(identity: Identity): void {
    this.showIdentity(identity);
    this.expectsAnyUser = false;
    this.cache?.open(identity);
    this.writes.start(identity);
  }
  /** Leaves the identity without waiting for the server if the token is someone else's. Returns whether it is. */
  #leaveForToken(): boolean {
    if (this.session.conn) return false;
    const { user, owner } = this.writes;
    const other = user && otherUserOf(this.#token, user, this.#userClaims ?? []);
    return this.leaveIdentity(owner, { app: identityOf(this.#token).app, user: other });
  }
  protected override leaveIdentity(previous: Identity, next: Identity): boolean {
    const isOtherApp = changeBetween(previous, next) === "otherApp";
    const isWrongGuess = isOtherApp && this.writes.identity === this.#guess;
    const { user } = this.#facade;
    if (isOtherApp && user) this.showIdentity({ app: next.app, user: next.user || user });
    return super.leaveIdentity(previous, next, this.expectsAnyUser || isWrongGuess);
  }
  /** The server has shown which claims name the user, so an earlier token that it never accepted can be read too. */
  protected override previousIdentity({ user }: Identity): Identity {
    if (this.writes.user) return this.writes.identity;
    return { app: this.writes.owner.app, user: otherUserOf(this.#ownerToken, user, claimsNaming(this.#token, user)) };
  }
  protected override showIdentity(identity: Identity): void {
    const previous = this.#facade.identity;
    const mayBeOtherApp = previous.app && !identity.app;
    if (mayBeOtherApp || changeBetween(previous, identity)) this.chat.logs.clear(true);
    super.showIdentity(identity);
    if (identity.app !== previous.app) this.webPush.seen();
  }
  /** Where the composers keep their drafts, once the queue has an owner. It is the same object for one identity. */
  get draftStorage(): DraftStorage | undefined {
    const { owner } = this.writes;
    if (!owner.app || !owner.user) return undefined;
    const known = this.#draftStorage;
    this.#draftStorage = known && !changeBetween(known.owner, owner) ? known : this.#openDrafts(owner);
    return this.#draftStorage;
  }
  /** Drafts outlast the tab only if the application lets the queue do so. */
  #openDrafts(owner: Identity): DraftStorage {
    const ofTab = this.browserStore("sessionStorage", owner);
    const lasting = lastingStorage();
    if (!lasting || this.queueStore.persistent !== lasting) return new DraftStorage(this, owner, ofTab);
    const storage = new DraftStorage(this, owner, new IdentityStore(this.queueStore, () => owner));
    storage.adoptFrom(ofTab);
    return storage;
  }
  /** Returns an identity's part of a browser storage, for the stores and the kit. */
  browserStore(area: "localStorage" | "sessionStorage", shown = this.#facade.identity): IdentityStore {
    const { storagePrefix = DEFAULT_PREFIX } = this.#options;
    const app = shown.app || (this.endedWith ? this.#dialed.app || DEFAULT_APP : "");
    // These keys have always had the default prefix, so a client with another one counts as another app.
    const scope = app && storagePrefix !== DEFAULT_PREFIX ? `${app}/${encodeURIComponent(storagePrefix)}` : app;
    const store = new SafeStore(
      () => globalThis[area],
      DEFAULT_PREFIX,
      () => {},
    );
    return new IdentityStore(store, () => ({ ...shown, app: scope }));
  }

  // The life cycle.

  override connect(): Promise<void> {
    const starts = !this.session.begun;
    const up = super.connect();
    const connected = this.#options.conversations
      ? up.then(() => this.chat.conversations.loader.running?.firstRows)
      : up;
    const named = starts ? this.#named : NOBODY;
    if (!named.user) return connected;
    this.leaveIdentity(this.writes.identity, named);
    const { identity, owner } = this.writes;
    if (identity.user) this.cache?.open(identity);
    else this.#assume({ app: named.app || owner.app, user: named.user });
    return connected;
  }
  protected override async dial(): Promise<void> {
    try {
      await this.outbox?.start();
      if (this.device.tab.renewed) this.outbox?.move();
    } catch (error) {
      const reason = `cannot load the outbox position: ${asError(error).message}`;
      return this.session.end(asError(error), { state: "closed", reason });
    }
    return super.dial();
  }
  dialing(token: string): void {
    this.#token = token;
    const hint = identityOf(token);
    if (this.#leaveForToken() && !this.session.begun) return; // a listener has closed the client
    if (hint.app) this.#guess = undefined;
    const { identity, owner } = this.writes;
    if (identity.user && !identity.app && hint.app) this.#assume({ app: hint.app, user: identity.user });
    this.writes.expect(hint);
    if (this.writes.owner !== owner) this.#ownerToken = token;
    this.#openOutbox(hint.app || DEFAULT_APP);
    if (!this.followSignOut()) this.cache?.open(this.writes.owner);
  }
  /** Continues at an app's saved position. The server rejects another user's position, because epochs are random. */
  #openOutbox(app: string): void {
    if (this.session.conn || app === this.#dialed.app) return;
    this.#dialed = { app, user: "" };
    if (!this.#options.outbox?.position) this.outbox?.seek(this.position.load());
  }
  override bye(forget: boolean): void {
    this.ack();
    this.webPush.bye();
    const { owner } = this.writes;
    const { app, user } = this.#named;
    if (!owner.user) this.writes.expect({ app: owner.app || app || this.#facade.identity.app, user });
    super.bye(forget);
  }
  protected override forgetUser(why: Departure, cause?: MusterError): void {
    this.storedSignOuts.left(this.writes.owner, why);
    if (why === "otherApp")
      this.cache?.close(); // one app never deletes another's data
    else this.cache?.remove(this.writes.owner, isSignOut(why));
    const mayBeBack = why === "otherTab" && this.queueStore.persistent === lastingStorage(); // that tab has done it
    if (why !== "otherApp" && !mayBeBack) this.draftStorage?.forget();
    this.#ownerToken = "";
    this.#guess = undefined;
    this.#userClaims = this.#drafts = undefined;
    super.forgetUser(why, cause);
  }
  protected override deviceChanged(named: boolean): void {
    this.outbox?.move();
    super.deviceChanged(named);
  }
  discardInvalid(rejection: MusterError): boolean {
    const { reason } = rejection;
    const { deviceId } = this.#options;
    if (reason === "invalid_outbox" && this.outbox) this.outbox.forget();
    else if (reason === "invalid_session_id" && this.#facade.sessionId) this.device.keep("");
    else if (reason === "invalid_device_id" && this.device.id !== deviceId) this.device.become(deviceId || undefined);
    else return false;
    this.error(new MusterError({ name: "SPOILED", message: `discarded invalid saved data: ${rejection.message}` }));
    return true;
  }
  override ended(error: MusterError): void {
    this.endedWith = error;
    this.#token = "";
    clearTimeout(this.#guessTimer);
    super.ended(error);
    clearTimeout(this.#ack.timer);
    this.outbox?.stop();
  }
  override welcome(conn: Conn, reply: wire.ConnectReply, identity: Identity): void {
    const outbox = this.outbox;
    if (outbox && !reply.outbox) this.session.redial(REGISTER_AGAIN_MS, () => outbox.hears(conn));
    super.welcome(conn, reply, identity);
    if (conn !== this.session.conn) return; // the user has signed out meanwhile
    this.#userClaims = claimsNaming(this.#token, reply.user);
    this.cache?.open(identity);
    this.storedSignOuts.connected(identity, reply.sign_out_key);
  }
  /** Acknowledges the outbox entries that the application has processed. */
  ack(now = true): void {
    const { conn } = this.session;
    // Receipts share the budget for acknowledgements, and the server closes a socket that exceeds it.
    const wait = now ? 0 : (conn?.limits.acks.interval_us ?? 0) / 500 - Math.abs(Date.now() - this.#ack.at);
    clearTimeout(this.#ack.timer);
    if (wait > 0) return void (this.#ack.timer = setTimeout(() => this.ack(), wait));
    this.#ack.at = Date.now();
    const ack = conn && this.outbox?.owed(); // without a connection, `connect` will acknowledge them
    if (ack) conn.send({ ack });
  }
}
