package edge

import (
	"fmt"
	"hash/maphash"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/edge/lobby"
)

// hub is an actor that owns every shard whose number is its own modulo the count of hubs.
// Its fields belong to its turn; other goroutines only tell it things.
type hub struct {
	edge   *Edge
	bit    uint64
	pid    *actor.PID
	turns  turns
	shards [shards]*shard // nil: another hub's

	calls      map[uint64]*call
	queues     [2]queue // calls by time-out: short, long
	openers    map[uint64]*opener
	followerAt map[followKey]int32
	follows    map[*socket][]*followed      // rooms that last, of those that follow any
	behind     map[*socket][]presence.Key   // of which they have missed something
	late       map[*socket][]*wire.CastPush // what waits for those who do not keep up
	batches    map[presence.Key]roomBatch   // by room, …
	sayAt      int64                        // … and when they are due, clock ms; 0: in this turn
	joins      lobby.Gate
	connects   connectQueue
	answers    answers
	traces     traces

	pend     map[uint32]*pending
	spare    []*pending
	dirty    []uint32
	flushing bool
	ring     ring
	load     load
	scratch  []byte
	joined   []byte
	parts    [][]byte
	summed   []byte
	seed     maphash.Seed

	changing map[*socket]int // watch commands under way: one for each, and one for each user that it adds

	timer *time.Timer
	armed int64 // clock ms at which timer fires; 0: it does not
}

// What a hub is told, beside *link.Down.
type (
	connectRequest struct { // connect with a good token
		s       *socket
		id      uint64
		connect *wire.Connect
		exp     uint64
		span    *tracing.Span
	}
	commanded struct {
		s *socket
		c *wire.Command
	}
	renewed struct { // refresh with a good token of the same user
		s      *socket
		id     uint64
		claims *auth.Claims
		exp    uint64
	}
	parted struct { // the session has lost its socket
		s     *socket
		cause link.Cause
	}
	idleDue     struct{ s *socket } // no input for long enough
	inputNotice struct{ s *socket } // that the core must hear of
	woken       struct{ s *socket } // the socket takes presence again
	watching    struct {            // the part of a watch or query that is this hub's
		s           *socket
		add, remove []string
		replace     bool // add is the whole list
		contacts    bool // it is about those who are watched as contacts
		gather      *collector
	}
	unwatched struct{ s *socket } // the socket has gone, drop its rows
	gathered  struct{ g *collector }
	rehidden  struct{ u *local } // the user's reciprocity has changed
	shardLink struct {           // a shard is led with a term on a link
		shard uint32
		term  uint64
		up    link.Uplink
	}
	shardLoss    struct{ shard uint32 }
	silentShards struct { // nobody is heard who leads these shards
		shards  []uint32
		asOf    []int64 // Unix ms
		unknown bool    // for so long that nothing is known any more
	}
	apiCall struct { // Edge.Call
		up    *link.Up
		reply chan *link.Down
		span  *tracing.Span
	}
	flushNow struct{}
	ticked   struct{}
)

func newHub(e *Edge, n int) *hub {
	h := &hub{
		edge: e, bit: 1 << n, seed: maphash.MakeSeed(),
		calls: make(map[uint64]*call), openers: make(map[uint64]*opener),
		follows: make(map[*socket][]*followed), followerAt: make(map[followKey]int32),
		behind: make(map[*socket][]presence.Key), late: make(map[*socket][]*wire.CastPush),
		batches: make(map[presence.Key]roomBatch), pend: make(map[uint32]*pending),
		changing: make(map[*socket]int),
		turns:    turns{next: make(chan func(), 1), quit: make(chan struct{})},
	}
	h.answers = h.answering()
	// A join may wait as long as a crowd of connects does, since clients give both the same time.
	h.joins = lobby.Gate{Clock: e.clock, MaxWait: crowdOver, Later: func(f func()) { h.tell(func(*hub) { f() }) }}
	for i := n; i < shards; i += e.cfg.Hubs {
		h.shards[i] = newShard()
	}
	h.timer = time.AfterFunc(time.Hour, func() { h.tell(ticked{}) })
	h.timer.Stop()
	go h.turns.run()
	h.pid = e.system.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return h }, actor.WithDispatcher(h.turns)))
	return h
}

// turns runs an actor in one goroutine for all its life, because a fresh stack would have to grow in every turn.
type turns struct {
	next chan func() // holds one: a mailbox asks for no turn before the last one is over
	quit chan struct{}
}

func (t turns) Schedule(turn func()) { t.next <- turn }
func (t turns) Throughput() int      { return 300 }

func (t turns) run() {
	for {
		select {
		case turn := <-t.next:
			turn()
		case <-t.quit:
			return
		}
	}
}

func (h *hub) tell(m any) {
	if !h.edge.stopped.Load() {
		h.edge.system.Root.Send(h.pid, m)
	}
}

// pass gives m to another hub, or takes its turn at once when it is this one's.
func (h *hub) pass(to *hub, m any) {
	if to == h {
		h.take(m)
		return
	}
	to.tell(m)
}

func (h *hub) stop() {
	h.timer.Stop()
	h.edge.system.Root.StopFuture(h.pid).Wait()
	close(h.turns.quit)
}

// Receive takes one message. A panic is a bug; it costs that message, not the hub.
func (h *hub) Receive(c actor.Context) {
	m := c.Message()
	defer func() {
		if r := recover(); r != nil {
			h.edge.count.panics.Add(1)
			h.edge.cfg.Log.Error("hub: panic", "message", fmt.Sprintf("%T", m), "panic", r, "stack", string(debug.Stack()))
		}
	}()
	h.take(m)
}

func (h *hub) take(m any) {
	switch m := m.(type) {
	case *link.Down:
		h.down(m)
	case flushNow:
		h.flushing = false
		h.flush()
	case ticked:
		h.armed = 0
		h.tick()
	case *commanded:
		h.command(m.s, m.c)
	case *connectRequest:
		h.open(m)
	case *parted:
		h.part(m.s, m.cause)
	case *renewed:
		h.renew(m)
	case *watching:
		h.watch(m)
	case *unwatched:
		h.unwatchAll(m.s)
		m.s.unref()
	case *gathered:
		m.g.then(h)
	case *woken:
		h.wake(m.s)
	case *idleDue:
		h.goneIdle(m.s)
	case *inputNotice:
		h.gaveInput(m.s)
	case *shardLink:
		h.linked(m)
	case *shardLoss:
		h.unlinked(m.shard)
	case *silentShards:
		h.lapsed(m)
	case *tracedCommand, writeDue, writesLost:
		h.takeTraced(m)
	case *apiCall:
		h.ask(m)
	// Messages that hubs send each other on behalf of a session:
	case *turnWanted:
		m.do(Turn{h, m.shard})
	case *relayed:
		h.up(m.shard, m.up)
	case *typingAsked:
		if m.watched {
			h.startTyping(m.s, m.c, m.c.GetTyping())
		} else {
			h.checkTyping(m)
		}
	case *entering:
		h.enterHere(m)
	case *notEntered:
		m.forgetRoom()
	case *leaving:
		h.leaveHere(m)
	case *listing:
		h.listHere(m)
	case *showing:
		h.showHere(m)
	case *sighted:
		m.then()
	case *rehidden:
		h.renewRows(m.u)
	case *publishing:
		h.publishHere(m)
	case *socketCommand:
		m.sendNow(h, nil)
	case func(*hub):
		m(h)
	case *following:
		h.followHere(m)
	case *listDue:
		h.converseAgain(m.s)
	case sweepDue:
		h.sweepOn(m.room)
	case castsDue:
		h.castGathered(m.room)
	case turnDue:
		h.takeTurn(m.room)
	}
	if h.armed == 0 {
		h.arm()
	}
}

// down takes one message of a core. What is of another term than the one that was announced is of a leader that
// is none any more, or not yet.
func (h *hub) down(m *link.Down) {
	sh := h.shards[m.Shard]
	if (m.Term != sh.term || !sh.open) && m.GetChannelEvent() == nil { // an event is no state: no later one mends it
		h.edge.count.stale.Add(1)
		return
	}
	if h.toDialect(m) {
		return
	}
	if m.Trace != nil {
		defer h.traceDown(m)()
	}
	switch b := m.Body.(type) {
	case *link.Down_Change:
		h.change(m.Shard, b.Change)
	case *link.Down_Views:
		h.views(m, b.Views)
	case *link.Down_Self:
		h.self(m.Term, b.Self)
	case *link.Down_Attached:
		h.answered(b.Attached.Call, m)
	case *link.Down_Acted:
		h.answered(b.Acted.Call, m)
	case *link.Down_Answer:
		h.answered(b.Answer.Call, m)
	case *link.Down_Remask:
		h.remask(m.Shard, b.Remask)
	case *link.Down_Typing:
		h.typingOut(m.Shard, b.Typing)
	case *link.Down_Close:
		h.closeConn(b.Close)
	case *link.Down_Again:
		h.announceAgain(m.Shard, b.Again)
	case *link.Down_Room:
		h.answered(b.Room.Call, m)
	case *link.Down_Said:
		h.said(m.Shard, b.Said)
	case *link.Down_Following:
		if !h.answered(b.Following.Call, m) {
			h.announced(m.Shard, b.Following)
		}
	case *link.Down_Admission:
		h.admission(m.Shard, b.Admission)
	case *link.Down_RoomChange:
		h.roomChange(m.Shard, m.Term, b.RoomChange)
	case *link.Down_Outbox:
		h.outboxBatch(b.Outbox)
	case *link.Down_Resight:
		h.resight(b.Resight)
	case *link.Down_Relay:
		go h.edge.answerEdge(m.Shard, b.Relay)
	case *link.Down_Contacts:
		h.contactsChanged(b.Contacts)
	default:
		h.edge.count.unknown.Add(1)
	}
}

// up sends a message of a shard to its core; false when the shard cannot be reached now.
func (h *hub) up(n uint32, m *link.Up) bool {
	sh := h.shards[n]
	if !sh.open {
		return false
	}
	m.Shard = n
	return sh.link.Up(m) == nil
}

// tick does what is due.
func (h *hub) tick() {
	now := h.edge.clock()
	h.expire(now)
	h.letIn(now)
	h.ring.due(now, func(i uint32) {
		p := h.pend[i]
		switch {
		case p == nil || p.due == 0:
		case p.due > now:
			h.ring.add(i, p.due, now)
		default:
			h.markDirty(i, p)
		}
	})
	h.flush()
}

// arm sets the timer for the next thing that is due, if any. It wakes early rather than being set again.
//
// One timer serves four lists. In one heap each call and each delivery that is put off would cost log n: calls and
// connects are in order as they come, and the ring sorts by slots.
func (h *hub) arm() {
	var next int64
	for _, at := range [...]int64{h.ring.next(), h.nextExpiry(), h.connects.next(), h.sayAt} {
		if at != 0 && (next == 0 || at < next) {
			next = at
		}
	}
	if next == 0 {
		return
	}
	h.armed = next
	h.timer.Reset(time.Duration(max(next-h.edge.clock(), 0)) * time.Millisecond)
}
