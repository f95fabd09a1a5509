package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors"
	"muster/actors/chat/search/query"
	"muster/actors/link"
	"muster/actors/match"
	"muster/actors/occupancy"
	"muster/actors/shard"
	"muster/actors/tracing"
	"muster/clients/wire"
	"muster/cluster"
	"muster/edge"
	"muster/edge/actions"
	"muster/edge/api"
	"muster/edge/auth"
	"muster/edge/demo"
	"muster/edge/filestore"
	"muster/edge/hooks"
	"muster/edge/listen"
	"muster/edge/pusher"
	"muster/edge/request"
	"muster/internal/release"
	"muster/node/durable"
	"muster/node/members"
	"muster/node/push/queue"
	"muster/node/usage"
	"muster/persistence"
)

// Node is one node: a core, an edge or both with a link between them, what makes it a member of a cluster, and the
// two listeners.
type Node struct {
	cfg   Config
	log   *slog.Logger
	clock *cluster.Clock
	core  *actors.Node
	edge  *edge.Edge
	pipe  *link.Pipe
	stop  context.CancelFunc // ends what refreshes in the background

	linked chan struct{} // closed when the edge is there, and may be asked

	members *members.Node // nil: this node is alone

	durable   *durable.Node // nil on an edge, as is core
	meter     *usage.Meter  // nil on an edge
	temporary bool          // the data directory goes with the process

	comparing sync.Mutex // held while replicas are read for their hashes

	storedLevel release.Level // of the data directory, when it was opened

	tracer   *tracing.Tracer // nil: no traces, …
	exporter *exporter       // … and none

	registry *prometheus.Registry
	webhook  *hooks.Dispatcher // nil: none
	push     *queue.Sender     // nil: push is off
	feeds    []*hooks.Feed     // of these two, and of pusherWebhook
	checker  *hooks.Checker
	launcher *launcher        // nil: none
	audience *hooks.Audience  // nil: contacts are kept here
	files    *filestore.Store // nil: attachments are off
	calls    *api.API
	actions  *actions.Log

	pusher        *pusher.Server  // nil: none
	pusherWebhook *pusher.Webhook // nil: none

	quotas      listen.Quotas
	verifier    *auth.Verifier      // of clients' tokens
	certificate *listen.Certificate // that clients are shown; nil: no TLS

	listen, apiListen net.Listener
	serving           sync.WaitGroup
	draining          atomic.Bool
	closing           sync.Once

	failing sync.Once
	failed  chan struct{} // closed when the node cannot go on
	failure error         // why, set before
	broken  bool          // set before: it is the disk
}

// Start starts a node; it takes clients when it returned, and serves them when Ready says so. ctx ends the wait for a
// cluster to join. An error is a Fault, or says which setting is wrong.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	log := cfg.Log
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	life, stop := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{
		cfg: cfg, log: log, clock: cluster.NewClock(cfg.machineTime(), log), stop: stop, quotas: listen.NewQuotas(log),
		failed: make(chan struct{}), linked: make(chan struct{}), registry: prometheus.NewRegistry(),
	}
	if err := n.open(ctx, life); err != nil {
		n.closing.Do(n.shut)
		return nil, err
	}
	return n, nil
}

func (n *Node) open(start, ctx context.Context) error {
	if err := n.openPorts(ctx); err != nil {
		return err
	}
	// Until startHTTP, a client that connected would wait for the store and for other nodes.
	listen.Suspend(n.listen)
	listen.Suspend(n.apiListen)
	if err := n.startTraces(ctx); err != nil {
		return err
	}
	if err := n.openNode(start); err != nil {
		return err
	}
	if err := n.openFiles(); err != nil {
		return err
	}
	if err := n.startCore(); err != nil {
		return err
	}
	n.startUsage(ctx)
	if err := n.startVerifier(ctx); err != nil {
		return err
	}
	if err := n.startEdge(); err != nil {
		return err
	}
	if err := n.serveMembers(start); err != nil {
		return err
	}
	close(n.linked)
	return n.startHTTP(ctx)
}

// Name of the node in its cluster.
func (n *Node) Name() string { return n.cfg.NodeName }

// Addr is where the node takes clients.
func (n *Node) Addr() net.Addr { return n.listen.Addr() }

// APIAddr is where it serves the HTTP API.
func (n *Node) APIAddr() net.Addr { return n.apiListen.Addr() }

// URL is what clients dial.
func (n *Node) URL() string {
	scheme := "ws://"
	if n.certificate != nil {
		scheme = "wss://"
	}
	return scheme + n.Addr().String() + wire.Path
}

// Token lets a client in as a user, who may do everything, for a day.
func (n *Node) Token(user string) (string, error) {
	return n.cfg.Sign(auth.Claims{User: user, Caps: demo.Caps}, 24*time.Hour)
}

// Dir is the data directory; "" on an edge. A temporary one is removed with the node.
func (n *Node) Dir() (dir string, temporary bool) {
	if n.durable == nil {
		return "", false
	}
	return n.cfg.Data, n.temporary
}

// Gossip is the address that others name in Config.Join to meet this node; "" if it is by itself.
func (n *Node) Gossip() string {
	if n.members == nil {
		return ""
	}
	return n.members.Gossip()
}

// Disk is what the node stores with; nil on an edge.
func (n *Node) Disk() *durable.Node { return n.durable }

// fail notes the first reason why the node cannot go on; disk: that is at fault.
func (n *Node) fail(why error, disk bool) {
	n.failing.Do(func() {
		n.failure, n.broken = why, disk
		close(n.failed)
	})
}

// Failed is closed when the node cannot go on; Err says why. Then stop it.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err is a Fault, or nil while the node can go on.
func (n *Node) Err() error {
	select {
	case <-n.failed:
	default:
		return nil
	}
	if !n.broken {
		return faultf("the server stopped: %w", n.failure)
	}
	for _, code := range []persistence.Code{persistence.ErrOld, persistence.ErrCopied, persistence.ErrCorrupt,
		persistence.ErrLost} {
		if errors.Is(n.failure, code) { // the disk will not get well
			return StorageFault(n.cfg.Data, n.failure)
		}
	}
	return faultf("the server stopped: %w; acknowledged writes are safe, so fix the disk and restart the server",
		n.failure)
}

func (n *Node) startCore() error {
	if !n.cfg.core() {
		return nil
	}
	p, err := n.cfg.presence()
	if err != nil {
		return err
	}
	if err := n.startAudience(); err != nil {
		return err
	}
	cfg := actors.Config{
		Config: shard.Config{
			Name: n.cfg.NodeName, Logger: n.log, Tracer: n.tracer, Clock: n.clock.Now,
			Store: n.durable, Behind: n.durable.Behind, LowOnSpace: n.durable.LowOnSpace,
			EventsKept: n.cfg.EventsKeep, OnEvents: n.news, OnCommit: registerCommits(n.registry),
			Level: n.level,
		},
		Presence: p, Quotas: n.cfg.Quotas, Reports: n.cfg.Reports, ListedRooms: n.cfg.ListedRooms,
		Room: occupancy.Config{
			GraceGone: n.cfg.GraceGone, GraceSilence: n.cfg.GraceSilence, GraceDrain: n.cfg.GraceDrain,
		},
		RoomEvents: n.cfg.RoomEvents, Push: n.cfg.Push, Channels: n.cfg.Pusher,
		ChannelUserInfo: n.cfg.PusherMaxUserInfo, SendTestPush: n.sendTestPush,
	}
	if n.cfg.PusherWebhook != "" {
		cfg.ChannelWebhooks = n.cfg.PusherWebhookEvents
	}
	if n.members != nil {
		cfg.Route, cfg.Alive, cfg.Others = n.members.Route, n.members.Alive, n.members.Others
	}
	cfg.Search, _ = query.ParseKinds(n.cfg.Search) // validated with the other settings
	if cfg.RoomDefaults, err = request.RoomDefaults(n.cfg.roomDefaults()); err != nil {
		return err
	}
	if cfg.RoomLocks, err = request.RoomLocks(n.cfg.roomDefaults()); err != nil {
		return err
	}
	if cfg.Pools, err = match.Pools(n.cfg.pools(), cfg.RoomDefaults); err != nil {
		return err
	}
	if n.audience != nil {
		cfg.Graph = n.audience.Ask
	}
	if cfg.Launch, err = n.startLauncher(); err != nil {
		return err
	}
	if cfg.Audit, err = n.openAudit(); err != nil {
		return err
	}
	n.configureFiles(&cfg)
	core, err := actors.New(cfg)
	if err != nil {
		return err
	}
	if err := n.startWebhook(core); err != nil {
		return err
	}
	if err := n.startPush(core); err != nil {
		return err
	}
	n.startPusherWebhook(core)
	if err := core.Start(); err != nil {
		return Fault(err)
	}
	n.core = core
	return Fault(n.durable.Start(n.leading()))
}

func (n *Node) startVerifier(ctx context.Context) error {
	list, err := n.keys()
	if err != nil {
		return err
	}
	n.verifier, err = auth.New(ctx, auth.Config{
		Keys: list, JWKSURLs: n.cfg.JWKSURL, UserClaim: n.cfg.UserClaim, Issuer: n.cfg.Issuer, Audience: n.cfg.Audience,
		AllowShortSecret: n.cfg.Dev, Now: n.clock.Now, Log: n.log,
	})
	return err
}

// edgeConfig has no zeros where they mean "not set" to the edge.
func (n *Node) edgeConfig() edge.Config {
	return edge.Config{
		Node: n.cfg.NodeName, Auth: n.verifier, Origins: n.cfg.Origin, Loopback: n.cfg.Dev, Level: n.level,
		ClientRooms: n.cfg.ClientRooms, PingInterval: n.cfg.Ping, PongTimeout: n.cfg.Pong, IdleAfter: n.cfg.AwayAfter,
		DrainWindow: max(n.cfg.DrainWindow, 1), Limits: n.cfg.Edge,
		Processors: n.cfg.Processors, Subscription: n.cfg.subscriptionCheck(), GameSecrets: n.cfg.GameSecret,
		Files: n.fileStore(), TokenProfiles: n.cfg.TokenProfiles, Clock: n.clock.Now, Log: n.log, Tracer: n.tracer,
	}
}

func (n *Node) startEdge() (err error) {
	cfg := n.edgeConfig()
	if cfg.Check, err = n.startChecker(); err != nil {
		return err
	}
	if n.edge, err = edge.New(cfg); err != nil {
		return Fault(err)
	}
	n.actions = actions.New(actions.Config{
		Call: n.edge.Call, Node: n.cfg.NodeName, Now: n.clock.Now, Log: n.log,
	})
	n.startPusher()
	if n.core != nil {
		n.pipe = link.NewPipe(n.cfg.NodeName, n.incarnation(), n.edge.Core(), n.core)
		n.pipe.Dial()
	}
	return nil
}

// notReady says why the node should get no clients now.
func (n *Node) notReady() []string {
	if n.draining.Load() {
		return []string{"draining"}
	}
	why := n.storageNotReady()
	if closed, one := n.unreadable(); closed > 0 {
		why = append(why, fmt.Sprintf("%d shards cannot be opened, including shard %d; see the log for the cause",
			closed, one))
	}
	if err := n.edge.Ready(); err != nil {
		why = append(why, err.Error())
	}
	return why
}

// unreadable counts the shards that this node leads and whose actors did not begin: their
// rows cannot be read.
func (n *Node) unreadable() (closed int, one uint32) {
	for shard := uint32(0); n.core != nil && shard < link.Shards; shard++ {
		if n.durable.Open(shard) && !n.core.Serves(shard) {
			closed, one = closed+1, shard
		}
	}
	return closed, one
}

func (n *Node) register() {
	registerProcess(n.registry, n.quotas)
	registerReady(n.registry, n.notReady)
	if n.core != nil {
		registerCore(n.registry, n.core.Stats())
		registerStorage(n.registry, n.durable)
	}
	if n.members != nil {
		registerMembers(n.registry, n.members)
	}
	n.registry.MustRegister(n.edge)
	n.registry.MustRegister(n.cfg.Metrics...)
}
