// The one lobby that a page is in, and its chat. The address names it, so that a reload finds the seat again.
/** @import { Lobby } from "../muster.js" */
import { $, draw, field, h, submitted } from "./dom.js";
import { nameOf } from "./people.js";
import { attempt, complain, redraw } from "./session.js";

/** @type {Lobby | undefined} */
export let lobby;

/**
 * Shows a lobby as soon as the user is in it.
 * @param {Promise<Lobby>} joining
 * @param {Record<string, string>} words what to say of an error, by its name, and of having left, by the reason
 */
export async function enter(joining, words) {
  try {
    const joined = await joining;
    lobby = joined;
    for (const type of ["change", "messages"]) joined.addEventListener(type, redraw);
    joined.addEventListener("left", ({ detail }) => {
      if (lobby !== joined) return;
      lobby = undefined;
      if (words[detail.reason]) complain(words[detail.reason]);
      moved();
    });
  } catch (thrown) {
    const error = /** @type {Error} */ (thrown);
    complain(words[error.name] ?? error);
  }
  moved();
}

function moved() {
  history.replaceState(null, "", `${location.search}${lobby ? `#${lobby.id}` : ""}`);
  redraw();
}

$("say").onsubmit = submitted(() => {
  if (lobby) attempt(lobby.send({ text: field("words").value }));
  field("words").value = "";
});

export function drawTalk() {
  const [list, before] = [$("said"), $("said").childElementCount];
  $("talk").hidden = !lobby;
  const lines = lobby?.messages.map(({ from, body, state }) => {
    const { text, news } = Object(body);
    return h("li", { "data-state": state }, h("b", {}, news ? String(news) : `${nameOf(from)} `), String(text ?? ""));
  });
  draw(list, ...(lines ?? []));
  if (list.childElementCount !== before) list.scrollTop = list.scrollHeight;
}
