package seating

import "muster/clients/wire"

// The values of wire.Lobby.WaitingFor.
const (
	forReopen  = "reopen"
	forPlayers = "players"
	forJoins   = "joins"
	forOwner   = "owner"
	forBackend = "backend"
	forReady   = "ready"
	forRetry   = "retry"
	forServer  = "server"
)

// waitingFor returns the first thing that must happen before the game starts. If that is forPlayers, it also returns
// how many are missing.
func (s *Step) waitingFor() (string, uint32) {
	switch phase := s.phase(); {
	case phase == wire.PhaseAllocating:
		return forServer, 0
	case phase != wire.PhaseOpen && phase != wire.PhaseReady:
		return "", 0
	case s.Closed:
		return forReopen, 0
	}
	expected := func(user string) bool { return s.seats[user].Shown.Type != wire.Spectator && !s.IsTentative(user) }
	players, joined, ready := 0, 0, 0
	for user, seat := range s.seats {
		if expected(user) {
			players++
		}
		if s.isPlayer(user) {
			joined++
		}
		if seat.Shown.Ready {
			ready++
		}
	}
	minReady, needsStart := int(s.Settings.GetMinReady()), s.phase() == wire.PhaseOpen && s.Settings.Start != "ready"
	switch missing := max(max(1, minReady)-players, s.missingInTeams(expected), s.missingInMatch(expected)); {
	case missing > 0:
		return forPlayers, uint32(missing)
	case s.belowMinimum():
		return forJoins, 0
	case needsStart && s.life().Owned:
		return forOwner, 0
	case needsStart:
		return forBackend, 0
	case s.enoughReady():
		return forRetry, 0
	case ready == joined:
		return forJoins, 0
	}
	return forReady, 0
}
