package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"muster/node"
	"muster/node/usage"
	"muster/test/testkit"
)

//muster:race release runs a whole cluster in one process
func TestUsageCoversTheCluster(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	nodes := must(node.StartCluster(ctx, 3, sseConfig()))
	t.Cleanup(nodes.Stop)
	for i, room := range []string{"team:small", "team:large"} {
		awaitAPI(ctx, t, nodes[0], "POST", "/v1/rooms", fmt.Sprintf(`{"room":%q}`, room), `"epoch"`)
		message := fmt.Sprintf(`{"client_id":%q,"body":%q}`, newID(), strings.Repeat("x", 998+i*1000))
		awaitAPI(ctx, t, nodes[0], "POST", "/v1/rooms/"+room+"/messages", message, `"offset"`)
	}
	awaitReport := func(n *node.Node, wantErrors int) {
		t.Helper()
		await(ctx, t, func() string {
			var report usage.DiskUsage
			body := awaitAPI(ctx, t, n, "GET", node.UsagePath+"?limit=1", "", `"missing_shards":[]`)
			good(t, json.Unmarshal(body, &report))
			// Each room has two entries, its creation and a message, and an entry counts 100 bytes besides its body.
			if report.Total.HistoryBytes != 3400 || report.Total.Messages != 2 || len(report.Nodes) != 3 ||
				len(report.Rooms) != 1 || report.Rooms[0].Room != "team:large" ||
				strings.Count(string(body), `"error"`) != wantErrors {
				return string(body)
			}
			return ""
		})
	}
	for _, n := range nodes {
		awaitReport(n, 0)
	}
	awaitAPI(ctx, t, nodes[0], "GET", "/metrics", "", `muster_usage_node_disk_bytes`)
	for _, query := range []string{"limit=0", "limit=1001", "limit=many", "only_app=a%20b"} {
		url := testkit.APIURL(nodes[0]) + node.UsagePath + "?" + query
		if status, answer := testkit.Request(t, backendKey, url, ""); status != 400 {
			t.Errorf("%s: %d %s", query, status, answer)
		}
	}

	nodes[1].Kill()
	awaitReport(nodes[0], 1)
}
