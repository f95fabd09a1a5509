// The script of every page: the theme, buttons that copy code, and the search dialog.
import { attachSearch } from "./dialog.js";

const html = document.documentElement;
const themeKey = "muster-site-theme";

try {
  html.style.colorScheme = localStorage.getItem(themeKey) ?? "";
} catch {} // storage is blocked, so the system's theme applies

function switchTheme() {
  const dark = html.style.colorScheme
    ? html.style.colorScheme === "dark"
    : matchMedia("(prefers-color-scheme: dark)").matches;
  html.style.colorScheme = dark ? "light" : "dark";
  try {
    localStorage.setItem(themeKey, html.style.colorScheme);
  } catch {}
}

/** @param {HTMLElement} block */
function addCopyButton(block) {
  const code = block.querySelector("code");
  if (!code) return;
  code.tabIndex = 0; // it scrolls
  if (!navigator.clipboard) return;
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Copy" });
  button.onclick = async () => {
    await navigator.clipboard.writeText(code.textContent ?? "");
    button.textContent = "Copied";
    setTimeout(() => {
      button.textContent = "Copy";
    }, 2000);
  };
  block.append(button);
}

addEventListener("DOMContentLoaded", () => {
  document.getElementById("site-theme")?.addEventListener("click", switchTheme);
  document.querySelectorAll("pre").forEach(addCopyButton);
  const pages = document.getElementById("site-pages");
  const showCurrent = () => {
    const current = pages?.querySelector("[aria-current]");
    if (pages && current instanceof HTMLElement) pages.scrollTop = current.offsetTop - pages.clientHeight / 2;
  };
  pages?.addEventListener("toggle", showCurrent);
  showCurrent();
  attachSearch(html.dataset.root ?? "");
});
