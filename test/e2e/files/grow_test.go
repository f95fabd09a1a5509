package files

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/actors/link"
	"muster/test/testkit"
)

// run runs a command, and requires its exit code and a part of its output or error.
func run(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	out, err := testkit.Run(t, args...)
	if testkit.ExitCode(err) != code || !strings.Contains(fmt.Sprint(out, err), text) {
		t.Fatalf("muster %s: %s%v; want exit code %d and %q", strings.Join(args, " "), out, err, code, text)
	}
}

// testGrowth follows the manual from a single node with local files, through a restore, to three nodes with a bucket.
func testGrowth(t *testing.T, s3 *testkit.S3) {
	c, dir := testkit.NewCluster(t), t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	old, url, api := testkit.Serve(t, "--data", at("old"))
	s := server{t: t, url: url, base: api}
	ann := s.connect("ann")
	id := ann.createRoom("team", "", "bob", "cat")
	room, files := in(id), map[string]string{}
	first := ann.send("", room, ann.upload(room, "first"))
	run(t, 0, "", "backup", at("full"), "--api", api)
	second := ann.send("", room, ann.upload(room, "second"))
	for _, name := range []string{"bob", "cat"} {
		u := s.connect(name)
		files[name] = u.upload(room, "of "+name)
		u.send("", room, files[name])
	}
	run(t, 0, "", "backup", at("next"), "--incremental", at("full"), "--api", api)
	run(t, 0, "4 local attachments", "usage", "--api", api)
	for query, want := range map[string]bool{"": true, "?no_files=true": false} {
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			r := fetch(t, method, api, "/v1/backup"+query, nil, "Authorization", "Bearer muster-dev")
			if r.status != http.StatusOK || strings.Contains(r.body, "of bob") != want {
				t.Errorf("%s /v1/backup%s: status %d, want files: %v", method, query, r.status, want)
			}
		}
	}
	old.Kill()
	run(t, 0, "", "restore", at("full"), at("next"), "--data", at("data"))
	run(t, 0, "local attachments: 4 files", "inspect", "--data", at("data"))

	n1 := c.Add("n1", "--data", at("data"), "--bind", "127.0.0.1")
	c.Join = n1.Gossip
	start := func(m *testkit.Member, flags ...string) {
		m.Process = testkit.Start(t, slices.Concat(m.Args, flags)...)
		m.WaitReady()
	}
	start(n1)
	s = server{t: t, url: n1.URL, base: n1.API, keys: func() []string { return localKeys(at("data")) }}
	ann = s.connect("ann")
	ann.wantContent(room, first, "first")
	third := ann.send("", room, ann.upload(room, "third"))
	erase := func(user string) {
		testkit.CallMethod(t, http.MethodDelete, n1.API+"/v1/users/"+user+"?messages=erase", "")
	}
	erase("bob")
	run(t, 0, "purged n1", "purge", "--api", n1.API)
	if s.has(files["bob"]) {
		t.Fatal("an erased user's file is on disk after a purge")
	}
	orphan := filepath.Join(at("data"), "files", link.FileKey("default", id, files["cat"][:2]+strings.Repeat("a", 22)))
	if err := os.WriteFile(orphan, []byte("of nobody"), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t, 1, "muster files prune", "purge", "--api", n1.API)
	run(t, 0, "purged n1", "purge", "--no-files", "--api", n1.API)

	n2, n3, join := c.Add("n2", "--data", at("n2")), c.Add("n3", "--data", at("n3")), []string{"--join", c.Join}
	start(n2, join...) // too early
	run(t, 1, "local_files", "files", "check", "--api", n1.API)
	ann.call("NOT_AVAILABLE", `"upload":{NEW_ID,%s,"name":"a","size":1}`, room)
	ann.wantContent(room, third, "third")
	erase("cat")
	run(t, 1, "a cluster needs a bucket", "purge", "--api", n1.API)
	c.Stop(n2)

	flags := s3.Flags("grown")
	move := slices.Concat([]string{"files", "move", "--data", at("data")}, flags)
	run(t, 1, "stop the server", move...)
	c.Stop(n1)
	run(t, 1, "the secret key is wrong", append(move, "--file-secret-key", "wrong")...)
	run(t, 1, "moved 3 files", move...)
	run(t, 0, "unknown app-default/", slices.Concat([]string{"files", "prune", "--yes"}, move[2:])...)
	run(t, 0, "moved 0 files", move...)
	if local, moved := s.keys(), s3.Keys("grown"); len(local) != 0 || len(moved) != 3 {
		t.Fatalf("the directory has %v, and the bucket %v", local, moved)
	}
	for _, m := range []*testkit.Member{n1, n2, n3} {
		m.Process = testkit.Start(t, slices.Concat(m.Args, flags, join)...)
	}
	for _, m := range []*testkit.Member{n1, n2, n3} {
		m.Timeout = testkit.LongTimeout
		m.WaitReady()
		s.url = m.URL
		ann = s.connect("ann")
		for offset, content := range map[uint64]string{first: "first", second: "second", third: "third"} {
			ann.wantContent(room, offset, content)
		}
	}
	c.Eventually("a purge to succeed", func() string {
		if _, err := testkit.Run(t, "purge", "--api", n3.API); err != nil {
			return err.Error()
		}
		return ""
	})
}
