//go:build linux

package chaos

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"
)

const rebuildTimeout = 3 * time.Minute // until lost replicas have been rebuilt

// startProgress updates the progress bar until stop is called. setStatus sets the text beside the bar.
func (c *campaign) startProgress() (setStatus func(string), stop func()) {
	begin := time.Now()
	what := "warming up"
	stopping := make(chan struct{})
	var bar sync.WaitGroup
	bar.Go(func() {
		for {
			select {
			case <-stopping:
				return
			case <-time.After(pollInterval):
				c.withLock(func() {
					part := float64(time.Since(begin)) / float64(c.opt.Length)
					if c.opt.Faults > 0 {
						part = float64(c.injected) / float64(c.opt.Faults)
					}
					c.showProgress(part, fmt.Sprintf("%s  %d faults  %s", c.scenario.Name, c.injected, what))
				})
			}
		}
	})
	return func(s string) { c.withLock(func() { what = s }) }, func() {
		close(stopping)
		bar.Wait()
	}
}

// faultPhase returns a context that ends when no new fault should start.
func (c *campaign) faultPhase(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.opt.Faults > 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.opt.Length)
}

// forEachFault calls inject for each fault of the plan, until over ends or Options.Faults is reached. It injects at
// least one fault.
func (c *campaign) forEachFault(ctx, over context.Context, setStatus func(string), inject func(*planner, injection)) {
	plan := newPlanner(c.opt.Seed, c.enabledFaults, c.top, c.opt.Length/3)
	for wait := ctx; wait.Err() == nil && (c.opt.Faults == 0 || c.injected < c.opt.Faults); wait = over {
		after, i := plan.next()
		if hold := cmp.Or(c.opt.Hold, min(c.scenario.holds[i.fault], plan.maxHold)); hold > 0 && i.hold > 0 {
			i.hold = hold
		}
		setStatus("")
		if !sleep(wait, after) {
			break
		}
		if i.fault == killEdge {
			i.nodes = []string{edgeWithUsers(i.nodes[0], plan.edges, c.people)}
		}
		setStatus(i.String())
		c.log(i.String())
		inject(plan, i)
		c.withLock(func() { c.injected++ })
	}
}

// runNemesis injects the plan's faults, one at a time, while the workload runs.
func (c *campaign) runNemesis(ctx context.Context) {
	setStatus, stop := c.startProgress()
	defer stop()
	over, cancel := c.faultPhase(ctx)
	defer cancel()
	c.growCluster(over)
	c.forEachFault(ctx, over, setStatus, func(_ *planner, i injection) {
		c.inject(ctx, i)
		c.sampleProcesses(ctx)
	})
	if c.top.grow {
		c.shrinkCluster(ctx)
	}
}

// awaitRecovery waits until the cluster is healthy again after a fault, and records a violation if it times out.
func (c *campaign) awaitRecovery(ctx context.Context, i injection) {
	limit := c.opt.Settle
	if i.fault == wipe || i.fault == drainCore {
		limit = rebuildTimeout
	}
	if err := c.awaitHealthy(ctx, limit); err != nil && ctx.Err() == nil {
		c.failf("the cluster has not recovered %v after %v: %v", limit, i, err)
	}
}
