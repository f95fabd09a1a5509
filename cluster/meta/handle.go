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
		methodCopies: (*Agent).setCopies,
	}
}

// withLeader adds the probable leader of group 0 to an ErrNotLeader.
func (a *Agent) withLeader(err error) error {
	if !errors.Is(err, ErrNotLeader) {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r := &refusal{cause: ErrNotLeader, text: err.Error(), leader: a.table.Leader}
	if a.engine != nil {
		if node, _ := a.engine.Leader(persistence.MetaShard); node != 0 {
			r.leader = node
		}
	}
	if r.leader == a.cfg.Self.ID {
		r.leader = 0 // this node is elected, but has not opened the group yet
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
	if err := decodeRequest(req, &n); err != nil {
		return nil, err
	}
	if err := a.director.load(ctx); err != nil {
		return nil, err
	}
	if err := a.cfg.Admit(n); err != nil {
		return nil, err
	}
	if err := a.director.commit(ctx, EnterNode{Node: n}); err != nil {
		return nil, err
	}
	kick(a.roundDue)
	s, _, err := a.director.confirmedState(ctx)
	if err != nil {
		return nil, err
	}
	nodes := slices.Collect(maps.Values(s.Nodes))
	sortByName(nodes)
	return Joined{Cluster: s.Cluster, Nodes: nodes}, nil
}

func (a *Agent) view(_ context.Context, _ uint64, _ json.RawMessage) (any, error) {
	now := a.cfg.Now()
	s, reports, term := a.director.snapshot(now)
	if term == 0 || !s.Exists() {
		return nil, ErrNotLeader
	}
	p := newPlanner(s, reports, now)
	p.observeGroups()
	v := p.clusterView(a.cfg.Self.ID)
	v.Progress = a.director.lastProgress()
	return v, nil
}

// answerReport returns this node's report, which is also its heartbeat. It needs a response from the engine's loop, so
// a node whose loop is stuck does not report.
func (a *Agent) answerReport(_ context.Context, _ uint64, req json.RawMessage) (any, error) {
	var t clusterTable
	if err := decodeRequest(req, &t); err != nil {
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
	r := Report{Node: a.cfg.Self.ID, Incarnation: a.cfg.Self.Incarnation, Reason: engine.YieldReason()}
	r.Yields = r.Reason != ""
	var replicas []ReplicaReport
	holds := map[uint32]uint64{}
	for _, group := range slices.Sorted(maps.Keys(all)) {
		s := all[group]
		holds[group] = s.State.Replica
		replicas = append(replicas, reportReplica(group, s, a.cfg.Sizes))
	}
	if digestHoldings(holds) != t.Holds {
		kick(a.holdingsDiffer)
	}
	r.Packed = packReplicas(replicas)
	return r, nil
}

// digestHoldings hashes a node's replica IDs by group.
func digestHoldings(holds map[uint32]uint64) uint64 {
	var b []byte
	for _, group := range slices.Sorted(maps.Keys(holds)) {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, group), holds[group])
	}
	return xxhash.Sum64(b)
}

func (a *Agent) executeOrder(_ context.Context, _ uint64, req json.RawMessage) (any, error) {
	var o termOrder
	if err := decodeRequest(req, &o); err != nil {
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

// holdings is the confirmed assignment of replicas to one node.
type holdings struct {
	Replicas map[uint32]uint64 `json:"replicas"` // group → replica ID
	Next     map[uint32]uint64 `json:"next"`     // group → the next unassigned replica ID
}

func (a *Agent) answerHoldings(ctx context.Context, _ uint64, req json.RawMessage) (any, error) {
	var node uint64
	if err := decodeRequest(req, &node); err != nil {
		return nil, err
	}
	s, _, err := a.director.confirmedState(ctx)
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

// keepHoldings reconciles this node's replicas with its assignment: at startup, every minute, and whenever the leader's
// digest differs from the local one.
func (a *Agent) keepHoldings(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	entered := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-a.holdingsDiffer:
		}
		if !entered {
			err := a.callLeader(ctx, methodJoin, a.cfg.Self, new(Joined))
			entered = err == nil
			a.recordJoinResult(err)
		}
		next, err := holdingsInterval, a.applyHoldings(ctx)
		if errors.Is(err, ErrNoNode) {
			entered = false // group 0 was recovered and has lost this node's record
		}
		if err != nil || !entered {
			next = holdingsRetry
		}
		timer.Reset(next)
	}
}

func (a *Agent) recordJoinResult(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.err = nil
	if errors.Is(err, ErrGone) || errors.Is(err, ErrNameInUse) || errors.Is(err, ErrVersion) {
		a.err = err
		a.log.Error("this node does not belong to the cluster", "error", err)
	}
}

// applyHoldings fetches this node's assignment, destroys the replicas that are not in it and creates the missing ones.
func (a *Agent) applyHoldings(ctx context.Context) error {
	var list holdings
	if err := a.callLeader(ctx, methodHold, a.cfg.Self.ID, &list); err != nil {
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
			continue // an ID from cluster.Recover, which group 0 has yet to adopt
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
