package durable

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"muster/actors/link"
)

// ErrNoLink is returned by Call when the link ended before the answer came.
var ErrNoLink = errors.New("durable: the link is down")

// Port is a minimal edge without sockets, for tests and benchmarks. It sends messages to a core, and matches the
// responses to their calls. It announces no sessions, so they end with the link. It is safe for concurrent use.
type Port struct {
	pipe *link.Pipe
	push func(*link.Down)
	stop chan struct{}
	loop sync.WaitGroup
	call atomic.Uint64

	mu      sync.Mutex
	up      link.Uplink
	terms   [link.Shards]uint64 // the term of each shard that the port has announced to
	pending map[uint64]chan *link.Down

	changed chan struct{} // closed and replaced after each beat, which may change terms
}

// NewPort links a port to a core. push receives every message that is not a response to a call, and must not block.
func NewPort(name string, incarnation uint64, core link.Core, push func(*link.Down)) *Port {
	if push == nil {
		push = func(*link.Down) {}
	}
	p := &Port{
		push: push, stop: make(chan struct{}), changed: make(chan struct{}), pending: map[uint64]chan *link.Down{},
	}
	p.pipe = link.NewPipe(name, incarnation, p, core)
	p.pipe.Dial()
	p.loop.Go(p.sendBeats)
	return p
}

// Close ends the link as if the edge's process had died.
func (p *Port) Close() {
	close(p.stop)
	p.loop.Wait()
	p.pipe.Close(true)
}

// Term returns the term in which the core leads a shard, or 0 if the core has not reported one.
func (p *Port) Term(shard uint32) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.terms[shard]
}

// Send sends a message without waiting for a response.
func (p *Port) Send(m *link.Up) error {
	p.mu.Lock()
	up := p.up
	p.mu.Unlock()
	if up == nil {
		return ErrNoLink
	}
	return up.Up(m)
}

// NextCall returns a new call number.
func (p *Port) NextCall() uint64 { return p.call.Add(1) }

// Call waits until the core leads the message's shard, sends the message, and returns the response. call must be the
// call number in the message's body.
func (p *Port) Call(ctx context.Context, call uint64, m *link.Up) (*link.Down, error) {
	answer := make(chan *link.Down, 1)
	p.mu.Lock()
	p.pending[call] = answer
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		delete(p.pending, call)
		p.mu.Unlock()
	}()
	if err := p.awaitAnnounced(ctx, m.GetShard()); err != nil {
		return nil, err
	}
	if err := p.Send(m); err != nil {
		return nil, err
	}
	select {
	case d, ok := <-answer:
		if !ok {
			return nil, ErrNoLink
		}
		return d, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// awaitAnnounced waits until the port has sent its announcement to the shard. That announcement is empty, so it would
// undo sessions and watches that were sent before it.
func (p *Port) awaitAnnounced(ctx context.Context, shard uint32) error {
	for shard < link.Shards {
		p.mu.Lock()
		known, changed := p.terms[shard] != 0, p.changed
		p.mu.Unlock()
		if known {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-p.stop:
			return ErrNoLink
		}
	}
	return nil
}

// LinkUp implements link.Edge.
func (p *Port) LinkUp(up link.Uplink, _ uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.up, p.terms = up, [link.Shards]uint64{}
}

// LinkDown implements link.Edge.
func (p *Port) LinkDown(uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.up = nil
	for call, answer := range p.pending {
		close(answer)
		delete(p.pending, call)
	}
}

// Beat implements link.Edge.
func (p *Port) Beat(b *link.Beat) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, shard := range b.Shards {
		if shard < link.Shards && i < len(b.Terms) && p.terms[shard] != b.Terms[i] {
			announce(p.up, shard, b.Terms[i])
			p.terms[shard] = b.Terms[i]
		}
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// announce tells a shard that the port has no sessions or watches.
func announce(up link.Uplink, shard uint32, term uint64) {
	if up != nil {
		_ = up.Up(&link.Up{Shard: shard, Body: &link.Up_Announce{
			Announce: &link.Announce{Id: term, Term: term, SessionsDone: true, Done: true},
		}})
	}
}

// Down implements link.Edge.
func (p *Port) Down(d *link.Down) {
	var call uint64
	switch b := d.Body.(type) {
	case *link.Down_Result:
		call = b.Result.Call
	case *link.Down_Attached:
		call = b.Attached.Call
	case *link.Down_Answer:
		call = b.Answer.Call
	case *link.Down_Again:
		p.mu.Lock()
		up := p.up
		p.mu.Unlock()
		if b.Again.User == "" {
			announce(up, d.Shard, d.Term)
		}
		return
	}
	p.mu.Lock()
	answer := p.pending[call]
	delete(p.pending, call)
	p.mu.Unlock()
	if answer != nil {
		answer <- d
		return
	}
	p.push(d)
}

// sendBeats renews the port's lease every second.
func (p *Port) sendBeats() {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-p.stop:
			return
		case <-tick.C:
			p.mu.Lock()
			up := p.up
			p.mu.Unlock()
			if up != nil {
				up.Beat(&link.Beat{})
			}
		}
	}
}
