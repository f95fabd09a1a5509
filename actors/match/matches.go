package match

import (
	"slices"
	"strconv"

	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// createMatch assigns a room to the tickets, asks for that lobby to be created, and returns its ID.
func (s *step) createMatch(m candidate) string {
	room := s.pool.Kind + ":" + s.name + "." + strconv.FormatUint(s.nextNumber(), 36)
	s.byRoom[room] = m.tickets
	for i, t := range m.tickets {
		t.Ticket.Room, t.Ticket.Region, t.Ticket.Type = room, m.region, m.teams[i]
		s.storeTicket(t)
		s.recordWait(t)
	}
	match := &seating.Match{Shown: &wire.LobbyMatch{Pool: s.name, Region: m.region}, Players: m.players()}
	s.out.Send(seating.LobbyKind, room, &seating.Message{What: &seating.Message_Match{Match: match}})
	return room
}

func (m candidate) players() (all []*seating.Player) {
	for i, t := range m.tickets {
		for _, user := range t.Ticket.Users {
			all = append(all, &seating.Player{User: user, Type: m.teams[i]})
		}
	}
	return all
}

// applyMatchNews applies a message from the lobby of a match.
func (s *step) applyMatchNews(n *seating.MatchNews) {
	out := func(user string) bool { return slices.Contains(n.Out, user) }
	for _, t := range s.byRoom[s.in.From] {
		switch {
		case n.What == seating.MatchNews_OPEN:
			s.setState(t, matched)
		case n.What == seating.MatchNews_COMPLETE:
			s.endTicket(t, joined)
		case n.What == seating.MatchNews_FAILED:
			s.endTicket(t, failed)
		case slices.ContainsFunc(t.Ticket.Users, out):
			s.endTicket(t, declined)
		default: // the ticket keeps its place in the queue
			t.Ticket.Room, t.Ticket.Region, t.Ticket.Type, t.Lease, t.LeasedUntil = "", "", "", 0, 0
			s.setState(t, waiting)
		}
	}
	if n.What != seating.MatchNews_OPEN {
		delete(s.byRoom, s.in.From)
	}
}
