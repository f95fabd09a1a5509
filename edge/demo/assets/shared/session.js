// The one client of a page. The pages keep next to nothing of their own: after each event they are drawn anew from
// what the client knows.
/** @import { MusterOptions } from "../muster.js" */
import { Muster } from "../muster.js";
import { $, draw, h } from "./dom.js";

/** Who is signed in. A real application has a login here. */
export const me = new URLSearchParams(location.search).get("as") ?? "";
/** Whom a newcomer tries things with. */
export const peer = me === "bob" ? "alice" : "bob";
/** The room of all who have one of the pages open. */
export const LOBBY = "lobby";

/** @type {Muster} */
export let muster;
let drawPage = () => {};
let due = false;

/** Connects, and draws the page from then on. @param {Partial<MusterOptions>} options @param {() => void} page */
export function signIn(options, page) {
  muster = new Muster({ token: fetchToken, client: "demo page", storagePrefix: `muster.${me}.`, ...options });
  drawPage = page;
  const events = "state self enter update leave typing room messages conversations ticks push latency";
  for (const type of events.split(" ")) muster.addEventListener(type, redraw);
  muster.addEventListener("error", ({ detail }) => complain(detail));
  muster.addEventListener("state", () => setTimeout(ping, 500)); // not while the page is busy with itself
  document.addEventListener("visibilitychange", redraw);
  setInterval(drawConnection, 1_000);
  setInterval(ping, 10_000); // its event also lets "5 min ago" go on
  muster.enter(LOBBY);
  connect();
  redraw();
}

export function connect() {
  muster.connect().catch(() => {}); // the state says it
}

/** A real backend signs a token only for who has logged in; that of --dev for anybody. */
async function fetchToken() {
  const headers = { "Content-Type": "application/json" };
  const answer = await fetch("/demo/token", { method: "POST", headers, body: JSON.stringify({ user: me }) });
  const body = await answer.json().catch(() => ({}));
  if (!answer.ok) throw new Error(body.message || `the server answered ${answer.status}`);
  return body.token;
}

function ping() {
  if (muster.connected && !document.hidden) muster.ping().catch(() => {}); // a lost connection shows itself
}

/** Draws the page soon, once for many events. */
export function redraw() {
  if (due) return;
  due = true;
  setTimeout(() => {
    due = false;
    drawConnection();
    drawPage();
  });
}

function drawConnection() {
  const { state, reason, retry_at = 0 } = muster.connection;
  const text = {
    idle: "Not connected",
    connecting: "Connecting …",
    connected: "Connected",
    waiting: "Connection lost",
    closed: reason ? `Refused: ${reason}` : "Offline",
  }[state];
  const ms = muster.latencyMs;
  const wait = state === "waiting" && `again in ${Math.max(0, Math.ceil((retry_at - Date.now()) / 1000))} s`;
  const latency = state === "connected" && ms !== undefined && `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
  $("connection").dataset.state = state;
  draw(
    $("connection"),
    h("span", { id: "connection-text", role: "status" }, text),
    h("span", { id: "latency" }, wait || latency), // beside what a screen reader speaks, as it changes each second
  );
}

let faultTimer = 0;
/** Shows what has gone wrong for a while, above any dialog. @param {Error | string} fault */
export function complain(fault) {
  $("fault").textContent = typeof fault === "string" ? fault : fault.message;
  $("fault").hidePopover();
  $("fault").showPopover();
  clearTimeout(faultTimer);
  faultTimer = setTimeout(() => $("fault").hidePopover(), 8_000);
}

/** Does what the user has asked for, and says so if that fails. @param {Promise<unknown>} action */
export function attempt(action) {
  action.catch(complain).finally(redraw);
}
