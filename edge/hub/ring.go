package hub

const (
	ringSlots = 256
	ringStep  = 5 // ms
	ringSpan  = (ringSlots - 2) * ringStep
)

// ring is a timer wheel of socket indexes for delayed writes. A socket that is due more than ringSpan ahead comes up
// early, and must be added again.
type ring struct {
	slots [ringSlots][]uint32
	at    int64 // the number of the last slot that was emptied
	count int
}

func (r *ring) add(socket uint32, due, now int64) {
	if r.count == 0 {
		r.at = now / ringStep
	}
	slot := max((min(due, now+ringSpan)+ringStep-1)/ringStep, r.at+1)
	r.slots[slot%ringSlots] = append(r.slots[slot%ringSlots], socket)
	r.count++
}

// takeDue removes the sockets whose slot has come and calls f for each.
func (r *ring) takeDue(now int64, f func(socket uint32)) {
	for r.count > 0 && (r.at+1)*ringStep <= now {
		r.at++
		slot := r.slots[r.at%ringSlots]
		r.slots[r.at%ringSlots] = nil
		r.count -= len(slot)
		for _, socket := range slot {
			f(socket)
		}
		if r.slots[r.at%ringSlots] == nil && cap(slot) <= 4096 {
			r.slots[r.at%ringSlots] = slot[:0]
		}
	}
}

// next returns when the first socket is due, or 0 if the ring is empty.
func (r *ring) next() int64 {
	if r.count == 0 {
		return 0
	}
	for n := r.at + 1; ; n++ {
		if len(r.slots[n%ringSlots]) > 0 {
			return n * ringStep
		}
	}
}
