package persistence

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// compactionPacer spreads compactions over time while the store is being written. At full speed, they take CPU cores
// from commands in bursts, which get longer as the store grows.
//
// Compactions work for a share of the time and pause for the rest. The pacer looks for the lowest share at which they
// keep up: the share grows while level 0 is deep, and shrinks while there is nothing to compact. The pauses stop
// altogether before the store counts as behind.
//
// Flushes pause in the same way, but only while writes are so slow that the next memtable cannot fill meanwhile.
type compactionPacer struct {
	pause  atomic.Int64 // for each millisecond of work, in ns
	urgent atomic.Int64 // callers who are waiting for a compaction
	slow   atomic.Bool  // a memtable takes longer than slowFill to fill

	share    float64 // of one CPU core, for all compactions together
	maxShare float64 // the number of compactions that may run at once
	memtable uint64  // its size
	written  uint64  // bytes written to the log at the last adjustment
	adjusted time.Time
}

const (
	minShare = 1.0 / 6 // enough for most loads, so that the pace rarely changes

	// How long the share takes to double or halve.
	slowGrowth = 20 * time.Second
	fastGrowth = 5 * time.Second
	shrinkage  = 10 * time.Second

	minWork = time.Millisecond     // the minimum work between two pauses
	maxWork = 5 * time.Millisecond // the most work that counts toward a pause; the rest was probably waiting

	slowFill = 15 * time.Second

	compactionWrites vfs.DiskWriteCategory = "pebble-compaction"
	flushWrites      vfs.DiskWriteCategory = "pebble-memtable-flush"
)

// adjust sets the pace from the store's current metrics. One goroutine at a time may call it.
func (p *compactionPacer) adjust(m *pebble.Metrics, now time.Time) {
	depth, running := m.Levels[0].Sublevels, float64(m.Compact.NumInProgress)
	elapsed := float64(min(now.Sub(p.adjusted), time.Second))
	switch {
	case depth > busySublevels:
		p.share *= math.Exp2(elapsed / float64(fastGrowth))
	case depth == busySublevels:
		p.share *= math.Exp2(elapsed / float64(slowGrowth))
	case running == 0:
		p.share /= math.Exp2(elapsed / float64(shrinkage))
	}
	p.share = min(max(p.share, minShare), max(p.maxShare, 2))

	pause := max(running, 1)/p.share - 1
	if idle := m.WAL.BytesIn == p.written; idle || pause < 0 || depth >= fewSublevels {
		pause = 0
	}
	p.pause.Store(int64(pause * float64(time.Millisecond)))
	p.slow.Store(float64(m.WAL.BytesIn-p.written)*float64(slowFill) < float64(p.memtable)*elapsed)
	p.written, p.adjusted = m.WAL.BytesIn, now
}

// hurry lets compactions run at full speed until the function that it returns is called.
func (p *compactionPacer) hurry() (done func()) {
	p.urgent.Add(1)
	return func() { p.urgent.Add(-1) }
}

// pauseAfter returns how long a compaction pauses after it has worked for some time.
func (p *compactionPacer) pauseAfter(work time.Duration) time.Duration {
	if p.urgent.Load() > 0 {
		return 0
	}
	return time.Duration(p.pause.Load()) * min(work, maxWork) / time.Millisecond
}

// compactionFile is a table that a compaction or a flush writes.
type compactionFile struct {
	vfs.File
	pacer   *compactionPacer
	flush   bool
	resumed time.Time
}

func (f *compactionFile) Write(b []byte) (int, error) {
	if work := time.Since(f.resumed); work >= minWork {
		if !f.flush || f.pacer.slow.Load() {
			time.Sleep(f.pacer.pauseAfter(work))
		}
		f.resumed = time.Now()
	}
	return f.File.Write(b)
}
