package edge

import (
	"slices"

	"muster/actors/presence"
	"muster/clients/wire"
)

// maxLate is how many casts wait for a session that does not keep up. Later ones are lost.
const maxLate = 64

// cast shows something to those who are in a room, but not to whoever does so.
func (h *hub) cast(n uint32, key presence.Key, m *wire.CastPush) {
	r, cast := h.shards[n].rooms[key], newBroadcast(&wire.Push{Cast: []*wire.CastPush{m}})
	if r == nil {
		return
	}
	for _, seat := range r.seats {
		s := h.edge.sockets.byConn(seat.conn)
		switch {
		case s == nil || s.phase() != live || !seat.hears():
		case m.To != "" && m.To != seat.user || m.To == "" && m.From == seat.user:
		case s.out.busy() || len(h.late[s]) > 0:
			h.castLater(s, m)
		default:
			cast.to(s)
		}
	}
}

// castLater keeps a cast until the session takes frames again. Of those with the same sender and key the latest is
// left.
func (h *hub) castLater(s *socket, m *wire.CastPush) {
	late := slices.DeleteFunc(h.late[s], func(old *wire.CastPush) bool {
		return m.Key != "" && m.To+old.To == "" && old.Key == m.Key && old.From == m.From && old.Room == m.Room
	})
	if len(late) < maxLate {
		late = append(late, m)
	}
	if h.late[s] = late; s.out.ready(h.bit) { // else it wakes the hub
		h.castLate(s)
	}
}

// castLate shows a session what has waited for it.
func (h *hub) castLate(s *socket) {
	if late := h.late[s]; len(late) > 0 {
		delete(h.late, s)
		newBroadcast(&wire.Push{Cast: late}).to(s)
	}
}

// showPiece shows a piece of a message that grows to those who are in the room and keep up. The others notice the gap.
func (h *hub) showPiece(n uint32, key presence.Key, push *wire.Push) {
	r, cast := h.shards[n].rooms[key], newBroadcast(push)
	if r == nil {
		return
	}
	for _, seat := range r.seats {
		if s := h.edge.sockets.byConn(seat.conn); s != nil && seat.hears() && !s.out.busy() {
			h.tellOfRoom(key, s, cast)
		}
	}
}
