package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/persistence"
)

const (
	// copyWait is how long a backup waits for its attachments. The rest follow, so that no file holds up the rows.
	copyWait        = time.Minute
	copyWorkers     = 8 // each holds up to 16 MiB
	maxCopyFailures = 32
)

// FileSource is the bucket with a cluster's attachments.
type FileSource struct {
	// Named visits the keys of the files that a row keeps.
	Named func(key, value []byte, visit func(file string)) error
	// Open returns a file's content. The error matches fs.ErrNotExist if there is none.
	Open func(ctx context.Context, file string) (io.ReadCloser, error)
}

// copier copies each attachment to the location once.
//
// Each backup has a list of the files that its new rows name, and of those that are still to be copied. The lists of
// a chain therefore name all files that it needs, and the newest list names all that it may lack.
type copier struct {
	mu      sync.Mutex // guards all fields
	copied  map[string]bool
	waiting map[string]bool // nil until load

	passing sync.Mutex // held during a pass
}

// load reads what the location has, and what a previous node has left to do. last may be nil.
func (c *copier) load(ctx context.Context, files Files, catalog *Catalog, last *Backup) (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.copied == nil {
		if c.copied, err = files.List(ctx); err != nil {
			return err
		}
	}
	if c.waiting != nil {
		return nil
	}
	var left []string
	if last != nil && catalog.ListsFiles(Chain{last}) {
		name := last.Key + fileListSuffix
		left, err = files.readList(ctx, name)
		if errors.Is(err, persistence.ErrBackup) { // without the list, a full backup follows
			err = errors.Join(err, files.location.store.Delete(ctx, name))
		}
		if err != nil {
			return err
		}
	}
	c.waiting = map[string]bool{}
	c.enqueue(left)
	return nil
}

// forget makes the next load list the copies again.
func (c *copier) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copied = nil
}

func (c *copier) enqueue(keys []string) {
	for _, key := range keys {
		if !c.copied[key] {
			c.waiting[key] = true
		}
	}
}

// add stores the list of a backup whose new rows name some files, and queues those.
func (c *copier) add(ctx context.Context, files Files, b *Backup, named []string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := slices.AppendSeq(named, maps.Keys(c.waiting))
	slices.Sort(list)
	list = slices.Compact(list)
	if err := files.writeList(ctx, b.Key+fileListSuffix, list); err != nil {
		return err
	}
	c.enqueue(list)
	return nil
}

// pass copies the waiting files, and starts no copy after the time limit. Failed copies keep waiting.
func (c *copier) pass(ctx context.Context, from *FileSource, files Files, limit time.Duration) (left int, err error) {
	c.passing.Lock()
	defer c.passing.Unlock()
	starting, stop := context.WithTimeout(ctx, limit)
	defer stop()
	c.mu.Lock()
	keys := slices.Collect(maps.Keys(c.waiting))
	c.mu.Unlock()
	var copies errgroup.Group
	copies.SetLimit(copyWorkers)
	failures := 0
	for _, key := range keys {
		if starting.Err() != nil {
			break
		}
		copies.Go(func() error {
			found, err := copyFile(ctx, from, files, key)
			c.mu.Lock()
			defer c.mu.Unlock()
			if err != nil {
				failures++
				if failures == maxCopyFailures {
					stop()
				}
				return fmt.Errorf("cannot back up the attachment %s: %w", key, err)
			}
			delete(c.waiting, key)
			if found && c.copied != nil {
				c.copied[key] = true
			}
			return nil
		})
	}
	err = copies.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting), err
}

// copyFile returns false for a file that is deleted by now, or not uploaded yet. Sending it will change its row.
func copyFile(ctx context.Context, from *FileSource, files Files, key string) (found bool, err error) {
	content, err := from.Open(ctx, key)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer content.Close()
	return true, files.put(ctx, key, content)
}

// ListsFiles reports whether each backup of a chain has a list of attachments.
func (c *Catalog) ListsFiles(chain Chain) bool {
	return !slices.ContainsFunc(chain, func(b *Backup) bool {
		_, ok := c.keys[b.Key+fileListSuffix]
		return !ok
	})
}
