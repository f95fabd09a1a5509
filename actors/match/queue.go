package match

import (
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// Queue has the tickets of one pool, all in memory while there are any. It is not safe for concurrent use.
type Queue struct {
	kernel.IdleTimer
	name    string
	pool    *Pool // nil: there is no such pool, or no longer
	head    Head
	tickets []*ticket // by their ids, which is by age
	byUser  map[string]*ticket
	byRoom  map[string][]*ticket // of matches
	pending int                  // tickets without a state
	refused seating.Rejections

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

func ticketRow(id uint64) core.Row { return core.Row{Kind: 'Q', Offset: id} }

// Queues returns the kind of the actor that holds the tickets of one of the pools. Its ID is the pool's name, its
// Input.Env a *seating.Party, and its Output.Effects a *Effects.
func Queues(pools map[string]*Pool) *kernel.Kind {
	return &kernel.Kind{
		Name: seating.QueueKind, ByRoom: true, Messages: []proto.Message{&seating.Message{}},
		Restore: func(name string, rows core.Rows, _ uint64) kernel.Actor {
			return restoreQueue(name, pools[name], rows)
		},
	}
}

// Effects is the Output.Effects of a queue and of a seats actor.
type Effects struct {
	Tickets         []*wire.Ticket // the tickets that have changed, for events and metrics
	GroupViolations int            // how often a user had more seats or tickets than the group allows; must be 0
}

func restoreQueue(name string, pool *Pool, rows core.Rows) *Queue {
	q := &Queue{name: name, pool: pool, byUser: map[string]*ticket{}, byRoom: map[string][]*ticket{}}
	rows.Get(kernel.HeadRow(), &q.head)
	rows.Each(ticketRow(0), ticketRow(math.MaxUint64), func(_ core.Row, read func(proto.Message)) bool {
		t := &ticket{}
		if read(&t.Entry); pool != nil {
			t.traits = pool.traitsOf(t.Ticket)
		}
		q.hold(t)
		return true
	})
	return q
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

// Deadline implements kernel.Actor.
func (q *Queue) Deadline() (time.Time, bool) {
	if len(q.tickets) == 0 {
		return q.IdleTimer.Deadline()
	}
	return time.UnixMilli(max(q.next, 1)), true // the first look is at once
}

// Idle implements kernel.Actor.
func (q *Queue) Idle(now time.Time) bool { return len(q.tickets) == 0 && q.IdleTimer.Idle(now) }

// StillWaits implements kernel.Waiter.
func (q *Queue) StillWaits(in *kernel.Input) bool {
	t := q.byUser[in.User]
	return t != nil && t.Ticket.State == ""
}

// step is one input under way.
type step struct {
	*Queue
	now     int64 // Unix ms
	in      *kernel.Input
	out     *kernel.Output
	effects Effects
}

// Step implements kernel.Actor.
func (q *Queue) Step(now time.Time, in *kernel.Input, _ core.Rows) (out kernel.Output) {
	q.Touch(now, in)
	s := &step{Queue: q, now: now.UnixMilli(), in: in, out: &out}
	out.Effects = &s.effects
	numbers := q.head.Numbers
	switch m, _ := in.Message.(*seating.Message); {
	case in.Command != nil:
		out.Reply = s.command()
	case m.GetVerdict() != nil:
		s.verdict(m.GetVerdict())
	case m.GetMatchNews() != nil:
		s.news(m.GetMatchNews())
	case in.Timer && s.now >= q.next:
		s.look()
	}
	if s.setAlarm() || q.head.Numbers != numbers {
		out.Writes = append(out.Writes, core.Put{Row: kernel.HeadRow(), Value: &q.head})
	}
	return out
}

func (s *step) command() kernel.Reply {
	if s.in.Command.GetQueueLeave() != nil && (s.pool != nil || len(s.tickets) > 0) {
		return s.leave()
	}
	if s.pool == nil {
		return kernel.Reject(core.NotFound, "there is no pool %s", s.name)
	}
	switch m := s.in.Command.Method.(type) {
	case *wire.Command_QueueJoin:
		return s.join(m.QueueJoin)
	case *wire.Command_QueueClaim:
		return s.claim(m.QueueClaim)
	case *wire.Command_QueueCommit:
		return s.commit(m.QueueCommit)
	case *wire.Command_QueueRelease:
		return s.release(m.QueueRelease)
	}
	return kernel.Reject(core.BadRequest, "unknown command")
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
		s.out.Timer = kernel.Timer{At: s.head.Alarm, Cancel: was}
	}
	return s.head.Alarm != was
}

// atOnce is about how many rows and tells one look makes, as they are one proposal.
const atOnce = 500

// look ends the tickets whose time is over, and matches the others.
func (s *step) look() {
	s.looked, s.next = s.now, s.now+1
	enough := func() bool { return len(s.out.Writes)+len(s.out.Messages) >= atOnce }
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
