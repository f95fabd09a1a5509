package backups

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
)

// abandonedAfter is the age at which an unfinished file of another cluster is deleted. That cluster may be running.
const abandonedAfter = 7 * 24 * time.Hour

// expired returns the backups that no restore to a time since cutoff needs, by chain. own is the newest backup of the
// cluster that asks. A chain of any cluster in the series expires once own's cluster has a later full backup from
// before the cutoff, so a cluster that stops making backups loses none.
func (c *Catalog) expired(own *Backup, cutoff time.Time) (trees [][]*Backup) {
	var kept Chain // restores the cutoff
	for _, b := range c.upTo(cutoff, own.Cluster) {
		if b.BaseID == "" {
			kept = Chain{b}
		} else if len(kept) > 0 && b.base == kept.Newest() {
			kept = append(kept, b)
		}
	}
	if kept == nil {
		return nil
	}
	// Chains overlap, because the old one continues while the next full backup is written.
	return slices.DeleteFunc(c.trees(), func(tree []*Backup) bool {
		superseded := tree[0].At.Before(kept[0].At) && tree[len(tree)-1].At.Before(kept.Newest().At)
		return !superseded
	})
}

// leftovers returns the files that are part of no backup, and the manifests that own, a new backup, supersedes.
func (c *Catalog) leftovers(own *Backup) (keys []string) {
	complete := map[string]bool{}
	for _, b := range c.Backups {
		complete[b.Key] = true
	}
	for _, key := range slices.Sorted(maps.Keys(c.keys)) {
		backup := companion.ReplaceAllString(key, "")
		m := backupKey.FindStringSubmatch(backup)
		at, dated := timeOfKey(key)
		switch {
		case m == nil || !dated: // not Muster's, or a file that deleteUnfinished handles
		case complete[backup]:
			if strings.HasSuffix(key, manifestSuffix) && m[2] == own.Cluster && at.Before(own.At) {
				keys = append(keys, key)
			}
		case m[2] == own.Cluster && at.Before(own.At), at.Before(own.At.Add(-abandonedAfter)):
			keys = append(keys, key) // a deposed node may still add the checksum, which alone is no backup
		}
	}
	return keys
}

var errVersioned = errors.New("the bucket keeps deleted backups as old versions, including the data of erased " +
	"users; add a lifecycle rule that expires noncurrent versions, and let the credentials read it")

// cleanUp deletes what a new backup has made unnecessary, and reports in the status whether that works.
func (r *round) cleanUp(ctx context.Context, own *Backup) {
	err := r.deleteOld(ctx, own)
	switch {
	case ctx.Err() != nil:
		return
	case err != nil:
		r.Failures.Add(1)
	case r.cfg.Location.store.KeepsDeleted(ctx):
		err = errVersioned
	}
	if err != nil && err.Error() != r.Status().RetentionError {
		r.cfg.Log.Warn("cannot delete old backups", "location", r.cfg.Location, "error", err)
	}
	r.update(func() { r.status.RetentionError = textOf(err) })
}

// deleteOld relies on a catalog that was listed before the new backup began.
func (r *round) deleteOld(ctx context.Context, own *Backup) error {
	l := r.cfg.Location
	c := r.catalog
	expired := c.expired(own, own.At.Add(-r.cfg.Keep))
	if len(expired) > 0 || own.BaseID == "" {
		r.term.pruneDue = true
	}
	for _, tree := range expired {
		for _, b := range slices.Backward(tree) { // so that an interruption leaves a shorter chain, not a broken one
			keys := append([]string{b.Key + checksumSuffix}, b.partKeys()...)
			if c.ListsFiles(Chain{b}) {
				keys = append(keys, b.Key+fileListSuffix)
			}
			for _, key := range keys {
				if err := l.store.Delete(ctx, key); err != nil {
					return failed(err)
				}
			}
		}
		r.cfg.Log.Info("deleted an expired chain of backups", "first", tree[0].Key, "files", len(tree))
	}
	var err error
	if r.term.pruneDue {
		oldest := own.At
		for _, tree := range slices.Backward(c.trees()) {
			if !slices.ContainsFunc(expired, func(e []*Backup) bool { return e[0] == tree[0] }) {
				oldest = minTime(oldest, tree[0].At)
			}
		}
		err = errors.Join(l.pruneLedger(ctx, own.Series, oldest), r.files().prune(ctx),
			l.store.deleteUnfinished(ctx, r.files().path(""), own.At.Add(-abandonedAfter)),
			l.store.deleteUnfinished(ctx, seriesPrefix(own.Series), own.At.Add(-abandonedAfter)))
		r.term.copier.forget()
		r.term.pruneDue = err != nil
	}
	return failed(errors.Join(err, l.deleteKeys(ctx, c.leftovers(own)),
		l.store.deleteUnfinished(ctx, seriesPrefix(own.Series)+own.Cluster+"/", own.At)))
}

func minTime(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func seriesPrefix(series string) string { return backupsPrefix + series + "/" }

// pruneLedger deletes the files of the ledger that a restore of the oldest backup would not read.
func (l *Location) pruneLedger(ctx context.Context, series string, oldest time.Time) error {
	before := oldest.Add(-clockSlack)
	keys, err := l.listLedger(ctx, series, func(at time.Time) bool { return at.Before(before) })
	return errors.Join(err, l.deleteKeys(ctx, keys), l.store.deleteUnfinished(ctx, ledgerPrefix+series+"/", before))
}

func (l *Location) deleteKeys(ctx context.Context, keys []string) error {
	return forEach(ctx, len(keys), func(i int) error { return l.store.Delete(ctx, keys[i]) })
}
