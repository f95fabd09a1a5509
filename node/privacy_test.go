package node_test

import (
	"strings"
	"testing"

	"muster/test/testkit/wait"
)

func TestProfileRuleAppliesToHTTPAndPushes(t *testing.T) {
	t.Parallel()
	p, _ := startPush(t, 1)
	p.call("PUT", "/users/ann/profile", `{"name":"Ann Lee"}`)
	p.call("POST", "/users/ann/audience", `{"profile":{"rule":"only","users":["bob"]}}`)
	for query, visible := range map[string]bool{"": true, "?user=bob": true, "?user=cat": false} {
		if got := p.call("POST", "/profiles"+query, `{"users":["ann"]}`); strings.Contains(got, "Ann Lee") != visible {
			t.Errorf("/profiles%s returned %s", query, got)
		}
	}
	p.register("bob", "fcm", "b")
	p.register("cat", "fcm", "c")
	p.call("POST", "/rooms", `{"room":"team:a","members":["ann","bob","cat"]}`)
	p.call("POST", "/rooms/team:a/messages?user=ann", `{"body":1}`)
	var events []string
	wait.Until(t, "both pushes", func() bool {
		events = strings.Split(p.call("GET", "/events?types=push.request", ""), `"event_id"`)[1:]
		return len(events) == 2
	})
	for _, event := range events {
		if strings.Contains(event, "Ann Lee") != strings.Contains(event, `"bob"`) {
			t.Errorf("only Bob's push may name Ann, and it must: %s", event)
		}
	}
}

func TestStatusAndActivityOverHTTP(t *testing.T) {
	t.Parallel()
	p, _ := startPush(t, 1)
	p.call("POST", "/users/ann/status/update", `{"text":"holiday","emoji":"x"}`)
	p.call("POST", "/users/ann/status/update", `{"emoji":""}`)
	p.call("POST", "/users/ann/activity", "")
	got := p.call("POST", "/presence", `{"users":["ann"]}`)
	if !strings.Contains(got, "holiday") || strings.Contains(got, "emoji") || !strings.Contains(got, "last_seen_at") {
		t.Errorf("the presence is %s", got)
	}
}
