/**
 * @internal False in the presence-only bundle, where the build replaces this module, so that the minifier drops what it
 * guards. That bundle has a size limit, and shares its modules with the full client.
 */
export const FULL: boolean = true;
