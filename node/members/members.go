package members

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"muster/actors"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/cluster"
	"muster/cluster/bootstrap"
	"muster/cluster/gossip"
	"muster/cluster/meta"
	"muster/cluster/stream"
	"muster/edge/listen"
	"muster/internal/release"
	"muster/persistence"
)

// Config of a Node.
type Config struct {
	Name, Version, Zone string
	Core, Edge          bool // what the process does

	Quota                           *listen.Quota // of connections
	Bind, Advertise                 string        // IP addresses
	GossipPort, ActorPort, RaftPort int           // 0: any that is free
	Join                            []string      // gossip addresses
	Expect                          int
	// Secrets of the cluster: the first is used, the others are accepted too; none: plain text on loopback. It is
	// asked again every 5 s, as is CA.
	Secrets func() ([]string, error)
	CA      func() ([]byte, error) // PEM, see stream.KeysFromCA; it gives nil: the secrets make it

	Release release.Level // of this build
	Level   release.Level // the cluster level that the data directory has reached
	// Needs is the level that this node's settings need, and Setting is the name of one that does.
	Needs   release.Level
	Setting string
	Files   bool        // this node has a bucket for attachments
	Fatal   func(error) // the node can never belong to the cluster; nil: it says so and goes on

	Dir    string             // for what a bootstrap must remember; cores
	Store  *persistence.Store // the data directory; nil: it is empty, or there is none
	Logger *slog.Logger
	Clock  *cluster.Clock // is told what others' clocks say

	Backups func() *persistence.Store                                 // the open store, which Store is not if the directory was empty; cores
	Replay  func(ctx context.Context, shard uint32, seq uint64) error // of the webhook, of a shard that this node leads; cores

	Counters func() []byte // what others are told of this process in a call of Counters; nil: nothing
}

// Node is this process in its cluster.
type Node struct {
	bootstrap *bootstrap.Bootstrap // nil on an edge
	cfg       Config
	self      gossip.Member
	began     time.Time
	log       *slog.Logger

	proofs proofs
	store  atomic.Pointer[persistence.Store] // nil on an edge, and before there is one
	other  atomic.Pointer[gossip.Member]     // a core of another cluster that was met
	gossip *gossip.Gossip
	actor  *stream.Net
	raft   *stream.Net // nil on an edge, as are the next three
	wire   cluster.Transport
	agent  *meta.Agent
	engine atomic.Pointer[cluster.Engine]
	health health
	level  level
	probed sync.Map // the release of each process that was probed, by presence.Edge

	core    *actors.Node // set by Serve; nil on an edge
	edge    Edge         // set by Serve
	serving atomic.Bool

	stop    context.CancelFunc
	ctx     context.Context
	running sync.WaitGroup

	looking sync.Mutex // taken before mu

	mu      sync.Mutex
	remotes map[uint64]*remote // by node
	peers   []stream.Peer      // of the actor port
	look    chan struct{}      // a stream of it broke
	table   []meta.Node        // of cores, as told last
	counts  map[uint64]counts
	alive   map[presence.Edge]bool // edges that the core was told of

	fetches map[uint64]*fetch // backups that others were asked for, by id
}

// Edge is what Serve needs of an edge.
type Edge interface {
	Core() link.Edge
	Leads(core link.Edge, shard uint32) bool
}

type counts struct{ sessions, lost uint64 }

// Start opens the ports and begins to gossip. The node then is found by others; it belongs to
// the cluster when Found has returned and the caller has made its data directory.
func Start(cfg Config) (_ *Node, err error) {
	n := &Node{cfg: cfg, began: time.Now(), log: cfg.Logger, look: make(chan struct{}, 1),
		remotes: map[uint64]*remote{}, counts: map[uint64]counts{},
		alive: map[presence.Edge]bool{}, fetches: map[uint64]*fetch{}}
	n.ctx, n.stop = context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			n.Stop()
		}
	}()
	n.self = gossip.Member{
		Release: cfg.Release, Wire: [2]uint8{stream.OldestWire, stream.NewestWire}, AnyUser: true, Files: cfg.Files,
		Node: NewID(), Name: cfg.Name, Incarnation: uint64(time.Now().UnixNano()), Zone: cfg.Zone, Version: cfg.Version, Expect: cfg.Expect,
	}
	n.level.init(cfg.Level, n.began)
	if cfg.Core {
		n.self.Role |= gossip.Core
		if err := n.openBootstrap(); err != nil {
			return nil, err
		}
	}
	if cfg.Edge {
		n.self.Role |= gossip.Edge
	}
	if cfg.Store != nil {
		n.self.Cluster = cfg.Store.Identity().Cluster
		n.store.Store(cfg.Store)
	}
	if n.proofs, err = cfg.prove(&proofs{}); err != nil {
		return nil, err
	}
	if err := n.listen(); err != nil {
		return nil, err
	}
	if err := n.askForMarks(); err != nil { // before anybody takes this process for the node
		return nil, err
	}
	if err := n.startGossip(); err != nil {
		return nil, err
	}
	if err := n.checkRestored(); err != nil {
		return nil, err
	}
	return n, nil
}

func address(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// Pings of the actor port are for many edges, and nothing waits for them in a hurry: leases decide.
const (
	actorPing    = time.Second
	actorSilence = 3 * time.Second
)

// listen opens the ports of the streams.
func (n *Node) listen() (err error) {
	if n.actor, err = n.net(stream.Config{
		Keys: n.proofs.streams, Classes: classes, Relay: true, PingEvery: actorPing, Silence: actorSilence,
		Receive: n.receive, Up: n.up, Down: n.down, Noted: n.noted, Admit: n.admitActorPeer,
	}, "actor-port", n.cfg.ActorPort, &n.self.Actor); err != nil {
		return err
	}
	n.handleCounters()
	if !n.cfg.Core {
		return nil
	}
	n.raft, err = n.net(stream.Config{
		Keys: n.proofs.streams, Classes: stream.RaftClasses, Ping: n.ping, Note: n.note, Noted: n.noted, OnStream: n.fetched,
		Mark: n.mark, Marked: n.marked, Admit: n.admitRaftPeer,
	}, "raft-port", n.cfg.RaftPort, &n.self.Raft)
	if err == nil {
		n.wire = stream.Raft(n.raft)
		n.handleOperator()
		n.raft.Handle(markMethod, true, func(context.Context, stream.Peer, []byte) ([]byte, error) { return nil, nil })
		n.raft.Handle(bootstrapMethod, true, func(_ context.Context, _ stream.Peer, req []byte) ([]byte, error) { return n.bootstrap.Serve(req) })
	}
	return err
}

// net opens a port, and notes where others reach it.
func (n *Node) net(cfg stream.Config, name string, port int, at *string) (*stream.Net, error) {
	ln, err := net.Listen("tcp", address(n.cfg.Bind, port))
	if err != nil {
		return nil, fmt.Errorf("%s: cannot listen: %w", name, err)
	}
	*at = address(n.cfg.Advertise, ln.Addr().(*net.TCPAddr).Port)
	cfg.Self = n.peer(*at)
	cfg.Listener, cfg.Logger, cfg.Clock = n.cfg.Quota.Guard(ln), n.log, n.cfg.Clock.System
	return stream.Listen(cfg)
}

func (n *Node) peer(addr string) stream.Peer {
	return stream.Peer{Node: n.self.Node, Name: n.self.Name, Addr: addr, Incarnation: n.self.Incarnation,
		Release: n.cfg.Release}
}

func (n *Node) startGossip() error {
	at := n.cfg.Advertise
	if n.cfg.GossipPort != 0 {
		at = address(at, n.cfg.GossipPort)
	}
	cfg := gossip.Config{
		Self: n.self, ClusterName: "muster", Bind: n.cfg.Bind, Port: n.cfg.GossipPort, Advertise: at,
		Keys: n.proofs.gossip, Logger: n.log, Changed: n.changed, Dead: n.dead, Foreign: n.foreign, Admit: n.cfg.Quota.Admit,
	}
	g, err := gossip.Start(cfg)
	if err != nil {
		return fmt.Errorf("gossip-port: %w", err)
	}
	n.mu.Lock()
	n.gossip = g
	n.mu.Unlock()
	n.running.Go(func() { g.JoinLoop(n.ctx, n.seeds) })
	n.running.Go(n.followSecrets)
	return nil
}

// Agent makes the agent of the meta group, which tells who holds what, over the rows of the node's store.
func (n *Node) Agent(store *persistence.Store) (*meta.Agent, error) {
	n.store.Store(store)
	if err := store.Begin(n.self.Incarnation); err != nil {
		return nil, err
	}
	id := store.Identity()
	cfg := meta.Config{Self: n.metaNode(), Known: n.table, Rows: store, Net: n.raft, Logger: n.log, Peers: n.cores, OnNodes: n.told, Now: n.cfg.Clock.Now}
	cfg.Sizes, cfg.MayRaise, cfg.Admit = store, n.mayRaise, n.admitJoiner
	if !id.Joined {
		cfg.Bootstrap = meta.Cluster{ID: id.Cluster, Born: time.UnixMilli(id.BornAt), Shards: link.Shards,
			Expect: n.cfg.Expect, Records: n.foundingLevel().Records()}
	}
	n.agent = meta.NewAgent(cfg)
	n.mu.Lock()
	n.table = n.agent.Nodes() // gossip may be cut, and nobody else tell where the others are
	n.mu.Unlock()
	for _, m := range meta.Methods() {
		n.raft.Handle(m.Name, m.Open, func(ctx context.Context, from stream.Peer, req []byte) ([]byte, error) {
			return n.agent.Handle(ctx, m.Name, from.Node, req)
		})
	}
	return n.agent, nil
}

// Meta is the agent that Agent made; nil on an edge.
func (n *Node) Meta() *meta.Agent { return n.agent }

// Transport of Raft; nil on an edge.
func (n *Node) Transport() cluster.Transport { return n.wire }

// Serve opens the streams in the cluster: from now on others are linked with the core, which is nil on an edge, and
// with the edge. engine is the core's.
func (n *Node) Serve(id string, core *actors.Node, edge Edge, engine *cluster.Engine) error {
	n.mu.Lock()
	n.core, n.edge = core, edge
	n.mu.Unlock()
	n.engine.Store(engine)
	if err := n.gossip.Update(func(m *gossip.Member) { m.Cluster, m.Expect, m.Level = id, 0, n.Level() }); err != nil {
		return err
	}
	n.actor.SetCluster(id)
	if n.raft != nil {
		n.raft.SetCluster(id)
		n.running.Go(func() { n.agent.Run(n.ctx, engine) })
		n.running.Go(n.rejoin)
		n.running.Go(func() { n.health.follow(n.ctx, n.self.Node, n.View) })
		n.running.Go(n.keepMarks)
	}
	n.serving.Store(true)
	n.changed()
	n.running.Go(n.watch)
	n.running.Go(n.publishLevel)
	return nil
}

// watch looks again for whom to be connected with when a stream has broken.
func (n *Node) watch() {
	for {
		select {
		case <-n.look:
			n.changed()
		case <-n.ctx.Done():
			return
		}
	}
}

// rejoin tells the meta group where the node is now.
func (n *Node) rejoin() {
	_, err := n.join(n.ctx)
	switch {
	case err == nil || n.ctx.Err() != nil:
	case (errors.Is(err, meta.ErrVersion) || errors.Is(err, meta.ErrGone)) && n.cfg.Fatal != nil:
		n.cfg.Fatal(err)
	default:
		n.log.Error("this node may no longer belong to its cluster", "error", err)
	}
}

// Gossip is the address at which others find this node.
func (n *Node) Gossip() string { return n.gossip.Self().Gossip }

// Members are the processes that are alive.
func (n *Node) Members() []gossip.Member { return n.gossip.Members() }

// NotReady says why the cluster may not serve yet.
func (n *Node) NotReady() []string {
	if n.agent == nil {
		return nil
	}
	why := n.agent.NotReady()
	if shortfall := n.health.shortfall(); shortfall != "" {
		why = append(why, "cluster: "+shortfall)
	}
	return why
}

// Connected counts the processes that gossip sees and the streams to them that are up, this process left out.
func (n *Node) Connected() (seen, actor, raft int) {
	for _, m := range n.gossip.Members() {
		if m.Node == n.self.Node {
			continue
		}
		seen++
		if n.actor.Connected(m.Node) {
			actor++
		}
		if n.raft != nil && n.raft.Connected(m.Node) {
			raft++
		}
	}
	return seen, actor, raft
}

// Incarnation of this process.
func (n *Node) Incarnation() uint64 { return n.self.Incarnation }

// Drain tells the others that this process is about to leave.
func (n *Node) Drain() {
	if err := n.gossip.Update(func(m *gossip.Member) { m.Draining = true }); err != nil {
		n.log.Warn("cannot announce the drain to other nodes", "error", err)
	}
}

// HasSuccessor tells whether another core is there to take what this one leads: one that gossip sees and that stays.
func (n *Node) HasSuccessor() bool { return hasSuccessor(n.gossip.Members(), n.self.Node) }

func hasSuccessor(members []gossip.Member, self uint64) bool {
	return slices.ContainsFunc(members, func(m gossip.Member) bool {
		return m.Node != self && m.Role&gossip.Core != 0 && m.Cluster != "" && !m.Draining
	})
}

// leaving is how long a goodbye may take.
const leaving = 500 * time.Millisecond

// Rest ends the agent and what looks for others. It comes before the engine is stopped.
func (n *Node) Rest() {
	n.stop()
	n.running.Wait()
}

// Cut ends all connections without a goodbye, as if the process had been killed. It comes before anything is stopped.
func (n *Node) Cut() {
	n.gossip.Close()
	n.actor.Stop()
	if n.raft != nil {
		n.raft.Stop()
	}
}

// Stop leaves. The engine, the core and the edge must be stopped before.
func (n *Node) Stop() {
	n.Rest()
	if n.gossip != nil {
		n.gossip.Leave(leaving)
	}
	for _, f := range n.allRemotes() {
		f.Close()
	}
	if n.actor != nil {
		n.actor.Stop()
	}
	if n.raft != nil {
		n.raft.Stop()
	}
	if n.bootstrap != nil {
		if err := n.bootstrap.Close(); err != nil {
			n.log.Warn("cannot close the bootstrap state", "error", err)
		}
	}
}
