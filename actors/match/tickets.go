package match

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// States of a ticket. It has none until all its users' sides have granted it.
const (
	waiting = "waiting"
	matched = "matched"
	ended   = "ended"
)

// Why it has ended.
const (
	joined   = "joined"
	left     = "left"
	declined = "declined"
	expired  = "expired"
	replaced = "replaced"
	failed   = "failed"
)

const (
	maxTickets = 20_000
	maxPending = 1024
	usualTTL   = 300_000 // ms
)

// join makes a ticket for the caller, or its party. The answer waits until it is granted.
func (s *step) join(m *wire.QueueJoin) kernel.Reply {
	if r, known := s.refused[s.in.User]; known && s.in.Resumed {
		return r
	}
	t := s.byUser[s.in.User]
	if t == nil || m.Party != t.Ticket.Party {
		if s.in.Resumed { // two that wait would replace each other for ever
			return kernel.Reject(core.Busy, "the ticket ended before it entered the queue")
		}
		if r := s.add(m); !r.OK() {
			return r
		}
		t = s.byUser[s.in.User]
	}
	s.out.Wait = t.Ticket.State == ""
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_QueueJoin{QueueJoin: shown(t)}}}
}

func (s *step) add(m *wire.QueueJoin) kernel.Reply {
	users := kernel.EnvOf[seating.Party](s.in).With(s.in.User)
	all, badAttributes := s.pool.attributesOf(users, m.Attributes, s.in.Backend)
	pings, badRegions := s.pool.regionsOf(m.Regions)
	switch bad := cmp.Or(badAttributes, badRegions); {
	case bad != nil:
		return kernel.Reject(core.BadRequest, "queue.join.%v", bad)
	case len(users) > s.pool.teamSize():
		return kernel.Reject(core.Full, "the pool accepts parties of at most %d", s.pool.teamSize())
	case len(s.tickets) >= maxTickets:
		return kernel.Reject(core.Limit, "a pool can have at most %d tickets", maxTickets)
	case s.pending >= maxPending:
		return kernel.Reject(core.Busy, "too many users are waiting to join")
	}
	t := &ticket{Entry: Entry{Ticket: &wire.Ticket{
		Pool: s.name, Party: m.Party, Attributes: all.String(), Regions: pings.String(),
		Since: uint64(s.now), Until: uint64(s.now) + cmp.Or(m.TtlMs, usualTTL),
	}}}
	for _, u := range users {
		if s.byUser[u.User] != nil && !m.Switch {
			return seating.RejectElsewhere(u.User, "pool", s.name)
		}
		t.Ticket.Users = append(t.Ticket.Users, u.User)
	}
	for _, user := range t.Ticket.Users {
		if old := s.byUser[user]; old != nil {
			s.withdraw(old, replaced)
		}
	}
	t.Ticket.Id, t.Awaited, t.traits = s.number(), slices.Clone(t.Ticket.Users), s.pool.traitsOf(t.Ticket)
	s.hold(t)
	s.refused.Clear(t.Ticket.Users)
	s.put(t)
	s.tell(t, &seating.Holding{Group: s.pool.Group, Most: 1, Switch: m.Switch})
	return kernel.Reply{}
}

// verdict takes what a user's side says of a ticket.
func (s *step) verdict(v *seating.Verdict) {
	t := s.byUser[s.in.From]
	if t == nil || t.Ticket.Id != v.Number {
		return
	}
	switch v.What {
	case seating.Verdict_GRANTED:
		if !slices.Contains(t.Awaited, s.in.From) {
			return // a restore can repeat a grant
		}
		t.Awaited = slices.DeleteFunc(t.Awaited, func(user string) bool { return user == s.in.From })
		if len(t.Awaited) == 0 {
			s.pending--
			s.become(t, waiting)
		} else {
			s.put(t)
		}
	case seating.Verdict_REPLACED:
		s.withdraw(t, replaced)
	case seating.Verdict_LEFT:
		if t.Ticket.State != matched { // else a lobby that has queued as one is on its way to the match
			s.withdraw(t, left)
		}
	default:
		s.refused.Record(t.Ticket.Users, s.in.From, "pool", v)
		s.end(t, failed)
	}
}

func (s *step) leave() kernel.Reply {
	switch t := s.byUser[s.in.User]; {
	case t == nil:
	case t.Ticket.State == matched:
		s.withdraw(t, declined)
	default:
		s.withdraw(t, left)
	}
	return kernel.Reply{}
}

// expire ends a ticket whose time is over. The lobby of a match has a time of its own, and so has a matcher's claim.
func (s *step) expire(t *ticket) {
	late := t.Ticket.State == "" && s.now >= int64(t.Ticket.Since)+seating.PendingMs
	if late || t.free(s.now) && s.now >= int64(t.Ticket.Until) {
		s.end(t, expired)
	}
}

// withdraw ends a ticket, and tells the lobby that may be waiting for it.
func (s *step) withdraw(t *ticket, reason string) {
	if room := t.Ticket.Room; room != "" {
		s.byRoom[room] = slices.DeleteFunc(s.byRoom[room], func(o *ticket) bool { return o == t })
		news := &seating.MatchNews{What: seating.MatchNews_BROKEN, Out: t.Ticket.Users}
		s.out.Send(seating.LobbyKind, room, &seating.Message{What: &seating.Message_MatchNews{MatchNews: news}})
	}
	s.end(t, reason)
}

func (s *step) end(t *ticket, reason string) {
	i, _ := s.place(t.Ticket.Id)
	s.tickets = slices.Delete(s.tickets, i, i+1)
	for _, user := range t.Ticket.Users {
		delete(s.byUser, user)
	}
	if t.Ticket.State != "" {
		t.Ticket.State, t.Ticket.Reason = ended, reason
		s.report(t)
	} else {
		s.pending--
	}
	s.out.Writes = append(s.out.Writes, core.Put{Row: ticketRow(t.Ticket.Id)})
	s.tell(t, &seating.Holding{Stage: seating.Holding_FREED})
}

// become stores another state of a ticket, and tells its users.
func (s *step) become(t *ticket, state string) {
	if t.Ticket.State = state; state == waiting {
		s.hurry()
	}
	s.put(t)
	s.report(t)
	s.tell(t, &seating.Holding{Stage: seating.Holding_TAKEN})
}

func (s *step) put(t *ticket) {
	s.out.Writes = append(s.out.Writes, core.Put{Row: ticketRow(t.Ticket.Id), Value: &t.Entry})
}

// report tells the application, and the operator's metrics.
func (s *step) report(t *ticket) { s.effects.Tickets = append(s.effects.Tickets, shown(t)) }

func (s *step) tell(t *ticket, h *seating.Holding) {
	h.Number, h.Ticket = t.Ticket.Id, shown(t)
	for _, user := range t.Ticket.Users {
		s.out.Send(seating.SeatsKind, user, &seating.Message{What: &seating.Message_Hold{Hold: h}})
	}
}

// shown is a ticket as its users see it: without what their tokens say, or a lobby that may not be there yet.
func shown(t *ticket) *wire.Ticket {
	m := proto.CloneOf(t.Ticket)
	if m.Attributes, m.Regions = "", ""; m.State == waiting {
		m.Room, m.Region, m.Type = "", "", ""
	}
	return m
}
