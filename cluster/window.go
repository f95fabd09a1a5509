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

	writes        int64     // proposals and received entries so far
	turnAt        time.Time // the inbox is not taken before this; zero without steady load
	propose, sync phase
}

// phase is something that the loop does once per window, or after maxDeferred writes.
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
	return window{length: length, load: batching.Detector{MinRate: busyWrites, MinRun: busyRun}, bulk: bulk}
}

// beginTurn is called when the loop has taken its inbox.
func (w *window) beginTurn(now time.Time) Batching {
	if w.length == 0 || !w.load.Steady(now, w.writes-int64(w.bulk())) {
		w.turnAt = time.Time{}
		return Batching{}
	}
	third := max(w.length/3, 1)
	end := batching.Next(now, w.length)
	w.turnAt = end.Add(-(end.Sub(now) - 1).Truncate(third))
	return Batching{
		DeferProposals: !w.start(&w.propose, now, 2*third), DeferAppends: !w.start(&w.sync, now, third),
		OneInFlight: true,
	}
}

// start reports whether a phase is due, and if so schedules it again, for a time before the end of a window.
func (w *window) start(p *phase, now time.Time, beforeEnd time.Duration) bool {
	if now.Before(p.due) && w.writes-p.writes < maxDeferred {
		return false
	}
	*p = phase{batching.Next(now.Add(beforeEnd), w.length).Add(-beforeEnd), w.writes}
	return true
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
