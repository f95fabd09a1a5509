package hub

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"

	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// MaxHubs is the largest number of hubs in a group.
const MaxHubs = 16

// Config configures a [Group].
type Config struct {
	Node         string        // this node's name
	Hubs         int           // a power of two up to MaxHubs
	CallTimeout  time.Duration // of Hub.Call, Hub.CallNow and Group.Call
	ShortTimeout time.Duration // of Hub.CallShort

	Sessions    func() int64   // returns the number of attached sessions, which beats report to core nodes
	Refusing    func() bool    // reports whether the node accepts no clients, likewise; may be nil
	ObserveCall func(ms int64) // receives the duration of every call

	Log    *slog.Logger
	Tracer *tracing.Tracer
}

// Group is the hubs of one edge node and its links to core nodes. It is safe for concurrent use.
type Group struct {
	Conns *conn.Server
	Hubs  PerHub[*Hub]
	Count Counters

	cfg     Config
	system  *actor.ActorSystem
	links   links
	lastID  atomic.Uint64
	stopped atomic.Bool
}

// Counters count events since the group started. edge.Stats describes them.
type Counters struct{ Announced, Stale, Unknown, Panics, Shed atomic.Int64 }

// NewGroup starts the hubs for the sockets of a server.
func NewGroup(cfg Config, conns *conn.Server) *Group {
	g := &Group{Conns: conns, cfg: cfg, links: links{cores: map[*coreLink]bool{}}}
	// Hubs log their own panics. protoactor would only add dead letters to stopped hubs, and start goroutines for them.
	g.system = actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger {
		return slog.New(slog.DiscardHandler)
	}))
	g.system.EventStream = eventstream.NewEventStream()
	// The registry has 1,024 tables of 32 maps each, which every garbage collection would scan. One is enough.
	tables := g.system.ProcessRegistry.LocalPIDs
	tables.LocalPIDs = slices.Clone(tables.LocalPIDs[:1])
	for i := range cfg.Hubs {
		g.Hubs = append(g.Hubs, newHub(g, i))
	}
	return g
}

// Close stops the hubs and discards their mailboxes. Call it once.
func (g *Group) Close() {
	g.stopped.Store(true)
	for _, h := range g.Hubs {
		h.stop()
	}
	g.system.Shutdown()
}

// NextID returns a number that is unique within the process.
func (g *Group) NextID() uint64 { return g.lastID.Add(1) }

// Wake implements [conn.Hubs].
func (g *Group) Wake(s *conn.Socket, hubs uint64) {
	for _, h := range g.Hubs {
		if hubs&h.Out.bit != 0 {
			h.Send(func() { h.Out.Wake(s) })
		}
	}
}

// AbortWrites implements [conn.Hubs].
func (g *Group) AbortWrites(s *conn.Socket, code wire.CloseCode) {
	for _, h := range g.Hubs {
		h.Send(func() { h.Out.endWrites(s, closeCause(code)) })
	}
}
