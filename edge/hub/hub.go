package hub

import (
	"fmt"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/link"
	"muster/edge/admission"
	"muster/edge/transport/conn"
)

// Hub is an actor that owns a share of the shards.
//
// A turn is the handling of one message from the mailbox. Turns never overlap and must not block. Only Send, After and
// Attach may be called outside a turn, and shard arguments must name shards that the hub owns. While a shard is open,
// its leader has received the announcement before any other message of that term and link.
type Hub struct {
	Group *Group
	Conns *conn.Server
	Index int
	Out   Output
	Gate  *admission.Gate

	pid        *actor.PID
	dispatcher dispatcher
	features   []Feature
	shards     [link.Shards]*shard // nil for the shards of other hubs

	calls     map[uint64]*call
	deadlines [2][]deadline // by timeoutClass, each in order of time

	timer *time.Timer
	armed int64 // clock ms at which the timer fires; 0 if it must be set again
}

// shard is a hub's connection to the leader of one shard.
type shard struct {
	term       uint64      // the highest known
	link       link.Uplink // nil unless the shard is open
	waiting    waitingCalls
	departures departures
}

func newHub(g *Group, index int) *Hub {
	h := &Hub{
		Group: g, Conns: g.Conns, Index: index, calls: make(map[uint64]*call),
		dispatcher: dispatcher{next: make(chan func(), 1), quit: make(chan struct{})},
	}
	h.Out.init(h)
	h.Gate = admission.NewGate(h)
	for n := index; n < link.Shards; n += g.cfg.Hubs {
		h.shards[n] = new(shard)
	}
	tick := h.tick
	h.timer = time.AfterFunc(time.Hour, func() { h.Send(tick) })
	h.timer.Stop()
	go h.dispatcher.run()
	h.pid = g.system.Root.Spawn(actor.PropsFromFunc(h.runTurn, actor.WithDispatcher(h.dispatcher)))
	return h
}

// dispatcher runs an actor in one long-lived goroutine, because a new stack would have to grow in every turn.
type dispatcher struct {
	next chan func() // one slot is enough: a mailbox does not schedule itself again before it has run
	quit chan struct{}
}

func (d dispatcher) Schedule(run func()) { d.next <- run }
func (d dispatcher) Throughput() int     { return 300 }

func (d dispatcher) run() {
	for {
		select {
		case run := <-d.next:
			run()
		case <-d.quit:
			return
		}
	}
}

func (h *Hub) stop() {
	h.timer.Stop()
	h.Group.system.Root.StopFuture(h.pid).Wait()
	close(h.dispatcher.quit)
}

func (h *Hub) enqueue(message any) {
	if !h.Group.stopped.Load() {
		h.Group.system.Root.Send(h.pid, message)
	}
}

// Send runs task in a later turn of the hub. Tasks from one goroutine run in order. Send does not block.
func (h *Hub) Send(task func()) { h.enqueue(task) }

// After runs task in a turn of the hub after a delay.
func (h *Hub) After(delay time.Duration, task func()) { time.AfterFunc(delay, func() { h.Send(task) }) }

// Pass runs task in the hub that owns a shard: at once if that is this hub, and otherwise through its mailbox.
func (h *Hub) Pass(shard uint32, task func()) {
	if h.Owns(shard) {
		task()
	} else {
		h.Group.Hubs.Of(shard).Send(task)
	}
}

// Owns reports whether a shard belongs to this hub. A hub always owns the shard whose number is its Index.
func (h *Hub) Owns(shard uint32) bool { return h.shards[shard] != nil }

// Term returns the highest known term of a shard, or 0 if no leader has been heard of yet.
func (h *Hub) Term(shard uint32) uint64 { return h.shards[shard].term }

// HasLeader reports whether messages to a shard can be sent now.
func (h *Hub) HasLeader(shard uint32) bool { return h.shards[shard].link != nil }

// Now returns the time in clock ms.
func (h *Hub) Now() int64 { return h.Conns.Now() }

// runTurn handles one message. A panic is a bug; it loses that message, but the hub goes on.
func (h *Hub) runTurn(c actor.Context) {
	m := c.Message()
	defer func() {
		if r := recover(); r != nil {
			h.Group.Count.Panics.Add(1)
			h.Group.cfg.Log.Error("hub: panic", "message", fmt.Sprintf("%T", m), "panic", r,
				"stack", string(debug.Stack()))
		}
	}()
	switch m := m.(type) {
	case *link.Down:
		h.receive(m)
	case func():
		m()
	}
	if h.armed == 0 {
		h.armTimer()
	}
}

// receive handles a message from a core node. A message of another term than the announced one comes from a former or
// a future leader and is dropped. Events are exempt: they are not state, so no later message would make up for them.
func (h *Hub) receive(m *link.Down) {
	if sh := h.shards[m.Shard]; (m.Term != sh.term || sh.link == nil) && m.GetChannelEvent() == nil {
		h.Group.Count.Stale.Add(1)
		return
	}
	if id, only := callID(m); id != 0 && h.finishCall(id, m) || only {
		return
	}
	if again := m.GetAgain(); again != nil {
		h.announceAgain(m.Shard, conn.UserKey{App: again.App, ID: again.User})
		return
	}
	if m.Trace != nil {
		defer h.Out.traceFanout(m)()
	}
	for i := range h.features {
		if receive := h.features[i].Receive; receive != nil && receive(m) {
			return
		}
	}
	h.Group.Count.Unknown.Add(1)
}

// Notify sends a message that has no reply to a shard's leader. It returns false if the shard is unreachable.
func (h *Hub) Notify(shard uint32, m *link.Up) bool {
	up := h.shards[shard].link
	if up == nil {
		return false
	}
	m.Shard = shard
	return up.Up(m) == nil
}

// NotifyAny is Notify for a message that names its shard, which may belong to another hub.
func (h *Hub) NotifyAny(m *link.Up) {
	if owner := h.Group.Hubs.Of(m.Shard); owner == h {
		h.Notify(m.Shard, m)
	} else {
		owner.Send(func() { owner.Notify(m.Shard, m) })
	}
}

// ReleaseSocket runs the Release hooks of all hubs for a socket whose session has ended. The socket's index stays
// reserved until the last hub is done.
func (h *Hub) ReleaseSocket(s *conn.Socket) {
	for _, other := range h.Group.Hubs {
		if other != h {
			s.Retain()
			other.Send(func() { other.release(s) })
		}
	}
	h.release(s)
}

func (h *Hub) release(s *conn.Socket) {
	for i := range h.features {
		if release := h.features[i].Release; release != nil {
			release(s)
		}
	}
	h.Out.discard(s.Index)
	s.Release()
}

// rearmBefore makes the turn end with setting the timer again if it would fire later than at.
func (h *Hub) rearmBefore(at int64) {
	if h.armed > at {
		h.armed = 0
	}
}

func (h *Hub) tick() {
	h.armed = 0
	now := h.Now()
	h.expireCalls(now)
	h.Out.markDue(now)
	h.Out.Flush()
}

// armTimer sets the timer for the next deadline, if any. The timer fires early rather than being set again when a
// deadline disappears.
//
// The deadlines are not kept in one heap, where every call and every delayed write would cost log n. Calls are already
// in order of time, and the ring sorts writes by slot.
func (h *Hub) armTimer() {
	if next := earlier(h.Out.delayed.next(), h.nextExpiry()); next != 0 {
		h.armed = next
		h.timer.Reset(time.Duration(max(next-h.Now(), 0)) * time.Millisecond)
	}
}

// earlier returns the earlier of two times, where 0 means never.
func earlier(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
