package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

// The page of docs/guides/push-notifications.md in a real browser, with the real service worker. The browser reaches no
// push service: its subscription is one of package pushtest, and what that has decrypted is handed to it as a push.
func TestWebPushInABrowser(t *testing.T) {
	t.Parallel()
	service := chrome.StartPushService(t)
	process, ws, api := testkit.Serve(t, service.Flags()...)
	origin := pushSite(t, "http://"+strings.TrimSuffix(strings.TrimPrefix(ws, "ws://"), "/v1/ws"))
	b := chrome.Start(t).At(strings.TrimPrefix(origin, "http://"))
	b.Server = process

	tab := b.OpenWithNotifications(t, "/chat", service.Script())
	tab.Eventually("connected", `window.muster?.connected && muster.push.state === "off"`)
	tab.Click("button")
	tab.Eventually("subscribed", `muster.push.state === "on" && document.querySelector("button").hidden`)
	tab.Run(`muster.close()`)
	tab.AwaitPush(service, "ann · team:a: <b>hi</b> 👋", func() {
		testkit.CallMethod(t, http.MethodPost, api+"/v1/rooms", `{"room":"team:a","members":["ann","bob"]}`)
		testkit.CallMethod(t, http.MethodPost, api+"/v1/rooms/team:a/messages?user=ann",
			`{"body":1,"preview":"<b>hi</b> 👋"}`)
	})

	tab.Do(chromedp.Navigate(origin + "/chat"))
	tab.Eventually("still subscribed", `window.muster?.push.state === "on"`)
	tab.Eventually("the page has closed the notification", chrome.Notifications(`[]`))
	tab.Do(chromedp.Evaluate[chromedp.Void](`muster.bye()`))
	tab.Eventually("signing out unsubscribes", `muster.push.state === "off" && !localStorage.pushtest`)
}

// pushSite is an application with the page of the guide at /chat, for bob, and Muster behind it.
func pushSite(t *testing.T, muster string) (origin string) {
	var script string
	for _, block := range testkit.CodeBlocks(t, "docs/guides/push-notifications.md") {
		if block.Language == "js" && script == "" {
			script = strings.Replace(block.Text, `"muster-client"`, `"/muster.js"`, 1)
		}
	}
	to, _ := url.Parse(muster)
	mux := http.NewServeMux()
	mux.Handle("/", httputil.NewSingleHostReverseProxy(to))
	mux.HandleFunc("/chat", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<html><button>Notify me</button><script type="module">
			const { token } = await (await fetch("/demo/token",
				{ method: "POST", headers: { "Content-Type": "application/json" }, body: '{"user":"bob"}' })).json();
			%s
			window.muster = muster</script>`, script)
	})
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	return site.URL
}
