package durable

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/actors/link"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/cluster"
	"muster/internal/sleep"
	"muster/persistence"
)

// Config configures a Node. Dir is required.
type Config struct {
	Dir       string
	Store     persistence.Options
	Members   []persistence.Member // the founders of a new cluster; default: only this node
	BornAt    time.Time            // that cluster's creation time, equal on all founders; default: now
	Transport cluster.Transport    // nil on a standalone node
	Clock     *cluster.Clock       // default: a clock without peers
	Logger    *slog.Logger         // default: discards
	Fatal     func(error)          // called after a permanent storage failure; it should end the process

	BatchWindow time.Duration // the minimum time between two syncs

	Failpoint func(cluster.Failpoint) bool // for tests; see cluster.EngineConfig
	SyncDelay func() time.Duration         // for tests: extra time that each sync takes
}

// Node combines a store and its Raft engine. It implements shard.Store.
type Node struct {
	Store    *persistence.Store
	Meter    *Meter
	cfg      Config
	engine   *cluster.Engine
	meta     cluster.Leading
	leaving  func(shard uint32, to uint64, ready func())
	started  chan struct{} // closed when engine is set
	open     [link.Shards]atomic.Bool
	lagQuery sync.Mutex // held while Lag's query to the engine is pending
}

var _ shard.Store = (*Node)(nil)

// Open opens the store. In a new directory, it also creates the Raft groups of a new cluster, unless the node has
// joined an existing one.
func Open(cfg Config) (*Node, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	meter := &Meter{delay: cfg.SyncDelay}
	if cfg.Store.FS == nil {
		cfg.Store.FS = vfs.Default
	}
	cfg.Store.FS = meteredFS{cfg.Store.FS, meter}
	store, err := persistence.Open(cfg.Dir, cfg.Store)
	if err != nil {
		return nil, err
	}
	n := &Node{Store: store, Meter: meter, cfg: cfg, started: make(chan struct{})}
	if err := n.bootstrapGroups(); err != nil {
		_ = store.Close()
		return nil, err
	}
	return n, nil
}

// bootstrapGroups creates the Raft groups if the store has never had any. A node that joined a cluster always gets its
// replicas from other nodes, and so does a founder whose replicas have all moved away.
func (n *Node) bootstrapGroups() error {
	groups, err := n.Store.Groups()
	if err != nil || len(groups) > 0 || n.Store.Identity().Joined {
		return err
	}
	if tombstones, err := n.Store.Tombstones(); err != nil || len(tombstones) > 0 {
		return err
	}
	members := n.cfg.Members
	if len(members) == 0 {
		members = []persistence.Member{{Replica: 1, Node: n.Store.Identity().Node}}
	}
	at := n.cfg.BornAt
	if at.IsZero() {
		at = time.Now()
	}
	return cluster.Bootstrap(n.Store, link.Shards, members, at)
}

// Start starts the Raft engine, which notifies leading when this node gains or loses the leadership of a shard.
func (n *Node) Start(leading cluster.Leading) error {
	engine, err := cluster.Start(cluster.EngineConfig{
		Node: n.Store.Identity().Node, Store: n.Store, Transport: n.cfg.Transport, Leading: n.wrapLeading(leading),
		Meta: n.meta, Clock: n.cfg.Clock, Logger: n.cfg.Logger, Fatal: n.cfg.Fatal, Failpoint: n.cfg.Failpoint,
		Window: n.cfg.BatchWindow,
	})
	if err != nil {
		return fmt.Errorf("raft: %w", err)
	}
	n.engine = engine
	n.Store.Maintain(engine.DropLogs)
	close(n.started)
	return nil
}

// Join configures the node for a cluster, and must be called before Start. t carries the Raft messages, and meta
// receives the leadership changes of the meta group. leaving is called before a shard's leadership is transferred to
// another node, and calls ready when the transfer may proceed.
func (n *Node) Join(t cluster.Transport, meta cluster.Leading, leaving func(shard uint32, to uint64, ready func())) {
	n.cfg.Transport, n.meta, n.leaving = t, meta, leaving
}

// Engine returns the Raft engine, or nil before Start.
func (n *Node) Engine() *cluster.Engine { return n.engine }

// Propose implements shard.Store.
func (n *Node) Propose(shard uint32, term, seq uint64, at int64, writes []row.Write) error {
	<-n.started // the engine may open shards before Start has returned
	return translateError(n.engine.Propose(shard, term, seq, at, opsOf(writes)))
}

// ProposeInReserve implements shard.ReserveStore.
func (n *Node) ProposeInReserve(shard uint32, term, seq uint64, at int64, writes []row.Write) error {
	<-n.started
	return translateError(n.engine.ProposeInReserve(shard, term, seq, at, opsOf(writes)))
}

var _ shard.ReserveStore = (*Node)(nil)

func opsOf(writes []row.Write) []persistence.Op {
	ops := make([]persistence.Op, len(writes))
	for i, w := range writes {
		ops[i] = persistence.Op(w)
	}
	return ops
}

// translateError wraps an error of the Raft engine in the corresponding error of package shard, if there is one.
func translateError(err error) error {
	for clusterErr, shardErr := range shardErrors {
		if errors.Is(err, clusterErr) {
			return fmt.Errorf("%w: %w", shardErr, err)
		}
	}
	return err
}

var shardErrors = map[error]error{
	cluster.ErrNotLeader: shard.ErrNotLeader,
	cluster.ErrBusy:      shard.ErrBusy,
	cluster.ErrNoRoom:    shard.ErrNoRoom,
}

// Get implements shard.Store.
func (n *Node) Get(shard uint32, key []byte) ([]byte, bool, error) { return n.Store.Get(shard, key) }

// Scan implements shard.Store.
func (n *Node) Scan(shard uint32, from, to []byte, visit func(key, value []byte) bool) error {
	return n.Store.Scan(shard, from, to, visit)
}

// Confirm implements shard.Store. It confirms the leadership with one round of heartbeats to a quorum, which concurrent
// reads share. A sole voter needs no heartbeats.
func (n *Node) Confirm(shard uint32, done func(error)) {
	<-n.started
	n.engine.ReadIndex(shard, func(err error) { done(translateError(err)) })
}

// NotReady returns the reasons why some shards are not served, if any.
func (n *Node) NotReady() []string {
	select {
	case <-n.started:
		return n.engine.NotReady()
	default:
		return []string{"starting"}
	}
}

// Leads returns the number of shards that this node leads.
func (n *Node) Leads() (sum int) {
	if n.engine == nil {
		return 0
	}
	for shard := range uint32(link.Shards) {
		if leader, _ := n.engine.Leader(shard); leader == n.Store.Identity().Node {
			sum++
		}
	}
	return sum
}

// Behind reports whether the disk cannot keep up with the writes.
func (n *Node) Behind() bool {
	select {
	case <-n.started:
		return n.engine.Behind()
	default:
		return false
	}
}

// LowOnSpace reports whether a shard should take only writes that free space or remove access.
func (n *Node) LowOnSpace(shard uint32) bool {
	<-n.started
	return n.engine.LowOnSpace(shard)
}

// Failovers returns how often this node became a shard's leader other than by a transfer.
func (n *Node) Failovers() uint64 {
	if n.engine == nil {
		return 0
	}
	return n.engine.Failovers()
}

// Leaderless returns the number of local replicas, including that of the meta group, whose group cannot accept writes.
func (n *Node) Leaderless() int {
	if n.engine == nil {
		return 0
	}
	return len(n.engine.Leaderless())
}

// Lag returns the largest number of log entries by which a voter is behind, among the groups that this node leads. It
// queries the engine's loop, which blocks while the disk hangs. Lag then returns NaN after a second, or immediately if
// an earlier query is still pending.
func (n *Node) Lag() float64 {
	if n.engine == nil {
		return 0
	}
	if !n.lagQuery.TryLock() {
		return math.NaN()
	}
	result := make(chan float64, 1)
	go func() {
		defer n.lagQuery.Unlock()
		all, err := n.engine.Statuses()
		if err != nil {
			result <- math.NaN()
			return
		}
		result <- float64(maxLag(all))
	}()
	select {
	case most := <-result:
		return most
	case <-time.After(time.Second):
		return math.NaN()
	}
}

func maxLag(all map[uint32]cluster.Status) (most uint64) {
	for _, s := range all {
		for _, voter := range s.State.Conf.GetVoters() {
			most = max(most, s.Behind[voter])
		}
	}
	return most
}

// Latest returns the newest timestamp that any group has committed, or the zero time if there is none.
func (n *Node) Latest() (time.Time, error) {
	groups, err := n.Store.Groups()
	if err != nil {
		return time.Time{}, err
	}
	var at int64
	for _, g := range groups {
		_, state, _, _, err := n.Store.Load(g)
		if err != nil {
			return time.Time{}, err
		}
		at = max(at, state.At)
	}
	if at == 0 {
		return time.Time{}, nil
	}
	return time.UnixMilli(at), nil
}

// Settle applies the remaining log entries before a graceful Stop; see cluster.Engine.Settle.
func (n *Node) Settle() {
	if n.engine != nil {
		n.engine.Settle()
	}
}

// Stop stops the Raft engine. All shards close and later proposals fail, but the rows can still be read.
func (n *Node) Stop() {
	if n.engine != nil {
		n.engine.Stop()
	}
}

// Close stops the Raft engine and closes the store. Call Stop first, then stop the actors, and then call Close.
func (n *Node) Close() error {
	n.Stop()
	return n.Store.Close()
}

// openTracker forwards leadership changes, and records in Node.open which shards are open.
type openTracker struct {
	cluster.Leading
	n *Node
}

func (n *Node) wrapLeading(l cluster.Leading) cluster.Leading {
	if n.leaving == nil {
		return openTracker{l, n}
	}
	return handoverTracker{openTracker{l, n}}
}

// handoverTracker is an openTracker that also calls Node.leaving before a leadership transfer.
type handoverTracker struct{ openTracker }

func (l handoverTracker) Leaving(shard uint32, _, to uint64, ready func()) {
	l.n.leaving(shard, to, ready)
}

func (w openTracker) Opened(shard uint32, term, generation uint64, at int64) {
	w.Leading.Opened(shard, term, generation, at)
	if shard < link.Shards {
		w.n.open[shard].Store(true)
	}
}

func (w openTracker) Closed(shard uint32, term uint64) {
	if shard < link.Shards {
		w.n.open[shard].Store(false)
	}
	w.Leading.Closed(shard, term)
}

// Open reports whether this node leads the shard and has notified its actors of that.
func (n *Node) Open(shard uint32) bool { return n.open[shard].Load() }

// countClosed returns the number of shards that have no known leader, or that this node leads but has not opened yet.
func (n *Node) countClosed() (sum int) {
	select {
	case <-n.started:
	default:
		return link.Shards
	}
	own := n.Store.Identity().Node
	for shard := range n.open {
		if leader, _ := n.engine.Leader(uint32(shard)); leader == 0 || leader == own && !n.open[shard].Load() {
			sum++
		}
	}
	return sum
}

// Ready waits until all shards are open. NotReady can still report low disk space or a wrong clock afterward.
func (n *Node) Ready(ctx context.Context) error {
	for {
		closed := n.countClosed()
		if closed == 0 {
			return nil
		}
		if !sleep.For(ctx, 5*time.Millisecond) {
			return fmt.Errorf("%w: %d shards are not open: %s", ctx.Err(), closed, strings.Join(n.NotReady(), "; "))
		}
	}
}
