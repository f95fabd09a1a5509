package cluster

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"muster/test/testkit/virtualtime"
)

// Disks and the network take no virtual time, so all of a write's latency comes from the window.
func TestOnlyTheWindowDelaysWrites(t *testing.T) {
	const writes, shards = 2000, 4 // in one second
	for _, nodes := range []int{1, 3} {
		for _, window := range []time.Duration{0, 10 * time.Millisecond} {
			virtualtime.Test(t, func(t *testing.T) {
				var syncs atomic.Int64
				c := newCluster(t, nodes, nodes, shards, func(cfg *EngineConfig) {
					cfg.Window = window
					cfg.Failpoint = func(at Failpoint) bool {
						if at == BeforeAppend {
							syncs.Add(1)
						}
						return false
					}
				}).start()
				for shard := range uint32(shards) {
					c.leader(shard)
				}
				syncs.Store(0)
				var all sync.WaitGroup
				for i := range writes {
					shard := uint32(i % shards)
					leader := c.leader(shard)
					all.Go(func() {
						began := time.Now()
						err := leader.put(shard, fmt.Sprint(i), "v")
						if took := time.Since(began); err != nil || took > window {
							t.Errorf("%d nodes, window %v: write %d took %v: %v", nodes, window, i, took, err)
						}
					})
					time.Sleep(time.Second / writes)
				}
				all.Wait()
				if each := syncs.Load() / int64(nodes); window > 0 && each > 102 {
					t.Errorf("each of %d nodes synced %d times in 100 windows", nodes, each)
				}
			})
		}
	}
}
