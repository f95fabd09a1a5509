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
	c.load.observe(ctx, "flood-observer", c.flood.users[:min(len(c.flood.users), maxObserved)])
	return nil
}

// overload has the flooders send for a time, and then leaves the cluster alone while its recovery is checked. The given
// nodes are down for the middle third of that time.
func (c *campaign) overload(ctx context.Context, victims []*node, hold time.Duration) (err error) {
	if c.top.places[0].role != single {
		c.atRest(ctx)
	}
	before := c.failovers(ctx, nil)
	s := overloadSpan{from: c.now(), killed: len(victims) > 0}
	c.flood.begin()
	pause(ctx, hold/3)
	each(victims, (*node).kill)
	pause(ctx, hold/3)
	err = c.restart(victims)
	pause(ctx, hold/3)
	s.offered, s.stored, s.busy = c.flood.end()
	s.to = c.now()
	c.tell(fmt.Sprintf("%d messages offered, %d stored, %d BUSY", s.offered, s.stored, s.busy))
	if s.killed && err == nil {
		err = c.whole(ctx, c.opt.Settle)
	}
	s.calm = c.now() + overloadRecover
	pause(ctx, overloadRecover+overloadObserve)
	s.failovers = int(c.failovers(ctx, nil) - before)
	c.note(func() { c.overloads = append(c.overloads, s) })
	return err
}
