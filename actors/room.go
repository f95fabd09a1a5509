package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/link"
	"muster/actors/occupancy"
)

// roomState is a room and the agreed counts; presence.Shard and presence.User keep
// those of users.
type roomState struct {
	*occupancy.Room
	channel *channel // nil: it is none

	seen   uint32 // inputs handled; of the actor's turn
	routed uint32 // inputs sent; of the shard actor's turn
}

func (*roomState) kind() string { return link.KindRoom }

func (*roomState) step(a *activation, ctx actor.Context, now time.Time, m any) {
	switch m := m.(type) {
	case *roomInput:
		a.stepRoom(ctx, now, m.in, m.up)
	case tick:
		a.stepRoom(ctx, now, occupancy.Tick{}, nil)
	}
}

func (*roomState) books(a *activation, in bool) {
	book(a.out.actor.rooms, &a.out.node.stats.Rooms, a.key, a, in)
}

func (a *activation) stepRoom(ctx actor.Context, now time.Time, in occupancy.Input, up *link.Up) {
	r := a.room()
	out := r.Step(now, in)
	_, ticked := in.(occupancy.Tick)
	if !ticked {
		r.seen++
	}
	if r.channel != nil {
		a.out.actor.keepChannel(a, now)
	}
	result := &stepResult{of: a, seen: r.seen, idle: r.Empty(), version: r.Version()}
	a.setDeadline()
	ctx.Send(a.out.pid, result)
	if out.ConnectedChanged {
		a.out.actor.stir(a.key, now)
	}
	for _, s := range out.Sends {
		for _, e := range s.To {
			a.out.send(e, roomSend(a.key, s))
		}
	}
	if c := up.GetRoom(); c.GetCall() != 0 && out.Reply != nil {
		reply := roomReply(c, out.Reply)
		if r.channel != nil && c.GetEnter() != nil && out.Reply.Code == occupancy.OK {
			reply.GetRoom().Last = a.out.actor.lastEvent(a, now)
		}
		a.out.send(sender(up), reply)
	}
}

func (r *roomState) stepped(a *activation, m *stepResult, _ time.Time) {
	if s := a.out.actor; m.idle && m.seen == r.routed && r.channel.due().IsZero() {
		s.floor = max(s.floor, m.version)
		s.passivate(a)
	}
}
