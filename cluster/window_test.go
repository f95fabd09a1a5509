package cluster

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// Disks and the network take no virtual time, so all of a write's latency comes from the window.
func TestWritesShareSyncsOnlyUnderSteadyLoad(t *testing.T) {
	const length = 10 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		var syncs atomic.Int64
		c := newCluster(t, 3, 3, 4, func(cfg *EngineConfig) {
			cfg.Window = length
			cfg.Failpoint = func(at Failpoint) bool {
				if at == BeforeAppend {
					syncs.Add(1)
				}
				return false
			}
		}).start()
		writeForASecond := func(writes int, maxLatency time.Duration) (syncsPerNode int64) {
			var all sync.WaitGroup
			syncs.Store(0)
			for i := range writes {
				shard := uint32(i % 4)
				leader := c.leader(shard)
				all.Go(func() {
					began := time.Now()
					if err := leader.put(shard, fmt.Sprint(i), "v"); err != nil || time.Since(began) > maxLatency {
						t.Errorf("write %d of %d took %v: %v", i, writes, time.Since(began), err)
					}
				})
				time.Sleep(time.Second / time.Duration(writes))
			}
			all.Wait()
			return syncs.Load() / 3
		}
		writeForASecond(100, 0)
		writeForASecond(500, 0) // a burst
		writeForASecond(500, 2*length)
		writeForASecond(500, 2*length)
		if got := writeForASecond(500, 2*length); got > 105 {
			t.Errorf("a node synced %d times in 100 windows", got)
		}
		before, _ := c.leader(0).engine.Status(1) // the group of shard 0
		writeForASecond(1000, 2*length)
		if after, _ := c.leader(0).engine.Status(1); after.Last-before.Last > 105 || after.Last == before.Last {
			t.Errorf("a shard appended %d entries in 100 windows", after.Last-before.Last)
		}
		time.Sleep(time.Second)
		writeForASecond(100, 0)
	})
}

// One account that sends large messages at its full rate causes over 200 writes a second.
func TestSingleNodeBatchesFromAHigherRate(t *testing.T) {
	for _, load := range []struct {
		perSecond, writes int
		wantDelay         bool
	}{{500, 1500, false}, {1000, 950, true}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, 1, 1, 1, func(cfg *EngineConfig) { cfg.Window = 10 * time.Millisecond }).start()
			node := c.leader(0)
			var all sync.WaitGroup
			var delayed atomic.Bool
			for i := range load.writes {
				all.Go(func() {
					began := time.Now()
					if err := node.put(0, fmt.Sprint(i), "v"); err != nil {
						t.Error(err)
					}
					delayed.CompareAndSwap(false, time.Since(began) > 0)
				})
				time.Sleep(time.Second / time.Duration(load.perSecond))
			}
			if all.Wait(); delayed.Load() != load.wantDelay {
				t.Errorf("at %d writes a second, delayed is %v", load.perSecond, delayed.Load())
			}
		})
	}
}

func TestSingleNodeStretchesWindowsThatWouldNotFillABatch(t *testing.T) {
	const length = 10 * time.Millisecond
	for perSecond, want := range map[time.Duration]time.Duration{1000: 2 * length, 4000: length} {
		w, now := newWindow(length, nil), time.Now()
		w.useSingleNodeLimits()
		for range 2 * perSecond {
			w.writes, now = w.writes+1, now.Add(time.Second/perSecond)
			w.beginTurn(now)
		}
		if got, _ := w.limits(now); got != want {
			t.Errorf("%d writes a second: windows of %v, want %v", perSecond, got, want)
		}
	}
}

func TestBulkWritesDoNotStartWindows(t *testing.T) {
	for _, isBulk := range []bool{false, true} {
		var bulk uint64
		w, now := newWindow(10*time.Millisecond, func() uint64 { return bulk }), time.Now()
		for range 2000 {
			if w.writes++; isBulk {
				bulk++
			}
			now = now.Add(time.Millisecond)
			w.beginTurn(now)
		}
		if batches := !w.turnAt.IsZero(); batches == isBulk {
			t.Errorf("with bulk writes %v, batching is %v", isBulk, batches)
		}
	}
}

func TestSaturationStretchesWindows(t *testing.T) {
	const length = 10 * time.Millisecond
	for _, c := range []struct {
		perSecond time.Duration
		saturated bool
		want      time.Duration
	}{{100, true, 0}, {400, true, length}, {1000, false, length}, {1000, true, 2 * length}} {
		w, now := newWindow(length, nil), time.Now()
		w.saturated = func() bool { return c.saturated }
		for range 2000 {
			w.writes, now = w.writes+1, now.Add(time.Second/c.perSecond)
			w.beginTurn(now)
		}
		if got, _ := w.limits(now); got != c.want {
			t.Errorf("%d writes a second, saturated %v: windows of %v, want %v", c.perSecond, c.saturated, got, c.want)
		}
		if got, _ := w.limits(now.Add(time.Second)); got != 0 {
			t.Errorf("%d writes a second: windows of %v after the writes have stopped", c.perSecond, got)
		}
	}
}
