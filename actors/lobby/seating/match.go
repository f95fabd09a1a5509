package seating

import (
	"slices"

	"muster/actors/kernel"
	"muster/clients/wire"
)

// SetDestination records which lobby a party has joined.
func (s *Step) SetDestination(room string) {
	s.head.Went, s.head.WentAt, s.headDirty = room, uint64(s.Now), true
}

// CheckFit decides whether a new lobby with the given settings can seat the players of a match.
func CheckFit(settings *wire.LobbySettings, players []*Player) kernel.Reply {
	return (&Step{Lobby: &Lobby{}, Settings: settings}).placeWants(wantsOf(players))
}

func wantsOf(players []*Player) (wants []Want) {
	for _, p := range players {
		wants = append(wants, Want{p.User, p.Type})
	}
	return wants
}

// ReserveMatch reserves the seats of a match's players in a new lobby.
func (s *Step) ReserveMatch(m *Match) kernel.Reply {
	r := s.GiveSeats(wantsOf(m.Players), Reserved, s.Now+DefaultHoldMs)
	if r.OK() {
		s.head.Match, s.head.Awaited = m.Shown, s.users()
	}
	return r
}

// AwaitedPlayers returns the players of a match until all have joined, and the pool that matched them.
func (l *Lobby) AwaitedPlayers() (users []string, pool string) {
	return l.head.Awaited, l.head.Match.GetPool()
}

// MissingPlayers returns the awaited players who have lost their seat, and those who have not taken it yet.
func (l *Lobby) MissingPlayers() (gone, late []string) {
	for _, user := range l.head.Awaited {
		if l.seats[user] == nil {
			gone = append(gone, user)
		} else if !l.IsMember(user) {
			late = append(late, user)
		}
	}
	return gone, late
}

// CompleteMatch records that all players have joined.
func (s *Step) CompleteMatch() {
	s.head.Match = &wire.LobbyMatch{Pool: s.head.Match.Pool, Region: s.head.Match.Region, Complete: true}
	s.head.Awaited, s.headDirty = nil, true
}

// DeclineMatch frees the seats of players who will not join. It does nothing once the match is complete.
func (s *Step) DeclineMatch(users []string) {
	for _, user := range users {
		if slices.Contains(s.head.Awaited, user) {
			s.FreeSeat(user, Left)
		}
	}
}
