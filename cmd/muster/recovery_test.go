package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"muster/node"
	"muster/node/backups"
	"muster/node/push/native/providertest"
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

//muster:race release overloads its nodes unless it runs alone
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

//muster:race release overloads its nodes unless it runs alone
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

//muster:race release overloads its nodes unless it runs alone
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

//muster:race release overloads its nodes unless it runs alone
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

//muster:race release overloads its nodes unless it runs alone
func TestCopySendsNoPushUntilItIsPromoted(t *testing.T) {
	t.Parallel()
	b, n := newBackedUp(t)
	n.Stop()
	provider := providertest.Start(t, 0)
	cfg := b.config(b.restore())
	cfg.APNs = provider.APNs()
	cfg.Copy = true
	api := testkit.StartNode(t, cfg).APIURL()
	testkit.Call(t, api, "/v1/users/ann/devices/phone", `{"provider":"apns","token":"a1"}`)
	testkit.Call(t, api, "/v1/rooms/team:1/messages?user=ray", `{"body":1,"preview":"a drill"}`)
	wait.Until(t, "the decision to push", func() bool {
		return strings.Contains(testkit.Call(t, api, "/v1/events?types=push.request", ""), "a drill")
	})
	if answer := testkit.Call(t, api, "/v1/users/ann/push/test", "{}"); !strings.Contains(answer, "is a copy") {
		t.Error("a test push got", answer)
	}

	// An owner that starts only now has time to decide on a push and deliver it.
	control := testkit.StartNode(t, node.Config{Dev: true, APNs: provider.APNs()}).APIURL()
	testkit.Call(t, control, "/v1/users/ann/devices/phone", `{"provider":"apns","token":"b2"}`)
	testkit.Call(t, control, "/v1/publish", fmt.Sprintf(`{"users":["ann"],"client_id":%q,"body":1}`,
		uuid.Must(uuid.NewV7())))
	wait.Until(t, "the owner's push", func() bool { return len(provider.Accepted("b2")) > 0 })
	if sent := provider.Accepted("a1"); len(sent) > 0 {
		t.Fatalf("the copy has sent %+v", sent)
	}

	b.run("promote", "--api", api)
	wait.Until(t, "the push that was held back", func() bool { return len(provider.Accepted("a1")) > 0 })
}

//muster:race release overloads its nodes unless it runs alone
func TestFirstIncrementAfterARestartHasOnlyTheChanges(t *testing.T) {
	t.Parallel()
	const rooms = 20
	b := backedUp{t, t.TempDir()}
	cfg := b.config(t.TempDir())
	n := testkit.StartNode(t, node.Config{Dev: true, Data: cfg.Data})
	send := func(room int, text string) {
		testkit.Call(t, n.APIURL(), fmt.Sprintf("/v1/rooms/team:%d/messages", room), fmt.Sprintf(`{"body":%q}`, text))
	}
	for room := range rooms {
		testkit.Call(t, n.APIURL(), "/v1/rooms", fmt.Sprintf(`{"room":"team:%d"}`, room))
		noise := make([]byte, 3000)
		_, _ = rand.Read(noise) // never fails
		send(room, fmt.Sprintf("%x", noise))
	}
	n.Stop()
	n = b.serve(cfg.Data)
	for room := range rooms {
		send(room, "short")
	}
	n.Stop()
	cfg.BackupInterval = time.Second
	testkit.StartNode(t, cfg)
	var sums []string
	wait.Until(t, "an increment", func() bool {
		sums, _ = filepath.Glob(b.location + "/backups/*/*/*-after-*.sha256")
		return len(sums) > 0
	})
	increment, err := os.ReadFile(strings.TrimSuffix(sums[0], ".sha256"))
	if err != nil || len(increment) > 40_000 { // the earlier messages alone have 60 KB
		t.Errorf("the increment has %d bytes: %v", len(increment), err)
	}
	b.run("verify", b.location)
}
