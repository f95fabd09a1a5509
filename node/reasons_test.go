package node_test

import (
	"fmt"
	"strings"
	"testing"

	"muster/node"
	"muster/test/testkit"
)

// untilLater is the end of a mute or ban, as a field of a request or of an error.
const untilLater = `"until":9000000000000`

func TestErrorsHaveReasons(t *testing.T) {
	t.Parallel()
	n, _ := startCheckedNode(t, node.Config{})
	api := testkit.APIURL(n)
	for room, settings := range map[string]string{
		"team:a": `"join":"everyone"`, "team:closed": `"closed":true`, "team:news": `"send":"moderators"`,
		"team:full": `"join":"everyone","max_members":4`, "game:a": `"join":"everyone","lobby":{"empty_ms":900000}`,
	} {
		testkit.Call(t, api, "/v1/rooms?user=ann",
			fmt.Sprintf(`{"room":%q,"members":["bob","cat","dan"],"settings":{%s}}`, room, settings))
		if room != "team:full" {
			testkit.Call(t, api, "/v1/rooms/"+room+"/members/remove", `{"users":["eve"],"ban":true,`+untilLater+`}`)
		}
	}
	testkit.Call(t, api, "/v1/rooms/team:a/members/remove", `{"users":["fay"],"ban":true}`)
	testkit.Call(t, api, "/v1/rooms/team:a/members/mute", `{"users":["cat"],`+untilLater+`}`)
	testkit.CallMethod(t, "PUT", api+"/v1/users/dan/mute", `{`+untilLater+`}`)
	testkit.CallMethod(t, "PUT", api+"/v1/users/gus/ban", `{`+untilLater+`}`)

	const nice = `,"body":"nice"`
	routes := map[string]string{"send": "messages", "room.join": "join"}
	for _, c := range []struct{ user, method, room, fields, want string }{
		{"bob", "send", "team:closed", nice, `"reason":"room_closed"`},
		{"bob", "send", "team:news", nice, `"reason":"moderator_required"`},
		{"bob", "send", "team:a", `,"body":"darn"`, `"data":{"text":"Mind your language"},"reason":"moderated"`},
		{"cat", "send", "team:a", nice, `"reason":"room_muted",` + untilLater},
		{"dan", "send", "team:a", nice, `"reason":"muted",` + untilLater},
		{"bob", "room.remove", "team:a", `,"users":["ann"]`, `"reason":"moderator_required"`},
		{"bob", "room.end", "team:a", "", `"reason":"owner_required"`},
		{"eve", "room.join", "team:a", "", `"reason":"room_banned",` + untilLater},
		{"eve", "room.join", "game:a", "", `"reason":"room_banned",` + untilLater},
		{"fay", "room.join", "team:a", "", `"reason":"room_banned"`},
		{"eve", "room.join", "team:full", "", `"reason":"room_full"`},
		{"ann", "lobby.invite", "game:a", `,"users":["eve"]`, `"reason":"invitee_banned"`},
	} {
		_, call := openCaller(t, n, c.user, "")
		wantReply(t, call(fmt.Sprintf(`%q:{"room":%q,"client_id":"$ID"%s}`, c.method, c.room, c.fields)), c.want+"}")
		if route := routes[c.method]; route != "" {
			url := api + "/v1/rooms/" + c.room + "/" + route + "?rights=user&user=" + c.user
			_, reply := testkit.Request(t, node.DevSecret, url, fmt.Sprintf(`{"client_id":%q%s}`, newID(), c.fields))
			wantReply(t, reply, c.want+"}")
		}
	}

	t.Run("a private room reveals neither a ban nor its closure", func(t *testing.T) {
		_, eve := openCaller(t, n, "eve", "")
		reply := eve(`"room.join":{"room":"team:closed","client_id":"$ID"}`)
		wantReply(t, reply, "UNKNOWN_TARGET")
		if strings.Contains(reply, `"reason"`) || strings.Contains(reply, `"until"`) {
			t.Errorf("got %s", reply)
		}
	})
	t.Run("a ban from the app", func(t *testing.T) {
		connected, _ := openCaller(t, n, "gus", "")
		_, read := testkit.Request(t, node.DevSecret, api+"/v1/rooms/team:a?user=gus", "")
		_, posted := testkit.Request(t, testkit.Token(t, "gus"), "http://"+n.Addr().String()+"/v1/command",
			`{"room.get":{"room":"team:a"}}`)
		for _, reply := range []string{connected, read, posted} {
			wantReply(t, reply, `"reason":"banned",`+untilLater)
		}
	})
	t.Run("invalid saved data", func(t *testing.T) {
		for field, value := range map[string]string{"session_id": `"x"`, "outbox": `{"offset":1}`} {
			connected, _ := openCaller(t, n, "ann", fmt.Sprintf(`,%q:%s`, field, value))
			wantReply(t, connected, `"reason":"invalid_`+field)
		}
	})
}

// A retry gets the first reason, whether the room or the edge node has found it, and whatever applies by now.
func TestRetryGetsTheFirstReason(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Dev: true, Data: t.TempDir()}
	n := testkit.StartNode(t, cfg)
	send := func(user, id, reason string) {
		t.Helper()
		_, call := openCaller(t, n, user, "")
		wantReply(t, call(`"send":{"room":"team:a","body":1,"client_id":"`+id+`"}`), `"`+reason+`",`+untilLater)
	}
	api, id := testkit.APIURL(n), newID()
	testkit.Call(t, api, "/v1/rooms?user=ann", `{"room":"team:a","members":["bob","cat"]}`)
	testkit.Call(t, api, "/v1/rooms/team:a/members/mute", `{"users":["bob"],`+untilLater+`}`)
	testkit.CallMethod(t, "PUT", api+"/v1/users/cat/mute", `{`+untilLater+`}`)
	send("bob", id, "room_muted")
	send("cat", id, "muted")

	testkit.CallMethod(t, "PUT", api+"/v1/users/bob/mute", `{}`)
	testkit.CallMethod(t, "DELETE", api+"/v1/users/cat/mute", "")
	n.Stop()
	n = testkit.StartNode(t, cfg)
	send("bob", id, "room_muted")
	send("cat", id, "muted")
}
