// How a user is named and shown.
/** @import { Presence } from "../muster.js" */
import { h, unseen } from "./dom.js";
import { icon } from "./icons.js";

export const stateNames = {
  online: "Online",
  away: "Away",
  dnd: "Busy",
  offline: "Offline",
  invisible: "Invisible",
  unknown: "Not known yet",
};
const buckets = { recently: "recently", week: "within a week", month: "within a month", long_ago: "long ago" };
export const NO_NAME = "A name needs at least one letter or digit.";

/**
 * What a name becomes as an id: "Zoë M." is zoe-m. What has a character that no name has, such as auth0|5f7c, is an id.
 * @param {string} name
 */
export function idOf(name) {
  if (/[|:/\\]/.test(name)) return name.trim();
  const plain = name.normalize("NFD").replace(/(?<=[a-z])\p{M}+/giu, "").normalize().toLowerCase();
  return plain.trim().replace(/\s+/g, "-").replace(/[^\p{L}\p{M}\p{N}._@+=-]/gu, "");
}

/** @param {string | undefined} user none: the application has written by the HTTP API */
export const nameOf = (user) => (user ? user.charAt(0).toUpperCase() + user.slice(1) : "The application");

/** One of eight colours, always the same for an id. @param {string} id */
export const colourOf = (id) => [...id].reduce((sum, c) => (sum * 31 + (c.codePointAt(0) ?? 0)) % 9973, 7) % 8;

/** @param {string | undefined} state */
export const badge = (state) => h("i.badge", { "data-state": state });

/** @param {string} user @param {string} [state] */
export function avatar(user, state) {
  const [initial] = user; // charAt would take half an emoji
  const looks = { "aria-hidden": "true", "data-colour": colourOf(user), "data-state": state };
  return h("span.avatar", looks, initial, state && badge(state));
}

/** Such as "5 min"; nothing for less than one. @param {number} at */
function since(at) {
  const minutes = Math.floor((Date.now() - at) / 60_000);
  if (minutes < 60) return minutes < 1 ? "" : `${minutes} min`;
  return minutes < 1440 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1440)} d`;
}
/** @param {number} at */
const ago = (at) => (since(at) ? `${since(at)} ago` : "just now");

export const clock = new Intl.DateTimeFormat([], { timeStyle: "short" }).format;
const day = new Intl.DateTimeFormat([], { day: "numeric", month: "short" }).format;
/** @param {number} at */
export const sameDay = (at, other = Date.now()) => new Date(at).toDateString() === new Date(other).toDateString();
/** The time of something today, else its date. @param {number} at */
export const when = (at) => (sameDay(at) ? clock(at) : day(at));

/** Such as "Offline · last seen 5 min ago". @param {Presence | undefined} p */
export function stateLine(p) {
  if (!p) return stateNames.unknown;
  const seen = p.last_seen_at ? ago(p.last_seen_at) : p.last_seen && buckets[p.last_seen];
  const lasted = p.since_at && since(p.since_at);
  let line = stateNames[p.state];
  if (p.state === "offline") line += seen ? ` · last seen ${seen}` : "";
  else if (lasted) line += ` for ${lasted}`;
  return p.stale ? `${line} · not confirmed` : line;
}

/** @param {{ emoji?: string, text?: string } | undefined} p */
export const statusText = (p) => [p?.emoji, p?.text && `“${p.text}”`].filter(Boolean).join(" ");

/** @param {Presence | undefined} p */
export const devices = (p) =>
  Object.entries(p?.devices ?? {}).map(([kind, state]) =>
    h("span.device", { "data-class": kind, "data-state": state }, icon(kind), kind, unseen(` ${stateNames[state]}`)),
  );

/** @param {string} text */
export const typing = (text) => h("span.typing", {}, h("i"), h("i"), h("i"), text);
