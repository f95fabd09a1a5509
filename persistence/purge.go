package persistence

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	purgedFile       = "purged"
	purgedWritesFile = "purged-writes"
	// purgePeriod is the time from the start of one purge to the start of the next. It leaves half a day for the purge
	// itself, and for the sweeps that precede it.
	purgePeriod = 12 * time.Hour
	purgeDelay  = time.Minute      // after startup, which has more urgent work
	purgeRetry  = 10 * time.Minute // after a failure
	purgePoll   = 20 * time.Millisecond
)

// purger removes deleted and overwritten data from all files. The reclaimer alone would leave small deletions on disk
// indefinitely. Such data can be in six places:
//
//   - Raft log entries, which the caller truncates first.
//   - The journal, which contains keys.
//   - Tables in which a newer value shadows it, and deletion markers, which contain keys. Only these tables are
//     rewritten (purge_scan.go, purge_tables.go).
//   - Write-ahead logs, including reused ones.
//   - The manifest, which contains the first and last key of every table since it was started.
//   - Obsolete tables that a backup or a snapshot is still reading.
type purger struct {
	s        *Store
	dropLogs func(context.Context) error
	damaged  func() []uint64
	requests chan chan error
	stopped  <-chan struct{}
	last     atomic.Int64  // when the last complete purge began, or the store was created, in Unix ms
	since    pebble.SeqNum // the first write that the last complete purge did not cover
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
	text, _ = readWhole(p.s.fs, p.s.path(purgedWritesFile)) // without it, the next purge examines all writes
	if since, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 56); err == nil {
		p.since = pebble.SeqNum(since)
	}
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
		rewritten, err := p.purge(ctx, requester == nil)
		if err == nil {
			err = p.s.writeFile(purgedFile, fmt.Sprintln(began.UnixMilli()))
		}
		least = purgeRetry
		if err == nil {
			p.last.Store(began.UnixMilli())
			p.s.log.Info("purged deleted data", "dir", p.s.dir, "rewritten_bytes", rewritten,
				"took", time.Since(began).Round(time.Millisecond))
		} else if ctx.Err() == nil {
			p.s.log.Error("cannot purge deleted data from the disk", "dir", p.s.dir, "error", err)
		}
		if requester != nil {
			requester <- err
		}
	}
}

// purge runs one purge, and returns how many bytes it rewrote. If paced is set, it pauses for as long as it works.
func (p *purger) purge(ctx context.Context, paced bool) (rewritten uint64, err error) {
	s := p.s
	if len(p.damaged()) > 0 {
		return 0, errors.New("a damaged file cannot be rewritten")
	}
	s.purging.Store(true)
	defer s.purging.Store(false)
	defer s.pacer.hurry()()
	if err := p.dropLogs(ctx); err != nil {
		return 0, fmt.Errorf("truncating the Raft logs: %w", err)
	}
	if err := s.clearJournal(); err != nil {
		return 0, err
	}
	tables := tablePurge{s: s, since: p.since}
	if tables.before, err = s.flushAll(ctx); err != nil {
		return 0, err
	}
	if tables.since > tables.before { // the file belongs to other data
		tables.since = 0
	}
	// A snapshot that arrives meanwhile can leave a virtual table in a window that is done.
	for again := true; again; again = s.hasVirtualTable(tables.before) {
		if err := tables.run(ctx, paced); err != nil {
			return 0, err
		}
		tables.since = math.MaxUint64
	}
	for _, step := range []func(context.Context) error{p.replaceManifest, s.replaceLogs, p.awaitObsoleteTables} {
		if err := step(ctx); err != nil {
			return 0, err
		}
	}
	if err := errors.Join(syncDir(s.fs, s.path(pebbleDir)), s.Err()); err != nil {
		return 0, err
	}
	p.since = tables.before
	return tables.rewritten, s.writeFile(purgedWritesFile, fmt.Sprintln(uint64(p.since)))
}

// flushAll writes the memtables to tables. These then hold all writes before the sequence number that it returns.
func (s *Store) flushAll(ctx context.Context) (pebble.SeqNum, error) {
	b := s.db.NewBatch()
	defer b.Close()
	s.mu.Lock()
	err := s.commit(b, true)
	s.mu.Unlock()
	if err != nil {
		return 0, err
	}
	return b.SeqNum(), s.flush(ctx)
}

// hasVirtualTable reports whether a virtual table has writes from before a sequence number.
func (s *Store) hasVirtualTable(before pebble.SeqNum) bool {
	levels, _ := s.db.SSTables() // fails only with options
	return slices.ContainsFunc(slices.Concat(levels...), func(t pebble.SSTableInfo) bool {
		return t.Virtual && t.SmallestSeqNum < before
	})
}

// replaceManifest makes Pebble start a new manifest, and deletes the earlier ones. Pebble has no API for that, so this
// causes manifest edits until Pebble switches; see MaxManifestFileSize.
func (p *purger) replaceManifest(ctx context.Context) error {
	// That takes as many edits as there are tables, so in a large store each flush adds many empty ones.
	var cuts [][]byte
	for i := range min(len(p.s.tables())/32, 255) {
		cuts = append(cuts, []byte{0, byte(i)})
	}
	defer p.s.cutTables(cuts)()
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
		if err := errors.Join(p.s.forceRewrite(unusedKeys), p.s.flush(ctx)); err != nil {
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
