package persistence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	purgedFile = "purged"
	// purgePeriod is the time from the start of one purge to the start of the next. It leaves half a day for the purge
	// itself, and for the sweeps that precede it.
	purgePeriod = 12 * time.Hour
	purgeDelay  = time.Minute      // after startup, which has more urgent work
	purgeRetry  = 10 * time.Minute // after a failure
	purgePoll   = 20 * time.Millisecond
)

// purger removes deleted and overwritten data from all files, regardless of the cost. The reclaimer alone would leave
// small deletions on disk indefinitely. Such data can be in five places:
//
//   - Raft log entries, which the caller truncates first.
//   - Tables in which a newer value shadows it, and deletion markers, which contain keys.
//   - Write-ahead logs, including reused ones.
//   - The manifest, which contains the first and last key of every table since it was started.
//   - Obsolete tables that a backup or a snapshot is still reading.
type purger struct {
	s        *Store
	dropLogs func(context.Context) error
	damaged  func() []uint64
	requests chan chan error
	stopped  <-chan struct{}
	last     atomic.Int64 // when the last complete purge began, or the store was created, in Unix ms
}

// Purge removes everything that was deleted before the call from the store's files. Maintain must have been called. If
// ctx ends first, the purge continues in the background.
func (s *Store) Purge(ctx context.Context) error {
	p, done := &s.maintenance.Load().purger, make(chan error, 1)
	for requests := p.requests; ; requests = nil {
		select {
		case requests <- done:
		case err := <-done:
			return err
		case <-p.stopped:
			return errors.New("the node is shutting down")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Purged returns the time before which all deleted data is gone from the files. It is zero before Maintain.
func (s *Store) Purged() time.Time {
	if m := s.maintenance.Load(); m != nil {
		return time.UnixMilli(m.purger.last.Load())
	}
	return time.Time{}
}

func (p *purger) load() {
	text, _ := readWhole(p.s.fs, p.s.path(purgedFile)) // without it, the next purge comes sooner
	last, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		last = p.s.identity.BornAt
	}
	p.last.Store(last)
}

func (p *purger) loop(ctx context.Context) error {
	for least := purgeDelay; ; {
		wait := time.Until(p.s.Purged().Add(purgePeriod))
		if wait > purgePeriod { // the clock was wrong
			wait = 0
		}
		var requester chan error
		select {
		case requester = <-p.requests:
		case <-time.After(max(wait, least)):
		case <-ctx.Done():
			return nil
		}
		began := time.Now()
		err := p.purge(ctx, requester == nil)
		if err == nil {
			err = p.s.writeFile(purgedFile, fmt.Sprintln(began.UnixMilli()))
		}
		least = purgeRetry
		if err == nil {
			p.last.Store(began.UnixMilli())
			p.s.log.Info("purged deleted data", "dir", p.s.dir, "took", time.Since(began).Round(time.Millisecond))
		} else if ctx.Err() == nil {
			p.s.log.Error("cannot purge deleted data from the disk", "dir", p.s.dir, "error", err)
		}
		if requester != nil {
			requester <- err
		}
	}
}

// purge runs one purge. If paced is set, it pauses for as long as it works.
func (p *purger) purge(ctx context.Context, paced bool) error {
	s := p.s
	if len(p.damaged()) > 0 {
		return errors.New("a damaged file cannot be rewritten")
	}
	s.purging.Store(true)
	defer s.purging.Store(false)
	defer s.pacer.hurry()()
	if err := p.dropLogs(ctx); err != nil {
		return fmt.Errorf("truncating the Raft logs: %w", err)
	}
	if err := s.flush(ctx); err != nil {
		return err
	}
	flushed, err := nextSeqNum(s.db)
	if err != nil {
		return err
	}
	for from := []byte{0}; from != nil; {
		began := time.Now()
		to, err := p.compactFrom(ctx, from, flushed)
		from = to
		if err != nil {
			return err
		}
		for paced && sleep(ctx, time.Since(began)) && s.db.Metrics().Levels[0].Sublevels >= manySublevels {
			began = time.Now().Add(-time.Second)
		}
	}
	for _, step := range []func(context.Context) error{p.replaceManifest, s.replaceLogs, p.awaitObsoleteTables} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return errors.Join(syncDir(s.fs, s.path(pebbleDir)), s.Err())
}

// compactFrom purges the writes with sequence numbers below before. It starts at the key from, and covers as many
// tables as fit in one compaction. It returns the key to continue with, or nil at the end.
func (p *purger) compactFrom(ctx context.Context, from []byte, before uint64) (next []byte, err error) {
	db := p.s.db
	levels, err := db.SSTables()
	if err != nil {
		return nil, err
	}
	free, _ := p.s.FreeSpace()
	rs, size := newRegions(levels), int64(0)
	if free <= uint64(min(rs.size(), 8*p.s.o.Memtable)) { // a compaction writes before it deletes
		return nil, errors.New("there is not enough free disk space for a compaction")
	}
	to := []byte{0xff}
	for i := rs.find(from); i+1 < len(rs) && next == nil; i++ {
		size += rs[i].size
		if size >= int64(min(uint64(16*p.s.o.Memtable), free/4)) {
			to, next = rs[i+1].start, rs[i+1].start
		}
	}
	if err := db.Compact(ctx, from, to, false); err != nil {
		return nil, err
	}
	// That compaction moved tables that overlap no others without rewriting them. They keep their deletion markers, and
	// a table that a snapshot has partly replaced keeps its whole file.
	if levels, err = db.SSTables(pebble.WithKeyRangeFilter(from, to), pebble.WithProperties()); err != nil {
		return nil, err
	}
	stale := slices.DeleteFunc(slices.Concat(levels...), func(t pebble.SSTableInfo) bool {
		return uint64(t.SmallestSeqNum) >= before || !t.Virtual && t.Properties.NumDeletions == 0
	})
	for _, t := range stale {
		if err := p.forceRewrite(t.Smallest.UserKey, t.Largest.UserKey); err != nil {
			return nil, err
		}
	}
	if len(stale) > 0 {
		err = db.Compact(ctx, from, to, false)
	}
	return next, err
}

// forceRewrite makes the next compaction rewrite the tables in [first, last]. It does so by deleting the range keys
// there, of which the store has none. It truncates both keys, so that the deletion itself stores no ID.
func (p *purger) forceRewrite(first, last []byte) error {
	const length = groupPrefix + 2
	to := append(bytes.Clone(last[:min(len(last), length)]), bytes.Repeat([]byte{0xff}, 9)...)
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	b := p.s.db.NewBatch()
	defer b.Close()
	if err := b.RangeKeyDelete(first[:min(len(first), length)], to, nil); err != nil {
		return err
	}
	return p.s.commit(b, false)
}

// replaceManifest makes Pebble start a new manifest, and deletes the earlier ones. Pebble has no API for that, so this
// causes manifest edits until Pebble switches; see MaxManifestFileSize.
func (p *purger) replaceManifest(ctx context.Context) error {
	var old []string
	for first := true; ; first = false {
		names, err := p.s.list(pebbleDir)
		if err != nil {
			return err
		}
		current := ""
		for _, name := range names { // during a switch there are two markers, and the later one counts
			if strings.HasPrefix(name, "marker.manifest.") {
				current = name[strings.LastIndexByte(name, '.')+1:]
			} else if first && strings.HasPrefix(name, "MANIFEST-") {
				old = append(old, name)
			}
		}
		p.s.awaitCompactions()
		// This flush also waits for a switch that is in progress, so the new marker is durable afterwards.
		if err := errors.Join(p.forceRewrite([]byte{0}, []byte{0}), p.s.flush(ctx)); err != nil {
			return err
		}
		if current != "" && !slices.Contains(old, current) {
			return p.s.removeFiles(old)
		}
	}
}

// awaitObsoleteTables waits until Pebble has deleted the table files that are not in use now.
func (p *purger) awaitObsoleteTables(ctx context.Context) error {
	names, err := p.s.list(pebbleDir)
	for err == nil {
		inUse := map[string]bool{}
		for _, number := range p.s.tables() {
			inUse[tableName(number)] = true
		}
		names = slices.DeleteFunc(names, func(name string) bool {
			if !strings.HasSuffix(name, ".sst") || inUse[name] {
				return true
			}
			there, statErr := exists(p.s.fs, p.s.path(pebbleDir, name))
			return !there && statErr == nil
		})
		if len(names) == 0 {
			break
		}
		sleep(ctx, purgePoll)
		err = ctx.Err()
	}
	return err
}
