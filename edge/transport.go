package edge

import (
	"context"
	"slices"

	"muster/actors/link"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/lobby"
	"muster/edge/request"
	"muster/edge/request/runner"
)

// socketCommand is one command of a socket while it runs. It implements runner.Transport and lobby.Session.
//
// It belongs to one hub at a time. It starts in the session's home hub, and returns there after Gather, Offload and
// Enter. Send moves it to the hub of the owner's shard, so that its reply is in order with that shard's pushes.
// Commands of one socket reach a shard in the order in which they were sent, because a command that cannot be sent
// at once holds back the later ones.
type socketCommand struct {
	runner.Run
	s       *socket
	hub     *hub
	span    *tracing.Span
	holding bool // later commands of the session wait for this one
}

func newSocketCommand(home *hub, s *socket, c *wire.Command) *socketCommand {
	x := &socketCommand{s: s, hub: home}
	x.Transport, x.Command = x, c
	return x
}

// forward runs a command that a core node owns.
func (x *socketCommand) forward() {
	s := x.s
	if x.span = x.hub.spanOf(s, x.Command); !lobby.Handles(x.Command) {
		x.Start(s.asker(), &s.edge.cfg.Check)
		return
	}
	join := &lobby.Join{Run: &x.Run, From: s.asker(), Only: s.confined(), Directory: s.edge.directory()}
	if !s.has(isSessionless) {
		join.Session = x
	}
	join.Start()
}

func (e *Edge) directory() lobby.Directory {
	return func(up *link.Up) (*link.Down, error) { return e.Call(context.Background(), up) }
}

func (x *socketCommand) Hold() {
	x.holding, x.s.session.extra().held = true, []*wire.Command{x.Command}
}

// handOver runs a step after which x may belong to another hub, and then resumes the commands that x has held back.
func (x *socketCommand) handOver(step func()) {
	h, s, holding := x.hub, x.s, x.holding
	x.holding = false
	if step(); holding {
		h.pass(s.home(), func(home *hub) { home.resume(s, s.session.rare.held[1:]) })
	}
}

func (x *socketCommand) Gather(queries []*link.Up, then func([]*link.Down)) {
	from, responses := x.hub, make([]*link.Down, len(queries))
	all := &collector{s: x.s, left: len(queries), then: func(home *hub) {
		x.hub = home
		then(responses)
	}}
	for i, up := range queries {
		from.pass(from.edge.hubOf(up.Shard), func(h *hub) {
			call := h.expect(up.Shard, long, func(d *link.Down) {
				responses[i] = d
				all.done(h)
			})
			setCall(up, call)
			h.upSoon(up.Shard, call, up)
		})
	}
}

func (x *socketCommand) Offload(work, then func()) {
	go func() {
		work()
		x.s.home().tell(func(home *hub) {
			x.hub = home
			then()
		})
	}()
}

func (x *socketCommand) Send() {
	from, owner := x.hub, x.hub.edge.hubOf(x.Messages[0].Shard)
	if x.Command.GetRoomJoin() == nil {
		x.handOver(func() { from.pass(owner, x) })
		return
	}
	from.pass(owner, func(*hub) {
		x.hub = owner
		owner.joins.Queue(x.Messages[0].GetAct(), func(answered func()) {
			x.handOver(func() { x.sendNow(owner, answered) })
		})
	})
}

// sendNow sends the command's messages, in a turn of their shard's hub. It calls answered, if any, for each response.
func (x *socketCommand) sendNow(h *hub, answered func()) {
	s, span := x.s, x.span
	x.hub = h
	for _, up := range x.Messages {
		act := up.GetAct()
		if act.GetInvisible() {
			for _, o := range s.user.conns() { // as at a goodbye
				h.stopTyping(o, "")
			}
		}
		call := h.expect(up.Shard, long, func(d *link.Down) {
			if h.joins.Observe(act, d); answered != nil {
				answered()
			}
			if x.Receive(d) {
				h.hasDone(s, act)
			}
		})
		setCall(up, call)
		h.traceCall(span, call, up)
		switch cached := h.joins.Cached(act); {
		case cached != nil:
			h.answered(call, cached)
		case act.GetCommand() != nil && act.GetCommand().GetCast() == nil: // a move ends sooner than a client's backoff
			h.upSoon(up.Shard, call, up)
		case !h.up(up.Shard, up):
			h.answered(call, nil)
		}
	}
}

func (*socketCommand) Refusal(d *link.Down) *wire.Error { return refusalOf(d) }

func (x *socketCommand) Finish(r *wire.Reply, err *wire.Error) {
	x.span.End(err.GetName())
	x.handOver(func() {
		switch {
		case err != nil:
			x.s.refuseAs(x.Command.Id, err)
		case r.GetLobbyToken() != nil:
			go x.s.answerSigned(r)
		default:
			x.s.confined().Narrow(r)
			x.hub.answer(x.s, r)
		}
	})
}

func (x *socketCommand) Ended() bool { return x.s.phase() >= closing }

func (x *socketCommand) Push(p *wire.Push) { x.s.push(p) }

func (x *socketCommand) Enter(room string, then func(*wire.Error)) {
	x.hub.pass(x.s.home(), func(home *hub) {
		if x.hub = home; x.Ended() {
			x.span.End(socketEnded)
			return
		}
		switch rooms := x.s.session.extra().rooms; {
		case slices.ContainsFunc(rooms, func(r roomSeat) bool { return r.room == room }):
			then(nil)
		case len(rooms) >= wire.MaxRooms:
			then(wire.CodeLimitExceeded.Error("a session can be in at most 100 rooms", 0))
		default:
			g := &collector{s: x.s}
			g.then = func(*hub) { then(g.rooms[0].Error) }
			home.enterRoom(x.s, &wire.RoomEnter{Room: room}, g, 0)
		}
	})
}

func (h *hub) commandHistories(s *socket, c *wire.Command) *request.Fault {
	newSocketCommand(h, s, c).ReadHistories(s.asker())
	return nil
}

// resume runs the commands that were held back.
func (h *hub) resume(s *socket, held []*wire.Command) {
	s.session.rare.held = nil
	for _, c := range held {
		h.command(s, c)
	}
}

// holdBack queues a command if it has to wait for an earlier one, and reports whether it has to.
func (s *socket) holdBack(c *wire.Command) bool {
	switch x := s.session.rare; {
	case x == nil || x.held == nil:
		return false
	case len(x.held) > maxWaiting:
		s.refuse(c.Id, wire.CodeBusy, "too many commands are waiting for an earlier one", retryMoving)
	default:
		x.held = append(x.held, c)
	}
	return true
}
