package actors

import (
	"time"

	"muster/actors/core"
)

// deadlines says which activation of a shard must be ticked when.
type deadlines struct{ heap core.Heap[*activation] }

func (a *activation) Before(b *activation) bool { return a.due < b.due }
func (a *activation) Place() *int32             { return &a.heapIndex }

// set puts the activation's deadline, Unix ns; 0: none.
func (d *deadlines) set(a *activation, due int64) {
	if due == 0 {
		d.heap.Remove(a)
	} else if a.heapIndex == 0 || a.due != due {
		a.due = due
		d.heap.Put(a)
	}
}

// next takes an activation whose deadline has come.
func (d *deadlines) next(now time.Time) *activation {
	if len(d.heap) == 0 || d.heap[0].due > now.UnixNano() {
		return nil
	}
	a := d.heap[0]
	d.heap.Remove(a)
	return a
}

// first is the earliest deadline.
func (d *deadlines) first() (at time.Time, ok bool) {
	if len(d.heap) == 0 {
		return at, false
	}
	return time.Unix(0, d.heap[0].due), true
}
