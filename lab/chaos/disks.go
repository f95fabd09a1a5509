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

// syncFile tells a server by how much longer a sync is to take.
func (c *campaign) syncFile(name string) string { return filepath.Join(c.dir, name+".sync") }

// slowDisks has the disks of cores be slow: of all, as shared storage is on a bad day, or of one, which is to lead
// nothing then.
func (c *campaign) slowDisks(ctx context.Context, i injection) error {
	c.atRest(ctx)
	before := c.failovers(ctx, nil)
	for _, name := range i.nodes {
		if err := os.WriteFile(c.syncFile(name), []byte(slowSync), 0o600); err != nil {
			return err
		}
		defer os.Remove(c.syncFile(name))
	}
	pause(ctx, i.hold)
	if n := c.failovers(ctx, nil) - before; n > 0 {
		c.wrong("%.0f shards lost their leader because of slow disks", n)
	}
	if i.fault != slowDisk {
		return nil
	}
	s, err := c.clusterState(ctx)
	leads := 0
	for _, shard := range s.Shards {
		if shard.Leader == i.nodes[0] {
			leads++
		}
	}
	if leads > 0 {
		c.wrong("%s leads %d shards, though its disk is slow and others are not", i.nodes[0], leads)
	}
	return err
}

// atRest waits until leaderships are where they are to stay: one that is on its way when something breaks may be lost.
func (c *campaign) atRest(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for before := []string(nil); ; {
		var leaders []string
		if s, err := c.clusterState(ctx); err == nil {
			for _, shard := range s.Shards {
				leaders = append(leaders, shard.Leader)
			}
		}
		if len(leaders) > 0 && slices.Equal(leaders, before) || !pause(ctx, 2*time.Second) {
			return
		}
		before = leaders
	}
}
