package meta

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"muster/persistence"
)

// director is the part of an agent that runs while its node leads group 0. It holds the State for the current term.
type director struct {
	cfg *Config

	mu        sync.Mutex
	engine    Engine
	term      uint64 // 0 if this node is not the leader
	loaded    bool   // state was loaded in this term
	state     State  // includes proposals that are not committed yet
	seq       uint64 // of the last proposal
	committed uint64
	waiters   []waiter
	reports   Reports
	asking    map[uint64]bool
	ordering  map[uint32]bool
	movedAt   time.Time // time of the last leadership transfer
	estimate  estimator
	progress  *Progress // as of the last round
}

type waiter struct {
	seq  uint64
	done chan error
}

// opened resets the director for a new term. Like closed and recordCommit, it runs on the engine's goroutine.
func (d *director) opened(term uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.term, d.loaded, d.seq, d.committed, d.state = term, false, 0, 0, State{}
	d.reports, d.asking, d.ordering, d.movedAt = Reports{}, map[uint64]bool{}, map[uint32]bool{}, time.Time{}
	d.estimate, d.progress = estimator{}, nil
}

func (d *director) closed() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.term, d.loaded = 0, false
	for _, w := range d.waiters {
		w.done <- ErrNotLeader
	}
	d.waiters = nil
}

func (d *director) recordCommit(term, seq uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if term != d.term {
		return
	}
	d.committed = seq
	d.waiters = slices.DeleteFunc(d.waiters, func(w waiter) bool {
		if w.seq <= seq {
			w.done <- nil
		}
		return w.seq <= seq
	})
}

// load reads the State once per term, and records the bootstrap if the rows are not this cluster's. No other command
// may come between the two, because the bootstrap would undo it.
func (d *director) load(ctx context.Context) error {
	d.mu.Lock()
	term, loaded, engine := d.term, d.loaded, d.engine
	d.mu.Unlock()
	if term == 0 || engine == nil {
		return ErrNotLeader
	}
	if loaded {
		return nil
	}
	s, err := Load(d.cfg.Rows)
	if err != nil {
		return err
	}
	var first []Command
	if d.cfg.Bootstrap.ID != "" && d.cfg.Bootstrap.ID != s.Cluster.ID {
		b, err := d.bootstrap(engine)
		if err != nil {
			return err
		}
		first = append(first, b)
	}
	done, err := d.adoptState(term, s, first)
	if err != nil || done == nil {
		return err
	}
	return awaitResult(ctx, done)
}

// adoptState installs the State for a term and proposes the first commands. done is nil if there is nothing to wait
// for.
func (d *director) adoptState(term uint64, s State, first []Command) (done chan error, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.term != term {
		return nil, ErrNotLeader
	}
	if d.loaded { // another goroutine was faster, and s may be stale
		return nil, nil
	}
	d.state, d.loaded = s, true
	if len(first) == 0 {
		return nil, nil
	}
	if done, err = d.proposeLocked(first); err != nil {
		d.loaded = false // retry in the next round; the disk may have been full
	}
	return done, err
}

// bootstrap returns a Bootstrap command that describes the groups on this node's disk.
func (d *director) bootstrap(engine Engine) (Bootstrap, error) {
	all, err := engine.Statuses()
	if err != nil {
		return Bootstrap{}, err
	}
	self := d.cfg.Self
	self.State = Joining
	b := Bootstrap{Cluster: d.cfg.Bootstrap, Nodes: []Node{self}, Groups: make([]Group, len(all))}
	b.Cluster.Shards = len(all) - 1
	for i := range b.Groups {
		st, ok := all[uint32(i)]
		if !ok {
			return Bootstrap{}, fmt.Errorf("meta: a cluster without group %d cannot be recorded", i)
		}
		g := &b.Groups[i]
		g.Next, g.Generation = 1, st.State.Generation
		for _, m := range st.State.Members {
			g.Next = max(g.Next, m.Replica+1)
			if m.Node == 0 {
				continue
			}
			g.Replicas = append(g.Replicas, Replica{ID: m.Replica, Node: m.Node, Voter: slices.Contains(st.State.Conf.GetVoters(), m.Replica)})
			if !slices.ContainsFunc(b.Nodes, func(n Node) bool { return n.ID == m.Node }) {
				b.Nodes = append(b.Nodes, Node{ID: m.Node, Name: fmt.Sprintf("node-%x", m.Node), State: Joining})
			}
		}
	}
	return b, nil
}

// propose proposes commands in order, and done reports when all are committed. It skips commands that are no longer
// valid, and returns the first such error.
func (d *director) propose(cmds ...Command) (done chan error, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.proposeLocked(cmds)
}

// proposeLocked is propose for a caller that holds d.mu.
func (d *director) proposeLocked(cmds []Command) (done chan error, err error) {
	if d.term == 0 || !d.loaded {
		return nil, ErrNotLeader
	}
	for _, cmd := range cmds {
		now := d.cfg.Now()
		next, ops, cerr := d.state.Apply(cmd, now)
		if cerr != nil {
			err = cmp.Or(err, cerr)
			continue
		}
		if len(ops) > 0 {
			if perr := d.engine.Propose(persistence.MetaShard, d.term, d.seq+1, now.UnixMilli(), ops); perr != nil {
				return nil, perr
			}
			d.seq++
		}
		d.state = next
	}
	return d.whenCommitted(), err
}

// allCommitted reports whether every proposal is committed.
func (d *director) allCommitted() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.committed >= d.seq
}

// whenCommitted returns a channel that reports when all proposals so far are committed. The caller must hold mu.
func (d *director) whenCommitted() chan error {
	done := make(chan error, 1)
	if d.committed >= d.seq {
		done <- nil
	} else {
		d.waiters = append(d.waiters, waiter{d.seq, done})
	}
	return done
}

func awaitResult(ctx context.Context, done chan error) error {
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// commit proposes a command and waits until it is committed.
func (d *director) commit(ctx context.Context, cmd Command) error {
	done, err := d.propose(cmd)
	if err != nil {
		return err
	}
	return awaitResult(ctx, done)
}

// confirmedState returns a fully committed State and its term, after a ReadIndex on group 0 has confirmed that this
// node still leads.
func (d *director) confirmedState(ctx context.Context) (State, uint64, error) {
	if err := d.load(ctx); err != nil {
		return State{}, 0, err
	}
	d.mu.Lock()
	s, term, engine, done := d.state, d.term, d.engine, d.whenCommitted()
	d.mu.Unlock()
	if err := awaitResult(ctx, done); err != nil {
		return State{}, 0, err
	}
	read := make(chan error, 1)
	engine.ReadIndex(persistence.MetaShard, func(err error) { read <- err })
	if err := awaitResult(ctx, read); err != nil {
		return State{}, 0, fmt.Errorf("%w: %w", ErrNotLeader, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.term != term {
		return State{}, 0, ErrNotLeader
	}
	return s, term, nil
}

// snapshot returns the current State, the reports and the term, which is 0 if this node is not the leader.
func (d *director) snapshot(now time.Time) (State, Reports, uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.loaded {
		return State{}, nil, 0
	}
	for id, n := range d.state.Nodes {
		if _, ok := d.reports[id]; !ok && n.State != Left {
			d.reports[id] = Report{Node: id, Asked: now}
		}
	}
	return d.state, maps.Clone(d.reports), d.term
}

// recordReport stores a report, unless a newer one is already stored.
func (d *director) recordReport(term uint64, r Report) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.term == term && !r.Asked.Before(d.reports[r.Node].Asked) {
		r.trackActivity(d.reports[r.Node])
		d.reports[r.Node] = r
	}
}

// transferInterval is the minimum time between two leadership transfers. Each costs work on the new leader before the
// shard opens, and on every edge node.
const transferInterval = 250 * time.Millisecond

// mayMoveLeader reports whether a leadership transfer may start now, and if so records it.
func (d *director) mayMoveLeader(now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now.Sub(d.movedAt) < transferInterval {
		return false
	}
	d.movedAt = now
	return true
}

func sortByName(nodes []Node) {
	slices.SortFunc(nodes, func(a, b Node) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
}
