//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// idleWatches is how many others an idle user watches.
const idleWatches = 20

// servers are what `bench peer` compares, by the names that its values begin with.
var servers = [2]string{"muster", "centrifugo"}

// peer lets Muster and Centrifugo do the same visible work, by turns.
func (r *runner) peer() error {
	return r.runParts(part{"watch", r.peerWatch}, part{"connect", r.peerConnect},
		part{"churn", func() error { return r.done(r.compareChurn(r.peers())) }})
}

// startServer starts the i-th of servers.
func (r *runner) startServer(i int) (*target, error) {
	if i == 0 {
		return r.server()
	}
	return r.centrifugo()
}

// peers is Muster and Centrifugo.
func (r *runner) peers() pair { return pair{"peer", servers, r.startServer} }

// withRings calls run with a ring of users on each server of a pair, each of whom has 50 watchers.
func (r *runner) withRings(p pair, run func([2]*ring) error) error {
	n := max(r.conns(1000), 2*ringWidth)
	var rings [2]*ring
	for i := range rings {
		t, ring, err := r.ringOn(func() (*target, error) { return p.start(i) }, n, false)
		if err != nil {
			return err
		}
		defer t.stop()
		defer ring.f.e.close()
		ring.f.repeatWhenBusy(func(m *member) { ring.f.change(m, ring.seq[m.user], ring.stored) })
		rings[i] = ring
	}
	return run(rings)
}

// ringWorkload changes statuses for a time.
type ringWorkload func(r *ring, d time.Duration, progress func(float64)) (c cost, deliveries float64, err error)

// compareRings runs a workload on both rings in turns.
func (r *runner) compareRings(p pair, rings [2]*ring, run string, workload ringWorkload) (*Result, error) {
	d := r.turnLength(10 * time.Second)
	return r.byTurns(p, run, "deliveries", func(i int) (cost, float64, error) {
		return workload(rings[i], d, func(s float64) {
			rings[1-i].f.e.poll(0) // its pings
			r.bar.Show(run+": "+p.names[i], s, d.Seconds())
		})
	})
}

// compareLossless measures status changes at full speed, and fails unless both servers deliver every one.
func (r *runner) compareLossless(p pair, rings [2]*ring) (*Result, error) {
	return r.compareRings(p, rings, "status changes at full speed, every update delivered",
		func(ring *ring, d time.Duration, progress func(float64)) (cost, float64, error) {
			c, err := r.measured(ring.f, func() error { return ring.saturateLossless(d, progress) })
			return c, float64(ring.delivered), err
		})
}

// peerWatch measures status changes for 50 watchers each: paced, one at a time, and at full speed. Only in the last run
// may a server skip outdated updates.
func (r *runner) peerWatch() error {
	p := r.peers()
	return r.withRings(p, func(rings [2]*ring) error {
		paced := [2]*side{{ring: rings[0], name: "Muster, paced"}, {ring: rings[1], name: "Centrifugo, paced"}}
		if err := r.sideBySide("peer", paced); err != nil {
			return err
		}
		err := r.done(r.compareRings(p, rings, "one status change at a time",
			func(ring *ring, d time.Duration, progress func(float64)) (cost, float64, error) {
				ring.reset()
				c, err := r.measured(ring.f, func() error { return ring.rounds(d, progress) })
				return c, float64(ring.delivered), err
			}))
		if err == nil {
			err = r.done(r.compareLossless(p, rings))
		}
		if err != nil {
			return err
		}
		return r.done(r.compareConflated(p, rings))
	})
}

// compareConflated measures status changes at full speed, and reports the share of updates that each server skipped.
func (r *runner) compareConflated(p pair, rings [2]*ring) (*Result, error) {
	arrived, changes := map[*ring]float64{}, map[*ring]float64{}
	res, err := r.compareRings(p, rings, "status changes at full speed",
		func(ring *ring, d time.Duration, progress func(float64)) (cost, float64, error) {
			c, got, sent, err := r.saturate(ring, d, progress)
			arrived[ring] += got
			changes[ring] += sent
			return c, got, err
		})
	if err == nil {
		for i, ring := range rings {
			res.set(p.names[i]+"_conflated_%", 100*(1-arrived[ring]/(changes[ring]*ringWidth)))
		}
	}
	return res, err
}

// peerConnect: connects of users who watch nobody, and the memory that a connection takes when nothing happens.
func (r *runner) peerConnect() error {
	n := r.conns(5000)
	for _, watches := range []int{0, min(idleWatches, n-1)} {
		var more [2]*usage // of the first round
		run := fmt.Sprintf("%d users connect, each watching %d", n, watches)
		res, err := r.byTurns(r.peers(), run, "connects", func(i int) (cost, float64, error) {
			c, u, err := r.connectTurn(r.peers(), i, n, watches, more[i] == nil)
			more[i] = cmp.Or(more[i], &u)
			return c, float64(n), err
		})
		if watches > 0 { // only Muster answers who of them is there, so that the costs do not compare
			res = newResult("peer", run)
		}
		if err == nil {
			for i, name := range servers {
				putMemory(res, name, *more[i], n)
			}
		}
		if err := r.done(res, err); err != nil {
			return err
		}
	}
	return nil
}

// putMemory reports the memory that a server needs for each of n connections.
func putMemory(res *Result, server string, more usage, n int) {
	res.set(server+"_rss_per_connection_KB", float64(more.rss)/1024/float64(n))
	res.set(server+"_live_heap_per_connection_KB", float64(more.heap)/1024/float64(n))
}

// connectTurn returns what the connects cost and, with memory set, how much more of it the server uses once it is idle.
func (r *runner) connectTurn(p pair, server, n, watches int, memory bool) (c cost, more usage, err error) {
	t, err := p.start(server)
	if err != nil {
		return c, more, err
	}
	defer t.stop()
	f, err := newFleet(t, r.opt)
	if err != nil {
		return c, more, err
	}
	defer f.e.close()
	if _, err := newBoard(f, n, watches); err != nil {
		return c, more, err
	}
	t.collect()
	before, err := t.usage()
	if err != nil {
		return c, more, err
	}
	c, err = r.measured(f, func() error {
		return f.connect(f.members, 128, time.Minute, func(done int) {
			r.bar.Show("connecting: "+p.names[server], float64(done), float64(n))
		})
	})
	if err != nil || !memory {
		return c, more, err
	}
	f.e.quiet(300*time.Millisecond, 10*time.Second)
	t.collect()
	f.e.idle(r.duration(17 * time.Second)) // freed pages go back to the system
	after, err := t.usage()
	more.rss, more.heap = after.rss-before.rss, after.heap-before.heap
	return c, more, errors.Join(err, f.err())
}

// compareChurn measures users who connect, go online and leave, with 20 watchers.
func (r *runner) compareChurn(p pair) (*Result, error) {
	run := fmt.Sprintf("connect, go online and leave, with %d watchers", churnWatchers)
	var pools [2]*churner
	for i := range pools {
		t, err := p.start(i)
		if err != nil {
			return newResult(p.scenario, run), err
		}
		defer t.stop()
		f, err := newFleet(t, r.opt)
		if err != nil {
			return newResult(p.scenario, run), err
		}
		defer f.e.close()
		f.seen = true
		if pools[i], err = newChurner(f); err != nil {
			return newResult(p.scenario, run), err
		}
	}
	d := r.turnLength(10 * time.Second)
	return r.byTurns(p, run, "cycles", func(i int) (cost, float64, error) {
		other := pools[1-i].f.e
		return r.cycles(pools[i], d, func(e time.Duration) {
			other.poll(0)
			r.bar.Show("churn: "+p.names[i], e.Seconds(), d.Seconds())
		})
	})
}
