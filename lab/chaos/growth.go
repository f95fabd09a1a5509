//go:build linux

package chaos

import (
	"cmp"
	"context"
	"time"
)

const joinInterval = 5 * time.Second

// growCluster starts the remaining core nodes of a growing cluster. It then gives the first node --join like the
// others, because that node would otherwise form a new cluster if it restarted without its data.
func (c *campaign) growCluster(ctx context.Context) {
	for _, p := range c.top.specs {
		if c.joined[p.name] || !sleep(ctx, joinInterval) {
			continue
		}
		c.log("join " + p.name)
		from := c.now()
		if err := c.launch(ctx, []nodeSpec{p}); err != nil {
			c.failf("%s failed to join: %v", p.name, err)
		}
		c.withLock(func() {
			c.faults = append(c.faults, faultSpan{Fault: join, Nodes: []string{p.name}, From: from, To: c.now()})
		})
	}
	if c.top.grow {
		c.top.grown = true
		first := c.nodes[c.top.cores()[0]]
		first.args = c.arguments(first.nodeSpec)
	}
}

// shrinkCluster permanently removes core nodes until their number equals the replication factor.
func (c *campaign) shrinkCluster(ctx context.Context) {
	cores := c.top.cores()
	for len(cores) > replicas && ctx.Err() == nil {
		name := cores[len(cores)-1]
		cores = cores[:len(cores)-1]
		c.log("leave " + name)
		span := faultSpan{Fault: leave, Nodes: []string{name}, From: c.now()}
		err := c.drainAndStop(ctx, c.nodes[name])
		delete(c.joined, name)
		span.To = c.now()
		if err = cmp.Or(err, c.awaitHealthy(ctx, c.opt.Settle)); err != nil && ctx.Err() == nil {
			c.failf("%s failed to leave: %v", name, err)
		}
		span.Whole = c.now()
		c.withLock(func() { c.faults = append(c.faults, span) })
	}
}
