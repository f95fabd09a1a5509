package cluster

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"muster/persistence"
)

type progress = tracker.Progress

// maxBehind is how many committed entries a learner may lack when it is promoted.
const maxBehind = 64

// Change is one planned configuration change. It either adds learners, or promotes learners and removes replicas in one
// joint change.
type Change struct {
	From    *raftpb.ConfState    // the expected configuration; the change is rejected on any other
	Add     []persistence.Member // new learners, with replica IDs that the group has never used
	Promote []uint64             // replica IDs of learners
	Remove  []uint64             // replica IDs
}

// Change proposes a configuration change. This node must lead the open group, no other change may be in flight, the
// learners to promote must have caught up, and a majority of the new voters must be alive.
func (h *Host) Change(group uint32, c Change) error {
	g := h.groups[group]
	if g == nil || g.open == 0 {
		return ErrNotLeader
	}
	if g.change != 0 || isJoint(g.state.Conf) || g.pending.to != 0 {
		return ErrPending
	}
	if !SameConf(c.From, g.state.Conf) {
		return ErrStalePlan
	}
	if err := g.validateChange(&c); err != nil {
		return err
	}
	g.flush()
	if len(g.batches) > 0 {
		return ErrPending // a leadership transfer is in progress
	}
	if err := g.raft.ProposeConfChange(c.toConfChange()); err != nil {
		return ErrPending
	}
	g.change = 1
	h.markDirty(g)
	return nil
}

// SameConf reports whether two configurations are equivalent and not nil. Other goroutines may encode them meanwhile.
func SameConf(a, b *raftpb.ConfState) bool {
	// Equivalent prints its arguments into its error, which reads the cached size that encoding writes.
	return proto.CloneOf(a).Equivalent(proto.CloneOf(b)) == nil
}

// leaveJoint proposes to leave a joint configuration. Raft does that itself when it applies an entry, but not during a
// leadership transfer. If the transfer fails, there may be no further entry to trigger it.
func (g *group) leaveJoint() {
	if g.open == 0 || !isJoint(g.state.Conf) || g.log.last != g.state.Applied ||
		g.hasDeferredWrites() || g.transferring() {
		return
	}
	if g.raft.ProposeConfChange(&raftpb.ConfChangeV2{}) == nil {
		g.host.markDirty(g)
	}
}

// Create creates an empty replica that waits for its leader's snapshot.
func (h *Host) Create(group uint32, replica uint64) error {
	if replica < h.tombstones[group] && !h.cfg.bugs.reuseReplica {
		return ErrRetired // I5
	}
	if g := h.groups[group]; g != nil {
		if g.state.Replica == replica {
			return nil
		}
		return ErrRetired
	}
	state := persistence.State{Replica: replica, Conf: &raftpb.ConfState{}}
	g, err := h.addGroup(group, nil, state, 0)
	if err != nil {
		return err
	}
	h.nextUpdates = append(h.nextUpdates, persistence.Update{Group: group, Hard: g.hard, State: &state})
	return nil
}

// Destroy removes the local replica and rejects replica IDs below min from then on. A replica that was removed from its
// group must not be destroyed until a majority of the new voters has the final configuration, because they may need its
// vote to reach it.
func (h *Host) Destroy(group uint32, min uint64) {
	if g := h.groups[group]; g != nil {
		min = max(min, g.state.Replica+1)
		g.destroyed = true
		h.markDirty(g)
	}
	h.tombstones[group] = max(h.tombstones[group], min)
	h.nextUpdates = append(h.nextUpdates, persistence.Update{Group: group, Destroy: h.tombstones[group]})
}

// validateChange rejects a change that is malformed or unsafe (I6).
func (g *group) validateChange(c *Change) error {
	if (len(c.Add) > 0) == (len(c.Promote)+len(c.Remove) > 0) {
		return ErrBadPlan
	}
	conf := g.state.Conf
	var highest uint64
	for _, m := range g.state.Members {
		highest = max(highest, m.Replica)
	}
	for _, m := range c.Add {
		if m.Node == 0 || len(g.replicas(m.Node)) > 0 {
			return ErrBadPlan
		}
		if m.Replica <= highest && !g.host.cfg.bugs.reuseReplica {
			return ErrRetired
		}
		highest = max(highest, m.Replica)
	}
	for _, id := range c.Promote {
		if !slices.Contains(conf.GetLearners(), id) {
			return ErrBadPlan
		}
	}
	voters := append(slices.Clone(conf.GetVoters()), c.Promote...)
	for _, id := range c.Remove {
		if !inConf(conf, id) || id == g.state.Replica || slices.Contains(c.Promote, id) {
			return ErrBadPlan // a leader must transfer leadership before it is removed
		}
		voters = slices.DeleteFunc(voters, func(v uint64) bool { return v == id })
	}
	if len(c.Add) > 0 {
		return nil
	}
	return g.checkReadiness(c.Promote, voters)
}

// checkReadiness checks that the learners to promote have been caught up for long enough, and that a majority of the
// new voters is alive.
func (g *group) checkReadiness(promote, voters []uint64) error {
	commit := g.raft.BasicStatus().GetCommit()
	alive, caught := 0, 0
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		if g.isLive(id) && slices.Contains(voters, id) {
			alive++
		}
		if slices.Contains(promote, id) && g.nearlyCaughtUp(id, &p, commit) && g.caughtUp(id) {
			caught++
		}
	})
	switch {
	case caught < len(promote) && !g.host.cfg.bugs.promoteUncaught:
		return ErrNotCaughtUp
	case alive <= len(voters)/2 && !g.host.cfg.bugs.promoteUncaught:
		return ErrNoQuorum
	}
	return nil
}

func (c *Change) toConfChange() *raftpb.ConfChangeV2 {
	cc := &raftpb.ConfChangeV2{}
	single := func(t raftpb.ConfChangeType, id uint64) {
		cc.Changes = append(cc.Changes, &raftpb.ConfChangeSingle{Type: t.Enum(), NodeId: new(id)})
	}
	for _, m := range c.Add {
		single(raftpb.ConfChangeAddLearnerNode, m.Replica)
	}
	for _, id := range c.Promote {
		single(raftpb.ConfChangeAddNode, id)
	}
	for _, id := range c.Remove {
		single(raftpb.ConfChangeRemoveNode, id)
	}
	if len(c.Add) > 0 {
		cc.Context = appendMembers(nil, c.Add)
	}
	return cc
}
