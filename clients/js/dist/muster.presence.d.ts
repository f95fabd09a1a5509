export { MusterError, PresenceClient, PresenceClient as Muster } from "./muster.js";
export type { Connection, MusterEvent, Presence, PresenceChange, PresenceEvents, PresenceOptions } from "./muster.js";
export type { Room, RoomEvent, RoomOptions, wire } from "./muster.js";
