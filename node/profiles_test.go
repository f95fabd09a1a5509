package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

// TestProfilesAndConversationsOverHTTP uses several nodes, so that a sender's name has to come from another one.
func TestProfilesAndConversationsOverHTTP(t *testing.T) {
	t.Parallel()
	p, nodes := startPush(t, 3)
	call := func(method, path, body string, want ...string) string {
		t.Helper()
		got := p.call(method, path, body)
		for _, text := range want {
			if text, absent := strings.CutPrefix(text, "!"); strings.Contains(got, text) == absent {
				t.Errorf("%s %s returned %s, want %q", method, path, got, want)
			}
		}
		return got
	}
	awaitEvents := func(condition func(events string) bool) {
		t.Helper()
		arrived := func() bool { return condition(p.call("GET", "/events?types=push.request", "")) }
		if !wait.Within(wait.TimeLeft(p.ctx), arrived) {
			t.Fatal("timed out waiting for push events")
		}
	}
	call("PUT", "/users/ann/profile", `{"name":"Ann Lee","picture":"https://a.example/ann"}`, "Ann Lee")
	call("POST", "/profiles", `{"users":["bob","ann"]}`, "Ann Lee", "!bob")
	watcher := dialRaw(t, nodes[0], "watcher", "phone")
	watcher.say(`{"id":2,"profiles":{"users":["ann"],"watch":true}}`)
	watcher.until(`"id":2`, "Ann Lee")

	members := []string{"bob", "cat", "dan", "eve", "quiet", "muted"}
	for i, user := range members {
		p.register(user, "fcm", fmt.Sprint("t", i))
	}
	call("POST", "/rooms", fmt.Sprintf(`{"room":"team:a","members":%s,"document":{"public":{"title":"Lunch"}}}`,
		must(json.Marshal(append(members, "ann")))))
	now := time.Now().In(must(time.LoadLocation("Asia/Tokyo")))
	call("PUT", "/users/quiet/notifications", fmt.Sprintf(
		`{"quiet_hours":{"start":%q,"end":%q,"time_zone":"Asia/Tokyo"}}`,
		now.Add(-time.Hour).Format("15:04"), now.Add(time.Hour).Format("15:04")))
	call("GET", "/users/quiet/notifications", "", "Asia/Tokyo")
	call("POST", "/users/muted/conversations/team:a", `{"level":"mentions","hidden":true}`)
	call("GET", "/users/muted/conversations?hidden=true", "", `"title":"Lunch"`)
	call("GET", "/users/muted/conversations?hidden=false", "", "!team:a")

	call("POST", "/rooms/team:a/messages?user=ann", `{"body":1}`)
	p.explained("quiet", "dropped quiet")
	p.explained("muted", "dropped level")
	// A lookup that takes over a second is given up, so the test sends more until a push has the name.
	recipients := 0
	awaitEvents(func(events string) bool {
		named := strings.Contains(events,
			`"from_name":"Ann Lee","from_picture":"https://a.example/ann","title":"Lunch"`)
		if !named && strings.Count(events, `"title":"Lunch"`) >= 4+recipients {
			recipients++
			call("POST", "/rooms/team:a/members", fmt.Sprintf(`{"users":["new%d"]}`, recipients))
			call("POST", "/rooms/team:a/messages?user=ann", `{"body":1}`)
		}
		return named
	})

	call("POST", "/rooms/team:a/messages?user=bob", `{"body":2,"reply_to":2}`)
	call("POST", "/rooms/team:a/messages/2/reactions?user=bob", `{"key":"+1"}`)
	call("GET", "/rooms/team:a/messages/2/reactions", "", `{"user":"bob","keys":["+1"]}`)
	call("GET", "/rooms/team:a/threads?user=cat", "", `"unread":1`)
	call("POST", "/rooms/team:a/threads/2/read?user=cat", `{"offset":1000}`, `!"unread"`)
	call("POST", "/rooms/team:a/clear?user=cat", `{}`, `!"last"`)
	call("POST", "/users/bob/direct", `{"user":"cat"}`, `"room":"direct:`)
	watcher.say(`{"id":3,"room.enter":{"room":"page"}}`)
	watcher.until(`"id":3`)
	call("POST", "/rooms/page/casts", `{"body":"hello"}`)
	watcher.until(`"cast"`, "hello")

	call("DELETE", "/users/ann", "")
	watcher.until(`"profiles":[{"user":"ann"}]`)
	call("POST", "/profiles", `{"users":["ann"]}`, "!ann")
	awaitEvents(func(events string) bool {
		return !strings.Contains(events, "Ann Lee") && !strings.Contains(events, "a.example")
	})
}
