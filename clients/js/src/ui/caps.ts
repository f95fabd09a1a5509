import type { Muster } from "../index.js";
import { allows } from "../stores/index.js";

/** Returns whether the token allows a command that wildcards grant, such as one that only reads. */
export const allowsByWildcard = ({ caps }: Muster, command: string): boolean =>
  [command, "*", command.replace(/\..*/, ".*")].some((name) => allows(caps, name));
