// What the kit shows for the text that people type.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { Muster } from "../dist/muster.js";
import { isMarkdown, parseTyped, previewOf, previewOfMessage } from "../dist/muster.stores.js";
import { ChatProvider, Markdown, MessageContent } from "../dist/muster.ui.js";

const client = new Muster({ token: "t" });
const ENTITIES = { "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#x27;": "'", "&amp;": "&" };

/** Returns the markup of a text, without attributes, entities and the paragraph around a whole text. */
function shown(text, props = { typed: true }) {
  const element = createElement(ChatProvider, { client }, createElement(Markdown, { text, ...props }));
  return /mu-markdown">(.*?)<\/div>/s
    .exec(renderToStaticMarkup(element))[1]
    .replace(/<(\w+) [^>]*>/g, "<$1>")
    .replace(/^<p>((?:(?!<p>).)*)<\/p>$/s, "$1")
    .replace(/&[#\w]+;/g, (entity) => ENTITIES[entity]);
}

const LITERAL = String.raw`
30*40*50 cm
2 * 3 * 4 = 24, 2**3**2 and 5 *3* 2
a*b + c*d
长30*宽40*高50
Размер 30*40*50 см
__init__ and __main__
snake_case_name, _private_name_ and MAX_SIZE
def f(*args, **kwargs):
int *a, *b = (*p)*(*q);
SELECT COUNT(*), MAX(*) /* all */
rm *.tmp *.* src/**/*.js
*/5 * * * *
C:\Users\ann\_old\*.txt
\\server\share\.git\#1
\d+\.\d+ and \(a\)
¯\_(ツ)_/¯
-_- ^_^ *_* >_< (*^_^*) m(_ _)m
<div>a</div> <b>
&amp; &lt; &#35; AT&T
1. Mai
3) three
2024. A good year
#1 and #general
# of users: 5
> 5
> $100 is too much
>= 3
>:(
---
***
===
- 5 degrees
* correction
+ 1
[1]: note
[x] done, a[0](b) and [a](b)
~5 to ~10, 3~5 and 7~9, ~/a ~/b
好的~~谢谢~~
f*ck this sh*t, f*** that s***
Kolleg*innen und Mitarbeiter*innen
Price* and tax*
git@example.com:a/b.git
    indented
`
  .split("\n")
  .filter(Boolean)
  .concat(
    "don`t and can`t",
    "(´・ω・`) and (´・ω・`)",
    "```not closed\nat all",
    "Title\n---",
    "Title\n===",
    "if a:\n    b\n\tc",
    "- old\n+ new",
    "# install\nnpm install",
    "a line ends in \\\nthe next",
    "*one\ntwo*",
    "a | b\nc | d",
  );

test("what a person meant literally stays, in a message and in its preview", () => {
  for (const text of LITERAL) {
    assert.equal(shown(text), text);
    assert.equal(previewOf(text), text.replace(/\s+/g, " ").trim());
  }
});

test("deliberate formatting works", () => {
  for (const [text, markup, preview] of [
    ["**a** _b_ *c* ~~d~~", "<strong>a</strong> <em>b</em> <em>c</em> <del>d</del>", "a b c d"],
    ["***a***, (**_b c_**)!", "<strong><em>a</em></strong>, (<strong><em>b c</em></strong>)!", "a, (b c)!"],
    ["**30*40*50** cm", "<strong>30*40*50</strong> cm", "30*40*50 cm"],
    ["_see my_name here_", "<em>see my_name here</em>", "see my_name here"],
    ["这是**重点**内容", "这是<strong>重点</strong>内容", "这是重点内容"],
    ["**مهم**، «_да_»", "<strong>مهم</strong>، «<em>да</em>»", "مهم، «да»"],
    ["`*a*` and `` `b` ``", "<code>*a*</code> and <code>`b`</code>", "*a* and `b`"],
    ["\\*a\\*", "*a*", "*a*"],
    ["```js\n  a *b*\n\nc\n```", "<pre><code>  a *b*\n\nc</code></pre>", "a *b* c"],
    ["```first\nsecond```", "<pre><code>first\nsecond</code></pre>", "first second"],
    ["> asked\nanswered", "<blockquote><p>asked</p></blockquote><p>answered</p>", "asked answered"],
    ["- a\n  - b\n- c\nd", "<ul><li>a<ul><li>b</li></ul></li><li>c</li></ul><p>d</p>", "- a - b - c d"],
    ["7. a\n8. b\n12. c", "<ol><li>7. a</li><li>8. b</li><li>12. c</li></ol>", "7. a 8. b 12. c"],
    ["## Plan\n\n    a", "<p>Plan</p><p>    a</p>", "Plan a"],
    ["[**the** docs](https://a.example/b_(c))", "<a><strong>the</strong> docs</a>", "the docs"],
    ["[https://b.example](https://a.example)", "<a>https://b.example (a.example)</a>", "https://b.example"],
    [
      "a|b\n-|-\n1|2\n3|4|5",
      "<table><thead><tr><th>a</th><th>b</th></tr></thead>" +
        "<tbody><tr><td>1</td><td>2</td></tr></tbody></table><p>3|4|5</p>",
      "a | b 1 | 2 3|4|5",
    ],
  ]) {
    assert.equal(shown(text), markup);
    assert.equal(previewOf(text), preview);
  }
});

test("a link ends where its address does", () => {
  for (const markup of [
    "请看<a>https://a.example/b</a>，然后回复",
    "请看<a>https://a.example</a>然后回复",
    "（<a>https://a.example/b?c=1</a>）。",
    "<a>https://a.example/</a>を見て",
    "<a>https://a.example/b</a>에서 확인",
    "「<a>https://a.example/wiki/東京</a>」です",
    "<a>https://a.example/wiki/Москва</a>, «<a>https://a.example/é</a>»",
    "(see <a>https://a.example/wiki/Go_(game)</a>).",
    "<a>https://a.example/_a_/__init__.py</a>!",
    "<a>www.a.example</a>, <a>first_last@a.example</a>.",
  ]) {
    const text = markup.replace(/<\/?a>/g, "");
    assert.equal(shown(text), markup);
    assert.equal(shown(text, {}), markup, "in full Markdown");
    assert.equal(previewOf(text), text);
  }
  assert.equal(shown("https://a.example/v_"), "<a>https://a.example/v_</a>");
  assert.equal(shown("_see https://a.example_"), "<em>see <a>https://a.example</a></em>");
  assert.equal(shown("[a](javascript:b) <javascript:b>"), "[a](javascript:b) <javascript:b>");
});

test("a mention can have marks in its name", () => {
  assert.equal(shown("@a_b*c", { typed: true, mentions: [{ user: "u", name: "a_b*c" }] }), "<span>@a_b*c</span>");
});

test("bots, the backend and bodies that ask for it get full Markdown", () => {
  const typed = { offset: 1, from: "ann", body: { text: "# a" } };
  const others = [{ from: undefined }, { text: "# a" }, { body: { text: "# a", markdown: true } }];
  for (const fields of others) assert.equal(previewOfMessage({ ...typed, ...fields }), "a");
  assert.equal(previewOfMessage(typed), "# a");
  assert.equal(isMarkdown({ ...typed, from: undefined, from_erased: true }), false);
  assert.equal(shown("a*b*c __d__", {}), "a<em>b</em>c <strong>d</strong>");
});

test("a worker's answer and an earlier import stay Markdown, but a typed backslash does not make it", () => {
  const sent = (text, preview, more) => ({ offset: 1, from: "ann", body: { text, ...more }, preview });
  assert.equal(isMarkdown(sent("__a__", "a", { answers_to: [] })), true);
  assert.equal(isMarkdown(sent(String.raw`30\*40 \_\_init\_\_`, "30*40 __init__")), true);
  for (const text of [String.raw`¯\_(ツ)_/¯`, String.raw`C:\_old\*.txt`, `${"a".repeat(255)}\\*`]) {
    assert.equal(isMarkdown(sent(text, previewOf(text))), false, text);
    assert.equal(isMarkdown(sent(text)), false, text);
  }
});

test("a preview is not stripped twice", () => {
  assert.equal(previewOfMessage({ offset: 1, from: "ann", preview: previewOf("`*a*`") }), "*a*");
});

test("the longest texts of marks parse, without deep nesting", () => {
  const depthOf = (tokens = []) => Math.max(0, ...tokens.map((token) => 1 + depthOf(token.tokens)));
  for (const unit of [
    "> ",
    "> a\n",
    "*a ",
    "**_a ",
    "[",
    "[a](http://",
    "`` ",
    "```a\n",
    "a@",
    "www.",
    "- a\n  ",
    "-|-\n",
  ])
    assert.ok(depthOf(parseTyped(unit.repeat(16_000 / unit.length))) < 20, unit);
});

test("a message is shown by the rules of its author", () => {
  const html = (from) => {
    const message = { room: "a:b", offset: 1, from, body: { text: "30*40*50 cm" } };
    return renderToStaticMarkup(createElement(ChatProvider, { client }, createElement(MessageContent, { message })));
  };
  assert.match(html("ann"), /30\*40\*50 cm/);
  assert.match(html(undefined), /30<em>40<\/em>50 cm/);
});
