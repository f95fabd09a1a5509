package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"
)

// With a small heap, a busy server would collect garbage many times a second, which takes a sixth of its CPU time.
// Unless gogc is set, it therefore lets garbage grow for garbageTime, up to maxGarbage.
const (
	garbageTime = 8 * time.Second
	maxGarbage  = 88 << 20
)

// calmSeconds is how long the extra memory is kept after a burst, so that the next one need not fault it in again.
const calmSeconds = 15

// rateStep keeps a short burst from getting the extra memory. Objects that survive it, such as new connections, would
// be scattered over pages that can then not be returned.
const rateStep = 4 << 20

// allocationRate is the sustained rate of allocation, in bytes per second. It rises by at most rateStep a second.
type allocationRate struct {
	recent    [calmSeconds]uint64
	sustained uint64
}

func (r *allocationRate) addSecond(bytes uint64) {
	copy(r.recent[1:], r.recent[:])
	r.recent[0] = min(bytes, r.sustained+rateStep)
	r.sustained = slices.Max(r.recent[:])
}

// including returns the rate with the bytes of the current second, so that a burst gets its first step at once.
func (r *allocationRate) including(bytes uint64) uint64 {
	return min(max(bytes, r.sustained), r.sustained+rateStep)
}

// collectorPacer sets the garbage collector's percentage after each collection, and once a second.
type collectorPacer struct {
	percent     int          // of the heap without the store's buffers, which make no garbage
	least, most int64        // bytes of garbage to allow in any case, and under load
	buffers     func() int64 // returns the size of the store's buffers
}

// newCollectorPacer gives a core node the most garbage at all times: it has no sockets that need the memory, and
// commits wait while it collects.
func newCollectorPacer(cfg Config, from sources) collectorPacer {
	p := collectorPacer{percent: cfg.GOGC, buffers: func() int64 { return 0 }}
	if from["gogc"] == "default" {
		p.most = maxGarbage
		if cfg.Role == "core" {
			p.least = maxGarbage
		}
	}
	return p
}

// run paces the collector until ctx ends. When a burst of load is over, it returns the extra memory to the system.
func (p collectorPacer) run(ctx context.Context) {
	if p.percent < 0 {
		return // switched off
	}
	defer debug.SetGCPercent(p.percent)
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	collected, second := collections(ctx), time.NewTicker(time.Second)
	defer second.Stop()
	metrics.Read(heap)
	var allocation allocationRate
	var peak float64 // the highest rate that has let the heap grow
	for allocated, current := heap[1].Value.Uint64(), p.percent; ; {
		ticked := false
		select {
		case <-collected:
		case <-second.C:
			ticked = true
		case <-ctx.Done():
			return
		}
		metrics.Read(heap)
		if ticked {
			allocation.addSecond(heap[1].Value.Uint64() - allocated)
			allocated = heap[1].Value.Uint64()
		}
		rate := float64(allocation.including(heap[1].Value.Uint64() - allocated))
		live := int64(heap[0].Value.Uint64())
		percent := p.percentFor(live, rate)
		if percent != current { // setting it stops the world
			debug.SetGCPercent(percent)
			current = percent
		}
		if percent > p.percentFor(live, 0) {
			peak = max(peak, rate)
		} else if rate < peak/4 {
			peak = 0
			debug.FreeOSMemory()
		}
	}
}

// percentFor returns the percentage for a live heap and a rate of allocation, in bytes per second.
func (p collectorPacer) percentFor(live int64, rate float64) int {
	own := max(live-p.buffers(), live/20) // the buffers may have grown since the collection
	garbage := max(p.least, int64(min(rate*garbageTime.Seconds(), float64(p.most))))
	return max(1, int(max(int64(p.percent)*own, 100*garbage)/max(live, 1)))
}

// collections tells when a collection has ended, until ctx ends.
func collections(ctx context.Context) <-chan struct{} {
	ended := make(chan struct{}, 1)
	var watch func(struct{})
	watch = func(struct{}) {
		if ctx.Err() != nil {
			return
		}
		runtime.AddCleanup(new([32]byte), watch, struct{}{}) // runs when the next collection finds it unreachable
		select {
		case ended <- struct{}{}:
		default:
		}
	}
	watch(struct{}{})
	return ended
}
