package persistence

import (
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// Pebble writes to memory, flushes that to files of level 0, and compacts these into the levels below. Where writes
// come faster than that it holds them up, for seconds at a time. Long before, Behind says so, and the caller can refuse
// what is new while there is still room for what it has taken already. Others' entries must wait only when it is far
// behind: their leaders refuse what is new by then, if their own disks are no better.
const (
	stopMemtables = 4  // Pebble holds writes up from so many full ones on
	stopOverlaps  = 22 // and from so many files over each other in level 0: each makes reads slower
	manyMemtables = 3
	manyOverlaps  = 10
	fewOverlaps   = 8 // with which the store is not behind any more
	farOverlaps   = 14
	earlyHelp     = 6 // a second compaction runs from so many on

	snapshotYields = time.Second // at most: under steady load a replica must still catch up
)

// pressure notes how far behind the store is.
type pressure struct {
	behind  bool // as said last, and far
	far     bool
	ingests atomic.Bool // since all was flushed last
	holding atomic.Bool
	holds   atomic.Uint64 // how often Pebble held writes up
	held    atomic.Int64  // for how long, ns
	since   time.Time     // of the hold under way
}

func (p *pressure) options(o *pebble.Options) {
	o.MemTableStopWritesThreshold, o.L0StopWritesThreshold = stopMemtables, stopOverlaps
	o.CompactionConcurrencyRange = func() (int, int) { return 1, 2 }
	o.Experimental.L0CompactionConcurrency = earlyHelp
	o.EventListener.WriteStallBegin = func(pebble.WriteStallBeginInfo) { // one at a time
		p.holds.Add(1)
		p.since = time.Now()
		p.holding.Store(true)
	}
	o.EventListener.WriteStallEnd = func() {
		p.held.Add(int64(time.Since(p.since)))
		p.holding.Store(false)
	}
}

// Behind says that the disk does not keep up with what is written, and whether so far that Pebble holds writes up soon.
// It may have to wait for the disk. One goroutine at a time may ask.
// It also adjusts the pace of compactions, so a store that serves commands must be asked regularly.
func (s *Store) Behind() (behind, far bool) {
	m := s.db.Metrics()
	s.pacer.adjust(m, time.Now())
	// not their number: small ones wait for others
	over, memtables := m.Levels[0].Sublevels, m.MemTable.Size/uint64(s.o.Memtable)
	p := &s.pressure
	if m.MemTable.Count == 1 {
		p.ingests.Store(false)
	} else if p.ingests.Load() && memtables > 0 {
		memtables-- // each snapshot ends one, however empty, and two may come at once
	}
	p.behind = memtables >= manyMemtables || over >= manyOverlaps || over > fewOverlaps && p.behind
	p.far = over >= farOverlaps || over > manyOverlaps && p.far // full memtables pass sooner than what waits for them
	return p.behind, p.far
}

// awaitCompactions has a snapshot wait while level 0 is deep. Each one adds to that, however small it is, and cancels
// the compactions that it overlaps: a row of them would put the store behind, and have commands refused.
func (s *Store) awaitCompactions() {
	defer s.pacer.hurry()()
	end := time.Now().Add(snapshotYields)
	for s.db.Metrics().Levels[0].Sublevels >= earlyHelp && time.Now().Before(end) {
		time.Sleep(10 * time.Millisecond)
	}
}

// Holding says that writes are being held up because the disk does not keep up: it works all the same.
func (s *Store) Holding() bool { return s.pressure.holding.Load() }

// Held says how often and for how long writes were held up because the disk did not keep up.
func (s *Store) Held() (times uint64, took time.Duration) {
	return s.pressure.holds.Load(), time.Duration(s.pressure.held.Load())
}
