package meta

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// score is the rendezvous hash of a group and a node. The highest score breaks ties, so that different groups prefer
// different nodes.
func score(group uint32, node uint64) uint64 {
	var b [12]byte
	binary.BigEndian.PutUint32(b[:], group)
	binary.BigEndian.PutUint64(b[4:], node)
	return xxhash.Sum64(b[:])
}

// The reasons for a move, most urgent first.
const (
	replaceLost = iota
	addVoters
	drainNode
	removeReplicas
	addStandby // a learner on the second node of a two-node cluster
	noMove
)

// placeReplicas begins the moves that groups need. If none needs one, it begins moves that improve the balance.
func (p *planner) placeReplicas() {
	var needy [noMove][]*groupView
	needed := false
	for i := range p.groups {
		if v := &p.groups[i]; !v.busy {
			if _, why := p.neededMove(v); why < noMove {
				needy[why] = append(needy[why], v)
				needed = needed || why < addStandby
			}
		}
	}
	for _, v := range slices.Concat(needy[:]...) {
		if b, why := p.neededMove(v); why < noMove { // planned again, because earlier moves have changed the load
			p.beginMove(b)
		}
	}
	if !needed {
		p.balanceReplicas()
	}
}

// beginMove starts a move, unless too many learners are still catching up.
func (p *planner) beginMove(b BeginMove) bool {
	if !p.hasCapacity(b.Nodes...) {
		return false
	}
	v := &p.groups[b.Group]
	for _, n := range b.Nodes {
		p.inbound[n]++
		p.totalInbound++
		if v.id != 0 {
			p.load[n]++
		}
	}
	for _, id := range b.Remove {
		if v.id != 0 {
			p.load[v.g.find(id).Node]--
		}
	}
	v.busy = true
	p.do(b)
	return true
}

// hasCapacity reports whether the nodes may each receive one more learner now.
func (p *planner) hasCapacity(nodes ...uint64) bool {
	if p.unlimited || len(nodes) == 0 {
		return true
	}
	full := func(node uint64) bool { return p.inbound[node] >= perNode }
	return p.totalInbound+len(nodes) <= perCluster && !slices.ContainsFunc(nodes, full)
}

// neededMove returns the move that a group needs and its reason, which is noMove if it needs none.
func (p *planner) neededMove(v *groupView) (BeginMove, int) {
	var going, staying []Replica
	var learners, useless []uint64
	full := p.targetVoters(v.id)
	for _, r := range v.g.Replicas {
		switch {
		case r.Voter && p.leaving(r.Node):
			going = append(going, r)
		case r.Voter:
			staying = append(staying, r)
		case p.usable(r.Node) && !p.leaving(r.Node):
			learners = append(learners, r.ID)
		case p.leaving(r.Node):
			useless = append(useless, r.ID)
		}
	}
	voters := len(going) + len(staying)
	if len(going) > 0 {
		slices.SortStableFunc(going, func(a, b Replica) int { return cmp.Compare(p.liveness(v, a), p.liveness(v, b)) })
		return p.replaceVoter(v, going, learners, full)
	}
	for _, to := range []int{full, min(full, minCopies)} {
		k := to - voters
		if k <= 0 {
			continue
		}
		promote := learners[:min(k, len(learners))]
		nodes := p.pickNodes(v, k-len(promote), nil)
		if len(promote)+len(nodes) == k && p.healthy(v) {
			return BeginMove{Group: v.id, Promote: promote, Nodes: nodes}, addVoters
		}
	}
	if voters < full {
		return BeginMove{}, noMove
	}
	if voters > full && full >= minCopies {
		return p.reduceVoters(v, nil, full)
	}
	if voters%2 == 0 {
		return p.reduceVoters(v, nil, voters-1)
	}
	if full >= minCopies {
		useless = append(useless, learners...)
	}
	if len(useless) > 0 {
		return BeginMove{Group: v.id, Remove: useless}, removeReplicas
	}
	if full == 1 && len(learners) == 0 && p.healthy(v) {
		if nodes := p.pickNodes(v, 1, nil); len(nodes) > 0 {
			return BeginMove{Group: v.id, Nodes: nodes, Learner: true}, addStandby
		}
	}
	return BeginMove{}, noMove
}

// liveness returns 1 if a replica keeps up and 0 otherwise, for use as a sort key.
func (p *planner) liveness(v *groupView, r Replica) int {
	if p.lagsAtMost(v, &r, maxHealthyLag) {
		return 1
	}
	return 0
}

// mayReconfigure reports whether a change is allowed: either it removes an unhealthy voter, or all remaining voters are
// healthy.
func (p *planner) mayReconfigure(v *groupView, remove []uint64) bool {
	for _, id := range remove {
		if r := v.g.find(id); r != nil && r.Voter && p.liveness(v, *r) == 0 {
			return true
		}
	}
	return p.healthy(v, remove...)
}

// replaceVoter plans a move that replaces the first voter in going. If the remaining nodes cannot hold as many
// voters, the move may reduce their number instead.
func (p *planner) replaceVoter(v *groupView, going []Replica, learners []uint64, full int) (BeginMove, int) {
	out, why := going[0], drainNode
	if p.liveness(v, out) == 0 {
		why = replaceLost
	}
	remove := []uint64{out.ID}
	voters := len(v.g.voters())
	if !p.mayReconfigure(v, remove) {
		return BeginMove{}, noMove
	}
	if voters%2 == 0 && voters > full {
		return p.reduceVoters(v, remove, voters-1)
	}
	if voters <= full || full < minCopies {
		if len(learners) > 0 {
			return BeginMove{Group: v.id, Promote: learners[:1], Remove: remove}, why
		}
		if nodes := p.pickNodes(v, 1, remove); len(nodes) > 0 {
			return BeginMove{Group: v.id, Nodes: nodes, Remove: remove}, why
		}
	}
	if voters > full && p.mayShrink(going, full) {
		return p.reduceVoters(v, remove, full)
	}
	for _, r := range going {
		p.waits[r.Node] = "no other core node can take its shards; add one"
		if n := p.Nodes[r.Node]; n.Drain && voters > full {
			p.waits[r.Node] += ", or drain it with --reduce"
		}
	}
	return BeginMove{}, noMove
}

// mayShrink reports whether a group may be left with remain voters when those in going depart. A drain needs Reduce to
// go below the chosen copies. A lost node takes a group down to three, which survive more than five with dead voters.
func (p *planner) mayShrink(going []Replica, remain int) bool {
	return remain >= p.Cluster.ChosenCopies() || slices.ContainsFunc(going, func(r Replica) bool {
		n := p.Nodes[r.Node]
		lost := !n.Drain || n.State == Lost
		return n.Reduce || lost && remain >= minCopies
	})
}

// reduceVoters plans a move that leaves remain voters. It removes the given ones first.
func (p *planner) reduceVoters(v *groupView, remove []uint64, remain int) (BeginMove, int) {
	var others []Replica
	for _, r := range v.g.Replicas {
		if r.Voter && !slices.Contains(remove, r.ID) {
			others = append(others, r)
		}
	}
	for len(others) > remain {
		out := p.pickVoterToRemove(v, others, p.votersByZone(v, remove))
		remove = append(remove, out.ID)
		others = slices.DeleteFunc(others, func(r Replica) bool { return r == out })
	}
	var stay []uint64
	for _, r := range others {
		stay = append(stay, r.ID)
	}
	if !p.hasHealthyMajority(v, stay) || !p.mayReconfigure(v, remove) {
		return BeginMove{}, noMove
	}
	return BeginMove{Group: v.id, Remove: remove}, removeReplicas
}

// pickVoterToRemove chooses the voter that a group misses least. It prefers one on a departing node, then an unhealthy
// one, then the zone with the most voters, then a follower, and then the node with the most replicas.
func (p *planner) pickVoterToRemove(v *groupView, voters []Replica, zones map[string]int) Replica {
	rank := func(r Replica) []int {
		return []int{
			trueFirst(p.leaving(r.Node)),
			p.liveness(v, r),
			-zones[p.Nodes[r.Node].Zone],
			trueFirst(r.ID != v.leader.ID),
			-p.load[r.Node],
		}
	}
	return slices.MinFunc(voters, func(a, b Replica) int {
		return cmp.Or(slices.Compare(rank(a), rank(b)), cmp.Compare(score(v.id, a.Node), score(v.id, b.Node)))
	})
}

// trueFirst turns a condition into a sort key.
func trueFirst(condition bool) int {
	if condition {
		return 0
	}
	return 1
}

// pickNodes chooses up to k nodes for new replicas. It prefers the zones with the fewest of the group's voters, then
// the nodes with the fewest replicas, then the highest score.
func (p *planner) pickNodes(v *groupView, k int, remove []uint64) (nodes []uint64) {
	zones := p.votersByZone(v, remove)
	for range k {
		var best uint64
		for _, n := range p.ids {
			if !p.usable(n) || p.leaving(n) || v.g.replicaOn(n) != nil || slices.Contains(nodes, n) {
				continue
			}
			if best == 0 || p.isBetterTarget(v.id, zones, n, best) {
				best = n
			}
		}
		if best == 0 {
			break
		}
		nodes = append(nodes, best)
		zones[p.Nodes[best].Zone]++
	}
	return nodes
}

func (p *planner) isBetterTarget(group uint32, zones map[string]int, a, b uint64) bool {
	return cmp.Or(
		cmp.Compare(zones[p.Nodes[a].Zone], zones[p.Nodes[b].Zone]),
		cmp.Compare(p.load[a], p.load[b]),
		cmp.Compare(score(group, b), score(group, a)),
	) < 0
}

// votersByZone counts a group's voters per zone, except those in remove. Nodes without a zone share the zone "".
func (p *planner) votersByZone(v *groupView, remove []uint64) map[string]int {
	zones := map[string]int{}
	for _, r := range v.g.Replicas {
		if r.Voter && !slices.Contains(remove, r.ID) {
			zones[p.Nodes[r.Node].Zone]++
		}
	}
	return zones
}
