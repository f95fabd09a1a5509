package gossip

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"muster/test/testkit/simtest"
)

// naive says by the words of the documentation whether p is to be shown.
func naive(t *table, p process) bool {
	h, ok := t.live[p]
	if !ok || h.leaving || t.self.Cluster != "" && h.Cluster != "" && h.Cluster != t.self.Cluster {
		return false
	}
	for q, other := range t.live {
		same := other.Node == h.Node || other.Name == h.Name && other.Gossip == h.Gossip
		if same && q.incarnation > p.incarnation {
			return false
		}
	}
	return true
}

// history drives a table through random gossip. The trace is the final set of visible and departed members.
func history(seed uint64, bug func(*table)) (trace, failure string) {
	rng := rand.New(rand.NewPCG(seed, 2))
	tab := newTable(Member{Node: 1, Name: "self", Incarnation: 1, Role: Core, Cluster: "c"})
	now := time.Unix(1e9, 0)
	shown, ended := map[process]Member{}, map[process]Status{}
	defer func() { trace = fmt.Sprint(shown, ended) }()
	defer simtest.Recover(&failure)
	for step := range 200 {
		now = now.Add(time.Duration(rng.IntN(1000)) * time.Millisecond)
		n := uint64(rng.IntN(4))
		m := Member{Node: 10 + n, Name: fmt.Sprint("n", rng.IntN(4)), Gossip: fmt.Sprint("10.0.0.", rng.IntN(3), ":1"),
			Incarnation: uint64(1 + rng.IntN(12)), Role: Edge, Cluster: []string{"", "c", "c", "d"}[rng.IntN(4)]}
		if h, ok := tab.live[m.process()]; ok {
			m = h.Member // a process keeps what it is
		}
		switch rng.IntN(4) {
		case 0:
			tab.recordDeparture(m.process(), now)
		default:
			if tab.checkMember(&m) == nil {
				tab.recordAlive(m, rng.IntN(8) == 0 || tab.live[m.process()].leaving)
			}
		}
		if bug != nil {
			bug(tab)
		}
		departed, changed := tab.refresh(now)
		for _, g := range departed {
			if _, ok := shown[g.process()]; !ok {
				simtest.Fail("step %d: %s departed and was not there", step, g.Name)
			}
			delete(shown, g.process())
			ended[g.process()] = map[bool]Status{true: Left, false: Dead}[g.left]
		}
		for _, m := range tab.members() {
			if ended[m.process()] == Left {
				simtest.Fail("step %d: %s came back", step, m.Name)
			}
			shown[m.process()] = m
			delete(ended, m.process())
		}
		want := map[process]bool{}
		for p := range tab.live {
			if naive(tab, p) {
				want[p] = true
			}
		}
		if len(want) != len(shown) {
			simtest.Fail("step %d: shown %v, want %v", step, shown, want)
		}
		for p := range want {
			if tab.status(p) != Alive {
				simtest.Fail("step %d: %v is %v", step, p, tab.status(p))
			}
		}
		for p, s := range ended {
			if got := tab.status(p); got != s && (s != Dead || got != Left) { // a goodbye may follow
				simtest.Fail("step %d: %v is %v, want %v", step, p, tab.status(p), s)
			}
		}
		if again, more := tab.refresh(now); len(again) > 0 || more || len(departed) > 0 && !changed {
			simtest.Fail("step %d: %v %v", step, again, more)
		}
	}
	return trace, failure
}

const simSeeds = 100

//muster:kind pure
func TestTableHistories(t *testing.T) {
	options := simtest.Options{Seeds: simSeeds, IgnoreShort: true}
	simtest.Run(t, options, func(_ *testing.T, seed uint64) (trace, failure string) {
		return history(seed-1, nil) // histories are numbered from 0
	})
}

func defect(name string, bug func(*table)) simtest.Bug {
	checkers := simtest.Checkers{{Name: "departure told", Says: "departed and was not there"}, {Name: "goodbye kept", Says: "came back"}, {Name: "members", Says: "shown"},
		{Name: "status", Says: " is "}, {Name: "stillness", Says: "step"}}
	try := checkers.Try(func(_ *testing.T, seed uint64) (trace, failure string) { return history(seed, bug) })
	return simtest.Bug{Name: name, In: "table", Within: simSeeds, Sample: 100, Try: try}
}

var defects = []simtest.Bug{
	defect("departed nodes forgotten", func(tab *table) { clear(tab.gone) }),
	defect("departures not reported", func(tab *table) {
		tab.visible = maps.Clone(tab.visible)
		maps.DeleteFunc(tab.visible, func(p process, _ Member) bool { return tab.live[p].leaving })
	}),
	defect("graceful departures not recorded", func(tab *table) {
		for p, g := range tab.gone {
			g.left = false
			tab.gone[p] = g
		}
	}),
}

// TestInjectedBugs shows that each turns a checker red.
//
//muster:tier more
//muster:kind pure
func TestInjectedBugs(t *testing.T) { simtest.Found(t, defects) }

// TestVerification compares testdata/bugs.csv with the injected bugs.
func TestVerification(t *testing.T) { simtest.Table(t, defects) }

func TestGoneIsBounded(t *testing.T) {
	tab := newTable(member(1, "self"))
	now := time.Unix(1e9, 0)
	for i := range 3 * maxGone {
		m := member(uint64(i+2), fmt.Sprint("n", i))
		m.Gossip = fmt.Sprintf("10.0.%d.%d:1", i/250, i%250)
		tab.recordAlive(m, i%2 == 0)
		tab.refresh(now)
		tab.recordDeparture(m.process(), now)
		tab.refresh(now)
		now = now.Add(time.Second)
	}
	if len(tab.gone) != maxGone {
		t.Errorf("%d kept", len(tab.gone))
	}
	if n := len(tab.lostAddrs(now, goneRetention)); n != maxGone/2 {
		t.Errorf("%d to be tried again", n)
	}
	if n := len(tab.lostAddrs(now.Add(goneRetention), goneRetention)); n != 0 {
		t.Errorf("%d to be tried again after a day", n)
	}
}
