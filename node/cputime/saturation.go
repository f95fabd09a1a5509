package cputime

import (
	"runtime"
	"time"
)

const (
	samplePeriod = 250 * time.Millisecond

	// Shares of processor time. They are far apart, because a node that is saturated takes steps to use less.
	saturatedFrom  = 0.9
	saturatedUntil = 0.7
)

// Gauge tells whether there is processor time left for this process. It is not safe for concurrent use.
type Gauge struct {
	Processors func() int // how many the process may use; nil for all

	last      sample
	saturated bool
}

type sample struct {
	at          time.Time
	own         time.Duration
	busy, total float64 // seconds, of all processes on the processors that this one may use; 0 if unknown
}

// Saturated reports whether the process has lately used all of its share, or shared busy processors with others.
func (g *Gauge) Saturated() bool {
	if now := time.Now(); now.Sub(g.last.at) >= samplePeriod {
		processors := runtime.NumCPU()
		if g.Processors != nil {
			processors = g.Processors()
		}
		busy, total := machineTimes()
		g.update(sample{now, Used(), busy, total}, processors)
	}
	return g.saturated
}

func (g *Gauge) update(s sample, processors int) {
	share := float64(s.own-g.last.own) / float64(s.at.Sub(g.last.at)) / float64(processors)
	if s.total > g.last.total {
		share = max(share, (s.busy-g.last.busy)/(s.total-g.last.total))
	}
	g.last, g.saturated = s, share >= saturatedFrom || g.saturated && share >= saturatedUntil
}
