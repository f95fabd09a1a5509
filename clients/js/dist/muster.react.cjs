"use client";
Object.defineProperty(exports, Symbol.toStringTag, { value: "Module" });
let react = require("react");
// src/react/hub.ts
const userKey = (user) => `user ${user}`;
var Hub = class Hub {
	static #all = /* @__PURE__ */ new WeakMap();
	#topics = /* @__PURE__ */ new Map();
	muster;
	static of(muster) {
		const hub = Hub.#all.get(muster) ?? new Hub(muster);
		Hub.#all.set(muster, hub);
		return hub;
	}
	constructor(muster) {
		this.muster = muster;
		listen(muster, [
			"enter",
			"update",
			"leave"
		], (c) => this.#show(userKey(c.user), c.presence));
	}
	value(source) {
		return this.#topics.get(source.key)?.value ?? source.empty;
	}
	hold(source, changed = () => {}) {
		const { key, wish = {} } = source;
		const topic = this.#topics.get(key) ?? {
			empty: source.empty,
			holders: /* @__PURE__ */ new Set()
		};
		this.#topics.set(key, topic);
		topic.begun ??= source.begin(this, (value) => this.#topics.get(key) === topic && this.#show(key, value));
		const holder = {
			wish,
			changed
		};
		topic.holders.add(holder);
		this.#settle(key);
		return () => {
			topic.holders.delete(holder);
			queueMicrotask(() => this.#settle(key));
		};
	}
	#settle(key) {
		const topic = this.#topics.get(key);
		if (topic?.holders.size) return topic.begun?.want?.([...topic.holders].map((holder) => holder.wish));
		this.#topics.delete(key);
		topic?.begun?.end();
	}
	#show(key, value) {
		const topic = this.#topics.get(key);
		if (!topic || alike(topic.value ?? topic.empty, value)) return;
		topic.value = value;
		for (const { changed } of [...topic.holders]) changed();
	}
};
function alike(a, b) {
	if (a === b) return true;
	if (!plain(a) || !plain(b) || Array.isArray(a) !== Array.isArray(b)) return false;
	const keys = Object.keys(a);
	return keys.length === Object.keys(b).length && keys.every((key) => key in b && alike(a[key], b[key]));
}
const plain = (value) => Array.isArray(value) || !!value && Object.getPrototypeOf(value) === Object.prototype;
function listen(target, types, take) {
	const listener = (event) => take(event.detail);
	for (const type of types) target.addEventListener(type, listener);
	return () => types.forEach((type) => target.removeEventListener(type, listener));
}
function part(events, empty, read) {
	return {
		key: events[0],
		empty,
		begin({ muster }, show) {
			show(read(muster));
			return { end: listen(muster, events, () => show(read(muster))) };
		}
	};
}
// src/react/sources.ts
const NONE = Object.freeze([]);
const nothing = () => {};
const all = (...ends) => ({ end: () => ends.forEach((end) => end()) });
const unset = (empty) => ({
	key: void 0,
	empty,
	begin: () => all()
});
const connected = {
	key: "connected",
	empty: void 0,
	begin({ muster }) {
		muster.connect().catch(nothing);
		return all(() => muster.close());
	}
};
const connection = part(["state"], { state: "idle" }, (muster) => muster.connection);
const self = part(["self", "state"], void 0, (muster) => muster.me ?? void 0);
const conversations = part(["conversations"], NONE, (muster) => muster.conversations);
function presence(user) {
	return {
		key: userKey(user),
		empty: {
			user,
			state: "unknown",
			stale: false
		},
		begin({ muster }, show) {
			muster.watch(user);
			const known = muster.presence(user);
			if (known) show(known);
			return all(() => muster.unwatch(user));
		}
	};
}
function room(id, wish = {}) {
	const empty = {
		occupants: NONE,
		count: 0,
		mode: void 0,
		error: void 0
	};
	if (!id) return unset(empty);
	return {
		key: `room ${id}`,
		empty,
		wish,
		begin({ muster }, show) {
			const look = (error) => {
				const { occupants, count = 0, mode } = muster.room(id) ?? {};
				show({
					occupants: [...occupants?.values() ?? []],
					count,
					mode,
					error
				});
			};
			const seated = () => !!muster.lobbies?.get(id);
			let wanted = [];
			const want = (wishes) => {
				wanted = wishes;
				const unseen = !seated() && wishes.every((one) => one.subscribe_only);
				const info = wishes.filter((one) => one.info !== void 0).pop()?.info;
				muster.enter(id, {
					subscribe_only: unseen || void 0,
					info
				});
			};
			const enterAgain = ({ room, what }) => {
				if (room !== id || what !== "state" || muster.room(id)) return;
				want(wanted);
				look();
			};
			look();
			return {
				...all(listen(muster, ["room"], (event) => event.room === id && look(event.error)), listen(muster, ["stale"], enterAgain), () => seated() || muster.leave(id)),
				want
			};
		}
	};
}
function typing(where) {
	if (!where) return unset(NONE);
	const { room: id = "", user } = where;
	return {
		key: `typing ${JSON.stringify([id, user])}`,
		empty: NONE,
		begin(hub, show) {
			const { muster } = hub;
			let typists = user ? [user] : [...muster.room(id)?.occupants.keys() ?? []];
			const look = () => show(typists = typists.filter((one) => muster.isTyping(one, id)));
			look();
			return all(user ? hub.hold(presence(user)) : hub.hold(room(id, { subscribe_only: true })), listen(muster, ["typing"], (event) => {
				if (event.room !== id || user && event.user !== user) return;
				typists = [...new Set(typists).add(event.user)];
				look();
			}));
		}
	};
}
function conversation(of) {
	const id = typeof of === "string" ? of : void 0;
	const empty = {
		room: id,
		messages: NONE,
		more: false,
		newer: false,
		ticks: void 0,
		error: void 0
	};
	if (!of) return unset(empty);
	const user = typeof of === "string" ? void 0 : of.user;
	return {
		key: `conversation ${JSON.stringify([id, user])}`,
		empty,
		begin(hub, show) {
			const { muster } = hub;
			let at;
			let leave = nothing;
			const look = () => {
				const { more = false, newer = false } = muster.room(at ?? "") ?? {};
				const { error } = hub.value(room(at));
				show({
					room: at,
					messages: muster.messages(of),
					more,
					newer,
					ticks: muster.ticks(at ?? ""),
					error
				});
			};
			const find = () => {
				const now = id ?? muster.conversations.find((c) => c.user === user)?.room;
				if (now === at) return;
				leave();
				at = now;
				leave = hub.hold(room(at), look);
				look();
			};
			find();
			look();
			return all(listen(muster, ["conversations"], find), listen(muster, [
				"messages",
				"ticks",
				"stale"
			], (about) => {
				if (at && about.room === at || user && about.user === user) look();
			}), () => leave());
		}
	};
}
const isLobby = (to) => to instanceof EventTarget;
function lobby(to) {
	const empty = { seats: NONE };
	if (!to) return unset(empty);
	const how = typeof to === "string" ? { room: to } : to;
	return {
		key: isLobby(how) ? how : `lobby ${JSON.stringify(how)}`,
		empty,
		begin({ muster }, show) {
			const gone = new AbortController();
			const follow = (lobby) => {
				const look = () => {
					const { state, status, seats, me, left } = lobby;
					show({
						lobby,
						state,
						status,
						seats,
						me,
						left
					});
				};
				look();
				for (const type of ["change", "left"]) lobby.addEventListener(type, look, { signal: gone.signal });
			};
			const cancel = new AbortController();
			let waitlisted = false;
			const onPlace = (place) => {
				waitlisted = true;
				if (gone.signal.aborted) cancel.abort();
				show({
					...empty,
					place
				});
			};
			const join = (way) => muster.lobbies.join({
				...way,
				signal: cancel.signal,
				onPlace
			}).then(follow, (error) => show({
				...empty,
				error
			}));
			const known = isLobby(how) ? how : muster.lobbies.get(how.room);
			if (known) follow(known);
			else join(how);
			return all(() => {
				gone.abort();
				if (waitlisted || !muster.connected) cancel.abort();
			});
		}
	};
}
function lobbies(query) {
	if (!query) return unset(void 0);
	return {
		key: `lobbies ${JSON.stringify(query)}`,
		empty: void 0,
		begin: ({ muster }, show) => all(muster.lobbies.watch(query, show))
	};
}
// src/react/index.ts
const Context = (0, react.createContext)(void 0);
function MusterProvider({ client, children }) {
	return (0, react.createElement)(Context.Provider, { value: client }, (0, react.createElement)(Connect), children);
}
function Connect() {
	useSource(connected);
	return null;
}
function useMuster() {
	const muster = (0, react.useContext)(Context);
	if (!muster) throw new Error("Muster hooks need a <MusterProvider> above them in the component tree");
	return muster;
}
function useConnection() {
	return useSource(connection);
}
function useSelf() {
	return useSource(self);
}
function usePresence(user) {
	return useSource(presence(user));
}
function usePresences(users) {
	return useSources(users.map(presence));
}
function useRoom(id, how) {
	return useSource(room(id, how));
}
function useTyping(where) {
	return useSource(typing(where));
}
function useConversation(of) {
	return useSource(conversation(of));
}
function useReadWhileVisible(of, options = {}) {
	const muster = useMuster();
	const latest = (0, react.useRef)(options.when);
	(0, react.useEffect)(() => {
		latest.current = options.when;
	});
	const [room, user] = typeof of === "string" ? [of] : [void 0, of?.user];
	const [idleMs, conditional] = [options.idleMs, !!options.when];
	(0, react.useEffect)(() => {
		const target = user ? { user } : room;
		const when = conditional ? () => latest.current?.() ?? true : void 0;
		return target ? muster.readWhileVisible(target, {
			idleMs,
			when
		}) : void 0;
	}, [
		muster,
		room,
		user,
		idleMs,
		conditional
	]);
}
function useConversations() {
	return useSource(conversations);
}
function useLobby(to) {
	return useSource(lobby(to));
}
function useLobbies(query) {
	return useSource(lobbies(query));
}
function useEvent(of, type, take) {
	const latest = (0, react.useRef)(take);
	(0, react.useEffect)(() => {
		latest.current = take;
	});
	(0, react.useEffect)(() => of && listen(of, [type], (detail) => latest.current(detail)), [of, type]);
}
function useSource(source) {
	return useSources([source])[0];
}
function useSources(wanted) {
	const hub = Hub.of(useMuster());
	const said = JSON.stringify(wanted.map(({ key, wish }) => [typeof key === "string" && key, wish]));
	const { subscribe, now, atFirst } = (0, react.useMemo)(() => store(hub, wanted), [
		hub,
		said,
		wanted[0]?.key
	]);
	return (0, react.useSyncExternalStore)(subscribe, now, atFirst);
}
function store(hub, wanted) {
	const empty = wanted.map((source) => source.empty);
	let last = empty;
	return {
		subscribe(changed) {
			let due = false;
			const soon = () => {
				if (!due) queueMicrotask(() => (due = false, changed()));
				due = true;
			};
			const ends = wanted.map((source) => hub.hold(source, soon));
			return () => ends.forEach((end) => end());
		},
		now() {
			if (wanted.some((source, i) => hub.value(source) !== last[i])) last = wanted.map((source) => hub.value(source));
			return last;
		},
		atFirst: () => empty
	};
}
exports.MusterProvider = MusterProvider;
exports.useConnection = useConnection;
exports.useConversation = useConversation;
exports.useConversations = useConversations;
exports.useEvent = useEvent;
exports.useLobbies = useLobbies;
exports.useLobby = useLobby;
exports.useMuster = useMuster;
exports.usePresence = usePresence;
exports.usePresences = usePresences;
exports.useReadWhileVisible = useReadWhileVisible;
exports.useRoom = useRoom;
exports.useSelf = useSelf;
exports.useTyping = useTyping;
