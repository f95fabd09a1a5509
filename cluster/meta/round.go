package meta

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"muster/internal/release"
)

const (
	callTimeout    = 2 * time.Second        // how long a node may take to answer
	collectTimeout = 500 * time.Millisecond // how long a round waits for reports
)

// clusterTable is the cluster state that the leader of group 0 sends with each request for a report.
type clusterTable struct {
	Term    uint64   `json:"term"`   // of group 0
	Leader  uint64   `json:"leader"` // the node that leads group 0
	Cluster Cluster  `json:"cluster"`
	Nodes   []Node   `json:"nodes"`
	Leaders []uint64 `json:"leaders"` // each shard's leader node; 0 if unknown
	Holds   uint64   `json:"holds"`   // digestHoldings of the receiver's assignment
}

// termOrder is an Order with the sender's term in group 0.
type termOrder struct {
	Meta  uint64 `json:"meta"`
	Order Order  `json:"order"`
}

// logCommand logs a command. Changes to groups are logged only at debug level.
func (a *Agent) logCommand(s *State, cmd Command) {
	if raise, ok := cmd.(RaiseRecords); ok {
		a.log.Info("all nodes are upgraded, so the cluster level rises; older releases can no longer join",
			"cluster_level", release.OfRecords(raise.Records), "version", raise.Records)
		return
	}
	if mark, ok := cmd.(MarkNode); ok {
		a.log.Info("meta: node state changed",
			"node", s.Nodes[mark.Node].Name, "was", s.Nodes[mark.Node].State, "is", mark.To)
		return
	}
	a.log.Debug("meta: "+strings.TrimPrefix(fmt.Sprintf("%T", cmd), "meta."), "command", fmt.Sprintf("%+v", cmd))
}

// round collects reports, plans, commits the commands and sends the orders. It returns true if the next round should
// follow soon.
func (a *Agent) round(ctx context.Context) (busy bool) {
	d := &a.director
	ctx, cancel := context.WithTimeout(ctx, 2*callTimeout)
	defer cancel()
	if err := d.load(ctx); err != nil {
		return false
	}
	a.collectReports(ctx)
	now := a.cfg.Now()
	s, reports, term := d.snapshot(now)
	if term == 0 || !s.Exists() {
		return true
	}
	d.updateProgress(s, reports, now)
	for id, r := range reports {
		r.Probation = a.cfg.OnProbation(s.Nodes[id])
		reports[id] = r
	}
	steps := Plan(s, reports, now)
	var cmds []Command
	var orders []Order
	for _, step := range steps {
		switch step := step.(type) {
		case Command:
			if raise, ok := step.(RaiseRecords); ok && !a.cfg.MayRaise(raise.Records) {
				continue
			}
			cmds = append(cmds, step)
			a.logCommand(&s, step)
		case Order:
			orders = append(orders, step)
		}
	}
	done, err := d.propose(cmds...)
	if err != nil {
		a.log.Warn("a planned placement step was rejected", "error", err)
	}
	if done == nil || awaitResult(ctx, done) != nil {
		return true
	}
	for _, o := range orders {
		if o.Lead == 0 || d.mayMoveLeader(now) {
			a.sendOrder(term, o)
		}
	}
	busy = len(steps) > 0
	for _, g := range s.Groups {
		busy = busy || g.Move != nil
	}
	return busy
}

// collectReports requests a report from every node, and waits for at most collectTimeout. It skips nodes whose previous
// request is still pending.
func (a *Agent) collectReports(ctx context.Context) {
	d := &a.director
	now := a.cfg.Now()
	s, reports, term := d.snapshot(now)
	if term == 0 {
		return
	}
	if !d.allCommitted() {
		s.Cluster.Records = 0 // nodes must not act on a raise before it is committed
	}
	p := newPlanner(s, reports, now)
	p.observeGroups()
	t := clusterTable{Term: term, Leader: a.cfg.Self.ID, Cluster: s.Cluster, Leaders: make([]uint64, s.Cluster.Shards)}
	for i := range t.Leaders {
		t.Leaders[i] = p.groups[i+1].node
	}
	for _, id := range p.ids {
		t.Nodes = append(t.Nodes, s.Nodes[id])
	}
	sortByName(t.Nodes)
	answered := make(chan struct{}, len(p.ids))
	asked := 0
	for _, id := range p.ids {
		if s.Nodes[id].State == Left || !d.beginReportRequest(term, id) {
			continue
		}
		asked++
		t.Holds = digestHoldings(s.Holds(id))
		req := marshal(t)
		a.running.Go(func() {
			a.requestReport(term, id, req)
			answered <- struct{}{}
		})
	}
	limit := time.NewTimer(collectTimeout)
	defer limit.Stop()
	for range asked {
		select {
		case <-answered:
		case <-limit.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (d *director) beginReportRequest(term, node uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.term != term || d.asking[node] {
		return false
	}
	d.asking[node] = true
	return true
}

func (a *Agent) requestReport(term, node uint64, req []byte) {
	d := &a.director
	defer func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.term == term {
			delete(d.asking, node)
		}
	}()
	asked := a.cfg.Now()
	var r Report
	if err := a.call(a.ctx, node, methodReport, req, &r); err != nil || r.Node != node || r.unpack() != nil {
		return
	}
	r.Asked = asked
	d.recordReport(term, r)
}

// sendOrder sends an order to its node, unless the group's previous order is still in flight.
func (a *Agent) sendOrder(term uint64, o Order) {
	d := &a.director
	d.mu.Lock()
	busy := d.term != term || d.ordering[o.Group]
	if !busy {
		d.ordering[o.Group] = true
	}
	d.mu.Unlock()
	if busy {
		return
	}
	req := marshal(termOrder{Meta: term, Order: o})
	a.running.Go(func() {
		if err := a.call(a.ctx, o.Node, methodOrder, req, new(struct{})); err != nil {
			a.log.Debug("a placement order was not executed", "group", o.Group, "node", o.Node, "error", err)
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.term == term {
			delete(d.ordering, o.Group)
		}
	})
}

func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // these types always marshal
	}
	return b
}
