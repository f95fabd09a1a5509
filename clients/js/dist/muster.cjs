Object.defineProperty(exports, Symbol.toStringTag, { value: "Module" });
// src/error.ts
var MusterError = class extends Error {
	code;
	retryable;
	retryAfterMs;
	constructor(e) {
		super(e.message || e.name || "error");
		this.name = e.name || "ERROR";
		this.code = e.code || 0;
		this.retryable = e.retryable || false;
		this.retryAfterMs = e.retry_after_ms || 0;
		if (e.data) this.data = e.data;
		if (e.lobbies) this.lobbies = e.lobbies;
		if (e.users) this.users = e.users;
	}
};
const asError = (thrown) => thrown;
// src/frame.ts
const FRAME$1 = 65536;
const DEPTH = 32;
const WATCH = {
	ids: 1e3,
	bytes: 32768
};
function decode(frame) {
	const out = [];
	for (const line of String(frame).split("\n")) {
		if (!line.trim()) continue;
		try {
			const m = JSON.parse(line);
			if (m && typeof m === "object" && !Array.isArray(m)) out.push(m);
		} catch {}
	}
	return out;
}
const encode = (command) => JSON.stringify(command).replace(/\\(?:u(d[89a-f])..|.)/g, (found, half) => half ? "�" : found);
const size = (text) => new TextEncoder().encode(text).length;
const nested = (value) => value && typeof value === "object" ? 1 + Math.max(0, ...Object.values(value).map(nested)) : 0;
function fault(text, what) {
	if (text.length * 3 > FRAME$1 && size(text) > FRAME$1) return new MusterError({
		code: 125,
		name: "TOO_LARGE",
		message: `${what}: the command is larger than 64 KiB`
	});
	return text.split(/[[{]/, 34).length > 33 && nested(JSON.parse(text)) > DEPTH ? new MusterError({
		code: 107,
		name: "BAD_REQUEST",
		message: `${what}: nested over ${DEPTH} levels deep`
	}) : void 0;
}
function compare(a, b) {
	for (let i = 0; i < 2; i++) {
		const d = (a?.[i] ?? 0) - (b?.[i] ?? 0);
		if (d) return d;
	}
	return 0;
}
function portions(ids, limit = WATCH) {
	const out = [];
	let last = [];
	let bytes = 0;
	for (const id of ids) {
		const more = size(JSON.stringify(id)) + 1;
		if (!out.length || last.length >= limit.ids || bytes + more > limit.bytes) {
			out.push(last = []);
			bytes = 0;
		}
		last.push(id);
		bytes += more;
	}
	return out;
}
// src/events.ts
const Target = EventTarget;
// src/commands.ts
const NOT_RETRIED = [
	"ping",
	"room.window",
	"contacts",
	"ack",
	"history",
	"room.members",
	"read",
	"conversations",
	"cast",
	"histories",
	"receipts",
	"scheduled",
	"webpush.key"
];
const IDEMPOTENT = [
	"room.get",
	"room.list",
	"room.end",
	"download",
	"delete",
	"search",
	"append",
	"lobby.token",
	"lobby.list",
	"lobby.mine",
	"queue.status",
	"pins"
];
const DEDUPLICATED = [
	"status",
	"claim",
	"claim.end",
	"audience",
	"contact",
	"block",
	"publish",
	"notify_when",
	"device",
	"room.create",
	"send",
	"delete_all",
	"report",
	"room.join",
	"room.quit",
	"room.add",
	"room.remove",
	"conversation",
	"room.set",
	"upload",
	"edit",
	"react",
	"room.mute",
	"lobby.ready",
	"lobby.start",
	"lobby.owner",
	"lobby.server",
	"lobby.seat",
	"lobby.reserve",
	"lobby.invite",
	"queue.join",
	"queue.leave",
	"pin",
	"unpin"
];
// src/retry.ts
const BACKOFF_MS = {
	min: 200,
	max: 2e4
};
function backoff(n, retryAfterMs = 0, random = Math.random) {
	const cap = Math.min(BACKOFF_MS.max, BACKOFF_MS.min * 2 ** Math.min(n, 16));
	return Math.max(retryAfterMs, random() * cap);
}
function verdict(code, canRefresh) {
	if (code === 4510) return "renew";
	if (code === 4013 && !canRefresh) return "final";
	return code >= 4500 && code <= 4999 ? "final" : "retry";
}
const reasonOf = (signal) => signal.reason ?? Object.assign(/* @__PURE__ */ new Error("aborted"), { name: "AbortError" });
function abortable(promise, signal) {
	if (!signal) return promise;
	return new Promise((resolve, reject) => {
		const aborted = () => reject(reasonOf(signal));
		signal.addEventListener("abort", aborted, { once: true });
		promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", aborted));
	});
}
// src/tab.ts
const DUPLICATE_MS = 300;
function newId() {
	const bytes = /* @__PURE__ */ new Uint8Array(16);
	const random = globalThis.crypto?.getRandomValues(bytes) ?? bytes.map(() => Math.random() * 256);
	return Array.from(random, (b) => b.toString(16).padStart(2, "0")).join("");
}
function messageId(ms) {
	const random = newId();
	const variant = (parseInt(random.slice(0, 1), 16) & 3 | 8).toString(16);
	const hex = `${Math.floor(ms).toString(16).padStart(12, "0")}7${random.slice(1, 4)}${variant}${random.slice(4, 19)}`;
	return [
		hex.slice(0, 8),
		hex.slice(8, 12),
		hex.slice(12, 16),
		hex.slice(16, 20),
		hex.slice(20)
	].join("-");
}
const messageTime = (id) => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
var Tab = class {
	#store;
	#channel;
	#nonce = newId();
	#asking = false;
	#taken = false;
	device;
	renewed = false;
	constructor(store) {
		this.#store = store;
		this.device = this.get("device") || "";
	}
	get(key) {
		return this.#store.getItem(key);
	}
	set(key, value) {
		if (value) this.#store.setItem(key, value);
		else this.#store.removeItem(key);
	}
	attempt() {
		const next = Number(this.get("attempt")) + 1;
		const n = Math.max(Date.now(), Number.isSafeInteger(next) ? next : 0);
		this.set("attempt", String(n));
		return n;
	}
	is(named) {
		return this.device === named || this.device.startsWith(`${named.slice(0, 100)}=`);
	}
	static beside(named) {
		return `${named.slice(0, 100)}=${newId().slice(0, 16)}`;
	}
	renew(device = newId()) {
		this.renewed = this.device !== "";
		this.device = device;
		this.set("device", this.device);
		this.set("session", "");
	}
	async claim() {
		const free = this.get("free");
		this.set("free", "");
		if (!this.device) this.renew();
		const channel = this.#listen();
		if (!channel || free || !this.get("session")) return;
		this.#asking = true;
		this.#taken = false;
		channel.postMessage({
			ask: this.device,
			nonce: this.#nonce
		});
		await new Promise((r) => setTimeout(r, DUPLICATE_MS));
		this.#asking = false;
		if (this.#taken) this.renew();
	}
	#listen() {
		this.#channel?.close();
		let channel;
		try {
			channel = this.#channel = new BroadcastChannel("muster.device");
		} catch {
			return;
		}
		channel.onmessage = ({ data }) => {
			if (data.ask === this.device && (!this.#asking || this.#nonce < data.nonce)) channel.postMessage({ taken: data.nonce });
			if (data.taken === this.#nonce) this.#taken = true;
		};
		channel.unref?.();
		return channel;
	}
	release() {
		this.#channel?.close();
		this.#channel = void 0;
		this.set("free", "1");
	}
};
// src/once.ts
const OUTBOX_FULL = 127;
async function once(session, method, params, { client_id = "", signal }) {
	let id = "";
	for (let n = 0, unreadable = 0;; n++) try {
		if (signal?.aborted) throw reasonOf(signal);
		while (!session.conn) await session.up();
		if (signal?.aborted) throw reasonOf(signal);
		id ||= (typeof client_id === "string" ? client_id : client_id()) || messageId(session.serverTime());
		const all = IDEMPOTENT.some((m) => m === method) ? params : {
			...params,
			client_id: id
		};
		return await abortable(session.conn.call(method, all), signal);
	} catch (thrown) {
		const error = asError(thrown);
		if (error.name === "UNREADABLE") unreadable++;
		if (!error.retryable || error.code === OUTBOX_FULL || signal?.aborted || unreadable === 3) {
			if (id && thrown instanceof Error) error.clientId = id;
			throw thrown;
		}
		await abortable(new Promise((r) => setTimeout(r, backoff(n, error.retryAfterMs))), signal).catch(() => {});
	}
}
function bindCommands(session) {
	const methods = {};
	for (const method of [
		...NOT_RETRIED,
		...IDEMPOTENT,
		...DEDUPLICATED
	]) {
		const name = method.replace(/[._](.)/g, (_, letter) => letter.toUpperCase());
		methods[name] = async (params = {}, { signal } = {}) => {
			if (signal?.aborted) throw reasonOf(signal);
			if (NOT_RETRIED.some((m) => m === method)) return abortable(session.call(method, params), signal);
			return once(session, method, params, {
				client_id: params.client_id,
				signal
			});
		};
	}
	return methods;
}
// src/seats.ts
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
function patched(value, patch) {
	if (!isObject(patch)) return patch;
	const fields = new Map(Object.entries(isObject(value) ? value : {}));
	for (const [key, change] of Object.entries(patch)) if (change === null) fields.delete(key);
	else fields.set(key, patched(fields.get(key), change));
	return Object.fromEntries(fields);
}
function applied(state, entry, user) {
	const now = {
		...state,
		head: entry.offset
	};
	if (entry.count) now.count = entry.count;
	if (entry.lobby) now.lobby = {
		...entry.lobby,
		seats: state.lobby?.seats
	};
	if (entry.changed) change(now, entry.changed);
	if (entry.members) reseat(now, entry.members, user);
	return now;
}
function change(now, { settings, document }) {
	now.ver = now.head;
	if (settings) now.settings = {
		...now.settings,
		...settings,
		lobby: {
			...now.settings?.lobby,
			...settings.lobby
		}
	};
	if (document) now.document = patched(now.document, document);
}
function reseat(now, changes, me) {
	const seats = new Map(now.lobby?.seats?.map((seat) => [seat.user, seat]));
	for (const { user, seat, role, muted_until } of changes) {
		if (seat) seats.set(user, {
			...seat,
			user
		});
		else seats.delete(user);
		if (user === me) Object.assign(now, {
			role,
			muted_until
		});
	}
	const sorted = [...seats.values()].sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
	now.lobby = {
		...now.lobby,
		seats: sorted
	};
	now.members = sorted.filter((seat) => seat.state !== "reserved" && seat.state !== "pending").length;
}
// src/lobby.ts
var Lobby = class extends Target {
	#muster;
	#client;
	#onLeft;
	#since;
	#stale = false;
	#commands = Promise.resolve();
	#launch;
	id;
	state;
	left = void 0;
	constructor(muster, client, state, onLeft) {
		super();
		this.#muster = muster;
		this.#client = client;
		this.#onLeft = onLeft;
		this.id = state.room;
		this.state = state;
		this.#launched();
	}
	get status() {
		return this.state.lobby;
	}
	get seats() {
		return this.state.lobby?.seats ?? [];
	}
	get me() {
		return this.seats.find((seat) => seat.user === this.#muster.user);
	}
	get messages() {
		return this.#muster.messages(this.id).filter((m) => m.body !== void 0);
	}
	until(holds) {
		return new Promise((resolve, reject) => {
			const done = new AbortController();
			const look = () => {
				if (holds(this)) resolve();
				else if (this.left) reject(new MusterError({
					name: "LEFT",
					message: `left ${this.id} (${this.left})`
				}));
				else return;
				done.abort();
			};
			for (const type of [
				"change",
				"messages",
				"left"
			]) this.addEventListener(type, look, { signal: done.signal });
			look();
		});
	}
	move(to) {
		const what = typeof to === "string" ? { moves: [{ type: to }] } : {
			moves: to,
			term: this.status.term
		};
		return this.#do("lobby.seat", what);
	}
	async setData(data) {
		await this.#do("lobby.seat", { data });
		if (data.self !== void 0) this.refresh();
	}
	ready(ready = true) {
		return this.#do("lobby.ready", {
			ready,
			seen: this.state.head
		});
	}
	async quit() {
		await this.#do("room.quit", {}).catch((error) => {
			if (!this.left) throw error;
		});
		this.over("left");
	}
	detach() {
		this.over("detached");
	}
	send(body, how) {
		return this.#muster.send(this.id, body, how);
	}
	cast(body, how) {
		const refused = (error) => error.retryable || this.left || this.#client.error(error);
		this.#client.session.conn?.call("cast", {
			room: this.id,
			body,
			...how
		}).catch(refused);
	}
	invite(users, how = {}) {
		return this.#do("lobby.invite", {
			users,
			...how
		});
	}
	reserve(users, how = {}) {
		return this.#do("lobby.reserve", {
			users,
			...how
		});
	}
	token() {
		return once(this.#client.session, "lobby.token", { room: this.id }, {});
	}
	start(how = {}) {
		return this.#do("lobby.start", {
			term: this.status.term,
			seen: this.state.head,
			...how
		});
	}
	kick(user, how = {}) {
		return this.#do("room.remove", {
			term: this.status.term,
			users: [user],
			...how
		});
	}
	set(change) {
		return this.#do("room.set", {
			term: this.status.term,
			...change
		});
	}
	handOver(user) {
		return this.#do("lobby.owner", {
			term: this.status.term,
			user
		});
	}
	async close() {
		await this.#do("room.end", {});
		this.over("closed");
	}
	serve(what = {}) {
		return this.#do("lobby.server", {
			launch: this.status.launch,
			...what
		});
	}
	async #do(method, params) {
		const all = {
			...params,
			room: this.id
		};
		const done = this.#commands.then(() => once(this.#client.session, method, all, {}));
		this.#commands = done.catch(() => {});
		await done;
	}
	take(entry, pushed) {
		this.#since?.push(entry);
		const { head = 0, role } = this.state;
		if (entry.offset <= head || this.left) return;
		const own = entry.members?.find((change) => change.user === this.#muster.user);
		if (entry.offset === head + 1) this.#become(applied(this.state, entry, this.#muster.user), entry);
		if (entry.ended) return this.over("closed");
		if (own && !own.seat) return this.over(own.reason ?? "gone");
		const hole = entry.erased || entry.offset > head + 1 && !pushed;
		const untold = role !== this.state.role || role === "owner" && entry.changed?.document;
		if (hole || untold || entry.erased) this.refresh();
	}
	refresh() {
		this.#stale = true;
		if (!this.#since) this.#fetch();
	}
	async #fetch() {
		try {
			while (this.#stale && !this.left) {
				this.#stale = false;
				this.#since = [];
				let state = await once(this.#client.session, "room.get", { room: this.id }, {});
				if (!state.lobby) return this.over("gone");
				for (const entry of this.#since.sort((a, b) => a.offset - b.offset)) if (entry.offset === (state.head ?? 0) + 1) state = applied(state, entry, this.#muster.user);
				if (!this.left) this.#become(state);
			}
		} catch (error) {
			this.refused(asError(error));
		} finally {
			this.#since = void 0;
		}
	}
	#become(state, entry) {
		const before = this.status.went_at;
		this.state = state;
		this.emit("change", {
			state,
			entry
		});
		const { went, went_at } = this.status;
		if (went && went_at !== before) this.emit("went", { room: went });
		this.#launched();
	}
	#launched() {
		const { phase, launch } = this.status;
		if (phase !== "in_game" || launch === this.#launch || !this.me) return;
		this.#launch = launch;
		const runs = () => !this.left && this.status.phase === "in_game" && this.status.launch === launch;
		this.token().then((token) => runs() && this.emit("launch", token), (error) => runs() && this.#client.error(error));
	}
	refused({ name, code }) {
		this.over(name === "EXPIRED" ? "closed" : code ? "gone" : "detached");
	}
	over(reason) {
		if (this.left) return;
		this.left = reason;
		this.#onLeft();
		this.emit("left", { reason });
	}
	emit(type, detail) {
		this.dispatchEvent(new CustomEvent(type, { detail }));
	}
};
// src/claims.ts
const SESSION_TTL_MS = 3e5;
const MIN_TTL_MS = 1e4;
var Claims = class {
	#kept = /* @__PURE__ */ new Map();
	#on;
	constructor(on) {
		this.#on = on;
	}
	hold(claim) {
		this.#kept.delete(claim.id);
		const ttl = claim.ttl_ms || 0;
		if (ttl <= SESSION_TTL_MS) this.#kept.set(claim.id, {
			claim,
			until: ttl ? Date.now() + ttl : 0,
			lost: false
		});
	}
	drop(id) {
		this.#kept.delete(id);
	}
	clear() {
		this.#kept.clear();
	}
	lose() {
		for (const kept of this.#kept.values()) kept.lost = true;
	}
	see(claims) {
		for (const [id, kept] of this.#kept) if (claims?.some((c) => c.id === id)) kept.lost = false;
		else if (!kept.lost) this.#kept.delete(id);
	}
	restore(conn) {
		for (const id of this.#kept.keys()) this.#restore(conn, id);
	}
	#restore(conn, id) {
		const kept = this.#kept.get(id);
		if (!kept?.lost || conn !== this.#on.conn()) return;
		const ttl_ms = kept.until ? kept.until - Date.now() : void 0;
		if (ttl_ms !== void 0 && ttl_ms < 1e4) return this.drop(id);
		const again = {
			...kept.claim,
			ttl_ms
		};
		conn.call("claim", again).then(() => this.hold(again), (error) => {
			if (!error.retryable) this.drop(id);
			this.#on.amiss(conn, error, () => this.#restore(conn, id));
		});
	}
};
// src/entries.ts
const utf8 = new TextEncoder();
const bytes = (text) => utf8.encode(text).length;
function amended(m, entry, pushed) {
	const { edits, body, preview, text, deleted, edited_at, reply_to, reply_number = 0 } = entry;
	if (edits === m.offset) return {
		...m,
		body,
		preview,
		text,
		deleted,
		edited_at,
		open: false,
		reactions: deleted ? [] : m.reactions
	};
	if (reply_to === m.offset && reply_number > (m.replies ?? 0)) return {
		...m,
		replies: reply_number
	};
	const now = entry.reacted?.find((r) => r.offset === m.offset);
	if (!now) return m;
	const mine = (key) => pushed && m.reactions?.some((r) => r.key === key && r.mine);
	return {
		...m,
		reactions: now.reactions?.map((r) => mine(r.key) ? {
			...r,
			mine: true
		} : r)
	};
}
function grown(text, piece) {
	const known = bytes(text) - (piece.at ?? 0);
	if (known < 0) return void 0;
	return known === 0 ? text + piece.text : text;
}
// src/log.ts
const AHEAD = 100;
const SHOWN = 500;
const PAGE = 100;
const ENOUGH = 25;
const MAX_PAGES = 40;
const isMessage = (e) => !e.edits && (e.body !== void 0 || !!e.deleted);
const blank = (entry) => Object.keys(entry).every((key) => [
	"room",
	"offset",
	"at",
	"count"
].includes(key));
const shown = (entries) => entries.filter((e) => !e.edits && !e.reacted && !blank(e)).map((e) => ({
	...e,
	state: "sent"
}));
const sparse = (entries) => entries.length > 0 && (!entries.some(isMessage) || 2 * shown(entries).length < entries.length);
var Log = class {
	#room;
	#entries = [];
	#on;
	#epoch = "";
	#first = 0;
	#last;
	#at = 0;
	#head = 0;
	#ahead = /* @__PURE__ */ new Map();
	#reading;
	#most = SHOWN;
	#bare = false;
	#sparse = false;
	#older;
	#ended = false;
	#rereading = /* @__PURE__ */ new Set();
	#missed = false;
	constructor(room, after, on) {
		this.#room = room;
		this.#on = on;
		if (after) [this.#epoch, this.#last] = [after.epoch, after.offset];
	}
	turn(room, entered) {
		this.#room = room;
		this.#most = entered ? SHOWN : 0;
		this.#entries = [];
		if (this.#last === void 0) return;
		this.#first = this.#last + 1;
		this.#bare = room.more = entered && this.#last > 0;
		room.position = {
			epoch: this.#epoch,
			offset: this.#last
		};
	}
	end() {
		this.#ended = true;
		this.#reading = void 0;
	}
	push(entry) {
		const { offset, at } = entry;
		if (this.#last !== void 0 && !this.#reading && offset === this.#last + 1) return this.#give([entry]);
		if (this.#last !== void 0 && offset <= this.#last && !(at > this.#at)) return;
		this.#head = Math.max(this.#head, offset);
		if (this.#most && this.#ahead.size < AHEAD) this.#ahead.set(offset, entry);
		const conn = this.#on.conn();
		if (conn && this.#last !== void 0) this.read(conn);
	}
	reacted({ offset, reactions }) {
		this.#change(offset, (m) => ({
			...m,
			reactions
		}));
	}
	piece(piece) {
		this.#change(piece.offset, (m) => {
			const text = grown(m.text ?? "", piece);
			if (m.open && text === void 0) this.#reread(m.offset);
			return m.open && text ? {
				...m,
				text
			} : m;
		});
	}
	async #reread(offset) {
		if (this.#rereading.has(offset)) return;
		this.#rereading.add(offset);
		const one = {
			room: this.#room.id,
			after: offset - 1,
			limit: 1
		};
		const page = await this.#on.conn()?.call("history", one).catch(() => void 0);
		this.#rereading.delete(offset);
		const text = page?.messages?.find((m) => m.offset === offset)?.text;
		if (text) this.#change(offset, (m) => m.open ? {
			...m,
			text
		} : m);
	}
	#change(offset, change) {
		this.#entries = this.#entries.map((m) => m.offset === offset ? change(m) : m);
		this.show();
	}
	stands(epoch, head) {
		if (this.#last !== void 0 && (epoch !== this.#epoch || head > this.#last)) this.missed();
	}
	missed() {
		const conn = this.#on.conn();
		this.#missed = true;
		if (conn) this.read(conn);
	}
	async read(conn) {
		if (this.#ended || this.#reading === conn) return;
		this.#reading = conn;
		try {
			for (let more = true; more;) {
				this.#missed = false;
				const from = this.#last === void 0 ? {} : {
					after: this.#last,
					limit: PAGE
				};
				const page = await conn.call("history", {
					room: this.#room.id,
					...from
				});
				if (this.#reading !== conn) return;
				this.#on.page(page);
				more = this.#page(page) || this.#missed;
			}
			this.#reading = void 0;
		} catch (thrown) {
			if (this.#reading !== conn) return;
			this.#reading = void 0;
			const error = thrown;
			if (this.#most || error.code !== 102) this.#on.amiss(conn, error, () => void this.read(conn));
		}
		if (this.#bare) await this.#precede(conn);
	}
	async #precede(conn) {
		try {
			await this.older((how) => conn.call("history", {
				room: this.#room.id,
				...how
			}));
			this.#bare = false;
		} catch (error) {
			this.#on.amiss(conn, error, () => void this.#precede(conn));
		}
	}
	#page({ epoch, from, to = 0, head, began = 0, messages = [], more = false }) {
		const first = this.#last === void 0;
		if (this.#epoch && epoch !== this.#epoch && this.#rewind(began)) {
			this.#epoch = epoch;
			return true;
		}
		this.#epoch = epoch;
		this.#head = Math.max(this.#head, head);
		const last = this.#last ?? 0;
		if (!this.#first) [this.#first, this.#room.more] = first ? [from, more] : [last + 1, last > 0];
		if (first && more && this.#most && sparse(messages)) this.#bare = this.#sparse = true;
		const entries = [...messages];
		let end = Math.max(last, to);
		for (const offset of [...this.#ahead.keys()].sort((a, b) => a - b)) {
			const entry = this.#ahead.get(offset);
			if (offset > end + 1) break;
			this.#ahead.delete(offset);
			if (offset === end + 1) end = entries.push(entry) && offset;
		}
		this.#give(entries, end, to);
		return !this.#ended && end > last && (more && !first || end < this.#head);
	}
	#rewind(began) {
		this.#ahead.clear();
		this.#head = 0;
		if (this.#last === void 0 || this.#last <= began) return false;
		this.#last = began;
		this.#first = Math.min(this.#first, began + 1);
		this.#at = 0;
		this.#entries = this.#entries.filter((m) => m.offset <= began);
		this.show();
		return true;
	}
	older(read) {
		this.#older ??= this.#back(read).finally(() => {
			this.#older = void 0;
		});
		return this.#older;
	}
	async #back(read) {
		for (let pages = 0, found = 0; this.#room.more && found < ENOUGH && pages < MAX_PAGES; pages++) {
			const before = this.#first;
			const { epoch, from, messages = [], more = false } = await read(this.#sparse ? {
				before,
				messages_only: true
			} : { before });
			if (this.#ended || epoch !== this.#epoch || this.#first !== before) break;
			const older = shown(messages);
			this.#entries = [...older, ...this.#entries];
			this.#most += older.length;
			this.#first = from;
			this.#room.more = more;
			this.#sparse = sparse(messages);
			this.show();
			if (!this.#sparse) break;
			found += messages.filter(isMessage).length;
		}
		return this.#room.more;
	}
	#give(entries, last = entries.at(-1)?.offset ?? 0, read = 0) {
		const room = this.#room;
		this.#last = last;
		if (this.#most) this.#entries = [...this.#entries, ...shown(entries)];
		for (const e of entries) if (e.edits || e.reacted || e.reply_to) this.#entries = this.#entries.map((m) => amended(m, e, e.offset > read));
		if (this.#entries.length > this.#most) {
			this.#entries = this.#entries.slice(-this.#most);
			this.#first = this.#entries[0]?.offset ?? 0;
			room.more = true;
		}
		for (const entry of entries) {
			if (this.#ended) return;
			this.#at = entry.at;
			room.position = {
				epoch: this.#epoch,
				offset: entry.offset
			};
			this.#on.message(entry);
		}
		room.position = {
			epoch: this.#epoch,
			offset: last
		};
		if (entries.length) this.show();
	}
	show() {
		if (this.#ended || !this.#most) return;
		this.#room.messages = [...this.#entries, ...this.#on.unsent(this.#room.id, this.#entries, this.#last ?? 0)];
		this.#on.changed(this.#room);
	}
};
// src/conversations.ts
const READ_MS = 1e3;
const KEY$1 = "read";
var Conversations = class {
	#lists;
	#store;
	#on;
	#rows = /* @__PURE__ */ new Map();
	#list = Object.freeze([]);
	#telling = false;
	#clock = 0;
	#began = 0;
	#moved = /* @__PURE__ */ new Set();
	#early = /* @__PURE__ */ new Map();
	#before = {};
	#owed = /* @__PURE__ */ new Map();
	#timer;
	constructor(lists, store, on) {
		this.#lists = lists;
		this.#store = store;
		this.#on = on;
	}
	get list() {
		this.#list ??= Object.freeze([...this.#rows.values()].flatMap((r) => r.shown ?? []).sort((a, b) => b.at - a.at || (a.room < b.room ? -1 : 1)));
		return this.#list;
	}
	userOf(room) {
		return this.#rows.get(room)?.shown?.user;
	}
	roomOf(user) {
		return this.list.find((c) => c.user === user)?.room ?? "";
	}
	#changed() {
		this.#list = void 0;
		if (this.#telling) return;
		this.#telling = true;
		queueMicrotask(() => {
			this.#telling = false;
			this.#on.changed();
		});
	}
	#show(row, now) {
		row.shown = Object.freeze(now);
		this.#rows.set(now.room, row);
		this.#changed();
	}
	forget() {
		this.clear();
		this.#store.removeItem(KEY$1);
	}
	clear() {
		for (const room of this.#rows.keys()) this.#drop(room);
		this.#early = /* @__PURE__ */ new Map();
		this.#owed = /* @__PURE__ */ new Map();
	}
	#drop(room) {
		this.#rows.delete(room);
		this.#owed.delete(room);
		this.#on.unfollow(room);
		this.#changed();
	}
	end() {
		this.#rest();
		this.#tell();
		this.#rest();
	}
	#rest() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
	}
	async connected(conn, page) {
		this.#began = ++this.#clock;
		this.#moved.clear();
		if (this.#early) this.#before = this.#stored();
		if (!this.#lists) for (const [room, [, offset]] of Object.entries(this.#before)) this.#owe(room, offset, true);
		try {
			let more = this.#lists && this.#page(this.#began, page ?? await conn.call("conversations", {}), conn);
			while (more) more = this.#page(this.#clock, await conn.call("conversations", { before: more }), conn);
			if (this.#moved.size) await this.#findMoved(conn);
		} catch (error) {
			return this.#on.amiss(conn, error, () => void this.connected(conn));
		}
		if (conn !== this.#on.conn()) return;
		for (const [room, { told }] of this.#rows) if (told < this.#began) this.#drop(room);
		this.#early = void 0;
		this.#before = {};
		if (this.#lists) this.#changed();
		this.#tell();
	}
	async #findMoved(conn) {
		const lacking = () => [...this.#moved].filter((room) => (this.#rows.get(room)?.told ?? 0) < this.#began).join();
		for (let lacked = ""; lacking() && lacking() !== lacked && conn === this.#on.conn();) {
			lacked = lacking();
			let before;
			do
				before = this.#page(this.#clock, await conn.call("conversations", { before }), conn);
			while (before && lacking());
		}
	}
	#page(asked, { conversations = [], more = false }, conn) {
		if (conn !== this.#on.conn()) return 0;
		for (const c of conversations) {
			const row = this.#rows.get(c.room);
			const since = !!row && row.told > asked;
			if (since && !row.shown) continue;
			this.#stands(c, !since, row && row.kept > asked ? void 0 : c.settings ?? {});
		}
		return more ? conversations.at(-1)?.at ?? 0 : 0;
	}
	push(c) {
		if (!this.#lists) return this.#on.stands(c);
		const row = this.#rows.get(c.room) ?? {
			told: 0,
			kept: 0
		};
		if (c.gone) {
			this.#drop(c.room);
			this.#rows.set(c.room, {
				told: ++this.#clock,
				kept: 0
			});
			return;
		}
		if (c.settings) {
			row.kept = ++this.#clock;
			this.#rows.set(c.room, row);
			if (row.shown) this.#show(row, {
				...row.shown,
				...kept(c.settings)
			});
		}
		if (c.epoch) this.#stands(c, !row.shown, c.settings);
	}
	#stands(c, sure, settings, said = 0) {
		const { room, user, last, epoch = "", head = 0, at = 0, read = 0, unread = 0, mentions = 0 } = c;
		const row = this.#rows.get(room) ?? {
			told: 0,
			kept: 0
		};
		const { shown } = row;
		const now = {
			room,
			user,
			epoch,
			head,
			at,
			last,
			read,
			unread,
			mentions,
			...kept(settings ?? shown ?? {})
		};
		row.told = ++this.#clock;
		if (c.large) this.#on.unfollow(room);
		else {
			const offset = shown?.head ?? (this.#early ? this.#early.get(room) ?? head : read);
			this.#on.follow(room, {
				epoch,
				offset
			});
		}
		this.#on.stands(c);
		const [of, offset] = shown ? [shown.epoch, shown.read] : this.#before[room] ?? ["", 0];
		const known = !of || of === epoch ? Math.min(offset, head) : 0;
		const odd = read < known || shown?.epoch === epoch && head < shown.head;
		if (sure ? read < known && said < known : odd) this.#owe(room, Math.max(read, known));
		if (odd && !sure) return;
		if (said < known) now.read = Math.max(read, known);
		if (now.read >= head) now.unread = now.mentions = 0;
		this.#show(row, now);
	}
	said(entry, given = false) {
		const { room, offset, from, at, count, preview, deleted, edits, mentions = [] } = entry;
		const row = this.#rows.get(room);
		const shown = row?.shown;
		if (!shown || row.told < this.#began) {
			this.#moved.add(room);
			if (!this.#early?.has(room)) this.#early?.set(room, offset - 1);
			return;
		}
		row.told = ++this.#clock;
		if (offset <= shown.head) return;
		if (offset > shown.head + 1) return given ? this.#owe(room, shown.read) : void 0;
		const now = {
			...shown,
			head: offset
		};
		if (edits && edits === shown.last?.offset) now.last = {
			...shown.last,
			preview,
			deleted
		};
		if (isMessage(entry)) {
			now.at = at;
			now.last = {
				room,
				offset,
				from,
				at,
				count,
				preview,
				deleted
			};
			if (entry.from_erased) now.last = {
				...now.last,
				from_erased: true
			};
			const me = this.#on.user();
			if (from !== me) {
				now.unread++;
				if (mentions.includes(me) || mentions.includes("room")) now.mentions++;
			}
		}
		this.#show(row, now);
	}
	read(room, offset) {
		const row = this.#rows.get(room);
		const shown = row?.shown;
		const to = shown ? Math.min(offset ?? shown.head, shown.head) : offset;
		const last = shown?.last;
		const earlier = !!last && last.offset < shown.read && last.from !== this.#on.user() && !row?.reported;
		if (to === void 0 || shown && to <= shown.read && !shown.marked && !earlier) return;
		if (row) row.reported = true;
		if (shown && to === shown.head) this.#show(row, {
			...shown,
			read: to,
			unread: 0,
			mentions: 0
		});
		this.#keep(room, [shown?.epoch ?? "", to]);
		this.#owe(room, to, true);
	}
	#keep(room, position) {
		const user = this.#on.user();
		const rooms = Object.entries(this.#stored()).filter(([id]) => id !== room);
		if (position) rooms.push([room, position]);
		if (user) this.#store.keep(KEY$1, () => JSON.stringify({
			user,
			rooms: Object.fromEntries(rooms.slice(-200))
		}));
	}
	#stored() {
		try {
			const { user, rooms } = JSON.parse(this.#store.getItem(KEY$1) ?? "{}");
			return user === this.#on.user() ? rooms ?? {} : {};
		} catch {
			return {};
		}
	}
	#owe(room, offset, opened = false) {
		const before = this.#owed.get(room);
		this.#owed.set(room, {
			offset: Math.max(offset, before?.offset ?? 0),
			opened: opened || !!before?.opened
		});
		this.#tell();
	}
	#tell() {
		const conn = this.#on.conn();
		if (!conn || this.#timer || !this.#owed.size) return;
		this.#timer = setTimeout(() => {
			this.#timer = void 0;
			this.#tell();
		}, READ_MS);
		const owed = [...this.#owed];
		this.#owed.clear();
		for (const [room, { offset, opened }] of owed) this.#say(conn, room, offset, opened);
	}
	async #say(conn, room, offset, opened) {
		const owed = this.#owed;
		try {
			if (opened && this.#rows.get(room)?.shown?.marked) await conn.call("conversation", {
				room,
				marked: false
			});
			const asked = this.#clock;
			const c = await conn.call("read", {
				room,
				offset
			});
			if (owed !== this.#owed) return;
			const row = this.#rows.get(room);
			if (row?.shown && conn === this.#on.conn()) this.#stands(c, row.told <= asked, void 0, offset);
			if (!this.#lists && !((this.#stored()[room]?.[1] ?? 0) > offset)) this.#keep(room);
		} catch (thrown) {
			const error = asError(thrown);
			if (owed !== this.#owed) return;
			if (error.retryable) return this.#owe(room, offset, opened);
			this.#keep(room);
			const removed = this.#lists && error.code === 102;
			if (opened && !removed) this.#on.error(error);
		}
	}
};
const kept = ({ muted_until = 0, hidden = false, marked = false }) => ({
	muted_until,
	hidden,
	marked
});
// src/page.ts
const INPUT = [
	"pointerdown",
	"pointermove",
	"keydown",
	"wheel",
	"touchstart"
];
const TICK_MS = 5e3;
const hidden = (app) => app ? app.currentState === "background" : globalThis.document?.visibilityState === "hidden";
function listen(reader, signal, app) {
	const on = (target, type, f) => target?.addEventListener?.(type, f, {
		signal,
		passive: true,
		capture: true
	});
	const { input } = reader;
	if (input) for (const type of INPUT) on(globalThis, type, input);
	const seen = () => {
		if (!hidden(app)) {
			input?.();
			reader.change();
		}
		reader.visibility();
	};
	on(globalThis.document, "visibilitychange", seen);
	const subscription = app?.addEventListener("change", seen);
	if (subscription) signal.addEventListener("abort", () => subscription.remove(), { once: true });
	for (const type of [
		"online",
		"offline",
		"focus"
	]) on(globalThis, type, () => reader.change());
	on(globalThis.document, "resume", () => reader.change());
	on(globalThis.navigator?.connection, "change", () => reader.change());
	on(globalThis, "pagehide", (e) => reader.hide(e.persisted));
	on(globalThis, "pageshow", (e) => e.persisted ? reader.back() : reader.change());
	if (globalThis.document) watchClock(() => reader.change(), signal);
}
function watchClock(slept, signal) {
	let last = Date.now();
	const timer = setInterval(() => {
		const now = Date.now();
		if (now - last > 2 * TICK_MS && !hidden()) slept();
		last = now;
	}, TICK_MS);
	signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}
// src/device.ts
var Device = class {
	#named;
	#shown;
	#changed;
	#bound = false;
	tab;
	constructor(store, named, shown, changed) {
		this.tab = new Tab(store);
		this.#named = named;
		this.#shown = shown;
		this.#changed = changed;
		this.recall();
	}
	get id() {
		return this.#named && !this.tab.is(this.#named) ? this.#named : this.tab.device;
	}
	claim() {
		if (!this.#named) return this.tab.claim();
		if (!this.tab.is(this.#named)) this.tab.renew(this.#named);
	}
	recall() {
		this.#shown.sessionId = this.tab.get("session") || "";
	}
	keep(session) {
		this.#shown.sessionId = session;
		this.tab.set("session", session);
	}
	declare() {
		if (this.#bound && this.#named && this.tab.device !== this.#named) this.#become(this.#named);
		return {
			device_id: this.id,
			session_id: this.#shown.sessionId || void 0,
			attempt: this.tab.attempt()
		};
	}
	refused(reason) {
		if (reason === "the token is for another device") this.#bound = true;
	}
	mend(field) {
		if (field === "session_id" && this.#shown.sessionId) this.keep("");
		else if (field === "device_id" && this.id !== this.#named) this.#become(this.#named || void 0);
		else return false;
		return true;
	}
	replaced() {
		if (this.#bound) return "later";
		this.#become(this.#named && Tab.beside(this.#named));
		return hidden() && !this.#named ? "later" : "now";
	}
	#become(device) {
		this.tab.renew(device);
		this.#shown.sessionId = "";
		this.#changed(!!device);
	}
};
// src/input.ts
const ACTIVITY_MS = 3e4;
var Input = class {
	#conn;
	#hidden;
	#at = Date.now();
	#away = false;
	#toldAt = 0;
	constructor(conn, hidden) {
		this.#conn = conn;
		this.#hidden = hidden;
	}
	note() {
		this.#at = Date.now();
		this.#away = false;
	}
	activity() {
		this.note();
		const conn = this.#conn();
		if (conn && Math.abs(this.#at - this.#toldAt) >= ACTIVITY_MS) this.#tell(conn);
	}
	#tell(conn) {
		this.#toldAt = this.#at;
		conn.send({ activity: {} });
	}
	away() {
		this.#toldAt = 0;
		this.#away = true;
	}
	visibility() {
		const conn = this.#conn();
		if (!conn || conn.inactive === this.#hidden()) return;
		conn.inactive = this.#hidden();
		conn.send({ client_state: { inactive: this.#hidden() } });
	}
	declare(conn) {
		conn.inactive = this.#hidden();
		conn.inputAt = this.#at;
		return {
			idle_ms: Math.max(0, Date.now() - this.#at),
			away: this.#away || void 0,
			inactive: conn.inactive || void 0
		};
	}
	declared(conn) {
		this.#toldAt = conn.inputAt;
	}
	catchUp(conn) {
		this.visibility();
		if (this.#at > conn.inputAt) this.#tell(conn);
	}
};
// src/tickets.ts
var Tickets = class {
	#client;
	#known = /* @__PURE__ */ new Map();
	#clock = 0;
	constructor(client) {
		this.#client = client;
	}
	async queue(how) {
		const asked = this.#clock;
		const ticket = await once(this.#client.session, "queue.join", how, {});
		if (this.#known.get(ticket.pool)?.ticket.id === ticket.id) this.take(ticket, asked);
		else this.take(ticket);
		return ticket;
	}
	async mine() {
		const asked = this.#clock;
		const mine = await once(this.#client.session, "lobby.mine", {}, {});
		for (const ticket of mine.tickets ?? []) this.take(ticket, asked);
		for (const ticket of this.#open()) if (!mine.tickets?.some((t) => t.pool === ticket.pool)) this.take({
			...ticket,
			state: "ended"
		}, asked);
		return mine;
	}
	#open() {
		return [...this.#known.values()].map((k) => k.ticket).filter((ticket) => ticket.state !== "ended");
	}
	take(ticket, asked = this.#clock) {
		const known = this.#known.get(ticket.pool);
		if (known && known.at > asked) return;
		this.#known.set(ticket.pool, {
			ticket,
			at: ++this.#clock
		});
		if (JSON.stringify(known?.ticket) !== JSON.stringify(ticket)) this.#client.emit("ticket", ticket);
	}
	connected() {
		if (this.#open().length) this.mine().catch((error) => this.#client.error(error));
	}
	clear() {
		this.#known.clear();
	}
};
// src/lobbies.ts
const LINE_MS = 3e3;
var Lobbies = class {
	#muster;
	#client;
	#lobbies = /* @__PURE__ */ new Map();
	#lists = /* @__PURE__ */ new Map();
	#listed = 0;
	#tickets;
	constructor(muster, client) {
		this.#muster = muster;
		this.#client = client;
		this.#tickets = new Tickets(client);
	}
	async create({ client_id, signal, ...how }) {
		return this.#hold(await once(this.#client.session, "room.create", how, {
			client_id,
			signal
		}));
	}
	async join(to) {
		const { client_id, signal, onPlace, ...how } = typeof to === "string" ? { room: to } : to;
		const { session } = this.#client;
		let state = await once(session, "room.join", how, {
			client_id,
			signal
		});
		try {
			while (state.place || state.asking) {
				onPlace?.(state.place ?? 0);
				await abortable(new Promise((resolve) => setTimeout(resolve, LINE_MS)), signal);
				const look = state.asking ? once(session, "room.get", { room: state.room }, { signal }) : void 0;
				state = await (look ?? once(session, "room.join", how, { signal }));
				if (look && !state.asking && !state.role) throw new MusterError({
					name: "DECLINED",
					message: "the host declined the request to join"
				});
			}
		} catch (error) {
			if (signal?.aborted) once(session, "room.quit", { room: state.room }, {}).catch(() => {});
			throw error;
		}
		return this.#hold(state);
	}
	async attach(room) {
		return this.#hold(await once(this.#client.session, "room.get", { room }, {}));
	}
	mine() {
		return this.#tickets.mine();
	}
	list(query) {
		return once(this.#client.session, "lobby.list", query, {});
	}
	watch(query, show) {
		const watch = String(++this.#listed);
		this.#lists.set(watch, {
			query,
			show
		});
		const { session } = this.#client;
		if (session.conn) this.#ask(session.conn, watch);
		return () => {
			if (this.#lists.delete(watch)) session.conn?.call("lobby.list", {
				watch,
				end: true
			}).catch(() => {});
		};
	}
	#ask(conn, watch) {
		const list = this.#lists.get(watch);
		if (!list) return;
		conn.call("lobby.list", {
			...list.query,
			watch
		}, (page) => this.#lists.get(watch)?.show(page)).catch((error) => this.#client.wishes.amiss(conn, error, () => this.#ask(conn, watch)));
	}
	queue(how) {
		return this.#tickets.queue(how);
	}
	async unqueue(pool) {
		await once(this.#client.session, "queue.leave", { pool }, {});
	}
	#hold(state) {
		if (!state.lobby) throw new TypeError(`${state.room} is not a lobby`);
		const forget = () => this.forget(state.room);
		const lobby = this.#lobbies.get(state.room) ?? new Lobby(this.#muster, this.#client, state, forget);
		this.#lobbies.set(lobby.id, lobby);
		const { wishes } = this.#client;
		const { position, params } = wishes.room(lobby.id) ?? wishes.enter(lobby.id, {});
		if (params.subscribe_only && lobby.me) wishes.enter(lobby.id, { info: params.info });
		if (position && position.offset > (lobby.state.head ?? 0)) lobby.refresh();
		return lobby;
	}
	get(id = "") {
		return this.#lobbies.get(id);
	}
	forget(id) {
		this.#lobbies.delete(id);
		this.#client.wishes.leave(id);
	}
	clear() {
		for (const lobby of this.#lobbies.values()) lobby.detach();
		this.#tickets.clear();
	}
	connected(conn) {
		for (const watch of this.#lists.keys()) this.#ask(conn, watch);
		this.#tickets.connected();
	}
	page({ room, epoch }) {
		const lobby = this.get(room);
		if (lobby && lobby.state.epoch !== epoch) lobby.refresh();
	}
	push({ messages = [], cast = [], lobbies, ticket }) {
		for (const entry of messages) this.get(entry.room)?.take(entry, true);
		for (const one of cast) this.get(one.room)?.emit("cast", one);
		if (lobbies) this.#lists.get(lobbies.watch ?? "")?.show(lobbies);
		if (ticket) this.#tickets.take(ticket);
	}
};
// src/outbox.ts
const ACK = {
	ms: 1e3,
	entries: 64
};
const WINDOW = 512;
function positionIn(storage, key) {
	return {
		load: () => {
			try {
				return JSON.parse(storage?.getItem(key) || "null");
			} catch {
				return null;
			}
		},
		save: (position) => storage?.setItem(key, JSON.stringify(position))
	};
}
var Outbox = class {
	#handle;
	#store;
	#on;
	#queue = [];
	#given = {
		epoch: "",
		offset: 0
	};
	#any = true;
	#strange = false;
	#era = 0;
	#done = 0;
	#acked = 0;
	#fresh = 0;
	#named = 0;
	#conn;
	#told = 0;
	#timer;
	#again;
	#tries = 0;
	#running = false;
	#saved = true;
	#stopped = true;
	constructor(handle, store, on) {
		this.#handle = handle;
		this.#store = store;
		this.#on = on;
	}
	async start() {
		if (this.#era === 0 && !this.#given.epoch) {
			const { epoch = "", offset = 0 } = await this.#load() ?? {};
			this.#given = {
				epoch,
				offset
			};
			this.#any = !offset;
			this.#done = this.#acked = offset;
		}
		this.#stopped = false;
		this.#run();
	}
	async #load() {
		try {
			return await this.#store.load();
		} catch (error) {
			if (asError(error)?.name !== "SecurityError") throw error;
			this.#saved = false;
			this.#on.error(error);
			return null;
		}
	}
	stop() {
		this.#stopped = true;
		this.#fresh = 0;
		clearTimeout(this.#timer);
		clearTimeout(this.#again);
	}
	forget() {
		this.#given = {
			epoch: "",
			offset: 0
		};
		this.#done = this.#acked = 0;
		this.#any = true;
		this.#save({ ...this.#given });
	}
	move() {
		this.#strange = this.#any = true;
	}
	declare() {
		this.#named = this.#strange ? 0 : this.#done;
		if (this.#strange) return {};
		return this.#done ? {
			epoch: this.#given.epoch,
			offset: this.#done
		} : this.#given.epoch ? { epoch: this.#given.epoch } : {};
	}
	hears(conn) {
		return conn === this.#conn;
	}
	owed() {
		clearTimeout(this.#timer);
		this.#fresh = 0;
		const outbox = Math.min(this.#done, this.#told);
		if (outbox <= this.#acked) return void 0;
		this.#acked = outbox;
		return {
			outbox,
			epoch: this.#given.epoch
		};
	}
	take({ epoch = "", reset, gap, entries = [] }, conn) {
		this.#strange = false;
		if (conn !== this.#conn) {
			this.#conn = conn;
			this.#told = this.#acked = this.#named;
		}
		if (reset || this.#given.epoch && epoch !== this.#given.epoch) {
			this.#given = {
				epoch,
				offset: 0
			};
			this.#done = this.#acked = this.#told = this.#fresh = 0;
			this.#era++;
			this.#any = true;
			this.#add({ reset: true });
		} else this.#given.epoch ||= epoch;
		this.#told = Math.max(this.#told, gap?.to ?? 0, entries.at(-1)?.offset ?? 0);
		const first = entries[0]?.offset;
		if (first !== void 0 && first <= this.#done) {
			this.#acked = Math.min(this.#acked, first - 1);
			this.#owe();
		}
		if (gap && !this.#skip(gap)) return;
		for (const entry of entries) {
			const { offset } = entry;
			if (!(offset > this.#given.offset)) continue;
			if (!this.#any && offset !== this.#given.offset + 1) return;
			if (this.#queue.length >= WINDOW) return;
			this.#given.offset = offset;
			this.#any = false;
			this.#add({ entry });
		}
		this.#run();
	}
	#skip({ from, to, reason }) {
		const next = this.#given.offset + 1;
		if (!(to >= next)) return true;
		if (from > next && !this.#any) return false;
		const before = next === 1 && reason === "acked";
		this.#given.offset = to;
		this.#any = false;
		if (!before) this.#add({ gap: {
			from: Math.max(from, next),
			to,
			reason
		} });
		return true;
	}
	#add(delivery) {
		this.#queue.push({
			era: this.#era,
			delivery: {
				position: { ...this.#given },
				...delivery
			}
		});
	}
	async #run() {
		if (this.#running) return;
		this.#running = true;
		try {
			for (let next = this.#queue[0]; next && !this.#stopped; next = this.#queue[0]) {
				const { era, delivery } = next;
				await this.#handle(delivery);
				this.#queue.shift();
				this.#tries = 0;
				await this.#save(delivery.position);
				if (era === this.#era) this.#finished(delivery.position.offset);
			}
		} catch (error) {
			clearTimeout(this.#again);
			if (!this.#stopped) this.#again = setTimeout(() => this.#run(), backoff(this.#tries++));
			this.#on.error(error);
		} finally {
			this.#running = false;
		}
	}
	async #save(position) {
		try {
			await this.#store.save(position);
			this.#saved = true;
		} catch (error) {
			if (this.#saved) this.#on.error(error);
			this.#saved = false;
		}
	}
	#finished(offset) {
		this.#done = offset;
		this.#owe();
		if (this.#fresh >= ACK.entries) this.#on.ack();
	}
	#owe() {
		if (++this.#fresh > 1) return;
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#on.ack(), ACK.ms);
	}
};
// src/conn.ts
const ANSWER_MS = 1e4;
const UNREADABLE = [
	1007,
	1009,
	4001,
	4002
];
const TOO_FAST = 4008;
const BAD_REQUEST$1 = 107;
const RATE_LIMITED = 111;
const WISHES$1 = [
	"watch",
	"room.enter",
	"room.leave",
	"history"
];
const WHOLE = ["room.enter", "lobby.list"];
const PING_MS = 1e3;
const ALIVE_MS = 2e3;
const SETTERS = [
	"status",
	"claim",
	"claim.end",
	"audience",
	"watch",
	"room.enter",
	"room.leave",
	"contact",
	"block",
	"notify_when",
	"device",
	"conversation"
];
function subjectOf(method, params) {
	const { user, room, id } = params ?? {};
	return SETTERS.includes(method) ? `${method.split(".")[0]} ${user ?? room ?? id}` : "";
}
var HeldBack = class extends MusterError {};
var Conn = class {
	#ws;
	#on;
	#pace;
	#calls = /* @__PURE__ */ new Map();
	#id = 0;
	#pings = 0;
	#heard = 0;
	#spoke = 0;
	#dog;
	#doubted = false;
	asked = /* @__PURE__ */ new Set();
	unasked = /* @__PURE__ */ new Set();
	entered = /* @__PURE__ */ new Map();
	inactive = false;
	inputAt = 0;
	followed = false;
	openedAt = 0;
	parting = null;
	constructor(ws, pace, on) {
		this.#ws = ws;
		this.#pace = pace;
		this.#on = on;
		ws.onopen = () => {
			this.#hear();
			on.open(this);
		};
		ws.onmessage = (e) => this.#frame(e.data);
		ws.onclose = (e) => this.end(e.code, e.reason);
		ws.onerror = () => {};
		this.#hear();
	}
	expectPings(ms) {
		this.#pings = ms || 2e4;
		this.#hear();
	}
	#hear() {
		this.#heard = Date.now();
		this.#doubted = false;
		this.#wait(this.#pings ? this.#pings + PING_MS : ANSWER_MS, () => this.#doubt());
	}
	#wait(ms, then) {
		clearTimeout(this.#dog);
		this.#dog = setTimeout(then, ms);
	}
	check() {
		if (this.#ws.readyState === 0 || this.#pings) this.#doubt();
	}
	#doubt() {
		if (this.#doubted) return;
		this.#doubted = true;
		const silent = () => this.end(4012, "the server stopped responding");
		const left = this.#pings + ANSWER_MS - (Date.now() - this.#heard);
		if (left <= 0) return silent();
		this.#wait(Math.min(left, ALIVE_MS), silent);
		if (this.#pings) this.call("ping", {}).catch(() => {});
	}
	forget(user) {
		if (this.asked.delete(user)) this.unasked.add(user);
	}
	send(command) {
		const text = encode(command);
		const why = fault(text, Object.keys(command).join());
		if (why) this.#on.stray(why);
		else this.#write(text);
	}
	offer(command) {
		if (this.#pace.slip()) this.send(command);
	}
	#write(text) {
		this.#spoke = Date.now();
		if (this.#ws.readyState === 1) this.#ws.send(text);
	}
	call(method, params, onPart) {
		const id = ++this.#id;
		const text = encode({
			id,
			[method]: params
		});
		const why = fault(text, method);
		if (why) return Promise.reject(why);
		const subject = subjectOf(method, params);
		return new Promise((resolve, reject) => {
			this.#calls.set(id, {
				method,
				text,
				subject,
				resolve,
				reject,
				onPart
			});
			if (method === "connect") this.#ask(id);
			else this.#queue(id, method);
		});
	}
	#queue(id, method) {
		this.#pace.run(() => this.#ask(id), WISHES$1.includes(method));
	}
	#repeat(first, subject, ms) {
		this.#pace.pause(ms);
		for (const [old, call] of [...this.#calls]) {
			if (old < first || call.subject !== subject) continue;
			const id = ++this.#id;
			this.#settle(old, () => this.#calls.set(id, {
				...call,
				text: encode({
					...JSON.parse(call.text),
					id
				})
			}));
			this.#queue(id, call.method);
		}
	}
	#ask(id) {
		const call = this.#calls.get(id);
		if (!call) return false;
		const late = new MusterError({
			name: "TIMEOUT",
			message: `${call.method} timed out`,
			retryable: true
		});
		call.timer = setTimeout(() => this.#settle(id, (c) => c.reject(late)), ANSWER_MS);
		call.sent = true;
		this.#write(call.text);
		return true;
	}
	handOver(all = false) {
		const held = new HeldBack({
			name: "DISCONNECTED",
			message: "the connection was lost",
			retryable: true
		});
		for (const [id, { sent }] of [...this.#calls]) if (all || !sent) this.#settle(id, (c) => c.reject(held));
	}
	end(code, reason = "") {
		this.handOver(code === TOO_FAST);
		this.discard(void 0, UNREADABLE.includes(code) ? `connection closed with code ${code} ${reason}` : "");
		this.#on.lost(this, code, reason);
	}
	discard(code, unreadable = "") {
		clearTimeout(this.#dog);
		const ws = this.#ws;
		ws.onopen = ws.onmessage = ws.onclose = null;
		try {
			ws.close(code);
		} catch (error) {
			if (code !== 1001) throw error;
		}
		const [name, message] = unreadable ? ["UNREADABLE", unreadable] : ["DISCONNECTED", "the connection was lost before the server replied"];
		const gone = new MusterError({
			name,
			message,
			retryable: true
		});
		for (const id of [...this.#calls.keys()]) this.#settle(id, (c) => c.reject(gone));
	}
	#settle(id, how) {
		const call = this.#calls.get(id);
		if (!call) return;
		clearTimeout(call.timer);
		this.#calls.delete(id);
		how(call);
	}
	#frame(data) {
		this.#hear();
		for (const m of decode(data)) try {
			this.#message(m);
		} catch (error) {
			this.#on.stray(new MusterError({
				name: "BAD_MESSAGE",
				message: `invalid message from the server: ${error.message}`
			}));
		}
		if (this.#pings && Date.now() - this.#spoke >= this.#pings + PING_MS) this.send(this.#on.pong(this));
		this.#pace.go();
	}
	#message(m) {
		if (m.id) this.#answer(m.id, m);
		else if (m.push) this.#on.push(this, m.push);
		else if (m.error) this.#on.stray(new MusterError(m.error));
		else if (!Object.keys(m).length) this.send(this.#on.pong(this));
	}
	#answer(id, m) {
		const call = this.#calls.get(id);
		if (!call) return;
		const { error } = m;
		if (error?.code === RATE_LIMITED && this.openedAt) {
			call.sent = false;
			const ms = error.retry_after_ms ?? 1e3;
			if (call.subject) return this.#repeat(id, call.subject, ms);
			clearTimeout(call.timer);
			call.timer = setTimeout(() => this.#queue(id, call.method), ms);
			return;
		}
		if (error?.code === BAD_REQUEST$1 && call.method === "connect") {
			this.#settle(id, (c) => c.reject(new MusterError(error)));
			this.parting = {
				code: error.code,
				reason: error.message ?? "",
				reconnect: false
			};
			return this.end(error.code);
		}
		if (error) return this.#settle(id, (c) => c.reject(new MusterError(error)));
		const body = m[call.method] ?? {};
		call.onPart?.(body);
		if (!call.onPart || body.done || WHOLE.includes(call.method)) this.#settle(id, (c) => c.resolve(body));
	}
};
// src/stream.ts
const FRAME = {
	lines: 64,
	bytes: 65536
};
const TRY_MS = 5e3;
const CLOSES = {
	101: 4504,
	109: 4013
};
const beside = (url, name) => url.replace(/^ws/, "http").replace(/(\/v1\/ws|\/)?(\?.*)?$/, `/v1/${name}$2`);
var Stream = class {
	readyState = 0;
	onopen = null;
	onmessage = null;
	onclose = null;
	onerror = null;
	#url;
	#token;
	#key = "";
	#lines = [];
	#frames = 0;
	#posting = null;
	#over = new AbortController();
	constructor(url, token) {
		this.#url = url;
		this.#token = token;
		const broken = () => this.#end(1006);
		this.#listen().then(broken, broken);
	}
	send(line) {
		this.#lines.push(line);
		this.#posting ??= this.#postAll();
	}
	close() {
		this.readyState = 3;
		Promise.resolve(this.#posting).then(() => this.#over.abort());
	}
	#end(code, reason = "") {
		this.readyState = 3;
		this.#over.abort();
		this.onclose?.({
			code,
			reason
		});
	}
	async #listen() {
		const response = await fetch(this.#url, {
			headers: { Accept: "text/event-stream" },
			cache: "no-store",
			signal: this.#over.signal
		});
		if (!response.ok || !response.body) return;
		const [reader, decoder] = [response.body.getReader(), new TextDecoder()];
		let rest = "";
		for (let part = await reader.read(); !part.done; part = await reader.read()) {
			const events = (rest + decoder.decode(part.value, { stream: true })).split("\n\n");
			rest = events.pop() ?? "";
			for (const event of events) this.#take(event);
		}
	}
	#take(event) {
		const [, name, data = ""] = /^(?:event: (\w+)\n)?data: (.*)$/s.exec(event) ?? [];
		if (this.readyState === 3) return;
		if (name === "stream") {
			[this.#key, this.readyState] = [JSON.parse(data).key, 1];
			this.onopen?.();
		} else if (name === "close") {
			const { code, reason } = JSON.parse(data);
			this.#end(code, reason);
		} else if (!name && data) this.onmessage?.({ data });
	}
	async #postAll() {
		await Promise.resolve();
		while (this.#lines.length && !this.#over.signal.aborted) await this.#post(this.#nextFrame());
		this.#posting = null;
	}
	#nextFrame() {
		let bytes = -1;
		const beyond = this.#lines.findIndex((line, i) => (bytes += size(line) + 1) > FRAME.bytes || i === FRAME.lines);
		return this.#lines.splice(0, beyond < 0 ? FRAME.lines : beyond).join("\n");
	}
	async #post(body) {
		const numbered = {
			"Muster-Stream": this.#key,
			"Muster-Frame": String(++this.#frames)
		};
		const until = Date.now() + ANSWER_MS;
		for (let n = 0; !this.#over.signal.aborted; n++) {
			const error = await this.#try(body, numbered);
			if (!error) return;
			if (error.name === "EXPIRED") return;
			const code = CLOSES[error.code ?? 0];
			if (code) {
				this.onmessage?.({ data: JSON.stringify({ push: { disconnect: {
					code,
					reason: error.message
				} } }) });
				return this.#end(code);
			}
			if (!error.retryable || Date.now() > until) return this.#end(1006, error.message);
			await new Promise((again) => setTimeout(again, backoff(Math.min(n, 2), error.retry_after_ms)));
		}
	}
	async #try(body, numbered) {
		const late = new AbortController();
		const timer = setTimeout(() => late.abort(), TRY_MS);
		try {
			const headers = {
				...numbered,
				Authorization: `Bearer ${this.#token()}`
			};
			const keepalive = this.readyState === 3 && size(body) < 1024;
			const response = await fetch(this.#url, {
				method: "POST",
				headers,
				body,
				keepalive,
				signal: late.signal
			});
			return response.status === 204 ? void 0 : {
				retryable: response.status >= 500,
				...await response.json()
			};
		} catch {
			return { retryable: true };
		} finally {
			clearTimeout(timer);
		}
	}
};
// src/push.ts
const CONFIRM_MS = 864e5;
const SUBSCRIBER = "push";
const supported = () => !!globalThis.navigator?.serviceWorker && "PushManager" in globalThis && "Notification" in globalThis;
var Push = class {
	#options;
	#session;
	#store;
	#owner;
	#worker;
	#turn = Promise.resolve();
	#timer;
	#told = "off";
	constructor(options, session, store, owner) {
		this.#options = supported() ? options : void 0;
		this.#session = session;
		this.#store = store;
		this.#owner = owner;
		this.#told = this.state;
	}
	get state() {
		if (!this.#options) return "unsupported";
		if (Notification.permission === "denied") return "denied";
		return this.#store.getItem(SUBSCRIBER) === this.#owner.user() && Notification.permission === "granted" ? "on" : "off";
	}
	async subscribe() {
		if (!this.#options) throw new MusterError({
			name: "UNSUPPORTED",
			message: "the push option is not set, or Web Push is unavailable"
		});
		if (await Notification.requestPermission() !== "granted") {
			this.#tell();
			throw new MusterError({
				name: "NOT_ALLOWED",
				message: "the user has not allowed notifications"
			});
		}
		await this.#session.up();
		await this.#alone(() => this.#register());
		this.#confirmIn(CONFIRM_MS);
	}
	async unsubscribe() {
		if (!this.#options) return;
		await this.#alone(() => this.#end());
		this.#session.conn?.call("device", {}).catch(() => {});
	}
	bye() {
		if (this.state !== "on") return;
		this.#session.conn?.send({ device: {} });
		this.#alone(() => this.#end()).catch((error) => this.#owner.error(error));
	}
	listen(signal) {
		if (!this.#options) return;
		const receive = ({ data }) => {
			if (data?.muster) this.#owner.tapped(data.muster);
			else if (data?.musterPush === "changed") this.confirm();
		};
		navigator.serviceWorker.addEventListener("message", receive, { signal });
		navigator.serviceWorker.startMessages();
		signal.addEventListener("abort", () => clearTimeout(this.#timer), { once: true });
		this.seen();
	}
	seen() {
		if (!this.#options || hidden()) return;
		this.#tell();
		if (this.#store.getItem(SUBSCRIBER)) this.#closeShown().catch((error) => this.#owner.error(failure(error)));
	}
	confirm(failures = 0) {
		if (!this.#options || !this.#session.conn) return;
		this.#confirmIn(CONFIRM_MS);
		this.#alone(async () => {
			const subscriber = this.#store.getItem(SUBSCRIBER);
			if (!subscriber) return;
			if (subscriber !== this.#owner.user()) await this.#end();
			else if (Notification.permission === "granted") await this.#register();
		}).catch((error) => {
			if (error.retryable) this.#confirmIn(backoff(failures, error.retryAfterMs), failures + 1);
			else this.#owner.error(error);
		});
	}
	#confirmIn(ms, failures = 0) {
		clearTimeout(this.#timer);
		if (this.#session.begun) this.#timer = setTimeout(() => this.confirm(failures), ms);
	}
	async #register() {
		const user = this.#owner.user();
		const { key: vapid } = await this.#session.call("webpush.key", {});
		const key = Uint8Array.from(atob(vapid.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
		const { pushManager } = await this.#registration();
		let subscription = await pushManager.getSubscription();
		const madeWith = String(new Uint8Array(subscription?.options.applicationServerKey ?? /* @__PURE__ */ new ArrayBuffer(0)));
		if (subscription && madeWith !== String(key)) {
			await subscription.unsubscribe();
			subscription = null;
		}
		subscription ??= await pushManager.subscribe({
			userVisibleOnly: true,
			applicationServerKey: key
		});
		if (user !== this.#owner.user()) return;
		const { endpoint, keys } = subscription.toJSON();
		const url = this.#url();
		const token = JSON.stringify({
			endpoint,
			keys,
			vapid,
			url
		});
		await this.#session.call("device", {
			provider: "webpush",
			token
		});
		this.#store.setItem(SUBSCRIBER, user);
		await this.#saveForWorker({
			user,
			device: this.#owner.device(),
			vapid,
			url
		});
	}
	async #saveForWorker(details) {
		const { scope } = await this.#registration();
		try {
			const cache = await caches.open("muster-push");
			await (details ? cache.put(scope, new Response(JSON.stringify(details))) : cache.delete(scope));
		} catch {}
	}
	async #end() {
		await (await (await this.#registration()).pushManager.getSubscription())?.unsubscribe();
		this.#store.removeItem(SUBSCRIBER);
		await this.#saveForWorker();
		await this.#closeShown();
	}
	async #closeShown() {
		for (const n of await (await this.#registration()).getNotifications()) if (n.tag.startsWith("muster:")) n.close();
		await navigator.clearAppBadge?.().catch(() => {});
	}
	#url() {
		const { href } = new URL(this.#options?.url ?? location.pathname, location.href);
		return href.replace("%7Broom%7D", "{room}");
	}
	#workerToBe() {
		const { worker = "/muster-sw.js", tokenUrl, actions } = this.#options ?? {};
		if (typeof worker !== "string" || !tokenUrl) return worker;
		const url = new URL(worker, location.href);
		const given = {
			command: beside(this.#session.url, "command"),
			token_url: new URL(tokenUrl, location.href).href
		};
		for (const [name, value] of Object.entries({
			...given,
			...actions
		})) if (value) url.searchParams.set(name, value);
		return url.href;
	}
	#registration() {
		this.#worker ??= activeWorker(this.#workerToBe()).catch((error) => {
			this.#worker = void 0;
			throw error;
		});
		return this.#worker;
	}
	#alone(change) {
		const done = this.#turn.then(() => navigator.locks ? navigator.locks.request("muster.push", change) : change());
		this.#turn = done.catch(() => {});
		return done.catch((error) => Promise.reject(failure(error))).finally(() => this.#tell());
	}
	#tell() {
		if (this.#told !== this.state) this.#owner.changed(this.#told = this.state);
	}
};
const failure = (error) => error instanceof MusterError ? error : new MusterError({
	name: "PUSH_FAILED",
	message: asError(error).message
});
async function activeWorker(worker) {
	const registration = await (typeof worker === "string" ? navigator.serviceWorker.register(worker, { scope: new URL("muster-push/", new URL(worker, location.href)).href }) : worker);
	while (!registration.active) {
		const coming = registration.installing ?? registration.waiting;
		if (!coming || coming.state === "redundant") throw new Error("the service worker could not be installed");
		await new Promise((changed) => coming.addEventListener("statechange", changed, { once: true }));
	}
	return registration;
}
// src/receipts.ts
const ACK_MS = 1e3;
const ACK_ROOMS = 100;
var Receipts = class {
	#conn;
	#changed;
	#rooms = /* @__PURE__ */ new Map();
	#owed = /* @__PURE__ */ new Map();
	#timer;
	constructor(conn, changed) {
		this.#conn = conn;
		this.#changed = changed;
	}
	get(room) {
		return this.#rooms.get(room)?.ticks;
	}
	stands({ room, epoch, ticks, head = 0, acked = 0 }) {
		if (!epoch) return;
		if (!ticks) return void this.#rooms.delete(room);
		if (this.#rooms.get(room)?.epoch !== epoch) this.#rooms.set(room, {
			epoch,
			ticks: {
				delivered: 0,
				read: 0
			}
		});
		this.push({
			...ticks,
			room
		});
		if (head > acked) this.got(room, head);
	}
	push({ room = "", delivered = 0, read = 0 }) {
		const known = this.#rooms.get(room);
		if (!known || delivered <= known.ticks.delivered && read <= known.ticks.read) return;
		known.ticks = {
			delivered: Math.max(delivered, known.ticks.delivered),
			read: Math.max(read, known.ticks.read)
		};
		this.#changed(room, known.ticks);
	}
	got(room, offset) {
		if (!this.#rooms.has(room)) return;
		this.#owed.set(room, Math.max(offset, this.#owed.get(room) ?? 0));
		this.#timer ??= setTimeout(() => this.#ack(), 0);
	}
	#ack() {
		const conn = this.#conn();
		const rooms = [...this.#owed].slice(0, ACK_ROOMS).map(([room, offset]) => ({
			room,
			offset
		}));
		this.#timer = conn && rooms.length ? setTimeout(() => this.#ack(), ACK_MS) : void 0;
		if (!conn || !rooms.length) return;
		for (const { room } of rooms) this.#owed.delete(room);
		conn.call("ack", { rooms }).catch(({ retryable }) => {
			if (retryable) for (const { room, offset } of rooms) this.got(room, offset);
		});
	}
	end() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
		this.#owed.clear();
	}
	clear() {
		this.end();
		this.#rooms.clear();
	}
};
// src/sending.ts
const KEY = "unsent";
const STORED = 500;
const FAILED = 50;
const ORPHAN_MS = 2e4;
const NEW_ID_MS = {
	old: 432e5,
	ahead: 3e5
};
const queueOf = ({ room, user }) => user ? `\n${user}` : room;
var Sending = class {
	#session;
	#store;
	#on;
	#queues = /* @__PURE__ */ new Map();
	#running = /* @__PURE__ */ new Set();
	#user = "";
	#timer;
	constructor(session, store, on) {
		this.#session = session;
		this.#store = store;
		this.#on = on;
	}
	send(params, named = "") {
		return new Promise((resolve, reject) => {
			const at = this.#session.serverTime();
			const send = JSON.parse(JSON.stringify({
				...params,
				client_id: named || messageId(at)
			}));
			const before = this.#find(send);
			if (before?.message.state === "sending") return before.callers.push({
				resolve,
				reject
			});
			if (before) this.#remove(before);
			const now = !!this.#session.conn && !this.#queues.has(queueOf(send));
			const unsent = {
				user: this.#user,
				device: this.#on.device(),
				tried: !!named || now,
				at,
				send
			};
			this.#add(unsent).callers.push({
				resolve,
				reject
			});
			if (this.#user) this.#write([...this.#stored(), unsent]);
			this.#on.show(send);
			this.#run(queueOf(send));
		});
	}
	cancel(message) {
		const item = this.#find(message);
		if (!item) return;
		this.#remove(item);
		this.#forget(item);
		this.#stop(item, new MusterError({
			name: "CANCELLED",
			message: "the message was cancelled"
		}));
		this.#on.show(message);
	}
	after(place, entries = [], last = 0) {
		const queues = place.user ? [place.room, queueOf(place)] : [place.room];
		const items = () => queues.flatMap((queue) => this.#queues.get(queue) ?? []);
		if (!items().length) return [];
		const there = new Set(entries.map((m) => m.client_id));
		for (const item of items()) if (item.message.offset !== void 0 && item.message.offset <= last) this.#remove(item);
		return items().map((i) => i.message).filter((m) => !there.has(m.client_id));
	}
	start(user) {
		this.#user = user;
		for (const item of this.#all()) if (!item.unsent.user) {
			item.unsent.user = user;
			item.message = {
				...item.message,
				from: user
			};
			this.#write([...this.#stored(), item.unsent]);
		} else if (item.unsent.user !== user) {
			this.#remove(item);
			this.#stop(item, new MusterError({
				name: "CLOSED",
				message: "a different user has connected"
			}));
			this.#on.show(item.message);
		}
		this.#restore(true);
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#restore(false), ORPHAN_MS);
	}
	end() {
		clearTimeout(this.#timer);
		this.#user = "";
		const error = new MusterError({
			name: "CLOSED",
			message: "the client was closed; the message stays queued for the next connection"
		});
		for (const item of this.#all()) for (const { reject } of item.callers.splice(0)) reject(error);
	}
	clear() {
		for (const { message } of this.#all()) this.cancel(message);
	}
	#all() {
		return [...this.#queues.values()].flat();
	}
	#find(of) {
		return this.#queues.get(queueOf(of))?.find((i) => i.message.client_id === of.client_id);
	}
	#add(unsent, first = false) {
		const { send, at, user } = unsent;
		const { files: _ids, ...content } = send;
		const item = {
			unsent,
			message: {
				...content,
				at,
				from: user,
				state: "sending"
			},
			callers: [],
			abort: new AbortController()
		};
		const items = this.#queues.get(queueOf(send)) ?? [];
		this.#queues.set(queueOf(send), items);
		if (first) items.unshift(item);
		else items.push(item);
		return item;
	}
	#remove(item) {
		const items = this.#queues.get(queueOf(item.message)) ?? [];
		items.splice(items.indexOf(item), 1);
		if (!items.length) this.#queues.delete(queueOf(item.message));
	}
	#stop(item, error) {
		item.abort.abort(error);
		for (const { reject } of item.callers.splice(0)) reject(error);
	}
	async #run(queue) {
		if (!this.#user || this.#running.has(queue)) return;
		this.#running.add(queue);
		const next = () => this.#queues.get(queue)?.find((i) => i.message.state === "sending");
		for (let item; this.#user && (item = next());) await this.#deliver(item);
		this.#running.delete(queue);
	}
	async #deliver(item) {
		const { signal } = item.abort;
		try {
			const reply = await once(this.#session, "send", item.unsent.send, {
				client_id: () => this.#id(item),
				signal
			});
			this.#settle(item, {
				state: "sent",
				offset: reply.offset,
				at: reply.at
			});
			for (const { resolve } of item.callers) resolve(reply);
		} catch (thrown) {
			if (signal.aborted || !this.#user) return;
			const error = asError(thrown);
			this.#settle(item, {
				state: "failed",
				error
			});
			if (!item.callers.length) this.#on.error(error);
			for (const { reject } of item.callers.splice(0)) reject(error);
		}
	}
	#id(item) {
		const { unsent } = item;
		if (unsent.tried) return unsent.send.client_id;
		const before = unsent.send.client_id;
		const now = this.#session.serverTime();
		const age = now - messageTime(before);
		if (age > NEW_ID_MS.old || -age > NEW_ID_MS.ahead) {
			unsent.send = {
				...unsent.send,
				client_id: messageId(now)
			};
			item.message = {
				...item.message,
				client_id: unsent.send.client_id
			};
		}
		unsent.tried = true;
		this.#write(this.#stored().map((u) => u.send.client_id === before ? unsent : u));
		return unsent.send.client_id;
	}
	#settle(item, now) {
		item.message = {
			...item.message,
			...now
		};
		this.#forget(item);
		const failed = this.#queues.get(queueOf(item.message))?.filter((i) => i.message.state === "failed") ?? [];
		if (failed[FAILED]) this.#remove(failed[0]);
		if (!this.#on.keeps(item.message)) this.#remove(item);
		this.#on.show(item.message);
	}
	#stored() {
		try {
			return JSON.parse(this.#store.getItem(KEY) ?? "[]");
		} catch {
			return [];
		}
	}
	#write(list) {
		if (list.length) this.#store.keep(KEY, () => JSON.stringify(list.slice(0, STORED)));
		else this.#store.removeItem(KEY);
	}
	#forget({ unsent }) {
		this.#write(this.#stored().filter((u) => u.send.client_id !== unsent.send.client_id));
	}
	#restore(own) {
		const device = this.#on.device();
		const left = this.#stored().filter((u) => u.user === this.#user && (!own || u.device === device) && !this.#find(u.send));
		for (const unsent of own ? left.reverse() : left) this.#add(unsent, own).unsent.tried ||= !own;
		for (const [queue, [first]] of [...this.#queues]) {
			if (first) this.#on.show(first.message);
			this.#run(queue);
		}
	}
};
// src/pace.ts
var Pace = class {
	#each = 55;
	#burst = 40;
	#full = 0;
	#pause = {
		from: 0,
		ms: 0
	};
	#slipped = 0;
	#queue = [];
	#many = [];
	#turn = false;
	#timer;
	run(send, many) {
		(many ? this.#many : this.#queue).push(send);
		this.go();
	}
	go() {
		clearTimeout(this.#timer);
		while (this.#queue.length || this.#many.length) {
			const wait = this.#wait();
			if (wait > 0) {
				this.#timer = setTimeout(() => this.go(), wait);
				return;
			}
			this.#turn = !this.#turn;
			const [first, second] = this.#turn ? [this.#queue, this.#many] : [this.#many, this.#queue];
			if ((first.shift() ?? second.shift())?.()) this.#full += this.#each;
		}
	}
	slip() {
		if (this.#wait() > 0 && Math.abs(Date.now() - this.#slipped) < 1e3) return false;
		this.#slipped = Date.now();
		this.#full += this.#each;
		return true;
	}
	#wait() {
		const now = Date.now();
		const most = this.#burst * this.#each;
		this.#full = Math.min(Math.max(this.#full, now), now + most);
		const { from, ms } = this.#pause;
		return Math.max(this.#full + this.#each - now - most, now < from ? 0 : from + ms - now);
	}
	pause(ms) {
		this.#pause = {
			from: Date.now(),
			ms
		};
		this.#full = Math.max(this.#full, Date.now() + this.#burst * this.#each);
	}
	slower() {
		this.#each = Math.min(this.#each * 2, 1e3);
		this.#burst = Math.max(Math.floor(this.#burst / 2), 1);
	}
};
// src/token.ts
const MAX = 8192;
var Token = class {
	current = null;
	#source;
	#timer;
	#drops = 0;
	constructor(source) {
		this.#source = source;
	}
	get refreshable() {
		return typeof this.#source === "function";
	}
	fetch() {
		const source = this.#source;
		if (typeof source !== "function") return Promise.resolve(source);
		let timer;
		const late = new Promise((_, reject) => {
			timer = setTimeout(() => reject(new MusterError({
				name: "TIMEOUT",
				message: "the token function timed out",
				retryable: true
			})), ANSWER_MS);
		});
		const asked = (async () => {
			const token = await source();
			if (typeof token === "string" && token && token.length <= MAX) return token;
			throw new MusterError({
				name: "BAD_TOKEN",
				message: "the token function returned no token",
				retryable: true
			});
		})();
		return Promise.race([asked, late]).finally(() => clearTimeout(timer));
	}
	renewIn(left, use, failed) {
		clearTimeout(this.#timer);
		if (left === void 0 || !this.refreshable) return;
		const wait = Math.min(2 ** 31 - 1, Math.max(1e3, left - Math.min(6e4, left / 2)));
		const drops = this.#drops;
		this.#timer = setTimeout(async () => {
			try {
				const token = await this.fetch();
				if (drops !== this.#drops) return;
				this.current = token;
				this.renewIn(await use(token), use, failed);
			} catch (error) {
				failed(error);
				if (drops === this.#drops && left - wait > 2e3) this.renewIn(left - wait, use, failed);
			}
		}, wait);
	}
	drop() {
		this.#drops++;
		clearTimeout(this.#timer);
	}
};
// src/transports.ts
const PROBE_MS = {
	min: 1e4,
	max: 3e5
};
const streams = () => typeof Response === "function" && "body" in Response.prototype;
var Transports = class {
	#auto;
	#first;
	#other = false;
	#probes = 0;
	#stop = () => {};
	constructor(wanted) {
		this.#auto = wanted === "auto";
		this.#first = wanted === "sse" ? wanted : "websocket";
	}
	get next() {
		if (!this.#other) return this.#first;
		return this.#first === "sse" ? "websocket" : "sse";
	}
	failed(answered) {
		this.#other = this.#auto && !answered && !this.#other && streams();
		return this.#other;
	}
	worked(transport, open, back) {
		this.drop();
		this.#first = transport;
		if (transport === "websocket") this.#probes = 0;
		else if (this.#auto) this.#probeLater(open, back);
	}
	drop() {
		this.#other = false;
		this.#stop();
	}
	#probeLater(open, back) {
		let probe;
		let stopped = false;
		const over = (opened) => {
			if (stopped) return;
			this.#stop();
			this.#probes++;
			if (!opened) return this.#probeLater(open, back);
			this.#first = "websocket";
			back();
		};
		const begin = (socket) => {
			probe = Object.assign(socket, {
				onopen: () => over(true),
				onclose: () => over(false),
				onerror() {}
			});
			if (stopped) probe.close();
			else timer = setTimeout(() => over(false), ANSWER_MS);
		};
		const wait = Math.min(PROBE_MS.max, PROBE_MS.min * 2 ** this.#probes) * (1 + Math.random()) / 2;
		let timer = setTimeout(() => open().then(begin, () => over(false)), wait);
		this.#stop = () => {
			stopped = true;
			clearTimeout(timer);
			probe?.close();
		};
	}
};
// src/session.ts
const PROTOCOL = "muster.v1.json";
const REFUSED = [101, 4504];
const EXPIRED = [109, 4013];
const WISHES = [
	103,
	106,
	107,
	125,
	4507,
	...UNREADABLE
];
const STEADY_MS = 1e4;
var Session = class {
	#owner;
	#socket;
	#url;
	#token;
	#transports;
	#next = null;
	#timer;
	#pace = new Pace();
	#tries = 0;
	#ends = 0;
	#refusals = 0;
	#plain = false;
	#waiting = [];
	#clock = null;
	conn = null;
	connection = { state: "idle" };
	transport = "websocket";
	constructor(owner, token, transport, socket, url) {
		this.#transports = new Transports(transport);
		this.#owner = owner;
		this.#token = new Token(token);
		this.#socket = socket;
		this.#url = url;
	}
	say(connection) {
		this.connection = Object.freeze(connection);
		this.#owner.say(connection);
	}
	get begun() {
		return this.connection.state !== "idle" && this.connection.state !== "closed";
	}
	get url() {
		return this.#url || ownUrl();
	}
	begin() {
		this.#tries = 0;
		this.say({ state: "connecting" });
	}
	async dial() {
		clearTimeout(this.#timer);
		if (this.#next || this.connection.state === "closed") return;
		if (!this.conn && this.connection.state !== "connecting") this.say({ state: "connecting" });
		const placeholder = this.#next = { discard() {} };
		try {
			const token = this.#token.current ?? await this.#token.fetch();
			if (this.#next !== placeholder) return;
			this.#token.current = token;
			const transport = this.#transports.next;
			const Socket = transport === "sse" ? void 0 : this.#socket ?? await nodeSocket();
			if (this.#next !== placeholder) return;
			const socket = Socket ? open(Socket, this.url) : new Stream(beside(this.url, "sse"), () => this.#token.current ?? token);
			this.#next = new Conn(socket, this.#pace, {
				open: (conn) => this.#open(conn, token, transport),
				push: (conn, push) => this.#push(conn, push),
				pong: (conn) => this.#owner.pong(conn),
				stray: (error) => this.#owner.error(error),
				lost: (conn, code, reason) => this.#lost(conn, code, reason)
			});
		} catch (error) {
			if (this.#next !== placeholder) return;
			this.#next = null;
			if (error instanceof Hopeless) return this.end(error, {
				state: "closed",
				reason: error.message
			});
			this.#owner.error(error);
			this.#retry(0, String(asError(error).message), 0);
		}
	}
	redial(ms, needless = () => false) {
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => needless() || this.dial(), ms);
	}
	check() {
		this.#tries = 0;
		this.conn?.check();
		if (this.#next instanceof Conn) this.#next.check();
		if (this.connection.state === "waiting" && !this.connection.ordered) this.dial();
	}
	async #open(conn, token, transport) {
		if (this.conn) this.conn.followed = true;
		const [wants, take] = this.#owner.declare(conn, this.#plain);
		try {
			await conn.call("connect", {
				token,
				...wants
			}, (part) => {
				if (!conn.openedAt) this.#welcome(conn, part, transport);
				if (conn === this.conn) take(part);
			});
		} catch (thrown) {
			if (conn.openedAt) return;
			const error = asError(thrown);
			this.#owner.doubt(error);
			if (conn !== this.#next) return;
			conn.parting ??= {
				code: error.code,
				reason: error.message,
				reconnect: error.retryable,
				retry_after_ms: error.retryAfterMs
			};
			conn.end(error.code, error.message);
		}
	}
	#welcome(conn, reply, transport) {
		this.transport = transport;
		const probe = async () => open(this.#socket ?? await nodeSocket(), this.url);
		this.#transports.worked(transport, probe, () => this.conn && void this.dial());
		conn.openedAt = Date.now();
		conn.expectPings(reply.ping_ms);
		this.conn?.handOver();
		this.conn?.discard();
		this.conn = conn;
		this.#next = null;
		this.#refusals = 0;
		this.#plain = false;
		clearTimeout(this.#timer);
		const { server_at, exp_at } = reply;
		this.#clock = server_at ? {
			server_at,
			at: performance.now()
		} : null;
		const ahead = server_at ? server_at - Date.now() : 0;
		const left = (at) => at ? at - Date.now() - ahead : void 0;
		const refresh = async (token) => left((await this.call("refresh", { token })).exp_at);
		this.#token.renewIn(left(exp_at), refresh, (error) => this.#owner.error(error));
		this.#owner.welcome(conn, reply);
		for (const { resolve } of this.#waiting.splice(0)) resolve();
	}
	serverTime() {
		return this.#clock ? this.#clock.server_at + performance.now() - this.#clock.at : Date.now();
	}
	#push(conn, push) {
		this.#owner.push(conn, push);
		if (push.disconnect) conn.parting = push.disconnect;
		if (push.session_revoked) conn.parting = {
			code: 4505,
			reason: push.session_revoked.reason,
			reconnect: false
		};
		if (push.reconnect) this.redial(push.reconnect.retry_after_ms ?? 0);
	}
	#lost(conn, code, reason) {
		const opening = conn === this.#next;
		if (opening) this.#next = null;
		else if (conn === this.conn) {
			this.conn = null;
			if (Date.now() - conn.openedAt > STEADY_MS) this.#tries = 0;
			this.#owner.lost();
		} else return;
		const part = conn.parting;
		if (opening && this.#transports.failed(!!part?.code)) return void this.dial();
		if (part) [code, reason] = [part.code || code, part.reason || reason];
		if (opening && this.#owner.mend(reason)) return this.#retry(code, reason);
		let what = verdict(code, this.#token.refreshable);
		if (part && what !== "renew" && part.reconnect !== void 0) what = part.reconnect ? "retry" : "final";
		if (code === 4008) this.#pace.slower();
		this.#plain = opening && !this.#plain && WISHES.includes(code);
		if (this.#plain) return void this.dial();
		const refused = REFUSED.includes(code);
		if (refused || EXPIRED.includes(code)) {
			this.#token.current = null;
			if (this.#token.refreshable) what = "retry";
		}
		if (refused && what === "retry") this.#unauthorized(code, reason);
		if (what === "renew" && (this.#next || this.conn)) return;
		if (what === "renew" && conn.followed) what = "retry";
		if (what === "renew" && this.#owner.replaced() === "later") return this.say({
			state: "waiting",
			code,
			reason
		});
		if (what === "final") return opening && this.conn ? void 0 : this.#final(code, reason);
		this.#retry(code, reason, part?.retry_after_ms, refused ? 2 ** Math.min(this.#refusals++, 4) : 1);
	}
	#unauthorized(code, message) {
		const error = new MusterError({
			code,
			name: "UNAUTHORIZED",
			message,
			retryable: true
		});
		this.#owner.error(error);
		if (this.#refusals >= 2) for (const { reject } of this.#waiting.splice(0)) reject(error);
	}
	#retry(code, reason, retryAfterMs, slower = 1) {
		const delay = backoff(this.#tries++, retryAfterMs) * slower;
		this.redial(delay);
		if (!this.conn && !this.#next) this.say({
			state: "waiting",
			code,
			reason,
			retry_at: Date.now() + delay,
			ordered: !!retryAfterMs
		});
	}
	#final(code, reason) {
		this.end(new MusterError({
			code,
			name: "REFUSED",
			message: reason || `the server closed with code ${code}`
		}), {
			state: "closed",
			code,
			reason
		});
	}
	end(error, connection, code) {
		this.#token.current = null;
		this.#ends++;
		this.#owner.ended();
		this.drop(code);
		for (const { reject } of this.#waiting.splice(0)) reject(error);
		this.say(connection);
	}
	drop(code) {
		clearTimeout(this.#timer);
		this.#token.drop();
		this.#transports.drop();
		this.#next?.discard(code);
		this.conn?.discard(code);
		this.#next = this.conn = null;
		this.#owner.lost();
	}
	up(limit = true) {
		if (this.conn) return Promise.resolve();
		if (!this.begun) {
			const { code, reason } = this.connection;
			return Promise.reject(new MusterError({
				code,
				name: "NOT_CONNECTED",
				message: reason || "call connect first"
			}));
		}
		return new Promise((resolve, reject) => {
			let timer;
			const waiter = {
				resolve: () => (clearTimeout(timer), resolve()),
				reject: (error) => (clearTimeout(timer), reject(error))
			};
			const late = () => {
				this.#waiting = this.#waiting.filter((w) => w !== waiter);
				reject(new MusterError({
					name: "NOT_CONNECTED",
					message: "no connection to the server",
					retryable: true
				}));
			};
			if (limit) timer = setTimeout(late, ANSWER_MS);
			this.#waiting.push(waiter);
		});
	}
	async call(method, params, onPart) {
		while (!this.conn) await this.up();
		const ends = this.#ends;
		try {
			return await this.conn.call(method, params, onPart);
		} catch (error) {
			if (error instanceof HeldBack && ends === this.#ends) return this.call(method, params, onPart);
			throw error;
		}
	}
};
var Hopeless = class extends MusterError {};
function open(Socket, url) {
	try {
		const socket = new Socket(url, [PROTOCOL]);
		if (globalThis.navigator?.product === "ReactNative") {
			const close = socket.close.bind(socket);
			socket.close = (code = 1001) => close(code);
		}
		return socket;
	} catch (error) {
		const { name, message } = asError(error);
		throw name === "SyntaxError" || name === "SecurityError" ? new Hopeless({
			name: "BAD_URL",
			message
		}) : error;
	}
}
async function nodeSocket() {
	const name = "ws";
	try {
		return (await import(
			/* @vite-ignore */
			/* webpackIgnore: true */
			name
)).WebSocket;
	} catch {
		throw new Hopeless({
			name: "NO_WEBSOCKET",
			message: "WebSocket is not available: install the ws package or set options.WebSocket"
		});
	}
}
function ownUrl() {
	if (!globalThis.location) throw new Hopeless({
		name: "BAD_URL",
		message: "set options.url outside a browser page"
	});
	const { protocol, host } = globalThis.location;
	return `${protocol === "https:" ? "wss" : "ws"}://${host}/v1/ws`;
}
// src/storage.ts
var SafeStore = class {
	#store;
	#prefix;
	#memory = /* @__PURE__ */ new Map();
	#failed;
	constructor(store, prefix, failed) {
		this.#failed = failed;
		this.#store = this.#try(store);
		this.#prefix = prefix;
	}
	getItem(key) {
		return this.#memory.get(key) ?? this.#try(() => this.#store?.getItem(this.#prefix + key)) ?? null;
	}
	setItem(key, value) {
		if (this.#try(() => {
			this.#store?.setItem(this.#prefix + key, value);
			return !!this.#store;
		})) return void this.#memory.delete(key);
		this.removeItem(key);
		this.#memory.set(key, value);
	}
	keep(key, value) {
		this.#try(() => this.#store?.setItem(this.#prefix + key, value()));
	}
	removeItem(key) {
		this.#memory.delete(key);
		this.#try(() => this.#store?.removeItem(this.#prefix + key));
	}
	#try(what) {
		try {
			return what();
		} catch (error) {
			const failed = this.#failed;
			this.#failed = () => {};
			queueMicrotask(() => failed(error));
			return;
		}
	}
};
// src/typing.ts
const TYPING_MS = 3e3;
const keyOf = (user = "", room = "") => `${room}\n${user}`;
var Typists = class {
	#others = /* @__PURE__ */ new Map();
	#own = /* @__PURE__ */ new Map();
	#emit;
	constructor(emit) {
		this.#emit = emit;
	}
	has(user, room) {
		return this.#others.has(keyOf(user, room));
	}
	news({ user, room, stop }) {
		const key = keyOf(user, room);
		if (stop) return this.#own.delete(key);
		const now = Date.now();
		if (Math.abs(now - (this.#own.get(key) ?? 0)) < TYPING_MS) return false;
		this.#own.set(key, now);
		return true;
	}
	push({ user, room = "", kind = "text", stop, ttl_ms = 6e3 }) {
		if (stop) return this.end(user, room);
		const key = keyOf(user, room);
		const was = this.#others.get(key);
		clearTimeout(was);
		this.#others.set(key, setTimeout(() => this.end(user, room), ttl_ms));
		if (!was) this.#emit({
			user,
			room,
			kind,
			typing: true
		});
	}
	end(user, room = "") {
		const key = keyOf(user, room);
		if (!this.#others.has(key)) return;
		clearTimeout(this.#others.get(key));
		this.#others.delete(key);
		this.#emit({
			user,
			room,
			typing: false
		});
	}
	endAll() {
		for (const key of [...this.#others.keys()]) {
			const [room, user = ""] = key.split("\n");
			this.end(user, room);
		}
	}
};
// src/view.ts
const STATES = [
	"online",
	"away",
	"dnd",
	"offline",
	"invisible",
	"unknown"
];
const visible = (p) => p.state === "online" || p.state === "away" || p.state === "dnd";
const unknown = (user) => Object.freeze({
	user,
	state: "unknown",
	stale: false
});
var View = class {
	#users = /* @__PURE__ */ new Map();
	#emit;
	#tick = 0;
	follows = false;
	constructor(emit) {
		this.#emit = emit;
	}
	get mark() {
		return this.#tick;
	}
	ids() {
		return [...this.#users.keys()];
	}
	has(user) {
		return this.#users.has(user);
	}
	named() {
		return this.ids().filter((user) => !this.#users.get(user)?.contact);
	}
	#row(user) {
		if (this.follows && !this.has(user)) this.#users.set(user, {
			presence: unknown(user),
			seen: 0,
			contact: true
		});
		return this.#users.get(user);
	}
	#gone(user) {
		const row = this.#users.get(user);
		if (!row?.contact) return;
		const previous = row.presence;
		this.#users.delete(user);
		this.#emit(visible(previous) ? "leave" : "update", {
			user,
			presence: unknown(user),
			previous
		});
	}
	get(user) {
		return this.#users.get(user)?.presence;
	}
	add(user) {
		const row = this.#users.get(user);
		if (row) row.contact = false;
		else this.#users.set(user, {
			presence: unknown(user),
			seen: 0
		});
	}
	remove(user) {
		const row = this.#users.get(user);
		if (row && this.follows && row.presence.state !== "unknown") row.contact = true;
		else this.#users.delete(user);
	}
	push(presences) {
		for (const p of presences) {
			if (this.follows && p.state === "unknown" && !p.stale) {
				this.#gone(p.user);
				continue;
			}
			const row = this.#row(p.user);
			if (!row) continue;
			if (p.stale && p.state === "unknown") {
				if (row.presence.state !== "unknown") this.#put(row, {
					...row.presence,
					stale: true,
					as_of_at: p.as_of_at
				});
				continue;
			}
			const order = p.ver ? compare(p.ver, row.ver) : 1;
			const { state, ver, stale } = row.presence;
			if (order > 0 || state === "unknown" || order === 0 && (!ver || !!p.stale !== stale)) this.#put(row, p);
		}
	}
	snapshot(asked, part, mark, whole = false) {
		for (const p of part.presences ?? []) {
			if (this.follows && p.state === "unknown") {
				this.#gone(p.user);
				continue;
			}
			const row = this.#row(p.user);
			if (!row) continue;
			row.seen = ++this.#tick;
			if (row.presence.state === "unknown" || compare(p.ver, row.ver) >= 0) this.#put(row, p);
		}
		for (const user of part.pending ?? []) {
			const row = this.#row(user);
			if (!row) continue;
			row.seen = ++this.#tick;
			if (row.presence.state !== "unknown") this.#put(row, {
				...row.presence,
				stale: true
			});
		}
		if (!part.done) return;
		for (const user of asked) {
			const row = this.#users.get(user);
			if (row && row.seen <= mark) this.#put(row, {
				user,
				state: "offline"
			});
		}
		if (whole) {
			for (const [user, row] of [...this.#users]) if (row.seen <= mark) this.#gone(user);
		}
	}
	lose(now) {
		for (const row of this.#users.values()) {
			const p = row.presence;
			if (!p.stale && p.state !== "unknown") this.#put(row, {
				...p,
				stale: true,
				as_of_at: now
			});
		}
	}
	#put(row, p) {
		const previous = row.presence;
		const presence = Object.freeze({
			...p,
			state: STATES.includes(p.state) ? p.state : "unknown",
			stale: !!p.stale
		});
		row.seen = ++this.#tick;
		if (p.ver) row.ver = p.ver;
		if (JSON.stringify(previous) === JSON.stringify(presence)) return;
		row.presence = presence;
		const left = presence.state === "offline" ? "leave" : "update";
		const event = visible(presence) === visible(previous) ? "update" : visible(presence) ? "enter" : left;
		this.#emit(event, {
			user: p.user,
			presence,
			previous
		});
	}
};
// src/room.ts
var Room = class {
	occupants = /* @__PURE__ */ new Map();
	count = 0;
	mode = void 0;
	unseen = void 0;
	ver = void 0;
	messages = [];
	more = false;
	position = void 0;
	id;
	params;
	constructor(id, params) {
		this.id = id;
		this.params = params;
	}
	reset(reply) {
		this.ver = reply.ver;
		this.mode = reply.mode;
		this.count = reply.count ?? reply.occupants?.length ?? 0;
		const before = this.occupants;
		this.unseen = this.mode === "merged" && !this.params.enter_only ? new Set(before.keys()) : void 0;
		if (this.unseen) return {
			enter: [],
			update: [],
			leave: []
		};
		this.occupants = new Map((reply.occupants ?? []).map((o) => [o.user, o]));
		const gone = [...before.keys()].filter((user) => !this.occupants.has(user));
		return difference(before, [...this.occupants.values()], gone);
	}
	page({ mode, ver, occupants = [], more }) {
		if (!this.unseen || mode !== "merged" || !ver || compare(ver, this.ver) < 0) return void 0;
		for (const o of occupants) this.unseen.delete(o.user);
		const gone = more ? [] : [...this.unseen].filter((user) => this.occupants.has(user));
		if (!more) this.unseen = void 0;
		return this.#take(difference(this.occupants, occupants, gone));
	}
	apply(push) {
		if (push.ver && compare(push.ver, this.ver) <= 0) return void 0;
		if (push.all) return this.reset({
			...push,
			occupants: push.enter
		});
		this.ver = push.ver ?? this.ver;
		this.mode = push.mode;
		const change = this.#take({
			enter: push.enter ?? [],
			update: push.update ?? [],
			leave: push.leave ?? []
		});
		this.count = push.count ?? (this.mode ? 0 : this.occupants.size);
		return change;
	}
	#take(change) {
		for (const o of [...change.enter, ...change.update]) {
			this.occupants.set(o.user, o);
			this.unseen?.delete(o.user);
		}
		for (const o of change.leave) this.occupants.delete(o.user);
		return change;
	}
};
function difference(before, now, gone) {
	return {
		enter: now.filter((o) => !before.has(o.user)),
		update: now.filter((o) => before.has(o.user) && JSON.stringify(o) !== JSON.stringify(before.get(o.user))),
		leave: gone.map((user) => ({ user }))
	};
}
// src/wishes.ts
const BAD_REQUEST = 107;
const TOO_LARGE = 125;
const SPREAD_MS = 2;
const ROOMS = {
	ids: 50,
	bytes: 12288
};
var Wishes = class {
	#view;
	#on;
	#rooms = /* @__PURE__ */ new Map();
	#logs = /* @__PURE__ */ new Map();
	#followed = /* @__PURE__ */ new Set();
	#left = /* @__PURE__ */ new Set();
	#syncing = false;
	constructor(view, on) {
		this.#view = view;
		this.#on = on;
	}
	watch(users) {
		for (const user of users) if (typeof user === "string") this.#view.add(user);
		else this.#on.error(unwatchable(user, { message: "the user ID must be a string" }));
		this.sync();
	}
	enter(id, { after, ...how }) {
		if (typeof id !== "string") {
			const message = `cannot enter ${String(id)}: the room ID must be a string`;
			const error = new MusterError({
				code: BAD_REQUEST,
				name: "BAD_REQUEST",
				message
			});
			queueMicrotask(() => this.#on.room({
				room: id,
				error
			}));
			return new Room(id, { room: id });
		}
		const params = JSON.stringify({
			room: id,
			...how
		});
		const copy = () => JSON.parse(params);
		const before = this.#rooms.get(id);
		const room = before ?? new Room(id, copy());
		if (params !== JSON.stringify(room.params)) room.params = copy();
		this.#rooms.set(id, room);
		this.#left.delete(id);
		if (id.includes(":") && !before) {
			const log = this.#logs.get(id);
			if (log && !after) log.turn(room, true);
			else this.#begin(room, after);
		}
		this.sync();
		return room;
	}
	leave(id) {
		if (this.#rooms.delete(id)) this.#left.add(id);
		if (this.#followed.has(id)) this.#logs.get(id)?.turn(new Room(id, { room: id }), false);
		else this.#end(id);
		this.sync();
	}
	#begin(room, after) {
		this.#end(room.id);
		const amiss = (conn, error, again) => this.amiss(conn, error, again);
		const log = new Log(room, after, {
			...this.#on,
			amiss
		});
		this.#logs.set(room.id, log);
		return log;
	}
	#end(id) {
		this.#logs.get(id)?.end();
		this.#logs.delete(id);
	}
	room(id) {
		return this.#rooms.get(id);
	}
	declare(conn, plain) {
		const watch = (plain ? void 0 : portions(this.#view.named())[0]) ?? [];
		const rooms = (plain ? void 0 : portions([...this.#rooms.values()].map((r) => r.params), ROOMS)[0]) ?? [];
		conn.asked = new Set(watch);
		conn.entered = /* @__PURE__ */ new Map();
		for (const id of this.#left) conn.entered.set(id, void 0);
		for (const r of rooms) conn.entered.set(r.room, r);
		return {
			watch,
			rooms
		};
	}
	sync() {
		if (this.#syncing || !this.#on.conn()) return;
		this.#syncing = true;
		queueMicrotask(() => {
			this.#syncing = false;
			const conn = this.#on.conn();
			if (!conn) return;
			this.#syncUsers(conn);
			this.#syncRooms(conn);
		});
	}
	#syncUsers(conn) {
		const named = this.#view.named();
		const wanted = new Set(named);
		for (const u of [...conn.asked]) if (!wanted.has(u)) conn.forget(u);
		const ended = (part) => conn === this.#on.conn() && this.#view.snapshot([], part, 0);
		for (const users of portions(conn.unasked)) conn.call("watch", { remove: users }, ended).catch((e) => this.amiss(conn, e, () => users.forEach((u) => conn.asked.add(u))));
		conn.unasked.clear();
		for (const users of portions(named.filter((u) => !conn.asked.has(u)))) this.#ask(conn, users);
	}
	#ask(conn, users) {
		const mark = this.#view.mark;
		for (const u of users) conn.asked.add(u);
		const apply = (part) => conn === this.#on.conn() && this.#view.snapshot(users, part, mark);
		conn.call("watch", { add: users }, apply).catch((e) => {
			if ([BAD_REQUEST, TOO_LARGE].includes(e.code) && conn === this.#on.conn()) this.#sift(conn, users, e);
			else this.amiss(conn, e, () => users.forEach((u) => conn.asked.delete(u)));
		});
	}
	#sift(conn, users, error) {
		const [user, ...others] = users;
		if (user !== void 0 && !others.length) {
			conn.asked.delete(user);
			this.#view.remove(user);
			return this.#on.error(unwatchable(user, error));
		}
		const half = users.length >> 1;
		this.#ask(conn, users.slice(0, half));
		this.#ask(conn, users.slice(half));
	}
	#syncRooms(conn) {
		for (const id of [...conn.entered.keys()]) {
			if (this.#rooms.has(id)) continue;
			conn.entered.delete(id);
			conn.call("room.leave", { room: id }).then(() => this.#left.delete(id), (e) => {
				if (!e.retryable) this.#left.delete(id);
				else this.amiss(conn, e, () => conn.entered.has(id) || conn.entered.set(id, void 0));
			});
		}
		for (const [id, { params }] of this.#rooms) {
			if (conn.entered.get(id) === params) continue;
			conn.entered.set(id, params);
			conn.call("room.enter", params, (reply) => this.entered(conn, params, {
				...reply,
				room: id
			})).catch((error) => this.entered(conn, params, {
				room: id,
				error
			}));
		}
	}
	amiss(conn, error, undo) {
		if (conn !== this.#on.conn()) return;
		if (!error.retryable) return this.#on.error(error);
		const again = () => {
			undo();
			this.sync();
		};
		setTimeout(again, backoff(3, error.retryAfterMs));
	}
	entered(conn, params, reply) {
		const room = this.#rooms.get(reply.room);
		if (!room || room.params !== params || conn !== this.#on.conn()) return;
		if (reply.error) {
			const error = reply.error instanceof MusterError ? reply.error : new MusterError(reply.error);
			if (!error.retryable) {
				this.leave(room.id);
				return this.#on.room({
					room: room.id,
					error
				});
			}
			return this.amiss(conn, error, () => conn.entered.delete(room.id));
		}
		if (!params?.enter_only) this.#logs.get(room.id)?.read(conn);
		if (!reply.ver) return;
		this.#on.room({
			room: room.id,
			...room.reset(reply),
			count: room.count
		});
		this.#callRoll(room);
	}
	push(push) {
		const room = this.#rooms.get(push.room);
		const change = room?.apply(push);
		if (room && change) {
			this.#on.room({
				room: room.id,
				...change,
				count: room.count
			});
			if (push.all) this.#callRoll(room);
		}
		if (push.all) this.log(push.room)?.missed();
	}
	#callRoll(room) {
		const { unseen, id } = room;
		const current = () => room.unseen === unseen && this.#rooms.get(id) === room;
		const read = (after) => {
			const conn = this.#on.conn();
			if (!conn || !current()) return;
			const take = (page) => {
				const change = current() && room.page(page);
				if (!change) return void setTimeout(read, backoff(3), after);
				this.#on.room({
					room: id,
					...change,
					count: room.count
				});
				read(page.occupants?.at(-1)?.user ?? after);
			};
			conn.call("room.window", {
				room: id,
				after
			}).then(take, (e) => this.amiss(conn, e, () => read(after)));
		};
		if (unseen?.size) setTimeout(read, Math.random() * unseen.size * SPREAD_MS, "");
		else if (unseen) read("");
	}
	log(room = "") {
		return this.#logs.get(room);
	}
	again(room) {
		this.#on.conn()?.entered.delete(room);
		this.sync();
	}
	stands({ room, epoch, head }) {
		if (epoch && head) this.#logs.get(room)?.stands(epoch, head);
	}
	follow(id, after) {
		this.#followed.add(id);
		const room = new Room(id, { room: id });
		if (!this.#logs.has(id)) this.#begin(room, after).turn(room, false);
	}
	unfollow(id) {
		if (this.#followed.delete(id) && !this.#rooms.has(id)) this.#end(id);
	}
	async older(room, read) {
		return this.#logs.get(room)?.older(read) ?? false;
	}
};
function unwatchable(user, { message }) {
	return new MusterError({
		code: BAD_REQUEST,
		name: "BAD_REQUEST",
		message: `cannot watch ${String(user)}: ${message}`
	});
}
// src/client.ts
const DEAF_MS = 6e4;
var Client = class {
	#shown;
	#options;
	#outbox = null;
	#unlisten = new AbortController();
	device;
	session;
	sending;
	webPush;
	lobbies;
	input = new Input(() => this.session.conn, () => hidden(this.#options.appState));
	typists = new Typists((event) => this.emit("typing", event));
	view = new View((event, detail) => {
		if (event === "leave") this.typists.end(detail.user);
		this.emit(event, detail);
	});
	receipts = new Receipts(() => this.session.conn, (room, ticks) => this.emit("ticks", {
		room,
		...ticks
	}));
	wishes = new Wishes(this.view, {
		conn: () => this.session.conn,
		room: (event) => {
			if (event.error) this.lobbies.get(event.room)?.refused(event.error);
			this.emit("room", event);
		},
		message: (entry) => {
			this.conversations.said(entry, true);
			this.lobbies.get(entry.room)?.take(entry, false);
			if (entry.body !== void 0) this.receipts.got(entry.room, entry.offset);
			if (!blank(entry)) this.emit("message", entry);
		},
		page: (page) => {
			this.receipts.stands(page);
			this.lobbies.page(page);
		},
		unsent: (room, ...of) => this.sending.after({
			room,
			user: this.conversations.userOf(room)
		}, ...of),
		changed: ({ id, messages }) => {
			this.emit("messages", {
				room: id,
				user: this.conversations.userOf(id),
				messages
			});
			const lobby = this.lobbies.get(id);
			lobby?.emit("messages", lobby.messages);
		},
		error: (error) => this.error(error)
	});
	conversations;
	claims = new Claims({
		conn: () => this.session.conn,
		amiss: (conn, error, again) => this.wishes.amiss(conn, error, again)
	});
	toldAt = 0;
	constructor(shown, options) {
		this.#shown = shown;
		this.#options = {
			deviceClass: "web",
			client: "muster.js",
			trackActivity: true,
			...options
		};
		this.view.follows = !!options.contacts;
		const { storage, storagePrefix = "muster." } = options;
		const store = new SafeStore(() => storage ?? globalThis.sessionStorage, storagePrefix, (error) => this.error(error));
		this.device = new Device(store, options.deviceId, shown, (named) => {
			this.#outbox?.move();
			if (!named) this.claims.clear();
		});
		const { token, WebSocket, transport = WebSocket ? "websocket" : "auto", url } = options;
		this.session = new Session(this, token, transport, WebSocket ?? globalThis.WebSocket, url);
		this.lobbies = new Lobbies(shown, this);
		this.sending = new Sending(this.session, store, {
			device: () => this.device.tab.device,
			show: (place) => this.#show(place),
			keeps: (m) => !!this.#entered(m) || m.state === "failed" && !!options.conversations,
			error: (error) => this.error(error)
		});
		this.conversations = new Conversations(!!options.conversations, store, {
			conn: () => this.session.conn,
			user: () => shown.user,
			changed: () => this.emit("conversations", this.conversations.list),
			stands: (c) => {
				this.receipts.stands(c);
				this.wishes.stands(c);
			},
			follow: (room, after) => this.wishes.follow(room, after),
			unfollow: (room) => this.wishes.unfollow(room),
			error: (error) => this.error(error),
			amiss: (conn, error, again) => this.wishes.amiss(conn, error, again)
		});
		const shared = new SafeStore(() => options.push && globalThis.localStorage, storagePrefix, (error) => this.error(error));
		this.webPush = new Push(options.push, this.session, shared, {
			user: () => shown.user,
			device: () => this.device.id,
			changed: (state) => this.emit("push", { state }),
			tapped: (about) => this.emit("notification", about),
			error: (error) => this.error(error)
		});
		if (options.outbox) this.#outbox = new Outbox(options.outbox.handle, options.outbox.position ?? positionIn(store, "outbox"), {
			ack: () => this.ack(),
			error: (error) => this.error(error)
		});
	}
	async connect() {
		if (this.session.begun) return this.session.up(false);
		this.session.begin();
		const up = this.session.up(false);
		up.catch(() => {});
		this.#listen();
		const asking = this.device.claim();
		if (asking !== void 0) await asking;
		this.device.recall();
		try {
			await this.#outbox?.start();
			if (this.device.tab.renewed) this.#outbox?.move();
		} catch (error) {
			const reason = `cannot load the outbox position: ${asError(error).message}`;
			this.session.end(asError(error), {
				state: "closed",
				reason
			});
			return up;
		}
		this.session.dial();
		return up;
	}
	bye(forget) {
		this.ack();
		this.conversations.end();
		this.webPush.bye();
		if (forget) this.session.conn?.send({ device: { forget: true } });
		this.session.conn?.send({ bye: {} });
		this.device.keep("");
		this.claims.clear();
		this.sending.clear();
		this.conversations.forget();
		this.close(1e3);
	}
	close(code) {
		this.session.end(new MusterError({
			name: "CLOSED",
			message: "the client was closed"
		}), { state: "closed" }, code);
	}
	ack() {
		const { conn } = this.session;
		const ack = conn && this.#outbox?.owed();
		if (ack) conn.send({ ack });
	}
	emit(type, detail) {
		this.#shown.dispatchEvent(new CustomEvent(type, { detail }));
	}
	messages(place) {
		return this.#entered(place)?.messages ?? this.sending.after(place);
	}
	#entered({ room, user }) {
		return this.wishes.room(user ? this.conversations.roomOf(user) : room);
	}
	#show(place) {
		const room = this.#entered(place);
		if (room) this.wishes.log(room.id)?.show();
		else if (place.user) this.emit("messages", {
			room: "",
			user: place.user,
			messages: this.messages(place)
		});
	}
	#listen() {
		this.#unlisten.abort();
		this.#unlisten = new AbortController();
		listen({
			input: this.#options.trackActivity ? () => this.#shown.activity() : void 0,
			visibility: () => {
				this.input.visibility();
				this.webPush.seen();
			},
			change: () => this.session.check(),
			hide: (kept) => {
				this.device.tab.release();
				this.conversations.end();
				this.session.drop(kept ? void 0 : 1001);
				this.session.say({ state: "idle" });
			},
			back: () => {
				this.#shown.connect().catch(() => {});
			}
		}, this.#unlisten.signal, this.#options.appState);
		this.webPush.listen(this.#unlisten.signal);
	}
	declare(conn, plain) {
		const { watch, rooms } = this.wishes.declare(conn, plain);
		const { deviceClass, graceMs, client, contacts, conversations } = this.#options;
		const wants = {
			...this.device.declare(),
			...this.input.declare(conn),
			class: deviceClass,
			watch,
			contacts: contacts || void 0,
			conversations: conversations || void 0,
			rooms,
			grace_ms: graceMs,
			client,
			outbox: this.#outbox?.declare()
		};
		let mark;
		const take = (part) => {
			mark ??= this.view.mark;
			this.view.snapshot(watch, part, mark, true);
			if (part.outbox) this.#outbox?.take(part.outbox, conn);
		};
		return [wants, take];
	}
	welcome(conn, reply) {
		const outbox = this.#outbox;
		if (outbox && !reply.outbox) this.session.redial(DEAF_MS, () => outbox.hears(conn));
		if (reply.user !== this.#shown.user) {
			this.#shown.me = null;
			this.claims.clear();
			this.receipts.clear();
			if (this.#shown.user) this.conversations.clear();
			this.lobbies.clear();
		}
		if (!reply.resumed) this.claims.lose();
		Object.assign(this.#shown, {
			user: reply.user,
			node: reply.node ?? "",
			resumed: !!reply.resumed
		});
		this.device.keep(reply.session_id);
		this.input.declared(conn);
		this.session.say({ state: "connected" });
		this.#self(reply.self);
		for (const r of reply.rooms ?? []) this.wishes.entered(conn, conn.entered.get(r.room), r);
		this.claims.restore(conn);
		this.input.catchUp(conn);
		this.wishes.sync();
		this.sending.start(reply.user);
		this.conversations.connected(conn, reply.conversations);
		this.webPush.confirm();
		this.lobbies.connected(conn);
	}
	push(conn, push) {
		if (push.presence) this.view.push(push.presence);
		this.#self(push.self);
		if (push.outbox && conn === this.session.conn) this.#outbox?.take(push.outbox, conn);
		for (const contact of push.contact ?? []) this.emit("contact", contact);
		for (const t of push.typing ?? []) this.typists.push(t);
		if (push.room) this.wishes.push(push.room);
		for (const entry of push.messages ?? []) {
			this.conversations.said(entry);
			this.wishes.log(entry.room)?.push(entry);
		}
		for (const c of push.conversations ?? []) this.conversations.push(c);
		for (const room of push.missed ?? []) this.wishes.log(room)?.missed();
		for (const ticks of push.ticks ?? []) this.receipts.push(ticks);
		for (const own of push.reacted ?? []) this.wishes.log(own.room)?.reacted(own);
		for (const piece of push.append ?? []) this.wishes.log(piece.room)?.piece(piece);
		for (const room of push.expelled ?? []) this.wishes.again(room);
		for (const cast of push.cast ?? []) this.emit("cast", cast);
		this.lobbies.push(push);
	}
	#self(self) {
		if (!self) return;
		this.claims.see(self.claims);
		const ver = this.#shown.me?.presence?.ver;
		if (ver && self.presence?.ver && compare(self.presence.ver, ver) < 0) return;
		this.#shown.me = self;
		this.toldAt = Date.now();
		this.emit("self", self);
	}
	pong(conn) {
		const ack = conn === this.session.conn && this.#outbox?.owed();
		return ack ? { ack } : {};
	}
	lost() {
		this.typists.endAll();
		this.view.lose(Date.now());
	}
	doubt({ message }) {
		this.claims.lose();
		this.device.refused(message);
	}
	mend(reason) {
		const field = /^connect\.(\w+)/.exec(reason)?.[1];
		if (field === "outbox" && this.#outbox) this.#outbox.forget();
		else if (!this.device.mend(field)) return false;
		this.error(new MusterError({
			name: "SPOILED",
			message: `discarded invalid saved data: ${reason}`
		}));
		return true;
	}
	replaced() {
		return this.device.replaced();
	}
	ended() {
		this.#unlisten.abort();
		this.#outbox?.stop();
		this.sending.end();
		this.receipts.end();
		this.conversations.end();
		this.device.tab.release();
	}
	say(connection) {
		this.emit("state", connection);
	}
	error(error) {
		this.emit("error", asError(error));
	}
};
// src/growing.ts
const PIECE = 8192;
async function grow(session, of, pieces) {
	let [at, unsent, busy, failed] = [
		0,
		"",
		false,
		false
	];
	const next = () => unsent.slice(0, PIECE).replace(/[\ud800-\udbff]$/, "");
	const drain = async () => {
		busy = true;
		for (let text = next(); text; text = next()) {
			unsent = unsent.slice(text.length);
			await once(session, "append", {
				...of,
				at,
				text
			}, {});
			at += bytes(text);
		}
		busy = false;
	};
	let sending = Promise.resolve();
	try {
		for await (const piece of pieces) {
			if (failed) break;
			unsent += piece;
			if (busy) continue;
			sending = drain();
			sending.catch(() => {
				failed = true;
			});
		}
	} finally {
		await sending;
		await once(session, "append", {
			...of,
			at,
			end: true
		}, {});
	}
}
// src/relations.ts
const BLOCK = {
	ids: 100,
	bytes: 32768
};
async function listContacts(muster) {
	const all = [];
	for (;;) {
		const last = all.at(-1);
		const { contacts = [], more } = await muster.call("contacts", last ? { after: last.user } : {});
		all.push(...contacts);
		if (!more || !contacts.length) return all;
	}
}
async function setBlocks(muster, change, users) {
	let over;
	for (const part of portions(users.flat(), BLOCK)) try {
		await muster.call("block", { [change]: part });
	} catch (thrown) {
		const error = asError(thrown);
		if (!error.users) throw error;
		error.users.unshift(...over?.users ?? []);
		over = error;
	}
	if (over) throw over;
}
// src/muster.ts
const place = (of) => typeof of === "string" ? { room: of } : {
	room: "",
	user: of.user
};
const FOREVER_MS = 864e13;
var Muster = class extends Target {
	#client;
	me = null;
	user = "";
	node = "";
	sessionId = "";
	resumed = false;
	latencyMs = void 0;
	commands;
	constructor(options) {
		super();
		this.#client = new Client(this, options);
		this.commands = bindCommands(this.#client.session);
	}
	get connection() {
		return this.#client.session.connection;
	}
	get connected() {
		return this.#client.session.conn !== null;
	}
	get transport() {
		return this.#client.session.transport;
	}
	get push() {
		return this.#client.webPush;
	}
	get lobbies() {
		return this.#client.lobbies;
	}
	get deviceId() {
		return this.#client.device.id;
	}
	connect() {
		return this.#client.connect();
	}
	bye({ forget = false } = {}) {
		this.#client.bye(forget);
	}
	close() {
		this.#client.close();
	}
	watch(...users) {
		this.#client.wishes.watch(users.flat());
	}
	unwatch(...users) {
		for (const u of users.flat()) {
			this.#client.view.remove(u);
			this.#client.session.conn?.forget(u);
		}
		this.#client.wishes.sync();
	}
	get watched() {
		return this.#client.view.ids();
	}
	presence(user) {
		return this.#client.view.get(user);
	}
	isTyping(user, room = "") {
		return this.#client.typists.has(user, room);
	}
	async query(users) {
		const answer = new View(() => {});
		for (const u of users) answer.add(u);
		await this.call("query", { users }, (part) => answer.snapshot(users, part, 0));
		return new Map(users.map((u) => [u, answer.get(u)]));
	}
	async setStatus(status) {
		this.#client.input.note();
		const reply = await this.call("status", status);
		if (status.state === "invisible") return reply;
		if (status.ttl_ms) this.#client.claims.hold({
			...status,
			id: "manual",
			source: "manual",
			state: status.state || "online"
		});
		else this.#client.claims.drop("manual");
		return reply;
	}
	setInvisible(on = true) {
		if (on) return this.setStatus({ state: "invisible" });
		const { id, source, priority, activity, ttl_ms, ...says } = this.manualStatus;
		const status = says;
		if (ttl_ms) status.ttl_ms = Math.max(ttl_ms - (Date.now() - this.#client.toldAt), MIN_TTL_MS);
		return this.setStatus(status);
	}
	get manualStatus() {
		const claim = this.me?.claims?.find((c) => c.id === "manual");
		return {
			...claim,
			state: claim?.state === "away" || claim?.state === "dnd" ? claim.state : "online"
		};
	}
	async setClaim(claim) {
		const reply = await this.call("claim", claim);
		this.#client.claims.hold(claim);
		return reply;
	}
	async endClaim(id) {
		try {
			return await this.call("claim.end", { id });
		} finally {
			this.#client.claims.drop(id);
		}
	}
	setAudience(audience) {
		return this.call("audience", audience);
	}
	activity() {
		this.#client.input.activity();
	}
	away() {
		this.#client.input.away();
		return this.call("activity", { away: true });
	}
	typing({ stop = false, ...target }) {
		if (!stop) this.#client.input.note();
		if (!this.#client.typists.news({
			...target,
			stop
		})) return;
		this.#client.session.conn?.offer({ typing: stop ? {
			...target,
			stop
		} : target });
	}
	enter(id, how = {}) {
		return this.#client.wishes.enter(id, how);
	}
	leave(id) {
		this.#client.wishes.leave(id);
	}
	room(id) {
		return this.#client.wishes.room(id);
	}
	window(room, how = {}) {
		return this.call("room.window", {
			room,
			...how
		});
	}
	publish(user, body, { client_id, signal, ...how } = {}) {
		if (how.class !== "presence") this.#client.input.note();
		return once(this.#client.session, "publish", {
			user,
			body,
			...how
		}, {
			client_id,
			signal
		});
	}
	createRoom({ client_id, signal, ...how }) {
		return once(this.#client.session, "room.create", how, {
			client_id,
			signal
		});
	}
	change(method, params) {
		return once(this.#client.session, method, params, {});
	}
	send(to, body, { client_id, ...how } = {}) {
		this.#client.input.note();
		const message = {
			...place(to),
			body,
			...how
		};
		if (how.due) return once(this.#client.session, "send", message, { client_id });
		return this.#client.sending.send(message, client_id);
	}
	messages(of) {
		return this.#client.messages(place(of));
	}
	cancel(message) {
		this.#client.sending.cancel(message);
	}
	edit({ room, offset = 0 }, body, how = {}) {
		this.#client.input.note();
		return once(this.#client.session, "edit", {
			room,
			offset,
			body,
			...how
		}, {});
	}
	delete({ room, offset = 0 }) {
		return once(this.#client.session, "delete", {
			room,
			offset
		}, {});
	}
	async stream(to, body, pieces, how = {}) {
		const sent = await this.send(to, body, {
			...how,
			open: true
		});
		await grow(this.#client.session, {
			...place(to),
			offset: sent.offset ?? 0
		}, pieces);
		return sent;
	}
	react({ room, offset = 0 }, key, on = true) {
		this.#client.input.note();
		return once(this.#client.session, "react", {
			room,
			offset,
			key,
			end: !on
		}, {});
	}
	ticks(room) {
		return this.#client.receipts.get(room);
	}
	cast(to, body, how = {}) {
		const refused = (error) => error.retryable || this.#client.error(error);
		this.#client.session.conn?.call("cast", {
			...place(to),
			body,
			...how
		}).catch(refused);
	}
	older(room) {
		return this.#client.wishes.older(room, (how) => this.history(room, how));
	}
	history(of, how = {}) {
		return this.call("history", {
			...place(of),
			...how
		});
	}
	async scheduled(room) {
		const all = [];
		let after;
		do {
			const page = await this.call("scheduled", {
				room,
				after,
				limit: 100
			});
			all.push(...page.messages ?? []);
			after = page.next;
		} while (after);
		return all;
	}
	get conversations() {
		return this.#client.conversations.list;
	}
	read(room, offset = this.room(room)?.position?.offset) {
		this.#client.conversations.read(room, offset);
	}
	mute(room, until = FOREVER_MS) {
		return this.call("conversation", {
			room,
			muted_until: until
		});
	}
	hide(room, on = true) {
		return this.call("conversation", {
			room,
			hidden: on
		});
	}
	mark(room, on = true) {
		return this.call("conversation", {
			room,
			marked: on
		});
	}
	async contact(user, action) {
		return (await this.call("contact", {
			user,
			action
		})).contact ?? { user };
	}
	contacts() {
		return listContacts(this);
	}
	block(...users) {
		return setBlocks(this, "add", users);
	}
	unblock(...users) {
		return setBlocks(this, "remove", users);
	}
	notifyWhen(user, ttl_ms) {
		return this.call("notify_when", {
			user,
			ttl_ms
		});
	}
	endNotifyWhen(user) {
		return this.call("notify_when", {
			user,
			end: true
		});
	}
	registerPush(provider, token) {
		return this.call("device", {
			provider,
			token
		});
	}
	forgetDevice() {
		this.#client.ack();
		return this.call("device", { forget: true });
	}
	async ping() {
		const start = performance.now();
		await this.call("ping", {});
		this.latencyMs = performance.now() - start;
		this.#client.emit("latency", { ms: this.latencyMs });
		return this.latencyMs;
	}
	call(method, params, onPart) {
		return this.#client.session.call(method, params, onPart);
	}
};
exports.Lobby = Lobby;
exports.Muster = Muster;
exports.MusterError = MusterError;
exports.Outbox = Outbox;
exports.Room = Room;
exports.View = View;
exports.applied = applied;
exports.backoff = backoff;
exports.compare = compare;
exports.decode = decode;
exports.messageId = messageId;
exports.portions = portions;
exports.positionIn = positionIn;
exports.verdict = verdict;
