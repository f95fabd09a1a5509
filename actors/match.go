package actors

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/lobby/seating"
	"muster/actors/match"
	"muster/actors/presence"
	"muster/clients/wire"
)

// What the shard does for the cores of package match.

func seatsOf(k core.Key) core.Actor { return core.Actor{Kind: seating.SeatsKind, Key: k} }

// matchKind is the kind of actor that answers a command of package match; "": it is none of them.
func matchKind(c *wire.Command) string {
	switch wire.SpecOf(c.Name()).GetOwner() {
	case wire.CommandSpec_SEATS:
		return seating.SeatsKind
	case wire.CommandSpec_QUEUE:
		return seating.QueueKind
	}
	return ""
}

// askParty answers who is in a party.
func (s *shardActor) askParty(answer *link.Answer, app string, p *link.Party) {
	k := core.Key{App: app, User: p.GetRoom()}
	if !s.holds(k, link.KindRoom) {
		answer.Code, answer.Message = link.Code_BAD_REQUEST, "no such room in this shard"
		return
	}
	all, r := lobby.PartyMembers(k.User, ownRows{s, roomOf(k)}, kernel.Caller{User: p.User, Backend: p.Backend})
	answer.Code, answer.Message = link.Code(r.Code), r.Message
	answer.Party = list(all, func(to *link.Companion, c *seating.Companion) {
		to.User, to.Attributes = c.User, c.Attributes
	})
}

func companions(act *link.Act) (all []seating.Companion) {
	for _, c := range act.GetParty() {
		all = append(all, seating.Companion{User: c.User, Attributes: c.Attributes})
	}
	return all
}

// forgetSeats has the seats and tickets of a user who is erased go.
func (s *shardActor) forgetSeats(p *proposal, k core.Key, now time.Time) {
	if match.Holds(ownRows{s, seatsOf(k)}) {
		s.proposeTold(p, listOf(k), seatsOf(k), &seating.Message{What: &seating.Message_Erased{Erased: true}}, now)
	}
}

// TicketChanges are what is counted of tickets: a state, or why one has ended.
var TicketChanges = [...]string{"waiting", "matched", "joined", "left", "declined", "expired", "replaced", "failed"}

// proposeTickets counts changes of tickets, and stores them as events if the entries of the pool's lobbies are events.
func (s *shardActor) proposeTickets(p *proposal, pool core.Key, tickets []*wire.Ticket, now time.Time) {
	for _, t := range tickets {
		s.node.stats.Tickets[slices.Index(TicketChanges[:], cmp.Or(t.Reason, t.State))].Add(1)
		if rules := s.node.cfg.Pools[pool.User]; rules != nil && s.node.hasEvents(rules.Kind) {
			s.proposeEvent(p, core.Key{App: pool.App, User: t.Users[0]},
				presence.Event{Type: "queue.ticket", At: now, JSON: string(t.AppendJSON(nil))})
		}
	}
}
