package muster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"sync"
	"time"

	"muster/clients/wire"
)

// Position is a position in an outbox or in a room's log. The zero Position is before the oldest retained entry.
type Position struct {
	Epoch  string // identifies the history that Offset refers to
	Offset uint64 // the last processed entry
}

// PositionStore saves one device's outbox position. If the position is lost, entries are delivered again. If it is
// saved too early, entries are skipped.
//
// For exactly-once processing, write Delivery.Position in the same transaction as your results, read it in Load, and
// make Save do nothing.
type PositionStore interface {
	// Load returns the position to resume from. Dial calls it once.
	Load(ctx context.Context) (Position, error)
	// Save records that every entry up to p has been processed. It is called when the loop over Deliveries asks for the
	// next item, before the acknowledgment is sent. If it fails, it is retried with backoff.
	Save(ctx context.Context, p Position) error
}

// MemoryPosition is an in-memory PositionStore. After a restart, the program starts at the oldest retained entry and
// may receive entries again. The zero value is ready to use.
type MemoryPosition struct {
	mu sync.Mutex
	p  Position
}

// Load returns the last saved position.
func (m *MemoryPosition) Load(context.Context) (Position, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.p, nil
}

// Save stores p. It never fails.
func (m *MemoryPosition) Save(_ context.Context, p Position) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.p = p
	return nil
}

// Delivery is one item from the outbox. Exactly one of Entry, Gap and Reset is set.
type Delivery struct {
	// Position is the outbox position after this item.
	Position Position
	// Entry is a message to this user.
	Entry *Entry
	// Gap reports entries that will not arrive.
	Gap *Gap
	// Reset reports that the outbox was lost or purged, or that this device was away too long. Reload your
	// application's state. Any retained entries follow.
	Reset bool

	era int // how many resets came before
}

// Entry is one message to a user.
type Entry struct {
	Offset      uint64
	ID          string // the ID that it was published with
	From        string // the publisher; "" for your backend
	FromErased  bool   // the publisher has been erased; From is then ".", which is no user's ID
	Type        string // message, or notify_when: Body is {"user","state"}
	Class       string // critical, normal, presence
	At          time.Time
	Expires     time.Time
	CollapseKey string
	Body        json.RawMessage
}

// Gap is a range of offsets that will not arrive.
type Gap struct {
	From, To uint64
	Reason   string // acked (elsewhere), collapsed or purged; ttl and overflow mean that entries were missed
}

// Outbox reads the user's outbox on this device.
type Outbox struct {
	c     *Client
	store PositionStore
	turn  chan struct{} // held by the loop over Deliveries
	wake  chan struct{} // holds a token when the queue may have grown

	mu         sync.Mutex
	queue      []Delivery // the first one may be in the hands of the loop
	lastQueued Position   // of the last one queued
	anyOffset  bool       // the next entry may have any offset
	strange    bool       // the server does not know this device yet: a position would mean a reset
	era        int
	done       Position // processed and saved, in the present era
	acked      uint64   // offset that the server knows to be done
	sinceAck   int      // processed since the last ack
	timer      *time.Timer

	declared     uint64      // offset that the last connect named
	lastSocket   *socket     // in use when the server spoke last
	highestGiven uint64      // the highest offset given on it: the server takes no ack beyond
	unanswered   *time.Timer // runs until the server says something of the outbox on it
}

// ackWithin is how long the server may not know what has been processed.
const ackWithin = time.Second

// unansweredFor is how long a device waits that the server had no room to register.
const unansweredFor = time.Minute

func newOutbox(ctx context.Context, c *Client, store PositionStore) (*Outbox, error) {
	p, err := store.Load(ctx)
	if err != nil {
		return nil, fmt.Errorf("muster: cannot load the outbox position: %w", err)
	}
	if p.Offset > 0 && p.Epoch == "" {
		return nil, errors.New("muster: the outbox position has an offset without an epoch")
	}
	o := &Outbox{
		c: c, store: store, turn: make(chan struct{}, 1), wake: make(chan struct{}, 1),
		lastQueued: p, anyOffset: p.Offset == 0, done: p, acked: p.Offset,
	}
	o.timer, o.unanswered = time.AfterFunc(time.Hour, o.ack), time.AfterFunc(time.Hour, o.move)
	o.stop()
	return o, nil
}

// stop ends the timers, which would keep the outbox in memory.
func (o *Outbox) stop() {
	o.timer.Stop()
	o.unanswered.Stop()
}

// Position returns the position of the last processed entry.
func (o *Outbox) Position() Position {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.done
}

// Deliveries iterates over the outbox, across reconnects, until ctx ends or the client stops. An entry counts as
// processed, and is acknowledged, when the loop asks for the next one. If you leave the loop with break or return, the
// next loop starts with the same entry. Otherwise each entry arrives once. Only one loop runs at a time, and a second
// one blocks until the first ends.
func (o *Outbox) Deliveries(ctx context.Context) iter.Seq[Delivery] {
	return func(yield func(Delivery) bool) {
		select {
		case o.turn <- struct{}{}:
			defer func() { <-o.turn }()
		case <-ctx.Done():
			return
		case <-o.c.closed:
			return
		}
		for {
			d, ok := o.next(ctx)
			if !ok || !yield(d) || !o.finish(ctx, d) {
				return
			}
		}
	}
}

// next waits for the first of the queue and leaves it there.
func (o *Outbox) next(ctx context.Context) (Delivery, bool) {
	for {
		if ctx.Err() != nil || isDone(o.c.closed) {
			return Delivery{}, false
		}
		o.mu.Lock()
		if len(o.queue) > 0 {
			defer o.mu.Unlock()
			return o.queue[0], true
		}
		o.mu.Unlock()
		select {
		case <-o.wake:
		case <-ctx.Done():
		case <-o.c.closed:
		}
	}
}

// finish saves that d, the first of the queue, was processed, and sees to its ack.
func (o *Outbox) finish(ctx context.Context, d Delivery) bool {
	for n := 0; ; n++ {
		err := o.store.Save(context.WithoutCancel(ctx), d.Position)
		if err == nil {
			break
		}
		o.c.o.Logger.Warn("muster: could not save the outbox position", "error", err)
		if !sleep(ctx, o.c.o.Backoff.random(n, 0), o.c.closed) {
			return false
		}
	}
	o.mu.Lock()
	if o.queue = o.queue[1:]; len(o.queue) == 0 {
		o.queue = nil
	}
	if d.era == o.era {
		o.done = d.Position
		o.owe()
	}
	due := o.sinceAck >= wire.AckEvery
	o.mu.Unlock()
	if due {
		o.ack()
	}
	return true
}

// owe sees to it that an ack follows before long.
func (o *Outbox) owe() {
	o.sinceAck++
	if o.sinceAck == 1 {
		o.timer.Reset(ackWithin)
	}
}

// ack tells the server what has been processed, if the connection is up; else connect will.
func (o *Outbox) ack() {
	if frame := o.owed(); frame != nil && !o.c.offer(frame) && o.c.Connected() {
		o.mu.Lock()
		o.acked, o.sinceAck = 0, 1 // the socket is full
		o.timer.Reset(ackWithin)
		o.mu.Unlock()
	}
}

// owed is the ack that is due, if any, for its caller to send.
func (o *Outbox) owed() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.timer.Stop()
	o.sinceAck = 0
	offset := min(o.done.Offset, o.highestGiven)
	if offset <= o.acked {
		return nil
	}
	o.acked = offset
	ack := &wire.Ack{Outbox: offset, Epoch: o.done.Epoch}
	return (&wire.Command{Method: &wire.Command_Ack{Ack: ack}}).AppendJSON(nil)
}

// declare is the position for connect.
func (o *Outbox) declare() *wire.OutboxPosition {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.strange {
		o.declared = 0
		return new(wire.OutboxPosition) // what was given already is dropped
	}
	o.declared = o.done.Offset
	return &wire.OutboxPosition{Epoch: o.lastQueued.Epoch, Offset: o.declared}
}

// estrange notes that this is another device from the next connect on, at the same position.
func (o *Outbox) estrange() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.strange, o.anyOffset = true, true
}

// move asks for a new socket, whose connect may find room to register this device.
func (o *Outbox) move() {
	if s := o.socket(); s != nil {
		select {
		case s.moving <- &wire.ReconnectPush{Reason: "the server had no room for this device's outbox"}:
		default: // it moves already
		}
	}
}

func (o *Outbox) socket() *socket {
	o.c.mu.Lock()
	defer o.c.mu.Unlock()
	return o.c.socket
}

// take queues what is new in what the server says. The first of a socket is the answer to connect; nil: nothing of the outbox.
func (o *Outbox) take(m *wire.OutboxPush) {
	s := o.socket()
	o.mu.Lock()
	defer o.mu.Unlock()
	if s != o.lastSocket { // what the one before was given and told does not count here
		o.lastSocket, o.highestGiven, o.acked = s, o.declared, o.declared
		o.unanswered.Reset(unansweredFor)
	}
	if m == nil {
		return
	}
	o.unanswered.Stop()
	o.strange = false
	if epoch := m.GetEpoch(); m.GetReset_() || o.lastQueued.Epoch != "" && epoch != o.lastQueued.Epoch {
		o.lastQueued, o.anyOffset = Position{Epoch: epoch}, true
		o.done, o.acked, o.highestGiven, o.sinceAck = o.lastQueued, 0, 0, 0
		o.era++
		o.add(Delivery{Reset: true})
	} else if o.lastQueued.Epoch == "" {
		o.lastQueued.Epoch, o.done.Epoch = epoch, epoch
	}
	o.hear(m)
	if g := m.GetGap(); g != nil && !o.skip(g) {
		return
	}
	for _, e := range m.GetEntries() {
		at := e.GetOffset()
		switch {
		case at > o.lastQueued.Offset && (o.anyOffset || at == o.lastQueued.Offset+1):
		case at <= o.lastQueued.Offset:
			continue
		default:
			o.c.o.Logger.Warn("muster: outbox entries are missing and will be sent again", "after", o.lastQueued.Offset, "got", at)
			return
		}
		if len(o.queue) >= 2*wire.OutboxWindow {
			return // a server that does not wait for acks; it sends them again
		}
		o.lastQueued.Offset = at
		o.add(Delivery{Entry: outboxEntry(e)})
	}
}

// hear notes how far this socket was told, and that the server does not know to be done what it gives again.
func (o *Outbox) hear(m *wire.OutboxPush) {
	o.highestGiven = max(o.highestGiven, m.GetGap().GetTo())
	list := m.GetEntries()
	if len(list) == 0 {
		return
	}
	o.highestGiven = max(o.highestGiven, list[len(list)-1].GetOffset())
	if first := list[0].GetOffset(); first <= o.done.Offset {
		o.acked = min(o.acked, max(first, 1)-1)
		o.owe()
	}
}

// skip goes on after a gap; false if it does not follow on what was given.
func (o *Outbox) skip(g *wire.OutboxGap) bool {
	from, to := max(g.GetFrom(), o.lastQueued.Offset+1), g.GetTo()
	switch {
	case to < from: // known
		return true
	case from > o.lastQueued.Offset+1 && !o.anyOffset:
		return false
	}
	first := o.lastQueued.Offset == 0
	o.lastQueued.Offset, o.anyOffset = to, false
	if first && g.GetReason() == "acked" { // before this device's time
		return true
	}
	o.add(Delivery{Gap: &Gap{From: from, To: to, Reason: g.GetReason()}})
	return true
}

func (o *Outbox) add(d Delivery) {
	d.Position, d.era = o.lastQueued, o.era
	o.anyOffset = d.Reset
	o.queue = append(o.queue, d)
	signal(o.wake)
}

func outboxEntry(e *wire.OutboxEntry) *Entry {
	return &Entry{
		Offset: e.GetOffset(), ID: e.GetClientId(), From: e.GetFrom(), Type: e.GetType(), Class: e.GetClass(),
		At: instant(e.GetAt()), Expires: instant(e.GetExpiresAt()), CollapseKey: e.GetCollapseKey(),
		Body: optionalJSON(e.GetBody()), FromErased: e.GetFromErased(),
	}
}
