package match

import (
	"slices"
	"strconv"

	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// decide makes a match of tickets, and returns its lobby.
func (s *step) decide(m found) string {
	room := s.pool.Kind + ":" + s.name + "." + strconv.FormatUint(s.number(), 36)
	s.byRoom[room] = m.tickets
	for i, t := range m.tickets {
		t.Ticket.Room, t.Ticket.Region, t.Ticket.Type = room, m.region, m.teams[i]
		s.put(t)
	}
	match := &seating.Match{Shown: &wire.LobbyMatch{Pool: s.name, Region: m.region}, Players: m.players()}
	s.out.Send(seating.LobbyKind, room, &seating.Message{What: &seating.Message_Match{Match: match}})
	return room
}

func (m found) players() (all []*seating.Player) {
	for i, t := range m.tickets {
		for _, user := range t.Ticket.Users {
			all = append(all, &seating.Player{User: user, Type: m.teams[i]})
		}
	}
	return all
}

// news takes what the lobby of a match says.
func (s *step) news(n *seating.MatchNews) {
	out := func(user string) bool { return slices.Contains(n.Out, user) }
	for _, t := range s.byRoom[s.in.From] {
		switch {
		case n.What == seating.MatchNews_OPEN:
			s.become(t, matched)
		case n.What == seating.MatchNews_COMPLETE:
			s.end(t, joined)
		case n.What == seating.MatchNews_FAILED:
			s.end(t, failed)
		case slices.ContainsFunc(t.Ticket.Users, out):
			s.end(t, declined)
		default: // back to its place
			t.Ticket.Room, t.Ticket.Region, t.Ticket.Type, t.Claim, t.ClaimedUntil = "", "", "", 0, 0
			s.become(t, waiting)
		}
	}
	if n.What != seating.MatchNews_OPEN {
		delete(s.byRoom, s.in.From)
	}
}
