package node

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"muster/actors/ledger"
	"muster/internal/bucket"
	"muster/internal/sleep"
	"muster/node/backups"
	"muster/node/owner"
)

const (
	standingPoll = 500 * time.Millisecond
	rivalPeriods = 6 // heartbeats between an owner's looks for another
)

const contestedText = "another cluster with the same history uses the same buckets, and can delete this one's files " +
	"and backups; stop one of them"

// ownership connects package owner to a core node. A nil ownership can be released and closed.
type ownership struct {
	n      *Node
	places owner.Places
	files  *bucket.Bucket // the file bucket without the gate, or nil

	key       atomic.Pointer[[]byte] // of the series, once it is known
	contested atomic.Bool            // this node has seen another owner

	beating  sync.Mutex // held while a heartbeat is written; guards released
	released bool
}

// loadStanding sets the gate from the data directory, before gossip announces it.
func (n *Node) loadStanding() error {
	standing, err := owner.Load(n.durable.Store)
	if err != nil {
		return Fault(err)
	}
	switch {
	case !n.cfg.Copy:
	case standing.Isolated(): // removing the setting does not promote it
		return n.setStanding(owner.Copy)
	case standing == owner.Promoted:
		n.log.Warn("copy: has no effect, because this cluster was promoted; remove the setting")
	default: // an owner is one again without the setting
		standing = owner.Copy
	}
	return n.gate.Set(standing, nil)
}

func (n *Node) setStanding(to owner.Standing) error {
	if n.durable == nil {
		return n.gate.Set(to, nil)
	}
	return Fault(n.gate.Set(to, n.durable.Store))
}

// openOwnership runs before the core starts.
func (n *Node) openOwnership() {
	if n.durable == nil {
		return
	}
	o := &ownership{n: n}
	if n.backups != nil {
		o.places = append(o.places, n.backups.location.Place())
	}
	if access, _ := n.cfg.FileBucket(); access != nil { // checkFiles has validated it
		o.files = bucket.New(*access)
		o.places = append(o.places, o.files)
	}
	if n.members != nil {
		n.members.HandleCoreCall(seriesMethod, o.serveSeries)
		n.members.HandleCoreCall(restoreFilesMethod, n.serveFileRestore)
	}
	n.feedGate.holding = n.gate.Isolated()
	n.ownership = o
}

// settleStanding decides whether a restored node is a copy, before it serves anyone. If a bucket fails, the node starts
// isolated, and followStanding tries again.
func (n *Node) settleStanding(ctx context.Context) error {
	if n.ownership == nil || n.gate.Standing() != owner.Undecided {
		return nil
	}
	n.log.Info("checking whether the cluster of the backup is still running", "at_most", owner.MaxSilence)
	if err := n.awaitSettled(ctx); err != nil {
		return Fault(err)
	}
	if err := n.ownership.decide(ctx); err != nil {
		n.log.Warn("cannot tell whether the cluster of the backup is running; this one acts as a copy until it can",
			"error", err)
	}
	return Fault(ctx.Err())
}

func (o *ownership) decide(ctx context.Context) error {
	rival, err := o.findRival(ctx)
	if err != nil {
		return err
	}
	if rival != "" {
		o.n.log.Warn("the cluster that owns the buckets is still running", "owner", rival)
		return o.n.setStanding(owner.Copy)
	}
	switch err := o.n.catchUpWithLedger(ctx); {
	case errors.Is(err, errOutdated):
		o.n.log.Error("this cluster does not take over", "why", err)
		return o.n.setStanding(owner.Copy)
	case err != nil:
		return err
	}
	if !o.n.refillBucket(ctx) { // chat works without attachments
		return o.n.setStanding(owner.Refilling)
	}
	return o.n.setStanding(owner.Owner)
}

// findRival returns the ID of a related cluster that is running as an owner, or "".
func (o *ownership) findRival(ctx context.Context) (string, error) {
	if len(o.places) == 0 {
		return "", nil
	}
	self, err := o.heartbeat(ctx)
	if err != nil {
		return "", err
	}
	return o.places.Watch(ctx, self)
}

// startOwnership starts whatever acts outside the cluster, now or when the isolation ends.
func (n *Node) startOwnership(ctx context.Context) {
	n.adoptStanding()
	if n.gate.Standing() == owner.Copy { // so is a node that has joined, until the restored one has decided
		n.log.Warn("this cluster is a copy, and changes nothing outside itself until it takes over from a silent " +
			"original or you run `muster promote`")
	}
	if n.gate.Isolated() {
		n.serving.Go(func() { n.followStanding(ctx) })
	}
	n.serveAsOwner(ctx, func() {
		n.feedGate.release()
		if n.files != nil {
			n.files.StartProbes()
		}
		for n.members != nil && n.members.AnnounceIsolation() != nil && sleep.For(ctx, standingPoll) {
		}
	})
	o := n.ownership
	if o == nil {
		return
	}
	registerFlag(n.registry, "muster_copy",
		"1 while the cluster is a restored copy that changes nothing outside itself.", n.gate.Isolated)
	registerFlag(n.registry, "muster_ownership_contested",
		"1 if a cluster with the same history uses the same buckets.", o.contested.Load)
	if len(o.places) > 0 {
		n.serveAsOwner(ctx, func() { n.keepRefilling(ctx) })
		n.serveAsOwner(ctx, func() { o.keepBeating(ctx) })
		n.serveAsOwner(ctx, func() { o.watchRivals(ctx) })
	}
}

// serveAsOwner runs a background task once the node is not isolated.
func (n *Node) serveAsOwner(ctx context.Context, task func()) {
	n.serving.Go(func() {
		select {
		case <-n.gate.Opened():
			task()
		case <-ctx.Done():
		}
	})
}

// adoptStanding ends the isolation if it has ended on another core node.
func (n *Node) adoptStanding() {
	if n.members == nil || !n.members.SeesOwner(n.members.Cluster()) {
		return
	}
	if err := n.setStanding(owner.Promoted); err != nil {
		n.log.Error("cannot record that the cluster was promoted", "error", err)
	}
}

func (n *Node) followStanding(ctx context.Context) {
	for n.gate.Isolated() {
		if !sleep.For(ctx, standingPoll) {
			return
		}
		n.adoptStanding()
		if n.ownership != nil && n.gate.Standing() == owner.Undecided {
			_ = n.ownership.decide(ctx) // settleStanding has logged the cause
		}
	}
	n.log.Warn("this cluster is no longer a copy")
}

func (o *ownership) period() time.Duration { return min(owner.MaxPeriod, o.n.cfg.BackupInterval) }

func (o *ownership) leads() bool { return o.n.core.Serves(ledger.SeriesShard) }

func (o *ownership) heartbeat(ctx context.Context) (owner.Heartbeat, error) {
	key, err := o.seriesKey(ctx)
	id := o.n.durable.Store.Identity()
	return owner.Heartbeat{
		Cluster: id.Cluster, Series: backups.NewSeries(key).ID, Origin: id.Origin, PeriodMs: o.period().Milliseconds(),
	}, err
}

// keepBeating writes heartbeats while the node leads the shard of the series.
func (o *ownership) keepBeating(ctx context.Context) {
	warnings := rate.Sometimes{Interval: 10 * time.Minute}
	for pause := time.Duration(0); sleep.For(ctx, pause); {
		pause = standingPoll
		if !o.leads() {
			continue
		}
		pause = o.period()
		if err := o.beat(ctx); err != nil && ctx.Err() == nil {
			warnings.Do(func() {
				o.n.log.Warn("cannot write the heartbeat, so a restored copy could take over", "error", err)
			})
			pause /= 4
		}
	}
}

func (o *ownership) beat(ctx context.Context) error {
	self, err := o.heartbeat(ctx)
	o.beating.Lock()
	defer o.beating.Unlock()
	if err != nil || o.released {
		return err
	}
	return o.places.Beat(ctx, self)
}

func (o *ownership) watchRivals(ctx context.Context) {
	for sleep.For(ctx, rivalPeriods*o.period()) {
		rival := ""
		if o.leads() {
			rival, _ = o.findRival(ctx) // keepBeating reports a failing bucket
		}
		if known := o.contested.Swap(rival != ""); rival != "" && !known {
			o.n.log.Error(contestedText, "other", rival)
		}
	}
}

// release deletes the heartbeat when a standalone node stops. A node of a cluster cannot know that all others have.
func (o *ownership) release() {
	if o == nil || o.n.members != nil || o.n.gate.Isolated() {
		return
	}
	o.beating.Lock()
	defer o.beating.Unlock()
	o.released = true
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	_ = o.places.Release(ctx, o.n.durable.Store.Identity().Cluster) // otherwise it falls silent
}

func (o *ownership) close() {
	if o == nil {
		return
	}
	if o.files != nil {
		o.files.Close()
	}
	if o.n.backups != nil {
		o.n.backups.location.Close()
	}
}

// seriesMethod returns the key of the series, from the leader of its shard.
const seriesMethod = "series"

func (o *ownership) serveSeries(ctx context.Context, _ []byte) ([]byte, error) {
	select {
	case <-o.n.edgeStarted:
		return o.n.core.SeriesKey()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (o *ownership) seriesKey(ctx context.Context) (key []byte, err error) {
	if known := o.key.Load(); known != nil {
		return *known, nil
	}
	if m := o.n.members; m != nil && !o.leads() {
		key, err = m.CallCore(ctx, m.Meta().Leader(ledger.SeriesShard), seriesMethod, nil)
	} else {
		key, err = o.n.core.SeriesKey()
	}
	if err == nil {
		o.key.Store(&key)
	}
	return key, err
}
