package node_test

import (
	"testing"

	"muster/node"
)

// Locks reach every way in which a client sets a lobby's settings, and a stale ready flag is rejected.
func TestLockedKind(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	n := start(t, node.Config{JWTKey: gamersKey, RoomDefaults: []string{
		"tug:lobby.capacity=2", "tug:lobby.group=game", "tug:lock=all", "tug:unlock=lobby.listed",
	}})
	ann, bob := newGamer(ctx, t, n, "ann", `{}`), newGamer(ctx, t, n, "bob", `{}`)
	const large, locked = `"settings":{"lobby":{"capacity":900}}`, "settings.lobby.capacity: locked"
	const quick = `"room.join":{"quick":{"kind":"tug","create":{%s}},"client_id":%q}`
	ann.want(locked, `"room.create":{"kind":"tug","client_id":%q,%s}`, newID(), large)
	ann.want(locked, quick, large, newID())
	room := ann.want(`"waiting_for":"owner"`, quick, "", newID()).GetRoomJoin().Room
	ann.want(locked, `"room.set":{"room":%q,%s}`, room, large)

	seen := bob.want(room, quick, "", newID()).GetRoomJoin().Head
	ann.want("ice", `"room.set":{"room":%q,"document":{"public":{"map":"ice"}}}`, room)
	bob.want("CONFLICT", `"lobby.ready":{"room":%q,"ready":true,"seen":%d}`, room, seen)
}
