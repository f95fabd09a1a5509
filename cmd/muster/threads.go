package main

import (
	"context"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

// threads adapts GOMAXPROCS to the load. A spare thread costs CPU time, because Go wakes it whenever one goroutine
// hands work to another, and it mostly finds nothing to do.
type threads struct {
	mayUseOne bool // the operator accepts some latency in return for CPU time

	mode      threadMode
	available atomic.Int32 // the number of processors, while GOMAXPROCS differs from it
}

type threadMode int

const (
	threadPerProcessor threadMode = iota
	// oneThread is for a moderate load, at which spare threads would take a fifth of the CPU time.
	oneThread
	// threadForDisk adds one for a saturated process. A sync holds the processor of the thread that waits for it, so
	// too few writes would share a sync, and their rate would halve.
	threadForDisk
)

// maxQueueDelay is the queueDelay from which the load is not moderate, however little CPU time the process gets.
const maxQueueDelay = 20 * time.Millisecond

// queueDelay measures how long a goroutine that is ready has to wait for a thread.
func queueDelay() time.Duration {
	began := time.Now()
	runtime.Gosched()
	return time.Since(began)
}

// choose returns the mode for the time spent on syncs and the CPU time, both per second. Each mode's range is wider
// while it is in effect.
func (t *threads) choose(syncing, working float64, queued time.Duration) threadMode {
	margin := func(m threadMode, by float64) float64 {
		if t.mode == m {
			return by
		}
		return 0
	}
	occupied := (syncing + working) / float64(t.processors())
	switch disk := margin(threadForDisk, 0.1); {
	case syncing > 0.35-disk, syncing > 0.06-disk/3 && occupied > 0.85-disk:
		return threadForDisk
	case !t.mayUseOne || queued > maxQueueDelay:
	case working > 0.1-margin(oneThread, 0.03) && working < 0.4+margin(oneThread, 0.2):
		return oneThread
	}
	return threadPerProcessor
}

// processors returns how many the process may use.
func (t *threads) processors() int {
	if n := t.available.Load(); n > 0 {
		return int(n)
	}
	return runtime.GOMAXPROCS(0)
}

// follow watches the total time of all syncs, in ns, and the process's CPU time, until ctx ends. It does nothing if
// GOMAXPROCS is set.
func (t *threads) follow(ctx context.Context, synced *atomic.Uint64, cpu func() time.Duration) {
	if os.Getenv("GOMAXPROCS") != "" {
		return
	}
	defer t.set(threadPerProcessor)
	for at, syncedBefore, cpuBefore := time.Now(), synced.Load(), cpu(); ; {
		interval := time.Second
		if t.mode == oneThread {
			interval /= 4 // a burst must soon get all processors
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return
		}
		now, syncedNow, cpuNow := time.Now(), synced.Load(), cpu()
		elapsed := float64(now.Sub(at))
		t.set(t.choose(float64(syncedNow-syncedBefore)/elapsed, float64(cpuNow-cpuBefore)/elapsed, queueDelay()))
		at, syncedBefore, cpuBefore = now, syncedNow, cpuNow
	}
}

func (t *threads) set(mode threadMode) {
	if mode == t.mode {
		return
	}
	n := t.processors()
	t.available.Store(int32(n))
	switch t.mode = mode; mode {
	case oneThread:
		runtime.GOMAXPROCS(1)
	case threadForDisk:
		runtime.GOMAXPROCS(n + 1)
	default:
		runtime.SetDefaultGOMAXPROCS() // follows the container again
		t.available.Store(0)
	}
}
