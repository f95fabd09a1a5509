package link

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"
)

// Class is a class of traffic between two nodes. Frames of one class arrive in order, but may overtake other classes.
type Class uint8

// Classes of a link.
const (
	Control  Class = iota // heartbeats, and the starts and resets of epochs
	Commands              // commands and views
	Bulk                  // announcements
	classes
)

// Kinds of frames. The values up to LastKind are reserved for links.
const (
	kindHello    byte = 1 + iota // from the edge: an epoch starts
	kindUpBeat                   // from the edge: a heartbeat
	kindUp                       // from the edge: messages on Commands or Bulk
	kindReset                    // from the core: a request for a new epoch
	kindDownBeat                 // from the core: a heartbeat
	kindDown                     // from the core: messages on Commands

	LastKind byte = 15
)

// RemoteConfig configures a Remote.
type RemoteConfig struct {
	Peer        string // the other node's name
	Incarnation uint64 // the other process's incarnation
	Edge        Edge   // this process's edge if the peer is a core node, or nil
	Core        Core   // this process's core if the peer is an edge node, or nil

	// Send sends one frame of at most 256 KiB to the peer. It may block until ctx ends if the peer is slow, and may
	// retain the payload. Each class calls it from its own goroutine. Required.
	Send func(ctx context.Context, class Class, kind byte, payload []byte) error
	// Queue limits the bytes waiting to be sent on one class. The default is 64 MiB. An overflow ends the epoch and
	// doubles the limit, up to 16 times its initial value.
	Queue int
	Log   *slog.Logger // the default is slog.Default()
}

// Remote holds this process's ends of the links with one other process: from its edge to the peer's core, from its core
// to the peer's edge, or both. It behaves like a Pipe, over a stream that loses nothing while it is up. It is safe for
// concurrent use.
type Remote struct {
	cfg  RemoteConfig
	edge *edgeEnd // nil if there is no such link
	core *coreEnd // nil if there is no such link

	stop    context.CancelFunc
	writers sync.WaitGroup

	mu     sync.Mutex
	ctx    context.Context // for sending; canceled while the stream is down
	down   context.CancelFunc
	closed bool
}

// NewRemote returns a Remote that is down. Call Up once there is a stream, and Close to release it.
func NewRemote(cfg RemoteConfig) *Remote {
	cfg.Queue = cmp.Or(cfg.Queue, 64<<20)
	cfg.Log = cmp.Or(cfg.Log, slog.Default())
	all, stop := context.WithCancel(context.Background())
	r := &Remote{cfg: cfg, stop: stop}
	r.ctx, r.down = context.WithCancel(all)
	r.down()
	if cfg.Edge != nil {
		r.edge = &edgeEnd{remote: r, edge: cfg.Edge}
		r.edge.queue.start(all, r, kindUp, Control, Commands, Bulk)
	}
	if cfg.Core != nil {
		r.core = &coreEnd{core: cfg.Core, name: cfg.Peer, incarnation: cfg.Incarnation}
		r.core.queue.start(all, r, kindDown, Control, Commands)
	}
	return r
}

// Up reports that a stream to the peer is up. It ends the current epoch, if any, and starts a new one. It does nothing
// after Close.
func (r *Remote) Up() {
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return
	}
	r.down()
	r.ctx, r.down = context.WithCancel(context.Background())
	r.mu.Unlock()
	if r.core != nil {
		r.core.connect()
	}
	if r.edge != nil {
		r.edge.connect()
	}
}

// Down reports that the stream has ended. If dead is true, the peer's process is known to be gone. The caller may call
// Down again if it learns that later.
func (r *Remote) Down(dead bool) {
	r.mu.Lock()
	r.down()
	r.mu.Unlock()
	if r.edge != nil {
		r.edge.disconnect()
	}
	if r.core != nil {
		r.core.disconnect(dead)
	}
}

// Close ends the links permanently, like Down(false), and waits for sends in progress.
func (r *Remote) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.Down(false)
	r.stop()
	r.writers.Wait()
}

// Receive handles one frame from the peer. The frames of each class must be passed in order. It does not retain the
// payload. It ignores frames of unknown kinds, and frames that arrive while the stream is down.
func (r *Remote) Receive(class Class, kind byte, payload []byte) {
	switch {
	case r.core != nil && kind == kindHello:
		r.core.handleHello(payload)
	case r.core != nil && kind == kindUpBeat:
		r.core.handleBeat(payload)
	case r.core != nil && kind == kindUp && (class == Commands || class == Bulk):
		r.core.handleFrame(class, payload)
	case r.edge != nil && kind == kindReset:
		r.edge.handleReset(payload)
	case r.edge != nil && kind == kindDownBeat:
		r.edge.handleBeat(payload)
	case r.edge != nil && kind == kindDown && class == Commands:
		r.edge.handleFrame(payload)
	}
}

// send sends a frame if the stream is up.
func (r *Remote) send(class Class, kind byte, payload []byte) {
	r.mu.Lock()
	ctx := r.ctx
	r.mu.Unlock()
	if ctx.Err() == nil {
		_ = r.cfg.Send(ctx, class, kind, payload) // the receiver detects the gap
	}
}

// retryInterval is how long an edge node waits for the core node's first heartbeat before it resends hello. It is also
// the minimum time between epochs that are started because of gaps.
const retryInterval = time.Second
