//go:build linux

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// servers are what `bench peer` compares, by the names that its values begin with.
var servers = [2]string{"muster", "centrifugo"}

// peer lets Muster and Centrifugo do the same visible work, by turns.
func (r *runner) peer() error {
	return r.runParts(part{"watch", r.peerWatch}, part{"connect", r.peerConnect}, part{"churn", r.peerChurn})
}

// startServer starts the i-th of servers.
func (r *runner) startServer(i int) (*target, error) {
	if i == 0 {
		return r.server()
	}
	return r.centrifugo()
}

// byTurns compares Muster with Centrifugo. turn returns a cost, and the number of operations that it was for.
func (r *runner) byTurns(run, unit string, turn func(server int) (cost, float64, error)) (*Result, error) {
	res := newResult("peer", run)
	c, err := r.compare(servers, turn)
	if err != nil {
		return res, err
	}
	for i, name := range servers {
		total := c.total(i)
		res.set(name+"_"+unit+"_per_core_s", total.work/total.cpu.Seconds())
		res.set(name+"_"+unit+"_per_s", total.work/total.wall.Seconds())
		res.set(name+"_generator_busy_%", 100*total.busy())
	}
	c.putRatio(res, "muster_times_centrifugo", 1)
	return res, nil
}

// peerWatch: status changes to 50 watchers each, paced, one at a time, and as fast as it goes.
func (r *runner) peerWatch() error {
	n := max(r.conns(1000), 2*ringWidth)
	var sides [2]*side
	for i, name := range []string{"Muster, paced", "Centrifugo, paced"} {
		t, ring, err := r.ringOn(func() (*target, error) { return r.startServer(i) }, n, false)
		if err != nil {
			return err
		}
		defer t.stop()
		defer ring.f.e.close()
		sides[i] = &side{ring: ring, name: name}
	}
	if err := r.sideBySide("peer", sides); err != nil {
		return err
	}
	d := r.turnLength(10 * time.Second)
	progress := func(i int, run string) func(float64) {
		return func(s float64) {
			sides[1-i].ring.f.e.poll(0) // its pings
			r.bar.Show(run+": "+servers[i], s, d.Seconds())
		}
	}
	const single, full = "one status change at a time", "status changes at full speed"
	err := r.done(r.byTurns(single, "deliveries", func(i int) (cost, float64, error) {
		ring := sides[i].ring
		ring.reset()
		c, err := r.measured(ring.f, func() error { return ring.rounds(d, progress(i, single)) })
		return c, float64(ring.delivered), err
	}))
	if err != nil {
		return err
	}
	var arrived, changes [2]float64
	res, err := r.byTurns(full, "deliveries", func(i int) (cost, float64, error) {
		c, got, sent, err := r.saturate(sides[i].ring, d, progress(i, full))
		arrived[i] += got
		changes[i] += sent
		return c, got, err
	})
	if err == nil {
		for i, name := range servers {
			res.set(name+"_conflated_%", 100*(1-arrived[i]/(changes[i]*ringWidth)))
		}
	}
	return r.done(res, err)
}

// peerConnect: connects of users who watch nobody, and the memory that a connection takes when nothing happens.
func (r *runner) peerConnect() error {
	n := r.conns(5000)
	for _, watches := range []int{0, min(idleWatches, n-1)} {
		var more [2]*usage // of the first round
		run := fmt.Sprintf("%d users connect, each watching %d", n, watches)
		res, err := r.byTurns(run, "connects", func(i int) (cost, float64, error) {
			c, u, err := r.connectTurn(i, n, watches, more[i] == nil)
			more[i] = cmp.Or(more[i], &u)
			return c, float64(n), err
		})
		if watches > 0 { // only Muster answers who of them is there, so that the costs do not compare
			res = newResult("peer", run)
		}
		if err == nil {
			each := func(bytes int64) float64 { return float64(bytes) / 1024 / float64(n) }
			for i, name := range servers {
				res.set(name+"_rss_per_connection_KB", each(more[i].rss))
				res.set(name+"_live_heap_per_connection_KB", each(more[i].heap))
			}
		}
		if err := r.done(res, err); err != nil {
			return err
		}
	}
	return nil
}

// connectTurn returns what the connects cost and, with memory set, how much more of it the server uses once it is idle.
func (r *runner) connectTurn(server, n, watches int, memory bool) (c cost, more usage, err error) {
	t, err := r.startServer(server)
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
			r.bar.Show("connecting: "+servers[server], float64(done), float64(n))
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

// peerChurn: people come and go before 20 watchers.
func (r *runner) peerChurn() error {
	var pools [2]*churner
	for i := range pools {
		t, err := r.startServer(i)
		if err != nil {
			return err
		}
		defer t.stop()
		f, err := newFleet(t, r.opt)
		if err != nil {
			return err
		}
		defer f.e.close()
		f.seen = true
		if pools[i], err = newChurner(f); err != nil {
			return err
		}
	}
	d := r.turnLength(10 * time.Second)
	run := fmt.Sprintf("connect, go online and leave, with %d watchers", churnWatchers)
	return r.done(r.byTurns(run, "cycles", func(i int) (cost, float64, error) {
		other := pools[1-i].f.e
		return r.cycles(pools[i], d, func(e time.Duration) {
			other.poll(0)
			r.bar.Show("churn: "+servers[i], e.Seconds(), d.Seconds())
		})
	}))
}
