package shard

import (
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/row"
)

// sweep is the shard's housekeeping, every two seconds. Its writes go with the flush that follows.
func (s *Shard) sweep(now time.Time) {
	s.fireStoredTimers(now)
	s.runPeriodic(s.On.Flush, now)
	s.transfers.retry(now, true)
	s.transfers.confirmIgnored()
	s.events.answerLongPolls(now, false)
	if now.Sub(s.tidied) < time.Minute {
		return
	}
	s.tidied = now.Add(-s.tidyingOffset())
	s.Storage.settings.ensure(&s.Storage, now)
	s.transfers.raiseFloors()
	s.Storage.cache.Age()
	s.Storage.Outcomes.dropCaches()
	for _, f := range s.On.Minute {
		f(now)
	}
	s.events.deleteBefore(row.EventsFrom(0), s.Config.EventsKept, now)
	s.events.deleteBefore(row.DeadLettersFrom(0), deadLettersKept, now)
	if hour := row.HourOf(now.Add(-row.Window)); hour != s.sweptHour {
		s.sweptHour = hour
		s.Storage.Defer(row.IDsBefore(hour).Delete())
		if s.Storage.settings.exist() {
			hashed := row.HashedIDsBefore(row.HourOf(now.Add(-kernel.MaxIDAge - time.Hour)))
			s.Storage.Defer(hashed.Delete(), row.ExpiredEndedSessions(now).Delete())
		}
	}
}

// tidyingOffset shortens the first minute of each shard by a different time. Shards that have opened together would
// otherwise delete a minute's worth of rows together, and messages would wait behind that.
func (s *Shard) tidyingOffset() time.Duration {
	if !s.tidied.IsZero() {
		return 0
	}
	return time.Minute * time.Duration(s.ID) / link.Shards
}

// idleAfter is how long a shard stays awake after its last work. Every periodic callback runs in that time.
const idleAfter = 3 * time.Second

func (s *Shard) stayAwake(now time.Time) {
	s.worked = now
	if s.wakeAt.Load() != 0 {
		s.wakeAt.Store(0)
	}
}

// sleepIfIdle asks the node to skip the periodic messages for as long as they would do nothing: until the shard gets
// another message, a row of the expiry index is due, or the minute's housekeeping is. Deadlines have their own timer.
func (s *Shard) sleepIfIdle(now time.Time) {
	if now.Sub(s.worked) < idleAfter || s.skew > 0 || s.hasPendingWork() { // the node's clock does not have the skew
		return
	}
	due := s.tidied.Add(time.Minute).UnixMilli()
	s.Storage.MustScan(row.ExpiredBy(due), func(key, _ []byte) bool {
		var err error
		due, _, err = row.ParseExpiry(key)
		s.Must(err)
		return false
	})
	s.wakeAt.Store(due - lateness.Milliseconds()) // the node reads the clock a little earlier than the shard
}

// hasPendingWork reports whether the shard holds anything that everySecond, sweep or Storage.Flush looks after.
func (s *Shard) hasPendingWork() bool {
	st := &s.Storage
	return len(s.transfers.held) > 0 || len(s.transfers.lines) > 0 || len(s.events.longPolls) > 0 ||
		len(s.transfers.ignored.waiting) > 0 || len(s.edges.lostAt) > 0 || len(s.faults.failures) > 0 || s.hasWaiters ||
		len(st.inFlight) > 0 || len(st.deferred) > 0 || st.full ||
		slices.ContainsFunc(s.On.Lazy, LazyWriter.HasLazyWrites)
}

const (
	backlogEvery = 10 * time.Millisecond
	maxBacklog   = 64
)

// backlog holds the deletions of durable actors that take many steps; see kernel.Output.Unfinished. The sweep, or the
// retries of their transfer, would finish them too, but those are seconds apart and a large deletion would take hours.
// The backlog steps them in turn while the node has little else to write. It is safe to lose.
type backlog struct {
	shard     *Shard
	deletions []deletion
	due       time.Time // of the next step; zero if there is none
}

type deletion struct {
	actor    domain.Actor
	transfer *link.Up // the cause; nil for a timer
}

func (b *backlog) add(d deletion, now time.Time) {
	same := func(other deletion) bool {
		return other.actor == d.actor && other.transfer.GetTransfer().GetFrom() == d.transfer.GetTransfer().GetFrom()
	}
	if len(b.deletions) < maxBacklog && !slices.ContainsFunc(b.deletions, same) {
		b.deletions = append(b.deletions, d)
	}
	if b.due.IsZero() {
		b.due = now.Add(backlogEvery)
	}
}

// step continues the next deletion, which adds itself again unless it finishes.
func (b *backlog) step(now time.Time) {
	s := b.shard
	b.due = time.Time{}
	if s.Storage.KeepsUp() && s.node.bytesInFlight.all.Load() < MaxBytesInFlight/16 {
		d := b.deletions[0]
		b.deletions = slices.Delete(b.deletions, 0, 1)
		if d.transfer != nil {
			s.transfers.receive(d.transfer, now) // like a retry, it is ignored if the transfer is done
		} else {
			s.kindNamed(d.actor.Kind).Expire(d.actor.Key, now)
		}
	}
	if len(b.deletions) > 0 {
		b.due = now.Add(backlogEvery)
	}
}
