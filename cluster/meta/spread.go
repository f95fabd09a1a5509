package meta

import (
	"cmp"
	"slices"
)

// maxLeads is how many leaderships one plan transfers for balance.
const maxLeads = 4

// balanceReplicas moves replicas to even out zones and nodes. It terminates because each move either spreads a group
// more evenly over the zones, or keeps it as even and narrows the gap between two nodes.
func (p *planner) balanceReplicas() {
	for i := range p.groups {
		p.spreadZones(&p.groups[i])
	}
	for p.balanceOnePair() {
	}
}

func (p *planner) movable(v *groupView) bool { return !v.busy && p.healthy(v) && len(v.g.Replicas) > 1 }

// spreadZones moves a voter from the group's fullest zone to one that has at least two fewer. Once no such move is
// left, each of three zones holds a minority of the voters, because fitVoters allows no more voters than that takes.
func (p *planner) spreadZones(v *groupView) {
	if !p.movable(v) {
		return
	}
	zones := p.votersByZone(v, nil)
	voters := slices.DeleteFunc(slices.Clone(v.g.Replicas), func(r Replica) bool { return !r.Voter })
	out := p.pickVoterToRemove(v, voters, zones)
	nodes := p.pickNodes(v, 1, []uint64{out.ID})
	if len(nodes) > 0 && zones[p.Nodes[out.Node].Zone]-zones[p.Nodes[nodes[0]].Zone] >= 2 {
		p.beginMove(BeginMove{Group: v.id, Nodes: nodes, Remove: []uint64{out.ID}})
	}
}

// balanceOnePair begins one move from a node to another that has at least two fewer replicas. It returns false if there
// is no such move.
func (p *planner) balanceOnePair() bool {
	var nodes []uint64
	for _, n := range p.ids {
		if p.usable(n) && !p.leaving(n) {
			nodes = append(nodes, n)
		}
	}
	slices.SortStableFunc(nodes, func(a, b uint64) int { return cmp.Compare(p.load[a], p.load[b]) })
	for i := len(nodes) - 1; i > 0; i-- {
		for _, to := range nodes[:i] {
			from := nodes[i]
			if p.load[from]-p.load[to] < 2 || !p.hasCapacity(to) {
				continue
			}
			if v, out := p.pickReplicaToMove(from, to); v != nil {
				return p.beginMove(BeginMove{Group: v.id, Nodes: []uint64{to}, Remove: []uint64{out}})
			}
		}
	}
	return false
}

// pickReplicaToMove chooses a replica to move between two nodes, and returns its group and ID.
func (p *planner) pickReplicaToMove(from, to uint64) (best *groupView, out uint64) {
	for i := 1; i < len(p.groups); i++ {
		v := &p.groups[i]
		r := v.g.replicaOn(from)
		if r == nil || !r.Voter || v.g.replicaOn(to) != nil || !p.movable(v) {
			continue
		}
		if zones := p.votersByZone(v, []uint64{r.ID}); zones[p.Nodes[to].Zone] > zones[p.Nodes[from].Zone] {
			continue
		}
		if best == nil || score(v.id, to) > score(best.id, to) {
			best, out = v, r.ID
		}
	}
	return best, out
}

// countLeaderships counts the shards that each node leads.
func (p *planner) countLeaderships() map[uint64]int {
	leads := map[uint64]int{}
	for i := range p.groups {
		if v := &p.groups[i]; v.leader != nil && v.id != 0 {
			leads[v.node]++
		}
	}
	return leads
}

// placeLeaders plans leadership transfers. It first moves leaderships off departing nodes and yielding
// nodes, which may not know a suitable target themselves. It then evens out the number per node.
func (p *planner) placeLeaders() {
	for i := range p.groups {
		v := &p.groups[i]
		if v.leader == nil || v.busy {
			continue
		}
		if !p.leaving(v.node) && !p.reports[v.node].Yields {
			continue
		}
		if to := p.pickSuccessor(v, nil); to != 0 {
			p.orderTransfer(v, to)
			v.node, v.busy = to, true
		}
	}
	leads, given := p.countLeaderships(), 0
	for given < maxLeads {
		way := p.findTransferChain(leads)
		if len(way) == 0 {
			return
		}
		for _, s := range way {
			p.orderTransfer(s.v, s.to)
			leads[s.v.node]--
			leads[s.to]++
			s.v.busy = true
			given++
		}
	}
}

// handOff is the transfer of one group's leadership to a node.
type handOff struct {
	v  *groupView
	to uint64
}

// findTransferChain returns a chain of transfers from a node to another that leads at least two fewer shards. It starts
// with the busiest node and the least busy one.
func (p *planner) findTransferChain(leads map[uint64]int) []handOff {
	var nodes []uint64
	for _, n := range p.ids {
		if p.mayLead(n) && !p.reports[n].Probation {
			nodes = append(nodes, n)
		}
	}
	slices.SortStableFunc(nodes, func(a, b uint64) int { return cmp.Compare(leads[a], leads[b]) })
	for i := len(nodes) - 1; i > 0; i-- {
		for _, to := range nodes[:i] {
			if leads[nodes[i]]-leads[to] < 2 {
				break
			}
			if way := p.shortestChain(nodes, nodes[i], to); way != nil {
				return way
			}
		}
	}
	return nil
}

// shortestChain finds the shortest chain of transfers between two nodes by breadth-first search.
func (p *planner) shortestChain(nodes []uint64, from, to uint64) []handOff {
	came := map[uint64][]handOff{from: {}}
	for queue := []uint64{from}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		for _, next := range nodes {
			if _, seen := came[next]; seen {
				continue
			}
			v := p.pickGroupToTransfer(at, next)
			if v == nil {
				continue
			}
			came[next] = append(slices.Clone(came[at]), handOff{v, next})
			if next == to {
				return came[next]
			}
			queue = append(queue, next)
		}
	}
	return nil
}

// pickGroupToTransfer returns a group whose leadership can move between two nodes, or nil. It prefers the highest score
// on the target.
func (p *planner) pickGroupToTransfer(from, to uint64) (best *groupView) {
	for i := 1; i < len(p.groups); i++ {
		v := &p.groups[i]
		if v.leader == nil || v.busy || v.node != from {
			continue
		}
		r := v.g.replicaOn(to)
		if r == nil || !p.canSucceed(v, r) || best != nil && score(v.id, to) <= score(best.id, to) {
			continue
		}
		best = v
	}
	return best
}
