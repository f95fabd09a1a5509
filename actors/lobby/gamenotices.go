package lobby

import (
	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/notify"
	"muster/clients/wire"
)

// minNoticeMs is the shortest time for which an outbox keeps an entry.
const minNoticeMs = 10_000

// sendGameNotice sends a notice without a cause, so that a player who has blocked their opponent still gets it.
func (s *step) sendGameNotice(user, event string, until int64) {
	s.notifyPlayer(user, s.lastGame().Opponent(user), event, until)
}

// notifyPlayer sends a notice about the game. With push_per_game, its push notification bypasses the outbox like that
// of a ring, and names an opponent. The caller can amend the result until its next notice.
func (s *step) notifyPlayer(user, opponent, event string, until int64) *Notice {
	notice := s.sendNotice(user, "", event, until)
	notice.TTLMs = min(max(notice.TTLMs, minNoticeMs), wire.MaxTurnMs)
	if s.room.Settings().Lobby.GetPushPerGame() {
		notice.Ring = true
		s.reportGame(user, &notify.Unread{Count: 1, Last: &notify.Teaser{
			Offset: uint64(s.chat.Now), From: opponent, At: s.chat.Now, Expires: s.chat.Now + notice.TTLMs,
			Lobby: s.room.ID(), LobbyEvent: event,
		}})
	}
	return notice
}

// withdrawGamePush retracts a user's notification about the game. Their notifier has a row for it until then, so this
// also follows the loss of a seat, and still works after push_per_game was turned off.
func (s *step) withdrawGamePush(user string) {
	if settings := s.room.Settings().Lobby; settings != nil && settings.PushPerGame != nil {
		s.reportGame(user, &notify.Unread{})
	}
}

func (s *step) reportGame(user string, report *notify.Unread) {
	m, _ := s.chat.In.Message.(*schema.Message)
	erased := m.GetErased() && s.chat.In.From == user
	if out := &s.chat.Out; s.env.Push && !erased {
		out.Send(notify.NotifierKind, user, &notify.Message{What: &notify.Message_Game{Game: report}})
		out.Messages[len(out.Messages)-1].Background = true
	}
}

// offerRematch notifies the last game's players that the caller is ready for another. Each game has one offer, and
// mutes and blocks stop it.
func (s *step) offerRematch() {
	game, from := s.game(), s.caller()
	if game == nil || game.Settings.GetRematchMs() == 0 || !chat.NotMuted(&s.chat, s.chat.Member(from)).OK() {
		return
	}
	for _, user := range game.OfferRematch(from) {
		if s.seats().IsMember(user) {
			s.notifyPlayer(user, from, wire.LobbyRematch, s.chat.Now+int64(game.Settings.GetRematchMs())).Cause = from
		}
	}
	s.storeGame()
}
