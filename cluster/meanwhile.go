package cluster

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
)

// Meanwhile returns the work that needs no disk: a Turn with only Closed, Before and Events. It may be called during a
// write or between turns. Writes wait for the next Turn, and so do proposals, which then share one entry.
func (h *Host) Meanwhile() *Turn {
	t := &Turn{Events: h.nextEvents}
	h.nextEvents = nil
	for _, g := range h.takeDirty() {
		if !g.destroyed {
			g.reads.sendRound(g)
			g.processReady(t)
		}
		h.hasDeferred = h.hasDeferred || g.hasDeferredWrites()
	}
	return t
}

// resumeDeferred includes the groups that have deferred writes in the next turn.
func (h *Host) resumeDeferred() {
	if !h.hasDeferred {
		return
	}
	h.hasDeferred = false
	for _, g := range h.order {
		if g.hasDeferredWrites() {
			h.markDirty(g)
		}
	}
}

func (g *group) hasDeferredWrites() bool {
	return g.destroyed || len(g.batches) > 0 || !g.unwritten.empty()
}

// unwritten holds the writes that raft has requested, in order.
type unwritten struct {
	applies []*raftpb.Message
	appends []*raftpb.Message
	sync    bool
	votes   []*raftpb.Message // vote requests, which must wait until the log is written
}

func (u *unwritten) empty() bool { return len(u.applies)+len(u.appends)+len(u.votes) == 0 }

// SpareDisk turns the deferral of follower writes on or off. While it is on, entries from other leaders are queued, and
// neither stored nor acknowledged. A disk that falls behind then costs no leadership, and those groups commit with
// their other members. Followers still answer heartbeats, vote, and store a new leader's first entry so that it can
// open. A leader sends a follower at most 1 MiB ahead, and repeats.go bounds what it resends.
func (h *Host) SpareDisk(on bool) {
	h.hasDeferred = h.hasDeferred || h.sparesDisk && !on
	h.sparesDisk = on
}

// mayDeferWrites reports whether SpareDisk can defer all of the group's writes: the leader's first entry is stored, and
// no vote or snapshot depends on them.
func (g *group) mayDeferWrites() bool {
	if !g.host.sparesDisk || g.leading || g.log.lastTerm != g.term || len(g.unwritten.votes) > 0 {
		return false
	}
	return !slices.ContainsFunc(g.unwritten.appends, func(m *raftpb.Message) bool {
		return hasSnapshot(m) || slices.ContainsFunc(m.GetResponses(), func(r *raftpb.Message) bool {
			return r.GetType() == raftpb.MsgVoteResp || r.GetType() == raftpb.MsgPreVoteResp
		})
	})
}
