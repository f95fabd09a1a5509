package stream

import (
	"context"
	"runtime"
	"sync"
)

// cost returns the bytes that an envelope counts against a queue's limit.
func cost(e envelope) int { return 64 + len(e.payload) }

// queue holds the outgoing envelopes of one stream.
type queue struct {
	limit int // bytes

	mu      sync.Mutex
	waiting []envelope
	taken   int // how many envelopes at the start of waiting were already dequeued
	bytes   int
	closed  bool
	wake    chan struct{} // signals that envelopes are waiting
	room    chan struct{} // closed when space is freed; nil if no sender is blocked
}

func newQueue(limit int) *queue { return &queue{limit: limit, wake: make(chan struct{}, 1)} }

// put adds an envelope. It may exceed the limit only if the queue is empty.
func (q *queue) put(e envelope) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return ErrDown
	}
	if q.bytes > 0 && q.bytes+cost(e) > q.limit {
		return ErrFull
	}
	q.waiting = append(q.waiting, e)
	q.bytes += cost(e)
	select {
	case q.wake <- struct{}{}:
	default:
	}
	return nil
}

// putWait is like put, but blocks while the queue is full.
func (q *queue) putWait(ctx context.Context, e envelope) error {
	for {
		err := q.put(e)
		if err != ErrFull {
			return err
		}
		q.mu.Lock()
		if q.room == nil {
			q.room = make(chan struct{})
		}
		room, now := q.room, q.closed || q.bytes == 0
		q.mu.Unlock()
		if now {
			continue
		}
		select {
		case <-room:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// takeBatch waits for envelopes and appends up to one frame of them to into. It returns false once the queue is closed.
func (q *queue) takeBatch(into []envelope) ([]envelope, bool) {
	for range q.wake {
		runtime.Gosched() // goroutines that are ready to run may have more for this frame
		q.mu.Lock()
		n, size := q.taken, 0
		for n < len(q.waiting) && (n == q.taken || size+q.waiting[n].size() <= frameBytes) {
			size += q.waiting[n].size()
			q.bytes -= cost(q.waiting[n])
			n++
		}
		some := n > q.taken
		into = append(into, q.waiting[q.taken:n]...)
		clear(q.waiting[q.taken:n])
		q.taken = n
		rest := len(q.waiting) - n
		if rest <= n {
			copy(q.waiting, q.waiting[n:])
			clear(q.waiting[rest:])
			q.waiting, q.taken = q.waiting[:rest], 0
			if rest == 0 && cap(q.waiting) > 256 {
				q.waiting = nil
			}
		}
		q.wakeSenders()
		if rest > 0 && !q.closed {
			select {
			case q.wake <- struct{}{}:
			default:
			}
		}
		q.mu.Unlock()
		if some {
			return into, true
		}
	}
	return into, false
}

func (q *queue) wakeSenders() {
	if q.room != nil {
		close(q.room)
		q.room = nil
	}
}

// close closes the queue and drops its envelopes.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.closed, q.waiting, q.taken, q.bytes = true, nil, 0, 0
		q.wakeSenders()
		close(q.wake)
	}
}
