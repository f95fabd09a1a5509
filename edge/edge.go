package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/bits"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/tracing"
	"muster/edge/auth"
	"muster/edge/netpoll"
	"muster/edge/pass"
	"muster/edge/request/runner"
	"muster/node/config"
)

const (
	shards  = link.Shards
	maxHubs = 16
)

// Authenticator verifies tokens; *auth.Verifier is one. Its errors are *auth.Error.
type Authenticator interface {
	Verify(ctx context.Context, token string) (auth.Claims, error)
}

// Config is what an edge is made with. Zero values take the default in brackets.
type Config struct {
	Node string // the node's name, told to clients
	Auth Authenticator

	Origins  []string    // that browsers may come from beside the own host, as ParseOrigins reads them
	Loopback bool        // they may come from any page on their own machine, too
	AnyUser  func() bool // all nodes take users whose ids are no wire.ValidID, and JSON nested deeper than request.ShallowDepth [they do]

	ClientRooms bool // tokens without caps may make rooms that last, and write there
	Check       runner.Moderation

	Subscription func(token string) error // what is wrong with that of a browser; nil: there is no Web Push
	GameSecrets  []string                 // of the keys of join tokens; see package pass

	Hubs       int  // a power of two up to 16 [GOMAXPROCS rounded down]
	SendBuffer int  // SO_SNDBUF in bytes [32 KiB]
	NoPoller   bool // read each socket in a goroutine of its own

	PingInterval   time.Duration // [20 s], less up to 20 %
	PongTimeout    time.Duration // [10 s]
	ConnectTimeout time.Duration // [5 s] until connect
	IdleAfter      time.Duration // [5 min] until a device is away
	AttachTimeout  time.Duration // [2 s] until connect is refused as moving
	SnapshotWait   time.Duration // [250 ms] for views in connect, watch and query
	DrainWindow    time.Duration // [20 s] over which reconnect pushes are spread

	Limits         // what is zero has its default
	Burst  float64 // [2] seconds' worth of a rate that may come at once; ConnBurst is apart

	Processors func() int       // [GOMAXPROCS] that the process may use
	Clock      func() time.Time // [time.Now] what clients are told of the time
	Log        *slog.Logger     // [discards]
	Tracer     *tracing.Tracer  // [no traces]
}

func (c *Config) fill() error {
	if c.Auth == nil {
		return errors.New("edge: no Authenticator")
	}
	if c.Hubs == 0 {
		c.Hubs = min(1<<(bits.Len(uint(runtime.GOMAXPROCS(0)))-1), maxHubs)
	}
	if c.Hubs < 1 || c.Hubs > maxHubs || bits.OnesCount(uint(c.Hubs)) != 1 {
		return fmt.Errorf("edge: Hubs is %d, must be a power of two up to %d", c.Hubs, maxHubs)
	}
	if c.Processors == nil {
		c.Processors = func() int { return runtime.GOMAXPROCS(0) }
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.AnyUser == nil {
		c.AnyUser = func() bool { return true }
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	c.Check.Log = c.Log
	patterns, skipped, err := ParseOrigins(c.Origins)
	if err != nil {
		return fmt.Errorf("edge: %w", err)
	}
	for _, why := range skipped {
		c.Log.Error("ignoring an invalid origin", "error", why)
	}
	c.Origins = patterns
	orElse(&c.SendBuffer, 32<<10)
	orElse(&c.PingInterval, 20*time.Second)
	orElse(&c.PongTimeout, 10*time.Second)
	orElse(&c.ConnectTimeout, 5*time.Second)
	orElse(&c.IdleAfter, 5*time.Minute)
	orElse(&c.AttachTimeout, 2*time.Second)
	orElse(&c.SnapshotWait, 250*time.Millisecond)
	orElse(&c.DrainWindow, 20*time.Second)
	orElse(&c.Burst, 2)
	config.Fill(&c.Limits)
	return nil
}

func orElse[T comparable](p *T, v T) {
	var zero T
	if *p == zero {
		*p = v
	}
}

// Edge holds sockets. Safe for concurrent use.
type Edge struct {
	cfg   Config
	start time.Time
	wall  atomic.Int64 // Unix ms at start, by the clock as it is now

	system     *actor.ActorSystem
	hubs       []*hub
	dialect    Dialect // nil: there is none
	poller     *netpoll.Poller
	readerPool readerPool
	sockets    table
	users      locals
	wheel      wheel
	gate       gate
	unproven   atomic.Int64
	foreign    foreign
	count      counters
	lists      lobbyLists

	passes   *pass.Office
	links    links
	calls    atomic.Uint64
	draining atomic.Bool

	stopped atomic.Bool
	done    chan struct{}
	once    sync.Once
	running sync.WaitGroup
}

// New starts an edge. It does nothing for clients until a link is up.
func New(cfg Config) (*Edge, error) {
	if err := cfg.fill(); err != nil {
		return nil, err
	}
	e := &Edge{cfg: cfg, start: time.Now(), done: make(chan struct{}), readerPool: readerPool{work: make(chan *socket)}}
	e.wall.Store(cfg.Clock().UnixMilli())
	e.passes = pass.New(cfg.GameSecrets, e.Call, cfg.Clock)
	if !cfg.NoPoller {
		var err error
		if e.poller, err = netpoll.New(); err != nil {
			return nil, fmt.Errorf("edge: %w", err)
		}
	}
	// Hubs log their own panics; what else protoactor has to say is about letters to hubs that have stopped,
	// for which it would start goroutines: nobody listens.
	e.system = actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger {
		return slog.New(slog.DiscardHandler)
	}))
	e.system.EventStream = eventstream.NewEventStream()
	// A few hubs need one of the registry's 1,024 tables. They are 32 maps each, which every collection would have to look at.
	tables := e.system.ProcessRegistry.LocalPIDs
	tables.LocalPIDs = slices.Clone(tables.LocalPIDs[:1])
	for i := range cfg.Hubs {
		e.hubs = append(e.hubs, newHub(e, i))
	}
	e.running.Add(1)
	go e.turn()
	return e, nil
}

// Close closes all sockets at once and stops. Sessions end as if the process had died: Drain first.
func (e *Edge) Close() error {
	e.once.Do(func() {
		e.draining.Store(true)
		close(e.done)
		e.running.Wait()
		e.stopped.Store(true)
		e.sockets.each((*socket).shut)
		for _, h := range e.hubs {
			h.stop()
		}
		if e.poller != nil {
			e.poller.Close()
		}
		close(e.readerPool.work)
		e.system.Shutdown()
	})
	return nil
}

// clock is milliseconds since the edge's start, never 0.
func (e *Edge) clock() int64 { return int64(time.Since(e.start)/time.Millisecond) + 1 }

// unix turns clock ms into Unix ms.
func (e *Edge) unix(clock int64) int64 { return e.wall.Load() + clock }

// correct follows the clock where it is over a second off: the machine slept, or its clock was set.
func (e *Edge) correct() {
	if off := e.cfg.Clock().UnixMilli() - e.unix(e.clock()); max(off, -off) > 1000 {
		e.wall.Add(off)
	}
}

func (e *Edge) hubOf(shard uint32) *hub { return e.hubs[shard&uint32(len(e.hubs)-1)] }

func userShard(k presence.Key) uint32 { return link.ShardOf(k.App, link.KindUser, k.User) }
