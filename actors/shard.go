package actors

import (
	"iter"
	"maps"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/actors/row"
)

// shardActor is the actor of one shard. Its fields belong to its turn.
type shardActor struct {
	mailbox
	wake  chan struct{} // the mailbox has work for the shard actor's goroutine
	quit  chan struct{}
	node  *Node
	shard uint32
	ctx   actor.Context
	props *actor.Props
	spawn *activation // being spawned: the props' producers return its parts

	core     *presence.Shard
	out      *outlet // nil: the shard is closed
	term     uint64  // of out, or the last one
	users    map[presence.Key]*activation
	rooms    map[presence.Key]*activation
	own      map[core.Actor]*activation // those that are shown their rows
	waiting  map[core.Actor][]waitingInput
	follows  follows
	due      deadlines
	timer    *time.Timer
	armed    time.Time // when timer fires; zero: it does not
	deferred bool      // a late tick waits behind the inbox
	settling bool
	trace    *link.Trace // of what is being done; see trace.go
	finding

	failures map[core.Actor]*failures // by activation: what panicked of late

	// What is durable.
	proposals
	generation uint64
	version    uint64        // of the core, after its last step
	skew       time.Duration // of the shard's time to the clock when it opened
	skewed     time.Time
	counters   row.Counters
	transfers  transfers
	backlog    backlog
	handover   handover      // the last one, of the leader before
	opening    time.Time     // when the shard opened under its term
	outage     time.Duration // from the last write before that
	marked     uint64        // the last proposal that markTime knows of
	events     uint64        // the last one committed
	longPolls  []longPoll
	confirming int       // linearizable reads that wait for the store
	tidied     time.Time // when old rows were last looked for
	swept      uint64    // dedupe rows of hours before are gone
	graphs     graphs

	// Of rooms: the highest version a room of the shard had when it stopped, edges
	// without a link and when they count as dead, and announcements under way.
	floor      uint64
	edges      map[presence.Edge]bool
	lostEdges  map[presence.Edge]time.Time
	announcing map[presence.Edge]*roomsAnnounced
}

// flushNow is the node's word to all shard actors, in the same instant, so that what they then write is
// synced at once.
type flushNow struct{}

const flushEvery = 2 // turns of the node's loop

// tick is the timer of a shard actor, and its word to an activation.
type tick struct{}

func newShardActor(n *Node, shard uint32) *shardActor {
	s := &shardActor{node: n, shard: shard, wake: make(chan struct{}, 1), quit: make(chan struct{}),
		edges: map[presence.Edge]bool{}, lostEdges: map[presence.Edge]time.Time{}, failures: map[core.Actor]*failures{}}
	s.begin = func() { s.wake <- struct{}{} }
	s.props = actor.PropsFromProducer(
		func() actor.Actor { return s.spawn },
		actor.WithMailbox(func() actor.Mailbox { return &s.spawn.mailbox }))
	s.proposals = newProposals()
	return s
}

// now is the shard's time: the clock, but not before what was committed, unless that was committed by a wrong one. What
// it is ahead is made up for at 1 %.
func (s *shardActor) now() time.Time {
	now := s.node.clock.Now()
	if s.skew > 0 {
		if left := s.skew - time.Since(s.skewed)/slew; left > 0 {
			return now.Add(left)
		}
		s.skew = 0
	}
	return now
}

// loop is the shard actor's goroutine. It is one for all its life, because a fresh stack
// would have to grow at every message.
func (s *shardActor) loop() {
	for {
		select {
		case <-s.wake:
			s.run()
		case <-s.quit:
			return
		}
	}
}

// close stops the activations. Their outlet is cut already.
func (s *shardActor) close() {
	if s.timer != nil {
		s.timer.Stop()
	}
	s.stopAll()
}

func (s *shardActor) stopAll() {
	for _, a := range s.rooms {
		s.floor = max(s.floor, a.room().Version()) // clients drop what is not newer
	}
	for _, all := range []iter.Seq[*activation]{maps.Values(s.users), maps.Values(s.rooms), maps.Values(s.own)} {
		for a := range all {
			s.forget(a)
			s.ctx.Stop(a.pid)
		}
	}
}

// Receive handles one message.
func (s *shardActor) Receive(ctx actor.Context) {
	switch ctx.Message().(type) {
	case *actor.Started:
		s.ctx = ctx
		return
	case *actor.Stopping:
		s.close()
		return
	case *actor.Stopped:
		if s.core != nil {
			s.core.Close()
		}
		return
	case *actor.Terminated:
		return
	}
	defer s.containPanic()
	s.handle(ctx.Message(), s.now())
	if s.out != nil {
		s.requestGraphs()
		s.tellSettled()
		s.arm()
	}
}

func (s *shardActor) handle(msg any, now time.Time) {
	switch m := msg.(type) {
	case *termStart:
		s.beginTerm(m)
		return
	case *termEnd:
		s.endTerm(m.out)
		return
	}
	if s.out == nil {
		s.handleClosed(msg)
		return
	}
	if up, ok := msg.(*link.Up); ok && linearizable(up) {
		s.confirm(up)
		return
	}
	switch m := msg.(type) {
	case commit:
		if m.term == s.out.term {
			s.committed(m, now)
		}
	case flushNow:
		s.sweep(now)
		s.flush(now)
	case *request:
		m.run(s, now)
	case *confirmation:
		s.confirmed(m, now)
	case *graphAnswer:
		s.takeGraph(m, now)
	case *link.Up:
		s.handleUp(m, now)
	case *stepResult:
		s.takeResult(m, now)
	case tick:
		s.fireDue(now)
	case presence.Cluster:
		s.everySecond(m, now)
	case edgeUp:
		s.addEdge(m.edge, now)
	case edgeBack:
		s.addEdge(m.edge, now)
		s.out.send(m.edge, announceAgain(presence.Key{}))
	case edgeDown:
		delete(s.announcing, m.edge)
		s.lostEdges[m.edge] = now.Add(s.node.cfg.Presence.Unreachable)
		s.step(presence.EdgeDown{Edge: m.edge}, nil, now)
	case edgeDead:
		s.removeEdge(m.edge)
		s.step(presence.EdgeDead{Edge: m.edge}, nil, now)
	case clockWentBack:
		s.rewind(now)
	case edgeDraining:
		s.step(presence.EdgeDraining{Edge: m.edge, On: m.on}, nil, now)
	}
}

// handleClosed handles a message while the shard is closed.
func (s *shardActor) handleClosed(msg any) {
	switch m := msg.(type) {
	case *link.Up:
		if m.GetHandover() != nil {
			s.takeHandover(m, s.now())
		} else {
			s.moving(m)
		}
	case *request:
		m.done(ErrNotLeader)
	case *confirmation:
		s.moving(m.read)
	case edgeDead:
		delete(s.edges, m.edge)
		delete(s.lostEdges, m.edge)
	}
}

// step steps the core and does what it says. up is the message that in came from, for
// the activation that is to answer it; it may be nil.
func (s *shardActor) step(in presence.ShardInput, up *link.Up, now time.Time) {
	fx := s.core.Step(now, in)
	s.version = s.core.Version()
	for _, m := range fx.Edges {
		s.out.send(m.Edge, down(m.Message))
	}
	var asked presence.Key
	if d, ok := in.(presence.Deliver); ok && up != nil {
		asked = d.Key
	}
	for _, u := range fx.Users {
		if u.Key == asked && asked != (presence.Key{}) {
			asked = presence.Key{}
			s.deliver(u, up, now)
		} else {
			s.deliver(u, nil, now)
		}
	}
	for _, k := range fx.Stop {
		s.passivate(s.users[k])
	}
}

// addEdge begins a link. Rooms hold what an older process of that name held as lost.
func (s *shardActor) addEdge(e presence.Edge, now time.Time) {
	for old := range s.edges {
		if old.Name == e.Name && old.Incarnation < e.Incarnation {
			s.removeEdge(old)
		}
	}
	s.edges[e] = true
	delete(s.lostEdges, e)
	delete(s.announcing, e)
	s.step(presence.EdgeUp{Edge: e}, nil, now)
}

// removeEdge forgets an edge and tells all rooms.
func (s *shardActor) removeEdge(e presence.Edge) {
	delete(s.edges, e)
	delete(s.lostEdges, e)
	delete(s.announcing, e)
	s.follows.keep(e, nil)
	for _, a := range s.rooms {
		s.enqueue(a, &roomInput{in: occupancy.EdgeLost{Edge: e}})
	}
}

// everySecond is the turn of the node's loop: the storm guard's counts in and out, and what
// else is in no hurry.
func (s *shardActor) everySecond(all presence.Cluster, now time.Time) {
	load := &s.node.stormCounts[s.shard]
	sessions, lost := s.core.Load(now)
	load.sessions.Store(sessions)
	load.lost.Store(lost)
	s.step(all, nil, now)
	s.releaseHeld(now)
	s.endWaiting(now)
	s.beatDirectory(now)
	for e, until := range s.lostEdges {
		if now.After(until) {
			s.removeEdge(e)
		}
	}
	s.endParking(now)
	if s.core.Storm() {
		for _, a := range s.rooms {
			s.enqueue(a, &roomInput{in: occupancy.ExtendGrace{Until: now.Add(s.node.cfg.Presence.StormGrace)}})
		}
	}
}

// tellSettled tells the rooms when the shard has settled. Edges announce rooms last: whoever has begun is waited for.
func (s *shardActor) tellSettled() {
	if !s.settling || s.core.Settling() || len(s.announcing) > 0 {
		return
	}
	s.settling = false
	for _, a := range s.rooms {
		s.enqueue(a, &roomInput{in: occupancy.Settled{}})
	}
}

// fireDue fires what is due. A tick that comes late goes to the end of the queue once, so
// that what arrived meanwhile is read before any grace runs out.
func (s *shardActor) fireDue(now time.Time) {
	late := !s.armed.IsZero() && now.Sub(s.armed) > lateness
	if late && !s.deferred {
		s.deferred = true
		s.node.stats.LateTicks.Add(1)
		s.ctx.Send(s.ctx.Self(), tick{})
		return
	}
	s.deferred, s.armed = false, time.Time{}
	if at, ok := s.core.Deadline(); ok && !now.Before(at) {
		s.step(presence.Tick{}, nil, now)
	}
	if at := s.transfers.due; !at.IsZero() && !now.Before(at) {
		s.retryTransfers(now, false)
	}
	if at := s.backlog.due; !at.IsZero() && !now.Before(at) {
		s.stepBacklog(now)
	}
	var due []*activation
	for a := s.due.next(now); a != nil; a = s.due.next(now) {
		due = append(due, a)
	}
	for _, a := range due {
		a.PostUserMessage(tick{})
	}
}

// arm sets the shard's one timer to the earliest deadline, unless it fires before that
// anyway.
func (s *shardActor) arm() {
	at, ok := s.core.Deadline()
	if first, some := s.due.first(); some && (!ok || first.Before(at)) {
		at, ok = first, true
	}
	for _, due := range [...]time.Time{s.transfers.due, s.backlog.due} {
		if !due.IsZero() && (!ok || due.Before(at)) {
			at, ok = due, true
		}
	}
	if !ok || s.deferred || !s.armed.IsZero() && !at.Before(s.armed) {
		return
	}
	s.armed = at
	wait := max(at.Sub(s.now()), 0)
	if s.timer == nil {
		system, self := s.ctx.ActorSystem(), s.ctx.Self()
		s.timer = time.AfterFunc(wait, func() { system.Root.Send(self, tick{}) })
		return
	}
	s.timer.Reset(wait)
}

// containPanic ends a panic of the shard actor: all that it knew is dropped in one step, and the
// edges announce the shard again. What was proposed goes on.
func (s *shardActor) containPanic() {
	r := recover()
	if r == nil {
		return
	}
	n := s.node
	n.stats.Panics.Add(1)
	n.stats.Reopened.Add(1)
	n.cfg.Logger.Error("shard actor panicked; reopening the shard", "shard", s.shard, "panic", r,
		"stack", string(debug.Stack()))
	if s.out != nil {
		s.out.cut()
		s.stopAll()
		s.reopen()
	}
}

// giveUp closes a shard that cannot even begin, until the store opens it again.
func (s *shardActor) giveUp(out *outlet) {
	r := recover()
	if r == nil {
		return
	}
	s.node.cfg.Logger.Error("cannot open the shard", "shard", s.shard, "panic", r, "stack", string(debug.Stack()))
	out.cut()
	s.out = out
	s.endTerm(out)
}
