package node_test

import (
	"fmt"
	"regexp"
	"testing"

	"muster/node"
)

func TestEventsOfInvitesAndTheLine(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	n := start(t, node.Config{
		JWTKey: gamersKey, APIKey: []string{backendKey}, RoomEvents: []string{"game"}, ClientRooms: true,
	})
	ann, bob := newGamer(ctx, t, n, "ann", "{}"), newGamer(ctx, t, n, "bob", "{}")
	var room string
	for _, kind := range []string{"quiet", "game"} {
		room = ann.want("owner", `"room.create":{"kind":%q,"client_id":%q,"settings":{"lobby":{"capacity":1}}}`,
			kind, newID()).GetRoomCreate().Room
		ann.want("lobby.invite", `"lobby.invite":{"room":%q,"users":["bob","cat"]}`, room)
	}
	ann.want("lobby.invite", `"lobby.invite":{"room":%q,"users":["cat"],"end":true}`, room)
	bob.want(`"place":1`, `"room.join":{"room":%q,"wait":true}`, room)
	ann.want("room.quit", `"room.quit":{"room":%q}`, room)
	bob.want("seats", `"room.join":{"room":%q}`, room)

	const events = "/v1/events?types=lobby.invite,lobby.wait"
	all := untilAnswered(ctx, t, n, "GET", events, `.*seated.*seated.*`)[0]
	var got []string
	for _, m := range regexp.MustCompile(`"type":"(lobby.\w+)".*?"user":"(\w+)".*?"data":(\{.*?\})`).
		FindAllStringSubmatch(regexp.MustCompile(`"until":\d{13}`).ReplaceAllString(all, "until"), -1) {
		got = append(got, fmt.Sprint(m[1:]))
	}
	want := fmt.Sprintf(`[[lobby.invite bob {"room":%[1]q,"from":"ann",until}] `+
		`[lobby.invite cat {"room":%[1]q,"from":"ann",until}] `+
		`[lobby.invite cat {"room":%[1]q,"from":"ann","reason":"revoked"}] `+
		`[lobby.wait bob {"room":%[1]q,until}] [lobby.wait bob {"room":%[1]q,"reason":"seated"}] `+
		`[lobby.invite bob {"room":%[1]q,"reason":"seated"}]]`, room)
	if fmt.Sprint(got) != want {
		t.Errorf("the events are\n%v, want\n%v\n%s", got, want, all)
	}
}
