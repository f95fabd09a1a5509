package node

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/actors/ledger"
	"muster/actors/link"
	"muster/edge/api"
	"muster/internal/sleep"
	"muster/node/backups"
)

const (
	replayParallel = 16
	replayRetry    = 100 * time.Millisecond
	replayPatience = time.Minute // for one entry
)

// feedGate keeps a restored node from sending webhooks and pushes with data that it is about to erase, or while it is
// a copy.
type feedGate struct {
	mu      sync.Mutex
	holding bool
	held    []func()
}

// pass tells the feeds of a change in leadership, now or on release.
func (g *feedGate) pass(change func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.holding {
		g.held = append(g.held, change)
	} else {
		change()
	}
}

func (g *feedGate) release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, change := range g.held {
		change()
	}
	g.holding, g.held = false, nil
}

// planReplay returns what the ledger that muster restore has left in the data directory requires, or nil. It must run
// before the shards start, which delete old tombstones.
func (n *Node) planReplay() (*backups.Replay, error) {
	if n.durable == nil {
		return nil, nil
	}
	pending, err := n.durable.Store.Pending()
	if err != nil || pending == nil {
		return nil, n.replayFault(err)
	}
	if n.backups != nil {
		n.backups.recorder.Pause(true)
	}
	n.feedGate.holding = true
	n.log.Info("applying the erasures and revocations that came after the backup; the node serves nobody until then")
	replay, err := backups.PlanReplay(pending, n.durable.Store, n.clock.Now())
	return replay, n.replayFault(err)
}

var errOutdated = errors.New("the original cluster has erased users or revoked tokens since this one was restored; " +
	"restore again, or run `muster promote --force` and repeat them yourself")

func (n *Node) restoredAt() time.Time { return time.UnixMilli(n.durable.Store.Identity().BornAt) }

// checkLedger returns errOutdated if the ledger of an isolated cluster's series has grown since the restore.
func (n *Node) checkLedger(ctx context.Context) (series string, err error) {
	if n.backups == nil {
		return "", nil
	}
	key, err := n.ownership.seriesKey(ctx)
	if err != nil {
		return "", err
	}
	series = backups.NewSeries(key).ID
	grown, err := n.backups.location.RecordedSince(ctx, series, n.restoredAt())
	if grown {
		return series, errOutdated
	}
	return series, err
}

// catchUpWithLedger repeats what the original cluster has recorded between the restore and its own end. It returns
// errOutdated if the node cannot decrypt that, or already serves, and so may no longer hold all shards.
func (n *Node) catchUpWithLedger(ctx context.Context) error {
	series, err := n.checkLedger(ctx)
	if !errors.Is(err, errOutdated) {
		return err
	}
	select {
	case <-n.edgeStarted:
		return errOutdated
	default:
	}
	ids, _ := backups.ReadIdentities(n.cfg.BackupIdentity) // ReadLedger fails if it needs them
	records, err := n.backups.location.ReadLedger(n.withPatience(ctx), series, n.restoredAt(), ids)
	if err != nil {
		return fmt.Errorf("%w (%v)", errOutdated, err)
	}
	pending := backups.Pending{BackupAt: n.restoredAt().UnixMilli(), Records: records}
	replay, err := backups.PlanReplay(pending.Encode(), n.durable.Store, n.clock.Now())
	if err != nil {
		return err
	}
	n.backups.recorder.Pause(true)
	defer n.backups.recorder.Pause(false)
	return n.applyReplay(ctx, replay)
}

func (n *Node) replayFault(err error) error {
	if err == nil {
		return nil
	}
	return faultf("data directory %s: cannot apply the erasures and revocations that came after the backup: %w",
		n.cfg.Data, err)
}

// applyReplay repeats erasures and revocations, and waits until the erasures have reached all rooms. A restored node is
// the only voter of all shards, so it needs no other node, and it admits none before this returns.
func (n *Node) applyReplay(ctx context.Context, replay *backups.Replay) error {
	if replay == nil {
		return nil
	}
	if err := n.awaitSettled(ctx); err != nil {
		return n.replayFault(err)
	}
	all, each := errgroup.WithContext(ctx)
	all.SetLimit(replayParallel)
	for _, entries := range replay.ByUser {
		all.Go(func() (err error) {
			for i := 0; i < len(entries) && err == nil; i++ {
				err = n.replayEntry(each, entries[i])
			}
			return err
		})
	}
	for shard, entries := range replay.Unknown {
		all.Go(func() error { return n.core.RecordErasures(shard, entries) })
	}
	if len(replay.Skipped) > 0 {
		all.Go(func() error { return n.core.SkipErasures(replay.Skipped) })
	}
	err := all.Wait()
	for round := 0; round < settleRounds && err == nil; round++ {
		err = settleShards(ctx, n, &link.Settle{Id: rand.Uint64()})
	}
	if err == nil {
		err = n.durable.Store.ClearPending()
	}
	if err != nil {
		return n.replayFault(err)
	}
	if n.backups != nil {
		n.backups.recorder.Pause(false)
	}
	n.log.Info("applied the erasures and revocations that came after the backup", "users", len(replay.ByUser))
	return nil
}

func (n *Node) replayEntry(ctx context.Context, e *ledger.Entry) (err error) {
	backend := api.Repeater{Caller: n.edge}
	for deadline := time.Now().Add(replayPatience); ; {
		switch {
		case e.Erased != nil:
			err = backend.Erase(ctx, e.App, e.User, e.Messages)
		case backups.Expired(e, n.clock.Now()):
			return nil
		default:
			err = backend.Revoke(ctx, e.App, e.User, &link.Revoke{Before: e.Before, Jti: e.Jti, Until: e.Until})
		}
		if err == nil || time.Now().After(deadline) {
			return err
		}
		if !sleep.For(ctx, replayRetry) {
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}
