package lobby

import (
	"fmt"
	"strings"

	"muster/actors/chat/schema"
	"muster/actors/lobby/seating"
	"muster/actors/notify"
	"muster/clients/wire"
)

// newRing returns how the invites of a command ring, or nil if they don't.
func (s *step) newRing(m *wire.LobbyInvite) *seating.Ring {
	if !s.seats().Settings.GetRing() {
		return nil
	}
	return &seating.Ring{Caller: s.caller(), Critical: m.Critical}
}

// sendRings notifies the users whose invites have started or stopped ringing: their connected devices through the
// outbox, and the others through the notifier. The two are separate, because a device that acknowledges an outbox entry
// must not keep the user's phone from ringing.
func (s *step) sendRings() {
	seats, erased := s.seats(), ""
	if m, _ := s.chat.In.Message.(*schema.Message); m.GetErased() {
		erased = s.chat.In.From // nothing new may name them
	}
	for _, c := range seats.RingChanges {
		caller := c.Ring.Caller
		if caller == erased {
			caller = ""
		}
		switch {
		case c.User == erased:
		case c.Reason == "":
			s.startRinging(c)
		default:
			s.stopRinging(c, caller)
		}
	}
	seats.RingChanges = nil
}

func (s *step) startRinging(c seating.RingChange) {
	s.sendRingNotice(c.User, c.Ring.Caller, wire.LobbyInvited, c.Until, `,"ring":true`)
	offer := &notify.Teaser{
		Offset: uint64(s.chat.Now), From: c.Ring.Caller, At: s.chat.Now, Expires: c.Until,
		Lobby: s.room.ID(), LobbyEvent: wire.LobbyRinging,
	}
	if c.Ring.Critical {
		offer.Class = "critical"
	}
	s.reportRing(c.User, &notify.Unread{Count: 1, Last: offer})
}

// stopRinging sends the notice that ends a ring, which replaces an invite that no device has received. The user who
// answered is named only as the sender of a second notice, so that blocks and erasure apply to their name.
func (s *step) stopRinging(c seating.RingChange, caller string) {
	until := max(c.Until, s.chat.Now+defaultInviteMs) // it must not expire before the invite
	s.sendRingNotice(c.User, caller, wire.LobbyRevoked, until, fmt.Sprintf(`,"reason":%q`, c.Reason))
	if c.By != "" {
		s.sendRingNotice(c.User, c.By, wire.LobbyAnswered, until, "")
	}
	s.reportRing(c.User, &notify.Unread{})
}

// sendRingNotice is sendNotice with further JSON fields, each after a comma.
func (s *step) sendRingNotice(user, from, event string, until int64, fields string) {
	n := s.sendNotice(user, from, event, until)
	n.Body, n.Ring, n.EndsRing = strings.TrimSuffix(n.Body, "}")+fields+"}", true, event == wire.LobbyRevoked
}

func (s *step) reportRing(user string, report *notify.Unread) {
	if s.env.Push {
		s.chat.Out.Send(notify.NotifierKind, user, &notify.Message{What: &notify.Message_Ring{Ring: report}})
	}
}
