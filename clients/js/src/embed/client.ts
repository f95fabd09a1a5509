// The client that Muster serves at /v1/ui/muster.js. It also exports the internal names that the element uses, so that
// a page does not load them twice. Their modules must be in SHARED in build/bundles.js.
export * from "../index.js";
export { conversationOf, titleOf } from "../conversation.js";
export { asStored, isMessage } from "../entries.js";
export { PagedList } from "../pages.js";
export { DEFAULT_PREFIX, SafeStore } from "../storage.js";
