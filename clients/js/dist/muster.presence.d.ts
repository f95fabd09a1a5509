export * from "./muster.presence.cjs";
