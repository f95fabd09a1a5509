// Checks that the kit and a page's CSS framework leave each other alone.
import assert from "node:assert/strict";
import { compile } from "tailwindcss";
import { readText } from "../build/project.js";

/** A message with every element that Markdown produces. */
export const MARKDOWN = "# A\n**b** `c` https://d.example\n\n- e\n  1. f\n\n> g\n\n---\n\n```\nh\n```\n\ni|j\n-|-\nk|l";

/**
 * Returns the style sheet of each framework.
 * @param {string} source The file in which Tailwind looks for classes.
 */
export async function buildFrameworks(source) {
  const tailwind = await compile(readText("node_modules/tailwindcss/index.css"));
  return {
    Tailwind: tailwind.build(readText(source).match(/[\w-]+/g) ?? []),
    Bootstrap: readText("node_modules/bootstrap/dist/css/bootstrap.css"),
  };
}

/**
 * Runs in the page, and returns the styles of the kit with and without a style sheet, and those of the app's card
 * inside and outside the kit. It reads them in one task, so that the page cannot change in between.
 * @param {{ css: string, place: "prepend" | "append" }} framework
 */
export function readStyles({ css, place }) {
  const names = `display box-sizing margin padding border-width border-radius color background-color font-family
    font-size font-weight line-height letter-spacing text-decoration-line text-transform vertical-align
    list-style-type opacity`.split(/\s+/);
  const root = document.querySelector("muster-chat")?.shadowRoot ?? document;
  /** @param {Element} element */
  const describe = (element) => {
    const style = getComputedStyle(element);
    const label = `${element.parentElement?.classList} > ${element.localName}.${element.classList}`;
    return names.map((name) => `${label} { ${name}: ${style.getPropertyValue(name)} }`);
  };
  /** @param {string} selector */
  const find = (selector) => [...root.querySelectorAll(selector)].filter((element) => element.checkVisibility());
  const sheet = Object.assign(document.createElement("style"), { textContent: css });
  document.head[place](sheet);
  const kit = find(".mu :not(.card, .card *, svg *)");
  const styled = kit.flatMap(describe);
  const [inside, outside] = [".mu", "#outside"].map((parent) => find(`${parent} .card *`).flatMap(describe));
  sheet.remove();
  return { styled, plain: kit.flatMap(describe), inside, outside };
}

/**
 * @param {string[]} got
 * @param {string[]} want
 */
export function assertSameStyles(got, want) {
  assert.ok(want.length > 0);
  assert.equal(got.length, want.length);
  const changes = got.flatMap((line, i) => (line === want[i] ? [] : `${line}, was ${want[i].split("{")[1]}`));
  assert.deepEqual([...new Set(changes)], []);
}
