// The manual's search, for the browser and for ask.js.
//
// MiniSearch gives each term a BM25 score in each passage. A passage's score is the sum of its best term for each of
// the query's concepts. It rises if the passage covers all concepts, has them close together, or has a heading that
// says little else. The links to a section count as further headings. A section counts as its best passage.
import MiniSearch from "minisearch";
import { conceptsOf, withPhrases, wordsOf } from "./query.js";
import { sentences, stem, terms, words } from "./terms.js";

/** @typedef {import("./query.js").Concept} Concept */
/** @typedef {{text: string, lead: string, code: string}} Content */
/**
 * @typedef {object} Section
 * @property {string} id empty for the start of the page
 * @property {string} heading
 * @property {string} parent the heading one level up
 * @property {import("./links.js").Link[]} links the links to the section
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
const counts = { heading: 4, links: 3, cited: 1, about: 2, title: 1, context: 1, lead: 1, text: 1, code: 1 };
const bm25 = { k: 2, b: 0.5, d: 0 };
const weights = {
  section: 0.6, // a concept that only another passage of the section has
  page: 0.6, // a concept that the whole page is about
  coverage: 0.4, // the exponent of the share of the query that a passage covers
  opening: 0.15, // the first passage of a section
  sentence: 0.4, // a sentence that has the whole query
  wording: 0.5, // the query's own wording, with its stop words
  neighbors: 0.2, // words of the query that stand side by side
  heading: 1.2, // a heading that consists of the query
  alias: 0.8, // a link's text or question that does, relative to a heading
  incidental: 0.7, // a term that is not a topic
  samePage: 0.88, // each further result from one page
};
const reranked = 50;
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
  const topics = topicsOf(pages);
  return (query, limit = 12) => {
    const concepts = conceptsOf(query, index).map((concept) => preferTopics(concept, topics));
    const ranked = scorePassages(concepts, index, passages)
      .slice(0, reranked)
      .map(({ passage, score }) => ({
        passage,
        score: score * closeness(passage, concepts) * wording(passage, query),
      }));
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
    links: aliasesOf(section).join(", "),
    cited: [...new Set(section.links.flatMap((link) => link.sentence.split(" ")))].join(" "),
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

/** Returns what the links to a section call it. @param {Section} section */
const aliasesOf = (section) => [...new Set(section.links.flatMap((link) => [link.text, ...link.questions]))];

/** Returns the terms that name a page or section of the manual's main parts. @param {SearchPage[]} pages */
function topicsOf(pages) {
  const main = pages.filter((page) => page.weight > 0.5);
  const ofPages = main.flatMap((page) => [page.title, page.about]);
  const ofSections = main.flatMap((page) => page.sections).flatMap((s) => [s.heading, ...aliasesOf(s)]);
  return new Set([...ofPages, ...ofSections].flatMap((name) => withPhrases(terms(name))));
}

/**
 * Lowers the weight of the terms that are not topics. BM25 takes a rare word for an important one, but in a question it
 * is often incidental.
 * @param {Concept} concept @param {Set<string>} topics @returns {Concept}
 */
function preferTopics(concept, topics) {
  const weighted = new Map(concept.terms);
  for (const [term, weight] of concept.terms) if (!topics.has(term)) weighted.set(term, weight * weights.incidental);
  return { ...concept, terms: weighted };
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
      const opens = passages[id - 1]?.section !== section;
      const prior = page.weight * (opens ? 1 + weights.opening : 1);
      return { passage: passages[id], score: sum * (covered / whole) ** weights.coverage * prior };
    })
    .sort((a, b) => b.score - a.score);
}

/**
 * Returns a factor for a passage that has the query's words close together, or a heading that consists of them.
 * @param {Passage} passage @param {Concept[]} concepts
 */
function closeness({ page, section, text }, concepts) {
  const sets = concepts.map((concept) => new Set(wordsOf(concept)));
  const heading = terms(section.heading);
  const aliases = aliasesOf(section).map(terms);
  const all = [terms(page.title), heading, ...aliases, terms(text)].flatMap((part) => [...part, "", ""]);
  const isNear = (/** @type {number} */ at, /** @type {Set<string>} */ set) =>
    [at - 1, at + 1, at + 2].some((other) => all[other] !== all[at] && set.has(all[other]));
  const pairs = sets.slice(1).filter((next, i) => all.some((term, at) => sets[i].has(term) && isNear(at, next)));
  const aliased = aliases.map((alias) => weights.alias * overlap(alias, concepts));
  const named = Math.max(overlap(heading, concepts), ...aliased);
  const sideBySide = pairs.length / Math.sqrt(sets.length - 1 || 1);
  const together = Math.max(...sentences(text).map((sentence) => match(terms(sentence), concepts).ofQuery));
  return (1 + weights.neighbors * sideBySide) * (1 + weights.sentence * together ** 2) * (1 + weights.heading * named);
}

/**
 * Returns a factor for a passage that is worded like the query. Only stop words tell "without React" from "with React".
 * @param {Passage} passage @param {string} query
 */
function wording({ section, text }, query) {
  const written = new Set([section.heading, ...aliasesOf(section), text].flatMap(wordPairs));
  const typed = wordPairs(query);
  return 1 + (weights.wording * typed.filter((pair) => written.has(pair)).length) / (typed.length || 1);
}

/** @param {string} text */
function wordPairs(text) {
  const stems = words(text).map(stem);
  return stems.slice(1).map((next, i) => `${stems[i]} ${next}`);
}

/**
 * Returns how nearly a heading and the query consist of each other, from 0 to 1.
 * @param {string[]} heading @param {Concept[]} concepts
 */
function overlap(heading, concepts) {
  const { ofText, ofQuery } = match(heading, concepts);
  return ofText * ofQuery;
}

/**
 * Returns the shares of a text's terms and of the query that match each other. A synonym counts less than the word.
 * @param {string[]} text @param {Concept[]} concepts
 */
function match(text, concepts) {
  const found = new Set();
  let [matched, whole] = [0, 0];
  for (const concept of concepts) {
    let best = 0;
    for (const [term, weight] of concept.terms) {
      const parts = term.split("_");
      if (!parts.every((part) => text.includes(part))) continue;
      for (const part of parts) found.add(part);
      best = Math.max(best, weight);
    }
    matched += concept.weight * best;
    whole += concept.weight;
  }
  return { ofText: text.filter((term) => found.has(term)).length / (text.length || 1), ofQuery: matched / whole };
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
  const start = best > 0 ? Math.max(0, matches.findIndex((term, i) => term && i >= best) - 5) : 0;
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
