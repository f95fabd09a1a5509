package actors

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/history"
	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/clients/wire"
)

// The event of an entry is stored with it, as the room and the offset alone.

func (n *Node) hasEvents(kind string) bool {
	return slices.Contains(n.cfg.RoomEvents, "*") && kind != wire.ActionsKind || slices.Contains(n.cfg.RoomEvents, kind)
}

func (s *shardActor) proposeRoomEvents(p *proposal, room core.Key, said []*wire.RoomMessage) {
	if !s.node.hasEvents(wire.KindOf(room.User)) {
		return
	}
	for _, m := range said {
		if what := history.EventType(m); what != "" {
			s.proposeEvent(p, room, presence.Event{
				Type: what, At: unixMs(int64(m.At)), JSON: strconv.FormatUint(m.Offset, 10),
			})
		}
	}
}

// withEntry gives such an event its entry. All other events have an object as their data.
func (n *Node) withEntry(shard uint32, e *link.Event) error {
	offset, other := strconv.ParseUint(e.Json, 10, 64)
	if other != nil {
		return nil
	}
	rows := &storedRows{store: n.store, shard: shard, of: roomOf(core.Key{App: e.App, User: e.User})}
	m := history.Event(&wire.RoomMessage{Room: e.User, Offset: offset, At: uint64(e.At)}, rows)
	e.Room, e.Offset, e.User, e.Json = m.Room, offset, m.From, string(m.AppendJSON(nil))
	return rows.err
}

// withoutEntry is an event as it is stored.
func withoutEntry(e *link.Event) *row.StoredEvent {
	stored := &row.StoredEvent{
		Key: core.Key{App: e.GetApp(), User: e.GetUser()}, Generation: e.GetGeneration(),
		Event: presence.Event{Type: e.GetType(), At: unixMs(e.GetAt()), JSON: e.GetJson()},
	}
	if e.GetRoom() != "" {
		stored.Key.User, stored.Event.JSON = e.Room, strconv.FormatUint(e.Offset, 10)
	}
	return stored
}

// storedRows are single rows as they are committed, for any goroutine.
type storedRows struct {
	core.Rows // nil: an event reads no range
	store     Store
	shard     uint32
	of        core.Actor
	err       error
}

func (r *storedRows) Get(at core.Row, into proto.Message) bool {
	v, ok, err := r.store.Get(r.shard, row.OwnKey(r.of, at))
	if ok && err == nil {
		err = row.DecodeOwn(v, into)
	}
	r.err = cmp.Or(r.err, err)
	return ok && err == nil
}
