package edge

import (
	"slices"
	"time"

	"muster/actors/presence"
	"muster/clients/wire"
)

// What waits, for a session that does not keep up or for a large room's turn, is bounded. Later casts are lost.
const (
	maxLate     = 64
	gatherBytes = 16 << 10
	gatherFor   = time.Second
)

type castsDue struct{ room *roomHere }

// cast shows something to those who are in a room, but not to whoever does so.
func (h *hub) cast(n uint32, key presence.Key, m *wire.CastPush) {
	switch r := h.shards[n].rooms[key]; {
	case r == nil:
	case m.To != "":
		tell := h.casting([]*wire.CastPush{m})
		for _, t := range h.seatsOf(r, presence.Key{App: key.App, User: m.To}) {
			if s := h.edge.sockets.byConn(t.conn); s != nil && t.hears() {
				s.show(tell(t, s))
			}
		}
	case isLarge(r.mode):
		h.gatherCast(r, m)
	default:
		h.tellSeats(r, h.casting([]*wire.CastPush{m}))
	}
}

// gatherCast keeps a cast for a large room's next frame of them.
func (h *hub) gatherCast(r *roomHere, m *wire.CastPush) {
	if len(r.casts) == 0 {
		time.AfterFunc(gatherFor, func() { h.tell(castsDue{r}) })
	}
	r.casts = withCast(r.casts, m)
	bytes := 0
	for _, c := range r.casts {
		bytes += len(c.Body)
	}
	if bytes > gatherBytes {
		r.casts = r.casts[:len(r.casts)-1]
	}
}

func (h *hub) castGathered(r *roomHere) {
	casts := r.casts
	r.casts = nil
	h.tellSeats(r, h.casting(casts))
}

// casting tells casts: one frame for all but their senders.
func (h *hub) casting(casts []*wire.CastPush) telling {
	all := newBroadcast(&wire.Push{Cast: casts})
	return func(t *seat, s *socket) []byte {
		list, frame := casts, all
		own := func(m *wire.CastPush) bool { return m.To == "" && m.From == t.user }
		if slices.ContainsFunc(list, own) {
			list = slices.DeleteFunc(slices.Clone(list), own)
			frame = newBroadcast(&wire.Push{Cast: list})
		}
		switch {
		case len(list) == 0 || s.phase() != live:
		case s.out.busy() || len(h.late[s]) > 0:
			h.castLater(s, list...)
		default:
			return frame.frame()
		}
		return nil
	}
}

// withCast adds a cast to those that wait. Of those with the same sender and key the latest is left.
func withCast(list []*wire.CastPush, m *wire.CastPush) []*wire.CastPush {
	list = slices.DeleteFunc(list, func(old *wire.CastPush) bool {
		return m.Key != "" && m.To+old.To == "" && old.Key == m.Key && old.From == m.From && old.Room == m.Room
	})
	if len(list) < maxLate {
		list = append(list, m)
	}
	return list
}

// castLater keeps casts until the session takes frames again.
func (h *hub) castLater(s *socket, casts ...*wire.CastPush) {
	for _, m := range casts {
		h.late[s] = withCast(h.late[s], m)
	}
	if s.out.ready(h.bit) { // else it wakes the hub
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
	h.tellSeats(r, func(_ *seat, s *socket) []byte {
		if s.out.busy() {
			return nil
		}
		return h.entriesFor(key, s, cast)
	})
}
