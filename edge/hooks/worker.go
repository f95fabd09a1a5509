package hooks

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"muster/actors/link"
)

// worker sends the events of one shard, one batch at a time.
type worker struct {
	feed  *Feed
	shard uint32
	term  uint64

	ctx       context.Context
	cancel    context.CancelFunc
	newEvents chan struct{} // signals new events
	rewinds   chan rewind
	done      chan struct{}

	cursor  uint64
	limit   int                    // of the events in the next request
	sent    time.Time              // when the last batch was sent, unless events were left over
	oldest  atomic.Int64           // Unix ms of the oldest undelivered event, or 0
	failure atomic.Pointer[string] // why the current batch has failed; nil if it has not
}

// outcome is the result of delivering some events.
type outcome struct {
	finished int           // how many of the first events need no further delivery
	dead     []*link.Event // those of them that become dead letters
}

// rewind is a request to move the cursor back.
type rewind struct {
	seq  uint64
	done chan error
}

// errRewound interrupts a worker's current batch after its cursor has been moved back.
var errRewound = errors.New("hooks: sent back")

// errSkipped means that no event of a batch was relevant to the feed. To save writes, the worker then stores its
// cursor only once per maxSkipped events, so the next leader may read that many again.
var errSkipped = errors.New("hooks: passed over")

const maxSkipped = 1000

func (w *worker) run() {
	defer w.oldest.Store(0)
	w.loadCursor()
	for try := 1; w.ctx.Err() == nil; try++ {
		switch err := w.deliverNextBatch(); {
		case err == nil || errors.Is(err, errRewound):
			try = 0
		case w.ctx.Err() == nil:
			w.feed.log.Warn("the shard's events cannot be read now", "shard", w.shard, "error", err)
			w.wait(BackOff(try), false)
		}
	}
}

// loadCursor reads the shard's cursor, and retries until it succeeds. Rewind requests wait meanwhile, because they must
// be compared with the cursor.
func (w *worker) loadCursor() {
	for try := 1; w.ctx.Err() == nil; try++ {
		var err error
		if w.cursor, err = w.feed.source.HookCursor(w.shard); err == nil {
			return
		}
		select {
		case <-time.After(BackOff(try)):
		case <-w.ctx.Done():
		}
	}
}

// deliverNextBatch sends the next batch, or waits for new events.
func (w *worker) deliverNextBatch() error {
	events, missed, err := w.readBatch()
	if err != nil {
		return err
	}
	if len(events) == 0 {
		w.oldest.Store(0)
		return w.wait(pollInterval, true)
	}
	w.oldest.Store(events[0].At)
	if rest := batchInterval - time.Since(w.sent); len(events) < maxBatch && rest > 0 {
		if err := w.wait(rest, false); err != nil {
			return err
		}
		if events, missed, err = w.readBatch(); err != nil || len(events) == 0 {
			return err
		}
	}
	result, err := w.feed.deliver(w, events, missed)
	if err != nil && !errors.Is(err, errSkipped) {
		return err
	}
	w.sent = time.Now()
	if result.finished < len(events) {
		w.sent = time.Time{}
	}
	last := events[result.finished-1].Seq
	if errors.Is(err, errSkipped) && last/maxSkipped == w.cursor/maxSkipped {
		w.cursor = last
		return nil
	}
	err = w.feed.source.SetHookCursor(w.shard, last, result.dead)
	if err == nil || len(result.dead) == 0 {
		w.cursor = last // even if the write failed: only the next leader repeats delivered events
	}
	return err
}

// gap is a range of events that were dropped before they could be sent.
type gap struct {
	From uint64 `json:"from_seq"`
	To   uint64 `json:"to_seq"`
}

func (w *worker) readBatch() (events []*link.Event, missed *gap, err error) {
	events, first, err := w.feed.source.ReadEvents(w.shard, w.cursor, maxBatch)
	if err != nil || len(events) == 0 {
		return nil, nil, err
	}
	if w.cursor > 0 && first > w.cursor+1 {
		missed = &gap{w.cursor + 1, first - 1}
	}
	return events, missed, nil
}

// wait blocks until d has passed, the shard closes or a rewind is requested. If wakeOnEvents is set, it also returns
// when there are new events.
func (w *worker) wait(d time.Duration, wakeOnEvents bool) error {
	var events <-chan struct{}
	if wakeOnEvents {
		events = w.newEvents
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-events:
	case r := <-w.rewinds:
		err := w.rewind(r.seq)
		r.done <- err
		if err == nil {
			return errRewound
		}
	case <-w.ctx.Done():
		return w.ctx.Err()
	}
	return nil
}

// rewind moves the cursor back to seq. It never moves it forward.
func (w *worker) rewind(seq uint64) error {
	if seq >= w.cursor {
		return nil
	}
	if err := w.feed.source.SetHookCursor(w.shard, seq, nil); err != nil {
		return err
	}
	w.cursor = seq
	return nil
}

// BackOff returns a random delay to wait after the nth failure, counted from 1. The upper bound starts at 100 ms and
// doubles with each failure, up to 20 s.
func BackOff(n int) time.Duration {
	most := maxPause
	if n < 9 {
		most = min(firstPause<<(max(n, 1)-1), maxPause)
	}
	return max(rand.N(most), time.Millisecond)
}
