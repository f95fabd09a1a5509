//go:build linux

package bench

import (
	"fmt"
	"time"

	"muster/clients/wire"
)

const (
	churnPool     = 4000
	churnWatchers = 20
	churnAtOnce   = 1000
)

// cycle is where one user of the pool is: connect, seen online by all watchers, bye,
// seen offline by all watchers.
type cycle struct {
	m   *member
	at  cycleStep
	saw uint32 // watchers that have seen what this step waits for
}

type cycleStep uint8

const (
	away cycleStep = iota
	coming
	leaving
)

// churner drives the pool.
type churner struct {
	f      *fleet
	cycles []cycle // user churnWatchers+i
	free   []int
	active int
	done   uint64
	all    uint32
}

func newChurner(f *fleet) (*churner, error) {
	ch := &churner{f: f, all: 1<<churnWatchers - 1, cycles: make([]cycle, churnPool)}
	pool := make([]int, churnPool)
	for i := range pool {
		pool[i] = churnWatchers + i
		ch.free = append(ch.free, i)
	}
	for i := range churnWatchers {
		if _, err := f.add(i, "d1", pool...); err != nil {
			return nil, err
		}
	}
	for i := range ch.cycles {
		m, err := f.add(churnWatchers+i, "d1")
		if err != nil {
			return nil, err
		}
		ch.cycles[i].m = m
	}
	f.view = ch.view
	if err := f.connect(f.members[:churnWatchers], churnWatchers, 20*time.Second, nil); err != nil {
		return nil, err
	}
	f.e.quiet(300*time.Millisecond, 20*time.Second) // views that were pending in the answers
	return ch, nil
}

func (ch *churner) view(m *member, v view) {
	i := v.user - churnWatchers
	if m.user >= churnWatchers || i < 0 || i >= len(ch.cycles) {
		return
	}
	c := &ch.cycles[i]
	switch {
	case v.state == 'n' && c.at == coming, v.state == 'f' && c.at == leaving:
		c.saw |= 1 << m.user
		ch.step(i)
	case v.state == 'n' && c.at == leaving, v.state == 'f' && c.at == away:
		// seen again
	case v.state == 'f' && v.initial:
		// the user's state when the watch began, which can arrive after their first cycle has started
	default:
		ch.f.fail(fmt.Errorf("watcher u%d received state %q for u%d in step %d", m.user, v.state, v.user, c.at))
	}
}

// step goes on when everyone has seen the present step.
func (ch *churner) step(i int) {
	c := &ch.cycles[i]
	if c.saw != ch.all {
		return
	}
	switch {
	case c.at == coming && c.m.ready:
		c.at, c.saw = leaving, 0
		ch.f.leave(c.m)
	case c.at == leaving && c.m.phase == closed:
		ch.done++
		ch.returnToPool(i)
	}
}

func (ch *churner) returnToPool(i int) {
	c := &ch.cycles[i]
	c.at, c.saw = away, 0
	c.m.session = ""
	ch.active--
	ch.free = append(ch.free, i)
}

// handleClose handles the end of a user's socket. An overloaded server may reject a connect, which is neither a
// failure nor a finished cycle.
func (ch *churner) handleClose(i int, err error) {
	c := &ch.cycles[i]
	unseen := c.at == coming && !c.m.ready && c.saw == 0
	if unseen && wire.CloseCode(c.m.code) == wire.CloseRateLimited {
		ch.returnToPool(i)
		return
	}
	gone(&c.m.client, err)
	ch.step(i)
}

func (ch *churner) start() error {
	i := ch.free[0]
	ch.free = ch.free[1:]
	c := &ch.cycles[i]
	c.at, c.saw = coming, 0
	c.m.leaving, c.m.session = false, ""
	c.m.code = 0
	ch.active++
	c.m.gone = func(_ *client, err error) { ch.handleClose(i, err) }
	c.m.after = func() { ch.step(i) }
	return ch.f.e.dial(&c.m.client, ch.f.t.addr)
}

// run keeps the pool busy for the time given; perSecond 0: as fast as it goes.
func (ch *churner) run(d time.Duration, perSecond float64, tick func(elapsed time.Duration)) error {
	begin := time.Now()
	started := 0.0
	for elapsed := time.Duration(0); elapsed < d; elapsed = time.Since(begin) {
		for ch.active < churnAtOnce && len(ch.free) > 0 && (perSecond == 0 || started < elapsed.Seconds()*perSecond) {
			if err := ch.start(); err != nil {
				return err
			}
			started++
		}
		ch.f.e.poll(2 * time.Millisecond)
		if err := ch.f.err(); err != nil {
			return err
		}
		tick(elapsed)
	}
	return nil
}

// drain lets the running cycles end.
func (ch *churner) drain(limit time.Duration) error {
	if !ch.f.e.until(limit, func() bool { return ch.active == 0 || len(ch.f.failures) > 0 }) {
		return fmt.Errorf("%d users do not appear offline to all watchers after %v", ch.active, limit)
	}
	return ch.f.err()
}

// churn: people come and go before 20 watchers.
func (r *runner) churn(f *fleet) error {
	ch, err := newChurner(f)
	if err != nil {
		return err
	}
	d := r.duration(10 * time.Second)
	peak, err := r.churnPeak(ch, min(d, 10*time.Second))
	if err != nil || !r.opt.Half {
		return err
	}
	return r.churnSoak(ch, peak/2, d)
}

// cycles measures the pool as fast as it goes, after a quarter of the time that does not count, and lets it end.
func (r *runner) cycles(ch *churner, d time.Duration, tick func(elapsed time.Duration)) (c cost, cycles float64, err error) {
	if err := ch.run(d/4, 0, tick); err != nil {
		return c, 0, err
	}
	from := ch.done
	c, err = r.measured(ch.f, func() error { return ch.run(d, 0, tick) })
	cycles = float64(ch.done - from)
	if err == nil {
		err = ch.drain(20 * time.Second)
	}
	return c, cycles, err
}

func (r *runner) churnPeak(ch *churner, d time.Duration) (perSecond float64, err error) {
	res := newResult("churn", fmt.Sprintf("connect, go online and leave, with %d watchers", churnWatchers))
	c, cycles, err := r.cycles(ch, d, func(e time.Duration) { r.bar.Show("churn", e.Seconds(), d.Seconds()) })
	if c.wall == 0 { // warming up failed
		return 0, r.done(res, err)
	}
	res.set("cycles_per_core_s", cycles/c.cpu.Seconds())
	res.set("cycles_per_s", cycles/c.wall.Seconds())
	res.set("deliveries_per_s", 2*churnWatchers*cycles/c.wall.Seconds())
	c.put(res)
	res.atLeast("churn", "cycles_per_core_s", 5000, 3230)
	return cycles / c.wall.Seconds(), r.done(res, err)
}
