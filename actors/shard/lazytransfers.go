package shard

import "time"

// A lazy transfer allows its target to delay the commit, and so the outcome, until its next flush. The reports of many
// rooms then share one proposal in each shard. Only patient and unhurried transfers are lazy, and only while
// nothing waits behind them on their line.

// maxLazy bounds a node's lazy transfers without an outcome, and so the work that they can queue at their targets.
const maxLazy = 2048

// canSendLazily reports whether the node can have a number of further lazy transfers.
func (ts *transfers) canSendLazily(count int) bool {
	return ts.shard.node.lazyTransfers.Load()+int64(count) <= maxLazy
}

// sendFirst sends a transfer for the first time, as a lazy one if nobody waits for it.
func (ts *transfers) sendFirst(t *Transfer, now time.Time) {
	awaited := !t.patient && !t.unhurried || t.Held != nil || len(ts.lines[t.line]) > 1
	ts.setLazy(t, !awaited && ts.canSendLazily(1))
	ts.transmit(t, now)
}

func (ts *transfers) setLazy(t *Transfer, lazy bool) {
	if lazy && !t.lazy {
		ts.shard.node.lazyTransfers.Add(1)
	} else if !lazy && t.lazy {
		ts.shard.node.lazyTransfers.Add(-1)
	}
	t.lazy = lazy
}
