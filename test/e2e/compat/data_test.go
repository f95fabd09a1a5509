package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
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
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// oldData is what the first release stored: a data directory as a kill -9 left it, a backup of the same moment, and
// what the API had answered just before. Its server kept outboxes and events for 720h.
const oldData = "testdata/0349bb2"

// keepLong are the flags of every server that wrote or reads the recorded data.
var keepLong = []string{"--events", "--events-keep", "720h", "--outbox-ttl", "720h"}

type oldAnswers struct {
	Made    int64                     // unix ms
	IDs     []string                  // client ids of carl's outbox, without those that each device had read
	ID      string                    // client id of what was published to ann and bob, or of the first message
	Flags   []string                  // more flags that the server ran with
	Answers map[string]map[string]any // by path

	restored bool // the server runs on the backup, and not on the data directory
}

// What the first release stored opens whole, as it is and from its backup.
func TestOldDataOpens(t *testing.T) {
	t.Parallel()
	opensWhole(t, oldData, oldAnswers.expect)
}

// So do rooms that last, as they were stored before there were lobbies: messages, edits, reactions and receipts.
func TestOldRoomsOpen(t *testing.T) {
	t.Parallel()
	opensWhole(t, "testdata/2ea48d1", oldAnswers.expectRooms)
}

// opensWhole compares what a server answers on old data with what was answered then, and has more looked at.
func opensWhole(t *testing.T, old string, more func(was oldAnswers, t *testing.T, url, api string)) {
	text, err := os.ReadFile(old + "/answers.json")
	var was oldAnswers
	if err == nil {
		err = json.Unmarshal(text, &was)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Run("data directory", func(t *testing.T) {
		dir := testkit.CopyDir(t, old+"/data")
		url, api := was.serve(t, dir)
		more(was, t, url, api)
	})
	t.Run("backup", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		if out, err := testkit.Run(t, "restore", old+"/backup", "--data", dir); err != nil {
			t.Fatal(out, err)
		}
		was.restored = true
		url, api := was.serve(t, dir, "epoch", "began") // a new one, for devices to notice the restore
		more(was, t, url, api)
	})
}

// serve starts a server, and compares all that is kept, but for some members.
func (was oldAnswers) serve(t *testing.T, dir string, but ...string) (url, api string) {
	_, url, api = testkit.Serve(t, slices.Concat(keepLong, was.Flags,
		[]string{"--data", dir, "--clock-file", clockAt(t, was.Made)})...)
	for path, want := range was.Answers {
		var is map[string]any
		fetch := func() {
			is = nil
			if err := json.Unmarshal([]byte(testkit.Call(t, api, path, "")), &is); err != nil {
				t.Fatal(err)
			}
		}
		fetch()
		startTicksAtFirstEntry(want)
		but := but
		if strings.HasSuffix(path, "/conversations") { // earlier releases do not return these fields
			but = append(slices.Clip(but), "public", "unread_visible", "named_mentions")
			want = withoutDeleted(path, want)
			wait.Until(t, "the deletions in "+path+" to be indexed", func() bool {
				fetch()
				return slices.Equal(unreadCounts(is), unreadCounts(want))
			})
		}
		if before, after := keptOf(path, want, but), keptOf(path, is, but); !reflect.DeepEqual(before, after) {
			t.Errorf("%s was\n%v\nis\n%v", path, before, after)
		}
	}
	return url, api
}

// startTicksAtFirstEntry updates a recorded answer, because the ticks of releases up to 0.6 start at 0.
func startTicksAtFirstEntry(answer map[string]any) {
	list, _ := answer["conversations"].([]any)
	for _, item := range append(slices.Clip(list), answer) {
		if ticks, ok := item.(map[string]any)["ticks"].(map[string]any); ok && len(ticks) == 0 {
			ticks["delivered"] = 1.0
			ticks["read"] = 1.0
		}
	}
}

// withoutDeleted returns a recorded list without the deleted messages that earlier releases have counted as unread. In
// the recordings, only a last message is one.
func withoutDeleted(path string, answer map[string]any) map[string]any {
	list, _ := answer["conversations"].([]any)
	list = slices.Clone(list)
	for i, item := range list {
		c := maps.Clone(item.(map[string]any))
		last, _ := c["last"].(map[string]any)
		unread, _ := c["unread"].(float64)
		if last["deleted"] == true && unread > 0 && path != fmt.Sprint("/v1/users/", last["from"], "/conversations") {
			c["unread"] = unread - 1
		}
		list[i] = c
	}
	answer = maps.Clone(answer)
	if list != nil {
		answer["conversations"] = list
	}
	return answer
}

func unreadCounts(answer map[string]any) (counts []any) {
	list, _ := answer["conversations"].([]any)
	for _, c := range list {
		counts = append(counts, c.(map[string]any)["unread"])
	}
	return counts
}

func (was oldAnswers) expectRooms(t *testing.T, _, api string) {
	another := was.ID[:24] + "000000000000" // of that time, too
	for id, offset := range map[string]string{was.ID: `"offset":2`, another: `"offset":11`} {
		body := fmt.Sprintf(`{"client_id":%q,"body":{"text":"hi"},"preview":"hi","mentions":["cat"]}`, id)
		if got := testkit.Call(t, api, "/v1/rooms/team:general/messages?user=ann", body); !strings.Contains(got,
			offset) {
			t.Errorf("%s is answered with %s, want %s", id, got, offset)
		}
	}
	if got := testkit.Call(t, api, "/v1/users/bob/conversations", ""); !strings.Contains(got, `"unread":1`) {
		t.Errorf("Bob has not read the new message alone: %s", got)
	}
}

func (was oldAnswers) expect(t *testing.T, url, api string) {
	if got := outboxOfOld(t, url, "carl", len(was.IDs)); !slices.Equal(got, was.IDs) {
		t.Errorf("carl's outbox has %v, want %v", got, was.IDs)
	}
	testkit.Call(t, api, "/v1/publish", fmt.Sprintf(`{"users":["ann"],"client_id":%q,"body":{"text":"again"}}`, was.ID))
	if got := testkit.Call(t, api, "/v1/users/ann/outbox", ""); !strings.Contains(got, `"head":1,`) {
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
	t.Parallel()
	dir := testkit.CopyDir(t, oldData+"/named")
	_, _, api := testkit.Serve(t, "--data", dir, "--clock-file", clockAt(t, 1797997458890))
	names := map[string]string{"explain/rolf?watcher=xena": `"rule only: listed"`,
		"explain/gwen?watcher=xena": `"grant"`, "users/carl/contacts": `"xena"`, "explain/wim": `"deadline"`}
	for path, name := range names {
		if doc := testkit.Call(t, api, "/v1/"+path, ""); !strings.Contains(doc, name) {
			t.Fatalf("%s is without %s: %s", path, name, doc)
		}
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, api+"/v1/users/xena", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+node.DevSecret)
	if resp, err := http.DefaultClient.Do(req); err != nil || resp.Body.Close() != nil ||
		resp.StatusCode != http.StatusOK {
		t.Fatal(resp, err)
	}
	for path, name := range names {
		gone := func() bool { return !strings.Contains(testkit.Call(t, api, "/v1/"+path, ""), name) }
		if !wait.Within(wait.Timeout, gone) {
			t.Errorf("%s still has %s", path, name)
		}
	}
}

// keptOf leaves out what belongs to one run of a server.
func keptOf(path string, answer map[string]any, but []string) map[string]any {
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
	if lobby, ok := answer["lobby"].(map[string]any); ok {
		delete(lobby, "waiting_for") // no recorded release has it
		undoDisconnection(answer, lobby)
	}
	if answer["ver"] == 1.0 { // earlier releases have no ver until a room changes
		delete(answer, "ver")
	}
	list, _ := answer["conversations"].([]any)
	for _, object := range append(list, answer) {
		for _, name := range but {
			delete(object.(map[string]any), name)
		}
	}
	return answer
}

// undoDisconnection reverts the entry in which a lobby notices that its only player is not connected. That happens a
// few seconds after the start, which on a slow machine is before the test has read the lobby.
func undoDisconnection(room, lobby map[string]any) {
	seats, _ := lobby["seats"].([]any)
	for _, seat := range seats {
		if seat := seat.(map[string]any); seat["state"] == "disconnected" {
			seat["state"], room["head"] = "taken", room["head"].(float64)-1
			delete(seat, "until")
		}
	}
}

// outboxOfOld reads the ids of the first n entries. Its token fits a server whose clock stands in the past.
func outboxOfOld(t *testing.T, url, user string, n int) (ids []string) {
	token, err := auth.Sign(auth.Secret(node.DevSecret), auth.Claims{User: user, Expires: time.Now().Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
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
