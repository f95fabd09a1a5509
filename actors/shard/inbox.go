package shard

import (
	"runtime"
	"time"

	"muster/actors/link"
)

const (
	maxBackgroundWait = 100 * time.Millisecond // for a slot, whose holder may be busy for long
	backgroundSlice   = time.Millisecond       // long enough that the proposals of several shards share a sync
)

// inbox is a shard's mailbox, which gives commands priority over other shards' background work.
//
// A push round or a flush wakes all shards at once. Go runs goroutines in the order in which they became ready, and
// polls the network only when none is, so a message would wait for that burst at each hop. A shard with nothing but
// background work therefore waits for one of its node's few slots. Any other message ends the wait, and the shard
// handles all of its messages in order.
type inbox struct {
	mailbox
	wake   chan bool     // true if the mailbox has messages, and false to stop; has room for one of each
	urgent chan struct{} // one of them is not background work; can outlast that message
	slots  chan *slot    // the node's free ones

	isBackground func(msg any) bool
}

func newInbox(slots chan *slot, isBackground func(msg any) bool) *inbox {
	in := &inbox{wake: make(chan bool, 2), urgent: make(chan struct{}, 1), slots: slots, isBackground: isBackground}
	in.begin = func() { in.wake <- true }
	return in
}

func (in *inbox) PostUserMessage(msg any) {
	background := in.isBackground(msg)
	in.mailbox.PostUserMessage(msg)
	if !background {
		in.hurry()
	}
}

func (in *inbox) PostSystemMessage(msg any) {
	in.mailbox.PostSystemMessage(msg)
	in.hurry()
}

func (in *inbox) hurry() {
	select {
	case in.urgent <- struct{}{}:
	default:
	}
}

// serve is the shard's goroutine. It lives as long as the shard, because a new stack would have to grow for each
// message.
func (in *inbox) serve() {
	for <-in.wake {
		if slot := in.awaitSlot(); slot != nil {
			slot.use(in.run)
			in.slots <- slot
		} else {
			in.run()
		}
	}
}

// stop ends serve. Call it once.
func (in *inbox) stop() { in.wake <- false }

// awaitSlot waits until the shard may run. It returns nil if the shard runs without a slot.
func (in *inbox) awaitSlot() *slot {
	select {
	case <-in.urgent:
		return nil
	default:
	}
	select {
	case free := <-in.slots:
		return free
	case <-in.urgent:
	case <-time.After(maxBackgroundWait):
	}
	return nil
}

// slot is the right to use one processor for background work.
type slot struct {
	worked time.Duration // since it last yielded
}

// newBackgroundSlots leaves half of the processors to commands.
func newBackgroundSlots() chan *slot {
	slots := make(chan *slot, max(runtime.GOMAXPROCS(0)/2, 1))
	for range cap(slots) {
		slots <- new(slot)
	}
	return slots
}

// use runs work, and regularly yields before the next holder, whom Go would otherwise run ahead of everything else.
func (s *slot) use(work func()) {
	began := time.Now()
	work()
	s.worked += time.Since(began)
	if s.worked >= backgroundSlice {
		s.worked = 0
		runtime.Gosched()
	}
}

// isBackground reports whether a message can wait for a slot. It may be called from any goroutine.
func (s *Shard) isBackground(msg any) bool {
	switch m := msg.(type) {
	case Tick, second, flush:
		return true
	case *request:
		return m.background
	case *arrival:
		return isBulkQuery(m.request)
	case *link.Up:
		if t := m.GetTransfer(); t != nil {
			kind := s.kindNamed(t.Kind)
			return kind.Patient || kind.Heavy
		}
		return m.GetProfileLookup() != nil || isBulkQuery(m)
	}
	return false
}

// isBulkQuery reports whether a request is one of those that search stored rows in all shards at once. Each should take
// about a millisecond, so that the queries of all shards get a slot within maxBackgroundWait.
func isBulkQuery(m *link.Up) bool {
	switch w := m.GetAsk().GetWhat().(type) {
	case *link.Ask_AppIds, *link.Ask_UserIds, *link.Ask_Rooms:
		return true
	case *link.Ask_AppCensus:
		return w.AppCensus.GetCount()
	}
	return false
}
