package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	sdk "muster/clients/go"
	"muster/edge/auth"
)

// oldData is what the first release stored: a data directory as a kill -9 left it, a backup of the same moment, and
// what the API had answered just before. Its server kept outboxes and events for 720h.
const oldData = "testdata/0349bb2"

type oldAnswers struct {
	Made    int64                     // unix ms
	IDs     []string                  // client ids of carl's outbox, without those that each device had read
	ID      string                    // client id of what was published to ann and bob
	Answers map[string]map[string]any // by path
}

// What the first release stored opens whole, as it is and from its backup.
func TestOldDataOpens(t *testing.T) {
	text, err := os.ReadFile(oldData + "/answers.json")
	var was oldAnswers
	if err == nil {
		err = json.Unmarshal(text, &was)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Run("data directory", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		if err := os.CopyFS(dir, os.DirFS(oldData+"/data")); err != nil {
			t.Fatal(err)
		}
		was.expect(t, dir, "")
	})
	t.Run("backup", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		if out, err := command("restore", oldData+"/backup", "--data", dir); err != nil {
			t.Fatal(out, err)
		}
		was.expect(t, dir, "epoch") // a new one, for devices to notice the restore
	})
}

// expect compares all that is kept, but for one member.
func (was oldAnswers) expect(t *testing.T, dir, but string) {
	_, url, api := serveChild(t, "--data", dir, "--clock-file", clockAt(t, was.Made), "--events", "--events-keep",
		"720h", "--outbox-ttl", "720h")
	for path, want := range was.Answers {
		var is map[string]any
		if err := json.Unmarshal([]byte(call(t, api, path, "")), &is); err != nil {
			t.Fatal(err)
		}
		if before, after := keptOf(path, want, but), keptOf(path, is, but); !reflect.DeepEqual(before, after) {
			t.Errorf("%s was\n%v\nis\n%v", path, before, after)
		}
	}
	if got := outboxOfOld(t, url, "carl", len(was.IDs)); !slices.Equal(got, was.IDs) {
		t.Errorf("carl's outbox has %v, want %v", got, was.IDs)
	}
	call(t, api, "/v1/publish", fmt.Sprintf(`{"users":["ann"],"client_id":%q,"body":{"text":"again"}}`, was.ID))
	if got := call(t, api, "/v1/users/ann/outbox", ""); !strings.Contains(got, `"head":1,`) {
		t.Errorf("a client id that was used before the upgrade is taken for a new one: %s", got)
	}
}

// clockAt is the file for a clock that says a second after a time: what is stored has an end.
func clockAt(t *testing.T, ms int64) string {
	file := filepath.Join(t.TempDir(), "clock")
	if err := os.WriteFile(file, []byte((time.Second - time.Since(time.UnixMilli(ms))).String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The first release did not tell users who names them. Those who named xena under it forget her all the same when she
// is erased: rolf in a rule, gwen in a grant, carl who has approved her in advance, and wim, for whom she waits.
func TestEraseReachesOldNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.CopyFS(dir, os.DirFS(oldData+"/named")); err != nil {
		t.Fatal(err)
	}
	_, _, api := serveChild(t, "--data", dir, "--clock-file", clockAt(t, 1797997458890))
	names := map[string]string{"explain/rolf?watcher=xena": `"rule only: listed"`,
		"explain/gwen?watcher=xena": `"grant"`, "users/carl/contacts": `"xena"`, "explain/wim": `"deadline"`}
	for path, name := range names {
		if doc := call(t, api, "/v1/"+path, ""); !strings.Contains(doc, name) {
			t.Fatalf("%s is without %s: %s", path, name, doc)
		}
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, api+"/v1/users/xena", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+devSecret)
	if resp, err := http.DefaultClient.Do(req); err != nil || resp.Body.Close() != nil ||
		resp.StatusCode != http.StatusOK {
		t.Fatal(resp, err)
	}
	for path, name := range names {
		for over := time.Now().Add(patience); strings.Contains(call(t, api, "/v1/"+path, ""), name); {
			if time.Now().After(over) {
				t.Errorf("%s still has %s", path, name)
				break
			}
		}
	}
}

// keptOf leaves out what belongs to one run of a server.
func keptOf(path string, answer map[string]any, but string) map[string]any {
	switch {
	case strings.HasPrefix(path, "/v1/events"):
		return map[string]any{"events": answer["events"].([]any)[:9]} // sessions that do not come back add to them
	case strings.HasPrefix(path, "/v1/explain"):
		all, kept := answer["activation"].(map[string]any), map[string]any{}
		for _, name := range []string{"invisible", "rules", "contacts", "blocked", "blocked_by"} {
			kept[name] = all[name]
		}
		for _, c := range all["claims"].([]any) {
			claim := c.(map[string]any)
			kept[claim["id"].(string)] = claim["state"]
		}
		return kept
	}
	delete(answer, but)
	return answer
}

// outboxOfOld reads the ids of the first n entries. Its token fits a server whose clock stands in the past.
func outboxOfOld(t *testing.T, url, user string, n int) (ids []string) {
	token, err := auth.Sign(auth.Secret(devSecret), auth.Claims{User: user, Expires: time.Now().Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	client, err := sdk.Dial(ctx, url, sdk.Options{
		Token: token, DeviceID: "tablet", Outbox: new(sdk.MemoryPosition), Wait: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for d := range client.Outbox().Deliveries(ctx) {
		if d.Entry != nil {
			ids = append(ids, d.Entry.ID)
		}
		if len(ids) == n {
			break
		}
	}
	return ids
}
