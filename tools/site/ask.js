// Prints the site's first results for each line of a file, with the browser's data and code: node ask.js FILE [COUNT].
// It reads the Markdown, so the site need not be built. Whatever follows " | " on a line is ignored.
import { readFileSync } from "node:fs";
import { readManual } from "./manual.js";
import { searchData } from "./search/extract.js";
import { createSearch } from "./search/search.js";

const search = createSearch(searchData(readManual()));
for (const line of readFileSync(process.argv[2] ?? 0, "utf8").split("\n")) {
  const question = line.split(" | ")[0];
  if (!question.trim() || question.startsWith("#")) continue;
  console.log(question);
  for (const [i, result] of search(question, Number(process.argv[3] ?? 3)).entries()) {
    console.log(`  ${i + 1}. ${result.url}\n     ${result.excerpt.join("")}`);
  }
}
