package backups

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"muster/internal/bucket"
	"muster/node/owner"
	"muster/persistence"
)

// The errors of this package, in addition to persistence.ErrBackup and persistence.ErrChain. Test with errors.Is.
const (
	ErrLocation  persistence.Code = "BACKUP_LOCATION_FAILED" // the location cannot be read or written
	ErrNotFound  persistence.Code = "BACKUP_NOT_FOUND"       // no backup matches
	ErrAmbiguous persistence.Code = "BACKUP_AMBIGUOUS"       // backups of several clusters match
	ErrKey       persistence.Code = "BACKUP_KEY_WRONG"       // no identity decrypts a file
	ErrFound     persistence.Code = "BACKUP_FOUND"           // a new, empty cluster has found backups
)

func fail(code persistence.Code, format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{code}, args...)...)
}

// store holds a location's files. Keys are paths with slashes.
type store interface {
	owner.Place
	// deleteUnfinished deletes what interrupted calls of Put below a prefix left behind before a time.
	deleteUnfinished(ctx context.Context, prefix string, before time.Time) error
	// KeepsDeleted reports whether Delete is known to leave the content behind.
	KeepsDeleted(ctx context.Context) bool
	Close()
}

// Location is a directory or a bucket with backups. It is safe for concurrent use.
type Location struct {
	name  string
	store store
}

// IsBucket reports whether a location is meant as the URL of a bucket. Otherwise it is a directory.
func IsBucket(location string) bool { return strings.Contains(location, "://") }

// Open returns the location whose URL or directory is cfg.URL. A directory ignores the rest of cfg. Open does no I/O.
func Open(cfg bucket.Config) (*Location, error) {
	if !IsBucket(cfg.URL) {
		return &Location{name: cfg.URL, store: directory(cfg.URL)}, nil
	}
	if err := bucket.CheckURL(cfg.URL); err != nil {
		return nil, err
	}
	cfg.MaxConns = 2 * maxChain // a restore reads all files of a chain at once
	return &Location{name: cfg.URL, store: bucketStore{bucket.New(cfg)}}, nil
}

// String returns the location's URL or directory.
func (l *Location) String() string { return l.name }

// Place returns the location as a place for heartbeats.
func (l *Location) Place() owner.Place { return l.store }

// Close releases idle connections.
func (l *Location) Close() { l.store.Close() }

// failed marks an error of the store as ErrLocation. It returns nil for nil.
func failed(err error) error {
	if err == nil || errors.Is(err, ErrLocation) {
		return err
	}
	return fail(ErrLocation, "%w", err)
}

type bucketStore struct{ *bucket.Bucket }

func (b bucketStore) deleteUnfinished(ctx context.Context, prefix string, before time.Time) error {
	uploads, err := b.Uploads(ctx, prefix)
	for _, u := range uploads {
		// Not every store reports when an upload began, but the name of a backup does.
		at, ok := timeOfKey(u.Key)
		if !ok {
			at = u.Initiated
		}
		if !at.IsZero() && at.Before(before) {
			err = errors.Join(err, b.AbortUpload(ctx, u))
		}
	}
	return err
}
