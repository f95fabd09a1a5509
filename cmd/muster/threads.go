package main

import (
	"context"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

// threads gives the process one thread more than it has processors while syncs keep it from working. A sync holds the
// processor of the thread that waits for it, so in a saturated process too few sends share a sync, and their rate
// halves. Otherwise the additional thread mostly looks for work in vain, which costs up to a quarter of the CPU time.
type threads struct{ more atomic.Int32 }

// needsThread decides from the share of the time that syncs take, and the share of the processors' time that syncs and
// work take together. The thresholds are lower while the thread is there.
func (t *threads) needsThread(syncing, occupied float64) bool {
	if t.more.Load() > 0 {
		return syncing > 0.25 || syncing > 0.03 && occupied > 0.75
	}
	return syncing > 0.35 || syncing > 0.06 && occupied > 0.85
}

// processors is how many the process may use.
func (t *threads) processors() int { return runtime.GOMAXPROCS(0) - int(t.more.Load()) }

// follow looks once a second at the total time of all syncs, in ns, and at the process's CPU time, until ctx ends. It
// does nothing if GOMAXPROCS is set.
func (t *threads) follow(ctx context.Context, synced *atomic.Uint64, cpu func() time.Duration) {
	if os.Getenv("GOMAXPROCS") != "" {
		return
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	defer t.set(false)
	for at, syncedBefore, cpuBefore := time.Now(), synced.Load(), cpu(); ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		now, syncedNow, cpuNow := time.Now(), synced.Load(), cpu()
		elapsed := float64(now.Sub(at))
		syncing, working := float64(syncedNow-syncedBefore)/elapsed, float64(cpuNow-cpuBefore)/elapsed
		t.set(t.needsThread(syncing, (syncing+working)/float64(t.processors())))
		at, syncedBefore, cpuBefore = now, syncedNow, cpuNow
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
