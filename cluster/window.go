package cluster

import "time"

// window decides when the loop pauses after a sync, so that more writes share the next sync and the messages around it.
//
// A pause only pays while input keeps arriving regardless of it. If all clients are waiting for a reply, their next
// writes arrive at once and the rest of the pause is lost. So the loop starts to pause only when it has synced often
// for a while, and stops when the ends of its pauses bring no input. A server with little load never pauses.
type window struct {
	length time.Duration // from the start of a sync to the end of the pause; 0 disables pauses

	since  time.Time // when the counting of syncs began, or will begin
	syncs  int
	credit int       // the loop pauses while this is positive
	until  time.Time // the end of the pause that is due, or zero
}

const (
	busySyncs   = 64 // so many syncs, closer together than the window on average, start the pauses
	firstCredit = 3
	maxCredit   = 32
	retryPauses = time.Second // after pauses that did not pay
)

// noteSync records a sync that began at a time and has ended.
func (w *window) noteSync(began time.Time) {
	switch {
	case w.credit > 0:
		w.until = began.Add(w.length)
	case began.Sub(w.since) >= busySyncs*w.length:
		w.since, w.syncs = began, 0
	case !began.Before(w.since):
		if w.syncs++; w.syncs >= busySyncs {
			w.credit = firstCredit
		}
	}
}

// due reports whether the loop must pause before it takes more input.
func (w *window) due() bool { return !w.until.IsZero() }

// endPause judges a pause by whether input arrived in its last third.
func (w *window) endPause(lastInput time.Time) {
	if w.until.Sub(lastInput) < w.length/3 {
		w.credit = min(w.credit+1, maxCredit)
	} else if w.credit--; w.credit == 0 {
		w.since, w.syncs = w.until.Add(retryPauses), 0
	}
	w.until = time.Time{}
}
