package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"muster/edge/auth"
	"muster/edge/demo"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
	"muster/test/testkit/wait"
)

// The option of docs/reference/sse.md in a real browser whose WebSockets fail, on a page of another origin than the
// server: it subscribes over a stream, and when the page is gone the worker says that a message was delivered.
func TestWithoutWebSocketsInABrowser(t *testing.T) {
	t.Parallel()
	service := chrome.StartPushService(t)
	process, ws, api := testkit.Serve(t, service.Flags()...)
	to, _ := url.Parse("http://" + strings.TrimSuffix(strings.TrimPrefix(ws, "ws://"), "/v1/ws"))
	passOn := httputil.NewSingleHostReverseProxy(to)
	network := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Upgrade")
		passOn.ServeHTTP(w, r)
	}))
	t.Cleanup(func() { network.CloseClientConnections(); network.Close() })

	var guide string
	for _, block := range testkit.CodeBlocks(t, "docs/reference/sse.md") {
		if block.Language == "js" {
			guide = strings.Replace(block.Text, "token,", "token, url,", 1)
		}
	}
	mux := http.NewServeMux()
	mux.Handle("/", passOn)
	mux.HandleFunc("/token", func(w http.ResponseWriter, _ *http.Request) {
		dev := node.Config{JWTKey: node.DevSecret, Dev: true}
		token, _ := dev.Sign(auth.Claims{User: "bob", Caps: demo.Caps}, time.Hour)
		fmt.Fprint(w, token)
	})
	mux.HandleFunc("/chat", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<html><button>Notify me</button><script type="module">
			import { Muster } from "/muster.js";
			const [token, url] = [await (await fetch("/token")).text(), "ws://%s/v1/ws"];
			%s
			document.querySelector("button").onclick = () => muster.push.subscribe();
			await muster.connect();
			window.muster = muster</script>`, network.Listener.Addr(), guide)
	})
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	b := chrome.Start(t).At(site.Listener.Addr().String())
	b.Server = process

	tab := b.OpenWithNotifications(t, "/chat", service.Script())
	tab.Eventually("connected by a stream", `window.muster?.connected && muster.transport === "sse"`)
	tab.Click("button")
	tab.Eventually("subscribed", `muster.push.state === "on"`)
	tab.Run(`muster.close()`)
	tab.AwaitPush(service, "ann · team:a: hi", func() {
		testkit.CallMethod(t, http.MethodPost, api+"/v1/rooms", `{"room":"team:a","members":["ann","bob"]}`)
		testkit.CallMethod(t, http.MethodPost, api+"/v1/rooms/team:a/messages?user=ann", `{"body":1,"preview":"hi"}`)
	})
	receipts := func() string {
		return testkit.CallMethod(t, http.MethodGet, api+"/v1/rooms/team:a/messages/2/receipts", "")
	}
	if !wait.Within(wait.Timeout, func() bool { return strings.Contains(receipts(), `"delivered":["bob"]`) }) {
		t.Fatalf("the worker has not acked: %s", receipts())
	}
}
