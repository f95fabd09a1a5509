package persistence

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/test/testkit/virtualtime"
)

// slowTables is a file system on which each write to a table takes minWork of virtual time.
type slowTables struct {
	vfs.FS
	writes atomic.Int64
}

type slowTable struct {
	vfs.File
	fs *slowTables
}

func (fs *slowTables) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.Create(name, category)
	if err != nil || !strings.HasSuffix(name, ".sst") {
		return f, err
	}
	return slowTable{f, fs}, nil
}

func (f slowTable) Write(b []byte) (int, error) {
	f.fs.writes.Add(1)
	<-time.After(minWork)
	return f.File.Write(b)
}

func TestCompactionsPauseOnlyWhileTheStoreIsWritten(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*Store)
		paced  bool
	}{
		"written": {func(*Store) {}, true},
		"idle":    {func(s *Store) { s.Behind() }, false},
		"hurried": {func(s *Store) { s.pacer.hurry() }, false},
	} {
		virtualtime.Test(t, func(t *testing.T) {
			fs, rng := &slowTables{FS: vfs.NewMem()}, rand.New(rand.NewPCG(1, 2))
			s, err := Open("data", small(fs))
			must := func(err error) {
				if err != nil {
					t.Fatal(err)
				}
			}
			must(err)
			defer func() { must(s.Close()) }()
			writeTable := func() {
				for i := range 100 {
					must(s.db.Set(fmt.Appendf(nil, "\x08%03d", i), []byte(noise(rng, 1000)), nil))
				}
				must(s.db.Flush())
			}
			compact := func() { must(s.db.Compact(background, []byte{0}, []byte{9}, false)) }
			writeTable()
			compact()
			writeTable()

			s.Behind()
			c.before(s)
			begun, writes := time.Now(), fs.writes.Load()
			compact()
			work := time.Duration(fs.writes.Load()-writes) * minWork
			if took := time.Since(begun); work == 0 || (took > 2*work) != c.paced {
				t.Errorf("%s: a compaction took %v for %v of work", name, took, work)
			}
		})
	}
}

// TestPacedCompactionsKeepUp simulates a store whose compactions need a share of a CPU core. Each sublevel of level 0
// stands for two seconds of writes.
func TestPacedCompactionsKeepUp(t *testing.T) {
	const tick = 100 * time.Millisecond
	for _, need := range []float64{0.05, 0.3, 0.5, 0.9} {
		var p compactionPacer
		var m pebble.Metrics
		depth, unpaced := 0.0, 0
		for i := range 6000 {
			m.WAL.BytesIn++
			m.Levels[0].Sublevels, m.Compact.NumInProgress = int32(depth), min(int64(depth/3), 1)
			p.adjust(&m, time.Unix(0, 0).Add(time.Duration(i)*tick))
			speed := float64(m.Compact.NumInProgress) * minWork.Seconds() / (minWork + p.pauseAfter(minWork)).Seconds()
			if depth += (1 - speed/need) * tick.Seconds() / 2; depth >= fewSublevels+1 {
				t.Fatalf("need %v: level 0 has %.1f sublevels after %d ticks", need, depth, i)
			}
			if depth >= fewSublevels && i > 600 {
				unpaced++
			}
		}
		if unpaced > 0 {
			t.Errorf("need %v: the pace was too slow for %d ticks after the first minute", need, unpaced)
		}
	}
}

func TestFlushesPauseOnlyWhileWritesAreSlow(t *testing.T) {
	for name, c := range map[string]struct {
		bytes  int // written within a second
		waited bool
		paced  bool
	}{
		"slow writes": {100, false, true},
		"fast writes": {10_000, false, false},
		"a waiter":    {100, true, false},
	} {
		virtualtime.Test(t, func(t *testing.T) {
			must := func(err error) {
				if err != nil {
					t.Fatal(err)
				}
			}
			fs, rng := &slowTables{FS: vfs.NewMem()}, rand.New(rand.NewPCG(1, 2))
			s, err := Open("data", small(fs))
			must(err)
			defer func() { must(s.Close()) }()
			s.pacer.memtable = 100_000
			for i := range 50 {
				must(s.db.Set(fmt.Appendf(nil, "\x08%03d", i), []byte(noise(rng, 1000)), nil))
			}
			s.Behind()
			time.Sleep(time.Second)
			must(s.db.Set([]byte("\x08last"), make([]byte, c.bytes), nil))
			s.Behind()

			begun, writes := time.Now(), fs.writes.Load()
			if c.waited {
				must(s.flush(background))
			} else {
				must(s.db.Flush())
			}
			work := time.Duration(fs.writes.Load()-writes) * minWork
			if took := time.Since(begun); work == 0 || (took > 2*work) != c.paced {
				t.Errorf("%s: a flush took %v for %v of work", name, took, work)
			}
		})
	}
}
