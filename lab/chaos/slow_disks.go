//go:build linux

package chaos

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const slowSync = "400ms"

// syncFile returns the path of the file from which a server reads the delay to add to each sync.
func (c *campaign) syncFile(name string) string { return filepath.Join(c.dir, name+".sync") }

// slowDownDisks delays the syncs of all core nodes, as degraded shared storage would, or of one. No failover may
// result, and a single slow node must hand over all of its leaderships.
func (c *campaign) slowDownDisks(ctx context.Context, i injection) error {
	c.awaitStableLeaders(ctx)
	before := c.countFailovers(ctx)
	for _, name := range i.nodes {
		if err := os.WriteFile(c.syncFile(name), []byte(slowSync), 0o600); err != nil {
			return err
		}
		defer os.Remove(c.syncFile(name))
	}
	sleep(ctx, i.hold)
	if n := c.countFailovers(ctx) - before; n > 0 {
		c.failf("%.0f shards lost their leader because of slow disks", n)
	}
	if i.fault != slowDisk {
		return nil
	}
	s, err := c.fetchClusterState(ctx)
	leads := 0
	for _, shard := range s.Shards {
		if shard.Leader == i.nodes[0] {
			leads++
		}
	}
	if leads > 0 {
		c.failf("%s leads %d shards, though its disk is slow and others are not", i.nodes[0], leads)
	}
	return err
}

// awaitStableLeaders waits until leaders stop moving. A fault during a leadership transfer could cause a failover.
func (c *campaign) awaitStableLeaders(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for before := []string(nil); ; {
		var leaders []string
		if s, err := c.fetchClusterState(ctx); err == nil {
			for _, shard := range s.Shards {
				leaders = append(leaders, shard.Leader)
			}
		}
		if len(leaders) > 0 && slices.Equal(leaders, before) || !sleep(ctx, 2*time.Second) {
			return
		}
		before = leaders
	}
}
