package backups

import (
	"context"
	"time"

	"muster/internal/bucket"
	"muster/persistence"
)

// Restore creates a data directory from a chain, with the ledger of later erasures and revocations.
func (l *Location) Restore(ctx context.Context, chain Chain, ids Identities, dir string, o persistence.Options) error {
	o.Pending = func(origin persistence.BackupOrigin) ([]byte, error) {
		records, err := l.ReadLedger(ctx, chain.Newest().Series, time.UnixMilli(origin.TakenAt), ids)
		return Pending{BackupAt: origin.TakenAt, Records: records}.Encode(), err
	}
	return l.ReadChain(ctx, chain, ids, nil, func(files []persistence.BackupFile) error {
		_, err := persistence.RestoreChain(dir, files, o)
		return err
	})
}

// RecordedSince reports whether the ledger of a series has erasures or revocations from after a time.
func (l *Location) RecordedSince(ctx context.Context, series string, since time.Time) (bool, error) {
	keys, err := l.listLedger(ctx, series, since.Before)
	if bucket.CauseOf(err) == bucket.MissingBucket {
		return false, nil
	}
	return len(keys) > 0, err
}
