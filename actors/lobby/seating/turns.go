package seating

import (
	"cmp"

	"muster/clients/wire"
)

// hasTurns reports whether the lobby's games are those of package turns, whose clocks replace the grace period.
func (s *Step) hasTurns() bool { return s.Settings.GetTurnMs() != 0 }

// Players returns the seats of the members who are not spectators, ordered by number.
func (l *Lobby) Players() (players []*wire.Seat) {
	for _, user := range l.usersWith(func(user string, _ *Seat) bool { return l.isPlayer(user) }) {
		shown := l.seats[user].Shown
		players = append(players, &wire.Seat{User: user, Number: shown.Number, Type: shown.Type})
	}
	return players
}

// HoldsSeat reports whether a user is a member with the seat of a given number.
func (l *Lobby) HoldsSeat(user string, number uint64) bool {
	return l.IsMember(user) && l.seats[user].Shown.Number == number
}

// IsDisconnected reports whether a user is a member who is shown as absent.
func (l *Lobby) IsDisconnected(user string) bool {
	return l.seats[user].GetShown().GetState() == Disconnected
}

// longestLiveMove is the longest time for a move with which a game is played in one sitting, in ms.
const longestLiveMove = 3 * 3_600_000

// isLive reports whether a game with turns is played in one sitting.
func (s *Step) isLive() bool {
	move := min(s.Settings.GetTurnMs(), cmp.Or(s.Settings.GetClockMs(), wire.NoEnd))
	return move <= longestLiveMove && s.Settings.GetGraceMs() != wire.NoEnd
}

// IsAbsent reports whether a player is disconnected from a live game.
func (s *Step) IsAbsent(user string) bool { return s.isLive() && s.IsDisconnected(user) }

// dropsAbsentPlayers reports whether game_grace_ms applies to a game with turns. A game over days ignores it.
func (s *Step) dropsAbsentPlayers() bool {
	return s.Settings.GameGraceMs != nil && *s.Settings.GameGraceMs != wire.NoEnd && s.isLive()
}

// ResultGrace returns how long a disconnected member keeps their seat after a game, in ms. If a game with turns has
// waited for them, that is at least the time for a move, so that they can see the result.
func (s *Step) ResultGrace() int64 {
	if s.dropsAbsentPlayers() {
		return s.grace()
	}
	return max(s.grace(), int64(s.Settings.GetTurnMs()))
}

// rematchGrace returns how long disconnected members keep their seats and stay ready for a rematch, in ms.
func (s *Step) rematchGrace() int64 {
	if !s.hasTurns() || s.life().Launches == 0 {
		return 0
	}
	return int64(s.Settings.GetRematchMs())
}

// joinsLate reports whether a running game leaves its seats open.
func (s *Step) joinsLate() bool { return s.hasTurns() && s.Settings.GetLateJoin() }

// CanSitDown reports whether a user is a spectator who may take a player's seat during a game.
func (s *Step) CanSitDown(user string) bool { return s.joinsLate() && !s.isPlayer(user) }

// KeepLobby keeps the lobby from ending before a time, even if it is empty.
func (s *Step) KeepLobby(until int64) {
	life := s.life()
	if until <= life.KeptUntil {
		return
	}
	life.KeptUntil, s.headDirty = until, true
	if life.Ends != 0 {
		life.Ends = max(life.Ends, until)
	}
}
