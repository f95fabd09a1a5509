package actors

import (
	"errors"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/room"
	"muster/actors/row"
)

// activation is one resident user or room: the actor, its mailbox and the shard actor's book-keeping in one
// allocation, because there are many.
type activation struct {
	mailbox
	key         presence.Key
	out         *outlet
	pid         *actor.PID
	user        *presence.User // one of the three
	room        *roomState
	own         *ownActor
	commitQueue *commitQueue // nil: all its records are durable

	heapIndex int32 // in the heap, from 1; 0: no deadline
	moreRows  bool  // the user may have other rows than its profile
	due       int64 // Unix ns
}

// name is what commit queues and failures know it by.
func (a *activation) name() core.Actor {
	switch {
	case a.room != nil:
		return core.Actor{Kind: link.KindRoom, Key: a.key}
	case a.own != nil:
		return core.Actor{Kind: a.own.kind, Key: a.key}
	}
	return core.Actor{Key: a.key}
}

// roomState is a room and the agreed counts; presence.Shard and presence.User keep
// those of users.
type roomState struct {
	*room.Room
	seen   uint32 // inputs handled; of the actor's turn
	routed uint32 // inputs sent; of the shard actor's turn
}

type (
	// userInput is an input for a user. up is the message that asks for the answer, or nil.
	userInput struct {
		in presence.Input
		up *link.Up
	}
	// roomInput is an input for a room.
	roomInput struct {
		in room.Input
		up *link.Up
	}
	// stateQuery asks a user for its state. rest is the shard actor's part.
	stateQuery struct {
		edge presence.Edge
		rest func(*activation) *link.Answer
	}
)

// stepResult is what an activation tells its shard actor after a step.
type stepResult struct {
	of      *activation
	publish *presence.Shown
	tick    bool   // the step was a Tick that published nothing
	idle    bool   // asks to passivate
	durable bool   // all its records are durable: it is as if it had just stepped
	seen    uint32 // inputs handled
	version uint64 // of a room
	seq     uint64 // the proposal that it waits for; 0: none of its own

	// reply follows what the step published, so that an edge hears of an attach
	// after the change that it made.
	reply   *link.Down
	to      presence.Edge
	effects *effects // nil: none
}

// effects are what few steps have besides.
type effects struct {
	closes   []presence.CloseConn // go first
	outbox   *presence.Delivery   // a part of the reply
	deliver  []presence.Delivery  // follow the reply
	contacts []presence.RelationRow
	edges    []presence.Edge  // for contacts
	client   string           // id of what was published: audited before the reply
	outcome  *link.Up         // of a transfer
	said     []*link.RoomSaid // goes before the reply
	narrowed bool             // anybody may not be admitted to the room any more, …
	lowered  []string         // … or just these
}

// crash is what an activation panics with.
type crash struct {
	of      *activation
	why     any
	stack   []byte
	refused bool // nothing is wrong with it: the store refused a command
}

// Receive handles one message of a user or room.
func (a *activation) Receive(ctx actor.Context) {
	defer func() {
		r := recover()
		if r == nil {
			return
		}
		if c, ok := r.(*crash); ok {
			panic(c)
		}
		panic(&crash{of: a, why: r, stack: debug.Stack()})
	}()
	now := a.out.actor.now()
	switch m := ctx.Message().(type) {
	case *userInput:
		a.stepUser(ctx, now, m.in, m.up)
	case *roomInput:
		a.stepRoom(ctx, now, m.in, m.up)
	case *ownInput:
		a.stepOwn(ctx, now, m)
	case tick:
		switch {
		case a.user != nil:
			a.stepUser(ctx, now, presence.Tick{}, nil)
		case a.room != nil:
			a.stepRoom(ctx, now, room.Tick{}, nil)
		default:
			a.out.actor.tickOwn(a, now)
		}
	case *stateQuery:
		answer := &link.Down{Body: &link.Down_Answer{Answer: m.rest(a)}}
		a.emit(ctx, &stepResult{of: a, tick: true, seen: a.user.Seen(), reply: answer, to: m.edge})
	}
}

// stepUser is the order of effects: records, shard actor, sends, reply. All that is not
// records waits until they, and those of the steps before, are durable.
func (a *activation) stepUser(ctx actor.Context, now time.Time, in presence.Input, up *link.Up) {
	s, active := a.out.actor, a.user.ActiveUntil()
	out := a.user.Step(now, in)
	out.Records = row.ForVersion(out.Records, s.node.cfg.Records())
	owed := len(s.transfers.order)
	seq, err := s.keep(a, out.Records, now)
	if err != nil && isReport(in) {
		s.addLazy(s.queueOf(a), out.Records)
		err = nil
	}
	if err != nil {
		why := noRoom
		if errors.Is(err, errNotUpgraded) {
			why = err.Error()
		}
		d := userReply(a.key, up, presence.Reply{Code: presence.Code(link.Code_UNAVAILABLE), Message: why})
		if d != nil {
			a.out.send(sender(up), d)
		}
		panic(&crash{of: a, why: err, refused: d != nil}) // what nobody asked for would be refused again and again
	}
	_, ticked := in.(presence.Tick)
	result := &stepResult{of: a, publish: out.Publish, tick: ticked && out.Publish == nil, seen: a.user.Seen(),
		idle: a.user.Idle(), seq: seq}
	if result.reply = userReply(a.key, up, out.Reply); result.reply != nil {
		result.to = sender(up)
	}
	if out.Reply.AwaitsTransfers && result.reply != nil && len(s.transfers.order) > owed {
		s.hold(up, result.reply, owed, now)
		result.reply = nil
	}
	result.effects = effectsOf(&out, up)
	s.due.set(a, deadline(a.user))
	if a.emit(ctx, result); s.node.cfg.Push {
		s.wakePusher(a, active, out.Records, now)
	}
}

// emit lets a result out, unless it or one before it must wait.
func (a *activation) emit(ctx actor.Context, r *stepResult) {
	if q := a.commitQueue; q != nil && (r.seq != 0 || len(q.results) > 0) {
		q.results = append(q.results, r)
		a.out.node.stats.Gated.Add(1)
		return
	}
	a.out.actor.sendCloses(r)
	ctx.Send(a.out.pid, r)
}

// deadline is when an activation must be ticked, Unix ns; 0: never.
func deadline(u interface{ Deadline() (time.Time, bool) }) int64 {
	if at, ok := u.Deadline(); ok {
		return at.UnixNano()
	}
	return 0
}

func (a *activation) stepRoom(ctx actor.Context, now time.Time, in room.Input, up *link.Up) {
	out := a.room.Step(now, in)
	_, ticked := in.(room.Tick)
	if !ticked {
		a.room.seen++
	}
	result := &stepResult{of: a, seen: a.room.seen, idle: a.room.Empty(), version: a.room.Version()}
	a.out.actor.due.set(a, deadline(a.room))
	ctx.Send(a.out.pid, result)
	for _, s := range out.Sends {
		for _, e := range s.To {
			a.out.send(e, roomSend(a.key, s))
		}
	}
	if c := up.GetRoom(); c.GetCall() != 0 && out.Reply != nil {
		a.out.send(sender(up), roomReply(c, out.Reply))
	}
}
