// Turns a query into concepts: its words without stop words, each with its synonyms, completions and corrections.
import { synonyms } from "./synonyms.js";
import { camelCase, isStopWord, splitName, stem, terms, weakTerms, words } from "./terms.js";

/** @typedef {import("minisearch").default} Index */
/** @typedef {{weight: number, terms: Map<string, number>}} Concept Any of its terms can match, with its own weight. */

const weights = { synonym: 0.85, prefix: 0.6, typo: 0.8, weak: 0.45 };
const maxWords = 32;
const maxPhraseWords = 5;

/** Maps each phrase that people type, with its stop words, to its synonyms. A synonym of several words is one term. */
const synonymsOf = /** @type {Map<string, string[]>} */ (new Map());
for (const line of synonyms.trim().split("\n")) {
  const [typed, meant = typed] = line.split(">").map((side) => side.split(","));
  for (const key of typed.map((phrase) => words(phrase).map(stem).join(" "))) {
    synonymsOf.set(key, [...(synonymsOf.get(key) ?? []), ...meant.map((phrase) => terms(phrase).join("_"))]);
  }
}
const phrases = new Set([...synonymsOf.values()].flat().filter((term) => term.includes("_")));
const phraseStarts = new Set([...phrases].map((phrase) => phrase.split("_")[0]));

/** Adds the synonyms of several words that occur in a text's terms. @param {string[]} all */
export function withPhrases(all) {
  const found = all.flatMap((term, i) =>
    phraseStarts.has(term) ? [2, 3].map((n) => all.slice(i, i + n).join("_")) : [],
  );
  return [...all, ...found.filter((phrase) => phrases.has(phrase))];
}

/** Returns a concept's terms, with phrases taken apart. @param {Concept} concept */
export const wordsOf = (concept) => [...concept.terms.keys()].flatMap((term) => term.split("_"));

/** @param {string} query @param {Index} index @returns {Concept[]} */
export function conceptsOf(query, index) {
  const typed = words(splitUnknownNames(query, index)).slice(0, maxWords);
  const stems = typed.map(stem);
  const concepts = typed.map((word, i) => {
    const concept = { weight: weakTerms.has(stems[i]) ? weights.weak : 1, terms: new Map() };
    if (isStopWord(word) || stems.indexOf(stems[i]) < i) return concept;
    addTerms(concept, [stems[i]], 1);
    const known = synonymsOf.has(stems[i]) || occurs(stems[i], index);
    const unfinished = i === typed.length - 1 && /\w$/.test(query) && (!known || (i === 0 && word.length < 5));
    if (unfinished) addTerms(concept, completions(word, index), weights.prefix);
    if (!known) addTerms(concept, corrections(word, index), weights.typo);
    return concept;
  });
  for (let from = 0; from < typed.length; from++) {
    for (let to = from + 1; to <= Math.min(from + maxPhraseWords, typed.length); to++) {
      // A phrase's synonym stands for each of its words.
      const found = synonymsOf.get(stems.slice(from, to).join(" ")) ?? [];
      const joined = to === from + 2 ? [stem(typed[from] + typed[from + 1])] : []; // "web socket" is "websocket"
      for (const concept of concepts.slice(from, to).filter((c) => c.terms.size > 0)) {
        addTerms(concept, found, weights.synonym);
        addTerms(concept, joined, 1);
        if (found.length > 0 && to > from + 1) concept.weight = 1;
      }
    }
  }
  return concepts.filter((concept) => concept.terms.size > 0);
}

/**
 * Splits the names that the manual lacks into words, such as another SDK's "markRead". The start of a known name stays
 * whole, because the reader may still be typing it.
 * @param {string} query @param {Index} index
 */
function splitUnknownNames(query, index) {
  return query.replace(camelCase, (name) =>
    index.search(stem(name.toLowerCase()), { prefix: true }).length > 0 ? name : splitName(name),
  );
}

/** @param {Concept} concept @param {string[]} more @param {number} weight */
function addTerms(concept, more, weight) {
  for (const term of more) if (term) concept.terms.set(term, Math.max(concept.terms.get(term) ?? 0, weight));
}

/** @param {string} term @param {Index} index */
const occurs = (term, index) => index.search(term).length > 0;

/**
 * Returns the terms that an unfinished word can become. It may already be longer than its stem.
 * @param {string} word @param {Index} index
 */
function completions(word, index) {
  const longer = similarTerms(index, word, { prefix: true }, 5);
  const shorter = [1, 2, 3, 4, 5].map((cut) => word.slice(0, -cut)).filter((term) => term.length > 4);
  return longer.length > 0 ? longer : shorter.filter((term) => occurs(term, index)).slice(0, 1);
}

/** Returns the terms that a word is probably a misspelling of. @param {string} word @param {Index} index */
function corrections(word, index) {
  if (word.length < 4 || word.length > 30 || /\d/.test(word)) return [];
  const edits = [...word].flatMap((letter, i) => [
    word.slice(0, i) + word.slice(i + 1, i + 2) + letter + word.slice(i + 2), // two letters were swapped
    i > 0 ? word.slice(0, i) + word.slice(i + 1) : word, // one is too many
  ]);
  /** @param {number} fuzzy the number of edits @param {number} start how many letters must be right */
  const near = (fuzzy, start) =>
    similarTerms(index, stem(word), { fuzzy }, 3).filter((term) => term.startsWith(word.slice(0, start)));
  const found = [...edits.map(stem).filter((term) => occurs(term, index)), ...near(1, 1)];
  // A typo in the ending can change the stem by more than one letter.
  return found.length === 0 && word.length > 6 ? near(2, 5) : found;
}

/**
 * Returns the most frequent terms that match a word in the given way.
 * @param {Index} index @param {string} word @param {import("minisearch").SearchOptions} options @param {number} limit
 */
function similarTerms(index, word, options, limit) {
  const counts = /** @type {Map<string, number>} */ (new Map());
  for (const hit of index.search(word, options)) {
    for (const term of hit.terms) if (!term.includes("_")) counts.set(term, (counts.get(term) ?? 0) + 1);
  }
  return [...counts]
    .sort((a, b) => b[1] - a[1])
    .slice(0, limit)
    .map(([term]) => term);
}
