package node_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"muster/node"
)

// expressApp is the receiver in testdata/pusher/express.js.
type expressApp struct {
	t   *testing.T
	url string
}

func startExpress(t *testing.T) expressApp {
	run := nodeJS(t, "express.js")
	output := bufio.NewScanner(must(run.StdoutPipe()))
	good(t, run.Start())
	t.Cleanup(func() {
		_ = run.Process.Kill()
		_ = run.Wait()
		http.DefaultClient.CloseIdleConnections()
	})
	if !output.Scan() {
		t.Fatal("Express did not start")
	}
	return expressApp{t, output.Text()}
}

func (a expressApp) setLimit(size string) {
	must(http.Post(a.url+"/limit/"+size, "", nil)).Body.Close()
}

func (a expressApp) awaitMessages(count int) {
	a.t.Helper()
	await(patient(a.t), a.t, func() string {
		response := must(http.Get(a.url + "/offsets"))
		defer response.Body.Close()
		var offsets []int
		good(a.t, json.NewDecoder(response.Body).Decode(&offsets))
		if len(offsets) != count {
			return fmt.Sprintf("%d of %d messages have arrived", len(offsets), count)
		}
		return ""
	})
}

//muster:needs the npm packages in testdata/pusher
//muster:race release runs a whole cluster in one process
func TestWebhookBacklogDrainsIntoExpress(t *testing.T) {
	app := startExpress(t)
	nodes := must(node.StartCluster(patient(t), 3, node.Config{
		APIKey: []string{backendKey}, RoomEvents: []string{"team"},
		Webhook: app.url + "/events", WebhookSecret: []string{hookSecret},
	}))
	t.Cleanup(nodes.Stop)
	call := func(method, path, body, want string) []byte {
		t.Helper()
		answer := awaitAPI(patient(t), t, nodes[0], method, path, body, want)
		if t.Failed() {
			t.FailNow()
		}
		return answer
	}
	send := func(letters int) {
		message := fmt.Sprintf(`{"client_id":%q,"body":%q}`, newID(), strings.Repeat("x", letters))
		call("POST", "/v1/rooms/team:a/messages?user=ann", message, "offset")
	}
	call("POST", "/v1/rooms", `{"room":"team:a","members":["ann"]}`, "")

	for range 100 {
		send(1000)
	}
	for _, n := range nodes {
		awaitAPI(patient(t), t, n, "GET", "/v1/cluster", "", `"error":"the receiver returned HTTP 503"`)
	}
	app.setLimit("default")
	app.awaitMessages(100)

	app.setLimit("10kb")
	send(15_000)
	send(10)
	app.awaitMessages(101)
	var dead struct{ Replay string }
	good(t, json.Unmarshal(call("GET", "/v1/events/dead", "", "xxx"), &dead))
	app.setLimit("default")
	call("POST", "/v1/events/replay", fmt.Sprintf(`{"cursor":%q}`, dead.Replay), `"complete":true`)
	app.awaitMessages(102)
}
