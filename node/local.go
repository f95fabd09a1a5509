package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"muster/cluster/meta"
)

// Cluster is nodes of one cluster that run in this process.
type Cluster []*Node

// StartCluster starts nodes that are called n1, n2 and so on. They have the same settings but for names, ports and
// directories, which are below cfg.Data. It returns when they serve and hold all replicas that they should, so that of
// three any one can be lost.
func StartCluster(ctx context.Context, size int, cfg Config) (Cluster, error) {
	cfg.complete() // all have the same keys
	if cfg.Bind == "" {
		cfg.Bind = "127.0.0.1"
	}
	nodes, errs := make(Cluster, size), make([]error, size)
	start := func(i int) {
		own := cfg
		own.NodeName = fmt.Sprint("n", i+1)
		if cfg.Data != "" {
			own.Data = filepath.Join(cfg.Data, own.NodeName)
		}
		nodes[i], errs[i] = Start(ctx, own)
	}
	start(0)
	if errs[0] == nil {
		cfg.Join = []string{nodes[0].Gossip()}
		var joining sync.WaitGroup
		for i := 1; i < size; i++ {
			joining.Go(func() { start(i) })
		}
		joining.Wait()
	}
	err := errors.Join(errs...)
	if err == nil {
		err = nodes.ready(ctx)
	}
	if err != nil {
		nodes.Stop()
		return nil, err
	}
	return nodes, nil
}

// Stop stops all nodes that still run.
func (c Cluster) Stop() {
	var stopping sync.WaitGroup
	for _, n := range c {
		if n != nil {
			stopping.Go(n.Stop)
		}
	}
	stopping.Wait()
}

// voters is how many replicas of a shard cluster/meta wants.
const voters = 3

// ready waits until all nodes serve, and each group has as many voters as it should.
func (c Cluster) ready(ctx context.Context) error {
	for _, n := range c {
		if err := n.Ready(ctx); err != nil {
			return err
		}
	}
	few := func(s meta.ShardView) bool { return s.Leader == 0 || len(s.Voters) < min(len(c), voters) }
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		view, err := c[0].members.Meta().View(ctx)
		if err == nil && !slices.ContainsFunc(view.Shards, few) {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("the cluster does not have all its replicas yet: %w", errors.Join(ctx.Err(), err))
		}
	}
}
