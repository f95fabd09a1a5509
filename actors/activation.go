package actors

import (
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/actors/tracing"
	"muster/clients/wire"
)

// activation is one resident user or room: the actor, its mailbox and the shard actor's book-keeping in one
// allocation, because there are many.
type activation struct {
	mailbox
	key presence.Key
	out *outlet
	pid *actor.PID
	resident
	commitQueue *commitQueue // nil: all its records are durable

	heapIndex int32 // in the heap, from 1; 0: no deadline
	moreRows  bool  // the user may have other rows than its profile
	due       int64 // Unix ns
}

// resident is who lives in an activation: a user, a room, or an actor that is shown its rows. Each is a pure core with
// these few methods around it; mailbox, deadlines, commit queue, transfers and supervision are the same for all.
type resident interface {
	// kind is its name in keys; "": a user.
	kind() string
	// step gives the core an input or a tick, with the rows that this needs, and proposes what it changes.
	step(a *activation, ctx actor.Context, now time.Time, m any)
	// Deadline is when the core wants a tick.
	Deadline() (time.Time, bool)
	// stepped follows a step when that is durable, and lets an idle one go.
	stepped(a *activation, r *stepResult, now time.Time)
	// books enters the activation in the shard actor's books and counts, or takes it out.
	books(a *activation, in bool)
}

// name is what commit queues and failures know it by.
func (a *activation) name() core.Actor { return core.Actor{Kind: a.kind(), Key: a.key} }

// user is nil if it is none.
func (a *activation) user() *presence.User {
	u, _ := a.resident.(userActor)
	return u.User
}

func (a *activation) room() *roomState { return a.resident.(*roomState) }
func (a *activation) own() *ownActor   { return a.resident.(*ownActor) }

type (
	// userInput is an input for a user. up is the message that asks for the answer, or nil.
	userInput struct {
		in presence.Input
		up *link.Up
	}
	// roomInput is an input for a room.
	roomInput struct {
		in occupancy.Input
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

	trace  *link.Trace   // of the step
	commit *tracing.Span // of its wait in the commit queue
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
	launch   *wire.RoomState  // of a lobby that asks for a game server
	listing  *lobby.Listing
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
	a.step(a, ctx, a.out.actor.now(), ctx.Message())
}

// emit lets a result out, unless it or one before it must wait.
func (a *activation) emit(ctx actor.Context, r *stepResult) {
	r.trace = a.out.actor.trace
	if q := a.commitQueue; q != nil && (r.seq != 0 || len(q.results) > 0) {
		r.commit = a.out.node.cfg.Tracer.Continue("commit", r.trace)
		q.results = append(q.results, r)
		a.out.node.stats.Gated.Add(1)
		return
	}
	a.out.actor.sendCloses(r)
	ctx.Send(a.out.pid, r)
}

// setDeadline notes when the activation must be ticked.
func (a *activation) setDeadline() {
	var due int64
	if at, ok := a.Deadline(); ok {
		due = at.UnixNano()
	}
	a.out.actor.due.set(a, due)
}
