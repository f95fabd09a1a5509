package edge

import (
	"cmp"
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// seated takes the answer of a lobby that has given a seat to the session's hub.
type seated struct {
	s     *socket
	reply *wire.Reply
	state *wire.RoomState // inside reply
	moved bool            // the lobby's shard, once already
}

// answerRoom passes on the answer of a core. Who has joined or made a lobby enters it first.
func (h *hub) answerRoom(s *socket, r *wire.Reply) {
	switch state := cmp.Or(r.GetRoomJoin(), r.GetRoomCreate()); {
	case state.GetLobby() != nil && state.Role != "" && !s.has(isSessionless):
		h.pass(s.home(), &seated{s: s, reply: r, state: state})
	case r.GetLobbyToken() != nil:
		go s.answerSigned(r)
	default:
		s.confined().Narrow(r)
		h.answer(s, r)
	}
}

// enterLobby lets the session in, and only then takes the snapshot: so it hears all that follows.
func (h *hub) enterLobby(m *seated) {
	s, room := m.s, m.state.Room
	if s.phase() >= closing {
		return
	}
	x := s.session.extra()
	g := &collector{s: s, left: 1}
	g.then = func(h *hub) {
		var bad *wire.Error
		if len(g.rooms) > 0 {
			bad = g.rooms[0].Error
		}
		if bad == nil || wire.Code(bad.Code) == wire.CodeMoving && !m.moved {
			h.pass(h.roomHub(s, room), &entered{m, s.asker(), bad == nil})
		} else {
			m.fail(h, bad)
		}
	}
	switch {
	case slices.ContainsFunc(x.rooms, func(r roomSeat) bool { return r.room == room }):
	case len(x.rooms) >= wire.MaxRooms:
		g.entered(&wire.RoomEnterReply{Error: wire.CodeLimitExceeded.Error("a session can be in at most 100 rooms", 0)})
	default:
		h.enterRoom(s, &wire.RoomEnter{Room: room}, g, 0)
	}
	g.done(h)
}

// entered takes that answer back to the hub of the lobby, in whose order it has to go out.
type entered struct {
	*seated
	from request.Caller
	in   bool // false: the shard is moving. The snapshot waits for its next leader, at which the session enters anew
}

func (h *hub) answerEntered(m *entered) {
	get := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: m.state.Room}}}
	up := request.Of(get).Asks(m.from, get)[0]
	call := h.expect(up.Shard, long, func(d *link.Down) {
		if bad := refusalOf(d); bad != nil {
			m.fail(h, bad)
			return
		}
		if !m.in {
			m.moved = true
			h.pass(m.s.home(), m.seated)
			return
		}
		if now := request.Of(get).Answer(get, d).GetRoomGet(); m.reply.GetRoomJoin() != nil {
			m.reply.Body = &wire.Reply_RoomJoin{RoomJoin: now}
		} else {
			m.reply.Body = &wire.Reply_RoomCreate{RoomCreate: now}
		}
		h.answer(m.s, m.reply)
	})
	setCall(up, call)
	h.upSoon(up.Shard, call, up)
}

// fail answers a join whose session is not in the lobby. If it has lost its seat already, the join was done still.
func (m *seated) fail(h *hub, why *wire.Error) {
	switch wire.Code(why.Code) {
	case wire.CodeUnknownTarget, wire.CodeExpired, wire.CodeNotMember:
		h.answer(m.s, m.reply)
		m.s.push(&wire.Push{Expelled: []string{m.state.Room}})
	default:
		m.s.refuseAs(m.reply.Id, why)
	}
}
