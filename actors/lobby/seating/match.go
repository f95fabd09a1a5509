package seating

import (
	"slices"

	"muster/actors/kernel"
	"muster/clients/wire"
)

// Went notes where a party has gone.
func (s *Step) Went(room string) { s.head.Went, s.head.WentAt, s.headDirty = room, uint64(s.Now), true }

// Fits says why a new lobby with some settings has no seats for the players of a match.
func Fits(settings *wire.LobbySettings, players []*Player) kernel.Reply {
	return (&Step{Lobby: &Lobby{}, Settings: settings}).place(wantsOf(players))
}

func wantsOf(players []*Player) (wants []Want) {
	for _, p := range players {
		wants = append(wants, Want{p.User, p.Type})
	}
	return wants
}

// Await makes a new lobby that of a match, and reserves the seats of its players.
func (s *Step) Await(m *Match) kernel.Reply {
	refused := s.Give(wantsOf(m.Players), Reserved, s.Now+Hold)
	if refused.OK() {
		s.head.Match, s.head.Awaited = m.Shown, s.users()
	}
	return refused
}

// Awaited are the players of a match until all of them have come, and Pool is where they are from.
func (l *Lobby) Awaited() (users []string, pool string) {
	return l.head.Awaited, l.head.Match.GetPool()
}

// Missing are those of them who have no seat any more, and those who have not taken theirs.
func (l *Lobby) Missing() (gone, late []string) {
	for _, user := range l.head.Awaited {
		if l.seats[user] == nil {
			gone = append(gone, user)
		} else if !l.Member(user) {
			late = append(late, user)
		}
	}
	return gone, late
}

// Complete notes that all have come.
func (s *Step) Complete() {
	s.head.Match = &wire.LobbyMatch{Pool: s.head.Match.Pool, Region: s.head.Match.Region, Complete: true}
	s.head.Awaited, s.headDirty = nil, true
}

// Decline frees the seats of players who will not come, unless it is too late for that.
func (s *Step) Decline(users []string) {
	for _, user := range users {
		if slices.Contains(s.head.Awaited, user) {
			s.Free(user, Left)
		}
	}
}

// travels adds to a status where a party went, or where a match is from.
func (s *Step) travels(status *wire.Lobby) {
	status.Went, status.WentAt, status.Match = s.head.Went, s.head.WentAt, s.head.Match
}
