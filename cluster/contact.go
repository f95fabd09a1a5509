package cluster

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const (
	silence   = 700 * time.Millisecond // how long a node may not be heard of
	ownStall  = 200 * time.Millisecond // a gap between two Wakes in which nothing of others could be heard
	caughtFor = 2 * time.Second        // how long a learner was caught up and answering when it is promoted
)

// hear notes that a follower answered this leader in its term, and where a leader's log begins.
func (g *group) hear(m *raftpb.Message) {
	switch m.GetType() {
	case raftpb.MsgHeartbeat:
		g.dropped = m.GetIndex()
	case raftpb.MsgHeartbeatResp:
		g.answered = true
	}
	answer := m.GetType() == raftpb.MsgHeartbeatResp || m.GetType() == raftpb.MsgAppResp
	if answer && g.leading && m.GetTerm() == g.term {
		g.heard[m.GetFrom()] = g.host.now
		if m.GetType() == raftpb.MsgHeartbeatResp {
			g.yields[m.GetFrom()] = m.GetReject()
			g.lowOnSpace[m.GetFrom()] = reportsLowSpace(m)
		}
	}
}

// live says that a replica answered this leader lately and is no suspect.
func (g *group) live(id uint64) bool {
	at, ok := g.heard[id]
	return id == g.state.Replica || ok && g.host.now-at <= silence+g.host.late && !g.host.suspects[g.node(id)]
}

// Late says how late answers have come from other nodes lately: leases last as much longer, as do the others' before they suspect this one.
func (h *Host) Late(d time.Duration) { h.late = d }

// beginLease begins the lease: a quorum has just voted.
func (g *group) beginLease() {
	g.yields, g.lowOnSpace, g.appended = map[uint64]bool{}, map[uint64]bool{}, map[uint64]lastAppend{}
	g.heard, g.caught, g.leaseEnd = map[uint64]time.Duration{}, map[uint64]time.Duration{}, g.host.now+g.host.cfg.Lease+g.host.late
}

// renewLease moves the lease's end to where the answers of a quorum put it.
func (g *group) renewLease() {
	g.leaseEnd = min(g.quorum(g.state.Conf.GetVoters()), g.quorum(g.state.Conf.GetVotersOutgoing())) + g.host.cfg.Lease + g.host.late
}

// quorum is the latest moment since which a majority of the voters has answered.
func (g *group) quorum(voters []uint64) time.Duration {
	if len(voters) == 0 {
		return g.host.now
	}
	at := make([]time.Duration, 0, len(voters))
	for _, id := range voters {
		when, ok := g.heard[id]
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

// endLease ends the term of a leader that may have been deposed without hearing of it: it stops serving
// what it holds in memory. Raft's own check of the quorum takes up to twice the election time-out.
func (g *group) endLease() bool {
	g.renewLease()
	if g.host.now <= g.leaseEnd || g.host.cfg.bugs.noLease {
		return false
	}
	for range 2 { // the first forgets who answered since raft's own last check
		_ = g.raft.Step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: new(uint64(raft.LocalAppendThread))})
	}
	g.forget()
	return true
}

// nearlyCaughtUp says that a learner has nearly all that is committed, and answers.
func (g *group) nearlyCaughtUp(id uint64, p *progress, commit uint64) bool {
	return g.live(id) && p.State == tracker.StateReplicate && p.Match+maxBehind >= commit
}

// noteCaughtUp notes since when each learner has been nearly caught up without a break.
func (g *group) noteCaughtUp() {
	if !g.leading || len(g.state.Conf.GetLearners()) == 0 {
		return
	}
	commit := g.raft.BasicStatus().GetCommit()
	g.raft.WithProgress(func(id uint64, typ raft.ProgressType, p progress) {
		_, known := g.caught[id]
		switch {
		case typ != raft.ProgressTypeLearner || !g.nearlyCaughtUp(id, &p, commit):
			delete(g.caught, id)
		case !known:
			g.caught[id] = g.host.now
		}
	})
}

func (g *group) caughtUp(id uint64) bool {
	since, ok := g.caught[id]
	return ok && g.host.now-since >= caughtFor
}

// Suspect says that a node seems dead: its messages are dropped until Trust, followers of it forget it and
// campaign one after the other.
func (h *Host) Suspect(node uint64) {
	h.suspects[node] = true
	for _, g := range h.order {
		g.suspect(node)
	}
}

// Trust ends Suspect and Silent: there is a new stream, or an answer.
func (h *Host) Trust(node uint64) {
	delete(h.suspects, node)
	h.silent = slices.DeleteFunc(h.silent, func(n uint64) bool { return n == node })
}

// Silent says that a node has not answered pings for 700 ms. It is suspected once this node's own loop has run
// without a stall for as long: else the silence may be its own.
func (h *Host) Silent(node uint64) {
	if !slices.Contains(h.silent, node) {
		h.silent = append(h.silent, node)
	}
	h.suspectSilent()
}

func (h *Host) suspectSilent() {
	if h.now < h.calmAt {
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
		g.forget()
	}
}

// forget makes a follower forget its leader and plan to campaign.
func (g *group) forget() {
	_ = g.raft.ForgetLeader()
	if g.voter() && g.campaignAt == 0 {
		g.campaignAt = g.host.now + campaignFirst + g.rank()
	}
	g.host.touch(g)
}
