/** @import { Muster } from "../dist/muster.js" */

/**
 * The suite's commands are valid, so their fields need no types.
 * @typedef {ReturnType<typeof JSON.parse>} Params
 */

/** The SDK's own method for each command that has one. */
const METHODS = /** @satisfies {Record<string, (muster: Muster, params: Params, signal: AbortSignal) => unknown>} */ ({
  status: (muster, p) => muster.setStatus(p),
  claim: (muster, p) => muster.setClaim(p),
  "claim.end": (muster, p) => muster.endClaim(p.id),
  audience: (muster, p) => muster.setAudience(p),
  contact: (muster, p) => muster.contact(p.user, p.action),
  block: (muster, p) => (p.add ? muster.block(p.add) : muster.unblock(p.remove)),
  publish: (muster, { user, body, ...rest }, signal) => muster.publish(user, body, { ...rest, signal }),
  send: (muster, { room, user, body, ...rest }, signal) => muster.send(room ?? { user }, body, { ...rest, signal }),
  edit: (muster, p) => muster.edit(p, p.body, { preview: p.preview }),
  delete: (muster, p) => muster.delete(p),
  react: (muster, p) => muster.react(p, p.key, !p.end),
  typing: (muster, p) => muster.typing(p),
  read: (muster, p) => muster.read(p.room, p.offset),
  conversation: (muster, p) => ("hidden" in p ? muster.hide(p.room, p.hidden) : muster.mute(p.room, p.muted_until)),
  "room.create": (muster, p, signal) => muster.createRoom({ ...p, signal }),
  "room.set": (muster, p) => muster.change("room.set", p),
  "room.add": (muster, p) => muster.change("room.add", p),
  "room.remove": (muster, p) => muster.change("room.remove", p),
  "room.mute": (muster, p) => muster.change("room.mute", p),
  "room.join": (muster, p) => (p.room.startsWith("game:") ? muster.lobbies.join(p) : muster.change("room.join", p)),
  "room.quit": (muster, p) => muster.lobbies.get(p.room)?.quit() ?? muster.change("room.quit", p),
  "lobby.ready": (muster, p) => muster.lobbies.get(p.room)?.ready(p.ready) ?? generic(muster, "lobby.ready", p),
  "lobby.seat": (muster, p) => muster.lobbies.get(p.room)?.setData(p.data) ?? generic(muster, "lobby.seat", p),
  "queue.join": (muster, p) => muster.lobbies.queue(p),
  "queue.leave": (muster, p) => muster.lobbies.unqueue(p.pool),
});

/**
 * Starts a command the way an application would.
 * @param {Muster} muster
 * @param {string} method
 * @param {Params} params
 * @param {AbortSignal} signal
 */
export async function startCall(muster, method, params, signal) {
  if (!(method in METHODS)) return generic(muster, method, params);
  return METHODS[/** @type {keyof typeof METHODS} */ (method)](muster, params, signal);
}

/**
 * @param {Muster} muster
 * @param {string} method
 * @param {Params} params
 * @returns {Promise<unknown>}
 */
function generic(muster, method, params) {
  if (!muster.commands) return muster.call(/** @type {"ping"} */ (method), params); // an earlier release
  const name = method.replace(/[._](.)/g, (_, letter) => letter.toUpperCase());
  return muster.commands[/** @type {"ping"} */ (name)](params);
}
