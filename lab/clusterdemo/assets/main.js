// Polls the demo's state, passes its events to the tally, and sends the buttons' requests.
import { createElement as h, createRoot, styles } from "/v1/ui/chat.js";
import { Users } from "./users.js";
import { Controls, Page, animateMoves } from "./view.js";

/** @import { Action, State } from "./types.js" */

const POLL_MS = 200;
const RETRY_MS = 2_000;

document.adoptedStyleSheets = [styles];
const root = createRoot(/** @type {HTMLElement} */ (document.getElementById("root")));

/** @type {State} */
let state = await request("GET", "state");
let stopped = false;
let error = "";
const users = state.actors.length ? new Users(state.actors) : undefined;

/** @param {string} method @param {string} path @returns {Promise<State>} */
async function request(method, path) {
  const response = await fetch(`/cluster/${path}`, { method });
  const body = await response.json();
  if (!response.ok) throw new Error(body.message);
  return body;
}

/** @param {State} next */
function update(next) {
  if (next.cluster !== state.cluster) return location.reload(); // the command was run again
  const [known, latest] = [state, next].map(({ events }) => events.at(-1)?.seq ?? 0);
  if (latest < known) return; // an action's response has overtaken this one
  state = next;
  for (const event of next.events) if (event.seq > known) users?.tally.begin(event, performance.now());
  if (latest > known) users?.probe();
}

/** @param {string} node @param {Action} action */
async function act(node, action) {
  try {
    update(await request("POST", `nodes/${node}/${action}`));
    error = "";
  } catch (cause) {
    error = `Could not ${action} ${node}: ${/** @type {Error} */ (cause).message}.`;
  }
  draw();
}

function draw() {
  const props = { state, stopped, error, act };
  animateMoves(() => root.render(users ? h(Page, { ...props, users }) : h(Controls, props)));
}

for (;;) {
  draw();
  await new Promise((resolve) => setTimeout(resolve, stopped ? RETRY_MS : POLL_MS));
  const next = await request("GET", "state").catch(() => undefined);
  stopped = !next;
  if (next) update(next);
}
