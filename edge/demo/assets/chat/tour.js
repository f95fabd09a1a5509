// What a chat of your own does not need: things to try, a second person beside the first, and a plug to pull.
import { $, draw, h } from "../shared/dom.js";
import { nameOf } from "../shared/people.js";
import { connect, me, muster, peer } from "../shared/session.js";
import { send } from "./composer.js";
import { askForGroup } from "./list.js";
import { hrefOf } from "./place.js";

const fitsTwo = () => innerWidth >= 720;
const unplugged = () => muster.connection.state === "closed";

export function startTour() {
  for (const name of document.querySelectorAll(".peer")) name.textContent = nameOf(peer);
  for (const link of document.querySelectorAll(".be-peer")) {
    link.setAttribute("href", `/?as=${peer}`); // a tab of its own where two do not fit
    link.addEventListener("click", (event) => {
      if (!fitsTwo()) return;
      event.preventDefault();
      putBeside(peer);
    });
  }
  $("put-away").onclick = () => {
    putBeside(null);
    $("me").focus();
  };
  $("plug").onclick = () => (unplugged() ? connect() : muster.close());
  $("try-write").setAttribute("href", hrefOf({ user: peer }));
  $("try-presence").setAttribute("href", `/presence?as=${encodeURIComponent(me)}`);
  $("try-group").onclick = askForGroup;
  $("try-many").onclick = () => {
    for (let n = 1; n <= 120; n++) send({ user: peer }, `${n} sheep ${"🐑".repeat(1 + (n % 4))}`);
    location.assign(hrefOf({ user: peer }));
  };
  document.body.toggleAttribute("data-framed", window !== window.top);
  if (fitsTwo()) putBeside(new URLSearchParams(location.search).get("beside"));
}

/** Shows this very page as another user, in a frame. @param {string | null} user */
function putBeside(user) {
  const url = new URL(location.href);
  if (user) url.searchParams.set("beside", user);
  else url.searchParams.delete("beside");
  history.replaceState(null, "", url);
  $("beside").hidden = !user;
  $("beside").querySelector("iframe")?.remove();
  if (!user) return;
  const title = `${nameOf(user)}’s phone`;
  draw($("beside-title"), title);
  $("beside").append(h("iframe", { title, src: `/?as=${encodeURIComponent(user)}` }));
}

export function drawTour() {
  draw($("plug"), unplugged() ? "Go online" : "Go offline");
}
