// Applies Replacement in muster.proto: of several commands that set the same state, only the newest is sent.
import { REPLACES } from "./rules.js";

type Fields = Record<string, unknown>;

/** @internal Returns whether a command makes an earlier one with the same method unnecessary. */
export const replaces = (method: string, later: object, earlier: object): boolean =>
  !!REPLACES[method]?.every((name) => (later as Fields)[name] === (earlier as Fields)[name]) &&
  Object.keys(earlier).every((name) => name in later);
