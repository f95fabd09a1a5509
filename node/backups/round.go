package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/internal/sleep"
	"muster/persistence"
)

// quickFull is how long a full backup may take before an increment is written beside it.
const quickFull = time.Minute

// round is one look at the location, with the backup that is then due.
type round struct {
	*Scheduler
	term    *term
	series  Series
	catalog *Catalog
	source  *FileSource // nil: attachments are not copied
}

// runRound writes a backup if one is due, and returns when to look again.
func (s *Scheduler) runRound(ctx context.Context, t *term) (wait time.Duration, err error) {
	r := &round{Scheduler: s, term: t}
	if r.series, err = s.loadSeries(); err != nil {
		return 0, err
	}
	if r.catalog, err = s.cfg.Location.list(ctx, seriesPrefix(r.series.ID)); err != nil {
		return 0, err
	}
	last := r.lastGood()
	s.reportGood(last)
	if s.cfg.Files != nil {
		r.source = s.cfg.Files
		if err := t.copier.load(ctx, r.files(), r.catalog, last); err != nil {
			return 0, err
		}
	}
	if last == nil || t.fullFailed || r.dueIn(last) <= 0 {
		if last, err = r.backUp(ctx, last); err != nil {
			return 0, err
		}
		s.reportGood(last)
		// write has confirmed the leadership since the listing, so none of these files is a later leader's.
		r.cleanUp(ctx, last)
	}
	if left := r.dueIn(last); left > 0 {
		r.copyFiles(ctx, left)
	}
	if err := r.audit(ctx, last); err != nil {
		return 0, err
	}
	return r.dueIn(last), nil
}

func (r *round) files() Files { return r.cfg.Location.Files(r.series) }

func (r *round) dueIn(last *Backup) time.Duration {
	return min(r.cfg.Interval, last.At.Add(r.cfg.Interval).Sub(r.cfg.Now()))
}

// lastGood returns the last backup that can be restored in the cluster's newest chain, or nil. It ignores those from a
// clock that was far ahead, which would otherwise stop the schedule, and those that lack the required encryption.
func (r *round) lastGood() (last *Backup) {
	horizon := r.cfg.Now().Add(min(r.cfg.Interval, clockSlack))
	var began time.Time // of last's chain
	for _, b := range slices.Backward(r.catalog.upTo(horizon, r.cfg.ClusterID)) {
		chain := b.chain()
		exposed := len(r.cfg.Recipients.keys) > 0 && !b.Encrypted
		damaged := slices.ContainsFunc(chain, func(b *Backup) bool { return r.term.unusable[b.Key] })
		if chain[0].At.After(began) && chain.complete() && !exposed && !damaged {
			last = b
			began = chain[0].At
		}
	}
	return last
}

// backUp writes an increment of last, or a full backup if that is due or last cannot be a base.
func (r *round) backUp(ctx context.Context, last *Backup) (*Backup, error) {
	manifest, err := r.readManifest(ctx, last)
	if err != nil {
		return nil, err
	}
	if manifest == nil {
		return r.writeFull(ctx)
	}
	if r.fullIsDue(last.chain()) {
		return r.replaceChain(ctx, last, manifest)
	}
	r.term.fullFailed = false
	b, _, err := r.write(ctx, last, manifest)
	if errors.Is(err, persistence.ErrChain) { // the cluster has lost writes that the base has
		return r.writeFull(ctx)
	}
	return b, err
}

func (r *round) fullIsDue(chain Chain) bool {
	lacksFiles := r.source != nil && !r.catalog.ListsFiles(chain)
	return lacksFiles || len(chain) >= maxChain || r.cfg.Now().Sub(chain[0].At) >= r.cfg.FullInterval
}

func (r *round) writeFull(ctx context.Context) (*Backup, error) {
	b, _, err := r.write(ctx, nil, nil)
	r.term.fullFailed = err != nil
	if err == nil {
		r.term.auditedAt = b.At
	}
	return b, err
}

// replaceChain writes a full backup. The old chain continues on schedule until that succeeds, because it can take
// hours, or fail again and again, as at a location that has no room for it.
func (r *round) replaceChain(ctx context.Context, last *Backup, manifest *persistence.Manifest) (*Backup, error) {
	canGrow := func() bool { return len(last.chain()) < maxOpenFiles }
	beside, stop := context.WithCancel(ctx)
	var increments sync.WaitGroup
	increments.Go(func() {
		for pause := min(quickFull, r.cfg.Interval); canGrow() && sleep.For(beside, max(pause, r.dueIn(last))); {
			last, manifest = r.extendChain(beside, last, manifest)
		}
	})
	full, err := r.writeFull(ctx)
	stop()
	increments.Wait()
	if err != nil && ctx.Err() == nil && canGrow() && r.dueIn(last) <= 0 {
		r.extendChain(ctx, last, manifest)
	}
	return full, err
}

// extendChain tries to write an increment, and returns the chain's last backup and its manifest.
func (r *round) extendChain(ctx context.Context, last *Backup,
	manifest *persistence.Manifest) (*Backup, *persistence.Manifest) {
	b, next, err := r.write(ctx, last, manifest)
	if err == nil {
		r.reportGood(b)
		return b, next
	}
	if ctx.Err() == nil {
		r.Failures.Add(1)
		r.cfg.Log.Error("scheduled backup failed", "location", r.cfg.Location, "error", err)
	}
	return last, manifest
}

// copyFiles copies waiting attachments for about as long as limit, and reports what is left.
func (r *round) copyFiles(ctx context.Context, limit time.Duration) {
	if r.source == nil {
		return
	}
	waiting, err := r.term.copier.pass(ctx, r.source, r.files(), limit)
	if err != nil && ctx.Err() == nil {
		r.Failures.Add(1)
		r.cfg.Log.Error("attachments are missing from the backup", "files", waiting, "error", err)
	}
	r.update(func() {
		r.status.FilesWaiting = waiting
		r.filesError = textOf(err)
	})
}

// audit looks for damage in the current chain regularly. Otherwise one damaged file would make all increments until the
// next full backup useless, while the status showed them as good.
func (r *round) audit(ctx context.Context, last *Backup) error {
	if r.cfg.Now().Sub(r.term.auditedAt).Abs() < auditEvery*r.cfg.Interval {
		return nil
	}
	err := r.cfg.Location.CheckSums(r.withPatience(ctx), last.chain(), nil)
	if file, ok := errors.AsType[*persistence.BackupFileError](err); ok && errors.Is(err, persistence.ErrBackup) {
		r.term.unusable[file.Name] = true
		return fmt.Errorf("%w; the backups based on it cannot be restored, so a full backup follows", err)
	}
	if err == nil {
		r.term.auditedAt = r.cfg.Now()
	}
	return err
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
