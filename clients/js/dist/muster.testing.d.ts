export * from "./muster.testing.cjs";
