package hooks

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"muster/actors/link"
)

// Source is where the events are. It is safe for concurrent use; a shard that is not led here is an error.
type Source interface {
	// ReadEvents returns up to limit events with a seq greater than after, in order, and the seq of the oldest kept
	// (0: none).
	ReadEvents(shard uint32, after uint64, limit int) (events []*link.Event, first uint64, err error)
	// HookCursor is the seq of the last event that is done with, 0: none.
	HookCursor(shard uint32) (uint64, error)
	// SetHookCursor moves the cursor and keeps dead as letters; it is durable when it returns.
	SetHookCursor(shard uint32, seq uint64, dead []*link.Event) error
}

// Feed hands the events of the shards that are led here to one taker: those of a shard in order, one batch at a time,
// and each at least once. Safe for concurrent use.
type Feed struct {
	source  Source
	log     *slog.Logger
	open    func(ctx context.Context, shard uint32) Taker // may be nil
	deliver func(w *worker, events []*link.Event, missed *gap) (dead []*link.Event, err error)

	ctx  context.Context
	stop context.CancelFunc

	mu      sync.Mutex
	workers map[uint32]*worker
	running sync.WaitGroup
}

// NewFeed makes a feed, which does nothing before a shard is opened. take returns when it is done with a batch, or ctx
// has ended; it reports whether any of the events was for it.
func NewFeed(source Source, log *slog.Logger, take func(ctx context.Context, events []*link.Event) bool) *Feed {
	return NewShardFeed(source, log, func(ctx context.Context, _ uint32) Taker {
		return takerFunc(func(events []*link.Event) bool { return take(ctx, events) })
	})
}

// Taker receives the events of one shard while this node leads it.
type Taker interface {
	// Take returns when it is done with a batch or the shard has closed. It reports whether any event was for it.
	Take(events []*link.Event) bool
	// Close is called after the shard has closed. The shard's next Taker starts only after Close has returned.
	Close()
}

type takerFunc func([]*link.Event) bool

func (f takerFunc) Take(events []*link.Event) bool { return f(events) }
func (takerFunc) Close()                           {}

// NewShardFeed is NewFeed for a taker that keeps state per shard. open is called each time this node starts to lead a
// shard, with a context that ends when the shard closes.
func NewShardFeed(source Source, log *slog.Logger, open func(ctx context.Context, shard uint32) Taker) *Feed {
	f := newFeed(source, log)
	f.open = open
	f.deliver = func(w *worker, events []*link.Event, _ *gap) ([]*link.Event, error) {
		if !w.taker.Take(events) && w.ctx.Err() == nil {
			return nil, errPassed
		}
		return nil, w.ctx.Err()
	}
	return f
}

func newFeed(source Source, log *slog.Logger) *Feed {
	f := &Feed{source: source, log: log, workers: map[uint32]*worker{}}
	f.ctx, f.stop = context.WithCancel(context.Background())
	return f
}

// Opened begins with a shard that this node now leads. It does not block.
func (f *Feed) Opened(shard uint32, term, _ uint64, _ int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil {
		return
	}
	old := f.workers[shard]
	if old != nil {
		if old.term >= term {
			return
		}
		old.cancel()
	}
	w := &worker{feed: f, shard: shard, term: term}
	w.news, w.back, w.done = make(chan struct{}, 1), make(chan rewind), make(chan struct{})
	w.ctx, w.cancel = context.WithCancel(f.ctx)
	f.workers[shard] = w
	f.running.Go(func() {
		defer close(w.done)
		if old != nil {
			<-old.done // two would move one cursor
		}
		w.run()
	})
}

// Closed ends with a shard. It does not block: a request that is on the way is given up, and what it carried is sent
// again by the next leader.
func (f *Feed) Closed(shard uint32, term uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if w := f.workers[shard]; w != nil && w.term <= term && f.ctx.Err() == nil {
		w.cancel()
		// It stays in the map until it has ended, so that the next one waits for it.
		f.running.Go(func() {
			<-w.done
			f.mu.Lock()
			defer f.mu.Unlock()
			if f.workers[shard] == w {
				delete(f.workers, shard)
			}
		})
	}
}

// Notify says that there are new events in a shard. It does not block.
func (f *Feed) Notify(shard uint32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if w := f.workers[shard]; w != nil {
		select {
		case w.news <- struct{}{}:
		default:
		}
	}
}

// Lag is the age of the oldest event that waits, in seconds.
func (f *Feed) Lag() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	oldest := int64(0)
	for _, w := range f.workers {
		if at := w.oldest.Load(); at != 0 && (oldest == 0 || at < oldest) {
			oldest = at
		}
	}
	if oldest == 0 {
		return 0
	}
	return max(time.Since(time.UnixMilli(oldest)).Seconds(), 0)
}

// Close ends all that is on the way, and returns when it has ended.
func (f *Feed) Close() {
	f.mu.Lock()
	f.stop()
	f.mu.Unlock()
	f.running.Wait()
}
