package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
)

// A process that cannot serve yet takes no connections, so that whoever balances sends them elsewhere.
func TestPortsOpenLate(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2")
	n1 := f.Nodes["n1"]
	f.Start(n1, "--log-level", "info")
	n1.WaitLine("bootstrap: waiting")
	for _, url := range []string{n1.URL, n1.API} {
		addr := strings.TrimSuffix(url[strings.LastIndex(url, "//")+2:], "/v1/ws")
		if conn, err := net.Dial("tcp", addr); err == nil {
			conn.Close()
			t.Errorf("%s is open although the node cannot answer", url)
		} else if !errors.Is(err, syscall.ECONNREFUSED) {
			t.Error(err)
		}
	}
	f.Stop(n1) // waiting is no failure: see the exit code
	f.Start(n1)
	f.Start(f.Nodes["n2"])
	n1.WaitLine("ready listen=")
}

// Three empty nodes become one cluster; it loses one in each way there is, and gets it back.
//
//muster:tier quick
func TestClusterOfProcesses(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	n1, n2, n3 := f.Nodes["n1"], f.Nodes["n2"], f.Nodes["n3"]
	order := []*testkit.Member{n1, n2, n3}
	rand.Shuffle(3, func(i, k int) { order[i], order[k] = order[k], order[i] })
	f.CA = testkit.NewCA(t)
	for _, m := range order {
		f.Start(m)
	}
	for _, m := range order {
		m.WaitLine("ready listen=")
	}
	f.Eventually("an even cluster", func() string { return f.CheckBalanced(n1, 3) })
	first, err := f.Describe(n1)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range order {
		if doc, err := f.Describe(m); err != nil || doc.Cluster != first.Cluster || len(doc.Nodes) != 3 {
			t.Errorf("%s knows %+v, %v", m.Name, doc, err)
		}
	}

	read := f.reader(n2, "u7")
	f.publish(n1, "first")
	read("first")
	f.acquaint(n1, "amy")
	steady := f.crowd(n1, n2, "ann")

	f.operator(t)
	f.edgeApart(t)

	n3.Signal(syscall.SIGKILL)
	n3.Wait()
	f.underReplicated(n1)
	f.publish(n1, "after a kill")
	read("after a kill")
	steady.live()
	steady.steady()
	f.Start(n3)
	n3.WaitLine("ready listen=")
	f.awaitOutput([]string{"safe-to-stop", "n2", "--wait", "1m", "--api", n1.API}, "it is safe to stop n2")
	f.awaitMetric(n1, "muster_cluster_shards_under_replicated 0")
	f.Eventually("n3 leads again", func() string { return f.CheckBalanced(n2, 3) })

	moving := f.crowd(n3, n1, "bob")
	n3.Signal(syscall.SIGTERM)
	moving.move(n1)
	if code := n3.Wait(); code != 0 {
		t.Errorf("exit code %d: %q", code, n3.Lines())
	}
	f.publish(n1, "after a stop")
	read("after a stop")
	for _, c := range []*crowd{steady, moving} {
		c.live()
		c.steady()
	}
	f.Start(n3)
	n3.WaitLine("ready listen=")
	f.Eventually("n3 is back", func() string { return f.CheckState("n3", "active") })
	f.publish(n3, "at last")
	read("at last")
	if last, err := f.Describe(n3); err != nil || last.Cluster != first.Cluster || last.BornAt != first.BornAt {
		t.Errorf("%s born %d became %s born %d: %v", first.Cluster, first.BornAt, last.Cluster, last.BornAt, err)
	}
	f.majorityLost(n1, n2, n3)
}

// majorityLost kills two nodes of three: the commands on the third name them, and what to do.
func (f *fleet) majorityLost(left *testkit.Member, lost ...*testkit.Member) {
	for _, m := range lost {
		m.Signal(syscall.SIGKILL)
		m.Wait()
	}
	for _, args := range [][]string{
		{"cluster"}, {"top"}, {"remove", "n2"}, {"drain", "n2"}, {"backup", filepath.Join(f.T.TempDir(), "b")},
	} {
		f.Eventually(args[0]+" says who is missing", func() string {
			_, err := testkit.Run(f.T, append(args, "--api", left.API)...)
			if testkit.ExitCode(err) != 1 || !strings.Contains(err.Error(), "missing: n2, n3. Restart them") {
				return fmt.Sprint(err)
			}
			return ""
		})
	}
	if status, text := f.Call(left, node.DevSecret, "/readyz", ""); status != http.StatusServiceUnavailable ||
		!strings.Contains(text, "missing: n2, n3") {
		f.T.Errorf("/readyz: %d %s", status, text)
	}
}

// unequal says which groups have no three replicas with one hash at one applied index.
func (f *fleet) unequal() string {
	same := map[string]int{}
	for _, name := range []string{"n1", "n2", "n3"} {
		var doc node.ReplicasDoc
		if status, text := f.Call(f.Nodes[name], node.DevSecret, node.ReplicasPath,
			""); status != 200 || json.Unmarshal([]byte(text), &doc) != nil ||
			doc.Node != name {
			return fmt.Sprintf("%s: %d %s", name, status, text)
		}
		for _, r := range doc.Replicas {
			same[fmt.Sprintf("group %d of %v after %d: %s", r.Group, r.Voters, r.Applied, r.Hash)]++
		}
	}
	if len(same) == 65 && !slices.ContainsFunc(slices.Collect(maps.Values(same)), func(n int) bool { return n != 3 }) {
		return ""
	}
	return fmt.Sprintf("%d kinds of replicas: %v", len(same), same)
}

// operator asks and orders over the API and with commands.
func (f *fleet) operator(t *testing.T) {
	n1 := f.Nodes["n1"]
	for _, c := range []struct {
		key, path, body string
		status          int
		text            string
	}{
		{"wrong", node.ClusterPath, "", 401, "UNAUTHORIZED"},
		{"wrong", node.ReplicasPath, "", 401, "UNAUTHORIZED"},
		{node.DevSecret, node.ReplicasPath + "?shard=64", "", 400, "0 to 63"},
		{"wrong", "/v1/nodes/n2/drain", "-", 401, "UNAUTHORIZED"},
		{node.DevSecret, "/v1/nodes/nobody/drain", "-", 404, "nobody"},
		{node.DevSecret, "/v1/nodes/nobody/undrain", "-", 404, "nobody"},
		{node.DevSecret, "/v1/nodes/nobody/remove", "-", 404, "nobody"},
		{node.DevSecret, "/v1/nodes/n2/remove", "-", 409, "n2"},
		{node.DevSecret, "/v1/nodes/nobody/safe-to-stop?wait_ms=600000", "", 404, "nobody"},
		{node.DevSecret, "/v1/nodes/n2/safe-to-stop?wait_ms=-1", "", 400, "wait_ms"},
		{node.DevSecret, "/v1/nodes/n2/drain", "", 405, "METHOD_NOT_FOUND"},
	} {
		if status, text := f.Call(n1, c.key, c.path, c.body); status != c.status || !strings.Contains(text, c.text) {
			t.Errorf("%s: %d %s, want %d and %q", c.path, status, text, c.status, c.text)
		}
	}

	f.Eventually("three equal replicas of each group", f.unequal)

	f.awaitOutput([]string{"cluster", "--api", n1.API, "--shards"}, "cluster ", "meta group led by n", "n1", "n2", "n3",
		"both", "active", "64 shards: 0 without a leader", "0 with fewer than 3 voters", "│    63 │")
	out, err := testkit.Run(t, "cluster", "--api", n1.API, "--json")
	var doc map[string]any
	if err != nil || json.Unmarshal([]byte(out), &doc) != nil {
		t.Fatalf("%v in %s", err, out)
	}
	for _, want := range []string{"cluster", "born_at", "meta", "nodes", "shards"} {
		if doc[want] == nil {
			t.Errorf("--json lacks %q", want)
		}
	}

	f.top(n1, "n1", "n2", "n3")

	if _, err := testkit.Run(t, "drain", "nobody", "--api", n1.API); testkit.ExitCode(err) != 1 ||
		!strings.Contains(err.Error(), "UNKNOWN_TARGET") {
		t.Errorf("drain of a node that does not exist: %v", err)
	}
	lead := ""
	f.Eventually("a leader of the meta group", func() string {
		doc, err := f.Describe(n1)
		if lead = doc.Meta; lead == "" {
			return fmt.Sprint("none: ", err)
		}
		return ""
	})
	f.order("drain", lead)
	f.Eventually(lead+" is drained", func() string { return f.CheckState(lead, "draining") })
	f.Eventually("what it waits for", func() string {
		if out, err := testkit.Run(t, "cluster", "--api", n1.API); err != nil ||
			!strings.Contains(out, lead+": no other core node can take its shards") {
			return fmt.Sprint(err, out)
		}
		return ""
	})
	f.order("drain", lead, "--undo")
	f.Eventually(lead+" is back", func() string { return f.CheckState(lead, "active") })
}

// awaitOutput repeats a command until it succeeds and prints all of the texts.
func (f *fleet) awaitOutput(args []string, texts ...string) {
	f.T.Helper()
	f.Eventually("the output of muster "+args[0], func() string {
		out, err := testkit.Run(f.T, args...)
		for _, want := range texts {
			if err != nil || !strings.Contains(out, want) {
				return fmt.Sprintf("no %q (%v) in:\n%s", want, err, out)
			}
		}
		return ""
	})
}

// order gives an order over n1 until it is taken: the meta group may be changing its leader.
func (f *fleet) order(args ...string) {
	f.T.Helper()
	f.Eventually("order "+strings.Join(args, " "), func() string {
		out, err := testkit.Run(f.T, append(args, "--api", f.Nodes["n1"].API)...)
		if err != nil {
			return err.Error()
		}
		if !strings.Contains(out, "request accepted") {
			return "it says " + out
		}
		return ""
	})
}

// top wants each node to tell what it does.
func (f *fleet) top(m *testkit.Member, names ...string) {
	f.T.Helper()
	f.awaitOutput([]string{"top", "--api", m.API},
		append(names, "COMMANDS/S", "SYNC P99", " MiB ", "64 shards: 0 without a leader")...)
	f.Eventually("all know the same leaders", func() string {
		status, text := f.Call(m, node.DevSecret, node.ClusterPath+"?counters", "")
		var doc node.ClusterDoc
		if status != http.StatusOK || json.Unmarshal([]byte(text), &doc) != nil || len(doc.Nodes) != len(names) {
			return text
		}
		for _, n := range doc.Nodes {
			c, first := n.Counters, doc.Nodes[0].Counters
			if c == nil || c.Members != len(names)-1 || c.Routed != 64 || c.Terms != first.Terms || c.Terms == 0 {
				return text
			}
			if t := c.Traffic; t.Gossip == 0 || t.Actor == 0 || (t.Raft == 0) != (n.Role == "edge") {
				return text
			}
		}
		return ""
	})
	f.Eventually("counters of all nodes", func() string {
		out, err := testkit.Run(f.T, "top", "--api", m.API, "--json")
		var list []struct {
			Name string
			Told bool
			RSS  int64
		}
		if err != nil || json.Unmarshal([]byte(out), &list) != nil || len(list) != len(names) {
			return fmt.Sprint(err, out)
		}
		for i, n := range list {
			if n.Name != names[i] || !n.Told || n.RSS < 1<<20 {
				return out
			}
		}
		return ""
	})
}

// edgeApart serves clients with an edge that holds nothing.
func (f *fleet) edgeApart(t *testing.T) {
	e := f.Add("e1", "--role", "edge")
	f.Start(e)
	e.WaitLine("ready listen=")
	f.Eventually("the edge is seen", func() string { return f.CheckState("e1", "active") })
	f.awaitOutput([]string{"safe-to-stop", "e1", "--api", f.Nodes["n1"].API}, "it is safe to stop e1")
	c := f.crowd(e, f.Nodes["n2"], "eve")
	f.reader(e, "u9")("first")
	f.publish(e, "through an edge")
	f.top(f.Nodes["n1"], "e1", "n1", "n2", "n3")
	c.steady()
	if status, text := f.Call(e, node.DevSecret, node.ClusterPath, ""); status < 400 ||
		!strings.Contains(text, "send the request to a core node") {
		t.Errorf("an edge answers %d %s", status, text)
	}
	if status, text := f.Call(e, node.DevSecret, node.ReplicasPath, ""); status < 400 ||
		!strings.Contains(text, "send the request to a core node") {
		t.Errorf("an edge answers %d %s", status, text)
	}
	if status, text := f.Call(e, node.DevSecret, "/v1/nodes/n1/drain", "-"); status < 400 ||
		!strings.Contains(text, "send the request to a core node") {
		t.Errorf("an edge answers %d %s", status, text)
	}
	for _, d := range c.devices {
		d.Drop()
	}
	e.Signal(syscall.SIGTERM)
	if code := e.Wait(); code != 0 {
		t.Errorf("exit code %d: %q", code, e.Lines())
	}
}

// A node alone says what it is, and takes no orders about others.
func TestOrdersToANodeAlone(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	doc := testkit.CallJSON[node.ClusterDoc](t, s, node.ClusterPath, "")
	if len(doc.Nodes) != 1 || len(doc.Shards) != 64 || doc.Nodes[0].Name != "n1" || doc.Meta != "n1" {
		t.Errorf("%+v", doc)
	}
	for shard, n := range map[string]int{"": 65, "?shard=7": 1, "?shard=meta": 1} {
		if doc := testkit.CallJSON[node.ReplicasDoc](t, s, node.ReplicasPath+shard,
			""); doc.Node != "n1" || len(doc.Replicas) != n ||
			len(doc.Replicas[0].Hash) != 16 {
			t.Errorf("%q: %+v", shard, doc)
		}
	}
	for _, path := range []string{"/v1/nodes/n1/drain", "/v1/nodes/n1/undrain", "/v1/nodes/n1/remove"} {
		info, _ := wire.CodeNotAvailable.Info()
		if status, text := testkit.Request(t, node.DevSecret, testkit.APIURL(s)+path, " "); status != info.HTTP ||
			!strings.Contains(text, "standalone") {
			t.Errorf("%s: %d %s", path, status, text)
		}
		if status, _ := testkit.Request(t, "", testkit.APIURL(s)+path, " "); status != http.StatusUnauthorized {
			t.Errorf("%s without a key: %d", path, status)
		}
	}
	if out, err := testkit.Run(t, "cluster", "--api", "http://"+s.APIAddr().String()); err != nil ||
		!strings.Contains(out, "64 with fewer than 3 voters") {
		t.Errorf("%v %s", err, out)
	}
	_, err := testkit.Run(t, "safe-to-stop", "n1", "--api", "http://"+s.APIAddr().String())
	if testkit.ExitCode(err) != 1 || !strings.Contains(err.Error(), "it is a standalone node") {
		t.Error(err)
	}
	_, err = testkit.Run(t, "drain", "n1", "--api", "http://"+s.APIAddr().String())
	if testkit.ExitCode(err) != 1 || !strings.Contains(err.Error(), "NOT_AVAILABLE") {
		t.Error(err)
	}
}

// What is counted can be scraped.
func TestMetrics(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{
		Dev: true, Data: t.TempDir(), Bind: "127.0.0.1", ClusterSecret: []string{"a secret for the test alone"},
	})
	_, text := testkit.Request(t, node.DevSecret, testkit.APIURL(s)+"/metrics", "")
	for _, want := range []string{
		"muster_raft_lag_entries 0", "muster_core_events_lost_total 0", "muster_cluster_skipped_total 0",
		"muster_core_panics_total 0", "muster_edge_panics_total 0", "muster_api_panics_total 0", // chaos reads these
	} {
		if !strings.Contains(text, "\n"+want+"\n") {
			t.Error("no", want)
		}
	}
	if !strings.Contains(text, "\ngo_gc_heap_live_bytes ") { // chaos reads it to tell leaks from garbage
		t.Error("no go_gc_heap_live_bytes")
	}
}
