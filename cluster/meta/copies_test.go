package meta

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/test/testkit/simtest"
)

// newZonedModel returns a cluster of one node in zone a, without faults.
func newZonedModel(seed uint64, shards int) *model {
	m := newModel(seed, shards, 3, "")
	m.calm, m.nodes[1].zone = true, "a"
	m.commit(EnterNode{Node: Node{ID: 1, Name: "n1", Zone: "a"}})
	return m
}

// joinZones adds one node for each letter, in the zone of that name.
func (m *model) joinZones(zones string) {
	for _, zone := range zones {
		n := m.add(fmt.Sprint("n", len(m.nodes)+1))
		n.zone = string(zone)
		m.commit(EnterNode{Node: Node{ID: n.id, Name: n.name, Zone: n.zone}})
	}
}

// settle runs until the planner has nothing left to do.
func (m *model) settle() {
	moving := func(g Group) bool { return g.Move != nil }
	quiet := 0
	for range 2000 {
		if quiet++; !m.step() || slices.ContainsFunc(m.state.Groups, moving) {
			quiet = 0
		}
		if quiet == 3 {
			return
		}
	}
	m.fail("the moves do not end")
}

// activeByZone counts the active nodes of each zone.
func (m *model) activeByZone() map[string]int {
	sizes := map[string]int{}
	for _, id := range m.active() {
		sizes[m.state.Nodes[id].Zone]++
	}
	return sizes
}

// wantVoters returns how many voters a group must have in a settled cluster of at least three nodes.
func (m *model) wantVoters(group int) int {
	sizes, nodes := slices.Collect(maps.Values(m.activeByZone())), len(m.active())
	lopsided := len(sizes) >= 3 && nodes-slices.Max(sizes) < 3 // five voters would have their majority in one zone
	if nodes < 5 || lopsided || group > 0 && m.state.Cluster.Copies != 5 {
		return 3
	}
	return 5
}

// drainAwaitsNode reports whether a drain may be waiting for a node that can take the fifth copy.
func (m *model) drainAwaitsNode() bool {
	draining := func(n *modelNode) bool { return m.state.Nodes[n.id].State == Draining }
	return m.state.Cluster.Copies == 5 && slices.ContainsFunc(m.sorted(), draining)
}

// survives reports whether every group has a quorum without the nodes that fail.
func (m *model) survives(fails func(*modelNode) bool) bool {
	for _, n := range m.nodes {
		if n.up && fails(n) {
			n.up = false
			defer func() { n.up = true }()
		}
	}
	return !slices.ContainsFunc(m.groups, func(g *modelGroup) bool { return !m.quorum(g, g.conf()) })
}

// checkRedundancy settles the cluster, and then tries the loss of each zone and of each pair of nodes.
func (m *model) checkRedundancy() {
	m.settle()
	if len(m.active()) < 3 {
		return
	}
	zones := m.activeByZone()
	for _, zone := range slices.Sorted(maps.Keys(zones)) {
		if len(zones) >= 3 && !m.survives(func(n *modelNode) bool { return n.zone == zone }) {
			m.fail("nodes %v do not survive the loss of zone %s", zones, zone)
		}
	}
	for a := range m.nodes {
		for b := range a {
			if m.wantVoters(1) == 5 && !m.survives(func(n *modelNode) bool { return n.id == a || n.id == b }) {
				m.fail("nodes %v do not survive the loss of %d and %d", zones, a, b)
				return
			}
		}
	}
	if err := m.unfinished(); err != nil {
		m.fail("nodes %v: %v", zones, err)
	}
	view := viewOf(m.state, m.seen, m.at)
	for _, id := range m.active() {
		if shortfall := view.Shortfall(id); shortfall != "" {
			m.fail("nodes %v: node %d is never ready: %s", zones, id, shortfall)
		}
	}
}

// joinOrders returns every way to continue a sequence of zones up to a length, apart from renaming zones b and c.
func joinOrders(order string, length int) (orders []string) {
	if len(order) == length {
		return []string{order}
	}
	for _, zone := range "abc" {
		if zone != 'c' || strings.Contains(order, "b") {
			orders = append(orders, joinOrders(order+string(zone), length)...)
		}
	}
	return orders
}

//muster:kind pure
//muster:tier more
func TestZoneCanBeLostAfterEveryJoinOrder(t *testing.T) {
	for _, copies := range []int{3, 5} {
		for seed, order := range joinOrders("a", 7) {
			m := newZonedModel(uint64(seed), 1)
			m.commit(SetCopies{copies})
			for _, zone := range order[1:] {
				m.joinZones(string(zone))
				m.checkRedundancy()
			}
			if len(m.wrong) > 0 {
				t.Fatalf("%d copies, order %s: %s", copies, order, m.wrong[0])
			}
		}
	}
}

// Nodes join uneven zones, alone or several at once, while an operator changes the number of copies.
//
//muster:kind pure
//muster:tier more
func TestZoneCanBeLostUpToThirtyNodes(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: 12}, func(_ *testing.T, seed uint64) (trace, failure string) {
		m := newZonedModel(seed, 12)
		odds := []string{"abc", "aaaaaabc", "aaabbbc", "abbbbbbbbbbc"}[seed%4]
		for len(m.nodes) < 30 && len(m.wrong) == 0 {
			for range min(1+m.r.IntN(2)*m.r.IntN(5), 30-len(m.nodes)) {
				m.joinZones(string(odds[m.r.IntN(len(odds))]))
			}
			if m.r.IntN(3) == 0 {
				m.commit(SetCopies{3 + 5 - m.state.Cluster.ChosenCopies()})
			}
			m.checkRedundancy()
		}
		return m.fingerprint(), strings.Join(m.wrong, "\n")
	})
}

//muster:kind pure
//muster:tier more
func TestHistoriesWithChangingCopies(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: 30}, func(_ *testing.T, seed uint64) (trace, failure string) {
		m := newModel(seed, 6, int(seed%2)*3, "")
		m.switchesCopies = true
		m.runHistory()
		return m.fingerprint(), strings.Join(m.wrong, "\n")
	})
}

// fiveCopies returns a settled cluster that is set to five copies. Node 1 is in zone a, and the others are in zones.
func fiveCopies(zones string) *model {
	m := newZonedModel(1, 8)
	m.commit(SetCopies{5})
	m.joinZones(zones)
	m.settle()
	return m
}

func (m *model) expectSurvival(t *testing.T, want string) View {
	t.Helper()
	view := viewOf(m.state, m.seen, m.at)
	if got := view.Survival().String(); got != want || len(m.wrong) > 0 {
		t.Fatalf("the cluster survives %q, want %q; failures: %v", got, want, m.wrong)
	}
	return view
}

func TestFiveCopiesSayWhatTheyLack(t *testing.T) {
	for zones, want := range map[string]struct{ survives, problem string }{
		"aaa":  {"one node, but not a zone", "the cluster has 4"},
		"aabc": {"one node, or a zone", "add a core node in a smaller zone"},
		"aaaa": {"two nodes, but not a zone", ""},
		"abbc": {"two nodes, or a zone", ""},
	} {
		view := fiveCopies(zones).expectSurvival(t, want.survives)
		lacks := want.problem != ""
		if got := view.CopiesProblem(); !strings.HasSuffix(got, want.problem) || (got != "") != lacks {
			t.Errorf("zones a%s: problem %q, want %q", zones, got, want.problem)
		}
		if got := view.UnderReplicated(&view.Shards[1]); got != lacks {
			t.Errorf("zones a%s: under-replicated: %t", zones, got)
		}
	}
}

func TestDrainKeepsFiveCopiesUnlessItMayReduce(t *testing.T) {
	for _, zones := range []string{"bbac", "bbaac"} { // without node 2: too few nodes; too few outside zone a
		m := fiveCopies(zones)
		m.commit(DrainNode{Node: 2, Drain: true})
		m.settle()
		if view := m.expectSurvival(t, "two nodes, or a zone"); !strings.Contains(view.Waits[2], "--reduce") {
			t.Errorf("zones a%s: the drain waits for %q", zones, view.Waits[2])
		}
		m.commit(DrainNode{Node: 2, Drain: true, Reduce: true})
		m.settle()
		m.expectSurvival(t, "one node, or a zone")
		if state := m.state.Nodes[2].State; state != Left {
			t.Errorf("zones a%s: the node is %v", zones, state)
		}
	}
}

// Three live voters of three survive another failure, and three of five do not.
func TestFiveCopiesShrinkUntilLostNodesAreReplaced(t *testing.T) {
	m := fiveCopies("abbc")
	for _, id := range []uint64{2, 3} {
		m.nodes[id].up, m.nodes[id].dead = false, true
	}
	for range 2 * downAfter / time.Second {
		m.step()
	}
	m.expectSurvival(t, "no node")
	for range lostAfter / time.Second {
		m.step()
	}
	m.settle()
	m.expectSurvival(t, "one node, or a zone")
	m.joinZones("ab")
	m.settle()
	m.expectSurvival(t, "two nodes, or a zone")
}

func TestReturnToThreeCopiesKeepsEveryZone(t *testing.T) {
	m := fiveCopies("abbcc")
	m.commit(SetCopies{3})
	for range 60 {
		m.step()
		for _, zone := range []string{"a", "b", "c"} {
			if !m.survives(func(n *modelNode) bool { return n.zone == zone }) {
				t.Fatalf("meanwhile, the cluster does not survive the loss of zone %s", zone)
			}
		}
	}
	m.settle()
	m.expectSurvival(t, "one node, or a zone")
}

func TestRestoreKeepsTheNumberOfCopies(t *testing.T) {
	backup := State{Cluster: Cluster{ID: "old", Copies: 5}}
	s, _, err := backup.Apply(Bootstrap{Cluster: Cluster{ID: "new"}, Groups: []Group{{}}}, testTime)
	if err != nil || s.Cluster.ChosenCopies() != 5 {
		t.Errorf("%d copies: %v", s.Cluster.ChosenCopies(), err)
	}
}
