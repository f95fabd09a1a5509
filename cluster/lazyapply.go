package cluster

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
)

// A follower serves no reads, so it applies committed entries in batches. A batch writes each group's state once, and
// its rows share most of their way through the store's memtable. The entries are durable in the log meanwhile.
const (
	// applyEvery is the number of ticks after which all followers of a node apply together.
	applyEvery = 10
	// A follower with more entries, or more bytes in them, applies them at the next tick. That keeps both the batch
	// and the work of a new leader short.
	maxHeldEntries = 16
	maxHeldBytes   = 16 << 10
)

// defersApplies reports whether committed entries wait for a later heartbeat or tick.
func (g *group) defersApplies() bool {
	follows := !g.leading && g.campaignAt == 0 && g.timeoutNow == nil
	if !follows || g.shard() == MetaShard || slices.ContainsFunc(g.unwritten.appends, hasSnapshot) {
		return false
	}
	return g.receiving || g.canHoldApplies()
}

// canHoldApplies reports whether committed entries can wait for the node's next batch. They do so only while the
// leader's pulses arrive, and never if they change the configuration.
func (g *group) canHoldApplies() bool {
	h := g.host
	if h.sinceApply == 0 || h.stopping || h.now >= g.rest.until {
		return false
	}
	var count, size int
	for _, m := range g.unwritten.applies {
		for _, e := range m.GetEntries() {
			count++
			size += len(e.GetData())
			if e.GetType() != raftpb.EntryNormal || count > maxHeldEntries || size > maxHeldBytes {
				return false
			}
		}
	}
	return count > 0
}

// applyHeld makes all followers apply the entries that wait for the next batch.
func (h *Host) applyHeld() {
	h.sinceApply = 0
	for _, g := range h.order {
		if len(g.unwritten.applies) > 0 {
			g.receiving = false
			h.markDirty(g)
		}
	}
}
