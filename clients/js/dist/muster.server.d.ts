export * from "./muster.server.cjs";
