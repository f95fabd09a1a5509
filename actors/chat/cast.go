package chat

import (
	"muster/actors/core"
	"muster/clients/wire"
)

// cast shows something to those who are there. Whoever may write may do that.
func (s *step) cast(m *wire.Cast) Reply {
	by := s.member(s.in.User)
	if !s.writes(by) {
		return s.unknown()
	}
	if refused := s.mayWrite(by); refused.Code != core.OK {
		return refused
	}
	blocked, wait := s.unheard(by)
	if s.out.Wait = wait; !wait && !blocked {
		cast := &wire.CastPush{Room: s.id, From: s.in.User, Key: m.Key, To: m.To, Body: m.Body}
		s.out.Cast = &wire.Push{Cast: []*wire.CastPush{cast}}
	}
	return Reply{}
}
