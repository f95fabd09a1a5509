//go:build linux

package chaos

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	startSpread      = 3 * time.Second // servers start at random times within this period
	formationTimeout = time.Minute     // from the end of the fault until the cluster is healthy
)

// runFormations repeatedly forms a cluster from empty servers, with one fault each time.
func (c *campaign) runFormations(ctx context.Context) error {
	c.formations = verdict{Checker: "one cluster", Of: "cluster formations"}
	c.load = newWorkload(ctx, c.history, nil, c.opt)
	defer c.load.http.CloseIdleConnections()
	setStatus, stop := c.startProgress()
	defer stop()
	over, cancel := c.faultPhase(ctx)
	defer cancel()
	var took []time.Duration
	c.forEachFault(ctx, over, setStatus, func(p *planner, i injection) {
		span := faultSpan{Fault: i.fault, Nodes: i.nodes, From: c.now()}
		if err := c.formCluster(ctx, p, i); err != nil && ctx.Err() == nil {
			c.formations.fail("cluster formation %d at %v, %v: %v",
				c.formations.Examined+1, span.From.Round(time.Millisecond), i, err)
		}
		c.formations.Examined++
		span.To = c.now()
		span.Whole = span.To
		took = append(took, span.To-span.From)
		c.withLock(func() { c.faults = append(c.faults, span) })
		c.sampleProcesses(ctx)
		c.destroyCluster()
	})
	c.formations.Note = "complete after " + newMeasure("", 0, took).summary()
	return context.Cause(ctx)
}

// formCluster starts all servers in a planned order and with planned delays, injects the fault into one of them, and
// waits until the cluster is healthy.
func (c *campaign) formCluster(ctx context.Context, p *planner, i injection) error {
	var starting sync.WaitGroup
	failed := make(chan error, len(c.top.specs)+1+len(i.cuts))
	for _, name := range p.pickNames(p.all, len(p.all)) {
		n, delay := c.nodes[name], p.between(0, startSpread)
		disturbed := name == i.nodes[0]
		if disturbed && i.fault == lateStart {
			delay = i.hold
		}
		c.joined[name] = true
		starting.Go(func() {
			sleep(ctx, delay)
			failed <- n.start()
			if disturbed && i.fault == killStarting {
				sleep(ctx, i.hold)
				n.kill()
				failed <- n.start()
			}
		})
	}
	if i.fault == cutStarting {
		for _, k := range i.cuts {
			failed <- c.net.dropPackets(cut{from: c.top.spec(k[0]), to: c.top.spec(k[1])})
		}
		sleep(ctx, i.hold)
		c.net.heal()
	}
	starting.Wait()
	close(failed)
	for err := range failed {
		if err != nil {
			return err
		}
	}
	if err := c.awaitHealthy(ctx, formationTimeout); err != nil {
		return err
	}
	return c.verifyOneCluster(ctx)
}

// verifyOneCluster checks that all core nodes report the same cluster ID and list every core node as active.
func (c *campaign) verifyOneCluster(ctx context.Context) error {
	var ids []string
	for _, name := range c.top.cores() {
		var s clusterState
		if err := c.load.call(ctx, c.top.spec(name), callTimeout, "GET", "/v1/cluster", "", &s); err != nil {
			return err
		}
		c.nodes[name].recordClusterID(s.Cluster)
		ids = append(ids, c.nodes[name].clusterIDs()...)
		if active := s.activeCores(); len(active) != len(c.top.cores()) {
			return fmt.Errorf("%s lists the core nodes %v, expected %v", name, active, c.top.cores())
		}
	}
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) != 1 {
		return fmt.Errorf("expected one cluster ID, found %v", ids)
	}
	return nil
}

// destroyCluster kills all servers and deletes their data directories.
func (c *campaign) destroyCluster() {
	for _, n := range c.nodes {
		n.kill()
		n.resetClusterIDs()
		if err := os.RemoveAll(n.data); err != nil {
			c.failf("%v", err)
		}
	}
}
