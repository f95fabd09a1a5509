/** @internal The app of a token without the `app` claim. */
export const DEFAULT_APP = "default";

/**
 * @internal
 * Whom a client acts for. Two apps can have the same user and room IDs, so a user ID alone identifies nobody. The
 * server names both parts when the client connects. Until then they are hints, and an unknown part is empty.
 */
export interface Identity {
  readonly app: string;
  readonly user: string;
  /** The app is unknown, and the device knows of none for this user. The client may use the items that no app owns. */
  readonly usesUnowned?: boolean;
}

/** @internal */
export const NOBODY: Identity = { app: "", user: "" };

/** @internal */
export function isSameIdentity(a: Identity, b: Identity): boolean {
  return a.app === b.app && a.user === b.user && a.usesUnowned === b.usesUnowned;
}

/** @internal Returns how two identities are known to differ. Learning an unknown part is not a change. */
export function changeBetween(a: Identity, b: Identity): "otherApp" | "otherUser" | undefined {
  if (a.app && b.app && a.app !== b.app) return "otherApp";
  if (a.user && b.user && a.user !== b.user) return "otherUser";
  return undefined;
}
