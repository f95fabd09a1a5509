// Finds the manual's pages. docs/README.md is the only table of contents: its headings and links are the navigation.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import MarkdownIt from "markdown-it";
import { sdkOverview, sdkPages } from "./sdks/pages.js";

/** @typedef {ReturnType<InstanceType<typeof MarkdownIt>["parse"]>[number]} Token */
/**
 * @typedef {object} Link An entry of the navigation.
 * @property {string} file
 * @property {string} label
 * @property {string} [note] what docs/README.md says after the link
 * @property {string} [group] a subheading before the entry
 * @property {Link[]} [children] the pages in a subdirectory that this page is the overview of
 * @property {string} [overview] the file of the entry that this one is a child of
 */
/**
 * @typedef {object} Page
 * @property {string} file its path in the repository
 * @property {string} text
 * @property {Token[]} tokens
 * @property {string} title
 * @property {string} summary its first sentence
 * @property {Link} [link]
 */
/**
 * @typedef {object} Manual
 * @property {Map<string, Page>} pages
 * @property {{title: string, links: Link[]}[]} sections
 * @property {string[]} order the files of the navigation, in reading order
 */

export const root = path.resolve(import.meta.dirname, "../..");
export const contents = "docs/README.md";

/** @param {string} file */
export const read = (file) => readFileSync(path.join(root, file), "utf8");

/** The project's addresses, which are empty until it has any. @type {{repository?: string, homepage?: string}} */
export const project = JSON.parse(read("tools/release/project.json"));

const parser = new MarkdownIt({ html: true });

/** Returns where the site has the page for a file or directory. @param {string} file */
export const htmlPath = (file) => `${file.replace(/(^|\/)README\.md$/, "$1index").replace(/\.md$/, "")}.html`;

/** Returns the link from one file to another. @param {string} from @param {string} to */
export const relative = (from, to) => path.posix.relative(`/${path.posix.dirname(from)}`, `/${to}`);

/**
 * Returns the path in the repository that a link refers to, or "" if it leads outside or stays on its page.
 * @param {string} from @param {string} href
 */
export function linkTarget(from, href) {
  if (/^([a-z]+:|#)/.test(href)) return "";
  return path.posix.join(path.posix.dirname(from), href.split("#")[0]).replace(/\/$/, "");
}

/** Returns the text of an inline token, without markup. @param {Token} inline */
export const plainText = (inline) =>
  (inline.children ?? [])
    .map((t) => (t.type === "softbreak" ? " " : /text|code/.test(t.type) ? t.content : ""))
    .join("");

/** Returns the files that a page links to or shows. @param {Page} page */
export const linkedFiles = (page) =>
  page.tokens
    .flatMap((block) => block.children ?? [])
    .map((t) => linkTarget(page.file, String(t.attrGet("href") ?? t.attrGet("src") ?? "#")))
    .filter(Boolean);

/** @param {string} file @param {string} text @returns {Page} */
export function parsePage(file, text) {
  const tokens = parser.parse(text, {});
  /** @param {string} type */
  const first = (type) => {
    const at = tokens.findIndex((t) => t.type === type);
    return at < 0 ? "" : plainText(tokens[at + 1]);
  };
  const summary = first("paragraph_open").replace(/(\.) [A-Z].*/, "$1");
  return { file, text, tokens, title: first("heading_open") || file, summary };
}

/** Reads the pages below docs, and any other Markdown file that they or the README link to. @returns {Manual} */
export function readManual() {
  const below = readdirSync(path.join(root, "docs"), { recursive: true, encoding: "utf8" })
    .map((file) => `docs/${file}`)
    .filter((file) => file.endsWith(".md") && !file.includes("node_modules"));
  /** @type {Map<string, Page>} */
  const pages = new Map();
  const generated = sdkPages(read(sdkOverview));
  const files = new Set(["README.md", ...below.sort(), ...generated.keys()]);
  for (const file of files) {
    const page = parsePage(file, generated.get(file) ?? read(file));
    pages.set(file, page);
    for (const to of linkedFiles(page)) if (to.endsWith(".md") && existsSync(path.join(root, to))) files.add(to);
  }
  const sections = readSections(pages);
  const links = sections.flatMap((s) => s.links).flatMap((link) => [link, ...(link.children ?? [])]);
  return { pages, sections, order: ["README.md", ...links.map((link) => link.file)] };
}

/** Reads the navigation, and sets the link of each page in it. @param {Map<string, Page>} pages */
function readSections(pages) {
  /** @type {Manual["sections"]} */
  const sections = [];
  const tokens = pages.get(contents)?.tokens ?? [];
  let group = "";
  tokens.forEach((token, i) => {
    if (token.type !== "inline") return;
    if (tokens[i - 1].tag === "h2") sections.push({ title: plainText(token), links: [] });
    else if (token.level === 1) group = /^([\w ]+):?$/.exec(token.content)?.[1] ?? "";
    else {
      for (const link of readLinks(token)) {
        const page = pages.get(link.file);
        if (!page || page.link || sections.length === 0) continue;
        page.link = { ...link, group };
        sections.at(-1)?.links.push(page.link);
        group = "";
      }
    }
  });
  for (const link of sections.flatMap((s) => s.links)) link.children = childrenOf(link.file, pages);
  return sections;
}

/** Returns the links of an item of the table of contents. @param {Token} item @returns {Link[]} */
function readLinks(item) {
  const found = [...item.content.matchAll(/\[([^\]]+)\]\(([^)]+)\)(?::\s+([^[]+)$)?/g)];
  return found.map(([, label, href, note]) => ({
    file: linkTarget(contents, href),
    label: label[0].toUpperCase() === label[0] || /^\w+[A-Z]/.test(label) ? label : capitalize(label),
    note: note?.replace(/\s+/g, " "),
  }));
}

/** @param {string} text */
const capitalize = (text) => text[0].toUpperCase() + text.slice(1);

/**
 * Returns the pages of a subdirectory beside a page, if the page links to all of them.
 * @param {string} file @param {Map<string, Page>} pages @returns {Link[]}
 */
function childrenOf(file, pages) {
  const overview = pages.get(file);
  const linked = [...new Set(overview ? linkedFiles(overview) : [])];
  return linked.flatMap((to) => {
    const [page, dir] = [pages.get(to), path.posix.dirname(to)];
    if (!page || page.link || path.posix.dirname(dir) !== path.posix.dirname(file)) return [];
    if ([...pages.keys()].some((other) => other.startsWith(`${dir}/`) && !linked.includes(other))) return [];
    page.link = { file: to, label: capitalize(page.title.replace(/^.*: /, "")), overview: file };
    return [page.link];
  });
}
