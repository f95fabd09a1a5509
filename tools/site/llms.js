// Writes llms.txt as llmstxt.org specifies it: a title, a summary, and lists of links to Markdown copies of the pages.
import { project } from "./manual.js";
import { siteLink } from "./markdown.js";

/** Returns where the site has the Markdown of a page: beside its HTML. @param {string} file */
export const markdownPath = (file) => file.replace(/(^|\/)README\.md/, "$1index.md");

/**
 * Returns llms.txt and the copies, by path.
 * @param {import("./manual.js").Manual} manual @returns {[string, string][]}
 */
export function llmsFiles({ pages, sections }) {
  const base = project.homepage ? project.homepage.replace(/\/?$/, "/") : "";
  /** @param {import("./manual.js").Link} link */
  const item = ({ file, note }) => {
    const page = pages.get(file);
    const about = note ?? page?.summary;
    return `- [${page?.title}](${base}${markdownPath(file)})${about ? `: ${about}` : ""}`;
  };
  const readme = pages.get("README.md");
  const introduction = readme?.tokens.find((token) => token.type === "inline" && token.content.includes("."));
  const parts = [
    `# ${readme?.title}`,
    `> ${introduction?.content.replace(/\s+/g, " ")}`,
    `## Overview\n\n${item({ file: "README.md", label: "", note: "features, how to run it, and limits" })}`,
    ...sections.map(({ title, links }) => {
      const items = links.flatMap((link) => [link, ...(link.children ?? [])]).map(item);
      return `## ${title}\n\n${items.join("\n")}`;
    }),
  ];
  /** @type {[string, string][]} */
  const copies = [...pages.values()].map(({ file, text }) => [markdownPath(file), withSiteLinks(file, text)]);
  return [["llms.txt", `${parts.join("\n\n")}\n`], ...copies];
}

/** Rewrites the links outside code. @param {string} file @param {string} text */
function withSiteLinks(file, text) {
  return text.replace(/^\s*```[\s\S]*?^\s*```|`[^`\n]*`|\]\(([^)\s]+)\)/gm, (whole, href) =>
    href && !href.includes("://") ? `](${markdownPath(siteLink(file, href, "md"))})` : whole,
  );
}
