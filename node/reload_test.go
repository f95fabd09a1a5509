package node_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func TestReloadAppliesRulesAndHooks(t *testing.T) {
	t.Parallel()
	cfg := node.Config{
		Dev: true, RoomEvents: []string{"team"}, WebhookSecret: []string{hookSecret}, CheckTimeout: 5 * time.Second,
		RoomDefaults: []string{"ranked:lobby.capacity=4"}, Pools: []string{"ranked:max=4"}, NodeName: "n1",
	}
	n := testkit.StartNode(t, cfg)
	call := func(path, body string, want ...string) {
		t.Helper()
		wantReply(t, testkit.Call(t, n.APIURL(), path, body), want...)
	}
	reload := func(want string) {
		t.Helper()
		if changes, err := n.Reload(cfg); !strings.Contains(fmt.Sprint(changes, err), want) {
			t.Fatalf("the reload returned %v, %v; want %s", changes, err, want)
		}
	}
	hookThatSees := func(text string) (url string, seen *atomic.Bool) {
		seen = new(atomic.Bool)
		return receiver(t, func(body []byte) string {
			seen.CompareAndSwap(false, strings.Contains(string(body), text))
			return `{"allow":false,"reason":"checked"}`
		}), seen
	}
	reload("{[] []} <nil>")
	call("/v1/pools/ranked/tickets?user=ann", "{}")
	call("/v1/pools/ranked/tickets?user=bob", "{}")

	var first, second, launched *atomic.Bool
	cfg.Webhook, first = hookThatSees("team:a")
	cfg.LaunchHook, launched = hookThatSees("ranked:")
	cfg.CheckHook, _ = hookThatSees("")
	cfg.Pools, cfg.RoomDefaults = []string{"ranked:max=2"}, append(cfg.RoomDefaults, "team:keep_ms=1h")
	cfg.Ping, cfg.AudienceHook = time.Minute, cfg.CheckHook
	reload("{[room-defaults pools webhook launch-hook check-hook] [audience-hook ping]} <nil>")
	call("/v1/rooms?user=ann", `{"room":"team:a"}`, `"keep_ms":3600000`)
	_, ann := openCaller(t, n, "ann", "")
	wantReply(t, ann(`"send":{"room":"team:a","client_id":"$ID","body":1}`), "checked")
	wait.Until(t, "the new webhook gets an event", first.Load)
	wait.Until(t, "the waiting tickets are matched by the new rules", func() bool {
		return strings.Contains(testkit.Call(t, n.APIURL(), "/v1/users/bob/seats", ""), `"room":"ranked:`)
	})
	call("/v1/rooms?user=cy", `{"room":"ranked:own"}`)
	call("/v1/lobbies/ranked:own/ready?user=cy", `{"ready":true}`)
	call("/v1/lobbies/ranked:own/start?user=cy", `{}`)
	wait.Until(t, "the new launch hook is called", launched.Load)

	cfg.Webhook, second = hookThatSees("team:b")
	cfg.CheckHook, cfg.RoomDefaults = "", slices.Concat(cfg.RoomDefaults[:1], []string{"team:keep_ms=2h"})
	cfg.WebhookSecret = []string{"not a secret"}
	reload("a secret must be whsec_")
	call("/v1/rooms?user=ann", `{"room":"team:unchanged"}`, `"keep_ms":3600000`)
	cfg.WebhookSecret = []string{hookSecret}
	reload("{[room-defaults webhook check-hook] [audience-hook ping]} <nil>")
	call("/v1/rooms?user=ann", `{"room":"team:b"}`, `"keep_ms":7200000`)
	wantReply(t, ann(`"send":{"room":"team:a","client_id":"$ID","body":1}`))
	wait.Until(t, "the second webhook gets an event", second.Load)
}

func TestNodesCompareTheirSettings(t *testing.T) {
	t.Parallel()
	first := testkit.StartNode(t, node.Config{Dev: true, NodeName: "n1", Bind: "127.0.0.1"})
	cfg := node.Config{Dev: true, NodeName: "e1", Role: "edge", Join: []string{first.Gossip()}}
	second := testkit.StartNode(t, cfg)
	for _, step := range []struct{ hook, want, metric string }{
		{"https://example.com/check", "[check-hook is (hidden) on e1; but (not set) on n1]", "1"}, {"", "[]", "0"},
	} {
		cfg.CheckHook, cfg.WebhookSecret = step.hook, []string{hookSecret}
		must(second.Reload(cfg))
		wait.Until(t, "the cluster reports "+step.want, func() bool {
			doc := testkit.CallJSON[node.ClusterDoc](t, first, node.ClusterPath, "")
			return fmt.Sprint(doc.Differences) == step.want
		})
		wantReply(t, testkit.Call(t, first.APIURL(), "/metrics", ""),
			`muster_setting_differs{setting="check-hook"} `+step.metric)
	}
}
