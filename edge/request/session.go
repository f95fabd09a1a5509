package request

import (
	"encoding/hex"
	"fmt"
	"slices"

	"muster/clients/wire"
)

// wantID says what ids of rooms and devices are.
const wantID = "want 1 to 128 of A-Z a-z 0-9 . _ @ + = -"

// anyRoom reports that an id can be a room's, whether or not it lasts.
func anyRoom(id string) bool { return wire.ValidID(id) || wire.ValidRoom(id) }

// checkConnect leaves the token to the edge.
func checkConnect(from Caller, m *wire.Connect) *Fault {
	switch {
	case !wire.ValidID(m.DeviceId):
		return Bad("connect.device_id: " + wantID)
	case m.SessionId != "" && !sessionID(m.SessionId):
		return Bad("connect.session_id: want 32 hex digits")
	case len(m.Client) > wire.MaxClient:
		return &Fault{Code: wire.CodeTooLarge, Message: "connect.client: more than 64 bytes"}
	case len(m.Watch) > wire.MaxWatch:
		return Over("connect.watch: more than 1000 ids; add the others with watch")
	case len(m.Rooms) > wire.MaxRooms:
		return Over("connect.rooms: more than 100")
	}
	if bad := from.users("connect.watch", m.Watch); bad != nil {
		return bad
	}
	for _, r := range m.Rooms {
		if !anyRoom(r.Room) || len(r.Info) > wire.MaxInfo {
			return Bad("connect.rooms: a room's id or info is not valid")
		}
		if bad := Document(r.Info, from.AnyUser); bad != nil {
			return bad.In("connect.rooms.info")
		}
	}
	switch e, ok := wire.ParseEpoch(m.GetOutbox().GetEpoch()); {
	case !ok:
		return Bad("connect.outbox.epoch: " + wantEpoch)
	case e == 0 && m.GetOutbox().GetOffset() != 0:
		return Bad("connect.outbox.offset: means nothing without its epoch")
	}
	return nil
}

func sessionID(s string) bool {
	b, err := hex.DecodeString(s)
	return err == nil && len(b) == 16
}

func checkWatch(from Caller, m *wire.Watch) *Fault {
	if len(m.Add)+len(m.Remove) > wire.MaxWatch || len(m.Visible) > from.Watches {
		return Over("watch: more than 1000 ids at once")
	}
	if bad := from.users("watch.add", m.Add); bad != nil {
		return bad
	}
	if bad := from.users("watch.remove", m.Remove); bad != nil {
		return bad
	}
	return from.users("watch.visible", m.Visible)
}

func checkQuery(from Caller, m *wire.Query) *Fault {
	if len(m.Users) > wire.MaxWatch {
		return Over("query: more than 1000 ids")
	}
	return from.users("query.users", m.Users)
}

func (from Caller) users(field string, ids []string) *Fault {
	for i, id := range ids {
		if bad := User(id, from.AnyUser); bad != nil {
			return bad.In(fmt.Sprintf("%s[%d]", field, i))
		}
	}
	return nil
}

func checkTyping(from Caller, m *wire.Typing) *Fault {
	switch m.Kind {
	case "":
		m.Kind = "text"
	case "text", "audio", "video":
	default:
		return Bad("typing.kind: want text, audio or video")
	}
	switch {
	case (m.User == "") == (m.Room == "") || m.Room != "" && !anyRoom(m.Room):
		return Bad("typing: want a user or a room")
	case m.User != "":
		return User(m.User, from.AnyUser).In("typing.user")
	}
	return nil
}

func typingInput(c *wire.Command) int64 {
	if c.GetTyping().Stop {
		return 0
	}
	return Now
}

func checkEnter(from Caller, m *wire.RoomEnter) *Fault {
	switch {
	case !anyRoom(m.Room):
		return Bad("room.enter.room: " + wantID)
	case len(m.Info) > wire.MaxInfo:
		return Bad("room.enter.info: more than 1 KiB")
	case m.SubscribeOnly && m.EnterOnly:
		return Bad("room.enter: subscribe_only and enter_only exclude each other")
	}
	return Document(m.Info, from.AnyUser).In("room.enter.info")
}

func checkLeave(_ Caller, m *wire.RoomLeave) *Fault {
	if !anyRoom(m.Room) {
		return Bad("room.leave.room: " + wantID)
	}
	return nil
}

func checkWindow(_ Caller, m *wire.RoomWindow) *Fault {
	if !anyRoom(m.Room) {
		return Bad("room.window.room: " + wantID)
	}
	if len(m.After) > wire.MaxID {
		return Bad("room.window.after: " + wantID)
	}
	return nil
}

func checkAck(_ Caller, m *wire.Ack) *Fault {
	if _, ok := wire.ParseEpoch(m.Epoch); !ok {
		return Bad("ack.epoch: " + wantEpoch)
	}
	switch {
	case len(m.Rooms) > 0 && m.Outbox != 0:
		return Bad("ack: want outbox or rooms, not both")
	case len(m.Rooms) > wire.MaxRooms:
		return Over("ack.rooms: more than %d", wire.MaxRooms)
	case slices.ContainsFunc(m.Rooms, func(at *wire.RoomAck) bool { return !wire.ValidRoom(at.Room) }):
		return Bad("ack.rooms: " + wantRoom)
	}
	return nil
}

// wantEpoch says what the epoch of an outbox is to a client.
const wantEpoch = "want the 16 hex digits that the server gave"
