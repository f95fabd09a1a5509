//go:build linux

package bench

import (
	"fmt"
	"time"
)

// sideBySide paces changes on two servers, A/B/B/A, and compares them.
func (r *runner) sideBySide(scenario string, sides [2]*side) error {
	for i, which := range []int{0, 1, 1, 0} {
		s, other := sides[which], sides[1-which]
		pings := func() { other.ring.f.e.poll(0) }
		if err := s.measure(r, i, r.duration(10*time.Second)/2, pings); err != nil {
			return r.done(newResult(scenario, s.name), err)
		}
	}
	for _, s := range sides {
		if err := r.done(s.result(scenario), nil); err != nil {
			return err
		}
	}
	return r.done(compare(scenario, sides[0], sides[1]), nil)
}

// side is one of two servers that are compared, with what it used in all of its runs.
type side struct {
	ring *ring
	name string

	runs      int
	total     cost
	delivered float64
}

// measure paces changes at 10,000 deliveries a second for d, after a tenth of it that does not count the first time.
// It calls pings three times a second: the sessions of the other side must answer theirs.
func (s *side) measure(r *runner, turn int, d time.Duration, pings func()) error {
	ring := s.ring
	if s.runs == 0 {
		if err := ring.paced(10_000/ringWidth, d/10, func(float64) { pings() }); err != nil {
			return err
		}
		if err := ring.settle(5 * time.Second); err != nil {
			return err
		}
		ring.reset()
	}
	s.runs++
	ring.f.e.idle(300 * time.Millisecond)
	from, had := sum(ring.seq), ring.delivered
	c, err := r.measured(ring.f, func() error {
		return ring.paced(10_000/ringWidth, d, func(done float64) {
			pings()
			r.bar.Show(fmt.Sprintf("%s, %d of 4", s.name, turn+1), float64(turn)*d.Seconds()+done, 4*d.Seconds())
		})
	})
	if err == nil {
		err = ring.settle(5 * time.Second)
	}
	arrived, want := ring.delivered-had, (sum(ring.seq)-from)*ringWidth
	if err == nil && arrived != want {
		err = fmt.Errorf("expected %d deliveries, received %d", want, arrived)
	}
	s.total.add(c)
	s.delivered += float64(arrived)
	return err
}

// ms is a quantile (0 to 100) of the latency.
func (s *side) ms(q float64) float64 { return float64(s.ring.latency.ValueAtQuantile(q)) / 1e6 }

// cpuPer1000 is ms of CPU for 1,000 deliveries.
func (s *side) cpuPer1000(cpu time.Duration) float64 {
	return 1e6 * cpu.Seconds() / max(s.delivered, 1)
}

func (s *side) result(scenario string) *Result {
	res := newResult(scenario, s.name)
	res.Notes["how"] = fmt.Sprintf("%d sessions, each watched by %d; 10,000 deliveries/s; A/B/B/A",
		s.ring.n, s.ring.width)
	res.set("p50_ms", s.ms(50))
	res.set("p99_ms", s.ms(99))
	res.set("p99.9_ms", s.ms(99.9))
	res.set("generator_late_p99_ms", float64(s.ring.late.ValueAtQuantile(99))/1e6)
	res.set("cpu_per_1000_ms", s.cpuPer1000(s.total.cpu))
	s.total.put(res)
	return res
}

// compare says how many times as much the second side takes.
func compare(scenario string, one, other *side) *Result {
	res := newResult(scenario, "compared with "+one.name)
	res.set("p50_times", other.ms(50)/one.ms(50))
	res.set("p99_times", other.ms(99)/one.ms(99))
	res.set("cpu_times", other.cpuPer1000(other.total.cpu)/one.cpuPer1000(one.total.cpu))
	return res
}
