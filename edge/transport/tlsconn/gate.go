package tlsconn

import (
	"sync"
	"time"
)

const (
	maxWait = 3 * time.Second // for a handshake's first slot; after that, its client has probably given up

	// After a yield, a slot may compute for a third of the time that the other work took, within these bounds. So
	// handshakes get up to a quarter of the slot's processor when it is saturated, and cheap steps share a yield.
	otherWorkRatio = 3
	minCredit      = 100 * time.Microsecond
	maxCredit      = 10 * time.Millisecond
)

// gate bounds the processor time of handshakes. A step of a handshake runs only while it holds one of a few slots.
// Between steps, a slot yields to the rest of the process, which costs next to nothing if that is idle.
//
// Handshakes that have begun go first, so that the work spent on them is not lost. Slots are free only while nobody
// waits.
type gate struct {
	yield func() // returns once the other goroutines have had their turn

	mu           sync.Mutex
	free         []*slot
	begun, fresh []waiter
}

// slot is the right to compute. Its fields belong to its holder.
type slot struct {
	credit time.Duration // how long it may compute before it yields; a step is never interrupted
	since  time.Time     // the start of the current step
}

type waiter struct {
	granted chan *slot // receives nil if the handshake is dropped
	since   time.Time
}

func newGate(slots int, yield func()) *gate {
	g := &gate{yield: yield}
	for range slots {
		g.free = append(g.free, new(slot))
	}
	return g
}

// admit returns the slot for a handshake's first step, or nil if it has waited for more than maxWait.
func (g *gate) admit() (s *slot, queued bool) { return g.acquire(&g.fresh) }

// resume returns the slot for a later step.
func (g *gate) resume() *slot {
	s, _ := g.acquire(&g.begun)
	return s
}

func (g *gate) acquire(queue *[]waiter) (s *slot, queued bool) {
	g.mu.Lock()
	if last := len(g.free) - 1; last >= 0 {
		s, g.free = g.free[last], g.free[:last]
		g.mu.Unlock()
	} else {
		w := waiter{granted: make(chan *slot, 1), since: time.Now()}
		*queue, queued = append(*queue, w), true
		g.mu.Unlock()
		if s = <-w.granted; s == nil {
			return nil, true
		}
	}
	if s.credit <= 0 {
		start := time.Now()
		g.yield()
		s.credit = min(max(time.Since(start)/otherWorkRatio, minCredit), maxCredit)
	}
	s.since = time.Now()
	return s, queued
}

// release ends a step, and passes its slot to the next one.
func (g *gate) release(s *slot) {
	now := time.Now()
	s.credit -= now.Sub(s.since)
	g.mu.Lock()
	defer g.mu.Unlock()
	for len(g.fresh) > 0 && now.Sub(g.fresh[0].since) > maxWait {
		grantFirst(&g.fresh, nil)
	}
	switch {
	case len(g.begun) > 0:
		grantFirst(&g.begun, s)
	case len(g.fresh) > 0:
		grantFirst(&g.fresh, s)
	default:
		g.free, g.begun, g.fresh = append(g.free, s), nil, nil
	}
}

func grantFirst(queue *[]waiter, s *slot) {
	(*queue)[0].granted <- s
	*queue = (*queue)[1:]
}
