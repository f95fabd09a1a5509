export * from "./muster.stores.cjs";
