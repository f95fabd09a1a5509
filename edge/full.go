package edge

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// fullFor is how long an edge remembers that a lobby is full, in ms: a storm of joins then hardly reaches its core.
const fullFor = 250

// fullLobbies are those of a hub's shards that have just refused a join.
type fullLobbies struct {
	of    map[presence.Key]fullLobby
	swept int64
}

type fullLobby struct {
	until int64 // clock ms
	wish  *wire.RoomJoin
	said  *link.Down
}

// wish is a join without what differs between those who want the same.
func wish(m *wire.RoomJoin) *wire.RoomJoin {
	m = proto.CloneOf(m)
	m.ClientId, m.Data = "", nil
	return m
}

// note takes the answer to a command for a room; c is nil if it was no client's.
func (f *fullLobbies) note(now int64, act *link.Act, c *wire.Command, d *link.Down) {
	key, acted := presence.Key{App: act.GetApp(), User: act.GetRoom()}, d.GetActed()
	switch {
	case len(acted.GetInside()) > 0 && c.GetRoomJoin() != nil && f.of[key].said != d:
		if now-f.swept > fullFor {
			maps.DeleteFunc(f.of, func(_ presence.Key, l fullLobby) bool { return l.until <= now })
			f.swept = now
		}
		if f.of == nil {
			f.of = map[presence.Key]fullLobby{}
		}
		f.of[key] = fullLobby{now + fullFor, wish(c.GetRoomJoin()), d}
	case acted.GetCode() == link.Code_OK && c.GetSend() == nil && c.GetCast() == nil:
		delete(f.of, key) // it may have given or freed a seat
	}
}

// answer is what the lobby has just told another one who wanted the same; nil: it has to be asked.
func (f *fullLobbies) answer(now int64, act *link.Act, c *wire.Command) *link.Down {
	l := f.of[presence.Key{App: act.GetApp(), User: act.GetRoom()}]
	if c.GetRoomJoin().GetQuick() != nil {
		return nil // the lobby has to know that it goes elsewhere
	}
	if l.until <= now || c.GetRoomJoin() == nil || !proto.Equal(l.wish, wish(c.GetRoomJoin())) ||
		slices.Contains(l.said.GetActed().GetInside(), link.Mark(act.User)) {
		return nil
	}
	return l.said
}
