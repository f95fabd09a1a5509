package cluster

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// A follower that defers its writes answers heartbeats but not appends. Raft assumes that messages were lost, and
// repeats its last append after every heartbeat. This file bounds what the repetition costs both sides.

// lastAppend is the most recent append with entries that a leader sent to one follower in its term.
type lastAppend struct {
	after    uint64 // index of the entry that precedes them
	repeated bool   // raft has repeated it as a probe, and the follower has not answered since
}

// trimRepeatedProbe removes the entries from an outgoing probe if the follower was already sent them. Raft limits the
// bytes in flight only while it replicates, so it would otherwise resend up to 256 KiB after every heartbeat. If the
// entries were lost, the answer to the empty probe makes raft replicate, which sends them again.
func (g *group) trimRepeatedProbe(m *raftpb.Message) {
	if m.GetType() != raftpb.MsgApp || len(m.GetEntries()) == 0 || !g.leading {
		return
	}
	last, ok := g.appended[m.GetTo()]
	repeated := ok && last.after == m.GetIndex() && g.isProbing(m.GetTo())
	g.appended[m.GetTo()] = lastAppend{after: m.GetIndex(), repeated: repeated}
	if repeated {
		m.Entries = nil
	}
}

// isProbing reports whether the leader is still looking for the end of a follower's log.
func (g *group) isProbing(replica uint64) (probing bool) {
	g.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		probing = probing || id == replica && p.State == tracker.StateProbe
	})
	return probing
}

// step passes a message from another replica to raft. If raft will respond by repeating a probe, the log returns as
// little as raft allows, because trimRepeatedProbe discards it.
func (g *group) step(m *raftpb.Message) {
	if last := g.appended[m.GetFrom()]; last.repeated {
		switch m.GetType() {
		case raftpb.MsgAppResp:
			g.appended[m.GetFrom()] = lastAppend{after: last.after}
		case raftpb.MsgHeartbeatResp:
			g.log.oneEntry = true
		}
	}
	_ = g.raft.Step(m)
	g.log.oneEntry = false
}

// addAppend queues a write and the responses that depend on it. If there is nothing to write, it keeps only the
// responses that are not queued already.
func (u *unwritten) addAppend(m *raftpb.Message) {
	if len(m.GetEntries()) == 0 && m.Term == nil && !hasSnapshot(m) {
		m.Responses = slices.DeleteFunc(m.GetResponses(), func(response *raftpb.Message) bool {
			return slices.ContainsFunc(u.appends, func(queued *raftpb.Message) bool {
				return containsMessage(queued.GetResponses(), response)
			})
		})
		if len(m.Responses) == 0 {
			return
		}
	}
	u.appends = append(u.appends, m)
}

// addVote queues a vote request, unless an earlier campaign has queued the same one.
func (u *unwritten) addVote(m *raftpb.Message) {
	if !containsMessage(u.votes, m) {
		u.votes = append(u.votes, m)
	}
}

func containsMessage(list []*raftpb.Message, m *raftpb.Message) bool {
	return slices.ContainsFunc(list, func(other *raftpb.Message) bool {
		return other.GetIndex() == m.GetIndex() && proto.Equal(other, m) // the first test is much cheaper
	})
}
