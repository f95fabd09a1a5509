package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// selfReloadingPage records the state with which each of its loads starts. Once its user is away, it reloads itself,
// and then navigates by itself.
const selfReloadingPage = `<!doctype html>
<link rel="icon" href="data:,"><meta name="referrer" content="no-referrer">
<script type="module">
import { Muster } from "%s/muster.js";
const muster = (window.muster = new Muster({ url: %q, token: %q }));
await muster.connect();
sessionStorage.states = (sessionStorage.states ?? "") + muster.me.presence.state + " ";
const loads = sessionStorage.states.trim().split(" ").length;
const proceed = () => {
	if (muster.me.presence.state !== "away") return;
	document.body.dispatchEvent(new KeyboardEvent("keydown", { bubbles: true }));
	if (loads === 1) location.reload();
	if (loads === 2) location.href = "/next";
};
muster.addEventListener("self", proceed);
proceed();
</script>`

func TestPageThatReloadsItselfStaysAway(t *testing.T) {
	t.Parallel()
	_, ws, _ := testkit.Serve(t, "--away-after", "5s")
	origin := "http" + strings.TrimSuffix(strings.TrimPrefix(ws, "ws"), "/v1/ws")
	page := fmt.Sprintf(selfReloadingPage, origin, ws, testkit.Token(t, "ann"))
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, page) }))
	t.Cleanup(site.Close)

	tab := chrome.Start(t).At(site.Listener.Addr().String()).Open(t, "/")
	tab.Eventually("three loads", `sessionStorage.states === "online away away "`)
	tab.Do(chromedp.Navigate(site.URL + "/typed"))
	tab.Eventually("a page that a person opens is online", `sessionStorage.states === "online away away online "`)
}
