package lobby

import (
	"cmp"
	"slices"

	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// openMatch creates the lobby for a match, reserves its players' seats, and reports the outcome to the queue.
func (s *step) openMatch(pool string, m *seating.Match) {
	news := &seating.MatchNews{What: seating.MatchNews_FAILED}
	defaults := s.env.Defaults.GetLobby() // may differ from those on the queue's node
	create := &wire.RoomCreate{Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{
		Owner: cmp.Or(defaults.GetOwner(), "oldest"), // otherwise no member would ever become the owner
	}}}
	if !s.room.Exists() && defaults != nil && seating.CheckFit(defaults, m.Players).OK() &&
		s.discardIfRejected(s.chat.Create(create)).OK() {
		if s.Flush(); s.seats().ReserveMatch(m).OK() {
			news.What = seating.MatchNews_OPEN
		}
	}
	s.sendToQueue(pool, news)
}

// advanceMatch completes a match when all players have joined, and ends the lobby as soon as one loses their seat.
func (s *step) advanceMatch() {
	seats := s.seatStep
	if seats == nil || !s.room.Exists() {
		return
	}
	awaited, pool := seats.AwaitedPlayers()
	switch gone, late := seats.MissingPlayers(); {
	case len(gone) > 0:
		s.chat.End()
	case len(awaited) > 0 && len(late) == 0:
		seats.CompleteMatch()
		s.sendToQueue(pool, &seating.MatchNews{What: seating.MatchNews_COMPLETE})
	}
}

// breakMatch reports to the queue that the lobby ends before all players have joined. It blames the players who caused
// that, or else those who have not joined.
func (s *step) breakMatch() {
	awaited, pool := s.seats().AwaitedPlayers()
	blamed, late := s.seats().MissingPlayers()
	switch {
	case len(awaited) == 0:
		return
	case len(blamed) > 0:
	case slices.Contains(awaited, s.caller()):
		blamed = []string{s.caller()}
	default:
		blamed = late
	}
	s.sendToQueue(pool, &seating.MatchNews{What: seating.MatchNews_BROKEN, Out: blamed})
}

func (s *step) sendToQueue(pool string, news *seating.MatchNews) {
	s.chat.Out.Send(seating.QueueKind, pool, &seating.Message{What: &seating.Message_MatchNews{MatchNews: news}})
}
