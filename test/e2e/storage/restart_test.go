package storage

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	sdk "muster/clients/go"
	"muster/node"
	"muster/test/testkit"
)

// A restart forgets nothing that a user was told is kept.
func TestRestartKeepsWhatUsersOwn(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p, url, api := testkit.Serve(t, "--data", dir, "--events", "--grace-gone", "0s")
	ann := testkit.Connect(t, url, "ann", "d1", "")
	ann.Command(`"status":{"state":"dnd","text":"writing"}`)
	ann.Command(`"claim":{"id":"trip","source":"calendar","state":"away","text":"away","ttl_ms":3600000}`)
	ann.Command(`"audience":{"last_seen":{"rule":"nobody"}}`)
	ann.Command(`"block":{"add":["mallory"]}`)
	ann.Command(`"contact":{"user":"bob","action":"subscribe"}`)
	ann.Command(`"device":{"provider":"fcm","token":"tok"}`)
	bob := testkit.Connect(t, url, "bob", "d1", "")
	bob.Command(`"contact":{"user":"ann","action":"approve"}`)
	eve := testkit.Connect(t, url, "eve", "d1", "")
	eve.Command(`"status":{"state":"invisible"}`)
	gone := testkit.Connect(t, url, "gone", "d1", "")
	gone.Command(`"bye":{}`)
	ids := storeFor(t, api, "carl", 7)
	phone := new(sdk.MemoryPosition)
	first := (&campaign{t: t, url: url}).outboxOf("carl", "phone", phone, 3) // reads three, then goes
	testkit.Call(t, api, "/v1/users/dan/revoke", `{}`)
	before := explained(t, api)
	p.Signal(syscall.SIGTERM)
	if code := p.Wait(); code != 0 {
		t.Fatalf("exit code %d: %q", code, p.Lines())
	}

	_, url, api = testkit.Serve(t, "--data", dir, "--events", "--grace-gone", "0s")
	after := explained(t, api)
	for user, doc := range before {
		for _, part := range []string{"claims", "rules", "invisible", "contacts", "blocked"} {
			if was, is := member(t, doc, part), member(t, after[user], part); was != is {
				t.Errorf("%s: %s was %s, is %s", user, part, was, is)
			}
		}
	}
	ann = testkit.Connect(t, url, "ann", "d1", "")
	if self := ann.Self(); !strings.Contains(self, `"writing"`) || !strings.Contains(self, `"trip"`) ||
		!strings.Contains(self, `"nobody"`) {
		t.Errorf("ann's own view after the restart: %s", self)
	}
	eve = testkit.Connect(t, url, "eve", "d1", "")
	if self := eve.Self(); !strings.Contains(self, `"invisible":true`) {
		t.Errorf("eve's own view after the restart: %s", self)
	}
	contacts := ann.Request(`"contacts":{}`)
	if !strings.Contains(contacts, `"bob"`) || !strings.Contains(contacts, `"mallory"`) ||
		!strings.Contains(contacts, `"blocked":true`) {
		t.Errorf("contacts after the restart: %s", contacts)
	}
	if seen := testkit.Call(t, api, "/v1/presence", `{"users":["gone"]}`); !strings.Contains(seen, "last_seen") {
		t.Errorf("last seen after the restart: %s", seen)
	}
	d, _, err := testkit.Dial(t, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	d.Send(`{"id":1,"connect":{"token":"` + testkit.Token(t, "dan") + `","device_id":"d"}}`)
	if code := d.CloseCode(); code != 4505 && code != 4504 {
		t.Errorf("a revoked token is let in after the restart: close code %d", code)
	}
	rest := (&campaign{t: t, url: url}).outboxOf("carl", "phone", phone, 4)
	if got := strings.Join(append(first, rest...), " "); got != strings.Join(ids, " ") {
		t.Errorf("carl's phone got %s, want %s", got, ids)
	}
}

// A backup of a running server becomes a cluster of its own, with other epochs.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p, url, api := testkit.Serve(t, "--data", dir)
	ann := testkit.Connect(t, url, "ann", "d1", "")
	ann.Command(`"status":{"state":"dnd","text":"kept"}`)
	ids := storeFor(t, api, "carl", 5)
	epoch := epochOf(t, url, "carl")

	file := filepath.Join(t.TempDir(), "b")
	if out, err := testkit.Run(t, "backup", file, "--api", api, "--api-key", node.DevSecret); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := testkit.Run(t, "backup", file, "--api", api, "--api-key", node.DevSecret); testkit.ExitCode(err) != 2 {
		t.Errorf("a file that exists: %v", err)
	}
	if _, err := testkit.Run(t, "backup", file+"2", "--api", api, "--api-key", "wrong"); testkit.ExitCode(err) != 1 {
		t.Errorf("a wrong key: %v", err)
	}
	p.Signal(syscall.SIGTERM)
	p.Wait()
	if out, err := testkit.Run(t, "backup", file+"3", "--data", dir); err != nil {
		t.Fatalf("offline: %v: %s", err, out)
	}

	for _, from := range []string{file, file + "3"} {
		restored := filepath.Join(t.TempDir(), "new")
		if out, err := testkit.Run(t, "restore", from, "--data", restored); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if _, err := testkit.Run(t, "restore", from, "--data", restored); testkit.ExitCode(err) != 1 ||
			!strings.Contains(err.Error(), "STORE_NOT_EMPTY") {
			t.Errorf("restore into a directory that is not empty: %v", err)
		}
		was, is := testkit.Identity(t, dir), testkit.Identity(t, restored)
		if was.Cluster == is.Cluster || was.Node == is.Node || was.Store == is.Store {
			t.Errorf("identity %+v of what was restored from %+v", is, was)
		}
		p, url, api := testkit.Serve(t, "--data", restored)
		ann := testkit.Connect(t, url, "ann", "d1", "")
		if self := ann.Self(); !strings.Contains(self, `"kept"`) {
			t.Errorf("own view: %s", self)
		}
		expectStored(t, url, "carl", ids)
		if now := epochOf(t, url, "carl"); now == epoch {
			t.Errorf("the epoch is still %s", now)
		}
		if again := storeFor(t, api, "carl", 1); len(again) != 1 {
			t.Error("nothing can be stored")
		}
		p.Signal(syscall.SIGKILL)
		p.Wait()
	}
	damaged := file + "4"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write(t, damaged, data[:len(data)-10])
	if _, err := testkit.Run(t, "restore", damaged, "--data",
		filepath.Join(t.TempDir(), "new")); testkit.ExitCode(err) != 1 ||
		!strings.Contains(err.Error(), "BACKUP_INVALID") {
		t.Errorf("a backup that is cut off: %v", err)
	}
}

func epochOf(t *testing.T, url, user string) string {
	t.Helper()
	d := testkit.Connect(t, url, user, uuid.NewString(), "", `"outbox":{}`)
	defer d.Drop()
	var epoch string
	d.Await("outbox", func() bool {
		for _, l := range d.Raw {
			if _, rest, ok := strings.Cut(l, `"outbox":{"epoch":"`); ok {
				epoch, _, _ = strings.Cut(rest, `"`)
			}
		}
		return epoch != ""
	})
	return epoch
}

func TestInspect(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	servedData(t, dir, func(api string) { storeFor(t, api, "carl", 5) })
	out, err := testkit.Run(t, "inspect", "--data", dir, "--user", "carl")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"cluster ", "n1", "meta", "shard 63", "outbox entry", "dedupe", `{"n":4}`} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
	if strings.Contains(out, "unreadable") || strings.Contains(out, "unknown") {
		t.Errorf("rows that cannot be read:\n%s", out)
	}
	out, err = testkit.Run(t, "inspect", "--data", dir, "--user", "carl", "--json")
	if err != nil || !strings.Contains(out, `"kind":"outbox entry","rows":5`) ||
		!strings.Contains(out, `"erasure":"with_owner,swept","export":true`) ||
		!strings.Contains(out, `"erasure":"with_owner,swept","export":false`) {
		t.Errorf("%v: %s", err, out)
	}
	if _, err := testkit.Run(t, "inspect", "--data", t.TempDir()); testkit.ExitCode(err) != 1 ||
		!strings.Contains(err.Error(), "STORE_NOT_BORN") {
		t.Errorf("an empty directory: %v", err)
	}
}

// explained is what explain says of the users of TestRestartKeepsWhatUsersOwn.
func explained(t *testing.T, api string) map[string]string {
	docs := map[string]string{}
	for _, user := range []string{"ann", "bob", "eve"} {
		docs[user] = testkit.Call(t, api, "/v1/explain/"+user, "")
	}
	return docs
}

// member is the value of a member of the activation that explain shows, as text.
func member(t *testing.T, doc, name string) string {
	t.Helper()
	var explained struct{ Activation map[string]json.RawMessage }
	if err := json.Unmarshal([]byte(doc), &explained); err != nil || explained.Activation[name] == nil {
		t.Fatalf("no %s in %s: %v", name, doc, err)
	}
	return string(explained.Activation[name])
}

// Browsers that have subscribed are of no use to a server with another key.
func TestTheVAPIDKeyIsInBackups(t *testing.T) {
	t.Parallel()
	file, restored := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	_, _, api := testkit.Serve(t, "--push")
	key := testkit.CallMethod(t, http.MethodGet, api+"/v1/webpush/key", "")
	if err := os.WriteFile(file, []byte(testkit.CallMethod(t, http.MethodGet, api+"/v1/backup", "")),
		0o600); err != nil {
		t.Fatal(err)
	}
	if code := testkit.Start(t, "restore", file, "--data", restored).Wait(); code != 0 {
		t.Fatalf("restore ended with %d", code)
	}
	_, _, api = testkit.Serve(t, "--push", "--data", restored)
	if again := testkit.CallMethod(t, http.MethodGet, api+"/v1/webpush/key", ""); again != key {
		t.Fatalf("the key was %s, and is %s", key, again)
	}
}
