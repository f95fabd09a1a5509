package pushqueue

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
	"muster/edge/hooks"
)

const (
	patience     = 10 * time.Minute // a push that fails after it has waited this long is abandoned
	maxBackOff   = time.Minute
	maxWait      = 24 * time.Hour // the longest Retry-After that is honored
	maxPerDevice = 16             // beyond this, older pushes are abandoned
	maxPerShard  = 4096           // beyond this, the feed pauses
	storedSize   = 16             // bytes per stored push: the device's hash and the event's seq
)

// Store holds one push service's events, cursors and queues. It is safe for concurrent use.
type Store interface {
	hooks.Source
	// Waiting returns what SetWaiting last stored for a shard, or nothing.
	Waiting(shard uint32) ([]byte, error)
	// SetWaiting returns when the value is durable.
	SetWaiting(shard uint32, value []byte) error
}

// Push is one notification for one device.
type Push struct {
	// Address identifies the device at its push service.
	Address string
	// Send makes one attempt. If retry is true, the device gets nothing more for at least the duration after.
	Send func(context.Context) (retry bool, after time.Duration)
}

// Config configures the feed of one push service. All fields are required.
type Config struct {
	Store Store
	// Pushes returns an event's pushes for this service. It is called again for each retry.
	Pushes func(*link.Event) []Push
	// Abandoned is called for each push that the queue gives up on.
	Abandoned func()
	Log       *slog.Logger
}

// NewFeed returns a feed that sends pushes to all devices concurrently, and to each device in order.
func NewFeed(cfg Config) *hooks.Feed {
	return hooks.NewShardFeed(cfg.Store, cfg.Log, func(ctx context.Context, shard uint32) hooks.Taker {
		q := &queues{Config: cfg, ctx: ctx, shard: shard, waiting: map[device][]entry{}}
		q.resume()
		return q
	})
}

// device is a hash of Push.Address, which may be a secret.
type device uint64

func deviceOf(p Push) device {
	sum := sha256.Sum256([]byte(p.Address))
	return device(binary.BigEndian.Uint64(sum[:]))
}

// entry is a push that is waiting.
type entry struct {
	seq   uint64 // of its event
	since time.Time
}

// queues holds the waiting pushes of one shard while this node leads it.
//
// Each queue in waiting is sorted by seq, is not empty, and has one goroutine that runs drain. Only that goroutine
// removes the queue's first entry.
type queues struct {
	Config
	ctx      context.Context
	shard    uint32
	draining sync.WaitGroup
	saving   sync.Mutex // orders the writes; taken before mu

	mu      sync.Mutex
	waiting map[device][]entry
	size    int  // entries in all queues
	unsaved bool // waiting differs from what is stored
}

// Take implements hooks.Taker.
func (q *queues) Take(events []*link.Event) bool {
	type numbered struct {
		Push
		seq uint64
	}
	batch := map[device][]numbered{}
	for _, e := range events {
		for _, p := range q.Pushes(e) {
			d := deviceOf(p)
			batch[d] = append(batch[d], numbered{p, e.Seq})
		}
	}
	if len(batch) == 0 {
		return false
	}
	for q.isFull() && q.sleep(time.Second) {
	}
	var sending sync.WaitGroup
	for d, pushes := range batch {
		sending.Go(func() {
			for _, p := range pushes {
				if q.ctx.Err() != nil || q.appendIfWaiting(d, p.seq) {
					continue
				}
				if retry, after := p.Send(q.ctx); retry {
					q.startQueue(d, p.seq, backOff(1, after))
				}
			}
		})
	}
	sending.Wait()
	q.save()
	return true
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
		q.Abandoned()
	}
	q.waiting[d], q.unsaved = append(queue, entry{seq, time.Now()}), true
	q.size++
	return true
}

// startQueue creates the queue of a device that has none.
func (q *queues) startQueue(d device, seq uint64, wait time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting[d], q.unsaved = []entry{{seq, time.Now()}}, true
	q.size++
	q.draining.Go(func() { q.drain(d, wait) })
}

// drain sends a device's waiting pushes, until there are none or the shard closes.
func (q *queues) drain(d device, wait time.Duration) {
	for failures, more := 1, true; more && q.sleep(wait); {
		first := q.first(d)
		retry, after := q.resend(d, first.seq)
		switch {
		case q.ctx.Err() != nil:
			return // the next leader sends it
		case retry:
			failures++
			if wait = backOff(failures, after); time.Since(first.since) < patience {
				continue
			}
			q.Abandoned()
		default:
			failures, wait = 0, 0
		}
		more = q.removeFirst(d)
		q.save()
	}
}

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

// resend sends a push as its event is stored now. If the event or the push no longer exists, it abandons the push.
func (q *queues) resend(d device, seq uint64) (retry bool, after time.Duration) {
	events, _, err := q.Store.ReadEvents(q.shard, seq-1, 1)
	if err != nil {
		return true, 0
	}
	if len(events) == 1 && events[0].Seq == seq {
		for _, p := range q.Pushes(events[0]) {
			if deviceOf(p) == d {
				return p.Send(q.ctx)
			}
		}
	}
	q.Abandoned()
	return false, 0
}

// backOff returns how long a device waits after consecutive failures: up to a second, then twice as long each time.
func backOff(failures int, retryAfter time.Duration) time.Duration {
	most := min(time.Second<<min(failures-1, 10), maxBackOff)
	return max(most-rand.N(most/2), min(retryAfter, maxWait))
}

// sleep returns false if the shard has closed.
func (q *queues) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-q.ctx.Done():
	}
	return q.ctx.Err() == nil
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
		q.Log.Warn("cannot store the pushes that wait for a retry", "shard", q.shard, "error", err)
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
	for try := 1; err != nil && q.sleep(hooks.BackOff(try)); try++ {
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
		q.draining.Go(func() { q.drain(d, 0) })
	}
}
