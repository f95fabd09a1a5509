//go:build linux

package chaos

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"syscall"
	"time"
)

// A starved server alternates between a stop and a burst. Both are random up to these lengths, so it gets a quarter of
// the time. The longer stops exceed the timeouts of an election, of a handover and of a call.
const (
	longestStop  = 2400 * time.Millisecond
	longestBurst = 800 * time.Millisecond
)

// starve lets all servers run only in bursts, as on an overloaded machine. Meanwhile it restarts the given nodes with
// SIGTERM, so that they hand over their shards and clients. It uses signals, which leave the rest of the machine alone.
func (c *campaign) starve(ctx context.Context, restarted []*node, hold time.Duration) error {
	starving, cancel := context.WithTimeout(ctx, hold)
	defer cancel()
	var all sync.WaitGroup
	for _, n := range c.nodes {
		all.Go(func() { runInBursts(starving, n) })
	}
	errs := make([]error, len(restarted))
	for i, n := range restarted {
		all.Go(func() {
			sleep(starving, hold/4)
			errs[i] = n.stop(stopTimeout + hold)
		})
	}
	all.Wait()
	return errors.Join(errors.Join(errs...), c.restart(restarted))
}

func runInBursts(ctx context.Context, n *node) {
	for ctx.Err() == nil {
		n.signal(syscall.SIGSTOP)
		sleep(ctx, rand.N(longestStop))
		n.signal(syscall.SIGCONT)
		sleep(ctx, rand.N(longestBurst))
	}
}
