// Package codel decides when a queue must reject work, by how long the work has waited (Controlled Delay; see Nichols
// and Jacobson, 2012).
//
// A burst or a pause of the process also makes work wait, but the queue then empties by itself, so nothing is rejected.
// Only a standing queue indicates overload: one whose items are all late for a whole interval.
package codel

import "time"

// Target is the wait from which an item is late. An item that is not late is never rejected.
const Target = 50 * time.Millisecond

const (
	interval = 250 * time.Millisecond
	// hold keeps a queue in overload after its last rejection. Rejections shorten the wait, and without hold each short
	// wait would let in a whole interval of excess work.
	hold = time.Second
)

// Queue observes the items that leave one first-in, first-out queue. The zero value is ready. It is not safe for
// concurrent use.
type Queue struct {
	lastLate      time.Duration // when the previous item left, or 0 if it was not late
	lateSince     time.Duration // when the current run of late items began to leave
	overloadUntil time.Duration
}

// Rejects records an item that leaves the queue now, and reports whether to reject it: whether the queue is overloaded
// and the item has waited for longer than its patience. now is positive and counts from any fixed time.
func (q *Queue) Rejects(waited, patience, now time.Duration) bool {
	if waited < Target {
		q.lastLate = 0
		return false
	}
	if q.lastLate == 0 || now-waited > q.lastLate { // the queue was short or empty in between
		q.lateSince = now
	}
	q.lastLate = now
	standing := now-q.lateSince >= interval
	rejected := waited > patience && (standing || now < q.overloadUntil)
	if rejected {
		q.overloadUntil = now + hold
	}
	return rejected
}
