package meta

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"muster/persistence"
)

var handlers map[string]handler

func init() {
	handlers = map[string]handler{
		methodJoin: (*Agent).join, methodHold: (*Agent).answerHoldings, methodView: (*Agent).view, methodDrain: (*Agent).drain,
		methodRemove: (*Agent).remove, methodReport: (*Agent).answerReport, methodOrder: (*Agent).executeOrder,
	}
}

// withLeader adds who leads group 0 to ErrNotLeader.
func (a *Agent) withLeader(err error) error {
	if !errors.Is(err, ErrNotLeader) {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r := &refusal{of: ErrNotLeader, text: err.Error(), leader: a.table.Leader}
	if a.engine != nil {
		if node, _ := a.engine.Leader(persistence.MetaShard); node != 0 {
			r.leader = node
		}
	}
	if r.leader == a.cfg.Self.ID {
		r.leader = 0 // it is about to
	}
	for _, n := range a.table.Nodes {
		if n.ID == r.leader {
			r.addr = n.Raft
		}
	}
	return r
}

func (a *Agent) join(ctx context.Context, _ uint64, req json.RawMessage) (any, error) {
	var n Node
	if err := request(req, &n); err != nil {
		return nil, err
	}
	if err := a.director.load(ctx); err != nil {
		return nil, err
	}
	if err := a.director.commit(ctx, EnterNode{Node: n}); err != nil {
		return nil, err
	}
	kick(a.opens)
	s, _, err := a.director.confirmed(ctx)
	if err != nil {
		return nil, err
	}
	nodes := slices.Collect(maps.Values(s.Nodes))
	byName(nodes)
	return Joined{Cluster: s.Cluster, Nodes: nodes}, nil
}

func (a *Agent) view(_ context.Context, _ uint64, _ json.RawMessage) (any, error) {
	now := a.cfg.Now()
	s, reports, term := a.director.snapshot(now)
	if term == 0 || !s.Exists() {
		return nil, ErrNotLeader
	}
	p := newPlanner(s, reports, now)
	p.observe()
	v := p.clusterView(a.cfg.Self.ID)
	v.Progress = a.director.lastProgress()
	return v, nil
}

// findNode finds a node for an operator.
func (a *Agent) findNode(ctx context.Context, name string) (Node, error) {
	s, _, err := a.director.confirmed(ctx)
	if err != nil {
		return Node{}, err
	}
	n, ok := s.Find(name)
	if !ok {
		return Node{}, fmt.Errorf("%w: %q", ErrNoNode, name)
	}
	return n, nil
}

func (a *Agent) drain(ctx context.Context, _ uint64, req json.RawMessage) (any, error) {
	var r drainRequest
	if err := request(req, &r); err != nil {
		return nil, err
	}
	n, err := a.findNode(ctx, r.Name)
	if err != nil {
		return nil, err
	}
	if n.State == Left && r.Drain {
		return struct{}{}, nil // a repeated request
	}
	defer kick(a.opens)
	return struct{}{}, a.director.commit(ctx, DrainNode{Node: n.ID, Drain: r.Drain, Reduce: r.Reduce})
}

func (a *Agent) remove(ctx context.Context, _ uint64, req json.RawMessage) (any, error) {
	var name string
	if err := request(req, &name); err != nil {
		return nil, err
	}
	n, err := a.findNode(ctx, name)
	if err != nil {
		return nil, err
	}
	if n.State != Down && n.State != Lost {
		return nil, fmt.Errorf("%w: %s is %v", ErrAlive, name, n.State)
	}
	defer kick(a.opens)
	return struct{}{}, a.director.commit(ctx, MarkNode{Node: n.ID, To: Lost})
}

// answerReport is this node's heartbeat. It comes from the engine's loop: a node whose disk hangs reports nothing.
func (a *Agent) answerReport(_ context.Context, _ uint64, req json.RawMessage) (any, error) {
	var t clusterTable
	if err := request(req, &t); err != nil {
		return nil, err
	}
	a.mu.Lock()
	engine := a.engine
	if t.Term < a.table.Term {
		a.mu.Unlock()
		return nil, fmt.Errorf("%w: term %d of group 0 is over", ErrBadRequest, t.Term)
	}
	a.table = t
	a.mu.Unlock()
	a.cfg.OnNodes(t.Cluster, slices.Clone(t.Nodes))
	all, err := engine.Statuses()
	if err != nil {
		return nil, err
	}
	r := Report{
		Node: a.cfg.Self.ID, Incarnation: a.cfg.Self.Incarnation, UpMs: a.cfg.Now().Sub(a.began).Milliseconds(),
		Reason: engine.YieldReason(), Slow: engine.Slow(),
	}
	r.Yields = r.Reason != ""
	holds := map[uint32]uint64{}
	for _, group := range slices.Sorted(maps.Keys(all)) {
		s := all[group]
		holds[group] = s.State.Replica
		r.Replicas = append(r.Replicas, reportReplica(group, s, a.cfg.Sizes))
	}
	if digest(holds) != t.Holds {
		kick(a.differs)
	}
	return r, nil
}

// digest of what a node holds.
func digest(holds map[uint32]uint64) uint64 {
	var b []byte
	for _, group := range slices.Sorted(maps.Keys(holds)) {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, group), holds[group])
	}
	return xxhash.Sum64(b)
}

func (a *Agent) executeOrder(_ context.Context, _ uint64, req json.RawMessage) (any, error) {
	var o termOrder
	if err := request(req, &o); err != nil {
		return nil, err
	}
	a.mu.Lock()
	engine, term := a.engine, a.table.Term
	a.mu.Unlock()
	if o.Meta < term {
		return nil, fmt.Errorf("%w: term %d of group 0 is over", ErrBadRequest, o.Meta)
	}
	if o.Order.Change != nil {
		return struct{}{}, engine.Change(o.Order.Group, *o.Order.Change)
	}
	if node, term := engine.Leader(o.Order.Group - 1); node != a.cfg.Self.ID || term != o.Order.Term {
		return nil, fmt.Errorf("%w: this node does not lead group %d in term %d",
			ErrBadRequest, o.Order.Group, o.Order.Term)
	}
	return struct{}{}, engine.Transfer(o.Order.Group-1, o.Order.Lead)
}

// holdings is what a node is to hold, confirmed.
type holdings struct {
	Replicas map[uint32]uint64 `json:"replicas"` // group → replica id
	Next     map[uint32]uint64 `json:"next"`     // group → the smallest replica id never given
}

func (a *Agent) answerHoldings(ctx context.Context, _ uint64, req json.RawMessage) (any, error) {
	var node uint64
	if err := request(req, &node); err != nil {
		return nil, err
	}
	s, _, err := a.director.confirmed(ctx)
	if err != nil {
		return nil, err
	}
	if !s.Exists() || s.Nodes[node].ID == 0 {
		return nil, fmt.Errorf("%w: %d", ErrNoNode, node)
	}
	list := holdings{Replicas: s.Holds(node), Next: map[uint32]uint64{}}
	for i, g := range s.Groups {
		list.Next[uint32(i)] = g.Next
	}
	return list, nil
}

// keepHoldings keeps what is on this node as group 0 lists it: at the start, each minute, and when told that it
// differs.
func (a *Agent) keepHoldings(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	entered := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-a.differs:
		}
		if !entered {
			err := a.ask(ctx, methodJoin, a.cfg.Self, new(Joined))
			entered = err == nil
			a.belongs(err)
		}
		next, err := holdEvery, a.applyHoldings(ctx)
		if errors.Is(err, ErrNoNode) {
			entered = false // group 0 was recovered, and does not know of this node any more
		}
		if err != nil || !entered {
			next = holdAgain
		}
		timer.Reset(next)
	}
}

func (a *Agent) belongs(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.err = nil
	if errors.Is(err, ErrGone) || errors.Is(err, ErrNameInUse) || errors.Is(err, ErrVersion) {
		a.err = err
		a.log.Error("this node does not belong to the cluster", "error", err)
	}
}

// applyHoldings destroys what is not listed and creates what is.
func (a *Agent) applyHoldings(ctx context.Context) error {
	var list holdings
	if err := a.ask(ctx, methodHold, a.cfg.Self.ID, &list); err != nil {
		return err
	}
	a.mu.Lock()
	engine := a.engine
	a.mu.Unlock()
	all, err := engine.Statuses()
	if err != nil {
		return err
	}
	for group, s := range all {
		own := s.State.Replica
		if next, ok := list.Next[group]; ok && own >= next {
			continue // of cluster.Recover: group 0 is about to learn of it
		}
		if own < list.Replicas[group] || list.Replicas[group] == 0 {
			a.log.Info("replica deleted because it is no longer assigned to this node",
				"group", group, "replica", own)
			err = errors.Join(err, engine.Destroy(group, own+1))
		}
	}
	for group, replica := range list.Replicas {
		if s, ok := all[group]; !ok || s.State.Replica < replica {
			err = errors.Join(err, engine.Create(group, replica))
		}
	}
	return err
}
