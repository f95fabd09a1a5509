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

	writes, synced int64     // proposals and received entries: so far, and as of the last sync
	turnAt         time.Time // the inbox is not taken before this; zero without steady load
	syncAt         time.Time // appends wait until this
}

func newWindow(length time.Duration, bulk func() uint64) window {
	if bulk == nil {
		bulk = func() uint64 { return 0 }
	}
	return window{length: length, load: batching.Detector{MinRate: busyWrites, MinRun: busyRun}, bulk: bulk}
}

// beginTurn is called when the loop has taken its inbox. It reports whether appends must wait for a later turn.
func (w *window) beginTurn(now time.Time) (deferAppends bool) {
	if w.length == 0 || !w.load.Steady(now, w.writes-int64(w.bulk())) {
		w.turnAt = time.Time{}
		return false
	}
	third := max(w.length/3, 1)
	end := batching.Next(now, w.length)
	w.turnAt = end.Add(-(end.Sub(now) - 1).Truncate(third))
	if now.Before(w.syncAt) && w.writes-w.synced < maxDeferred {
		return true
	}
	w.synced, w.syncAt = w.writes, batching.Next(now.Add(third), w.length).Add(-third)
	return false
}

// DeferAppends makes turns leave out everything that needs a sync, until it is called with false. Entries are still
// sent to followers, and committed ones are still applied.
func (h *Host) DeferAppends(on bool) {
	h.waits = h.waits || h.defersAppends && !on
	h.defersAppends = on
}
