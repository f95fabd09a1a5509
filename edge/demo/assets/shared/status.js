// Controls for the user's state, status text and invisibility. These settings apply to all of the user's devices.
import { $, draw, field, h, phrase, submitted } from "./dom.js";
import { icon } from "./icons.js";
import { avatar, badge, nameOf, stateNames, statusText, summary } from "./people.js";
import { attempt, me, muster } from "./session.js";

/** @typedef {"online" | "away" | "dnd" | "invisible"} State */
/** @type {State[]} */
const states = ["online", "away", "dnd", "invisible"];
const chosen = () => (muster.me?.invisible ? "invisible" : muster.manualStatus.state);

/** Fills #status with its controls. */
export function startStatus() {
  const radio = (/** @type {State} */ state) =>
    h("input", { type: "radio", name: "state", id: `state-${state}`, value: state, onchange: () => update({ state }) });
  const another = { href: location.search, target: "_blank", rel: "noopener" };
  const text = { id: "status-text", dir: "auto", maxlength: 128, autocomplete: "off", placeholder: "In a meeting" };
  $("status").append(
    h("fieldset.states", { id: "states" },
      h("legend.unseen", {}, "Availability"),
      ...states.map((state) => h("label", {}, radio(state), h("span", {}, badge(state), stateNames[state])))),
    h("form.inline", { onsubmit: submitted(() => update({ text: field("status-text").value.trim() })) },
      h("label", { for: "status-text" }, "Status message"),
      h("div.field", {}, h("input", text), h("button", {}, "Save"))),
    h("p.hint", {}, "Each tab counts as a device. You are online while at least one is open."),
    h("div.field", {},
      h("a.button", another, "Open another tab", icon("open")),
      h("button", { id: "sign-out", type: "button", onclick: signOut }, "Sign out")),
  );
  $("unhide").onclick = () => attempt(muster.setInvisible(false));
  muster.addEventListener("self", fill);
}

/** @param {{ state?: State, text?: string }} changes */
function update(changes) {
  attempt(muster.updateStatus(changes).finally(fill));
}

function fill() {
  field(`state-${chosen()}`).checked = true;
  if (document.activeElement !== $("status-text")) field("status-text").value = muster.manualStatus.text ?? "";
}

function signOut() {
  muster.bye({ forget: true }); // forgets this device, so that the outbox no longer waits for it
  location.assign(location.pathname);
}

/** Draws #me, and shows the banner while the user is invisible. */
export function drawMe() {
  const { invisible = false, presence } = muster.me ?? {};
  const state = invisible || !muster.connected ? "offline" : (presence?.state ?? "online");
  const text = statusText(presence) && phrase` · ${statusText(presence)}`;
  draw($("me"), avatar(me, state), summary(nameOf(me), invisible ? "Invisible" : stateNames[state], text));
  $("hidden-banner").hidden = !invisible;
}
