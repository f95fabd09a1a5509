/** Loads the emoji picker's library, of which the app's bundler makes a chunk. The element has its own version. */
export const loadPicker = async () => (await import("frimousse")).EmojiPicker;
