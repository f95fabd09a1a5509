package cluster

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const (
	silence         = 700 * time.Millisecond // a node that is silent for longer is presumed dead
	maxWakeGap      = 200 * time.Millisecond // a longer gap between two Wakes is a stall of this loop
	minCaughtUpTime = 2 * time.Second        // how long a learner must stay caught up before promotion
)

// recordContact records a follower's response to this leader in the current term, or the truncation index in a leader's
// heartbeat.
func (g *group) recordContact(m *raftpb.Message) {
	switch m.GetType() {
	case raftpb.MsgHeartbeat:
		g.leaderTruncated = m.GetIndex()
	case raftpb.MsgHeartbeatResp:
		g.answered = true
	}
	answer := m.GetType() == raftpb.MsgHeartbeatResp || m.GetType() == raftpb.MsgAppResp
	if answer && g.leading && m.GetTerm() == g.term {
		g.lastResponse[m.GetFrom()] = g.host.now
		if m.GetType() == raftpb.MsgHeartbeatResp {
			g.recordCondition(m.GetFrom(), m.GetReject(), reportsLowSpace(m))
		}
	}
}

// recordCondition records what a follower reports about its node.
func (g *group) recordCondition(replica uint64, yields, lowOnSpace bool) {
	g.yields[replica] = yields
	g.lowOnSpace[replica] = lowOnSpace
	g.host.sawLowFollower = g.host.sawLowFollower || lowOnSpace
}

// isLive reports whether a replica has responded to this leader recently and is not suspected.
func (g *group) isLive(id uint64) bool {
	at, ok := g.lastResponse[id]
	return id == g.state.Replica || ok && g.host.now-at <= silence+g.host.late && !g.host.suspects[g.node(id)]
}

// Late sets the recent response delay of other nodes. Leases are extended by that much, just as the other nodes wait
// that much longer before they suspect this one.
func (h *Host) Late(d time.Duration) { h.late = d }

// beginLease starts a new leader's lease. The votes count as a quorum's response.
func (g *group) beginLease() {
	g.yields, g.lowOnSpace, g.appended = map[uint64]bool{}, map[uint64]bool{}, map[uint64]lastAppend{}
	g.lastResponse, g.caughtUpSince = map[uint64]time.Duration{}, map[uint64]time.Duration{}
	g.confirmedUntil = map[uint64]time.Duration{}
	g.leaseEnd = g.host.now + g.host.cfg.Lease + g.host.late
}

// renewLease recomputes the end of the lease from the latest responses of a quorum.
func (g *group) renewLease() {
	contact := min(g.lastQuorumContact(g.state.Conf.GetVoters()), g.lastQuorumContact(g.state.Conf.GetVotersOutgoing()))
	g.leaseEnd = contact + g.host.cfg.Lease + g.host.late
}

// lastQuorumContact returns the latest time since which a majority of voters has responded.
func (g *group) lastQuorumContact(voters []uint64) time.Duration {
	if len(voters) == 0 {
		return g.host.now
	}
	at := make([]time.Duration, 0, len(voters))
	for _, id := range voters {
		when, ok := g.lastResponse[id]
		switch {
		case id == g.state.Replica:
			when = g.host.now
		case !ok:
			when = -g.host.cfg.Lease - g.host.late
		}
		at = append(at, when)
	}
	slices.Sort(at)
	return at[(len(at)-1)/2]
}

// expireLease makes the leader step down if its lease has run out, and reports whether it did. It may have been deposed
// without knowing, so it must stop serving from memory. Raft's CheckQuorum alone takes up to twice the election
// timeout.
func (g *group) expireLease() bool {
	g.renewLease()
	if g.host.now <= g.leaseEnd || g.host.cfg.bugs.noLease {
		return false
	}
	for range 2 { // the first check may only clear the followers' RecentActive flags
		_ = g.raft.Step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: new(uint64(raft.LocalAppendThread))})
	}
	g.forgetLeader()
	return true
}

// nearlyCaughtUp reports whether a learner is live and has nearly all committed entries.
func (g *group) nearlyCaughtUp(id uint64, p *progress, commit uint64) bool {
	return g.isLive(id) && p.State == tracker.StateReplicate && p.Match+maxBehind >= commit
}

// trackCaughtUp records since when each learner has been continuously nearly caught up.
func (g *group) trackCaughtUp() {
	if !g.leading || len(g.state.Conf.GetLearners()) == 0 {
		return
	}
	commit := g.raft.BasicStatus().GetCommit()
	g.raft.WithProgress(func(id uint64, typ raft.ProgressType, p progress) {
		_, known := g.caughtUpSince[id]
		switch {
		case typ != raft.ProgressTypeLearner || !g.nearlyCaughtUp(id, &p, commit):
			delete(g.caughtUpSince, id)
		case !known:
			g.caughtUpSince[id] = g.host.now
		}
	})
}

func (g *group) caughtUp(id uint64) bool {
	since, ok := g.caughtUpSince[id]
	return ok && g.host.now-since >= minCaughtUpTime
}

// Suspect marks a node as presumed dead. Its messages are dropped until Trust, and replicas that follow it forget their
// leader and campaign in order of rank.
func (h *Host) Suspect(node uint64) {
	h.suspects[node] = true
	for _, g := range h.order {
		g.suspect(node)
	}
}

// Trust cancels Suspect and Silent, because the node has reconnected or responded.
func (h *Host) Trust(node uint64) {
	delete(h.suspects, node)
	h.silent = slices.DeleteFunc(h.silent, func(n uint64) bool { return n == node })
}

// Silent reports that a node has not answered pings for 700 ms. The node is suspected once the local loop has run that
// long without a stall, because a local stall looks like a peer's silence.
func (h *Host) Silent(node uint64) {
	if !slices.Contains(h.silent, node) {
		h.silent = append(h.silent, node)
	}
	h.suspectSilent()
}

func (h *Host) suspectSilent() {
	if h.now < h.trustSilenceAt {
		return
	}
	for _, node := range h.silent {
		h.Suspect(node)
	}
	h.silent = nil
}

func (g *group) suspect(node uint64) {
	status := g.raft.BasicStatus()
	if status.RaftState == raft.StateLeader {
		for _, id := range g.replicas(node) {
			g.raft.ReportUnreachable(id)
		}
		return
	}
	if status.Lead == raft.None || g.node(status.Lead) == node {
		g.forgetLeader()
	}
}

// forgetLeader makes a follower forget its leader and schedules a campaign.
func (g *group) forgetLeader() {
	_ = g.raft.ForgetLeader()
	if g.isVoter() && g.campaignAt == 0 {
		g.campaignAt = g.host.now + campaignFirst + g.rankDelay()
	}
	g.host.markDirty(g)
}
