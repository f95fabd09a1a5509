export * from "./muster.locale.cjs";
