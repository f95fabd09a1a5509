// Ranked play: a ticket in the demo's matchmaking pool, and the pool's length and expected wait.
/** @import { wire } from "../muster.js" */
import { $, field, submitted } from "../shared/dom.js";
import { lobby } from "../shared/lobby.js";
import { attempt, inform, muster, redraw } from "../shared/session.js";

const pool = "demo-ranked"; // --dev defines it; see kinds.go
const POLL_MS = 2_000;

/** @type {wire.Ticket | undefined} */
let ticket;
/** @type {wire.PoolStatus | undefined} */
let status;

const searching = () => !!ticket && ticket.state !== "ended";

/** @param {(room: string) => void} accept joins the lobby of a match */
export function startRanked(accept) {
  muster.addEventListener("ticket", ({ detail }) => {
    if (detail.pool !== pool) return;
    ticket = detail;
    if (detail.state === "matched" && detail.room) accept(detail.room);
    if (detail.reason === "expired") inform("No opponent was found. Try again.");
    redraw();
    void poll();
  });
  muster.addEventListener("state", poll);
  setInterval(poll, POLL_MS);
  attempt(muster.lobbies.mine()); // after a reload, this delivers the ticket as an event
  $("ranked").onsubmit = submitted(() => {
    const attributes = { rating: Number(field("rating").value) }; // a real game puts the rating in the token
    attempt(searching() ? muster.lobbies.unqueue(pool) : muster.lobbies.queue({ pool, attributes }));
  });
}

async function poll() {
  if (!muster.connected || lobby || document.hidden) return;
  status = await muster.call("queue.status", { pool }).catch(() => status); // the next poll tries again
  redraw();
}

export function drawRanked() {
  const { players = 0, wait_ms } = status ?? {};
  const wait = wait_ms === undefined ? "no recent matches" : `expected wait ${Math.ceil(wait_ms / 1000) || 1} s`;
  const length = `${players} ${players === 1 ? "player" : "players"} in the queue`;
  $("pool").textContent = `${searching() ? "Searching … " : ""}${status ? `${length} · ${wait}` : ""}`;
  $("queue").textContent = searching() ? "Cancel" : "Find a match";
  field("rating").disabled = searching();
}
