package storage

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// A server whose history has filled its disk accepts deletions and revocations, and then recovers by itself.
func TestDeletingFreesALowDisk(t *testing.T) {
	t.Parallel()
	disk := mountDisk(t, "1300m", "tmpfs")
	_, _, api := testkit.Serve(t, "--data", filepath.Join(disk, "data"))
	call := func(method, path, body string) (int, string) {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), method, api+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Authorization", "Bearer "+node.DevSecret)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, string(text)
	}
	succeed := func(method, path, body string) {
		t.Helper()
		wait.Until(t, method+" "+path, func() bool {
			status, text := call(method, path, body)
			if status >= 300 && status < 500 && status != http.StatusTooManyRequests {
				t.Fatalf("%s %s: %d %s", method, path, status, text)
			}
			return status < 300
		})
	}
	message := func() string {
		noise := make([]byte, 11<<10)
		_, _ = rand.Read(noise)
		body := base64.StdEncoding.EncodeToString(noise)
		return fmt.Sprintf(`{"client_id":%q,"body":%q}`, uuid.Must(uuid.NewV7()), body)
	}
	for _, room := range []string{"team:big", "team:small"} {
		succeed("POST", "/v1/rooms", `{"room":"`+room+`","members":["ann","bob"]}`)
	}
	for range 2000 {
		succeed("POST", "/v1/rooms/team:big/messages", message())
	}

	wait.Until(t, "a message that is rejected", func() bool {
		fill(t, disk, 1<<30-5<<20, filepath.Join(disk, uuid.NewString())) // again, if a compaction frees some
		_, text := call("POST", "/v1/rooms/team:small/messages",
			fmt.Sprintf(`{"client_id":%q,"body":1}`, uuid.Must(uuid.NewV7())))
		return strings.Contains(text, "only deletions and revocations")
	})
	succeed("POST", "/v1/users/bob/revoke", `{"jti":"stolen"}`)
	succeed("DELETE", "/v1/users/ann", "")
	succeed("POST", "/v1/rooms/team:small", `{"settings":{"keep_bytes":1048576}}`)
	wait.Until(t, "the revocation in the action log", func() bool {
		_, text := call("GET", "/v1/actions", "")
		return strings.Contains(text, "stolen")
	})
	succeed("DELETE", "/v1/rooms/team:big", "")
	wait.Until(t, "ready again", func() bool { return readyz(t, api) == "" })
	succeed("POST", "/v1/rooms/team:small/messages", message())
}
