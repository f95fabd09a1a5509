//go:build linux

package chaos

import (
	"context"
	"fmt"
	"time"
)

// startFlood connects the flooders, and observers who watch them. They stay until ctx ends.
func (c *campaign) startFlood(ctx context.Context) error {
	c.flood = newFlood(c.load)
	if err := c.flood.connectAll(ctx); err != nil {
		return fmt.Errorf("prepare the overload: %w", err)
	}
	c.load.startObserver(ctx, "flood-observer", c.flood.users[:min(len(c.flood.users), maxObserved)])
	return nil
}

// overload makes the flooders send for the duration hold, and then waits while the probes test the cluster's recovery.
// The victims are down for the middle third of hold.
func (c *campaign) overload(ctx context.Context, victims []*node, hold time.Duration) (err error) {
	if c.top.specs[0].role != single {
		c.awaitStableLeaders(ctx)
	}
	before := c.countFailovers(ctx)
	s := overloadSpan{from: c.now(), killed: len(victims) > 0}
	c.flood.begin()
	sleep(ctx, hold/3)
	inParallel(victims, (*node).kill)
	sleep(ctx, hold/3)
	err = c.restart(victims)
	sleep(ctx, hold/3)
	s.offered, s.stored, s.busy = c.flood.end()
	s.to = c.now()
	c.log(fmt.Sprintf("%d messages offered, %d stored, %d BUSY", s.offered, s.stored, s.busy))
	if s.killed && err == nil {
		err = c.awaitHealthy(ctx, c.opt.Settle)
	}
	s.calm = c.now() + overloadRecover
	sleep(ctx, overloadRecover+overloadObserve)
	s.failovers = int(c.countFailovers(ctx) - before)
	c.withLock(func() { c.overloads = append(c.overloads, s) })
	return err
}
