package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/node"
	"muster/node/push/web/pushtest"
	"muster/test/testkit/wait"
)

// awaitAPI puts a question to the HTTP API until it is answered with 200 and a text.
func awaitAPI(ctx context.Context, t *testing.T, n *node.Node, method, path, body, want string) []byte {
	t.Helper()
	var answer []byte
	answered := func() bool {
		r := must(http.NewRequestWithContext(t.Context(), method, "http://"+n.APIAddr().String()+path,
			strings.NewReader(body)))
		r.Header.Set("Authorization", "Bearer "+backendKey)
		r.Header.Set("Content-Type", "application/json")
		resp := must(http.DefaultClient.Do(r))
		answer = must(io.ReadAll(resp.Body))
		resp.Body.Close()
		return resp.StatusCode == http.StatusOK && strings.Contains(string(answer), want)
	}
	if !wait.Within(wait.TimeLeft(ctx), answered) {
		t.Errorf("%s %s: %s, want %s", method, path, answer, want)
	}
	return answer
}

//muster:race release runs a whole cluster in one process
func TestWebPushInACluster(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	service := must(pushtest.Start(t.TempDir()))
	defer service.Close()
	nodes := must(node.StartCluster(ctx, 3, node.Config{
		APIKey: []string{backendKey}, WebPushSubject: "mailto:ops@app.example",
		WebPushHosts: []string{service.Host}, WebPushCA: asNotepadSaves(t, service.CAFile),
	}))
	defer nodes.Stop()
	keys := make([]struct{ Key string }, 4*len(nodes))
	var asking sync.WaitGroup
	for i := range keys { // at once, while there is none yet
		asking.Go(func() {
			must(0, json.Unmarshal(awaitAPI(ctx, t, nodes[i%3], "GET", "/v1/webpush/key", "", ""), &keys[i]))
		})
	}
	asking.Wait()
	browsers := make([]*pushtest.Browser, len(keys)) // of users in shards of all nodes
	for i, k := range keys {
		if k != keys[0] || len(k.Key) != 87 {
			t.Fatalf("the keys are %v", keys)
		}
		browsers[i] = service.Subscribe(k.Key)
		awaitAPI(ctx, t, nodes[i%3], "POST", fmt.Sprintf("/v1/users/u%d/devices/tab", i),
			fmt.Sprintf(`{"provider":"webpush","token":%q}`, browsers[i].Token()), "")
	}
	publish := func(i int) {
		awaitAPI(ctx, t, nodes[1], "POST", "/v1/publish",
			fmt.Sprintf(`{"users":["u%d"],"client_id":%q,"body":1}`, i, newID()), "")
	}
	arrives := func(i int) {
		if m, err := browsers[i].Next(ctx); err != nil || !strings.Contains(string(m.Payload), `"offset":1`) {
			t.Fatalf("u%d: %s, %v; %v", i, m.Payload, err, service.Faults())
		}
	}

	browsers[0].Unsubscribe()
	awaitAPI(ctx, t, nodes[1], "GET", "/v1/users/u0/outbox", "", `"push":true`)
	publish(0)
	awaitAPI(ctx, t, nodes[1], "GET", "/v1/users/u0/outbox", "", `"push":false`)
	publish(1)
	arrives(1)

	// What a node had not got rid of when it died, others send.
	service.Refuse(func(*http.Request) (int, string) { return http.StatusServiceUnavailable, "" })
	for i := 2; i < len(browsers); i++ {
		publish(i)
	}
	victim := -1 // a node may lead none of these users' shards
	wait.Until(t, "the service refuses a push", func() bool {
		victim = slices.IndexFunc(nodes, func(n *node.Node) bool {
			return strings.Contains(string(awaitAPI(ctx, t, n, "GET", "/metrics", "", "")), `status="503"`)
		})
		return victim >= 0
	})
	nodes[victim].Kill()
	service.Refuse(nil)
	for i := 2; i < len(browsers); i++ {
		arrives(i)
	}
	awaitAPI(ctx, t, nodes[(victim+1)%3], "GET", "/v1/webpush/key", "", keys[0].Key)
	if err := service.Faults(); err != nil {
		t.Fatal(err)
	}
}

func TestWebPushRefusals(t *testing.T) {
	t.Parallel()
	off := dialRaw(t, start(t, node.Config{}), "ann", "tab")
	off.say(`{"id":2,"webpush.key":{}}`)
	off.until(`"id":2`, "NOT_AVAILABLE")

	on := dialRaw(t, start(t, node.Config{WebPushSubject: "https://app.example"}), "ann", "tab")
	token := pushtest.New("other.example").Subscribe("key").Token()
	on.say(fmt.Sprintf(`{"id":2,"device":{"provider":"webpush","token":%q}}`, token))
	on.until(`"id":2`, "BAD_REQUEST", "not an allowed push service")
	on.say(`{"id":3,"device":{"provider":"webpush","token":"the application sends by itself"}}`)
	on.until(`"id":3,"device"`)

	const subject = "https://app.example"
	for want, cfg := range map[string]node.Config{
		"is not a contact":     {WebPushSubject: "ops@app.example"},
		"need webpush-subject": {WebPushHosts: []string{"push.example"}},
		"is not a host":        {WebPushSubject: subject, WebPushHosts: []string{"https://push.example"}},
		"no PEM certificate":   {WebPushSubject: subject, WebPushCA: "doc.go"},
	} {
		if _, err := node.Start(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// asNotepadSaves is a copy of a file with a byte order mark and the ends of lines of Windows.
func asNotepadSaves(t *testing.T, file string) string {
	text, saved := must(os.ReadFile(file)), filepath.Join(t.TempDir(), "saved")
	must(0, os.WriteFile(saved, []byte("\ufeff"+strings.ReplaceAll(string(text), "\n", "\r\n")), 0o600))
	return saved
}
