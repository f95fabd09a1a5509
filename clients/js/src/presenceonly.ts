// The entry point `muster-client/presence`. A test limits its size, so it must not import chat or lobbies.
export { MusterError } from "./error.js";
export { PresenceClient, PresenceClient as Muster } from "./presence.js";
