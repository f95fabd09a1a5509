package meta

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"muster/cluster"
	"muster/internal/aligned"
	"muster/persistence"
)

// Engine is the part of *cluster.Engine that an Agent uses.
type Engine interface {
	Propose(shard uint32, term, seq uint64, at int64, ops []persistence.Op) error
	ReadIndex(shard uint32, done func(error))
	Leader(shard uint32) (node, term uint64)
	Statuses() (map[uint32]cluster.Status, error)
	Change(group uint32, c cluster.Change) error
	Transfer(shard uint32, node uint64) error
	YieldReason() string
	Create(group uint32, replica uint64) error
	Destroy(group uint32, min uint64) error
}

// Rows is the part of *persistence.Store that Load uses.
type Rows interface {
	Scan(shard uint32, from, to []byte, visit func(key, value []byte) bool) error
}

// Net calls other nodes.
type Net interface {
	Call(ctx context.Context, node uint64, method string, req []byte) ([]byte, error)
}

// Config configures an Agent. Self, Rows and Net are required.
type Config struct {
	Self      Node            // State and the fields after it are ignored
	Bootstrap Cluster         // recorded if group 0 does not have this cluster yet; ID is "" on a node that joined
	Known     []Node          // from Join: the nodes to ask first
	Peers     func() []uint64 // returns further core nodes that may know the leader of group 0
	Rows      Rows
	Sizes     Sizes // if nil, the progress of snapshots is not reported
	Net       Net
	OnNodes   func(Cluster, []Node) // receives the node table in each round; must not block
	Logger    *slog.Logger          // default: discard
	Now       func() time.Time      // default: time.Now
	Every     time.Duration         // the interval between rounds, or a tenth of it during moves; default: 1 s

	// MayRaise reports whether the nodes that the meta group does not know, the edge nodes, allow a record version. It
	// must not block. Default: they do.
	MayRaise func(records uint8) bool
	// Admit rejects a joining node by returning an error. Default: it admits all.
	Admit func(Node) error
	// OnProbation reports whether a node's health keeps it out of leadership balancing. Default: it does not.
	OnProbation func(Node) bool
}

const (
	holdingsInterval = time.Minute
	holdingsRetry    = time.Second // after a failure
)

// Agent manages the replicas of one core node. It is safe for concurrent use.
type Agent struct {
	cfg            Config
	log            *slog.Logger
	director       director
	ctx            context.Context // from Run
	running        sync.WaitGroup
	roundDue       chan struct{}
	holdingsDiffer chan struct{}

	mu     sync.Mutex
	engine Engine
	table  clusterTable
	err    error // why the cluster rejected this node, if it did
}

var _ cluster.Leading = (*Agent)(nil)

// NewAgent returns an agent, which rejects all calls until Run is called.
func NewAgent(cfg Config) *Agent {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Every == 0 {
		cfg.Every = time.Second
	}
	if cfg.MayRaise == nil {
		cfg.MayRaise = func(uint8) bool { return true }
	}
	if cfg.Admit == nil {
		cfg.Admit = func(Node) error { return nil }
	}
	if cfg.OnProbation == nil {
		cfg.OnProbation = func(Node) bool { return false }
	}
	if cfg.OnNodes == nil {
		cfg.OnNodes = func(Cluster, []Node) {}
	}
	if cfg.Peers == nil {
		cfg.Peers = func() []uint64 { return nil }
	}
	a := &Agent{cfg: cfg, log: cfg.Logger,
		roundDue: make(chan struct{}, 1), holdingsDiffer: make(chan struct{}, 1)}
	a.director.cfg = &a.cfg
	a.table = clusterTable{Cluster: cfg.Bootstrap, Nodes: cfg.Known}
	if s, err := Load(cfg.Rows); err == nil && s.Exists() { // the director reports errors
		a.table.Cluster, a.table.Nodes = s.Cluster, slices.Collect(maps.Values(s.Nodes))
		sortByName(a.table.Nodes)
	}
	return a
}

// Run runs the agent until ctx ends, and then waits for its goroutines.
func (a *Agent) Run(ctx context.Context, engine Engine) {
	a.ctx = ctx
	a.mu.Lock()
	a.engine = engine
	a.mu.Unlock()
	a.director.mu.Lock()
	a.director.engine = engine
	a.director.mu.Unlock()
	a.running.Go(func() { a.keepHoldings(ctx) })
	defer a.running.Wait()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-a.roundDue:
		}
		next := a.cfg.Every
		if a.round(ctx) {
			next /= 10
		}
		timer.Reset(aligned.Wait(next))
	}
}

func kick(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// Opened implements cluster.Leading for group 0.
func (a *Agent) Opened(_ uint32, term, _ uint64, _ int64) {
	a.director.opened(term)
	kick(a.roundDue)
}

// Closed implements cluster.Leading for group 0.
func (a *Agent) Closed(uint32, uint64) { a.director.closed() }

// Committed implements cluster.Leading for group 0.
func (a *Agent) Committed(_ uint32, term, seq, _ uint64) { a.director.recordCommit(term, seq) }

// View returns the cluster as the leader of group 0 sees it.
func (a *Agent) View(ctx context.Context) (v View, err error) {
	err = a.callLeader(ctx, methodView, struct{}{}, &v)
	return v, err
}

// Leader returns the node that probably leads a shard, or 0 if it is unknown.
func (a *Agent) Leader(shard uint32) uint64 {
	a.mu.Lock()
	engine, told := a.engine, a.table.Leaders
	a.mu.Unlock()
	if engine != nil {
		if node, _ := engine.Leader(shard); node != 0 {
			return node
		}
	}
	if int64(shard) < int64(len(told)) {
		return told[shard]
	}
	return 0
}

// Nodes returns the latest node table, sorted by name.
func (a *Agent) Nodes() []Node {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.table.Nodes)
}

// NotReady returns the reasons why the node should not serve, if any: the cluster has rejected it, or a cluster that
// was bootstrapped with Expect does not have all of its voters yet.
func (a *Agent) NotReady() (why []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.err != nil {
		why = append(why, a.err.Error())
	}
	if c := a.table.Cluster; c.Expect > 0 && !c.Whole {
		why = append(why, fmt.Sprintf("meta: the cluster was created for %d nodes, and some shards do not have all "+
			"their voters yet", c.Expect))
	}
	return why
}

// callLeader calls a method on the leader of group 0. It retries until it finds the leader or ctx ends.
func (a *Agent) callLeader(ctx context.Context, method string, req, body any) error {
	b := marshal(req)
	for {
		err := a.callCandidates(ctx, method, b, body)
		if !errors.Is(err, ErrNoLeader) {
			return err
		}
		select {
		case <-time.After(leaderRetry):
		case <-ctx.Done():
			return err
		}
	}
}

// leaderRetry is the delay between two searches for the leader of group 0.
const leaderRetry = 100 * time.Millisecond

// callCandidates tries each node that may lead group 0 once, and follows their hints to the leader.
func (a *Agent) callCandidates(ctx context.Context, method string, b []byte, body any) error {
	var last error
	seen := map[uint64]bool{0: true}
	for queue := a.candidates(); len(queue) > 0 && ctx.Err() == nil; {
		node := queue[0]
		queue = queue[1:]
		if seen[node] {
			continue
		}
		seen[node] = true
		err := a.call(ctx, node, method, b, body)
		r, said := err.(*refusal)
		switch {
		case err == nil:
			return nil
		case said && r.cause == ErrNotLeader:
			queue = append([]uint64{r.leader}, queue...)
		case said:
			return err
		default:
			last = err
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if last == nil {
		return ErrNoLeader
	}
	return fmt.Errorf("%w: %w", ErrNoLeader, last)
}

func (a *Agent) candidates() []uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	var nodes []uint64
	if a.engine != nil {
		node, _ := a.engine.Leader(persistence.MetaShard)
		nodes = append(nodes, node)
	}
	nodes = append(nodes, a.table.Leader, a.cfg.Self.ID)
	for _, n := range a.table.Nodes {
		if n.State != Left && n.State != Lost {
			nodes = append(nodes, n.ID)
		}
	}
	return append(nodes, a.cfg.Peers()...)
}

// call calls a method on one node, which may be this one.
func (a *Agent) call(ctx context.Context, node uint64, method string, req []byte, body any) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var b []byte
	var err error
	if node == a.cfg.Self.ID {
		b, err = a.Handle(ctx, method, node, req)
	} else {
		b, err = a.cfg.Net.Call(ctx, node, method, req)
	}
	if err != nil {
		return err
	}
	return decodeAnswer(b, body)
}

// Handle answers a call to one of the Methods. A rejection is encoded in the response, not returned as an error.
func (a *Agent) Handle(ctx context.Context, method string, from uint64, req []byte) ([]byte, error) {
	handler, ok := handlers[method]
	if !ok {
		return nil, fmt.Errorf("%w: no method %q", ErrBadRequest, method)
	}
	a.mu.Lock()
	engine := a.engine
	a.mu.Unlock()
	if engine == nil {
		return encodeAnswer(nil, a.withLeader(ErrNotLeader)), nil
	}
	body, err := handler(a, ctx, from, req)
	if err != nil {
		err = a.withLeader(err)
	}
	return encodeAnswer(body, err), nil
}

type handler func(a *Agent, ctx context.Context, from uint64, req json.RawMessage) (any, error)
