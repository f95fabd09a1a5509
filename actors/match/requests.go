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

// A ticket's users, attributes and regions are derived from its Request and from its party's Roster, to which the queue
// subscribes. When either changes, the ticket is revised in place and keeps its position. A ticket in a match is
// revised only if it returns to the queue.

// rosterOf returns the party that the edge node has looked up for a command, or nil if the command names none.
func rosterOf(in *kernel.Input) *seating.Roster {
	members := kernel.EnvOf[QueueEnv](in).Party.Members
	if members == nil {
		return nil
	}
	roster := &seating.Roster{Owner: in.User}
	for _, c := range members {
		roster.Members = append(roster.Members, &wire.TicketMember{User: c.User, Attributes: c.Attributes})
	}
	return roster
}

// mergeRequest applies a queue.join to a request. A field that the command omits keeps its value, and so does the
// expiry unless ttl_ms differs, so repeating a command changes nothing.
func (s *step) mergeRequest(r *Request, m *wire.QueueJoin) *Request {
	env := kernel.EnvOf[QueueEnv](s.in)
	r.Sessionless = env.Sessionless && (r.Sessionless || r.User == "")
	if r.Backend = s.in.Backend; !r.Backend || r.User == "" {
		r.User, r.Token = s.in.User, env.Party.Attributes
	}
	if m.Attributes != "" {
		r.Attributes, r.Trusted = m.Attributes, s.in.Backend
	}
	if m.TtlMs != 0 && m.TtlMs != r.TtlMs {
		r.TtlMs, r.Until = m.TtlMs, uint64(s.now)+m.TtlMs
	}
	r.Regions = cmp.Or(m.Regions, r.Regions)
	return r
}

// deriveTicket returns the fields of a ticket that follow from a request and a roster, or the rejection.
func (p *Pool) deriveTicket(r *Request, roster *seating.Roster) (*wire.Ticket, kernel.Reply) {
	party := seating.Party{Attributes: r.Token}
	for _, m := range roster.GetMembers() {
		party.Members = append(party.Members, seating.Companion{User: m.User, Attributes: m.Attributes})
	}
	users := party.With(r.User)
	if i := slices.IndexFunc(users, func(c seating.Companion) bool { return c.User == roster.GetOwner() }); i > 0 {
		users[0], users[i] = users[i], users[0]
	}
	all, badAttributes := p.attributesOf(users, r.Attributes, r.Trusted)
	pings, badRegions := p.regionsOf(r.Regions)
	if bad := cmp.Or(badAttributes, badRegions); bad != nil {
		return nil, kernel.Reject(core.BadRequest, "queue.join.%v", bad)
	}
	if most := min(p.teamSize(), wire.MaxParty); len(users) > most {
		return nil, kernel.Reject(core.Full, "the pool accepts parties of at most %d", most)
	}
	t := &wire.Ticket{Attributes: all.String(), Regions: pings.String(), Members: membersOf(users), Until: r.Until}
	for _, u := range users {
		t.Users = append(t.Users, u.User)
	}
	return t, kernel.Reply{}
}

// updateRequest applies a repeated queue.join. A client cannot change the backend's ticket.
func (s *step) updateRequest(t *ticket, m *wire.QueueJoin) kernel.Reply {
	if t.Request.GetBackend() && !s.in.Backend {
		return kernel.Reply{}
	}
	r := proto.CloneOf(t.Request)
	if r == nil { // 0.2 stored only the result of the request
		r = &Request{Attributes: t.Ticket.Attributes, Trusted: true, Regions: t.Ticket.Regions, Until: t.Ticket.Until}
	}
	if proto.Equal(s.mergeRequest(r, m), t.Request) {
		return kernel.Reply{}
	}
	roster := cmp.Or(t.Roster, rosterOf(s.in)) // the subscription is never behind the edge node's lookup for long
	if _, reply := s.pool.deriveTicket(r, roster); !reply.OK() {
		return reply
	}
	attended := s.attended(t)
	t.Request, t.Roster = r, roster
	s.updateTicket(t)
	if !t.removed && t.Ticket.State != "" && attended != s.attended(t) {
		s.sendHolding(t, &seating.Holding{Stage: seating.Holding_TAKEN, Recheck: true})
	}
	return kernel.Reply{}
}

// applyRoster applies a change of a ticket's party.
func (s *step) applyRoster(m *seating.Roster) {
	t, roster := s.tickets.find(m.Ticket), &seating.Roster{Owner: m.Owner, Members: m.Members}
	if t != nil && t.Ticket.Party == s.in.From && !proto.Equal(roster, t.Roster) {
		t.Roster = roster
		s.updateTicket(t)
	}
}

// applyAttributes applies a new token of the user who requested a ticket. The tokens of a party's other members arrive
// in its roster. Like a repeated queue.join, attributes that the pool rejects change nothing.
func (s *step) applyAttributes(attributes string) {
	t := s.byUser[s.in.From]
	if t == nil || s.pool == nil || t.Request.GetUser() != s.in.From || t.Request.Backend {
		return
	}
	r := proto.CloneOf(t.Request)
	r.Token = attributes
	if _, reply := s.pool.deriveTicket(r, t.Roster); reply.OK() && attributes != t.Request.Token {
		t.Request = r
		s.updateTicket(t)
	}
}

// updateTicket must follow every change of a ticket's request or roster.
func (s *step) updateTicket(t *ticket) {
	before := proto.CloneOf(t.Ticket)
	t.Outdated = true
	if t.Ticket.Room != "" || s.reviseTicket(t) {
		s.storeUpdate(t, before)
	}
}

// storeUpdate stores a ticket whose state has stayed the same. If it is waiting and has changed, its users are notified
// and its lease ends, so that an external matcher cannot commit what it saw before.
func (s *step) storeUpdate(t *ticket, before *wire.Ticket) {
	if t.Ticket.State == waiting && t.Ticket.Room == "" && !proto.Equal(before, t.Ticket) {
		t.Lease, t.LeasedUntil = 0, 0
		s.effects.Updated = append(s.effects.Updated, publicTicket(t))
		s.sendHolding(t, &seating.Holding{Stage: seating.Holding_TAKEN})
		s.scheduleScan()
	}
	s.storeTicket(t)
}

// requeue returns a ticket from a match to its place in the queue, unless its party has broken up meanwhile.
func (s *step) requeue(t *ticket) {
	t.Ticket.Room, t.Ticket.Region, t.Ticket.Type, t.Lease, t.LeasedUntil = "", "", "", 0, 0
	t.Fills = false
	if !t.Outdated || s.reviseTicket(t) {
		s.setState(t, waiting)
	}
}

// reviseTicket makes a ticket agree with its request and its roster. If that is impossible, it ends the ticket and
// returns false.
func (s *step) reviseTicket(t *ticket) bool {
	t.Outdated = false
	hasLeft := func(user string) bool {
		return !slices.ContainsFunc(t.Roster.Members, func(m *wire.TicketMember) bool { return m.User == user })
	}
	if t.Roster != nil && slices.ContainsFunc(t.Ticket.Users, hasLeft) {
		s.endTicket(t, left)
		return false
	}
	if t.Request == nil || s.pool == nil { // nothing can be derived, so the ticket can only stay as it is
		if len(t.Roster.GetMembers()) > t.size() {
			s.endTicket(t, partyChanged)
		}
		return !t.removed
	}
	derived, r := s.pool.deriveTicket(t.Request, t.Roster)
	if !r.OK() {
		s.endTicket(t, partyChanged)
		return false
	}
	s.assignTicket(t, derived, true)
	return true
}

// assignTicket copies the result of deriveTicket into a ticket, and requests the ticket from the seats actors of the
// users who are new on it. With switches, it replaces their other tickets.
func (s *step) assignTicket(t *ticket, derived *wire.Ticket, switches bool) {
	m := t.Ticket
	m.Users, m.Members, m.Until = derived.Users, derived.Members, derived.Until
	m.Attributes, m.Regions, t.Request.Regions = derived.Attributes, derived.Regions, derived.Regions
	t.traits = s.pool.traitsOf(m)
	m.Unmatchable = s.pool.whyUnmatchable(t)
	request := &seating.Message{What: &seating.Message_Hold{Hold: &seating.Holding{
		Number: m.Id, Ticket: publicTicket(t), Group: s.pool.Group, Max: 1, Switch: switches, Attended: s.attended(t),
	}}}
	for _, user := range m.Users {
		old := s.byUser[user]
		if old == t {
			continue
		}
		if old != nil {
			s.withdrawTicket(old, replaced)
		}
		s.byUser[user], t.Awaited = t, append(t.Awaited, user)
		s.out.Send(seating.SeatsKind, user, request)
	}
}

// sendSubscription starts or ends a ticket's subscription to its party, if it has one.
func (s *step) sendSubscription(t *ticket, end bool) {
	if party := t.Ticket.Party; party != "" {
		m := &seating.Message_Subscription{Subscription: &seating.Subscription{Ticket: t.Ticket.Id, End: end}}
		s.out.Send(seating.LobbyKind, party, &seating.Message{What: m})
	}
}
