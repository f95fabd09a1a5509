package queue

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
	"muster/edge/hooks"
)

const (
	slowRequest  = time.Second // after this long, the feed stops waiting for a request
	maxBackOff   = time.Minute
	maxDoublings = 5              // of Result.Backoff
	maxWait      = 24 * time.Hour // the longest Retry-After that is honored
	maxPerDevice = 16             // beyond this, older pushes are abandoned
	maxPerShard  = 4096           // beyond this, the feed pauses
	storedSize   = 16             // bytes per stored push: the device's hash and the event's seq
)

// device is a hash of a device's address, which may be a secret.
type device uint64

func deviceOf(address string) device {
	sum := sha256.Sum256([]byte(address))
	return device(binary.BigEndian.Uint64(sum[:]))
}

// entry is a push that is waiting.
type entry struct {
	seq   uint64 // of its event
	since time.Time
}

// queues holds the waiting pushes of one service and shard while this node leads it.
//
// Each queue in waiting is sorted by seq, is not empty, and has one goroutine that runs drain. Only that goroutine
// removes the queue's first entry.
type queues struct {
	*lane
	ctx      context.Context
	shard    uint32
	draining sync.WaitGroup
	saving   sync.Mutex // orders the writes; taken before mu

	mu      sync.Mutex
	waiting map[device][]entry
	size    int  // entries in all queues
	unsaved bool // waiting differs from what is stored
}

// openShard starts the lane's work on a shard that this node now leads.
func (l *lane) openShard(ctx context.Context, shard uint32) hooks.Taker {
	q := &queues{lane: l, ctx: ctx, shard: shard, waiting: map[device][]entry{}}
	q.resume()
	return q
}

// Take implements hooks.Taker. It sends to all devices concurrently, and to each device in order.
func (q *queues) Take(events []*link.Event) bool {
	batch := map[device][]uint64{}
	for _, e := range events {
		for _, p := range q.pushesOf(e) {
			batch[p.hash] = append(batch[p.hash], e.Seq)
		}
	}
	if len(batch) == 0 {
		return false
	}
	for q.isFull() && sleep(q.ctx, time.Second) {
	}
	var sending sync.WaitGroup
	for d, seqs := range batch {
		sending.Go(func() {
			for _, seq := range slices.Compact(seqs) {
				if q.ctx.Err() == nil && !q.appendIfWaiting(d, seq) {
					q.sendOrQueue(d, seq)
				}
			}
		})
	}
	sending.Wait()
	q.save()
	return true
}

// sendOrQueue makes a push's first attempt. It starts a queue for the device if that must be retried or is slow.
func (q *queues) sendOrQueue(d device, seq uint64) {
	first := entry{seq: seq} // time spent waiting for the whole service does not count against it
	result, slow := make(chan Result, 1), make(chan struct{})
	q.draining.Go(func() { result <- q.attempt(q.ctx, q.shard, d, first, func() { close(slow) }) })
	select {
	case r := <-result:
		if r.Outcome == Retrying {
			q.startQueue(d, seq, func() Result { return r })
		}
	case <-slow:
		q.startQueue(d, seq, func() Result { return <-result })
	}
}

// Close implements hooks.Taker.
func (q *queues) Close() { q.draining.Wait() }

func (q *queues) isFull() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.size >= maxPerShard
}

// appendIfWaiting adds a push to its device's queue, and reports whether the device has one.
func (q *queues) appendIfWaiting(d device, seq uint64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	queue := q.waiting[d]
	switch {
	case queue == nil:
		return false
	case seq <= queue[len(queue)-1].seq: // the previous leader stored the queue but not the cursor
		return true
	case len(queue) >= maxPerDevice:
		queue = slices.Delete(queue, 1, 2) // the first may be in flight
		q.size--
		q.count(Failed)
	}
	q.waiting[d], q.unsaved = append(queue, entry{seq, time.Now()}), true
	q.size++
	return true
}

// startQueue creates the queue of a device that has none. result waits for the result of the push's first attempt.
func (q *queues) startQueue(d device, seq uint64, result func() Result) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting[d], q.unsaved = []entry{{seq, time.Now()}}, true
	q.size++
	q.draining.Go(func() { q.drain(d, result()) })
}

// drain sends a device's waiting pushes, until there are none or the shard closes. r is the result of an attempt at the
// first one.
func (q *queues) drain(d device, r Result) {
	for failures := 0; q.ctx.Err() == nil; r = q.retry(d) { // otherwise the next leader sends it
		var wait time.Duration
		failures++
		if r.Outcome == Retrying || r.Outcome == Failed {
			wait = backOff(failures, r)
		} else {
			failures = 0
		}
		if r.Outcome != Retrying {
			more := q.removeFirst(d)
			q.save()
			if !more {
				return
			}
		}
		if !sleep(q.ctx, wait) {
			return
		}
	}
}

func (q *queues) retry(d device) Result { return q.attempt(q.ctx, q.shard, d, q.first(d), func() {}) }

func (q *queues) first(d device) entry {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waiting[d][0]
}

// removeFirst reports whether the device's queue has more entries.
func (q *queues) removeFirst(d device) (more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.size--
	q.waiting[d], q.unsaved = q.waiting[d][1:], true
	if more = len(q.waiting[d]) > 0; !more {
		delete(q.waiting, d)
	}
	return more
}

// backOff returns how long a device waits after consecutive failures: up to a second, then twice as long each time,
// unless the provider asks for more.
func backOff(failures int, r Result) time.Duration {
	most := min(time.Second<<min(failures-1, 10), maxBackOff)
	least := r.Backoff << min(failures-1, maxDoublings)
	return max(most-rand.N(most/2), least+rand.N(least/2+1), min(r.After, maxWait))
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// save stores the queues if they have changed. Concurrent callers share a write. If the write fails, delivery
// continues and the next call repeats it.
func (q *queues) save() {
	q.saving.Lock()
	defer q.saving.Unlock()
	value, changed := q.takeChanges()
	if !changed {
		return
	}
	if err := q.Store.SetWaiting(q.shard, value); err != nil && q.ctx.Err() == nil {
		q.cfg.Log.Warn("cannot store the pushes that wait for a retry", "shard", q.shard, "error", err)
		q.mu.Lock()
		q.unsaved = true
		q.mu.Unlock()
	}
}

// takeChanges encodes the queues if they have changed, and marks them as saved.
func (q *queues) takeChanges() (value []byte, changed bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.unsaved || q.ctx.Err() != nil {
		return nil, false
	}
	q.unsaved = false
	for d, queue := range q.waiting {
		for _, e := range queue {
			value = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(value, uint64(d)), e.seq)
		}
	}
	return value, true
}

// resume loads the queues that the previous leader stored, and starts to send them.
func (q *queues) resume() {
	value, err := q.Store.Waiting(q.shard)
	for try := 1; err != nil && sleep(q.ctx, hooks.BackOff(try)); try++ {
		value, err = q.Store.Waiting(q.shard)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for ; len(value) >= storedSize; value = value[storedSize:] {
		d := device(binary.BigEndian.Uint64(value))
		q.waiting[d] = append(q.waiting[d], entry{binary.BigEndian.Uint64(value[8:]), time.Now()})
		q.size++
	}
	for d := range q.waiting {
		q.draining.Go(func() { q.drain(d, q.retry(d)) })
	}
}
