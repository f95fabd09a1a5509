package shard

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	turn     = time.Second            // the period of the node's loop
	lateness = 500 * time.Millisecond // a delay up to this is normal
	slew     = 100                    // the clock is corrected by at most 1/slew
	jump     = time.Minute            // a larger error is corrected immediately
)

// clock is the time base of the shards. It follows small corrections of the node's clock at 1 %, so that no grace
// period gets much shorter or longer. While the process is paused, the clock stands still beyond a normal delay of the
// node's loop, which postpones every deadline. An error of more than a minute, as after the machine has slept, is
// corrected immediately.
type clock struct {
	source func() time.Time
	base   time.Time    // with its monotonic reading
	turned atomic.Int64 // monotonic ns of the loop's last turn
	offset atomic.Int64 // ns, added to base + monotonic

	skipped  atomic.Int64 // ns, the sum of the pauses
	pausedAt atomic.Int64 // the runTime of the last pause, in ns; 0 if there was none

	mu sync.Mutex
}

func newClock(source func() time.Time) *clock {
	c := &clock{source: source, base: time.Now()}
	c.offset.Store(int64(c.offsetNow(0)))
	return c
}

// offsetNow returns the offset at which the clock would match its source.
func (c *clock) offsetNow(mono time.Duration) time.Duration {
	return c.source().Round(0).Sub(c.base.Round(0)) - mono
}

// Now returns the current time.
func (c *clock) Now() time.Time {
	mono := time.Since(c.base)
	if mono-time.Duration(c.turned.Load()) > turn+lateness {
		c.skipPause(mono)
	}
	return c.base.Round(0).Add(mono + time.Duration(c.offset.Load()))
}

// runTime returns how long the process has run without its pauses. Unlike Now, it never jumps.
func (c *clock) runTime() time.Duration {
	c.Now() // notices a pause
	return time.Since(c.base) - time.Duration(c.skipped.Load())
}

// skipPause leaves out the time that has passed since the loop was due.
func (c *clock) skipPause(mono time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d := mono - time.Duration(c.turned.Load()) - turn - lateness; d > 0 {
		c.offset.Add(int64(-d))
		c.pausedAt.Store(int64(mono) - c.skipped.Add(int64(d)))
		c.turned.Store(int64(mono) - int64(turn+lateness))
	}
}

// turn is called by the node's loop every second, and returns how far the clock has jumped. While all shards are
// closed, the clock follows its source immediately.
func (c *clock) turn(idle bool) time.Duration {
	c.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	mono := time.Since(c.base)
	most := (mono - time.Duration(c.turned.Load())) / slew
	c.turned.Store(int64(mono))
	off := c.offsetNow(mono) - time.Duration(c.offset.Load())
	if idle || off.Abs() > jump {
		c.offset.Add(int64(off))
		return off
	}
	c.offset.Add(int64(min(max(off, -most), most)))
	return 0
}
