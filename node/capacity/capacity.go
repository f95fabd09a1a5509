// Package capacity decides whether a node has the memory for another client.
//
// It counts only memory that a garbage collection cannot free. That is known just after a collection, and a new
// connection takes a moment to reach its full size. Recent connections are therefore charged an estimate, so that a
// burst cannot outrun the measurements. The package is pure.
package capacity

import "math"

const (
	connEstimate = 24 << 10 // heap for a connection that has not been measured yet
	connKernel   = 4 << 10  // the kernel's memory for an idle socket, which a container's limit includes
	programSize  = 64 << 20 // the resident part of the executable

	// With less room for garbage than this share of the memory that it must trace, the collector runs all the time.
	collectorShare = 1.0 / 16

	// So few connections are always admitted. They are not what fills a node, so rejecting them would only turn a
	// small deployment with a tight limit into an outage.
	minConns = 256

	fullBelow    = 0.03 // share of the ceiling that is free when a node becomes full
	recoverAbove = 0.08 // and when it accepts clients again
	staleTicks   = 10   // how long a full node trusts a measurement
)

// Limits are in bytes. Zero means no limit.
type Limits struct {
	Total int64 // for the process and its sockets, as in a container
	Heap  int64 // for the memory that Go's runtime manages
}

// WithoutProgram returns how much of a process's limit is left for Go's runtime. Under a tight limit, the kernel keeps
// less of the executable in memory.
func WithoutProgram(limit int64) int64 { return limit - min(programSize, limit/4) }

// Ceiling returns the most memory that Go's runtime may use with so many connections.
func (l Limits) Ceiling(conns int64) int64 {
	ceiling := int64(math.MaxInt64)
	if l.Total > 0 {
		ceiling = max(WithoutProgram(l.Total)-conns*connKernel, 0)
	}
	if l.Heap > 0 {
		ceiling = min(ceiling, l.Heap)
	}
	return ceiling
}

// Sample is a reading of the process.
type Sample struct {
	Needed      int64  // the live heap as of the last collection, its gaps, stacks and the runtime's own memory
	Buffers     int64  // the part of Needed that is the store's cache and memtables, which need no tracing
	Conns       int64  // open client connections
	Collections uint64 // completed so far
}

// Budget tracks a node's memory against its limits, of which at least one must be set.
type Budget struct {
	Limits

	full             bool
	measured         int64  // the connections that Sample.Needed includes at their full size
	last, beforeLast Sample // of the previous two ticks
	stale            int    // ticks since the last collection
}

// Full reports whether the node has used up its memory. It changes only in Tick.
func (b *Budget) Full() bool { return b.full }

// Closed reports whether the node admits no connection until memory is freed.
func (b *Budget) Closed(conns int64) bool { return b.full && conns >= minConns }

// Admits reports whether one more connection fits. In a burst, it can be false for a moment before the node is full.
func (b *Budget) Admits(s Sample) bool {
	return s.Conns < minConns || !b.full && b.unmeasured(s)+connEstimate <= b.free(s)
}

// Tick must be called once a second. It reports whether to collect garbage now, because a decision depends on a
// measurement that may be outdated.
func (b *Budget) Tick(s Sample) (collect bool) {
	b.stale++
	if s.Collections != b.last.Collections { // it may have run just after the last tick
		b.measured, b.stale = min(b.beforeLast.Conns, s.Conns), 0
	}
	b.beforeLast, b.last = b.last, s
	least := fullBelow
	if b.full {
		least = recoverAbove
	}
	b.full = float64(b.free(s)) < least*float64(b.Ceiling(s.Conns))
	if b.full {
		return b.stale >= staleTicks
	}
	return 2*b.unmeasured(s) > b.free(s)
}

// Usable returns the value of Sample.Needed at which no memory is free.
func (b *Budget) Usable(s Sample) int64 {
	ceiling := b.Ceiling(s.Conns)
	buffers := min(s.Buffers, ceiling)
	return buffers + int64(float64(ceiling-buffers)/(1+collectorShare))
}

func (b *Budget) free(s Sample) int64 { return b.Usable(s) - s.Needed }

func (b *Budget) unmeasured(s Sample) int64 { return max(s.Conns-b.measured, 0) * connEstimate }
