package stream

import (
	"context"
	"errors"
	"net"
	"sync"

	"google.golang.org/grpc"
)

// The stream indexes of an epoch: two internal streams, then one per class.
const (
	pingStream = iota
	callStream
	firstClass
)

const maxClasses = 16

// grpcStream is either end of a gRPC stream.
type grpcStream interface {
	Context() context.Context
	SendMsg(m any) error
	RecvMsg(m any) error
}

// epoch is one connection to a peer, from its handshake until it breaks.
type epoch struct {
	net     *Net
	id      uint64
	peer    Peer
	version uint8
	ctx     context.Context
	cancel  context.CancelCauseFunc
	conn    *grpc.ClientConn // nil if the peer dialed
	first   context.Context  // the first stream's context, with the TLS state; nil if relayed
	mark    string           // from the hello, if the peer dialed
	via     *epoch           // the epoch with the relay node; nil if direct
	farNode uint64           // the node at the other end of a relayed epoch
	welcome chan hello       // receives the response if this node started a relayed epoch; else nil
	queues  []*queue
	began   chan struct{} // closed after Up, to start receiving
	running sync.WaitGroup

	mu               sync.Mutex
	raw              net.Conn
	joined           int  // number of streams that have joined
	over             bool // no more streams may join
	calls            map[uint64]chan answer
	pulls            map[uint64]*pull
	serving          map[uint64]context.CancelFunc
	reach            map[uint64]bool // the nodes that the peer is connected to
	sentReachVersion uint64          // the Net.reachVersion last sent to the peer
}

var (
	errStopped   = errors.New("this node is shutting down")
	errReplaced  = errors.New("replaced by a newer connection")
	errDropped   = errors.New("the node is no longer a peer")
	errSilent    = errors.New("the peer stopped responding")
	errUntrusted = errors.New("the peer authenticated with a secret that is no longer valid")
)

// newEpoch returns an epoch that ends when parent does.
func (n *Net) newEpoch(parent context.Context, h hello, classes int) *epoch {
	e := &epoch{
		net: n, id: h.epoch, peer: h.self, version: h.wire[1], began: make(chan struct{}),
		calls: map[uint64]chan answer{}, pulls: map[uint64]*pull{}, serving: map[uint64]context.CancelFunc{},
	}
	e.peer.Wire = e.version
	e.ctx, e.cancel = context.WithCancelCause(parent)
	for i := range firstClass + classes {
		limit := n.cfg.Queue
		if i == pingStream {
			limit = 64 << 10
		}
		e.queues = append(e.queues, newQueue(limit))
	}
	return e
}

// fail ends the epoch. It closes the socket directly, because closing through gRPC would wait for a hung peer.
func (e *epoch) fail(err error) {
	e.cancel(err)
	e.mu.Lock()
	raw, queues := e.raw, e.queues
	e.mu.Unlock()
	if raw != nil {
		_ = raw.Close()
	}
	for _, q := range queues {
		q.close()
	}
}

// setSocket records the socket that fail must close.
func (e *epoch) setSocket(c net.Conn) {
	e.mu.Lock()
	e.raw = c
	e.mu.Unlock()
	if c != nil && e.ctx.Err() != nil {
		_ = c.Close()
	}
}

func (e *epoch) socket() net.Conn {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.raw
}

// dropClasses removes the classes that the peer does not have. It must be called before any stream runs.
func (e *epoch) dropClasses(classes int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.queues = e.queues[:min(len(e.queues), firstClass+classes)]
}

func (e *epoch) complete() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.joined == len(e.queues)
}

// join registers a stream. complete is true for the epoch's last stream, and ok is false if the epoch has ended.
func (e *epoch) join() (complete, ok bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.over || e.ctx.Err() != nil {
		return false, false
	}
	e.running.Add(1)
	e.joined++
	return e.joined == len(e.queues), true
}

// run reads and writes one stream until the epoch ends. The caller must have called join.
func (e *epoch) run(s grpcStream, index int) {
	var writing sync.WaitGroup
	writing.Go(func() { e.write(s, e.queues[index]) })
	e.read(s, index)
	e.running.Done()
	writing.Wait()
}

func (e *epoch) write(s grpcStream, q *queue) {
	var batch []envelope
	for {
		var ok bool
		if batch, ok = q.takeBatch(batch[:0]); !ok {
			return
		}
		if err := s.SendMsg(&message{out: encodeFrame(e.version, batch)}); err != nil {
			e.fail(err)
			return
		}
		clear(batch)
		if cap(batch) > 256 {
			batch = nil
		}
	}
}

func (e *epoch) read(s grpcStream, index int) {
	select {
	case <-e.began:
	case <-s.Context().Done():
		e.fail(s.Context().Err())
		return
	}
	for {
		var m message
		if err := s.RecvMsg(&m); err != nil {
			e.fail(err)
			return
		}
		unknown, err := decodeFrame(m.in, e.version, func(v envelope) { e.receive(index, v) })
		if unknown > 0 {
			e.net.skipped.Add(uint64(unknown))
		}
		if err != nil {
			e.net.repeats.warn("cannot decode a frame", e.peer.Name, "from", e.peer.Name, "error", err)
			e.fail(err)
			return
		}
	}
}

func (e *epoch) receive(index int, v envelope) {
	if v.form != direct && e.via == nil {
		e.relayEnvelope(index, v)
		return
	}
	switch index {
	case pingStream:
		e.handlePingEnvelope(v)
	case callStream:
		e.handleCallEnvelope(v)
	default:
		e.net.receive(e.peer, Class(index-firstClass), v)
	}
}

// put queues an envelope on a stream. For a relayed epoch, it uses the connection to the relay.
func (e *epoch) put(index int, v envelope) error {
	q, v, err := e.route(index, v)
	if err != nil || q == nil {
		return err
	}
	return q.put(v)
}

// putWait is like put, but blocks while the queue is full.
func (e *epoch) putWait(ctx context.Context, index int, v envelope) error {
	q, v, err := e.route(index, v)
	if err != nil || q == nil {
		return err
	}
	return q.putWait(ctx, v)
}

func (e *epoch) route(index int, v envelope) (*queue, envelope, error) {
	if len(v.payload) > MaxPayload {
		return nil, v, ErrTooLarge
	}
	if e.via != nil {
		if e.ctx.Err() != nil {
			return nil, v, ErrDown
		}
		v.form, v.farNode, v.epoch = relayTo, e.farNode, e.id
		e = e.via
	}
	if index >= len(e.queues) {
		e.net.skipped.Add(1) // the peer does not have this class
		return nil, v, nil
	}
	return e.queues[index], v, nil
}

// drain fails the pending calls of a failed epoch, and waits until its streams have stopped receiving.
func (e *epoch) drain() {
	e.mu.Lock()
	e.over = true
	calls := e.calls
	e.calls = map[uint64]chan answer{}
	e.mu.Unlock()
	for _, c := range calls {
		c <- answer{err: ErrLost}
	}
	if e.conn != nil {
		_ = e.conn.Close()
	}
	e.running.Wait()
}
