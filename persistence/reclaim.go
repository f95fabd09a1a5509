package persistence

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	measureEvery    = 250 * time.Millisecond // while there are writes
	reclaimEvery    = time.Second            // while writes leave garbage
	reconsiderEvery = 10 * time.Second       // otherwise, in case the free space or the load has changed

	maxReclaimCost    = 8 // garbage stays below about an eighth of the tables
	maxReclaimCostLow = 64
	measureRest       = 1000 // after a measurement, pause for this multiple of its duration, up to reclaimEvery
	reclaimRest       = 4    // after an unpaced compaction that freed little, pause for this multiple of its duration
)

// reclaimer returns the space of deleted data to the file system. Pebble compacts only when new writes fill its
// levels, so a quiet or full node would never shrink.
//
// One goroutine measures the garbage that writes leave (garbage.go). Another compacts the key ranges where that is
// worth the cost (reclaim_plan.go). A compaction must free a fixed fraction of what it reads, so the cost of steady
// deletions is a bounded multiple of their size.
type reclaimer struct {
	s       *Store
	damaged func() []uint64
	changes changes // guarded by Store.mu
	written signal
	found   signal

	mu      sync.Mutex
	garbage []garbage

	staleLogs   bool // releaseLogs is due; used by compactLoop only
	compactions atomic.Uint64
}

// signal wakes one goroutine, however often it is raised.
type signal chan struct{}

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// wait returns false if ctx ends first.
func (s signal) wait(ctx context.Context) bool {
	select {
	case <-s:
		return true
	case <-ctx.Done():
		return false
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

func (r *reclaimer) measureLoop(ctx context.Context) error {
	for pause := measureEvery; r.written.wait(ctx) && sleep(ctx, pause); {
		begun := time.Now()
		if err := r.measure(); err != nil {
			return err
		}
		pause = min(max(measureRest*time.Since(begun), measureEvery), reclaimEvery)
	}
	return nil
}

func (r *reclaimer) measure() error {
	r.s.mu.Lock()
	c := r.changes
	r.changes = changes{}
	r.s.mu.Unlock()
	if len(r.damaged()) > 0 {
		return nil // reading a damaged table would fail the store
	}
	found, err := c.measure(r.s.db, int(r.s.o.Memtable/64))
	r.add(found)
	return err
}

func (r *reclaimer) add(found []garbage) {
	if len(found) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.garbage = append(r.garbage, found...)
	r.found.raise()
}

func (r *reclaimer) compactLoop(ctx context.Context) error {
	for !r.s.db.Metrics().Table.InitialStatsCollectionComplete {
		if !sleep(ctx, measureEvery) {
			return nil
		}
	}
	levels, err := r.s.db.SSTables()
	if err != nil {
		return err
	}
	r.add(flushedGarbage(levels))
	for {
		select {
		case <-r.found:
		case <-time.After(reconsiderEvery):
		case <-ctx.Done():
		}
		if !sleep(ctx, reclaimEvery) {
			return nil
		}
		if err := r.reclaim(ctx); err != nil {
			return err
		}
	}
}

// reclaim compacts until no range is worth it.
func (r *reclaimer) reclaim(ctx context.Context) error {
	for {
		rs, run, err := r.plan()
		switch {
		case err != nil:
			return err
		case run.bytes == 0 && r.staleLogs:
			return r.releaseLogs(ctx)
		case run.bytes == 0:
			return nil
		}
		begun := time.Now()
		if err := r.compact(ctx, run); err != nil {
			return err
		}
		r.compactions.Add(1)
		r.staleLogs = true
		if _, low := r.s.FreeSpace(); !low && run.bytes < rs.size()/3 && r.s.pacer.pauseAfter(minWork) == 0 {
			sleep(ctx, reclaimRest*time.Since(begun))
		}
	}
}

// compact compacts the key range of run, at full speed if the disk is low on space.
func (r *reclaimer) compact(ctx context.Context, run garbage) error {
	if _, low := r.s.FreeSpace(); low {
		defer r.s.pacer.hurry()()
	}
	return r.s.db.Compact(ctx, run.from, run.to, false)
}

// plan returns the regions to compact next and their garbage, which it removes from the list. It merges the remaining
// garbage, so that there is at most one item per table.
func (r *reclaimer) plan() (chosen regions, run garbage, err error) {
	levels, err := r.s.db.SSTables()
	if err != nil {
		return nil, garbage{}, err
	}
	rs := newRegions(levels)
	policy, allowed := r.policy(rs.size())
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, g := range r.garbage {
		rs.add(g)
	}
	var from, to int
	if allowed {
		from, to = policy.choose(rs)
	}
	r.garbage = nil
	for i, region := range rs {
		if from <= i && i < to {
			run.merge(region.garbage)
		} else if region.garbage.bytes > 0 {
			r.garbage = append(r.garbage, region.garbage)
		}
	}
	if run.bytes > 0 { // samples show only roughly where the garbage is
		run.from, run.to = rs[from].start, []byte{spaceGroup + 1}
		if to < len(rs) {
			run.to = rs[to].start
		}
	}
	return rs[from:to], run, nil
}

// policy returns the limits for the next compaction, and whether one may run now. all is the size of all tables.
func (r *reclaimer) policy(all int64) (p reclaimPolicy, allowed bool) {
	unit := r.s.o.Memtable
	p = reclaimPolicy{minGarbage: unit / 4, maxSize: 16 * unit, overhead: 4 * unit, maxCost: maxReclaimCost}
	free, low := r.s.FreeSpace()
	if low {
		p.maxCost, p.maxSize = maxReclaimCostLow, min(p.maxSize, int64(free/4))
	}
	fits := free > uint64(min(all, 8*unit)) // a compaction writes before it deletes
	busy := r.s.db.Metrics().Levels[0].Sublevels >= manySublevels
	return p, fits && !busy && len(r.damaged()) == 0
}

// releaseLogs deletes the write-ahead logs that Pebble keeps for reuse, which still contain the deleted data. It
// does nothing while more than a trickle is written, because a reused log syncs faster than a new one.
func (r *reclaimer) releaseLogs(ctx context.Context) error {
	before := r.s.db.Metrics().WAL.BytesIn
	if !sleep(ctx, measureEvery) || r.s.db.Metrics().WAL.BytesIn-before > uint64(r.s.o.Memtable/256) {
		return nil
	}
	r.staleLogs = false
	for range 2 { // the first flush switches to a reused log, and the second to a new one
		if err := r.s.replaceLogs(ctx); err != nil {
			return err
		}
	}
	return nil
}

// replaceLogs flushes the memtable, and deletes all write-ahead logs but the one that this starts.
func (s *Store) replaceLogs(ctx context.Context) error {
	names, err := s.list(pebbleDir)
	if err != nil {
		return err
	}
	if err := s.flush(ctx); err != nil { // so every log that existed before is obsolete
		return err
	}
	return s.removeFiles(slices.DeleteFunc(names, func(name string) bool {
		_, err := strconv.Atoi(strings.TrimSuffix(name, ".log"))
		return err != nil
	}))
}

func (s *Store) flush(ctx context.Context) error {
	defer s.pacer.hurry()()
	flushed, err := s.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// removeFiles deletes obsolete files of Pebble, which may be deleting them too.
func (s *Store) removeFiles(names []string) error {
	for _, name := range names {
		if err := s.fs.Remove(s.path(pebbleDir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
