//go:build linux

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"muster/actors/link"
)

// compareReplicas polls the core nodes for the hashes of their replicas until all voters of each group have reported
// the same index, and then compares the hashes.
func (c *campaign) compareReplicas(ctx context.Context) verdict {
	c.showProgress(1, c.scenario.Name+"  comparing replicas")
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle+departureLimit) // grace periods may still be running
	defer cancel()
	var reports []replica
	for {
		for _, name := range c.top.cores() {
			if c.joined[name] {
				reports = append(reports, c.fetchReplicas(ctx, name)...)
			}
		}
		if len(reports) > 0 && len(uncomparedGroups(reports)) == 0 || !sleep(ctx, probeInterval) {
			return checkReplicas(reports, link.Shards+1)
		}
	}
}

// setCopies changes the number of each shard's voters, and waits until the cluster reports that it has them.
func (c *campaign) setCopies(ctx context.Context, copies int) error {
	ctx, cancel := context.WithTimeout(ctx, rebuildTimeout)
	defer cancel()
	core := c.top.spec(c.top.cores()[0])
	path := fmt.Sprint("/v1/cluster/copies?count=", copies)
	if err := c.load.call(ctx, core, startTimeout, http.MethodPost, path, "", nil); err != nil {
		return err
	}
	for sleep(ctx, time.Second) {
		if s, err := c.fetchClusterState(ctx); err == nil && s.Survives.Nodes == copies/2 {
			return nil
		}
	}
	return fmt.Errorf("the shards did not get %d copies: %w", copies, ctx.Err())
}

// fetchReplicas returns a core node's replica reports, or nil if it does not respond.
func (c *campaign) fetchReplicas(ctx context.Context, name string) []replica {
	var doc struct{ Replicas []replica }
	if c.load.call(ctx, c.top.spec(name), 10*callTimeout, http.MethodGet, "/v1/cluster/replicas", "", &doc) != nil {
		return nil
	}
	for i := range doc.Replicas {
		doc.Replicas[i].node = name
	}
	return doc.Replicas
}
