package recovery

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/internal/sleep"
	"muster/node/backups"
	"muster/node/owner"
)

const standingPoll = 500 * time.Millisecond

// Takeover ends a node's isolation. A restored cluster opens its gate by itself only if the original is silent and its
// whole ledger has been repeated. Otherwise the gate opens on promotion, or once another core node's has. An edge node
// only follows the core nodes, and calls neither Open nor Recover.
type Takeover struct {
	*Host
	Keeper   owner.Keeper
	Replayer Replayer
	Refiller Refiller
}

// Open gives the Keeper its places, and starts to answer other nodes.
func (t *Takeover) Open() {
	if t.Location != nil {
		t.Keeper.Places = append(t.Keeper.Places, t.Location.Place())
	}
	if t.Refiller.Bucket != nil {
		t.Keeper.Places = append(t.Keeper.Places, t.Refiller.Bucket)
	}
	if t.Members != nil {
		t.Members.HandleCoreCall(seriesMethod, t.serveSeries)
		t.Members.HandleCoreCall(restoreFilesMethod, t.Refiller.serveFileRestore)
	}
}

// Recover applies the result of Replayer.Plan, and decides whether a restored node is a copy, before it serves anyone.
// If a bucket fails, the node starts isolated, and followStanding tries again.
func (t *Takeover) Recover(ctx context.Context, shards Shards, edge Edge, replay *backups.Replay) error {
	t.Shards = shards
	t.Replayer.edge = edge
	if err := t.Replayer.applyReplay(ctx, replay); err != nil {
		return err
	}
	if t.Gate.Standing() != owner.Undecided {
		return nil
	}
	t.Log.Info("checking whether the cluster of the backup is still running", "at_most", owner.MaxSilence)
	if err := edge.AwaitSettled(ctx); err != nil {
		return err
	}
	if err := t.decide(ctx); err != nil {
		t.Log.Warn("cannot tell whether the cluster of the backup is running; this one acts as a copy until it can",
			"error", err)
	}
	return ctx.Err()
}

func (t *Takeover) decide(ctx context.Context) error {
	rival, err := t.Keeper.FindRival(ctx)
	if err != nil {
		return err
	}
	if rival != "" {
		t.Log.Warn("the cluster that owns the buckets is still running", "owner", rival)
		return t.Gate.Set(owner.Copy, t.Store)
	}
	switch err := t.Replayer.catchUpWithLedger(ctx); {
	case errors.Is(err, errOutdated):
		t.Log.Error("this cluster does not take over", "why", err)
		return t.Gate.Set(owner.Copy, t.Store)
	case err != nil:
		return err
	}
	if !t.Refiller.refillBriefly(ctx) { // chat works without attachments
		return t.Gate.Set(owner.Refilling, t.Store)
	}
	return t.Gate.Set(owner.Owner, t.Store)
}

// Start calls opened and starts whatever else acts outside the cluster, now or when the isolation ends.
func (t *Takeover) Start(ctx context.Context, tasks *sync.WaitGroup, opened func()) {
	t.adoptStanding()
	if t.Gate.Standing() == owner.Copy { // so is a node that has joined, until the restored one has decided
		t.Log.Warn("this cluster is a copy, and changes nothing outside itself until it takes over from a silent " +
			"original or you run `muster promote`")
	}
	if t.Gate.Isolated() {
		tasks.Go(func() { t.followStanding(ctx) })
	}
	t.Gate.Go(ctx, tasks, func() {
		opened()
		for t.Members != nil && t.Members.AnnounceIsolation() != nil && sleep.For(ctx, standingPoll) {
		}
	})
	if len(t.Keeper.Places) > 0 {
		t.Gate.Go(ctx, tasks, func() { t.Refiller.keepRefilling(ctx) })
		t.Keeper.Start(ctx, tasks)
	}
}

// adoptStanding ends the isolation if it has ended on another core node.
func (t *Takeover) adoptStanding() {
	if t.Members == nil || !t.Members.SeesOwner(t.Members.Cluster()) {
		return
	}
	if err := t.Gate.Set(owner.Promoted, t.Store); err != nil {
		t.Log.Error("cannot record that the cluster was promoted", "error", err)
	}
}

func (t *Takeover) followStanding(ctx context.Context) {
	for t.Gate.Isolated() {
		if !sleep.For(ctx, standingPoll) {
			return
		}
		t.adoptStanding()
		if t.Store != nil && t.Gate.Standing() == owner.Undecided {
			_ = t.decide(ctx) // Recover has logged the cause
		}
	}
	t.Log.Warn("this cluster is no longer a copy")
}

// Close releases idle connections.
func (t *Takeover) Close() {
	if t.Refiller.Bucket != nil {
		t.Refiller.Bucket.Close()
	}
	if t.Location != nil {
		t.Location.Close()
	}
}

// ObjectToPromotion returns the harm that a promotion would do, or "".
func (t *Takeover) ObjectToPromotion(ctx context.Context) (string, error) {
	rival, err := t.Keeper.FindRival(ctx)
	if rival != "" {
		return "cluster " + rival + " is still running with the same buckets; stop it first", nil
	}
	if err == nil {
		_, err = t.Replayer.checkLedger(ctx)
	}
	if errors.Is(err, errOutdated) {
		return err.Error(), nil
	}
	return "", err
}
