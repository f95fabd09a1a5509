package cluster

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

const (
	plentyFree = 10 << 30
	lowFree    = 2 * hardFloor
	fullFree   = hardFloor - 1
)

// clusterWithDisks starts n nodes of one shard, and returns the free bytes of each by its ID.
func clusterWithDisks(t *testing.T, n int) (*testCluster, []atomic.Uint64) {
	free := make([]atomic.Uint64, n+1)
	c := newCluster(t, n, n, 1, nil)
	for _, node := range c.nodes {
		free[node.id].Store(plentyFree)
		node.config = func(cfg *EngineConfig) {
			cfg.Tick = 20 * time.Millisecond
			cfg.FreeSpace = func() (uint64, bool) {
				left := free[node.id].Load()
				return left, left < 1<<30
			}
		}
	}
	return c.start(), free
}

func TestLowDiskTakesProposalsUntilItIsFull(t *testing.T) {
	c, free := clusterWithDisks(t, 1)
	n := c.leader(0)
	free[1].Store(lowFree)
	wait.Until(t, "low", func() bool { return n.engine.LowOnSpace(0) })
	if err := n.put(0, "k", "v"); err != nil {
		t.Errorf("on a low disk: %v", err)
	}
	free[1].Store(fullFree)
	wait.Until(t, "full", func() bool { return errors.Is(n.put(0, "k", "w"), ErrNoRoom) })
	free[1].Store(plentyFree)
	wait.Until(t, "recovered", func() bool { return !n.engine.LowOnSpace(0) && n.put(0, "k", "x") == nil })
}

func TestFullFollowerStoresNothingUntilItHasSpace(t *testing.T) {
	c, free := clusterWithDisks(t, 3)
	full, writes := c.nodes[0], 0
	free[full.id].Store(fullFree)
	wait.Until(t, "replication pauses", func() bool {
		var spares bool
		_ = full.engine.call(func() error { spares = full.engine.host.sparesDisk; return nil })
		return spares
	})
	c.leader(0, full)
	wait.Until(t, "a write that the full node does not store", func() bool {
		key := fmt.Sprint("k", writes) // it does store the first entries of a new leader
		writes++
		c.put(0, key, "v")
		c.put(0, "k", key)
		var deferred bool
		_ = full.engine.call(func() error { deferred = !full.engine.host.groups[1].unwritten.empty(); return nil })
		return deferred && full.get(0, key) != "v"
	})
	c.put(0, "k", "v")
	free[full.id].Store(plentyFree)
	wait.Until(t, "it catches up", func() bool { return full.get(0, "k") == "v" })
}

func TestLeaderKnowsOfLowFollowers(t *testing.T) {
	s, _ := writer(t)
	expect := func(want bool, when string) {
		t.Helper()
		s.run(2*time.Second, func() bool { return false })
		if g := s.hosts[1].groups[1]; !g.leading || g.needsLowFollower() != want {
			t.Errorf("%s: leads %v, needs a low follower %v", when, g.leading, !want)
		}
	}
	s.hosts[2].Refuse("low")
	expect(false, "one of three is low")
	s.hosts[3].Refuse("low")
	expect(true, "two are low")
	s.hosts[3].Refuse("")
	expect(false, "one has recovered")
	s.die(3)
	expect(true, "one is low and one is dead")
	s.hosts[2].Refuse("")
	expect(false, "one is dead")
}
