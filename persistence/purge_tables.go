package persistence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// maxRounds bounds the scans of one window. It takes two, or a few more if other compactions interfere.
	maxRounds = 20
	// A section is the rows of a group whose inner keys have the first three bytes in common, which roughly means one
	// kind of row.
	sectionPrefix = groupPrefix + 1 + 3
	// A section that fills this fraction of a table gets tables of its own.
	sectionDivisor = 64
)

// allKeys includes every key of the store, and unusedKeys none.
var (
	allKeys    = span{[]byte{spaceStore}, []byte{0xff}}
	unusedKeys = span{[]byte{0}, []byte{spaceStore}}
)

// tablePurge removes dead data from the tables, one window of the key space at a time.
type tablePurge struct {
	s             *Store
	since, before pebble.SeqNum // as in scan
	rewritten     uint64        // the size of the ranges that held dead data
}

// run purges all windows. If paced is set, it pauses for as long as it works.
func (p *tablePurge) run(ctx context.Context, paced bool) error {
	for from := allKeys.from; !bytes.Equal(from, allKeys.to); {
		began := time.Now()
		window, err := p.nextWindow(from)
		if err != nil {
			return err
		}
		if err := p.purgeWindow(ctx, window); err != nil {
			return err
		}
		for paced && sleep(ctx, time.Since(began)) && p.s.db.Metrics().Levels[0].Sublevels >= manySublevels {
			began = time.Now().Add(-time.Second)
		}
		from = window.to
	}
	return nil
}

// nextWindow returns the window that starts at from. It covers as many tables as fit in one compaction.
func (p *tablePurge) nextWindow(from []byte) (span, error) {
	levels, err := p.s.db.SSTables(pebble.WithKeyRangeFilter(from, allKeys.to))
	if err != nil {
		return span{}, err
	}
	free, _ := p.s.FreeSpace()
	var size uint64
	for _, t := range levels[len(levels)-1] {
		if size > min(uint64(12*p.s.o.Memtable), free/6) { // the higher levels add up to a third
			return span{from, t.Smallest.UserKey}, nil
		}
		size += t.Size
	}
	return span{from, allKeys.to}, nil
}

// purgeWindow rewrites the dead data of a window until a scan finds none. The result therefore does not depend on which
// tables Pebble picks for a compaction, or on what its own compactions move meanwhile.
func (p *tablePurge) purgeWindow(ctx context.Context, window span) error {
	c := scan{s: p.s, window: window, since: p.since, before: p.before}
	var dead []deadRange
	var err error
	for range maxRounds {
		dead, err = p.scanWindow(ctx, &c)
		if errors.Is(err, fs.ErrNotExist) { // compacted meanwhile
			continue
		}
		if err != nil || len(dead) == 0 {
			return err
		}
		if err := p.rewrite(ctx, dead); err != nil {
			return err
		}
	}
	if err != nil {
		return fmt.Errorf("tables keep vanishing during the scan: %w", err)
	}
	return fmt.Errorf("compactions keep missing deleted data in %d ranges", len(dead))
}

func (p *tablePurge) scanWindow(ctx context.Context, c *scan) ([]deadRange, error) {
	pin, err := p.s.db.NewIter(nil) // keeps the current tables from being deleted
	if err != nil {
		return nil, err
	}
	defer pin.Close()
	levels, err := p.s.db.SSTables(pebble.WithKeyRangeFilter(c.window.from, c.window.to))
	if err != nil {
		return nil, err
	}
	// The first scan covers writes made since the purge began too, because they may have replaced an earlier write to
	// the same key. Later scans ignore further writes, or a busy store would never be done.
	if c.horizon == 0 {
		for _, t := range slices.Concat(levels...) {
			c.horizon = max(c.horizon, t.LargestSeqNum+1)
		}
	}
	return c.run(ctx, levels)
}

// rewrite compacts the ranges down to the lowest level.
//
// A table of a higher level spans many of the lowest, and Pebble would rewrite them all. So the tables are cut at the
// ends of each range on their way down, and the parts outside stay behind.
func (p *tablePurge) rewrite(ctx context.Context, dead []deadRange) error {
	var cuts [][]byte
	var forced []span
	var size uint64
	for _, d := range dead {
		sections, err := p.sectionCuts(d.span)
		estimate, sizeErr := p.s.db.EstimateDiskUsage(d.from, d.to)
		if err := errors.Join(err, sizeErr); err != nil {
			return err
		}
		cuts = append(append(append(cuts, d.from), sections...), d.to)
		forced, size = append(forced, span{d.from, d.deadTo}), size+estimate
	}
	if free, _ := p.s.FreeSpace(); free <= size+uint64(p.s.o.Memtable) { // a compaction writes before it deletes
		return errors.New("there is not enough free disk space for a compaction")
	}
	p.rewritten += size
	defer p.s.cutTables(cuts)()
	if err := p.s.forceRewrite(forced...); err != nil {
		return err
	}
	for _, s := range forced {
		if err := p.s.db.Compact(ctx, s.from, s.to, false); err != nil {
			return err
		}
	}
	return nil
}

// sectionCuts returns the bounds of the large sections within s, in order. Every purge finds dead data in each active
// group's log, timers and queues. Cutting there keeps these few rows apart from the bulk, so that the next purge
// rewrites a small table for them.
func (p *tablePurge) sectionCuts(s span) (cuts [][]byte, err error) {
	it, err := p.s.db.NewIter(&pebble.IterOptions{LowerBound: s.from, UpperBound: s.to})
	if err != nil {
		return nil, err
	}
	defer it.Close()
	for ok := it.First(); ok; {
		section := prefixSpan(it.Key()[:min(len(it.Key()), sectionPrefix)]).intersect(s)
		if len(it.Key()) < sectionPrefix {
			section.to = successor(it.Key())
		}
		size, err := p.s.db.EstimateDiskUsage(section.from, section.to)
		if err != nil {
			return nil, err
		}
		if int64(size) >= max(p.s.limits.tableSize/sectionDivisor, 32<<10) { // estimates count whole blocks
			cuts = append(cuts, section.from, section.to)
		}
		ok = it.SeekGE(section.to)
	}
	return cuts, it.Error()
}

// prefixSpan returns the span of the keys that start with prefix, which must have a byte below 0xff.
func prefixSpan(prefix []byte) span {
	to := bytes.Clone(prefix)
	for to[len(to)-1] == 0xff {
		to = to[:len(to)-1]
	}
	to[len(to)-1]++
	return span{bytes.Clone(prefix), to}
}

// forceRewrite makes the next compaction of the spans rewrite every table in them. Otherwise Pebble would skip the
// lowest level, and move a table that overlaps no other. It deletes the range keys there, of which the store has none.
func (s *Store) forceRewrite(spans ...span) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.db.NewBatch()
	defer b.Close()
	for _, sp := range spans {
		if err := b.RangeKeyDelete(sp.from, sp.to, nil); err != nil {
			return err
		}
	}
	return s.commit(b, false)
}
