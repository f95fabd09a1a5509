package cluster

import (
	"sync/atomic"
	"time"
)

const (
	paceOver  = 5 * time.Second // how long syncs are watched for one verdict
	paceSyncs = 3               // with fewer there is none
	slowSync  = 100 * time.Millisecond
	// a disk stays slow after the last verdict, so that leaderships do not go to and fro
	slowFor    = 20 * time.Second
	longSync   = 200 * time.Millisecond // makes an election take seconds
	falterTime = 5 * time.Second        // after a long one
)

// pace says how the disk does. It is slow when for seconds not one sync was quick: a long one now and then is usual.
type pace struct {
	since    time.Time // what follows is of the goroutine that writes
	syncs    int
	quickest time.Duration

	slow, long atomic.Int64 // until when, Unix ns
}

// synced notes a sync that is over.
func (p *pace) synced(now time.Time, took time.Duration) {
	if took > longSync {
		p.long.Store(now.Add(falterTime).UnixNano())
	}
	if p.syncs == 0 {
		p.since, p.quickest = now, took
	}
	p.syncs, p.quickest = p.syncs+1, min(p.quickest, took)
	if now.Sub(p.since) < paceOver {
		return
	}
	if p.syncs >= paceSyncs && p.quickest >= slowSync {
		p.slow.Store(now.Add(slowFor).UnixNano())
	}
	p.syncs = 0
}

func (p *pace) isSlow(now time.Time) bool { return now.UnixNano() < p.slow.Load() }

// falters says that leaderships had better stay: elections may take seconds, and nobody knows yet whether other disks
// are better. Once the disk counts as slow the plan for the cluster does.
func (p *pace) falters(now time.Time) bool { return now.UnixNano() < p.long.Load() && !p.isSlow(now) }
