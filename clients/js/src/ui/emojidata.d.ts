// build/emoji.js generates this module from emojibase-data, as dist/muster.emoji.js.
import type { EmojiData } from "frimousse";

declare const data: EmojiData;
export default data;
