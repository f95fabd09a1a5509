package bootstrap

import (
	"fmt"
	"testing"

	"muster/test/testkit/simtest"
)

// simulate runs a world to its end. The trace of a successful run includes the final random state and time.
func simulate(w *world) (trace, failure string) {
	if w.run() != "" {
		return simtest.JoinLines(w.trace, []string{w.wrong})
	}
	return fmt.Sprint(w.rng.Uint64(), w.now.UnixMilli(), w.trace), ""
}

const simSeeds = 3000

//muster:kind pure
func TestOneBirth(t *testing.T) {
	met := map[string]int{}
	options := simtest.Options{Seeds: simSeeds, IgnoreShort: true}
	seeds := simtest.Run(t, options, func(_ *testing.T, seed uint64) (trace, failure string) {
		w := newWorld(seed-1, faults{}) // worlds are numbered from 0
		trace, failure = simulate(w)
		for what, n := range w.met {
			met[what] += n
		}
		return trace, failure
	})
	t.Log(met)
	for _, what := range []string{
		"attempt given up", "attempt resumed", "birth resumed", "pledge freed", "pledge kept over a restart",
		"late question refused", "second pledge refused", "born among faults",
	} {
		if met[what] < seeds/100 {
			t.Errorf("met %d times in %d seeds: %s", met[what], seeds, what)
		}
	}
}

func TestCalmBirth(t *testing.T) {
	options := simtest.Options{Seeds: 750, IgnoreShort: true}
	simtest.Run(t, options, func(_ *testing.T, seed uint64) (trace, failure string) {
		return simulate(newWorld(seed-1, faults{calm: true}))
	})
}

// Equal seeds give equal histories.
func TestReplay(t *testing.T) {
	options := simtest.Options{Seeds: 20, IgnoreShort: true, RepeatEvery: 1}
	simtest.Run(t, options, func(_ *testing.T, seed uint64) (trace, failure string) {
		return simulate(newWorld(seed-1, faults{}))
	})
}

// defect is an injected bug, or a shape of the cluster that the rules refuse.
func defect(name, in, by string, f faults) simtest.Bug {
	checkers := simtest.Checkers{
		{Name: "one cluster", Says: "two clusters"},
		{Name: "liveness", Says: "no cluster was born"},
		{Name: "liveness", Says: "did not get in"},
	}
	try := checkers.Try(func(_ *testing.T, seed uint64) (trace, failure string) { return simulate(newWorld(seed, f)) })
	return simtest.Bug{Name: name, In: in, By: by, Within: simSeeds, Sample: 1000, Try: try}
}

var defects = []simtest.Bug{
	defect("bootstrap despite a data directory", "node", "one cluster", faults{forgetCluster: true}),
	defect("pledge not durable", "disk", "one cluster", faults{pledgeLost: true}),
	defect("reply before the write", "node", "one cluster", faults{answerFirst: true}),
	defect("request of an abandoned attempt accepted", "node", "liveness", faults{lateQuestions: true}),
	defect("initiator forgets its attempt", "disk", "liveness", faults{attemptLost: true}),
	defect("only half of the planned nodes expected", "flags", "one cluster", faults{half: true}),
}

// TestInjectedBugs: each rule that is broken is found out.
//
//muster:tier more
//muster:kind pure
func TestInjectedBugs(t *testing.T) { simtest.Found(t, defects) }

// TestVerification compares testdata/bugs.csv with the injected bugs.
func TestVerification(t *testing.T) { simtest.Table(t, defects) }
