// The manual's search, for the browser and for ask.js.
//
// MiniSearch gives each term a BM25 score in each passage. A passage's score is the sum of its best term for each of
// the query's concepts. It rises if the passage covers all concepts, has them side by side, or has a heading that says
// little else. A section counts as its best passage.
import MiniSearch from "minisearch";
import { conceptsOf, withPhrases, wordsOf } from "./query.js";
import { terms } from "./terms.js";

/** @typedef {import("./query.js").Concept} Concept */
/** @typedef {{text: string, lead: string, code: string}} Content */
/**
 * @typedef {object} Section
 * @property {string} id empty for the start of the page
 * @property {string} heading
 * @property {string} parent the heading one level up
 * @property {string} keywords
 * @property {string[]} links the text of each link to the section
 * @property {Content[]} passages
 */
/**
 * @typedef {object} SearchPage
 * @property {string} url
 * @property {string} title
 * @property {string} part the part of the manual, such as Guides
 * @property {string} about what the table of contents says about the page
 * @property {number} weight
 * @property {Section[]} sections
 */
/** @typedef {{page: SearchPage, section: Section} & Content} Passage */
/**
 * @typedef {object} Result
 * @property {string} url relative to the site's root
 * @property {string} title
 * @property {string} path the part of the manual, and the page
 * @property {string[]} excerpt plain and matching text by turns
 */

/** How many times a word counts, by where it stands. */
const counts = { heading: 4, keywords: 2, links: 2, about: 2, title: 1, context: 1, lead: 1, text: 1, code: 1 };
const bm25 = { k: 2.5, b: 0.5, d: 0 };
const weights = {
  section: 0.6, // a concept that only another passage of the section has
  page: 0.6, // a concept that the whole page is about
  coverage: 0.6, // the exponent of the share of the query that a passage covers
  links: 0.06, // each doubling of the links to a section
  keywords: 0.12, // a section that has keywords, which marks it as one that people look for
  neighbors: 0.2, // words of the query that stand side by side
  heading: 1.2, // a heading, or a phrase of the keywords, that consists of the query
  samePage: 0.88, // each further result from one page
};
const reranked = 100;
const excerptWords = 30;

/**
 * Indexes the pages, and returns a function that searches them.
 * @param {SearchPage[]} pages @returns {(query: string, limit?: number) => Result[]}
 */
export function createSearch(pages) {
  const passages = pages.flatMap((page) =>
    page.sections.flatMap((section) => section.passages.map((content) => ({ page, section, ...content }))),
  );
  const index = new MiniSearch({ fields: ["terms"], tokenize: (text) => text.split(" "), processTerm: (term) => term });
  index.addAll(passages.map((passage, id) => ({ id, terms: indexedTerms(passage) })));
  return (query, limit = 12) => {
    const concepts = conceptsOf(query, index);
    const ranked = scorePassages(concepts, index, passages)
      .slice(0, reranked)
      .map(({ passage, score }) => ({ passage, score: score * closeness(passage, concepts) }));
    return bestSections(ranked, limit).map((passage) => toResult(passage, concepts));
  };
}

/**
 * Returns a passage's terms, each as often as it counts. They are one field, because with several a common word would
 * pass for a rare one wherever few headings have it.
 * @param {Passage} passage
 */
function indexedTerms({ page, section, text, lead, code }) {
  const texts = {
    heading: section.heading,
    keywords: section.keywords,
    links: [...new Set(section.links)].join(", "),
    about: section.id ? "" : page.about,
    title: page.title,
    context: `${section.parent}, ${page.about}, ${page.part}`,
    lead,
    text,
    code: [...new Set(code.split(/\W+/))].join(" "), // code repeats its names
  };
  return Object.entries(counts)
    .map(([field, count]) => `${withPhrases(terms(Reflect.get(texts, field))).join(" ")} `.repeat(count))
    .join("");
}

/** Returns the score of a concept's best term, by passage. @param {Concept} concept @param {MiniSearch} index */
function scoreConcept(concept, index) {
  const best = /** @type {Map<number, number>} */ (new Map());
  for (const [term, weight] of concept.terms) {
    for (const { id, score } of index.search(term, { bm25 })) {
      best.set(id, Math.max(best.get(id) ?? 0, weight * score));
    }
  }
  return best;
}

/** @param {Concept[]} concepts @param {MiniSearch} index @param {Passage[]} passages */
function scorePassages(concepts, index, passages) {
  const scored = concepts.map((concept) => {
    const ofPassage = scoreConcept(concept, index);
    const ofSection = /** @type {Map<Section, number>} */ (new Map());
    const ofPage = /** @type {Map<SearchPage, number>} */ (new Map()); // the mean of its sections
    for (const [id, score] of ofPassage) {
      const { page, section } = passages[id];
      const before = ofSection.get(section) ?? 0;
      ofSection.set(section, Math.max(before, score));
      ofPage.set(page, (ofPage.get(page) ?? 0) + Math.max(score - before, 0) / page.sections.length);
    }
    const rarity = ofPassage.size && concept.weight * Math.log(1 + passages.length / ofPassage.size);
    return { weight: concept.weight, rarity, ofPassage, ofSection, ofPage };
  });
  const whole = scored.reduce((sum, concept) => sum + concept.rarity, 0);
  return [...new Set(scored.flatMap((concept) => [...concept.ofPassage.keys()]))]
    .map((id) => {
      const { page, section } = passages[id];
      let [sum, covered] = [0, 0];
      for (const { weight, rarity, ofPassage, ofSection, ofPage } of scored) {
        const nearby = weights.section * (ofSection.get(section) ?? 0);
        sum += weight * (Math.max(ofPassage.get(id) ?? 0, nearby) + weights.page * (ofPage.get(page) ?? 0));
        covered += ofPassage.has(id) ? rarity : nearby && weights.section * rarity;
      }
      const linked = weights.links * Math.log2(1 + Math.min(section.links.length, 7));
      const prior = page.weight * (1 + linked + (section.keywords ? weights.keywords : 0));
      return { passage: passages[id], score: sum * (covered / whole) ** weights.coverage * prior };
    })
    .sort((a, b) => b.score - a.score);
}

/**
 * Returns a factor for a passage that has the query's words side by side, or a heading that consists of them.
 * @param {Passage} passage @param {Concept[]} concepts
 */
function closeness({ page, section, text }, concepts) {
  const sets = concepts.map((concept) => new Set(wordsOf(concept)));
  const heading = terms(section.heading);
  const all = [...terms(page.title), "", "", ...heading, "", "", ...terms(section.keywords), "", "", ...terms(text)];
  const isNear = (/** @type {number} */ at, /** @type {Set<string>} */ set) =>
    [at - 1, at + 1, at + 2].some((other) => all[other] !== all[at] && set.has(all[other]));
  const pairs = sets.slice(1).filter((next, i) => all.some((term, at) => sets[i].has(term) && isNear(at, next)));
  const names = [heading, ...section.keywords.split(",").map(terms)];
  const named = Math.max(...names.map((name) => overlap(name, concepts)));
  const sideBySide = pairs.length / Math.sqrt(sets.length - 1 || 1);
  return (1 + weights.neighbors * sideBySide) * (1 + weights.heading * named);
}

/**
 * Returns how nearly a heading and the query consist of each other, from 0 to 1. A synonym counts less than the word.
 * @param {string[]} heading @param {Concept[]} concepts
 */
function overlap(heading, concepts) {
  const found = new Set();
  let [matched, whole] = [0, 0];
  for (const concept of concepts) {
    let best = 0;
    for (const [term, weight] of concept.terms) {
      const parts = term.split("_");
      if (!parts.every((part) => heading.includes(part))) continue;
      for (const part of parts) found.add(part);
      best = Math.max(best, weight);
    }
    matched += concept.weight * best;
    whole += concept.weight;
  }
  return (heading.filter((term) => found.has(term)).length / (heading.length || 1)) * (matched / whole);
}

/**
 * Returns the best passage of the best sections. Each further section of a page counts less, so that the first results
 * offer a choice.
 * @param {{passage: Passage, score: number}[]} ranked @param {number} limit
 */
function bestSections(ranked, limit) {
  const sections = /** @type {Map<Section, {passage: Passage, score: number}>} */ (new Map());
  const perPage = /** @type {Map<SearchPage, number>} */ (new Map());
  for (const { passage, score } of ranked.sort((a, b) => b.score - a.score)) {
    if (sections.has(passage.section)) continue;
    const before = perPage.get(passage.page) ?? 0;
    perPage.set(passage.page, before + 1);
    sections.set(passage.section, { passage, score: score * weights.samePage ** before });
  }
  return [...sections.values()]
    .sort((a, b) => b.score - a.score)
    .slice(0, limit)
    .map(({ passage }) => passage);
}

/** @param {Passage} passage @param {Concept[]} concepts @returns {Result} */
function toResult({ page, section, text, code }, concepts) {
  const wanted = new Set(concepts.flatMap(wordsOf));
  const all = (text || code).split(" ");
  const matches = all.map((word) => terms(word).find((term) => wanted.has(term)));
  const variety = (/** @type {number} */ from) =>
    new Set([undefined, ...matches.slice(from, from + excerptWords - 5)]).size;
  const best = all.reduce((found, _, i) => (variety(i) > variety(found) ? i : found), 0);
  const start = best > 0 ? Math.max(0, matches.findIndex((match, i) => match && i >= best) - 5) : 0;
  const excerpt = [start > 0 ? "… " : ""];
  all.slice(start, start + excerptWords).forEach((word, i) => {
    if (matches[start + i]) excerpt.push(word, " ");
    else excerpt[excerpt.length - 1] += `${word} `;
  });
  if (start + excerptWords < all.length) excerpt[excerpt.length - 1] += "…";
  return {
    url: section.id ? `${page.url}#${section.id}` : page.url,
    title: section.heading,
    path: [page.part, section.id && page.title, section.parent].filter(Boolean).join(" › "),
    excerpt,
  };
}
