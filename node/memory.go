package node

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"muster/internal/aligned"
	"muster/internal/sleep"
	"muster/node/capacity"
)

// memoryFullReason appears in /readyz.
const memoryFullReason = "this node is near its memory limit, so it accepts no new clients"

// memoryGuard turns new clients away before the process runs out of memory.
//
// A full node has not failed, so the guard does not use Edge.Refuse. Its sessions need no failure grace, requests
// without a session still run, and it keeps its shards and votes.
type memoryGuard struct {
	mu      sync.Mutex
	budget  capacity.Budget
	buffers int64 // as of the last tick, because reading them locks the store
}

// memoryLimits returns the limits that Config.MaxMemory and Config.HeapLimit set.
func (c *Config) memoryLimits() (capacity.Limits, error) {
	if c.MaxMemory == "off" {
		return capacity.Limits{}, nil
	}
	total, err := ParseBytes("max-memory", c.MaxMemory)
	return capacity.Limits{Total: total, Heap: c.HeapLimit}, err
}

// startMemoryGuard exports the guard's metrics, and runs it if there is a limit.
func (n *Node) startMemoryGuard(ctx context.Context) {
	g := &n.memory
	registerFlag(n.registry, "muster_memory_full", "1 while the node is near its memory limit.", g.isFull)
	registerGauge(n.registry, "muster_memory_needed_bytes",
		"Memory that a garbage collection cannot free: the live heap with its gaps, stacks and the runtime's own.",
		func() float64 { return float64(readMemory().Needed) })
	if g.budget.Limits == (capacity.Limits{}) {
		return
	}
	registerGauge(n.registry, "muster_memory_usable_bytes",
		"How high muster_memory_needed_bytes can rise under the node's memory limit.",
		func() float64 { return float64(g.usable(n.edge.Conns())) })
	n.serving.Go(func() { n.watchMemory(ctx) })
}

// watchMemory drives the budget. It also keeps the collector's goal under the ceiling, so that garbage fits too.
func (n *Node) watchMemory(ctx context.Context) {
	g := &n.memory
	original := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(original)
	for goal := original; ; {
		conns, buffers := n.edge.Conns(), int64(0)
		if n.durable != nil {
			buffers = n.durable.Store.HeapBytes()
		}
		const mebibyte = 1 << 20 // setting the goal stops the world, so it moves in steps
		if next := min(original, g.budget.Ceiling(conns)/mebibyte*mebibyte); next != goal {
			goal = next
			debug.SetMemoryLimit(goal)
		}
		wasFull := g.isFull()
		if g.tick(conns, buffers) {
			runtime.GC()
		}
		switch full := g.isFull(); {
		case full && !wasFull:
			n.log.Warn("this node is near its memory limit; raise the limit or add nodes", "connections", conns)
		case wasFull && !full:
			n.log.Info("this node has free memory again", "connections", conns)
		}
		if !sleep.For(ctx, aligned.Wait(time.Second)) {
			return
		}
	}
}

func (g *memoryGuard) tick(conns, buffers int64) (collect bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.buffers = buffers
	return g.budget.Tick(g.sample(conns))
}

// admits implements edge.Config.HasMemory.
func (g *memoryGuard) admits(conns int64) bool {
	if g.budget.Limits == (capacity.Limits{}) {
		return true
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.budget.Admits(g.sample(conns))
}

func (g *memoryGuard) isFull() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.budget.Full()
}

func (g *memoryGuard) isClosed(conns int64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.budget.Closed(conns)
}

func (g *memoryGuard) usable(conns int64) int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.budget.Usable(g.sample(conns))
}

func (g *memoryGuard) sample(conns int64) capacity.Sample {
	s := readMemory()
	s.Conns, s.Buffers = conns, g.buffers
	return s
}

// readMemory returns the runtime's part of a sample.
func readMemory() capacity.Sample {
	read := []metrics.Sample{
		{Name: "/gc/cycles/total:gc-cycles"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/unused:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
		{Name: "/memory/classes/os-stacks:bytes"},
		{Name: "/memory/classes/metadata/mcache/inuse:bytes"},
		{Name: "/memory/classes/metadata/mspan/inuse:bytes"},
		{Name: "/memory/classes/metadata/other:bytes"},
		{Name: "/memory/classes/profiling/buckets:bytes"},
		{Name: "/memory/classes/other:bytes"},
	}
	metrics.Read(read)
	live, gaps := read[1].Value.Uint64(), read[2].Value.Uint64()
	// The gaps between live objects cannot be freed either. Beyond the usual share, they were left by clients that have
	// gone, and new ones will fill them.
	s := capacity.Sample{Collections: read[0].Value.Uint64(), Needed: int64(live + min(gaps, live/4))}
	for _, class := range read[3:] {
		s.Needed += int64(class.Value.Uint64())
	}
	return s
}
