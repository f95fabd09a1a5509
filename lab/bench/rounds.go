//go:build linux

package bench

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A comparison runs in rounds. In each round both sides take one turn, and the side that begins alternates.

func (r *runner) rounds() int { return cmp.Or(r.opt.Rounds, 5) }

// turnLength divides the time for which each side runs among the rounds.
func (r *runner) turnLength(total time.Duration) time.Duration {
	return r.duration(total) / time.Duration(r.rounds())
}

// turnOrder lists the sides, 0 and 1, in the order of their turns.
func (r *runner) turnOrder() (sides []int) {
	for round := range r.rounds() {
		sides = append(sides, round%2, 1-round%2)
	}
	return sides
}

// sample is the work that one side did in a turn, and what that cost.
type sample struct {
	cost
	work float64
}

// comparison holds the samples of both sides, by round.
type comparison [2][]sample

// compare runs all turns of a comparison between two named servers.
func (r *runner) compare(names [2]string, turn func(side int) (cost, float64, error)) (all comparison, _ error) {
	for _, side := range r.turnOrder() {
		c, work, err := turn(side)
		if err == nil && work == 0 {
			err = fmt.Errorf("nothing was measured in %v; increase --duration", c.wall)
		}
		if err != nil {
			return all, fmt.Errorf("%s: %w", names[side], err)
		}
		all[side] = append(all[side], sample{c, work})
	}
	return all, nil
}

// total adds up the samples of one side.
func (c comparison) total(side int) (sum sample) {
	for _, s := range c[side] {
		sum.add(s.cost)
		sum.work += s.work
	}
	return sum
}

func (s sample) microsEach() float64 { return s.cpu.Seconds() * 1e6 / s.work }

// putRatio reports the CPU that one side needs for a unit of work, divided by what the other side needs: the median of
// the rounds, and their range.
func (c comparison) putRatio(res *Result, name string, side int) {
	var ratios []float64
	for round, s := range c[side] {
		ratios = append(ratios, s.microsEach()/c[1-side][round].microsEach())
	}
	slices.Sort(ratios)
	n := len(ratios)
	res.set(name, (ratios[(n-1)/2]+ratios[n/2])/2)
	res.set(name+"_min", ratios[0])
	res.set(name+"_max", ratios[n-1])
}
