export * from "./muster.ai.cjs";
