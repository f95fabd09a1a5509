package node_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

func getText(t *testing.T, url string) (status int, body string) {
	req := must(http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil))
	req.Header.Set("Authorization", "Bearer "+backendKey)
	resp := must(http.DefaultClient.Do(req))
	defer resp.Body.Close()
	return resp.StatusCode, string(must(io.ReadAll(resp.Body)))
}

// The node that created the cluster leads the meta group, so its verdict must survive a change of director.
//
//muster:race release runs a whole cluster in one process
func TestNodeWithSickDiskIsQuarantined(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	syncFile, slowBy := slowDisks(t)
	cfg := node.Config{Bind: "127.0.0.1", APIKey: []string{backendKey}, SyncFile: syncFile, Ping: time.Minute}
	var nodes node.Cluster
	defer func() { nodes.Stop() }()
	defer slowBy(0)
	for _, cfg.NodeName = range []string{"n1", "n2", "n3"} {
		nodes = append(nodes, must(node.Start(ctx, cfg)))
		cfg.Join = []string{nodes[0].Gossip()}
		cfg.SyncFile = ""
	}
	sick, api := nodes[0], nodes[1].APIURL()
	if status, body := getText(t, api+"/v1/nodes/n1/safe-to-stop?wait_ms=240000"); status != http.StatusOK {
		t.Fatal(body)
	}
	client := rawsocket.Open(t, sick.URL(), nil)
	client.Send(`{"id":1,"connect":{"token":"` + must(sick.Token("ann")) + `","device_id":"d"}}`)
	_, _, err := client.Read(ctx)
	good(t, err)

	slowBy(time.Second)
	for err == nil {
		_, _, err = client.Read(ctx)
	}
	if websocket.CloseStatus(err) != websocket.StatusCode(wire.CloseCutOff) {
		t.Fatalf("the client was not sent away: %v", err)
	}
	front := "http://" + sick.Addr().String()
	for _, path := range []string{"/readyz", wire.Path, "/v1/sse"} {
		if status, body := getText(t, front+path); status != http.StatusServiceUnavailable {
			t.Errorf("%s: %d %s", path, status, body)
		}
	}
	wait.Until(t, "n1 leads nothing, and is shown with its cause", func() bool {
		var doc node.ClusterDoc
		status, body := getText(t, api+node.ClusterPath)
		if status != http.StatusOK {
			return false
		}
		good(t, json.Unmarshal([]byte(body), &doc))
		verdict := doc.Nodes[0].Sick
		return doc.Meta != "n1" && sick.Disk().Leads() == 0 && verdict != nil && verdict.Cause == "slow_disk"
	})
	wait.Until(t, "safe-to-stop names n1 and the cause", func() bool {
		_, body := getText(t, api+"/v1/nodes/n3/safe-to-stop")
		return strings.Contains(body, "n1 has a much slower disk")
	})

	nodes[2].Kill()
	wait.Until(t, "the quarantine lifts, because n1 is needed", func() bool {
		_, body := getText(t, front+"/readyz")
		return !strings.Contains(body, "quarantined")
	})
}

// The peers of a killed node keep dialing its address, and keep judging it until an operator removes it.
//
//muster:race release runs a whole cluster in one process
func TestEmptyNodeReplacesAKilledOne(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Bind: "127.0.0.1", APIKey: []string{backendKey}}
	nodes := must(node.StartCluster(t.Context(), 3, cfg))
	defer func() { nodes.Stop() }()
	api := nodes[0].APIURL()
	cfg.Join = []string{nodes[0].Gossip()}
	cfg.RaftPort = must(strconv.Atoi(testkit.FreePort(t)))
	start := func(name string) *node.Node {
		cfg.NodeName = name
		n := must(node.Start(t.Context(), cfg))
		nodes = append(nodes, n)
		good(t, n.Ready(t.Context()))
		return n
	}
	old := start("old")
	wait.Until(t, "the old node leads a shard", func() bool { return old.Disk().Leads() > 0 })
	old.Kill()
	successor := start("new")

	showsVerdict := func() bool {
		_, body := getText(t, api+"/metrics")
		return strings.Contains(body, `muster_cluster_sick{cause="unreachable",name="old"} 1`)
	}
	wait.Until(t, "the old node is sick", showsVerdict)
	wait.Until(t, "the old node is removed", func() bool {
		req := must(http.NewRequestWithContext(t.Context(), http.MethodPost, api+"/v1/nodes/old/remove", nil))
		req.Header.Set("Authorization", "Bearer "+backendKey)
		resp := must(http.DefaultClient.Do(req))
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusNoContent
	})
	wait.Until(t, "the verdict ends", func() bool { return !showsVerdict() })
	good(t, successor.Err())
}
