package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	muster "muster/clients/go"
	"muster/edge"
	"muster/node"
	"muster/node/push/native/providertest"
	"muster/test/testkit/rawsocket"
)

// unlimited lets a client ask as fast as it likes.
var unlimited = edge.Limits{ConnRate: 1e6, ConnBurst: 1e6, UserRate: 1e6}

// deaf is a client that watches ann and never reads.
type deaf struct{ ws *rawsocket.Conn }

func dialDeaf(ctx context.Context, t *testing.T, n *node.Node, user string) deaf {
	narrow := net.Dialer{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 2048)
		})
	}}
	ws := rawsocket.Open(t, n.URL(), &http.Client{Transport: &http.Transport{DialContext: narrow.DialContext}})
	hello := `{"id":1,"connect":{"token":"` + must(n.Token(user)) + `","device_id":"d","watch":["ann"]}}`
	ws.Send(hello)
	_, _, _ = ws.Read(ctx) // if it is refused, ask says so
	return deaf{ws}
}

// ask has answers pile up; false: the socket is closed.
func (d deaf) ask(ctx context.Context, times int) bool {
	for range times {
		if d.ws.Write(ctx, websocket.MessageText, []byte(`{"id":2,"ping":{}}`)) != nil {
			return false
		}
	}
	return true
}

// slowDisks is for Config.SyncFile, and makes each sync take so much longer.
func slowDisks(t *testing.T) (file string, by func(time.Duration)) {
	file = filepath.Join(t.TempDir(), "sync")
	return file, func(d time.Duration) { good(t, os.WriteFile(file, []byte(d.String()), 0o600)) }
}

// dashboardQueries are those of the panels and variables, as Grafana would send them.
func dashboardQueries(t *testing.T) (queries []string) {
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Type, Title string
			Targets     []struct{ Expr string }
		}
	}
	chosen := strings.NewReplacer("$job", "muster", "$instance", ".*", "$__rate_interval", "5m")
	good(t, json.Unmarshal([]byte(chosen.Replace(textOf(deploy+"grafana.json"))), &dashboard))
	values := regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)
	for _, v := range dashboard.Templating.List {
		if v.Type == "query" {
			queries = append(queries, values.ReplaceAllString(v.Query, "count by ($2) ($1)"))
		}
	}
	for _, p := range dashboard.Panels {
		if p.Type != "row" && len(p.Targets) == 0 {
			t.Errorf("panel %q has no query", p.Title)
		}
		for _, target := range p.Targets {
			queries = append(queries, target.Expr)
		}
	}
	if len(queries) < 40 {
		t.Fatalf("only %d queries found", len(queries))
	}
	return queries
}

// alertMetrics are the metrics that rules name, except for those that the program adds to those of its node.
func alertMetrics(t *testing.T) (names []string) {
	for _, a := range alerts(t) {
		names = append(names, regexp.MustCompile(`muster_\w+`).FindAllString(a.Expr, -1)...)
	}
	ofProgram := textOf("../cmd/muster/log.go") + textOf("../cmd/muster/reload.go")
	return slices.DeleteFunc(names, func(name string) bool { return strings.Contains(ofProgram, `"`+name+`"`) })
}

// Prometheus watches a cluster: faults raise their alerts, and all that rules and dashboard ask for is there.
//
//muster:needs Prometheus
//muster:race release runs a whole cluster in one process
func TestPrometheus(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	syncFile, slowBy := slowDisks(t)
	nodes := must(node.StartCluster(ctx, 3, node.Config{
		SyncFile: syncFile, Edge: unlimited, APIKey: []string{backendKey}, WebPushSubject: "mailto:ops@example.com",
		Webhook: receiver(t, func([]byte) string { return "" }), WebhookSecret: []string{hookSecret},
		FileStore: receiver(t, func([]byte) string { return "" }), FileAccessKey: "unused", FileSecretKey: "unused",
		APNs: providertest.Start(t, 0).APNs(), BackupLocation: t.TempDir(),
	}))
	defer nodes.Stop()
	p := startPrometheus(ctx, t, nodes)
	ann, steps := connect(t, nodes[1], "ann", muster.Options{Wait: true}), 0
	traffic := func() { // it may fail: shards move
		steps++
		_ = ann.SetStatus(ctx, muster.Status{State: muster.DND, Text: fmt.Sprint(steps)})
	}
	nothing := func() {}
	p.await(ctx, t, nothing, "sum(muster_ready) == 3", "sum(muster_cluster_cores_missing) == 0")
	p.await(ctx, t, nothing, alertMetrics(t)...)

	dropped := fmt.Sprintf(`ALERTS{alertname="MusterReadersDropped",instance="%s"}`, nodes[2].APIAddr())
	p.await(ctx, t, nothing, "absent("+dropped+")")
	p.await(ctx, t, func() {
		steps++
		dialDeaf(ctx, t, nodes[2], fmt.Sprint("deaf", steps)).ask(ctx, 5000)
	}, dropped)

	p.await(ctx, t, func() {
		traffic()
		postSoon(ctx, nodes[0], "/v1/presence", `{"users":["ann"]}`)
	}, dashboardQueries(t)...)

	slowBy(150 * time.Millisecond)
	p.await(ctx, t, traffic, `count(ALERTS{alertname="MusterSlowDisk"}) >= 2`,
		`sum(muster_core_commit_seconds_count) > sum(muster_core_commit_seconds_bucket{le="0.1"})`)
	slowBy(0)

	p.await(ctx, t, nothing, `absent(ALERTS{alertname=~"MusterCoreMissing|MusterNodeDown"})`)
	victim := slices.MaxFunc(nodes, func(a, b *node.Node) int { return a.Disk().Leads() - b.Disk().Leads() })
	victim.Kill()
	p.await(ctx, t, nothing, `ALERTS{alertname="MusterCoreMissing"}`, `ALERTS{alertname="MusterFailover"}`,
		fmt.Sprintf(`ALERTS{alertname="MusterNodeSick",name="%s",cause="unreachable"}`, victim.Name()),
		fmt.Sprintf(`ALERTS{alertname="MusterNodeDown",instance="%s"}`, victim.APIAddr()))
}
