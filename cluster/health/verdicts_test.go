package health

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestQuarantineSparesNeededNodes(t *testing.T) {
	type state struct {
		record Record
		seen   Observation
	}
	var (
		well     = state{}
		slow     = state{record: Record{Symptom: Slow, Cause: Slow}}
		dead     = state{record: Record{Symptom: Unreachable, Cause: Unreachable}}
		hung     = state{record: Record{Symptom: HungDisk, Cause: HungDisk}}
		leaving  = state{record: Record{Leaving: true}}
		yielding = state{seen: Observation{Status: Status{Yielding: true}}}
		silent   = state{seen: Observation{Delays: Delays{Actor: {Silent: 5 * second}}}}
	)
	for _, c := range []struct {
		name         string
		cores, edges []state
		want         []int // the quarantined nodes, counting the core nodes first
	}{
		{"the other two are well", []state{slow, well, well}, nil, []int{0}},
		{"another is slow", []state{slow, slow, well}, nil, nil},
		{"another is dead", []state{slow, dead, well}, nil, []int{1}},
		{"another is leaving", []state{slow, leaving, well}, nil, nil},
		{"another is yielding", []state{slow, yielding, well}, nil, nil},
		{"another is silent, without a verdict", []state{slow, silent, well}, nil, nil},
		{"a hung disk helps no majority", []state{hung, dead, well}, nil, []int{0, 1}},
		{"half is no majority", []state{slow, slow, well, well}, nil, nil},
		{"three of five are well", []state{slow, slow, well, well, well}, nil, []int{0, 1}},
		{"edge nodes have no vote", []state{slow, slow, well}, []state{well, well}, nil},
		{"half of the edge nodes are well", []state{well}, []state{slow, well}, []int{1}},
		{"most edge nodes are slow", []state{well}, []state{slow, slow, well}, nil},
		{"the last edge node", []state{well}, []state{slow, dead}, []int{2}},
		{"dead edge nodes do not count", []state{well}, []state{slow, dead, well}, []int{1, 2}},
	} {
		e := &evidence{}
		board := Board{Records: map[string]Record{}}
		for i, n := range slices.Concat(c.cores, c.edges) {
			s := &subject{name: fmt.Sprint(i), Observation: n.seen}
			s.Core = i < len(c.cores)
			s.Status.Clients = !s.Core
			if s.Core {
				e.cores = append(e.cores, s.name)
			}
			e.nodes = append(e.nodes, s)
			board.Records[s.name] = n.record
		}
		board.quarantine(e)
		var got []int
		for i, s := range e.nodes {
			if board.Records[s.name].Quarantined {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the nodes %v are quarantined, want %v", c.name, got, c.want)
		}
	}
}

func TestVerdictEndsAfterAnyNumberOfRelapses(t *testing.T) {
	r := Record{Symptom: Unreachable}
	for i := range 20 {
		r = r.convict()
		if r.Remaining() > MaxHold {
			t.Fatalf("verdict %d lasts for %v", i+1, r.Remaining())
		}
		r = r.recover(r.Remaining())
		if r.Cause != "" {
			t.Fatalf("verdict %d has outlasted its hold: %+v", i+1, r)
		}
	}
}

func TestNewDirectorKeepsVerdicts(t *testing.T) {
	w := calmWorld(1, 3)
	n := w.pick(func(n *node) bool { return n != w.director })
	w.crashRepeatedly(n)
	w.director = nil
	w.run(10*second, func(since time.Duration) {
		if serves(n) {
			t.Fatalf("the quarantine ended %v after the director's term", since)
		}
	})
}

func TestRestartedDirectorKeepsTheHistory(t *testing.T) {
	w := calmWorld(1, 3)
	n := w.director
	w.start(n)
	w.run(2*second, func(time.Duration) { w.preventElection() })
	w.director = n
	w.term++
	w.run(2*second, idle)
	if r := w.shown(n); r.Strikes != 1 {
		t.Errorf("the crash was not counted: %+v", r)
	}
}

func TestOlderBoardIsIgnored(t *testing.T) {
	m := NewMonitor(Peer{Name: "n1", Core: true})
	m.Answer(0, "n2", Probe{Board: Board{Term: 2, Seq: 1}}, Status{})
	m.Answer(0, "n3", Probe{Board: Board{Term: 1, Seq: 9}}, Status{})
	m.Tick(0, Status{}, 1) // as a deposed director
	if got := m.Board(0); got.Term != 2 {
		t.Errorf("the board is %+v, want that of term 2", got)
	}
}

func TestTestimonyOfADeadWitnessExpires(t *testing.T) {
	w := calmWorld(1, 3)
	w.pick(func(n *node) bool { return n != w.director }).off = true
	w.run(3*second, idle)
	director := w.director.monitor.gatherEvidence(w.now, w.director.status).nodes[0]
	if got := len(director.seen[Actor]); got != 1 {
		t.Errorf("the director has %d witnesses, want 1", got)
	}
}

func TestVerdictOfARemovedNodeExpires(t *testing.T) {
	w := calmWorld(1, 3)
	n := w.pick(func(n *node) bool { return n != w.director })
	n.off = true
	m := w.director.monitor
	unlist := func(time.Duration) { m.SetPeers(w.now, w.cores, nil) }
	w.run(time.Minute, unlist)
	if r := m.Board(w.now).Records[n.Name]; r.Cause != Unreachable {
		t.Errorf("after a minute, the operator sees %+v", r)
	}
	w.run(5*time.Minute, unlist)
	if r, ok := m.Board(w.now).Records[n.Name]; ok {
		t.Errorf("after six minutes, the operator still sees %+v", r)
	}
}

// A majority that agrees is needed even if the other witnesses have nothing to say.
func TestLoneWitnessConvictsNobody(t *testing.T) {
	silent := Delay{Silent: time.Minute}
	for _, c := range []struct {
		name string
		seen []Delays // by each witness
		want Cause
	}{
		{"one witness", []Delays{{Actor: silent}}, ""},
		{"two witnesses", []Delays{{Actor: silent}, {Actor: silent}}, Unreachable},
		{"one has ever reached the port", []Delays{{Actor: {}, Client: silent}, {Actor: {}}}, ""},
		{"both have reached the port", []Delays{{Actor: {}, Client: silent}, {Actor: {}, Client: silent}}, ClientPort},
	} {
		e := &evidence{cores: []string{"n1", "n2", "n3"}}
		s := &subject{name: "e1"}
		for i, delays := range c.seen {
			s.add(e.cores[i], Observation{Delays: delays})
		}
		s.agree(e.majority())
		if got := e.diagnose(s); got != c.want {
			t.Errorf("%s: the symptom is %q, want %q", c.name, got, c.want)
		}
	}
}

// If the others have exited, no majority serves elsewhere, and they may be back in a moment.
func TestLastNodeWaitsForRestartingPeers(t *testing.T) {
	w := calmWorld(1, 3)
	last := w.nodes[0]
	for _, n := range w.nodes[1:] {
		n.off = true
		last.monitor.Exited(n.Name)
	}
	w.run(6*second, idle)
	if !serves(last) {
		t.Errorf("after 6 s, it has %+v", last.monitor.Standing())
	}
	w.run(3*second, idle)
	if serves(last) {
		t.Error("it still serves after 9 s")
	}
}

func TestRemovedCoreNodeHasNoVerdict(t *testing.T) {
	w := calmWorld(1, 5)
	removed := w.pick(func(n *node) bool { return n != w.director })
	removed.off = true
	w.run(5*second, idle)
	if r := w.shown(removed); r.Cause != Unreachable {
		t.Fatalf("before the removal, the operator sees %+v", r)
	}
	w.cores = slices.DeleteFunc(slices.Clone(w.cores), func(name string) bool { return name == removed.Name })
	for _, n := range w.nodes {
		n.monitor.SetPeers(w.now, w.cores, nil)
	}
	w.run(2*second, idle)
	if r := w.shown(removed); r != (Record{}) {
		t.Errorf("after the removal, the operator sees %+v", r)
	}
}

// Zones of 3, 1 and 1 nodes lose the largest. The meta group has one voter in each zone, so it carries on.
func TestMinorityOfTheCoreNodesServesAndJudges(t *testing.T) {
	for seed := range uint64(10) {
		w := calmWorld(seed, 5)
		others := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n == w.director })
		zone, survivors := []*node{w.director, others[0], others[1]}, others[2:]
		w.voters = []string{w.director.Name, survivors[0].Name, survivors[1].Name}
		for _, n := range zone {
			n.off = true
		}
		w.run(20*second, func(since time.Duration) {
			for _, n := range survivors {
				if since > 10*second {
					n.monitor.SetDown([]string{zone[0].Name, zone[1].Name, zone[2].Name})
				}
				if refusal := n.monitor.Standing().Refusal; refusal != "" {
					t.Fatalf("seed %d: after %v, %s %s", seed, since, n.Name, refusal)
				}
			}
		})
		for _, n := range zone {
			if r := w.shown(n); r.Cause != Unreachable {
				t.Fatalf("seed %d: the operator sees %+v for %s", seed, r, n.Name)
			}
		}
	}
}

// While the Raft port of n2 is closed, only the link that n3 dials is down. It comes back a little after the port.
func TestReopenedPortIsNoCutLink(t *testing.T) {
	waiting, ended := Delay{Silent: time.Minute}, Delay{Slowest: time.Minute}
	for _, c := range []struct {
		name         string
		dial1, dial3 Delay // of n1 and n3, to the Raft port of n2
		want2, want3 Cause
	}{
		{"the port is closed", waiting, waiting, RaftPort, ""},
		{"one witness has reached it again", ended, waiting, "", ""},
		{"both have reached it again", ended, ended, "", ""},
		{"the link stays down", Delay{}, Delay{}, "", CutLink},
		{"only one witness cannot dial", Delay{}, waiting, "", CutLink},
	} {
		seen := map[[2]string]Delays{ // by witness and subject
			{"n1", "n2"}: {Actor: {}, RaftDial: c.dial1},
			{"n3", "n2"}: {Actor: {}, RaftDial: c.dial3, Raft: waiting},
			{"n2", "n3"}: {Actor: {}, Raft: waiting},
		}
		e := &evidence{cores: []string{"n1", "n2", "n3"}}
		board := Board{Records: map[string]Record{}}
		for _, name := range e.cores {
			s := &subject{name: name}
			for _, witness := range e.cores {
				if witness != name {
					s.add(witness, Observation{Core: true, Delays: seen[[2]string{witness, name}]})
				}
			}
			s.agree(e.majority())
			e.nodes = append(e.nodes, s)
			board.Records[name] = Record{WellFor: time.Hour}
		}
		board.warn(e)
		if got2, got3 := board.Records["n2"].Warning, board.Records["n3"].Warning; got2 != c.want2 || got3 != c.want3 {
			t.Errorf("%s: n2 has %q and n3 %q, want %q and %q", c.name, got2, got3, c.want2, c.want3)
		}
	}
}
