package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"muster/internal/release"
)

// Dial selects which of two nodes dials the other. Both nodes must agree.
type Dial uint8

const (
	BySmaller Dial = iota // the node with the smaller ID dials
	Here                  // this node dials, as an edge node does to core nodes
	There                 // the peer dials
)

// Peer describes another node, or this one.
type Peer struct {
	Node        uint64 // never 0
	Name        string
	Addr        string // host:port
	Incarnation uint64
	Release     release.Level // from the handshake; 0 before 0.4
	Dial        Dial          // an input to SetPeers
	Wire        uint8         // in callbacks: the epoch's protocol version
	Via         uint64        // in callbacks: the relay node, or 0 for a direct connection
}

// Class identifies a message stream between two nodes, from 0 to Config.Classes-1.
type Class uint8

// Config configures Listen. Zero durations and sizes select the defaults.
//
// Callbacks for one peer are serialized, except for OnPong, OnPulse, Ping, Silent, OnStream and call handlers. Receive
// may run concurrently for different classes. Nothing is received from a peer between its Down and the next Up.
// Callbacks must not call Stop.
type Config struct {
	Self     Peer
	Cluster  string       // the cluster ID; while it is "", only open methods can be called
	Listener net.Listener // Stop closes it
	Keys     *Keys        // the initial keys; nil means plaintext, which is allowed only on loopback
	Classes  int          // 1 to 16
	Relay    bool         // reach peers through other nodes if dialing fails; not for use with Raft

	// Receive handles a message, and may keep payload. Blocking in it applies backpressure to the sender.
	Receive func(from Peer, c Class, kind byte, payload []byte)
	// OnStream handles a bulk stream, and the sender's Stream returns its result. If it is nil, streams are rejected.
	OnStream func(from Peer, kind byte, header []byte, body io.Reader) error
	// Up is called when an epoch begins.
	Up func(p Peer)
	// Down is called when an epoch has ended. If an immediate redial was refused, the peer's process is gone.
	Down func(p Peer, refused bool)
	// Silent is called when a peer has not answered pings for Silence, and when it answers again.
	Silent func(p Peer, silent bool)
	// Ping must call pong from the node's main loop. If it is nil, pings are answered immediately.
	Ping func(from uint64, pong func())
	// Note returns up to 1 KiB to attach to each pong.
	Note func() []byte
	// OnPong receives the note and the clock in a peer's pong, and the round-trip time.
	OnPong func(from Peer, note []byte, clock time.Time, rtt time.Duration)
	// OnPulse receives what a peer has passed to SendPulse. It must not block.
	OnPulse func(from Peer, pulse []byte)
	// Clock returns the system time to report in pongs. The default is time.Now.
	Clock func() time.Time

	// Mark returns this node's record of a peer's disk, or "", to send in each handshake. connected is the peer's
	// incarnation in the current epoch, or 0. Marked receives the peer's record of this node's disk, and rejects the
	// connection by returning an error.
	Mark   func(node, connected uint64) string
	Marked func(from Peer, mark string) error

	// Admit rejects an epoch by returning an error, which the peer logs if it has dialed. It may block briefly. Calls
	// through CallAddr don't pass it.
	Admit func(p Peer) error

	PingEvery time.Duration // default: 200 ms
	Silence   time.Duration // default: 700 ms; extended by the peer's recent response delay
	Lost      time.Duration // a silence this long ends the epoch; default: 5 s; Raft uses Silence
	Queue     int           // the most bytes queued per peer and class; default: 4 MiB
	Wire      [2]uint8      // the oldest and newest supported version; default: this build's
	Logger    *slog.Logger  // default: slog.Default()
}

// MaxPayload is the largest message, and the largest request and response of a call, in bytes.
const MaxPayload = 8 << 20

var (
	ErrDown     = errors.New("stream: the node is not connected")
	ErrFull     = errors.New("stream: the queue to the node is full")
	ErrTooLarge = errors.New("stream: the payload exceeds 8 MiB")
	ErrLost     = errors.New("stream: the connection closed before the response arrived")
	ErrNoMethod = errors.New("stream: the node does not support the method")
	ErrBusy     = errors.New("stream: the node has too many calls in progress")
)

// Net manages all of a node's connections on one port.
type Net struct {
	cfg     Config
	start   time.Time
	ctx     context.Context
	cancel  context.CancelCauseFunc
	server  *grpc.Server
	repeats repeatLog
	certs   certCache
	keys    atomic.Pointer[Keys] // nil means plaintext
	raft    *raftTransport
	id      atomic.Pointer[string] // the cluster ID
	skipped atomic.Uint64
	sent    atomic.Uint64
	calls   atomic.Uint64
	late    atomic.Int64 // the longest recent ping delay of any peer, in ns
	running sync.WaitGroup

	mu           sync.Mutex
	peers        map[uint64]*peer
	accepted     map[uint64]*epoch // by epoch ID
	relayed      map[uint64]*epoch // by epoch ID
	reachVersion uint64            // incremented whenever a peer connects or disconnects
	handlers     map[string]handler
	started      bool // SetPeers was called, so epochs are accepted
	stopped      bool
}

// Listen starts accepting connections. Without keys, the listener must be on a loopback address.
func Listen(cfg Config) (*Net, error) {
	if cfg.Self.Node == 0 || cfg.Listener == nil {
		return nil, errors.New("stream: a node id and a listener are needed")
	}
	if cfg.Classes < 1 || cfg.Classes > maxClasses {
		return nil, fmt.Errorf("stream: 1 to %d classes, not %d", maxClasses, cfg.Classes)
	}
	if cfg.Keys == nil && !isLoopback(cfg.Listener.Addr().String()) {
		return nil, errPlain
	}
	cfg.setDefaults()
	n := &Net{
		cfg: cfg, start: time.Now(), repeats: newRepeatLog(cfg.Logger),
		peers: map[uint64]*peer{}, accepted: map[uint64]*epoch{}, relayed: map[uint64]*epoch{}, handlers: map[string]handler{},
	}
	n.id.Store(&cfg.Cluster)
	n.keys.Store(cfg.Keys)
	n.ctx, n.cancel = context.WithCancelCause(context.Background())
	n.server = grpc.NewServer(n.serverOptions()...)
	n.server.RegisterService(n.service(), n)
	n.running.Go(func() {
		if err := n.server.Serve(countingListener{cfg.Listener, &n.sent}); err != nil && !n.stopping() {
			cfg.Logger.Error("stream: the listener failed", "error", err)
		}
	})
	n.running.Go(n.pingAll)
	return n, nil
}

func (cfg *Config) setDefaults() {
	or := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	or(&cfg.PingEvery, 200*time.Millisecond)
	or(&cfg.Silence, 700*time.Millisecond)
	or(&cfg.Lost, 5*time.Second)
	if cfg.Queue == 0 {
		cfg.Queue = 4 << 20
	}
	if cfg.Wire == [2]uint8{} {
		cfg.Wire = [2]uint8{OldestWire, NewestWire}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if cfg.Receive == nil {
		cfg.Receive = func(Peer, Class, byte, []byte) {}
	}
	if cfg.Admit == nil {
		cfg.Admit = func(Peer) error { return nil }
	}
	if cfg.Up == nil {
		cfg.Up = func(Peer) {}
	}
	if cfg.Down == nil {
		cfg.Down = func(Peer, bool) {}
	}
	if cfg.Silent == nil {
		cfg.Silent = func(Peer, bool) {}
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Ping == nil {
		cfg.Ping = func(_ uint64, pong func()) { pong() }
	}
	if cfg.Mark == nil {
		cfg.Mark = func(_, _ uint64) string { return "" }
	}
	if cfg.Marked == nil {
		cfg.Marked = func(Peer, string) error { return nil }
	}
	if cfg.Note == nil {
		cfg.Note = func() []byte { return nil }
	}
	if cfg.OnPulse == nil {
		cfg.OnPulse = func(Peer, []byte) {}
	}
	if cfg.OnPong == nil {
		cfg.OnPong = func(Peer, []byte, time.Time, time.Duration) {}
	}
}

func (n *Net) cluster() string { return *n.id.Load() }

// SetCluster sets the node's cluster ID. Call it at most once.
func (n *Net) SetCluster(id string) {
	n.id.Store(&id)
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.peers {
		p.wake()
	}
}

// SetPeers sets the nodes to stay connected to, and disconnects those that are no longer listed. After the first call,
// the Net also accepts any authenticated node of the cluster that dials in, so call Raft and Handle before it.
func (n *Net) SetPeers(peers []Peer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.started = true
	named := map[uint64]bool{n.cfg.Self.Node: true}
	for _, info := range peers {
		if named[info.Node] || info.Node == 0 {
			continue
		}
		named[info.Node] = true
		if p := n.ensurePeer(info.Node); p != nil {
			p.want(info)
		}
	}
	for node, p := range n.peers {
		if !named[node] {
			p.drop()
		}
	}
}

// ensurePeer finds or creates a peer. It creates none once the Net is stopping. The caller must hold mu.
func (n *Net) ensurePeer(node uint64) *peer {
	p := n.peers[node]
	if p == nil && !n.stopped {
		p = &peer{net: n, node: node, wakeup: make(chan struct{}, 1)}
		n.peers[node] = p
		n.running.Go(p.run)
	}
	return p
}

// offer passes an accepted epoch to its peer. It returns false if the Net is stopping.
func (n *Net) offer(e *epoch) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.ensurePeer(e.peer.Node)
	if p == nil {
		return false
	}
	p.offer(e)
	return true
}

// epoch returns the current epoch with a node, or nil.
func (n *Net) epoch(node uint64) *epoch {
	n.mu.Lock()
	p := n.peers[node]
	n.mu.Unlock()
	if p == nil {
		return nil
	}
	return p.current.Load()
}

// Connected reports whether there is an epoch with the node.
func (n *Net) Connected(node uint64) bool { return n.epoch(node) != nil }

// Disconnect ends the epoch with a node, if there is one. Either end may then dial again.
func (n *Net) Disconnect(node uint64, why error) {
	if e := n.epoch(node); e != nil {
		e.fail(why)
	}
}

// Skipped returns the number of envelopes that were dropped because one end's build does not support them.
func (n *Net) Skipped() uint64 { return n.skipped.Load() }

// hasClass reports whether a peer is connected and supports a class.
func (n *Net) hasClass(to uint64, c Class) bool {
	e := n.epoch(to)
	return e != nil && firstClass+int(c) < len(e.queues)
}

// Send queues a message without blocking. The caller must not modify payload afterwards. Send can fail with ErrDown,
// ErrFull or ErrTooLarge. If it returns nil, the message arrives unless the epoch ends. A message of a class that the
// peer does not support is skipped.
func (n *Net) Send(to uint64, c Class, kind byte, payload []byte) error {
	e := n.epoch(to)
	if e == nil {
		return ErrDown
	}
	return e.put(firstClass+int(c), envelope{kind: kind, payload: payload})
}

// SendWait is like Send, but blocks while the queue is full.
func (n *Net) SendWait(ctx context.Context, to uint64, c Class, kind byte, payload []byte) error {
	e := n.epoch(to)
	if e == nil {
		return ErrDown
	}
	return e.putWait(ctx, firstClass+int(c), envelope{kind: kind, payload: payload})
}

func (n *Net) stopping() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stopped
}

func (n *Net) receive(from Peer, c Class, v envelope) {
	if n.raft != nil && c < RaftClasses {
		n.raft.receive(from, v)
		return
	}
	n.cfg.Receive(from, c, v.kind, v.payload)
}

// Stop ends all epochs, calls Down for each, and waits for all callbacks to return.
func (n *Net) Stop() {
	n.mu.Lock()
	n.stopped = true
	n.mu.Unlock()
	_ = n.cfg.Listener.Close() // close it first, so that peers' redials are refused
	n.cancel(errStopped)
	n.server.Stop()
	n.running.Wait()
}
