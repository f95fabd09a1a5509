// Who is signed in. A real application gets this from its login.

export const me = new URLSearchParams(location.search).get("as") ?? "";
/** A second user to try things with. */
export const peer = me === "bob" ? "alice" : "bob";
/** The room that every demo page enters. */
export const LOBBY = "lobby";

/** Calls a route of the demo's backend for a user. @param {string} path */
export async function post(path, user = me) {
  const headers = { "Content-Type": "application/json" };
  const answer = await fetch(path, { method: "POST", headers, body: JSON.stringify({ user }) });
  const body = await answer.json().catch(() => ({}));
  if (!answer.ok) throw new Error(body.message || `${path} returned HTTP ${answer.status}`);
  return body;
}

/** With --dev, Muster signs a token for any name. A real backend signs one only for a logged-in user. */
export const tokenFor = async (/** @type {string} */ user) => String((await post("/demo/token", user)).token);
export const fetchToken = () => tokenFor(me);
