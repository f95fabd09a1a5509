export { MusterError, PresenceClient, PresenceClient as Muster } from "./muster.cjs";
export type { Connection, MusterEvent, Presence, PresenceChange, PresenceEvents, PresenceOptions } from "./muster.cjs";
export type { Room, RoomEvent, RoomOptions, wire } from "./muster.cjs";
