package occupancy

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// A backend that applies the moves knows the visible occupants after every step, and a failover adds no move.
func TestMovesDescribeTheVisibleOccupants(t *testing.T) {
	cfg := Config{ReportsMoves: true}
	for seed := range uint64(100) {
		s := &sim{rng: rand.New(rand.NewPCG(seed, 3)), now: start, model: &model{}, room: New(cfg, 0, false)}
		known := map[string]bool{}
		for step := range 200 {
			s.now = s.now.Add(time.Duration(s.rng.IntN(3000)) * time.Millisecond)
			in := s.input()
			if step%5 == 0 {
				in = Tick{}
			} else if step%41 == 0 {
				in = storedPlaces(s.room)
				s.room = New(cfg, 0, false)
			}
			for _, m := range s.room.Step(s.now, in).Moves {
				if known[m.User] == m.Entered {
					t.Fatalf("seed %d: %T repeats the move %+v", seed, in, m)
				}
				known[m.User] = m.Entered
			}
			for _, user := range slices.AppendSeq(s.room.Users(), maps.Keys(known)) {
				if _, visible := s.room.Occupant(user); visible != known[user] {
					t.Fatalf("seed %d: after %T, %s is visible: %v", seed, in, user, visible)
				}
			}
		}
	}
}

func storedPlaces(r *Room) (all Restore) {
	for _, user := range r.Users() {
		if m := r.members[user]; m != nil {
			for _, p := range m.places {
				stored, _ := r.Place(user, p.session)
				all.Places = append(all.Places, stored)
			}
		}
	}
	return all
}
