package node_test

import (
	"strings"
	"testing"

	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

func TestRemovalReachesLobbiesAndInvites(t *testing.T) {
	t.Parallel()
	api := testkit.APIURL(testkit.StartNode(t, node.Config{Dev: true}))
	testkit.Call(t, api, "/v1/rooms?user=max", `{"room":"game:a","members":["ann"],
		"settings":{"join":"everyone","lobby":{"listed":true,"build":"spam","grace_ms":900000}}}`)
	testkit.Call(t, api, "/v1/rooms/game:a/invites?user=max", `{"users":["bob"]}`)
	shows := func(path, body, text string) bool {
		_, response := testkit.Request(t, node.DevSecret, api+path, body)
		return strings.Contains(response, text)
	}
	isListed := func() bool { return shows("/v1/lobbies/list", `{"kind":"game"}`, "spam") }
	isInvited := func() bool { return shows("/v1/users/bob/outbox", "", `"entries":1`) }
	wait.Until(t, "the listing and the invite", func() bool { return isListed() && isInvited() })

	testkit.CallMethod(t, "DELETE", api+"/v1/users/max/content", "")
	wait.Until(t, "the listing to go", func() bool { return !isListed() })
	wait.Until(t, "the invite to go", func() bool { return !isInvited() })
}

func TestReportOfARoomNamesItsAuthor(t *testing.T) {
	t.Parallel()
	api := testkit.APIURL(testkit.StartNode(t, node.Config{Dev: true}))
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:a","members":["bob","cat","max"]}`)
	for _, step := range []struct{ writer, public, reporter, want string }{
		{"max", `{"title":"spam"}`, "bob", `"from":"bob","user":"max"`},
		{"ann", `{"topic":"cats"}`, "cat", `"from":"cat","room":"team:a"`}, // two authors, so no user
	} {
		testkit.Call(t, api, "/v1/rooms/team:a?user="+step.writer, `{"document":{"public":`+step.public+`}}`)
		testkit.Call(t, api, "/v1/reports?user="+step.reporter, `{"room":"team:a"}`)
		wantReply(t, testkit.Call(t, api, "/v1/reports", ""), step.want)
	}
}
