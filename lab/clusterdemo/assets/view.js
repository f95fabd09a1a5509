import { Avatar, Button, ChatProvider, Conversation, createElement as h, useMemo, useState } from "/v1/ui/chat.js";

/**
 * @import { Action, Actor, Node, Period, State } from "./types.js"
 * @import { Tally } from "./tally.js"
 * @import { Users } from "./users.js"
 *
 * @typedef {object} Props
 * @property {State} state
 * @property {Users} [users] Absent in a cluster with the user's own settings.
 * @property {boolean} stopped Whether the demo's process has stopped responding.
 * @property {string} error Why the last action failed.
 * @property {(node: string, action: Action) => void} act
 */

/** A message that is pending for less than this is merely on its way. */
const LATE_MS = 500;
const LONG_OUTAGE_MS = 5_000;
const BUTTONS = { kill: "Kill", silence: "Silence", freeze: "Freeze", thaw: "Thaw", restart: "Restart" };
const HINTS = {
  kill: "End the process, which closes its sockets",
  silence: "Cut the power: nothing responds, and no socket is closed",
  freeze: "Pause the process",
  thaw: "Let the process continue",
  restart: "Restart gracefully, or start a node that is out",
};
const EVENTS = {
  kill: "was killed", silence: "lost power", freeze: "was frozen", thaw: "was thawed", restart: "was restarted",
  exit: "exited",
};
const listFormat = new Intl.ListFormat("en");

/** @param {number} ms */
const formatTime = (ms) => (ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`);
/** @param {number} n @param {string} noun */
const count = (n, noun) => `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;
/** @param {Node} node */
const isUp = ({ state, health }) => (state === "running" || state === "stopping") && health !== "silent";
/** @param {State} state */
const hasMajority = ({ nodes }) => nodes.filter(isUp).length > nodes.length / 2;
/** Counts the messages that have been pending for some time. @param {Tally} tally @param {number} ms */
const countPending = ({ pending }, ms) =>
  [...pending.values()].filter(({ sentAt }) => performance.now() - sentAt > ms).length;
/** @param {Period} period */
const titleOf = ({ event }) => (event ? `${event.node} ${EVENTS[event.what]}` : "Before any fault");

/** Returns the node that hosts a shard's actors, or "". @param {State} state @param {number} shard */
function hostOf(state, shard) {
  const leader = state.leaders[shard];
  return hasMajority(state) && state.nodes.some((node) => node.name === leader && isUp(node)) ? leader : "";
}

/** @param {Node} node @param {State} state */
function statusOf(node, state) {
  if (node.state !== "running") return node.state;
  if (node.health === "ready") return "up";
  return isUp(node) && !hasMajority(state) ? "waiting" : "not ready";
}

/** Returns the tone and text of the line that explains the cluster's condition. @param {Props} props */
function explain({ state, users, stopped }) {
  if (stopped) return ["bad", "The demo has stopped. To continue, run muster demo-cluster again."];
  if (state.proxy_down) {
    return ["bad", "The proxy is down, so all sockets broke at once. Muster keeps the users online for a minute."];
  }
  const named = (/** @type {Node[]} */ nodes) =>
    `${listFormat.format(nodes.map(({ name }) => name))} ${nodes.length > 1 ? "are" : "is"}`;
  const out = state.nodes.filter((node) => node.state !== "running" && node.state !== "stopping");
  const returning = state.nodes.filter((node) => !out.includes(node) && statusOf(node, state) !== "up");
  if (out.length > 1) {
    return ["bad", `Waiting for a majority: ${named(out)} out, and a write needs two of the three nodes. `
      + "Clients keep their messages until you restart or thaw a node."];
  }
  if (!hasMajority(state)) return ["busy", "Waiting for a majority: a write needs two nodes that respond."];
  if (state.leaders.some((_, shard) => !hostOf(state, shard))) return ["busy", "The nodes are electing new leaders."];
  const sockets = [...(users?.clients.values() ?? [])].map(({ connectedTo }) => connectedTo);
  const stranded = sockets.filter((name) => name === out[0]?.name).length;
  if (stranded) {
    return ["busy", `${named(out)} out, but still has ${count(stranded, "socket")}. A client moves when it misses a `
      + "reply or a beat, which takes a few seconds."];
  }
  if (users && (!users.started || sockets.includes(""))) {
    const why = " After a long outage they wait up to 20 seconds between attempts.";
    return ["busy", `Clients are connecting.${countPending(users.tally, LONG_OUTAGE_MS) ? why : ""}`];
  }
  if (returning.length) return ["busy", `${named(returning)} not ready yet.`];
  if (out.length) return ["good", `${named(out)} out, and the other two carry on. Bring it back, or take out another.`];
  const shares = state.nodes.map(({ name }) => state.leaders.filter((leader) => leader === name).length);
  if (Math.min(...shares) < Math.max(...shares) / 2)
    return ["good", "All three nodes are up. Shards even out once a node has run for 10 seconds. Try Kill or Freeze."];
  return ["good", "All three nodes are up, and each stores a copy of every room. Try Kill or Freeze."];
}

/** @param {{ tally: Tally, period: Period }} props */
function Pause({ tally, period }) {
  const { ms, growing } = tally.pauseOf(period, performance.now());
  return h("span", { "data-growing": growing && ms > LATE_MS ? "" : undefined }, ms ? formatTime(ms) : "–");
}

/** @param {{ tally: Tally }} props */
function Figures({ tally }) {
  const { delivered, lost, duplicates, rejected, wentOffline, periods } = tally;
  const late = countPending(tally, LATE_MS);
  const outcomes = Object.entries({ delivered, waiting: late, repeated: duplicates, rejected })
    .filter(([, n], i) => i === 0 || n > 0).map(([outcome, n]) => `${n.toLocaleString("en")} ${outcome}`);
  /** @type {(id: string, label: string, value: ReturnType<typeof h> | number, note: string) => ReturnType<typeof h>} */
  const figure = (id, label, value, note) =>
    h("div", { id, className: "card", "data-bad": typeof value === "number" && value > 0 ? "" : undefined },
      h("dt", null, label), h("dd", { className: "value" }, value), h("dd", { className: "note" }, note));
  return h("dl", { className: "figures" },
    figure("offline", "Went offline", wentOffline, "as the other users see it"),
    figure("lost", "Messages lost", lost, outcomes.join(", ")),
    figure("pause", "Longest pause", h(Pause, { tally, period: periods[0] }),
      periods[0].event ? `since ${titleOf(periods[0])}` : "before any fault"));
}

/** @param {{ label: string, actors: Actor[], sockets?: boolean }} props */
function Chips({ label, actors, sockets }) {
  const rank = (/** @type {Actor} */ { kind }) => (kind === "room" ? 0 : 1);
  return h("div", { className: sockets ? "sockets" : "actors" },
    h("h3", null, label),
    h("ul", null, actors.toSorted((a, b) => rank(a) - rank(b)).map(({ id, kind, name, shard }) =>
      h("li", { key: id, "data-chip": `${sockets ? "socket" : kind} ${id}`, title: sockets ? name : `Shard ${shard}` },
        kind === "room" ? h("span", { className: "hash", "aria-hidden": true }, "#") : h(Avatar, { user: id }),
        h("span", { className: sockets ? "mu-hidden" : undefined }, name)))));
}

/** Returns what a node has, or with "" what no node has. @param {Props} props @param {string} name */
function contentsOf({ state, users }, name) {
  return {
    actors: state.actors.filter(({ shard }) => hostOf(state, shard) === name),
    sockets: state.actors.filter(({ id }) => users?.clients.get(id)?.connectedTo === name),
  };
}

/** @param {Props & { node: Node }} props */
function NodeCard(props) {
  const { node, state, users, stopped, act } = props;
  const { name, pid } = node;
  const status = stopped ? "down" : statusOf(node, state);
  const { actors, sockets } = contentsOf(props, name);
  const led = state.leaders.map((_, shard) => hostOf(state, shard) === name);
  /** An unavailable button keeps the focus, which a disabled one would lose. @param {Action} action */
  const button = (action) => {
    const unsupported = (action === "freeze" || action === "silence") && !state.can_freeze;
    const available = !stopped && !unsupported && node.actions.includes(action);
    const attributes = {
      "data-action": action, "aria-label": `${BUTTONS[action]} ${name}`, "aria-disabled": !available,
      title: unsupported ? "Windows cannot pause a process" : HINTS[action],
      onClick: () => available && act(name, action),
    };
    return h(Button, attributes, BUTTONS[action]);
  };
  return h("section", { id: name, className: "card node", "data-status": status, "aria-label": `Node ${name}` },
    h("header", null,
      h("h2", null, name),
      h("small", null, pid && !stopped ? `pid ${pid}` : ""),
      h("b", { className: "status" }, status)),
    h("div", null,
      h("h3", null, `Leads ${count(led.filter(Boolean).length, "shard")}`),
      h("div", { className: "shards" }, led.map((leads, key) => h("i", { key, className: leads ? "led" : "" })))),
    users && h(Chips, { label: "Hosts rooms and users", actors }),
    users && h(Chips, { label: "Has the sockets of", actors: sockets, sockets: true }),
    h("div", { className: "buttons" },
      button("kill"), button("silence"), button(node.state === "frozen" ? "thaw" : "freeze"), button("restart")));
}

/** @param {Props} props */
function ProxyCard({ state, stopped, act }) {
  const action = state.proxy_down ? "restart" : "kill";
  const status = stopped || state.proxy_down ? "down" : "up";
  const attributes = {
    "data-action": action, "aria-label": `${BUTTONS[action]} the proxy`, "aria-disabled": stopped,
    onClick: () => stopped || act("proxy", action),
  };
  return h("section", { id: "proxy", className: "card node proxy", "data-status": status, "aria-label": "Proxy" },
    h("header", null,
      h("h2", null, "Proxy"),
      h("small", null, "carries all sockets"),
      h("b", { className: "status" }, status)),
    h("div", { className: "buttons" }, h(Button, attributes, BUTTONS[action])));
}

/** The actors and sockets that are between two nodes. @param {Props} props */
function Between(props) {
  const { actors, sockets } = contentsOf(props, "");
  return h("div", { id: "between" },
    actors.length > 0 && h(Chips, { label: "Waiting for a leader", actors }),
    sockets.length > 0 && h(Chips, { label: "Reconnecting", actors: sockets, sockets: true }));
}

/** @param {{ tally: Tally }} props */
function History({ tally }) {
  return h("div", { className: "card history" },
    h("table", null,
      h("thead", null, h("tr", null, h("th", null, "Event"), h("th", null, "Longest pause"))),
      h("tbody", null, tally.periods.map((period) =>
        h("tr", { key: period.event?.seq ?? 0 },
          h("td", null, titleOf(period), period.event?.detail && h("small", null, ` (${period.event.detail})`)),
          h("td", null, h(Pause, { tally, period })))))),
    h("div", null,
      h("p", null, "Six real clients run in this tab. A pause is the time from "
        + "sending a message until all six have it. Each event counts only the part before the next one."),
      h("p", null, "Each user and room is an actor on the node that leads its shard. Sockets go through a load "
        + "balancer, which leaves them open when a node falls silent, as real proxies do.")));
}

/** @param {{ rooms: Actor[] }} props */
function Chat({ rooms }) {
  const [room, setRoom] = useState(rooms[0].id);
  return h("section", { className: "card chat", "aria-label": "Chat" },
    h("nav", { "aria-label": "Rooms" }, rooms.map(({ id, name }) =>
      h("button", { key: id, type: "button", "aria-current": id === room, onClick: () => setRoom(id) }, `# ${name}`))),
    h("div", null, h(Conversation, { room })));
}

/** Returns the cluster's condition and the nodes' cards. @param {Props} props */
function overview(props) {
  const { state, error } = props;
  const [tone, text] = explain(props);
  return [
    h("p", { id: "condition", role: "status", "data-tone": tone }, text, error && ` ${error}`),
    h("div", { className: "nodes" }, state.nodes.map((node) => h(NodeCard, { key: node.name, node, ...props }))),
    h(ProxyCard, props),
  ];
}

/** The page without sample users. The class mu provides the kit's theme. @param {Props} props */
export function Controls(props) {
  return h("div", { className: "mu" }, h("div", { className: "cluster" }, ...overview(props)));
}

/** @param {Props & { users: Users }} props */
export function Page(props) {
  const { state, users } = props;
  // The same element each time, so that polling does not render the chat again.
  const chat = useMemo(() => h(Chat, { rooms: state.actors.filter(({ kind }) => kind === "room") }), []);
  return h(ChatProvider, { client: users.visitor },
    h("div", { className: "cluster" },
      h(Figures, { tally: users.tally }),
      ...overview(props),
      h(Between, props),
      h(History, { tally: users.tally })),
    chat);
}

/** Calls `render`, and slides each chip that has changed its node from the old place. @param {() => void} render */
export function animateMoves(render) {
  const chips = () => [...document.querySelectorAll("[data-chip]")];
  const before = new Map(chips().map((chip) =>
    [chip.getAttribute("data-chip"), { chip, box: chip.getBoundingClientRect() }]));
  render();
  if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  for (const chip of chips()) {
    const old = before.get(chip.getAttribute("data-chip"));
    if (!old || old.chip === chip) continue;
    const { x, y } = chip.getBoundingClientRect();
    const translate = [`${old.box.x - x}px ${old.box.y - y}px`, "0 0"];
    chip.animate({ translate }, { duration: 600, easing: "ease-out" });
  }
}
