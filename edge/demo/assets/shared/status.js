// What others see of this user: state, status text, invisible. It is the same on all of the user's devices.
import { $, draw, field, h, submitted } from "./dom.js";
import { icon } from "./icons.js";
import { avatar, badge, nameOf, stateNames, statusText } from "./people.js";
import { attempt, me, muster } from "./session.js";

/** @typedef {"online" | "away" | "dnd" | "invisible"} State */
/** @type {State[]} */
const states = ["online", "away", "dnd", "invisible"];
const chosen = () => (muster.me?.invisible ? "invisible" : muster.manualStatus.state);

/** Fills #status with its controls. */
export function startStatus() {
  const radio = (/** @type {State} */ state) =>
    h("input", { type: "radio", name: "state", id: `state-${state}`, value: state, onchange: () => setStatus(state) });
  const checked = () => states.find((state) => field(`state-${state}`).checked) ?? "online";
  const another = { href: `${location.pathname}?as=${encodeURIComponent(me)}`, target: "_blank", rel: "noopener" };
  $("status").append(
    h("fieldset.states", { id: "states" },
      h("legend.unseen", {}, "Show me as"),
      ...states.map((state) => h("label", {}, radio(state), h("span", {}, badge(state), stateNames[state])))),
    h("form.inline", { onsubmit: submitted(() => setStatus(checked())) },
      h("label", { for: "status-text" }, "What are you up to?"),
      h("div.field", {},
        h("input", { id: "status-text", maxlength: 128, autocomplete: "off", placeholder: "in a call, at lunch …" }),
        h("button", {}, "Set"))),
    h("p.hint", {}, "Each tab is a device of yours. You are online while one is open."),
    h("div.field", {},
      h("a.button", another, "Another device", icon("open")),
      h("button", { id: "sign-out", type: "button", onclick: signOut }, "Sign out")),
  );
  $("unhide").onclick = () => attempt(muster.setInvisible(false));
  muster.addEventListener("self", fill);
}

/** @param {State} state */
function setStatus(state) {
  const text = state === "invisible" ? "" : field("status-text").value.trim();
  attempt(muster.setStatus(text ? { state, text } : { state }).finally(fill));
}

function fill() {
  field(`state-${chosen()}`).checked = true;
  if (document.activeElement !== $("status-text")) field("status-text").value = muster.manualStatus.text ?? "";
}

function signOut() {
  muster.bye({ forget: true }); // messages wait for the user, not for this tab
  location.assign(location.pathname);
}

/** Draws #me, and the banner of who is invisible. */
export function drawMe() {
  const { invisible = false, presence } = muster.me ?? {};
  const state = invisible || !muster.connected ? "offline" : (presence?.state ?? "online");
  const line = [invisible ? "Invisible" : stateNames[state], statusText(presence)].filter(Boolean).join(" · ");
  draw($("me"), avatar(me, state), h("span.what", {}, h("b.name", {}, nameOf(me)), h("span.line", {}, line)));
  $("hidden-banner").hidden = !invisible;
}
