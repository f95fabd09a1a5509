package meta

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/cluster"
	"muster/persistence"
)

// advanceMove plans the next step of a group's move. It relies only on the configuration that the leader reports, never
// on earlier orders.
func (p *planner) advanceMove(v *groupView) {
	if v.leader == nil {
		v.busy = true
		return
	}
	conf, m := v.leader.Conf, v.g.Move
	switch {
	case len(conf.GetVotersOutgoing()) > 0:
		v.busy = true // raft leaves the joint configuration automatically
	case wasRecovered(v.g, v.leader):
		v.busy = true
		p.adoptRecovered(v)
	case !sameIDs(conf.GetVoters(), v.g.voters()):
		v.busy = true
		p.adoptConfig(v)
	case m == nil:
		p.removeStrays(v)
	case len(m.Add) > 0:
		p.advanceAddition(v, m)
	default:
		p.advanceRemoval(v, m)
	}
}

// wasRecovered reports whether the leader's group has a different history than the recorded one; see AdoptRecovered.
// Only such a group can contain a replica ID that was never assigned.
func wasRecovered(g *Group, leader *ReplicaReport) bool {
	if leader.Generation < g.Generation {
		return false
	}
	return slices.ContainsFunc(leader.Members, func(m persistence.Member) bool { return m.Replica >= g.Next })
}

func (p *planner) adoptRecovered(v *groupView) {
	cmd := AdoptRecovered{Group: v.id, Term: v.leader.Open, Generation: v.leader.Generation}
	for _, m := range v.leader.Members {
		cmd.Next = max(cmd.Next, m.Replica+1)
		if inConf(v.leader.Conf, m.Replica) {
			voter := slices.Contains(v.leader.Conf.GetVoters(), m.Replica)
			cmd.Replicas = append(cmd.Replicas, Replica{ID: m.Replica, Node: m.Node, Voter: voter})
		}
	}
	if p.isConfigDurable(v, cmd.Replicas) {
		p.do(cmd)
	}
}

func sameIDs(a, b []uint64) bool {
	a, b = slices.Clone(a), slices.Clone(b)
	slices.Sort(a)
	slices.Sort(b)
	return slices.Equal(a, b)
}

// adoptConfig records the leader's configuration, after which the replicas outside it may be destroyed.
func (p *planner) adoptConfig(v *groupView) {
	if conf := v.leader.Conf; p.isConfigDurable(v, v.g.Replicas) {
		p.do(AdoptConfig{Group: v.id, Term: v.leader.Open, Voters: conf.GetVoters(), Learners: conf.GetLearners()})
	}
}

// isConfigDurable reports whether the leader's configuration is stored by a majority of its voters, and by all voters
// that keep up. A voter that is still in the previous joint configuration may have a longer log than those that left
// it, and would then need the votes of the replicas that are being removed.
func (p *planner) isConfigDurable(v *groupView, replicas []Replica) bool {
	conf, has := v.leader.Conf, 0
	for _, r := range replicas {
		if !slices.Contains(conf.GetVoters(), r.ID) {
			continue
		}
		own := p.report(v.id, r)
		switch {
		case own != nil && cluster.SameConf(own.Conf, conf):
			has++
		case p.liveness(v, r) == 1:
			return false
		}
	}
	return has > len(conf.GetVoters())/2
}

// removeStrays removes learners that a late order added after their move was canceled. No node will create those
// replicas.
func (p *planner) removeStrays(v *groupView) {
	var ids []uint64
	for _, id := range v.leader.Conf.GetLearners() {
		if v.g.find(id) == nil {
			ids = append(ids, id)
		}
	}
	if len(ids) > 0 {
		v.busy = true
		p.orderChange(v, cluster.Change{Remove: ids})
	}
}

// advanceAddition adds a move's learners, waits until they have caught up, and promotes them in place of the replicas
// to remove.
func (p *planner) advanceAddition(v *groupView, m *Move) {
	conf := v.leader.Conf
	var missing []persistence.Member
	var failed []uint64
	there, ready := true, true
	for _, id := range m.Add {
		r := v.g.find(id)
		in := slices.Contains(conf.GetLearners(), id)
		if p.isInvalidTarget(r.Node) || !p.isCaughtUp(v, r) && p.stalled(v, r) {
			failed = append(failed, id)
		}
		if !in {
			missing = append(missing, persistence.Member{Replica: id, Node: r.Node})
		}
		there = there && in && p.isCaughtUp(v, r)
		ready = ready && in && slices.Contains(v.leader.CaughtUp, id) && p.isCaughtUp(v, r)
	}
	switch {
	case len(failed) > 0:
		p.do(CancelMove{Group: v.id, Remove: failed})
	case len(missing) > 0:
		p.orderChange(v, cluster.Change{Add: missing})
	case m.Learner && there:
		p.adoptConfig(v)
	case m.Learner:
	case ready:
		p.promote(v, m)
	}
}

func (p *planner) isInvalidTarget(node uint64) bool {
	s := p.Nodes[node].State
	return s != Joining && s != Active
}

// promote orders the joint change, or the leadership transfer that must precede it.
func (p *planner) promote(v *groupView, m *Move) {
	remove := m.Remove
	if !p.mayReconfigure(v, remove) {
		if p.hasLostVoter(v) {
			p.do(CancelMove{Group: v.id}) // frees its learners to replace the lost voter
		}
		return
	}
	if slices.Contains(remove, v.leader.ID) {
		if to := p.pickSuccessor(v, remove); to != 0 {
			p.orderTransfer(v, to)
			return
		}
		remove = nil // the sole voter is removed later, once another can lead
	}
	voters := slices.Concat(v.g.voters(), m.Add)
	voters = slices.DeleteFunc(voters, func(id uint64) bool { return slices.Contains(remove, id) })
	if p.hasHealthyMajority(v, voters) {
		p.orderChange(v, cluster.Change{Promote: m.Add, Remove: remove})
	}
}

func (p *planner) hasLostVoter(v *groupView) bool {
	return slices.ContainsFunc(v.g.Replicas, func(r Replica) bool {
		return r.Voter && p.leaving(r.Node) && p.liveness(v, r) == 0
	})
}

// hasHealthyMajority reports whether a majority of these replicas is alive and keeps up.
func (p *planner) hasHealthyMajority(v *groupView, ids []uint64) bool {
	alive := 0
	for _, id := range ids {
		if r := v.g.find(id); r != nil && p.lagsAtMost(v, r, maxHealthyLag) {
			alive++
		}
	}
	return alive > len(ids)/2
}

// advanceRemoval advances a move that only removes replicas.
func (p *planner) advanceRemoval(v *groupView, m *Move) {
	var left []uint64
	for _, id := range m.Remove {
		if inConf(v.leader.Conf, id) {
			left = append(left, id)
		}
	}
	switch {
	case len(left) == 0:
		p.adoptConfig(v)
	case p.now.Sub(time.UnixMilli(m.Since)) > stuckFor:
		p.do(CancelMove{Group: v.id})
	case slices.Contains(left, v.leader.ID):
		if to := p.pickSuccessor(v, left); to != 0 {
			p.orderTransfer(v, to)
		}
	default:
		voters := slices.DeleteFunc(v.g.voters(), func(id uint64) bool { return slices.Contains(left, id) })
		if len(voters) > 0 && p.hasHealthyMajority(v, voters) {
			p.orderChange(v, cluster.Change{Remove: left})
		}
	}
}

func inConf(c *raftpb.ConfState, id uint64) bool {
	return slices.Contains(c.GetVoters(), id) || slices.Contains(c.GetLearners(), id)
}

// pickSuccessor returns the node that should lead the group next, or 0 if there is none. Among the eligible voters, it
// prefers one that is not on probation, and then the fewest leaderships.
func (p *planner) pickSuccessor(v *groupView, without []uint64) (to uint64) {
	leads := p.countLeaderships()
	better := func(a, b uint64) bool {
		if probation := p.reports[a].Probation; probation != p.reports[b].Probation {
			return !probation
		}
		return leads[a] < leads[b] || leads[a] == leads[b] && score(v.id, a) > score(v.id, b)
	}
	for i := range v.g.Replicas {
		r := &v.g.Replicas[i]
		if r.ID == v.leader.ID || slices.Contains(without, r.ID) || !p.mayLead(r.Node) || !p.canSucceed(v, r) {
			continue
		}
		if to == 0 || better(r.Node, to) {
			to = r.Node
		}
	}
	return to
}

func (p *planner) orderChange(v *groupView, c cluster.Change) {
	c.From = v.leader.Conf
	p.orders = append(p.orders, Order{Node: v.node, Group: v.id, Term: v.leader.Open, Change: &c})
}

func (p *planner) orderTransfer(v *groupView, to uint64) {
	p.orders = append(p.orders, Order{Node: v.node, Group: v.id, Term: v.leader.Open, Lead: to})
}
