package chat

import (
	"slices"

	"muster/actors/core"
)

// Rounds. A message costs a room no more than to note that it has to look: in a round it tells the pushers of those
// who have not read. What has been read by then costs nothing, and many messages cost as much as one.

// Times of rounds, in ms.
const (
	roundAfter = 1200   // a message: devices that have it have said so by then
	roundEvery = 10_000 // at most; and so long has who got a message to read it
)

const (
	roundAtOnce = 200 // members in one step
	lookBack    = 256 // entries, for a message to show
)

// plan has a round come at a time, or as soon after it as rounds may.
func (s *step) plan(at int64) *Round {
	if s.head.NextRound == nil {
		s.head.NextRound = &Round{}
	}
	r := s.head.NextRound
	r.At = core.Earlier(r.At, max(at, s.head.RoundAt+roundEvery))
	return r
}

// planMessage is for the message that was just written. A large room tells only of those that mention somebody.
func (s *step) planMessage(mentions bool) {
	if !s.in.Push || s.head.Brief || s.Large() && !mentions {
		return
	}
	if r := s.plan(s.now + roundAfter); r.Fresh == 0 {
		r.Fresh = s.head.Offset
	}
}

// planDeleted is for a message that pushes may have shown.
func (s *step) planDeleted(e *Entry) {
	if s.in.Push && !s.head.Brief && e.counts() && (!s.Large() || len(e.Said.Mentions) > 0) {
		r := s.plan(s.now + roundAfter)
		r.Deleted = latest(r.Deleted, e.Said.Offset)
	}
}

// roundDue is when a round begins or goes on; 0: none is planned.
func (r *Room) roundDue() int64 {
	if r.head.Round != nil {
		return r.head.Round.At
	}
	return r.head.NextRound.GetAt()
}

// goRound looks at the next members, if that is due.
func (s *step) goRound() {
	h := &s.head
	if due := s.roundDue(); due == 0 || s.now < due {
		return
	}
	if s.put(headRow(), h); !s.in.Push {
		h.Round, h.NextRound = nil, nil
		return
	}
	if h.Round == nil {
		h.Round, h.NextRound, h.RoundAt = h.NextRound, nil, s.now
	}
	round, log, n := h.Round, s.looker(), 0
	h.Round = nil
	s.eachMember(round.From, func(user string, m *Member) bool {
		if n++; n > roundAtOnce {
			h.Round, round.From, round.At = round, user, s.now+1
			return false
		}
		if held := s.people[user]; held != nil {
			m = held
		}
		if m.role() != NoRole && log.owes(round, user, m) {
			log.tellUnread(user, m, h.Last, round.Deleted)
			s.put(memberRow(user), m)
		}
		return true
	})
}

// looker reads each entry once, for however many members.
type looker struct {
	*step
	entries map[uint64]*Entry
}

func (s *step) looker() looker { return looker{s, map[uint64]*Entry{}} }

// owes reports that a member's pusher is to be told now. Who has got what is new has until the next round.
func (l looker) owes(round *Round, user string, m *Member) bool {
	if slices.ContainsFunc(round.Deleted, func(at uint64) bool { return m.Read < at && at <= m.Told }) {
		return true
	}
	known := max(m.Read, m.Told)
	if l.unread(m) == 0 || l.last(user, m, known, l.head.Last) == nil {
		return false
	}
	if round.Fresh != 0 && l.markOf(user, l.rows).GetDelivered() >= round.Fresh &&
		l.last(user, m, known, round.Fresh-1) == nil {
		l.plan(l.now)
		return false
	}
	return true
}

// teaser is what a push to a user would say of an entry; nil: nothing.
func (l looker) teaser(user string, offset uint64) *Teaser {
	e, read := l.entries[offset]
	if !read {
		e = l.entry(offset)
		l.entries[offset] = e
	}
	if e == nil || !e.counts() || e.Said.Deleted || e.Said.From == user {
		return nil
	}
	mention := slices.Contains(e.Said.Mentions, user) || slices.Contains(e.Said.Mentions, everybody)
	return &Teaser{Offset: offset, From: e.Said.From, Preview: e.Said.Preview, Mention: mention}
}

// last is the last message behind one offset and up to another that a member is to hear of.
func (l looker) last(user string, m *Member, behind, upTo uint64) *Teaser {
	if l.Large() {
		return l.mention(user, m, behind, upTo)
	}
	for at := upTo; at > behind && upTo-at < lookBack; at-- {
		if t := l.teaser(user, at); t != nil {
			return t
		}
	}
	return nil
}

// mention is the last of them that mentions it.
func (l looker) mention(user string, m *Member, behind, upTo uint64) (last *Teaser) {
	for _, list := range [][]uint64{m.Mentions, l.head.Mentions} {
		for _, at := range slices.Backward(list) {
			if at > max(behind, last.GetOffset()) && at <= upTo {
				if t := l.teaser(user, at); t != nil {
					last = t
				}
			}
		}
	}
	return last
}

// tellUnread tells a member's pusher what it has not read up to an offset. The caller stores the member.
func (l looker) tellUnread(user string, m *Member, upTo uint64, deleted []uint64) {
	u := &Unread{Epoch: l.Epoch(), Read: m.Read, Deleted: deleted}
	if u.Last = l.last(user, m, m.Read, upTo); u.Last != nil {
		u.Count, u.Urgent = l.unread(m), l.mention(user, m, m.Read, upTo)
	}
	m.Told = u.Last.GetOffset()
	to := core.Actor{Kind: PusherKind, Key: core.Key{User: user}}
	l.out.Tells = append(l.out.Tells, Tell{to, &Told{What: &Told_Unread{Unread: u}}})
}

// retell is for a member who has read on, or gone. That does not wait for a round: a push may be about to leave.
func (s *step) retell(user string, m *Member) {
	switch {
	case m.Told == 0:
	case m.role() == NoRole:
		s.looker().tellUnread(user, m, 0, nil)
	default:
		s.looker().tellUnread(user, m, m.Told, nil)
	}
}
