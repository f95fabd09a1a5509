// src/error.ts
/** An error from the server (`code` > 0, see docs/reference/errors.md) or from the client (`code` 0). */
var MusterError = class extends Error {
	code;
	/** Whether the same request may succeed later. */
	retryable;
	/** The minimum time to wait before retrying, in milliseconds. */
	retryAfterMs;
	constructor(e) {
		super(e.message || e.name || "error");
		this.name = e.name || "ERROR";
		this.code = e.code || 0;
		this.retryable = e.retryable || false;
		this.retryAfterMs = e.retry_after_ms || 0;
		if (e.data) this.data = e.data;
		if (e.reason) this.reason = e.reason;
		if (e.until) this.until = e.until;
		if (e.lobbies) this.lobbies = e.lobbies;
		if (e.users) this.users = e.users;
	}
};
/** @internal Casts a thrown value to an error. It is unchecked: an application callback may throw anything. */
const asError = (thrown) => thrown;
/** @internal Returns an error that the client raises itself. */
const fault = (name, message, code) => new MusterError({
	name,
	message,
	code
});
/** @internal Returns an error that the client raises itself, and after which the request may still succeed. */
const setback = (name, message, code) => new MusterError({
	name,
	message,
	code,
	retryable: true
});
/** @internal */
const notEntered = (room) => fault("NOT_ENTERED", `the client is not in the room ${room}`);
/** @internal Returns the error for a reply that lacks entries which the client already knows of. */
const lagError = () => setback("NOT_READY", "the server has not returned the latest entries yet");
/** @internal Returns whether an error is UNKNOWN_TARGET or EXPIRED, so that the user cannot read the room. */
const isNoAccess = ({ code }) => code === 102 || code === 110;
// src/frame.ts
const FRAME$1 = 65536;
const DEPTH$1 = 32;
const WATCH = {
	ids: 1e3,
	bytes: 32768
};
/** Parses a text frame into its messages, one JSON object per line. Invalid lines are skipped. */
function decode(frame) {
	const out = [];
	for (const line of String(frame).split("\n")) try {
		const m = JSON.parse(line);
		if (m && typeof m === "object" && !Array.isArray(m)) out.push(m);
	} catch {}
	return out;
}
/**
* @internal Encodes a command as JSON. Like browsers, it replaces a lone surrogate (half of an emoji) with U+FFFD,
* because the server rejects the escape that JSON.stringify writes for it.
*/
const encode = (command) => JSON.stringify(command).replace(/\\(?:u(d[89a-f])..|.)/g, (found, half) => half ? "�" : found);
/** @internal Returns the length of a text in UTF-8 bytes. Jest's jsdom has no TextEncoder. */
function size(text) {
	let bytes = 0;
	for (const c of text) bytes += c.length > 1 ? 4 : c > "߿" ? 3 : c > "" ? 2 : 1;
	return bytes;
}
const nested = (value) => value && typeof value === "object" ? 1 + Math.max(0, ...Object.values(value).map(nested)) : 0;
/**
* @internal Returns an error if a command is too large or too deeply nested. Sending it would make the server close the
* socket, on every retry.
*/
function checkLimits(text, what) {
	if (text.length * 3 > FRAME$1 && size(text) > FRAME$1) return fault("TOO_LARGE", `${what}: the command is larger than 64 KiB`, 125);
	return text.split(/[[{]/, 34).length > 33 && nested(JSON.parse(text)) > DEPTH$1 ? fault("BAD_REQUEST", `${what}: nested over ${DEPTH$1} levels deep`, 107) : void 0;
}
/** Compares two `[term, version]` pairs. A missing version is older than any other. */
function compare(a, b) {
	for (let i = 0; i < 2; i++) {
		const d = (a?.[i] ?? 0) - (b?.[i] ?? 0);
		if (d) return d;
	}
	return 0;
}
/** Splits IDs or other JSON values into batches that each fit in one frame. */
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
// src/indexeddb.ts
const ITEMS = "items";
/** Returns a store for the `cache` option that uses IndexedDB. It opens the database on first use. */
function indexedDbStore(database = "muster") {
	let opening;
	const open = () => new Promise((resolve, reject) => {
		const request = indexedDB.open(database, 1);
		request.onupgradeneeded = () => request.result.createObjectStore(ITEMS);
		request.onerror = () => reject(request.error);
		request.onsuccess = () => {
			const db = request.result;
			db.onversionchange = db.onclose = () => {
				db.close();
				opening = void 0;
			};
			resolve(db);
		};
	});
	async function run(mode, start) {
		try {
			const transaction = (await (opening ??= open())).transaction(ITEMS, mode);
			const request = start(transaction.objectStore(ITEMS));
			transaction.commit?.();
			return await new Promise((resolve, reject) => {
				transaction.oncomplete = () => resolve(request.result);
				transaction.onabort = () => reject(transaction.error);
			});
		} catch (error) {
			opening = void 0;
			throw error;
		}
	}
	return {
		getItem: async (key) => await run("readonly", (items) => items.get(key)) ?? null,
		setItem: (key, value) => run("readwrite", (items) => items.put(value, key)),
		removeItem: (key) => run("readwrite", (items) => items.delete(key)),
		blobs: {
			get: (key) => run("readonly", (items) => items.get(key)),
			set: (key, value) => run("readwrite", (items) => items.put(value, key)),
			remove: (key) => run("readwrite", (items) => items.delete(key)),
			keys: async () => (await run("readonly", (items) => items.getAllKeys())).map(String)
		}
	};
}
// src/events.ts
/**
* Removes a listener when its signal aborts. Node 20 fails to, because it lets the garbage collector take all abort
* handlers of a target but the newest.
*/
var SignalTarget = class extends EventTarget {
	addEventListener(type, listener, options) {
		super.addEventListener(type, listener, options);
		const remove = () => this.removeEventListener(type, listener, options);
		if (typeof options === "object") options?.signal?.addEventListener("abort", remove);
	}
};
const Target = SignalTarget;
// src/seats.ts
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
/** @internal Returns a value after a JSON merge patch (RFC 7386). */
function patched(value, patch) {
	if (!isObject(patch)) return patch;
	const fields = new Map(Object.entries(isObject(value) ? value : {}));
	for (const [key, change] of Object.entries(patch)) if (change === null) fields.delete(key);
	else fields.set(key, patched(fields.get(key), change));
	return Object.fromEntries(fields);
}
/** Returns a lobby's state for a user after the next log entry. Unchanged parts keep their object identity. */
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
	if (entry.move || entry.game) now.game = played(now, entry, user);
	return now;
}
/** @internal Returns whether the user has items or a sealed move that only a snapshot can show. */
function lacksSecrets(game, user) {
	const me = playerOf(game, user);
	if (!game || !me) return false;
	return (game.hand?.length ?? 0) !== (me.hand_size ?? 0) || !!game.moved?.includes(me.seat) && !game.sealed;
}
/** @internal Returns whether the user's hand or `seen` has changed in a game with zones, even if its size has not. */
function handChanged(before, after, user) {
	return !!after?.zones?.length && playerOf(before, user)?.hand_ver !== playerOf(after, user)?.hand_ver;
}
/** @internal Returns a user as a player. One who has left and been admitted again is listed twice. */
function playerOf(game, user) {
	return game?.players?.filter((player) => player.user === user).at(-1);
}
/** Returns the items without the first equal one for each of `taken`. */
function without(items, taken) {
	const rest = [...items];
	for (const { pile, item } of taken) {
		const at = rest.findIndex((held) => held.pile === pile && held.item === item);
		if (at >= 0) rest.splice(at, 1);
	}
	return rest;
}
/** Returns a zone of an entry with its items, if it is open. */
function withItems(zone, before, move) {
	if (!zone.open) return zone;
	let items = before?.zones?.find(({ name }) => name === zone.name)?.items ?? [];
	for (const { from, to, items: moved = [] } of move?.transfer ?? []) {
		if (to && from === zone.name) items = without(items, moved);
		if (to === zone.name) items = [...items, ...moved];
	}
	return {
		...zone,
		items: items.length ? items : void 0
	};
}
/** Returns the game after an entry. The hand loses the items that the user shows, and gains none. */
function played({ game, lobby }, entry, user) {
	const { move, game: status = game } = entry;
	if (!status) return void 0;
	const before = game?.start === status.start ? game : void 0;
	const userOf = (seat) => (before?.players?.find((p) => p.seat === seat) ?? lobby?.seats?.find((s) => s.number === seat))?.user;
	const players = status.players?.map((player) => ({
		...player,
		user: userOf(player.seat)
	}));
	const hand = without(before?.hand ?? [], move && userOf(move.seat) === user && move.show || []);
	return {
		...status,
		players,
		state: move?.state ? patched(before?.state, move.state) : before?.state,
		hand: hand.length ? hand : void 0,
		sealed: before?.turn === status.turn && status.moved?.length ? before.sealed : void 0,
		...status.zones && {
			zones: status.zones.map((zone) => withItems(zone, before, move)),
			seen: before?.seen
		},
		...before?.allies && { allies: before.allies }
	};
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
// src/game.ts
const NONE$2 = [];
/**
* A game with turns at one moment: see {@link Lobby#game}. Every change replaces the object. Its methods act on the
* turn that it shows, so a move that was chosen for an earlier turn rejects with CONFLICT.
*/
var TurnGame = class {
	#source;
	/** The turn's number and deadline, the sizes of the piles, a proposed result, and all other fields of the server. */
	status;
	/** The players, in the order of their turns. */
	players;
	/** This user as a player. A spectator is none. */
	me;
	/** The players who must still move in this turn. */
	waiting;
	/** The user's own items. */
	hand;
	/** All moves of this game, in order. The moves of a sealed turn appear together. */
	moves;
	/** Whether `moves`, `hand` and `status.sealed` are complete. A `change` event follows when they have loaded. */
	loaded;
	/** The move that this client has sent for this turn, until the game shows it or the server rejects it. */
	pending;
	/** Whether the user can move now: it is their turn, the game has loaded, and no move is pending. */
	myTurn;
	/** @internal */
	constructor(source) {
		const { status, user, pending } = this.#source = source;
		this.status = status;
		this.players = status.players ?? NONE$2;
		this.me = playerOf(status, user);
		this.waiting = this.players.filter(({ seat }) => status.waiting?.includes(seat));
		this.hand = status.hand ?? NONE$2;
		this.moves = source.moves;
		this.loaded = source.loaded;
		const mustMove = !!this.me && this.waiting.includes(this.me);
		const unseen = mustMove || !!this.me && !!status.moved?.includes(this.me.seat) && !status.sealed;
		this.pending = unseen && pending?.turn === status.turn ? pending : void 0;
		this.myTurn = mustMove && this.loaded && !this.pending;
	}
	/** The shared state, which moves patch with their option `state`. */
	get state() {
		return this.status.state ?? {};
	}
	/** The items that transfers have shown to the user, oldest first. */
	get seen() {
		return this.status.seen ?? NONE$2;
	}
	/** The other players who were dealt the same item of a pile's `allies` as the user. */
	get allies() {
		return this.players.filter(({ seat }) => this.status.allies?.includes(seat));
	}
	/**
	* The winners. It is undefined while the game runs, and empty after a draw or a game without a result. `status.cause`
	* tells these apart, for example `disputed` or `aborted`.
	*/
	get winners() {
		const { cause, result } = this.status;
		return cause ? this.players.filter(({ seat }) => result?.winners?.includes(seat)) : void 0;
	}
	/** Returns the items of `table` or another open zone, in the order of their arrival. */
	zone(name) {
		return this.status.zones?.find((zone) => zone.name === name)?.items ?? NONE$2;
	}
	/** Returns the milliseconds until this turn times out, by the server's clock. */
	timeLeft() {
		return Math.max(0, (this.status.until ?? 0) - this.#source.serverTime());
	}
	/** Returns the milliseconds on a player's chess clock now. It needs the setting `clock_ms`. */
	clock({ seat }) {
		const { waiting, since = 0 } = this.status;
		const used = waiting?.includes(seat) ? Math.max(0, this.#source.serverTime() - since) : 0;
		return Math.max(0, (this.players.find((player) => player.seat === seat)?.clock_ms ?? 0) - used);
	}
	/** Makes a move, and resolves once {@link Lobby#game} shows it and its draws. It is retried until then. */
	move(body, how = {}) {
		return this.#source.send({
			...how,
			body,
			turn: this.status.turn
		});
	}
	/** Makes a move out of turn, such as calling "Uno". The turn continues. It needs the setting `calls`. */
	call(body, how = {}) {
		return this.#source.send({
			...how,
			body,
			call: true,
			turn: this.status.turn
		});
	}
	/** Makes a move which claims that the rules have ended the game. If the others keep disagreeing, it is `disputed`. */
	claim(result, body, how = {}) {
		return this.move(body, {
			...how,
			result,
			proposal_kind: "claim"
		});
	}
	/** Makes a move which offers a result, such as `{}` for a draw. It stands only if all others accept it. */
	offer(result, body, how = {}) {
		return this.move(body, {
			...how,
			result,
			proposal_kind: "offer"
		});
	}
	/** Uses the turn to confirm the result in `status.proposal`. Any other move rejects the proposal. */
	async accept() {
		if (!this.status.proposal) throw new TypeError("no result has been proposed");
		await this.move(void 0, { result: this.status.proposal });
	}
	/** Forfeits the game, even out of turn. The user keeps their seat. With `abort_ms`, it can abort instead. */
	resign() {
		return this.#source.send({
			resign: true,
			turn: this.status.turn
		});
	}
};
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
	"profiles",
	"notifications",
	"reactions",
	"threads",
	"threads.unread",
	"thread.read",
	"room.end",
	"download",
	"delete",
	"search",
	"append",
	"lobby.turns",
	"lobby.token",
	"lobby.list",
	"lobby.mine",
	"queue.status",
	"pins"
];
const DEDUPLICATED = [
	"status",
	"status.update",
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
	"profile.set",
	"notifications.set",
	"room.clear",
	"thread.follow",
	"room.set",
	"upload",
	"edit",
	"react",
	"room.stop",
	"room.mute",
	"lobby.ready",
	"lobby.start",
	"lobby.owner",
	"lobby.server",
	"lobby.move",
	"lobby.dedicate",
	"lobby.seat",
	"lobby.reserve",
	"lobby.invite",
	"queue.join",
	"queue.leave",
	"pin",
	"unpin"
];
// src/rules.ts
/** The commands that never wait for an overload to end. Their answers say nothing about it. */
const SKIPS_BACKOFF = [
	"connect",
	"refresh",
	"bye",
	"ping",
	"activity",
	"client_state",
	"typing",
	"ack",
	"cast"
];
/** The commands that must stay in order for each subject when one of them is rate limited. */
const LAST_WINS = [
	"watch",
	"status",
	"status.update",
	"claim",
	"claim.end",
	"audience",
	"room.enter",
	"room.leave",
	"room.online",
	"contact",
	"block",
	"notify_when",
	"device",
	"conversation",
	"profiles",
	"lobby.list"
];
/** The commands that go through the write queue. */
const QUEUED = [
	"status",
	"status.update",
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
	"read",
	"conversation",
	"profile.set",
	"notifications.set",
	"room.clear",
	"thread.follow",
	"thread.read",
	"room.set",
	"room.end",
	"upload",
	"edit",
	"delete",
	"react",
	"room.stop",
	"append",
	"scheduled",
	"room.mute",
	"lobby.ready",
	"lobby.start",
	"lobby.owner",
	"lobby.server",
	"lobby.move",
	"lobby.dedicate",
	"lobby.seat",
	"lobby.reserve",
	"lobby.invite",
	"queue.join",
	"queue.leave",
	"pin",
	"unpin"
];
/** For the commands that can replace their predecessor, the fields that must be equal. */
const REPLACES = {
	"status.update": [
		"state",
		"ttl_ms",
		"end_invisible"
	],
	"claim": ["id", "ttl_ms"],
	"room.enter": [
		"room",
		"subscribe_only",
		"enter_only"
	],
	"profile.set": []
};
/** For the writes that can remove their target, the field that is set if they do. */
const REMOVES_IF = {
	"claim.end": "id",
	"scheduled": "cancel"
};
/** The rules of the commands that go through the write queue. */
const QUEUE_RULES = {
	"status": {
		order: "user",
		expiry: "ttl"
	},
	"status.update": {
		order: "user",
		expiry: "ttl"
	},
	"claim": {
		order: "user",
		expiry: "ttl"
	},
	"claim.end": {
		order: "user",
		expiry: "never",
		removesIf: "id"
	},
	"audience": {
		order: "user",
		expiry: "never"
	},
	"contact": {
		order: "user",
		expiry: "never"
	},
	"block": {
		order: "user",
		expiry: "never",
		userLists: ["add", "remove"]
	},
	"publish": {
		order: "target",
		expiry: "never"
	},
	"notify_when": {
		order: "user",
		expiry: "never"
	},
	"device": {
		order: "user",
		expiry: "never"
	},
	"room.create": {
		order: "seat",
		expiry: "game",
		expiresIf: ["settings.lobby"],
		undo: [{
			command: "room.end",
			fromReply: ["room"]
		}]
	},
	"send": {
		order: "target",
		expiry: "never",
		undo: [{
			command: "scheduled",
			onlyIf: "due",
			fromWrite: ["room", "client_id"],
			set: "cancel"
		}, {
			command: "delete",
			fromWrite: ["room", "user"],
			fromReply: ["offset"]
		}],
		offsets: ["reply_to"]
	},
	"delete_all": {
		order: "target",
		expiry: "never"
	},
	"report": {
		order: "target",
		expiry: "never"
	},
	"room.join": {
		order: "seat",
		expiry: "game",
		expiresIf: [
			"code",
			"friend",
			"quick"
		],
		undo: [{
			command: "room.quit",
			fromReply: ["room"],
			guard: "newSeat"
		}]
	},
	"room.quit": {
		order: "seat",
		expiry: "never"
	},
	"room.add": {
		order: "target",
		expiry: "never"
	},
	"room.remove": {
		order: "target",
		expiry: "never"
	},
	"read": {
		order: "read",
		expiry: "never",
		offsets: ["offset"]
	},
	"conversation": {
		order: "target",
		expiry: "never",
		readsIf: "marked_from"
	},
	"profile.set": {
		order: "target",
		expiry: "never"
	},
	"notifications.set": {
		order: "target",
		expiry: "never"
	},
	"room.clear": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"thread.follow": {
		order: "target",
		expiry: "never",
		offsets: ["reply_to"]
	},
	"thread.read": {
		order: "target",
		expiry: "never",
		offsets: ["offset", "reply_to"]
	},
	"room.set": {
		order: "target",
		expiry: "never"
	},
	"room.end": {
		order: "seat",
		expiry: "never"
	},
	"upload": {
		order: "target",
		expiry: "restart"
	},
	"edit": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"delete": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"react": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"room.stop": {
		order: "target",
		expiry: "restart",
		offsets: ["offset"]
	},
	"append": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"scheduled": {
		order: "target",
		expiry: "never",
		queuedIf: "client_id",
		idField: "change_id",
		removesIf: "cancel"
	},
	"room.mute": {
		order: "target",
		expiry: "never"
	},
	"lobby.ready": {
		order: "target",
		expiry: "game",
		expiresIf: ["ready"]
	},
	"lobby.start": {
		order: "target",
		expiry: "game",
		expiresUnless: "cancel"
	},
	"lobby.owner": {
		order: "target",
		expiry: "never"
	},
	"lobby.server": {
		order: "target",
		expiry: "game",
		expiresUnless: "end"
	},
	"lobby.move": {
		order: "target",
		expiry: "never"
	},
	"lobby.dedicate": {
		order: "seat",
		expiry: "restart"
	},
	"lobby.seat": {
		order: "target",
		expiry: "never"
	},
	"lobby.reserve": {
		order: "target",
		expiry: "game",
		expiresUnless: "end"
	},
	"lobby.invite": {
		order: "target",
		expiry: "game",
		expiresUnless: "end"
	},
	"queue.join": {
		order: "seat",
		expiry: "game",
		undo: [{
			command: "queue.leave",
			fromWrite: ["pool"],
			guard: "newTicket"
		}]
	},
	"queue.leave": {
		order: "seat",
		expiry: "never"
	},
	"pin": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	},
	"unpin": {
		order: "target",
		expiry: "never",
		offsets: ["offset"]
	}
};
// src/queuerules.ts
const GAME_MS = 6e5;
const DAY_MS = 864e5;
const DECLARED = QUEUE_RULES;
const rulesOf = (method) => DECLARED[method] ?? {
	order: "target",
	expiry: "never"
};
/** Returns the value of a field, or of a path such as `settings.lobby`. */
const fieldOf = (object, path = "") => path.split(".").reduce((value, name) => value?.[name], object);
/** @internal Returns whether a command goes through the queue. */
function isWrite(method, params) {
	const rules = DECLARED[method];
	return !!rules && (!rules.queuedIf || !!fieldOf(params, rules.queuedIf));
}
/** @internal Returns the name of a command's idempotency key. */
const idField = (method) => rulesOf(method).idField ?? "client_id";
/** @internal Returns whether a write refers to a message, and therefore takes an epoch. */
const namesOffset = (method, params) => !!rulesOf(method).offsets?.some((name) => fieldOf(params, name));
/** @internal Returns whether the client sends a write before it closes its socket. */
const precedesClose = ({ method }) => ["user", "read"].includes(rulesOf(method).order);
/** @internal Returns the subjects for which a write waits, and those for which it makes later writes wait. */
function subjectsOf({ method, params }) {
	const { order, readsIf, userLists } = rulesOf(method);
	const { room, party, user } = params;
	const source = fieldOf(params, "forward");
	const position = `read ${room || `@${user}`}`;
	if (order === "read") return [[
		"self",
		"seats",
		position
	], [position]];
	const both = [
		room && `#${room}`,
		party && `#${party}`,
		user && `@${user}`,
		order === "seat" && "seats"
	];
	if (source) both.push(source.user ? `@${source.user}` : `#${source.room}`);
	if (!both.some(Boolean)) both.push(`method ${method}`);
	if (fieldOf(params, readsIf)) both.push(position);
	const everyUser = room?.startsWith("direct:") || userLists;
	return [[
		...both,
		"self",
		(user || everyUser) && "every user",
		everyUser && "some user"
	], [
		...both,
		order === "user" && "self",
		everyUser && "every user",
		user && "some user"
	]];
}
/** @internal Returns whether a write that another page has saved has expired. */
function isObsolete({ method, params, local, takesSeat, at, cancelled }, now) {
	if (local && now - at > DAY_MS) return true;
	const { expiry, expiresIf, expiresUnless } = rulesOf(method);
	const applies = takesSeat || local || !expiresIf || expiresIf.some((path) => fieldOf(params, path));
	if (cancelled || !applies || fieldOf(params, expiresUnless)) return false;
	const maxAge = {
		never: 1e400,
		restart: -1e400,
		ttl: params.ttl_ms || 1e400,
		game: GAME_MS
	};
	return now - at > maxAge[expiry];
}
/** Returns the rule for reversing a write, if there is one. */
const undoRuleOf = ({ method, params }) => rulesOf(method).undo?.find(({ onlyIf }) => !onlyIf || fieldOf(params, onlyIf));
/** @internal Returns the command that reverses a cancelled write which the server had already applied, if any. */
function undoOf(write, reply, client) {
	const rule = undoRuleOf(write);
	if (!rule || !hasCreated(reply, rule.guard)) return void 0;
	const { command, fromWrite = [], fromReply = [], set } = rule;
	const params = {};
	for (const name of fromWrite) params[name] = fieldOf(write.params, name);
	for (const name of fromReply) params[name] = fieldOf(reply, name);
	const { user } = write.params;
	if (user && fromWrite.includes("room") && !fromWrite.includes("user")) params.room = client.directRoom(user);
	if (set) params[set] = true;
	return [
		command,
		params,
		fromReply.includes("offset") ? reply.epoch : void 0
	];
}
/** Returns whether a write has created the seat or ticket in its reply, which the user may have had before. */
function hasCreated(reply, guard) {
	const { existed, lobby, place, asking } = reply;
	if (existed) return false;
	if (guard === "newSeat") return !!(lobby || place || asking);
	return guard !== "newTicket" || reply.state !== "ended";
}
/** @internal The suffix of an undo's key. */
const UNDO = ".undo";
/** @internal Returns whether a write takes back a cancelled message. */
function retractsMessage({ key, method, cancelled }) {
	return method === "send" ? !!cancelled : (method === "delete" || method === "scheduled") && !!key?.endsWith(".undo");
}
/** @internal Returns whether a write has the user's text, and therefore stays stored if it fails. */
const keepsFailure = ({ method, cancelled }) => (method === "send" || method === "edit") && !cancelled;
/** @internal */
const idOf = ({ method, params }) => params[idField(method)];
/** @internal Returns the ID under which the application has first seen a write. */
const firstIdOf = (data) => data.firstId ?? idOf(data) ?? "";
// src/retry.ts
const MIN_BACKOFF_MS = 200;
const MAX_BACKOFF_MS = 2e4;
/**
* Returns the delay before attempt `n`, counted from 0: `retryAfterMs` plus a random time of up to 200 ms · 2^n, which
* is capped at 20 s.
*/
function backoff(n, retryAfterMs = 0, random = Math.random) {
	const cap = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** Math.min(n, 16));
	return retryAfterMs + random() * cap;
}
/**
* Returns how to react to a close code: `retry` on a new socket, `renew` the session because a newer socket took it
* over, or stop (`final`).
*/
function verdict(code, canRefresh) {
	if (code === 4510) return "renew";
	if (code === 4013 && !canRefresh) return "final";
	return code >= 4500 && code <= 4999 ? "final" : "retry";
}
/** @internal Returns a signal's abort reason, or an AbortError in React Native, whose signals have none. */
const reasonOf = (signal) => signal.reason ?? Object.assign(/* @__PURE__ */ new Error("aborted"), { name: "AbortError" });
/** @internal Wraps a promise so that it rejects when the signal aborts. */
function abortable(promise, signal) {
	if (!signal) return promise;
	return new Promise((resolve, reject) => {
		const aborted = () => reject(reasonOf(signal));
		if (signal.aborted) aborted();
		signal.addEventListener("abort", aborted, { once: true });
		promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", aborted));
	});
}
/** @internal Lets Node exit while a timer is running. */
function unref(timer) {
	timer.unref?.();
	return timer;
}
// src/requests.ts
/** The requests that are waiting or in flight. Each function fails one. */
const running = /* @__PURE__ */ new WeakMap();
/** @internal Fails the running requests, so that none is sent or answered for the next user. */
function abandonRequests(session, cause) {
	for (const fail of [...running.get(session) ?? []]) fail(cause);
}
/** @internal Sends a command that only reads, and retries it until there is a final result or the session ends. */
function request(session, method, params, signal) {
	const all = running.get(session) ?? /* @__PURE__ */ new Set();
	return new Promise((resolve, reject) => {
		if (signal?.aborted) throw reasonOf(signal);
		const abort = () => signal && fail(reasonOf(signal));
		const end = (settle) => (value) => {
			all.delete(fail);
			signal?.removeEventListener("abort", abort);
			settle(value);
		};
		const fail = end(reject);
		running.set(session, all.add(fail));
		signal?.addEventListener("abort", abort);
		retry(session, method, params, () => all.has(fail)).then(end(resolve), fail);
	});
}
async function retry(session, method, params, wanted) {
	for (let n = 0, unreadable = 0;; n++) try {
		if (!session.conn) await session.up();
		if (!wanted()) throw fault("CANCELLED", "the request was cancelled");
		return await session.call(method, params);
	} catch (thrown) {
		const error = asError(thrown);
		if (error?.name === "UNREADABLE") unreadable++;
		if (!wanted() || !error.retryable || unreadable > 2) throw thrown;
		await new Promise((resolve) => setTimeout(resolve, backoff(n, error.retryAfterMs)));
	}
}
/** @internal Builds the methods of {@link Commands}. Writes are queued, and reads retry as their command declares. */
function bindCommands(client) {
	const methods = {};
	const among = (list, method) => list.includes(method);
	for (const method of [
		...NOT_RETRIED,
		...IDEMPOTENT,
		...DEDUPLICATED
	]) {
		const name = method.replace(/[._](.)/g, (_, letter) => letter.toUpperCase());
		methods[name] = async (params = {}, { signal } = {}) => {
			if (signal?.aborted) throw reasonOf(signal);
			if (isWrite(method, params)) return client.write(method, params, { signal });
			if (method === "cast") return abortable(client.casts.send(params), signal);
			if (among(NOT_RETRIED, method)) return abortable(client.session.call(method, params), signal);
			return request(client.session, method, params, signal);
		};
	}
	return methods;
}
// src/gametracker.ts
const PAGE$1 = 100;
/**
* @internal
* Derives a lobby's TurnGame from its state, and collects the game's moves. The room's window has only the latest
* entries, and a snapshot skips entries, so the tracker reads whatever it has not seen from the log.
*/
var GameTracker = class {
	#lobby;
	#client;
	#user;
	#replay;
	#shown = [];
	#outdated = false;
	#revealing = false;
	#reading = false;
	#pending;
	game;
	constructor(lobby, client, user) {
		this.#lobby = lobby;
		this.#client = client;
		this.#user = user;
	}
	/** Follows the lobby's new state, which is the result of `entry` or else a snapshot. */
	update(entry) {
		const { game, epoch, head = 0 } = this.#lobby.state;
		const replay = this.#replay;
		this.#revealing = !!entry?.move && !entry.game;
		if (game?.start !== replay?.start || epoch !== replay?.epoch) {
			this.#shown = [];
			this.#startOver();
		} else if (replay && replay.cursor > head) this.#startOver();
		else if (entry && replay?.cursor === entry.offset - 1) this.#take(replay, [entry], entry.offset);
		this.#publish();
		this.resume();
	}
	/** Reads the missing entries, unless that is under way. */
	resume() {
		if (!this.#reading && this.#isBehind) this.#read();
	}
	get #isBehind() {
		return !!this.#replay && !this.#lobby.left && this.#replay.cursor < (this.#lobby.state.head ?? 0);
	}
	#startOver() {
		const { game, epoch, head = 0 } = this.#lobby.state;
		this.#replay = game && {
			epoch,
			start: game.start,
			cursor: game.start,
			began: head,
			moves: []
		};
		this.#outdated = true;
	}
	/** Adds the moves among the entries that follow the cursor, up to the offset `to`. */
	#take(replay, entries, to) {
		const players = this.#lobby.state.game?.players;
		for (const entry of entries) {
			const { move, offset, at } = entry;
			if (offset <= replay.cursor || offset > to) continue;
			if (offset > replay.began && changesMoves(entry, replay)) return this.#startOver();
			if (!move) continue;
			replay.moves.push({
				...move,
				user: players?.find(({ seat }) => seat === move.seat)?.user,
				offset,
				at
			});
			this.#outdated = true;
		}
		replay.cursor = Math.max(replay.cursor, to);
	}
	async #read() {
		this.#reading = true;
		try {
			while (this.#replay && this.#isBehind) {
				const [replay, { head = 0 }] = [this.#replay, this.#lobby.state];
				const query = {
					room: this.#lobby.id,
					after: replay.cursor,
					limit: PAGE$1
				};
				const page = await request(this.#client.session, "history", query);
				if (replay !== this.#replay) continue;
				if (page.epoch !== replay.epoch) return;
				const to = page.more ? page.to ?? 0 : Math.max(head, page.head);
				this.#take(replay, page.messages ?? [], Math.min(to, this.#lobby.state.head ?? 0));
			}
			this.#report();
		} catch (error) {
			if (asError(error).code && !this.#lobby.left) this.#client.error(error);
		} finally {
			this.#reading = false;
		}
	}
	#publish() {
		if (this.#revealing) return;
		const { game: status } = this.#lobby.state;
		const complete = !this.#isBehind;
		if (complete && this.#outdated) [this.#shown, this.#outdated] = [[...this.#replay?.moves ?? []], false];
		this.game = status && new TurnGame({
			status,
			user: this.#user,
			moves: this.#shown,
			loaded: complete && !this.#lobby.lacksSecrets,
			pending: this.#pending,
			serverTime: () => this.#client.session.serverTime(),
			send: (move) => this.#send(move)
		});
	}
	/** Publishes a change that leaves the lobby's state as it is. */
	#report() {
		if (this.#lobby.left) return;
		this.#publish();
		this.#lobby.emit("change", { state: this.#lobby.state });
	}
	async #send(move) {
		const lobby = this.#lobby;
		const { epoch } = lobby.state;
		const written = this.#client.write("lobby.move", {
			...move,
			room: lobby.id
		});
		if (!move.resign && !move.call && !this.game?.pending) this.#setPending(move);
		try {
			const { head = 0 } = await written;
			const isShown = () => (lobby.state.head ?? 0) >= head && !lobby.lacksSecrets;
			await lobby.until(() => lobby.left || lobby.state.epoch !== epoch || isShown());
		} finally {
			if (this.#pending === move) this.#setPending(void 0);
		}
	}
	#setPending(move) {
		const visible = move ?? this.game?.pending;
		this.#pending = move;
		if (visible) this.#report();
	}
};
/** Returns whether an entry reports that moves of the replay may have been deleted or erased. */
function changesMoves(entry, { start, moves }) {
	return (entry.reload?.to ?? 0) > start || !!entry.edits && moves.some(({ offset }) => offset === entry.edits);
}
// src/storage.ts
/** @internal The default of the `storagePrefix` option. */
const DEFAULT_PREFIX = "muster.";
/** @internal Wraps a store that may be full, blocked or missing. Unsaved values stay in memory until a save works. */
var SafeStore = class {
	/** It is undefined if no value can outlive the client. */
	persistent;
	/** Counts the calls that have thrown, so that a caller can tell an unreadable value from a missing one. */
	failures = 0;
	/** The browser forbids the storage, so waiting for it is pointless. */
	isBlocked = false;
	#prefix;
	#memory = /* @__PURE__ */ new Map();
	#unread = /* @__PURE__ */ new Set();
	#outage;
	#failed;
	/** @param failed Called once for each outage, in a microtask so that the caller can add listeners first. */
	constructor(store, prefix, failed) {
		this.#failed = failed;
		this.persistent = this.#try("open", store);
		this.#prefix = prefix;
	}
	get isFailing() {
		return !!this.#outage;
	}
	getItem(key) {
		const { failures } = this;
		const inMemory = this.#memory.get(key);
		if (inMemory !== void 0) return inMemory;
		const value = this.#try(`get ${key}`, () => this.persistent?.getItem(this.#prefix + key));
		this.#unread[this.failures > failures ? "add" : "delete"](key);
		return value || null;
	}
	/** Saves a value, unless that would overwrite one that could not be read. */
	setItem(key, value) {
		if (!this.#unread.has(key) && this.keep(key, value)) return;
		if (!this.#unread.has(key)) this.removeItem(key);
		this.#memory.set(key, value);
	}
	/** Saves a value without the fallback to memory, and returns whether that worked. On failure, the old value stays. */
	keep(key, value) {
		if (!this.#write(key, value)) return false;
		this.#memory.delete(key);
		const { failures } = this;
		for (const [other, unsaved] of this.#memory) if (!this.#unread.has(other) && this.#write(other, unsaved)) this.#memory.delete(other);
		this.failures = failures;
		return true;
	}
	#write(key, value) {
		return !!this.#try(`set ${key}`, () => {
			this.persistent?.setItem(this.#prefix + key, value);
			return this.persistent;
		});
	}
	removeItem(key) {
		this.#memory.delete(key);
		this.#try(`remove ${key}`, () => this.persistent?.removeItem(this.#prefix + key));
	}
	#try(call, what) {
		try {
			const result = what();
			if (call === this.#outage) this.#outage = void 0;
			return result;
		} catch (thrown) {
			const error = asError(thrown);
			this.failures++;
			this.isBlocked = error?.name === "SecurityError";
			if (!this.#outage) queueMicrotask(() => this.#failed(fault("STORAGE_FAILED", `the storage has failed: ${error}`)));
			this.#outage ??= call;
			return;
		}
	}
};
// src/tab.ts
const DUPLICATE_MS = 300;
/** @internal Returns 128 random bits in hex. crypto.randomUUID would need a secure context. */
function newId() {
	const words = /* @__PURE__ */ new Uint32Array(4);
	const random = globalThis.crypto?.getRandomValues(words) ?? words.map(() => Math.random() * 2 ** 32);
	return Array.from(random, (word) => word.toString(16).padStart(8, "0")).join("");
}
/** Returns a new UUIDv7 for a time in Unix milliseconds. */
function messageId(ms) {
	return (Math.floor(ms).toString(16).padStart(12, "0") + newId()).replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-7$3-8$4-$5");
}
/** @internal Returns the time of a UUIDv7 in Unix milliseconds. */
const messageTime = (id) => parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
/**
* @internal Stores the device ID, session ID and attempt number across reloads. A duplicated tab gets a new device ID.
*/
var Tab = class {
	#store;
	#channel;
	#nonce = newId();
	#asking = false;
	#taken = false;
	device;
	renewed = false;
	constructor(store) {
		const { failures } = store;
		this.device = store.getItem("device") || "";
		this.#store = store.failures > failures ? new SafeStore(() => void 0, "", () => {}) : store;
	}
	get(key) {
		return this.#store.getItem(key);
	}
	set(key, value) {
		if (value) this.#store.setItem(key, value);
		else this.#store.removeItem(key);
	}
	/** Returns an attempt number above all earlier ones. The server gives the session to the highest attempt. */
	attempt() {
		const next = Number(this.get("attempt")) + 1;
		const n = Math.max(Date.now(), Number.isSafeInteger(next) ? next : 0);
		this.set("attempt", String(n));
		return n;
	}
	/** Returns whether this tab's device ID is `named`, or was derived from it by {@link Tab#beside}. */
	is(named) {
		return this.device === named || this.device.startsWith(`${named.slice(0, 100)}=`);
	}
	/** Returns a unique device ID for a tab whose `deviceId` option is also used by other tabs. */
	static beside(named) {
		return `${named.slice(0, 100)}=${newId().slice(0, 16)}`;
	}
	/** Switches to another device ID, by default a new one, and discards the session. */
	renew(device = newId()) {
		this.renewed = this.device !== "";
		this.device = device;
		this.set("device", this.device);
		this.set("session", "");
	}
	/**
	* Determines this tab's device ID. It keeps the saved ID if the previous page released it (a reload), or if no other
	* tab reports using it. Otherwise this tab is a duplicate, and gets a new ID.
	*/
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
	/** Stops answering other tabs' questions about the device ID. */
	release() {
		this.#channel?.close();
		this.#channel = void 0;
	}
};
// src/hostelection.ts
/** @internal The key of an election's casts. The application never sees them. */
const ELECTION_KEY = "muster.host";
const ASK_EVERY_MS = 1e3;
const ANSWER_MS$1 = 2e3;
/**
* @internal
* Chooses which of the owner's clients runs a game during one term. They cast notes to their own user, which reach all
* of their tabs and devices in the same order, including the sender.
*
* In a new term, the first client to ask hosts at once. The others keep asking, and take over if they get no answer.
* The host needs no timer, so it keeps its role in a hidden tab, and loses it in a frozen one. If two clients host
* after an outage, the one that began later continues, because the players have followed it.
*/
var HostElection = class {
	game;
	#client;
	#address;
	#onElected;
	#id = newId();
	#uncontested = false;
	#hosting;
	#timer;
	#stopped = false;
	/** @param game Identifies the launch and the term. */
	constructor(client, room, user, game, onElected) {
		this.#client = client;
		this.#address = {
			room,
			to: user
		};
		this.game = game;
		this.#onElected = onElected;
	}
	/** @param beganAt When the term or the launch began, or 0 if that is unknown. */
	start(beganAt) {
		this.#uncontested = this.#client.session.serverTime() - beganAt < ANSWER_MS$1;
		this.#schedule(() => this.#speak(), 0);
	}
	/** Call it after a reconnect, because this client may have missed notes. */
	resume() {
		this.#uncontested = false;
		this.#speak();
	}
	stop() {
		this.#stopped = true;
		clearTimeout(this.#timer);
		this.#resign();
	}
	hear({ from, body }) {
		const { game, client, since } = Object(body);
		if (from !== this.#address.to || game !== this.game) return;
		if (client === this.#id) {
			if (!since && !this.#hosting) this.#schedule(() => this.#host(), this.#uncontested ? 0 : ANSWER_MS$1);
			return;
		}
		this.#uncontested = false;
		if (this.#prevailsOver(client, since)) this.#speak();
		else if (since) {
			this.#resign();
			this.#schedule(() => this.#speak(), ASK_EVERY_MS);
		}
	}
	#prevailsOver(client, since = 0) {
		const own = this.#hosting?.since;
		return own !== void 0 && (own === since ? this.#id > client : own > since);
	}
	/** Announces that this client hosts, or else asks who does. */
	#speak() {
		const body = {
			game: this.game,
			client: this.#id,
			since: this.#hosting?.since
		};
		if (!this.#hosting) this.#schedule(() => this.#speak(), ANSWER_MS$1);
		if (!this.#client.session.conn) return clearTimeout(this.#timer);
		this.#client.casts.send({
			...this.#address,
			key: ELECTION_KEY,
			body
		}).catch((error) => {
			if (asError(error).code) this.#host();
		});
	}
	#host() {
		if (this.#hosting || this.#stopped || !this.#client.session.conn) return;
		clearTimeout(this.#timer);
		this.#hosting = {
			since: this.#client.session.serverTime(),
			over: new AbortController()
		};
		this.#onElected(this.#hosting.over.signal);
		this.#speak();
	}
	#resign() {
		this.#hosting?.over.abort();
		this.#hosting = void 0;
	}
	#schedule(action, ms) {
		clearTimeout(this.#timer);
		this.#timer = setTimeout(action, ms);
	}
};
// src/reuse.ts
const results = /* @__PURE__ */ new WeakMap();
/** @internal Returns whether two lists have identical items, in the same order. */
const sameItems = (a, b) => a.length === b.length && a.every((item, i) => item === b[i]);
/** @internal Returns the last result for an owner if its inputs are identical, and otherwise computes a new one. */
function reuse(owner, inputs, compute) {
	let last = results.get(owner);
	if (!last || !sameItems(last[0], inputs)) {
		last = [inputs, compute()];
		results.set(owner, last);
	}
	return last[1];
}
// src/lobby.ts
/**
* A lobby that stays up to date across reconnects and failovers. Get one from {@link Muster#lobbies}. Its commands are
* sent in order and retried idempotently until the server replies.
*/
var Lobby = class extends Target {
	#muster;
	#client;
	#onLeft;
	#buffered;
	#stale = false;
	#launch;
	#tracker;
	#handOutdated = false;
	#address;
	#election;
	#reported = [];
	id;
	/** The lobby's complete state. Every change replaces the object. */
	state;
	/**
	* Why the user is no longer in the lobby, or undefined while they are. The server's reasons include `left`, `kicked`,
	* `banned`, `timeout`, `replaced` and `closed`. It is `gone` if the user lost the seat while disconnected, and
	* `detached` after {@link Lobby#detach}.
	*/
	left = void 0;
	/** @internal */
	constructor(muster, client, state, onLeft) {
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
	get status() {
		return this.state.lobby;
	}
	/** The seats, in the order they were assigned. */
	get seats() {
		return this.state.lobby?.seats ?? [];
	}
	/** This user's seat. A game server has none. */
	get me() {
		return this.seats.find((seat) => seat.user === this.#muster.user);
	}
	/** In a lobby with turns, the running game or else the last one. Every change replaces the object. */
	get game() {
		return this.#tracker.game;
	}
	/** The lobby's chat: {@link Muster#messages} without the entries about seats. */
	get messages() {
		return this.#muster.messages(this.id).filter((m) => m.body !== void 0);
	}
	/** Resolves as soon as the condition is true. Rejects with LEFT if the user leaves the lobby first. */
	until(holds) {
		return new Promise((resolve, reject) => {
			const done = new AbortController();
			const check = () => {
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
			]) this.addEventListener(type, check, { signal: done.signal });
			check();
		});
	}
	/** Moves to a seat of another type, such as a team or `spectator`. The owner can pass a list of atomic moves. */
	move(to) {
		const what = typeof to === "string" ? { moves: [{ type: to }] } : {
			moves: to,
			term: this.status.term
		};
		return this.#write("lobby.seat", what);
	}
	/** Applies JSON merge patches to the user's seat data. Everyone sees `public`, and only this user sees `self`. */
	async setData(data) {
		await this.#write("lobby.seat", { data });
		if (data.self !== void 0) this.refresh();
	}
	/**
	* Sets whether the user is ready to play. Getting ready rejects with CONFLICT if someone else has changed the lobby's
	* rules or the user's team, and {@link Lobby#state} does not show that yet.
	*/
	ready(ready = true) {
		return this.#write("lobby.ready", {
			ready,
			seen: this.state.head
		});
	}
	/** Leaves the lobby and frees the seat. */
	async quit() {
		await this.#write("room.quit", {}).catch((error) => {
			if (!this.left) throw error;
		});
		this.over("left");
	}
	/** Unsubscribes from the lobby. The user keeps the seat until its grace period ends. */
	detach() {
		this.over("detached");
	}
	send(body, how) {
		return this.#muster.send(this.id, body, how);
	}
	/** Like {@link Muster#cast}, but reports no error for casts that are in flight when the user leaves. */
	cast(body, how) {
		if (!this.#client.session.begun) return;
		this.#client.casts.send({
			room: this.id,
			body,
			...how
		}).catch((error) => this.left || this.#client.error(error));
	}
	/** Allows users to join, and sends an invite to their outboxes. */
	invite(users, how = {}) {
		return this.#write("lobby.invite", {
			users,
			...how
		});
	}
	/** Reserves seats for all of the users, or for none if they don't all fit. */
	reserve(users, how = {}) {
		return this.#write("lobby.reserve", {
			users,
			...how
		});
	}
	/** Requests a new join token for the running game. */
	token() {
		return request(this.#client.session, "lobby.token", { room: this.id });
	}
	/** Starts the countdown, or the ready check that precedes it. Pass `cancel` to stop either. Owner only. */
	start(how = {}) {
		return this.#write("lobby.start", {
			term: this.status.term,
			seen: this.state.head,
			...how
		});
	}
	kick(user, how = {}) {
		return this.#write("room.remove", {
			term: this.status.term,
			users: [user],
			...how
		});
	}
	/** Updates the lobby's `settings`, such as `{ lobby: { locked: true } }`, and its `document`. */
	set(change) {
		return this.#write("room.set", {
			term: this.status.term,
			...change
		});
	}
	/** Transfers ownership to another member. */
	handOver(user) {
		return this.#write("lobby.owner", {
			term: this.status.term,
			user
		});
	}
	/** Closes the lobby for everyone. */
	async close() {
		await this.#write("room.end", {});
		this.over("closed");
	}
	/**
	* Attaches the game server to the launch or renews its lease. It can also publish `address` and `data`, open seats
	* for backfill, or `end` the game.
	*/
	serve(what = {}) {
		const { launch, term } = this.status;
		return this.#write("lobby.server", {
			launch,
			...this.#migrates && { term },
			...what
		});
	}
	get #migrates() {
		const settings = this.state.settings?.lobby;
		return !!settings?.host_migration && settings.server === "owner";
	}
	async #write(method, params) {
		await this.#client.write(method, {
			...params,
			room: this.id
		});
	}
	/** @internal Applies an entry: when it is pushed, and again from the log, because pushes can have gaps. */
	apply(entry, pushed) {
		this.#buffered?.push(entry);
		const { head = 0, role } = this.state;
		if (entry.offset <= head || this.left) return;
		const own = entry.members?.find((change) => change.user === this.#muster.user);
		const next = entry.offset === head + 1 ? applied(this.state, entry, this.#muster.user) : this.state;
		this.#handOutdated ||= handChanged(this.state.game, next.game, this.#muster.user);
		if (next !== this.state) this.#setState(next, entry);
		if (entry.ended) return this.over("closed");
		if (own && !own.seat) return this.over(own.reason ?? "gone");
		const gap = entry.offset > head + 1 && !pushed;
		const hasHiddenChange = role !== this.state.role || role === "owner" && entry.changed?.document;
		const gameIncomplete = entry.move?.deleted || entry.game && this.lacksSecrets;
		if (gap || hasHiddenChange || gameIncomplete || entry.erased || entry.reload) this.refresh();
	}
	/** @internal Reports the chat if it has changed. The log also has entries about seats and the game. */
	logChanged() {
		const { messages } = this;
		if (sameItems(messages, this.#reported)) return;
		this.#reported = messages;
		this.emit("messages", messages);
	}
	/** @internal Fetches a snapshot if the epoch has changed, because the log may have lost entries that were applied. */
	checkEpoch(epoch) {
		if (epoch !== this.state.epoch) this.refresh();
	}
	/**
	* @internal Fetches the snapshot if an earlier attempt failed because the client was closed or its token restricted.
	*/
	resume() {
		if (this.#stale) this.refresh();
		this.#tracker.resume();
		this.#election?.resume();
	}
	/** @internal Whether the user has items or a sealed move that only a snapshot can show. */
	get lacksSecrets() {
		return this.#handOutdated || lacksSecrets(this.state.game, this.#muster.user);
	}
	/** @internal Whether a snapshot is needed or on its way. */
	get outdated() {
		return this.#stale || !!this.#buffered;
	}
	/** @internal Fetches a snapshot. */
	refresh() {
		this.#stale = true;
		this.#client.checkStatus(this.id);
		if (!this.#buffered) this.#fetch();
	}
	async #fetch() {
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
			this.#buffered = void 0;
			this.#client.checkStatus(this.id);
		}
	}
	#setState(state, entry) {
		const before = this.status.went_at;
		this.state = state;
		this.#tracker.update(entry);
		this.emit("change", {
			state,
			entry
		});
		const { went, went_at } = this.status;
		if (went && went_at !== before) this.emit("went", { room: went });
		this.#checkLaunch();
		this.#checkHost(entry);
	}
	#checkHost(entry) {
		const { launch, term = 0 } = this.status;
		const { server, turn_ms } = this.state.settings?.lobby ?? {};
		const game = server === "owner" && !turn_ms && launch && this.me?.owner && !this.left ? `${launch} ${term}` : void 0;
		if (game === this.#election?.game) return;
		this.#election?.stop();
		const announce = (signal) => this.#announceHost(launch, term, signal);
		this.#election = game ? new HostElection(this.#client, this.id, this.#muster.user, game, announce) : void 0;
		this.#election?.start(entry?.at ?? 0);
	}
	#announceHost(launch, term, signal) {
		request(this.#client.session, "room.get", { room: this.id }).then(({ lobby, document }) => {
			if (!signal.aborted && lobby?.launch === launch && lobby?.term === term) this.emit("host", {
				term,
				checkpoint: document?.owner,
				signal
			});
		}, (error) => signal.aborted || this.#client.error(error));
	}
	#checkLaunch() {
		const { phase, launch, address } = this.status;
		const moved = this.#migrates && address && address !== this.#address;
		this.#address = address;
		if (phase !== "in_game" || launch === this.#launch && !moved || !this.me) return;
		if (this.state.settings?.lobby?.turn_ms) return;
		this.#launch = launch;
		const runs = () => !this.left && this.status.phase === "in_game" && this.status.launch === launch;
		this.token().then((token) => runs() && this.emit("launch", token), (error) => runs() && this.#client.error(error));
	}
	/** @internal */
	receiveCast(cast) {
		if (cast.key === "muster.host") this.#election?.hear(cast);
		else this.emit("cast", cast);
	}
	/** @internal Handles the user losing access to the lobby. */
	refused({ name }) {
		if (name === "PERMISSION_DENIED") this.#stale = true;
		else this.over(name === "EXPIRED" ? "closed" : "gone");
	}
	/** @internal */
	over(reason) {
		if (this.left) return;
		this.left = reason;
		this.#checkHost();
		this.#onLeft();
		this.emit("left", { reason });
	}
	/** @internal */
	emit(type, detail) {
		this.dispatchEvent(new CustomEvent(type, { detail }));
	}
};
// src/claims.ts
const SESSION_TTL_MS = 3e5;
const MIN_TTL_MS = 1e4;
/** @internal Returns whether a claim ends with the session that sets it. */
const endsWithSession = ({ ttl_ms = 0 }) => ttl_ms <= SESSION_TTL_MS;
/** Returns the ID of the claim that a write sets or ends. Becoming invisible leaves the manual status as it is. */
function claimOf({ method, params }) {
	if (method === "status") return params.state === "invisible" ? void 0 : "manual";
	return method.startsWith("claim") ? params.id : void 0;
}
/** @internal The status claims that end with the session. The client sets them again in a new session. */
var Claims = class {
	#held = /* @__PURE__ */ new Map();
	/** Tracks the effect of a finished write. An ended claim is forgotten even if the server did not know it. */
	track(write, succeeded) {
		const { method, params } = write;
		const id = claimOf(write);
		if (id === void 0 || !succeeded && method !== "claim.end") return;
		this.#held.delete(id);
		const { ttl_ms } = params;
		if (!endsWithSession(params) || method !== "claim" && !ttl_ms) return;
		const manual = method === "status" && {
			id,
			source: "manual",
			state: params.state || "online"
		};
		const claim = {
			...params,
			...manual,
			client_id: void 0
		};
		this.#held.set(id, {
			claim,
			until: ttl_ms ? Date.now() + ttl_ms : 0
		});
	}
	clear() {
		this.#held.clear();
	}
	/** Notes that a new session may have begun without the claims. */
	lose() {
		for (const held of this.#held.values()) held.lost = true;
	}
	/** Reconciles the tracked claims with the server's active claims. */
	compare(active) {
		for (const [id, held] of this.#held) if (active?.some((c) => c.id === id)) held.lost = false;
		else if (!held.lost) this.#held.delete(id);
	}
	/** Sets the lost claims again, unless a queued write replaces them. */
	restore(writes, failed) {
		for (const [id, { claim, until, lost }] of this.#held) {
			if (!lost || writes.list.some((write) => claimOf(write.data) === id)) continue;
			const ttl_ms = until ? until - Date.now() : void 0;
			if (ttl_ms !== void 0 && ttl_ms < MIN_TTL_MS) this.#held.delete(id);
			else writes.add("claim", {
				...claim,
				ttl_ms
			}).catch((error) => {
				if (error.name !== "CLOSED" && this.#held.delete(id)) failed(error);
			});
		}
	}
};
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
function listen(reader, signal, intervals, app) {
	const on = (target, type, f) => target?.addEventListener?.(type, f, {
		signal,
		passive: true,
		capture: true
	});
	const { input } = reader;
	let position = "";
	const onInput = ({ type, isTrusted, screenX, screenY, view }) => {
		const before = position;
		if (type === "pointermove" && isTrusted) position = `${screenX} ${screenY}`;
		if (!(type === "pointermove" && isTrusted && position === before) && !(view !== void 0 && !isTrusted)) input?.();
	};
	if (input) for (const type of INPUT) on(globalThis, type, onInput);
	const seen = () => {
		if (!hidden(app)) {
			if (app?.currentState !== "inactive") input?.();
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
	on(globalThis, "storage", reader.storage);
	on(globalThis, "pagehide", (e) => reader.hide(e.persisted));
	on(globalThis, "pageshow", (e) => e.persisted ? reader.back() : reader.change());
	if (globalThis.document) watchClock(() => reader.change(), signal, intervals);
}
/** Calls `slept` when the clock has advanced much further than the timers, which means that the machine slept. */
function watchClock(slept, signal, intervals) {
	let last = Date.now();
	const stop = intervals.add(() => {
		const now = Date.now();
		if (now - last > 2 * TICK_MS && !hidden()) slept();
		last = now;
	}, TICK_MS);
	signal.addEventListener("abort", stop, { once: true });
}
// src/device.ts
/**
* @internal Manages the client's device ID and session ID, including when several tabs use the same `deviceId` option.
*/
var Device = class {
	#named;
	#facade;
	#changed;
	tab;
	/** @param changed Called when the device ID changes, with whether the new ID comes from the `deviceId` option. */
	constructor(store, named, shown, changed) {
		this.tab = new Tab(store);
		this.#named = named;
		this.#facade = shown;
		this.#changed = changed;
		this.recall();
	}
	get id() {
		return this.#named && !this.tab.is(this.#named) ? this.#named : this.tab.device;
	}
	/** Determines the device ID. Without the `deviceId` option, it asks the other tabs and returns a promise. */
	claim() {
		if (!this.#named) return this.tab.claim();
		if (!this.tab.is(this.#named)) this.tab.renew(this.#named);
	}
	/** Resumes the saved session, unless it belongs to another tab that shares the storage. */
	recall() {
		this.#facade.sessionId = this.tab.get("device") === this.tab.device && this.tab.get("session") || "";
	}
	/** Saves the session ID, or "" for no session. */
	keep(session) {
		this.#facade.sessionId = session;
		this.#save("");
	}
	/** Releases the device and its session, so that the next page in this tab can resume them. */
	release() {
		this.tab.release();
		this.#save("1");
	}
	/** Saves all three values together, because other tabs overwrite them if they share the storage. */
	#save(free) {
		this.tab.set("device", this.tab.device);
		this.tab.set("session", this.#facade.sessionId);
		this.tab.set("free", free);
	}
	/** Returns the fields of `connect` that identify the device and session. */
	declare() {
		return {
			device_id: this.id,
			session_id: this.#facade.sessionId || void 0,
			attempt: this.tab.attempt()
		};
	}
	/**
	* Handles another client taking over the session. Returns when to start a new session: "later" means when the page
	* becomes visible.
	*/
	replaced() {
		this.become(this.#named && Tab.beside(this.#named));
		return hidden() && !this.#named ? "later" : "now";
	}
	/** Starts over as another device, by default one with a new ID. */
	become(device) {
		this.tab.renew(device);
		this.#facade.sessionId = "";
		this.#changed(!!device);
	}
};
// src/identity.ts
/** @internal The app of a token without the `app` claim. */
const DEFAULT_APP = "default";
/** @internal */
const NOBODY = {
	app: "",
	user: ""
};
/** @internal */
function isSameIdentity(a, b) {
	return a.app === b.app && a.user === b.user && a.usesUnowned === b.usesUnowned;
}
/** @internal Returns how two identities are known to differ. Learning an unknown part is not a change. */
function changeBetween(a, b) {
	if (a.app && b.app && a.app !== b.app) return "otherApp";
	if (a.user && b.user && a.user !== b.user) return "otherUser";
}
// src/input.ts
const ACTIVITY_MS = 3e4;
/** @internal Tracks the user's last input and the page's visibility, and reports both to the server. */
var Input = class {
	#conn;
	#hidden;
	#at = Date.now();
	#isAssumed = true;
	#timer;
	/** Set by `away` or by a start without the user, until the next input. */
	isAway = false;
	#reportedAt = 0;
	constructor(conn, hidden) {
		this.#conn = conn;
		this.#hidden = hidden;
	}
	/**
	* Records user input without reporting it. The server sees the command that it causes, but a reconnect needs its
	* time.
	*/
	note() {
		this.#at = Date.now();
		this.isAway = false;
		this.#isAssumed = false;
	}
	/** What the next page of this tab needs to know. */
	get last() {
		return {
			at: this.#at,
			away: this.isAway
		};
	}
	/** Takes over the last input of a client that has started without its user, unless there has been input since. */
	inherit(last) {
		if (last && this.#isAssumed) {
			this.#at = last.at;
			this.isAway ||= last.away;
		}
		this.#isAssumed = false;
	}
	/** The time since the last input, in milliseconds. */
	get idleMs() {
		return Math.max(0, Date.now() - this.#at);
	}
	/** Records input that causes no command, and reports it in time to keep the device from becoming away. */
	activity() {
		this.note();
		const conn = this.#conn();
		if (!conn) return;
		const third = (conn.limits.away_ms ?? 0) / 3;
		const elapsed = Math.abs(this.#at - this.#reportedAt);
		if (elapsed >= Math.min(third || ACTIVITY_MS, ACTIVITY_MS)) this.#report(conn);
		else if (third) this.#timer ??= setTimeout(() => this.#report(this.#conn(), this.idleMs), 2 * third - elapsed);
	}
	#report(conn, idle_ms) {
		this.cancelReport();
		this.#reportedAt = this.#at;
		conn?.send({ activity: { idle_ms } });
	}
	/** Drops the report of an input that was held back. The next `connect` includes it. */
	cancelReport() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
	}
	away() {
		this.cancelReport();
		this.#reportedAt = 0;
		this.isAway = true;
	}
	/** Makes the device away at once, unless it is already. */
	reportAway() {
		const conn = this.#conn();
		if (conn && (!this.isAway || this.#reportedAt)) conn.send({ activity: { away: true } });
		this.away();
	}
	/** Reports the page's visibility if it has changed. */
	visibility() {
		const conn = this.#conn();
		if (!conn || conn.inactive === this.#hidden()) return;
		conn.inactive = this.#hidden();
		conn.send({ client_state: { inactive: this.#hidden() } });
	}
	/** Returns the activity fields of `connect`. */
	declare(conn) {
		conn.inactive = this.#hidden();
		conn.inputAt = this.#at;
		return {
			idle_ms: this.#at ? this.idleMs : void 0,
			away: this.isAway || void 0,
			inactive: conn.inactive || void 0
		};
	}
	/** Records that the server has accepted the fields from `declare`. */
	declared(conn) {
		this.#reportedAt = this.isAway ? 0 : conn.inputAt;
	}
	/** Reports the changes since `connect` was sent. */
	catchUp(conn) {
		this.visibility();
		if (this.#at > conn.inputAt) this.#report(conn);
	}
};
// src/stall.ts
const MIN_PATIENCE_MS = 750;
const MAX_PATIENCE_MS = 5e3;
const HALF_LIFE_MS = 6e4;
const AFTER_MOVE_MS = 1e4;
const QUICK_SPARES = 3;
const BEAT_SLACK_MS = 500;
const CROWD_OPEN_MS = 3e3;
const since = (time) => Math.abs(Date.now() - time);
/** @internal What a client has learned about its network. It outlives the sockets. */
var Patience = class {
	#learned = 0;
	#learnedAt = 0;
	#movedAt = 0;
	/** How long an answer may take before it is late. */
	get ms() {
		return Math.max(MIN_PATIENCE_MS, this.#learned / 2 ** (since(this.#learnedAt) / HALF_LIFE_MS));
	}
	recordRoundTrip(ms) {
		this.#learned = Math.min(Math.max(this.ms, 2 * ms), MAX_PATIENCE_MS);
		this.#learnedAt = Date.now();
	}
	recordMove() {
		this.#movedAt = Date.now();
	}
	/**
	* Returns how long to wait for a probe that may be queued behind some bytes. If the last move was needless, its cause
	* is likely to recur, so the new socket gets time to deliver.
	*/
	forProbe(bytesAhead) {
		return Math.max(this.ms + bytesAhead / 4, AFTER_MOVE_MS - since(this.#movedAt));
	}
};
/** @internal Tracks the silence of a socket that owes replies or beats. */
var Stall = class {
	#patience;
	#socket;
	#timer;
	#beatTimer;
	#probes = 0;
	#spares = 0;
	#probing = false;
	#crowdMs = 0;
	constructor(patience, socket) {
		this.#patience = patience;
		this.#socket = socket;
	}
	/** Whether a probe is late, and nothing has arrived since. */
	get active() {
		return this.#spares > 0;
	}
	expectReply() {
		this.#probes = 0;
		this.#timer ??= setTimeout(() => this.#probe(), this.#patience.ms);
	}
	stop() {
		clearTimeout(this.#timer);
		clearTimeout(this.#beatTimer);
		this.#spares = this.#crowdMs = 0;
		this.#probing = false;
	}
	/** Ends the silence. If replies or beats are still owed, a new one begins. */
	reset(owed) {
		this.stop();
		const wait = this.#patience.ms * 2 ** Math.min(this.#probes, 2);
		this.#timer = owed ? setTimeout(() => this.#probe(), wait) : void 0;
		const beatMs = this.#socket.beatMs();
		if (beatMs) this.#beatTimer = setTimeout(() => this.#missBeat(), beatMs + BEAT_SLACK_MS);
	}
	#missBeat() {
		if (!this.#socket.beatMs()) return;
		this.#crowdMs = CROWD_OPEN_MS;
		if (!this.#probing) this.#probe();
	}
	#probe() {
		clearTimeout(this.#timer);
		this.#probing = true;
		const sentAt = Date.now();
		this.#probes++;
		this.#timer = setTimeout(() => this.#openSpare(), this.#patience.forProbe(this.#socket.bytesAhead()));
		this.#socket.ping().then(() => this.#patience.recordRoundTrip(since(sentAt)), () => {});
	}
	#openSpare() {
		this.#spares++;
		const wait = 2 * this.#patience.ms * 2 ** Math.max(this.#spares - QUICK_SPARES, 0);
		this.#timer = setTimeout(() => this.#openSpare(), Math.max(wait, this.#crowdMs));
		this.#crowdMs *= 2;
		this.#socket.openSpare();
	}
};
// src/conn.ts
/** @internal The timeout for a reply. */
const ANSWER_MS = 1e4;
/** @internal The close codes for a frame that the server or a proxy cannot parse. */
const UNREADABLE = [
	1007,
	1009,
	4001,
	4002
];
const TOO_FAST = 4008;
const BAD_REQUEST$2 = 107;
const RATE_LIMITED$1 = 111;
const SYNC_REPLIES = ["room.enter", "lobby.list"];
const LOST = "the connection was lost";
const PING_MS = 1e3;
const ALIVE_MS = 2e3;
/** Returns a key for the state that a last-write-wins command sets, or "" for any other command. */
function subjectOf$1(method, params) {
	const { user, room, id } = params ?? {};
	return LAST_WINS.includes(method) ? `${method.split(".")[0]} ${user ?? room ?? id}` : "";
}
/** Returns whether the server owes a reply to a call. `connect` and `ping` have their own timeouts. */
const isOwed = ({ sent, method }) => !!sent && method !== "connect" && method !== "ping";
/** Returns whether a call that the server may have processed can be handed over to the next socket. */
function isRepeatable({ method, text, wanted, unpaced }) {
	if (wanted || unpaced) return true;
	return !(QUEUED.includes(method) || method === "cast") || !!JSON.parse(text)[method]?.client_id;
}
/**
* @internal The error of a command that the rate limit had delayed when its socket closed, or that the client has taken
* from a stalled socket. Resend it on the next socket.
*/
var HeldBack = class extends MusterError {};
/** @internal Wraps one socket. It matches replies to commands, and detects an unresponsive server. */
var Conn = class {
	#ws;
	#listener;
	#pace;
	#calls = /* @__PURE__ */ new Map();
	#id = 0;
	#pingIntervalMs = 0;
	#beatMs = 0;
	#incomingBytes = 0;
	#receivedAt = 0;
	#sentAt = 0;
	#watchdog;
	#probing = false;
	#stall;
	asked = /* @__PURE__ */ new Set();
	unasked = /* @__PURE__ */ new Set();
	entered = /* @__PURE__ */ new Map();
	entering = /* @__PURE__ */ new Map();
	inactive = false;
	inputAt = 0;
	followed = false;
	abandoned = false;
	openedAt = 0;
	closeNotice = null;
	/** The best explanation of why the socket failed: the error reply to `connect`, or the network error. */
	cause = "";
	/** The error with which the server has answered `connect`. */
	rejection;
	/** The token has been denied a subscription on this socket, so a new token may restore it. */
	restricted = false;
	constructor(ws, pace, patience, on) {
		this.#ws = ws;
		this.#pace = pace;
		this.#listener = on;
		this.#stall = new Stall(patience, {
			bytesAhead: () => this.#owed().reduce((sum, call) => sum + size(call.text), this.#incomingBytes),
			beatMs: () => this.inactive ? 0 : this.#beatMs,
			ping: () => this.call("ping", this.#beatMs ? { beats: true } : {}, void 0, { unpaced: true }),
			openSpare: () => this.stalled && on.stalled(this)
		});
		ws.onopen = () => {
			this.#resetWatchdog();
			on.open(this);
		};
		ws.onmessage = (e) => this.#onFrame(e.data);
		ws.onclose = (e) => this.end(e.code, e.reason);
		ws.onerror = (e) => {
			this.cause ||= e?.message || e?.error?.code || "";
		};
		this.#resetWatchdog();
	}
	/** Whether the handshake is still running. */
	get opening() {
		return this.#ws.readyState === 0;
	}
	/** Whether the socket looks dead, and no call would fail if the client moved. */
	get stalled() {
		return this.#stall.active && this.#owed().every(isRepeatable);
	}
	get busy() {
		return this.#calls.size > 0;
	}
	#owed() {
		return [...this.#calls.values()].filter(isOwed);
	}
	#owesReply() {
		for (const call of this.#calls.values()) if (isOwed(call)) return true;
		return false;
	}
	/** Starts expecting a ping at this interval. A missing ping triggers a liveness check. */
	expectPings(ms) {
		this.#pingIntervalMs = ms || 2e4;
		this.#resetWatchdog();
	}
	/** Asks for beats, if the server has announced their interval. A missing beat triggers a probe. */
	expectBeats(ms = 0) {
		this.#beatMs = ms;
		if (!ms) return;
		this.#ws.noteBeats?.();
		this.send({ ping: { beats: true } });
	}
	/**
	* Restarts the watchdog. Browsers run a timer on time in a hidden tab if an incoming frame started it, but only once
	* a minute if another timer did.
	*/
	#resetWatchdog() {
		this.#receivedAt = Date.now();
		this.#probing = false;
		this.#setWatchdog(this.#pingIntervalMs ? this.#pingIntervalMs + PING_MS : ANSWER_MS, () => this.#probe());
	}
	#setWatchdog(ms, then) {
		clearTimeout(this.#watchdog);
		this.#watchdog = setTimeout(then, ms);
	}
	/** Checks that the connection is alive, and closes it unless a frame arrives within 2 s. */
	check() {
		if (this.opening || this.#pingIntervalMs) this.#probe();
	}
	#probe() {
		if (this.#probing) return;
		this.#probing = true;
		const silent = () => this.end(4012, "the server stopped responding");
		const left = this.#pingIntervalMs + ANSWER_MS - (Date.now() - this.#receivedAt);
		if (left <= 0) return silent();
		this.#setWatchdog(Math.min(left, ALIVE_MS), silent);
		if (this.#pingIntervalMs) this.call("ping", {}, void 0, { unpaced: true }).catch(() => {});
	}
	forget(user) {
		if (this.asked.delete(user)) this.unasked.add(user);
	}
	send(command) {
		const text = encode(command);
		const why = checkLimits(text, Object.keys(command).join());
		if (why) this.#listener.strayError(why);
		else this.#write(text);
	}
	/** Sends a transient command, such as `typing`, or drops it if the rate limit is exhausted. */
	offer(command) {
		if (this.#pace.allowTransient()) this.send(command);
	}
	#write(text) {
		this.#sentAt = Date.now();
		if (this.#ws.readyState === 1) this.#ws.send(text);
	}
	/**
	* Sends a command and resolves to its reply. With `onPart`, the reply may arrive in parts: each is passed to
	* `onPart`, and the last one has `done` set.
	*/
	call(method, params, onPart, options) {
		const id = ++this.#id;
		const text = encode({
			id,
			[method]: params,
			...options?.envelope
		});
		const why = checkLimits(text, method);
		if (why) return Promise.reject(why);
		const subject = subjectOf$1(method, params);
		return new Promise((resolve, reject) => {
			const background = (subject && [...this.#calls.values()].find((call) => call.subject === subject) || options)?.background;
			const scope = params?.room ?? method;
			const call = {
				...options,
				background,
				method,
				text,
				subject,
				scope,
				resolve,
				reject,
				onPart
			};
			this.#calls.set(id, call);
			if (call.unpaced) this.#transmit(id);
			else this.#queue(id, call);
		});
	}
	#queue(id, { background, method, urgent }) {
		const exempt = SKIPS_BACKOFF.includes(method);
		const send = (round) => this.#transmit(id, exempt ? void 0 : round);
		this.#pace.run({
			send,
			urgent: exempt ? () => true : urgent
		}, background);
	}
	/**
	* Resends a rate-limited command after a delay. Later commands with the same subject may have overtaken it, so they
	* are resent too.
	*/
	#resend(first, subject, ms) {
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
			this.#queue(id, call);
		}
	}
	#transmit(id, round) {
		const call = this.#calls.get(id);
		if (!call || call.wanted?.() === false) {
			this.#calls.delete(id);
			return false;
		}
		const late = setback("TIMEOUT", `${call.method} timed out`);
		call.timer = setTimeout(() => this.#settle(id, (c) => c.reject(late)), ANSWER_MS);
		call.sent = true;
		call.round = round;
		if (isOwed(call) && this.openedAt) this.#stall.expectReply();
		this.#write(call.text);
		return true;
	}
	/** Rejects the unsent calls, or all calls, with HeldBack, so that they are resent on the next socket. */
	handOver(all = false) {
		const held = new HeldBack(setback("DISCONNECTED", LOST));
		for (const [id, call] of [...this.#calls]) {
			const repeat = this.abandoned && isRepeatable(call);
			if (all || repeat || !call.sent) this.#settle(id, (c) => c.reject(held));
		}
	}
	/** Closes the socket and reports code at once, without waiting for the peer. */
	end(code, reason = "") {
		this.handOver(code === TOO_FAST);
		this.discard(void 0, UNREADABLE.includes(code) ? `connection closed with code ${code} ${reason}` : "");
		this.#listener.lost(this, code, reason);
	}
	/**
	* Closes the socket without notifying the listener. Browsers reject the close code 1001 from a script, but send it
	* themselves when the page unloads.
	*/
	discard(code, unreadable = "") {
		clearTimeout(this.#watchdog);
		this.#beatMs = 0;
		this.#stall.stop();
		const ws = this.#ws;
		ws.onopen = ws.onmessage = ws.onclose = null;
		try {
			ws.close(code);
		} catch (error) {
			if (code !== 1001) throw error;
		}
		const lost = () => unreadable ? setback("UNREADABLE", unreadable) : setback("DISCONNECTED", LOST);
		for (const id of [...this.#calls.keys()]) this.#settle(id, (c) => c.reject(lost()));
	}
	#settle(id, how) {
		const call = this.#calls.get(id);
		if (!call) return;
		clearTimeout(call.timer);
		this.#calls.delete(id);
		how(call);
	}
	#onFrame(data) {
		this.#resetWatchdog();
		this.#incomingBytes = 0;
		for (const m of decode(data)) try {
			this.#onMessage(m);
		} catch (error) {
			this.#listener.strayError(fault("BAD_MESSAGE", `invalid message from the server: ${error.message}`));
		}
		this.#stall.reset(this.#owesReply());
		if (this.#pingIntervalMs && Date.now() - this.#sentAt >= this.#pingIntervalMs + PING_MS) this.send(this.#listener.pong(this));
		this.#pace.go();
	}
	#onMessage(m) {
		if (m.id) this.#onReply(m.id, m);
		else if (m.push?.beat) this.#incomingBytes = m.push.beat.next_bytes ?? 0;
		else if (m.push) this.#listener.push(this, m.push);
		else if (!Object.keys(m).length) this.send(this.#listener.pong(this));
		else if (m.error && m.error.code !== RATE_LIMITED$1) this.#listener.strayError(new MusterError(m.error));
	}
	#onReply(id, m) {
		const call = this.#calls.get(id);
		if (!call) return;
		const { error } = m;
		if (call.round && error?.code !== RATE_LIMITED$1) this.#pace.record(error, call.round, call.scope);
		this.#listener.answered?.(call.method, call.scope, error);
		if (error?.code === RATE_LIMITED$1 && !call.unpaced) {
			call.sent = false;
			const ms = error.retry_after_ms ?? 1e3;
			if (call.subject) return this.#resend(id, call.subject, ms);
			clearTimeout(call.timer);
			call.timer = setTimeout(() => this.#queue(id, call), ms);
			return;
		}
		if (error && call.method === "connect") {
			this.rejection = new MusterError(error);
			this.cause = error.message;
		}
		if (error?.code === BAD_REQUEST$2 && call.method === "connect") {
			this.#settle(id, (c) => c.reject(new MusterError(error)));
			this.closeNotice = {
				code: error.code,
				reason: error.message ?? "",
				reconnect: false
			};
			return this.end(error.code);
		}
		if (error) return this.#settle(id, (c) => c.reject(new MusterError(error)));
		const body = m[call.method] ?? {};
		call.onPart?.(body);
		if (!call.onPart || body.done || SYNC_REPLIES.includes(call.method)) this.#settle(id, (c) => c.resolve(body));
	}
};
// src/intervals.ts
/** A client's repeating timers. Pausing them lets a phone sleep. */
var Intervals = class {
	#all = /* @__PURE__ */ new Set();
	#paused = false;
	/** Calls `run` every `ms` milliseconds, until the returned function is called. */
	add(run, ms) {
		const interval = {
			ms,
			run,
			timer: this.#paused ? void 0 : setInterval(run, ms)
		};
		this.#all.add(interval);
		return () => {
			clearInterval(interval.timer);
			this.#all.delete(interval);
		};
	}
	setPaused(paused) {
		if (paused === this.#paused) return;
		this.#paused = paused;
		for (const interval of this.#all) {
			clearInterval(interval.timer);
			interval.timer = paused ? void 0 : setInterval(interval.run, interval.ms);
		}
	}
};
// src/overload.ts
const BUSY$1 = 128;
const MAX_LEVEL = 4;
const PROBE_MS$1 = 1e3;
/**
* @internal
* Makes the client back off as a whole: after a `BUSY`, commands wait for one deadline, and then go one at a time until
* the server accepts one. See "Back off together" in docs/internals/writing-an-sdk.md.
*/
var Overload = class {
	#probing = false;
	#level = 0;
	#jitter = 0;
	#until = 0;
	#suspect = "";
	/** Counts the waits. A reply to a command from an earlier round reveals nothing new about the server's load. */
	round = 1;
	/** Returns how long commands must still wait. */
	delay() {
		return this.#probing ? this.#until - performance.now() : 0;
	}
	/** Notes that a command was sent, which is a probe if the client is backing off. */
	sent() {
		this.#until = performance.now() + PROBE_MS$1;
	}
	/** Records the reply to a command that was sent in `round`, and returns whether it ends the backoff. */
	record(round, scope, error) {
		const probing = this.#probing;
		const current = round === this.round;
		if (error?.code !== BUSY$1) {
			if (!current) return false;
			this.#probing = false;
			if (this.#level) this.#level--;
			if (scope === this.#suspect) this.#suspect = "";
			return probing;
		}
		if (current && (probing || scope !== this.#suspect)) {
			this.round++;
			this.#probing = true;
			this.#suspect = scope;
			this.#jitter = backoff(this.#level);
			this.#until = 0;
			if (this.#level < MAX_LEVEL) this.#level++;
		}
		this.#until = Math.max(this.#until, performance.now() + (error.retry_after_ms ?? 0) + this.#jitter);
		return false;
	}
};
// src/pace.ts
/** @internal Returns 90% of a rate and 80% of its burst, because the network can bunch commands together. */
const withSlack = ({ interval_us, burst }) => ({
	intervalMs: Math.ceil(interval_us / 900),
	burst: Math.floor(burst * .8) || 1
});
/**
* @internal Limits the client to the command rate that the server announces. It also delays commands while the
* server is overloaded.
*/
var Pace = class {
	#intervalMs = 55;
	#burst = 40;
	#fullAt = 0;
	#pause = {
		from: 0,
		ms: 0
	};
	#transientAt = 0;
	#overload = new Overload();
	#queue = [];
	#background = [];
	#turn = false;
	#timer;
	setLimit(limit) {
		({intervalMs: this.#intervalMs, burst: this.#burst} = withSlack(limit));
	}
	/** Sends a command now or later, in order. Background commands have their own queue, so they don't delay others. */
	run(command, background) {
		(background ? this.#background : this.#queue).push(command);
		this.go();
	}
	/** Sends the commands that are due, and sets a timer for the rest. */
	go() {
		clearTimeout(this.#timer);
		while (this.#queue.length || this.#background.length) {
			const held = this.#overload.delay();
			const urgent = held > 0 ? this.#queue.findIndex((command) => command.urgent?.()) : -1;
			const wait = Math.max(this.#waitMs(), urgent < 0 ? held : 0);
			if (wait > 0) {
				this.#timer = setTimeout(() => this.go(), wait);
				return;
			}
			this.#turn = !this.#turn;
			const [first, second] = this.#turn ? [this.#queue, this.#background] : [this.#background, this.#queue];
			const next = urgent < 0 ? first.shift() ?? second.shift() : this.#queue.splice(urgent, 1)[0];
			if (!next?.send(this.#overload.round)) continue;
			this.#fullAt += this.#intervalMs;
			if (!next.urgent?.()) this.#overload.sent();
		}
	}
	/** Records the reply to a command that was sent in `round`. When a backoff ends, sending resumes without a burst. */
	record(error, round, scope) {
		if (this.#overload.record(round, scope, error)) this.pause(0);
	}
	/** Returns whether a transient command may be sent now. One per second may bypass the queue. */
	allowTransient() {
		if (this.#waitMs() > 0 && Math.abs(Date.now() - this.#transientAt) < 1e3) return false;
		this.#transientAt = Date.now();
		this.#fullAt += this.#intervalMs;
		return true;
	}
	/** Uses up a second token for a command that counts twice. */
	takeExtra() {
		this.#fullAt = Math.max(this.#fullAt, Date.now()) + this.#intervalMs;
	}
	/** Returns the time until the next command may be sent. */
	#waitMs() {
		const now = Date.now();
		const most = this.#burst * this.#intervalMs;
		this.#fullAt = Math.min(Math.max(this.#fullAt, now), now + most);
		const { from, ms } = this.#pause;
		return Math.max(this.#fullAt + this.#intervalMs - now - most, now < from ? 0 : from + ms - now);
	}
	/** Stops sending for a time, and then resumes without a burst. */
	pause(ms) {
		this.#pause = {
			from: Date.now(),
			ms
		};
		this.#fullAt = Math.max(this.#fullAt, Date.now() + this.#burst * this.#intervalMs);
	}
};
// src/importws.ts
/**
* @internal Imports the package `ws`, or resolves to undefined. The build replaces this module for React Native,
* because Hermes rejects any file with a dynamic import.
*
* The variable keeps an app's bundler from resolving the import. In the presence entry, the minifier inlines it, and
* bundles for Node rely on that to contain the package. The `try` marks it as optional there.
*/
async function importWs() {
	const name = "ws";
	try {
		return await import(
			/* @vite-ignore */
			/* webpackIgnore: true */
			name
);
	} catch {
		return;
	}
}
// src/sockets.ts
const PROTOCOL = "muster.v1.json";
/** @internal An error that no retry can fix, such as an invalid URL. */
var FatalError = class extends MusterError {};
/** @internal */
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
		throw name === "SyntaxError" || name === "SecurityError" ? new FatalError({
			name: "BAD_URL",
			message
		}) : error;
	}
}
/** @internal Loads the WebSocket class of the `ws` package. Node has its own only since version 22. */
async function nodeSocket() {
	try {
		return (await importWs() ?? requireWs()).WebSocket;
	} catch {
		throw new FatalError({
			name: "NO_WEBSOCKET",
			message: "WebSocket is not available: install the ws package or set options.WebSocket"
		});
	}
}
/** For Jest, which rejects a dynamic import. It searches from the program, because Hermes rejects import.meta. */
function requireWs() {
	const node = Reflect.get(globalThis, "process");
	return node.getBuiltinModule("module").createRequire(node.argv[1])("ws");
}
/** @internal */
function ownUrl() {
	if (!globalThis.location) throw new FatalError({
		name: "BAD_URL",
		message: "set options.url outside a browser page"
	});
	const { protocol, host } = globalThis.location;
	return `${protocol === "https:" ? "wss" : "ws"}://${host}/v1/ws`;
}
// src/token.ts
const MAX = 8192;
/** Returns the claims of a token without verifying it. An opaque token has none. */
function claimsOf(token) {
	try {
		const utf8 = atob((token.split(".")[1] ?? "").replaceAll("-", "+").replaceAll("_", "/")).replace(/[^ -$&-~]/g, (c) => `%${c.charCodeAt(0).toString(16).padStart(2, "0")}`);
		return JSON.parse(decodeURIComponent(utf8)) ?? {};
	} catch {
		return {};
	}
}
/** @internal Returns whom a token names. Its app is certain, but the server may take the user from another claim. */
function identityOf(token) {
	const claims = claimsOf(token);
	if (!Object.keys(claims).length) return NOBODY;
	const { app, sub } = claims;
	return {
		app: typeof app === "string" ? app : DEFAULT_APP,
		user: typeof sub === "string" ? sub : ""
	};
}
/** @internal Returns whether a token is restricted to some rooms. */
const isRestricted = (token) => Array.isArray(claimsOf(token).only);
/** @internal Returns the `caps` claim of a token, if it has one. */
function capsOf(token) {
	const { caps } = claimsOf(token);
	return Array.isArray(caps) ? caps : void 0;
}
/** @internal Returns the claims from which the server may have taken the user whom it has confirmed. */
function claimsNaming(token, user) {
	return Object.entries(claimsOf(token)).flatMap(([name, value]) => value === user ? name : []);
}
/** @internal Returns someone else's ID if all the claims that have named a user now have another value, or else "". */
function otherUserOf(token, user, names) {
	const claims = claimsOf(token);
	const values = names.map((name) => claims[name]);
	return values.every((value) => typeof value === "string" && value !== user) ? String(values[0] ?? "") : "";
}
/** @internal Holds the current token, and fetches the next one before it expires. */
var Token = class {
	/** The token in use. If it is null, call {@link Token#fetch}. */
	current = null;
	#source;
	#timer;
	#drops = 0;
	#dueAt = 1e400;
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
			timer = setTimeout(() => reject(setback("TIMEOUT", "the token function timed out")), ANSWER_MS);
		});
		const asked = (async () => {
			const token = await source();
			if (typeof token === "string" && token && token.length <= MAX) return token;
			throw setback("BAD_TOKEN", "the token function returned no token");
		})();
		return Promise.race([asked, late]).finally(() => clearTimeout(timer));
	}
	/**
	* Schedules a refresh before the token expires in `left` ms. It passes the new token to `use`, which returns that
	* token's remaining lifetime.
	*/
	renewIn(left, use, failed) {
		clearTimeout(this.#timer);
		this.#dueAt = 1e400;
		if (left === void 0 || !this.refreshable) return;
		const wait = Math.min(2 ** 31 - 1, Math.max(1e3, left - Math.min(6e4, left / 2)));
		const drops = this.#drops;
		this.#dueAt = Date.now() + wait;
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
	/** Forgets a token whose refresh was missed, which saves a rejected connection. */
	dropIfDue() {
		if (Date.now() >= this.#dueAt) this.current = null;
	}
	/** Cancels the scheduled refresh, because the connection is closed. */
	drop() {
		this.#drops++;
		clearTimeout(this.#timer);
	}
};
// src/session.ts
const MIN_REVISION = 4;
const REFUSED = [101, 4504];
const EXPIRED$1 = [109, 4013];
const PERMISSION_DENIED$2 = 103;
const MAY_BE_REVOKED = [101, 132];
const CLIENT_FAULTS = [
	4001,
	4002,
	4003,
	4005
];
/** @internal The close code that signs the user out. */
const REVOKED = 4505;
const SUBSCRIPTION_ERRORS = [
	103,
	106,
	107,
	125,
	4507,
	...UNREADABLE
];
const WRONG_URL = /(response:|HTTP) ([23]..|40[045]|410)/;
const STEADY_MS = 1e4;
/**
* @internal Keeps the client connected. It opens sockets, and decides whether and when to reconnect after losing one.
*/
var Session = class {
	/** The error that has ended the session. While it is waiting, that of the token function, if that is the cause. */
	failure;
	#owner;
	#socket;
	#url;
	#token;
	#transports;
	#next = null;
	#spare = false;
	#patience = new Patience();
	#timer;
	#tries = 0;
	#ends = 0;
	#refusals = 0;
	#expired = false;
	#unreachable = 0;
	#welcomed = false;
	#causes = /* @__PURE__ */ new Set();
	#plain = false;
	#waiting = [];
	#clock = null;
	pace = new Pace();
	intervals = new Intervals();
	/** Whether the client stays disconnected until it has something to do. */
	suspended = false;
	/** The established connection, or null while disconnected. */
	conn = null;
	connection = { state: "idle" };
	/** The transport of the current or last connection. */
	transport = "websocket";
	/** What the server has stated that the user's roles allow, or else the `caps` claim of the latest token. */
	caps;
	#roleCaps;
	/** Whether the connection began with a token that is restricted to some rooms. */
	restricted = false;
	constructor(owner, token, socket, url, transports) {
		this.#transports = transports;
		this.#owner = owner;
		this.#token = new Token(token);
		this.#socket = socket;
		this.#url = url;
	}
	setConnection(connection) {
		this.connection = Object.freeze(connection);
		this.#owner.setConnection(connection);
	}
	/** Whether the client is connected or trying to connect. */
	get begun() {
		return this.connection.state !== "idle" && this.connection.state !== "closed";
	}
	get url() {
		return this.#url || ownUrl();
	}
	begin() {
		this.#tries = 0;
		this.setConnection({ state: "connecting" });
	}
	async dial(spare = false) {
		if (!spare) clearTimeout(this.#timer);
		if (this.suspended) this.#token.dropIfDue();
		this.#setSuspended(false);
		this.#dropSpare();
		if (this.#next || this.connection.state === "closed") return;
		this.#spare = spare;
		const { state, reason } = this.connection;
		if (!this.conn && state !== "connecting") this.setConnection({
			state: "connecting",
			reason
		});
		const placeholder = this.#next = { discard() {} };
		try {
			const token = this.#token.current ?? await this.#token.fetch();
			if (this.#next !== placeholder) return;
			this.#token.current = token;
			this.caps = capsOf(token) ?? this.#roleCaps;
			this.#owner.dialing?.(token);
			const transport = this.#transports?.next ?? "websocket";
			const Socket = transport === "sse" ? void 0 : this.#socket ?? await nodeSocket();
			if (this.#next !== placeholder) return;
			const socket = Socket ? open(Socket, this.url) : this.#transports.openStream(this.url, () => this.#token.current ?? token);
			this.#next = new Conn(socket, this.pace, this.#patience, {
				open: (conn) => this.#open(conn, token, transport),
				push: (conn, push) => this.#push(conn, push),
				pong: (conn) => this.#owner.pong(conn),
				strayError: (error) => this.#owner.error(error),
				stalled: (conn) => conn === this.conn && this.#openSpare(conn),
				lost: (conn, code, reason) => this.#lost(conn, code, reason),
				answered: (method, scope, error) => this.#owner.answered?.(method, scope, error)
			});
		} catch (error) {
			if (this.#next !== placeholder) return;
			if (spare) return this.#dropSpare();
			this.#next = null;
			if (error instanceof FatalError) return this.end(error, {
				state: "closed",
				reason: error.message
			});
			this.#owner.error(error);
			this.failure = asError(error);
			this.#retry(0, String(asError(error).message), 0);
		}
	}
	/** Disconnects without ending the session, and stops all timers. A call, `wake` or `check` connects again. */
	suspend() {
		this.drop();
		this.#setSuspended(true);
		this.setConnection({
			state: "waiting",
			reason: "the app is in the background"
		});
	}
	wake() {
		if (!this.suspended) return;
		this.#tries = 0;
		this.dial();
	}
	#setSuspended(suspended) {
		this.suspended = suspended;
		this.intervals.setPaused(suspended);
	}
	/** Whether a call waits for a connection or a reply. */
	get busy() {
		return this.#waiting.length > 0 || !!this.conn?.busy;
	}
	/** Opens a socket beside a stalled one. It replaces one that is still opening, which may lead to the dead node. */
	#openSpare(stalled) {
		if (this.#next instanceof Conn && this.#next.opening) {
			this.#next.discard();
			this.#next = null;
			this.dial(this.#spare);
		} else if (!this.#next && !stalled.followed) this.dial(true);
	}
	#dropSpare() {
		if (!this.#spare) return;
		this.#spare = false;
		this.#next?.discard();
		this.#next = null;
	}
	/** Opens a new socket after a delay, unless `needless` returns true by then. The current socket stays in use. */
	redial(ms, needless) {
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => needless?.() || this.dial(), ms);
	}
	/**
	* Reacts to a possible network change or sleep. It replaces a socket that does not respond quickly, and skips any
	* backoff that the server did not request.
	*/
	check() {
		this.#tries = 0;
		this.conn?.check();
		if (this.#next instanceof Conn) this.#next.check();
		if (this.connection.state === "waiting" && !this.connection.ordered) this.dial();
	}
	/** Sends `connect`, which declares the session's whole desired state in one frame. */
	async #open(conn, token, transport) {
		const { restoring } = this.#owner;
		if (restoring !== void 0) {
			await restoring;
			if (conn !== this.#next) return;
		}
		if (this.conn?.stalled) {
			this.#spare = false;
			this.conn.abandoned = true;
			this.#patience.recordMove();
		}
		if (this.#spare) return this.#dropSpare();
		if (this.conn) this.conn.followed = true;
		const [wants, take] = this.#owner.declare(conn, this.#plain);
		try {
			const onPart = (part) => {
				if (!conn.openedAt) this.#welcome(conn, part, token, transport);
				if (conn === this.conn) take(part);
			};
			const reply = conn.call("connect", {
				token,
				...wants
			}, onPart, { unpaced: true });
			this.#owner.connectSent?.(conn);
			await reply;
		} catch (thrown) {
			if (conn.openedAt) return;
			const error = asError(thrown);
			this.#owner.connectFailed();
			if (conn !== this.#next) return;
			conn.closeNotice ??= {
				code: error.code,
				reason: error.message,
				reconnect: error.retryable,
				retry_after_ms: error.retryAfterMs
			};
			if (!MAY_BE_REVOKED.includes(error.code)) conn.end(error.code, error.message);
		}
	}
	#welcome(conn, reply, token, transport) {
		const { revision = 0, limits, app = "", user } = reply;
		if (revision < MIN_REVISION || !limits) return this.#refuseOldServer(revision);
		this.restricted = isRestricted(token);
		this.transport = transport;
		const probe = async () => open(this.#socket ?? await nodeSocket(), this.url);
		this.#transports?.worked(transport, probe, () => this.conn && void this.dial());
		this.#causes.clear();
		conn.openedAt = Date.now();
		conn.limits = limits;
		this.pace.setLimit(limits.commands);
		this.#roleCaps = reply.caps;
		this.caps = reply.caps ?? capsOf(token);
		conn.expectPings(reply.ping_ms);
		conn.expectBeats(reply.beat_ms);
		this.conn?.handOver();
		this.conn?.discard();
		this.conn = conn;
		this.#next = null;
		this.#refusals = 0;
		this.#unreachable = -2;
		this.#welcomed = true;
		this.#expired = false;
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
		this.#token.renewIn(left(exp_at), refresh, (error) => {
			if (asError(error)?.code === PERMISSION_DENIED$2) this.conn?.end(0, asError(error).message);
			this.#owner.error(error);
		});
		this.#owner.welcome(conn, reply, {
			app,
			user
		});
		for (const { resolve } of this.#waiting.splice(0)) resolve();
	}
	#refuseOldServer(revision) {
		const reason = `this client needs Muster 0.6 or later, but the server is older (revision ${revision})`;
		const error = fault("SERVER_TOO_OLD", reason);
		this.end(error, {
			state: "closed",
			reason
		});
		this.#owner.error(error);
	}
	serverTime() {
		return this.#clock ? this.#clock.server_at + performance.now() - this.#clock.at : Date.now();
	}
	#push(conn, push) {
		this.#owner.push(conn, push);
		if (push.disconnect) conn.closeNotice = push.disconnect;
		if (push.session_revoked) conn.closeNotice = {
			code: REVOKED,
			reason: push.session_revoked.reason
		};
		if (push.reconnect) this.redial(push.reconnect.retry_after_ms ?? 0);
	}
	#lost(conn, code, reason) {
		const opening = conn === this.#next;
		if (opening && this.#spare) return this.#dropSpare();
		if (opening) this.#next = null;
		else if (conn === this.conn) {
			this.#dropSpare();
			this.conn = null;
			if (Date.now() - conn.openedAt > STEADY_MS) this.#tries = 0;
			this.#owner.lost();
		} else return;
		this.failure = void 0;
		const part = conn.closeNotice;
		const answered = !!part?.code || code >= 4e3 && code !== 4012;
		const cause = conn.cause || part?.reason || reason;
		if (opening && !answered) this.#causes.add(cause);
		if (opening && this.#transports?.failed(!!part?.code)) return void this.dial();
		if (part && code !== 4505) code = part.code || code;
		if (part) reason = opening && conn.cause || part.reason || reason;
		const causes = [...this.#causes].filter(Boolean).join("; ");
		if (opening && !answered) reason = this.#explainUnreachable(causes || "the connection failed");
		this.#causes.clear();
		if (opening && conn.rejection && this.#owner.discardInvalid?.(conn.rejection)) return this.#retry(code, reason);
		let what = verdict(code, this.#token.refreshable);
		if (part && what !== "renew" && part.reconnect !== void 0) what = part.reconnect ? "retry" : "final";
		this.#plain = opening && !this.#plain && SUBSCRIPTION_ERRORS.includes(code);
		if (this.#plain) return void this.dial();
		const expired = EXPIRED$1.includes(code);
		const refused = REFUSED.includes(code) || expired && this.#expired;
		this.#expired ||= expired;
		if (CLIENT_FAULTS.includes(code)) this.#owner.error(closeError(code, reason, "DISCONNECTED"));
		if (refused || expired) {
			this.#token.current = null;
			if (this.#token.refreshable) what = "retry";
		}
		if (refused && what === "retry") this.#unauthorized(code, reason);
		if (what === "renew" && (this.#next || this.conn)) return;
		if (what === "renew" && conn.followed) what = "retry";
		if (what === "renew" && this.#owner.replaced() === "later") return this.setConnection({
			state: "waiting",
			code,
			reason
		});
		if (what === "final" && opening && this.conn && code !== 4505) return;
		if (what === "final") return this.#final(code, reason, conn.rejection);
		this.#retry(code, reason, part?.retry_after_ms, refused ? 2 ** Math.min(this.#refusals++, 4) : 1);
	}
	/** Returns why an attempt reached no server, and reports that once for each outage. */
	#explainUnreachable(causes) {
		const message = `cannot connect to ${this.url.split("?")[0]}: ${causes}`;
		const error = setback("UNREACHABLE", message);
		if (!this.#unreachable++) this.#owner.error(error);
		if (!this.#welcomed && this.#unreachable > 2 && WRONG_URL.test(causes)) this.#rejectWaiting(error);
		return message;
	}
	#rejectWaiting(error) {
		for (const { reject } of this.#waiting.splice(0)) reject(error);
	}
	/**
	* Reports a rejected token. After three in a row, it rejects the waiting callers, because the user may have to sign
	* in. The client keeps retrying.
	*/
	#unauthorized(code, message) {
		const error = setback("UNAUTHORIZED", message, code);
		this.#owner.error(error);
		if (this.#refusals >= 2) this.#rejectWaiting(error);
	}
	#retry(code, reason, retryAfterMs, factor = 1) {
		const delay = backoff(this.#tries++, retryAfterMs) * factor;
		this.redial(delay);
		if (!this.conn && !this.#next) this.setConnection({
			state: "waiting",
			code,
			reason,
			retry_at: Date.now() + delay,
			ordered: !!retryAfterMs
		});
	}
	#final(code, reason, rejection) {
		const error = closeError(code, reason, "REFUSED");
		if (rejection?.reason) error.reason = rejection.reason;
		if (rejection?.until) error.until = rejection.until;
		this.end(error, {
			state: "closed",
			code,
			reason
		});
		this.#owner.error(error);
	}
	end(error, connection, code) {
		this.#token.current = null;
		this.#ends++;
		this.failure = error;
		this.drop(code);
		this.#rejectWaiting(error);
		this.connection = connection;
		this.#owner.ended(error);
		this.setConnection(connection);
	}
	/** Closes the sockets and stops the timers, without changing the connection state. */
	drop(code) {
		clearTimeout(this.#timer);
		this.#setSuspended(false);
		this.#token.drop();
		this.#transports?.drop();
		this.#next?.discard(code);
		this.conn?.discard(code);
		this.#next = this.conn = null;
		this.#owner.lost();
	}
	/** Throws unless the client is connected or trying to connect. */
	assertStarted() {
		const { code, reason } = this.connection;
		if (!this.begun) throw fault("NOT_CONNECTED", reason || "call connect first", code);
	}
	/** Resolves once connected. With `limit`, it rejects after 10 s. */
	up(limit = true) {
		if (this.conn) return Promise.resolve();
		return new Promise((resolve, reject) => {
			this.assertStarted();
			let timer;
			const waiter = {
				resolve: () => (clearTimeout(timer), resolve()),
				reject: (error) => (clearTimeout(timer), reject(error))
			};
			const late = () => {
				this.#waiting = this.#waiting.filter((w) => w !== waiter);
				reject(setback("NOT_CONNECTED", this.connection.reason || "no connection to the server"));
			};
			if (limit) timer = setTimeout(late, ANSWER_MS);
			this.#waiting.push(waiter);
			this.wake();
		});
	}
	async call(method, params, onPart) {
		while (!this.conn) await this.up();
		const [conn, ends] = [this.conn, this.#ends];
		try {
			const reply = await conn.call(method, params, onPart);
			if (method === "refresh") {
				this.caps = this.#roleCaps ?? capsOf(params.token);
				this.#owner.refreshed(conn, reply.denied ?? []);
			}
			return reply;
		} catch (error) {
			if (error instanceof HeldBack && ends === this.#ends) return this.call(method, params, onPart);
			throw error;
		}
	}
};
const closeError = (code, reason, name) => fault(name, reason || `the server closed with code ${code}`, code);
// src/signouts.ts
const KEY$3 = "signouts";
const KEPT = 20;
const appLine = (id, app) => `${id}0\t${app}`;
/**
* @internal
* Passes sign-outs between the clients that share a storage. Each note is a line with a random ID of 32 characters, the
* digit 1 if the server has ended the session or else 0, and the user's ID. A note without a user applies to everyone.
*
* The line before a note has its ID and its app, in a form that older releases take for another user's note. A note
* without an app applies to all apps.
*/
var SignOuts = class {
	#store;
	#seen = "";
	constructor(store) {
		this.#store = store;
	}
	#read() {
		return this.#store.getItem(KEY$3) ?? "";
	}
	/** Ignores the notes that exist now. */
	skip() {
		this.#seen = this.#read();
	}
	add({ app, user }, revoked) {
		const id = newId();
		const lines = [
			...app ? [appLine(id, app)] : [],
			id + +revoked + user,
			...this.#read().split("\n")
		];
		this.#store.setItem(KEY$3, lines.slice(0, KEPT).join("\n"));
		this.skip();
	}
	/** Returns whether a new note signs a user out. A connected client learns of a revocation from the server instead. */
	take({ app, user }, connected) {
		const lines = this.#read().split("\n");
		const found = lines.some((note, i) => {
			if (this.#seen.includes(note) || connected && note[32] === "1") return false;
			const id = note.slice(0, 32);
			return !(lines[i - 1]?.startsWith(id) && lines[i - 1] !== appLine(id, app)) && [user, ""].includes(note.slice(33));
		});
		if (app && user || found) this.skip();
		return found;
	}
};
// src/start.ts
const KEY$2 = "muster-input";
const HANDOVER_MS = 6e4;
let navigates = false;
/** @internal Notes a navigation that a link or a script starts. A page may withhold the referrer that would show it. */
function watchNavigation(signal) {
	const note = (event) => {
		navigates = !event.destination.sameDocument;
	};
	globalThis.navigation?.addEventListener?.("navigate", note, { signal });
}
/** @internal Saves the last input for the next client of this tab, or without one forgets it. */
function saveInput(last) {
	try {
		const saved = {
			...last,
			savedAt: Date.now(),
			page: performance.timeOrigin,
			navigates
		};
		if (last) sessionStorage.setItem(KEY$2, JSON.stringify(saved));
		else sessionStorage.removeItem(KEY$2);
	} catch {}
}
/** @internal Returns the last input if the client may be starting without its user, and otherwise undefined. */
function inheritedInput(seesAllInput, app) {
	const isPrerendering = globalThis.document?.prerendering;
	if (app && hidden(app) || isPrerendering || "ServiceWorkerGlobalScope" in globalThis) return {
		at: 0,
		away: true
	};
	try {
		const saved = JSON.parse(sessionStorage.getItem(KEY$2) ?? "");
		const [{ type }] = performance.getEntriesByType("navigation");
		const fromThisSite = type === "navigate" && (saved.navigates || document.referrer.startsWith(`${location.origin}/`));
		const continues = type === "reload" || seesAllInput && (fromThisSite || saved.page === performance.timeOrigin);
		const isRecent = Date.now() - saved.savedAt < HANDOVER_MS;
		return hidden() || continues && isRecent && !navigator.userActivation?.isActive ? saved : void 0;
	} catch {
		return;
	}
}
// src/replacing.ts
/** @internal Returns whether a command makes an earlier one with the same method unnecessary. */
const replaces = (method, later, earlier) => !!REPLACES[method]?.every((name) => later[name] === earlier[name]) && Object.keys(earlier).every((name) => name in later);
// src/room.ts
/** An entered room, with its occupants and, if it is persistent, its messages. See {@link Muster#enter}. */
var Room = class {
	/**
	* The occupants by user ID. In `merged` mode, the map fills automatically, one page at a time. In `counted` mode, it
	* is empty: use {@link Muster#window}.
	*/
	occupants = /* @__PURE__ */ new Map();
	count = 0;
	/** How the room reports its occupants, which depends on its size. A small ephemeral room has no mode. */
	mode = void 0;
	ver = void 0;
	/** The loaded log entries in order, followed by this user's unsent messages. Every change creates a new array. */
	messages = [];
	/** Whether older messages exist. Load them with {@link Muster#older}. */
	more = false;
	/** Whether `messages` ends before the latest entry. Load more with {@link Muster#newer}. */
	newer = false;
	/** The position of the last entry received. Pass it to {@link Muster#enter} as `after` to resume from there. */
	position = void 0;
	id;
	/** The parameters that the room was entered with. */
	params;
	constructor(id, params) {
		this.id = id;
		this.params = params;
	}
	/** Replaces the occupants with a full list and returns the difference. */
	reset(reply) {
		this.ver = reply.ver;
		this.mode = reply.mode;
		this.count = reply.count ?? reply.occupants?.length ?? 0;
		const before = this.occupants;
		const paged = this.mode === "merged" && !this.params.enter_only;
		this.unseen = paged ? new Set(before.keys()) : void 0;
		if (paged) return {
			enter: [],
			update: [],
			leave: []
		};
		this.occupants = new Map((reply.occupants ?? []).map((o) => [o.user, o]));
		const gone = [...before.keys()].filter((user) => !this.occupants.has(user));
		return difference(before, [...this.occupants.values()], gone);
	}
	/** Applies a pushed change and returns the difference, or undefined if the push is outdated. */
	apply(push) {
		if (push.ver && compare(push.ver, this.ver) <= 0) return void 0;
		if (push.all) return this.reset({
			...push,
			occupants: push.enter
		});
		this.ver = push.ver ?? this.ver;
		this.mode = push.mode;
		const change = this.merge({
			enter: push.enter ?? [],
			update: push.update ?? [],
			leave: push.leave ?? []
		});
		this.count = push.count ?? (this.mode ? 0 : this.occupants.size);
		return change;
	}
	/** @internal Applies a change to the occupants, and returns it. */
	merge(change) {
		for (const o of [...change.enter, ...change.update]) {
			this.occupants.set(o.user, o);
			this.unseen?.delete(o.user);
		}
		for (const o of change.leave) this.occupants.delete(o.user);
		return change;
	}
};
/** @internal Returns how a list of occupants differs from the known ones. */
function difference(before, now, gone) {
	return {
		enter: now.filter((o) => !before.has(o.user)),
		update: now.filter((o) => before.has(o.user) && JSON.stringify(o) !== JSON.stringify(before.get(o.user))),
		leave: gone.map((user) => ({ user }))
	};
}
// src/subscriptions.ts
const LIMIT_EXCEEDED = 106;
const BAD_REQUEST$1 = 107;
const EXPIRED = 110;
const TOO_LARGE = 125;
const IN_CONNECT = {
	ids: 50,
	bytes: 12288
};
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 1e4;
const BACKGROUND = { background: true };
/**
* @internal
* The users and rooms that the application wants. Each `connect` declares them, and whatever does not fit or changes
* later follows as commands. A room that the server refuses stays wanted, and the client keeps trying to enter it.
*/
var Subscriptions = class {
	#host;
	#rooms = /* @__PURE__ */ new Map();
	#holders = /* @__PURE__ */ new Map();
	#refused = /* @__PURE__ */ new Map();
	#left = /* @__PURE__ */ new Set();
	#syncing = false;
	#beyond;
	constructor(host) {
		this.#host = host;
	}
	watch(users) {
		for (const user of users) if (typeof user === "string") this.#host.view.add(user);
		else this.#host.error(invalid("watch", user, "the user ID must be a string"));
		this.sync();
	}
	enter(id, { after, at, signal, ...options }) {
		if (typeof id !== "string") {
			const error = invalid("enter", id, "the room ID must be a string");
			queueMicrotask(() => this.#host.roomChanged({
				room: id,
				error
			}));
			return new Room(id, { room: id });
		}
		if (this.#refused.has(id)) this.#remove(id);
		const params = JSON.stringify({
			room: id,
			...options
		});
		const room = this.#rooms.get(id) ?? new Room(id, JSON.parse(params));
		if (params !== JSON.stringify(room.params)) room.params = JSON.parse(params);
		this.#rooms.set(id, room);
		this.#left.delete(id);
		this.hold(id, signal);
		this.sync();
		return room;
	}
	/** Keeps an entered room at least until a signal aborts, or without one until {@link Subscriptions#leave}. */
	hold(id, signal) {
		const holders = this.#holders.get(id) ?? /* @__PURE__ */ new Set();
		if (holders.has(signal)) return;
		this.#holders.set(id, holders.add(signal));
		const release = () => {
			holders.delete(signal);
			if (!holders.size && this.#holders.get(id) === holders) this.leave(id);
		};
		if (signal?.aborted) queueMicrotask(release);
		else signal?.addEventListener("abort", release, { once: true });
	}
	leave(id) {
		this.#holders.delete(id);
		this.#remove(id);
	}
	#remove(id) {
		if (this.#rooms.delete(id) && !this.#refused.has(id)) this.#left.add(id);
		this.#forgetRefusal(id);
		this.#host.left?.(id);
		this.sync();
	}
	/** Returns a wanted room, unless the server refuses it. */
	room(id) {
		return this.#refused.has(id) ? void 0 : this.#rooms.get(id);
	}
	/** Returns the subscriptions for `connect`. With `plain` there are none, because one may have made it fail. */
	declare(conn, plain) {
		const first = this.#rooms.size > IN_CONNECT.ids && this.#host.recentRooms || [];
		const wanted = [.../* @__PURE__ */ new Set([...first, ...this.#rooms.keys()])].flatMap((id) => this.room(id)?.params ?? []);
		const [watch = []] = plain ? [] : portions(this.#host.view.named());
		const [rooms = []] = plain ? [] : portions(wanted, IN_CONNECT);
		conn.asked = new Set(watch);
		for (const id of this.#left) conn.entered.set(id, void 0);
		for (const params of rooms) conn.entered.set(params.room, params);
		return {
			watch,
			rooms
		};
	}
	/** Sends the differences between what the application wants and what the server was asked for, in a microtask. */
	sync() {
		if (this.#syncing) return;
		this.#syncing = true;
		queueMicrotask(() => {
			this.#syncing = false;
			const { conn } = this.#host.session;
			if (!conn) return;
			this.#syncUsers(conn);
			this.#syncRooms(conn);
		});
	}
	#syncUsers(conn) {
		const named = this.#host.view.named();
		const { watches } = conn.limits;
		const [beyond] = named.splice(watches);
		if (beyond && beyond !== this.#beyond) this.#host.error(fault("LIMIT_EXCEEDED", `cannot watch more than ${watches} users`, LIMIT_EXCEEDED));
		this.#beyond = beyond;
		const wanted = new Set(named);
		for (const user of [...conn.asked]) if (!wanted.has(user)) conn.forget(user);
		for (const remove of portions(conn.unasked)) this.requestWatch(conn, { remove }).catch((error) => this.#retry(conn, error, () => remove.forEach((user) => conn.asked.add(user))));
		conn.unasked.clear();
		for (const users of portions(named.filter((user) => !conn.asked.has(user)))) this.#addWatches(conn, users);
	}
	/** Sends a `watch` command and applies its reply. */
	requestWatch(conn, params) {
		const { view, session } = this.#host;
		const { mark } = view;
		const apply = (part) => conn === session.conn && view.snapshot(params.add ?? [], part, mark);
		return conn.call("watch", params, apply, BACKGROUND);
	}
	#addWatches(conn, add) {
		for (const user of add) conn.asked.add(user);
		const send = (profiles) => this.requestWatch(conn, {
			add: add.filter((user) => conn.asked.has(user)),
			profiles
		});
		(this.#host.sendWatch?.(send) ?? send()).catch((error) => {
			const [user = "", second] = add;
			if (![BAD_REQUEST$1, TOO_LARGE].includes(error.code) || conn !== this.#host.session.conn) this.#retry(conn, error, () => add.forEach((user) => conn.asked.delete(user)));
			else if (second === void 0) {
				conn.asked.delete(user);
				this.#host.view.remove(user);
				this.#host.error(invalid("watch", user, error.message));
			} else {
				this.#addWatches(conn, add.slice(0, add.length >> 1));
				this.#addWatches(conn, add.slice(add.length >> 1));
			}
		});
	}
	#syncRooms(conn) {
		const active = (id) => this.#rooms.has(id) && !this.#refused.get(id)?.paused;
		for (const id of [...conn.entered.keys()]) {
			if (active(id)) continue;
			conn.entered.delete(id);
			conn.call("room.leave", { room: id }, void 0, BACKGROUND).then(() => this.#left.delete(id), (error) => {
				if (!error.retryable) this.#left.delete(id);
				else this.#retry(conn, error, () => conn.entered.has(id) || conn.entered.set(id, void 0));
			});
		}
		for (const [id, { params, ver }] of this.#rooms) {
			const sent = conn.entered.get(id);
			if (!active(id) || sent === params) continue;
			const changesInfo = sent && replaces("room.enter", params, sent);
			if (changesInfo && conn.entering.has(id)) continue;
			conn.entered.set(id, params);
			const infoMs = changesInfo && ver && !params.subscribe_only && !params.enter_only && conn.limits.info_ms;
			const request = infoMs ? this.#sendInfo(conn, params, infoMs) : this.#sendEnter(conn, params);
			conn.entering.set(id, request);
			request.then(() => {
				if (conn.entering.get(id) === request) conn.entering.delete(id);
				this.sync();
			});
		}
	}
	#sendEnter(conn, params) {
		const { room } = params;
		const apply = (reply) => this.entered(conn, params, {
			...reply,
			room
		});
		const background = !this.#host.recentRooms?.includes(room);
		return conn.call("room.enter", params, apply, { background }).catch((error) => apply({ error }));
	}
	/** Resolves when the next info may follow. All rooms share the rate. After an error, a full enter tells why. */
	#sendInfo(conn, params, intervalMs) {
		const { room } = params;
		const enterAgain = () => conn.entered.get(room) === params && conn.entered.set(room, void 0);
		return Promise.all([conn.call("room.enter", {
			...params,
			info_only: true
		}, void 0, { unpaced: true }).catch(enterAgain), new Promise((resolve) => setTimeout(resolve, intervalMs * (conn.entering.size + 1)))]);
	}
	/** After a backoff, calls `forget` to undo the record of a failed request, so that it is sent again. */
	#retry(conn, error, forget) {
		this.#host.retry(conn, error, () => {
			forget();
			this.sync();
		});
	}
	/** Applies the reply to entering with `params`, unless the application has changed more than `info` since. */
	entered(conn, params, reply) {
		const id = reply.room;
		const room = this.#rooms.get(id);
		if (!room || !params || conn !== this.#host.session.conn) return;
		const onlyInfoIsNewer = conn.entered.get(id) === params && replaces("room.enter", room.params, params);
		const blamesInfo = [BAD_REQUEST$1, TOO_LARGE].includes(reply.error?.code ?? 0);
		if (room.params !== params && (!onlyInfoIsNewer || blamesInfo)) return;
		if (reply.error) {
			const error = reply.error instanceof MusterError ? reply.error : new MusterError(reply.error);
			return error.retryable ? this.#retry(conn, error, () => conn.entered.delete(id)) : this.refuse(id, error);
		}
		if (this.#refused.get(id)?.paused) return;
		const wasRefused = this.#forgetRefusal(id);
		this.#left.delete(id);
		const change = (reply.ver || wasRefused) && room.reset(reply);
		this.#host.admitted?.(room);
		if (change) this.report(room, change);
	}
	/** Emits a change of a room's occupants. */
	report(room, change) {
		this.#host.roomChanged({
			room: room.id,
			...change,
			count: room.count
		});
	}
	/** Reports that the user has no access to a room, and schedules the next attempt. */
	refuse(id, error) {
		const { code } = error;
		const before = this.#refused.get(id);
		this.#rooms.get(id)?.reset({});
		if ([
			BAD_REQUEST$1,
			TOO_LARGE,
			LIMIT_EXCEEDED
		].includes(code)) this.leave(id);
		else {
			if (before) this.#host.session.conn?.entered.delete(id);
			else this.#left.add(id);
			clearTimeout(before?.timer);
			const tries = (before?.tries ?? 0) + 1;
			const ms = Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 1.5 ** (tries - 1)) * Math.max(1, this.#refused.size / 10);
			const timer = code === EXPIRED ? void 0 : setTimeout(() => this.retryRefused(id), ms);
			this.#refused.set(id, {
				code,
				tries,
				paused: true,
				timer
			});
			for (const oldest of [...this.#refused.keys()].slice(0, -100)) this.leave(oldest);
			this.sync();
		}
		if (before?.code !== code) this.#host.roomChanged({
			room: id,
			error
		});
	}
	#forgetRefusal(id) {
		clearTimeout(this.#refused.get(id)?.timer);
		return this.#refused.delete(id);
	}
	/** Tries now to enter a refused room, or all of them. */
	retryRefused(only) {
		for (const [id, refusal] of this.#refused) {
			if (only !== void 0 && id !== only) continue;
			if (refusal.paused) this.reenter(id);
			refusal.paused = false;
		}
	}
	/** Enters a room again, because the session may no longer be in it. The reply tells why. */
	reenter(id) {
		if (this.#rooms.has(id)) this.#host.session.conn?.entered.delete(id);
		this.sync();
	}
	/** Stops the retry timers of a closed client. */
	stop() {
		for (const { timer } of this.#refused.values()) clearTimeout(timer);
	}
	/** Discards the previous user's occupants and refusals. The rooms stay wanted. */
	clear() {
		for (const room of [...this.#rooms.values()]) {
			const wasRefused = this.#forgetRefusal(room.id);
			if (room.ver || wasRefused) this.report(room, room.reset({}));
		}
	}
};
const invalid = (action, id, why) => fault("BAD_REQUEST", `cannot ${action} ${String(id)}: ${why}`, BAD_REQUEST$1);
// src/typing.ts
const SLACK_MS = 1e3;
const keyOf$1 = (user = "", room = "") => `${room}\n${user}`;
/** @internal Tracks other users' typing indicators, and throttles this user's own. */
var Typists = class {
	#others = /* @__PURE__ */ new Map();
	#own = /* @__PURE__ */ new Map();
	#emit;
	constructor(emit) {
		this.#emit = emit;
	}
	has(user, room) {
		return this.#others.has(keyOf$1(user, room));
	}
	/** Records that this user is typing or has stopped, and returns whether to send that to the server. */
	shouldSend({ user, room, stop }, intervalMs = 3e3) {
		const key = keyOf$1(user, room);
		if (stop) return this.#own.delete(key);
		const now = Date.now();
		if (Math.abs(now - (this.#own.get(key) ?? 0)) < intervalMs + SLACK_MS) return false;
		this.#own.set(key, now);
		return true;
	}
	push({ user, room = "", kind = "text", stop, ttl_ms = 6e3 }) {
		if (stop) return this.end(user, room);
		const key = keyOf$1(user, room);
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
		const key = keyOf$1(user, room);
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
/** The presence of the watched users, with one frozen Presence per user. */
var View = class {
	#users = /* @__PURE__ */ new Map();
	#emit;
	#tick = 0;
	/** Whether the server adds and removes the user's contacts automatically. */
	follows = false;
	constructor(emit) {
		this.#emit = emit;
	}
	/** A counter to pass to {@link View#snapshot}, which treats later changes as newer than its reply. */
	get mark() {
		return this.#tick;
	}
	ids() {
		return [...this.#users.keys()];
	}
	has(user) {
		return this.#users.has(user);
	}
	/** Returns the users who are watched explicitly rather than as contacts. */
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
	/** Removes a user whom the server no longer watches, unless the application watches them by ID. */
	#removeContact(user) {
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
	/** Returns a watched user's presence, or undefined if the user is not watched. */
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
	/** Stops watching a user. A possible contact stays until the server confirms the removal. */
	remove(user) {
		const row = this.#users.get(user);
		if (row && this.follows && row.presence.state !== "unknown") row.contact = true;
		else this.#users.delete(user);
	}
	/** Applies pushed presence, and drops outdated versions. */
	push(presences) {
		for (const p of presences) {
			if (this.follows && p.state === "unknown" && !p.stale) {
				this.#removeContact(p.user);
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
	/**
	* Applies one part of the reply to a query for `asked`, which was sent at `mark`. After the last part (`done`), users
	* that no part mentioned are offline. With `whole`, unmentioned contacts are removed.
	*/
	snapshot(asked, part, mark, whole = false) {
		for (const p of part.presences ?? []) {
			if (this.follows && p.state === "unknown") {
				this.#removeContact(p.user);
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
			for (const [user, row] of [...this.#users]) if (row.seen <= mark) this.#removeContact(user);
		}
	}
	/** Marks all known presence as stale after the connection is lost. */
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
	/** @internal Forgets all presence, because it was another user's view. Users who are watched by ID stay watched. */
	clear() {
		for (const [user, row] of [...this.#users]) {
			row.ver = void 0;
			if (row.contact) this.#removeContact(user);
			else this.#put(row, unknown(user));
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
// src/writes.ts
const UNKNOWN_TARGET$2 = 102;
const OUTBOX_FULL = 127;
const MIN_AGE_MS = 1e3;
/** @internal */
const isSignOut = (why) => why !== "otherUser" && why !== "otherApp";
/** Returns the error for a write that ends without a result from the server. */
function abandoned({ tried, method }, { code, name, message }) {
	return fault(name, message + (tried ? `, and the request may have been ${method === "send" ? "posted" : "applied"}` : ""), code);
}
/**
* @internal The queue of all commands that change something. It sends a write only after the earlier ones have a final
* result, and retries it with the same ID until it has one too. `DurableQueue` extends it. See
* docs/internals/writing-an-sdk.md.
*/
var WriteQueue = class {
	#host;
	#flushing = [];
	/** The writes without a final result, oldest first. */
	list = [];
	/** Whose writes these are. It is nobody before the first connection and after `bye`. */
	identity = NOBODY;
	constructor(host) {
		this.#host = host;
	}
	get user() {
		return this.identity.user;
	}
	/** The identity, or before the first connection the best guess. */
	get owner() {
		return this.identity;
	}
	/** Enqueues a command, and resolves to its reply. */
	add(method, params) {
		return new Promise((resolve, reject) => {
			this.#host.session.assertStarted();
			const copy = JSON.parse(JSON.stringify(params));
			const data = {
				method,
				params: copy,
				at: Date.now(),
				named: !!copy.client_id
			};
			this.list.push({
				data,
				callers: [{
					resolve,
					reject
				}],
				failures: 0,
				unreadable: 0
			});
			this.pump();
		});
	}
	/** Sends every write that waits for nothing else. */
	pump() {
		const replaced = this.findReplaced();
		const next = this.list.find((write) => !replaced.has(write));
		if (next && !next.current) this.send(next);
	}
	/**
	* Maps each unsent write that a later one replaces to that write. It succeeds with it, and is sent only if that
	* fails. A write of another method between the two keeps them apart, because it may depend on the first.
	*/
	findReplaced() {
		const replaced = /* @__PURE__ */ new Map();
		const newest = /* @__PURE__ */ new Map();
		let following;
		for (const write of [...this.list].reverse()) {
			const { method, params, tried, named } = write.data;
			if (method !== following) newest.clear();
			following = method;
			const later = newest.get(params.id);
			if (later && !later.data.cancelled && replaces(method, later.data.params, params) && !tried && !named && this.maySkip(write, later)) replaced.set(write, later);
			else newest.set(params.id, write);
		}
		return replaced;
	}
	maySkip(_write, _later) {
		return true;
	}
	/** Sends the writes that would be lost with a closing socket, without waiting for earlier results. */
	flush(writes = this.list) {
		const { conn } = this.#host.session;
		this.#flushing = writes;
		const replaced = this.findReplaced();
		for (const write of writes) if (write.current !== conn && !replaced.has(write)) this.send(write);
		this.#host.session.pace.go();
		this.#flushing = [];
	}
	/** Returns the milliseconds since the user made a write. */
	ageOf({ at }) {
		return Date.now() - at;
	}
	/** Assigns the ID of a write before its first attempt. */
	prepare({ data }) {
		data.params.client_id ||= messageId(this.#host.session.serverTime());
		data.tried = true;
	}
	send(write) {
		const { conn } = this.#host.session;
		if (!conn || this.#host.followSignOut()) return;
		if (!write.data.tried) this.prepare(write);
		const { method, params, epoch, cancelled } = write.data;
		const current = () => write.current === conn && write.data.cancelled === cancelled && this.list.includes(write);
		const urgent = () => this.#flushing.includes(write);
		write.current = conn;
		const age = this.ageOf(write.data);
		const envelope = {
			epoch,
			cancel: cancelled,
			age_ms: age >= MIN_AGE_MS ? age : void 0
		};
		const options = {
			wanted: current,
			urgent,
			background: write.background,
			envelope
		};
		conn.call(method, params, void 0, options).then((reply) => current() && this.#succeed(write, reply), (error) => current() && this.#fail(write, conn, error));
	}
	#succeed(write, reply) {
		for (const [earlier, later] of [...this.findReplaced()].reverse()) if (later === write) this.finish(earlier, reply);
		this.finish(write, reply);
	}
	#fail(write, conn, error) {
		const { method, params } = write.data;
		const removes = params[REMOVES_IF[method]];
		if (error.code === UNKNOWN_TARGET$2 && write.failures && removes) return this.finish(write, {});
		if (error.name === "UNREADABLE") write.unreadable++;
		if (!error.retryable || error.code === OUTBOX_FULL || write.unreadable > 2) return this.finish(write, void 0, error);
		const ms = backoff(write.failures++, error.retryAfterMs);
		this.delay(write, conn === this.#host.session.conn ? ms : 0);
	}
	/** Makes a write wait before its next attempt. */
	delay(write, ms) {
		const timer = ms && setTimeout(() => write.current === timer && this.delay(write, 0), ms);
		write.current = timer;
		if (!ms) this.pump();
	}
	finish(write, reply, error) {
		this.remove(write);
		this.#host.settled(write, reply, error);
		if (error) this.reject(write, error);
		for (const { resolve } of write.callers) resolve(reply);
		this.pump();
	}
	remove(write) {
		this.list = this.list.filter((other) => other !== write);
	}
	/** Fails the callers of a write, and adds the write's ID to the error. */
	reject({ data, callers }, error) {
		if (error instanceof Error) error.clientId = data.params.client_id;
		for (const { reject } of callers.splice(0)) reject(error);
	}
	/** A user has connected. The caller has already removed the writes of any other identity. */
	start(identity) {
		this.identity = identity;
		this.pump();
	}
	/**
	* Fails all callers because the session has ended. After `close`, their writes wait for the next connection.
	* Otherwise they have failed, so they must never be sent.
	*/
	stop(cause) {
		for (const write of [...this.list]) {
			write.current = void 0;
			if (cause.name === "CLOSED") {
				const error = fault("CLOSED", "the client was closed, but the change stays queued");
				error.kept = true;
				this.reject(write, error);
			} else if (write.callers.length) this.finish(write, void 0, abandoned(write.data, cause));
		}
	}
	/** Forgets the writes of a user who has gone. Their callers fail with `cause`, if it is set. */
	clear(why, cause) {
		const reason = why === "otherApp" ? "the app has changed" : "the user has signed out";
		for (const write of this.list.splice(0)) {
			const name = isSignOut(why) && (!write.data.tried || write.data.method === "send") ? "CANCELLED" : "CLOSED";
			this.reject(write, abandoned(write.data, cause ?? fault(name, reason)));
		}
		this.identity = NOBODY;
	}
};
// src/client.ts
const PERMISSION_DENIED$1 = 103;
const SIGN_OUT_POLL_MS = 1e3;
/**
* @internal
* Joins the parts that presence needs, and passes the connection's events to them. `FullClient` adds the other
* features. This file must not import those, because the presence entry point has a size limit.
*/
var Client = class {
	#facade;
	#options;
	#unlisten = new AbortController();
	/** The application has called `connect` since the user was last known, so it expects any user. */
	expectsAnyUser = false;
	/** Set if other clients may share the storage. */
	signOuts;
	appState;
	awayWhenHidden;
	/** The whole storage. What belongs to an identity goes through an `IdentityStore`. */
	store;
	device;
	session;
	writes = new WriteQueue(this);
	claims = new Claims();
	subscriptions = new Subscriptions(this);
	input = new Input(() => this.session.conn, () => this.hidden);
	typists = new Typists((event) => this.emit("typing", event));
	view = new View((event, detail) => {
		if (event === "leave") this.typists.end(detail.user);
		this.emit(event, detail);
	});
	constructor(facade, options, transports) {
		this.#facade = facade;
		this.#options = options;
		this.appState = options.appState;
		this.awayWhenHidden = !!options.awayWhenHidden;
		this.view.follows = !!options.contacts;
		this.store = this.openStore(() => options.storage ?? globalThis.sessionStorage);
		this.signOuts = options.storage && new SignOuts(this.store);
		this.device = new Device(this.store, options.deviceId, facade, (named) => this.deviceChanged(named));
		this.session = new Session(this, options.token, options.WebSocket ?? globalThis.WebSocket, options.url, transports);
	}
	openStore(store, Class = SafeStore) {
		return new Class(store, this.#options.storagePrefix ?? "muster.", (error) => this.error(error));
	}
	deviceChanged(named) {
		if (!named) this.claims.clear();
	}
	get hidden() {
		return hidden(this.appState);
	}
	async connect() {
		if (this.session.begun) return this.session.up(false);
		if (this.writes.owner.user) this.followSignOut();
		this.signOuts?.skip();
		this.expectsAnyUser = true;
		const { deviceClass, trackActivity } = this.#options;
		if (deviceClass !== "bot") this.input.inherit(inheritedInput(trackActivity !== false, this.appState));
		this.session.begin();
		const up = this.session.up(false);
		up.catch(() => {});
		this.listenAgain();
		const asking = this.device.claim();
		if (asking !== void 0) await asking;
		this.device.recall();
		this.dial();
		return up;
	}
	dial() {
		return this.session.dial();
	}
	bye(forget) {
		if (this.writes.owner.user || this.session.begun) this.signOuts?.add(this.writes.owner, false);
		this.writes.flush();
		if (forget) this.session.conn?.send({ device: { forget: true } });
		this.signOut("bye");
	}
	followSignOut(identity = this.writes.owner) {
		const found = !!this.signOuts?.take(identity, !!this.session.conn);
		if (found) this.signOut("otherTab", "signed out in another tab");
		return found;
	}
	signOut(why, reason) {
		this.session.conn?.send({ bye: {} });
		this.device.keep("");
		this.forgetUser(why);
		this.close(1e3, reason);
		saveInput();
	}
	close(code, reason) {
		this.writes.flush();
		const error = fault("CLOSED", reason ?? "the client was closed");
		this.session.end(error, {
			state: "closed",
			...reason && { reason }
		}, code);
	}
	/** Discards the current user's writes and all data received for them. The application's watches and rooms stay. */
	forgetUser(why, cause) {
		this.writes.clear(why, cause);
		this.#facade.me = null;
		this.claims.clear();
		this.view.clear();
		this.subscriptions.clear();
	}
	/** Forgets an identity if another takes its place, and returns whether it did. An unexpected change is an error. */
	leaveIdentity(previous, next, isExpected = this.expectsAnyUser) {
		const why = changeBetween(previous, next);
		if (!why) return false;
		const nameOf = ({ app, user }) => why === "otherApp" ? `the app ${app}` : user;
		const message = `the token is for ${nameOf(next)}, not for ${nameOf(previous)}`;
		const error = isExpected ? void 0 : fault("WRONG_USER", message);
		this.forgetUser(why, error);
		if (error) this.error(error);
		return true;
	}
	/** Shows the application whom the client acts for. */
	showIdentity(identity) {
		if (!isSameIdentity(this.#facade.identity, identity)) this.#facade.identity = identity;
		this.#facade.user = identity.user;
	}
	typing({ stop, ...target }) {
		if (!stop) this.input.note();
		const typing = {
			...target,
			stop: stop || void 0
		};
		const { conn } = this.session;
		if (this.typists.shouldSend(typing, conn?.limits.typing_ms)) conn?.offer({ typing });
	}
	listenAgain() {
		this.#unlisten.abort();
		this.#unlisten = new AbortController();
		this.listen(this.#unlisten.signal);
	}
	listen(signal) {
		const reader = {
			input: this.#options.trackActivity === false ? void 0 : () => this.#facade.activity(),
			visibility: () => this.visibilityChanged(),
			change: () => this.session.check(),
			hide: (kept) => {
				this.device.release();
				this.writes.flush();
				this.session.drop(kept ? void 0 : 1001);
				this.session.setConnection({ state: "idle" });
			},
			back: () => {
				if (this.followSignOut()) return;
				this.#facade.connect().catch(() => {});
				this.expectsAnyUser = false;
			},
			storage: () => {
				this.followSignOut();
				this.#facade.dispatchEvent(new CustomEvent("storage"));
			}
		};
		const { intervals } = this.session;
		if (this.signOuts) signal.addEventListener("abort", intervals.add(reader.storage, SIGN_OUT_POLL_MS));
		watchNavigation(signal);
		listen(reader, signal, intervals, this.appState);
	}
	visibilityChanged() {
		this.input.visibility();
		if (this.awayWhenHidden && this.hidden) this.input.reportAway();
		saveInput(this.input.last);
	}
	emit(type, detail) {
		this.#facade.dispatchEvent(new CustomEvent(type, { detail }));
	}
	error(error) {
		this.emit("error", asError(error));
	}
	roomChanged(event) {
		this.emit("room", event);
	}
	/** Handles a failed request for a subscription: calls `again` after a backoff, or reports a final error. */
	retry(conn, error, again) {
		if (conn !== this.session.conn) return;
		if (error.code === PERMISSION_DENIED$1) conn.restricted = true;
		if (error.retryable) setTimeout(() => conn === this.session.conn && again(), backoff(3, error.retryAfterMs));
		else this.error(error);
	}
	settled({ data, callers }, _reply, error) {
		this.claims.track(data, !error);
		if (error && !callers.length) this.error(Object.assign(error, { clientId: data.params.client_id }));
	}
	declare(conn, plain) {
		const { watch, rooms } = this.subscriptions.declare(conn, plain);
		const { deviceClass = "web", client = "muster.js", graceMs, contacts, strict } = this.#options;
		if (this.awayWhenHidden && this.hidden) this.input.away();
		const fields = {
			...this.device.declare(),
			...this.input.declare(conn),
			class: deviceClass,
			watch,
			contacts: contacts || void 0,
			rooms,
			grace_ms: graceMs,
			client,
			resends: false,
			revision: 5,
			strict
		};
		let mark;
		const apply = (part) => {
			mark ??= this.view.mark;
			this.view.snapshot(watch, part, mark, true);
		};
		return [fields, apply];
	}
	welcome(conn, reply, identity) {
		const { node = "", resumed = false, session_id, self, rooms = [] } = reply;
		const { app, user } = this.writes.owner;
		if (this.followSignOut({
			app: app || identity.app,
			user: user || identity.user
		})) return;
		this.leaveIdentity(this.previousIdentity(identity), identity);
		if (conn !== this.session.conn) return;
		this.expectsAnyUser = false;
		if (!resumed) this.claims.lose();
		this.showIdentity(identity);
		Object.assign(this.#facade, {
			node,
			resumed
		});
		this.device.keep(session_id);
		this.input.declared(conn);
		this.writes.start(identity);
		this.session.setConnection({ state: "connected" });
		this.#applySelf(self);
		for (const room of rooms) this.subscriptions.entered(conn, conn.entered.get(room.room), room);
		this.claims.restore(this.writes, (error) => this.error(error));
		if (this.awayWhenHidden && this.hidden) this.input.reportAway();
		this.input.catchUp(conn);
		this.subscriptions.retryRefused();
		this.subscriptions.sync();
	}
	/** Returns whom the client has acted for until the server confirmed an identity. */
	previousIdentity(_confirmed) {
		return this.writes.identity;
	}
	refreshed(conn, denied) {
		const { restricted } = conn;
		conn.restricted = denied.length > 0;
		this.subscriptions.retryRefused();
		if (denied.includes("watch")) this.view.clear();
		else if (restricted) {
			conn.asked.clear();
			this.subscriptions.sync();
			if (this.view.follows) this.#watchContacts(conn);
		}
	}
	#watchContacts(conn) {
		this.subscriptions.requestWatch(conn, { contacts: true }).catch((error) => this.retry(conn, error, () => this.#watchContacts(conn)));
	}
	push(_conn, push) {
		if (push.presence) this.view.push(push.presence);
		this.#applySelf(push.self);
		for (const typing of push.typing ?? []) this.typists.push(typing);
		const room = push.room && this.subscriptions.room(push.room.room);
		const change = push.room && room?.apply(push.room);
		if (room && change) this.subscriptions.report(room, change);
		for (const id of push.expelled ?? []) this.subscriptions.reenter(id);
	}
	#applySelf(self) {
		if (!self) return;
		const ver = this.#facade.me?.presence?.ver;
		this.claims.compare(self.claims);
		if (ver && self.presence?.ver && compare(self.presence.ver, ver) < 0) return;
		this.#facade.me = self;
		this.emit("self", self);
	}
	pong(_conn) {
		return {};
	}
	lost() {
		this.input.cancelReport();
		saveInput(this.input.last);
		this.typists.endAll();
		this.view.lose(Date.now());
	}
	connectFailed() {
		this.claims.lose();
	}
	replaced() {
		return this.device.replaced();
	}
	ended(error) {
		this.#unlisten.abort();
		if (error.name === "REFUSED") this.#facade.sessionId = "";
		if (error.code === 4505) {
			this.signOuts?.add(this.writes.owner, true);
			this.forgetUser("revoked", error);
		}
		this.writes.stop(error);
		this.subscriptions.stop();
		this.device.release();
	}
	setConnection(connection) {
		this.emit("state", connection);
	}
};
// src/defaultstores.ts
/** @internal Returns the storage that outlasts a browser's tab, unless there is none or the browser forbids it. */
function lastingStorage() {
	try {
		return globalThis.document && globalThis.localStorage || void 0;
	} catch {
		return;
	}
}
/** @internal Returns where to keep the files of unsent messages. By default, they last as long as the queue. */
function fileStoreOf({ fileStore, cache, storage }) {
	const lasting = lastingStorage();
	const queueLasts = lasting && (storage ?? lasting) === lasting;
	return fileStore ?? cache?.store.blobs ?? (queueLasts && globalThis.indexedDB ? indexedDbStore().blobs : void 0);
}
// src/draftstorage.ts
/** @internal Keeps the drafts of one identity's composers, as JSON, and their files. */
var DraftStorage = class {
	owner;
	#host;
	#store;
	#name;
	constructor(host, owner, store) {
		this.owner = owner;
		this.#host = host;
		this.#store = store;
		this.#name = `drafts.${owner.user}`;
	}
	read() {
		return this.#store.getItem(this.#name) ?? this.#host.drafts;
	}
	write(text) {
		this.#store.setItem(this.#name, text);
		this.#host.drafts = text;
	}
	forget() {
		this.#store.forget(this.#name);
	}
	/** Moves the drafts here that release 0.6 has kept for this tab. */
	adoptFrom(tabStore) {
		const text = tabStore.getItem(this.#name);
		const merged = text && JSON.stringify({
			...parseDrafts(this.read()),
			...parseDrafts(text)
		});
		if (merged && this.#store.keep(this.#name, merged)) tabStore.forget(this.#name);
	}
	get keepsFiles() {
		return this.#host.savedFiles.exists;
	}
	saveFile(id, data) {
		this.#host.savedFiles.save(id, this.owner, data);
	}
	loadFile(id) {
		return this.#host.savedFiles.load(id, this.owner);
	}
	removeFile(id) {
		this.#host.savedFiles.remove(id);
	}
};
/** @internal Returns stored drafts by composer. Damaged text has none. */
function parseDrafts(text) {
	try {
		return Object(JSON.parse(text || "{}"));
	} catch {
		return {};
	}
}
// src/identitystore.ts
const ownKey$1 = (app, name) => `app:${app}:${name}`;
const ownerKey = (name) => `owner:${name}`;
const partKey = (key, number) => `part${number}:${key}`;
const countKey = (key) => `parts:${key}`;
const MAX_PARTS = 1e5;
/** @internal */
const slotKey = (key, number) => `slot${number}:${key}`;
/** @internal */
const slotCountKey = (key) => `slots:${key}`;
/** @internal Returns the name of a write queue. */
const queueName = ({ user }) => `writes.${user}`;
function mayClaim({ app }, { own, plain, owner }, isWrite) {
	if (!app || own || owner) return false;
	return !!plain || isWrite && app === "default";
}
/** Returns the key of an identity's item, or undefined if it can have none until its app is known. */
function keyOf({ app, usesUnowned }, name, owner) {
	if (app) return owner === app ? name : ownKey$1(app, name);
	return usesUnowned && !owner ? name : void 0;
}
/** @internal The part of a synchronous storage that belongs to the current identity. */
var IdentityStore = class {
	#store;
	#identity;
	#opened = /* @__PURE__ */ new Set();
	constructor(store, identity) {
		this.#store = store;
		this.#identity = identity;
	}
	getItem(name) {
		const key = this.locate(name, false);
		return key ? this.#store.getItem(key) : null;
	}
	setItem(name, value) {
		const key = this.locate(name, true);
		if (key) this.#store.setItem(key, value);
	}
	/** See {@link SafeStore#keep}. */
	keep(name, value) {
		const key = this.locate(name, true);
		return !!key && this.#store.keep(key, value);
	}
	/** Removes a value but not its owner, because another tab may be writing the next value. */
	removeItem(name) {
		const key = this.locate(name, false);
		if (key) this.#store.removeItem(key);
	}
	/** Removes a value and its owner. */
	forget(name) {
		const key = this.locate(name, false);
		if (key) this.#store.removeItem(key);
		if (key === name) this.#store.removeItem(ownerKey(name));
	}
	/** Returns no key if a read fails, because a guess could take or overwrite another app's value. */
	locate(name, isWrite) {
		const identity = this.#identity();
		const own = ownKey$1(identity.app, name);
		const read = (key) => this.#store.getItem(key);
		const { failures } = this.#store;
		if (identity.app === "default" || !this.#opened.has(own)) {
			const find = (key) => read(key) ?? read(slotCountKey(key));
			const item = {
				own: find(own),
				plain: find(name),
				owner: read(ownerKey(name))
			};
			if (this.#store.failures > failures) return void 0;
			if (mayClaim(identity, item, isWrite)) this.#store.keep(ownerKey(name), identity.app);
		}
		this.#opened.add(own);
		const before = this.#store.failures;
		const owner = read(ownerKey(name));
		return this.#store.failures > before ? void 0 : keyOf(identity, name, owner);
	}
};
/** @internal Divides the asynchronous store of the `cache` option among identities, and lists each user's apps. */
var IdentityCacheStore = class {
	#store;
	#prefix;
	#queues;
	/** @param queues The storage of the write queues. An item without an owner goes to the app that has the queue. */
	constructor(store, prefix, queues) {
		this.#store = store;
		this.#prefix = prefix;
		this.#queues = queues;
	}
	/** Finds an identity's item once, so that a change needs no read. A page that is unloading has no time for one. */
	async open(identity, name) {
		const key = await this.#locate(identity, name);
		return {
			load: () => key && this.#read(key),
			loadCount: async () => key ? this.#countParts(key) : 0,
			loadPart: (number) => key && this.#read(partKey(key, number)),
			writable: !!key && !!identity.app,
			claim: () => key === name && this.#write(ownerKey(name), identity.app),
			save: (value) => key && this.#write(key, value),
			saveCount: (count) => key && this.#write(countKey(key), String(count)),
			savePart: (number, value) => key && this.#write(partKey(key, number), value)
		};
	}
	async #countParts(key) {
		const count = Number(await this.#read(countKey(key)));
		return Number.isInteger(count) && count > 0 ? Math.min(count, MAX_PARTS) : 0;
	}
	/** Removes the value under the plain key without a read, whichever app owns it. */
	removePlain(name) {
		return this.#write(name, "");
	}
	/** Removes a value, its parts and its owner. */
	async forget(identity, name) {
		const key = await this.#locate(identity, name);
		if (!key) return;
		await this.#write(key, "");
		const length = await this.#countParts(key);
		await Promise.all(Array.from({ length }, (_, number) => this.#write(partKey(key, number), "")));
		await this.#write(countKey(key), "");
		if (key === name) await this.#write(ownerKey(name), "");
	}
	/** Returns the apps in which a user is signed in on this device. */
	async appsOf(user) {
		return (await this.#read(`apps:${user}`))?.split(" ") ?? [];
	}
	/** Adds an app to its user's list, or removes it, and returns the new list. */
	async setSignedIn({ app, user }, isSignedIn) {
		const before = await this.appsOf(user);
		if (!app || before.includes(app) === isSignedIn) return before;
		const after = isSignedIn ? [...before, app] : before.filter((other) => other !== app);
		await this.#write(`apps:${user}`, after.join(" "));
		return after;
	}
	async #locate(identity, name) {
		const item = {
			own: await this.#read(ownKey$1(identity.app, name)),
			plain: await this.#read(name),
			owner: await this.#read(ownerKey(name))
		};
		if (!mayClaim(identity, item, true)) return keyOf(identity, name, item.owner);
		if (!item.plain) return name;
		const heir = this.#queues.getItem(ownerKey(queueName(identity))) ?? identity.app;
		const claim = async () => await this.#read(ownerKey(name)) || this.#write(ownerKey(name), heir);
		await (globalThis.navigator?.locks?.request(this.#prefix + ownerKey(name), claim) ?? claim());
		return keyOf(identity, name, await this.#read(ownerKey(name)));
	}
	#read(key) {
		return this.#store.getItem(this.#prefix + key);
	}
	/** Sets a value, or removes an empty one. */
	#write(key, value) {
		return value ? this.#store.setItem(this.#prefix + key, value) : this.#store.removeItem(this.#prefix + key);
	}
};
/**
* @internal Returns the key of a saved file. Its ID is random, so only the queue that names it can read it. The owner,
* as far as it is known when the file is saved, decides whose sign-out removes it. Release 0.6 saved no user.
*/
const fileKey = (id, { app, user }) => `file.${id} ${app} ${user}`.trim();
/** @internal The reverse of {@link fileKey}. The ID is empty for any other key. */
function parseFileKey(key) {
	const [, id = "", app = "", user = ""] = /^file\.([^ ]+)(?: ([^ ]*)(?: (.+))?)?$/.exec(key) ?? [];
	return {
		id,
		app,
		user
	};
}
// src/outbox.ts
const ACK = {
	ms: 1e3,
	entries: 64
};
const WINDOW = 512;
/**
* Returns a {@link PositionStore} backed by a Storage. A crash between `handle` and `save` delivers the entry again.
* For exactly-once processing, save the position with your results inside `handle`, and make `save` do nothing.
*/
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
/**
* Reads the user's outbox on this device. The server delivers at least once, and this class drops duplicates by offset.
* An entry counts as processed when the handler's promise resolves. If it rejects, the handler receives the same entry
* again after a backoff.
*/
var Outbox = class {
	#handle;
	#store;
	#on;
	#queue = [];
	#queued = {
		epoch: "",
		offset: 0
	};
	#anyOffset = true;
	#newDevice = false;
	#era = 0;
	#done = 0;
	#acked = 0;
	#unacked = 0;
	#declared = 0;
	#conn;
	#received = 0;
	#timer;
	#retryTimer;
	#tries = 0;
	#running = false;
	#saved = true;
	#stopped = true;
	/** @param on `ack` is called when it is time to send {@link Outbox#owed}. */
	constructor(handle, store, on) {
		this.#handle = handle;
		this.#store = store;
		this.#on = on;
	}
	/** Loads the position on the first call, then starts or resumes calling the handler. */
	async start() {
		if (this.#era === 0 && !this.#queued.epoch) this.seek(await this.#load());
		this.#stopped = false;
		this.#run();
	}
	/** @internal Continues after a saved position, or without one at the oldest retained entry. */
	seek(position) {
		const { epoch = "", offset = 0 } = position ?? {};
		this.#queued = {
			epoch,
			offset
		};
		this.#anyOffset = this.#newDevice || !offset;
		this.#done = this.#acked = offset;
	}
	/**
	* Loads the position. Blocked storage counts as empty. Other errors are thrown, because ignoring a saved position
	* would deliver entries twice.
	*/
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
		this.#unacked = 0;
		clearTimeout(this.#timer);
		clearTimeout(this.#retryTimer);
	}
	/** @internal Drops the deliveries that the handler has not processed, because their user has gone. */
	discard() {
		this.#queue = [];
		this.#queued.offset = this.#done;
		this.#anyOffset = true;
		this.#era++;
	}
	/** @internal Discards an invalid saved position, and restarts at the oldest retained entry. */
	forget() {
		this.seek(null);
		this.#save({ ...this.#queued });
	}
	/** Keeps the current position, but treats the next connection as a new device. */
	move() {
		this.#newDevice = this.#anyOffset = true;
	}
	/** Returns the position to send in `connect`, which also acknowledges it. */
	declare() {
		this.#unacked = 0;
		this.#declared = this.#newDevice ? 0 : this.#done;
		if (this.#newDevice) return {};
		return this.#done ? {
			epoch: this.#queued.epoch,
			offset: this.#done
		} : this.#queued.epoch ? { epoch: this.#queued.epoch } : {};
	}
	/** Returns whether the server has sent any outbox data on a connection. */
	hears(conn) {
		return conn === this.#conn;
	}
	/** Returns the acknowledgment that the caller should send now, or undefined if none is due. */
	owed() {
		clearTimeout(this.#timer);
		this.#unacked = 0;
		const outbox = Math.min(this.#done, this.#received);
		if (outbox <= this.#acked) return void 0;
		this.#acked = outbox;
		return {
			outbox,
			epoch: this.#queued.epoch
		};
	}
	/** Queues the new items of an outbox push. */
	take({ epoch = "", reset, gap, entries = [] }, conn) {
		this.#newDevice = false;
		if (conn !== this.#conn) {
			this.#conn = conn;
			this.#received = this.#acked = this.#declared;
		}
		if (reset || this.#queued.epoch && epoch !== this.#queued.epoch) {
			this.#queued = {
				epoch,
				offset: 0
			};
			this.#done = this.#acked = this.#received = this.#unacked = 0;
			this.#era++;
			this.#anyOffset = true;
			this.#add({ reset: true });
		} else this.#queued.epoch ||= epoch;
		this.#received = Math.max(this.#received, gap?.to ?? 0, entries.at(-1)?.offset ?? 0);
		const first = entries[0]?.offset;
		if (first !== void 0 && first <= this.#done) {
			this.#acked = Math.min(this.#acked, first - 1);
			this.#scheduleAck();
		}
		if (gap && !this.#skipGap(gap)) return;
		for (const entry of entries) {
			const { offset } = entry;
			if (!(offset > this.#queued.offset)) continue;
			if (!this.#anyOffset && offset !== this.#queued.offset + 1) return;
			if (this.#queue.length >= WINDOW) return;
			this.#queued.offset = offset;
			this.#anyOffset = false;
			this.#add({ entry });
		}
		this.#run();
	}
	#skipGap({ from, to, reason }) {
		const next = this.#queued.offset + 1;
		if (!(to >= next)) return true;
		if (from > next && !this.#anyOffset) return false;
		const before = next === 1 && reason === "acked";
		this.#queued.offset = to;
		this.#anyOffset = false;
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
				position: { ...this.#queued },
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
				if (next !== this.#queue[0]) continue;
				this.#queue.shift();
				this.#tries = 0;
				await this.#save(delivery.position);
				if (era === this.#era) this.#finished(delivery.position.offset);
			}
		} catch (error) {
			clearTimeout(this.#retryTimer);
			if (!this.#stopped) this.#retryTimer = setTimeout(() => this.#run(), backoff(this.#tries++));
			this.#on.error(error);
		} finally {
			this.#running = false;
		}
	}
	/**
	* Saves the position. A failure does not redeliver the entry: the position stays in memory, and the next save may
	* succeed.
	*/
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
		this.#scheduleAck();
		if (this.#unacked >= ACK.entries) this.#on.ack();
	}
	/** Schedules an ack, unless one is scheduled already. */
	#scheduleAck() {
		if (++this.#unacked > 1) return;
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#on.ack(), ACK.ms);
	}
};
// src/retryingstore.ts
/** @internal Repeats a task on a failing storage with backoff. Its timer does not keep a process alive. */
var StorageRetry = class {
	#task;
	#doublings;
	#tries = 0;
	#timer;
	/**
	* @param task It must call {@link StorageRetry#update} when it has run.
	* @param doublings How often the delay grows. By default, it stays at about 2 seconds.
	*/
	constructor(task, doublings = 3) {
		this.#doublings = doublings;
		this.#task = task;
	}
	update(isNeeded) {
		if (!isNeeded) {
			clearTimeout(this.#timer);
			this.#timer = void 0;
			this.#tries = 0;
		} else if (!this.#timer) {
			const run = () => {
				this.#timer = void 0;
				this.#task();
			};
			this.#timer = unref(setTimeout(run, backoff(Math.min(this.#tries++, this.#doublings), 500)));
		}
	}
};
/** @internal A store whose deletions always seem to succeed, because it repeats them until they do. */
var RetryingStore = class extends SafeStore {
	/** By key, the value to delete: null if it has been emptied instead, and undefined if it is unreadable. */
	#owed = /* @__PURE__ */ new Map();
	#retry = new StorageRetry(() => this.retryDeletions());
	getItem(key) {
		const { failures } = this;
		const value = super.getItem(key);
		if (!this.#owed.has(key) || this.failures > failures) return value;
		const owed = this.#owed.get(key);
		if (owed === void 0 || owed === value || !value) return null;
		this.#owed.delete(key);
		return value;
	}
	keep(key, value) {
		const isKept = super.keep(key, value);
		if (isKept) this.#owed.delete(key);
		return isKept;
	}
	removeItem(key) {
		const before = this.failures;
		super.removeItem(key);
		if (this.failures === before) return void this.#owed.delete(key);
		const { failures } = this;
		const value = super.getItem(key);
		const isUnread = this.failures > failures;
		if (!value && !isUnread && !this.#owed.has(key)) return;
		const remaining = isUnread ? void 0 : value;
		this.#owed.set(key, super.keep(key, "") ? null : remaining);
		this.#retry.update(!this.isBlocked);
	}
	/** Returns whether no deleted value can come back after a restart. */
	retryDeletions() {
		for (const key of [...this.#owed.keys()]) {
			this.getItem(key);
			if (this.#owed.has(key)) this.removeItem(key);
		}
		this.#retry.update(this.#owed.size > 0 && !this.isBlocked);
		return [...this.#owed.values()].every((value) => value === null);
	}
};
// src/queueslots.ts
const STEP = 16;
const MAX_SLOTS = 1e5;
/** @internal Returns undefined for invalid data. */
function parse$1(text) {
	try {
		return JSON.parse(text ?? "null") ?? void 0;
	} catch {
		return;
	}
}
/** @internal */
const listOf = (value) => Array.isArray(value) ? value.filter(Boolean) : [];
/** @internal */
const isWriteData = (w) => typeof w?.key === "string" && typeof w.method === "string" && !!w.params;
function slotOf$1(text) {
	const data = parse$1(text);
	return {
		text,
		data: isWriteData(data) ? data : void 0
	};
}
const countFor = (length) => Math.max(STEP, Math.ceil(length / STEP) * STEP);
const inRankOrder = (a, b) => (a.rank ?? 0) - (b.rank ?? 0) || ((a.key ?? "") < (b.key ?? "") ? -1 : 1);
/**
* @internal
* One identity's stored writes. A change must follow a successful `refresh`, returns whether the storage has accepted
* it, and can be repeated. Tabs have no lock, so one can overwrite the slot that another has just taken. The loser
* finds its write missing, and saves it again.
*/
var QueueSlots = class {
	/** Counts the changes that other clients have made. */
	version = 0;
	#store;
	#own;
	#name;
	#key = "";
	#head;
	#count = STEP;
	#slots = [];
	#numbers = /* @__PURE__ */ new Map();
	#stamp = Number.parseInt(newId().slice(0, 10), 16);
	#firstFree = 0;
	#rank = 0;
	#listText = null;
	#list = {
		writes: [],
		notes: []
	};
	constructor(store, owner) {
		this.#store = store;
		this.#own = new IdentityStore(store, () => owner);
		this.#name = queueName(owner);
	}
	/** The writes in order, and the notes. Don't modify them. */
	get saved() {
		const listed = this.#list.writes.filter(({ key }) => !this.#numbers.has(key));
		const slotted = [...this.#numbers.values()].flatMap((number) => this.#slots[number]?.data ?? []);
		return {
			writes: [...listed, ...slotted.sort(inRankOrder)],
			notes: this.#list.notes
		};
	}
	has(key) {
		return this.#numbers.has(key) || this.#isListed(key);
	}
	#isListed(key) {
		return this.#list.writes.some((data) => data.key === key);
	}
	/** Reads what has changed. Returns false if the storage fails, or the identity has no place in it yet. */
	refresh(isWrite) {
		const store = this.#store;
		const key = this.#own.locate(this.#name, isWrite);
		if (!key) return false;
		const { failures } = store;
		const head = store.getItem(slotCountKey(key));
		const listText = store.getItem(key);
		if (store.failures > failures) return false;
		if (key === this.#key && head === this.#head && listText === this.#listText) return true;
		const count = countFor(Math.min(Number.parseInt(head ?? "", 10) || 0, MAX_SLOTS));
		const texts = Array.from({ length: count }, (_, number) => store.getItem(slotKey(key, number)));
		if (store.failures > failures) return false;
		[this.#key, this.#head, this.#count] = [
			key,
			head,
			count
		];
		this.#takeList(listText);
		this.#takeSlots(texts);
		this.version++;
		return true;
	}
	#takeList(text) {
		if (text === this.#listText) return;
		const list = parse$1(text);
		this.#listText = text;
		this.#list = {
			writes: listOf(list?.writes).filter(isWriteData),
			notes: listOf(list?.notes)
		};
	}
	#takeSlots(texts) {
		const before = this.#slots;
		this.#slots = texts.map((text, i) => text && text !== before[i]?.text ? slotOf$1(text) : text ? before[i] : void 0);
		this.#numbers.clear();
		this.#firstFree = 0;
		for (const [number, slot] of this.#slots.entries()) {
			if (!slot?.data) continue;
			this.#rank = Math.max(this.#rank, Number(slot.data.rank) || 0);
			if (this.#numbers.has(slot.data.key)) this.#free(number);
			else this.#numbers.set(slot.data.key, number);
		}
	}
	/** Adds or replaces a write. A failed one leaves the list, where an earlier release would send it. */
	put(data) {
		if (!data.failure && !this.#numbers.has(data.key) && this.#isListed(data.key)) {
			const writes = this.#list.writes.map((other) => other.key === data.key ? data : other);
			return this.#saveList({
				...this.#list,
				writes
			});
		}
		data.rank ??= ++this.#rank;
		const number = this.#numbers.get(data.key) ?? this.#findFree();
		if (number === void 0 || number >= this.#count && !this.#saveHead(number + 1)) return false;
		const text = JSON.stringify(data);
		if (!this.#store.keep(slotKey(this.#key, number), text)) return false;
		this.#slots[number] = slotOf$1(text);
		this.#numbers.set(data.key, number);
		return this.#saveHead() && this.#unlist(data.key);
	}
	#findFree() {
		const { failures } = this.#store;
		for (;; this.#firstFree++) {
			const number = this.#firstFree;
			if (this.#slots[number]) continue;
			const text = this.#store.getItem(slotKey(this.#key, number));
			if (!text) return this.#store.failures > failures ? void 0 : number;
			const slot = slotOf$1(text);
			this.#slots[number] = slot;
			if (slot.data && !this.#numbers.has(slot.data.key)) this.#numbers.set(slot.data.key, number);
			this.version++;
		}
	}
	remove(key) {
		const number = this.#numbers.get(key);
		if (!this.#unlist(key)) return false;
		if (number === void 0) return true;
		this.#numbers.delete(key);
		this.#free(number);
		this.#saveHead();
		return true;
	}
	addNotes(notes) {
		return this.#saveList({
			...this.#list,
			notes: [...this.#list.notes, ...notes].slice(-500)
		});
	}
	/** Removes everything, except for the writes that pass a test. */
	clear(stays) {
		for (const [number, slot] of this.#slots.entries()) {
			if (!slot || slot.data && stays(slot.data)) continue;
			this.#numbers.delete(slot.data?.key);
			this.#free(number);
		}
		this.#saveHead();
		if (!this.#saveList({
			writes: this.#list.writes.filter(stays),
			notes: []
		})) return false;
		if (!this.#head && !this.#listText) this.#own.forget(this.#name);
		this.version++;
		return true;
	}
	#free(number) {
		this.#store.removeItem(slotKey(this.#key, number));
		this.#slots[number] = void 0;
		this.#firstFree = Math.min(this.#firstFree, number);
	}
	#saveHead(minLength = 0) {
		while (this.#slots.length && !this.#slots.at(-1)) this.#slots.pop();
		const length = Math.max(this.#slots.length, minLength);
		const head = length ? `${countFor(length)} ${this.#stamp++}` : null;
		if (!this.#save(slotCountKey(this.#key), head)) return false;
		[this.#head, this.#count] = [head, countFor(length)];
		return true;
	}
	#unlist(key) {
		if (!this.#isListed(key)) return true;
		return this.#saveList({
			...this.#list,
			writes: this.#list.writes.filter((data) => data.key !== key)
		});
	}
	#saveList(list) {
		const text = list.writes.length || list.notes.length ? JSON.stringify(list) : null;
		if (text !== this.#listText && !this.#save(this.#key, text)) return false;
		this.#takeList(text);
		return true;
	}
	/** A deletion counts as done, because the store repeats it. */
	#save(key, text) {
		if (text) return this.#store.keep(key, text);
		this.#store.removeItem(key);
		return true;
	}
};
// src/stream.ts
const FRAME = {
	lines: 64,
	bytes: 65536
};
const TRY_MS = 5e3;
const COPY_MS = 1e3;
const CLOSES = {
	101: 4504,
	109: 4013
};
/** @internal Returns the URL of an HTTP endpoint on the same server as a WebSocket URL. */
const beside = (url, name) => url.replace(/^ws/, "http").replace(/(\/v1\/ws|\/)?(\?.*)?$/, `/v1/${name}$2`);
/** @internal Implements a socket with server-sent events and POST requests. See docs/reference/sse.md. */
var Stream = class {
	readyState = 0;
	onopen = null;
	onmessage = null;
	onclose = null;
	onerror = null;
	#url;
	#token;
	#key = "";
	#owesNotice = false;
	#lines = [];
	#frames = 0;
	#posting = null;
	#abort = new AbortController();
	constructor(url, token) {
		this.#url = url;
		this.#token = token;
		this.#listen().then((reason) => this.#end(1006, reason), (error) => this.#end(1006, error?.cause?.message || error?.message));
	}
	noteBeats() {
		this.#owesNotice = true;
	}
	send(line) {
		this.#lines.push(line);
		this.#posting ??= this.#postAll();
	}
	/** Closes the stream after the pending commands, such as `bye`, have been sent, as a WebSocket does. */
	close() {
		const notifies = this.readyState === 1 && this.#owesNotice;
		this.readyState = 3;
		if (notifies) this.#attemptPost("close", {
			"Muster-Stream": this.#key,
			"Muster-Frame": "1"
		});
		Promise.resolve(this.#posting).then(() => this.#abort.abort());
	}
	#end(code, reason = "") {
		this.readyState = 3;
		this.#abort.abort();
		this.onclose?.({
			code,
			reason
		});
	}
	/** Reads the stream until it ends. Resolves to the HTTP status if the response was not a stream of Muster. */
	async #listen() {
		const response = await fetch(this.#url, {
			headers: { Accept: "text/event-stream" },
			cache: "no-store",
			signal: this.#abort.signal
		});
		if (!response.ok || !response.body) return `HTTP ${response.status}`;
		const [reader, decoder] = [response.body.getReader(), new TextDecoder()];
		let rest = "";
		for (let part = await reader.read(); !part.done; part = await reader.read()) {
			const events = (rest + decoder.decode(part.value, { stream: true })).split("\n\n");
			rest = events.pop() ?? "";
			for (const event of events) this.#onEvent(event);
			if (rest && this.readyState === 1) this.onmessage?.({ data: "" });
		}
		return this.#key ? "" : `HTTP ${response.status}`;
	}
	#onEvent(event) {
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
	/** Sends one POST at a time, which keeps the order. Commands that arrive meanwhile are batched into the next. */
	async #postAll() {
		await Promise.resolve();
		while (this.#lines.length && !this.#abort.signal.aborted) await this.#post(this.#nextFrame());
		this.#posting = null;
	}
	#nextFrame() {
		let bytes = -1;
		const beyond = this.#lines.findIndex((line, i) => (bytes += size(line) + 1) > FRAME.bytes || i === FRAME.lines);
		return this.#lines.splice(0, beyond < 0 ? FRAME.lines : beyond).join("\n");
	}
	/** Posts a frame, and retries temporary errors. The server deduplicates frames by their number. */
	async #post(body) {
		const numbered = {
			"Muster-Stream": this.#key,
			"Muster-Frame": String(++this.#frames)
		};
		const until = Date.now() + ANSWER_MS;
		for (let n = 0; !this.#abort.signal.aborted; n++) {
			const error = this.#frames === 1 ? await this.#attemptFirstPost(body, numbered) : await this.#attemptPost(body, numbered);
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
	/** Sends a late `connect` twice, because it may have been routed to a dead node, and no probe covers it. */
	#attemptFirstPost(body, numbered) {
		return new Promise((resolve) => {
			const attempt = () => this.#attemptPost(body, numbered).then(resolve);
			const timer = setTimeout(attempt, COPY_MS + size(body) / 4);
			attempt().then(() => clearTimeout(timer));
		});
	}
	async #attemptPost(body, numbered) {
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
// src/storedsignouts.ts
const KEY$1 = "byes";
const MAX_AGE_MS = 7776e6;
/**
* @internal
* Ends a device's push notifications after a sign-out, even if that happened offline. It keeps each identity's
* `sign_out_key`. After the sign-out, it sends the key without a token until the server has answered.
*/
var StoredSignOuts = class {
	#store;
	#options;
	#isPaused;
	#ownKey;
	#logins = [];
	#edits = /* @__PURE__ */ new Map();
	#storageRetry = new StorageRetry(() => this.resume());
	#tries = 0;
	#isSending = false;
	#timer;
	/** @param isPaused Returns whether the app is in the background, where the client does not keep trying. */
	constructor(store, options, isPaused) {
		this.#store = store;
		this.#options = options;
		this.#isPaused = isPaused;
		queueMicrotask(() => this.resume());
	}
	connected({ app, user }, key) {
		this.#ownKey = key;
		const isOther = (login) => login.app !== app || login.user !== user;
		if (key) this.#edits.set(`key ${app} ${user}`, (logins) => [...logins.filter(isOther), {
			app,
			user,
			key
		}]);
		this.resume();
	}
	/** Notes that an identity has gone. An unknown user stands for the last one, and an unknown app for all of theirs. */
	left(identity, why) {
		const [ownKey, at] = [this.#ownKey, Date.now()];
		this.#ownKey = void 0;
		if (!isSignOut(why)) return;
		this.#edits.set(`left ${this.#edits.size} ${at}`, (logins) => {
			const user = identity.user || logins.filter((login) => login.user).at(-1)?.user || "";
			const isOwn = ({ app = "", user: other }) => other && !changeBetween({
				...identity,
				user
			}, {
				app,
				user: other
			});
			const ended = logins.filter((login) => why === "otherTab" ? login.user && login.key === ownKey : isOwn(login));
			const keys = why === "revoked" ? [] : /* @__PURE__ */ new Set([...ended.map(({ key }) => key), ownKey ?? ""]);
			return [...logins.filter((login) => !ended.includes(login)), ...[...keys].filter(Boolean).map((key) => ({
				key,
				at
			}))];
		});
		this.resume();
	}
	/** Saves what has changed, and sends the oldest sign-out. */
	resume() {
		const [pending] = this.#sync().filter(({ user }) => !user);
		clearTimeout(this.#timer);
		if (pending && !this.#isSending) this.#complete(pending);
	}
	#sync() {
		const store = this.#store;
		const { failures } = store;
		const text = store.getItem(KEY$1);
		const isRead = store.failures === failures;
		if (isRead && store.persistent) this.#logins = listOf(parse$1(text)).filter(({ key }) => key);
		let logins = this.#logins;
		for (const edit of this.#edits.values()) logins = edit(logins);
		logins = [true, false].flatMap((isSignedIn) => logins.filter(({ user }) => !!user === isSignedIn).slice(-20));
		const next = logins.length ? JSON.stringify(logins) : null;
		if (isRead && !next && text) store.removeItem(KEY$1);
		const isSaved = !store.persistent || isRead && (!next || next === text || store.keep(KEY$1, next));
		if (isSaved) {
			this.#logins = logins;
			this.#edits.clear();
		}
		this.#storageRetry.update(!isSaved && !store.isBlocked);
		return logins;
	}
	async #complete({ key, at = 0 }) {
		const age_ms = Math.max(0, Date.now() - at);
		this.#isSending = true;
		const reply = await this.#send(JSON.stringify({
			id: 1,
			age_ms,
			bye: { key }
		})).catch(() => void 0);
		this.#isSending = false;
		if (reply?.bye || reply?.id === 1 && reply.error && !reply.error.retryable || age_ms > MAX_AGE_MS) {
			this.#tries = 0;
			this.#edits.set(`sent ${key}`, (logins) => logins.filter((login) => login.user || login.key !== key));
			this.resume();
		} else if (!this.#isPaused()) this.#timer = unref(setTimeout(() => this.resume(), backoff(this.#tries++, reply?.error?.retry_after_ms)));
	}
	/** Sends a command on a connection of its own. It alternates between the transports that the options allow. */
	async #send(command) {
		const { url = ownUrl(), WebSocket, transport = WebSocket ? "websocket" : "auto" } = this.#options;
		const late = new AbortController();
		const timer = unref(setTimeout(() => late.abort(), ANSWER_MS));
		let socket;
		try {
			if (transport === "sse" || transport === "auto" && this.#tries % 2) {
				const request = {
					method: "POST",
					headers: { "Content-Type": "application/json" },
					body: command
				};
				return await (await fetch(beside(url, "command"), {
					...request,
					signal: late.signal
				})).json();
			}
			socket = open(WebSocket ?? globalThis.WebSocket ?? await nodeSocket(), url);
			return await exchange(socket, command, late.signal);
		} finally {
			clearTimeout(timer);
			socket?.close();
		}
	}
};
/** Sends a command once a socket is open, and resolves to its reply if one arrives. */
function exchange(socket, command, signal) {
	return new Promise((resolve) => {
		const giveUp = () => resolve(void 0);
		signal.addEventListener("abort", giveUp);
		socket.onclose = socket.onerror = giveUp;
		socket.onopen = () => socket.send(command);
		socket.onmessage = ({ data }) => {
			for (const line of String(data).split("\n")) {
				const reply = parse$1(line);
				if (reply?.id === 1) resolve(reply);
			}
		};
	});
}
// src/accountclient.ts
const TOKEN_WAIT_MS = 1e3;
const REGISTER_AGAIN_MS = 6e4;
/**
* @internal
* The part of `FullClient` that decides whom the client acts for, and opens and closes what the device keeps for them:
* the cache, the queue and the outbox position.
*/
var AccountClient = class extends Client {
	tabStore = this.store;
	/** Keeps the write queue. By default it outlasts the tab, unlike `tabStore`, which has the device ID. */
	queueStore;
	#facade;
	#options;
	#drafts;
	#draftStorage;
	#ack = { at: 0 };
	#token = "";
	#userClaims;
	#ownerToken = "";
	#guess;
	#guessTimer;
	#dialed = NOBODY;
	position = positionIn(new IdentityStore(this.store, () => this.#dialed), "outbox");
	storedSignOuts;
	outbox;
	cache;
	endedWith;
	constructor(facade, options, transports) {
		super(facade, options, transports);
		this.#facade = facade;
		this.#options = options;
		const lasting = options.storage ? void 0 : lastingStorage();
		this.queueStore = lasting ? this.openStore(() => lasting) : this.tabStore;
		if (lasting) this.signOuts = new SignOuts(this.queueStore);
		this.storedSignOuts = new StoredSignOuts(this.queueStore, options, () => !!this.appState && this.hidden);
	}
	openStore(store) {
		return super.openStore(store, RetryingStore);
	}
	savedChanged() {
		this.cache?.changed();
	}
	get restoring() {
		return this.#options.conversations ? this.cache?.loading : void 0;
	}
	/** The composers' drafts in the cache, once that has been restored. */
	get drafts() {
		return this.#drafts;
	}
	set drafts(text) {
		this.#drafts = text;
		this.savedChanged();
	}
	contents() {
		return {
			...this.chat.contents(),
			claims: this.#userClaims,
			drafts: this.#drafts
		};
	}
	restore(identity, cached) {
		if (this.session.begun && !this.writes.user) this.#assume(identity);
		if (!this.writes.user || changeBetween(identity, this.writes.identity)) return false;
		this.#userClaims ??= cached.claims;
		if (this.#leaveForToken()) return false;
		this.chat.restore(cached);
		this.#drafts ??= cached.drafts ?? "";
		this.#facade.dispatchEvent(new CustomEvent("restored"));
		return true;
	}
	appGuessed(identity) {
		if (!this.session.begun) return;
		this.#guess = identity;
		if (!(identity.app && identity.app !== "default") || this.session.connection.state === "waiting") return this.actOnGuess();
		clearTimeout(this.#guessTimer);
		this.#guessTimer = setTimeout(() => this.actOnGuess(), TOKEN_WAIT_MS);
	}
	actOnGuess() {
		const { app, user, usesUnowned } = this.writes.identity;
		if (this.#guess?.user === user && !app && !usesUnowned) this.#assume(this.#guess);
	}
	signedOut(identity) {
		this.writes.forgetSaved(identity);
		this.#openDrafts(identity).forget();
	}
	/** Whom the options name. */
	get #named() {
		const { token } = this.#options;
		const { app, user } = this.cache?.named ?? NOBODY;
		return {
			app: app || (typeof token === "string" ? identityOf(token).app : ""),
			user
		};
	}
	/** Acts for an identity before the server has confirmed it. If it names another one, that is a change of identity. */
	#assume(identity) {
		this.showIdentity(identity);
		this.expectsAnyUser = false;
		this.cache?.open(identity);
		this.writes.start(identity);
	}
	/** Leaves the identity without waiting for the server if the token is someone else's. Returns whether it is. */
	#leaveForToken() {
		if (this.session.conn) return false;
		const { user, owner } = this.writes;
		const other = user && otherUserOf(this.#token, user, this.#userClaims ?? []);
		return this.leaveIdentity(owner, {
			app: identityOf(this.#token).app,
			user: other
		});
	}
	leaveIdentity(previous, next) {
		const isOtherApp = changeBetween(previous, next) === "otherApp";
		const isWrongGuess = isOtherApp && this.writes.identity === this.#guess;
		const { user } = this.#facade;
		if (isOtherApp && user) this.showIdentity({
			app: next.app,
			user: next.user || user
		});
		return super.leaveIdentity(previous, next, this.expectsAnyUser || isWrongGuess);
	}
	/** The server has shown which claims name the user, so an earlier token that it never accepted can be read too. */
	previousIdentity({ user }) {
		if (this.writes.user) return this.writes.identity;
		return {
			app: this.writes.owner.app,
			user: otherUserOf(this.#ownerToken, user, claimsNaming(this.#token, user))
		};
	}
	showIdentity(identity) {
		const previous = this.#facade.identity;
		if (previous.app && !identity.app || changeBetween(previous, identity)) this.chat.logs.clear(true);
		super.showIdentity(identity);
		if (identity.app !== previous.app) this.webPush.seen();
	}
	/** Where the composers keep their drafts, once the queue has an owner. It is the same object for one identity. */
	get draftStorage() {
		const { owner } = this.writes;
		if (!owner.app || !owner.user) return void 0;
		const known = this.#draftStorage;
		this.#draftStorage = known && !changeBetween(known.owner, owner) ? known : this.#openDrafts(owner);
		return this.#draftStorage;
	}
	/** Drafts outlast the tab only if the application lets the queue do so. */
	#openDrafts(owner) {
		const ofTab = this.browserStore("sessionStorage", owner);
		const lasting = lastingStorage();
		if (!lasting || this.queueStore.persistent !== lasting) return new DraftStorage(this, owner, ofTab);
		const storage = new DraftStorage(this, owner, new IdentityStore(this.queueStore, () => owner));
		storage.adoptFrom(ofTab);
		return storage;
	}
	/** Returns an identity's part of a browser storage, for the stores and the kit. */
	browserStore(area, shown = this.#facade.identity) {
		const { storagePrefix = DEFAULT_PREFIX } = this.#options;
		const app = shown.app || (this.endedWith ? this.#dialed.app || "default" : "");
		const scope = app && storagePrefix !== "muster." ? `${app}/${encodeURIComponent(storagePrefix)}` : app;
		return new IdentityStore(new SafeStore(() => globalThis[area], DEFAULT_PREFIX, () => {}), () => ({
			...shown,
			app: scope
		}));
	}
	connect() {
		const starts = !this.session.begun;
		const up = super.connect();
		const connected = this.#options.conversations ? up.then(() => this.chat.conversations.loader.running?.firstRows) : up;
		const named = starts ? this.#named : NOBODY;
		if (!named.user) return connected;
		this.leaveIdentity(this.writes.identity, named);
		const { identity, owner } = this.writes;
		if (identity.user) this.cache?.open(identity);
		else this.#assume({
			app: named.app || owner.app,
			user: named.user
		});
		return connected;
	}
	async dial() {
		try {
			await this.outbox?.start();
			if (this.device.tab.renewed) this.outbox?.move();
		} catch (error) {
			const reason = `cannot load the outbox position: ${asError(error).message}`;
			return this.session.end(asError(error), {
				state: "closed",
				reason
			});
		}
		return super.dial();
	}
	dialing(token) {
		this.#token = token;
		const hint = identityOf(token);
		if (this.#leaveForToken() && !this.session.begun) return;
		if (hint.app) this.#guess = void 0;
		const { identity, owner } = this.writes;
		if (identity.user && !identity.app && hint.app) this.#assume({
			app: hint.app,
			user: identity.user
		});
		this.writes.expect(hint);
		if (this.writes.owner !== owner) this.#ownerToken = token;
		this.#openOutbox(hint.app || "default");
		if (!this.followSignOut()) this.cache?.open(this.writes.owner);
	}
	/** Continues at an app's saved position. The server rejects another user's position, because epochs are random. */
	#openOutbox(app) {
		if (this.session.conn || app === this.#dialed.app) return;
		this.#dialed = {
			app,
			user: ""
		};
		if (!this.#options.outbox?.position) this.outbox?.seek(this.position.load());
	}
	bye(forget) {
		this.ack();
		this.webPush.bye();
		const { owner } = this.writes;
		const { app, user } = this.#named;
		if (!owner.user) this.writes.expect({
			app: owner.app || app || this.#facade.identity.app,
			user
		});
		super.bye(forget);
	}
	forgetUser(why, cause) {
		this.storedSignOuts.left(this.writes.owner, why);
		if (why === "otherApp") this.cache?.close();
		else this.cache?.remove(this.writes.owner, isSignOut(why));
		const mayBeBack = why === "otherTab" && this.queueStore.persistent === lastingStorage();
		if (why !== "otherApp" && !mayBeBack) this.draftStorage?.forget();
		this.#ownerToken = "";
		this.#guess = void 0;
		this.#userClaims = this.#drafts = void 0;
		super.forgetUser(why, cause);
	}
	deviceChanged(named) {
		this.outbox?.move();
		super.deviceChanged(named);
	}
	discardInvalid(rejection) {
		const { reason } = rejection;
		const { deviceId } = this.#options;
		if (reason === "invalid_outbox" && this.outbox) this.outbox.forget();
		else if (reason === "invalid_session_id" && this.#facade.sessionId) this.device.keep("");
		else if (reason === "invalid_device_id" && this.device.id !== deviceId) this.device.become(deviceId || void 0);
		else return false;
		this.error(new MusterError({
			name: "SPOILED",
			message: `discarded invalid saved data: ${rejection.message}`
		}));
		return true;
	}
	ended(error) {
		this.endedWith = error;
		this.#token = "";
		clearTimeout(this.#guessTimer);
		super.ended(error);
		clearTimeout(this.#ack.timer);
		this.outbox?.stop();
	}
	welcome(conn, reply, identity) {
		const outbox = this.outbox;
		if (outbox && !reply.outbox) this.session.redial(REGISTER_AGAIN_MS, () => outbox.hears(conn));
		super.welcome(conn, reply, identity);
		if (conn !== this.session.conn) return;
		this.#userClaims = claimsNaming(this.#token, reply.user);
		this.cache?.open(identity);
		this.storedSignOuts.connected(identity, reply.sign_out_key);
	}
	/** Acknowledges the outbox entries that the application has processed. */
	ack(now = true) {
		const { conn } = this.session;
		const wait = now ? 0 : (conn?.limits.acks.interval_us ?? 0) / 500 - Math.abs(Date.now() - this.#ack.at);
		clearTimeout(this.#ack.timer);
		if (wait > 0) return void (this.#ack.timer = setTimeout(() => this.ack(), wait));
		this.#ack.at = Date.now();
		const ack = conn && this.outbox?.owed();
		if (ack) conn.send({ ack });
	}
};
// src/cachemerge.ts
function parse(drafts) {
	try {
		return Object(JSON.parse(drafts || "{}"));
	} catch {
		return {};
	}
}
/** @internal Decides what one tab stores, so that it undoes nothing that another tab has stored. */
var CacheMerger = class {
	#others;
	#storedDrafts;
	#ownDrafts;
	constructor(restored) {
		this.#storedDrafts = this.#ownDrafts = restored?.drafts;
	}
	/**
	* Returns what to store. A tab without a connection may hold messages that are gone, so it yields to another.
	* @param stored The store's contents, if another tab has changed them.
	*/
	merge(own, stored, connected) {
		if (stored) this.#storedDrafts = stored.drafts;
		this.#others = connected ? void 0 : stored ?? this.#others;
		return {
			...this.#others ?? own,
			drafts: this.#mergeDrafts(own.drafts)
		};
	}
	/** Applies the drafts that this tab has changed to the stored ones. */
	#mergeDrafts(own) {
		if (own === this.#ownDrafts) return this.#storedDrafts;
		const [before, after, merged] = [
			parse(this.#ownDrafts),
			parse(own),
			parse(this.#storedDrafts)
		];
		for (const key of Object.keys({
			...before,
			...after
		})) if (JSON.stringify(before[key]) !== JSON.stringify(after[key])) merged[key] = after[key];
		const text = JSON.stringify(merged);
		[this.#ownDrafts, this.#storedDrafts] = [own, text === "{}" ? "" : text];
		return this.#storedDrafts;
	}
};
// src/cacheformat.ts
const FORMAT = 2;
const DRAFTS = "drafts";
/** @internal */
const authorsOf = (window) => window?.messages.flatMap(({ from }) => from ?? []) ?? [];
/** Removes what the client can add again. */
const compact = ({ room, ...entry }) => entry;
/** @internal Returns the index, and the text of each part by name. */
function split(cached) {
	const { conversations, windows, unopened, drafts, sync, blocked, claims, retention } = cached;
	const profiles = /* @__PURE__ */ new Map();
	for (const profile of cached.profiles) profiles.set(profile.user, profile);
	const textOf = (name, conversation, saved) => {
		const users = /* @__PURE__ */ new Set([
			conversation?.user,
			conversation?.last?.from,
			...authorsOf(saved)
		]);
		const window = saved && {
			...saved,
			messages: saved.messages.map(compact)
		};
		const named = [...users].flatMap((user) => profiles.get(user) ?? []);
		return JSON.stringify({
			name,
			conversation,
			window,
			profiles: named
		});
	};
	const byRoom = new Map(windows);
	const parts = /* @__PURE__ */ new Map();
	for (const c of conversations ?? []) {
		const window = byRoom.get(c.room);
		const text = reuse(c, [
			window,
			profiles.get(c.user),
			profiles.get(c.last?.from)
		], () => textOf(c.room, c, window));
		parts.set(c.room, text);
	}
	for (const [room, window] of windows) if (!parts.has(room)) parts.set(room, textOf(room, void 0, window));
	if (drafts) parts.set(DRAFTS, JSON.stringify({
		name: DRAFTS,
		drafts
	}));
	const opened = windows.map(([room]) => room).filter((room) => !unopened.includes(room));
	return [{
		format: FORMAT,
		hasList: !!conversations,
		opened,
		sync,
		blocked,
		claims,
		retention
	}, parts];
}
/** @internal Returns the name of a stored part, or undefined if it is damaged. */
function nameOfPart(text) {
	try {
		return JSON.parse(/^\{"name":("(?:[^"\\]|\\.)*")/.exec(text)?.[1] ?? "");
	} catch {
		return;
	}
}
/**
* @internal The reverse of {@link split}. It returns undefined for data that it can't read.
* @param isWhole Whether the parts are exactly those that the index was written with.
*/
function join(indexText, partTexts, isWhole) {
	try {
		const index = JSON.parse(indexText);
		if (index.format !== 1 && index.format !== FORMAT) return void 0;
		const { blocked, claims = [], conversations, windows } = index;
		const contents = index.format === 1 ? {
			conversations,
			windows,
			unopened: [],
			profiles: []
		} : joinParts(index, partTexts.map((text) => JSON.parse(text)));
		const rest = {
			sync: isWhole && index.sync ? {
				token: index.sync.token,
				refresh: [...index.sync.refresh]
			} : void 0,
			blocked: blocked && [...blocked],
			claims: [...claims],
			retention: { ...index.retention }
		};
		return isValid(contents) ? {
			...contents,
			...rest
		} : void 0;
	} catch {
		return;
	}
}
function joinParts({ hasList, opened }, parts) {
	const windows = [];
	for (const { name: room, window } of parts) if (window) windows.push([room, {
		...window,
		messages: window.messages.map((m) => ({
			...m,
			room
		}))
	}]);
	return {
		conversations: hasList ? parts.flatMap(({ conversation }) => conversation ?? []) : void 0,
		windows: windows.sort(([a], [b]) => opened.indexOf(a) - opened.indexOf(b)),
		unopened: windows.map(([room]) => room).filter((room) => !opened.includes(room)),
		profiles: parts.flatMap(({ profiles = [] }) => profiles),
		drafts: parts.find(({ name }) => name === DRAFTS)?.drafts
	};
}
function isValid({ conversations = [], windows, profiles }) {
	const isEntry = (m) => m.offset > 0 && typeof m.room === "string";
	const isWindow = ([room, w]) => room && w.epoch && w.messages.every(isEntry);
	return windows.every(isWindow) && conversations.every((c) => c.room && c.epoch) && profiles.every((p) => p.user);
}
// src/cacheparts.ts
/** FNV-1a. */
function slotOf(number, text) {
	let hash = 0x811c9dc5 ^ number;
	for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 16777619);
	return {
		number,
		text,
		hash
	};
}
const checksumOf = (slots) => [...slots].reduce((sum, { hash }) => sum + hash >>> 0, 0);
/**
* @internal
* Stores a cache under several keys, and writes only those that change. A store can't list its keys, so the parts are
* in numbered slots, and the count of slots is written before a new one is used. A store has no transactions either, so
* the index has a checksum of the parts. It reveals a crash between two writes, and another tab's writes.
*/
var CacheParts = class {
	#item;
	#index;
	#slots = /* @__PURE__ */ new Map();
	#strays = [];
	#count = 0;
	#unsure = false;
	constructor(item) {
		this.#item = item;
	}
	async load() {
		const [index, count] = await Promise.all([this.#item.load(), this.#item.loadCount()]);
		const texts = await Promise.all(Array.from({ length: count }, (_, number) => this.#item.loadPart(number)));
		[this.#index, this.#count, this.#strays, this.#unsure] = [
			index,
			count,
			[],
			false
		];
		this.#slots.clear();
		for (const [number, text] of texts.entries()) {
			const name = text && nameOfPart(text);
			if (text && name && !this.#slots.has(name)) this.#slots.set(name, slotOf(number, text));
			else if (text) this.#strays.push(number);
		}
		const isWhole = !!index?.startsWith(`{"checksum":${checksumOf(this.#slots.values())},`);
		return join(index ?? "", [...this.#slots.values()].map(({ text }) => text), isWhole);
	}
	/**
	* Finds out what is stored now, and returns it if another tab has changed it. A page that is unloading has no time
	* for that, and must pass `skip`.
	*/
	async catchUp(skip) {
		const known = this.#index || "";
		this.#unsure ||= skip;
		if (skip || !this.#unsure && (await this.#item.load() || "") === known) return void 0;
		const stored = await this.load();
		return this.#index === known ? void 0 : stored;
	}
	/** Whether nothing is stored. */
	get isEmpty() {
		return !this.#index && !this.#slots.size && !this.#strays.length;
	}
	/** Starts all writes at once, in an order after any part of which the cache can be read. */
	async save(cached) {
		const [index, parts] = split(cached);
		const after = /* @__PURE__ */ new Map();
		const unused = new Set(this.#strays);
		const taken = [];
		const changed = [];
		this.#slots.forEach(({ number }, name) => {
			if (parts.has(name)) taken[number] = true;
			else unused.add(number);
		});
		let count = this.#count;
		let free = 0;
		parts.forEach((text, name) => {
			let slot = this.#slots.get(name);
			if (slot?.text !== text) {
				while (!slot && taken[free]) free++;
				slot = slotOf(slot?.number ?? free++, text);
				changed.push(slot);
				unused.delete(slot.number);
				count = Math.max(count, slot.number + 1);
			}
			after.set(name, slot);
		});
		const text = JSON.stringify({
			checksum: checksumOf(after.values()),
			...index
		});
		if (text === this.#index && !changed.length && !unused.size) return;
		const writes = [
			this.#item.claim(),
			count > this.#count && this.#item.saveCount(count),
			...changed.map((slot) => this.#item.savePart(slot.number, slot.text)),
			this.#item.save(text),
			...[...unused].map((number) => this.#item.savePart(number, ""))
		];
		[this.#index, this.#slots, this.#strays, this.#count] = [
			text,
			after,
			[],
			count
		];
		await Promise.all(writes);
	}
	/** Removes the index and the parts that this client knows, without a read. */
	remove() {
		const parts = [...this.#slots.values()].map(({ number }) => this.#item.savePart(number, ""));
		return Promise.all([this.#item.save(""), ...parts]);
	}
};
// src/cache.ts
const SAVE_MS = 500;
const RETRY_DOUBLINGS = 6;
const LOAD_MS = 1e3;
const LAST_USER = "cache";
const nameOf$1 = ({ user }) => `cache.${user}`;
const evaluate = (option) => (typeof option === "function" ? option() : option) ?? "";
/**
* @internal
* Keeps one identity's conversations, recent messages, names and drafts on the device. Each save makes the store equal
* to what the client has, so nothing that it has discarded stays behind. Saves and loads run one at a time.
*/
var DeviceCache = class {
	#store;
	#own;
	#user;
	#app;
	#prefix;
	#host;
	#open;
	#tasks = Promise.resolve();
	#timer;
	#reported = false;
	#removals = /* @__PURE__ */ new Set();
	#isUnsaved = false;
	#retry = new StorageRetry(() => {
		for (const removal of this.#removals) this.#enqueue(removal);
		if (this.#isUnsaved) this.changed();
	}, RETRY_DOUBLINGS);
	constructor({ store, user, app }, prefix, host) {
		this.#store = store;
		this.#own = new IdentityCacheStore(store, prefix, host.queueStore);
		this.#user = user;
		this.#app = app;
		this.#prefix = prefix;
		this.#host = host;
	}
	/** Whom the application names. */
	get named() {
		return {
			app: evaluate(this.#app),
			user: evaluate(this.#user)
		};
	}
	#enqueue(task) {
		this.#tasks = this.#tasks.then(task).catch((error) => {
			const message = `the cache is not available: ${asError(error)?.message}`;
			if (!this.#reported) this.#host.error(new MusterError({
				name: "CACHE_FAILED",
				message
			}));
			this.#reported = true;
			this.#retry.update(this.#removals.size > 0 || this.#isUnsaved);
		});
	}
	/** Restores an identity's data, unless that has been done, and saves its data from then on. */
	open(identity) {
		if (!identity.user || this.#open && isSameIdentity(identity, this.#open.identity)) return;
		const open = this.#open = { identity };
		for (const removal of this.#removals) this.#enqueue(removal);
		if (!identity.app && !identity.usesUnowned) return this.#enqueue(() => this.#guessApp(open));
		this.#enqueue(async () => {
			try {
				const cached = await this.#load(open);
				if (cached && open === this.#open && !this.#host.restore(identity, cached)) this.#open = void 0;
				if (cached) await this.#own.setSignedIn(identity, true);
			} finally {
				open.loaded = true;
				this.changed();
			}
		});
	}
	async #load(open) {
		const item = await this.#own.open(open.identity, nameOf$1(open.identity));
		const parts = new CacheParts(item);
		const cached = await parts.load();
		[open.parts, open.writable] = [parts, item.writable];
		open.merger = new CacheMerger(open.loaded ? void 0 : cached);
		return cached;
	}
	/** While the cache is loading, returns a promise that resolves when it has, or has taken too long. */
	get loading() {
		if (!this.#open || this.#open.loaded) return void 0;
		return new Promise((resolve) => {
			const timer = setTimeout(resolve, LOAD_MS);
			this.#tasks.then(() => resolve(clearTimeout(timer)));
		});
	}
	async #guessApp(open) {
		const { user } = open.identity;
		const [app, another] = await this.#own.appsOf(user);
		if (open !== this.#open || another) return;
		this.#open = void 0;
		this.#host.appGuessed(app ? {
			app,
			user
		} : {
			app: "",
			user,
			usesUnowned: true
		});
	}
	changed() {
		if (this.#open?.loaded) this.#timer ??= setTimeout(() => this.flush(false), SAVE_MS);
	}
	/** Saves the pending changes now. */
	flush(mayUnload = !!globalThis.document) {
		const open = this.#open;
		if (!this.#timer || !open?.loaded) return;
		this.#stopTimer();
		this.#enqueue(async () => {
			if (open !== this.#open) return;
			const locks = mayUnload ? void 0 : globalThis.navigator?.locks;
			const write = () => this.#write(open, mayUnload);
			await (locks?.request(this.#prefix + nameOf$1(open.identity), write) ?? write());
			await this.#own.setSignedIn(open.identity, true);
		});
	}
	async #write(open, mayUnload) {
		const { identity } = open;
		this.#isUnsaved = false;
		try {
			const stored = await (open.parts?.catchUp(mayUnload) ?? this.#load(open));
			if (open !== this.#open || !open.writable || !open.merger) return;
			const contents = open.merger.merge(this.#host.contents(), stored, !!this.#host.session.conn);
			if (open.parts?.isEmpty && !contents.conversations && !contents.windows.length && !contents.drafts) return;
			await open.parts?.save(contents);
			await this.#store.setItem(this.#prefix + LAST_USER, identity.user);
		} catch (error) {
			open.parts = void 0;
			this.#isUnsaved = true;
			await this.#own.forget(identity, nameOf$1(identity));
			throw error;
		}
	}
	#stopTimer() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
	}
	/** Stops saving, because the identity has gone. */
	close() {
		this.#stopTimer();
		this.#open = void 0;
		if (typeof this.#user === "string") this.#user = void 0;
	}
	/** Removes an identity's data. An unknown user stands for the last one, and an unknown app for all of theirs. */
	remove(known, isSignOut) {
		const given = known.user || this.named.user;
		const open = this.#open;
		this.close();
		const remove = async () => {
			if (open?.parts && isSameIdentity(open.identity, known)) await open.parts.remove();
			else if (given && !known.app) await this.#own.removePlain(nameOf$1({
				app: "",
				user: given
			}));
			const last = await this.#store.getItem(this.#prefix + LAST_USER);
			const user = given || last;
			if (!user) return;
			let remaining = [];
			for (const app of known.app ? [known.app] : ["", ...await this.#own.appsOf(user)]) {
				const identity = {
					app,
					user,
					usesUnowned: true
				};
				if (isSignOut && !known.app) this.#host.signedOut(identity);
				await this.#own.forget(identity, nameOf$1(identity));
				remaining = await this.#own.setSignedIn(identity, false);
			}
			if (user === last && !remaining.length) await this.#store.removeItem(this.#prefix + LAST_USER);
		};
		const removal = async () => {
			if (this.#removals.has(removal)) await remove();
			this.#removals.delete(removal);
		};
		this.#removals.add(removal);
		this.#enqueue(removal);
	}
};
// src/casts.ts
const RATE_LIMITED = 111;
const BUSY = 128;
const FRESH_MS = 1e3;
const STALLED_MS = 1e4;
const MAX_WAITING = 1e3;
const STREAM_SECONDS = 5;
const MAX_UNANSWERED = 32;
const REPORT_EVERY_MS = 1e3;
const POLL_MS$2 = 10;
/** @internal Sends casts apart from all other commands. See "Casts and typing" in docs/internals/writing-an-sdk.md. */
var Casts = class {
	#session;
	#entering;
	#report;
	#line = [];
	#order = 0;
	#growth = {
		peak: 0,
		seconds: 0,
		at: 0
	};
	#acceptedAt = 0;
	#reportedAt = -1e400;
	#budget;
	#timer;
	/** @param entering Returns whether the server has yet to admit the client to a room, and would reject its casts. */
	constructor(session, entering, report) {
		this.#session = session;
		this.#entering = entering;
		this.#report = report;
	}
	/** Resolves when the cast has been sent, replaced or dropped. Rejects only if it can never succeed. */
	send(given) {
		return new Promise((resolve, reject) => {
			this.#session.assertStarted();
			const params = JSON.parse(JSON.stringify(given));
			const replaceable = params.key && !params.to && !params.only;
			const subject = replaceable ? JSON.stringify([
				params.room,
				params.user,
				params.key
			]) : "";
			const cast = {
				params,
				subject,
				at: Date.now(),
				resolve,
				reject
			};
			const earlier = replaceable ? this.#line.find((other) => other.subject === subject) : void 0;
			earlier?.resolve({});
			if (earlier) Object.assign(earlier, cast);
			else this.#append({
				...cast,
				order: this.#order++
			});
			const excess = this.#line.length - MAX_WAITING;
			for (const oldest of this.#line.splice(0, excess)) this.#drop(oldest, "too many are waiting");
			this.#pump();
		});
	}
	/** Discards the waiting casts. */
	clear() {
		clearTimeout(this.#timer);
		for (const { resolve } of this.#line.splice(0)) resolve({});
	}
	/** Adds a cast, and counts the seconds in which the line reaches a new peak. */
	#append(cast) {
		const length = this.#line.push(cast);
		if (length === 1) this.#growth = {
			peak: 1,
			seconds: 1,
			at: cast.at
		};
		const growth = this.#growth;
		if (length < growth.peak) return;
		growth.peak = Math.min(length, MAX_WAITING);
		if (Math.abs(cast.at - growth.at) < 1e3) return;
		growth.seconds++;
		growth.at = cast.at;
	}
	#pump() {
		clearTimeout(this.#timer);
		const now = Date.now();
		this.#acceptedAt = Math.min(this.#acceptedAt, now);
		let blocked = false;
		for (const cast of this.#line.splice(0)) {
			const entering = this.#entering(cast.params.room ?? "");
			if (this.#hasExpired(cast, entering, now)) {
				this.#drop(cast, this.#session.conn ? "it could not be sent in time" : "there is no connection");
				continue;
			}
			const budget = entering || blocked ? void 0 : this.#takeToken(now);
			blocked ||= !entering && !budget;
			if (budget) this.#transmit(budget, cast);
			else this.#line.push(cast);
		}
		if (this.#line.length) this.#timer = setTimeout(() => this.#pump(), POLL_MS$2);
	}
	/** In a burst, waiting behind casts that the server accepts does not count. */
	#hasExpired({ at, subject }, entering, now) {
		const mayWait = !!this.#session.conn && this.#growth.seconds < STREAM_SECONDS;
		const since = mayWait && !entering ? Math.max(at, this.#acceptedAt) : at;
		return Math.abs(now - since) >= (mayWait && !subject ? STALLED_MS : FRESH_MS);
	}
	/** Gives up on a cast, and reports that unless the next one replaces it. */
	#drop({ subject, resolve }, reason) {
		resolve({});
		const now = Date.now();
		if (subject || !this.#session.begun || Math.abs(now - this.#reportedAt) < REPORT_EVERY_MS) return;
		this.#reportedAt = now;
		queueMicrotask(() => this.#report(setback("CAST_DROPPED", `a cast was dropped: ${reason}`)));
	}
	/** Returns the current connection's budget if it allows one more cast. */
	#takeToken(now) {
		const { conn } = this.#session;
		if (!conn) return void 0;
		if (this.#budget?.conn !== conn) this.#budget = {
			conn,
			unanswered: 0,
			fullAt: 0,
			heldUntil: 0
		};
		const budget = this.#budget;
		if (budget.unanswered >= MAX_UNANSWERED || performance.now() < budget.heldUntil) return void 0;
		const { intervalMs, burst } = withSlack(conn.limits.casts);
		const most = burst * intervalMs;
		const used = Math.min(Math.max(budget.fullAt - now, 0), most);
		const allowed = used + intervalMs <= most;
		budget.fullAt = now + used + (allowed ? intervalMs : 0);
		return allowed ? budget : void 0;
	}
	#transmit(budget, cast) {
		budget.unanswered++;
		const accepted = (reply) => {
			this.#acceptedAt = Date.now();
			cast.resolve(reply);
		};
		const failed = (error) => this.#failed(budget, cast, error);
		budget.conn.call("cast", cast.params, void 0, { unpaced: true }).then(accepted, failed).then(() => {
			budget.unanswered--;
			this.#pump();
		});
	}
	#failed(budget, cast, error) {
		const retries = (error.code === RATE_LIMITED || error.code === BUSY) && !cast.subject && budget.conn === this.#session.conn;
		if (retries || error.code === RATE_LIMITED) budget.heldUntil = performance.now() + (error.retryAfterMs || FRESH_MS);
		if (retries) this.#line = [cast, ...this.#line].sort((a, b) => a.order - b.order);
		else if (error.retryable) this.#drop(cast, error.message);
		else cast.reject(error);
	}
};
// src/outdates.ts
/** For the fields of each message, the commands whose replies may have changed if the field is set. */
const OUTDATES = {
	RoomMessage: {
		reply_to: ["history", "threads"],
		members: ["room.get", "room.members"],
		edits: [
			"history",
			"read",
			"pins",
			"threads",
			"threads.unread"
		],
		mentions: ["read"],
		changed: [
			"read",
			"room.get",
			"room.members"
		],
		asks: ["room.members"],
		reacted: ["history"],
		pins_changed: ["pins"],
		reload: [
			"history",
			"pins",
			"threads",
			"threads.unread",
			"room.get",
			"room.members"
		]
	},
	Trimmed: { first: [
		"read",
		"pins",
		"threads",
		"threads.unread"
	] },
	Push: {
		contact: ["contacts"],
		notifications: ["notifications"],
		scheduled: ["scheduled"]
	}
};
// src/entries.ts
const PLACEHOLDER_FIELDS = [
	"room",
	"offset",
	"at",
	"count",
	"reload"
];
/** @internal Returns whether an entry is a message, even a deleted one. */
const isMessage = (entry) => !entry.edits && (entry.body !== void 0 || !!entry.deleted);
/** @internal Returns whether an entry has nothing to show to this user. */
const isPlaceholder = (entry) => Object.keys(entry).every((key) => PLACEHOLDER_FIELDS.includes(key));
/** @internal Returns whether an entry appears in a room's list. Edits and reactions change other entries instead. */
const isListed$1 = (entry) => !entry.edits && !entry.reacted && !isPlaceholder(entry);
/** @internal Returns whether a page has no message, or mostly entries that are not listed. */
const isSparse = (entries) => entries.length > 0 && (!entries.some(isMessage) || 2 * entries.filter(isListed$1).length < entries.length);
/** @internal Returns a pushed entry as `history` has it. */
const asStored = ({ stated, targets, ...entry }) => entry;
/** @internal Returns the commands that an entry outdates, except those whose results the server has stated. */
function unstatedBy(entry) {
	const rows = Object.entries(OUTDATES.RoomMessage).filter(([field]) => entry[field]);
	const commands = new Set(rows.flatMap(([, outdated]) => outdated));
	if (entry.stated) for (const command of ["history", "read"]) commands.delete(command);
	return commands;
}
// src/relations.ts
const BLOCK = {
	ids: 100,
	bytes: 32768
};
/** Fetches all pages of the user's contacts, requests and blocks. */
async function listContacts(muster) {
	const all = [];
	for (;;) {
		const last = all.at(-1);
		const { contacts = [], more } = await muster.call("contacts", last ? { after: last.user } : {});
		all.push(...contacts);
		if (!more || !contacts.length) return all;
	}
}
/** Blocks or unblocks users. At the block limit, the error lists the users who did not fit. */
async function setBlocks(writes, change, users) {
	const parts = portions(users, BLOCK).map((part) => writes.add("block", { [change]: part }));
	let over;
	for (const result of await Promise.allSettled(parts)) {
		if (result.status === "fulfilled") continue;
		const error = asError(result.reason);
		if (!error.users) throw error;
		error.users.unshift(...over?.users ?? []);
		over = error;
	}
	if (over) throw over;
}
// src/blocks.ts
/** @internal The users whom this user has blocked. It stays empty if the option `hideBlocked` is false. */
var BlockList = class {
	#host;
	#enabled;
	#required;
	#blocked;
	#pushed;
	#loading;
	#prefetched = /* @__PURE__ */ new WeakMap();
	constructor(hideBlocked, host) {
		this.#enabled = hideBlocked ?? true;
		this.#required = !!hideBlocked;
		this.#host = host;
	}
	has(user) {
		return !!this.#blocked?.has(user);
	}
	/** Returns whether to hide a message. Until the list is loaded, any other user may be blocked. */
	hides(room, message) {
		if (!this.#enabled || !message?.from || room.startsWith("direct:")) return false;
		return this.#blocked ? this.#blocked.has(message.from) : message.from !== this.#host.writes.user;
	}
	/** Returns whether an entry is a message that the loaded list hides. */
	isHidden(entry) {
		return !!this.#blocked && isMessage(entry) && this.hides(entry.room, entry);
	}
	/** Returns the entries to show. Entries that are not messages, such as joins, stay. */
	filter(entries) {
		return this.#enabled ? entries.filter((entry) => !isMessage(entry) || !this.hides(entry.room, entry)) : entries;
	}
	/** Removes the hidden messages from a page of threads. */
	async hideInThreads(threads, signal) {
		await abortable(this.loaded(), signal);
		for (const thread of threads) {
			if (this.hides(thread.room, thread.message)) delete thread.message;
			if (this.hides(thread.room, thread.last)) delete thread.last;
		}
		return threads;
	}
	/** Requests the list right behind `connect`. It is used only if the client then loads it on that connection. */
	prefetch(conn) {
		if (!this.#enabled) return;
		const rows = listContacts(conn);
		rows.catch(() => {});
		this.#prefetched.set(conn, rows);
	}
	load(conn) {
		if (this.#enabled) this.#loading = this.#load(conn);
	}
	/** Resolves once the list is loaded. Rejects if the client closes first. */
	async loaded() {
		while (this.#enabled && !this.#blocked) await this.#host.session.up(false).then(() => this.#loading);
	}
	async #load(conn) {
		const pushed = this.#pushed = [];
		const current = () => this.#pushed === pushed && conn === this.#host.session.conn;
		for (let n = 0; current(); n++) try {
			const request = this.#prefetched.get(conn) ?? listContacts(conn);
			this.#prefetched.delete(conn);
			const rows = await request;
			if (current()) this.#apply(/* @__PURE__ */ new Set(), [...rows, ...pushed]);
			break;
		} catch (thrown) {
			const error = asError(thrown);
			if (!current()) break;
			if (!error.retryable) {
				conn.restricted = true;
				this.#apply(new Set(this.#blocked), pushed);
				if (this.#required || error.name !== "PERMISSION_DENIED") this.#host.error(error);
				break;
			}
			await new Promise((resolve) => setTimeout(resolve, backoff(n, error.retryAfterMs)));
		}
		if (this.#pushed === pushed) this.#pushed = void 0;
	}
	push(rows) {
		this.#pushed?.push(...rows);
		if (this.#blocked) this.#apply(new Set(this.#blocked), rows);
	}
	#apply(blocked, rows) {
		for (const row of rows) if (row.blocked) blocked.add(row.user);
		else blocked.delete(row.user);
		const before = this.#blocked;
		this.#blocked = blocked;
		if (before?.size !== blocked.size || [...blocked].some((user) => !before.has(user))) this.#host.blocksChanged();
	}
	/** The blocked users, or null until they are loaded. */
	get users() {
		if (!this.#enabled) return [];
		return this.#blocked ? [...this.#blocked] : null;
	}
	/** A text that changes with the users whom the list hides. It is empty if there are none. */
	get signature() {
		if (!this.#enabled) return "";
		return this.#blocked ? [...this.#blocked].join(" ") : "*";
	}
	/** Uses a saved list until the server's is loaded. A cache without one is from a client that hid nothing. */
	restore(users = []) {
		if (this.#enabled && users && !this.#blocked) this.#apply(new Set(users), []);
	}
	clear() {
		this.#blocked = this.#pushed = void 0;
	}
};
// src/overlay.ts
const METHODS = [
	"edit",
	"delete",
	"react",
	"conversation",
	"room.quit"
];
/** @internal Returns whether a write changes a message or a conversation that exists already. */
const isOverlaid = ({ method, amendment }) => METHODS.includes(method) || !!amendment;
const withoutSelector = (key) => key.replaceAll("️", "");
const ownReaction = ({ reactions }, key) => reactions?.find((reaction) => reaction.mine && withoutSelector(reaction.key) === withoutSelector(key));
/** @internal Returns whether a message has the effect of a `react`. */
const hasReacted = (message, { key, end }) => !ownReaction(message, String(key)) === !!end;
function withReaction(message, react) {
	if (hasReacted(message, react)) return message;
	const { reactions: before = [], ...rest } = message;
	const key = String(react.key);
	const held = before.find((reaction) => withoutSelector(reaction.key) === withoutSelector(key));
	const count = (held?.count ?? 0) + (react.end ? -1 : 1);
	const next = react.end ? {
		key: held?.key ?? key,
		count
	} : {
		key: held?.key ?? key,
		count,
		mine: true
	};
	const reactions = (held ? before.map((reaction) => reaction === held ? next : reaction) : [...before, next]).filter((reaction) => reaction.count > 0);
	return reactions.length ? {
		...rest,
		reactions
	} : rest;
}
function withChange(message, { method, params, amendment, at }) {
	if (method === "react") return withReaction(message, params);
	if (method === "delete") {
		const { body, preview, files, text, reactions, mentions, ...rest } = message;
		return {
			...rest,
			deleted: true,
			edited_at: at
		};
	}
	const { body, preview, clear_text } = {
		...params,
		...amendment
	};
	return {
		...message,
		body,
		preview,
		edited_at: at,
		...clear_text && { text: void 0 }
	};
}
/** Returns whether a change is for a message of a log that the client has up to a position. */
function isDue({ data, reply }, message, epoch, position) {
	const { method, params } = data;
	if (method === "send") return !!message.offset && message.client_id === params.client_id;
	if (!message.offset || message.offset !== params.offset || data.epoch && epoch && data.epoch !== epoch) return false;
	return !reply || method === "react" || position < (reply.offset ?? 0);
}
/** @internal Returns a message with the changes of its room, or the message itself if none concerns it. */
function overlayMessage(message, changes, epoch, position) {
	let shown = message;
	for (const change of changes) {
		if (shown.deleted || !isDue(change, message, epoch, position)) continue;
		shown = withChange(shown, change.data);
		if (!change.reply) shown = {
			...shown,
			pending: true
		};
	}
	return shown;
}
function withSettings(row, { params, at }) {
	const { muted_until = row.muted_until, hidden = row.hidden, level = row.level } = params;
	const { pinned = !!row.pinned_at, marked_from } = params;
	const marked = marked_from ? true : params.marked ?? row.marked;
	const settings = {
		muted_until,
		hidden,
		level,
		marked,
		pinned_at: pinned ? row.pinned_at || Math.floor(at) : 0
	};
	return {
		...row,
		...settings,
		marked_from: marked ? marked_from || row.marked_from : 0
	};
}
/** @internal Returns whether a conversation has the effect of a `conversation` command. */
function hasSettings(row, data) {
	return JSON.stringify(withSettings(row, data)) === JSON.stringify(row);
}
function withLast(row, change) {
	const last = row.last;
	const { method } = change.data;
	if (!last || last.deleted || method !== "edit" && method !== "delete") return void 0;
	if (!isDue(change, last, row.epoch, row.head)) return void 0;
	const { body, edited_at, ...changed } = withChange(last, change.data);
	return {
		...row,
		last: changed
	};
}
/** @internal Returns a conversation with the changes of its room, or undefined if the user has left it. */
function overlayConversation(row, changes) {
	let shown = row;
	for (const change of changes) {
		const { data, reply } = change;
		if (data.method === "room.quit") return void 0;
		const next = data.method === "conversation" ? withSettings(shown, data) : withLast(shown, change);
		if (next) shown = Object.freeze(reply ? next : {
			...next,
			pending: true
		});
	}
	return shown;
}
// src/changes.ts
const LINGER_MS = 5e3;
const nameOf = ({ room, user }) => user ? `@${user}` : `#${room}`;
/** Writes with the same subject set the same thing. */
const subjectOf = ({ method, params }) => [
	method,
	nameOf(params),
	params.offset,
	method === "react" ? params.key : Object.keys(params)
].join();
/** Returns the overlaid value of a message or conversation, which keeps its identity while it is unchanged. */
const stable = (original, value) => value === original ? value : reuse(original, [JSON.stringify(value)], () => value);
/**
* @internal
* Knows which changes to lay over each room: the waiting ones, and the confirmed ones whose push has not arrived. If a
* connected client gets no such push, something else has undone the change, so it is dropped after a few seconds.
*/
var Changes = class {
	#host;
	#confirmed = /* @__PURE__ */ new Map();
	#byPlace;
	constructor(host) {
		this.#host = host;
	}
	of({ room, user }) {
		this.#byPlace ??= this.#index();
		if (!this.#byPlace.size) return [];
		return (user ? [nameOf({ room }), nameOf({ user })] : [nameOf({ room })]).flatMap((name) => this.#byPlace?.get(name) ?? []);
	}
	#index() {
		const byPlace = /* @__PURE__ */ new Map();
		const waiting = this.#host.writes.list.filter(({ data }) => isOverlaid(data) && !data.cancelled);
		for (const change of [...this.#confirmed.values(), ...waiting]) {
			const name = nameOf(change.data.params);
			const changes = byPlace.get(name) ?? [];
			changes.push(change);
			byPlace.set(name, changes);
		}
		return byPlace;
	}
	overlayMessages(messages, place, epoch, position) {
		const changes = this.of(place);
		if (!changes.length) return messages;
		return messages.map((message) => stable(message, overlayMessage(message, changes, epoch, position)));
	}
	overlayConversation(row) {
		const shown = overlayConversation(row, this.of(row));
		return shown && stable(row, shown);
	}
	queueChanged() {
		this.#byPlace = void 0;
	}
	/** Keeps showing a write that the server has applied. */
	confirm(data, reply) {
		if (data.method === "room.join") this.#drop((other) => other.data.method === "room.quit");
		if (!isOverlaid(data) || data.method === "send" || data.cancelled) return;
		const subject = subjectOf(data);
		const earlier = this.#confirmed.get(subject);
		clearTimeout(earlier?.timer);
		this.#confirmed.delete(subject);
		if (earlier || !this.#host.hasEffect({
			data,
			reply
		})) this.#confirmed.set(subject, {
			data,
			reply
		});
		this.#byPlace = void 0;
		this.startTimers();
	}
	/** Drops the confirmed changes that a push has brought. */
	check() {
		this.#drop((change) => this.#host.hasEffect(change));
	}
	/** Call it when the client has connected. */
	startTimers() {
		for (const change of this.#confirmed.values()) {
			const expire = () => {
				change.timer = void 0;
				if (this.#host.session.conn) this.#drop((other) => other === change);
			};
			change.timer ??= unref(setTimeout(expire, LINGER_MS));
		}
	}
	clear() {
		this.#drop(() => true);
	}
	#drop(test) {
		const dropped = [...this.#confirmed].filter(([, change]) => test(change));
		if (!dropped.length) return;
		for (const [subject, { timer }] of dropped) {
			clearTimeout(timer);
			this.#confirmed.delete(subject);
		}
		this.#byPlace = void 0;
		this.#host.overlayChanged(dropped.map(([, { data }]) => data.params));
	}
};
// src/conversation.ts
/** @internal */
function withDefaults(settings = {}) {
	const { muted_until = 0, hidden = false, marked = false, marked_from = 0, pinned_at = 0 } = settings;
	return {
		muted_until,
		hidden,
		marked,
		marked_from,
		pinned_at,
		level: settings.level ?? "default"
	};
}
/** @internal Returns the counts of replies and of mentions by name, which a row of an earlier release can lack. */
function replyCounts(row) {
	const { named_mentions = 0, unread_replies = 0, reply_mentions = 0 } = row;
	return {
		named_mentions,
		unread_replies,
		reply_mentions
	};
}
/** @internal Returns a row with all defaults filled in, but without `title` and `members`. */
function conversationOf(row) {
	const { room, user, epoch = "", head = 0, at = 0, read = 0, unread = 0, unread_visible = 0, mentions = 0 } = row;
	return {
		room,
		user,
		epoch,
		head,
		at,
		last: row.last,
		public: row.public,
		...replyCounts(row),
		read,
		unread,
		unread_visible,
		mentions,
		...withDefaults(row.settings)
	};
}
const LAST_FIELDS = [
	"room",
	"offset",
	"from",
	"from_erased",
	"at",
	"count",
	"preview",
	"deleted"
];
/** @internal Returns the part of a message that a conversation has. */
const asLast = (message) => Object.fromEntries(Object.entries(message).filter(([name]) => LAST_FIELDS.includes(name)));
/** @internal */
function titleOf(document) {
	const { title } = document ?? {};
	return typeof title === "string" ? title : void 0;
}
/** @internal Returns whether a conversation is muted or archived. */
const isSilenced = ({ hidden, muted_until }, now) => hidden || muted_until > now;
/** @internal Returns what a conversation adds to the unread total. */
function toTotal(c, now) {
	if (c.hidden) return 0;
	return isSilenced(c, now) ? (c.named_mentions ?? 0) + c.reply_mentions : c.unread_visible + c.unread_replies;
}
/** @internal */
const inListOrder = (a, b) => b.pinned_at - a.pinned_at || b.at - a.at || (a.room < b.room ? -1 : 1);
// src/listsync.ts
const MAX_REFRESH = 200;
/** @internal Returns the users whose names a conversation needs. */
const namedBy = ({ user, last }) => [user, last?.from].filter((id) => id !== void 0);
/**
* @internal
* Tracks what the server believes that the conversation list holds: the token, each row's segment, and the rows that
* have changed on this side since. See docs/reference/sync.md.
*/
var ListSync = class {
	#token;
	#segments = /* @__PURE__ */ new Map();
	#edited = /* @__PURE__ */ new Map();
	#edits = 0;
	#declared = /* @__PURE__ */ new WeakMap();
	get state() {
		return {
			token: this.#token,
			refresh: [...this.#edited.keys()]
		};
	}
	restore({ token, refresh }) {
		this.#token = token;
		for (const room of refresh) this.noteEdit(room);
	}
	/** Makes the next sync return every row. */
	reset() {
		this.#token = void 0;
		this.#segments.clear();
		this.#edited.clear();
	}
	segmentOf(room) {
		return this.#segments.get(room);
	}
	setSegment(room, segment) {
		if (segment) this.#segments.set(room, segment);
		else this.#segments.delete(room);
	}
	/** Notes that a row was added, removed or changed, other than by a sync or a log entry. */
	noteEdit(room) {
		this.#edited.set(room, ++this.#edits);
	}
	request() {
		const usable = this.#token && this.#edited.size <= MAX_REFRESH;
		const refresh = usable && this.#edited.size ? [...this.#edited.keys()] : void 0;
		return {
			params: {
				conversations: true,
				token: usable ? this.#token : void 0,
				refresh
			},
			token: this.#token,
			edits: this.#edits
		};
	}
	/** Returns the command for a connection's `connect`. */
	declare(conn) {
		const request = this.request();
		this.#declared.set(conn, request);
		return request.params;
	}
	/** Returns the request that a page in the reply to `connect` answers, unless the list has changed too much since. */
	requestOf(conn, page) {
		const request = this.#declared.get(conn);
		return page.reset_all || request?.token === this.#token ? request : void 0;
	}
	/** The command for the next page. */
	get next() {
		return {
			conversations: true,
			token: this.#token
		};
	}
	/** Applies all of a page but its rows. */
	apply({ token, reset_all, reset_segments = [], conversations = [] }) {
		this.#token = token ?? this.#token;
		if (reset_all) this.#segments.clear();
		for (const [room, segment] of reset_segments.length ? this.#segments : []) if (reset_segments.includes(segment)) this.#segments.delete(room);
		for (const { room, segment } of conversations) this.setSegment(room, segment);
	}
	/** A sync has returned all that a request asked for. */
	complete({ edits }) {
		for (const [room, edit] of this.#edited) if (edit <= edits) this.#edited.delete(room);
	}
};
// src/listloader.ts
const RELOAD_MS$1 = 1e3;
const FIRST_ROWS = 100;
/** @internal Updates the conversation list with the pages of a `sync`, and repeats a partial or failed one. */
var ListLoader = class {
	/** The sync that has further pages. `unread` is the server's total. */
	running;
	#host;
	#sync;
	#rows;
	#loads = 0;
	#timer;
	constructor(host, sync, rows) {
		this.#host = host;
		this.#sync = sync;
		this.#rows = rows;
	}
	/** Ignores the pages in flight. */
	clear() {
		this.running = void 0;
		this.#loads++;
	}
	stop() {
		clearTimeout(this.#timer);
	}
	/** `first` has the first page, if the reply to `connect` had it. `tries` counts the earlier partial loads. */
	async load(conn, first, tries = 0) {
		this.stop();
		const number = ++this.#loads;
		const current = () => number === this.#loads && conn === this.#host.session.conn;
		const reloadLater = () => {
			this.#timer = setTimeout(() => current() && this.load(conn, void 0, tries + 1), backoff(tries, RELOAD_MS$1));
		};
		if (!this.#rows.begin()) return;
		try {
			await this.#syncPages(conn, first, current, reloadLater);
		} catch (error) {
			this.#rows.fail(asError(error), current());
			this.#host.retry(conn, asError(error), () => void this.load(conn));
		}
	}
	/** Applies the changes since the last sync. A sync shows the list as it was at its start, also on later pages. */
	async #syncPages(conn, first, current, reloadLater) {
		const sync = this.#sync;
		const rows = this.#rows;
		const { names } = rows;
		const declared = first && sync.requestOf(conn, first);
		const request = declared ?? sync.request();
		let release = () => {};
		const firstRows = new Promise((resolve) => release = resolve);
		const running = this.running = {
			conn,
			firstRows,
			unread: void 0
		};
		try {
			let page = declared && first || await conn.call("sync", request.params);
			for (let count = 0; current(); page = await conn.call("sync", sync.next)) {
				running.unread = page.unread;
				sync.apply(page);
				for (const c of page.conversations ?? []) {
					names.set(c.room, namedBy(c));
					rows.take(c);
					if (++count === FIRST_ROWS) release();
				}
				this.#host.namesSynced(page.profiles ?? []);
				if (page.more || !current()) continue;
				if (page.partial) reloadLater();
				else sync.complete(request);
				return rows.finish(!!page.partial);
			}
		} finally {
			release();
			if (this.running === running) this.running = void 0;
			const users = [];
			names.forEach((named, room) => rows.get(room) && users.push(...named));
			if (current()) this.#host.listSynced(users);
		}
	}
};
// src/listview.ts
const MAX_MOVED = 10;
/** Replaces an item of a sorted list. A new message moves it to the top, so the search usually ends at once. */
function move(list, old, next) {
	if (old) list.splice(list.indexOf(old), 1);
	if (!next) return;
	const at = list.findIndex((other) => inListOrder(next, other) < 0);
	list.splice(at < 0 ? list.length : at, 0, next);
}
/** @internal The conversations as the application sees them: in order, with unsent changes, without blocked users. */
var ListView = class {
	/** The rooms that may have changed since `list` was built. */
	dirty = /* @__PURE__ */ new Set();
	#host;
	#rowOf;
	#listed = /* @__PURE__ */ new Map();
	#mutes = /* @__PURE__ */ new Map();
	#list = Object.freeze([]);
	constructor(host, rowOf) {
		this.#host = host;
		this.#rowOf = rowOf;
	}
	get list() {
		this.#update();
		return this.#list;
	}
	#update() {
		const { dirty } = this;
		if (!dirty.size) return;
		const list = [...this.#list];
		const sortsAll = dirty.size > MAX_MOVED;
		for (const room of dirty) {
			const old = this.#listed.get(room);
			const row = this.#rowOf(room);
			const listed = row && this.#host.changes.overlayConversation(this.#hideBlocked(row));
			if (listed) this.#listed.set(room, listed);
			else this.#listed.delete(room);
			if (listed?.muted_until) this.#mutes.set(room, listed.muted_until);
			else this.#mutes.delete(room);
			if (!sortsAll) move(list, old, listed);
		}
		dirty.clear();
		this.#list = Object.freeze(sortsAll ? [...this.#listed.values()].sort(inListOrder) : list);
	}
	/** The times at which the conversations' mutes end or have ended. */
	get muteEnds() {
		this.#update();
		return this.#mutes.values();
	}
	#hideBlocked(c) {
		if (!this.#host.blocks.hides(c.room, c.last)) return c;
		const blocked = this.#host.blocks.has(c.last?.from ?? "");
		return reuse(c, [blocked], () => Object.freeze({
			...c,
			last: void 0,
			...blocked && { last_blocked: true }
		}));
	}
};
// src/savedreads.ts
const LEGACY_KEY$1 = "read";
/** @internal Returns how far this or an earlier page has read a room, if the server may not know that yet. */
function savedRead(writes, legacy, room, epoch) {
	const queued = writes.lastRead(room)?.data;
	const inEpoch = (of, offset = 0) => !of || of === epoch ? offset : 0;
	const old = legacy.get(room);
	return Math.max(inEpoch(queued?.epoch, queued?.params.offset), inEpoch(old?.[0], old?.[1]));
}
/** @internal Removes a user's positions that an earlier release has saved, and returns them. */
function takeLegacyReads(store, owner) {
	let positions = [];
	try {
		const { user, rooms = {} } = JSON.parse(store.getItem(LEGACY_KEY$1) ?? "{}");
		if (user !== owner) return [];
		positions = Object.entries(rooms).filter(([, position]) => Array.isArray(position));
	} catch {}
	store.removeItem(LEGACY_KEY$1);
	return positions;
}
// src/conversations.ts
const UNKNOWN_TARGET$1 = 102;
const REFETCH_MS = 1e3;
const ALL_READ = {
	unread: 0,
	unread_visible: 0,
	mentions: 0,
	named_mentions: 0
};
/**
* @internal
* The user's conversation list. It is synced on each connection, and then a pushed entry advances its row, and a pushed
* row replaces it. A row that neither describes is fetched.
*/
var Conversations = class {
	#host;
	#enabled;
	#rows = /* @__PURE__ */ new Map();
	view;
	loader;
	#notifying = false;
	#clock = 0;
	#loadAt = 0;
	#early = /* @__PURE__ */ new Map();
	#legacyReads = /* @__PURE__ */ new Map();
	#stale = /* @__PURE__ */ new Set();
	#loaded = false;
	#loadedOn;
	#error;
	#sync = new ListSync();
	#timer;
	/** @param enabled If false, there is no list, and only {@link Conversations#read} is used. */
	constructor(enabled, host) {
		this.#enabled = enabled;
		this.#host = host;
		this.view = new ListView(host, (room) => this.get(room));
		this.loader = new ListLoader(host, this.#sync, this);
	}
	/** The pinned ones first, and then the most recently active. Every change creates a new array. */
	get list() {
		return this.view.list;
	}
	/** Call it when the queued changes, the blocked users or the mutes that are in effect have changed. */
	overlayChanged() {
		for (const room of this.#rows.keys()) this.view.dirty.add(room);
		this.#changed();
	}
	/** Removes a last message that has expired. */
	dropLast(room) {
		const row = this.#row(room);
		if (row.shown) this.#show(row, {
			...row.shown,
			last: void 0
		});
	}
	get(room) {
		return this.#rows.get(room)?.shown;
	}
	/** Returns a room's last offset, if the server has confirmed it since the client started. */
	headOf(room) {
		return this.confirmed(room)?.head;
	}
	/** Returns a conversation, if the server has confirmed it since the client started. */
	confirmed(room) {
		return this.#rows.get(room)?.cached ? void 0 : this.get(room);
	}
	/** Returns the ID of the direct room with a user, or "" if none is known. */
	roomOf(user) {
		return this.list.find((c) => c.user === user)?.room ?? "";
	}
	#row(room) {
		const row = this.#rows.get(room) ?? {
			settingsAt: 0,
			confirmedAt: 0
		};
		this.#rows.set(room, row);
		return row;
	}
	/** @param isEdit Whether the next sync could miss the change; see {@link ListSync#noteEdit}. */
	#show(row, c, isEdit = true) {
		const shown = Object.assign({}, c, withDefaults(row.settings), { title: titleOf(c.public) });
		if (shown.read !== row.shown?.read || JSON.stringify(shown) !== JSON.stringify(row.shown)) {
			row.shown = Object.freeze(shown);
			if (isEdit) this.#sync.noteEdit(c.room);
		}
		this.#changed(c.room);
	}
	/** Without a room, only the list's status has changed. */
	#changed(room = "") {
		this.view.dirty.add(room);
		if (this.#notifying || !this.#enabled) return;
		this.#notifying = true;
		queueMicrotask(() => {
			this.#notifying = false;
			this.#host.changed();
		});
	}
	#remove(room) {
		if (this.get(room)) this.#host.described({
			room,
			gone: true
		});
		this.#rows.delete(room);
		this.#sync.setSegment(room, void 0);
		this.#stale.delete(room);
		this.#host.logs.unfollow(room);
		this.#changed(room);
	}
	get progress() {
		return {
			loaded: this.#loaded || this.list.length > 0,
			current: this.#loadedOn === this.#host.session.conn,
			error: this.#error
		};
	}
	/** See {@link Muster#unreadTotal}. */
	get unread() {
		const now = this.#host.session.serverTime();
		const sum = () => this.list.reduce((total, c) => total + toTotal(c, now), 0);
		return this.loader.running?.unread ?? sum();
	}
	/** Returns the list to keep on the device, once it is loaded or a sync can complete it. */
	save() {
		const sync = this.#sync.state;
		if (!this.#loaded && !sync.token) return {};
		const conversations = [];
		for (const row of this.#rows.values()) {
			const { shown, first, large } = row;
			if (!shown) continue;
			const segment = this.#sync.segmentOf(shown.room);
			const ticks = this.#host.receipts.get(shown.room);
			const build = () => ({
				...shown,
				first,
				large,
				segment,
				ticks
			});
			conversations.push(reuse(row, [
				shown,
				first,
				large,
				segment,
				ticks
			], build));
		}
		return {
			conversations,
			sync
		};
	}
	/** Shows a saved list, unless the server has answered first. */
	restore(list, sync) {
		if (!this.#enabled || !list || this.progress.loaded || this.#error) return;
		this.#loaded = true;
		if (sync && !this.#rows.size && !this.loader.running) this.#sync.restore(sync);
		for (const { first, large, segment, ticks, ...c } of list) {
			if (this.#rows.has(c.room)) continue;
			const settings = {
				...c,
				level: c.level === "default" ? void 0 : c.level
			};
			const complete = {
				...c,
				...replyCounts(c)
			};
			this.#show(Object.assign(this.#row(c.room), {
				settings,
				first,
				large,
				cached: true
			}), complete, false);
			if (!this.loader.running) this.#sync.setSegment(c.room, segment);
			if (ticks) this.#host.receipts.update({
				room: c.room,
				epoch: c.epoch,
				ticks
			});
		}
		this.#changed();
	}
	/** Discards the list, and ignores the pages in flight. With an error, the list has failed. */
	clear(error) {
		for (const room of [...this.#rows.keys()]) this.#remove(room);
		[this.#loaded, this.#loadedOn, this.#error] = [
			false,
			void 0,
			error
		];
		this.#sync.reset();
		this.loader.clear();
		this.#loadAt = ++this.#clock;
		this.#early = /* @__PURE__ */ new Map();
		this.#legacyReads.clear();
	}
	/** Stops the timers of a closed client. */
	stop() {
		this.loader.stop();
		clearTimeout(this.#timer);
		this.#timer = void 0;
	}
	/** Returns the `sync` for a connection's `connect`. */
	declare(conn) {
		return this.#sync.declare(conn);
	}
	/** Whether a sync has further pages. */
	get syncing() {
		return this.loader.running?.conn === this.#host.session.conn;
	}
	/** The users whose names the list needs. */
	get users() {
		return [].concat(...this.names.values());
	}
	/** By room, the users whose names the list needs. */
	get names() {
		const names = /* @__PURE__ */ new Map();
		for (const { shown } of this.#rows.values()) if (shown) names.set(shown.room, namedBy(shown));
		return names;
	}
	/** Makes the next sync return the conversations that name a user, whose profile has changed in another way. */
	profileChanged(user) {
		for (const [room, users] of this.names) if (users.includes(user)) this.#sync.noteEdit(room);
	}
	/** Starts a load, and returns whether the list is wanted. */
	begin() {
		const { store, writes } = this.#host;
		this.#loadAt = ++this.#clock;
		this.#stale.clear();
		this.#error = void 0;
		for (const [room, [epoch, offset]] of takeLegacyReads(store, writes.user)) if (this.#enabled) this.#legacyReads.set(room, [epoch, offset]);
		else writes.read(room, offset, epoch || void 0);
		return this.#enabled;
	}
	/** Applies a row of a sync. */
	take(c) {
		const began = this.#loadAt;
		const row = this.#row(c.room);
		const { shown, confirmedAt, settingsAt } = row;
		const wasPushed = confirmedAt > began;
		if (c.gone) return wasPushed ? void 0 : this.#remove(c.room);
		if (wasPushed && !shown) return;
		if (settingsAt <= began) row.settings = c.settings;
		if (wasPushed && shown) this.#show(row, {
			...shown,
			members: shown.members ?? c.members
		});
		else this.#apply(row, c, "sync");
		if (wasPushed || settingsAt > began) this.#sync.noteEdit(c.room);
	}
	/** Confirms or removes the rows that a sync has not returned. After a partial one, they go on counting entries. */
	finish(partial) {
		for (const row of this.#rows.values()) {
			const { shown, first, large, cached, confirmedAt } = row;
			if (!shown || confirmedAt > this.#loadAt) continue;
			const { room, epoch, head, read } = shown;
			if (partial ? cached : !this.#sync.segmentOf(room)) continue;
			const ticks = this.#host.receipts.get(room);
			this.#apply(row, {
				room,
				epoch,
				head,
				read,
				first,
				large,
				ticks,
				acked: head
			}, "confirmation");
		}
		this.#loadedOn = partial ? void 0 : this.#host.session.conn;
		this.#changed();
		if (partial) return;
		this.#rows.forEach(({ confirmedAt }, room) => confirmedAt < this.#loadAt && this.#remove(room));
		this.#loaded = true;
		this.#early = void 0;
		this.#legacyReads.clear();
		this.#refetchStale();
	}
	/** A load has failed, for good unless the error is retryable. */
	fail(error, isCurrent) {
		if (isCurrent && !error.retryable) this.clear(error);
		this.#changed();
	}
	/** Fetches a conversation again if it has not counted the entries up to an offset. */
	catchUp(room, epoch, offset) {
		const c = this.syncing ? void 0 : this.confirmed(room);
		if (c && (c.epoch !== epoch || c.head < offset)) this.refresh(room);
	}
	/** Fetches a conversation again if it is listed, at most once per second. */
	refresh(room) {
		if (this.get(room)) this.#stale.add(room);
		this.#refetchStale();
	}
	#refetchStale() {
		const { conn } = this.#host.session;
		if (!conn || this.#timer || !this.#stale.size) return;
		this.#timer = setTimeout(() => {
			this.#timer = void 0;
			this.#refetchStale();
		}, REFETCH_MS);
		const askedAt = this.#clock;
		for (const room of this.#stale) conn.call("read", {
			room,
			offset: 0
		}, void 0, { background: true }).then((c) => conn === this.#host.session.conn && this.#update(c, askedAt), (error) => error.retryable && this.refresh(room));
		this.#stale.clear();
	}
	push(c) {
		if (!this.#enabled) return this.#host.described(c);
		if (c.gone) this.#remove(c.room);
		if (c.gone) this.#sync.noteEdit(c.room);
		const row = this.#row(c.room);
		if (c.gone) row.confirmedAt = ++this.#clock;
		if (c.settings) [row.settings, row.settingsAt] = [c.settings, ++this.#clock];
		if (c.epoch) row.pushedAt = ++this.#clock;
		if (c.epoch) this.#apply(row, c, "push");
		else if (row.shown) this.#show(row, row.shown);
	}
	/** Applies a reply about a conversation, unless the user has left it or it has been pushed since the request. */
	#update(c, askedAt) {
		const row = this.#rows.get(c.room);
		if (c.epoch && row?.shown && (row.pushedAt ?? 0) <= askedAt) this.#apply(row, c);
	}
	/** Applies the server's description of a conversation, which may be older than what is shown. */
	#apply(row, c, source = "reply") {
		const pushed = source === "push";
		const { room, epoch = "", head = 0, read = 0 } = c;
		const { logs, writes } = this.#host;
		const shown = row.shown?.epoch === epoch && !row.cached ? row.shown : void 0;
		row.cached = false;
		row.confirmedAt = ++this.#clock;
		if (c.large) logs.unfollow(room);
		else logs.follow(room, {
			epoch,
			offset: shown?.head ?? (this.#early ? this.#early.get(room) ?? head : read)
		});
		row.large = c.large;
		this.#host.described(c, source === "confirmation", pushed && !!shown && head <= shown.head);
		if (head < Math.max(shown?.head ?? 0, row.uncounted ?? 0)) this.#stale.add(room);
		this.#refetchStale();
		row.uncounted = 0;
		if (shown && head < shown.head) return this.#show(row, shown);
		const members = c.members ?? row.shown?.members;
		row.first = c.first;
		const known = Math.min(head, savedRead(writes, this.#legacyReads, room, epoch));
		if (read < known) writes.read(room, known, epoch);
		else if (source === "confirmation") return;
		const next = {
			...source === "confirmation" ? row.shown : conversationOf(c),
			read: Math.max(read, known),
			...read < known && known >= head && ALL_READ
		};
		this.#show(row, members ? {
			...next,
			members
		} : next, source === "reply" || pushed);
		if (read < known) this.#sync.noteEdit(room);
	}
	/** Advances a row by a pushed entry. If more of it changes, the server pushes the row or it is fetched. */
	count(entry) {
		if (!this.#enabled) return;
		const { room, offset, from, at, targets } = entry;
		const row = this.#row(room);
		const { shown } = row;
		if (!shown || row.cached || row.confirmedAt < this.#loadAt) {
			row.uncounted = Math.max(row.uncounted ?? 0, offset);
			if (!this.#early?.has(room)) this.#early?.set(room, offset - 1);
			return;
		}
		if (offset <= shown.head) return;
		if (offset > shown.head + 1 || unstatedBy(entry).has("read")) this.refresh(room);
		if (offset > shown.head + 1) return void (row.uncounted = offset);
		const next = {
			...shown,
			head: offset
		};
		const target = targets?.find((message) => message.offset === shown.last?.offset);
		if (target) next.last = asLast(target);
		if (isMessage(entry) && !entry.thread_only && !entry.only) {
			const added = from === this.#host.writes.user ? 0 : 1;
			next.at = at;
			next.last = asLast(entry);
			next.unread += added;
			next.unread_visible += added;
		}
		this.#show(row, next, false);
	}
	/** Marks a room as read up to an offset of an epoch, by default entirely. */
	read(room, offset, epoch = this.get(room)?.epoch) {
		const { writes } = this.#host;
		const row = this.#rows.get(room);
		const shown = row?.shown;
		if (this.#host.changes.of({ room }).flatMap(({ data }) => data.params.marked ?? (data.params.marked_from ? true : [])).pop() ?? shown?.marked) writes.addDetached("conversation", {
			room,
			marked: false
		});
		const to = offset ?? shown?.head;
		if (to === void 0) return;
		if (row && shown) {
			const { last } = shown;
			const earlier = !!last && last.offset < shown.read && last.from !== writes.user && !row.readAt;
			if (Math.min(to, shown.head) <= shown.read && !earlier) return;
			row.readAt = ++this.#clock;
			if (to >= shown.head) this.#show(row, {
				...shown,
				read: shown.head,
				...ALL_READ
			});
		}
		writes.read(room, Math.min(to, shown?.head ?? to), epoch);
	}
	/** Applies the result of a queued `read`. Returns whether its error needs no report. */
	readSettled({ params: { room = "" } }, reply, error) {
		if (reply) this.#update(reply, this.#rows.get(room)?.readAt ?? 0);
		if (error?.code === UNKNOWN_TARGET$1) return this.#enabled;
		if (error) this.refresh(room);
		return false;
	}
};
// src/expiry.ts
const MAX_WAIT_MS = 864e5;
/**
* @internal
* Applies what changes with time alone, also without a connection: messages expire, and mutes end. It has one timer,
* which does not run in the background.
*/
var Expiry = class {
	#host;
	#fetches;
	#limits = /* @__PURE__ */ new Map();
	#asked = /* @__PURE__ */ new Set();
	#muteEndsAt = 1e400;
	#dueAt = 1e400;
	#timer;
	#isChecking = false;
	/** @param fetches Whether messages stay on the device, so that a room's limit is worth a request. */
	constructor(host, fetches) {
		this.#host = host;
		this.#fetches = fetches;
	}
	/** Returns the limits of the rooms that the client has something of. */
	save() {
		const { conversations, logs, saved } = this.#host;
		const limited = [...this.#limits].filter(([room]) => conversations.get(room) || logs.get(room) || saved.has(room)).filter(([, [keepMs]]) => keepMs < Number.MAX_SAFE_INTEGER);
		return limited.length ? Object.fromEntries(limited) : void 0;
	}
	restore(retention = {}) {
		for (const [room, limit] of Object.entries(retention)) if (Array.isArray(limit)) this.#learn(room, ...limit);
	}
	clear() {
		this.#limits.clear();
		this.#asked = /* @__PURE__ */ new Set();
	}
	/** Fetches the limit of a room that has been entered, once. Later changes are entries of its log. */
	entered(room) {
		const { conn } = this.#host.session;
		const asked = this.#asked;
		if (!this.#fetches || !conn || asked.has(room) || !this.#host.logs.windowOf(room)) return;
		asked.add(room);
		conn.call("room.get", { room }, void 0, { background: true }).then(({ settings, head = 0 }) => {
			if (asked !== this.#asked) return;
			this.#limits.set(room, [settings?.keep_ms || Number.MAX_SAFE_INTEGER, head]);
			this.#host.savedChanged();
			this.checkSoon();
		}, ({ retryable }) => retryable && asked.delete(room));
	}
	#learn(room, keepMs, offset) {
		if (offset > (this.#limits.get(room)?.[1] ?? -1)) this.#limits.set(room, [keepMs, offset]);
	}
	/** Call it when messages, conversations, the connection or the visibility have changed. */
	checkSoon() {
		if (this.#isChecking) return;
		this.#isChecking = true;
		queueMicrotask(() => {
			this.#isChecking = false;
			this.check();
		});
	}
	check() {
		const { session, logs, conversations } = this.#host;
		const now = session.serverTime();
		for (const { id, copy } of logs.entered) for (const { changed, offset } of copy?.entries ?? []) if (changed?.settings?.keep_ms) this.#learn(id, changed.settings.keep_ms, offset);
		let next = 1e400;
		for (const [room, [keepMs]] of this.#limits) next = Math.min(next, this.#dropUntil(room, now - keepMs) + keepMs);
		if (this.#muteEndsAt <= now) conversations.overlayChanged();
		this.#muteEndsAt = 1e400;
		for (const until of conversations.view.muteEnds) if (until > now) this.#muteEndsAt = Math.min(this.#muteEndsAt, until);
		this.#setTimer(session.begun && !session.suspended ? Math.min(next, this.#muteEndsAt) : 1e400, now);
	}
	/** Drops a room's messages up to a time, and returns the time of the oldest one that is left. */
	#dropUntil(room, time) {
		const { logs, saved, conversations } = this.#host;
		const windows = logs.windowsOf(room);
		const drop = (copy) => !!copy?.dropUntil(time);
		for (const window of windows) {
			const hasStandIn = window.standIn?.some(({ at }) => at <= time);
			if (hasStandIn) window.standIn = window.standIn?.filter(({ at }) => at > time);
			if (drop(window.copy) || hasStandIn) this.#host.show(window);
		}
		if (drop(saved.get(room))) this.#host.savedChanged();
		if ((conversations.get(room)?.last?.at ?? 1e400) <= time) conversations.dropLast(room);
		const oldest = [saved.get(room), ...windows.map(({ copy }) => copy)].map((copy) => copy?.entries[0]);
		return Math.min(...[...oldest, conversations.get(room)?.last].map((entry) => entry?.at ?? 1e400));
	}
	#setTimer(dueAt, now) {
		if (dueAt === 1e400 && this.#dueAt === 1e400) return;
		clearTimeout(this.#timer);
		this.#dueAt = dueAt;
		if (dueAt < 1e400) this.#timer = unref(setTimeout(() => this.check(), Math.min(dueAt - now + 1, MAX_WAIT_MS)));
	}
};
// src/put.ts
const CHUNK$1 = 65536;
const MIN_BYTES_PER_MS = 16.384;
/** @internal Sends an HTTP PUT. A response ends it, even if the body has not been sent. */
function put(request) {
	const { signal, stallMs, data } = request;
	return new Promise((resolve, reject) => {
		if (signal.aborted) throw reasonOf(signal);
		const attempt = new AbortController();
		let timer;
		const end = (status, stalled = false) => {
			if (signal.aborted) reject(reasonOf(signal));
			resolve({
				status,
				stalled
			});
			clearTimeout(timer);
			signal.removeEventListener("abort", cancel);
			attempt.abort();
		};
		const cancel = () => end(0);
		const watch = (ms) => {
			clearTimeout(timer);
			timer = setTimeout(() => end(0, true), ms);
		};
		const progress = (sent) => {
			if (attempt.signal.aborted) return;
			watch(stallMs);
			if (sent) request.progress(sent);
		};
		signal.addEventListener("abort", cancel);
		watch(stallMs + data.size / MIN_BYTES_PER_MS);
		(typeof XMLHttpRequest === "function" ? putWithXhr : putWithFetch)({
			...request,
			signal: attempt.signal,
			progress
		}).then(end, cancel);
	});
}
/** In browsers, only XMLHttpRequest reports the progress of an upload. */
function putWithXhr({ url, headers, data, signal, progress }) {
	return new Promise((resolve) => {
		const xhr = new XMLHttpRequest();
		xhr.open("PUT", url);
		for (const { name, value } of headers) xhr.setRequestHeader(name, value);
		xhr.upload.onprogress = ({ loaded }) => progress(loaded);
		xhr.onreadystatechange = () => xhr.status && resolve(xhr.status);
		xhr.onloadend = () => resolve(xhr.status);
		signal.addEventListener("abort", () => xhr.abort());
		progress(0);
		xhr.send(data);
	});
}
async function putWithFetch({ url, headers, data, signal, progress }) {
	const pairs = headers.map(({ name, value }) => [name, value]);
	const body = observed(data, progress);
	return (await fetch(url, {
		method: "PUT",
		headers: pairs,
		body,
		signal,
		credentials: "omit"
	})).status;
}
/**
* Returns a copy of a Blob that reports how much Node's fetch has read of it. Unlike a stream, a Blob is sent with its
* length, which stores require. Other platforms don't call `stream`, and report no progress.
*/
function observed(data, progress) {
	const stream = () => {
		let sent = 0;
		progress(0);
		const pull = async (controller) => {
			progress(sent);
			const chunk = new Uint8Array(await data.slice(sent, sent + CHUNK$1).arrayBuffer());
			sent += chunk.length;
			if (chunk.length) controller.enqueue(chunk);
			else controller.close();
		};
		return new ReadableStream({ pull }, { highWaterMark: 0 });
	};
	return Object.assign(data.slice(0, data.size, data.type), { stream });
}
// src/uploadnotes.ts
const KEY = "uploads";
/**
* @internal
* Keeps the IDs of recent uploads across a reload. The server counts each reservation toward the user's quota for
* hours, so the next page should use it instead of making another.
*/
var UploadNotes = class {
	#store;
	#session;
	constructor(store, session) {
		this.#store = store;
		this.#session = session;
	}
	get(key) {
		return this.#read().find(([other]) => other === key)?.[1];
	}
	/** Saves an ID until a time on the server's clock. */
	set(key, id, expiresAt) {
		this.#replace(key, [[
			key,
			id,
			expiresAt
		]]);
	}
	delete(key) {
		this.#replace(key, []);
	}
	clear() {
		this.#store.removeItem(KEY);
	}
	#read() {
		try {
			return JSON.parse(this.#store.getItem(KEY) ?? "[]").filter(([, , expiresAt]) => expiresAt > this.#session.serverTime());
		} catch {
			return [];
		}
	}
	#replace(key, added) {
		const notes = [...this.#read().filter(([other]) => other !== key), ...added];
		if (notes.length) this.#store.setItem(KEY, JSON.stringify(notes));
		else this.clear();
	}
};
// src/files.ts
const MAX_ATTEMPTS = 8;
const RENEW_MS = 6e4;
const STALL_MS = 6e4;
const ALREADY_STORED = 412;
const MAY_HAVE_EXPIRED = [
	400,
	401,
	403
];
const TEMPORARY = [
	0,
	408,
	409,
	429
];
/** @internal Uploads files, and caches their download URLs. */
var Files = class {
	notes;
	#session;
	#device;
	#stallMs;
	#uploads = /* @__PURE__ */ new Set();
	#running = /* @__PURE__ */ new WeakMap();
	#reservations = /* @__PURE__ */ new Map();
	#cache = /* @__PURE__ */ new Map();
	constructor({ session, ownStore, device }, stallMs = STALL_MS) {
		this.notes = new UploadNotes(ownStore, session);
		this.#session = session;
		this.#device = device;
		this.#stallMs = stallMs;
	}
	/** Makes a URL absolute, because a single node returns only a path. React Native's `URL` cannot do this. */
	#resolve(url) {
		const [origin = ""] = /^https?:\/\/[^/?#]*/.exec(this.#session.url.replace(/^ws/, "http")) ?? [];
		return url.startsWith("/") ? origin + url : url;
	}
	/** See {@link Muster#upload}. It bypasses the write queue, because the bytes do not survive a reload. */
	async upload(place, data, options) {
		const { signal } = options;
		if (signal?.aborted) throw reasonOf(signal);
		if (typeof data?.size !== "number") throw new MusterError({
			code: 107,
			name: "BAD_REQUEST",
			message: "upload: the data must be a Blob or a File"
		});
		const controller = new AbortController();
		let reason;
		const abort = (why) => {
			reason = why;
			controller.abort();
		};
		const cancel = () => signal && abort(reasonOf(signal));
		signal?.addEventListener("abort", cancel);
		this.#uploads.add(abort);
		const listeners = /* @__PURE__ */ new Set([options.onProgress]);
		const onProgress = (sent, total) => {
			for (const listener of listeners) listener?.(sent, total);
		};
		const result = this.#upload(place, data, {
			...options,
			onProgress,
			signal: controller.signal
		}).catch((error) => {
			throw controller.signal.aborted ? reason : error;
		});
		this.#running.set(data, {
			place,
			result,
			listeners,
			abort
		});
		try {
			return await result;
		} finally {
			signal?.removeEventListener("abort", cancel);
			this.#uploads.delete(abort);
			this.#reservations.delete(controller.signal);
			if (this.#running.get(data)?.result === result) this.#running.delete(data);
		}
	}
	/** Uploads a message's file. If it is already on its way to the same place, the message takes that upload over. */
	takeOver(place, data, options) {
		const running = this.#running.get(data);
		const { signal, onProgress } = options;
		const isSame = running && running.place.room === place.room && running.place.user === place.user;
		const result = isSame ? running.result : this.upload(place, data, options);
		this.#running.delete(data);
		if (isSame) {
			running.listeners.add(onProgress);
			signal.addEventListener("abort", () => running.abort(reasonOf(signal)));
		}
		return result;
	}
	/** Reserves a file. At first, it prefers what this tab has reserved for an upload that was interrupted. */
	async #reserve(params, signal) {
		const note = JSON.stringify([
			this.#device.id,
			params.user || params.room,
			params.name,
			params.type,
			params.size
		]);
		const earlier = !this.#reservations.has(signal) && this.notes.get(note);
		const resumed = !!earlier && ![...this.#reservations.values()].includes(earlier);
		const client_id = resumed ? earlier : messageId(this.#session.serverTime());
		this.#reservations.set(signal, client_id);
		const reply = await request(this.#session, "upload", {
			...params,
			client_id
		}, signal);
		if (resumed && !reply.url) return this.#reserve(params, signal);
		this.notes.set(note, client_id, reply.expires_at - RENEW_MS);
		return {
			...reply,
			note,
			resumed
		};
	}
	async #upload(place, data, options) {
		const session = this.#session;
		const { name = data.name || "file", type = data.type, onProgress, signal } = options;
		const { size } = data;
		let sent = 0;
		const progress = (bytes) => {
			sent = bytes;
			onProgress?.(sent, size);
		};
		const params = {
			...place,
			name,
			type: type || void 0,
			size
		};
		let reserved;
		for (let failures = 0, breaks = 0, renewed = false;;) {
			await abortable(session.up(false), signal);
			const now = session.serverTime();
			if (!reserved || now > reserved.expires_at - RENEW_MS) reserved = await this.#reserve(params, signal);
			const { file, url, headers = [] } = reserved;
			progress(0);
			const { conn } = session;
			const stallMs = this.#stallMs;
			const { status, stalled } = await put({
				url: this.#resolve(url),
				headers,
				data,
				signal,
				stallMs,
				progress
			});
			if (status === ALREADY_STORED && reserved.resumed) {
				reserved = void 0;
				continue;
			}
			if (status >= 200 && status < 300 || status === ALREADY_STORED) {
				this.notes.delete(reserved.note);
				if (sent < size) progress(size);
				return file;
			}
			if (MAY_HAVE_EXPIRED.includes(status) && !renewed) {
				[reserved, renewed] = [void 0, true];
				continue;
			}
			breaks = !status && !stalled && sent > 0 && sent < size ? breaks + 1 : 0;
			if (breaks === 2) [reserved, breaks] = [void 0, 0];
			const retryable = status >= 500 || TEMPORARY.includes(status);
			if (conn === session.conn) failures++;
			if (!retryable || failures >= MAX_ATTEMPTS) throw uploadFailed(name, {
				status,
				stalled
			}, retryable);
			await abortable(new Promise((resolve) => setTimeout(resolve, backoff(failures))), signal);
		}
	}
	/** Fails all uploads, because the client has closed or another user has connected. */
	abortUploads(cause = new MusterError({
		name: "CLOSED",
		message: "the client was closed"
	})) {
		for (const abort of this.#uploads) abort(cause);
	}
	/** See {@link Muster#fileUrls}. */
	urls(room, offset) {
		const key = `${offset} ${room}`;
		const now = this.#session.serverTime();
		const cached = this.#cache.get(key);
		if (cached && now < cached.renewAt) return cached.urls;
		this.#cache.delete(key);
		for (const [old, { renewAt }] of this.#cache) {
			if (now < renewAt) break;
			this.#cache.delete(old);
		}
		const urls = request(this.#session, "download", {
			room,
			offset
		}).then(({ files = [], expires_at }) => {
			entry.renewAt = expires_at - RENEW_MS;
			return Object.freeze(files.map(({ file, url }) => ({
				file,
				url: this.#resolve(url),
				expires_at
			})));
		}, (error) => {
			entry.renewAt = 0;
			throw error;
		});
		const entry = {
			room,
			urls,
			renewAt: 1e400
		};
		this.#cache.set(key, entry);
		return urls;
	}
	/** Discards the cached URLs of a message, of a room, or of all rooms. */
	forgetUrls(room, offset) {
		if (offset) this.#cache.delete(`${offset} ${room}`);
		else for (const [key, entry] of this.#cache) if (room === void 0 || entry.room === room) this.#cache.delete(key);
	}
};
function uploadFailed(name, { status, stalled }, retryable) {
	return new MusterError({
		name: "UPLOAD_FAILED",
		message: `cannot upload ${name}: the file store ${status ? `returned HTTP ${status}` : stalled ? "stalled" : "did not respond; check its address and its CORS rules"}`,
		retryable
	});
}
// src/filter.ts
/** @internal Returns whether the pages of a window skip entries. */
const isFiltered = ({ top_level, thread }) => !!(top_level || thread);
/** @internal Returns the fields that make `history` apply a filter. */
const queryOf = ({ top_level, thread }) => ({
	top_level,
	thread
});
/** @internal Returns whether a window lists an entry. */
function lists(filter, entry) {
	if (!isFiltered(filter)) return isListed$1(entry);
	const reply_to = entry.reply_number ? entry.reply_to : void 0;
	return isMessage(entry) && (entry.offset === filter.thread || listsMessage(filter, {
		...entry,
		reply_to
	}));
}
/** @internal Returns whether a new message belongs in a window. */
function listsMessage(filter, { reply_to, in_room }) {
	if (filter.thread) return reply_to === filter.thread;
	return !filter.top_level || filter.threads === false || !reply_to || !!in_room;
}
// src/jumps.ts
const turns = /* @__PURE__ */ new WeakMap();
/** @internal See {@link Muster#jump}. */
async function jump(chat, window, to) {
	const room = window.id;
	await window.loaded();
	if (to instanceof Date) {
		const query = {
			room,
			at: Math.max(to.getTime(), 1),
			limit: 1,
			...queryOf(window.filter)
		};
		return jumpTo(chat, window, (await request(chat.session, "history", query)).from);
	}
	if (to !== "unread") return jumpTo(chat, window, to === "latest" ? void 0 : to);
	await chat.blocks.loaded();
	const listed = chat.conversations.confirmed(room);
	const { read = 0, settings } = listed ? {
		read: listed.read,
		settings: listed
	} : await request(chat.session, "read", {
		room,
		offset: 0
	});
	const marked = settings?.marked_from || 1e400;
	const counts = (m) => m.from !== chat.writes.user && !m.thread_only;
	const isUnread = (m) => (m.offset === marked || counts(m)) && !chat.blocks.hides(room, m);
	return jumpTo(chat, window, Math.min(read + 1, marked), isUnread);
}
/** @internal Makes a window that has just opened show a place first. */
function openAt(chat, window, at) {
	window.standIn = [];
	window.pagesForward = true;
	chat.standInIfOffline(window);
	const isOpening = () => !window.closed && (window.openedAt ?? at) === at;
	const arrive = () => {
		if (!isOpening()) return;
		window.standIn = void 0;
		chat.show(window);
	};
	const attempt = () => {
		if (!isOpening()) return;
		if (!window.hasPage) return void window.nextChange().then(attempt);
		jump(chat, window, at).then(arrive, (error) => {
			if (error.retryable) return setTimeout(attempt, backoff(3, error.retryAfterMs));
			if (error.code && chat.session.begun) return arrive();
			window.nextChange().then(attempt);
		});
	};
	attempt();
}
/**
* Moves a window to the first message at or after an offset that passes a test, and returns the message's offset.
* Without an offset, it moves to the latest page. If the window is reloaded meanwhile, it starts again.
*/
async function jumpTo(chat, window, offset, test) {
	const turn = {};
	turns.set(window, turn);
	const { version, hasPage } = window;
	const { length } = window.messages;
	const found = offset === void 0 || offset > window.head ? void 0 : await find(window, offset, test);
	if (found === void 0) await moveToEnd(window);
	if ((!hasPage || version !== window.version) && !window.closed) {
		await window.loaded();
		return turns.get(window) === turn ? jumpTo(chat, window, offset, test) : void 0;
	}
	window.anchor = found;
	if (found !== window.room.anchor || length !== window.messages.length) chat.show(window);
	return found;
}
async function find(window, offset, test = () => true) {
	await window.moveTo(offset);
	for (let to;; to = window.copy?.to, await window.loadNewer()) {
		const found = window.messages.find((m) => m.offset >= offset && isMessage(m) && test(m));
		if (found) window.inside = true;
		if (found || !window.hasNewer || to === window.copy?.to) return found?.offset;
	}
}
async function moveToEnd(window) {
	if (window.hasNewer) return void await window.moveTo();
	window.inside = false;
	window.keepNewest();
}
/** A pushed message is the same for all users, so its reactions lack `mine`. */
function withOwnReactions(target, held) {
	const own = (held.reactions ?? []).filter(({ mine }) => mine).map(({ key }) => key);
	const reactions = target.reactions?.map((r) => own.includes(r.key) ? {
		...r,
		mine: true
	} : r);
	return reactions ? {
		...target,
		reactions
	} : target;
}
/** Chunks are not entries, so a reply can have less of a streamed text than the copy. */
function isShorterStream(fetched, held) {
	return !!fetched.open && !!held?.open && (fetched.text ?? "").length < (held.text ?? "").length;
}
/**
* @internal
* A copy of the offsets `from` to `to` of a room's log, as `history` returns them, for an open or a saved window.
*
* Its entries reflect the log up to `position`, which is never below `to`. The client computes no message: a pushed
* entry is appended or replaces its targets, and anything else leaves the copy behind until a sync has updated it.
*/
var Copy = class {
	#floor = 0;
	epoch;
	#filter;
	entries;
	from;
	to;
	position;
	/** Whether older entries exist. */
	more;
	/** The highest offset that the log is known to have. */
	head;
	/** A page with a lower head may lack a change that the copy has seen, so it can't be added. */
	changedAt;
	/** Whether a sync is in flight. Its reply would undo the entries taken meanwhile. */
	syncing = false;
	constructor({ epoch, first, last, stopsAt, more, messages, filter = {} }) {
		this.epoch = epoch;
		this.#filter = filter;
		this.entries = this.select(messages);
		this.from = first;
		this.to = stopsAt ?? last;
		this.position = this.head = this.changedAt = last;
		this.more = more;
	}
	/** Whether the copy has stopped taking new entries. They still change its messages. */
	get hasNewer() {
		return this.to < this.position;
	}
	get isBehind() {
		return this.position < this.head;
	}
	/** Returns the newest entries that pass a test, in the form that the constructor takes. */
	save(keeps = (_) => true) {
		const { epoch, position: last } = this;
		const all = this.entries.filter(keeps);
		const messages = all.slice(-100);
		const isCut = messages.length < all.length;
		return {
			epoch,
			first: isCut ? messages[0]?.offset ?? 0 : this.from,
			last,
			stopsAt: this.hasNewer ? this.to : void 0,
			more: this.more || isCut,
			messages,
			filter: this.#filter
		};
	}
	/** Removes the entries that a new filter leaves out. */
	setFilter(filter) {
		this.#filter = filter;
		this.entries = this.select(this.entries);
	}
	select(entries = []) {
		return entries.filter((entry) => entry.offset >= this.#floor && lists(this.#filter, entry));
	}
	find(offset) {
		return this.entries.find((entry) => entry.offset === offset);
	}
	/** Notes an offset that the log has. */
	reach(head) {
		this.head = Math.max(this.head, head);
	}
	/** Takes a pushed entry if it is the next one and its results are known. Otherwise the copy falls behind. */
	take(entry) {
		const { offset, targets = [] } = entry;
		this.reach(offset);
		if (this.syncing || offset !== this.position + 1 || unstatedBy(entry).has("history")) return;
		if (!this.hasNewer) this.append([asStored(entry)], offset);
		this.position = offset;
		if (targets.length) this.changedAt = offset;
		for (const target of targets) this.change(target.offset, (held) => withOwnReactions(target, held));
	}
	/** Changes the entry at an offset, if the copy has it. */
	change(offset, change) {
		const held = this.find(offset);
		if (held) this.entries[this.entries.lastIndexOf(held)] = change(held);
	}
	/** Adds the entries after `to`, up to the offset `end`. */
	append(entries, end) {
		this.entries.push(...this.select(entries).filter(({ offset }) => offset > this.to && offset <= end));
		this.to = Math.max(this.to, end);
	}
	/** Adds the page before `from`. */
	prepend({ messages, from, more = false }) {
		this.entries.unshift(...this.select(messages));
		this.from = from;
		this.more = more;
	}
	/** Returns the request for the changes, and with `wantsNew` for the new entries. */
	request(room, wantsNew) {
		const limit = wantsNew && !this.hasNewer ? 100 : void 0;
		return {
			room,
			epoch: this.epoch,
			from: this.from,
			after: this.position,
			limit
		};
	}
	/** Returns whether the reply to a request has left out new entries. */
	isSkippedBy({ from = 1 }) {
		return from > this.position + 1;
	}
	/** Takes the reply to a request that did not discard the copy. If it skips entries, the copy stops before them. */
	merge(synced) {
		const { changed = [], messages, to = 0, head = 0 } = synced;
		const byOffset = new Map(this.entries.map((entry) => [entry.offset, entry]));
		for (const entry of changed) if (entry.offset >= this.from && entry.offset <= this.to && !isShorterStream(entry, byOffset.get(entry.offset))) byOffset.set(entry.offset, entry);
		this.entries = this.select([...byOffset.values()]).sort((a, b) => a.offset - b.offset);
		if (!this.hasNewer && !this.isSkippedBy(synced)) this.append(messages, to);
		this.position = this.changedAt = Math.max(this.position, to);
		this.reach(head);
		this.trim(synced.first);
	}
	/** Takes the lowest offset that the user can read, and returns whether that has changed anything. */
	trim(floor = 0) {
		this.#floor = Math.max(this.#floor, floor);
		if (this.from > this.#floor || this.from === this.#floor && !this.more) return false;
		this.entries = this.select(this.entries);
		this.from = this.#floor;
		this.more = false;
		return true;
	}
	/** Drops the entries before an index. */
	dropBefore(index) {
		if (index <= 0) return;
		this.entries.splice(0, index);
		this.from = this.entries[0]?.offset ?? this.to + 1;
		this.more = true;
	}
	/** Drops the entries before the first that is newer than a time, and returns whether there were any. */
	dropUntil(time) {
		const index = this.entries.findIndex(({ at }) => at > time);
		const count = index < 0 ? this.entries.length : index;
		this.dropBefore(count);
		return count > 0;
	}
	/** Drops the entries from an index on, so that the copy stops before them. */
	dropFrom(index) {
		const [dropped] = this.entries.splice(index);
		if (dropped) this.to = dropped.offset - 1;
	}
};
// src/feed.ts
const MAX_BATCH = 50;
/** A window goes first, and its page may have the missing entries. */
const awaitsWindow = ({ window }) => !!window && !window.room.params.enter_only && (!window.hasPage || window.isVerifying);
/**
* @internal
* Passes the entries of all logs to the application, once and in order. When a log skips a gap, the feed falls behind
* it, and reads in the background, with one request at a time, until it has caught up.
*/
var Feed = class {
	#host;
	#behind = /* @__PURE__ */ new Set();
	#readingOn;
	#noBatchesOn;
	constructor(host) {
		this.#host = host;
	}
	/** Takes a pushed entry. */
	add(log, entry) {
		if (log.cursor?.epoch === log.epoch && entry.offset === log.cursor.offset + 1 && !log.window?.isVerifying) this.#deliver(log, asStored(entry));
		this.check(log);
	}
	/** Takes a page that has every entry from its start on, as far as it continues the cursor. */
	addPage(log, { epoch, from, to = 0, messages = [] }, after = from - 1) {
		const { cursor } = log;
		if (cursor?.epoch !== epoch || after > cursor.offset) return;
		const end = Math.min(to, log.last ?? 0);
		for (const entry of messages) if (entry.offset > cursor.offset && entry.offset <= end) this.#deliver(log, entry);
		if (end > cursor.offset) log.moveCursor(end);
	}
	#deliver(log, entry) {
		if (log.ended) return;
		log.moveCursor(entry.offset);
		log.cursorAt = entry.at;
		this.#host.deliver(entry);
	}
	/** Reads the entries after a log's cursor, or skips them if nobody needs them. */
	check(log) {
		if (!this.#needsReading(log)) return;
		this.#behind.add(log);
		queueMicrotask(() => void this.#read());
	}
	#needsReading(log) {
		const { cursor, epoch, last = 0 } = log;
		if (log.ended || !cursor || cursor.epoch === epoch && cursor.offset >= last) return false;
		if (log.resumed || this.#host.needsEntries(log.id)) return true;
		log.moveCursor(last);
		log.cursorAt = 1e400;
		return false;
	}
	async #read() {
		const { conn } = this.#host.session;
		if (!conn || this.#readingOn === conn) return;
		for (const log of this.#behind) if (!this.#needsReading(log)) this.#behind.delete(log);
		const ready = [...this.#behind].filter((log) => !awaitsWindow(log));
		ready.sort((a, b) => Number(!a.window) - Number(!b.window));
		const logs = ready.slice(0, this.#noBatchesOn === conn ? 1 : MAX_BATCH);
		if (!logs.length) return;
		const rooms = logs.map(({ id, cursor }) => ({
			room: id,
			after: cursor?.offset ?? 0
		}));
		this.#readingOn = conn;
		const results = await this.#fetch(conn, rooms);
		if (conn !== this.#host.session.conn) return;
		this.#readingOn = void 0;
		logs.forEach((log, i) => this.#received(conn, log, rooms[i]?.after ?? 0, results[i]));
		this.#read();
	}
	/** Returns a page or an error for each room, or nothing for one that must be requested again. */
	async #fetch(conn, rooms) {
		const [first, second] = rooms;
		try {
			if (!second) return [await conn.call("history", {
				...first,
				limit: 100
			}, void 0, { background: true })];
			const { pages = [] } = await conn.call("histories", {
				rooms,
				limit: 100
			}, void 0, { background: true });
			return pages.map((page) => page.error ? new MusterError(page.error) : page);
		} catch (thrown) {
			const error = asError(thrown);
			if (!second || error.retryable) return rooms.map(() => error);
			this.#noBatchesOn = conn;
			return [];
		}
	}
	#received(conn, log, after, page) {
		const { cursor } = log;
		if (!page || !cursor || log.ended) return;
		this.#behind.delete(log);
		const retry = (error) => this.#host.retry(conn, error, () => this.check(log));
		if (page instanceof Error) return isNoAccess(page) ? void 0 : retry(page);
		if (page.epoch !== log.epoch) log.reach(page.epoch, page.head);
		if (page.epoch !== cursor.epoch) log.moveCursor(Math.min(cursor.offset, page.began ?? 0));
		else if (page.head <= after) return retry(lagError());
		else this.addPage(log, page.more ? page : {
			...page,
			to: page.head
		}, after);
		this.check(log);
	}
};
// src/log.ts
/**
* @internal
* The end of a persistent room's log, as far as the client knows it. It fetches nothing. Offsets are consecutive, so
* the next entry or reply reveals a gap, and whatever depends on the log then fetches the room.
*/
var Log = class {
	#host;
	id;
	epoch = "";
	/** The highest offset that the client knows of. */
	last;
	/** The last entry that the application has received. In a new log, the first page decides where it starts. */
	cursor;
	/** When that entry was written. */
	cursorAt = 1e400;
	/** The first offset that was pushed. */
	firstPushed;
	/** The application has asked for all entries after a position. */
	resumed = false;
	/** The client no longer follows the room with this log. */
	ended = false;
	/** Set while the room is entered. */
	window;
	constructor(id, host, after) {
		this.id = id;
		this.#host = host;
		if (!after) return;
		this.epoch = after.epoch;
		this.last = after.offset;
		this.moveCursor(after.offset);
	}
	/** Takes the epoch and head of a reply or a conversation. */
	reach(epoch, head) {
		const isNewEpoch = !!this.epoch && epoch !== this.epoch;
		const skips = isNewEpoch || head > (this.last ?? head);
		if (this.cursor && !this.epoch) this.cursor = {
			...this.cursor,
			epoch
		};
		this.epoch = epoch;
		this.last = skips ? head : this.last ?? head;
		if (skips) this.#host.skipped(this, isNewEpoch);
	}
	moveCursor(offset) {
		this.cursor = {
			epoch: this.epoch,
			offset
		};
		if (this.window) this.window.room.position = this.cursor;
	}
};
// src/range.ts
/**
* @internal Returns the entries of a range as one page, with the head of the first. It returns nothing if `fetchPage`
* does, or if the log is too long.
*/
async function fetchRange(range, fetchPage) {
	let all = await fetchPage({
		after: range.from - 1,
		limit: 100
	});
	while (all?.more && (all.to ?? 0) < Math.min(range.to, all.head)) {
		const page = all.head > range.limit ? void 0 : await fetchPage({
			after: all.to,
			limit: 100
		});
		if (!page) return void 0;
		const messages = [...all.messages ?? [], ...page.messages ?? []];
		all = {
			...all,
			messages,
			to: page.to,
			more: page.more
		};
	}
	return all;
}
// src/streamedtexts.ts
/** @internal Keeps the texts of a window's open messages up to date. No sync returns chunks, which are not entries. */
var StreamedTexts = class {
	#window;
	#session;
	#changed;
	#reading = /* @__PURE__ */ new Map();
	constructor(window, session, changed) {
		this.#window = window;
		this.#session = session;
		this.#changed = changed;
	}
	/** Appends a chunk that continues its message, and reads the message again after a gap. */
	take({ offset, at = 0, text = "", body }) {
		this.#change(offset, (held) => {
			const length = size(held.text ?? "");
			if (length < at) this.#read(offset);
			return length === at ? {
				...held,
				text: (held.text ?? "") + text,
				body: body ?? held.body
			} : held;
		});
	}
	/** Reads all open messages again. */
	reread() {
		for (const { offset, open } of this.#window.copy?.entries ?? []) if (open) this.#read(offset);
	}
	#change(offset, change) {
		const { copy, hasPage } = this.#window;
		if (!hasPage || !copy?.find(offset)?.open) return;
		copy.change(offset, change);
		this.#changed();
	}
	/** If this fails, the next chunk tries again, and the stream's last entry has the whole text. */
	async #read(offset) {
		const { conn } = this.#session;
		const isReading = this.#reading.has(offset);
		if (!conn) return;
		this.#reading.set(offset, isReading);
		if (isReading) return;
		const page = await conn.call("history", {
			room: this.#window.id,
			after: offset - 1,
			limit: 1
		}).catch(() => {});
		const isMissed = this.#reading.get(offset);
		this.#reading.delete(offset);
		if (isMissed) this.#read(offset);
		const { text = "", body } = page?.messages?.find((entry) => entry.offset === offset) ?? {};
		if (page?.epoch !== this.#window.copy?.epoch) return;
		this.#change(offset, (held) => text.length > (held.text ?? "").length ? {
			...held,
			text,
			body
		} : held);
	}
};
// src/window.ts
const CAPACITY = 500;
const MAX_JOINED = 1e3;
const MAX_FOLLOWED = 5e3;
const PAGE = 50;
const ENOUGH = 25;
const MAX_HELD = 3e3;
const MAX_PAGES = 40;
/**
* @internal
* Chooses and loads the range of a room or thread that is on screen. An outdated window keeps showing its copy until it
* has fetched a replacement. Only new entries make it drop anything, and never where the user is reading: see "Long
* rooms" in docs/reference/clients.md.
*/
var MessageWindow = class {
	#host;
	#shown = /* @__PURE__ */ new WeakMap();
	#outdated = true;
	#range;
	#doubts = 0;
	#unlogged = 0;
	#joined = 0;
	#sparse = false;
	#needsOlder = false;
	#resumedOn;
	#updatingOn;
	#syncedOn;
	#tasks = Promise.resolve();
	#older;
	#newer;
	#waiting = [];
	id;
	/** Holds the messages for the application. */
	room;
	streams;
	filter;
	/** Unless the window has a page, this is saved or outdated. */
	copy;
	/** Changes whenever the pages in flight are discarded. */
	version = 0;
	closed = false;
	/** Why the log cannot be read. */
	error;
	/** Whether the user is reading somewhere other than at the end. */
	inside = false;
	/** Whether the window has stopped following the log by itself, rather than through a jump. */
	stopped = false;
	/** Whether the application has asked for newer messages, or has opened the window at a message. */
	pagesForward = false;
	/** The offset of the message to which the window has last jumped. */
	anchor;
	/** The option `at` with which the room was last entered. */
	openedAt;
	/** While the window is opening at a message: what to show until it is there. */
	standIn;
	/** @param after The window starts right after this offset, instead of with the latest page. */
	constructor(host, room, filter, after) {
		this.#host = host;
		this.id = room.id;
		this.room = room;
		this.filter = filter;
		this.streams = new StreamedTexts(this, host.session, () => host.show(this));
		if (after !== void 0) this.#range = {
			from: after + 1,
			to: 1e400,
			limit: after + CAPACITY
		};
	}
	/** Whether the window has its contents from the server, rather than from a saved or outdated copy. */
	get hasPage() {
		return !this.#outdated;
	}
	/** Whether the window ends before the log does. */
	get hasNewer() {
		return (this.hasPage || !!this.#range) && !!this.copy?.hasNewer;
	}
	/** Whether the first reply on this connection is outstanding. It may show that the log has a new epoch. */
	get isVerifying() {
		return !!this.#resumedOn && this.#syncedOn !== this.#resumedOn;
	}
	get epoch() {
		return this.#host.logOf(this.id)?.epoch ?? "";
	}
	/** The highest offset that the log is known to have. */
	get head() {
		return this.#host.logOf(this.id)?.last ?? 0;
	}
	get messages() {
		return (this.copy?.entries ?? []).map((entry) => {
			const message = this.#shown.get(entry) ?? {
				...entry,
				key: this.#host.keyOf(entry),
				state: "sent"
			};
			this.#shown.set(entry, message);
			return message;
		});
	}
	progress(conn) {
		return {
			loaded: this.standIn ? !!this.standIn.length : !!this.copy && !this.#filling,
			current: this.#syncedOn === conn && this.hasPage && !this.standIn,
			error: this.error
		};
	}
	#shows = (entry) => isMessage(entry) && !this.#host.hides(entry);
	/** Whether the window has only hidden messages, and is loading older ones. */
	get #filling() {
		const { entries = [], more } = this.copy ?? {};
		return this.#needsOlder && !!more && entries.some(this.#host.hides) && !entries.some(this.#shows);
	}
	/** Returns whether a page has so few messages that the next one is needed too. */
	#isSparse({ messages = [] }) {
		if (!isFiltered(this.filter) && !messages.some(this.#host.hides)) return isSparse(messages);
		return messages.filter((entry) => lists(this.filter, entry) && this.#shows(entry)).length < ENOUGH;
	}
	/** Loads older messages if too few are left on screen after a change of the blocked users. */
	blocksChanged() {
		const { entries = [], more } = this.copy ?? {};
		if (!this.hasPage || !more || !entries.some(this.#host.hides)) return;
		if (entries.filter(this.#shows).length >= ENOUGH) return;
		this.#needsOlder = this.#sparse = true;
		this.update();
	}
	/** Sets whether the window leaves out the replies that stay in their threads. */
	setTopLevel(on) {
		if (on === !!this.filter.top_level) return;
		this.filter = {
			...this.filter,
			top_level: on || void 0
		};
		this.copy?.setFilter(this.filter);
		if (on && this.openedAt !== void 0 && this.inside && !!this.copy?.entries.length) this.#host.show(this);
		else this.outdate(this.copy ? void 0 : this.#range);
	}
	/** Shows saved messages until the first page arrives. Returns false if it is too late for that. */
	restore(saved) {
		const log = this.#host.logOf(this.id);
		if (!log || this.copy || this.#range || this.error || !saved.last) return false;
		if ((log.epoch ||= saved.epoch) !== saved.epoch) return false;
		this.filter = {
			...this.filter,
			threads: saved.filter?.threads
		};
		this.copy = new Copy({
			...saved,
			filter: this.filter
		});
		return true;
	}
	/** Returns the messages to show when the room opens again. */
	save() {
		return this.copy?.position ? this.copy.save((entry) => !this.#host.hides(entry)) : void 0;
	}
	/** Keeps showing the copy, but replaces it: by default with the latest page. */
	outdate(range) {
		this.version++;
		this.#outdated = true;
		this.#range = range;
		this.#needsOlder = this.#sparse = false;
		if (!range) this.#leavePlace();
		if (this.copy) this.#host.show(this);
		this.wake();
		this.update();
	}
	#leavePlace() {
		this.inside = this.stopped = false;
		this.anchor = void 0;
	}
	/** Discards the messages, because the user may not see them. The window stays empty until it is resumed. */
	discard(error) {
		const range = this.copy ? void 0 : this.#range;
		this.copy = this.#resumedOn = void 0;
		this.standIn &&= [];
		this.error = error;
		this.outdate(range);
		this.#host.show(this);
	}
	close() {
		this.closed = true;
		this.copy = this.#resumedOn = void 0;
		this.outdate();
	}
	/** Makes the callers of {@link MessageWindow#loaded} check again. */
	wake() {
		for (const resolve of this.#waiting.splice(0)) resolve();
	}
	/** Resolves after the next page, or when the window is discarded or the client closes. */
	nextChange() {
		return new Promise((resolve) => this.#waiting.push(resolve));
	}
	/** Resolves when the window has a page. Rejects if its room is not entered. */
	async loaded() {
		for (; !this.closed && this.#host.isEntered(this.id); await this.nextChange()) {
			if (this.error) throw this.error;
			if (this.hasPage) return;
		}
		throw notEntered(this.id);
	}
	/** Takes the next entry of the log. The caller shows the result. */
	take(entry) {
		const { copy } = this;
		if (this.filter.top_level && entry.changed?.settings?.threads !== void 0) return this.outdate();
		if (copy && this.hasPage && !this.isVerifying) this.#grow(copy, () => copy.take(entry));
		this.update();
	}
	/** Bounds the window where nobody is reading, after a change that can append entries. */
	#grow(copy, change) {
		const { to, hasNewer } = copy;
		change();
		const added = copy.entries.filter(({ offset }) => offset > to).length;
		this.#joined += added;
		const excess = Math.min(added, this.#joined - MAX_JOINED);
		if (this.inside && this.pagesForward) copy.dropFrom(copy.entries.length - Math.max(excess, 0));
		else if (this.#joined > MAX_FOLLOWED) this.inside = false;
		if (!this.inside && added) this.keepNewest(CAPACITY);
		this.stopped ||= copy.hasNewer && !hasNewer;
	}
	keepNewest(count = PAGE) {
		const { entries = [] } = this.copy ?? {};
		if (entries.length <= count) return;
		const shown = entries.flatMap((entry, i) => this.#host.hides(entry) ? [] : i);
		this.copy?.dropBefore(Math.max(shown.at(-count) ?? 0, entries.length - MAX_HELD));
	}
	/** Takes a reaction of this user, from any of their devices. */
	takeReactions({ offset, reactions }) {
		this.#unlogged++;
		this.copy?.change(offset, ({ reactions: _, ...held }) => reactions?.length ? {
			...held,
			reactions
		} : held);
		this.#host.show(this);
	}
	/** Takes the lowest offset that the user can read. */
	trim(first, isPushed) {
		if (isPushed) this.#unlogged++;
		if (this.copy?.trim(first)) this.#host.show(this);
	}
	/** Fetches what the window has missed, and keeps it up to date on this connection. */
	resume() {
		if (this.closed || !this.#host.isEntered(this.id)) return;
		this.#resumedOn = this.#host.session.conn ?? void 0;
		this.doubt();
	}
	/** Fetches the changes, because some may have been missed. */
	doubt() {
		this.#doubts++;
		this.update();
	}
	/** Fetches what the window lacks. */
	update() {
		const conn = this.#resumedOn;
		if (!conn || conn === this.#updatingOn || !this.#needsUpdate(conn)) return;
		this.#updatingOn = conn;
		queueMicrotask(() => void this.#update(conn));
	}
	#needsUpdate(conn) {
		if (conn !== this.#resumedOn || conn !== this.#host.session.conn) return false;
		return this.#outdated || this.#needsOlder || this.#doubts > 0 || (this.copy?.position ?? 0) < this.head;
	}
	async #update(conn) {
		try {
			while (this.#needsUpdate(conn)) if (!this.copy || this.#outdated) await this.#reload(conn);
			else if (this.#needsOlder) await this.#enqueue(() => this.#loadOlder(conn));
			else await this.#sync(conn, this.copy);
		} catch (error) {
			if (conn !== this.#resumedOn || conn !== this.#host.session.conn) return;
			this.#resumedOn = void 0;
			this.#host.failed(this, conn, asError(error));
		} finally {
			if (this.#updatingOn === conn) this.#updatingOn = void 0;
		}
	}
	async #sync(conn, copy) {
		const [{ version, head }, { from, to }, doubts, unlogged] = [
			this,
			copy,
			this.#doubts,
			this.#unlogged
		];
		const mayStop = copy.hasNewer || this.inside && this.pagesForward;
		const isLongGap = head - copy.position > 100;
		if (isLongGap && !mayStop) return this.#replace(copy);
		const rooms = [copy.request(this.id, !isLongGap)];
		const priority = { background: !this.#host.isOnScreen(this) };
		copy.syncing = true;
		const [synced = { room: this.id }] = (await conn.call("sync", { rooms }, void 0, priority).finally(() => copy.syncing = false)).rooms ?? [];
		if (version !== this.version) return;
		if (synced.error) throw new MusterError(synced.error);
		if (!this.#accepts(synced)) return;
		if (copy !== this.copy || copy.from < from || copy.to > to) return;
		if (synced.discard || copy.isSkippedBy(synced) && !mayStop) return this.#replace(copy);
		if ((synced.head ?? 0) < head) throw lagError();
		this.#grow(copy, () => copy.merge(synced));
		this.#doubts -= doubts;
		if (unlogged !== this.#unlogged) this.#doubts++;
		this.#syncedOn = conn;
		this.streams.reread();
		this.#host.synced(synced);
		this.#host.show(this);
	}
	/** Replaces a copy that no sync can update. A reader further up stays in place. */
	#replace(copy) {
		if (!this.inside) return this.outdate();
		const follows = !copy.hasNewer && (!this.pagesForward || this.head - copy.to <= 100);
		const limit = follows ? copy.to + MAX_FOLLOWED : 1e400;
		this.outdate({
			from: copy.from,
			to: follows ? 1e400 : copy.to,
			limit
		});
	}
	async #reload(conn) {
		const [range, doubts, before] = [
			this.#range,
			this.#doubts,
			this.copy
		];
		if (range && this.head > range.limit) return this.outdate();
		const page = await (range ? fetchRange(range, (query) => this.#fetch(query, conn)) : this.#fetch({}, conn));
		if (!page || this.hasPage) return;
		const copy = this.#open(page, !!range);
		if (range && before) this.stopped ||= copy.hasNewer && !before.hasNewer;
		this.#doubts -= doubts;
		this.#syncedOn = conn;
		this.#host.opened(this, page);
		this.#host.show(this);
		this.wake();
	}
	/** Replaces the copy with the latest page, or with one that was read forward. */
	#open(page, isForward) {
		const { epoch, from: first, head: last, to = 0 } = page;
		const stopsAt = isForward && page.more ? Math.min(to, last) : void 0;
		const more = isForward ? first > (page.first ?? 1) : !!page.more;
		const messages = (page.messages ?? []).filter(({ offset }) => offset <= last);
		this.copy = new Copy({
			epoch,
			first,
			last,
			stopsAt,
			more,
			messages,
			filter: this.filter
		});
		this.#outdated = false;
		this.#range = this.error = void 0;
		this.#joined = 0;
		this.#needsOlder = this.#sparse = !isForward && more && this.#isSparse(page);
		this.#pageAdded(page);
		return this.copy;
	}
	#pageAdded({ first, messages = [] }) {
		this.copy?.trim(first);
		if (messages.some(({ open }) => open)) this.streams.reread();
		this.update();
	}
	/** Returns a page, or nothing if the window has been outdated meanwhile. Without `conn`, the user waits for it. */
	async #fetch(query, conn) {
		const [version, unlogged] = [this.version, this.#unlogged];
		const params = {
			room: this.id,
			...query,
			...queryOf(this.filter)
		};
		const priority = { background: !this.#host.isOnScreen(this) };
		const page = await (conn?.call("history", params, void 0, priority) ?? this.#host.session.call("history", params));
		if (version !== this.version || !this.#accepts(page)) return void 0;
		const { threads = false } = page;
		const relists = this.filter.top_level && this.filter.threads === !threads && this.hasPage;
		this.filter = {
			...this.filter,
			threads
		};
		if (relists) return void this.outdate();
		if (unlogged !== this.#unlogged) this.doubt();
		return page;
	}
	/** Passes on what a reply says about the log, and returns false if that has outdated the window. */
	#accepts({ epoch = "", head = 0 }) {
		const { version } = this;
		this.#host.logOf(this.id)?.reach(epoch, head);
		this.#host.roomSeen(this.id, epoch, head);
		return version === this.version;
	}
	/** Fetches a page to add to a copy. One that is older than a change to the copy is fetched again. */
	async #fetchAdjacent(copy, query, conn) {
		for (;;) {
			const page = await this.#fetch(query, conn);
			if (!page || copy !== this.copy) return void 0;
			if (page.head >= copy.changedAt) return page;
		}
	}
	/** Prepends a page. Calls during a load share it. */
	older() {
		const failed = this.#readInside();
		this.#older ??= this.#enqueue(() => this.#loadOlder().catch(failed)).finally(() => {
			this.#older = void 0;
		});
		return this.#older;
	}
	/** Keeps new entries from moving the window away during a load. The result undoes that if no page has arrived. */
	#readInside() {
		const [from, inside, joined] = [
			this.copy?.from,
			this.inside,
			this.#joined
		];
		[this.inside, this.#joined] = [true, 0];
		return (error) => {
			if (from === this.copy?.from && !this.stopped) {
				this.inside &&= inside;
				this.#joined += joined;
			}
			throw error;
		};
	}
	async #loadOlder(conn) {
		const { copy } = this;
		if (!copy || !this.hasPage) return;
		for (let pages = 0, found = 0; copy.more && found < ENOUGH && pages < MAX_PAGES; pages++) {
			const before = copy.from;
			const page = await this.#fetchAdjacent(copy, {
				before,
				messages_only: this.#sparse || void 0
			}, conn);
			if (!page) return;
			if (copy.from !== before) continue;
			copy.prepend(page);
			this.#sparse = this.#isSparse(page);
			found += this.#sparse ? copy.select(page.messages).filter(this.#shows).length : ENOUGH;
			this.#pageAdded(page);
			this.#host.show(this);
		}
		const wasFilling = this.#filling;
		this.#needsOlder = false;
		if (wasFilling) this.#host.show(this);
	}
	/**
	* Appends pages until one has a message, and returns whether even newer ones exist. Calls during a load share it.
	* Once it has reached the end, the user is reading there.
	*/
	async newer() {
		this.pagesForward = true;
		if (this.hasNewer && !this.hasPage) await this.loaded();
		await this.loadNewer();
		return this.hasNewer;
	}
	loadNewer() {
		this.#newer ??= this.#enqueue(() => this.#loadNewer()).finally(() => {
			this.#newer = void 0;
		});
		return this.#newer;
	}
	async #loadNewer() {
		const { copy } = this;
		if (!copy || !this.hasPage) return;
		for (let pages = 0, found = false; copy.hasNewer && !found && pages < MAX_PAGES; pages++) {
			const page = await this.#fetchAdjacent(copy, {
				after: copy.to,
				limit: pages ? 100 : void 0
			});
			if (!page) return;
			copy.append(page.messages, Math.min(page.to ?? 0, copy.position));
			found = !!page.more && copy.select(page.messages).some(this.#shows);
			this.#joined = 0;
			this.#pageAdded(page);
			this.#host.show(this);
		}
		if (!copy.hasNewer) this.inside = this.stopped = false;
	}
	/** Moves the window to the entries around an offset, or without one to the latest entries. */
	moveTo(offset) {
		return this.#enqueue(async () => {
			const isForward = offset !== void 0;
			const failed = isForward ? this.#readInside() : void 0;
			if (isForward && this.copy && offset >= this.copy.from && offset <= this.copy.to) return;
			const page = await this.#fetch(isForward ? { after: Math.max(offset - 1, 0) } : {}).catch(failed);
			if (!page || !this.hasPage) return;
			this.#leavePlace();
			this.inside = isForward;
			this.#open(page, isForward);
			this.#host.show(this);
			if (isForward) await this.#loadOlder();
		});
	}
	#enqueue(task) {
		const done = this.#tasks.then(task);
		this.#tasks = done.catch(() => {});
		return done;
	}
};
// src/logs.ts
/** @internal The logs of the entered rooms and of the user's conversations, and the windows that show them. */
var Logs = class {
	#host;
	#windowHost;
	#feed;
	#logs = /* @__PURE__ */ new Map();
	#entered = /* @__PURE__ */ new Set();
	#threads = /* @__PURE__ */ new Map();
	#followed = /* @__PURE__ */ new Map();
	constructor(host) {
		this.#host = host;
		this.#feed = new Feed(host);
		this.#windowHost = {
			session: host.session,
			keyOf: (entry) => host.keyOf(entry),
			hides: (entry) => host.hides(entry),
			show: (window) => host.show(window),
			logOf: (room) => this.get(room),
			isEntered: (room) => host.session.begun && !!host.subscriptions.room(room),
			isOnScreen: ({ id, filter }) => !!filter.thread || host.recentRooms.includes(id),
			roomSeen: (room, epoch, head) => this.#roomSeen(room, epoch, head),
			synced: (reply) => this.#synced(reply),
			opened: (window, page) => this.#opened(window, page),
			failed: (window, conn, error) => this.#failed(window, conn, error)
		};
	}
	get(room = "") {
		return this.#logs.get(room);
	}
	/** Returns the window of an entered room. */
	windowOf(room = "") {
		return this.get(room)?.window;
	}
	/** Returns a room's window, followed by those of its open threads. */
	windowsOf(room = "") {
		const window = this.windowOf(room);
		return [...window ? [window] : [], ...this.threadsOf(room)];
	}
	threadsOf(room) {
		return this.#threads.get(room) ?? [];
	}
	/** The windows of the entered rooms. */
	get entered() {
		return [...this.#entered].flatMap((room) => this.windowOf(room) ?? []);
	}
	get #windows() {
		return [...this.entered, ...[...this.#threads.values()].flat()];
	}
	/** Starts showing a thread in `shown`. It loads while the room is entered. */
	openThread(shown, thread) {
		const window = new MessageWindow(this.#windowHost, shown, { thread });
		this.#threads.set(shown.id, [...this.threadsOf(shown.id), window]);
		window.resume();
		return window;
	}
	closeThread(window) {
		const others = this.threadsOf(window.id).filter((other) => other !== window);
		if (others.length) this.#threads.set(window.id, others);
		else this.#threads.delete(window.id);
		window.close();
	}
	/** Starts showing a room: its latest page, or the entries after a position. Returns false if it is shown already. */
	open(room, after) {
		const known = this.get(room.id);
		if (known?.window?.room === room) return false;
		const log = known && !after ? known : this.#create(room.id, after);
		log.resumed = !!after;
		this.#entered.add(room.id);
		log.window?.close();
		log.window = new MessageWindow(this.#windowHost, room, {}, after?.offset);
		room.position = log.cursor;
		return true;
	}
	/** Stops showing a room. Its log goes on if the room is one of the user's conversations. */
	close(room) {
		const [log, position] = [this.get(room), this.#followed.get(room)];
		this.#entered.delete(room);
		for (const thread of this.threadsOf(room)) thread.discard();
		if (!position) return this.#remove(room);
		if (!log?.cursor) return void this.#create(room, position);
		log.window?.close();
		log.window = void 0;
		log.resumed = false;
		this.#feed.check(log);
	}
	/** Delivers a conversation's entries, even if the room is not entered. A new log starts after the position. */
	follow(room, after) {
		this.#followed.set(room, after);
		if (!this.get(room)) this.#create(room, after);
	}
	unfollow(room) {
		if (this.#followed.delete(room) && !this.windowOf(room)) this.#remove(room);
	}
	/** Discards all windows. With `cursors`, the logs also forget which entries they have delivered. */
	clear(cursors) {
		for (const log of cursors ? [...this.#logs.values()] : []) {
			const { window } = log;
			if (!window) continue;
			log.window = window.room.position = void 0;
			this.#create(log.id).window = window;
		}
		for (const window of this.#windows) window.discard();
	}
	#create(room, after) {
		this.#remove(room);
		const log = new Log(room, { skipped: (_, isNewEpoch) => this.#skipped(log, isNewEpoch) }, after);
		this.#logs.set(room, log);
		return log;
	}
	#remove(room) {
		const log = this.get(room);
		if (!log) return;
		log.ended = true;
		log.window?.close();
		log.window = void 0;
		this.#logs.delete(room);
	}
	/** Makes callers that wait for a window check whether the client has closed. */
	wake() {
		for (const window of this.#windows) window.wake();
	}
	/** Resumes the reading that a lost connection has interrupted. Windows wait for their admission. */
	resume() {
		for (const log of this.#logs.values()) this.#feed.check(log);
	}
	/** Updates all windows, after the token has regained permissions. */
	retryEntered() {
		for (const window of this.#windows) window.resume();
	}
	/** Takes a pushed entry. It may arrive before the reply to entering the room. */
	push(entry) {
		const { room, offset, at } = entry;
		const log = this.get(room);
		if (!log) return;
		if (offset <= (log.last ?? 0)) return offset <= (log.cursor?.offset ?? 0) && at > log.cursorAt ? this.#host.pushesMissed(room) : this.#feed.add(log, entry);
		log.reach(log.epoch, offset - 1);
		log.last = offset;
		log.firstPushed ??= offset;
		const windows = this.windowsOf(room);
		for (const window of windows) window.take(entry);
		this.#host.entryPushed(entry);
		this.#feed.add(log, entry);
		for (const window of windows) if (window.hasPage) this.#host.show(window);
	}
	#skipped(log, isNewEpoch) {
		for (const window of this.windowsOf(log.id)) if (isNewEpoch) window.outdate();
		else window.update();
		this.#host.skipped(log, isNewEpoch);
		this.#feed.check(log);
	}
	#roomSeen(room, epoch, head) {
		const log = this.get(room);
		this.#host.roomSeen(room, epoch, head);
		if (log) this.#feed.check(log);
	}
	/** Delivers the entries of a room's first page. A filtered page lacks some, so the cursor starts behind it. */
	#opened(window, page) {
		this.#host.received(page, true);
		const log = this.get(window.id);
		if (log?.window !== window) return;
		const isWhole = !isFiltered(window.filter);
		const start = isWhole ? page.from : Math.min(page.head + 1, log.firstPushed ?? 1e400);
		if (!log.cursor) log.moveCursor(start - 1);
		if (isWhole) this.#feed.addPage(log, page);
		this.#feed.check(log);
	}
	/** Delivers the new entries of a sync, unless it has left out some, such as edits. The feed then reads them all. */
	#synced(reply) {
		this.#host.received(reply, false);
		const { room, epoch = "", head = 0, from = 1, to = 0, messages = [] } = reply;
		const log = this.get(room);
		const isWhole = messages.length === to - from + 1;
		if (log && isWhole) this.#feed.addPage(log, {
			room,
			epoch,
			head,
			from,
			to,
			messages
		});
	}
	#failed(window, conn, error) {
		if (isNoAccess(error)) return this.#host.subscriptions.refuse(window.id, error);
		if (!error.retryable) window.discard(error);
		this.#host.retry(conn, error, () => window.resume());
	}
};
// src/receipts.ts
const ACK_MS = 1e3;
const ACK_ROOMS = 100;
const NONE$1 = Object.freeze({
	delivered: 0,
	read: 0
});
/** @internal Keeps the ticks of the rooms that have receipts, and acknowledges what this device receives. */
var Receipts = class {
	#conn;
	#changed;
	#awaited;
	#rooms = /* @__PURE__ */ new Map();
	#owed = /* @__PURE__ */ new Map();
	#timer;
	/** @param awaited Returns whether a room's messages have yet to reach the device. Its acknowledgement then waits. */
	constructor(conn, changed, awaited) {
		this.#conn = conn;
		this.#awaited = awaited;
		this.#changed = changed;
	}
	get(room) {
		return this.#rooms.get(room)?.ticks;
	}
	/**
	* Applies a conversation or a page of history. Either shows whether the server still needs an `ack`.
	* @param followed The client has already received its entries. Those that are not messages then need no `ack`.
	*/
	update({ room, epoch, ticks, head = 0, acked = 0 }, followed = false) {
		if (!epoch) return;
		if (!ticks) return this.remove(room);
		if ((this.#rooms.get(room)?.epoch ?? epoch) !== epoch) this.remove(room);
		const known = this.#rooms.get(room);
		const received = followed ? Math.min(known?.received ?? head, head) : head;
		this.#rooms.set(room, {
			epoch,
			received: Math.max(received, known?.received ?? 0),
			ticks: known?.ticks ?? NONE$1
		});
		this.push({
			room,
			...ticks
		});
		if (received > acked) this.markReceived(room, received);
	}
	push({ room = "", delivered = 0, read = 0 }) {
		const known = this.#rooms.get(room) ?? { ticks: NONE$1 };
		if (delivered <= known.ticks.delivered && read <= known.ticks.read) return;
		known.ticks = {
			delivered: Math.max(delivered, known.ticks.delivered),
			read: Math.max(read, known.ticks.read)
		};
		this.#rooms.set(room, known);
		this.#changed(room, known.ticks);
	}
	/** Forgets the ticks of a room. */
	remove(room) {
		const had = this.get(room) ?? NONE$1;
		this.#rooms.delete(room);
		if (had !== NONE$1) this.#changed(room, NONE$1);
	}
	markReceived(room, offset) {
		const known = this.#rooms.get(room);
		if (!known) return;
		known.received = Math.max(offset, known.received ?? 0);
		this.#owed.set(room, Math.max(offset, this.#owed.get(room) ?? 0));
		this.resume();
	}
	/** Sends the acknowledgements that no longer wait. */
	resume() {
		if (this.#owed.size) this.#timer ??= setTimeout(() => this.#ack(), 0);
	}
	#ack() {
		const conn = this.#conn();
		const rooms = [...this.#owed].filter(([room]) => !this.#awaited(room)).slice(0, ACK_ROOMS).map(([room, offset]) => ({
			room,
			offset
		}));
		this.#timer = conn && rooms.length ? setTimeout(() => this.#ack(), ACK_MS) : void 0;
		if (!conn || !rooms.length) return;
		for (const { room } of rooms) this.#owed.delete(room);
		conn.call("ack", { rooms }).catch(({ retryable }) => {
			if (retryable) for (const { room, offset } of rooms) this.markReceived(room, offset);
		});
	}
	/** Stops acknowledging when the client closes. The ticks stay, and the next connection finds the missing acks. */
	end() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
		this.#owed.clear();
	}
	/** Forgets all ticks, because the user has changed. */
	clear() {
		this.end();
		for (const room of [...this.#rooms.keys()]) this.remove(room);
	}
};
// src/windowsync.ts
const ROOMS = 10;
const MUTED_LIMIT = 20;
/** Returns a copy after a reply, or undefined if nothing is left to show. */
function updated(copy, synced, wantsNew) {
	const { epoch = "", first: floor = 1, from: first = 1, to: last = 0, head = 0, messages = [] } = synced;
	if (copy && !synced.discard && !(wantsNew && copy.isSkippedBy(synced))) {
		copy.merge(synced);
		return copy;
	}
	const fresh = new Copy({
		epoch,
		first,
		last,
		more: first > floor,
		messages
	});
	fresh.reach(Math.max(head, copy?.epoch === epoch ? copy.head : 0));
	return fresh.entries.length ? fresh : void 0;
}
/**
* @internal
* Updates saved windows with the command `sync`, and fetches the unread messages of rooms that have none. One request
* is in flight at a time, so that it leaves a slow line to what is on screen.
*/
var WindowSync = class {
	#host;
	#saved;
	#due = /* @__PURE__ */ new Set();
	#busyOn;
	constructor(host, saved) {
		this.#host = host;
		this.#saved = saved;
	}
	/** Returns whether a room's messages have yet to be fetched. */
	isDue(room) {
		return this.#due.has(room) && !!this.#requestFor(room);
	}
	/** Updates some rooms, and those that are left over, if they are behind. */
	check(rooms) {
		for (const room of rooms) this.#due.add(room);
		const { conn } = this.#host.session;
		if (!conn || this.#busyOn === conn || !this.#due.size) return;
		this.#busyOn = conn;
		queueMicrotask(() => void this.#run(conn));
	}
	clear() {
		this.#due.clear();
		this.#busyOn = void 0;
	}
	#requestFor(room) {
		const [saved, c] = [this.#saved.get(room), this.#host.confirmed(room)];
		if (!saved) return c && c.unread_visible > 0 && !this.#isSilenced(c) && !this.#host.isOpen(room) && this.#saved.hasSpaceFor(c.at) ? {
			room,
			after: c.read,
			limit: 100
		} : void 0;
		const behind = Math.max(c?.head ?? 0, saved.head) - saved.position;
		if (c?.epoch === saved.epoch && behind <= 0) return void 0;
		return saved.request(room, !(c && this.#isSilenced(c) && behind > MUTED_LIMIT));
	}
	#isSilenced(c) {
		return isSilenced(c, this.#host.session.serverTime());
	}
	#nextRequests() {
		const requests = [];
		for (const room of this.#due) {
			const request = this.#requestFor(room);
			if (!request) this.#due.delete(room);
			else if (requests.push(request) === ROOMS) break;
		}
		return requests;
	}
	async #run(conn) {
		const isCurrent = () => this.#busyOn === conn && conn === this.#host.session.conn;
		let failure;
		while (isCurrent() && !this.#host.listSyncing && !failure) {
			const rooms = this.#nextRequests();
			if (!rooms.length) break;
			const before = rooms.map(({ room }) => this.#saved.get(room));
			for (const copy of before) if (copy) copy.syncing = true;
			const page = await conn.call("sync", { rooms }, void 0, { background: true }).catch((error) => ({ rooms: rooms.map(({ room }) => ({
				room,
				error: asError(error)
			})) }));
			for (const copy of before) if (copy) copy.syncing = false;
			if (!isCurrent()) return;
			for (const [i, update] of (page.rooms ?? []).entries()) if (update.error?.retryable) failure = this.#postpone(update);
			else if (this.#saved.get(update.room) === before[i]) this.#apply(update, !!rooms[i]?.limit);
			this.#host.windowsSynced(page.profiles ?? []);
		}
		if (this.#busyOn === conn) this.#busyOn = void 0;
		if (failure) this.#host.retry(conn, failure, () => this.check([]));
	}
	/** Moves a room whose shard is unavailable behind the others. */
	#postpone({ room, error }) {
		this.#due.delete(room);
		this.#due.add(room);
		return error;
	}
	#apply(synced, wantsNew) {
		const { room, error, epoch } = synced;
		const before = this.#saved.get(room);
		const copy = error ? void 0 : updated(before?.head === 1e400 ? void 0 : before, synced, wantsNew);
		const c = this.#host.confirmed(room);
		if (c && c.epoch === epoch) copy?.reach(c.head);
		if (!this.#host.isOpen(room)) this.#saved.put(room, copy);
		if (!this.#saved.get(room)?.isBehind) this.#due.delete(room);
	}
};
// src/savedwindows.ts
const MAX_UNOPENED = 2e3;
/**
* @internal
* The newest messages of the rooms that were last on screen, to show at once when a room opens again. A saved window
* follows its room's log, and is withheld while it is behind, so it never shows a message that has been removed. With a
* device cache, the messages that arrive in other conversations are saved too.
*/
var SavedWindows = class {
	#host;
	#refills;
	#windows = /* @__PURE__ */ new Map();
	#unopened = /* @__PURE__ */ new Set();
	#sync;
	/** @param refills Whether the windows are kept on the device, and therefore worth fetching. */
	constructor(host, refills) {
		this.#host = host;
		this.#refills = refills;
		this.#sync = new WindowSync(host, this);
	}
	/** The windows that may be shown. */
	get all() {
		return [...this.#windows].filter(([, copy]) => !copy.isBehind).map(([room, copy]) => [room, copy.save()]);
	}
	has(room) {
		return this.#windows.has(room);
	}
	get(room) {
		return this.#windows.get(room);
	}
	/** The rooms whose windows only hold messages that have arrived while they were closed. */
	get unopened() {
		return [...this.#unopened];
	}
	/** Returns whether a room's new messages have yet to be fetched. */
	isDue(room) {
		return this.#refills && this.#sync.isDue(room);
	}
	/** @param head The last offset that the room is known to have. */
	add(room, window, head = 0, unopened = false) {
		this.#set(room, void 0);
		this.#set(room, new Copy(window));
		this.compare(room, { head });
		if (unopened) this.#unopened.add(room);
		const opened = [...this.#windows.keys()].filter((id) => !this.#unopened.has(id));
		for (const old of opened.slice(0, -20)) this.#set(old, void 0);
	}
	/** Stores a new or changed copy, and makes space for it. */
	put(room, copy) {
		if (copy && !this.has(room)) this.#unopened.add(room);
		copy?.dropBefore(copy.entries.length - 100);
		this.#set(room, copy);
		if (this.#unopened.has(room)) this.#limitUnopened();
	}
	/** The unopened windows, most recently active first, as far as they are within their limit and beyond it. */
	#rankUnopened() {
		const all = [...this.#unopened].map((room) => {
			const messages = this.get(room)?.entries ?? [];
			return {
				room,
				at: messages.at(-1)?.at ?? 0,
				size: messages.length || 1
			};
		});
		let total = 0;
		const kept = all.sort((a, b) => b.at - a.at).filter(({ size }) => (total += size) <= MAX_UNOPENED);
		return [kept, all.slice(kept.length)];
	}
	#limitUnopened() {
		for (const { room } of this.#rankUnopened()[1]) this.#set(room, void 0);
	}
	/** Returns whether the messages of a conversation that was last active at a time would be kept. */
	hasSpaceFor(at) {
		let newer = 0;
		for (const room of this.#unopened) {
			const messages = this.get(room)?.entries ?? [];
			if ((messages.at(-1)?.at ?? 0) >= at) newer += messages.length;
		}
		return this.#refills && newer + 100 <= MAX_UNOPENED;
	}
	/** Removes and returns a room's window. */
	take(room) {
		const copy = this.get(room);
		this.#set(room, void 0);
		return copy?.isBehind ? void 0 : copy?.save();
	}
	clear() {
		this.#windows.clear();
		this.#unopened.clear();
		this.#sync.clear();
	}
	#set(room, copy) {
		if (!copy && !this.has(room)) return;
		if (copy) this.#windows.set(room, copy);
		else this.#windows.delete(room);
		if (!copy) this.#unopened.delete(room);
		this.#host.savedChanged();
	}
	/** Takes the next entry of a log. */
	entryPushed(entry) {
		const copy = this.get(entry.room);
		if (!copy) return this.#begin(entry);
		copy.take(entry);
		this.put(entry.room, entry.ended ? void 0 : copy);
		if (copy.isBehind) this.#sync.check([entry.room]);
	}
	/** Starts a window with a message that has arrived in a conversation that is not open. */
	#begin(entry) {
		const { room, offset } = entry;
		const epoch = this.#host.confirmed(room)?.epoch;
		if (!this.#refills || !epoch || !isMessage(entry) || this.#host.isOpen(room) || this.isDue(room)) return;
		this.put(room, new Copy({
			epoch,
			first: offset,
			last: offset,
			more: offset > 1,
			messages: [asStored(entry)]
		}));
	}
	/** Applies what a conversation or a push says about a room's log. */
	compare(room, { epoch, first, head = 0 }) {
		const copy = this.get(room);
		if (!copy) return;
		const isLost = epoch && epoch !== copy.epoch;
		copy.reach(isLost ? 1e400 : head);
		copy.trim(first);
		this.#host.savedChanged();
	}
	/** Updates a room's window if it is behind, or fetches its unread messages. */
	update(room) {
		if (this.#refills || this.has(room)) this.#sync.check([room]);
	}
	/** Fetches what the windows, or one of them, may have missed. */
	check(only) {
		this.#sync.check([...this.#windows.keys()].filter((room) => (only ?? room) === room));
	}
};
// src/stale.ts
/** The `stale` event for each command whose replies the application keeps. */
const COPIES = /* @__PURE__ */ new Map([
	["contacts", "contacts"],
	["notifications", "notifications"],
	["scheduled", "scheduled"],
	["lobby.mine", "seats"],
	["pins", "pins"],
	["room.members", "members"],
	["room.get", "state"],
	["threads", "threads"]
]);
const ROOM_COMMANDS = [
	"pins",
	"room.members",
	"room.get",
	"threads"
];
/** Returns whether an entry's `members` and `lobby` are all that it changes in the room's members and state. */
function describesMembers({ members, changed, asks, game, reload }, user) {
	const isPlain = (m) => m.user !== user && !m.muted_until;
	return !!members?.every(isPlain) && !changed && !asks && !game && !reload;
}
/** @internal Tells the application and the open threads which replies they must fetch again. */
var StaleCopies = class {
	#host;
	#logs;
	#events = /* @__PURE__ */ new Map();
	constructor(host, logs) {
		this.#host = host;
		this.#logs = logs;
	}
	/** Takes the next entry of a log. */
	entryPushed(entry, user) {
		const { room, edits, reload, deleted, members, reply_to } = entry;
		const commands = unstatedBy(entry);
		const described = describesMembers(entry, user) ? { described: true } : {};
		const edited = edits && !reload ? { offset: edits } : {};
		for (const command of commands) this.#outdate(command, room, command === "pins" ? edited : described);
		if (reload || deleted || members?.some((m) => m.user === user)) this.#host.threads.invalidate(room);
		else if (reply_to) this.#host.threads.invalidate(room, reply_to);
	}
	/** Outdates the replies to commands about a room, by default to all. */
	roomChanged(room, commands = [...ROOM_COMMANDS, "threads.unread"]) {
		for (const command of commands) this.#outdate(command, room);
		this.#host.threads.invalidate(room);
	}
	threadChanged({ room, offset }) {
		this.#outdate("threads", room);
		this.#host.threads.invalidate(room, offset);
	}
	/** Takes a `stale` push. */
	queryChanged({ command, room }) {
		const what = COPIES.get(command);
		if (command === "threads.unread") this.#host.threads.invalidateUnread();
		const rooms = ROOM_COMMANDS.includes(command) && !room ? this.#logs.entered.map(({ id }) => id) : [room];
		if (what) for (const id of rooms) this.emit(id ? {
			what,
			room: id
		} : { what });
		if (what === "threads") for (const id of rooms) this.#host.threads.invalidate(id ?? "");
	}
	#outdate(command, room, details) {
		const what = COPIES.get(command);
		if (command === "threads.unread") this.#host.threads.invalidateUnread(room);
		if (what && this.#logs.windowOf(room)) this.emit({
			what,
			room,
			...details
		});
	}
	/** Emits a `stale` event in a microtask, once for all entries of a frame. */
	emit(stale) {
		if (!this.#events.size) queueMicrotask(() => {
			const events = [...this.#events.values()];
			this.#events.clear();
			for (const event of events) this.#host.emit("stale", event);
		});
		const { what, room } = stale;
		const key = `${what} ${room}`;
		const before = this.#events.get(key);
		const differs = before && (before.offset !== stale.offset || before.described !== stale.described);
		this.#events.set(key, differs ? {
			what,
			room
		} : stale);
	}
};
// src/unsentlist.ts
const OWN = "own ";
const BOOKKEEPING = [
	"read",
	"thread.read",
	"upload"
];
const isListed = ({ data: { method, key, local, automatic, cancelled } }) => !BOOKKEEPING.includes(method) && !local && !automatic && !cancelled && !key?.endsWith(".undo");
/** @internal Returns the key of a message of this user. */
const ownKey = (firstId) => OWN + firstId;
/** @internal The reverse of {@link ownKey}. */
const idOfKey = (key = "") => key.startsWith(OWN) ? key.slice(4) : "";
/** @internal The user's unconfirmed work in all rooms. */
var UnsentList = class {
	#writes;
	#emit;
	#items = /* @__PURE__ */ new WeakMap();
	#list = Object.freeze([]);
	#isOutdated = false;
	#isNotifying = false;
	#reported;
	constructor(writes, emit) {
		this.#writes = writes;
		this.#emit = emit;
		this.#reported = [this.#list, this.state];
	}
	get list() {
		if (!this.#isOutdated) return this.#list;
		const { failed, list } = this.#writes;
		const items = [...failed, ...list].filter(isListed).map((write) => this.#itemOf(write));
		const all = mergeByTime(items, items.splice(items.filter(({ error }) => error).length));
		if (!sameItems(all, this.#list)) this.#list = Object.freeze(all);
		this.#isOutdated = false;
		return this.#list;
	}
	get state() {
		const { isComplete, list, failed } = this.#writes;
		if (!isComplete) return "unknown";
		if (list.some(isListed)) return "sending";
		return failed.size ? "failed" : "none";
	}
	#itemOf({ data, uploads, error }) {
		const known = this.#items.get(data);
		if (known) return known;
		const { method, attachments: files, at } = data;
		const params = {
			...data.params,
			...data.amendment
		};
		const key = method === "send" ? ownKey(firstIdOf(data)) : data.key ?? "";
		const target = {
			room: params.room || void 0,
			user: params.user
		};
		const state = error ? "failed" : "sending";
		const item = {
			key,
			method,
			...target,
			params,
			body: params.body,
			files,
			uploads,
			at,
			state,
			error
		};
		this.#items.set(data, item);
		return item;
	}
	/** Returns the write that has a key of this list. */
	find(key) {
		const write = this.#writes.get(key) ?? this.#writes.find(idOfKey(key)).find(isListed);
		return write && isListed(write) ? write : void 0;
	}
	queueChanged(writes) {
		for (const data of writes) this.#items.delete(data);
		this.#isOutdated ||= writes.some(({ method }) => method !== "read");
		if (this.#isNotifying) return;
		this.#isNotifying = true;
		queueMicrotask(() => {
			const [list, state] = this.#reported;
			this.#isNotifying = false;
			this.#reported = [this.list, this.state];
			if (list !== this.#reported[0] || state !== this.#reported[1]) this.#emit(this.#list);
		});
	}
};
/** Places the failures among the waiting changes, which keep their order even if the clock has jumped. */
function mergeByTime(failed, waiting) {
	const all = [];
	let next = 0;
	for (const item of failed.sort((a, b) => a.at - b.at)) {
		while ((waiting[next]?.at ?? 1e400) < item.at) all.push(waiting[next++]);
		all.push(item);
	}
	return [...all, ...waiting.slice(next)];
}
// src/unsent.ts
const MAX_FIRST_IDS = 2e3;
const isIn = (place, { room, user }) => user ? user === place.user : room === place.room;
/** @internal Returns whether a write is a message that appears in its room at once. */
const isShown = ({ method, params }) => method === "send" && !params.due;
/** @internal The user's messages that a room shows after its log: those in the queue, and those that just left it. */
var Unsent = class {
	#writes;
	#queued = /* @__PURE__ */ new WeakMap();
	#firstIds = /* @__PURE__ */ new Map();
	#stored = [];
	constructor(writes) {
		this.#writes = writes;
	}
	/** Returns the messages of a place, without those that are among the `shown` entries of its log. */
	list(place, shown = []) {
		const { failed, list, user } = this.#writes;
		const queued = [...failed, ...list].filter(({ data }) => isIn(place, data.params) && isShown(data) && !data.cancelled);
		const own = [...this.#stored.filter((m) => isIn(place, m)), ...queued.map((write) => this.#messageOf(write))];
		const stored = new Set(own.length ? shown.filter((m) => m.from === user).map((m) => m.client_id) : []);
		return own.filter((m) => !stored.has(m.client_id));
	}
	/** Returns {@link Message#key}. The user's own messages have it from their first ID, and others from their offset. */
	keyOf({ from, client_id, offset }) {
		if (from !== this.#writes.user || !client_id) return String(offset);
		return ownKey(this.#firstIds.get(client_id) ?? client_id);
	}
	#messageOf({ data, uploads, error }) {
		const known = this.#queued.get(data);
		const { files, ...content } = {
			...data.params,
			...data.amendment
		};
		const from = this.#writes.user;
		const isCurrent = known?.revision === data.revision && known?.message.client_id === content.client_id;
		if (known && isCurrent && known.message.uploads === uploads && known.message.from === from) return known.message;
		const firstId = firstIdOf(data);
		if (content.client_id !== firstId) this.#firstIds.set(content.client_id, this.#firstIds.get(firstId) ?? firstId);
		if (this.#firstIds.size > MAX_FIRST_IDS) this.#firstIds.delete(this.#firstIds.keys().next().value);
		const key = this.keyOf({
			...content,
			from
		});
		const message = {
			...content,
			key,
			at: data.at,
			from,
			state: error ? "failed" : "sending"
		};
		if (Array.isArray(files)) message.file_ids = files;
		if (data.attachments?.length) message.files = data.attachments;
		if (uploads) message.uploads = uploads;
		if (error) message.error = error;
		this.#queued.set(data, {
			message,
			revision: data.revision
		});
		return message;
	}
	/** Keeps showing a message that the server has stored. */
	keep(write, { offset, at }) {
		this.#stored.push({
			...this.#messageOf(write),
			state: "sent",
			offset,
			at
		});
	}
	/** Removes the stored messages of a place up to an offset, because its log now accounts for them. */
	dropStored(place, upTo = 1e400) {
		this.#stored = this.#stored.filter((m) => (m.offset ?? 0) > upTo || !isIn(place, m));
	}
	/** Removes all messages that have left the queue, and returns them. */
	clear() {
		return this.#stored.splice(0);
	}
};
/** @internal */
function unsentError() {
	return new MusterError({
		code: 102,
		name: "UNKNOWN_TARGET",
		message: "the message has not been sent yet: wait for its offset, or call cancel to discard it"
	});
}
/** @internal Rejects a command about a message that has no offset. */
const rejectUnsent = () => Promise.reject(unsentError());
// src/chat.ts
/** @internal Joins the parts that show persistent rooms: logs, unsent messages, receipts and the conversation list. */
var Chat = class {
	#client;
	#unsent;
	#retrying = false;
	writes;
	changes = new Changes(this);
	logs;
	conversations;
	receipts;
	blocks;
	expiry;
	files;
	saved;
	stale;
	constructor(client, writes, options) {
		const conversations = !!options.conversations;
		this.#client = client;
		this.#unsent = new Unsent(writes);
		this.writes = writes;
		this.blocks = new BlockList(options.hideBlocked, this);
		this.files = new Files(client, options.uploadStallMs);
		this.saved = new SavedWindows(this, !!options.cache);
		this.expiry = new Expiry(this, !!options.cache);
		this.logs = new Logs(this);
		this.stale = new StaleCopies(client, this.logs);
		this.conversations = new Conversations(conversations, this);
		this.receipts = new Receipts(() => client.session.conn, (room, ticks) => {
			client.emit("ticks", {
				room,
				...ticks
			});
			client.savedChanged();
		}, (room) => this.saved.isDue(room));
	}
	get session() {
		return this.#client.session;
	}
	get subscriptions() {
		return this.#client.subscriptions;
	}
	get recentRooms() {
		return this.#client.recentRooms;
	}
	get store() {
		return this.#client.store;
	}
	retry(conn, error, again) {
		this.#client.retry(conn, error, again);
	}
	error(error) {
		this.#client.error(error);
	}
	needsEntries(room) {
		return this.#client.needsEntries(room);
	}
	savedChanged() {
		this.#client.savedChanged();
	}
	confirmed(room) {
		return this.conversations.confirmed(room);
	}
	isOpen(room) {
		return !!this.logs.windowOf(room);
	}
	get listSyncing() {
		return this.conversations.syncing;
	}
	keyOf(entry) {
		return this.#unsent.keyOf(entry);
	}
	hides(entry) {
		return this.blocks.isHidden(entry);
	}
	/** Returns the ID of a place's room, or "" for a direct room that is not known yet. */
	roomOf({ room = "", user }) {
		return user ? this.conversations.roomOf(user) : room;
	}
	#placeOf(room) {
		return {
			room,
			user: this.conversations.get(room)?.user
		};
	}
	messages(place) {
		return this.logs.windowOf(this.roomOf(place))?.room.messages ?? this.#unsent.list(place);
	}
	push(push) {
		const { logs, conversations, stale } = this;
		if (push.room?.all) for (const window of logs.windowsOf(push.room.room)) window.resume();
		for (const entry of push.messages ?? []) {
			const { room, from } = entry;
			if (from && isMessage(entry)) this.#client.typists.end(from, room);
			if (from && isMessage(entry) && room.startsWith("direct:")) this.#client.typists.end(from);
			conversations.count(entry);
			this.saved.compare(room, { head: entry.offset });
			logs.push(entry);
			if (entry.ended) this.subscriptions.reenter(room);
		}
		for (const c of push.conversations ?? []) conversations.push(c);
		for (const trimmed of push.trimmed ?? []) this.#trimmed(trimmed);
		for (const room of push.expelled ?? []) this.saved.take(room);
		for (const room of push.missed ?? []) this.pushesMissed(room);
		for (const ticks of push.ticks ?? []) this.receipts.push(ticks);
		for (const own of push.reacted ?? []) for (const window of logs.windowsOf(own.room)) window.takeReactions(own);
		for (const chunk of push.append ?? []) for (const window of logs.windowsOf(chunk.room)) window.streams.take(chunk);
		for (const cast of push.cast ?? []) if (cast.key !== "muster.host") this.#client.emit("cast", cast);
		for (const room of push.scheduled ?? []) stale.emit({
			what: "scheduled",
			room
		});
		for (const thread of push.threads ?? []) stale.threadChanged(thread);
		if (push.notifications) stale.emit({ what: "notifications" });
		for (const query of push.stale ?? []) {
			if (query.command === "conversations") this.#client.emit("archive", { room: query.room ?? "" });
			stale.queryChanged(query);
		}
		if (push.messages || push.reacted || push.conversations) this.changes.check();
	}
	#trimmed({ room = "", first }) {
		for (const window of this.logs.windowsOf(room)) window.trim(first, true);
		this.conversations.refresh(room);
		this.saved.compare(room, { first });
		this.files.forgetUrls(room);
		this.stale.roomChanged(room, OUTDATES.Trimmed.first);
	}
	pushesMissed(room) {
		for (const window of this.logs.windowsOf(room)) window.doubt();
		this.conversations.refresh(room);
	}
	entryPushed(entry) {
		const { room, offset, members, edits } = entry;
		const { user } = this.writes;
		this.saved.entryPushed(entry);
		this.stale.entryPushed(entry, user);
		this.#client.entryPushed(entry);
		if (entry.body !== void 0) this.receipts.markReceived(room, offset);
		if (entry.reload || edits && entry.deleted) this.files.forgetUrls(room, edits);
		if (members?.some((m) => m.user === user && m.role && !m.seat)) for (const window of this.logs.windowsOf(room)) window.doubt();
	}
	deliver(entry) {
		this.#client.entryDelivered(entry);
		if (!isPlaceholder(entry)) this.#client.emit("message", entry);
	}
	roomSeen(room, epoch, head) {
		this.conversations.catchUp(room, epoch, head);
		this.#client.epochSeen(room, epoch);
	}
	received(reply, isPage) {
		if (reply.ticks || isPage) this.receipts.update(reply);
		else this.receipts.markReceived(reply.room, reply.head ?? 0);
	}
	skipped({ id, epoch }, isNewEpoch) {
		if (isNewEpoch) this.#unsent.dropStored(this.#placeOf(id));
		if (isNewEpoch) this.#client.epochSeen(id, epoch);
		this.saved.check(id);
		this.files.forgetUrls(id);
		this.stale.roomChanged(id);
	}
	described(c, unchanged = false, followed = false) {
		if (c.gone) this.files.forgetUrls(c.room);
		if (c.gone) this.saved.take(c.room);
		if (c.gone) return this.subscriptions.room(c.room) ? void 0 : this.receipts.remove(c.room);
		if (!c.epoch) return;
		this.receipts.update(c, followed);
		this.saved.compare(c.room, c);
		if (!unchanged && !c.large) this.saved.update(c.room);
		this.logs.get(c.room)?.reach(c.epoch, c.head ?? 0);
		for (const window of this.logs.windowsOf(c.room)) if ((c.head ?? 0) >= window.head) window.trim(c.first, false);
		this.subscriptions.retryRefused(c.room);
	}
	namesSynced(profiles) {
		this.#client.profiles.supply(profiles, true);
	}
	listSynced(users) {
		const authors = this.#windows().flatMap(([, window]) => authorsOf(window));
		this.#client.profiles.setListed(users, authors);
		this.saved.check();
		this.receipts.resume();
	}
	windowsSynced(profiles) {
		this.#client.profiles.supply(profiles);
		this.receipts.resume();
	}
	changed() {
		this.expiry.checkSoon();
		this.#client.emit("conversations", this.conversations.list);
		this.#client.chatChanged();
	}
	blocksChanged() {
		this.conversations.overlayChanged();
		this.#client.threads.invalidateUnread();
		for (const { id } of this.logs.entered) {
			for (const window of this.logs.windowsOf(id)) {
				window.blocksChanged();
				this.show(window);
			}
			this.stale.emit({
				what: "threads",
				room: id
			});
		}
	}
	/** Starts showing a room, at first with what the client has: its saved window and its unsent messages. */
	opened(room, { after, at, top_level }) {
		const isNew = this.logs.open(room, after);
		const window = this.logs.windowOf(room.id);
		const saved = isNew ? this.saved.take(room.id) : void 0;
		const opensAt = at !== void 0 && !after && at !== window.openedAt;
		window.openedAt = at;
		window.setTopLevel(!!top_level);
		if (saved) window.restore(saved);
		if (opensAt) openAt(this, window, at);
		if ((isNew || opensAt) && (this.#compose(window).length || !isNew)) queueMicrotask(() => this.show(window));
	}
	/** Shows what a window has if the place where it is opening can't be loaded. Returns whether it does. */
	standInIfOffline(window) {
		if (!(this.#retrying || this.session.connection.state === "closed") || window.standIn?.length !== 0 || !window.messages.length) return false;
		window.standIn = window.messages;
		return true;
	}
	connectionChanged({ state }) {
		this.expiry.checkSoon();
		if (state === "connected") this.changes.startTimers();
		if (state !== "connecting") this.#retrying = state === "waiting";
		for (const window of this.logs.entered) if (this.standInIfOffline(window)) this.show(window);
	}
	admitted(room) {
		for (const window of this.logs.windowsOf(room)) window.resume();
		this.expiry.entered(room);
		this.stale.roomChanged(room);
	}
	refused(room) {
		this.#unsent.dropStored(this.#placeOf(room));
		this.receipts.remove(room);
		this.files.forgetUrls(room);
		this.saved.take(room);
		this.#client.threads.discard(room);
		for (const window of this.logs.windowsOf(room)) window.discard();
	}
	left(room) {
		const window = this.logs.windowOf(room);
		const saved = window?.save();
		const head = Math.max(window?.head ?? 0, this.conversations.headOf(room) ?? 0);
		const current = window?.progress(this.session.conn).current && saved?.last === head;
		this.#unsent.dropStored(this.#placeOf(room));
		this.logs.close(room);
		this.#client.threads.discard(room);
		if (saved) this.saved.add(room, saved, head);
		if (saved && !current) this.saved.check(room);
		this.savedChanged();
		if (!this.conversations.get(room)) this.receipts.remove(room);
	}
	/** Discards everything that belongs to a user. The cursors of entered rooms stay, in case the same user returns. */
	clear(cause) {
		const places = this.#unsent.clear();
		this.conversations.clear();
		this.receipts.clear();
		this.blocks.clear();
		this.saved.clear();
		this.files.abortUploads(cause);
		this.files.forgetUrls();
		this.logs.clear(false);
		this.changes.clear();
		this.expiry.clear();
		this.#showPlaces(places);
	}
	/** Returns the windows that are worth keeping: those of the rooms that were entered last, and the unopened ones. */
	#windows() {
		const recent = this.recentRooms;
		const open = this.logs.entered.sort((a, b) => Number(recent.includes(a.id)) - Number(recent.includes(b.id)));
		const windows = this.saved.all;
		for (const window of open) {
			const saved = window.save();
			if (saved) windows.push([window.id, saved]);
		}
		const unopened = new Set(this.saved.unopened);
		const opened = windows.filter(([room]) => !unopened.has(room));
		return [...windows.filter(([room]) => unopened.has(room)), ...opened.slice(-20)];
	}
	/** Returns what to keep on the device. It requests the names that are missing for direct rooms. */
	contents() {
		const { profiles } = this.#client;
		const list = this.conversations.save();
		for (const { user } of list.conversations ?? []) if (user && !profiles.peek(user)) profiles.get(user);
		return {
			...list,
			blocked: this.blocks.users,
			windows: this.#windows(),
			unopened: this.saved.unopened,
			profiles: profiles.all,
			retention: this.expiry.save()
		};
	}
	restore({ conversations, sync, blocked, windows, unopened, profiles, retention }) {
		this.expiry.restore(retention);
		this.blocks.restore(blocked);
		this.#client.profiles.restore(profiles);
		this.conversations.restore(conversations, sync);
		for (const [room, saved] of windows) {
			const window = this.logs.windowOf(room);
			const head = this.conversations.headOf(room);
			if (!window && !this.saved.has(room)) this.saved.add(room, saved, head, unopened.includes(room));
			else if (this.subscriptions.room(room) && window?.restore(saved)) {
				this.standInIfOffline(window);
				this.show(window);
			}
		}
		this.expiry.check();
		this.saved.check();
	}
	queueChanged(writes) {
		const shown = writes.filter((write) => isShown(write) || isOverlaid(write));
		if (shown.length) this.changes.queueChanged();
		if (shown.some(isOverlaid)) this.conversations.overlayChanged();
		const inTimelines = shown.filter(({ method }) => method !== "conversation" && method !== "room.quit");
		this.#showPlaces(inTimelines.map(({ params }) => params));
	}
	overlayChanged(places) {
		this.conversations.overlayChanged();
		this.#showPlaces(places.filter((place) => "offset" in place));
	}
	hasEffect({ data, reply }) {
		const { method, params } = data;
		const room = this.roomOf(params);
		const row = this.conversations.get(room);
		if (method === "room.quit") return !row;
		if (method === "conversation") return !row || hasSettings(row, data);
		const copies = this.logs.windowsOf(room).flatMap(({ copy }) => copy ?? []);
		const messages = copies.flatMap((copy) => copy.find(params.offset ?? 0) ?? []);
		if (method === "react") return messages.every((message) => hasReacted(message, params));
		return Math.min(row?.head ?? 1e400, ...copies.map(({ position }) => position)) >= (reply?.offset ?? 0);
	}
	/** Keeps showing a write that the server has applied, until the copies have it. */
	confirmWrite(write, reply) {
		const { data } = write;
		this.changes.confirm(data, reply);
		const window = isShown(data) && !data.cancelled ? this.logs.windowOf(this.roomOf(data.params)) : void 0;
		const sameEpoch = !window?.epoch || !reply.epoch || reply.epoch >= window.epoch;
		if (window && this.subscriptions.room(window.id) && sameEpoch) this.#unsent.keep(write, reply);
	}
	/** The user has written to a room, so they are reading at its end, unless they have jumped elsewhere. */
	wrote(message) {
		for (const window of this.logs.windowsOf(this.roomOf(message))) {
			if (!listsMessage(window.filter, message)) continue;
			if (!window.hasNewer) window.inside = false;
			else if (window.stopped) jump(this, window, "latest").catch(() => {});
		}
	}
	#showPlaces(places) {
		for (const place of new Map(places.map((one) => [`${one.room} ${one.user}`, one])).values()) this.#showPlace(place);
	}
	#showPlace(place) {
		const window = this.logs.windowOf(this.roomOf(place));
		const { user } = place;
		for (const thread of this.logs.threadsOf(this.roomOf(place))) this.show(thread);
		if (window) this.show(window);
		else if (user) this.#client.emit("messages", {
			room: "",
			user,
			messages: this.#unsent.list({ user })
		});
	}
	show(window) {
		if (window.closed) return;
		const { id: room } = window;
		const messages = this.#compose(window);
		this.expiry.checkSoon();
		if (window.filter.thread) return this.#client.checkStatus(room);
		this.#client.emit("messages", {
			room,
			user: this.#placeOf(room).user,
			messages
		});
		this.#client.chatChanged(room);
	}
	/** Updates the list of messages that a window gives to the application, and returns it. */
	#compose(window) {
		const { id, room, standIn, anchor } = window;
		const place = this.#placeOf(id);
		const loaded = standIn ?? window.messages;
		const reached = ({ copy }) => copy?.position ?? 0;
		const showing = this.logs.windowsOf(id).filter((one) => one.hasPage && !one.standIn);
		if (showing.includes(window)) this.#unsent.dropStored(place, Math.min(...showing.map(reached)));
		const awaited = ({ offset = 1e400 }) => !showing.includes(window) || offset > reached(window);
		const unsent = this.#unsent.list(place, loaded).filter((m) => listsMessage(window.filter, m) && awaited(m));
		const all = [...this.blocks.filter(loaded), ...unsent];
		const messages = this.changes.overlayMessages(all, place, window.epoch, reached(window));
		Object.assign(room, {
			messages,
			more: !!window.copy?.more && !standIn,
			newer: window.hasNewer && !standIn
		});
		room.anchor = !standIn && loaded.some(({ offset }) => offset === anchor) ? anchor : void 0;
		return messages;
	}
	/** See {@link Muster#older}. */
	async older(window) {
		if (window?.copy && !window.hasPage) {
			await this.session.up();
			await window.loaded();
		}
		if (window?.hasPage) await window.older();
		return !!window?.copy?.more;
	}
};
// src/lifecycle.ts
const FINISH_MS = 5e3;
/**
* @internal
* Keeps a client in the background disconnected, except while it has work to finish. React Native on Android runs no
* timer there, so the socket's events drive it. The timer only ends the work on a line that has gone silent.
*/
var Lifecycle = class {
	#host;
	#timer;
	#deadline = 0;
	#unfinished = /* @__PURE__ */ new WeakSet();
	#owesAway = false;
	#isDeciding = false;
	enabled = false;
	constructor(host) {
		this.#host = host;
	}
	/** Call it when the visibility or the connection's state has changed. */
	check() {
		const { session, hidden, writes } = this.#host;
		if (!this.enabled || !hidden || !session.begun) {
			this.#endWork();
			return session.wake();
		}
		if (session.suspended) return;
		this.#deadline ||= Date.now() + FINISH_MS;
		this.#timer ??= setTimeout(() => this.#suspend(), FINISH_MS);
		this.#owesAway ||= writes.list.length > 0;
		this.progressed();
	}
	/** Call it when the server has sent something. The caller may be in the middle of a change, so it decides later. */
	progressed() {
		if (!this.#deadline || this.#isDeciding) return;
		this.#isDeciding = true;
		queueMicrotask(() => void this.#decide());
	}
	async #decide() {
		const { conn } = this.#host.session;
		if (conn && this.#isIdle) await (this.#reportAway() ?? conn.call("ping", {}).catch(() => {}));
		this.#isDeciding = false;
		if (!this.#deadline) return;
		if (Date.now() >= this.#deadline || this.#isIdle && !(this.#owesAway && conn)) this.#suspend();
		else if (this.#isIdle) this.progressed();
	}
	get #isIdle() {
		return !!this.#deadline && !this.#host.writes.list.length && !this.#host.session.busy;
	}
	#reportAway() {
		const { conn } = this.#host.session;
		if (!this.#owesAway || !conn) return void 0;
		this.#owesAway = false;
		return conn.call("activity", { away: true }).catch(() => {});
	}
	#endWork() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
		this.#deadline = 0;
	}
	#suspend() {
		this.#reportAway();
		this.#endWork();
		this.#unfinished = new WeakSet(this.#host.writes.list);
		this.#host.session.suspend();
	}
	/** Connects if the queue has a new write. */
	queueChanged() {
		const { session, hidden, writes } = this.#host;
		this.#owesAway = hidden;
		if (session.suspended && writes.list.some((write) => !this.#unfinished.has(write))) session.wake();
		this.progressed();
	}
};
// src/pages.ts
const RELOAD_MS = 250;
/** @internal A list that is fetched page by page, one at a time. A reload keeps the old items until it has ended. */
var PagedList = class {
	#fetchPage;
	#show;
	#list = { items: [] };
	#loaded = 0;
	#wanted = 1;
	#stale = false;
	#offline = false;
	#ended;
	#reloading = false;
	#error;
	#running;
	constructor(fetchPage, show) {
		this.#fetchPage = fetchPage;
		this.#show = show;
	}
	/** Returns whether an item passes a test, or one that is being fetched might. */
	mayHave(test) {
		return !!this.#running || this.#list.items.some(test);
	}
	/** Fetches the first page, unless it is loaded or loading. */
	start() {
		if (!this.#loaded && !this.#running) this.reload();
	}
	/** Fetches all loaded pages again. */
	reload() {
		this.#stale = this.#reloading = true;
		if (this.#loaded) this.#report(this.#error);
		this.#run();
	}
	/**
	* Applies a pushed change to the items. Returns false if `change` returns undefined. A reply in flight may lack the
	* change, so then the list is fetched again instead.
	*/
	apply(change) {
		if (this.#running || this.#reloading || !this.#loaded) {
			this.reload();
			return true;
		}
		const items = change(this.#list);
		if (!items) return false;
		this.#list = {
			...this.#list,
			items
		};
		this.#report(this.#error);
		return true;
	}
	/** Marks the items as stale while there is no connection. `ended` fails a list that has none. */
	setOffline(offline, ended) {
		[this.#offline, this.#ended] = [offline, ended];
		this.#report(this.#error);
	}
	#loadMore = () => {
		if (this.#list.next === void 0 || this.#wanted > this.#loaded) return;
		this.#wanted++;
		this.#report();
		this.#run();
	};
	/** Discards the items, and ignores the request in flight. */
	reset(error) {
		this.stop();
		[this.#list, this.#loaded, this.#wanted, this.#stale] = [
			{ items: [] },
			0,
			1,
			false
		];
		this.#report(error);
	}
	stop() {
		this.#running?.abort();
		this.#running = void 0;
	}
	#report(failure) {
		const error = failure ?? (this.#loaded ? void 0 : this.#ended);
		const [loading, more] = [!error && this.#wanted > this.#loaded, this.#list.next !== void 0];
		const loaded = this.#offline || this.#reloading ? "stale" : "ready";
		const status = this.#loaded ? loaded : error ? "failed" : "loading";
		this.#error = failure;
		this.#show(this.#list.items, {
			status,
			loading,
			more,
			loadMore: this.#loadMore,
			error
		});
	}
	async #run() {
		if (this.#running) return;
		const { signal } = this.#running = new AbortController();
		try {
			while (!signal.aborted && (this.#stale || this.#wanted > this.#loaded)) {
				await this.#load(signal);
				if (this.#stale) await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
			}
		} catch (error) {
			if (signal.aborted) return;
			this.#wanted = this.#loaded || 1;
			this.#report(error);
		}
		if (!signal.aborted) this.#running = void 0;
	}
	async #load(signal) {
		let [list, loaded] = this.#stale ? [{ items: [] }, 0] : [this.#list, this.#loaded];
		this.#stale = false;
		do {
			const page = await this.#fetchPage(list.next, signal);
			if (signal.aborted) return;
			list = {
				items: [...list.items, ...page.items],
				next: page.next
			};
		} while (++loaded < this.#wanted && list.next !== void 0);
		[this.#list, this.#loaded, this.#wanted] = [
			list,
			loaded,
			loaded
		];
		this.#reloading = this.#stale;
		this.#report();
	}
};
// src/statuses.ts
const ROOM_VIEWS = [
	"messages",
	"occupants",
	"lobby"
];
const USER_VIEWS = ["conversations", "tickets"];
/** @internal Returns the status of a view. `ended` is the error with which the session has ended, if it has. */
function stateOf({ loaded, current, error }, ended) {
	if (error || !loaded && ended) return {
		status: "failed",
		error: error ?? ended
	};
	return {
		status: !loaded ? "loading" : current ? "ready" : "stale",
		error: void 0
	};
}
/** @internal Reports changes of the views' statuses, which are computed from the client's state and not stored. */
var Statuses = class {
	#host;
	#reported = /* @__PURE__ */ new Map();
	#due = /* @__PURE__ */ new Set();
	constructor(host) {
		this.#host = host;
	}
	/** Checks the views of a room, or without one the user's own, in a microtask. */
	check(room = "") {
		if (!this.#due.size) queueMicrotask(() => this.#report());
		this.#due.add(room);
	}
	checkAll() {
		for (const room of ["", ...this.#reported.keys()]) this.check(room);
	}
	#report() {
		const rooms = [...this.#due];
		this.#due.clear();
		for (const id of rooms) {
			const [before, now] = [this.#reported.get(id), /* @__PURE__ */ new Map()];
			const room = id || void 0;
			for (const view of room ? ROOM_VIEWS : USER_VIEWS) {
				const state = this.#host.viewState(view, room);
				if (!state) continue;
				now.set(view, state);
				const { status = "loading", error } = before?.get(view) ?? {};
				if (status !== state.status || error !== state.error) this.#host.statusChanged({
					view,
					room,
					...state
				});
			}
			if (now.size) this.#reported.set(id, now);
			else this.#reported.delete(id);
		}
	}
};
// src/tickets.ts
/** @internal The user's matchmaking tickets. Pushes report their changes, and each reconnect fetches them again. */
var Tickets = class {
	#client;
	#known = /* @__PURE__ */ new Map();
	#clock = 0;
	#wantsAll = false;
	#loadedOn;
	#error;
	constructor(client) {
		this.#client = client;
	}
	get open() {
		return [...this.#known.values()].map(({ ticket }) => ticket).filter((ticket) => ticket.state !== "ended");
	}
	/** It is undefined until the application has asked for all tickets. */
	get progress() {
		const { conn } = this.#client.session;
		const loaded = this.#loadedOn !== void 0;
		return this.#wantsAll ? {
			loaded,
			current: !!conn && this.#loadedOn === conn,
			error: this.#error
		} : void 0;
	}
	async queue(how, signal) {
		const askedAt = this.#clock;
		const ticket = await this.#client.write("queue.join", how, { signal });
		const isNew = ticket.id > (this.#known.get(ticket.pool)?.ticket.id ?? 0);
		const { existed: _, ...shown } = ticket;
		this.apply(shown, isNew ? this.#clock : askedAt);
		return ticket;
	}
	mine() {
		this.#wantsAll = true;
		return this.#load();
	}
	async #load() {
		const { session } = this.#client;
		const askedAt = this.#clock;
		const mine = await request(session, "lobby.mine", {}).catch((error) => {
			if (asError(error).code && session.begun) this.#error = error;
			this.#client.checkStatus();
			throw error;
		});
		[this.#loadedOn, this.#error] = [session.conn, void 0];
		this.#client.checkStatus();
		const { tickets = [], ended = [] } = mine;
		for (const ticket of this.open) {
			if (tickets.some(({ pool, id }) => pool === ticket.pool && id === ticket.id)) continue;
			const reason = ticket.until <= session.serverTime() ? "expired" : "gone";
			const last = ended.find(({ pool, id }) => pool === ticket.pool && id === ticket.id);
			this.#set({
				...ticket,
				state: "ended",
				reason,
				...last
			}, askedAt, askedAt);
		}
		for (const ticket of tickets) this.apply(ticket, askedAt);
		return mine;
	}
	/** Applies a pushed ticket, or the reply to a request that was sent at `askedAt`. */
	apply(ticket, askedAt = this.#clock) {
		this.#set(ticket, askedAt, ++this.#clock);
	}
	#set(ticket, askedAt, at) {
		const known = this.#known.get(ticket.pool);
		if (known && known.at > askedAt) return;
		this.#known.set(ticket.pool, {
			ticket,
			at
		});
		if (JSON.stringify(known?.ticket) !== JSON.stringify(ticket)) this.#client.emit("ticket", ticket);
	}
	connected() {
		if (this.#wantsAll || this.open.length) this.#load().catch((error) => error.code && this.#client.error(error));
	}
	clear() {
		this.#known.clear();
		this.#loadedOn = this.#error = void 0;
	}
};
// src/lobbies.ts
const DEFAULT_LIMIT = 50;
const WAITLIST_POLL_MS = 3e3;
/** Fills a partial page with the lobbies that were shown before, because they may merely be unavailable. */
function withEarlierLobbies(page, list) {
	const listed = page.lobbies ?? [];
	const earlier = (list.page?.lobbies ?? []).filter(({ room }) => !listed.some((lobby) => lobby.room === room));
	const lobbies = [...listed, ...earlier].slice(0, list.query.limit || DEFAULT_LIMIT);
	return {
		...page,
		lobbies,
		total: Math.max(page.total ?? 0, lobbies.length)
	};
}
/** Creates, finds and joins lobbies, and tracks the lobbies that this client is in. */
var Lobbies = class {
	#muster;
	#client;
	#lobbies = /* @__PURE__ */ new Map();
	#lists = /* @__PURE__ */ new Map();
	#lastWatchId = 0;
	#turnLists = /* @__PURE__ */ new Set();
	#offline = false;
	#tickets;
	/** @internal */
	constructor(muster, client) {
		this.#muster = muster;
		this.#client = client;
		this.#tickets = new Tickets(client);
	}
	/** Creates a lobby and takes its first seat. The kind's defaults or `settings.lobby` must define its seats. */
	async create({ signal, ...how }) {
		return this.#track(await this.#client.write("room.create", how, {
			signal,
			local: true,
			takesSeat: true
		}));
	}
	/**
	* Takes a seat in a lobby, or returns to the user's existing seat. Select the lobby by ID (also for an invite),
	* `code`, `friend` or `quick`. With `wait`, or if the host must approve, resolves once the user is seated. Abort
	* `signal` to stop waiting, and to give up the seat if the server has already assigned it.
	*/
	async join(to) {
		const { client_id, signal, onPlace, ...how } = typeof to === "string" ? { room: to } : to;
		const client = this.#client;
		const options = {
			signal,
			local: !this.get(how.room),
			takesSeat: true
		};
		let state = await client.write("room.join", {
			...how,
			client_id
		}, options);
		const { identity } = this.#muster;
		try {
			while (state.place || state.asking) {
				const { room, asking } = state;
				onPlace?.(state.place ?? 0);
				await abortable(new Promise((resolve) => setTimeout(resolve, WAITLIST_POLL_MS)), signal);
				if (identity !== this.#muster.identity) throw new MusterError({
					name: "CLOSED",
					message: "the user has changed"
				});
				if (asking) state = await request(client.session, "room.get", { room }, signal);
				else state = await client.write("room.join", how, options);
				if (asking && !state.asking && !state.role) throw new MusterError({
					name: "DECLINED",
					message: "the host declined the request to join"
				});
			}
		} catch (error) {
			if (signal?.aborted) client.write("room.quit", { room: state.room }).catch(() => {});
			throw error;
		}
		if (!state.role && !state.lobby) throw new MusterError({
			name: "LEFT",
			message: "the user has joined the lobby, but has already left it again"
		});
		return this.#track(state);
	}
	/** Subscribes to a lobby without joining it. Use it in a game server, or for a user whom your backend has seated. */
	async attach(room) {
		return this.#track(await request(this.#client.session, "room.get", { room }));
	}
	/** Lists the user's seats in lobbies that belong to a group, and their tickets. Call it at startup to rejoin. */
	mine() {
		return this.#tickets.mine();
	}
	/** Lists the running games in which it is the user's turn, or more games with `all` and `finished`. */
	async turns(query = {}) {
		return (await request(this.#client.session, "lobby.turns", query)).games ?? [];
	}
	/** Calls `show` with the result of {@link Lobbies#turns} and whenever it changes. Returns a function that stops. */
	watchTurns(show, query = {}) {
		const { session } = this.#client;
		const list = new PagedList(async (_, signal) => ({ items: (await request(session, "lobby.turns", query, signal)).games ?? [] }), (games, { status, error }) => show({
			games,
			status,
			error
		}));
		this.#turnLists.add(list);
		if (session.conn) list.start();
		return () => {
			this.#turnLists.delete(list);
			list.stop();
		};
	}
	#reloadTurns() {
		for (const list of this.#turnLists) list.reload();
	}
	/** Reloads the lists when a lobby's turn passes to or from the user. The server may push nothing else for that. */
	#followTurns(lobby) {
		const describe = ({ game }) => game?.me && `${game.status.cause} ${game.waiting.includes(game.me)}`;
		let before = describe(lobby);
		lobby.addEventListener("change", () => {
			if (before !== describe(lobby)) this.#reloadTurns();
			before = describe(lobby);
		});
	}
	/** Fetches one page of the listed lobbies of a kind. */
	list(query) {
		return request(this.#client.session, "lobby.list", query);
	}
	/**
	* Calls `show` with the first page now and whenever it changes, and `onStatus` whenever the list's status changes
	* after `loading`. Returns a function that stops watching.
	*/
	watch(query, show, onStatus) {
		const watch = String(++this.#lastWatchId);
		this.#lists.set(watch, {
			query,
			show,
			onStatus,
			reported: {
				status: "loading",
				error: void 0
			}
		});
		this.checkLists();
		const { session } = this.#client;
		if (session.conn) this.#watchList(session.conn, watch);
		return () => {
			if (this.#lists.delete(watch) && session.conn) this.#endList(session.conn, watch);
		};
	}
	#endList(conn, watch) {
		conn.call("lobby.list", {
			watch,
			end: true
		}).catch((error) => error.retryable && this.#client.retry(conn, error, () => this.#endList(conn, watch)));
	}
	#watchList(conn, watch) {
		const list = this.#lists.get(watch);
		if (!list) return;
		conn.call("lobby.list", {
			...list.query,
			watch,
			partial: true
		}, (page) => this.#showList(watch, page)).catch((error) => {
			if (!error.retryable) list.error = error;
			this.checkLists();
			this.#client.retry(conn, error, () => this.#watchList(conn, watch));
		});
	}
	#showList(watch, page) {
		const list = this.#lists.get(watch);
		if (!list) return;
		[list.shownOn, list.error] = [this.#client.session.conn ?? void 0, void 0];
		list.page = page.partial ? withEarlierLobbies(page, list) : page;
		list.show(list.page);
		this.checkLists();
	}
	/** @internal Reports the watched lists whose status has changed. */
	checkLists() {
		const { session, endedWith } = this.#client;
		if (this.#offline !== !session.conn || endedWith) {
			this.#offline = !session.conn;
			for (const list of this.#turnLists) list.setOffline(this.#offline, endedWith);
		}
		for (const list of this.#lists.values()) {
			const { shownOn, page, error, reported } = list;
			const current = shownOn === session.conn && !page?.partial;
			const state = stateOf({
				loaded: !!shownOn,
				current,
				error
			}, endedWith);
			if (state.status !== reported.status || state.error !== reported.error) list.onStatus?.(list.reported = state);
		}
	}
	/** @internal The token no longer allows lobby lists. */
	denyLists(error) {
		for (const list of this.#lists.values()) list.error = error;
		this.checkLists();
	}
	/** @internal */
	get ticketProgress() {
		return this.#tickets.progress;
	}
	/** Starts matchmaking, alone or with a `party`. Every queued user receives `ticket` events. */
	queue({ signal, ...how }) {
		return this.#tickets.queue(how, signal);
	}
	/** Cancels matchmaking, or declines a match. */
	async unqueue(pool) {
		await this.#client.write("queue.leave", { pool });
	}
	/** The user's tickets that have not ended. Call {@link Lobbies#mine} once to include those from before the start. */
	get tickets() {
		return this.#tickets.open;
	}
	#track(state) {
		if (!state.lobby) throw new TypeError(`${state.room} is not a lobby`);
		const known = this.get(state.room);
		const lobby = known ?? new Lobby(this.#muster, this.#client, state, () => this.forget(state.room));
		if (!known) this.#followTurns(lobby);
		this.#lobbies.set(lobby.id, lobby);
		this.#client.checkStatus(lobby.id);
		const { position, params } = this.#client.subscriptions.room(lobby.id) ?? this.#muster.enter(lobby.id);
		this.#client.subscriptions.hold(lobby.id);
		if (params.subscribe_only && lobby.me) this.#muster.enter(lobby.id, { info: params.info });
		if (known || position && position.offset > (state.head ?? 0)) lobby.refresh();
		return lobby;
	}
	/** Returns a lobby that this client is in, or undefined. */
	get(id = "") {
		return this.#lobbies.get(id);
	}
	/** @internal Returns a lobby's state after an entry, for the stores, which also show unattached lobbies. */
	stateAfter(state, entry) {
		return entry.offset > (state.head ?? 0) ? applied(state, entry, this.#muster.user) : state;
	}
	/** @internal */
	forget(id) {
		this.#lobbies.delete(id);
		this.#client.subscriptions.leave(id);
		this.#client.emit("stale", {
			what: "state",
			room: id
		});
	}
	/** @internal The user has signed out, or another one has connected. */
	clear() {
		for (const lobby of this.#lobbies.values()) lobby.detach();
		for (const list of this.#lists.values()) {
			if (list.shownOn) list.show({ lobbies: [] });
			list.shownOn = list.page = list.error = void 0;
		}
		for (const list of this.#turnLists) list.reset();
		this.#tickets.clear();
	}
	/** @internal */
	connected(conn) {
		for (const watch of this.#lists.keys()) this.#watchList(conn, watch);
		for (const lobby of this.#lobbies.values()) lobby.resume();
		this.#reloadTurns();
		this.#tickets.connected();
	}
	/** @internal */
	push({ messages = [], cast = [], lobbies, ticket, stale = [] }) {
		for (const entry of messages) this.get(entry.room)?.apply(entry, true);
		for (const one of cast) this.get(one.room)?.receiveCast(one);
		if (lobbies) this.#showList(lobbies.watch ?? "", lobbies);
		for (const { command, room } of stale) {
			if (command === "lobby.mine") this.#tickets.connected();
			if (command === "lobby.turns") this.#reloadTurns();
			if (command === "room.get") for (const id of room ? [room] : [...this.#lobbies.keys()]) this.get(id)?.refresh();
		}
		if (ticket) this.#tickets.apply(ticket);
	}
};
// src/occupants.ts
const SPREAD_MS = 2;
/** Applies a page of occupants, unless it is older than what the pushes have reported. */
function applyPage(room, { mode, ver, occupants = [], more }) {
	const { unseen } = room;
	if (!unseen || mode !== "merged" || !ver || compare(ver, room.ver) < 0) return void 0;
	for (const { user } of occupants) unseen.delete(user);
	const gone = more ? [] : [...unseen].filter((user) => room.occupants.has(user));
	if (!more) room.unseen = void 0;
	return room.merge(difference(room.occupants, occupants, gone));
}
/** @internal Loads the occupants of a room in `merged` mode page by page, until the server starts another list. */
function loadOccupants(host, room) {
	const { unseen, id } = room;
	const current = () => room.unseen === unseen && host.subscriptions.room(id) === room;
	const load = (after) => {
		const { conn } = host.session;
		if (!conn || !current()) return;
		const apply = (page) => {
			const change = current() && applyPage(room, page);
			if (!change) return void setTimeout(load, backoff(3), after);
			host.subscriptions.report(room, change);
			load(page.occupants?.at(-1)?.user ?? after);
		};
		conn.call("room.window", {
			room: id,
			after
		}).then(apply, (error) => host.retry(conn, error, () => load(after)));
	};
	if (unseen?.size) setTimeout(load, Math.random() * unseen.size * SPREAD_MS, "");
	else if (unseen) load("");
}
// src/online.ts
const EMPTY = {
	rows: [],
	start: 0,
	total: 0,
	online: 0
};
/** @internal The windows of online lists that the application watches. */
var OnlineLists = class {
	#client;
	#watches = /* @__PURE__ */ new Map();
	#lastName = 0;
	constructor(client) {
		this.#client = client;
	}
	watch(query, listener) {
		const name = String(++this.#lastName);
		this.#watches.set(name, {
			query: { ...query },
			listener,
			content: EMPTY
		});
		this.#send(name);
		this.report();
		return () => {
			if (this.#watches.delete(name)) this.#send(name);
		};
	}
	connected() {
		for (const name of this.#watches.keys()) this.#send(name);
	}
	refreshed() {
		for (const [name, watch] of this.#watches) if (watch.error) this.#send(name);
	}
	/** Discards the previous user's rows. */
	clear() {
		for (const watch of this.#watches.values()) this.#empty(watch);
		this.report();
	}
	push(conn, { watch: name, all, edits = [], start = 0, total = 0, online = 0, error }) {
		const watch = this.#watches.get(name);
		if (!watch) return;
		const rows = all ? [] : [...watch.content.rows];
		for (const edit of edits) rows.splice(edit.index ?? 0, edit.remove ?? 0, ...edit.rows ?? []);
		watch.content = {
			rows: edits.length || all ? rows : watch.content.rows,
			start,
			total,
			online
		};
		watch.shownOn = conn;
		watch.error = error && new MusterError(error);
		this.report(watch);
	}
	/** Calls the listeners of a changed window, and of those whose status has changed. */
	report(changed) {
		const { session, endedWith } = this.#client;
		for (const watch of this.#watches.values()) {
			const { content, shownOn, error, reported } = watch;
			const state = stateOf({
				loaded: !!shownOn,
				current: shownOn === session.conn,
				error
			}, endedWith);
			if (watch !== changed && state.status === reported?.status && state.error === reported.error) continue;
			watch.reported = {
				...content,
				...state
			};
			try {
				watch.listener(watch.reported);
			} catch (thrown) {
				this.#client.error(thrown);
			}
		}
	}
	#empty(watch, error) {
		watch.content = EMPTY;
		watch.shownOn = void 0;
		watch.error = error;
	}
	/** Tells the server what is wanted of a subscription now, which may be its end. */
	#send(name) {
		const { conn } = this.#client.session;
		const watch = this.#watches.get(name);
		conn?.call("room.online", watch ? {
			...watch.query,
			watch: name
		} : {
			watch: name,
			end: true
		}).catch((error) => {
			if (error.retryable) return this.#client.retry(conn, error, () => this.#send(name));
			if (!watch || conn !== this.#client.session.conn) return;
			this.#empty(watch, error);
			this.report();
		});
	}
};
// src/profiles.ts
const PERMISSION_DENIED = 103;
const BAD_REQUEST = 107;
const MAX_WATCHED = 5e3;
const BATCH = {
	ids: 200,
	bytes: 3e4
};
const firstBatch = (users) => portions(users.slice(0, BATCH.ids), BATCH)[0] ?? [];
/**
* @internal
* The profiles that the application has asked for. The server watches all cached users, so the cache has the server's
* size limit and evicts the least recently used. One request is in flight at a time. The profiles that come with a sync
* or from the device are kept apart until the application asks for them.
*/
var ProfileCache = class {
	#host;
	#cache = /* @__PURE__ */ new Map();
	#supplied = /* @__PURE__ */ new Map();
	#listeners = /* @__PURE__ */ new Map();
	#watches;
	constructor(host) {
		this.#host = host;
	}
	/** Returns a cached profile, and requests it if the user is new. */
	get(user) {
		if (!user) return void 0;
		const profile = this.peek(user);
		const known = this.#cache.delete(user);
		if (!known && this.#cache.size >= MAX_WATCHED) this.#evictOne();
		this.#cache.set(user, profile);
		if (!known) this.#requestUnlisted([user]);
		return profile;
	}
	/** Returns a profile if the client has it. */
	peek(user) {
		return this.#cache.get(user) ?? this.#supplied.get(user);
	}
	/** The profiles that the client has. Of two for the same user, the later one counts. */
	get all() {
		return [...this.#supplied.values(), ...this.#cache.values()].filter((profile) => !!profile);
	}
	#requestUnlisted(users) {
		const watches = this.#watches;
		for (const user of users) if (!(watches?.listed.has(user) && this.peek(user))) watches?.due.add(user);
		this.#schedule();
	}
	/** Takes profiles that the application may not have asked for. With `listed`, the server is watching them. */
	supply(profiles, listed = false) {
		for (const profile of profiles) {
			if (listed) this.#watches?.listed.add(profile.user);
			if (listed) this.#watches?.due.delete(profile.user);
			this.#set(profile.user, profile, listed);
			this.#supplied.set(profile.user, Object.freeze(profile));
		}
	}
	/** Takes the profiles that were saved on the device, unless newer ones have arrived. */
	restore(profiles) {
		for (const profile of profiles) {
			if (this.peek(profile.user)) continue;
			this.#set(profile.user, profile, true);
			this.#supplied.set(profile.user, Object.freeze(profile));
		}
	}
	/** Sets whom the server watches for the list, and forgets the supplied profiles of all but them and `authors`. */
	setListed(users, authors) {
		const [watches, listed] = [this.#watches, new Set(users)];
		const needed = /* @__PURE__ */ new Set([...users, ...authors]);
		for (const user of this.#supplied.keys()) if (!needed.has(user)) this.#supplied.delete(user);
		if (!watches) return;
		const dropped = [...watches.listed].filter((user) => !listed.has(user) && !watches.watched.has(user));
		watches.listed = listed;
		this.#requestUnlisted(dropped.filter((user) => this.#cache.has(user)));
	}
	#evictOne() {
		for (const user of this.#cache.keys()) {
			if (this.#listeners.has(user)) continue;
			this.#cache.delete(user);
			this.#watches?.due.delete(user);
			return;
		}
	}
	/** Reports a user's profile and its changes, and keeps it in the cache until the returned function is called. */
	watch(user, notify) {
		const listener = { notify };
		const listeners = this.#listeners.get(user) ?? /* @__PURE__ */ new Set();
		this.#listeners.set(user, listeners.add(listener));
		const profile = this.get(user);
		if (profile) notify(profile);
		return () => void (listeners.delete(listener) && !listeners.size && this.#listeners.delete(user));
	}
	#set(user, profile, listed = false) {
		const before = this.peek(user);
		if (JSON.stringify(before) === JSON.stringify(profile)) return;
		if (profile && this.#supplied.has(user)) this.#supplied.set(user, Object.freeze(profile));
		if (profile) this.#host.nameChanged(user, listed || !before);
		if (!this.#cache.has(user)) return;
		this.#cache.set(user, profile && Object.freeze(profile));
		for (const { notify } of [...this.#listeners.get(user) ?? []]) try {
			notify(profile);
		} catch (error) {
			this.#host.error(error);
		}
		if (profile) this.#host.profileChanged(profile);
	}
	/** Requests all cached users on a new connection, except those whom its sync of the list will probably watch. */
	connected(conn, listed = []) {
		this.#watches = {
			conn,
			watched: /* @__PURE__ */ new Set(),
			listed: new Set(listed),
			due: /* @__PURE__ */ new Set(),
			busy: false,
			shares: true
		};
		this.#requestUnlisted(this.#cache.keys());
	}
	refreshed(conn, allowed) {
		if (!allowed) this.discard();
		else if (!this.#watches) this.connected(conn);
	}
	/** Discards the profiles. Their users are requested again on the next connection. */
	discard() {
		this.#watches = void 0;
		this.#supplied.clear();
		for (const user of [...this.#cache.keys()]) this.#set(user, void 0);
	}
	/** Forgets the users who have no listener. */
	prune() {
		for (const user of this.#cache.keys()) if (!this.#listeners.has(user)) this.#cache.delete(user);
	}
	push(profiles) {
		const watches = this.#watches;
		queueMicrotask(() => {
			if (watches === this.#watches) for (const profile of profiles) this.#set(profile.user, profile);
		});
	}
	/**
	* Lets a `watch` command request the profiles that are due, which then arrive as a push. If it fails, the cache
	* requests them itself. After a final rejection, which may concern either part, `send` runs again without them.
	*/
	shareRequest(send) {
		const watches = this.#watches;
		const isFull = this.#cache.size >= MAX_WATCHED;
		if (!watches?.shares || !watches.due.size || isFull || !this.#isCurrent(watches)) return send();
		const users = firstBatch([...watches.due]);
		for (const user of users) {
			watches.due.delete(user);
			watches.watched.add(user);
		}
		this.#host.session.pace.takeExtra();
		return send(users).catch((error) => {
			for (const user of users) if (this.#cache.has(user)) watches.due.add(user);
			this.#schedule();
			if (error.retryable || watches.conn !== this.#host.session.conn) throw error;
			watches.shares = false;
			return send();
		});
	}
	#schedule() {
		const watches = this.#watches;
		if (!watches || watches.busy) return;
		watches.busy = true;
		queueMicrotask(() => void this.#requestDue(watches));
	}
	#isCurrent(watches) {
		return watches === this.#watches && watches.conn === this.#host.session.conn;
	}
	async #requestDue(watches) {
		const { due, watched } = watches;
		if (watches.shares) await Promise.resolve();
		while (due.size && this.#isCurrent(watches)) {
			const unwatch = firstBatch([...watched].filter((user) => !this.#cache.has(user)));
			const users = firstBatch([...due]);
			for (const user of unwatch) watched.delete(user);
			for (const user of users) due.delete(user);
			await this.#request(watches, users, unwatch);
		}
		watches.busy = false;
	}
	/** Requests and watches some users, and retries until there is a final result. */
	async #request(watches, users, unwatch) {
		const apply = ({ profiles = [] }) => {
			const found = new Map(profiles.map((profile) => [profile.user, profile]));
			for (const user of users) if (this.#isCurrent(watches)) this.#set(user, found.get(user) ?? { user });
		};
		const params = {
			users,
			watch: true,
			unwatch: unwatch.length ? unwatch : void 0
		};
		for (let n = 0; this.#isCurrent(watches); n++) try {
			await watches.conn.call("profiles", params, void 0, { background: true }).then(apply);
			for (const user of users) watches.watched.add(user);
			return;
		} catch (thrown) {
			const error = asError(thrown);
			if (!this.#isCurrent(watches)) return;
			if (!error.retryable) return this.#rejected(watches, users, unwatch, error);
			await new Promise((resolve) => setTimeout(resolve, backoff(n, error.retryAfterMs)));
		}
	}
	async #rejected(watches, users, unwatch, error) {
		if (error.code === BAD_REQUEST && users.length > 1) {
			if (unwatch.length) await this.#request(watches, [], unwatch);
			await this.#request(watches, users.slice(0, users.length >> 1), []);
			return this.#request(watches, users.slice(users.length >> 1), []);
		}
		for (const user of unwatch) watches.watched.add(user);
		if (error.code === PERMISSION_DENIED) this.#watches = void 0;
		const message = `cannot load the profile of ${users[0]}: ${error.message}`;
		this.#host.error(error.code === BAD_REQUEST ? new MusterError({
			...error,
			message
		}) : error);
	}
};
// src/push.ts
const CONFIRM_MS = 864e5;
const SUBSCRIBER = "push";
const SUBSCRIBER_APP = "push.app";
const supported = () => !!globalThis.navigator?.serviceWorker && "PushManager" in globalThis && "Notification" in globalThis;
/** Manages Web Push notifications. A browser has one subscription for all its tabs, for one user of one app. */
var Push = class {
	#options;
	#session;
	#store;
	#owner;
	#worker;
	#lastChange = Promise.resolve();
	#timer;
	#reportedState = "off";
	/** @internal @param store A store that all tabs share. */
	constructor(options, session, store, owner) {
		this.#options = supported() ? options : void 0;
		this.#session = session;
		this.#store = store;
		this.#owner = owner;
		this.#reportedState = this.state;
	}
	/**
	* The subscription state. It is `unsupported` without the `push` option, and on an iPhone unless the page is
	* installed on the home screen.
	*/
	get state() {
		if (!this.#options) return "unsupported";
		if (Notification.permission === "denied") return "denied";
		const { user } = this.#subscriber;
		return user && user === this.#owner.identity().user && !this.#isForOtherApp && Notification.permission === "granted" ? "on" : "off";
	}
	get #subscriber() {
		const user = this.#store.getItem(SUBSCRIBER) ?? "";
		return {
			app: (user && this.#store.getItem(SUBSCRIBER_APP)) ?? "",
			user
		};
	}
	/** Whether the subscription belongs to another app. */
	get #isForOtherApp() {
		return changeBetween(this.#subscriber, this.#owner.identity()) === "otherApp";
	}
	/** Asks for permission and subscribes. Call it directly in a click or tap handler, before any `await`. */
	async subscribe() {
		if (!this.#options) throw new MusterError({
			name: "UNSUPPORTED",
			message: "the push option is not set, or Web Push is unavailable"
		});
		if (await Notification.requestPermission() !== "granted") {
			this.#reportState();
			throw new MusterError({
				name: "NOT_ALLOWED",
				message: "the user has not allowed notifications"
			});
		}
		await this.#session.up();
		await this.#runExclusive(async () => {
			if (this.#isForOtherApp) await this.#end();
			await this.#register();
		});
		this.#confirmIn(CONFIRM_MS);
	}
	/** Stops pushes to this browser. Works without a connection. */
	async unsubscribe() {
		if (!this.#options || this.#isForOtherApp) return;
		await this.#runExclusive(() => this.#end());
		this.#session.conn?.call("device", {}).catch(() => {});
	}
	/** @internal Unsubscribes on sign-out, so that the browser's next user does not see this user's notifications. */
	bye() {
		if (this.state !== "on") return;
		this.#session.conn?.send({ device: {} });
		this.#runExclusive(() => this.#end()).catch((error) => this.#owner.error(error));
	}
	/** @internal */
	listen(signal) {
		if (!this.#options) return;
		const receive = ({ data }) => {
			if (this.#isForOtherApp) return;
			if (data?.muster) this.#passTap(data.muster);
			else if (data?.musterPush === "changed") this.confirm();
		};
		navigator.serviceWorker.addEventListener("message", receive, { signal });
		navigator.serviceWorker.startMessages();
		signal.addEventListener("abort", () => clearTimeout(this.#timer), { once: true });
		this.seen();
	}
	#passTap(about) {
		const { app, user } = this.#owner.identity();
		const differs = (own, named) => !!own && !!named && own !== named;
		if (!differs(app, about.app) && !differs(user, about.recipient)) this.#owner.tapped(about);
	}
	/** @internal Closes Muster's notifications if the page is visible, because it now shows their content. */
	seen() {
		if (!this.#options || hidden()) return;
		this.#reportState();
		const { app, user } = this.#subscriber;
		if (user && (!app || app === this.#owner.identity().app)) this.#closeShown().catch((error) => this.#owner.error(failure(error)));
	}
	/**
	* @internal Registers the subscription again. It runs on each connect, because browsers drop subscriptions and
	* servers change keys without notice.
	*/
	confirm(failures = 0) {
		if (!this.#options || !this.#session.conn) return;
		this.#confirmIn(CONFIRM_MS);
		this.#runExclusive(async () => {
			const { user } = this.#subscriber;
			if (!user) return;
			if (user !== this.#owner.identity().user) await this.#end();
			else if (this.state === "on") await this.#register();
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
		const identity = this.#owner.identity();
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
		if (identity !== this.#owner.identity()) return;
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
		const { app, user } = identity;
		this.#store.setItem(SUBSCRIBER_APP, app);
		this.#store.setItem(SUBSCRIBER, user);
		await this.#saveForWorker({
			app,
			user,
			device: this.#owner.device(),
			vapid,
			url
		});
	}
	/** Stores what the worker needs to renew the subscription by itself, or deletes it. A worker has no localStorage. */
	async #saveForWorker(details) {
		const { scope } = await this.#registration();
		try {
			const cache = await caches.open("muster-push");
			await (details ? cache.put(scope, new Response(JSON.stringify(details))) : cache.delete(scope));
		} catch {}
	}
	/** Ends the subscription, which also discards the pushes that wait at the push service. */
	async #end() {
		await (await (await this.#registration()).pushManager.getSubscription())?.unsubscribe();
		this.#store.removeItem(SUBSCRIBER);
		this.#store.removeItem(SUBSCRIBER_APP);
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
	/** Returns the worker to register. Its settings go in its URL, because a worker keeps no other state. */
	#workerToRegister() {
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
		this.#worker ??= activeWorker(this.#workerToRegister()).catch((error) => {
			this.#worker = void 0;
			throw error;
		});
		return this.#worker;
	}
	/** Runs one subscription change at a time across all tabs, so that no tab registers what another has just ended. */
	#runExclusive(change) {
		const run = () => navigator.locks ? navigator.locks.request("muster.push", change) : change();
		const done = this.#lastChange.then(run);
		this.#lastChange = done.catch(() => {});
		return done.catch((error) => Promise.reject(failure(error))).finally(() => this.#reportState());
	}
	#reportState() {
		if (this.#reportedState !== this.state) this.#owner.changed(this.#reportedState = this.state);
	}
};
const failure = (error) => error instanceof MusterError ? error : new MusterError({
	name: "PUSH_FAILED",
	message: asError(error).message
});
/**
* Registers the worker and waits until it is active, which subscribing requires. It has its own scope, so that it does
* not replace the application's service worker.
*/
async function activeWorker(worker) {
	const registration = await (typeof worker === "string" ? navigator.serviceWorker.register(worker, { scope: new URL("muster-push/", new URL(worker, location.href)).href }) : worker);
	while (!registration.active) {
		const coming = registration.installing ?? registration.waiting;
		if (!coming || coming.state === "redundant") throw new Error("the service worker could not be installed");
		await new Promise((changed) => coming.addEventListener("statechange", changed, { once: true }));
	}
	return registration;
}
// src/queries.ts
const ROOMS_PER_PAGE = 50;
/** @internal Reads the lists that the client keeps no copy of. The server can end any page early. */
var Queries = class {
	#session;
	#blocks;
	constructor(session, blocks) {
		this.#session = session;
		this.#blocks = blocks;
	}
	async search(query, { signal, after, ...scope }) {
		const page = {
			messages: [],
			next: after,
			skipped: 0
		};
		do {
			const reply = await request(this.#session, "search", {
				...scope,
				query,
				after: page.next
			}, signal);
			await abortable(this.#blocks.loaded(), signal);
			page.messages = this.#blocks.filter(reply.messages ?? []).map((message) => ({
				...message,
				state: "sent"
			}));
			page.next = reply.next || void 0;
			page.skipped += reply.skipped ?? 0;
		} while (page.next && !page.messages.length);
		return page;
	}
	async rooms({ signal, after, limit, ...filter }) {
		const page = {
			rooms: [],
			next: after
		};
		const size = limit || ROOMS_PER_PAGE;
		do {
			const params = {
				...filter,
				after: page.next,
				limit: size - page.rooms.length
			};
			const reply = await request(this.#session, "room.list", params, signal);
			page.rooms.push(...reply.rooms ?? []);
			page.next = reply.next || void 0;
		} while (page.next && page.rooms.length < size);
		return page;
	}
	async reactors(params) {
		const all = [];
		let after;
		do {
			const page = await request(this.#session, "reactions", {
				...params,
				after
			});
			all.push(...page.reactors ?? []);
			after = page.next;
		} while (after);
		return all;
	}
	async threads(params, signal) {
		const page = await request(this.#session, "threads", params, signal);
		await this.#blocks.hideInThreads(page.threads ?? [], signal);
		return page;
	}
};
// src/reading.ts
const IDLE_MS = 6e4;
const POLL_MS$1 = 500;
const isNews = ({ members, asks, lobby }) => !members && !asks && !lobby;
/** @internal Marks the loaded messages of the rooms on screen as read while the user is looking at them. */
var AutoReader = class {
	#client;
	#chat;
	#checks = /* @__PURE__ */ new Set();
	constructor(client, chat) {
		this.#client = client;
		this.#chat = chat;
	}
	/** Starts marking a room as read, and returns a function that stops. */
	add(place, options) {
		return this.#watch(options, (seen) => {
			const room = this.#chat.roomOf(place);
			const window = this.#chat.logs.windowOf(room);
			const last = window?.copy?.to;
			if (!window || last === void 0 || window.standIn) return void 0;
			const offset = Math.min(last, this.#chat.conversations.get(room)?.head ?? last, this.#endOfSeen(window, seen));
			const mark = () => this.#chat.conversations.read(room, offset, window.epoch);
			const hasNewsAfter = (marked) => window.messages.some((m) => m.offset > marked && m.offset <= offset && isNews(m));
			return {
				log: `${room} ${window.epoch}`,
				offset,
				hasNewsAfter,
				mark
			};
		});
	}
	/** Like {@link AutoReader#add}, for a thread. One `read` runs at a time, so a burst of replies costs few writes. */
	addThread(thread, read, options) {
		let running = false;
		const ended = () => {
			running = false;
			this.check();
		};
		return this.#watch(options, (seen) => {
			const offset = Math.min(thread.lastUnread ?? 0, this.#endOfSeen(thread.window, seen));
			if (!(offset > Math.max(thread.offset, thread.state.read)) || running || !this.#client.session.begun) return void 0;
			const mark = () => {
				running = true;
				read(offset).then(ended, ended);
			};
			return {
				log: thread.window.epoch,
				offset,
				mark
			};
		});
	}
	/** Returns the offset before the first unseen message. Entries such as reactions have no row that could be seen. */
	#endOfSeen({ id, messages }, seen) {
		const { blocks } = this.#chat;
		return (messages.find((m) => m.offset > seen && isMessage(m) && !blocks.hides(id, m))?.offset ?? 1e400) - 1;
	}
	#watch({ idleMs = IDLE_MS, when, upTo }, find) {
		const { input } = this.#client;
		let done = {
			log: "",
			offset: 0
		};
		const check = () => {
			const isIdle = this.#client.hidden || input.isAway || input.idleMs >= idleMs;
			const seen = upTo ? upTo(isIdle) : 1e400;
			const readable = seen === void 0 ? void 0 : find(seen);
			if (!readable || isIdle) return;
			const { offset } = readable;
			const { app, user } = this.#client.writes.identity;
			const log = `${app} ${user} ${readable.log}`;
			const isCovered = () => offset <= done.offset || readable.hasNewsAfter?.(done.offset) === false;
			if (log === done.log && (upTo ? isCovered() : offset === done.offset) || when?.() === false) return;
			done = {
				log,
				offset
			};
			readable.mark();
		};
		let afterRender;
		const changed = () => {
			check();
			if (upTo) afterRender ??= setTimeout(() => (afterRender = void 0, check()));
		};
		const stopPolling = (when || upTo) && this.#client.session.intervals.add(check, POLL_MS$1);
		this.#checks.add(changed);
		changed();
		return () => {
			stopPolling?.();
			clearTimeout(afterRender);
			this.#checks.delete(changed);
		};
	}
	/** Call it when messages, conversations, the page's visibility or the user's activity change. */
	check() {
		for (const check of [...this.#checks]) check();
	}
};
// src/localid.ts
const LOCAL = "local:";
/** @internal Returns the ID that stands for a file until it is uploaded. It contains the time. */
const newLocalId = () => LOCAL + messageId(Date.now());
/** @internal */
const isLocalId = (id) => typeof id === "string" && id.startsWith(LOCAL);
/** @internal */
const localIdTime = (id) => messageTime(id.slice(6));
// src/savedfiles.ts
const ORPHAN_MS = 6048e5;
/** Returns whether a file may belong to an identity. An unknown part on either side matches everything. */
const mayOwn = ({ app, user }, file) => (!app || !file.app || file.app === app) && (!user || !file.user || file.user === user);
/** @internal Keeps the files of unsent messages, by local ID. Operations run one at a time, and until they succeed. */
var SavedFiles = class {
	#store;
	#prefix;
	#report;
	#tasks = Promise.resolve();
	#failed = /* @__PURE__ */ new Map();
	#retry = new StorageRetry(() => void this.flush());
	constructor(store, prefix, report) {
		this.#store = store;
		this.#prefix = prefix;
		this.#report = report;
	}
	get exists() {
		return !!this.#store;
	}
	save(id, owner, data) {
		this.#enqueue((store) => store.set(this.#prefix + fileKey(id, owner), data), id);
	}
	/** Resolves to undefined only if the store does not have the file. */
	load(id, { app, user }) {
		if (!this.#store) return Promise.resolve(void 0);
		const owners = [app, ""].flatMap((app) => [user, ""].map((user) => ({
			app,
			user
		})));
		return new Promise((resolve) => {
			this.#enqueue(async (store) => {
				for (const owner of owners) {
					const data = await store.get(this.#prefix + fileKey(id, owner));
					if (data) return resolve(data);
				}
				resolve(void 0);
			});
		});
	}
	remove(id) {
		this.#removeIf((file) => file.id === id, id);
	}
	/** Removes the files that an identity has now, except for those in use. */
	clear(owner, inUse) {
		const now = Date.now();
		this.#removeIf((file) => mayOwn(owner, file) && localIdTime(file.id) <= now && !inUse(file.id));
	}
	/** Removes an identity's files whose message is gone, such as those of a tab that had its own queue. */
	removeOrphans(owner, inUse) {
		const isOrphan = (id) => !inUse(id) && Date.now() - localIdTime(id) >= ORPHAN_MS;
		this.#removeIf((file) => mayOwn(owner, file) && isOrphan(file.id), `orphans ${owner.app} ${owner.user}`);
	}
	/** Tries the failed operations again, and resolves to whether all have succeeded. */
	async flush() {
		this.#tasks = this.#tasks.then(async () => {
			for (const [name, task] of [...this.#failed]) await this.#run(task, name);
		});
		await this.#tasks;
		return !this.#failed.size;
	}
	#removeIf(matches, name) {
		this.#enqueue(async (store) => {
			for (const key of await store.keys()) {
				const file = parseFileKey(key.slice(this.#prefix.length));
				if (key.startsWith(this.#prefix) && file.id && matches(file)) await store.remove(key);
			}
		}, name);
	}
	#enqueue(task, name = task) {
		this.#tasks = this.#tasks.then(() => this.#run(task, name));
	}
	async #run(task, name) {
		try {
			if (this.#store) await task(this.#store);
			this.#failed.delete(name);
		} catch (error) {
			if (!this.#failed.size) this.#report(fault("STORAGE_FAILED", `cannot keep files: ${asError(error)?.message}`));
			this.#failed.set(name, task);
		}
		this.#retry.update(this.#failed.size > 0);
	}
};
// src/thread.ts
const NONE = Object.freeze([]);
/** A message and its replies, which stay up to date. Get one from {@link Muster#openThread}. */
var Thread = class extends Target {
	#host;
	#summary;
	#state;
	#reported;
	/** @internal */
	window;
	/** @internal The user's read position and whether they follow the thread. */
	summary;
	room;
	/** The offset of the message that started the thread. */
	offset;
	/** @internal */
	constructor(host, window) {
		super();
		this.#host = host;
		this.window = window;
		this.room = window.id;
		this.offset = window.filter.thread ?? 0;
		const params = {
			room: this.room,
			thread: this.offset,
			limit: 1
		};
		this.summary = new PagedList(async (_, signal) => ({ items: [(await request(host.session, "history", params, signal)).thread] }), ([summary]) => {
			this.#summary = summary;
			host.changed();
		});
	}
	/** What the thread shows now. Every change replaces the object. */
	get state() {
		const { messages = NONE, more = false, newer = false, anchor } = this.window.closed ? {} : this.window.room;
		const { following = false, read = 0, unread = 0 } = this.#summary ?? {};
		const now = {
			messages,
			more,
			newer,
			anchor,
			following,
			read,
			unread,
			...this.#host.stateOf(this.window)
		};
		if (!Object.entries(now).every(([name, value]) => this.#state?.[name] === value) || !this.#state) this.#state = now;
		return this.#state;
	}
	/** @internal Emits `change` if the state has changed since the last call. */
	report() {
		if (this.state === this.#reported) return;
		this.#reported = this.state;
		this.dispatchEvent(new CustomEvent("change", { detail: this.#reported }));
	}
	/** @internal The offset of the last loaded reply, if the user is known not to have read it. */
	get lastUnread() {
		const last = this.window.messages.at(-1)?.offset ?? 0;
		if (!this.#summary || this.window.standIn) return void 0;
		return last > Math.max(this.#summary.read ?? 0, this.offset) ? last : void 0;
	}
	/** Sends a reply, like {@link Muster#send}. With `in_room`, the room shows it too. */
	reply(body, how = {}) {
		return this.#host.send(this.room, body, {
			...how,
			reply_to: this.offset
		});
	}
	/** Loads one page of older messages. Resolves to whether even older ones exist. */
	older() {
		return this.#host.older(this.window);
	}
	/** Loads one page of newer messages. See {@link Muster#newer}. */
	newer() {
		return this.window.newer();
	}
	/** Loads the messages around an offset or a time, or the latest ones. See {@link Muster#jump}. */
	jump(to) {
		return this.#host.jump(this.window, to);
	}
	/** Stops updating the thread, and discards its messages. */
	close() {
		this.#host.close(this);
	}
};
// src/threads.ts
const NOT_OPEN = {
	status: "failed",
	error: new MusterError({
		name: "NOT_ENTERED",
		message: "the thread is closed, or the client is not in its room"
	})
};
/** @internal The open threads, and the lists of unread threads. */
var Threads = class {
	#client;
	#host;
	#open = /* @__PURE__ */ new Set();
	#lists = /* @__PURE__ */ new Set();
	#due = false;
	constructor(client, send) {
		this.#client = client;
		this.#host = {
			session: client.session,
			send,
			stateOf: (window) => this.#stateOf(window),
			older: (window) => client.chat.older(window),
			jump: (window, to) => jump(client.chat, window, to),
			changed: () => this.check(),
			close: (thread) => this.#close(thread)
		};
	}
	open(room, offset, at) {
		const { chat, subscriptions } = this.#client;
		const shown = new Room(room, { room });
		const thread = new Thread(this.#host, chat.logs.openThread(shown, offset));
		this.#open.add(thread);
		if (at !== void 0) openAt(chat, thread.window, at);
		chat.show(thread.window);
		if (subscriptions.room(room)) thread.summary.start();
		return thread;
	}
	#close(thread) {
		if (!this.#open.delete(thread)) return;
		this.#client.chat.logs.closeThread(thread.window);
		thread.summary.reset();
	}
	#stateOf(window) {
		const client = this.#client;
		if (window.closed) return NOT_OPEN;
		if (!client.subscriptions.room(window.id)) return client.viewState("messages", window.id) ?? NOT_OPEN;
		return stateOf(window.progress(client.session.conn), client.endedWith);
	}
	/** Reports the threads that have changed, in a microtask. */
	check() {
		if (this.#due || !this.#open.size) return;
		this.#due = true;
		queueMicrotask(() => {
			this.#due = false;
			for (const thread of [...this.#open]) thread.report();
			this.#client.reader.check();
		});
	}
	/** Fetches the user's state in a room's open threads again, or in one of them. */
	invalidate(room, offset) {
		if (!this.#client.subscriptions.room(room)) return;
		for (const thread of this.#open) if (thread.room === room && (offset ?? thread.offset) === thread.offset) thread.summary.reload();
	}
	/** Discards the user's state in a room's open threads, because they have no access to it. */
	discard(room) {
		for (const thread of this.#open) if (thread.room === room) thread.summary.reset();
	}
	/** See {@link Muster#watchUnreadThreads}. */
	watchUnread(listener) {
		const { session, chat } = this.#client;
		const fetchPage = async (after, signal) => {
			const { threads = [], next } = await request(session, "threads.unread", { after }, signal);
			return {
				items: await chat.blocks.hideInThreads(threads, signal),
				next: next || void 0
			};
		};
		const list = new PagedList(fetchPage, (threads, view) => {
			const unique = new Map(threads.map((thread) => [`${thread.offset} ${thread.room}`, thread]));
			try {
				listener({
					threads: unique.size < threads.length ? [...unique.values()] : threads,
					...view
				});
			} catch (error) {
				this.#client.error(error);
			}
		});
		this.#lists.add(list);
		list.setOffline(!session.conn, this.#client.endedWith);
		if (session.conn) list.start();
		return () => void (this.#lists.delete(list) && list.stop());
	}
	/** Fetches the lists again. With a room, only those that show one of its messages. */
	invalidateUnread(room) {
		if (!this.#client.session.conn) return;
		for (const list of this.#lists) if (!room || list.mayHave((thread) => thread.room === room)) list.reload();
	}
	connectionChanged(connected) {
		for (const list of this.#lists) list.setOffline(!connected, this.#client.endedWith);
		this.check();
	}
	/** Discards everything that belongs to a user. */
	clear() {
		for (const list of [...this.#lists, ...[...this.#open].map((thread) => thread.summary)]) list.reset();
	}
};
// src/transports.ts
const PROBE_MS = {
	min: 1e4,
	max: 3e5
};
/** Returns whether fetch can stream a response. React Native's resolves only after the whole body has arrived. */
const streams = () => typeof Response === "function" && "body" in Response.prototype;
/**
* @internal Chooses the transport. Each connection attempt starts with the transport that last worked, and tries the
* other if the server does not respond.
*/
var Transports = class {
	#auto;
	#first;
	#fellBack = false;
	#probes = 0;
	#stop = () => {};
	constructor(wanted) {
		this.#auto = wanted === "auto";
		this.#first = wanted === "sse" ? wanted : "websocket";
	}
	/** The transport for the next socket. */
	get next() {
		if (!this.#fellBack) return this.#first;
		return this.#first === "sse" ? "websocket" : "sse";
	}
	/** Opens a socket of server-sent events, given the URL of the WebSocket. */
	openStream(url, token) {
		return new Stream(beside(url, "sse"), token);
	}
	/** Records that a socket failed to connect. Returns whether to try the other transport immediately. */
	failed(answered) {
		this.#fellBack = this.#auto && !answered && !this.#fellBack && streams();
		return this.#fellBack;
	}
	/**
	* Records a successful connection. On server-sent events, it keeps probing WebSockets and calls `back` if one opens.
	*/
	worked(transport, open, back) {
		this.drop();
		this.#first = transport;
		if (transport === "websocket") this.#probes = 0;
		else if (this.#auto) this.#probeLater(open, back);
	}
	drop() {
		this.#fellBack = false;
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
// src/spill.ts
const DEPTH = 6;
const DIGITS = [..."0123456789abcdef"];
/**
* @internal
* Keeps new writes while the storage accepts values but returns none. They can't go to a known key, which may hold
* something. So they go to a random one, and a mark under each prefix of that key leads a later reader to it.
*/
var Spill = class {
	#store;
	#root;
	#path = newId().slice(0, DEPTH);
	constructor(store, owner) {
		this.#store = store;
		this.#root = `spill:${owner.app}:${queueName(owner)}\t`;
	}
	/** Replaces what this client has spilled. */
	save(writes) {
		for (let length = 0; length < DEPTH; length++) this.#store.keep(this.#root + this.#path.slice(0, length), "1");
		this.#store.keep(this.#root + this.#path, JSON.stringify(writes));
	}
	/** Returns the writes that other clients have spilled, and the keys to delete once all are in the queue. */
	load() {
		const writes = [];
		const keys = [];
		const visit = (path) => {
			const text = this.#store.getItem(this.#root + path);
			if (!text) return;
			if (path.length < DEPTH) for (const digit of DIGITS) visit(path + digit);
			else if (path !== this.#path) writes.push(...listOf(parse$1(text)).filter(isWriteData));
			keys.push(this.#root + path);
		};
		visit("");
		return {
			writes: writes.sort((a, b) => a.at - b.at),
			keys
		};
	}
};
// src/savedwrites.ts
const LEGACY_KEY = "unsent";
/**
* @internal
* One identity's write queue in a storage that can fail at any moment. A change waits here until the storage accepts
* it, even after the identity has gone. Nothing is overwritten unless it could be read.
*/
var SavedWrites = class {
	owner;
	/** Whether the stored writes are known. */
	isRead;
	/** Called after each retry. */
	onRetry = () => {};
	#store;
	#slots;
	#spill;
	#hasSpilled = false;
	#signOutKey;
	#pending = /* @__PURE__ */ new Map();
	#notes = [];
	#whenSaved = [];
	#takenVersion = -1;
	#retry = new StorageRetry(() => {
		this.flush();
		this.onRetry();
	});
	constructor(store, owner = NOBODY) {
		this.owner = owner;
		this.isRead = !store.persistent;
		this.#store = store;
		this.#slots = new QueueSlots(store, owner);
		this.#spill = new Spill(store, owner);
		this.#signOutKey = `signedout:${owner.app}:${queueName(owner)}`;
	}
	get #isUsable() {
		return !!this.owner.user && !!this.#store.persistent;
	}
	/** Returns whether the storage has some version of a write. */
	has(key = "") {
		return this.#slots.has(key);
	}
	/** Returns whether the storage lacks a change to a write. */
	isPending(key = "") {
		return this.#pending.has(key);
	}
	/** Returns the stored queue if another client has changed it since the last call, or with `always` in any case. */
	read(always = false) {
		if (!this.#isUsable) return void 0;
		const { failures } = this.#store;
		const isFresh = this.#refresh(false);
		if (!isFresh && this.#store.failures > failures) this.#retry.update(!this.#store.isBlocked);
		if (!isFresh || !always && this.#takenVersion === this.#slots.version) return void 0;
		this.#takenVersion = this.#slots.version;
		return this.#slots.saved;
	}
	#refresh(isWrite) {
		const store = this.#store;
		const { failures } = store;
		const signOut = store.getItem(this.#signOutKey);
		const spilled = signOut || !this.isRead || this.#hasSpilled ? this.#spill.load() : void 0;
		const hasPlace = store.failures === failures && this.#slots.refresh(isWrite || !!spilled?.writes.length);
		if (signOut && !hasPlace && store.failures === failures) store.removeItem(this.#signOutKey);
		if (!hasPlace) return false;
		if (signOut && !this.#slots.clear((data) => signOut !== "all" && retractsMessage(data))) return false;
		if (signOut) for (const key of [...spilled?.keys ?? [], this.#signOutKey]) store.removeItem(key);
		else if (spilled?.keys.length && !this.#takeSpilled(spilled.writes, spilled.keys)) return false;
		this.isRead = true;
		return true;
	}
	#takeSpilled(writes, keys) {
		if (!writes.every((data) => this.has(data.key) || this.#slots.put({
			...data,
			tried: true
		}))) return false;
		if (writes.length) this.#slots.version++;
		this.#hasSpilled = false;
		this.afterSave(() => keys.forEach((key) => this.#store.removeItem(key)));
		return true;
	}
	/** Adds or replaces a write. */
	put(data) {
		this.#change(data.key, data);
	}
	/** Removes a write, but not before the one whose key extends its key has been saved to take its place. */
	remove(key, note) {
		if (note) this.#notes.push(note);
		this.#change(key, void 0);
	}
	#change(key, data) {
		if (!this.#isUsable || !key) return;
		this.#pending.set(key, data);
		this.flush();
	}
	/** Runs a task once no change is waiting. */
	afterSave(task) {
		if (this.#pending.size) this.#whenSaved.push(task);
		else task();
	}
	/** Drops the changes that are waiting. */
	abandon() {
		this.#pending.clear();
		this.#whenSaved = [];
	}
	/** Saves the changes that are waiting, and returns whether a restart would find them all. */
	flush() {
		if (!this.#isUsable) return false;
		const { failures } = this.#store;
		const areDeleted = this.#store.retryDeletions();
		const added = [...this.#pending.values()].filter((data) => !!data);
		const isFresh = this.#refresh(added.length > 0);
		const hasFailed = () => this.#store.failures > failures;
		if (isFresh) this.#applyPending();
		else if (hasFailed()) this.#spillPending(added);
		const isDone = isFresh && !this.#pending.size;
		this.#retry.update(!isDone && hasFailed() && !this.#store.isBlocked);
		if (isDone) for (const task of this.#whenSaved.splice(0)) task();
		return isDone && areDeleted;
	}
	#applyPending() {
		if (this.#notes.length) this.#slots.addNotes(this.#notes.splice(0));
		const unsaved = [];
		for (const [key, data] of this.#pending) {
			if (!data) continue;
			if (!(unsaved.length > 0 && !this.has(key)) && this.#slots.put(data)) this.#pending.delete(key);
			else unsaved.push(key);
		}
		for (const [key, data] of this.#pending) {
			if (data || unsaved.some((other) => other.startsWith(key))) continue;
			if (this.#slots.remove(key)) this.#pending.delete(key);
		}
	}
	#spillPending(added) {
		const writes = added.filter(({ key }) => !this.has(key));
		if (!this.owner.app || !writes.length && !this.#hasSpilled) return;
		this.#hasSpilled = true;
		this.#spill.save(writes);
	}
	/**
	* Deletes the queue of a user who has signed out. If that fails, a retry or the next start completes it.
	* @param retractions If it is set, the writes that take back a message stay, and these are saved too.
	*/
	forget(retractions) {
		if (!this.#isUsable) return;
		const scope = retractions ? "retractions" : "all";
		this.abandon();
		this.legacy("").drop();
		if (!this.#store.keep(this.#signOutKey, scope)) this.#store.setItem(this.#signOutKey, scope);
		for (const data of retractions ?? []) this.#pending.set(data.key ?? "", data);
		this.flush();
	}
	/** Returns the messages that an earlier release has saved for the user, and a function that deletes them. */
	legacy(device) {
		const { app, user } = this.owner;
		const read = () => app ? listOf(parse$1(this.#store.getItem(LEGACY_KEY))) : [];
		const writes = read().filter((unsent) => unsent.user === user && unsent.send?.client_id).map(({ send, at, ...unsent }) => {
			const tried = unsent.tried || unsent.device !== device;
			return {
				key: send.client_id,
				method: "send",
				params: send,
				at,
				tried
			};
		});
		const drop = () => {
			const all = read();
			const others = all.filter((unsent) => unsent.user !== user);
			if (others.length === all.length) return;
			if (others.length) this.#store.keep(LEGACY_KEY, JSON.stringify(others));
			else this.#store.removeItem(LEGACY_KEY);
		};
		return {
			writes,
			drop
		};
	}
};
// src/storedqueue.ts
const POLL_MS = 1e3;
const UNREADABLE_MS = 3e4;
/** @internal */
const cancelledError = () => fault("CANCELLED", "the request was cancelled");
/** @internal Returns the part of an error that is stored. */
function describeError({ code, name, message, reason, until, retryable }) {
	return {
		code,
		name,
		message,
		reason,
		until,
		retryable
	};
}
function adopt(stored) {
	const data = JSON.parse(JSON.stringify(stored));
	const error = data.failure && new MusterError(data.failure);
	return {
		data,
		callers: [],
		failures: data.tried ? 1 : 0,
		unreadable: 0,
		storage: "saved",
		adopted: true,
		error
	};
}
/**
* @internal
* Keeps the write queue in the storage of its owner. Tabs that share a storage share one queue for each identity.
*
* A write is either waiting in `list` or in `failed`. Call `pull` before changing one, and `save` and `changed` after.
*/
var StoredQueue = class extends WriteQueue {
	/** The messages and edits that have failed, oldest first. They wait for the user, and hold up nothing. */
	failed = /* @__PURE__ */ new Set();
	/** Whether other tabs may use the same storage. */
	shared;
	/** Set from a close until a token or the server confirms a user. */
	nextUser;
	/** The queue in use. Before the first connection, its owner is a guess from the token. */
	saved;
	#host;
	#byKey = /* @__PURE__ */ new Map();
	#lastReads = /* @__PURE__ */ new Map();
	#isEmptied = false;
	#unreadTimer;
	#hasWaited = false;
	#stopPolling;
	constructor(host, shared) {
		super(host);
		this.#host = host;
		this.shared = shared;
		this.saved = new SavedWrites(host.queueStore);
	}
	get owner() {
		return this.saved.owner;
	}
	/** Whether the queue has all writes of its owner. */
	get isComplete() {
		return this.saved.isRead || this.#isEmptied && !this.#host.session.begun;
	}
	/** Whether new writes must wait, because the storage may have earlier ones. */
	get awaitsStorage() {
		return !this.saved.isRead && !this.#hasWaited && !this.#host.queueStore.isBlocked;
	}
	/** Returns whether a write is waiting or has failed. */
	has(write) {
		return this.#byKey.get(write.data.key) === write;
	}
	get(key) {
		return this.#byKey.get(key);
	}
	/** Returns a room's newest `read`, unless it has been cancelled. */
	lastRead(room) {
		const write = this.#lastReads.get(room);
		return write?.data.cancelled ? void 0 : write;
	}
	/** Saves what the storage has refused so far, and returns whether a restart would find every write. */
	saveAll() {
		const isNew = ({ storage }) => storage === "new";
		if (!this.owner.user) return !this.#byKey.size && this.#host.queueStore.retryDeletions();
		return this.saved.flush() && !this.list.some(isNew) && ![...this.failed].some(isNew);
	}
	insert(write, at = this.list.length) {
		const { key, method, params, failure } = write.data;
		this.#byKey.set(key, write);
		if (method === "read") this.#lastReads.set(params.room, write);
		if (failure) this.failed.add(write);
		else this.list.splice(at, 0, write);
	}
	/** Removes a write from memory only. */
	detach(write) {
		const { key, params } = write.data;
		if (!this.has(write)) return;
		this.#byKey.delete(key);
		if (this.#lastReads.get(params.room) === write) this.#lastReads.delete(params.room);
		if (!this.failed.delete(write)) super.remove(write);
	}
	/** Removes a write. If another tab has created it, a note tells that tab the outcome. */
	remove(write, outcome) {
		const { key, method } = write.data;
		const needsNote = write.adopted && this.shared && method !== "read";
		this.detach(write);
		if (write.storage === "saved") this.saved.remove(key, needsNote ? {
			key,
			id: idOf(write.data),
			outcome
		} : void 0);
	}
	save(write) {
		const { data } = write;
		if (write.storage === "gone" || write.unconfirmed || !this.owner.user || data.local && !this.user) return;
		if (write.storage === "new") data.device = this.#host.device.id;
		write.storage = "saved";
		this.saved.put(data);
	}
	/** Saves a change that must replace the write's copies in other tabs. */
	revise(write) {
		write.data.revision = (write.data.revision ?? 0) + 1;
		if (write.storage === "gone") write.storage = "new";
		this.save(write);
	}
	changed(writes) {
		this.#host.queueChanged(writes.map(({ data }) => data));
	}
	/** If only the skipped write is stored, a restart would apply it after the one that replaces it. */
	maySkip({ data }, later) {
		return !this.saved.has(data.key) || this.saved.has(later.data.key);
	}
	/** Takes a guess at the identity, so that writes are saved and restored even before the first connection. */
	expect(guess) {
		const confirmsNext = this.nextUser && guess.user;
		if (guess === NOBODY || this.owner.user && !confirmsNext) return;
		if (changeBetween(this.identity, guess)) this.nextUser = "other";
		else this.#setOwner(guess);
	}
	start(identity) {
		const { session } = this.#host;
		this.identity = identity;
		this.#setOwner(identity);
		if (this.shared && this.user) this.#stopPolling ??= session.intervals.add(() => this.pump(), POLL_MS);
		const stopWaiting = () => {
			this.#unreadTimer = void 0;
			this.#hasWaited = !!session.conn;
			this.pump();
		};
		if (session.conn && this.awaitsStorage) this.#unreadTimer ??= setTimeout(stopWaiting, UNREADABLE_MS);
		this.pump();
	}
	#setOwner(owner) {
		const change = changeBetween(this.owner, owner);
		if (this.nextUser && change) {
			const connected = this.identity;
			this.clear(change);
			this.identity = connected;
		}
		this.nextUser = void 0;
		this.#isEmptied = false;
		const previous = this.saved;
		const guessed = isSameIdentity(this.owner, owner) ? [] : this.#correctOwner(owner);
		const moved = guessed.filter((write) => !write.adopted && previous.has(write.data.key));
		this.pull(true);
		const dropEarlier = this.#takeEarlierQueues();
		for (const write of this.#byKey.values()) write.unconfirmed = void 0;
		for (const write of [...this.failed, ...this.list]) if (write.storage === "new") this.save(write);
		this.saved.afterSave(() => {
			for (const { data } of moved) previous.remove(data.key);
			dropEarlier();
		});
		this.changed([.../* @__PURE__ */ new Set([...guessed, ...this.#byKey.values()])]);
	}
	/** Keeps only this page's writes, because the guess at their owner was wrong or incomplete. Returns them all. */
	#correctOwner(owner) {
		const writes = [...this.#byKey.values()];
		for (const write of writes) {
			write.parked = write.adopted;
			write.storage = "new";
			write.data.rank = void 0;
			if (write.adopted) this.detach(write);
		}
		this.saved.abandon();
		this.#open(owner);
		return writes;
	}
	#open(owner) {
		this.saved.onRetry = () => {};
		this.saved = new SavedWrites(this.#host.queueStore, owner);
		this.saved.onRetry = () => this.pump();
		this.#hasWaited = false;
	}
	/** Returns an identity's queue in each storage, first the one in use. */
	#queuesOf(current) {
		const { tabStore, queueStore } = this.#host;
		return tabStore === queueStore ? [current] : [current, new SavedWrites(tabStore, current.owner)];
	}
	/** Adds the writes that earlier releases have kept elsewhere. Returns a function that deletes them there. */
	#takeEarlierQueues() {
		const queues = this.user ? this.#queuesOf(this.saved) : [];
		const tabQueue = queues[1];
		const legacy = queues.map((queue) => queue.legacy(this.#host.device.id));
		const ofTab = tabQueue?.read()?.writes ?? [];
		const writes = [...legacy.flatMap((queue) => queue.writes), ...ofTab];
		let at = this.list.filter(({ storage }) => storage !== "new").length;
		for (const data of writes.filter((data) => !this.get(data.key) && this.#mayAdopt(data))) this.insert({
			...adopt(data),
			storage: "new",
			adopted: false
		}, at++);
		return () => {
			for (const queue of legacy) queue.drop();
			for (const { key } of ofTab) tabQueue?.remove(key);
		};
	}
	stop(cause) {
		this.#stopPolling?.();
		clearTimeout(this.#unreadTimer);
		this.#stopPolling = this.#unreadTimer = void 0;
		super.stop(cause);
		const removed = [...this.#byKey.values()].filter((write) => this.nextUser === "other" && write.unconfirmed);
		for (const write of removed) this.detach(write);
		this.nextUser = this.owner === NOBODY ? void 0 : "unknown";
		this.changed(removed);
	}
	/**
	* Writes added after the application called `connect` belong to the connecting user, so they stay. A write added
	* while the client was closed could belong to either user, so it fails.
	*/
	clear(why, cause) {
		const kept = this.list.filter((w) => !isSignOut(why) && w.unconfirmed === "connecting" && w.callers.length);
		const removed = [...this.#byKey.values()].filter((write) => !kept.includes(write));
		const retractions = removed.filter((w) => w.storage === "saved" && retractsMessage(w.data)).map((w) => w.data);
		if (why === "bye" || why === "revoked") this.#forget(this.saved, why === "bye" ? retractions : void 0);
		else for (const write of removed) this.#leave(write, why, cause);
		this.#open(NOBODY);
		this.nextUser = void 0;
		this.#isEmptied = isSignOut(why);
		this.list = this.list.filter((write) => !kept.includes(write));
		super.clear(why, cause);
		for (const index of [
			this.#byKey,
			this.#lastReads,
			this.failed
		]) index.clear();
		for (const write of kept) this.insert(write);
		this.changed(removed);
	}
	#forget(current, retractions) {
		for (const queue of this.#queuesOf(current)) queue.forget(retractions && (queue === current ? retractions : []));
	}
	/** Decides what stays stored of a write whose owner has gone. One whose caller fails must never be sent. */
	#leave(write, why, cause = fault("CLOSED", "the user or the app has changed")) {
		const { data, callers } = write;
		if (write.storage !== "saved") return;
		const ends = (callers.length > 0 || why === "otherTab" && !write.adopted) && !retractsMessage(data);
		write.parked = !ends || why !== "otherTab" && keepsFailure(data);
		if (!write.parked) return this.saved.remove(data.key);
		if (!ends) return;
		data.failure = describeError(cause);
		this.revise(write);
	}
	/** Deletes the saved queue of an identity that has signed out without opening it. */
	forgetSaved(identity) {
		this.#forget(new SavedWrites(this.#host.queueStore, identity), []);
	}
	/** Applies what other pages have changed in the storage. */
	pull(always = false) {
		const saved = this.saved.read(always);
		if (!saved) return;
		const copies = new Map(saved.writes.map((data) => [data.key, data]));
		const changed = [...this.#byKey.values()].filter((write) => {
			const isSaved = write.storage === "saved" && !this.saved.isPending(write.data.key);
			const copy = copies.get(write.data.key);
			return isSaved && (copy ? this.#merge(write, copy) : this.#mergeRemoval(write, saved));
		});
		this.changed([...changed, ...this.#adoptAll(saved.writes)]);
	}
	/** Adds the unknown writes. They keep the order of the storage, and precede those that are not saved yet. */
	#adoptAll(stored) {
		const adopted = [];
		let previous;
		for (const data of stored) {
			if (this.saved.isPending(data.key) && !this.get(data.key)) continue;
			if (!this.get(data.key) && isObsolete(data, this.#host.session.serverTime())) this.saved.remove(data.key);
			else if (!this.get(data.key) && this.#mayAdopt(data)) {
				const write = adopt(data);
				let at = previous ? this.list.lastIndexOf(previous) + 1 : 0;
				while (this.list[at]?.storage === "gone") at++;
				if (!this.shared && data.device !== this.#host.device.id) write.data.named = true;
				this.insert(write, at);
				adopted.push(write);
			}
			const write = this.get(data.key);
			if (write && !write.data.failure) previous = write;
		}
		return adopted;
	}
	#mayAdopt(data) {
		if (isObsolete(data, this.#host.session.serverTime())) return false;
		return !data.local || !!this.user && data.device === this.#host.device.id;
	}
	/** Updates a write from its saved copy, and returns whether it has changed. */
	#merge(write, copy) {
		const { data } = write;
		const isRevised = (copy.revision ?? 0) > (data.revision ?? 0);
		const isAhead = !data.tried && (copy.tried || (copy.params.offset ?? 0) > (data.params.offset ?? 0));
		const isCancelled = copy.cancelled && !data.cancelled;
		if (!isRevised && !isAhead && !isCancelled) return false;
		const moves = !!copy.failure !== !!data.failure;
		const { data: next, error } = adopt(copy);
		if (moves) this.detach(write);
		if (moves || isCancelled || idOf(copy) !== idOf(data)) write.current = void 0;
		Object.assign(data, {
			failure: void 0,
			amendment: void 0,
			epoch: void 0
		}, next);
		write.error = error;
		if (moves) this.insert(write);
		if (error || isCancelled) this.reject(write, error ?? cancelledError());
		return true;
	}
	/** Updates a write that is no longer in the storage from the note that has replaced it. */
	#mergeRemoval(write, { notes }) {
		const { data, callers } = write;
		const note = notes.find(({ key }) => key === data.key);
		if (note?.outcome === "cancelled") this.reject(write, cancelledError());
		if (note?.outcome === "applied") for (const { resolve } of callers.splice(0)) resolve({});
		write.parked = !!write.adopted && !note && !callers.length;
		if (!callers.length && (note || write.adopted || data.method === "read")) {
			this.detach(write);
			return true;
		}
		data.firstId ??= idOf(data);
		data.params[idField(data.method)] = note?.id ?? idOf(data);
		data.tried = true;
		if (note || write.adopted) write.storage = "gone";
		else this.save(write);
		return true;
	}
};
// src/uploadorder.ts
const AFTER_MESSAGES = [
	"send",
	"scheduled",
	"delete_all",
	"room.clear",
	"room.quit",
	"room.end"
];
/** @internal Returns whether a write is a message with files that are not uploaded yet. */
const awaitsUploads = ({ localIds, params }) => !!localIds && !!params.files?.some(isLocalId);
/** @internal Returns whether a write must follow such a message: it is one too, applies to it or could make it fail. */
const followsUploads = ({ method, params }) => AFTER_MESSAGES.includes(method) || method === "room.set" && !!params.settings?.closed;
/** @internal Returns whether others may overtake a write. They could delete the original of a forwarded message. */
const canBeOvertaken = ({ method, params }) => method === "send" && !params.forward;
// src/durable.ts
const MAX_REMEMBERED = 500;
const MAX_FAILED = 2e3;
const MAX_READS = 8;
const LONG_QUEUE = 32;
const TAKE_OVER_MS = 2e3;
const READ_MS = 1e3;
const ID_AGE_MS = 3e5;
const MINUTE_MS = 6e4;
const EDIT = ".edit";
const ID_EXPIRED = 126;
const OUTCOME_UNKNOWN = [
	0,
	110,
	121,
	ID_EXPIRED
];
/** Returns whether an error shows that a write has not been applied, and never will be under its ID. */
const isRejection = ({ retryable, code = 0, name }) => !retryable && !OUTCOME_UNKNOWN.includes(code) && name !== "REFUSED" && name !== "WRONG_USER";
const copyOf = (value) => JSON.parse(JSON.stringify(value));
/**
* @internal
* Sends unrelated writes in parallel, and lets the user cancel, retry and edit them. Any of the tabs that share a queue
* may send any write, because the server deduplicates.
*/
var DurableQueue = class extends StoredQueue {
	#host;
	#replacedIds = /* @__PURE__ */ new Map();
	#posted = /* @__PURE__ */ new Map();
	#readAt = /* @__PURE__ */ new Map();
	#reading = /* @__PURE__ */ new Set();
	#deferredReads = /* @__PURE__ */ new Set();
	constructor(host, shared) {
		super(host, shared);
		this.#host = host;
	}
	/** Whether the session has ended without the application's doing, and left no user whom a write could belong to. */
	get #signedOut() {
		const { begun, connection } = this.#host.session;
		return !begun && !!connection.reason && !this.owner.user;
	}
	/** Enqueues a command, and resolves to its reply. Only `send` is accepted before `connect` and after `close`. */
	add(method, params, how = {}) {
		const { signal, ...options } = how;
		return new Promise((resolve, reject) => {
			if (signal?.aborted) throw reasonOf(signal);
			this.#host.followSignOut();
			if (method !== "send" || this.#signedOut) this.#host.session.assertStarted();
			this.#takeDeferredReads();
			this.pull();
			const copy = this.findCopy(method, params);
			const write = copy ?? this.#create(method, params, options);
			if (copy?.data.failure) this.#resend(copy, params, options);
			const abort = () => signal && this.cancel(write, reasonOf(signal));
			const settle = (then) => (value) => {
				signal?.removeEventListener("abort", abort);
				then(value);
			};
			signal?.addEventListener("abort", abort);
			write.callers.push({
				resolve: settle(resolve),
				reject: settle(reject)
			});
			this.#commit(write);
		});
	}
	/** Enqueues a command that the client sends by itself. Its error becomes an event. */
	addDetached(method, params) {
		if (this.#host.followSignOut() || this.#signedOut) return;
		this.#takeDeferredReads();
		this.pull();
		this.#commit(this.#create(method, params, { automatic: true }));
	}
	/** Returns the waiting or failed write that has the caller's idempotency key. */
	findCopy(method, params) {
		const id = params[idField(method)];
		const isCopy = ({ data: w }) => w.method === method && (w.params.room || "") === (params.room || "") && w.params.user === params.user;
		return id ? this.find(id).find((write) => isCopy(write) && !write.data.cancelled) : void 0;
	}
	/** Returns the waiting and failed writes that have an ID, now or earlier. */
	find(id) {
		const current = this.#currentId(id);
		const hasId = ({ data }) => idOf(data) === current || idOf(data) === id || data.firstId === id;
		return id ? [...this.list, ...this.failed].filter(hasId) : [];
	}
	#create(method, given, options, place) {
		const params = copyOf(given);
		const at = this.#host.session.serverTime();
		const named = params[idField(method)];
		const id = messageId(at);
		const data = {
			...options,
			key: place?.[0] ?? id,
			method,
			params,
			at: Math.floor(at)
		};
		const write = {
			data,
			callers: [],
			failures: 0,
			unreadable: 0,
			storage: "new"
		};
		const endsLocal = method === "claim.end" && this.list.some((w) => w.data.local && w.data.params.id === params.id);
		if (method === "device" || method === "claim" && endsWithSession(params) || endsLocal) data.local = true;
		if (this.nextUser) write.unconfirmed = this.#host.session.begun ? "connecting" : "closed";
		if (named) data.named = true;
		params[idField(method)] = named || id;
		this.#setId(data, this.#currentId(idOf(data)));
		this.insert(write, place?.[1]);
		return write;
	}
	#currentId(id = "") {
		const next = this.#replacedIds.get(id);
		return next ? this.#currentId(next) : id;
	}
	#setId(data, id) {
		if (id !== idOf(data)) data.firstId = firstIdOf(data);
		data.params[idField(data.method)] = id;
	}
	/** Notes that the server has rejected a write's ID for good, and returns the ID for the next attempt. */
	#replaceId(data) {
		const id = idOf(data) ?? "";
		if (!this.#replacedIds.has(id)) remember(this.#replacedIds, id, messageId(this.#host.session.serverTime()));
		return this.#currentId(id);
	}
	/** Makes a write that has not been applied start over with a new ID. */
	restart(write, id = this.#replaceId(write.data)) {
		const { data } = write;
		this.#setId(data, id);
		Object.assign(data.params, data.amendment);
		Object.assign(data, {
			tried: false,
			named: false,
			amendment: void 0
		});
		Object.assign(write, {
			current: void 0,
			failures: 0,
			doubtsId: false
		});
	}
	/** Enqueues a `read` command, or raises the offset of one that is waiting. */
	read(room, offset, epoch) {
		const enqueue = () => this.#deferredReads.delete(enqueue) && this.#enqueueRead(room, offset, epoch);
		this.#deferredReads.add(enqueue);
		if (this.list.length < LONG_QUEUE) this.#takeDeferredReads();
		else setTimeout(enqueue, 0);
	}
	/** Call it before enqueuing a later write, and before the page may end. */
	#takeDeferredReads() {
		for (const enqueue of this.#deferredReads) enqueue();
	}
	saveAll() {
		this.#takeDeferredReads();
		return super.saveAll();
	}
	#enqueueRead(room, offset, epoch) {
		if (this.#host.followSignOut() || this.#signedOut) return;
		this.pull();
		const last = this.lastRead(room);
		const queued = last?.data.epoch === epoch ? last : void 0;
		if (queued && (queued.data.params.offset ?? 0) >= offset) return;
		const write = queued && !queued.data.tried ? queued : this.#create("read", { room }, { epoch });
		write.data.params.offset = offset;
		this.save(write);
		this.changed([write]);
		if (this.#mayRead) this.pump();
	}
	#commit(write) {
		this.save(write);
		this.changed([write]);
		this.pump();
	}
	pump() {
		this.pull();
		if (!this.#host.session.conn || this.awaitsStorage) return;
		const held = /* @__PURE__ */ new Set();
		const heldByUploads = /* @__PURE__ */ new Set();
		const replaced = this.findReplaced();
		for (const write of [...this.list]) {
			if (replaced.has(write)) continue;
			const [needs, holds] = subjectsOf(write.data);
			const needsAny = (subjects) => needs.some((subject) => subject && subjects.has(subject));
			const isBehindUpload = followsUploads(write.data) && needsAny(heldByUploads);
			if (!isBehindUpload && !needsAny(held) && this.#isDue(write)) this.send(write);
			const yields = (isBehindUpload || awaitsUploads(write.data)) && canBeOvertaken(write.data);
			for (const subject of holds) (yields ? heldByUploads : held).add(subject);
		}
	}
	get #mayRead() {
		const { conn } = this.#host.session;
		for (const write of this.#reading) if (write.current !== conn || !this.has(write)) this.#reading.delete(write);
		return !!conn && this.#reading.size < MAX_READS;
	}
	#isDue(write) {
		const { method, params, device, at } = write.data;
		if (write.current || method === "read" && !this.#mayRead) return false;
		if (write.adopted && device !== this.#host.device.id) {
			const young = Math.abs(this.#host.session.serverTime() - at) < TAKE_OVER_MS;
			if (this.shared && young && this.list.slice(this.list.indexOf(write)).every((w) => w.adopted)) return false;
		}
		const wait = method === "read" ? READ_MS - Math.abs(Date.now() - (this.#readAt.get(params.room ?? "") ?? 0)) : 0;
		if (wait > 0) this.delay(write, wait);
		return wait <= 0;
	}
	flush() {
		this.#takeDeferredReads();
		this.pull();
		if (!this.awaitsStorage) super.flush(this.list.filter(({ data }) => precedesClose(data)));
	}
	ageOf({ at }) {
		return Math.floor(this.#host.session.serverTime() - at);
	}
	/** The ID is kept unless the storage records the new one, or a restart could apply the write under both. */
	prepare(write) {
		const { data } = write;
		const before = idOf(data);
		const id = this.#currentId(before);
		this.#setId(data, id);
		data.tried = true;
		write.doubtsId = !data.named && Math.abs(this.#host.session.serverTime() - messageTime(id)) > ID_AGE_MS;
		if (write.doubtsId && !write.adopted) this.#moveId(write);
		else if (data.method !== "read") this.save(write);
		if (idOf(data) !== before) this.changed([write]);
	}
	/** Gives a write's ID the current time, and returns whether that is safe. */
	#moveId(write) {
		const { data } = write;
		const before = idOf(data) ?? "";
		const now = this.#host.session.serverTime();
		this.#setId(data, messageId(now - now % MINUTE_MS).slice(0, 14) + before.slice(14));
		this.revise(write);
		const isSafe = !this.saved.isPending(data.key) || !this.saved.has(data.key);
		if (isSafe) write.doubtsId = false;
		else this.#setId(data, before);
		return isSafe;
	}
	send(write) {
		const { method, params } = write.data;
		if (!this.#host.session.conn || !this.has(write) || write.data.failure) return;
		if (method === "read") {
			if (this.#superseded(write)) return this.finish(write, {});
			remember(this.#readAt, params.room ?? "", Date.now());
			write.background = this.#reading.size > 0;
			this.#reading.add(write);
		}
		super.send(write);
	}
	/** Returns whether a later `read` makes this one unnecessary. */
	#superseded({ data: { params, epoch }, callers }) {
		const last = this.lastRead(params.room)?.data;
		return !callers.length && !!last && last.epoch === epoch && (last.params.offset ?? 0) > (params.offset ?? 0);
	}
	finish(write, reply, error) {
		const { data } = write;
		this.pull();
		if (error?.code === ID_EXPIRED && write.doubtsId && !write.failures && this.#moveId(write)) {
			write.current = void 0;
			return this.#commit(write);
		}
		const undo = data.cancelled && reply && undoOf(data, reply, this.#host);
		if (undo || error && data.cancelled && isRejection(error)) this.#replaceId(data);
		if (undo) this.#insertAfter(write, UNDO, undo);
		if (reply && !data.cancelled) this.#succeed(write, reply);
		const isEmpty = reply && !Object.keys(reply).length;
		if (error && keepsFailure(data) && this.has(write)) this.#keepFailed(write, error);
		else this.remove(write, data.cancelled ? "cancelled" : isEmpty ? "applied" : void 0);
		if (error) this.changed([write]);
		this.#host.settled(write, reply, error);
		this.changed(write.successor ? [write, write.successor] : [write]);
		if (error) this.reject(write, error);
		for (const { resolve } of write.callers.splice(0)) resolve(reply);
		this.pump();
	}
	#succeed(write, reply) {
		const { data } = write;
		const { room, user, client_id, due, offset } = data.params;
		if (data.method === "send") {
			const withoutBody = {
				...data,
				amendment: void 0,
				params: {
					room,
					user,
					client_id,
					due
				}
			};
			for (const id of [firstIdOf(data), client_id]) remember(this.#posted, id ?? "", [withoutBody, reply]);
		}
		if (!data.amendment) return;
		const target = data.method === "edit" ? {
			room,
			user,
			offset
		} : {
			room,
			user,
			offset: reply.offset
		};
		const command = due ? [
			"scheduled",
			{
				room: room || this.#host.directRoom(user ?? ""),
				client_id,
				...data.amendment
			},
			void 0
		] : [
			"edit",
			{
				...target,
				...data.amendment
			},
			reply.epoch
		];
		write.successor = this.#insertAfter(write, EDIT, command);
	}
	/** Puts a command in the place of a write. Its key is the same in all tabs. */
	#insertAfter(write, suffix, [method, params, epoch]) {
		const key = write.data.key + suffix;
		const next = this.get(key) ?? this.#create(method, params, { epoch }, [key, this.list.indexOf(write) + 1]);
		next.data.rank ??= write.data.rank ?? 0;
		this.save(next);
		return next;
	}
	#keepFailed(write, error) {
		const { data } = write;
		this.detach(write);
		write.current = void 0;
		write.error = error;
		data.failure = describeError(error);
		if (error.reason === "message_lost" && data.method === "send") {
			const { reply_to, in_room, ...params } = data.params;
			Object.assign(data, {
				params,
				epoch: void 0
			});
		}
		this.insert(write);
		this.revise(write);
		const [oldest] = this.failed;
		if (!oldest || this.failed.size <= MAX_FAILED) return;
		this.cancel(oldest);
		this.#host.error(fault("QUEUE_FULL", `discarded the oldest of more than ${MAX_FAILED} failed messages`));
	}
	clear(why, cause) {
		this.#deferredReads.clear();
		this.#replacedIds.clear();
		this.#posted.clear();
		super.clear(why, cause);
	}
	/** Resolves to the reply for a write, which is sent again if it has failed. An amendment replaces its text. */
	async retry(write, amendment) {
		const { data } = write;
		this.#host.followSignOut();
		this.pull();
		if (!this.has(write) || data.cancelled) throw fault("UNKNOWN_TARGET", "the change is no longer unsent");
		const result = () => new Promise((resolve, reject) => write.callers.push({
			resolve,
			reject
		}));
		const sent = result();
		if (data.failure) this.#revive(write, data.failure.code === ID_EXPIRED);
		if (amendment && data.tried) data.amendment = {
			...data.amendment,
			...copyOf(amendment)
		};
		else if (amendment) Object.assign(data.params, copyOf(amendment));
		this.revise(write);
		this.changed([write]);
		this.pump();
		const reply = await sent;
		return amendment && write.successor && this.has(write.successor) ? this.retry(write.successor) : reply;
	}
	/** Moves a failed write to the end of the queue. If it may have been applied, it keeps its ID. */
	#revive(write, needsNewId = false) {
		const { data } = write;
		this.detach(write);
		if (needsNewId || isRejection(data.failure ?? {})) this.restart(write);
		Object.assign(data, {
			failure: void 0,
			rank: void 0,
			at: Math.floor(this.#host.session.serverTime())
		});
		Object.assign(write, {
			error: void 0,
			unreadable: 0,
			reuploaded: false
		});
		data.device = this.#host.device.id;
		this.insert(write);
	}
	/** Replaces a failed write with a call that names its ID. */
	#resend(write, params, options) {
		const { data } = write;
		this.#revive(write);
		Object.assign(data, options, { params: {
			...copyOf(params),
			client_id: idOf(data)
		} });
		data.revision = (data.revision ?? 0) + 1;
	}
	/** Returns where a message is whose reply has arrived recently. */
	findPosted(id = "") {
		const [data, reply] = this.#posted.get(id) ?? [];
		return data && reply?.offset ? {
			room: data.params.room,
			user: data.params.user,
			offset: reply.offset
		} : void 0;
	}
	/** Fails the callers of a write, and makes sure that it has no effect. A failed write is only deleted. */
	cancel(write, reason = cancelledError()) {
		const { data } = write;
		this.pull();
		if (!this.has(write) || data.cancelled) return;
		if (data.failure) {
			if (isRejection(data.failure)) this.#replaceId(data);
			this.remove(write, "cancelled");
			return this.changed([write]);
		}
		data.cancelled = true;
		write.current = void 0;
		this.reject(write, reason);
		if (data.tried) this.#commit(write);
		else this.finish(write, void 0, cancelledError());
	}
	/** Deletes a message whose reply arrived just before the application cancelled it. */
	cancelPosted(id = "") {
		const [data, reply] = this.#posted.get(id) ?? [];
		const undo = data && reply && undoOf(data, reply, this.#host);
		if (!undo) return;
		for (const [key, [other]] of this.#posted) if (other === data) this.#posted.delete(key);
		this.#replaceId(data);
		this.pull();
		this.#commit(this.#create(undo[0], undo[1], { epoch: undo[2] }, [newId() + UNDO, this.list.length]));
	}
};
/** Sets a value in a map of bounded size, which drops its oldest keys. */
function remember(map, key, value) {
	map.delete(key);
	map.set(key, value);
	if (map.size > MAX_REMEMBERED) map.delete(map.keys().next().value);
}
// src/uploadqueue.ts
const PROGRESS_STEP = .05;
const UNKNOWN_TARGET = 102;
const isBlob = (file) => typeof file === "object" && !!file && "slice" in file;
const fileIdsOf = ({ data }) => data.params.files ?? [];
const needsFiles = ({ data }) => awaitsUploads(data);
/** Describes a file of a message. A retry names the files of `failed` by their IDs. */
function describeFile(file, failed) {
	if (isBlob(file)) {
		const name = file.name || "file";
		const localId = newLocalId();
		return {
			attachment: {
				id: localId,
				name,
				type: file.type,
				size: file.size
			},
			data: file,
			localId
		};
	}
	if (typeof file === "string") {
		const attachment = failed?.data.attachments?.find(({ id }) => id === file);
		const index = failed ? fileIdsOf(failed).indexOf(file) : -1;
		return {
			attachment,
			data: failed?.uploads?.[index]?.data,
			localId: failed?.data.localIds?.[index]
		};
	}
	if (!file?.data) return { attachment: file };
	const { data, ...attachment } = file;
	return {
		attachment,
		data,
		localId: newLocalId()
	};
}
/** @internal Splits the files of a message into IDs to send, attachments to display and contents to upload. */
function splitFiles(given, failed) {
	const list = given ?? (failed?.data.params)?.files;
	if (!Array.isArray(list)) return { files: list };
	const described = list.map((file) => describeFile(file, failed));
	const files = described.map(({ attachment }, i) => attachment?.id ?? list[i]);
	const localIds = described.map(({ localId = "" }, i) => isLocalId(files[i]) ? files[i] : localId);
	if (localIds.some(Boolean)) return {
		files,
		attachments: described.map(({ attachment }, i) => attachment ?? {
			id: files[i],
			name: "",
			type: "",
			size: 0
		}),
		localIds,
		blobs: described.map(({ data }) => data)
	};
	const attachments = described.flatMap(({ attachment }) => attachment ?? []);
	return {
		files,
		attachments: attachments.length ? attachments : void 0,
		localIds: void 0
	};
}
/** Takes a lock that all tabs share, and holds it until the signal aborts. Without Web Locks, it resolves at once. */
function holdLock(name, signal) {
	const released = new Promise((resolve) => signal.addEventListener("abort", resolve));
	return new Promise((resolve) => {
		const hold = () => {
			resolve();
			return released;
		};
		const request = globalThis.navigator?.locks?.request(name, { signal }, hold);
		if (request) request.catch(() => resolve());
		else resolve();
	});
}
/**
* @internal
* Adds messages whose files are not uploaded yet. Such a message has local IDs among its files, and is not sent until
* uploads have replaced them all. Meanwhile it keeps its place in the queue, so later messages wait for it. Of the tabs
* that share the queue, only the one with the message's lock uploads. The files stay saved until the message is
* confirmed or discarded.
*/
var UploadQueue = class extends DurableQueue {
	#host;
	#saved;
	#jobs = /* @__PURE__ */ new Map();
	#given = /* @__PURE__ */ new WeakMap();
	#held = /* @__PURE__ */ new Map();
	constructor(host, shared, saved) {
		super(host, shared);
		this.#host = host;
		this.#saved = saved;
	}
	add(method, params, how = {}) {
		const { blobs, ...options } = how;
		if (blobs && options.localIds) this.#given.set(options.localIds, blobs);
		return super.add(method, params, options);
	}
	/** Resolves once a restart would find every write with its files. */
	async awaitSaved() {
		const areFilesSaved = await this.#saved.flush() && (this.#saved.exists || ![...this.#held.keys()].some(needsFiles));
		if (!this.saveAll() || !areFilesSaved) throw fault("STORAGE_FAILED", "not all changes are stored");
	}
	start(identity) {
		super.start(identity);
		const isInUse = (id) => this.identity !== identity || !this.isComplete || this.#isInUse(id);
		if (identity.app) this.#saved.removeOrphans(identity, isInUse);
	}
	clear(why, cause) {
		const { owner } = this;
		if (why !== "otherApp") this.#host.chat.files.notes.clear();
		super.clear(why, cause);
		if (isSignOut(why) && why !== "otherTab") this.#saved.clear(owner, this.#isInUse);
	}
	#isInUse = (id) => [...this.#held.values()].some((ids) => ids.includes(id));
	changed(writes) {
		for (const write of writes) this.#update(write);
		super.changed(writes);
	}
	/** Keeps a message's files while it is in the queue, and its job while it is waiting. */
	#update(write) {
		const { data } = write;
		const before = this.#held.get(write);
		const ids = this.has(write) ? data.localIds : void 0;
		const isNew = !!ids && String(ids) !== String(before);
		if (isNew) this.#hold(write, ids);
		if (!ids) this.#held.delete(write);
		if (isNew || !ids || data.failure) {
			this.#jobs.get(write)?.controller.abort();
			this.#jobs.delete(write);
		}
		if (ids && !data.failure && !this.#jobs.has(write)) this.#startJob(write);
		if (write.parked || ids && !isNew) return;
		for (const id of before ?? []) if (id && !this.#isInUse(id)) this.#saved.remove(id);
	}
	#hold(write, given) {
		const files = fileIdsOf(write);
		const blobs = this.#given.get(given);
		const ids = given.length === files.length ? given : files.map((id) => isLocalId(id) ? id : "");
		write.data.localIds = ids;
		this.#held.set(write, ids);
		write.uploads = files.map((id, i) => ({
			data: blobs?.[i],
			progress: isLocalId(id) ? 0 : 1
		}));
		const owner = write.unconfirmed ? NOBODY : this.owner;
		for (const [i, data] of (blobs ?? []).entries()) if (data && ids[i]) this.#saved.save(ids[i], owner, data);
		this.#load(write);
	}
	#startJob(write) {
		const job = { controller: new AbortController() };
		this.#jobs.set(write, job);
		const hasFiles = fileIdsOf(write).every((id, i) => !isLocalId(id) || write.uploads?.[i]?.data);
		if (write.adopted || !hasFiles || !awaitsUploads(write.data)) return;
		this.#lock(write, job);
		this.#run(write, job, () => this.#uploadAll(write, job));
	}
	#lock({ data }, job) {
		job.lock ??= holdLock(`muster.upload.${data.key}`, job.controller.signal);
		return job.lock;
	}
	/** Reads the files that another page has saved. */
	async #load(write) {
		for (const [i, id] of (write.data.localIds ?? []).entries()) {
			const data = id && !write.uploads?.[i]?.data && await this.#saved.load(id, this.owner);
			if (data) this.#show(write, i, { data });
		}
	}
	#show(write, index, change) {
		write.uploads = write.uploads?.map((upload, i) => i === index ? {
			...upload,
			...change
		} : upload);
		this.changed([write]);
	}
	send(write) {
		if (!awaitsUploads(write.data)) return super.send(write);
		const job = this.#jobs.get(write);
		if (!job || job.uploading) return;
		this.#run(write, job, async () => {
			await this.#lock(write, job);
			await this.#load(write);
			this.pump();
			await this.#uploadAll(write, job);
		});
	}
	/** The server deletes an unsent file after 6 hours, and then rejects its message. Upload it again, once. */
	finish(write, reply, error) {
		const { data, uploads } = write;
		const mayHaveExpired = error?.code === UNKNOWN_TARGET && !error.reason && !awaitsUploads(data) && !data.cancelled;
		const isAvailable = (i) => !!data.localIds?.[i] && (this.#saved.exists || !!uploads?.[i]?.data);
		if (!(mayHaveExpired && !write.reuploaded && data.localIds?.some((_, i) => isAvailable(i)))) return super.finish(write, reply, error);
		const files = fileIdsOf(write).map((id, i) => isAvailable(i) && data.localIds?.[i] || id);
		Object.assign(data.params, { files });
		data.attachments = data.attachments?.map((file, i) => ({
			...file,
			id: files[i] ?? file.id
		}));
		write.uploads = uploads?.map((upload, i) => isAvailable(i) ? {
			...upload,
			progress: 0
		} : upload);
		write.reuploaded = true;
		this.restart(write);
		this.revise(write);
		this.changed([write]);
		this.pump();
	}
	async #run(write, job, upload) {
		job.uploading = true;
		const error = await upload().catch(asError);
		job.uploading = false;
		if (job !== this.#jobs.get(write)) return;
		const isInterrupted = !error?.code && (error?.name === "CLOSED" || error?.name === "NOT_CONNECTED") || !this.#host.session.begun;
		if (error && !isInterrupted) this.finish(write, void 0, error);
		else this.pump();
	}
	/** Uploads one file of a message, unless an earlier page has. */
	async #uploadFile(write, index, signal) {
		const { files } = this.#host.chat;
		const { room, user } = write.data.params;
		const local = write.data.attachments?.[index];
		const uploaded = files.notes.get(local.id);
		if (uploaded) return {
			...local,
			id: uploaded
		};
		const { name, type } = local;
		const data = write.uploads?.[index]?.data;
		if (!data) throw fault("FILE_LOST", `the file ${name} is no longer available; attach it again`);
		const onProgress = (sent, total) => {
			const progress = sent / (total || 1);
			const shown = write.uploads?.[index]?.progress ?? 0;
			if (Math.abs(progress - shown) >= PROGRESS_STEP) this.#show(write, index, { progress });
		};
		return files.takeOver({
			room,
			user
		}, data, {
			name,
			type,
			onProgress,
			signal
		});
	}
	async #uploadAll(write, { controller: { signal } }) {
		const uploadOne = async (id, index) => {
			if (!isLocalId(id)) return;
			const file = await this.#uploadFile(write, index, signal);
			this.pull();
			if (signal.aborted || !isLocalId(fileIdsOf(write)[index])) return;
			Object.assign(write.data.params, { files: fileIdsOf(write).map((id, i) => i === index ? file.id : id) });
			write.data.attachments = write.data.attachments?.map((local, i) => i === index ? file : local);
			this.revise(write);
			this.#show(write, index, { progress: 1 });
		};
		await Promise.all(fileIdsOf(write).map(uploadOne));
	}
};
// src/fullclient.ts
const REPORT_AFTER = 5;
const NOT_FAILURES = [111, 128];
const ON_SCREEN = 3;
const denial = (message) => new MusterError({
	code: 103,
	name: "PERMISSION_DENIED",
	message
});
const notAllowed = (command) => denial(`the token does not allow ${command}`);
/** @internal Adds chat, lobbies, the outbox, Web Push, server-sent events and a persistent queue to the client. */
var FullClient = class extends AccountClient {
	#facade;
	#options;
	#lifecycle = new Lifecycle(this);
	#statuses = new Statuses(this);
	#admissions = /* @__PURE__ */ new WeakMap();
	#refusals = /* @__PURE__ */ new Map();
	#failures = /* @__PURE__ */ new Map();
	ownStore = new IdentityStore(this.store, () => this.writes.owner);
	recentRooms = [];
	/** The application's listeners for the `message` event. */
	entryListeners = /* @__PURE__ */ new Set();
	fileWatches = /* @__PURE__ */ new Set();
	casts = new Casts(this.session, (id) => {
		const room = this.subscriptions.room(id);
		return !!room && this.#admissions.get(room) !== this.session.conn;
	}, (error) => this.error(error));
	chat;
	unsent;
	savedFiles;
	profiles = new ProfileCache(this);
	onlineLists = new OnlineLists(this);
	threads;
	queries;
	reader;
	lobbies;
	webPush;
	constructor(facade, options) {
		super(facade, options, new Transports(options.transport ?? (options.WebSocket ? "websocket" : "auto")));
		this.#facade = facade;
		this.#options = options;
		const prefix = options.storagePrefix ?? "muster.";
		const reportOnce = (error) => this.queueStore.isFailing || this.error(error);
		this.savedFiles = new SavedFiles(fileStoreOf(options), prefix, reportOnce);
		this.writes = new UploadQueue(this, !!this.signOuts, this.savedFiles);
		this.unsent = new UnsentList(this.writes, (list) => this.emit("unsent", list));
		this.chat = new Chat(this, this.writes, options);
		this.threads = new Threads(this, (room, body, how) => facade.send(room, body, how));
		this.queries = new Queries(this.session, this.chat.blocks);
		this.reader = new AutoReader(this, this.chat);
		this.lobbies = new Lobbies(facade, this);
		this.webPush = new Push(options.push, this.session, this.openStore(() => options.push && globalThis.localStorage), {
			identity: () => facade.identity,
			device: () => this.device.id,
			changed: (state) => this.emit("push", { state }),
			tapped: (about) => this.emit("notification", about),
			error: (error) => this.error(error)
		});
		if (options.cache) {
			this.cache = new DeviceCache(options.cache, prefix, this);
			this.signOuts ??= globalThis.document && new SignOuts(this.openStore(() => globalThis.localStorage));
		}
		if (options.outbox) this.outbox = new Outbox(options.outbox.handle, options.outbox.position ?? this.position, {
			ack: () => this.ack(false),
			error: (error) => this.error(error)
		});
	}
	write(method, params, options) {
		const fields = params;
		const copy = method === "send" ? this.writes.findCopy(method, fields) : void 0;
		const failed = copy?.data.failure ? copy : void 0;
		const before = failed?.data.params;
		const firstEpoch = before?.reply_to === fields.reply_to ? failed?.data.epoch : void 0;
		const epoch = namesOffset(method, fields) ? firstEpoch ?? this.epochOf(fields) : void 0;
		const { files, ...contents } = splitFiles(fields.files, failed);
		const source = fields.forward ?? before?.forward;
		const forward = source && {
			...source,
			epoch: source.epoch ?? this.epochOf(source)
		};
		const only = fields.only ?? before?.only;
		const result = this.writes.add(method, {
			...params,
			files,
			forward,
			only
		}, {
			epoch,
			...contents,
			...options
		});
		if (method === "send" && !fields.due || method === "publish") this.#stopTyping(fields);
		if (method === "send" && !fields.due) this.chat.wrote(fields);
		return result;
	}
	/** Returns the epoch in which the user has seen a room's messages. */
	epochOf(place) {
		const room = this.chat.roomOf(place);
		return this.chat.logs.get(room)?.epoch || this.chat.conversations.get(room)?.epoch;
	}
	/** A message ends its author's typing indicator. A direct room can have one for the room and one for the user. */
	#stopTyping(to) {
		const room = this.chat.roomOf(to);
		const user = to.user || this.chat.conversations.get(room)?.user;
		if (room) this.typing({
			room,
			stop: true
		});
		if (user) this.typing({
			user,
			stop: true
		});
	}
	queueChanged(writes) {
		this.unsent.queueChanged(writes);
		this.chat.queueChanged(writes);
		if (writes.length) this.#lifecycle.queueChanged();
	}
	directRoom(user) {
		return this.chat.roomOf({ user });
	}
	settled(write, reply, error) {
		const { data } = write;
		const { method } = data;
		if (reply) this.chat.confirmWrite(write, reply);
		if (data.cancelled || method === "read" && this.chat.conversations.readSettled(data, reply, error)) return;
		const { room } = reply ?? {};
		if (room && method.startsWith("thread.")) this.chat.stale.threadChanged(reply);
		if (reply && method === "notifications.set") this.chat.stale.emit({ what: "notifications" });
		if (room && (method === "room.create" || method === "room.join")) this.subscriptions.retryRefused(room);
		super.settled(write, reply, error);
	}
	/** Notes that the application has entered a room, which is probably on screen now. */
	roomOpened(room, options) {
		this.recentRooms = [room.id, ...this.recentRooms.filter((id) => id !== room.id)].slice(0, ON_SCREEN);
		if (room.id.includes(":")) this.chat.opened(room, options);
		this.#refusals.delete(room.id);
		this.checkStatus(room.id);
	}
	admitted(room) {
		this.#admissions.set(room, this.session.conn);
		this.#refusals.delete(room.id);
		this.checkStatus(room.id);
		if (!room.params.enter_only) this.chat.admitted(room.id);
		loadOccupants(this, room);
		this.lobbies.get(room.id)?.resume();
	}
	left(id) {
		this.chat.left(id);
		this.#refusals.delete(id);
		this.checkStatus(id);
	}
	roomChanged(event) {
		if (typeof event.room !== "string") return super.roomChanged(event);
		this.checkStatus(event.room);
		if (event.error) {
			this.#refusals.set(event.room, event.error);
			this.chat.refused(event.room);
			this.lobbies.get(event.room)?.refused(event.error);
		}
		super.roomChanged(event);
	}
	entryPushed(entry) {
		this.#facade.dispatchEvent(new CustomEvent("pushed", { detail: entry }));
	}
	entryDelivered(entry) {
		this.lobbies.get(entry.room)?.apply(entry, false);
	}
	epochSeen(room, epoch) {
		this.lobbies.get(room)?.checkEpoch(epoch);
	}
	chatChanged(room) {
		this.lobbies.get(room)?.logChanged();
		this.reader.check();
		this.checkStatus(room);
		this.savedChanged();
	}
	needsEntries(room) {
		return this.entryListeners.size > 0 || !!this.lobbies.get(room);
	}
	profileChanged(profile) {
		this.emit("profile", profile);
	}
	nameChanged(user, listed) {
		if (!listed) this.chat.conversations.profileChanged(user);
		this.savedChanged();
	}
	sendWatch(send) {
		if (!this.session.restricted) return this.profiles.shareRequest(send);
		return Promise.reject(denial("watch: the token is restricted to specific rooms and their users"));
	}
	viewState(view, id = "") {
		const progress = this.#progressOf(view, id);
		return progress && stateOf(progress, this.endedWith);
	}
	#progressOf(view, id) {
		if (view === "conversations") return this.#options.conversations ? this.chat.conversations.progress : void 0;
		if (view === "tickets") return this.lobbies.ticketProgress;
		const [room, lobby] = [this.subscriptions.room(id), this.lobbies.get(id)];
		const { conn } = this.session;
		if (view === "lobby" && !lobby || view === "messages" && !id.includes(":")) return void 0;
		const error = this.#refusals.get(id);
		if (error || !room) return error && {
			loaded: false,
			current: false,
			error
		};
		const messages = this.chat.logs.windowOf(id)?.progress(conn);
		if (view === "messages") return messages;
		if (view === "lobby") return {
			loaded: true,
			current: !!messages?.current && !lobby?.outdated
		};
		return {
			loaded: this.#admissions.has(room) && !!(room.ver || room.params.enter_only),
			current: !!conn && this.#admissions.get(room) === conn && !room.unseen
		};
	}
	checkStatus(room) {
		this.#statuses.check(room);
		this.threads.check();
	}
	statusChanged(change) {
		this.emit("status", change);
	}
	setConnection(connection) {
		if (connection.state !== "closed") this.endedWith = void 0;
		if (connection.state === "waiting") this.actOnGuess();
		this.chat.connectionChanged(connection);
		this.#statuses.checkAll();
		super.setConnection(connection);
		this.lobbies.checkLists();
		this.onlineLists.report();
		this.threads.connectionChanged(connection.state === "connected");
		if (!this.session.begun || this.session.suspended) this.cache?.flush();
		this.#lifecycle.check();
	}
	/** See {@link Muster#followLifecycle}. */
	followLifecycle(appState = this.appState) {
		this.#lifecycle.enabled = this.awayWhenHidden = true;
		this.appState = appState;
		if (!this.session.begun) return;
		this.listenAgain();
		this.visibilityChanged();
	}
	forgetUser(why, cause) {
		super.forgetUser(why, cause);
		if (why === "otherTab" || why === "revoked") this.webPush.bye();
		if (isSignOut(why)) this.profiles.prune();
		if (cause) abandonRequests(this.session, cause);
		this.outbox?.discard();
		this.casts.clear();
		this.lobbies.clear();
		this.onlineLists.clear();
		this.chat.clear(cause);
		this.threads.clear();
		this.profiles.discard();
		this.#refusals.clear();
		for (const watch of this.fileWatches) watch.clear();
		this.#statuses.checkAll();
		this.#facade.dispatchEvent(new CustomEvent("departure", { detail: why }));
	}
	listen(signal) {
		super.listen(signal);
		this.webPush.listen(signal);
	}
	visibilityChanged() {
		super.visibilityChanged();
		this.webPush.seen();
		this.chat.expiry.checkSoon();
		if (!this.hidden) this.storedSignOuts.resume();
		this.cache?.flush();
		this.reader.check();
		this.#lifecycle.check();
	}
	ended(error) {
		super.ended(error);
		abandonRequests(this.session, error);
		this.casts.clear();
		this.chat.receipts.end();
		this.chat.files.abortUploads(error);
		this.chat.conversations.stop();
		this.chat.logs.wake();
	}
	/** Reports an error that keeps coming, because the client retries it without end. */
	answered(method, scope, error) {
		const key = `${method} ${scope}`;
		this.#lifecycle.progressed();
		if (!error?.retryable) return void this.#failures.delete(key);
		if (NOT_FAILURES.includes(error.code) || method === "cast") return;
		this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
		if (this.#failures.get(key) === REPORT_AFTER) this.error(new MusterError(error));
	}
	declare(conn, plain) {
		const [fields, apply] = super.declare(conn, plain);
		const sync = this.#options.conversations ? this.chat.conversations.declare(conn) : void 0;
		const alerts = this.#options.alerts || void 0;
		return [{
			...fields,
			sync,
			alerts,
			outbox: this.outbox?.declare()
		}, (part) => {
			apply(part);
			if (part.outbox) this.outbox?.take(part.outbox, conn);
		}];
	}
	connectSent(conn) {
		this.chat.blocks.prefetch(conn);
	}
	welcome(conn, reply, identity) {
		super.welcome(conn, reply, identity);
		if (conn !== this.session.conn) return;
		this.chat.blocks.load(conn);
		this.profiles.connected(conn, this.chat.conversations.users);
		this.chat.conversations.loader.load(conn, reply.sync);
		this.chat.logs.resume();
		this.chat.saved.check();
		this.chat.receipts.resume();
		this.threads.invalidateUnread();
		for (const watch of this.fileWatches) watch.renew();
		for (const what of [
			"contacts",
			"scheduled",
			"notifications"
		]) this.chat.stale.emit({ what });
		this.webPush.confirm();
		this.lobbies.connected(conn);
		this.onlineLists.connected();
	}
	refreshed(conn, denied) {
		const { restricted } = conn;
		super.refreshed(conn, denied);
		if (denied.includes("lobby.list")) this.lobbies.denyLists(notAllowed("lobby.list"));
		if (denied.length) this.chat.saved.check();
		this.checkStatus();
		if (denied.includes("conversations")) this.chat.conversations.clear(notAllowed("conversations"));
		else if (restricted) this.chat.conversations.loader.load(conn);
		if (restricted && !denied.includes("lobby.list")) this.lobbies.connected(conn);
		if (restricted) this.chat.logs.retryEntered();
		if (restricted) this.chat.blocks.load(conn);
		this.threads.invalidateUnread();
		if (restricted) this.chat.stale.emit({ what: "notifications" });
		this.onlineLists.refreshed();
		this.profiles.refreshed(conn, !denied.includes("profiles"));
	}
	push(conn, push) {
		const room = push.room?.all ? this.subscriptions.room(push.room.room) : void 0;
		const listing = room?.unseen;
		super.push(conn, push);
		if (room && room.unseen !== listing) loadOccupants(this, room);
		if (conn !== this.session.conn && conn.openedAt) return;
		if (push.outbox && conn === this.session.conn) this.outbox?.take(push.outbox, conn);
		for (const { from } of push.outbox?.entries ?? []) if (from) this.typists.end(from);
		if (push.online) this.onlineLists.push(conn, push.online);
		if (push.profiles) this.profiles.push(push.profiles);
		if (push.contact) this.chat.blocks.push(push.contact);
		if (push.stale?.some(({ command }) => command === "contacts")) this.chat.blocks.load(conn);
		for (const contact of push.contact ?? []) this.emit("contact", contact);
		if (push.contact) this.chat.stale.emit({ what: "contacts" });
		this.chat.push(push);
		if (push.alert && conn === this.session.conn) this.emit("alert", push.alert);
		this.lobbies.push(push);
	}
	/** Any frame answers a ping, so send the acknowledgement if one is due. */
	pong(conn) {
		this.#lifecycle.progressed();
		this.writes.pump();
		const ack = conn === this.session.conn && this.outbox?.owed();
		return ack ? { ack } : {};
	}
};
// src/listeners.ts
/** @internal Keeps `found` filled with a target's listeners for one event, which an EventTarget does not reveal. */
function trackListeners(target, tracked, found) {
	const { addEventListener, removeEventListener } = target;
	const add = (type, listener, options) => {
		addEventListener.call(target, type, listener, options);
		const { signal, once } = typeof options === "object" ? options ?? {} : {};
		if (type !== tracked || !listener || signal?.aborted) return;
		const forget = () => found.delete(listener);
		found.add(listener);
		signal?.addEventListener("abort", forget, { once: true });
		if (once) addEventListener.call(target, type, forget, { once });
	};
	const remove = (type, listener, options) => {
		removeEventListener.call(target, type, listener, options);
		if (type === tracked) found.delete(listener);
	};
	const method = (value) => ({
		value,
		writable: true,
		configurable: true
	});
	Object.defineProperties(target, {
		addEventListener: method(add),
		removeEventListener: method(remove)
	});
}
// src/media.ts
const CHECK_MS = 3e4;
const playersOf = (url) => [...globalThis.document?.querySelectorAll?.("audio, video") ?? []].filter((player) => player.currentSrc === url);
const isPlaying = (player) => !player.paused && !player.ended && !player.error;
/** Makes a player continue at its position after the application has given it another URL. */
function resumeAfterLoad(player) {
	const { currentTime, playbackRate, paused, ended } = player;
	if (ended || paused && !currentTime) return;
	const resume = () => {
		Object.assign(player, {
			currentTime,
			playbackRate
		});
		if (!paused) player.play().catch(() => {});
	};
	player.addEventListener("loadstart", resume, { once: true });
}
/**
* @internal
* Keeps the URLs of one message's files valid. Changing a player's URL restarts it, so a URL stays while it is playing.
* A player that is paused, or has failed because its URL expired, gets the new URL and continues where it was.
*/
var FileWatch = class {
	#source;
	#listener;
	#shown = [];
	#version = 0;
	#stopChecking;
	#onError = ({ target }) => {
		if (this.#shown.some(({ url }) => url === target.currentSrc)) this.renew();
	};
	constructor(source, listener, intervals) {
		this.#source = source;
		this.#listener = listener;
		this.#stopChecking = intervals.add(() => this.renew(), CHECK_MS);
		globalThis.document?.addEventListener("error", this.#onError, true);
		this.renew();
	}
	stop() {
		this.#version++;
		this.#stopChecking();
		globalThis.document?.removeEventListener("error", this.#onError, true);
	}
	renew() {
		const version = ++this.#version;
		this.#source()?.then((files) => version === this.#version && this.#show(files), (error) => version === this.#version && asError(error).code && this.clear(error));
	}
	clear(error) {
		this.#version++;
		this.#shown = [];
		this.#listener(this.#shown, error);
	}
	#show(fresh) {
		const files = fresh.map((next) => {
			const old = this.#shown.find(({ file }) => file.id === next.file.id);
			if (!old || old.url === next.url) return old ?? next;
			const players = playersOf(old.url);
			if (players.some(isPlaying)) return old;
			players.forEach(resumeAfterLoad);
			return next;
		});
		if (files.length && sameItems(files, this.#shown)) return;
		this.#shown = Object.freeze(files);
		this.#listener(this.#shown);
	}
};
// src/streaming.ts
const CHUNK = 8192;
const KEEP_ALIVE_MS = 2e4;
const CONTENT_ERRORS = [
	"BAD_REQUEST",
	"LIMIT_EXCEEDED",
	"PERMISSION_DENIED",
	"TOO_LARGE"
];
/**
* @internal Appends chunks to an open message, and ends it. Chunks that arrive during a request are sent together, and
* an empty one is sent while none arrives.
*/
async function appendAll(client, message, chunks, ending) {
	let [at, unsent, busy, failed] = [
		0,
		"",
		false,
		false
	];
	let sending = Promise.resolve();
	let keepAlive;
	const next = () => unsent.slice(0, CHUNK).replace(/[\ud800-\udbff]$/, "");
	const drain = async () => {
		busy = true;
		clearTimeout(keepAlive);
		let reply;
		do {
			const text = next();
			unsent = unsent.slice(text.length);
			reply = await client.write("append", {
				...message,
				at,
				text
			});
			at += size(text);
		} while (next());
		busy = false;
		if (!reply.outcome) keepAlive = setTimeout(flush, KEEP_ALIVE_MS);
	};
	const flush = () => {
		sending = drain();
		sending.catch(() => {
			failed = true;
		});
	};
	const end = async (how) => {
		await sending;
		clearTimeout(keepAlive);
		return client.write("append", {
			...message,
			at,
			end: true,
			...how
		});
	};
	keepAlive = setTimeout(flush, KEEP_ALIVE_MS);
	try {
		for await (const chunk of chunks) {
			if (failed) break;
			unsent += chunk;
			if (!busy && next()) flush();
		}
		return await end(failed ? void 0 : await ending?.());
	} catch (error) {
		await sending.catch(() => {});
		if (!(error instanceof MusterError) || CONTENT_ERRORS.includes(error.name)) {
			sending = Promise.resolve();
			await end({ outcome: "failed" }).catch(() => {});
		}
		throw error;
	} finally {
		clearTimeout(keepAlive);
	}
}
// src/presence.ts
/** A client for presence, typing indicators and the occupants of rooms. {@link Muster} adds all other features. */
var PresenceClient = class extends Target {
	#client;
	/** The user's own presence, including their claims and whether they are invisible. */
	me = null;
	user = "";
	/** @internal The app and `user`. It is the same object until one of them changes. */
	identity = NOBODY;
	node = "";
	sessionId = "";
	resumed = false;
	constructor(options, create) {
		super();
		this.#client = create?.(this) ?? new Client(this, options);
	}
	/** The current connection state. */
	get connection() {
		return this.#client.session.connection;
	}
	get connected() {
		return this.#client.session.conn !== null;
	}
	get deviceId() {
		return this.#client.device.id;
	}
	/**
	* Connects, and reconnects automatically from then on. Resolves on the first connection. Rejects if the server
	* refuses the connection permanently. Also rejects, but keeps retrying, after three rejected tokens in a row or if
	* `url` leads to something other than Muster. While it waits, `connection.reason` explains why.
	*/
	connect() {
		return this.#client.connect();
	}
	/**
	* Signs out, and discards the user's queued changes and everything that the client has loaded. The device goes
	* offline immediately and loses its push token, and so do the user's other tabs that share the `storage`. With
	* `forget`, the outbox also stops waiting for the device: see {@link Muster#forgetDevice}.
	*/
	bye({ forget = false } = {}) {
		this.#client.bye(forget);
	}
	/** Disconnects without signing out. The session can resume during its grace period. */
	close() {
		this.#client.close();
	}
	/** Watches users. Their presence arrives as events, and {@link Muster#presence} returns it. */
	watch(...users) {
		this.#client.subscriptions.watch(users.flat());
	}
	unwatch(...users) {
		for (const u of users.flat()) {
			this.#client.view.remove(u);
			this.#client.session.conn?.forget(u);
		}
		this.#client.subscriptions.sync();
	}
	get watched() {
		return this.#client.view.ids();
	}
	/** Returns a watched user's presence, or undefined if the user is not watched. */
	presence(user) {
		return this.#client.view.get(user);
	}
	/** Returns whether a user is typing to this user, or in the given room. */
	isTyping(user, room = "") {
		return this.#client.typists.has(user, room);
	}
	/** Fetches the presence of up to 1,000 users once, without watching them. */
	async query(users) {
		const answer = new View(() => {});
		for (const u of users) answer.add(u);
		await this.call("query", { users }, (part) => answer.snapshot(users, part, 0));
		return new Map(users.map((u) => [u, answer.get(u)]));
	}
	/**
	* Replaces the user's status. `online` clears an earlier status, and `invisible` makes the user appear offline to
	* everyone else. A status with a `ttl_ms` of up to 5 minutes ends with the session. Any other outlives it.
	*/
	setStatus(status) {
		this.#client.input.note();
		return this.#client.writes.add("status", status);
	}
	/**
	* Changes the named parts of the user's status, and keeps the others. An empty string clears the text or the emoji.
	* With `ttl_ms`, the previous values return afterwards.
	*/
	updateStatus(changes) {
		this.#client.input.note();
		return this.#client.writes.add("status.update", changes);
	}
	/** Makes the user appear offline to everyone. Pass `false` to restore their previous status. */
	setInvisible(on = true) {
		return on ? this.setStatus({ state: "invisible" }) : this.updateStatus({ end_invisible: true });
	}
	/** The status last set with {@link Muster#setStatus} on any device. Its state is `online` if none is set. */
	get manualStatus() {
		const claim = this.me?.claims?.find((c) => c.id === "manual");
		return {
			...claim,
			state: claim?.state === "away" || claim?.state === "dnd" ? claim.state : "online"
		};
	}
	/**
	* Sets a status from one of several sources, such as a call or a game. A claim that lasts up to 5 minutes ends with
	* the session, and a longer one outlives it. See Claim in docs/reference/protocol/presence.md.
	*/
	setClaim(claim) {
		return this.#client.writes.add("claim", claim);
	}
	endClaim(id) {
		return this.#client.writes.add("claim.end", { id });
	}
	/** Sets the user's privacy rules. See Audience in docs/reference/protocol/presence.md. */
	setAudience(audience) {
		return this.#client.writes.add("audience", audience);
	}
	/** Reports user input. You can call it for every input event, because the client throttles its reports. */
	activity() {
		this.#client.input.activity();
	}
	/** Marks this device as away until the next input. */
	async away() {
		const { input, session } = this.#client;
		input.away();
		if (!session.conn) await session.up();
		return input.isAway ? this.call("activity", { away: true }) : {};
	}
	/**
	* Reports that the user is typing in a room or to another user. Two users must watch each other to see it. Call it
	* for every keystroke: the client sends at most one frame every 4 s.
	*/
	typing(typing) {
		this.#client.typing(typing);
	}
	/**
	* Enters a room, or only subscribes to it. Occupants arrive as `room` events. Call it again to change the options.
	* If the user has no access, a `room` event has the error, and the client keeps trying until you leave the room.
	*/
	enter(id, how = {}) {
		return this.#client.subscriptions.enter(id, how);
	}
	/** Leaves a room at once, for all callers. To end only one caller's use of it, enter with a `signal`. */
	leave(id) {
		this.#client.subscriptions.leave(id);
	}
	/** Returns an entered room, or undefined. It is also undefined while the user has no access. */
	room(id) {
		return this.#client.subscriptions.room(id);
	}
	/**
	* Sends any protocol command once, after waiting up to 10 s for a connection. Resolves to the reply, or rejects with
	* a {@link MusterError}. It bypasses the write queue, so prefer the other methods for changes. If the client
	* leaves a silent connection, it repeats only queries and commands with a `client_id`.
	*/
	call(method, params, onPart) {
		return this.#client.session.call(method, params, onPart);
	}
};
// src/people.ts
/** The methods of {@link Muster} that are about people: profiles, reports, contacts, blocks and push devices. */
var PeopleClient = class extends PresenceClient {
	#client;
	/** @internal */
	constructor(options, create) {
		let client;
		super(options, (facade) => client = create(facade));
		this.#client = client;
	}
	/**
	* Returns a user's name and picture from the cache, or undefined until they are loaded. The first call for a user
	* loads and watches the profile, and a `profile` event reports each change. If they have none, only `user` is set.
	*/
	profile(user) {
		return this.#client.profiles.get(user);
	}
	/**
	* Calls a listener with a window of a room's occupants, or of its members with the online ones first, now and with
	* each change. Returns a function that unsubscribes. To scroll, watch the new window before you end the old one.
	*/
	watchOnline(query, listener) {
		return this.#client.onlineLists.watch(query, listener);
	}
	/** Calls a listener with a user's profile and with each change. Returns a function that unsubscribes. */
	watchProfile(user, listener) {
		return this.#client.profiles.watch(user, listener);
	}
	/** Replaces this user's profile. The token must list `profile.set` in its `caps`. */
	setProfile({ name, picture, data }) {
		return this.#client.write("profile.set", {
			name,
			picture,
			data
		});
	}
	/** Reports a message to the app's operators. With `reaction`, it reports that reaction to the message instead. */
	report({ room, offset = 0 }, how = {}) {
		const { signal, ...rest } = how;
		return offset ? this.#client.write("report", {
			...rest,
			room,
			offset
		}, { signal }) : rejectUnsent();
	}
	/** Reports a user to the app's operators, optionally with the room in which the abuse happened. */
	reportUser(user, { signal, ...how } = {}) {
		return this.#client.write("report", {
			...how,
			user
		}, { signal });
	}
	/** Reports a room or lobby to the app's operators, with the parts of its document that this user sees. */
	reportRoom(room, { signal, ...how } = {}) {
		return this.#client.write("report", {
			...how,
			room
		}, { signal });
	}
	/** Deletes all messages of one user in a room. Anyone who may remove that user can do this. */
	deleteAllFrom(room, author) {
		return this.#client.write("delete_all", {
			room,
			author
		});
	}
	/**
	* Performs one step of the contact handshake, and resolves to the resulting relationship.
	*
	* `subscribe` asks to see the other user, and `unsubscribe` stops seeing them. `approve` lets them see this user,
	* even before they ask, and `deny` rejects or revokes that. `remove` ends both directions and deletes the contact.
	*/
	async contact(user, action) {
		return (await this.#client.write("contact", {
			user,
			action
		})).contact ?? { user };
	}
	/**
	* Lists all contacts, pending requests and blocks, sorted by user ID. Call it again after each `stale` event
	* for `contacts`.
	*/
	contacts() {
		return listContacts(this);
	}
	/**
	* Blocks users. A block hides both sides from each other, overrides all privacy rules, and is not revealed to the
	* blocked user. At the limit, the error's `users` lists those who could not be blocked.
	*/
	block(...users) {
		return setBlocks(this.#client.writes, "add", users.flat());
	}
	unblock(...users) {
		return setBlocks(this.#client.writes, "remove", users.flat());
	}
	/** Returns whether this user has blocked another. It is always false with `hideBlocked: false`. */
	isBlocked(user) {
		return this.#client.chat.blocks.has(user);
	}
	/** @internal See {@link BlockList#signature}. */
	get hiddenUsers() {
		return this.#client.chat.blocks.signature;
	}
	/** Requests one outbox entry of type `notify_when` when a user next comes online. `ttl_ms` defaults to 7 days. */
	notifyWhen(user, ttl_ms) {
		return this.#client.write("notify_when", {
			user,
			ttl_ms
		});
	}
	endNotifyWhen(user) {
		return this.#client.write("notify_when", {
			user,
			end: true
		});
	}
	/**
	* Registers this device's push token with a provider: `fcm`, `apns`, `webpush` or your own. Pass empty strings to
	* unregister.
	*/
	registerPush(provider, token) {
		return this.#client.write("device", {
			provider,
			token
		});
	}
	/** Unregisters this device from push, and from the outbox until it connects again. */
	forgetDevice() {
		this.#client.ack();
		return this.#client.write("device", { forget: true });
	}
};
// src/unsentclient.ts
const rejectUnknown = () => Promise.reject(fault("UNKNOWN_TARGET", "there is no such message or unsent change", 102));
/** The methods of {@link Muster} that list the user's unconfirmed work, and that change or take back a message. */
var UnsentClient = class extends PeopleClient {
	#client;
	/** @internal */
	constructor(options, create) {
		let client;
		super(options, (facade) => client = create(facade));
		this.#client = client;
	}
	/**
	* The user's changes that the server has not confirmed, in all rooms and oldest first. A failed message or edit stays
	* until you retry, edit or discard it, even if its room is gone. The `unsent` event reports each change.
	*/
	get unsent() {
		return this.#client.unsent.list;
	}
	/** Whether anything is unsent. {@link Muster#bye} discards it, so warn the user unless this is `none`. */
	get unsentState() {
		return this.#client.unsent.state;
	}
	/** Resolves once a restart would find all unsent changes and their files, or rejects with `STORAGE_FAILED`. */
	saved() {
		return this.#client.writes.awaitSaved();
	}
	#find({ key, client_id }) {
		const { unsent, writes } = this.#client;
		return unsent.find(key) ?? writes.find(client_id).find(({ data }) => keepsFailure(data));
	}
	/** Returns where a message is in its log. One that was displayed as unsent may have arrived there since. */
	#locate({ room, offset, key, client_id }) {
		return offset ? {
			room,
			offset
		} : this.#client.writes.findPosted(client_id ?? idOfKey(key));
	}
	/** Sends a failed message or edit again, after the changes that are waiting. Resolves like the first call. */
	retry(change) {
		const write = this.#find(change);
		this.#client.input.note();
		return write ? this.#client.writes.retry(write) : rejectUnknown();
	}
	/** Deletes a failed message or edit, or cancels a change that is waiting. See {@link Muster#cancel}. */
	discard(change) {
		const write = this.#find(change);
		if (write) this.#client.writes.cancel(write);
		else if (change.state === "sending") this.#client.writes.cancelPosted(change.client_id ?? idOfKey(change.key));
	}
	/**
	* Discards a message that is still unsent or has failed. If it turns out that the server has already stored it, the
	* client deletes it. Pass the message as you displayed it: its `state` may still be `sending` after the reply.
	*/
	cancel({ client_id, state }) {
		this.discard({
			client_id,
			state
		});
	}
	/**
	* Replaces the body of one of this user's messages, which shows the change at once. Streamed text stays, unless
	* `clear_text` is set. You can also pass an unsent message or edit, which is retried if it has failed.
	*/
	edit(message, body, how = {}) {
		const write = message.offset ? void 0 : this.#find(message);
		this.#client.input.note();
		const { preview = "" } = how;
		if (write && keepsFailure(write.data)) return this.#client.writes.retry(write, {
			body,
			preview
		});
		const target = this.#locate(message);
		return target ? this.#client.write("edit", {
			...target,
			body,
			...how
		}) : rejectUnknown();
	}
	/** Deletes a message. Its author and the room's moderators can do this. An unsent message is discarded. */
	delete(message) {
		const write = message.offset ? void 0 : this.#find(message);
		if (write) {
			this.#client.writes.cancel(write);
			return Promise.resolve({ at: write.data.at });
		}
		const target = this.#locate(message);
		return target ? this.#client.write("delete", target) : rejectUnknown();
	}
};
// src/muster.ts
/** Converts the argument that names a room, or the direct room with a user. */
const place = (of) => typeof of === "string" ? { room: of } : {
	room: "",
	user: of.user
};
const FOREVER_MS = 864e13;
/**
* A connection to Muster for one user on one device. See {@link MusterEvents} for its events. `Body` is the type of
* your messages.
*
* Every method that changes something adds to one queue, so you don't have to await it to keep the order. The client
* retries a change until the server has applied or rejected it. The `storage` option decides how long the queue lasts.
*/
var Muster = class extends UnsentClient {
	#client;
	/** The round-trip time of the last {@link Muster#ping} in milliseconds, or undefined before the first. */
	latencyMs = void 0;
	/**
	* The protocol's commands as methods, for example `commands.roomMembers({ room })`. Those that change something are
	* queued, and you can cancel them with a `signal`.
	*/
	commands;
	constructor(options) {
		let client;
		super(options, (facade) => client = new FullClient(facade, options));
		this.#client = client;
		this.commands = bindCommands(this.#client);
		trackListeners(this, "message", this.#client.entryListeners);
	}
	/** The transport in use. */
	get transport() {
		return this.#client.session.transport;
	}
	/** @internal See `Session.failure`. */
	get sessionFailure() {
		return this.#client.session.failure;
	}
	/** @internal See `Session.caps`. */
	get caps() {
		return this.#client.session.caps;
	}
	/** @internal Returns the current identity's part of a browser storage. */
	browserStore(area) {
		return this.#client.browserStore(area);
	}
	/** @internal See `AccountClient.draftStorage`. */
	get draftStorage() {
		return this.#client.draftStorage;
	}
	/** Web Push notifications in this browser. Requires the `push` option. */
	get push() {
		return this.#client.webPush;
	}
	/** Lobbies, parties and matchmaking. */
	get lobbies() {
		return this.#client.lobbies;
	}
	/**
	* Returns whether a view is loading, ready, stale or failed, and why it has failed. The `status` event reports each
	* change. `messages`, `occupants` and `lobby` need a room. A view that you have not opened has failed.
	*/
	viewState(view, of = "") {
		const room = this.#client.chat.roomOf(place(of));
		const unlisted = typeof of !== "string" && !room;
		const state = this.#client.viewState(unlisted ? "conversations" : view, room);
		if (state) return state;
		return {
			status: "failed",
			error: new MusterError({
				name: "NOT_ENTERED",
				message: `the client does not keep the view ${view} ${room}`.trim()
			})
		};
	}
	/**
	* Ties the client to the life cycle of a mobile app. Pass React Native's `AppState`; by default it follows the page's
	* visibility. In the background, the client shows the device as away, finishes its changes and disconnects, so that
	* push notifications start. It connects again in the foreground, and briefly for a call in the background.
	*/
	followLifecycle(appState) {
		this.#client.followLifecycle(appState);
	}
	/** Reports user input. You can call it for every input event, because the client throttles its reports. */
	activity() {
		super.activity();
		this.#client.reader.check();
	}
	/**
	* Enters a room, or only subscribes to it. Occupants arrive as `room` events, and the messages of a persistent room
	* as `messages` events. Call it again to change the options, or to have the room load before others. If the user has
	* no access, a `room` event has the error, and the client keeps trying until you leave the room.
	*/
	enter(id, how = {}) {
		const { top_level, ...sent } = how;
		const room = super.enter(id, sent);
		if (typeof id === "string") this.#client.roomOpened(room, how);
		return room;
	}
	/** Returns an entered room, or undefined. It is also undefined while the user has no access. */
	room(id) {
		return super.room(id);
	}
	/**
	* Fetches a page of a room's occupants, sorted by user, without entering. While `more` is true, pass the last user as
	* `after`.
	*/
	window(room, how = {}) {
		return this.call("room.window", {
			room,
			...how
		});
	}
	/**
	* Sends a message, any JSON of up to 16 KiB, to a user's outbox. Resolves once it is stored durably, and retries
	* idempotently across reconnects until then.
	*
	* Rejects on a permanent error, on OUTBOX_FULL, when the client closes, or when the signal aborts. The message may
	* still have been stored. To retry safely, pass the error's `clientId` as `client_id`.
	*/
	publish(user, body, { signal, ...how } = {}) {
		if (how.class !== "presence") this.#client.input.note();
		return this.#client.write("publish", {
			user,
			body,
			...how
		}, { signal });
	}
	/** Creates a persistent room with this user as its owner. */
	createRoom({ signal, ...how }) {
		return this.#client.write("room.create", how, { signal });
	}
	/** Changes a persistent room's members, settings or document. Retries idempotently until the server replies. */
	change(method, params) {
		return this.#client.write(method, params);
	}
	/**
	* Sends a message, any JSON of up to 16 KiB, to a persistent room or directly to a user. It appears in the room's
	* message list immediately. Resolves once it is stored, and rejects if the server rejects it.
	*
	* Messages are sent in order and without duplicates. An unsent or failed message stays in the `storage`, and in
	* {@link Muster#unsent}.
	*/
	send(to, body, { signal, ...how } = {}) {
		this.#client.input.note();
		return this.#client.write("send", {
			...place(to),
			body,
			...how
		}, { signal });
	}
	/**
	* Sends a copy of a message, with its body, preview and files, to a room or user. The copy is this user's own
	* message. To change the body, call {@link Muster#send} with the option `forward`.
	*/
	forward({ room, offset, body, preview }, to, how = {}) {
		return offset ? this.send(to, body, {
			preview,
			...how,
			forward: {
				room,
				offset
			}
		}) : rejectUnsent();
	}
	/**
	* Uploads a file for a message to a room or user. Pass the result in the `files` option of {@link Muster#send} within
	* 6 hours. The upload continues after a lost connection, but not after a reload or {@link Muster#close}.
	*/
	upload(to, data, options = {}) {
		return this.#client.chat.files.upload(place(to), data, options);
	}
	/** Returns download URLs for a message's files. They are cached, and valid for at least another minute. */
	fileUrls({ room, offset = 0 }) {
		return offset ? this.#client.chat.files.urls(room, offset) : rejectUnsent();
	}
	/**
	* Calls a listener with the download URLs of a message's files, and again when they have been renewed. A URL stays
	* while an `<audio>` or `<video>` element is playing it. Returns a function that unsubscribes.
	*/
	watchFileUrls(message, listener) {
		const { fileWatches } = this.#client;
		const { room, offset } = message;
		const source = () => this.connected ? this.fileUrls({
			room,
			offset
		}) : void 0;
		const watch = new FileWatch(source, listener, this.#client.session.intervals);
		fileWatches.add(watch);
		return () => void (fileWatches.delete(watch) && watch.stop());
	}
	/**
	* Returns the messages to display for a room: {@link Room#messages} if you entered it, and otherwise only this user's
	* unsent messages. Passing a `user` requires the `conversations` option.
	*/
	messages(of) {
		return this.#client.chat.messages(place(of));
	}
	/** Streams a message, such as an AI response, and resolves when it has ended. It fails if `pieces` throws. */
	async stream(to, body, pieces, { ending, ...how } = {}) {
		const sent = await this.send(to, body, {
			...how,
			open: true
		});
		const message = {
			...place(to),
			offset: sent.offset ?? 0,
			writer: how.writer
		};
		return {
			...sent,
			outcome: (await appendAll(this.#client, message, pieces, ending)).outcome
		};
	}
	/** Adds a reaction, such as an emoji, to a message. Pass `false` to remove it. */
	react({ room, offset = 0 }, key, on = true) {
		if (!offset) return rejectUnsent();
		this.#client.input.note();
		return this.#client.write("react", {
			room,
			offset,
			key,
			end: !on
		});
	}
	/** Fetches all users who reacted to a message, optionally with one key. */
	reactors({ room, offset = 0 }, key) {
		return offset ? this.#client.queries.reactors({
			room,
			offset,
			key
		}) : rejectUnsent();
	}
	/**
	* Fetches a page of a room's threads, most recent reply first. Pass `next` as `before` for the next page. Fetch it
	* again after each `stale` event for `threads`.
	*/
	threads(of, { before, signal } = {}) {
		return this.#client.queries.threads({
			...place(of),
			before
		}, signal);
	}
	/** Marks the replies to a message as read on all devices, up to the reply at an offset. */
	readThread(parent, offset) {
		if (!parent.offset) return rejectUnsent();
		return this.#client.write("thread.read", {
			room: parent.room,
			reply_to: parent.offset,
			offset
		});
	}
	/** Follows a thread, so that its replies count as unread and notify the user. Pass `false` to unfollow it. */
	followThread(parent, on = true) {
		if (!parent.offset) return rejectUnsent();
		return this.#client.write("thread.follow", {
			room: parent.room,
			reply_to: parent.offset,
			end: !on
		});
	}
	/**
	* Shows a message and its replies, or with `at` those around one reply, until you close the thread. It loads while
	* its room is entered.
	*/
	openThread({ room, offset }, { at } = {}) {
		if (!offset) throw unsentError();
		return this.#client.threads.open(room, offset, at);
	}
	/**
	* Calls a listener with the user's followed threads that have unread replies, and again with each change. Returns a
	* function that unsubscribes.
	*/
	watchUnreadThreads(listener) {
		return this.#client.threads.watchUnread(listener);
	}
	/** Returns the receipts of an entered room or a conversation, or undefined if the room has no receipts. */
	ticks(room) {
		return this.#client.chat.receipts.get(room);
	}
	/**
	* Sends transient data, such as a cursor position, to a room's current occupants. It is not stored. With a `key`, it
	* replaces a waiting cast that has the same key. Other casts wait for their turn, and a dropped one causes the error
	* event `CAST_DROPPED`.
	*/
	cast(to, body, how = {}) {
		if (!this.#client.session.begun) return;
		this.#client.casts.send({
			...place(to),
			body,
			...how
		}).catch((error) => this.#client.error(error));
	}
	/** Loads one page of older messages into an entered room. Resolves to whether even older ones exist. */
	older(room) {
		return this.#client.chat.older(this.#client.chat.logs.windowOf(room));
	}
	/**
	* Loads one page of newer messages, if the list ends before the latest. Resolves to whether even newer ones exist.
	* If none do, the list follows new messages again, so call it whenever the user scrolls to the end. After the first
	* call, the list can stop following new messages while the user reads older ones.
	*/
	async newer(room) {
		return this.#client.chat.logs.windowOf(room)?.newer() ?? false;
	}
	/**
	* Loads the messages around an offset, a time or the first unread message, or the latest ones, into an entered room.
	* Resolves to the offset of the message to scroll to, or to undefined if you should scroll to the end. Continue with
	* {@link Muster#older} and {@link Muster#newer}.
	*/
	jump(room, to) {
		const window = this.#client.chat.logs.windowOf(room);
		return window ? jump(this.#client.chat, window, to) : Promise.reject(notEntered(room));
	}
	/**
	* Fetches a page of a persistent room's history: the latest entries, or those after or before an offset. An entered
	* room receives its messages automatically.
	*/
	history(of, how = {}) {
		return this.call("history", {
			...place(of),
			...how
		});
	}
	/** Finds messages that contain all words of a query. To show one in its room, call {@link Muster#jump}. */
	search(query, options = {}) {
		return this.#client.queries.search(query, options);
	}
	/** Fetches a page of the rooms of one kind that anyone may join, ask to join or enter. */
	listRooms(query) {
		return this.#client.queries.rooms(query);
	}
	/** Fetches all pages of the user's scheduled messages, earliest first. Pass a room to get only its messages. */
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
	/**
	* The user's persistent rooms: the pinned ones, and then the most recently active. Requires the `conversations`
	* option. Every change creates a new array, in which unchanged conversations keep their object identity.
	*/
	get conversations() {
		return this.#client.chat.conversations.list;
	}
	/**
	* The total for a badge: the unread messages and replies, but only the mentions by name of a muted conversation, and
	* nothing of a hidden one. It is complete with the list's first page, and changes with the `conversations` event.
	*/
	get unreadTotal() {
		return this.#client.chat.conversations.unread;
	}
	/**
	* Marks a room as read on all devices, entirely or up to an offset, and clears a {@link Muster#mark}. The client
	* sends at most one frame per second for a room.
	*
	* Muster sends no push for a message that has been read, so prefer {@link Muster#readWhileVisible}.
	*/
	read(room, offset = this.room(room)?.position?.offset) {
		const { conversations, logs } = this.#client.chat;
		conversations.read(room, offset, logs.get(room)?.epoch || void 0);
	}
	/**
	* Marks the loaded messages of an entered room or an open thread as read, now and as more arrive, but only while the
	* page is visible and the user is active. Call it when you show them. Returns a function to call when you hide them.
	*/
	readWhileVisible(of, options = {}) {
		const { reader } = this.#client;
		if (!(of instanceof Thread)) return reader.add(place(of), options);
		return reader.addThread(of, (offset) => this.readThread(of, offset), options);
	}
	/** Mutes a conversation on all devices until a time in Unix milliseconds, by default forever. Pass 0 to unmute. */
	mute(room, until = FOREVER_MS) {
		return this.#client.write("conversation", {
			room,
			muted_until: until
		});
	}
	/**
	* Archives a conversation by setting its `hidden` flag on all devices. It stays in {@link Muster#conversations}, so
	* filter it out when you render.
	*/
	hide(room, on = true) {
		return this.#client.write("conversation", {
			room,
			hidden: on
		});
	}
	/** Marks a conversation as unread until the user reads it. */
	mark(room, on = true) {
		return this.#client.write("conversation", {
			room,
			marked: on
		});
	}
	/** Marks a conversation as unread from a message. {@link Muster#jump} to `unread` then goes to that message. */
	markFrom({ room, offset = 0 }) {
		return offset ? this.#client.write("conversation", {
			room,
			marked_from: offset
		}) : rejectUnsent();
	}
	/** Pins a conversation to the top of the list on all devices. Pass `false` to unpin it. */
	pinConversation(room, on = true) {
		return this.#client.write("conversation", {
			room,
			pinned: on
		});
	}
	/** Permanently hides a room's history from this user, entirely or up to an offset. Other members keep theirs. */
	clearHistory(of, offset) {
		return this.#client.write("room.clear", {
			...place(of),
			offset
		});
	}
	/** Sets which messages of a conversation cause push notifications. */
	setNotificationLevel(room, level) {
		return this.#client.write("conversation", {
			room,
			level
		});
	}
	/** Fetches the user's default level and quiet hours. Call it again after each `stale` event for `notifications`. */
	notificationSettings() {
		return request(this.#client.session, "notifications", {});
	}
	/** Replaces both the user's default notification level and their quiet hours. */
	setNotificationSettings(settings) {
		return this.#client.write("notifications.set", settings);
	}
	/** @internal The conversations with the fields of their rows that only the client uses, for the conformance suite. */
	get savedConversations() {
		return this.#client.chat.conversations.save().conversations ?? [];
	}
	/** @internal See `FullClient.epochOf`. */
	epochOf(place) {
		return this.#client.epochOf(typeof place === "string" ? { room: place } : place);
	}
	/** Measures the round-trip time to the server in milliseconds. */
	async ping() {
		const start = performance.now();
		await this.call("ping", {});
		this.latencyMs = performance.now() - start;
		this.#client.emit("latency", { ms: this.latencyMs });
		return this.latencyMs;
	}
};
export { Lobby, Muster, MusterError, Outbox, PresenceClient, Room, Thread, TurnGame, View, applied, backoff, compare, decode, indexedDbStore, messageId, portions, positionIn, verdict };
