package files

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"muster/internal/bucket"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func wantText(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("want %q in: %s", part, got)
		}
	}
}

func serverOf(t *testing.T, m *testkit.Member) server {
	return server{t: t, url: m.URL, api: m.API, base: httpBase(m.URL)}
}

func emptyBucket(t *testing.T, s3 *testkit.S3, prefix string) {
	t.Helper()
	client := bucket.New(s3.Config(prefix))
	defer client.Close()
	for _, key := range s3.Keys(prefix) {
		if err := client.Delete(t.Context(), key); err != nil {
			t.Fatal(err)
		}
	}
}

// witness stands between a copy and all that is outside it: both buckets and the backend.
type witness struct {
	flags    []string
	promoted atomic.Bool // until then, any write or call fails the test
	called   atomic.Bool
}

func newWitness(t *testing.T, s3 *testkit.S3, prefix string) *witness {
	w := &witness{}
	observe := func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodGet && r.Method != http.MethodHead && !w.promoted.Load() {
			t.Errorf("the copy has sent %s %s", r.Method, r.URL.Path)
		}
		return false
	}
	backend := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
		observe(to, r)
		w.called.CompareAndSwap(false, r.URL.Path == "/events")
		_, _ = io.WriteString(to, `{"allow":true}`)
	}))
	t.Cleanup(backend.Close)
	proxy := newSite(t, s3, prefix+"/backups")
	proxy.intercept.Store(&observe)
	settings, err := os.ReadFile(proxy.config)
	if err != nil {
		t.Fatal(err)
	}
	location := strings.Fields(string(settings))[1]
	w.flags = append(s3.Flags(prefix+"/files"), "--file-store", strings.TrimSuffix(location, "backups")+"files",
		"--config", proxy.config, "--backup-interval", "1s", "--backup-keep", "1s", "--room-events", "*",
		"--webhook", backend.URL+"/events", "--webhook-secret", node.DevWebhookSecret,
		"--check-hook", backend.URL+"/check", "--check-rooms", "team:allow")
	return w
}

// drillBesideProduction starts a restored cluster of three nodes without telling it that it is a copy.
func drillBesideProduction(t *testing.T, s3 *testkit.S3) {
	site := newSite(t, s3, "drill/backups")
	production, url, api := testkit.Serve(t, append(s3.Flags("drill/files"), "--config", site.config,
		"--backup-interval", "1s", "--data", t.TempDir())...)
	s := server{t: t, url: url, api: api, base: httpBase(url)}
	erin := s.connect("erin")
	room := s.connect("ann").createRoom("team", "", "erin")
	offset := erin.send("", in(room), erin.upload(in(room), "erin's picture"))
	site.awaitBackup(api)
	wantText(t, site.run("", "rehearse", "--identity", site.identity), "read 1 attachment", "ok: ")

	c := testkit.NewCluster(t, "n1", "n2", "n3")
	outside := newWitness(t, s3, "drill")
	site.run("", "restore", "--identity", site.identity, "--data", c.Nodes["n1"].Data())
	later := erin.send("", in(room), erin.upload(in(room), "a later picture"))
	site.run("is a copy", append([]string{"files", "prune", "--yes", "--data", c.Nodes["n1"].Data()},
		s3.Flags("drill/files")...)...)
	for _, m := range c.Nodes {
		c.Start(m, outside.flags...)
	}
	for _, m := range c.Nodes {
		m.WaitReady()
	}
	drill := serverOf(t, c.Nodes["n2"])
	ann := drill.connect("ann")
	ann.wantContent(in(room), offset, "erin's picture")
	ann.say(room, "this is a drill")
	ann.call("NOT_AVAILABLE", `"upload":{NEW_ID,%s,"name":"a","size":8}`, in(room))
	drill.erase("erin")
	site.run("is a copy", "purge", "--api", drill.api)
	site.run("still running", "promote", "--api", drill.api)
	erin.wantContent(in(room), offset, "erin's picture")
	erin.wantContent(in(room), later, "a later picture")

	s.erase("ann")
	site.awaitLedger(1, 0)
	production.Kill()
	site.run("has erased users", "promote", "--api", drill.api)
	wantText(t, site.run("", "cluster", "--api", drill.api), "is a copy")
	outside.promoted.Store(true)
	site.run("", "promote", "--force", "--api", drill.api)
	site.await("the webhook", outside.called.Load)
	site.awaitBackup(drill.api)
	for _, m := range c.Nodes {
		m.WaitLine("no longer a copy")
	}
	ann.send("", in(room), ann.upload(in(room), "a new picture"))
}

// loseDisksAndFiles restarts three nodes without their disks and without the content of their file bucket.
func loseDisksAndFiles(t *testing.T, s3 *testkit.S3) {
	const files = "total/files"
	site := newSite(t, s3, "total/backups")
	c := testkit.NewCluster(t, "n1", "n2", "n3")
	startAll := func(more ...string) {
		for _, m := range c.Nodes {
			c.Start(m, slices.Concat(s3.Flags(files), []string{"--config", site.config}, more)...)
		}
	}
	awaitAll := func() server {
		for _, m := range c.Nodes {
			m.WaitReady()
		}
		return serverOf(t, c.Nodes["n3"])
	}
	startAll("--backup-interval", "1s")
	s := awaitAll()
	ann := s.connect("ann")
	erin := s.connect("erin")
	room := ann.createRoom("team", "", "erin")
	offset := ann.send("", in(room), ann.upload(in(room), "a picture"))
	erin.send("", in(room), erin.upload(in(room), "erin's picture"))
	before := site.awaitBackup(s.api)
	site.refuse(".sha256") // no backup knows of the erasure
	s.erase("erin")
	site.awaitLedger(1, 0)
	for _, m := range c.Nodes {
		m.Kill()
		if err := os.RemoveAll(m.Data()); err != nil {
			t.Fatal(err)
		}
	}
	emptyBucket(t, s3, files)
	site.intercept.Store(nil)

	startAll()
	for _, m := range c.Nodes {
		wantText(t, m.WaitLine("stays out of service"), "BACKUP_FOUND", "backup-if-empty")
	}
	for _, m := range c.Nodes {
		m.Kill()
	}
	startAll("--backup-if-empty", "restore", "--backup-identity", site.identity)
	s = awaitAll()
	ann = s.connect("ann")
	ann.wantContent(in(room), offset, "a picture")
	stored := slices.DeleteFunc(s3.Keys(files), func(key string) bool { return filepath.Dir(key) == "app-_probe" })
	if history := s.history(room); len(stored) != 1 || strings.Contains(history, "erin") {
		t.Errorf("the erased user is back: %v, %s", stored, history)
	}

	emptyBucket(t, s3, files)
	site.await("muster files restore", func() bool { // it fails if a leader moves meanwhile
		_, err := testkit.Run(t, "files", "restore", "--api", s.api)
		return err == nil
	})
	ann.wantContent(in(room), offset, "a picture")

	ann.call("", `"room.end":{NEW_ID,%s}`, in(room))
	emptyBucket(t, s3, files)
	out := site.run("", "restore", "--room", room, "--at", before, "--identity", site.identity, "--api", s.api)
	wantText(t, out, "usable files: 1")
}

// refillAfterAnOutage restores a node while the copies of its attachments cannot be read, and restarts it.
func refillAfterAnOutage(t *testing.T, s3 *testkit.S3) {
	site := newSite(t, s3, "late/backups")
	s := server{t: t}
	var p *testkit.Process
	serve := func(data string) {
		p, s.url, s.api = testkit.Serve(t, append(s3.Flags("late/files"), "--config", site.config,
			"--backup-interval", "1s", "--data", data)...)
	}
	serve(t.TempDir())
	ann := s.connect("ann")
	room := in(ann.createRoom("team", ""))
	offset := ann.send("", room, ann.upload(room, "a picture"))
	site.awaitBackup(s.api)
	p.Kill()
	emptyBucket(t, s3, "late/files")

	data := t.TempDir()
	site.run("", "restore", "--identity", site.identity, "--data", data)
	site.intercept.Store(new(func(w http.ResponseWriter, r *http.Request) bool {
		denied := strings.Contains(r.URL.Path, "/backups/files/")
		if denied {
			w.WriteHeader(http.StatusForbidden)
		}
		return denied
	}))
	serve(data)
	p.Kill()
	serve(data)
	site.intercept.Store(nil)
	wait.Until(t, "the attachment", func() bool { return len(s3.Keys("late/files/app-default")) == 1 })
	s.connect("ann").wantContent(room, offset, "a picture")
}

// chatDuringARefill restores a node whose attachments come back slowly, and one of them not at all.
func chatDuringARefill(t *testing.T, s3 *testkit.S3) {
	site := newSite(t, s3, "slow/backups")
	s := server{t: t}
	var p *testkit.Process
	serve := func(data string) {
		p, s.url, s.api = testkit.Serve(t, append(s3.Flags("slow/files"), "--config", site.config,
			"--backup-interval", "1s", "--data", data)...)
	}
	serve(t.TempDir())
	ann := s.connect("ann")
	const pictures = 12
	var room string
	for range pictures { // in several shards
		room = in(ann.createRoom("team", ""))
		ann.send("", room, ann.upload(room, "a picture"))
	}
	site.awaitBackup(s.api)
	p.Kill()
	emptyBucket(t, s3, "slow/files")

	data := t.TempDir()
	site.run("", "restore", "--identity", site.identity, "--data", data)
	stalled, resume := context.WithCancel(t.Context())
	defer resume()
	var denied atomic.Pointer[string]
	site.intercept.Store(new(func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.Contains(r.URL.Path, "/backups/files/") {
			return false
		}
		<-stalled.Done()
		denied.CompareAndSwap(nil, &r.URL.Path)
		if *denied.Load() != r.URL.Path {
			return false
		}
		w.WriteHeader(http.StatusForbidden)
		return true
	}))
	restored := func() int { return len(s3.Keys("slow/files/app-default")) }
	serve(data)
	ann = s.connect("ann")
	ann.call("", `"send":{NEW_ID,%s,"body":"is anyone there?"}`, room)
	if p.WaitLine("until they are restored"); strings.Contains(p.Output(), "cannot restore all") || restored() > 0 {
		t.Errorf("the node has waited for the outcome of the refill:\n%s", p.Output())
	}

	resume()
	p.WaitLine("cannot restore all attachments yet")
	if got := restored(); got != pictures-1 {
		t.Errorf("%d of %d attachments are back after the first attempt, want all but one", got, pictures)
	}
	site.intercept.Store(nil)
	wait.Until(t, "the last attachment", func() bool { return restored() == pictures })
}
