// Applies the user's notification level and quiet hours to the page's own notifications, as Muster does for pushes.
/** @import { Conversation, wire } from "/v1/ui/muster.js" */
import { me } from "../shared/identity.js";

const DAYS = /** @type {const} */ (["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]);

/** @param {wire.NotificationSettings} settings @param {Conversation} c @param {wire.RoomMessage} message */
export function wantsNotification(settings, c, { mentions = [] }) {
  const fallback = c.user && settings.level === "mentions" ? "all" : (settings.level ?? "all");
  const level = c.level === "default" ? fallback : c.level;
  if (level === "none" || isQuietNow(settings)) return false;
  return mentions.includes(me) || mentions.includes("room") || (level === "all" && c.muted_until <= Date.now());
}

/** A period belongs to the day on which it starts, so yesterday's may last. @param {wire.NotificationSettings} s */
function isQuietNow({ quiet_hours: hours }) {
  if (!hours) return false;
  const timeZone = hours.time_zone;
  const now = new Date().toLocaleTimeString("en-GB", { timeStyle: "short", timeZone });
  const weekday = new Date().toLocaleDateString("en-GB", { weekday: "long", timeZone }).toLowerCase();
  const index = DAYS.findIndex((day) => day === weekday);
  const periodOn = (/** @type {number} */ i) => ({ start: "", end: "", ...(hours[DAYS[i % 7]] ?? hours) });
  const [today, yesterday] = [periodOn(index), periodOn(index + 6)];
  if (yesterday.end < yesterday.start && now < yesterday.end) return true;
  return today.start <= now && (now < today.end || today.end < today.start);
}
