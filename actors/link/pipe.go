package link

import (
	"errors"
	"sync"
	"sync/atomic"
)

// ErrDown is returned by Uplink.Up after the epoch has ended. The next epoch's announcement makes up for the lost
// message.
var ErrDown = errors.New("link: down")

// Core is the interface through which a link calls a core node.
//
// Its methods must not block. Only EdgeUp may call the methods of a Downlink before it returns.
type Core interface {
	// EdgeUp starts an epoch. The core responds with a Beat that lists the shards that it leads.
	EdgeUp(edge string, incarnation, epoch uint64, down Downlink)
	// Up delivers one message. The messages of a link arrive in order.
	Up(m *Up)
	// Beat delivers the edge node's heartbeat, once per second.
	Beat(edge string, incarnation uint64, b *Beat)
	// EdgeDown ends an epoch. If dead is true, the edge process is known to be gone. Otherwise only the link is lost.
	EdgeDown(edge string, incarnation, epoch uint64, dead bool)
}

// Downlink is a core node's handle for sending on a link in one epoch. After the epoch has ended, it drops everything.
type Downlink interface {
	// Down sends m, and fills in its epoch and sequence number. The caller must not modify or resend m, but other
	// messages may share its body.
	Down(m *Down)
	Beat(b *Beat)
}

// Edge is the interface through which a link calls an edge node. Its methods must not block. Down and Beat may call
// Uplink.Up before they return.
type Edge interface {
	// LinkUp starts an epoch. The edge must send nothing until the core's first Beat in that epoch.
	LinkUp(up Uplink, epoch uint64)
	// Down delivers one message. The messages of a link arrive in order.
	Down(m *Down)
	Beat(b *Beat)
	// LinkDown ends an epoch.
	LinkDown(epoch uint64)
}

// Uplink is an edge node's handle for sending on a link in one epoch.
type Uplink interface {
	// Up sends m, and fills in its edge, incarnation, epoch and sequence number. The caller must not modify or resend
	// m. Up returns ErrDown if the epoch has ended.
	Up(m *Up) error
	Beat(b *Beat)
}

// Pipe links an edge and a core in the same process. It has no timer, because the edge and the core send their own
// heartbeats, and it starts a goroutine only to reset the link after a gap. It is safe for concurrent use.
//
// A Pipe never loses messages by itself. Cut, DropUp, DropDown and Mute inject the failures of a Remote. They take
// effect synchronously, so that simulators can replay a seed.
type Pipe struct {
	edgeName    string
	incarnation uint64
	edge        Edge
	core        Core

	epochMu sync.Mutex // serializes changes of epoch
	closed  bool
	resets  sync.WaitGroup

	// Lock order: epochMu, down, up.
	down, up direction
}

// direction is one direction of a Pipe. Sending and receiving are a single step, so it holds the counts of both sides.
type direction struct {
	sync.Mutex
	epoch     uint64 // 0 while the link is down
	lastEpoch uint64
	sent      uint64
	received  atomic.Uint64
	lose      int  // the number of upcoming messages to drop
	mute      bool // drop everything, including heartbeats
	gap       bool // a gap was detected, and a reset is pending
}

// NewPipe returns a Pipe that is down. Call Dial to bring it up.
func NewPipe(edgeName string, incarnation uint64, edge Edge, core Core) *Pipe {
	return &Pipe{edgeName: edgeName, incarnation: incarnation, edge: edge, core: core}
}

// Dial ends the current epoch, if any, and starts a new one. It does nothing after Close.
func (p *Pipe) Dial() {
	p.epochMu.Lock()
	defer p.epochMu.Unlock()
	p.redial()
}

// Cut ends the epoch. Both sides learn that the link is lost, but the core does not consider the edge dead.
func (p *Pipe) Cut() {
	p.epochMu.Lock()
	defer p.epochMu.Unlock()
	p.hangUp(false)
}

// Close ends the link permanently. If dead is true, the core learns that the edge process is gone, and detaches its
// sessions.
func (p *Pipe) Close(dead bool) {
	p.epochMu.Lock()
	if !p.closed {
		p.closed = true
		p.hangUp(dead)
	}
	p.epochMu.Unlock()
	p.resets.Wait()
}

// DropUp drops the next n messages from the edge. The core detects the gap at the next message or heartbeat.
func (p *Pipe) DropUp(n int) { p.up.withLock(func() { p.up.lose = n }) }

// DropDown drops the next n messages from the core.
func (p *Pipe) DropDown(n int) { p.down.withLock(func() { p.down.lose = n }) }

// Mute simulates a link that hangs. It drops everything in both directions, including heartbeats, and notifies neither
// side.
func (p *Pipe) Mute(on bool) {
	p.down.withLock(func() { p.down.mute = on })
	p.up.withLock(func() { p.up.mute = on })
}

// Epoch returns the current epoch, or 0 if the link is down.
func (p *Pipe) Epoch() (epoch uint64) {
	p.up.withLock(func() { epoch = p.up.epoch })
	return epoch
}

func (p *Pipe) redial() {
	if p.closed {
		return
	}
	p.hangUp(false)
	epoch := p.up.lastEpoch + 1
	p.down.open(epoch)
	p.up.open(epoch)
	p.edge.LinkUp(uplink{p, epoch}, epoch)
	p.core.EdgeUp(p.edgeName, p.incarnation, epoch, downlink{p, epoch})
}

func (p *Pipe) hangUp(dead bool) {
	p.down.shut()
	epoch := p.up.shut()
	if epoch == 0 && !dead {
		return
	}
	if epoch != 0 {
		p.edge.LinkDown(epoch)
	}
	p.core.EdgeDown(p.edgeName, p.incarnation, max(epoch, p.up.lastEpoch), dead)
}

// reset redials, unless the epoch that had the gap has already ended.
func (p *Pipe) reset(epoch uint64) {
	p.epochMu.Lock()
	defer p.epochMu.Unlock()
	if p.Epoch() == epoch {
		p.redial()
	}
}

// transmit counts a message (n = 1) or a heartbeat (n = 0) and calls deliver, unless it is dropped or reveals a gap. It
// returns false if the epoch has ended.
func (p *Pipe) transmit(d *direction, epoch, n uint64, deliver func()) bool {
	d.Lock()
	defer d.Unlock()
	if d.epoch != epoch {
		return false
	}
	d.sent += n
	switch {
	case d.gap || d.mute:
		return true
	case n > 0 && d.lose > 0:
		d.lose--
		return true
	case d.received.Load()+n != d.sent:
		d.gap = true
		p.resets.Go(func() { p.reset(epoch) })
		return true
	}
	d.received.Store(d.sent)
	deliver()
	return true
}

func (d *direction) withLock(f func()) {
	d.Lock()
	defer d.Unlock()
	f()
}

func (d *direction) open(epoch uint64) {
	d.withLock(func() {
		d.epoch, d.lastEpoch, d.sent, d.gap = epoch, epoch, 0, false
		d.received.Store(0)
	})
}

func (d *direction) shut() (epoch uint64) {
	d.withLock(func() { epoch, d.epoch = d.epoch, 0 })
	return epoch
}

type uplink struct {
	p     *Pipe
	epoch uint64
}

func (u uplink) Up(m *Up) error {
	p := u.p
	ok := p.transmit(&p.up, u.epoch, 1, func() {
		m.Edge, m.Incarnation, m.Epoch, m.Seq = p.edgeName, p.incarnation, u.epoch, p.up.sent
		p.core.Up(m)
	})
	if !ok {
		return ErrDown
	}
	return nil
}

func (u uplink) Beat(b *Beat) {
	p := u.p
	p.transmit(&p.up, u.epoch, 0, func() {
		b.Epoch, b.Sent, b.Received = u.epoch, p.up.sent, p.down.received.Load()
		p.core.Beat(p.edgeName, p.incarnation, b)
	})
}

type downlink struct {
	p     *Pipe
	epoch uint64
}

func (d downlink) Down(m *Down) {
	p := d.p
	p.transmit(&p.down, d.epoch, 1, func() {
		m.Epoch, m.Seq = d.epoch, p.down.sent
		p.edge.Down(m)
	})
}

func (d downlink) Beat(b *Beat) {
	p := d.p
	p.transmit(&p.down, d.epoch, 0, func() {
		b.Epoch, b.Sent, b.Received = d.epoch, p.down.sent, p.up.received.Load()
		p.edge.Beat(b)
	})
}
