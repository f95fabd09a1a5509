package edge_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
)

// stallingUplink can hold up the edge node's timers, which looks to it like a pause of its process.
type stallingUplink struct{ stall atomic.Int64 }

func (*stallingUplink) Up(*link.Up) error { return nil }

func (u *stallingUplink) Beat(*link.Beat) { time.Sleep(time.Duration(u.stall.Swap(0))) }

func TestThawedNodeDropsTheBacklogOfOtherNodes(t *testing.T) {
	for name, c := range map[string]struct {
		from    string
		pause   time.Duration
		dropped int64
	}{
		"long pause":   {"n2", 14 * time.Second, 1},
		"short pause":  {"n2", 4 * time.Second, 0},
		"its own core": {"n1", 14 * time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			const term = 1 << 40
			w := bubble(t)
			end := w.edge.Core()
			up := &stallingUplink{}
			end.LinkUp(up, 1)
			beat := func() {
				end.Beat(&link.Beat{Epoch: 1, Shards: []uint32{0}, Terms: []uint64{term}})
				synctest.Wait()
			}
			beat()
			up.stall.Store(int64(c.pause))
			time.Sleep(c.pause)

			before := w.edge.Stats()
			end.Down(&link.Down{Node: c.from, Term: term, Body: &link.Down_Change{Change: &link.Change{}}})
			synctest.Wait()
			if dropped := w.edge.Stats().Stale - before.Stale; dropped != c.dropped {
				t.Errorf("%s: %d changes were dropped, want %d", name, dropped, c.dropped)
			}
			for range 5 {
				beat()
				time.Sleep(time.Second)
			}
			if announced := w.edge.Stats().Announced - before.Announced; announced != c.dropped {
				t.Errorf("%s: the shard was announced %d more times, want %d", name, announced, c.dropped)
			}
		})
	}
}
