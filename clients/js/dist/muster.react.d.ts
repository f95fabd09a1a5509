export * from "./muster.react.cjs";
