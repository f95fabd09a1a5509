package attachments

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"sync"

	"golang.org/x/sync/errgroup"

	"muster/actors/chat"
	"muster/actors/files"
	"muster/actors/row"
	"muster/internal/bucket"
	"muster/persistence"
)

// Named visits the keys of the files that a row of a shard keeps. That includes unsent files, which a scheduled message
// may hold.
func Named(key, value []byte, visit func(file string)) error {
	visitLive := func(file string, s state) {
		if s != deleted {
			visit(file)
		}
	}
	switch at, _ := row.Locate(key); {
	case at.Owner.Kind == files.UploadsKind && at.Prefix != 0:
		visitUpload(at, visitLive)
	case at.Owner.Kind == chat.RoomKind && at.Prefix == files.OfSent:
		return visitSent(at.Owner, value, visitLive)
	}
	return nil
}

// SentIn visits the keys of the files of a shard's messages.
func SentIn(store *persistence.Store, shard uint32, visit func(file string)) error {
	return scanSent(store, shard, func(key string, _ state) { visit(key) })
}

// Restorer puts the files that a running node's rows keep back into the bucket.
type Restorer struct {
	Store  *persistence.Store
	Bucket *bucket.Bucket
	// Open returns a file's backup. Errors match fs.ErrNotExist if it has none, and persistence.ErrBackup for damage.
	Open func(ctx context.Context, key string) (io.ReadCloser, error)
	// Report is called for each file that the bucket lacked, with why it cannot be restored, or nil.
	Report func(key string, lost error)
}

// maxFailures is the number of copies that fail in a row before a restore assumes that all of them would.
const maxFailures = 32

// failures tracks the copies that have failed in one restore. It is safe for concurrent use.
type failures struct {
	mu     sync.Mutex
	first  error
	inARow int
}

func (f *failures) recordSuccess() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.inARow = 0
}

// record notes a failure, and returns an error if the restore should stop.
func (f *failures) record(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.first = cmp.Or(f.first, err)
	f.inARow++
	if f.inARow < maxFailures {
		return nil
	}
	return f.first
}

// Run restores the files of some shards. It can be interrupted and repeated. A file that fails holds up no others.
func (r Restorer) Run(ctx context.Context, shards []uint32) error {
	present := inventory{}
	for o, err := range r.Bucket.List(ctx, "app-") {
		if err != nil {
			return err
		}
		present.add(o.Key, kept)
	}
	var failed failures
	for _, i := range rand.Perm(len(shards)) { // so that the same failures do not end every attempt
		shard := shards[i]
		absent, err := r.findAbsent(shard, present)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if len(absent) == 0 {
			continue
		}
		err = r.putBack(ctx, absent, &failed)
		undoErr := r.deleteAgain(context.WithoutCancel(ctx), shard, present, absent)
		if err := cmp.Or(err, undoErr); err != nil {
			return err
		}
	}
	return failed.first
}

// findAbsent returns the files that a shard keeps and that are not present.
func (r Restorer) findAbsent(shard uint32, present inventory) (map[string]state, error) {
	absent := map[string]state{}
	err := scanShard(r.Store, shard, func(key string, s state) {
		if s != deleted && present.of(key) == unknown {
			absent[key] = max(absent[key], s)
		}
	})
	if err == nil && r.Store.AppliedIndex(shard+1) == 0 {
		err = fmt.Errorf("shard %d has moved to another node", shard)
	}
	return absent, err
}

func (r Restorer) putBack(ctx context.Context, absent map[string]state, failed *failures) error {
	var reporting sync.Mutex
	copies, each := errgroup.WithContext(ctx)
	copies.SetLimit(workers)
	for key, s := range absent {
		if each.Err() != nil {
			break
		}
		copies.Go(func() error {
			err := r.copyFile(each, key)
			lost := errors.Is(err, fs.ErrNotExist) || errors.Is(err, persistence.ErrBackup)
			if err != nil && !lost {
				return failed.record(fmt.Errorf("%s: %w", key, err))
			}
			failed.recordSuccess()
			if lost && (s == unsent || r.exists(each, key)) { // it was never uploaded, or only after the listing
				return nil
			}
			reporting.Lock()
			defer reporting.Unlock()
			r.Report(key, err)
			return nil
		})
	}
	return cmp.Or(copies.Wait(), ctx.Err())
}

func (r Restorer) exists(ctx context.Context, key string) bool {
	_, err := r.Bucket.Size(ctx, key)
	return err == nil
}

func (r Restorer) copyFile(ctx context.Context, key string) error {
	content, err := r.Open(ctx, key)
	if err != nil {
		return err
	}
	defer content.Close()
	return r.Bucket.Put(ctx, key, content)
}

// deleteAgain deletes the files whose deletion may have come before their copy, so that no erased file returns.
func (r Restorer) deleteAgain(ctx context.Context, shard uint32, present inventory, copied map[string]state) error {
	wanted, err := r.findAbsent(shard, present)
	for key := range copied {
		if err == nil && wanted[key] == unknown {
			err = r.Bucket.Delete(ctx, key)
		}
	}
	return err
}
