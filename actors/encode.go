package actors

import (
	"bytes"
	"time"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/presence"
	"muster/actors/row"
)

// encode appends what records of a user change to a proposal.
func (s *shardActor) encode(p *proposal, k presence.Key, records []presence.Record, now time.Time) {
	from := len(p.writes)
	a := s.users[k]
	var profile row.Profile
	if a == nil || !a.moreRows && row.NeedsMore(records) {
		var err error
		profile, err = s.profile(k)
		s.must(err)
	} else {
		profile.More = a.moreRows
	}
	for _, r := range records {
		switch r := r.(type) {
		case presence.Erased:
			s.encodeErased(p, k, r.Messages, now)
		case presence.TransferOut:
			if b, ok := r.What.(presence.BlockedBy); ok {
				s.tellBlock(p, k, r.To, b.On, now)
			}
			s.proposeTransfer(p, row.StoredTransfer{
				From: core.Actor{Key: k}, To: core.Actor{Key: core.Key{App: k.App, User: r.To}}, At: now, What: r.What,
			})
		case presence.Event:
			s.proposeEvent(p, k, r)
		case presence.EntryPut:
			s.tellEntry(p, k, now)
		case presence.TokenHeld:
			s.tellToken(p, k, r, now)
		}
	}
	p.writes = profile.Append(p.writes, k, row.Salted(records, s.generation))
	if a != nil {
		a.moreRows = profile.More
	}
	s.showUncommitted(p, from)
}

// proposeEvent puts an event into a proposal.
func (s *shardActor) proposeEvent(p *proposal, k core.Key, r presence.Event) {
	s.counters.Events++
	p.writes = append(p.writes, Write{Key: row.EventKey(s.counters.Events),
		Value: row.EncodeEvent(&row.StoredEvent{Key: k, Event: r, Generation: s.generation})})
	p.events, p.counted = s.counters.Events, true
}

// proposeTransfer puts a transfer into a proposal.
func (s *shardActor) proposeTransfer(p *proposal, stored row.StoredTransfer) {
	s.counters.Transfers++
	stored.Generation = s.generation
	t := s.newTransfer(s.counters.Transfers, stored)
	p.writes = append(p.writes, Write{Key: row.TransferKey(t.seq), Value: row.EncodeTransfer(&t.stored)})
	p.transfers, p.counted = append(p.transfers, t), true
}

// showUncommitted shows rows of a proposal, from one on, that may be asked for before it is committed.
func (s *shardActor) showUncommitted(p *proposal, from int) {
	for _, w := range p.writes[from:] {
		if w.End == nil && row.ReadUncommitted(w.Key) {
			key := string(w.Key)
			p.uncommitted = append(p.uncommitted, shownRow{key, s.uncommittedRows[key]})
			s.uncommittedRows[key] = uncommittedRow{s.seq + 1, w.Value}
		}
	}
}

// encodeErased removes what stands elsewhere than in the user's own range.
func (s *shardActor) encodeErased(p *proposal, k presence.Key, messages bool, now time.Time) {
	last := row.HourOf(now.Add(time.Hour))
	for hour := row.HourOf(now.Add(-row.Window)); hour <= last; hour++ {
		p.writes = append(p.writes, row.StreamIDs(hour, core.Actor{Key: k}).Delete())
	}
	s.forgetRooms(p, k, messages, now)
	s.forgetPushes(p, k)
	s.forgetSeats(p, k, now)
	records, _, err := s.load(k)
	s.must(err)
	for _, key := range row.Expiries(k, records) {
		p.writes = append(p.writes, Write{Key: key})
	}
}

// sweep is the housekeeping of the shard, every two seconds: what ends by itself, what is
// old, what has to be sent again. What it writes goes with the next flush.
func (s *shardActor) sweep(now time.Time) {
	s.expire(now)
	s.markTime()
	s.retryTransfers(now, true)
	s.answerLongPolls(now, false)
	if now.Sub(s.tidied) < time.Minute {
		return
	}
	s.tidied = now
	s.raiseFloors()
	s.forgetGraphs(now)
	s.tidyFinding(now)
	s.dropEvents(now)
	if hour := row.HourOf(now.Add(-row.Window)); hour != s.swept {
		s.swept = hour
		s.obsolete = append(s.obsolete, row.IDsBefore(hour).Delete())
	}
}

const maxExpired = 1000 // expiry rows in one sweep

// What rooms that last may do in one sweep. The bytes are those of some twenty that trim their logs, or of all the
// lobbies that are forgotten: these must go faster than a shard can make them.
const (
	maxExpiredOwn = maxInFlight / 4
	maxSwept      = 128 << 10
)

// expire wakes the actors of whom something has ended. Their expiry rows go after what they then
// write.
func (s *shardActor) expire(now time.Time) {
	if !s.keepsUp() {
		return
	}
	var ended []core.Actor
	var keys [][]byte
	own := 0
	span := row.ExpiredBy(now.UnixMilli())
	s.must(s.node.store.Scan(s.shard, span.From, span.To, func(key, _ []byte) bool {
		_, a, err := row.ParseExpiry(key)
		s.must(err)
		ended, keys = append(ended, a), append(keys, bytes.Clone(key))
		if a.Kind != "" {
			own++
		}
		return len(ended) < maxExpired && own < maxExpiredOwn
	}))
	done, swept := 0, 0
	for _, a := range ended {
		if !s.keepsUp() || swept > maxSwept {
			break // the others are woken later
		}
		switch done++; {
		case a.Kind != "":
			first := len(s.inFlight)
			s.tellOwn(a, &kernel.Input{Timer: true}, nil, now)
			for _, p := range s.inFlight[min(first, len(s.inFlight)):] {
				swept += int(p.size)
			}
		case s.users[a.Key] == nil: // else its own deadline has come
			s.step(presence.Deliver{Key: a.Key, In: presence.Wake{}}, nil, now)
		}
	}
	if done > 0 && !s.full { // else what has ended may not have been written
		s.obsolete = append(s.obsolete, Write{Key: span.From, End: append(keys[done-1], 0)})
	}
}
