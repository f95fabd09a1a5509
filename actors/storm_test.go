package actors

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
)

// 600 users fall silent at once: the guard, fed by counts that the node gathers from its
// shard actors, gives them the failure grace. Who comes back
// was never gone.
func TestStorm(t *testing.T) {
	const n = 600
	inBubble(t, 2, Config{}, func(c *cluster) {
		e, w := c.edges[0], c.edges[1]
		for i := range n {
			u := fmt.Sprintf("u%03d", i)
			e.attach(u, "s-"+u, uint64(i+1))
			w.watch("wendy", u)
		}
		synctest.Wait()
		w.mu.Lock()
		w.log = nil
		w.mu.Unlock()
		pass(2 * time.Second) // the counts go round
		for i := range n {
			u := fmt.Sprintf("u%03d", i)
			e.detach(u, "s-"+u, uint64(i+1), link.Cause_SILENCE)
		}
		pass(2 * time.Second)
		if s := c.countsBy(w); s["storm"] == 0 || s["detached"] != n {
			t.Fatalf("counts %v", s)
		}
		w.attach("u000", "s-u000", 9999)
		pass(55 * time.Second)
		w.saw()
		pass(15 * time.Second)
		w.mu.Lock()
		gone := len(w.log)
		w.log = nil
		w.mu.Unlock()
		if gone != n-1 {
			t.Fatalf("%d of %d are gone", gone, n-1)
		}
		if s := c.countsBy(w); s["storm"] != 0 || s["online"] != 1 {
			t.Fatalf("counts %v", s)
		}
	})
}

// A proxy that sends close frames looks like closed tabs, so only a crowd of such losses is a storm.
func TestOrderlyLossesAreAStormOnlyInACrowd(t *testing.T) {
	for users, wantStorm := range map[int]bool{300: false, 700: true} {
		inBubble(t, 2, Config{}, func(c *cluster) {
			e := c.edges[0]
			for i, u := range crowd(users) {
				e.attach(u, "s-"+u, uint64(i+1))
			}
			pass(2 * time.Second)
			for i, u := range crowd(users) {
				detach := &link.Detach{App: app, User: u, Session: "s-" + u, Conn: uint64(i + 1),
					Attempt: uint64(i + 1), Cause: link.Cause_GONE, Expected: true}
				e.send(&link.Up{Shard: shardOf(u), Body: &link.Up_Detach{Detach: detach}})
			}
			pass(10 * time.Second)
			if online := c.countsBy(e)["online"]; (online == uint64(users)) != wantStorm {
				t.Errorf("%d of %d users are online after 10 s", online, users)
			}
		})
	}
}

// A balancer ends each socket in turn, and all come back at once: nobody is lost, and who leaves is gone after 5 s.
func TestSocketsThatEndAreNoStorm(t *testing.T) {
	const n = 20 // more than half of them end within 5 s
	inBubble(t, 2, Config{}, func(c *cluster) {
		e, w := c.edges[0], c.edges[1]
		w.watch("wendy", "u000", "u019")
		for i := range 2 * n {
			u := fmt.Sprintf("u%03d", i%n)
			if i >= n {
				e.detach(u, "s-"+u, uint64(i-n+1), link.Cause_GONE)
				pass(300 * time.Millisecond)
			}
			e.attach(u, "s-"+u, uint64(i+1))
			if i >= n {
				continue
			}
			pass(100 * time.Millisecond)
		}
		w.saw("wendy>u000: online", "wendy>u019: online")
		e.detach("u000", "s-u000", n+1, link.Cause_GONE)
		pass(6 * time.Second)
		w.saw("wendy>u000: offline")
	})
}

// A frozen proxy's connections miss their pings one after the other, over a whole ping interval.
func TestFrozenProxyIsAStorm(t *testing.T) {
	inParty(t, 3, 2, Config{}, func(p *party) {
		e, all := p.edges[0], crowd(20)
		for _, u := range all {
			p.attach(e, u, "s-"+u)
		}
		p.edges[1].watch("e1", all...)
		pass(5 * time.Second)
		p.clearLogs()
		for _, u := range all[:10] {
			p.leave(e, u, "s-"+u, link.Cause_SILENCE)
			pass(2 * time.Second)
		}
		pass(39 * time.Second)
		p.quiet()
		pass(20 * time.Second)
		p.exact(all)
	})
}

// A disconnect is published only after the user's earlier writes are committed, which can be after the storm has begun.
func TestStormCoversUnpublishedDisconnects(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		e, all := c.edges[0], crowd(10)
		for i, u := range all {
			e.attach(u, "s-"+u, uint64(i+1))
		}
		e.watch("wendy", "u0")
		pass(3 * time.Second)
		e.saw("wendy>u0: online")
		d.hold(true)
		e.act("u0", &link.Act{What: &link.Act_Relations{Relations: &link.Relations{Block: []string{"eve"}}}})
		for i, u := range all {
			e.detach(u, "s-"+u, uint64(i+1), link.Cause_GONE)
		}
		pass(3 * time.Second)
		d.hold(false)
		pass(55 * time.Second)
		e.saw()
		pass(3 * time.Second)
		e.saw("wendy>u0: offline")
	})
}

// lateBy is more than the normal delay of a tick.
const lateBy = 600 * time.Millisecond

// A term may end between a tick that came late and its repetition. The next term has its timer all the same.
func TestLateTickAtTheEndOfATerm(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		shard := shardOf("ann")
		e := c.edges[0]
		e.watch("wendy", "ann")
		e.attach("ann", "a1", 1)
		e.detach("ann", "a1", 1, link.Cause_GONE)
		pass(5*time.Second - time.Millisecond)
		c.node.stall(shard, lateBy)
		pass(2 * time.Millisecond)
		d.lose(shard, false)
		pass(time.Second)
		if n := c.node.Stats().LateTicks.Load(); n != 1 {
			t.Fatalf("%d late ticks", n)
		}
		d.open(shard)
		pass(10 * time.Second)
		e.attach("ann", "a2", 2)
		pass(5 * time.Second) // her return is no longer provisional
		e.detach("ann", "a2", 2, link.Cause_GONE)
		pass(time.Second)
		e.saw("wendy>ann: online")
		pass(5 * time.Second)
		e.saw("wendy>ann: offline")
	})
}

// A tick that comes late reads the inbox before any grace runs out.
func TestLateTick(t *testing.T) {
	inBubble(t, 1, Config{}, func(c *cluster) {
		e := c.edges[0]
		e.watch("wendy", "ann")
		e.attach("ann", "a1", 1)
		e.detach("ann", "a1", 1, link.Cause_GONE)
		e.saw("wendy>ann: online")
		pass(5*time.Second - time.Millisecond)
		c.node.stall(shardOf("ann"), lateBy)
		pass(2 * time.Millisecond) // the timer fires into a mailbox that is not read
		e.attach("ann", "a1", 2)
		pass(lateBy)
		e.saw()
		pass(time.Minute)
		e.saw()
		if n := c.node.Stats().LateTicks.Load(); n != 1 {
			t.Fatalf("%d late ticks", n)
		}
	})
}
