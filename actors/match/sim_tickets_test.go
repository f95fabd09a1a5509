package match

import (
	"fmt"
	"slices"

	"muster/actors/kernel"
	"muster/actors/lobby/seating"
	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

// ticketModel is what the simulator expects of tickets. It is built from replies, entries and the simulator's own
// actions.
type ticketModel struct {
	party   string
	parties int
	owners  map[string]string      // by room
	running map[string]bool        // by room
	modes   map[string]string      // the mode in the latest accepted request, by ticket
	applied map[*kernel.Input]bool // the queue.join commands that the model has seen
	backend map[string]bool        // by ticket
	// Messages take any time, so a queue must know only what has been true since a moment when none was in flight.
	knownAway, knownPlaying map[string]bool
}

func newTicketModel() ticketModel {
	return ticketModel{
		party: "party:p", owners: map[string]string{}, running: map[string]bool{}, modes: map[string]string{},
		applied: map[*kernel.Input]bool{},
		backend: map[string]bool{}, knownAway: map[string]bool{}, knownPlaying: map[string]bool{},
	}
}

func ticketKey(pool string, id uint64) string { return fmt.Sprint(pool, id) }

// requestTicket creates or updates a ticket, usually as a client.
func (s *sim) requestTicket(user, party string, moves bool) {
	pool, attributes := pick(s, simPools), ""
	if pool == "q" {
		attributes = fmt.Sprintf(`,"attributes":{"mode":%q}`, pick(s, []string{"a", "a", "a", "a", "b"}))
	}
	caller := kernel.Caller{User: user, Backend: s.rnd.IntN(6) == 0}
	const request = `{"queue.join":{"switch":%v,"party":%q,"ttl_ms":40000%s}}`
	s.sendAs(caller, pool, fmt.Sprintf(request, moves, party, attributes))
}

// disturbTickets changes the party, a connection or the phase of a game.
func (s *sim) disturbTickets(user string) {
	switch room := pick(s, simRooms); s.rnd.IntN(16) {
	case 0, 1, 2:
		s.send(user, s.party, join)
	case 3:
		s.send(user, s.party, quit)
	case 4:
		s.send("", s.party, fmt.Sprintf(`{"room.remove":{"users":[%q]}}`, user))
	case 5:
		s.send("", s.party, fmt.Sprintf(`{"lobby.owner":{"user":%q}}`, user))
	case 6:
		s.send("", s.party, `{"room.end":{}}`)
		s.parties++
		s.party = fmt.Sprint("party:", s.parties)
		s.send(user, s.party, `{"room.create":{}}`)
	case 7, 8, 9:
		for _, room := range s.members[user] {
			s.send(user, room, getReady)
		}
	case 10:
		s.send("", room, endGame)
	default:
		c := pick(s, []Connection{Disconnected, Disconnected, Offline})
		if s.connections[user] != Connected {
			c = pick(s, []Connection{Connected, Connected, Connected, Offline})
		}
		s.knownAway[user] = s.knownAway[user] && c != Connected
		s.connect(user, c)
	}
}

// isPlaying is false during a switch, because the user has already given up the running game.
func (s *sim) isPlaying(user string) bool {
	rooms := s.seatsBeside(user, "game:")
	return len(rooms) == 1 && s.running[rooms[0]]
}

func (s *sim) updateKnown() {
	quiet := len(s.buckets) == 0
	for _, user := range simUsers {
		s.knownAway[user] = s.connections[user] != Connected && (quiet || s.knownAway[user])
		s.knownPlaying[user] = s.isPlaying(user) && (quiet || s.knownPlaying[user])
	}
}

// followEntry updates the model after sim.change has applied an entry's members.
func (s *sim) followEntry(room string, e *wire.RoomMessage) {
	if e.Lobby != nil {
		s.running[room] = e.Lobby.Launch != ""
	}
	for _, c := range e.Members {
		if c.Role == "owner" {
			s.owners[room] = c.User
		} else if s.owners[room] == c.User {
			delete(s.owners, room)
		}
	}
	for _, user := range simUsers {
		s.knownPlaying[user] = s.knownPlaying[user] && s.isPlaying(user)
	}
}

// followQueue records an accepted request, and checks the matches that a queue's step has decided.
func (s *sim) followQueue(a *actor, in *kernel.Input, out *kernel.Output) {
	if t := out.Reply.Body.GetQueueJoin(); t != nil && !s.applied[in] {
		s.applied[in] = true // a command may wait both before and after the step that applies it
		if key := ticketKey(a.id, t.Id); in.Backend || !s.backend[key] {
			s.modes[key], s.backend[key] = in.Command.GetQueueJoin().Attributes, in.Backend
		}
	}
	for _, m := range out.Messages {
		for _, p := range asSeating(m.Body).GetMatch().GetPlayers() {
			if s.knownPlaying[p.User] {
				s.fail("%s was matched while playing", p.User)
			}
			if s.knownAway[p.User] && !s.backend[ticketKey(a.id, p.Details.Ticket)] {
				s.fail("%s was matched while gone", p.User)
			}
		}
	}
}

// checkTickets compares the stored tickets with the model, while no message is in flight.
func (s *sim) checkTickets() {
	for _, pool := range simPools {
		for t := range restoreQueue(pool, nil, s.actor(name{seating.QueueKind, pool}).rows).tickets.all() {
			key := ticketKey(pool, t.Ticket.Id)
			for _, user := range t.Ticket.Users {
				if s.connections[user] == Offline && !s.backend[key] {
					s.fail("%s is gone and still has %v", user, t.Ticket)
				}
			}
			if t.Ticket.Room == "" {
				s.checkWaiting(t.Ticket, s.modes[key])
			}
		}
	}
}

func (s *sim) checkWaiting(t *wire.Ticket, attributes string) {
	if t.Attributes != attributes {
		s.fail("%v differs from its latest request, %s", t, attributes)
	}
	outside := func(user string) bool { return !slices.Contains(s.members[user], t.Party) }
	members, owner := slices.DeleteFunc(slices.Clone(simUsers), outside), s.owners[t.Party]
	if t.Party != "" && (!slices.Equal(members, slices.Sorted(slices.Values(t.Users))) ||
		owner != "" && owner != t.Users[0]) {
		s.fail("%v differs from its party, %v with the owner %q", t, members, owner)
	}
}

var ticketDefects = []simtest.Bug{
	defect("party changes not sent", "lobby", "a ticket equals its party",
		func(a *actor, in *kernel.Input, out *kernel.Output) {
			if asSeating(in.Message).GetSubscription() == nil {
				untold(func(m *seating.Message) bool { return m.GetRoster() != nil })(a, in, out)
			}
		}),
	defect("repeated request not stored", "queue", "a ticket equals its request",
		func(_ *actor, in *kernel.Input, out *kernel.Output) {
			if in.Command.GetQueueJoin() != nil && !out.Wait {
				out.Writes = nil
			}
		}),
	defect("running game not reported", "lobby", "nobody is matched while playing",
		func(_ *actor, _ *kernel.Input, out *kernel.Output) {
			for _, m := range out.Messages {
				if h := asSeating(m.Body).GetHold(); h != nil {
					h.Running = false
				}
			}
		}),
	defect("disconnect not reported", "seats", "nobody is matched while gone",
		untold(func(m *seating.Message) bool { return m.GetPause().GetCause() == disconnected })),
	defect("ticket outlives a sign-out", "seats", "nobody is matched while gone",
		untold(func(m *seating.Message) bool { return m.GetVerdict().GetReason() == offline })),
}
