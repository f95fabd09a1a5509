package cluster

import (
	"sync/atomic"
	"time"
)

const (
	syncWindow     = 5 * time.Second // the length of one measurement window
	minWindowSyncs = 3               // a window with fewer syncs is ignored
	slowSync       = 100 * time.Millisecond
	// slowFor is how long a disk counts as slow after a slow window, so that leadership does not flap.
	slowFor         = 20 * time.Second
	longSync        = 200 * time.Millisecond // a sync this long makes an election take seconds
	longSyncPenalty = 5 * time.Second        // how long transfers are rejected after a long sync
)

// syncStats tracks the disk's sync latency. The disk is slow if no sync was fast for several seconds; an occasional
// long sync is normal.
type syncStats struct {
	since    time.Time // only the disk goroutine uses these three fields
	syncs    int
	quickest time.Duration

	slow, long atomic.Int64 // when each condition expires, in Unix ns
}

// recordSync records a completed sync.
func (p *syncStats) recordSync(now time.Time, took time.Duration) {
	if took > longSync {
		p.long.Store(now.Add(longSyncPenalty).UnixNano())
	}
	if p.syncs == 0 {
		p.since, p.quickest = now, took
	}
	p.syncs, p.quickest = p.syncs+1, min(p.quickest, took)
	if now.Sub(p.since) < syncWindow {
		return
	}
	if p.syncs >= minWindowSyncs && p.quickest >= slowSync {
		p.slow.Store(now.Add(slowFor).UnixNano())
	}
	p.syncs = 0
}

func (p *syncStats) isSlow(now time.Time) bool { return now.UnixNano() < p.slow.Load() }

// hadLongSync reports whether a recent long sync makes transfers unwise: elections may take seconds, and it is not yet
// known whether other disks are faster. Once the disk counts as slow, the meta group's planner decides instead.
func (p *syncStats) hadLongSync(now time.Time) bool {
	return now.UnixNano() < p.long.Load() && !p.isSlow(now)
}
