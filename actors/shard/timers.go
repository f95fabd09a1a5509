package shard

import (
	"time"

	"muster/actors/domain"
)

// timers serves all deadlines of a shard with one runtime timer, which is never set later than the earliest of them.
type timers struct {
	shard    *Shard
	due      deadlines
	timer    *time.Timer
	armed    time.Time // when timer fires; zero if it is not set
	requeued bool      // a late tick waits at the end of the mailbox
}

func (t *timers) reset() { t.due, t.armed, t.requeued = deadlines{}, time.Time{}, false }

func (t *timers) stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
}

// fire handles the deadlines that have passed. A late tick goes to the end of the mailbox once, so that the messages
// that arrived meanwhile are handled before any grace period ends.
func (t *timers) fire(now time.Time) {
	s := t.shard
	if !t.armed.IsZero() && now.Sub(t.armed) > lateness && !t.requeued {
		t.requeued = true
		s.Stats.LateTicks.Add(1)
		s.ctx.Send(s.ctx.Self(), Tick{})
		return
	}
	setFor := t.armed
	t.requeued, t.armed = false, time.Time{}
	for _, timer := range s.On.Timers {
		if at, ok := timer.Deadline(); ok && !now.Before(at) {
			timer.Fire(now)
		}
	}
	if at := s.transfers.due; !at.IsZero() && !now.Before(at) {
		s.transfers.retry(now, false)
	}
	s.transfers.continueFanOut(now)
	if at := s.transfers.postponed.due; !at.IsZero() && !now.Before(at) {
		s.transfers.postponed.step(s, now)
	}
	if at := s.backlog.due; !at.IsZero() && !now.Before(at) {
		s.backlog.step(now)
	}
	var due []*Activation
	for a := t.due.next(now); a != nil; a = t.due.next(now) {
		due = append(due, a)
	}
	for _, a := range due {
		a.Post(Tick{})
	}
	s.Storage.submitIfDue(setFor, now)
}

// arm sets the timer to the earliest deadline, unless it fires before that anyway.
func (t *timers) arm() {
	s := t.shard
	at, ok := t.due.first()
	for _, timer := range s.On.Timers {
		if due, some := timer.Deadline(); some && (!ok || due.Before(at)) {
			at, ok = due, true
		}
	}
	ts := &s.transfers
	for _, due := range [...]time.Time{
		ts.due, ts.fanOut.due(), ts.bulk.due(), ts.paced.until, ts.postponed.due, s.backlog.due,
		s.Storage.submissions.by,
	} {
		if !due.IsZero() && (!ok || due.Before(at)) {
			at, ok = due, true
		}
	}
	if !ok || t.requeued || !t.armed.IsZero() && !at.Before(t.armed) {
		return
	}
	t.armed = at
	if wait := max(at.Sub(s.Now()), 0); t.timer == nil {
		t.timer = time.AfterFunc(wait, func() { s.node.post(s.ID, Tick{}) })
	} else {
		t.timer.Reset(wait)
	}
}

// deadlines orders activations by the time of their next Tick.
type deadlines struct{ heap domain.Heap[*Activation] }

// Before orders the heap of deadlines.
func (a *Activation) Before(b *Activation) bool { return a.due < b.due }

// Place returns the activation's position in the heap of deadlines.
func (a *Activation) Place() *int32 { return &a.heapIndex }

// set sets an activation's deadline, in Unix ns. 0 removes it.
func (d *deadlines) set(a *Activation, due int64) {
	if due == 0 {
		d.heap.Remove(a)
	} else if a.heapIndex == 0 || a.due != due {
		a.due = due
		d.heap.Put(a)
	}
}

// next removes and returns an activation whose deadline has passed, or nil.
func (d *deadlines) next(now time.Time) *Activation {
	if len(d.heap) == 0 || d.heap[0].due > now.UnixNano() {
		return nil
	}
	a := d.heap[0]
	d.heap.Remove(a)
	return a
}

// first returns the earliest deadline.
func (d *deadlines) first() (at time.Time, ok bool) {
	if len(d.heap) == 0 {
		return at, false
	}
	return time.Unix(0, d.heap[0].due), true
}
