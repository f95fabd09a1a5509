package browser

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// TestSite searches the manual's site under a base path, on a phone. tools/site/test checks its links and its ranking.
func TestSite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "node", testkit.Path("tools/site/build.js"), dir)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v (run `make site` once to install its packages)\n%s", err, out)
	}
	files := http.StripPrefix("/any/base", http.FileServer(http.Dir(dir)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// The tab fails the test if a page loads anything from elsewhere.
		w.Header().Set("Content-Security-Policy", "default-src 'self'")
		files.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	browser := chrome.StartLight(t)
	tab := browser.At(strings.TrimPrefix(server.URL, "http://")).Open(t, "/any/base/docs/reference/api/rooms.html")
	tab.Do(chrome.AsPhone)
	tab.Eventually("the page fits the screen", `document.documentElement.scrollWidth <= 360`)

	tab.Click("#site-theme")
	tab.Press("/")
	tab.Eventually("the search has the focus", chrome.Focused("#site-search input"))
	tab.Press("rate limts")
	tab.Eventually("the section is found",
		`document.querySelector("#site-results a")?.href.endsWith("/any/base/docs/reference/limits.html#rate-limits")`)
	tab.Press("\r")
	tab.Eventually("the result opens", `document.querySelector("h2:target")?.textContent === "Rate limits"`)
	tab.Require("the theme is kept", `getComputedStyle(document.documentElement).colorScheme === "dark"`)
	tab.Click("#site-menu")
	tab.Eventually("the menu shows the page", chrome.Visible("#site-pages [aria-current]"))

	tab.Click(`#site-pages a[href="configuration.html"]`)
	tab.Eventually("the settings need no scrolling to the side", `document.readyState === "complete" &&
		document.title.startsWith("Configuration") && [...document.querySelectorAll(".table")]
			.filter((table) => table.textContent.includes("Same on"))
			.map((table) => table.scrollWidth <= table.clientWidth).reduce((a, b) => a && b)`)
}
