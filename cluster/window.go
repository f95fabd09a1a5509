package cluster

import (
	"time"

	"muster/node/batching"
)

const (
	busyWrites  = 250  // per second, from which the loop works in windows
	busyRun     = 1000 // writes at that rate before it does; more than one account can cause in a burst
	maxDeferred = 64   // writes; a larger batch would save little more
)

// On a single node, windows save only syncs, which cost little at low rates. A write does not wait for other nodes, so
// it can wait longer for its sync.
const (
	singleNodeWrites  = 750 // replaces busyWrites and busyRun; more than one account can keep up
	singleNodeStretch = 2   // of the window, if it then still holds fewer than maxDeferred writes
)

// When the processors are saturated, writes queue anyway, and larger batches are what shortens the queue. The rate then
// varies too much for the ordinary detector.
const (
	overloadWrites      = 500 // per second
	overloadStretch     = 2   // of the window
	overloadMaxDeferred = 4 * maxDeferred
	overloadGap         = 250 * time.Millisecond
)

// window paces the loop under steady load. The loop then takes its inbox only three times per window, so that messages
// share packets, and appends to the logs only once, so that entries share a sync.
//
// Windows follow the wall clock. Edge nodes read commands when a window starts, leaders send the entries after a third
// of it, all replicas sync after two thirds, and leaders commit at its end. If the clocks differ, a write can take one
// window longer.
type window struct {
	length time.Duration // 0 disables windows
	load   batching.Detector
	bulk   func() uint64 // counts writes that one command causes by the hundred, which must not slow everybody down

	overload  batching.Detector
	saturated func() bool // nil if saturation never stretches windows

	singleNode bool

	writes        int64     // proposals and received entries so far
	turnAt        time.Time // the inbox is not taken before this; zero without steady load
	propose, sync phase
}

// phase is something that the loop does once per window, or earlier after many writes.
type phase struct {
	due    time.Time
	writes int64 // as of the last time
}

// Batching says what turns leave for later. The zero value leaves nothing.
type Batching struct {
	DeferAppends   bool // nothing is synced; entries are still sent to followers, and committed ones are applied
	DeferProposals bool // groups with followers start no entry
	OneInFlight    bool // nor do they while their previous entry is uncommitted, so that load makes entries larger
}

func newWindow(length time.Duration, bulk func() uint64) window {
	if bulk == nil {
		bulk = func() uint64 { return 0 }
	}
	return window{
		length: length, load: batching.Detector{MinRate: busyWrites, MinRun: busyRun}, bulk: bulk,
		overload: batching.Detector{MinRate: overloadWrites, Gap: overloadGap},
	}
}

func (w *window) useSingleNodeLimits() {
	w.singleNode, w.load = true, batching.Detector{MinRate: singleNodeWrites}
}

// limits returns the length of windows and the most writes that wait for a phase, or zeros without steady load.
func (w *window) limits(now time.Time) (length time.Duration, writes int64) {
	if w.length == 0 {
		return 0, 0
	}
	inputs := w.writes - int64(w.bulk())
	switch steady := w.load.Steady(now, inputs); {
	case w.saturated != nil && w.overload.Steady(now, inputs) && w.saturated():
		return overloadStretch * w.length, overloadMaxDeferred
	case steady && w.singleNode && w.load.Rate()*singleNodeStretch*w.length.Seconds() < maxDeferred:
		return singleNodeStretch * w.length, maxDeferred
	case steady:
		return w.length, maxDeferred
	}
	return 0, 0
}

// beginTurn is called when the loop has taken its inbox.
func (w *window) beginTurn(now time.Time) Batching {
	length, maxWrites := w.limits(now)
	if length == 0 {
		w.turnAt = time.Time{}
		return Batching{}
	}
	// start reports whether a phase is due, and if so schedules it again, for a time before the end of a window.
	start := func(p *phase, beforeEnd time.Duration) bool {
		if now.Before(p.due) && w.writes-p.writes < maxWrites {
			return false
		}
		*p = phase{batching.Next(now.Add(beforeEnd), length).Add(-beforeEnd), w.writes}
		return true
	}
	third, end := max(length/3, 1), batching.Next(now, length)
	w.turnAt = end.Add(-(end.Sub(now) - 1).Truncate(third))
	return Batching{
		DeferProposals: !start(&w.propose, 2*third), DeferAppends: !start(&w.sync, third), OneInFlight: true,
	}
}

// SetBatching applies to the following turns. Deferred work is looked at again only when this is next called.
func (h *Host) SetBatching(b Batching) {
	h.waits = h.waits || h.batching != Batching{} && !(b.DeferAppends && b.DeferProposals)
	h.batching = b
}

// defersProposals reports whether the group's proposals wait for more. A full entry never does.
func (g *group) defersProposals() bool {
	b := g.host.batching
	return len(g.batches) == 1 && !sole(g.state.Conf) && (b.DeferProposals || b.OneInFlight && len(g.inFlight) > 0)
}
