package admission

import (
	"math/rand/v2"
	"time"
)

const connectSlots = 32 // connects that a hub works on at once

// Times in ms.
const (
	slotTime = 800 // for which an unanswered connect keeps its slot

	// MaxConnectWait lets a burst of connects wait, as when another node has died. Clients wait 10 s for the reply, and
	// a shard may take 2 s of that.
	MaxConnectWait = 3000
	// overloadWait replaces MaxConnectWait once a connect has been rejected, until none has been for overloadHold.
	overloadWait = 500
	overloadHold = 1000
	// newestFirstAfter is the wait of the oldest connect from which the newest starts first. In order of arrival, all
	// connects of an overloaded node would be slow.
	newestFirstAfter = 250
)

// Connect is a connect command that waits for a slot or holds one. The gate calls exactly one of its functions, unless
// the connect ends before that.
type Connect struct {
	Start  func()
	Reject func(retryAfter time.Duration)

	state connectState
	since int64 // clock ms at which it entered that state
}

type connectState uint8

const (
	waiting connectState = iota
	holdsSlot
	ended
)

// connectQueue holds the connects of a hub. Both lists are in order of time, and may contain connects that have ended.
type connectQueue struct {
	waiting, started []*Connect

	busy          int   // slots in use
	overloadUntil int64 // clock ms
	checkAt       int64 // clock ms of the earliest pending timer, or 0
	starting      bool  // startConnects is running
}

// QueueConnect starts a connect as soon as it gets a slot, which may be before QueueConnect returns.
func (g *Gate) QueueConnect(c *Connect) {
	c.state, c.since = waiting, g.clock.Now()
	g.connects.waiting = append(g.connects.waiting, c)
	g.startConnects()
}

// EndConnect frees a connect's slot, or its place in the queue. It may be called more than once.
func (g *Gate) EndConnect(c *Connect) {
	g.connects.end(c)
	g.startConnects()
}

func (q *connectQueue) end(c *Connect) {
	if c.state == holdsSlot {
		q.busy--
	}
	c.state = ended
}

// startConnects rejects the connects that have waited too long, and gives the free slots to others.
func (g *Gate) startConnects() {
	q, now := &g.connects, g.clock.Now()
	if q.starting { // a connect has ended within its own Start or Reject
		return
	}
	q.starting = true
	defer func() { q.starting = false }()
	q.expireSlots(now)
	q.rejectOverdue(now)
	for len(q.waiting) > 0 && q.busy < connectSlots {
		if c := q.takeNext(now); c.state == waiting {
			c.state, c.since, q.started = holdsSlot, now, append(q.started, c)
			q.busy++
			c.Start()
		}
	}
	if len(q.waiting) == 0 {
		q.waiting = nil
		return
	}
	if at := min(q.started[0].since+slotTime, q.waiting[0].since+q.maxWait(now)); q.checkAt == 0 || at < q.checkAt {
		q.checkAt = at
		g.clock.After(millis(at-now), func() {
			if q.checkAt == at {
				q.checkAt = 0
				g.startConnects()
			}
		})
	}
}

func (q *connectQueue) expireSlots(now int64) {
	for len(q.started) > 0 && (q.started[0].state == ended || q.started[0].since+slotTime <= now) {
		q.end(shift(&q.started))
	}
}

func (q *connectQueue) maxWait(now int64) int64 {
	if now < q.overloadUntil {
		return overloadWait
	}
	return MaxConnectWait
}

func (q *connectQueue) rejectOverdue(now int64) {
	for len(q.waiting) > 0 && (q.waiting[0].state == ended || q.waiting[0].since+q.maxWait(now) <= now) {
		if c := shift(&q.waiting); c.state == waiting {
			c.state, q.overloadUntil = ended, now+overloadHold
			c.Reject(time.Second + rand.N(millis(MaxConnectWait)))
		}
	}
}

func (q *connectQueue) takeNext(now int64) *Connect {
	if now-q.waiting[0].since < newestFirstAfter {
		return shift(&q.waiting)
	}
	last := len(q.waiting) - 1
	c := q.waiting[last]
	q.waiting[last], q.waiting = nil, q.waiting[:last]
	return c
}

func shift(list *[]*Connect) *Connect {
	first := (*list)[0]
	(*list)[0], *list = nil, (*list)[1:]
	return first
}
