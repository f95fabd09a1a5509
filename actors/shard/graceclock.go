package shard

import (
	"time"

	"muster/actors/domain"
	"muster/actors/row"
)

const (
	// longOutage is the time without a leader after which edge nodes send their clients away. These then need the whole
	// failure grace again.
	longOutage = 10 * time.Second
	// minRemainder is what a new leader, or one that was paused, leaves of any grace period. A client may have returned
	// in time without the shard knowing. It outlasts the wait for announcements, and a client's next attempt.
	minRemainder = 5 * time.Second
)

// graceClock is the clock in whose readings a shard stores the ends of failure graces, so that they outlast its leader.
//
// It runs only while the shard has a leader and a deadline lies ahead, and is then stored with every flush. The next
// leader continues from the stored reading. A failover therefore postpones a deadline only by the time without a leader
// plus one flush period, whatever the two leaders' own clocks show. All readings are in ms.
type graceClock struct {
	shard   *Shard
	reading int64
	readAt  int64 // the shard's time at that reading, in Unix ms
	latest  int64 // the last deadline, at which the clock stops
	floor   int64 // earlier deadlines are postponed to it
	unsaved bool
}

// open continues the clock in a new term.
func (c *graceClock) open(lastWrite, now time.Time) {
	stored := &row.GraceClock{}
	c.shard.Storage.Rows(row.GraceClockOwner).Get(row.GraceClockRow, stored)
	*c = graceClock{shard: c.shard, reading: stored.Reading, readAt: now.UnixMilli()}
	c.latest, c.floor = stored.Latest, stored.Floor
	if !c.isRunning() || now.Sub(lastWrite) < longOutage {
		return
	}
	c.postponeAll(now.Add(c.shard.Config.FailureGrace), now)
	// It is proposed at once, because any other write would hide the outage from the next leader. If that fails, the
	// next flush stores it.
	_, _ = c.shard.Storage.NewProposal(c.writes()).Propose(now)
}

func (c *graceClock) isRunning() bool { return c.reading < c.latest }

// advance brings the reading up to date.
func (c *graceClock) advance(now time.Time) {
	if c.isRunning() {
		elapsed := max(now.UnixMilli()-c.readAt, 0)
		c.reading = min(c.reading+elapsed, c.latest)
		c.unsaved = true
	}
	c.readAt = now.UnixMilli()
}

// runUntil keeps the clock running until a time, and returns what it will read then.
func (c *graceClock) runUntil(until, now time.Time) int64 {
	c.advance(now)
	deadline := c.reading + max(until.Sub(now).Milliseconds(), 1)
	c.latest = max(c.latest, deadline)
	return deadline
}

// postponeAll extends all stored deadlines, without rewriting their rows.
func (c *graceClock) postponeAll(until, now time.Time) {
	if c.isRunning() {
		c.floor = c.runUntil(until, now)
	}
}

func (c *graceClock) save(now time.Time) (busy bool) {
	c.advance(now)
	if !c.unsaved {
		return false
	}
	c.unsaved = false
	c.shard.Storage.Defer(c.writes()...)
	return true
}

func (c *graceClock) writes() []row.Write {
	value := &row.GraceClock{Reading: c.reading, Latest: c.latest, Floor: c.floor}
	return row.Puts(nil, row.GraceClockOwner, []domain.Put{{Row: row.GraceClockRow, Value: value}})
}

// StoreDeadline returns the number that a row must hold for the end of a failure grace. It returns 0 for the zero time.
func (s *Shard) StoreDeadline(until, now time.Time) int64 {
	if until.IsZero() {
		return 0
	}
	return s.grace.runUntil(until, now)
}

// LoadDeadline is the inverse of StoreDeadline, in this or any later term.
func (s *Shard) LoadDeadline(stored int64, now time.Time) time.Time {
	if stored == 0 {
		return time.Time{}
	}
	c := &s.grace
	c.advance(now)
	c.latest = max(c.latest, stored) // the row may be newer than the clock's
	left := time.Duration(max(stored, c.floor)-c.reading) * time.Millisecond
	return s.InheritDeadline(now.Add(left), now)
}

// InheritDeadline returns when a grace period ends here that would have ended at until under an earlier leader.
func (s *Shard) InheritDeadline(until, now time.Time) time.Time {
	return now.Add(max(until.Sub(now), s.remainder()))
}

func (s *Shard) remainder() time.Duration { return min(minRemainder, s.Config.FailureGrace) }
