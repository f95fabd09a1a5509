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
	"muster/actors/occupancy"
	"muster/actors/quota"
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
	"muster/edge/pusher"
	"muster/edge/transport/listen"
	"muster/internal/release"
	"muster/node/durable"
	"muster/node/owner"
	"muster/node/peers"
	"muster/node/push/queue"
	"muster/node/recovery"
	"muster/node/usage"
	"muster/persistence"
)

// Node is a running Muster server. Depending on Config.Role, it is a core node, an edge node or both. It listens on one
// address for clients and on another for the HTTP API.
type Node struct {
	cfg   Config // as at the start; see current for the settings that can be reloaded
	log   *slog.Logger
	clock *cluster.Clock
	core  *actors.Node
	edge  *edge.Edge
	pipe  *link.Pipe
	stop  context.CancelFunc // cancels the background tasks

	edgeStarted chan struct{} // closed when edge is set and accepts calls

	peers *peers.Node // nil on a standalone node

	durable   *durable.Node      // nil on an edge node, as is core
	meter     *usage.Meter       // nil on an edge node
	backups   *recovery.Schedule // nil on an edge node, and without a location
	temporary bool               // the data directory is deleted when the node stops

	fileJobs fileJobs
	gate     *owner.Gate // closed while the node must not act outside its cluster
	takeover *recovery.Takeover

	reloading    sync.Mutex // held by Reload and Reread; guards the next two fields
	stopped      bool
	tokenKeyFile string                 // the content of jwt-key-file that is in use
	current      atomic.Pointer[Config] // the settings in use, as they were given
	agreement    agreement

	hashing sync.Mutex // held by the request that is hashing the replicas

	defaultsChanged chan struct{} // wakes watchRetention; nil on an edge node

	storedLevel release.Level // of the data directory, when it was opened

	tracer   *tracing.Tracer // nil if tracing is off, as is exporter
	exporter *exporter

	registry *prometheus.Registry
	webhook  webhookSlot
	push     *queue.Sender // nil: push is off
	feeds    []feed        // the event feeds of push and pusherWebhook
	feedGate feedGate
	hooks    atomic.Pointer[hookClients]
	launcher *launcher        // nil on an edge node
	files    *filestore.Store // nil: there is no bucket and no local directory
	httpAPI  *api.API
	actions  *actions.Log

	pusher        *pusher.Server  // nil: none
	pusherWebhook *pusher.Webhook // nil: none

	quotas         listen.Quotas
	memory         memoryGuard
	verifier       *auth.Verifier      // verifies client tokens
	certificate    *listen.Certificate // for client connections; nil: no TLS
	apiCertificate *listen.Certificate // for the HTTP API; nil: no TLS

	listen, apiListen net.Listener
	serving           sync.WaitGroup
	draining          atomic.Bool
	closeOnce         sync.Once

	failOnce   sync.Once
	failed     chan struct{} // closed after a fatal error
	failure    error         // that error; set before failed is closed
	diskFailed bool          // it is a disk failure; set before failed is closed
}

// Start starts a node. When it returns, the node accepts connections; call Ready to wait until it can serve them.
// Canceling ctx aborts the wait for a cluster to join, but does not stop a node that has started.
//
// If IsFault is false for the error, a setting is wrong, and the message names it.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	log := cfg.Log
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	lifetime, stop := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{
		cfg: cfg, log: log, clock: cluster.NewClock(cfg.systemClock(), log), stop: stop,
		quotas: listen.NewQuotas(log, cfg.isCore()), gate: owner.NewGate(),
		failed: make(chan struct{}), edgeStarted: make(chan struct{}), registry: prometheus.NewRegistry(),
	}
	n.current.Store(&cfg)
	n.memory.budget.Limits, _ = cfg.memoryLimits() // Check has validated them
	n.tokenKeyFile = readTokenKeyFile(&cfg)
	n.agreement.announce(&cfg, n.tokenKeyFile)
	if err := n.open(ctx, lifetime); err != nil {
		n.closeOnce.Do(n.shutDown)
		return nil, err
	}
	return n, nil
}

func (n *Node) open(start, ctx context.Context) error {
	if err := n.openPorts(ctx); err != nil {
		return err
	}
	// Refuse connections until startHTTP. Otherwise clients would hang while the node waits for its store and for other
	// nodes.
	listen.Suspend(n.listen)
	listen.Suspend(n.apiListen)
	clients, err := n.newHookClients(&n.cfg)
	if err != nil {
		return err
	}
	n.hooks.Store(clients)
	if err := n.startTraces(ctx); err != nil {
		return err
	}
	if err := n.openDataDir(start); err != nil {
		return err
	}
	if err := n.openFiles(); err != nil {
		return err
	}
	replay, err := n.openRecovery()
	if err != nil {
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
	if n.core != nil {
		if err := n.takeover.Recover(start, n.core, n.settler(), replay); err != nil {
			return Fault(err)
		}
	}
	if err := n.serveMembers(start); err != nil {
		return err
	}
	close(n.edgeStarted)
	n.reportHold()
	n.startRecovery(ctx)
	n.startMemoryGuard(ctx)
	if err := n.startHTTP(ctx); err != nil {
		return err
	}
	n.startRebalancer(ctx)
	return nil
}

// Name returns the node's name in its cluster.
func (n *Node) Name() string { return n.cfg.NodeName }

// Addr returns the address on which the node accepts clients.
func (n *Node) Addr() net.Addr { return n.listen.Addr() }

// APIAddr returns the address of the HTTP API.
func (n *Node) APIAddr() net.Addr { return n.apiListen.Addr() }

// APIURL returns the base URL of the HTTP API.
func (n *Node) APIURL() string {
	if n.cfg.APITLSCert != "" {
		return "https://" + n.APIAddr().String()
	}
	return "http://" + n.APIAddr().String()
}

// URL returns the WebSocket URL that clients connect to.
func (n *Node) URL() string {
	scheme := "ws://"
	if n.certificate != nil {
		scheme = "wss://"
	}
	return scheme + n.Addr().String() + wire.Path
}

// Token returns a client token for a user. It grants all permissions and is valid for 24 hours.
func (n *Node) Token(user string) (string, error) {
	return n.current.Load().Sign(auth.Claims{User: user, Caps: demo.Caps}, 24*time.Hour)
}

// Dir returns the data directory, or "" on an edge node. A temporary directory is deleted when the node stops.
func (n *Node) Dir() (dir string, temporary bool) {
	if n.durable == nil {
		return "", false
	}
	return n.cfg.Data, n.temporary
}

// Gossip returns the address that other nodes put in Config.Join to join this one, or "" on a standalone node.
func (n *Node) Gossip() string {
	if n.peers == nil {
		return ""
	}
	return n.peers.Gossip()
}

// Disk returns the node's store and Raft engine, or nil on an edge node.
func (n *Node) Disk() *durable.Node { return n.durable }

// fail records a fatal error, unless there already is one. disk is true if the disk has failed.
func (n *Node) fail(why error, disk bool) {
	n.failOnce.Do(func() {
		n.failure, n.diskFailed = why, disk
		close(n.failed)
	})
}

// Failed returns a channel that is closed after a fatal error. Call Err for the cause, and then Stop.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err returns the node's fatal error as a Fault, or nil if there has been none.
func (n *Node) Err() error {
	select {
	case <-n.failed:
	default:
		return nil
	}
	if !n.diskFailed {
		return faultf("the server stopped: %w", n.failure)
	}
	for _, code := range []persistence.Code{persistence.ErrOld, persistence.ErrCopied, persistence.ErrCorrupt,
		persistence.ErrLost} {
		if errors.Is(n.failure, code) { // a restart cannot fix these
			return StorageFault(n.cfg.Data, n.failure)
		}
	}
	return faultf("the server stopped: %w; acknowledged writes are safe, so fix the disk and restart the server",
		n.failure)
}

func (n *Node) startCore() error {
	if !n.cfg.isCore() {
		return nil
	}
	p, err := n.cfg.presenceConfig()
	if err != nil {
		return err
	}
	cfg := actors.Config{
		Config: shard.Config{
			Name: n.cfg.NodeName, Logger: n.log, Tracer: n.tracer, Clock: n.clock.Now,
			Store: n.durable, Behind: n.durable.Behind, LowOnSpace: n.durable.LowOnSpace,
			EventsKept: n.cfg.EventsKeep, OnEvents: n.notifyFeeds, OnCommit: registerCommits(n.registry),
			Level: n.level, NoStormGuard: !n.cfg.StormGuard,
			Cluster: n.durable.Store.Identity().Cluster,
		},
		Presence: p, Quotas: n.cfg.Quotas, Reports: n.cfg.Reports, ListedRooms: n.cfg.ListedRooms,
		Room: occupancy.Config{
			GraceGone: n.cfg.GraceGone, GraceSilence: n.cfg.GraceSilence, GraceDrain: n.cfg.GraceDrain,
		},
		RoomEvents: n.cfg.RoomEvents, Channels: n.cfg.Pusher, ChannelUserInfo: n.cfg.PusherMaxUserInfo,
		Push: n.cfg.Push, SendTestPush: n.sendTestPush,
		UnreadAfter: n.cfg.UnreadAfter, PushWithoutToken: n.cfg.PushWithoutToken,
		Bots: n.cfg.bots(), OccupancyEvents: n.cfg.OccupancyEvents,
	}
	if n.backups != nil {
		cfg.Ledger = n.backups.Recorder
	}
	if n.cfg.LargeEphemeralRooms {
		cfg.MaxEphemeralOccupants = wire.MaxEphemeralOccupants
	}
	messageBytes, _ := n.cfg.userMessageBytes() // Check has validated it
	cfg.UserMessageBytes = quota.Limit(messageBytes)
	if n.cfg.PusherWebhook != "" {
		cfg.ChannelWebhooks = n.cfg.PusherWebhookEvents
	}
	if n.peers != nil {
		cfg.Route, cfg.Alive, cfg.Others = n.peers.Route, n.peers.Alive, n.peers.Others
	}
	cfg.Search, _ = query.ParseKinds(n.cfg.Search) // validated with the other settings
	n.startLauncher()
	rules, err := n.coreRules(&n.cfg)
	if err != nil {
		return err
	}
	cfg.RoomDefaults, cfg.RoomLocks = rules.RoomDefaults, rules.RoomLocks
	cfg.Pools, cfg.Launch = rules.Pools, rules.Launch
	if n.cfg.AudienceHook != "" {
		cfg.Graph = n.askAudience
	}
	if cfg.Audit, err = n.openAudit(); err != nil {
		return err
	}
	n.configureFiles(&cfg)
	core, err := actors.New(cfg)
	if err != nil {
		return err
	}
	if err := n.startWebhook(&n.cfg, core); err != nil {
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
	return Fault(n.durable.Start(n.leadershipListener()))
}

func (n *Node) startVerifier(ctx context.Context) error {
	list, err := n.loadKeys(&n.cfg)
	if err != nil {
		return err
	}
	profileClaims, _ := auth.ParseProfileClaims(n.cfg.ProfileClaims) // Check has validated them
	n.verifier, err = auth.New(ctx, auth.Config{
		Keys: list, JWKSURLs: n.cfg.JWKSURL, UserClaim: n.cfg.UserClaim, Issuer: n.cfg.Issuer, Audience: n.cfg.Audience,
		RolesClaim:    n.cfg.RolesClaim,
		ProfileClaims: profileClaims, AllowShortSecret: n.cfg.Dev, Now: n.clock.Now, Log: n.log,
	})
	return err
}

// edgeConfig returns the edge's configuration. A drain window of 0 becomes 1 ns, because the edge treats 0 as unset.
func (n *Node) edgeConfig() edge.Config {
	policy, _ := n.cfg.policy() // Check has validated it
	return edge.Config{
		Node: n.cfg.NodeName, Auth: n.verifier, Origins: n.cfg.Origin, Loopback: n.cfg.Dev, Level: n.level,
		Policy: policy, PingInterval: n.cfg.Ping, PongTimeout: n.cfg.Pong, IdleAfter: n.cfg.AwayAfter,
		DrainWindow: max(n.cfg.DrainWindow, 1), Limits: n.cfg.Edge, APIOnly: !n.cfg.isEdge(),
		Processors: n.cfg.Processors, Subscription: n.cfg.subscriptionCheck(), GameSecrets: n.cfg.GameSecret,
		Files: n.fileStore(), TokenProfiles: n.cfg.TokenProfiles, Clock: n.clock.Now, Log: n.log, Tracer: n.tracer,
		HasMemory: n.memory.admits, TypedMentions: n.cfg.TypedMentions,
	}
}

func (n *Node) startEdge() (err error) {
	cfg := n.edgeConfig()
	cfg.Check = n.hooks.Load().moderation(&n.cfg, n.gate)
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

// notReady returns the reasons why the node should not get clients now, if any.
func (n *Node) notReady() []string {
	if n.draining.Load() {
		return []string{"draining"}
	}
	why := n.storageNotReady()
	if closed, one := n.unreadableShards(); closed > 0 {
		why = append(why, fmt.Sprintf("%d shards cannot be opened, including shard %d; see the log for the cause",
			closed, one))
	}
	if err := n.edge.Ready(); err != nil {
		why = append(why, err.Error())
	}
	if n.cfg.isEdge() && n.memory.isClosed(n.edge.Conns()) {
		why = append(why, memoryFullReason)
	}
	return why
}

// unreadableShards counts the shards that this node leads but cannot serve, because their rows cannot be read. It also
// returns one of them.
func (n *Node) unreadableShards() (closed int, one uint32) {
	for shard := uint32(0); n.core != nil && shard < link.Shards; shard++ {
		if n.durable.Open(shard) && !n.core.Serves(shard) {
			closed, one = closed+1, shard
		}
	}
	return closed, one
}

func (n *Node) registerMetrics() {
	registerProcess(n.registry, n.quotas)
	registerFlag(n.registry, "muster_ready", "1 while /readyz returns 200.",
		func() bool { return len(n.notReady()) == 0 })
	registerGauge(n.registry, "muster_cluster_level", "The cluster level's minor number: 4 for 0.4.",
		func() float64 { return float64(n.level()) })
	if n.core != nil {
		registerCore(n.registry, n.core.Stats())
		registerStorage(n.registry, n.durable)
		registerFlag(n.registry, "muster_copy",
			"1 while the cluster is a restored copy that changes nothing outside itself.", n.gate.Isolated)
		registerFlag(n.registry, "muster_ownership_contested",
			"1 if a cluster with the same history uses the same buckets.", n.takeover.Keeper.Contested)
	}
	if n.peers != nil {
		registerMembers(n.registry, n.peers)
	}
	n.registry.MustRegister(n.edge)
	n.registry.MustRegister(n.cfg.Metrics...)
}
