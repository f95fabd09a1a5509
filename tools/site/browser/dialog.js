// The search dialog. It loads the manual's text when it first opens.
import { createSearch } from "../search/search.js";

/** @param {string} root the relative path to the site's root */
function loadSearch(root) {
  return new Promise((onload, onerror) => {
    // A script, because a page that was opened from a disk cannot fetch.
    const src = `${root}assets/search-data.js`;
    document.head.append(Object.assign(document.createElement("script"), { src, onload, onerror }));
  }).then(() => createSearch(Reflect.get(window, "searchData")));
}

/** @param {string} tag @param {...(string | Node)} children */
function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

/** @param {import("../search/search.js").Result} result @param {number} i @param {string} root */
function renderResult(result, i, root) {
  const excerpt = result.excerpt.map((text, part) => (part % 2 ? element("mark", text) : text));
  const link = element("a", element("small", result.path), element("b", result.title), element("span", ...excerpt));
  return Object.assign(link, { href: root + result.url, id: `site-result-${i}`, role: "option", tabIndex: -1 });
}

/** @param {string} root */
export function attachSearch(root) {
  const dialog = /** @type {HTMLDialogElement} */ (document.getElementById("site-search"));
  const input = /** @type {HTMLInputElement} */ (dialog.querySelector("input"));
  const status = /** @type {HTMLElement} */ (dialog.querySelector("[role=status]"));
  const list = /** @type {HTMLElement} */ (dialog.querySelector("[role=listbox]"));
  /** @type {ReturnType<typeof loadSearch> | undefined} */
  let loading;
  let selected = 0;

  /** @param {number} i */
  const select = (i) => {
    selected = (i + list.children.length) % list.children.length || 0;
    for (const [at, link] of [...list.children].entries()) link.ariaSelected = String(at === selected);
    input.setAttribute("aria-activedescendant", list.children[selected]?.id ?? "");
    list.children[selected]?.scrollIntoView({ block: "nearest" });
  };
  const update = async () => {
    if (!loading) status.textContent = "Loading…";
    loading ??= loadSearch(root);
    try {
      const results = (await loading)(input.value);
      list.replaceChildren(...results.map((result, i) => renderResult(result, i, root)));
      status.textContent = input.value.trim() && results.length === 0 ? "No results. Try other words." : "";
      select(0);
    } catch {
      loading = undefined;
      status.textContent = "The search could not be loaded. Type to try again.";
    }
  };
  const open = () => {
    dialog.showModal();
    input.select();
    void update();
  };

  input.oninput = update;
  input.onkeydown = async (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing || !(step || event.key === "Enter" || event.key === "Escape")) return;
    event.preventDefault();
    if (event.key === "Escape") return dialog.close();
    if (step) return select(selected + step);
    await loading?.catch(() => {});
    /** @type {HTMLElement | undefined} */ (list.children[selected])?.click();
  };
  dialog.onclick = ({ target }) => {
    if (target === dialog || (target instanceof Element && target.closest("a, button"))) dialog.close();
  };
  document.getElementById("site-find")?.addEventListener("click", open);
  addEventListener("keydown", (event) => {
    if (dialog.open || !(event.key === "/" || (event.key === "k" && (event.ctrlKey || event.metaKey)))) return;
    event.preventDefault();
    open();
  });
}
