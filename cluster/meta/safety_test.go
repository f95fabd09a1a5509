package meta

import (
	"slices"
	"strings"
	"testing"
	"time"

	"muster/cluster"
	"muster/persistence"
	"muster/test/testkit/simtest"
)

var testTime = time.Unix(1_700_000_000, 0)

func viewOf(s State, reports Reports, now time.Time) View {
	p := newPlanner(s, reports, now)
	p.observeGroups()
	return p.clusterView(1)
}

// threeNodes returns a healthy cluster with one shard on n1, n2 and n3, and any further nodes. n1 leads.
func threeNodes(third Node, more ...Node) (State, Reports) {
	third.Name = "n3"
	first := []Node{{Name: "n1", State: Active}, {Name: "n2", State: Active}, third}
	return onThree(testTime, append(first, more...)...)
}

func TestStopBlockers(t *testing.T) {
	const minority = "1 shard and the meta group would have no live majority, because "
	active := Node{State: Active}
	for name, c := range map[string]struct {
		third  Node
		change func(*State, Reports)
		stop   uint64
		want   string
	}{
		"healthy":             {third: active, stop: 2},
		"another is lost":     {third: Node{State: Lost}, stop: 2, want: minority + "n3 is lost"},
		"the lost one itself": {third: Node{State: Lost}, stop: 3},
		"another is replaced": {
			third: Node{State: Lost, Superseded: true}, stop: 2, want: minority + "the new n3 is still copying data",
		},
		"another is silent but still active": {
			third: active, stop: 2, want: minority + "n3 is unreachable or catching up",
			change: func(_ *State, r Reports) { r[3] = Report{Node: 3, Asked: testTime} },
		},
		"another needs a snapshot": {
			third: active, stop: 2,
			want:   "1 shard would have no live majority, because n3 is unreachable or catching up",
			change: func(_ *State, r Reports) { r[1].Replicas[1].Stale = []uint64{3} },
		},
		"the leader does not hear another": {
			third: active, stop: 1,
			want:   "the meta group would have no live majority, because n3 is unreachable or catching up",
			change: func(_ *State, r Reports) { r[1].Replicas[0].Silent = []uint64{3} },
		},
		"another is stopping": {
			third: active, stop: 2, want: minority + "n3 is stopping or has a disk or clock problem",
			change: func(_ *State, r Reports) { third := r[3]; third.Yields = true; r[3] = third },
		},
		"another has a low disk": {
			third: active, stop: 2, want: minority + "n3 is low on disk space",
			change: func(_ *State, r Reports) {
				third := r[3]
				third.Yields, third.Reason = true, "is low on disk space"
				r[3] = third
			},
		},
		"no leader": {
			third: active, stop: 2, want: "1 shard would have no live majority, because no leader is known",
			change: func(_ *State, r Reports) { r[1].Replicas[1].Open = 0 },
		},
		"about to become the only voter": {
			third: active, stop: 1, want: "replicas of 1 shard are moving",
			change: func(s *State, _ Reports) { s.Groups[1].Move = &Move{Remove: []uint64{2, 3}} },
		},
		"the only voter": {
			third: active, stop: 1, want: "it is the only voter of 1 shard; a cluster needs three core nodes",
			change: func(s *State, _ Reports) { s.Groups[1].Replicas = s.Groups[1].Replicas[:1] },
		},
		"draining": {third: Node{State: Draining, Drain: true}, stop: 3, want: "its drain has not finished"},
	} {
		s, reports := threeNodes(c.third)
		if c.change != nil {
			c.change(&s, reports)
		}
		view := viewOf(s, reports, testTime)
		if got := strings.Join(view.StopBlockers(c.stop), "; "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestShortfall(t *testing.T) {
	for name, c := range map[string]struct {
		third    Node
		node     uint64
		hasShare bool
	}{
		"a voter of everything":               {Node{State: Active}, 2, true},
		"a voter, while another node is lost": {Node{State: Lost}, 2, true},
		"empty, with nothing to take over":    {Node{State: Active}, 4, true},
		"empty, in place of a lost node":      {Node{State: Lost}, 4, false},
		"still joining":                       {Node{State: Joining}, 3, false},
	} {
		s, reports := threeNodes(c.third, Node{Name: "n4", State: Active})
		view := viewOf(s, reports, testTime)
		if got := view.Shortfall(c.node); (got == "") != c.hasShare {
			t.Errorf("%s: shortfall %q", name, got)
		}
	}
}

// The planner moves nothing while a node is down. An empty node that joins then must not pass for complete.
func TestEmptyNodeWaitsForNodeThatIsDown(t *testing.T) {
	view := View{Nodes: []Node{
		{ID: 1, State: Active}, {ID: 2, State: Active}, {ID: 3, State: Down}, {ID: 4, State: Active},
	}}
	for shard := range 4 {
		view.Shards = append(view.Shards,
			ShardView{Shard: shard, Leader: 1, Voters: []uint64{1, 2, 3}, Live: []uint64{1, 2}})
	}
	if view.Shortfall(4) == "" {
		t.Error("the empty node holds its share")
	}
	if got := view.Shortfall(2); got != "" {
		t.Errorf("a complete node lacks something: %s", got)
	}
}

func TestReportNamesReplicasThatNeedASnapshot(t *testing.T) {
	status := cluster.Status{
		Open: 1, Last: 100, State: persistence.State{Truncated: 90}, Behind: map[uint64]uint64{1: 0, 2: 10, 3: 11},
	}
	if got := reportReplica(1, status, nil).Stale; !slices.Equal(got, []uint64{3}) {
		t.Errorf("stale replicas %v, want [3]", got)
	}
}

// needs reports whether the group has a voter on the node and no working majority without it. A voter works if it
// runs and the configuration that it believes in, which may be an old one, has a running majority too.
func (m *model) needs(g *modelGroup, node uint64) bool {
	majority := func(conf *modelConf, counts func(replica uint64) bool) bool {
		for _, half := range [][]uint64{conf.voters, conf.outgoing} {
			counted := slices.DeleteFunc(slices.Clone(half), func(id uint64) bool { return !counts(id) })
			if len(half) > 0 && len(counted) <= len(half)/2 {
				return false
			}
		}
		return true
	}
	onNode := func(id uint64) bool { return g.reps[id] != nil && g.reps[id].node == node }
	runs := func(id uint64) bool { return m.live(g, id) && !onNode(id) }
	works := func(id uint64) bool { return runs(id) && majority(g.confOf(g.reps[id]), runs) }
	conf := g.conf()
	return slices.ContainsFunc(slices.Concat(conf.voters, conf.outgoing), onNode) && !majority(conf, works)
}

// Under random faults, every node that passes the check could be destroyed without costing any group its majority.
func TestStopCheckHistories(t *testing.T) {
	passed := 0
	simtest.Run(t, simtest.Options{Seeds: 20}, func(t *testing.T, seed uint64) (trace, failure string) {
		m := newModel(seed, 6, int(seed%3)*2, "")
		for range 600 {
			if m.step(); m.groups[0].leader == 0 {
				continue
			}
			view := viewOf(m.state, m.seen, m.at)
			view.MarkUnreachable(func(id uint64) bool { return !m.nodes[id].up })
			for _, n := range view.Nodes {
				if len(m.state.Holds(n.ID)) == 0 || len(view.StopBlockers(n.ID)) > 0 {
					continue
				}
				passed++
				for _, g := range m.groups {
					if m.needs(g, n.ID) {
						t.Fatalf("seed %d: node %d passes the check, but group %d needs it", seed, n.ID, g.id)
					}
				}
			}
		}
		return m.fingerprint(), ""
	})
	if passed == 0 {
		t.Error("no node ever passed the check")
	}
}

// Shortfall restates the planner's rules. If it asked for more than the planner does, a node would never become ready.
func TestShortfallHistories(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: 20}, func(t *testing.T, seed uint64) (trace, failure string) {
		m := history(seed, "")
		m.apart = [2]uint64{}
		for range 3 {
			m.step()
		}
		view := viewOf(m.state, m.seen, m.at)
		for _, id := range m.active() {
			if shortfall, blockers := view.Shortfall(id), view.StopBlockers(id); shortfall != "" || blockers != nil {
				t.Errorf("seed %d: node %d of a settled cluster: %q, %q", seed, id, shortfall, blockers)
			}
		}
		return m.fingerprint(), ""
	})
}
