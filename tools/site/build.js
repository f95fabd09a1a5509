// Builds the manual as a static site with Eleventy: node build.js [DIRECTORY], by default bin/site.
//
// Every link is relative and every script is a classic one, so the site works under any path and from a disk. The
// output depends only on the checkout's files.
//
//   manual.js     the pages, and the navigation that docs/README.md defines
//   markdown.js   how a page is rendered, and where its links lead
//   sources.js    pages for the source files that the manual links to
//   sdks/         the SDKs' reference, from their source
//   llms.js       llms.txt
//   layouts/      the frame around each page; browser/ has its style and script
//   search/       the search, which ask.js runs in a terminal
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
// @ts-expect-error Eleventy has no type declarations.
import Eleventy from "@11ty/eleventy";
import { rolldown } from "../../clients/js/node_modules/rolldown/dist/index.mjs";
import { llmsFiles, markdownPath } from "./llms.js";
import { htmlPath, read, readManual, relative, root } from "./manual.js";
import { markdown, outline } from "./markdown.js";
import { searchData } from "./search/extract.js";
import { sourceFiles } from "./sources.js";

const output = path.resolve(process.argv[2] ?? path.join(root, "bin/site"));
process.chdir(import.meta.dirname);
if (existsSync(output) && readdirSync(output).length > 0 && !existsSync(path.join(output, "assets/site.css"))) {
  throw new Error(`${output} holds something other than a site, so it was not replaced`);
}
rmSync(output, { recursive: true, force: true });

/** @param {string} file @param {string | Buffer} content */
function write(file, content) {
  mkdirSync(path.dirname(path.join(output, file)), { recursive: true });
  writeFileSync(path.join(output, file), content);
}

const manual = readManual();
const sources = sourceFiles(manual);
const bundle = await rolldown({ input: "browser/main.js", platform: "browser" });
const notices = ["minisearch/LICENSE.txt", "stemmer/license"].map(
  (file) => `${path.dirname(file)}:\n\n${readFileSync(`node_modules/${file}`, "utf8")}`,
);

write("assets/site.css", readFileSync("browser/site.css"));
write("assets/site.js", (await bundle.generate({ format: "iife", minify: true })).output[0].code);
write("assets/search-data.js", `window.searchData=${JSON.stringify(searchData(manual))}`);
write("assets/logo.svg", read("edge/console/assets/logo.svg"));
write("THIRD_PARTY_NOTICES.txt", notices.join("\n"));
for (const [file, content] of [...sources.copies, ...llmsFiles(manual)]) write(file, content);

const { version } = JSON.parse(read("package.json"));
const eleventy = new Eleventy(".", output, {
  quietMode: true,
  configPath: false,
  /** @param {any} config */
  config(config) {
    config.setTemplateFormats(["md", "njk"]);
    config.setIncludesDirectory("layouts");
    config.setNunjucksEnvironmentOptions({ autoescape: true });
    config.setLibrary("md", markdown);
    config.addFilter("from", (/** @type {string} */ to, /** @type {string} */ from) => relative(from, to));
    config.addFilter("html", htmlPath);
    for (const page of [...manual.pages.values(), ...sources.pages]) {
      const at = manual.order.indexOf(page.file);
      config.addTemplate(`pages/${page.file}.md`, page.text, {
        layout: "page.njk",
        permalink: htmlPath(page.file),
        templateEngineOverride: "md",
        file: page.file,
        title: page.title,
        summary: page.summary,
        markdownFile: manual.pages.has(page.file) && markdownPath(page.file),
        outline: outline(page),
        before: manual.pages.get(manual.order[at - 1])?.link,
        after: at < 0 ? undefined : manual.pages.get(manual.order[at + 1])?.link,
        overview: page.link?.overview,
        sections: manual.sections,
        version,
      });
    }
  },
});
await eleventy.write();
