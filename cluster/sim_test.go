package cluster

import (
	"crypto/rand"
	"fmt"
	"runtime/debug"
	"testing"

	"muster/test/testkit/simtest"
)

const simSeeds = 2000

// TestSim runs the seeds. Each 20th runs twice and must leave the same trace.
//
//muster:kind pure
//muster:tier more
func TestSim(t *testing.T) {
	options := simtest.Options{Seeds: simSeeds, RepeatEvery: 20}
	_, _, replay := simtest.Seeds(t, options.Seeds)
	var total stats
	ran := map[uint64]bool{}
	simtest.Run(t, options, func(_ *testing.T, seed uint64) (trace, failure string) {
		first := !ran[seed]
		ran[seed] = true
		s := simulate(seed, simBugs{}, replay && first)
		if first {
			total.add(s)
		}
		if s.failed() {
			failure = s.failure + "\n" + s.tail()
		}
		return fmt.Sprint(s.hash), failure
	})
	t.Log(total)
	total.complete(t)
}

// simulate runs one seed to its end or its first failure.
func simulate(seed uint64, bugs simBugs, verbose bool) (s *sim) {
	s = newSim(seed, bugs)
	s.verbose = verbose
	reader := rand.Reader
	rand.Reader = entropy{s.rnd}
	defer func() {
		rand.Reader = reader
		for _, n := range s.nodes {
			n.disk.close()
		}
	}()
	defer func() {
		if p := recover(); p != nil { // the host's own checks, and raft's
			s.fail("assertion", "%v\n%s", p, debug.Stack())
		}
	}()
	s.birth()
	s.nemesis()
	s.runTo(s.storm)
	if !s.failed() {
		s.heal()
		s.settle()
	}
	return s
}

// stats add up what the seeds went through, to see that the faults and paths were met.
type stats struct {
	seeds, acks, opens, crashes, snapshots, moves, wipes, reads, silences, grown, meanwhiles int
}

func (t *stats) add(s *sim) {
	t.seeds++
	t.acks += s.acks
	t.opens += s.opens
	t.crashes += s.crashes
	t.snapshots += s.snapshots
	t.moves += s.moves
	t.wipes += s.wipes
	t.reads += s.reads
	t.silences += s.silences
	t.meanwhiles += s.meanwhiles
	t.grown += s.grown
}

func (t stats) String() string {
	return fmt.Sprintf("%d seeds: %d acknowledged, %d openings, %d crashes, %d snapshots, %d moves, %d wiped disks, %d linearizable reads, %d silences, %d groups to grow to five, %d turns during a write",
		t.seeds, t.acks, t.opens, t.crashes, t.snapshots, t.moves, t.wipes, t.reads, t.silences, t.grown, t.meanwhiles)
}

// complete fails when a path was never met: a simulator that does nothing finds nothing.
func (t stats) complete(tb testing.TB) {
	if t.seeds < 200 {
		return
	}
	for what, n := range map[string]int{"acks": t.acks / 20, "openings": t.opens, "crashes": t.crashes, "snapshots": t.snapshots, "moves": t.moves, "wiped disks": t.wipes, "reads": t.reads, "silences": t.silences, "growths": t.grown * 4, "turns during a write": t.meanwhiles / 20} {
		if n < t.seeds/10 {
			tb.Errorf("%s: only %d in %d seeds", what, n, t.seeds)
		}
	}
}
