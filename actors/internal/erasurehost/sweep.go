package erasurehost

import (
	"bytes"
	"slices"
	"time"

	"muster/actors/conversations"
	"muster/actors/domain"
	"muster/actors/erasure"
	"muster/actors/inventory"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
)

// A shard makes three passes for an erasure: at once, after settleFor, and after keepFor. It adds one if an event was
// too new to redact.
const (
	settleFor = 10 * time.Second // by then, rooms and queues have normally reacted, and the backend has their events
	keepFor   = 10 * time.Minute // by then, so have those that a failover held up
)

// The pace. A step takes a millisecond or two. However many users are erased, the rest between passes limits a shard to
// about 400 rows per second on average, unless it has more than 1.4 million to search.
const (
	rowsPerStep  = 1000
	rowsAtOnce   = 200 // before an erasure is acknowledged; all shards search those at the same time
	stepEvery    = 250 * time.Millisecond
	hurriedEvery = 10 * time.Millisecond // during a purge
	restPerRow   = 2500 * time.Microsecond
	maxRest      = time.Hour
	maxCredit    = 10 * time.Second // lets a small shard make a few passes in a row
	rowsPerSeek  = 8                // what starting a scan costs
)

// sweeper runs a shard's passes. It holds only soft state: the next leader starts a pass over.
type sweeper struct {
	host      *Host
	pass      *pass     // nil between passes
	wanted    time.Time // when the next pass should begin; zero if none is needed
	restUntil time.Time // no pass begins before this
	began     time.Time // when the last complete pass began
	purges    uint64    // the number of passes that purges have requested
	purged    uint64    // the value of purges when the last complete pass began

	previewsAt time.Time   // when previews are checked next
	retracted  retractions // the previews that the next pass removes
}

// pass is one search through the swept rows.
type pass struct {
	began     time.Time
	spans     []row.Range // still to search; the first starts at the next row
	rows      int
	next      time.Time // of its next step
	purges    uint64
	retracted retractions
}

// planBy makes sure that a pass begins at a time, or as soon afterwards as the pace allows.
func (s *sweeper) planBy(at time.Time) {
	if s.wanted.IsZero() || at.Before(s.wanted) {
		s.wanted = at
	}
}

// plan plans the next pass that a tombstone needs.
func (s *sweeper) plan(now time.Time) {
	for _, t := range s.host.Tombstones.All() {
		for _, after := range [...]time.Duration{0, settleFor, keepFor} {
			if due := domain.FromMillis(t.Latest()).Add(after); due.After(s.began) {
				s.planBy(due)
			}
		}
		s.planBy(now.Add(keepFor)) // in case it could not be deleted yet
	}
}

// hurried reports whether a purge waits for a pass.
func (s *sweeper) hurried() bool { return s.purged < s.purges }

// Deadline implements shard.Timer.
func (s *sweeper) Deadline() (time.Time, bool) {
	switch {
	case s.pass != nil:
		return s.pass.next, true
	case s.hurried() || s.wanted.IsZero():
		return s.wanted, !s.wanted.IsZero()
	case s.wanted.Before(s.restUntil):
		return s.restUntil.Add(s.offset()), true
	}
	return s.wanted.Add(s.offset()), true
}

// offset delays each shard's steps by a different time. An erasure starts the same passes in all shards, and messages
// would wait behind their simultaneous steps.
func (s *sweeper) offset() time.Duration {
	return stepEvery * time.Duration(s.host.shard.ID) / link.Shards
}

// Fire implements shard.Timer. It runs one step.
func (s *sweeper) Fire(now time.Time) { s.step(rowsPerStep, stepEvery, now) }

// step searches some rows, and plans the next step for after a pause.
func (s *sweeper) step(rows int, pause time.Duration, now time.Time) {
	if s.pass == nil {
		spans := sweptSpans(s.host.Tombstones.Len() > 0)
		s.pass = &pass{began: now, spans: spans, purges: s.purges, retracted: s.retracted}
		s.wanted, s.retracted = time.Time{}, nil
	}
	current, st := s.pass, &s.host.shard.Storage
	current.next = now.Add(stepEvery)
	if !st.KeepsUp() {
		return
	}
	if s.hurried() {
		pause = min(pause, hurriedEvery)
	}
	current.next = now.Add(pause)
	spans, p := slices.Clone(current.spans), st.NewProposal(nil)
	for _, r := range s.search(current, rows) {
		s.host.handlers[r.Kind](p, r, now)
	}
	if len(p.Writes) > 0 {
		if _, err := p.Propose(now); err != nil {
			current.spans = spans
		}
	}
	if len(current.spans) == 0 {
		s.finish(now)
	}
}

// sweptSpans returns the ranges that a pass searches. Without tombstones, it only removes previews from events.
func sweptSpans(tombstones bool) []row.Range {
	return inventory.Spans(func(kind *inventory.Kind) bool {
		return kind.Erasure&inventory.Swept != 0 && (tombstones || isEvent(kind))
	})
}

// search advances a pass by one step, and returns the rows that need their handler.
func (s *sweeper) search(p *pass, rows int) (found []inventory.Row) {
	for limit := p.rows + rows; len(p.spans) > 0 && p.rows < limit; {
		span, resume := &p.spans[0], []byte(nil)
		p.rows += rowsPerSeek
		s.host.shard.Storage.MustScan(*span, func(key, value []byte) bool {
			r := inventory.Identify(key, value)
			if s.needsHandler(r) {
				found = append(found, inventory.Identify(bytes.Clone(key), bytes.Clone(value)))
			}
			p.rows += 1 + len(value)>>9
			if r.Owner.Kind == "" && r.Prefix == presence.OfRelation {
				resume = row.UserRow(r.Owner.Key, presence.OfRelation+1) // most rows of users are contacts
			} else if precedesScheduled(r) {
				resume = row.DurableKey(r.Owner, domain.Row{Kind: conversations.OfScheduled}) // skips the user's rooms
			} else if p.rows >= limit {
				resume = append(bytes.Clone(key), 0)
			}
			return resume == nil
		})
		span.From = resume
		if resume == nil {
			p.spans = p.spans[1:]
		}
	}
	return found
}

// precedesScheduled reports whether a row is one of a conversation list's own, and lies before its scheduled messages.
// The list's timers and dedupe rows have the same owner, but are in other sections.
func precedesScheduled(r inventory.Row) bool {
	place := inventory.Scheduled.Place
	return r.Section == place.Section && r.Owner.Kind == place.Actor && r.Prefix < place.Prefix
}

func (s *sweeper) needsHandler(r inventory.Row) bool {
	if r.Kind == nil || r.Kind.Erasure&inventory.Swept == 0 {
		return false
	}
	set := &s.host.Tombstones
	return isEvent(r.Kind) && hasPreview(r.Value) ||
		set.Len() > 0 && slices.ContainsFunc(r.Users(), func(user domain.Key) bool { return set.Find(user) != nil })
}

// finish ends a pass, deletes the tombstones that need no further one, and plans the next.
func (s *sweeper) finish(now time.Time) {
	h, done := s.host, s.pass
	s.pass, s.began, s.purged = nil, done.began, done.purges
	if oldest := now.Add(-maxCredit); s.restUntil.Before(oldest) {
		s.restUntil = oldest
	}
	s.restUntil = s.restUntil.Add(min(time.Duration(done.rows)*restPerRow, maxRest))
	if latest := now.Add(maxRest); s.restUntil.After(latest) { // purges do not wait for the rest
		s.restUntil = latest
	}
	p, expired := h.shard.Storage.NewProposal(nil), []erasure.Hash(nil)
	for hash, t := range h.Tombstones.All() {
		if t.Guest == nil && !done.began.Before(domain.FromMillis(t.Latest()).Add(keepFor)) {
			p.Writes, expired = row.Puts(p.Writes, tombstones, []domain.Put{{Row: hash.Row()}}), append(expired, hash)
		}
	}
	if len(expired) > 0 {
		if _, err := p.Propose(now); err != nil {
			expired = nil
		}
	}
	for _, hash := range expired {
		h.Tombstones.Delete(hash)
	}
	s.plan(now)
}
