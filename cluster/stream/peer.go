package stream

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

// peer is the state of another node across epochs. Its goroutine, run, dials the node and calls Up and Down.
type peer struct {
	net     *Net
	node    uint64
	current atomic.Pointer[epoch]
	wakeup  chan struct{} // wakes the goroutine after a change

	mu          sync.Mutex
	info        Peer
	wanted      bool   // SetPeers lists it
	dropped     bool   // SetPeers listed it, but no longer does
	changed     bool   // SetPeers changed info, so the backoff restarts
	offered     *epoch // accepted, not yet current
	liveness    liveness
	endedSilent bool // the last epoch ended in silence, so a dial will probably time out
}

func (p *peer) wake() {
	select {
	case p.wakeup <- struct{}{}:
	default:
	}
}

func (p *peer) want(info Peer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.wanted || p.info != info {
		p.wanted, p.dropped, p.info, p.changed = true, false, info, true
		p.wake()
	}
}

// drop undoes want. A peer that SetPeers never listed stays connected.
func (p *peer) drop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.wanted {
		return
	}
	p.wanted, p.dropped = false, true
	if e := p.current.Load(); e != nil {
		e.fail(errDropped)
	}
	p.wake()
}

// checkCertificate ends the current epoch if its certificate is no longer trusted. beginEpoch checks the keys under the
// same lock, so no epoch can slip through.
func (p *peer) checkCertificate() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := p.current.Load(); e != nil && !e.isTrusted() {
		e.fail(errUntrusted)
	}
}

// offer replaces the current epoch, and any earlier offer, with a newly connected one.
func (p *peer) offer(e *epoch) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.discard(p.offered, errReplaced)
	p.offered, p.dropped = e, false
	if old := p.current.Load(); old != nil {
		old.fail(errReplaced)
	}
	p.wake()
}

// discard ends an epoch for which Up was never called.
func (p *peer) discard(e *epoch, why error) {
	if e != nil {
		e.fail(why)
		p.net.running.Go(e.drain)
	}
}

func (p *peer) run() {
	for {
		e := p.nextEpoch()
		if e == nil {
			p.mu.Lock()
			p.discard(p.offered, errStopped)
			p.mu.Unlock()
			return
		}
		p.serve(e)
	}
}

// nextEpoch waits for an epoch, either accepted or dialed. It returns nil once the peer is no longer wanted.
func (p *peer) nextEpoch() *epoch {
	n := p.net
	for attempt := 0; ; {
		p.mu.Lock()
		e, info, dials, wentSilent := p.offered, p.info, p.shouldDial(), p.endedSilent
		p.offered = nil
		if p.changed {
			attempt, p.changed = 0, false
		}
		p.mu.Unlock()
		if e != nil && e.ctx.Err() == nil {
			return e
		}
		p.discard(e, errReplaced)
		if n.ctx.Err() != nil || n.removeIfUnwanted(p) {
			return nil
		}
		var due <-chan time.Time
		if dials {
			due = time.After(redialDelay(attempt))
		}
		select {
		case <-p.wakeup:
			continue
		case <-n.ctx.Done():
			return nil
		case <-due:
		}
		if wentSilent && attempt == 0 {
			if e := n.dialRelayed(info); e != nil {
				return e
			}
		}
		attempt++
		e, err := n.dial(info)
		if err == nil {
			return e
		}
		if e := n.dialRelayed(info); e != nil {
			return e
		}
		p.discard(e, errReplaced)
		if n.ctx.Err() == nil {
			n.repeats.warn("cannot connect to a node",
				info.Name, "to", info.Name, "addr", info.Addr, "why", errorText(err))
		}
	}
}

// shouldDial reports whether this node dials the peer. The caller must hold mu.
func (p *peer) shouldDial() bool {
	if !p.wanted || p.info.Dial == There || p.net.cluster() == "" {
		return false
	}
	return p.info.Dial == Here || p.net.cfg.Self.Node < p.node
}

// removeIfUnwanted removes a peer that is neither listed nor offering an epoch, and reports whether it did.
func (n *Net) removeIfUnwanted(p *peer) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.wanted || p.offered != nil {
		return false
	}
	delete(n.peers, p.node)
	return true
}

// serve runs an epoch from Up to Down.
func (p *peer) serve(e *epoch) {
	n := p.net
	if !p.beginEpoch(e) {
		p.discard(e, errDropped)
		return
	}
	n.cfg.Logger.Debug("stream: connected", "to", e.peer.Name, "wire", e.version)
	n.cfg.Up(e.peer)
	if n.raft != nil {
		n.raft.reportPeer(p, e, false)
	}
	close(e.began)
	n.reachChanged()
	if e.via != nil {
		p.maintainRelayed(e)
	}
	<-e.ctx.Done()
	p.current.Store(nil)
	n.reachChanged()
	why := context.Cause(e.ctx)
	p.mu.Lock()
	p.endedSilent = errors.Is(why, errSilent)
	p.mu.Unlock()
	e.fail(why)
	gone := make(chan bool, 1)
	n.running.Go(func() { gone <- p.processGone(e, why) })
	e.drain()
	refused := <-gone
	p.endEpoch()
	n.cfg.Logger.Debug("stream: disconnected", "from", e.peer.Name, "why", errorText(why), "refused", refused)
	n.cfg.Down(e.peer, refused)
	if n.raft != nil {
		n.raft.reportPeer(p, nil, refused)
	}
}

// processGone reports whether the process behind a broken connection is gone, which is when its port refuses
// connections.
func (p *peer) processGone(e *epoch, why error) bool {
	for _, own := range []error{errStopped, errReplaced, errDropped, errSilent, errUntrusted} {
		if errors.Is(why, own) {
			return false
		}
	}
	p.mu.Lock()
	addr, back := p.info.Addr, p.offered != nil
	p.mu.Unlock()
	if addr == "" {
		addr = e.peer.Addr
	}
	return !back && e.via == nil && addr != "" && p.net.probe(addr)
}
