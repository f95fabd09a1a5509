package deploy

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
)

// clientRoutes maps the URLs on the client port that a proxy must forward to a text in Muster's response.
func clientRoutes() map[string]string {
	return map[string]string{
		"/muster-sw.js":                             "notificationclick",
		"/v1/ui/chat.js":                            "muster-chat",
		"/.well-known/jwks.json":                    `"keys"`,
		signForPusher("/apps/1/channels/a;b=c@d,e"): `{"occupied":false}`,
	}
}

// signForPusher returns a URL that is valid only if the proxy leaves its path unchanged.
func signForPusher(path string) string {
	query := fmt.Sprintf("auth_key=key&auth_timestamp=%d", time.Now().Unix())
	mac := hmac.New(sha256.New, []byte(proxiedKey))
	fmt.Fprintf(mac, "GET\n%s\n%s", path, query)
	return fmt.Sprintf("%s?%s&auth_signature=%x", path, query, mac.Sum(nil))
}

// checkRoutes requests each of clientRoutes through a proxy, and opens a Pusher socket.
func checkRoutes(t *testing.T, browser *http.Client, addr string) {
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	for path, want := range clientRoutes() {
		var body []byte
		for status := http.StatusServiceUnavailable; status == http.StatusServiceUnavailable; { // a shard is starting
			r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+addr+path, nil)
			resp, err := browser.Do(r)
			if err != nil {
				t.Fatalf("%s: %v", path, err)
			}
			body, _ = io.ReadAll(resp.Body)
			resp.Body.Close()
			status = resp.StatusCode
		}
		if !strings.Contains(string(body), want) {
			t.Errorf("%s: got %.100q, want %s in it", path, body, want)
		}
	}
	ws, _, err := rawsocket.Dial(t, "wss://"+addr+"/app/key?protocol=7", &websocket.DialOptions{
		HTTPClient: browser, HTTPHeader: http.Header{"Origin": {"https://" + addr}},
	})
	if err != nil {
		t.Fatalf("Pusher socket: %v", err)
	}
	defer ws.CloseNow()
	if _, frame, err := ws.Read(ctx); !strings.Contains(string(frame), "pusher:connection_established") {
		t.Errorf("Pusher socket: got %s (%v)", frame, err)
	}
}
