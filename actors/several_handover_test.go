package actors

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// A planned transfer takes along who has no conn: with the grace that was left, not more and not less, also where the
// clock of one core is behind because it stood still. A new leader leaves each grace at least 5 s.
func TestHandOver(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		p.cores[1].late = 26 * time.Second
		e, w := p.edges[0], p.edges[1]
		all := []string{"ann", "bob", "cid", "dan"}
		for _, u := range all {
			w.watch("e1", u)
			p.attach(e, u, "s-"+u)
		}
		e.status("ann", "s-ann", e.connOf("s-ann"), presence.DND, "back at one")
		p.attach(w, "dan", "s2-dan")
		pass(5 * time.Second)
		p.clearLogs()
		p.leave(e, "ann", "s-ann", link.Cause_DRAIN)   // 60 s
		p.leave(e, "bob", "s-bob", link.Cause_GONE)    // 5 s
		p.leave(e, "cid", "s-cid", link.Cause_SILENCE) // 15 s
		p.leave(e, "dan", "s-dan", link.Cause_GONE)
		pass(time.Second)
		for range 2 {
			for _, u := range all {
				shard := shardOf(u)
				p.hand(shard, p.another(shard))
			}
		}
		pass(4500 * time.Millisecond)
		p.quiet()
		pass(700 * time.Millisecond)
		w.saw("e1>bob: offline")
		pass(7300 * time.Millisecond)
		w.saw()
		pass(2 * time.Second)
		w.saw("e1>cid: offline")
		pass(30 * time.Second)
		w.saw()
		p.attach(w, "ann", "s-ann")
		synctest.Wait()
		if self := p.explain("ann"); !strings.Contains(self, "handed over") || !strings.Contains(self, "resume") {
			t.Fatalf("not the session that was handed over: %s", self)
		}
		pass(time.Minute)
		w.saw()
		p.exact(all)
	})
}

func (p *party) explain(user string) string {
	e := p.edges[0]
	call := e.ask(shardOf(user), &link.Ask{What: &link.Ask_Explain{Explain: &link.Explain{User: user}}})
	synctest.Wait()
	return e.answer(call).GetAnswer().GetJson()
}

// Who said goodbye just before its shard is given away is not taken for somebody who may come back.
func TestHandOverAfterGoodbye(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		e, w := p.edges[0], p.edges[1]
		p.attach(e, "ann", "s-ann")
		pass(5 * time.Second) // it is stored that she is online
		p.leave(e, "ann", "s-ann", link.Cause_BYE)
		shard := shardOf("ann")
		p.hand(shard, p.another(shard))
		w.watch("e1", "ann")
		pass(4 * time.Second) // more than settling takes
		if self := p.explain("ann"); strings.Contains(self, "presumed") {
			t.Errorf("%s", self)
		}
		p.exact([]string{"ann"})
	})
}

// A user of an unreachable edge node stays online for the failure grace, even across two handovers.
func TestHandOverUnheard(t *testing.T) {
	for name, there := range map[string]func(p *party, e *process){
		"alone": func(p *party, e *process) { p.attach(e, "ann", "s-ann") },
		"and a session in grace": func(p *party, e *process) {
			p.attach(e, "ann", "s-ann")
			p.attach(p.edges[1], "ann", "s2-ann")
			pass(3 * time.Second) // it is stored that she is online
			p.leave(p.edges[1], "ann", "s2-ann", link.Cause_SILENCE)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inParty(t, 2, 2, Config{}, func(p *party) {
				e, w := p.edges[0], p.edges[1]
				w.watch("e1", "ann")
				there(p, e)
				pass(3 * time.Second)
				p.hang(e, true)
				p.forget(e, true)
				p.clearLogs()
				for range 2 {
					p.hand(shardOf("ann"), p.another(shardOf("ann")))
				}
				pass(59 * time.Second)
				w.saw()
				pass(time.Minute)
				w.saw("e1>ann: offline")
				p.exact([]string{"ann"})
			})
		})
	}
}

// A core's machine has slept: its clock is right at once, and no edge was late for that.
func TestSlept(t *testing.T) {
	var slept atomic.Int64
	clock := func() time.Time { return time.Now().Add(time.Duration(slept.Load())) }
	inParty(t, 2, 2, Config{Config: shard.Config{Clock: clock}}, func(p *party) {
		e, w := p.edges[0], p.edges[1]
		all := crowd(20)
		for _, u := range all {
			w.watch("e1", u)
			p.attach(e, u, "s-"+u)
		}
		pass(3 * time.Second)
		p.clearLogs()
		n := p.cores[0].node.Load()
		slept.Store(int64(8 * time.Hour))
		pass(5 * time.Second)
		if off := p.leader(0).node.Load().shardTime(0).Sub(clock()); off != 0 {
			t.Errorf("%v off", off)
		}
		if n := n.Stats().Unreachable.Load(); n != 0 {
			t.Errorf("%d edges were unreachable", n)
		}
		w.saw()
		p.exact(all)
	})
}

// A move that was tried for long, and given up each time, costs nobody a place in a room.
func TestHandOverAtLast(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		const room = "desk"
		shard := link.ShardOf(app, link.KindRoom, room)
		to := p.another(shard)
		w, e := p.edges[0], p.edges[1]
		w.enter("ann", room, 1)
		e.enter("dan", room, 2)
		pass(time.Second)
		e.leaveRoom("dan", room, 2, link.Cause_DRAIN) // 60 s
		pass(time.Second)
		for range 4 {
			p.announceMove(shard, to)
			pass(time.Second)
		}
		p.hand(shard, to)
		pass(5 * time.Second)
		if who := w.occupants(room); who["dan"] == 0 {
			t.Errorf("dan was dropped 10 s into a grace of 60 s: %v", who)
		}
	})
}

// Who came back and said goodbye between two tries of a move is gone.
func TestHandOverTriedBeforeGoodbye(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		shard := shardOf("bob")
		to := p.another(shard)
		w, e := p.edges[0], p.edges[1]
		w.watch("wendy", "bob")
		e.attach("bob", "b1", 2)
		pass(time.Second)
		e.detach("bob", "b1", 2, link.Cause_DRAIN) // 60 s
		pass(time.Second)
		p.announceMove(shard, to)
		pass(500 * time.Millisecond)
		e.attach("bob", "b1", 3)
		pass(200 * time.Millisecond)
		e.detach("bob", "b1", 3, link.Cause_BYE)
		pass(300 * time.Millisecond)
		w.saw("wendy>bob: online", "wendy>bob: offline")
		p.hand(shard, to)
		pass(5 * time.Second)
		w.saw()
	})
}

// Gossip says once that an edge is gone, and may be wrong. If the edge then makes a new link and dies in silence, that
// word still counts.
func TestMissedEdgeDies(t *testing.T) {
	inParty(t, 2, 2, Config{}, func(p *party) {
		w, e := p.edges[0], p.edges[1]
		w.watch("wendy", "bob")
		p.attach(e, "bob", "b1")
		pass(time.Second)
		p.gossip(e.id, false)
		pass(time.Second)
		for _, pipe := range e.pipes {
			pipe.Cut()
			pipe.Dial()
		}
		pass(2 * time.Second)
		w.saw("wendy>bob: online")
		p.forget(e, true)
		p.hang(e, true)
		pass(66 * time.Second)
		w.saw("wendy>bob: offline")
	})
}

// What was handed over counts for the next term only.
func TestHandOverInVain(t *testing.T) {
	inParty(t, 3, 2, Config{}, func(p *party) {
		e, w := p.edges[0], p.edges[1]
		w.watch("e1", "ann")
		p.attach(e, "ann", "s-ann")
		pass(5 * time.Second)
		p.leave(e, "ann", "s-ann", link.Cause_SILENCE)
		id := shardOf("ann")
		from := p.leader(id)
		i := slices.Index(p.cores, from)
		to, other := p.cores[(i+1)%3], p.cores[(i+2)%3]
		p.announceMove(id, to)
		p.hand(id, other) // it went elsewhere
		p.attach(w, "ann", "s-ann")
		p.leave(w, "ann", "s-ann", link.Cause_BYE)
		w.saw("e1>ann: online", "e1>ann: offline")
		p.truth.lost("ann", "s-ann", 0, 0)
		pass(2500 * time.Millisecond) // its marker is written
		other.node.Load().Closed(id, p.term[id])
		to.lead(id)
		pass(time.Second)
		w.saw()
		if n := p.sums(); n["online"]+n["detached"] != 0 {
			t.Fatalf("%v", n)
		}
		if err := p.cores[i].node.Load().Leaving(context.Background(), id, nil); err != shard.ErrNotLeader {
			t.Fatal(err)
		}
	})
}
