package match

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

// backfillSim has users queue, join and leave 2 v 2 matches, while messages are delayed and actors are killed. The
// general simulator rarely completes a match, so it hardly reaches backfill.
type backfillSim struct {
	*world
	rnd   *rand.Rand
	rooms []string
	fills int
}

var backfillUsers = strings.Fields("a b c d e f g h")

func (s *backfillSim) act() {
	user := backfillUsers[s.rnd.IntN(len(backfillUsers))]
	switch what := s.rnd.IntN(200); {
	case what < 10 && !Holds(s.rowsOf(user)):
		s.send(user, "q", queues)
	case what < 60:
		if t := s.ticket(user); t.GetState() == matched {
			s.send(user, t.Room, join)
		}
	case what < 62:
		s.send(user, "q", leaves)
	case what < 68 && len(s.rooms) > 0:
		s.send(user, s.rooms[s.rnd.IntN(len(s.rooms))], quit)
	case what < 72 && len(s.all) > 0:
		s.all[s.rnd.IntN(len(s.all))].kill()
	case what < 84:
		s.tick(time.Duration(100+s.rnd.IntN(1500)) * time.Millisecond)
	case len(s.buckets) > 0:
		s.carry(s.rnd.IntN(len(s.buckets)))
	}
}

func (s *backfillSim) follow(_ *actor, _ *kernel.Input, out *kernel.Output) {
	for _, m := range out.Messages {
		body := asSeating(m.Body)
		if body.GetMatch() != nil {
			s.rooms = append(s.rooms, m.To.ID)
		}
		if n := body.GetMatchNews(); n.GetTicket() != 0 && n.What == seating.MatchNews_COMPLETE {
			s.fills++
		}
	}
}

// check compares the queue with the lobbies while no message is in flight.
func (s *backfillSim) check() error {
	q := restoreQueue("q", s.pools["q"], s.actor(name{seating.QueueKind, "q"}).rows)
	for _, room := range s.rooms {
		l, seats, free := s.lobby(room), s.seats(room), uint32(0)
		joined := func(seat *wire.Seat) bool { return seat.State == seating.Taken }
		if l.GetMatch().GetComplete() && slices.ContainsFunc(l.Seats, joined) {
			free = uint32(4 - len(l.Seats))
		}
		switch v := q.vacancies[room]; {
		case v == nil && free > 0, v != nil && v.Free != free:
			return fmt.Errorf("the queue has the vacancy %v for %v", v, l)
		case strings.Count(seats, "red") > 2 || strings.Count(seats, "blue") > 2:
			return fmt.Errorf("a team is too large: %s", seats)
		case strings.Contains(" "+seats, " a:") && strings.Contains(" "+seats, " b:"):
			return fmt.Errorf("a has blocked b, but they are together: %s", seats)
		}
	}
	for t := range q.tickets.all() {
		if room := t.Ticket.Room; room != "" && !strings.Contains(" "+s.seats(room), " "+t.Ticket.Users[0]+":") {
			return fmt.Errorf("%v has no seat in %q", t.Ticket, s.seats(room))
		}
	}
	return nil
}

func TestBackfillSim(t *testing.T) {
	fills := 0
	seeds := simtest.Run(t, simtest.Options{Seeds: 20}, func(_ *testing.T, seed uint64) (trace, failure string) {
		s := &backfillSim{
			world: pool("max=4 min=4..2 widen_ms=3000 team=red team=blue backfill=on"),
			rnd:   rand.New(rand.NewPCG(seed, 0)),
		}
		s.watch, s.blocks = s.follow, map[string][2][]string{"a": {{"b"}, nil}, "b": {nil, {"a"}}}
		for range 10 {
			for range 200 {
				s.act()
			}
			s.settle()
			if err := s.check(); err != nil {
				return "", err.Error()
			}
		}
		fills += s.fills
		return fmt.Sprint(s.rnd.Uint64(), s.now.UnixMilli(), s.fills), ""
	})
	t.Logf("%d tickets joined through backfill", fills)
	if seeds > 1 && fills == 0 {
		t.Error("backfill was never reached")
	}
}
