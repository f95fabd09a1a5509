package main

import (
	"context"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

// threads gives the process one thread more than it may use processors while its disk is busy. A sync holds the
// processor of the thread that waits for it: with a thread for each of them, too few sends share a sync, and their rate
// halves. Where little is synced the additional thread only looks for work in vain, which costs a quarter of the CPU of
// slow changes.
type threads struct{ more atomic.Int32 }

// Shares of the time that syncs take, from which the disk counts as busy and below which it does not any more.
const (
	busyDisk = 0.06
	calmDisk = 0.03
)

// processors is how many the process may use.
func (t *threads) processors() int { return runtime.GOMAXPROCS(0) - int(t.more.Load()) }

// follow looks once a second at how long syncs took in all, in ns, until ctx ends. Whoever has set GOMAXPROCS is
// obeyed.
func (t *threads) follow(ctx context.Context, synced *atomic.Uint64) {
	if os.Getenv("GOMAXPROCS") != "" {
		return
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	defer t.set(false)
	for at, before := time.Now(), synced.Load(); ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		now, total := time.Now(), synced.Load()
		share := float64(total-before) / float64(now.Sub(at))
		t.set(share > busyDisk || share > calmDisk && t.more.Load() > 0)
		at, before = now, total
	}
}

func (t *threads) set(more bool) {
	switch {
	case more && t.more.CompareAndSwap(0, 1):
		runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1)
	case !more && t.more.CompareAndSwap(1, 0):
		runtime.SetDefaultGOMAXPROCS() // follows the container again
	}
}
