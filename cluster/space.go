package cluster

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"
)

// A disk is in one of three states.
//
//   - With enough space, nothing is restricted.
//   - Below the store's reserve it is low. The node yields leadership and rejects snapshots. It still accepts
//     proposals: their callers check LowOnSpace and propose only what frees space or removes access.
//   - Below hardFloor it is full. The node accepts no proposals and defers the entries of other leaders. The rest of
//     the disk is for Pebble's flushes and compactions, which must never run out of space.
const hardFloor = 256 << 20

func (e *Engine) checkSpace() {
	free, low := e.cfg.FreeSpace()
	full := low && free < hardFloor
	wasLow, wasFull := e.lowSpaceReason.Load() != nil, e.diskFull.Swap(full)
	if !low {
		if wasLow {
			e.lowSpaceReason.Store(nil)
			e.host.Refuse("")
			e.log.Info("the disk has enough free space again", "free", free)
		}
		return
	}
	accepted := "only deletions and revocations are accepted"
	if full {
		accepted = "no writes are accepted"
	}
	why := fmt.Sprintf("cluster: the disk is too full: %d MiB free, so %s; free up disk space", free>>20, accepted)
	e.lowSpaceReason.Store(&why)
	if wasLow && full == wasFull {
		return
	}
	e.host.Refuse(why)
	e.log.Error("the disk is too full; "+accepted+", and leadership is transferred to other nodes", "free", free)
}

// LowOnSpace reports whether a shard that this node leads should accept only writes that free space or remove access:
// this node's disk is low, or the shard cannot commit without a follower whose disk is low.
func (e *Engine) LowOnSpace(shard uint32) bool {
	v := e.view(shard)
	return e.lowSpaceReason.Load() != nil || v != nil && v.followersLow.Load()
}

// checkFollowersSpace updates what LowOnSpace reports.
func (e *Engine) checkFollowersSpace() {
	if !e.host.sawLowFollower {
		return
	}
	for _, g := range e.host.order {
		if v := e.view(g.shard()); v != nil {
			v.followersLow.Store(g.leading && g.needsLowFollower())
		}
	}
}

// needsLowFollower reports whether a quorum needs a follower that is low on space, because the live voters with enough
// space are not a majority.
func (g *group) needsLowFollower() bool {
	voters := g.state.Conf.GetVoters()
	roomy, low := 0, 0
	for _, id := range voters {
		switch {
		case id != g.state.Replica && !g.isLive(id):
		case g.lowOnSpace[id]:
			low++
		default:
			roomy++
		}
	}
	return low > 0 && roomy <= len(voters)/2
}

// reportLowSpace flags a low disk in the RejectHint of a heartbeat response, which raft ignores there.

func reportLowSpace(m *raftpb.Message) { m.RejectHint = new(uint64(1)) }

func reportsLowSpace(m *raftpb.Message) bool { return m.GetRejectHint() != 0 }
