package link

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"
)

// Class of traffic between two nodes. Each is in order in itself, and may overtake the others.
type Class uint8

// Classes of a link.
const (
	Control  Class = iota // beats, and where epochs begin and end
	Commands              // commands and views
	Bulk                  // announcements
	classes
)

// Kinds of frames; those up to LastKind belong to links.
const (
	kindHello    byte = 1 + iota // edge: an epoch begins
	kindUpBeat                   // edge
	kindUp                       // edge: a part of what it sends on Commands or Bulk
	kindReset                    // core: begin a new epoch
	kindDownBeat                 // core
	kindDown                     // core: a part of what it sends on Commands

	LastKind byte = 15
)

// RemoteConfig configures a Remote.
type RemoteConfig struct {
	Peer        string // the other node's name
	Incarnation uint64 // of the other process
	Edge        Edge   // this process's edge, if the peer is a core; nil: none
	Core        Core   // this process's core, if the peer is an edge; nil: none

	// Send sends one frame to the peer, of at most 256 KiB. It may block while the peer is slow, until ctx ends, and
	// may keep the payload. It is called by one goroutine for each class. Required.
	Send func(ctx context.Context, class Class, kind byte, payload []byte) error
	// Queue is how many bytes may wait to be sent on one class [64 MiB]. More are lost, and with them the epoch; each
	// time the bound doubles, up to 16 times what it was.
	Queue int
	Log   *slog.Logger // [slog.Default()]
}

// Remote is this process's ends of the links with one other process: of its edge with the peer's core, of its core with
// the peer's edge, or both. It acts as a Pipe does, over a stream that loses nothing while it is up. Safe for
// concurrent use.
type Remote struct {
	cfg  RemoteConfig
	edge *edgeEnd // nil: none
	core *coreEnd // nil: none

	stop    context.CancelFunc
	writers sync.WaitGroup

	mu     sync.Mutex
	ctx    context.Context // of what is sent while the stream is up
	down   context.CancelFunc
	closed bool
}

// NewRemote makes ends that are down. Up brings them up when there is a stream; Close frees them.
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

// Up says that a stream with the peer is up. It begins a new epoch, ending the present one if there is one. It does
// nothing after Close.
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

// Down says that the stream has ended. dead: the peer's process is known to be gone. It may be called again when
// that is learned later.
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

// Close ends all for good, as Down(false) does, and waits for what is being sent.
func (r *Remote) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.Down(false)
	r.stop()
	r.writers.Wait()
}

// Receive takes one frame of the peer, in order for each class. It keeps nothing of the payload. Frames that come while
// the stream is down are ignored, as are those that say nothing.
func (r *Remote) Receive(class Class, kind byte, payload []byte) {
	switch {
	case r.core != nil && kind == kindHello:
		r.core.hello(payload)
	case r.core != nil && kind == kindUpBeat:
		r.core.beat(payload)
	case r.core != nil && kind == kindUp && (class == Commands || class == Bulk):
		r.core.take(class, payload)
	case r.edge != nil && kind == kindReset:
		r.edge.reset(payload)
	case r.edge != nil && kind == kindDownBeat:
		r.edge.beat(payload)
	case r.edge != nil && kind == kindDown && class == Commands:
		r.edge.take(payload)
	}
}

// send sends a frame while the stream is up.
func (r *Remote) send(class Class, kind byte, payload []byte) {
	r.mu.Lock()
	ctx := r.ctx
	r.mu.Unlock()
	if ctx.Err() == nil {
		_ = r.cfg.Send(ctx, class, kind, payload) // the other end finds the gap
	}
}

// patience is how long an edge waits for a core's first beat before it says hello again, and the least time between
// two epochs that gaps begin.
const patience = time.Second
