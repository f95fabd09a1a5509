package owner

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"muster/internal/sleep"
	"muster/persistence"
)

const (
	leaderPoll   = 500 * time.Millisecond
	rivalPeriods = 6 // heartbeats between an owner's looks for another
)

// ContestedText tells the operator that a Keeper has seen another owner.
const ContestedText = "another cluster with the same history uses the same buckets, and can delete this one's files " +
	"and backups; stop one of them"

// Keeper writes a cluster's heartbeats and watches for rivals, while its node leads. It writes none while the gate is
// closed, or after Release.
type Keeper struct {
	Places   Places
	Gate     *Gate
	Identity persistence.Identity
	Period   time.Duration
	Leads    func() bool
	Series   func(context.Context) (id string, err error)
	Log      *slog.Logger

	contested atomic.Bool
	beating   sync.Mutex // held while a heartbeat is written; guards released
	released  bool
}

// Start adds the background tasks to a group.
func (k *Keeper) Start(ctx context.Context, tasks *sync.WaitGroup) {
	k.Gate.Go(ctx, tasks, func() { k.keepBeating(ctx) })
	k.Gate.Go(ctx, tasks, func() { k.watchRivals(ctx) })
}

// Contested reports whether this node has seen another owner.
func (k *Keeper) Contested() bool { return k.contested.Load() }

func (k *Keeper) heartbeat(ctx context.Context) (Heartbeat, error) {
	series, err := k.Series(ctx)
	id := k.Identity
	return Heartbeat{Cluster: id.Cluster, Series: series, Origin: id.Origin, PeriodMs: k.Period.Milliseconds()}, err
}

// FindRival returns the ID of a related cluster that is running as an owner, or "".
func (k *Keeper) FindRival(ctx context.Context) (string, error) {
	if len(k.Places) == 0 {
		return "", nil
	}
	self, err := k.heartbeat(ctx)
	if err != nil {
		return "", err
	}
	return k.Places.Watch(ctx, self)
}

// keepBeating writes heartbeats while the node leads the shard of the series.
func (k *Keeper) keepBeating(ctx context.Context) {
	warnings := rate.Sometimes{Interval: 10 * time.Minute}
	for pause := time.Duration(0); sleep.For(ctx, pause); {
		pause = leaderPoll
		if !k.Leads() {
			continue
		}
		pause = k.Period
		if err := k.beat(ctx); err != nil && ctx.Err() == nil {
			warnings.Do(func() {
				k.Log.Warn("cannot write the heartbeat, so a restored copy could take over", "error", err)
			})
			pause /= 4
		}
	}
}

func (k *Keeper) beat(ctx context.Context) error {
	self, err := k.heartbeat(ctx)
	k.beating.Lock()
	defer k.beating.Unlock()
	if err != nil || k.released {
		return err
	}
	return k.Places.Beat(ctx, self)
}

func (k *Keeper) watchRivals(ctx context.Context) {
	for sleep.For(ctx, rivalPeriods*k.Period) {
		rival := ""
		if k.Leads() {
			rival, _ = k.FindRival(ctx) // keepBeating reports a failing bucket
		}
		if known := k.contested.Swap(rival != ""); rival != "" && !known {
			k.Log.Error(ContestedText, "other", rival)
		}
	}
}

// Release deletes the heartbeat of an owner that stops.
func (k *Keeper) Release(timeout time.Duration) {
	if k.Gate.Isolated() {
		return
	}
	k.beating.Lock()
	defer k.beating.Unlock()
	k.released = true
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	_ = k.Places.Release(ctx, k.Identity.Cluster) // otherwise it falls silent
}
