package cluster

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxOffset       = 2 * time.Second        // a node that is further from the median yields leadership
	recoveredOffset = time.Second            // it may lead again within this offset
	readingLifetime = 10 * time.Second       // a peer's reading expires after this
	maxPingTime     = time.Second            // a slower ping is too imprecise to use
	followInterval  = 250 * time.Millisecond // how often Now reads the system clock
	jumpPersistence = 30 * time.Second       // a jump that peers cannot verify must persist this long
)

// Clock is the node's time. It follows the system clock, but ignores a jump that its peers' clocks contradict. If the
// peers are inconclusive, or there are none, it adopts a jump that persists for 30 s. It is safe for concurrent use.
//
// All offsets are relative to start plus the elapsed monotonic time, which clock adjustments do not affect.
type Clock struct {
	system     func() time.Time
	suspended  func() time.Duration // total time that the machine has been suspended since boot
	log        *slog.Logger
	start      time.Time    // includes a monotonic reading
	offset     atomic.Int64 // the offset of Now, in ns
	followedAt atomic.Int64 // when followSystem last ran, in ns since start

	mu            sync.Mutex
	peers         map[uint64]reading
	slept         time.Duration
	jump          reading       // a jump of the system clock that is not adopted yet; zero if none
	lastCommitted time.Duration // the latest time committed before startup, relative to start
	isWrong       bool
}

// reading is a clock's offset and the time at which it was measured.
type reading struct{ offset, at time.Duration }

// NewClock returns a clock that starts at the system time.
func NewClock(system func() time.Time, log *slog.Logger) *Clock {
	c := &Clock{system: system, suspended: suspended, log: log, start: time.Now(), peers: map[uint64]reading{}}
	c.slept = c.suspended()
	c.offset.Store(int64(c.offsetOf(system(), 0)))
	return c
}

// Committed records the latest committed time in the node's store at startup. A clock that is behind that time is
// wrong, so its next forward jump is adopted without the usual delay.
func (c *Clock) Committed(latest time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastCommitted = latest.Round(0).Sub(c.start.Round(0))
}

// Now returns the node's time.
func (c *Clock) Now() time.Time {
	now := time.Since(c.start)
	if now-time.Duration(c.followedAt.Load()) >= followInterval && c.mu.TryLock() {
		c.followSystem(now)
		c.mu.Unlock()
	}
	return c.start.Round(0).Add(now + time.Duration(c.offset.Load()))
}

// System returns the time of the system clock, which is what the node reports to its peers.
func (c *Clock) System() time.Time { return c.system() }

// RecordPeerTime records the system time in a peer's ping response, and the ping's round-trip time.
func (c *Clock) RecordPeerTime(node uint64, at time.Time, rtt time.Duration) {
	if rtt > maxPingTime {
		return
	}
	now := time.Since(c.start)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.peers[node] = reading{c.offsetOf(at.Add(rtt/2), now), now}
}

func (c *Clock) offsetOf(at time.Time, now time.Duration) time.Duration {
	return at.Round(0).Sub(c.start.Round(0)) - now
}

// followSystem adopts the system clock's time, unless it has made a jump that is not credible.
func (c *Clock) followSystem(now time.Duration) {
	c.followedAt.Store(int64(now))
	if slept := c.suspended() - c.slept; slept >= followInterval { // monotonic time stops during suspend
		c.slept += slept
		c.offset.Add(int64(slept))
		clear(c.peers)
	}
	own, system := time.Duration(c.offset.Load()), c.offsetOf(c.system(), now)
	if by := system - own; by.Abs() > maxOffset && !c.isCredible(system, own, now) {
		return
	} else if by.Abs() > maxOffset {
		c.log.Warn("cluster time corrected", "by", by)
	}
	c.offset.Store(int64(system))
	c.jump = reading{}
}

// isCredible reports whether to trust the system clock over the node's time. The one that is clearly closer to the
// median of all clocks wins. If neither is, the system clock's jump must persist for jumpPersistence.
func (c *Clock) isCredible(system, own, now time.Duration) bool {
	if c.jump == (reading{}) || (system-c.jump.offset).Abs() > maxOffset {
		c.jump = reading{system, now}
		c.log.Warn("the system clock jumped; the new time is adopted if other nodes agree or if it persists",
			"by", system-own)
	}
	low, high := c.median(now, own, system)
	nearer := distanceOutside(own, low, high).Abs() - distanceOutside(system, low, high).Abs()
	if nearer.Abs() > maxOffset {
		return nearer > 0
	}
	return now-c.jump.at >= jumpPersistence || system > own && own+now < c.lastCommitted
}

// IsVerifiable reports whether the peers' clocks can show if the node's time is right: there is at least one peer, and the
// median is unambiguous.
func (c *Clock) IsVerifiable() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	low, high := c.median(time.Since(c.start), time.Duration(c.offset.Load()))
	return len(c.peers) > 0 && high-low <= maxOffset
}

// median returns the median of the peers' offsets and the given ones. For an even count it is a range, because two
// clocks that disagree do not show which is wrong.
func (c *Clock) median(now time.Duration, all ...time.Duration) (low, high time.Duration) {
	for node, s := range c.peers {
		if now-s.at > readingLifetime {
			delete(c.peers, node)
			continue
		}
		all = append(all, s.offset)
	}
	slices.Sort(all)
	return all[(len(all)-1)/2], all[len(all)/2]
}

// distanceOutside returns the signed distance from the range [low, high] to offset, or 0 if offset is inside it.
func distanceOutside(offset, low, high time.Duration) time.Duration {
	return offset - min(max(offset, low), high)
}

// Wrong returns why the node's time is wrong, or "" if it is right. The time becomes wrong at 2 s from the median, and
// stays wrong until it is within 1 s.
func (c *Clock) Wrong() string {
	c.Now()
	now := time.Since(c.start)
	c.mu.Lock()
	defer c.mu.Unlock()
	limit := maxOffset
	if c.isWrong {
		limit = recoveredOffset
	}
	own := time.Duration(c.offset.Load())
	low, high := c.median(now, own)
	off := distanceOutside(own, low, high)
	if c.isWrong = off.Abs() > limit; !c.isWrong {
		return ""
	}
	off = off.Round(10 * time.Millisecond)
	return fmt.Sprintf("cluster: the clock is %v off the median of %d nodes; synchronize the system clock",
		off, len(c.peers)+1)
}
