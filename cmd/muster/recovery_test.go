package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/node"
	"muster/node/backups"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// backedUp is a backup location with a room of ann, erin and ray.
type backedUp struct {
	t        *testing.T
	location string
}

func newBackedUp(t *testing.T) (backedUp, *node.Node) {
	b := backedUp{t, t.TempDir()}
	data := t.TempDir()
	n := testkit.StartNode(t, node.Config{Dev: true, Data: data})
	testkit.Call(t, n.APIURL(), "/v1/rooms", `{"room":"team:1","members":["ann","erin","ray"]}`)
	n.Stop()
	return b, b.serve(data)
}

func (b backedUp) config(data string) node.Config {
	return node.Config{Dev: true, Data: data, BackupLocation: b.location}
}

func (b backedUp) describe(n *node.Node) node.ClusterDoc {
	return testkit.CallJSON[node.ClusterDoc](b.t, n, node.ClusterPath, "")
}

func (b backedUp) serve(data string) *node.Node {
	n := testkit.StartNode(b.t, b.config(data))
	wait.Until(b.t, "a backup", func() bool { return b.describe(n).Backup.LastAt != 0 })
	return n
}

func (b backedUp) run(args ...string) string {
	b.t.Helper()
	out, err := testkit.Run(b.t, args...)
	if err != nil {
		b.t.Fatal(args, err)
	}
	return out
}

func (b backedUp) restore(flags ...string) (data string) {
	data = b.t.TempDir()
	b.run(append([]string{"restore", b.location, "--data", data}, flags...)...)
	return data
}

func (b backedUp) hasMember(n *node.Node, user string) bool {
	return strings.Contains(testkit.Call(b.t, n.APIURL(), "/v1/rooms/team:1/members", ""), fmt.Sprintf("%q", user))
}

func TestSkippedErasuresStayUndone(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	testkit.CallMethod(t, "DELETE", n.APIURL()+"/v1/users/erin", "")
	end := time.Now().Add(100 * time.Millisecond)
	wait.Until(t, "the end of the period", func() bool { return time.Since(end) > 100*time.Millisecond })
	testkit.CallMethod(t, "DELETE", n.APIURL()+"/v1/users/ray", "")
	n.Stop()
	skip := "--skip-erasures=1h/" + end.Format(backups.TimeFormat)
	out := b.run("rehearse", b.location, skip)
	for _, want := range []string{": 1 erasure (", "skips 1 erasure"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in: %s", want, out)
		}
	}
	for _, flags := range [][]string{{skip}, nil} {
		n = b.serve(b.restore(flags...))
		if !b.hasMember(n, "erin") || b.hasMember(n, "ray") {
			t.Errorf("after a restore with %v, want erin, but not ray", flags)
		}
		n.Stop()
	}
}

func TestTakeoverRepeatsErasuresSinceTheRestore(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	data := b.restore()
	testkit.CallMethod(t, "DELETE", n.APIURL()+"/v1/users/erin", "")
	n.Stop()
	if n = b.serve(data); b.hasMember(n, "erin") || !b.hasMember(n, "ann") {
		t.Error("want ann, but not erin")
	}
}

func TestEmptyNodeFindsBackups(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	n.Stop()
	cfg := b.config(t.TempDir())
	n, err := node.Start(t.Context(), cfg)
	if err == nil {
		n.Stop()
	}
	if !strings.Contains(fmt.Sprint(err), "BACKUP_FOUND") {
		t.Fatal("got", err)
	}
	cfg.BackupIfEmpty = "restore"
	if !b.hasMember(testkit.StartNode(t, cfg), "ann") {
		t.Error("the room was not restored")
	}
	cfg = b.config(t.TempDir())
	cfg.BackupIfEmpty = "fresh"
	testkit.StartNode(t, cfg).Stop()
	b.serve(cfg.Data) // it shares the location from now on
}

func TestOnlyPromotionEndsACopy(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	original, _ := n.Dir()
	n.Stop()
	cfg := b.config(b.restore())
	restart := func(told, want bool) {
		t.Helper()
		n.Stop()
		cfg.Copy = told
		n = testkit.StartNode(t, cfg)
		if got := b.describe(n).Copy; got != want {
			t.Fatalf("copy is %t", got)
		}
	}
	restart(true, true)
	restart(false, true)
	b.run("promote", "--api", n.APIURL())
	restart(true, false)

	cfg.Data = original
	restart(true, true)
	restart(false, false)
}

func TestDirectoryWithCredentialsIsNoGoodBackup(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	data, _ := n.Dir()
	n.Stop()
	cfg := b.config(data)
	cfg.BackupAccessKey = "key"
	if doc := b.describe(testkit.StartNode(t, cfg)).Backup; doc.LastAt != 0 || !strings.Contains(doc.Error, "local") {
		t.Errorf("%+v", doc)
	}
}
