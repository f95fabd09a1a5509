package match

import (
	"fmt"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/core"
	"muster/clients/wire"
)

// Queue has the tickets of one pool, all in memory while there are any. It is not safe for concurrent use.
type Queue struct {
	chat.Stay
	name    string
	pool    *Pool // nil: there is no such pool, or no longer
	head    Head
	tickets []*ticket // by their ids, which is by age
	byUser  map[string]*ticket
	byRoom  map[string][]*ticket // of matches
	pending int                  // tickets without a state
	refused chat.Refusals

	looked, next int64 // when all tickets were looked at, and will be, Unix ms
}

type ticket struct {
	Entry
	traits
}

func (t *ticket) size() int { return len(t.Ticket.Users) }

// free reports that a ticket may be put into a match.
func (t *ticket) free(now int64) bool {
	return t.Ticket.State == waiting && t.Ticket.Room == "" && t.ClaimedUntil <= now
}

func headRow() core.Row            { return core.Row{Kind: chat.OfHead} }
func ticketRow(id uint64) core.Row { return core.Row{Kind: 'Q', Offset: id} }

// RestoreQueue makes a queue from its rows. It is to be given its rules by Follow.
func RestoreQueue(name string, rows core.Rows, _ uint64) chat.Actor {
	q := &Queue{name: name, byUser: map[string]*ticket{}, byRoom: map[string][]*ticket{}}
	rows.Get(headRow(), &q.head)
	rows.Each(ticketRow(0), ticketRow(math.MaxUint64), func(_ core.Row, read func(proto.Message)) bool {
		t := &ticket{}
		read(&t.Entry)
		q.hold(t)
		return true
	})
	return q
}

// Follow gives a queue the rules of its pool, if there are any.
func (q *Queue) Follow(pools map[string]*Pool) {
	if q.pool = pools[q.name]; q.pool != nil {
		for _, t := range q.tickets {
			t.traits = q.pool.traitsOf(t.Ticket)
		}
	}
}

func (q *Queue) hold(t *ticket) {
	if q.tickets = append(q.tickets, t); t.Ticket.State == "" {
		q.pending++
	}
	for _, user := range t.Ticket.Users {
		q.byUser[user] = t
	}
	if room := t.Ticket.Room; room != "" {
		q.byRoom[room] = append(q.byRoom[room], t)
	}
}

// place is where the ticket with an id is, or would be.
func (q *Queue) place(id uint64) (int, bool) {
	return slices.BinarySearchFunc(q.tickets, id, func(t *ticket, id uint64) int { return int(t.Ticket.Id - id) })
}

// Deadline implements chat.Actor.
func (q *Queue) Deadline() (time.Time, bool) {
	if len(q.tickets) == 0 {
		return q.Stay.Deadline()
	}
	return time.UnixMilli(max(q.next, 1)), true // the first look is at once
}

// Idle implements chat.Actor.
func (q *Queue) Idle(now time.Time) bool { return len(q.tickets) == 0 && q.Stay.Idle(now) }

// Pends reports that a command would only go on waiting.
func (q *Queue) Pends(in *chat.Input) bool {
	t := q.byUser[in.User]
	return t != nil && t.Ticket.State == ""
}

// step is one input under way.
type step struct {
	*Queue
	now int64 // Unix ms
	in  *chat.Input
	out *chat.Output
}

// Step implements chat.Actor.
func (q *Queue) Step(now time.Time, in *chat.Input, _ core.Rows) (out chat.Output) {
	q.Use(now, in)
	s := step{q, now.UnixMilli(), in, &out}
	numbers := q.head.Numbers
	switch {
	case in.Wire != nil:
		out.Reply = s.command()
	case in.Told.GetVerdict() != nil:
		s.verdict(in.Told.GetVerdict())
	case in.Told.GetMatchNews() != nil:
		s.news(in.Told.GetMatchNews())
	case in.Due && s.now >= q.next:
		s.look()
	}
	if s.setAlarm() || q.head.Numbers != numbers {
		out.Puts = append(out.Puts, core.Put{Row: headRow(), Value: &q.head})
	}
	return out
}

func (s *step) command() chat.Reply {
	if s.in.Wire.GetQueueLeave() != nil && (s.pool != nil || len(s.tickets) > 0) {
		return s.leave()
	}
	if s.pool == nil {
		return refuse(core.NotFound, "there is no pool %s", s.name)
	}
	switch m := s.in.Wire.Method.(type) {
	case *wire.Command_QueueJoin:
		return s.join(m.QueueJoin)
	case *wire.Command_QueueClaim:
		return s.claim(m.QueueClaim)
	case *wire.Command_QueueCommit:
		return s.commit(m.QueueCommit)
	case *wire.Command_QueueRelease:
		return s.release(m.QueueRelease)
	}
	return refuse(core.BadRequest, "unknown command")
}

func refuse(code core.Code, format string, args ...any) chat.Reply {
	return chat.Reply{Code: code, Message: fmt.Sprintf(format, args...)}
}

// number is one that was never given, also not before the shard has lost history.
func (s *step) number() uint64 {
	s.head.Numbers = max(s.head.Numbers+1, uint64(s.now))
	return s.head.Numbers
}

// Times between two looks at all tickets, in ms.
const (
	lookEvery = 1000 // for limits that widen
	lookSoon  = 100  // when a ticket has come; and 1 more for every 20 that wait
	wakeAfter = 2000 // on another node, when nobody asks
)

// hurry has a new ticket looked at.
func (s *step) hurry() { s.next = min(s.next, s.looked+lookSoon+int64(len(s.tickets))/20) }

// setAlarm keeps one stored while tickets wait, and reports that it has changed.
func (s *step) setAlarm() bool {
	was := s.head.Alarm
	if len(s.tickets) == 0 {
		s.head.Alarm = 0
	} else if was <= s.now {
		s.head.Alarm = s.now + wakeAfter
	}
	if s.head.Alarm != was {
		s.out.NotDue, s.out.Due = was, s.head.Alarm
	}
	return s.head.Alarm != was
}

// atOnce is about how many rows and tells one look makes, as they are one proposal.
const atOnce = 500

// look ends the tickets whose time is over, and matches the others.
func (s *step) look() {
	s.looked, s.next = s.now, s.now+1
	enough := func() bool { return len(s.out.Puts)+len(s.out.Tells) >= atOnce }
	free := make([]*ticket, 0, len(s.tickets))
	for _, t := range slices.Clone(s.tickets) {
		if s.expire(t); enough() {
			return
		} else if t.free(s.now) {
			free = append(free, t)
		}
	}
	if s.pool != nil && !s.pool.Outside {
		for m := range s.pool.matches(s.now, free) {
			if s.decide(m); enough() {
				return
			}
		}
	}
	s.next = s.now + lookEvery
}
