// The declarations of `muster-client/presence`. They come from the main entry, so that its hooks accept this client.
export type { Connection, MusterEvent, Presence, PresenceChange, PresenceEvents, PresenceOptions } from "./index.js";
export type { Room, RoomEvent, RoomOptions, wire } from "./index.js";
export { MusterError, PresenceClient, PresenceClient as Muster } from "./index.js";
