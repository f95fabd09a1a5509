package cluster

import (
	"testing"
	"time"
)

// pausedShare returns the share of syncs that are followed by a pause. next returns when the next write arrives, given
// the end of the last sync. If steady is true, writes also arrive throughout each pause.
func pausedShare(next func(synced time.Time) time.Time, steady bool) float64 {
	const syncs, syncTime = 20_000, 500 * time.Microsecond
	w, now, paused := window{length: 4 * time.Millisecond}, time.Unix(1000, 0), 0
	for range syncs {
		w.noteSync(now)
		if now = next(now.Add(syncTime)); !w.due() {
			continue
		}
		lastInput := now
		if now = w.until; steady {
			lastInput = now.Add(-time.Millisecond)
		}
		w.endPause(lastInput)
		paused++
	}
	return float64(paused) / syncs
}

func TestLoopPausesOnlyUnderSteadyLoad(t *testing.T) {
	after := func(d time.Duration) func(time.Time) time.Time {
		return func(synced time.Time) time.Time { return synced.Add(d) }
	}
	if got := pausedShare(after(500*time.Microsecond), true); got < 0.99 {
		t.Errorf("with 1,000 independent writes a second, %.3f of the syncs are followed by a pause", got)
	}
	if got := pausedShare(after(200*time.Microsecond), false); got > 0.005 {
		t.Errorf("a client that waits for each reply is delayed in %.3f of its writes", got)
	}
	if got := pausedShare(after(5*time.Millisecond), true); got > 0 {
		t.Errorf("with 200 writes a second, %.3f of the syncs are followed by a pause", got)
	}
	n := 0
	bursts := func(synced time.Time) time.Time { // a command that takes ten writes, ten times a second
		if n++; n%10 == 0 {
			return synced.Add(100 * time.Millisecond)
		}
		return synced
	}
	if got := pausedShare(bursts, true); got > 0 {
		t.Errorf("with short bursts, %.3f of the syncs are followed by a pause", got)
	}
}
