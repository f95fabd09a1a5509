package node_test

import (
	"fmt"
	"strings"
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit/wait"
)

// A room from before its kind became searchable is indexed without being used, and a purge waits for its index.
func TestSearchOfEarlierRooms(t *testing.T) {
	t.Parallel()
	ctx, cfg := t.Context(), node.Config{Data: t.TempDir(), APIKey: []string{backendKey}, JWTKey: tokenSecret}
	n := start(t, cfg)
	api := &pushes{t: t, ctx: ctx, api: n}
	api.call("POST", "/rooms", `{"room":"team:a","members":["ann","bob"]}`)
	api.call("POST", "/rooms/team:a/messages?user=bob", `{"body":{"text":"ZEPPELIN 我家在上海东边"}}`)
	for i := range 40 {
		api.call("POST", "/rooms/team:a/messages?user=ann", fmt.Sprintf(`{"body":{"text":"message %d"}}`, i))
	}
	n.Stop()

	cfg.Search = []string{"team:/text"}
	n = start(t, cfg)
	api.api = n
	// Only the index has the word in lowercase.
	isIndexed := func() bool { return strings.Contains(api.call("GET", "/backup", ""), "zeppelin") }
	wait.Until(t, "the room to be indexed", isIndexed)

	ann := connect(t, n, "ann", muster.Options{})
	if page := must(ann.Commands().Search(ctx, &wire.Search{Query: "上海 zepp"})); len(page.Messages) != 1 {
		t.Errorf("over the socket: %v", page)
	}
	for _, got := range []string{
		api.call("GET", "/rooms/team:a/search?query=zepp", ""), api.call("POST", "/users/ann/search", `{"query":"上海"}`),
	} {
		if !strings.Contains(got, "ZEPPELIN") || strings.Contains(got, "message 1") {
			t.Errorf("over HTTP: %s", got)
		}
	}

	api.call("DELETE", "/users/bob?messages=erase", "")
	if api.call("POST", "/purge", ""); isIndexed() {
		t.Error("the erased word is still in the index")
	}
}
