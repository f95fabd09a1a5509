package rooms

import (
	"math/rand/v2"
	"slices"
	"testing"

	"muster/edge/conn"
	"muster/edge/hub/hubtest"
)

// A turn serves at most one slice. Each subscriber gets every broadcast of its time in the room, once and in order,
// whoever enters, leaves or catches up between two turns.
func TestSweep(t *testing.T) {
	g := hubtest.NewGroup(nil)
	sv, rng := New(g)[0], rand.New(rand.NewPCG(1, 1))
	r := &Room{bySocket: map[uint64]int{}, persistent: true}
	want, got, visits := map[*Subscription][]int{}, map[*Subscription][]int{}, map[*Subscription]bool{}
	enter := func() { r.put(&Subscription{socket: hubtest.NewSocket(g).ID, listen: true}) }
	for range 3 * sliceSize {
		enter()
	}
	for n := 0; n < 100 || len(r.backlog.renders) > 0; n++ {
		clear(visits)
		if n < 100 && rng.IntN(2) == 0 {
			for _, sub := range r.subs {
				want[sub] = append(want[sub], n)
			}
			sv.Broadcast(r, func(sub *Subscription, _ *conn.Socket) []byte {
				got[sub], visits[sub] = append(got[sub], n), true
				return nil
			})
		} else {
			sv.serveSlice(r)
		}
		if len(visits) > sliceSize {
			t.Fatalf("a turn has served %d subscribers", len(visits))
		}
		for range 5 {
			r.remove(sv.Subscription(r, g.Conns.Sockets.ByID(r.subs[rng.IntN(len(r.subs))].socket)))
			enter()
		}
	}
	for sub, said := range want {
		if !slices.Equal(got[sub], said) {
			t.Fatalf("a subscriber got %v of %v", got[sub], said)
		}
	}
}
