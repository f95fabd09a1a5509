package meta

import (
	"maps"
	"slices"
	"time"
)

const (
	freshFor  = 3 * time.Second  // how long a report is valid
	downAfter = 10 * time.Second // a node is down after this long without a report
	lostAfter = 5 * time.Minute  // a node is lost after being down this long
	lostQuiet = time.Minute      // the current leader of group 0 must also have had no report for this long
	stuckFor  = 10 * time.Minute // a learner that makes no progress for this long is abandoned

	maxCaughtUpLag = 64   // the most entries that a replica may lack to be promoted or become leader
	maxHealthyLag  = 4096 // the most entries that a healthy voter may lack
	perNode        = 2    // the most learners that may be catching up on one node
	perCluster     = 4    // the same for the whole cluster
)

// Step is an action that Plan returns: a Command to commit, or an Order to send to a node.
type Step interface{ step() }

// Reports holds each node's latest report, by node ID. A node that has not reported to the current leader of group 0
// has an empty report, whose Asked is when that leader began to wait for it.
type Reports map[uint64]Report

// Plan returns the next steps, with commands before orders. It is deterministic and has no side effects. The caller
// must commit a plan's commands before it sends the orders, and must rate-limit leadership transfers.
func Plan(s State, reports Reports, now time.Time) []Step {
	p := newPlanner(s, reports, now)
	p.markNodes()
	p.observeGroups()
	for i := range p.groups {
		p.advanceMove(&p.groups[i])
	}
	p.placeReplicas()
	p.placeLeaders()
	p.markComplete()
	p.raiseRecords()
	for _, o := range p.orders {
		p.steps = append(p.steps, o)
	}
	return p.steps
}

// newPlanner returns a planner. Call observeGroups before using its view of the groups.
func newPlanner(s State, reports Reports, now time.Time) *planner {
	p := &planner{State: s, reports: reports, now: now, load: map[uint64]int{}, inbound: map[uint64]int{}, waits: map[uint64]string{}}
	p.ids = slices.Sorted(maps.Keys(s.Nodes))
	return p
}

type planner struct {
	State
	reports      Reports
	now          time.Time
	ids          []uint64 // of all nodes, sorted
	groups       []groupView
	zones        zoneSizes
	load         map[uint64]int // node → shard replicas that are not being removed
	inbound      map[uint64]int // node → learners that have not caught up
	totalInbound int            // the sum of inbound
	waits        map[uint64]string
	steps        []Step
	orders       []Order

	unlimited bool // ignore perNode and perCluster, to find all moves that remain
}

// groupView is a group with what its leader reports.
type groupView struct {
	id     uint32
	g      *Group
	node   uint64         // the leader's node
	leader *ReplicaReport // nil if unknown
	busy   bool           // a change is in flight, or this plan has begun one
}

func (p *planner) do(c Command) { p.steps = append(p.steps, c) }

func (p *planner) fresh(node uint64) bool {
	r, ok := p.reports[node]
	return ok && r.Node == node && r.Incarnation != 0 && p.now.Sub(r.Asked) <= freshFor
}

// usable reports whether a node can be given replicas and leaderships.
func (p *planner) usable(node uint64) bool {
	return p.Nodes[node].State == Active && p.fresh(node)
}

// mayLead reports whether a node can be given leaderships. A yielding node cannot: if it is shutting down, the shard
// would be closed for a second.
func (p *planner) mayLead(node uint64) bool { return p.usable(node) && !p.reports[node].Yields }

// leaving reports whether a node's replicas must move elsewhere.
func (p *planner) leaving(node uint64) bool {
	n := p.Nodes[node]
	return n.State == 0 || n.State == Lost || n.State == Left || n.Drain
}

// targetVoters returns how many voters a group should have.
func (p *planner) targetVoters(group uint32) int {
	if group == 0 {
		return p.zones.fitVoters(maxCopies)
	}
	return p.zones.fitVoters(p.Cluster.ChosenCopies())
}

func (p *planner) markNodes() {
	for _, id := range p.ids {
		n := p.Nodes[id]
		r, heard := p.reports[id]
		silent := p.now.Sub(r.Asked)
		since := p.now.Sub(time.UnixMilli(n.Since))
		switch {
		case !heard || n.State == Left || n.Superseded:
		case p.fresh(id) && (n.State == Joining || n.State == Down || n.State == Lost):
			p.markNode(id, Active)
		case silent > downAfter && (n.State == Joining || n.State == Active || n.State == Draining):
			p.markNode(id, Down)
		case n.State == Down && since >= lostAfter && silent >= lostQuiet:
			p.markNode(id, Lost)
		case n.State == Draining && p.fresh(id) && len(r.Replicas) == 0 && len(p.Holds(id)) == 0:
			p.markNode(id, Left)
		}
	}
}

// markNode plans a node's state change, and applies it so that the rest of the plan sees it.
func (p *planner) markNode(id uint64, to NodeState) {
	cmd := MarkNode{Node: id, To: to}
	next, _, err := p.Apply(cmd, p.now)
	if err != nil {
		return
	}
	p.State = next
	p.do(cmd)
}

func (p *planner) observeGroups() {
	p.zones = countZones(maps.Values(p.Nodes))
	p.groups = make([]groupView, len(p.Groups))
	for i := range p.Groups {
		g := &p.Groups[i]
		p.groups[i] = groupView{id: uint32(i), g: g, busy: g.Move != nil}
		if i == 0 {
			continue
		}
		for _, r := range g.Replicas {
			if g.Move == nil || !slices.Contains(g.Move.Remove, r.ID) {
				p.load[r.Node]++
			}
		}
	}
	for _, id := range p.ids {
		if !p.fresh(id) {
			continue
		}
		report := p.reports[id]
		for i := range report.Replicas {
			r := &report.Replicas[i]
			if r.Open == 0 || int(r.Group) >= len(p.groups) || r.Conf == nil {
				continue
			}
			v := &p.groups[r.Group]
			if at := v.g.find(r.ID); (at == nil || at.Node != id) && !wasRecovered(v.g, r) {
				continue // a stale leader that is no longer a member
			}
			if r.Open >= v.g.Term && (v.leader == nil || r.Open > v.leader.Open) {
				v.leader, v.node = r, id
			}
		}
	}
	for i := range p.groups {
		p.countInbound(&p.groups[i])
	}
}

// countInbound counts a group's learners that have not caught up. It ignores a learner outside a move whose node is
// silent, so that it blocks no other move. A new leader of group 0 counts such a learner until its node has had time to
// report.
func (p *planner) countInbound(v *groupView) {
	for i := range v.g.Replicas {
		r := &v.g.Replicas[i]
		moving := v.g.Move != nil && slices.Contains(v.g.Move.Add, r.ID)
		awaited := p.now.Sub(p.reports[r.Node].Asked) <= freshFor
		if !r.Voter && (moving || awaited) && !p.isCaughtUp(v, r) {
			p.inbound[r.Node]++
			p.totalInbound++
		}
	}
}

// report returns a replica's report, or nil if its node's report is stale or does not list it.
func (p *planner) report(group uint32, r Replica) *ReplicaReport {
	if !p.fresh(r.Node) {
		return nil
	}
	all := p.reports[r.Node].Replicas
	for i := range all {
		if all[i].Group == group && all[i].ID == r.ID {
			return &all[i]
		}
	}
	return nil
}

// isCaughtUp reports whether a replica has nearly all of the leader's log.
func (p *planner) isCaughtUp(v *groupView, r *Replica) bool {
	return p.lagsAtMost(v, r, maxCaughtUpLag)
}

// canSucceed reports whether a voter can receive the leadership. The leader rejects a transfer to a voter that it
// cannot reach, even if other nodes can.
func (p *planner) canSucceed(v *groupView, r *Replica) bool {
	return r.Voter && p.isCaughtUp(v, r) && !slices.Contains(v.leader.Silent, r.ID)
}

func (p *planner) lagsAtMost(v *groupView, r *Replica, most uint64) bool {
	own := p.report(v.id, *r)
	if own == nil || own.Applied == 0 || v.leader == nil {
		return false
	}
	behind, known := v.leader.Behind[r.ID]
	return r.ID == v.leader.ID || known && behind <= most
}

// healthy reports whether all voters keep up, ignoring those in but.
func (p *planner) healthy(v *groupView, but ...uint64) bool {
	if v.leader == nil {
		return false
	}
	for i := range v.g.Replicas {
		r := &v.g.Replicas[i]
		if r.Voter && !slices.Contains(but, r.ID) && !p.lagsAtMost(v, r, maxHealthyLag) {
			return false
		}
	}
	return true
}

// markComplete sets Cluster.Whole once every shard has the voters that Expect implies, which NotReady waits for.
func (p *planner) markComplete() {
	if p.Cluster.Whole || p.Cluster.Expect == 0 {
		return
	}
	want := min(p.Cluster.Expect, minCopies)
	if want == 2 {
		want = 1
	}
	for _, g := range p.Groups[1:] {
		if len(g.voters()) < want {
			return
		}
	}
	p.do(MarkComplete{})
}

// raiseRecords raises the record version to the newest that every core node supports. A node that does not report may
// have been rolled back, so it holds the version back.
func (p *planner) raiseRecords() {
	var supported []uint8
	for _, id := range p.ids {
		switch n := p.Nodes[id]; {
		case n.State == Left || n.State == Lost:
		case !p.fresh(id):
			return
		default:
			supported = append(supported, n.Records.Newest())
		}
	}
	if len(supported) > 0 && slices.Min(supported) > p.Cluster.Writes() {
		p.do(RaiseRecords{slices.Min(supported)})
	}
}
