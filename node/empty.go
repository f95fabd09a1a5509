package node

import (
	"context"
	"errors"
	"time"

	"golang.org/x/time/rate"

	"muster/internal/bucket"
	"muster/internal/sleep"
	"muster/node/backups"
	"muster/node/members"
	"muster/persistence"
)

// A node that has lost its disk looks like a new one. If it founded a cluster, that would accept revoked tokens and
// hide the loss, so a founder first looks for backups.

// The values of Config.BackupIfEmpty.
const (
	emptyWait    = "wait"
	emptyRestore = "restore"
	emptyFresh   = "fresh"
)

const (
	emptyRetry  = 5 * time.Second // between looks at the location
	clusterPoll = 100 * time.Millisecond
)

func (n *Node) looksForBackups() bool {
	return n.cfg.BackupLocation != "" && n.cfg.BackupIfEmpty != emptyFresh && !n.temporary
}

// isEmpty reports whether an error of openStorage is for a directory that the node may fill.
func (n *Node) isEmpty(err error) bool {
	code, _ := errors.AsType[persistence.Code](err)
	resumes := n.cfg.BackupIfEmpty == emptyRestore && persistence.IsUnfinishedRestore(err)
	return code == persistence.ErrNotInitialized || resumes
}

// openStandalone opens or creates the data directory of a node without a cluster.
func (n *Node) openStandalone(ctx context.Context) error {
	id := persistence.Identity{Node: members.NewID(), Name: n.cfg.NodeName}
	if n.looksForBackups() {
		if err := n.openStorage(nil); !n.isEmpty(err) {
			return err
		}
		if err := n.awaitEmptyStart(ctx); err != nil {
			return err
		}
		if _, err := n.restoreIfEmpty(ctx, id); err != nil {
			return err
		}
	}
	return n.openStorage(&id)
}

// awaitEmptyStart waits until an empty node sees a cluster to join, or may found one. A node without a join list waits
// only for a failing location, because nothing else can change.
func (n *Node) awaitEmptyStart(ctx context.Context) error {
	joins := len(n.cfg.Join) > 0
	onlyJoins := joins && n.cfg.Expect == 0
	if onlyJoins || !n.looksForBackups() {
		return nil
	}
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	if joins { // replacing a node must not depend on the location
		go cancelWhen(waiting, stop, n.members.SeesCluster)
	}
	warnings := rate.Sometimes{Interval: time.Minute}
	for {
		_, err := n.findBackup(waiting)
		if err == nil || (!joins && !errors.Is(err, backups.ErrLocation)) {
			return nil
		}
		if !sleep.For(waiting, emptyRetry) {
			return Fault(ctx.Err())
		}
		warnings.Do(func() { n.log.Error("this empty node stays out of service", "why", explainEmpty(err)) })
	}
}

func cancelWhen(ctx context.Context, cancel func(), condition func() bool) {
	defer cancel()
	for !condition() && sleep.For(ctx, clusterPoll) {
	}
}

// findBackup returns the chain that a founder must restore, or nil if the location has no backups.
func (n *Node) findBackup(ctx context.Context) (backups.Chain, error) {
	location, err := n.cfg.OpenBackupLocation()
	if err != nil {
		return nil, err
	}
	defer location.Close()
	catalog, err := location.List(ctx)
	switch {
	case bucket.CauseOf(err) == bucket.MissingBucket:
		return nil, nil
	case err != nil:
		return nil, err
	case len(catalog.Backups) == 0:
		return nil, nil
	case n.cfg.BackupIfEmpty != emptyRestore:
		return nil, faultf("%w: %s holds the backups of %s", backups.ErrFound, location, catalog)
	}
	return catalog.Select(time.Time{}, "")
}

func explainEmpty(err error) error {
	if errors.Is(err, backups.ErrLocation) {
		return faultf("cannot look for the backups of a lost cluster: %v; fix backup-location, or for a new cluster "+
			"set backup-if-empty to fresh", err)
	}
	return faultf("the data directory is empty, and a cluster may have been lost: %v; either run `muster restore` on "+
		"one stopped node, or set backup-if-empty on all core nodes: to restore for the newest backup, or to fresh "+
		"for an empty cluster", err)
}

// restoreIfEmpty fills the directory of a founder from the newest backup, if the settings and the location ask for it.
func (n *Node) restoreIfEmpty(ctx context.Context, id persistence.Identity) (restored bool, err error) {
	if id.Joined || !n.looksForBackups() {
		return false, nil
	}
	ctx = n.withPatience(ctx)
	chain, err := n.findBackup(ctx)
	if err != nil {
		return false, explainEmpty(err)
	}
	if chain == nil {
		return false, nil
	}
	ids, err := backups.ReadIdentities(n.cfg.BackupIdentity)
	if err != nil {
		return false, faultf("backup-identity: %w", err)
	}
	location, _ := n.cfg.OpenBackupLocation() // findBackup has validated it
	defer location.Close()
	n.log.Warn("the data directory is empty; restoring the newest backup", "file", chain.Newest().Key)
	id.Isolated = true
	err = location.Restore(ctx, chain, ids, n.cfg.Data, persistence.Options{Ballast: -1, Create: &id, Logger: n.log})
	if errors.Is(err, backups.ErrKey) {
		return false, faultf("%s: the backup is encrypted; set backup-identity to its private key", backups.ErrKey)
	}
	return err == nil, Fault(err)
}

// withPatience lets a transfer outlast an outage of a bucket.
func (n *Node) withPatience(ctx context.Context) context.Context {
	warnings := rate.Sometimes{Interval: time.Minute}
	return bucket.WithPatience(ctx, func(err error) {
		warnings.Do(func() { n.log.Warn("retrying a request to a bucket", "error", err) })
	})
}
