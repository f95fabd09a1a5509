package health

import (
	"math/rand/v2"
	"testing"
	"time"

	"muster/test/testkit/simtest"
)

// calmWorld returns a cluster of core nodes that has been well for a while.
func calmWorld(seed uint64, cores int) *world {
	w := &world{rand: rand.New(rand.NewPCG(seed, 0))}
	w.populate(cores, 0)
	w.run(14*second+w.between(0, 2*second), idle)
	return w
}

func TestProbesOfACalmCluster(t *testing.T) {
	for _, c := range []struct{ cores, mostDials int }{{3, 10}, {9, 23}} {
		w := calmWorld(1, c.cores)
		for _, n := range w.nodes {
			n.sent = [Paths]int{}
		}
		w.run(10*second, idle)
		var dials, onRaftPort int
		for _, n := range w.nodes {
			dials += n.sent[Client]
			onRaftPort += n.sent[Raft]
		}
		if dials/c.cores > c.mostDials || onRaftPort > 0 {
			t.Errorf("%d nodes in 10 s: %d dials per client port, %d probes on Raft ports; want at most %d, and 0",
				c.cores, dials/c.cores, onRaftPort, c.mostDials)
		}
	}
}

func TestOnlyTheDirectorSendsABoardWithoutVerdicts(t *testing.T) {
	w := calmWorld(1, 3)
	senders := func() (count int) {
		for _, n := range w.nodes {
			if n.monitor.Probe(w.now, Peer{Core: true}).Board.Records != nil {
				count++
			}
		}
		return count
	}
	if got := senders(); got != 1 {
		t.Errorf("%d nodes send the board of a calm cluster", got)
	}
	for _, n := range w.nodes {
		overload(n, 0)
	}
	w.run(3*second, func(time.Duration) {
		if got := senders(); got != 1 {
			t.Fatalf("%d nodes send the board of an overloaded cluster", got)
		}
	})
	for _, n := range w.nodes {
		n.condition = condition{}
	}
	w.nodes[0].blocked[API] = true
	w.run(10*second, idle)
	if got := senders(); got != 3 {
		t.Errorf("%d nodes send a board with a warning", got)
	}
}

func TestPausesEndOnAStepAndKeepTheirBounds(t *testing.T) {
	for clock := time.Duration(0); clock < 4*second; clock += 7 * time.Millisecond {
		for _, path := range []Path{Actor, Raft} {
			pause := Pause(clock, path, true)
			if pause < MinPause || pause > MaxPause || (clock+pause)%RoundStep != 0 {
				t.Fatalf("at %v, path %d pauses for %v", clock, path, pause)
			}
		}
	}
}

// The limits are the mean times when every core node sends every probe, plus 100 ms for the few runs.
func TestOmittedProbesDelayNoQuarantine(t *testing.T) {
	const runs = 12
	for _, c := range []struct {
		name   string
		cores  int
		inject fault
		most   time.Duration
	}{
		{"freeze", 3, freeze, 2350 * time.Millisecond},
		{"Raft port", 3, block(Raft), 2450 * time.Millisecond},
		{"freeze", 7, freeze, 2350 * time.Millisecond},
		{"actor port", 7, block(Actor), 2450 * time.Millisecond},
		{"hung disk", 7, hangDisk, 3650 * time.Millisecond},
		{"client port", 3, block(Client), 5275 * time.Millisecond},
		{"client port", 7, block(Client), 5050 * time.Millisecond},
	} {
		var total time.Duration
		for seed := range uint64(runs) {
			w := calmWorld(seed, c.cores)
			n := w.pick(func(n *node) bool { return n != w.director })
			began := w.now
			c.inject(n, 0)
			for !w.shown(n).Quarantined && w.now-began < time.Minute {
				w.run(step, idle)
			}
			total += w.now - began
		}
		t.Logf("%s: quarantined after %v", c.name, total/runs)
		if total/runs > c.most {
			t.Errorf("%s: the limit is %v", c.name, c.most)
		}
	}
}

func TestALargeClusterProbesLessEvenIfItIsSlow(t *testing.T) {
	const cores, most = 9, 11
	for _, lag := range []time.Duration{0, 50 * time.Millisecond} {
		w := calmWorld(1, cores)
		for _, n := range w.nodes {
			n.sent = [Paths]int{}
			n.lag = lag
		}
		w.run(10*second, idle)
		witness := w.pick(func(n *node) bool { return n != w.director })
		for _, path := range []Path{Actor, Raft, Commit} {
			if sent := witness.sent[path] / (cores - 1); sent > most {
				t.Errorf("lag %v: %d probes per node on path %d in 10 s; want at most %d", lag, sent, path, most)
			}
		}
	}
}

func TestOmittedProbesCountTowardTheTotal(t *testing.T) {
	total := func(cores int) time.Duration {
		w := calmWorld(1, cores)
		for _, n := range w.nodes {
			n.sync = 100 * time.Millisecond
		}
		w.run(12*second, idle)
		return w.director.monitor.gatherEvidence(w.now, Status{}).nodes[1].Delays[Commit].Total
	}
	if small, large := total(5), total(7); (large - small).Abs() > small/4 {
		t.Errorf("equal disks add up to %v among five nodes, and to %v among seven", small, large)
	}
}

// A quarantine after 8 s leaves 2 s to hand over the shards.
func TestDelayedNodeIsQuarantinedInTime(t *testing.T) {
	for cores := 3; cores <= 9; cores += 2 {
		w := calmWorld(1, cores)
		underLoad(func(w *world) {
			n := w.pick(anyNode)
			w.run(8*second, func(since time.Duration) { delay(n, since) })
			if !n.monitor.Standing().Quarantined {
				t.Errorf("%d nodes: after 8 s, the operator sees %+v", cores, w.shown(n))
			}
		})(w)
	}
}

func TestLossOfAZone(t *testing.T) {
	for cores := 5; cores <= 9; cores++ {
		simtest.Run(t, simtest.Options{Seeds: 1}, func(_ *testing.T, seed uint64) (_, failure string) {
			defer simtest.Recover(&failure)
			calmWorld(seed, cores).loseZone()
			return "", ""
		})
	}
}

//muster:tier more
func TestLargeClusterSim(t *testing.T) {
	eachScenario := simtest.Options{Seeds: uint64(len(scenarios))}
	simtest.Run(t, eachScenario, func(_ *testing.T, seed uint64) (_, failure string) {
		defer simtest.Recover(&failure)
		scenarios[seed%uint64(len(scenarios))].run(calmWorld(seed, 7))
		return "", ""
	})
}
