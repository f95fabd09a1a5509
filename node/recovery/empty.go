package recovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"golang.org/x/time/rate"

	"muster/internal/bucket"
	"muster/internal/sleep"
	"muster/node/backups"
	"muster/persistence"
)

// Founder looks for backups before an empty node founds a cluster. A node that has lost its disk looks like a new one,
// and its new cluster would accept revoked tokens and hide the loss.
type Founder struct {
	Looks       bool // otherwise it neither waits nor restores
	Restores    bool // otherwise a backup is an error
	OnlyJoins   bool // the node need not wait
	Open        func() (*backups.Location, error)
	SeesCluster func() bool // nil without a join list
	Dir         string      // the data directory
	Identity    []string    // the setting backup-identity
	Log         *slog.Logger
}

const (
	emptyRetry  = 5 * time.Second // between looks at the location
	clusterPoll = 100 * time.Millisecond
)

// Await waits until an empty node sees a cluster to join, or may found one. A node without a join list waits
// only for a failing location, because nothing else can change.
func (f *Founder) Await(ctx context.Context) error {
	joins := f.SeesCluster != nil
	if f.OnlyJoins || !f.Looks {
		return nil
	}
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	if joins { // replacing a node must not depend on the location
		go cancelWhen(waiting, stop, f.SeesCluster)
	}
	warnings := rate.Sometimes{Interval: time.Minute}
	for {
		_, err := f.findBackup(waiting)
		if err == nil || (!joins && !errors.Is(err, backups.ErrLocation)) {
			return nil
		}
		if !sleep.For(waiting, emptyRetry) {
			return ctx.Err()
		}
		warnings.Do(func() { f.Log.Error("this empty node stays out of service", "why", explainEmpty(err)) })
	}
}

func cancelWhen(ctx context.Context, cancel func(), condition func() bool) {
	defer cancel()
	for !condition() && sleep.For(ctx, clusterPoll) {
	}
}

// findBackup returns the chain that a founder must restore, or nil if the location has no backups.
func (f *Founder) findBackup(ctx context.Context) (backups.Chain, error) {
	location, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer location.Close()
	catalog, err := location.List(ctx)
	switch {
	case bucket.CauseOf(err) == bucket.MissingBucket && !f.Restores: // for a restore, its name is probably mistyped
		return nil, nil
	case err != nil || len(catalog.Backups) == 0:
		return nil, err
	case !f.Restores:
		return nil, fmt.Errorf("%w: %s holds the backups of %s", backups.ErrFound, location, catalog)
	}
	return catalog.Select(time.Time{}, "")
}

func explainEmpty(err error) error {
	if errors.Is(err, backups.ErrLocation) {
		return fmt.Errorf("cannot look for the backups of a lost cluster: %v; fix backup-location, or for a new "+
			"cluster set backup-if-empty to fresh", err)
	}
	return fmt.Errorf("the data directory is empty, and a cluster may have been lost: %v; either run "+
		"`muster restore` on one stopped node, or set backup-if-empty on all core nodes: to restore for the "+
		"newest backup, or to fresh for an empty cluster", err)
}

// Restore fills the directory of a founder from the newest backup, if the settings and the location ask for it.
func (f *Founder) Restore(ctx context.Context, id persistence.Identity) (restored bool, err error) {
	if id.Joined || !f.Looks {
		return false, nil
	}
	ctx = withPatience(ctx, f.Log)
	chain, err := f.findBackup(ctx)
	if err != nil {
		return false, explainEmpty(err)
	}
	if chain == nil {
		if f.Restores { // a mistyped prefix or directory looks the same as a new one
			f.Log.Warn("backup-location holds no backup to restore; starting an empty cluster")
		}
		return false, nil
	}
	ids, err := backups.ReadIdentities(f.Identity)
	if err != nil {
		return false, fmt.Errorf("backup-identity: %w", err)
	}
	location, _ := f.Open() // findBackup has validated it
	defer location.Close()
	f.Log.Warn("the data directory is empty; restoring the newest backup", "file", chain.Newest().Key)
	id.Isolated = true
	err = location.Restore(ctx, chain, ids, f.Dir, persistence.Options{Ballast: -1, Create: &id, Logger: f.Log})
	if errors.Is(err, backups.ErrKey) {
		return false, fmt.Errorf("%s: the backup is encrypted; set backup-identity to its private key", backups.ErrKey)
	}
	return err == nil, err
}
