package chat

import (
	"cmp"
	"slices"

	"muster/actors/core"
	"muster/actors/lobby"
	"muster/clients/wire"
)

// The lobby of a match is made by its queue, and tells that who has come.

// toldLobby takes what queues, other lobbies and the sides of users say; false: it is something else.
func (s *step) toldLobby() bool {
	switch told := s.in.Told; {
	case told.GetMatch() != nil:
		s.openMatch(told.GetMatch())
	case told.GetVerdict() == nil && told.GetMatchNews() == nil && !told.GetWent():
		return false
	case s.seats() == nil: // it has ended
	case told.GetWent():
		s.seats().Went(s.in.From)
	case told.GetVerdict() != nil:
		s.verdict(told.GetVerdict())
	default:
		s.seats().Decline(told.GetMatchNews().Out)
	}
	return true
}

func (s *step) openMatch(m *lobby.Match) {
	news := &lobby.MatchNews{What: lobby.MatchNews_FAILED}
	kind := s.in.Defaults.GetLobby() // this node's
	create := &wire.RoomCreate{Settings: &wire.RoomSettings{Lobby: &wire.LobbySettings{
		Owner: cmp.Or(kind.GetOwner(), "oldest"), // else it would stay the application's
	}}}
	if !s.made() && kind != nil && lobby.Fits(kind, m.Players).Code == core.OK &&
		s.create(create).Code == core.OK && s.seats().Await(m).Code == core.OK {
		news.What = lobby.MatchNews_OPEN
	}
	s.tellQueue(s.in.From, news)
}

// followMatch ends a step: a match is complete when all have come, and over when one will not.
func (s *step) followMatch() {
	if s.lobbyStep == nil || !s.made() {
		return
	}
	awaited, pool := s.lobby.Awaited()
	switch gone, late := s.lobby.Missing(); {
	case len(gone) > 0:
		s.close()
	case len(awaited) > 0 && len(late) == 0:
		s.seats().Complete()
		s.tellQueue(pool, &lobby.MatchNews{What: lobby.MatchNews_COMPLETE})
	}
}

// breakMatch tells the queue who is out when the lobby ends before all have come: whose fault that is, or else who has
// not come.
func (s *step) breakMatch() {
	awaited, pool := s.lobby.Awaited()
	out, late := s.lobby.Missing()
	switch {
	case len(awaited) == 0:
		return
	case len(out) > 0:
	case slices.Contains(awaited, s.in.User):
		out = []string{s.in.User}
	default:
		out = late
	}
	s.tellQueue(pool, &lobby.MatchNews{What: lobby.MatchNews_BROKEN, Out: out})
}

func (s *step) tellQueue(pool string, news *lobby.MatchNews) {
	s.out.Tell(QueueKind, pool, &Told{What: &Told_MatchNews{MatchNews: news}})
}
