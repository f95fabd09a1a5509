import { composer } from "./strings/composer.js";
import { conversations } from "./strings/conversations.js";
import { general } from "./strings/general.js";
import { lobbies } from "./strings/lobbies.js";
import { media } from "./strings/media.js";
import { messages } from "./strings/messages.js";

/** The English text of all components. Names, lists, numbers of seconds and dates arrive already formatted. */
export const english = { ...general, ...conversations, ...messages, ...media, ...composer, ...lobbies };

/** All text that the components show. */
export type Strings = typeof english;
