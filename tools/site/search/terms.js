// Turns text into the terms that the search compares.
import { stemmer } from "stemmer";

/** The words that make a question, but say nothing about its subject. */
const stopWords = new Set(
  `a about able actually also am an and any anything are aren as at be because been being best but by can cannot
  could d did didn do does doesn doing don for from get gets getting go going had happen happens has have having
  here how i if in into is isn it its just know let lets like ll m make makes may me might muster must my need
  needs no not of on or our please possible re really s shall should so some someone something somebody t than
  that the their them then there these they thing things this those to too us use used uses using ve very via want
  wants was way we were what whats when where whether which while who whom whose why will with without won would
  you your always certain currently easily immediately manually properly simply specific specified`.split(/\s+/),
);

/** Words that are common in questions. They count for little unless a query has no others. */
const weakWords = `add allow another app application automatic automatically available based behind build change chat
  default each enable every everyone example feature give good handle help implement integrate keep long many much new
  now one option other out own put real right same see set show start still support take tell time try up usage work
  ability functionality issue mechanism method problem question`;

/** Stemming would merge each of these groups with other words: "typing" with "type", and "https" with "http". */
const ownTerms = `typing, https, ios, cors, sizing, production, hosting hosted, setting settings, rating ratings,
  moderator moderators mod mods, customer customers, operator operators, status statuses, position positions,
  authorization authorize authorized authorisation authorise, invalidate invalidation,
  localize localized localization locale locales, origin origins, identity identities, community communities`;
/**
 * Stemming would keep each word of these groups apart from the first. "Channel" is here because the manual rarely uses
 * it: as a mere synonym of "room", it would rank the few pages that do above those about rooms.
 */
const sameTerms = `send sent, leave left, lose lost loss, keep kept, run ran, die died dies, hide hidden, show
  shown, user people person, behavior behaviour, license licence, notification notify notifies notified, erase
  erasure, expire expiry, deliver delivery, verify verification, recover recovery, fail failure, deploy
  deployment, store storage, tenant tenancy, owner ownership, member membership, large larger, old older, big
  bigger, choose chosen, grow growth, room channel channels, create creation, subscribe subscription subscriptions,
  matchmaking matchmaker, acknowledge acknowledgment acknowledgement, find found, custom customizable`;

/** Each word's term, once it is known. */
const stems = /** @type {Map<string, string>} */ (new Map());
for (const group of ownTerms.split(",").map(words)) for (const word of group) stems.set(word, group[0]);
for (const group of sameTerms.split(",").map(words)) for (const word of group) stems.set(word, stemmer(group[0]));

/** Returns the term of a word in lower case. @param {string} word */
export function stem(word) {
  const term = stems.get(word) ?? stemmer(word);
  stems.set(word, term);
  return term;
}

export const weakTerms = new Set(words(weakWords).map(stem));

/**
 * Splits text into words in lower case, with stop words. Names such as C#, .NET and Go become words, and
 * "turn on" becomes "enable", because it is not about turns.
 * @param {string} text @returns {string[]}
 */
export function words(text) {
  const named = text
    .replace(/\bturn on\b/gi, "enable")
    .replace(/\bc#/gi, "csharp")
    .replace(/\bc\+\+/gi, "cpp")
    .replace(/(^|\s)\.net\b/gi, " dotnet")
    .replace(/\b(next|node|vue)\.js\b/gi, "$1js")
    .replace(/\bGo\b|\bgo(?= (sdk|client|backend|server|program|library))|(?<=\b(in|from|with) )go\b|^go$/g, "golang");
  return named.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** @param {string} text */
export const sentences = (text) => text.split(/(?<=\.) /);

/** @param {string} word */
export const isStopWord = (word) => stopWords.has(word);

/** Matches a name such as useTyping. JavaScript is not one, because it is not about Java. */
export const camelCase = /\b(?!JavaScript)[A-Za-z][a-z]+(?:[A-Z][a-z]+)+\b/g;

/** Turns "useTyping" into "use Typing". @param {string} name */
export const splitName = (name) => name.replace(/\B[A-Z]/g, " $&");

/** Returns the terms of a text. A name such as useTyping also counts as its parts. @param {string} text */
export function terms(text) {
  const parts = splitName(text.match(camelCase)?.join(" ") ?? "");
  return words(`${text} ${parts}`.trim())
    .filter((word) => !stopWords.has(word))
    .map(stem);
}
