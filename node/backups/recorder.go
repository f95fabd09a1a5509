package backups

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"muster/actors/ledger"
	"muster/actors/link"
	"muster/clients/wire/backoff"
	"muster/internal/sleep"
)

const (
	maxBatch = 1000 // entries in one file
	// A node sends entries at once. Only a steady stream of them is batched, so that the ledger's files stay few.
	batchEvery = 5 * time.Second
	batchBurst = 120

	recordTimeout = 30 * time.Second
	maxRecordWait = 5 * time.Second // between attempts
	warnEvery     = time.Minute
	flushPoll     = 10 * time.Millisecond
)

// Shards holds the ledger entries of a core node.
type Shards interface {
	Serves(shard uint32) bool
	ReadLedger(shard uint32, limit int) ([]*ledger.Entry, error)
	DeleteLedger(shard uint32, entries []*ledger.Entry) error
}

// Recorder moves ledger entries from the shards that its node leads to the location. It deletes an entry only after
// that is stored there, so each arrives at least once. It implements actors.Ledger.
type Recorder struct {
	paused atomic.Bool
	wake   chan struct{}
	// A shard may have entries while its notified count is above its drained count.
	notified, drained [link.Shards]atomic.Uint64
	waitingSince      atomic.Int64 // of the oldest entry that could not be stored, in Unix ms, or 0
}

// NewRecorder returns a Recorder that collects notifications until Run.
func NewRecorder() *Recorder { return &Recorder{wake: make(chan struct{}, 1)} }

// Pause stops or resumes the creation of entries. A restored node pauses while it repeats old ones: under a new time,
// they would erase a returned user from the later backups of the old cluster.
func (r *Recorder) Pause(paused bool) { r.paused.Store(paused) }

// Recording implements actors.Ledger.
func (r *Recorder) Recording() bool { return !r.paused.Load() }

// Notify implements actors.Ledger.
func (r *Recorder) Notify(shard uint32) {
	r.notified[shard].Add(1)
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Delay returns for how long the oldest entry has waited, if it could not be stored.
func (r *Recorder) Delay(now time.Time) time.Duration {
	if since := r.waitingSince.Load(); since != 0 {
		return now.Sub(time.UnixMilli(since))
	}
	return 0
}

func (r *Recorder) idle() bool {
	for shard := range link.Shards {
		if r.drained[shard].Load() < r.notified[shard].Load() {
			return false
		}
	}
	return true
}

// Flush waits until Run has stored all committed entries, or ctx ends. It has every shard read, because a command's
// reply can overtake the notification of its entry.
func (r *Recorder) Flush(ctx context.Context) {
	for shard := range uint32(link.Shards) {
		r.Notify(shard)
	}
	for !r.idle() && sleep.For(ctx, flushPoll) {
	}
}

// Run passes entries to record until ctx ends.
func (r *Recorder) Run(ctx context.Context, shards Shards, record func(context.Context, []*ledger.Entry) error,
	log *slog.Logger) {
	pace, warnings := rate.NewLimiter(rate.Every(batchEvery), batchBurst), rate.Sometimes{Interval: warnEvery}
	for failures := 0; ctx.Err() == nil; {
		if r.idle() {
			select {
			case <-r.wake:
			case <-ctx.Done():
			}
			continue
		}
		sent, err := r.sendBatch(ctx, shards, record)
		if err != nil && ctx.Err() == nil {
			retry := backoff.Delay(failures, leaderPoll, maxRecordWait)
			if retry == maxRecordWait || errors.Is(err, ErrLocation) { // a failover is not worth a warning
				warnings.Do(func() {
					log.Warn("erasures and revocations wait to be recorded at the backup location", "error", err)
				})
			}
			sleep.For(ctx, retry)
			failures++
			continue
		}
		failures = 0
		if sent > 0 && sent < maxBatch {
			_ = pace.Wait(ctx) // fails only when ctx ends
		}
	}
}

func (r *Recorder) sendBatch(ctx context.Context, shards Shards,
	record func(context.Context, []*ledger.Entry) error) (sent int, err error) {
	var all []*ledger.Entry
	var unreadable error // of a shard, which must not hold up the others
	byShard, drained := map[uint32][]*ledger.Entry{}, map[uint32]uint64{}
	for shard := uint32(0); shard < link.Shards && len(all) < maxBatch; shard++ {
		notified, limit := r.notified[shard].Load(), maxBatch-len(all)
		if notified > r.drained[shard].Load() && shards.Serves(shard) {
			entries, err := shards.ReadLedger(shard, limit)
			if err != nil {
				unreadable = err
				continue
			}
			byShard[shard] = entries
			all = append(all, entries...)
		}
		if len(byShard[shard]) < limit {
			drained[shard] = notified
		}
	}
	if len(all) > 0 {
		attempt, cancel := context.WithTimeout(ctx, recordTimeout)
		defer cancel()
		if err := record(attempt, all); err != nil {
			oldest := all[0].At
			for _, e := range all {
				oldest = min(oldest, e.At)
			}
			r.waitingSince.Store(oldest)
			return 0, err
		}
	}
	r.waitingSince.Store(0)
	var deletions errgroup.Group
	for shard, entries := range byShard {
		if len(entries) > 0 {
			deletions.Go(func() error { return shards.DeleteLedger(shard, entries) })
		}
	}
	if err := deletions.Wait(); err != nil {
		return 0, err
	}
	for shard, notified := range drained {
		r.drained[shard].Store(notified)
	}
	return len(all), unreadable
}
