package chat

import (
	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetCast, Command[*wire.Cast]{
		Access: Participants, Rules: []Rule{CanSend}, Handle: (*Step).handleCast,
	})
}

// handleCast publishes transient data to the room's occupants. It stores nothing.
func (s *Step) handleCast(me *schema.Member, m *wire.Cast) kernel.Reply {
	named := m.To != "" || len(m.Only.GetUsers()) > 0
	toOwner := m.Only.GetOwner() && !s.extended() // a lobby's host needs its players' input
	if (named || toOwner) && s.forbidsPrivate() {
		return rejectPrivate()
	}
	cast := &wire.CastPush{Room: s.room.id, From: s.In.User, Key: m.Key, To: m.To, Only: m.Only, Body: m.Body}
	if s.extended() && !s.Leased { // the lobby has checked it
		cast.Term = m.Term
	}
	push := &wire.Push{Cast: []*wire.CastPush{cast}}
	if m.Only != nil {
		users, r := s.selectRecipients(m.Only)
		users, _ = s.splitRecipients(m.Only, users)
		if len(users) > 0 {
			s.publish(push, users...)
		}
		return r
	}
	blocked, known := s.isBlocked(me)
	s.Out.Wait = !known
	if known && s.Reaches(m.To) && (!blocked || m.To == s.In.User) {
		s.publish(push)
	}
	return kernel.Reply{}
}
