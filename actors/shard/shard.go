package shard

import (
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/internal/codel"
)

// Shard is the actor of one shard, and the interface through which features use it.
//
// Its state, its activations and its features belong to its turn: they are used only while it handles a message, so
// they need no locks. Only Post may be called from other goroutines. The shard is open exactly while out is not nil.
// A closed shard has no activations, proposals or transfers in memory. Everything that leaves an open shard for an edge
// node passes through out, so that cutting it ends the term's output in one step.
type Shard struct {
	ID      uint32
	Config  *Config
	Stats   *Stats
	Storage Storage
	On      Hooks

	node     *Node
	inbox    *inbox
	waits    codel.Queue // of the requests in the mailbox
	ctx      actor.Context
	props    *actor.Props
	spawning *Activation // the producers of props return its parts

	out        *outlet
	term       uint64 // of out, or the last term
	generation uint64
	opened     time.Time     // the start of the term
	outage     time.Duration // from the last write of earlier terms until opened
	skew       time.Duration // how far the shard's time was ahead of the clock at skewedAt
	skewedAt   time.Time
	pausedAt   time.Duration // the last clock.pausedAt that the shard has handled
	trace      *link.Trace   // of the current work; the outlet adds it to everything that leaves

	kinds      []*kind
	durables   []*DurableKind
	edges      edgeTable
	timers     timers
	faults     supervisor
	transfers  transfers
	backlog    backlog
	migrator   migrator
	events     eventLog
	handover   handover
	losses     losses
	grace      graceClock
	closedApps map[string]bool
	confirming int       // linearizable reads that wait for the store
	hasWaiters bool      // false only if no input waits in any DurableKind
	tidied     time.Time // when old rows were last deleted
	sweptHour  uint64    // dedupe rows of earlier hours are deleted

	worked time.Time    // when the shard last had a message or periodic work
	wakeAt atomic.Int64 // Unix ms before which the node sends no second or flush; see sleepIfIdle
}

type (
	// second is sent to the shards that are awake once a second.
	second struct{}
	// flush is sent to them at the same time, so that their deferred writes share one sync.
	flush struct{}
	// request runs a function in the turn of an open shard. If the shard is closed, it calls failed instead.
	request struct {
		do         func(s *Shard, now time.Time)
		failed     func(error)
		background bool // see inbox
	}
)

func newShard(n *Node, id uint32) *Shard {
	s := &Shard{ID: id, Config: &n.cfg, Stats: &n.stats, node: n}
	s.inbox = newInbox(n.backgroundSlots, s.isBackground)
	s.edges = edgeTable{shard: s, known: map[domain.Edge]bool{}, lostAt: map[domain.Edge]time.Time{}}
	s.timers.shard, s.faults.shard, s.events.shard = s, s, s
	s.grace.shard = s
	s.On.Flush.Add(s.grace.save)
	s.props = actor.PropsFromProducer(
		func() actor.Actor { return s.spawning },
		actor.WithMailbox(func() actor.Mailbox { return &s.spawning.mailbox }))
	return s
}

// Term returns the shard's current or last term.
func (s *Shard) Term() uint64 { return s.term }

// Generation returns how often the shard is known to have lost history.
func (s *Shard) Generation() uint64 { return s.generation }

// Opened returns when the term began, and how long before that the shard was last written to.
func (s *Shard) Opened() (at time.Time, outage time.Duration) { return s.opened, s.outage }

// Now returns the shard's time. It follows the node's clock but does not go back behind committed writes, unless a
// wrong clock made those. A lead over the clock shrinks by 1 % of the elapsed time.
func (s *Shard) Now() time.Time {
	now := s.node.clock.Now()
	if s.skew > 0 {
		if left := s.skew - time.Since(s.skewedAt)/slew; left > 0 {
			return now.Add(left)
		}
		s.skew = 0
	}
	return now
}

// CatchUp returns the node's time if a time of the shard is behind it, as after a pause of the process. Use it only to
// compare with times from outside the cluster.
func (s *Shard) CatchUp(now time.Time) time.Time {
	if wall := s.node.clock.source(); wall.After(now) {
		return wall
	}
	return now
}

const maxID = 128 // bytes of an app, user or room ID

// Holds reports whether a key is valid and belongs to this shard. placement is link.KindUser or link.KindRoom.
func (s *Shard) Holds(k domain.Key, placement string) bool {
	fits := len(k.ID) <= maxID || placement == link.KindRoom && link.IsChannel(k.ID)
	return k.App != "" && k.ID != "" && len(k.App) <= maxID && fits && link.ShardOf(k.App, placement, k.ID) == s.ID
}

// Send sends a message to an edge node. Without a link it is dropped, and the next announcement makes up for it.
func (s *Shard) Send(to domain.Edge, d *link.Down) { s.out.send(to, d, s.trace) }

// SendToEach is Send for several edge nodes, which share one encoding of the message.
func (s *Shard) SendToEach(edges []domain.Edge, d *link.Down) { s.out.sendToEach(edges, d, s.trace) }

// Route sends a message to another shard, wherever that is open. The message may get lost.
func (s *Shard) Route(m *link.Up) { s.node.route(m) }

// Post runs a function in a later turn, if the shard is open then. It may be called from any goroutine.
func (s *Shard) Post(do func(now time.Time)) {
	s.node.Do(s.ID, func(_ *Shard, now time.Time) { do(now) }, func(error) {})
}

// Must panics, which restarts the shard, on a storage error that cannot be attributed to one actor.
func (s *Shard) Must(err error) {
	if err != nil {
		panic(fmt.Errorf("shard %d: %w", s.ID, err))
	}
}

func (s *Shard) receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		s.ctx = ctx
	case *actor.Stopping: // the outlet is already cut
		s.timers.stop()
		s.stopActivations()
	case *actor.Stopped:
		s.stopFeatures()
	case *actor.Terminated:
	default:
		defer s.containPanic()
		s.handle(msg, s.Now())
		if s.out != nil {
			for _, f := range s.On.EndTurn {
				f()
			}
			s.timers.arm()
		}
	}
}

func (s *Shard) handle(msg any, now time.Time) {
	switch msg.(type) {
	case second, flush, noService:
	default:
		s.stayAwake(now)
	}
	switch m := msg.(type) {
	case *arrival:
		if s.out != nil && !s.admitArrival(m) {
			return
		}
		msg = m.request
	case *termStart:
		s.beginTerm(m)
		return
	case *termEnd:
		s.endTerm(m.out)
		return
	}
	if s.out == nil {
		s.handleClosed(msg, now)
		return
	}
	s.extendGracesAfterPause(now)
	switch m := msg.(type) {
	case *link.Up:
		if m.GetAsk().GetLinearizable() || m.GetQuery().GetLinearizable() {
			s.confirmLeader(m)
		} else {
			s.dispatch(m, now)
		}
	case commit:
		if m.term == s.term {
			s.Storage.applyCommit(m, now)
		}
	case Tick:
		s.timers.fire(now)
	case second:
		s.everySecond(now)
	case flush:
		s.sweep(now)
		s.Storage.Flush(now)
		s.sleepIfIdle(now)
	case *request:
		m.do(s, now)
	case *confirmation:
		s.resumeRead(m, now)
	case edgeEvent:
		s.edges.apply(m, now)
	case noService:
		s.awaitClients(now)
	case stormBegan:
		s.applyStorm(now)
	case clockWentBack:
		s.rewind(now)
	case Step:
		s.publish(m, now)
	}
}

func (s *Shard) handleClosed(msg any, now time.Time) {
	switch m := msg.(type) {
	case *link.Up:
		if m.GetHandover() != nil {
			s.receiveHandover(m, now)
		} else {
			s.rejectMoving(m)
		}
	case second:
		s.wakeAt.Store(math.MaxInt64)
	case *request:
		m.failed(ErrNotLeader)
	case *confirmation:
		s.rejectMoving(m.read)
	case edgeEvent:
		if m.change == EdgeDead {
			s.edges.forget(m.edge)
		}
	}
}

func (s *Shard) everySecond(now time.Time) {
	if s.hasPendingWork() {
		s.stayAwake(now)
	}
	s.transfers.sendLateReplies(now)
	if s.hasWaiters {
		s.hasWaiters = false
		for _, k := range s.durables {
			k.rejectLateWaiters(now)
			s.hasWaiters = s.hasWaiters || len(k.waiting) > 0
		}
	}
	s.edges.expire(now)
	s.faults.endParking(now)
	s.runPeriodic(s.On.Second, now)
}
