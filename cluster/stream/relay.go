package stream

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/metadata"
)

// A relayed epoch runs through a third node that is connected to both ends, on the streams of those two connections. To
// find relays, nodes announce which nodes they are connected to. The relay keeps no state. It answers an envelope that
// it cannot forward with goneKind, and so does an end that does not know the epoch. Either ends the epoch.

const welcomeTimeout = time.Second

func (n *Net) reachChanged() {
	n.mu.Lock()
	n.reachVersion++
	n.mu.Unlock()
}

// announceReach sends the list of directly connected nodes to the peers that lack its current version.
func (n *Net) announceReach(peers []*peer) {
	n.mu.Lock()
	now := n.reachVersion
	n.mu.Unlock()
	var list []byte
	var to []*epoch
	for _, p := range peers {
		if e := p.current.Load(); e != nil && e.via == nil {
			list = binary.BigEndian.AppendUint64(list, p.node)
			to = append(to, e)
		}
	}
	for _, e := range to {
		e.mu.Lock()
		old := e.sentReachVersion != now
		e.sentReachVersion = now
		e.mu.Unlock()
		if old && e.put(pingStream, envelope{kind: reachKind, payload: list}) != nil {
			e.mu.Lock()
			e.sentReachVersion = 0
			e.mu.Unlock()
		}
	}
}

// recordReach records which nodes the peer is connected to, and ends the epochs that it relayed to any other node.
func (e *epoch) recordReach(list []byte) {
	reach := map[uint64]bool{}
	for ; len(list) >= 8; list = list[8:] {
		reach[binary.BigEndian.Uint64(list)] = true
	}
	e.mu.Lock()
	e.reach = reach
	e.mu.Unlock()
	n := e.net
	var over []*epoch
	n.mu.Lock()
	for _, v := range n.relayed {
		if v.via == e && !reach[v.farNode] {
			over = append(over, v)
		}
	}
	n.mu.Unlock()
	for _, v := range over {
		v.fail(ErrLost)
	}
}

// relayEnvelope forwards an envelope for another node, or handles one that was forwarded to this node.
func (e *epoch) relayEnvelope(index int, v envelope) {
	n := e.net
	if !n.cfg.Relay {
		n.skipped.Add(1)
		return
	}
	if v.form == relayTo {
		on := n.epoch(v.farNode)
		pass := v
		pass.form, pass.farNode = relayFrom, e.peer.Node
		if on != nil && on.via == nil && index < len(on.queues) && on.forward(e.ctx, index, pass) == nil {
			return
		}
		if index != pingStream || v.kind != goneKind {
			_ = e.queues[pingStream].put(envelope{form: relayFrom, kind: goneKind, farNode: v.farNode, epoch: v.epoch})
		}
		return
	}
	n.mu.Lock()
	to := n.relayed[v.epoch]
	n.mu.Unlock()
	switch {
	case to != nil && to.via == e && to.farNode == v.farNode:
		to.deliver(index, v)
	case index == callStream && v.kind == helloKind:
		n.acceptRelayed(e, v)
	case index != pingStream || v.kind != goneKind:
		_ = e.queues[pingStream].put(envelope{form: relayTo, kind: goneKind, farNode: v.farNode, epoch: v.epoch})
	}
}

// relayTimeout is how long a relay waits for space in the queue to the far node before it ends the epoch.
const relayTimeout = 2 * time.Second

// forward queues a relayed envelope. While the queue is full, the relay reads no more of that class, so the sender gets
// the same backpressure as on a direct connection.
func (e *epoch) forward(ctx context.Context, index int, v envelope) error {
	err := e.queues[index].put(v)
	if err != ErrFull || index < firstClass {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, relayTimeout)
	defer cancel()
	return e.queues[index].putWait(ctx, v)
}

// deliver delivers a relayed envelope. It first waits for Up, except for welcomeKind and goneKind.
func (e *epoch) deliver(index int, v envelope) {
	e.mu.Lock()
	if e.over {
		e.mu.Unlock()
		return
	}
	e.running.Add(1)
	e.mu.Unlock()
	defer e.running.Done()
	early := index == callStream && v.kind == welcomeKind || index == pingStream && v.kind == goneKind
	if !early {
		select {
		case <-e.began:
		case <-e.ctx.Done():
			return
		}
	}
	e.receive(index, v)
}

// newRelayed returns a relayed epoch, which ends when the connection to the relay does.
func (n *Net) newRelayed(via *epoch, h hello) *epoch {
	e := n.newEpoch(via.ctx, h, 0)
	e.via, e.farNode, e.queues, e.peer.Via = via, h.self.Node, nil, via.peer.Node
	n.mu.Lock()
	n.relayed[e.id] = e
	n.mu.Unlock()
	context.AfterFunc(e.ctx, func() {
		n.mu.Lock()
		delete(n.relayed, e.id)
		n.mu.Unlock()
	})
	return e
}

// dialRelayed starts an epoch with a peer through any node that is connected to it. It returns nil if none works.
func (n *Net) dialRelayed(p Peer) *epoch {
	if !n.cfg.Relay {
		return nil
	}
	n.mu.Lock()
	var ways []*epoch
	for _, q := range n.peers {
		if e := q.current.Load(); e != nil && e.via == nil && e.reaches(p.Node) {
			ways = append(ways, e)
		}
	}
	n.mu.Unlock()
	rand.Shuffle(len(ways), func(i, j int) { ways[i], ways[j] = ways[j], ways[i] })
	for _, via := range ways {
		if e := n.relayOver(via, p); e != nil {
			return e
		}
	}
	return nil
}

func (e *epoch) reaches(node uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.reach[node]
}

func (n *Net) relayOver(via *epoch, p Peer) *epoch {
	own := n.hello(rand.Uint64(), n.cfg.Wire, n.cfg.Classes)
	e := n.newRelayed(via, hello{self: p, epoch: own.epoch})
	e.welcome = make(chan hello, 1)
	text, err := json.Marshal(own.metadata())
	if err == nil {
		err = e.put(callStream, envelope{kind: helloKind, payload: text})
	}
	if err != nil {
		e.fail(err)
		return nil
	}
	late := time.NewTimer(welcomeTimeout)
	defer late.Stop()
	select {
	case h := <-e.welcome:
		if err := n.cfg.Admit(h.self); err != nil {
			e.fail(err)
			return nil
		}
		e.peer, e.version = h.self, h.wire[1]
		e.peer.Wire, e.peer.Via = e.version, via.peer.Node
		return e
	case <-e.ctx.Done():
	case <-late.C:
		e.fail(context.DeadlineExceeded)
	}
	return nil
}

func relayedHello(b []byte, far uint64) (hello, error) {
	var md metadata.MD
	if err := json.Unmarshal(b, &md); err != nil {
		return hello{}, err
	}
	h, err := parseHello(md)
	if err == nil && h.self.Node != far {
		err = errors.New("the relayed handshake is from a different node")
	}
	return h, err
}

// acceptRelayed accepts a relayed epoch that the other end started.
func (n *Net) acceptRelayed(via *epoch, v envelope) {
	h, err := relayedHello(v.payload, v.farNode)
	if err == nil && (h.cluster != n.cluster() || h.epoch != v.epoch) {
		err = n.clusterMismatchError(h)
	}
	if err == nil {
		err = n.cfg.Admit(h.self)
	}
	var version uint8
	if err == nil {
		version, err = n.negotiateVersion(h)
	}
	if err != nil {
		_ = n.reject(h, err)
		return
	}
	h.wire = [2]uint8{version, version}
	if e := n.newRelayed(via, h); !n.offer(e) {
		e.fail(errStopped)
	}
}

func (e *epoch) handleWelcome(b []byte) {
	h, err := relayedHello(b, e.farNode)
	if err == nil && e.welcome != nil {
		select {
		case e.welcome <- h:
		default:
		}
	}
}

// maintainRelayed sends the welcome if the peer started the relayed epoch. Otherwise it keeps dialing the peer in the
// background, to replace the epoch with a direct one.
func (p *peer) maintainRelayed(e *epoch) {
	n := p.net
	if e.welcome == nil {
		text, err := json.Marshal(n.hello(e.id, [2]uint8{e.version, e.version}, n.cfg.Classes).metadata())
		if err == nil {
			err = e.put(callStream, envelope{kind: welcomeKind, payload: text})
		}
		if err != nil {
			e.fail(err)
		}
		return
	}
	n.running.Go(func() {
		for {
			select {
			case <-e.ctx.Done():
				return
			case <-time.After(maxBackoff + rand.N(maxBackoff)):
			}
			p.mu.Lock()
			info, dials := p.info, p.shouldDial()
			p.mu.Unlock()
			if !dials {
				return
			}
			if better, err := n.dial(info); err == nil && !n.offer(better) {
				better.fail(errStopped)
				better.drain()
				return
			}
		}
	})
}
