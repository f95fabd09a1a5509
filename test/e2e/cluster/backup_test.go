package cluster

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"muster/actors/link"
	"muster/node"
	"muster/persistence"
	"muster/test/testkit"
	"muster/test/testkit/flake"
)

// One backup on two nodes, as an operator does who wants the cluster back: the second one does not become a cluster of
// its own beside the first. What has served once serves on, whoever comes back.
func TestRestoredTwice(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	n1, n2 := f.Add("n1", "--data", t.TempDir()), f.Add("n2", "--data", t.TempDir())
	f.Join = n1.Gossip + "," + n2.Gossip
	file := filepath.Join(t.TempDir(), "backup")
	_, _, api := testkit.Serve(t)
	if _, err := testkit.Run(t, "backup", file, "--api", api); err != nil {
		t.Fatal(err)
	}
	for _, m := range f.Nodes {
		if out, err := testkit.Run(t, "restore", file, "--data", m.Data()); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	f.Start(n1)
	n1.WaitLine("ready listen=")
	f.Start(n2)
	expectRefusal(t, n2, "but node n1 at")

	f.Stop(n1)
	f.Start(n2)
	n2.WaitLine("ready listen=")
	f.Start(n1)
	n1.WaitLine("ready listen=")
}

// Of four cores none holds all shards; a backup asked of any holds them all. What is made of it is a cluster of its
// own, with one node, that has everything and grows. A webhook's replay, asked of any core, reaches all shards.
func TestBackupOfFourCores(t *testing.T) {
	t.Parallel()
	app := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(app.Close)
	f := newFleet(t, "n1", "n2", "n3")
	n4 := f.Add("n4", "--data", t.TempDir())
	hook := []string{"--events", "--webhook", app.URL, "--webhook-secret", node.DevWebhookSecret}
	for _, name := range []string{"n1", "n2", "n3"} {
		f.Start(f.Nodes[name], hook...)
	}
	f.Nodes["n1"].WaitLine("ready listen=")
	f.Start(n4, hook...)
	n4.WaitLine("ready listen=")
	n1 := f.Nodes["n1"]
	f.publish(n1, "before the backup")
	f.Eventually("n4 holds what others do not", func() string {
		doc, err := f.Describe(n1)
		if err != nil {
			return err.Error()
		}
		for _, n := range doc.Nodes {
			if n.State != "active" || n.Holds == 0 || n.Holds == link.Shards {
				return fmt.Sprintf("%+v", n)
			}
		}
		return ""
	})
	f.acquaint(n4, "amy")
	first, err := f.Describe(n1)
	if err != nil {
		t.Fatal(err)
	}
	files := t.TempDir()
	for name, m := range f.Nodes {
		file := filepath.Join(files, name)
		f.Eventually("a backup of "+name, func() string {
			_ = os.Remove(file)
			if _, err := testkit.Run(t, "backup", file, "--api", m.API, "--api-key", node.DevSecret); err != nil {
				return err.Error()
			}
			return ""
		})
		in, err := os.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		sum, err := persistence.Restore(filepath.Join(files, name+".look"), in,
			persistence.Options{Ballast: -1, Create: &persistence.Identity{Node: 7}})
		if err := in.Close(); err != nil {
			t.Error(err)
		}
		if err != nil || sum.Groups != link.Shards+1 {
			t.Errorf("%s: a backup of %d groups, %v", name, sum.Groups, err)
		}
	}
	// The increment comes from another node than its base.
	f.publish(n1, "in the increment")
	increment := filepath.Join(files, "increment")
	f.Eventually("an incremental backup", func() string {
		if _, err := testkit.Run(t, "backup", increment, "--api", n1.API, "--incremental",
			filepath.Join(files, "n4")); err != nil {
			return err.Error()
		}
		return ""
	})
	f.replayed(n4)
	for _, m := range f.Nodes {
		m.Signal(syscall.SIGKILL)
		m.Wait()
	}
	dir := filepath.Join(t.TempDir(), "restored")
	if out, err := testkit.Run(t, "restore", filepath.Join(files, "n4"), increment, "--data", dir); err != nil {
		t.Fatal(err, out)
	}
	g := newFleet(t)
	r1 := g.Add("r1", "--data", dir)
	g.Join = r1.Gossip
	g.Start(r1)
	r1.WaitLine("ready listen=")
	g.reader(r1, "u7")("before the backup")
	r2 := g.Add("r2", "--data", t.TempDir())
	g.Start(r2)
	r2.WaitLine("ready listen=")
	g.Eventually("a cluster of two", func() string {
		doc, err := g.Describe(r2)
		if err != nil {
			return err.Error()
		}
		if doc.Cluster == first.Cluster || len(doc.Nodes) != 2 {
			return fmt.Sprintf("%s was %s; %+v", doc.Cluster, first.Cluster, doc.Nodes)
		}
		for _, s := range doc.Shards {
			if s.Leader != "r1" || strings.Join(s.Learners, " ") != "r2" {
				return fmt.Sprintf("%+v", s)
			}
		}
		return ""
	})
	g.publish(r2, "after it has grown")
	for i := range 10 {
		read := g.reader(r2, fmt.Sprint("u", i))
		read("before the backup")
		read("in the increment")
		read("after it has grown")
	}
}

// The directory of a core that was stopped in order makes a backup, however much the others write.
func TestBackupOfAStoppedCore(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3")
	n1, n3 := f.Nodes["n1"], f.Nodes["n3"]
	f.Start(n1)
	f.Start(f.Nodes["n2"])
	f.Start(n3)
	n1.WaitLine("ready listen=")
	f.store(n1, strings.Split("abcdefghijklmnopqrstuvwxyz", "")...)
	for try := 1; ; try++ {
		f.Eventually("three even cores", func() string { return f.CheckBalanced(n1, 3) })
		f.Stop(n3)
		_, err := testkit.Run(t, "backup", filepath.Join(t.TempDir(), "b"), "--data", n3.Data())
		if err == nil {
			return
		}
		// A stop waits for only a second, which a busy machine may need. Any other error fails at once.
		if try == 3 || !strings.Contains(err.Error(), "stop it cleanly") {
			t.Fatal(err)
		}
		flake.Report(t, "the backup of a stopped node failed: %v", err)
		f.Start(n3)
		n3.WaitLine("ready listen=")
	}
}

// replayed wants a replay asked of one core to reach all shards.
func (f *fleet) replayed(m *testkit.Member) {
	f.T.Helper()
	f.Eventually("a replay of all shards", func() string {
		_, text := f.Call(m, node.DevSecret, "/v1/events", "")
		_, rest, _ := strings.Cut(text, `"cursor":"`)
		cursor, _, ok := strings.Cut(rest, `"`)
		if !ok {
			return text
		}
		status, text := f.Call(m, node.DevSecret, "/v1/events/replay", fmt.Sprintf(`{"cursor":%q}`, cursor))
		if status != 200 || !strings.Contains(text, `"complete":true`) || !strings.Contains(text, `"shards":64`) {
			return fmt.Sprint(status, " ", text)
		}
		return ""
	})
}
