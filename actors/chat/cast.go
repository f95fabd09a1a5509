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
	blocked, known := s.isBlocked(me)
	s.Out.Wait = !known
	if known && (!blocked || m.To == s.In.User) {
		cast := &wire.CastPush{Room: s.room.id, From: s.In.User, Key: m.Key, To: m.To, Body: m.Body}
		s.publish(&wire.Push{Cast: []*wire.CastPush{cast}})
	}
	return kernel.Reply{}
}
