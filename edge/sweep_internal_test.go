package edge

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A turn serves a slice at most, and whoever sits down, gets up or is served out of turn between two: each seat is told
// once and in order all that was said while it was there.
func TestSweep(t *testing.T) {
	e := &Edge{}
	e.stopped.Store(true) // the hub's turns are taken here
	h, rng := &hub{edge: e}, rand.New(rand.NewPCG(1, 1))
	r := &roomHere{at: map[uint64]int{}, lasts: true}
	want, got, visits := map[*seat][]int{}, map[*seat][]int{}, map[*seat]bool{}
	sit := func() {
		s := &socket{edge: e}
		e.sockets.number(s)
		e.sockets.publish(s)
		r.put(&seat{conn: s.conn, subscribe: true})
	}
	for range 3 * sliceSeats {
		sit()
	}
	for n := 0; n < 100 || len(r.owed) > 0; n++ {
		clear(visits)
		if n < 100 && rng.IntN(2) == 0 {
			for _, seat := range r.seats {
				want[seat] = append(want[seat], n)
			}
			h.tellSeats(r, func(seat *seat, _ *socket) []byte {
				got[seat], visits[seat] = append(got[seat], n), true
				return nil
			})
		} else {
			h.sweepOn(r)
		}
		if len(visits) > sliceSeats {
			t.Fatalf("a turn has served %d seats", len(visits))
		}
		for range 5 {
			r.remove(h.seatOf(r, r.seats[rng.IntN(len(r.seats))].conn))
			sit()
		}
	}
	for seat, said := range want {
		if !slices.Equal(got[seat], said) {
			t.Fatalf("a seat was told %v of %v", got[seat], said)
		}
	}
}
