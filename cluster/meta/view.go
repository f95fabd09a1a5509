package meta

import (
	"cmp"
	"slices"
)

// View is the cluster as the leader of group 0 sees it.
type View struct {
	Cluster Cluster     `json:"cluster"`
	Leader  uint64      `json:"leader"` // the node that leads group 0
	Nodes   []Node      `json:"nodes"`  // sorted by name
	Shards  []ShardView `json:"shards"` // group 0 first

	Waits    map[uint64]string `json:"waits,omitempty"`    // node that cannot be emptied → what the operator must do
	Yielding map[uint64]string `json:"yielding,omitempty"` // node that is yielding leadership → why
	Progress *Progress         `json:"progress,omitempty"` // nil if nothing needs to move
}

// ShardView is a shard in a View.
type ShardView struct {
	Shard    int      `json:"shard"`  // -1 for group 0
	Leader   uint64   `json:"leader"` // node ID; 0 if unknown
	Term     uint64   `json:"term"`
	Voters   []uint64 `json:"voters"`   // node IDs
	Learners []uint64 `json:"learners"` // node IDs
	Live     []uint64 `json:"live"`     // nodes whose replica responds and keeps up
	Lag      uint64   `json:"lag"`      // entries that the slowest voter lacks
	Move     *Move    `json:"move,omitempty"`
	Copied   float64  `json:"copied,omitempty"` // fraction of the move's data that has arrived
}

func (p *planner) clusterView(leader uint64) View {
	w := View{Cluster: p.Cluster, Leader: leader, Yielding: map[uint64]string{}}
	for _, id := range p.ids {
		w.Nodes = append(w.Nodes, p.Nodes[id])
		if r := p.reports[id]; r.Yields && p.fresh(id) {
			w.Yielding[id] = cmp.Or(r.Reason, "is stopping or has a disk or clock problem")
		}
	}
	sortByName(w.Nodes)
	for i := range p.groups {
		v := &p.groups[i]
		if v.leader != nil && !v.busy {
			p.neededMove(v) // fills in p.waits
		}
		w.Shards = append(w.Shards, p.shardView(v))
	}
	w.Waits = p.waits
	return w
}

func (p *planner) shardView(v *groupView) ShardView {
	sv := ShardView{
		Shard: int(v.id) - 1, Leader: v.node, Voters: []uint64{}, Learners: []uint64{}, Live: []uint64{},
		Move: v.g.Move, Copied: p.copied(v),
	}
	if v.leader != nil {
		sv.Term = v.leader.Open
	}
	for _, r := range v.g.Replicas {
		if p.live(v, r) {
			sv.Live = append(sv.Live, r.Node)
		}
		if !r.Voter {
			sv.Learners = append(sv.Learners, r.Node)
			continue
		}
		sv.Voters = append(sv.Voters, r.Node)
		if v.leader != nil {
			sv.Lag = max(sv.Lag, v.leader.Behind[r.ID])
		}
	}
	return sv
}

// live reports whether a replica could acknowledge a write or win an election within moments.
func (p *planner) live(v *groupView, r Replica) bool {
	if !p.lagsAtMost(v, &r, maxHealthyLag) {
		return false
	}
	own, current := p.report(v.id, r).Conf, v.leader.Conf
	if !sameIDs(own.GetVoters(), current.GetVoters()) ||
		!sameIDs(own.GetVotersOutgoing(), current.GetVotersOutgoing()) {
		return false // it has missed a move, and may ask for votes from replicas that are gone
	}
	return r.ID == v.leader.ID || !slices.Contains(v.leader.Silent, r.ID) && !slices.Contains(v.leader.Stale, r.ID)
}

// MarkUnreachable removes nodes from the live replicas. Reports count for a few seconds, so a caller that already
// knows that a node is gone uses this to correct the view.
func (v *View) MarkUnreachable(unreachable func(node uint64) bool) {
	for i := range v.Shards {
		v.Shards[i].Live = slices.DeleteFunc(v.Shards[i].Live, unreachable)
	}
}

// Find returns the node that currently has the name.
func (v *View) Find(name string) (Node, bool) {
	s := State{Nodes: map[uint64]Node{}}
	for _, n := range v.Nodes {
		s.Nodes[n.ID] = n
	}
	return s.Find(name)
}

// node returns the zero Node for an unknown ID.
func (v *View) node(id uint64) Node {
	if i := slices.IndexFunc(v.Nodes, func(n Node) bool { return n.ID == id }); i >= 0 {
		return v.Nodes[i]
	}
	return Node{}
}

// LiveVoters returns the nodes whose voting replica responds and keeps up. A shard without a leader has none.
func (s *ShardView) LiveVoters() []uint64 {
	return slices.DeleteFunc(slices.Clone(s.Voters), func(id uint64) bool { return !slices.Contains(s.Live, id) })
}

// UnderReplicated reports whether a shard has fewer live voters than the operator has chosen.
func (v *View) UnderReplicated(s *ShardView) bool {
	return len(s.LiveVoters()) < v.Cluster.ChosenCopies()
}

func (s *ShardView) hasReplica(node uint64) bool {
	return slices.Contains(s.Voters, node) || slices.Contains(s.Learners, node)
}
