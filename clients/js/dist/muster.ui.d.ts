export * from "./muster.ui.cjs";
