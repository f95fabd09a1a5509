package edge

import (
	"runtime"
	"slices"
	"time"

	"muster/actors/presence"
	"muster/clients/wire"
)

// What all in a room are told goes out in slices, between which the hub does its other work. It goes round the seats
// and gives each what it is owed in one write, so that a lap costs the same however much is said meanwhile. A seat is
// served before anything about it changes, and before it is told something alone: to it all is as if said at once.

const (
	sliceSeats = 256
	sliceTime  = 2 * time.Millisecond
)

// telling is something that all in a room are told: the frame for one of them; nil: none.
type telling func(*seat, *socket) []byte

// sweep is what a room's seats are owed.
type sweep struct {
	owed  []telling
	first uint64 // the number of owed[0]
	lap   int    // so many of them all have had at the end of this lap, …
	next  int    // … which has yet to reach the seats before this one
}

func (w *sweep) end() uint64 { return w.first + uint64(len(w.owed)) }

type sweepDue struct{ room *roomHere }

// tellSeats tells all who hear a room.
func (h *hub) tellSeats(r *roomHere, tell telling) {
	if r.owed = append(r.owed, tell); len(r.owed) == 1 {
		h.sweepOn(r)
	}
}

// sweepOn serves a slice of the seats. A small room is one slice.
func (h *hub) sweepOn(r *roomHere) {
	defer func() { // also after a panic
		if len(r.owed) > 0 {
			runtime.Gosched() // with one processor nothing else could reach the mailbox
			h.tell(sweepDue{r})
		}
	}()
	for began, n := time.Now(), 0; !r.lasts || n < sliceSeats && time.Since(began) < sliceTime; n++ {
		if r.next = min(r.next, len(r.seats)); r.next > 0 {
			r.next--
			h.serve(r, r.seats[r.next])
			continue
		}
		r.owed, r.first = slices.Delete(r.owed, 0, r.lap), r.first+uint64(r.lap)
		if r.lap = len(r.owed); r.lap == 0 {
			return
		}
		r.next = len(r.seats)
	}
}

// serve gives a seat what it is owed.
func (h *hub) serve(r *roomHere, t *seat) {
	owed := r.owed[t.served-r.first:]
	t.served = r.end()
	s := h.edge.sockets.byConn(t.conn)
	if s == nil || s.phase() >= closing || !t.hears() {
		return
	}
	if len(owed) == 1 {
		s.show(owed[0](t, s))
		return
	}
	h.joined = h.joined[:0]
	for _, tell := range owed {
		h.joined = append(h.joined, tell(t, s)...)
	}
	if len(h.joined) > 0 {
		s.deliver(h.joined, false)
	}
	if cap(h.joined) > wire.MaxFrame {
		h.joined = nil
	}
}

// show writes a frame that nobody changes, if there is one.
func (s *socket) show(frame []byte) {
	if frame != nil {
		s.deliver(frame, true)
	}
}

// seatOf is the seat of a conn, which is owed nothing now; nil: it has none, or there is no room.
func (h *hub) seatOf(r *roomHere, conn uint64) *seat {
	if r == nil {
		return nil
	}
	i, ok := r.at[conn]
	if !ok {
		return nil
	}
	h.serve(r, r.seats[i])
	return r.seats[i]
}

// seatsOf are those of a user's sessions, likewise.
func (h *hub) seatsOf(r *roomHere, user presence.Key) (list []*seat) {
	for _, s := range h.edge.sessionsOf(user) {
		if t := h.seatOf(r, s.conn); t != nil {
			list = append(list, t)
		}
	}
	return list
}

// put gives a conn a seat, instead of the one that it has.
func (r *roomHere) put(t *seat) {
	t.served = r.end()
	if i, ok := r.at[t.conn]; ok {
		r.seats[i] = t
		return
	}
	r.at[t.conn], r.seats = len(r.seats), append(r.seats, t)
}

// remove fills the gap with the last seat, so that a lap, which goes from the last to the first, misses none.
func (r *roomHere) remove(t *seat) {
	i, last := r.at[t.conn], len(r.seats)-1
	r.seats[i], r.at[r.seats[last].conn] = r.seats[last], i
	r.seats = slices.Delete(r.seats, last, last+1)
	delete(r.at, t.conn)
}
