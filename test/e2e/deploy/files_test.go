package deploy

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/edge/auth"
	"muster/node"
	"muster/test/testkit"
)

// checkFiles sends a file through a proxy and downloads it. It is larger than nginx's default limit for a body.
func checkFiles(t *testing.T, browser *http.Client, addr string) {
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	token, _ := (&node.Config{JWTKey: proxiedKey}).Sign(auth.Claims{User: "ann", Caps: auth.All()}, time.Hour)
	call := func(method, path, body string) []byte {
		for {
			r, _ := http.NewRequestWithContext(ctx, method, "https://"+addr+path, strings.NewReader(body))
			if path == wire.CommandPath {
				r.Header.Set("Authorization", "Bearer "+token)
			}
			resp, err := browser.Do(r)
			if err != nil {
				t.Fatalf("%s %s: %v", method, path, err)
			}
			text, _ := io.ReadAll(resp.Body)
			if resp.Body.Close(); resp.StatusCode == http.StatusOK {
				return text
			} else if !strings.Contains(string(text), `"retryable":true`) {
				t.Fatalf("%s %s: %s: %.200s", method, path, resp.Status, text)
			}
		}
	}
	command := func(format string, args ...any) *wire.Reply {
		reply, text := &wire.Reply{}, call(http.MethodPost, wire.CommandPath, fmt.Sprintf(format, args...))
		if err := wire.Decode(text, reply); err != nil {
			t.Fatal(err)
		}
		return reply
	}
	newID := func() string { return uuid.Must(uuid.NewV7()).String() }
	content := strings.Repeat("x", 2<<20)
	ticket := command(`{"upload":{"user":"bob","client_id":%q,"name":"a b+é.txt","size":%d}}`, newID(), len(content))
	call(http.MethodPut, ticket.GetUpload().Url, content)
	sent := command(`{"send":{"user":"bob","client_id":%q,"body":1,"files":[%q]}}`, newID(), ticket.GetUpload().File.Id)
	links := command(`{"download":{"user":"bob","offset":%d}}`, sent.GetSend().Offset).GetDownload().Files
	if got := call(http.MethodGet, links[0].Url, ""); string(got) != content {
		t.Errorf("the file has %d bytes, want %d", len(got), len(content))
	}
}
