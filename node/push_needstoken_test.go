package node_test

import (
	"fmt"
	"testing"
)

// Bob and Cy are in one room, and only Cy has a token when its message is sent.
func TestFirstTokenGetsARecentPush(t *testing.T) {
	t.Parallel()
	p, _ := startPush(t, 1)
	p.call("POST", "/rooms", `{"room":"team:a","members":["ann","bob","cy"]}`)
	p.register("cy", "fcm", "c")
	p.call("POST", "/rooms/team:a/messages?user=ann", fmt.Sprintf(`{"client_id":%q,"body":1,"preview":"hi"}`, newID()))
	p.next("cy", "push.request team:a 2 ann:hi 1/1 [{phone fcm c}]")
	p.register("bob", "fcm", "b")
	p.next("bob", "push.request team:a 2 ann:hi 1/1 [{phone fcm b}]")
}
