package session

const (
	connectSlots = 32  // connects that a hub works on at once
	maxSlotTime  = 800 // ms for which an unanswered connect keeps its slot
	// maxConnectWait is the time in ms within which all queued connects start, however many there are. Clients wait
	// 10 s for the reply, and a shard may take 2 s of that.
	maxConnectWait = 6000
)

// connectQueue starts connects a few at a time, in order of arrival. When a node dies and its clients arrive at once,
// the connected clients must not wait behind all of them. A fast connect frees its slot when it is answered. A slow one
// loses it after a time that shrinks as the queue grows.
type connectQueue struct {
	waiting []*opener
	started []*opener // in order of time; some have already freed their slot
	busy    int       // slots in use
	peak    int       // the greatest length of waiting since it was last empty
}

func (q *connectQueue) push(o *opener) {
	q.waiting = append(q.waiting, o)
	q.peak = max(q.peak, len(q.waiting))
}

// pop gives a slot to the next connect and returns it, or nil if none may start now.
func (q *connectQueue) pop(now int64) *opener {
	for limit := q.slotTime(); len(q.started) > 0 && (!q.started[0].hasSlot || q.started[0].started+limit <= now); {
		q.freeSlot(q.started[0])
		q.started = q.started[1:]
	}
	if len(q.waiting) == 0 {
		q.waiting, q.peak = nil, 0
		return nil
	}
	if q.busy == connectSlots {
		return nil
	}
	o := q.waiting[0]
	q.waiting, q.started = q.waiting[1:], append(q.started, o)
	q.busy++
	o.hasSlot, o.started = true, now
	return o
}

func (q *connectQueue) freeSlot(o *opener) {
	if o.hasSlot {
		o.hasSlot = false
		q.busy--
	}
}

// nextStart returns when the next connect starts at the latest, or 0 if none waits. Call it after pop returned nil.
func (q *connectQueue) nextStart() int64 {
	if len(q.waiting) == 0 {
		return 0
	}
	return q.started[0].started + q.slotTime()
}

func (q *connectQueue) slotTime() int64 {
	return min(maxSlotTime, maxConnectWait*connectSlots/int64(max(q.peak, 1)))
}

func (sv *Service) queueConnect(o *opener) {
	if o.socket.Closing() {
		return
	}
	sv.openers[o.socket.ID] = o
	if wait := sv.startLarge(o.socket, o.command); wait > 0 {
		sv.hub.After(wait, func() { sv.queueConnect(o) })
		return
	}
	sv.connects.push(o)
	sv.all.Count.Waiting.Add(1)
	sv.startConnects(sv.hub.Now())
}

// startConnects starts the queued connects for which there is a slot.
func (sv *Service) startConnects(now int64) {
	for o := sv.connects.pop(now); o != nil; o = sv.connects.pop(now) {
		sv.all.Count.Waiting.Add(-1)
		if sv.openers[o.socket.ID] == o {
			sv.attach(o)
		} else { // the socket has closed
			sv.connects.freeSlot(o)
		}
	}
	if at := sv.connects.nextStart(); at != 0 {
		sv.hub.TickBy(at)
	}
}

// removeOpener ends a connect, answered or not. failure is the cause for its span, or empty.
func (sv *Service) removeOpener(o *opener, failure string) {
	o.span.End(failure)
	delete(sv.openers, o.socket.ID)
	sv.connects.freeSlot(o)
	sv.startConnects(sv.hub.Now())
}
