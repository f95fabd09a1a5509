package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"muster/node"
)

// The action log outlives a kill. Though it is kept in rooms, it is in no event of rooms.
func TestActionsAreKept(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Data: t.TempDir(), APIKey: []string{"ops/*:" + backendKey}, RoomEvents: []string{"*"}}
	ctx, n := patient(t), start(t, cfg)
	awaitAPI(ctx, t, n, "POST", "/v1/users/ann/revoke", `{"jti":"spam"}`, "{}")
	drain := must(http.NewRequest("POST", fmt.Sprint("http://", n.APIAddr(), "/v1/nodes/n9/drain?reduce"), nil))
	drain.Header.Set("Authorization", "Bearer "+backendKey)
	must(http.DefaultClient.Do(drain)).Body.Close()
	awaitAPI(ctx, t, n, "GET", "/v1/cluster/actions", "", "n9")
	awaitAPI(ctx, t, n, "GET", "/v1/actions", "", `"OK"`)
	n.Kill()
	n = start(t, cfg)
	awaitAPI(ctx, t, n, "GET", "/v1/cluster/actions", "", `"target":"n9","detail":"reduce","outcome":"NOT_AVAILABLE"`)
	log := string(awaitAPI(ctx, t, n, "GET", "/v1/actions", "", `"detail":"spam","outcome":"OK"`))
	if !strings.Contains(log, `"by":"ops"`) || strings.Contains(log, backendKey) {
		t.Errorf("want the key's name, and not the key: %s", log)
	}
	awaitAPI(ctx, t, n, "POST", "/v1/rooms", `{"room":"team:a","members":["ann"]}`, "team:a")
	events := string(awaitAPI(ctx, t, n, "GET", "/v1/events?limit=1000", "", "team:a"))
	if strings.Contains(events, "spam") {
		t.Errorf("an action is among the events: %s", events)
	}
}

func TestPushersDisconnectIsAnAction(t *testing.T) {
	t.Parallel()
	cfg := pusherConfig()
	cfg.APIKey = []string{backendKey}
	n := start(t, cfg)
	app := pusherApp{t, n, cfg.PusherKey, cfg.PusherSecret}
	app.request("POST", app.url("POST", "/users/bob/terminate_connections", "", "{}", time.Now()), "{}")
	awaitAPI(patient(t), t, n, "GET", "/v1/actions", "", `"by":"pusher"`)
}
