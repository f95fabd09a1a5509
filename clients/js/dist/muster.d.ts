export * from "./muster.cjs";
