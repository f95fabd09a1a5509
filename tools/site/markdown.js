// Renders Markdown as GitHub does, with links that lead to the site's files.
import Slugger from "github-slugger";
import highlighter from "highlight.js";
import MarkdownIt from "markdown-it";
import { htmlPath, linkTarget, plainText, project, relative } from "./manual.js";

export const isImage = (/** @type {string} */ file) => /\.(png|jpe?g|gif|svg|webp)$/.test(file);

/**
 * Returns where a link leads on the site.
 * @param {string} from the page's file
 * @param {string} href the link as the page has it
 * @param {"html" | "md"} format the format of the page that has the link
 */
export function siteLink(from, href, format) {
  const to = linkTarget(from, href);
  const anchor = /#.*/.exec(href)?.[0] ?? "";
  if (!to || isImage(to) || (to.endsWith(".md") && format === "md")) return href;
  if (project.repository && !to.endsWith(".md")) return `${project.repository}/blob/HEAD/${to}${anchor}`;
  return relative(from, htmlPath(to)) + (to.endsWith(".md") ? anchor : "");
}

/**
 * Returns the headings of a page, with the IDs that GitHub gives them.
 * @param {import("./manual.js").Token[]} tokens
 */
export function headings(tokens) {
  const slugger = new Slugger();
  return tokens.flatMap((token, at) => {
    if (token.type !== "heading_open") return [];
    const text = plainText(tokens[at + 1]);
    return [{ at, text, level: Number(token.tag[1]), id: slugger.slug(text) }];
  });
}

/** Returns the headings to list beside a page. @param {import("./manual.js").Page} page */
export const outline = (page) => headings(page.tokens).filter((h) => h.level === 2 || h.level === 3);

export const markdown = new MarkdownIt({
  html: true, // for comments
  highlight: (code, language) =>
    highlighter.getLanguage(language) ? highlighter.highlight(code, { language }).value : "",
});

markdown.core.ruler.push("site", (state) => {
  for (const { at, id } of headings(state.tokens)) state.tokens[at].attrSet("id", id);
  for (const token of state.tokens.flatMap((block) => block.children ?? [])) {
    const href = token.attrGet("href");
    if (href) token.attrSet("href", siteLink(String(state.env.file), String(href), "html"));
  }
});

// Browsers would break a short name such as --max-conns at its hyphens.
markdown.renderer.rules.code_inline = (tokens, at) => {
  const { content } = tokens[at];
  return `<code${/^\S{1,30}$/.test(content) ? ' class="name"' : ""}>${markdown.utils.escapeHtml(content)}</code>`;
};
// A wide table scrolls by itself, also by keyboard. On a phone, one with long texts shows each row as a block instead.
markdown.renderer.rules.table_open = (tokens, at) => {
  const end = tokens.findIndex((token, i) => i > at && token.type === "table_close");
  const table = tokens.slice(at, end);
  const cells = (/** @type {string} */ type) =>
    table.flatMap((token, i) => (token.type === type ? [{ token, text: plainText(table[i + 1]) }] : []));
  const [head, body] = [cells("th_open"), cells("td_open")];
  const stacked = head.length > 2 && body.some(({ text }) => text.length > 50);
  if (stacked) for (const [i, { token }] of body.entries()) token.attrSet("data-label", head[i % head.length].text);
  return `<div class="table${stacked ? " stacked" : ""}" tabindex="0"><table>`;
};
markdown.renderer.rules.table_close = () => "</table></div>";
markdown.renderer.rules.heading_close = (tokens, at) => {
  const id = markdown.utils.escapeHtml(String(tokens[at - 2].attrGet("id")));
  return `<a class="anchor" href="#${id}" aria-label="Link to this section"></a></${tokens[at].tag}>\n`;
};
