package meta

import (
	"fmt"
	"slices"
	"time"

	"muster/persistence"
)

// Command changes the State.
type Command interface {
	Step
	apply(c *change) error
}

type (
	// Bootstrap records a new cluster. Its replica and node IDs must match those on disk.
	Bootstrap struct {
		Cluster Cluster
		Nodes   []Node
		Groups  []Group
	}
	// EnterNode adds a node, or records its new process. A new node can take over the name of one that is down or lost.
	EnterNode struct{ Node Node }
	// MarkNode changes the state of a node.
	MarkNode struct {
		Node uint64
		To   NodeState
	}
	// DrainNode starts or cancels the drain of a node. Reduce allows the drain to lower the number of voters.
	DrainNode struct {
		Node          uint64
		Drain, Reduce bool
	}
	// BeginMove starts a move. It creates replicas on Nodes, promotes them and the learners in Promote, and removes the
	// replicas in Remove. If Learner is set, the new replicas stay learners.
	BeginMove struct {
		Group           uint32
		Nodes           []uint64
		Promote, Remove []uint64 // replica IDs
		Learner         bool
	}
	// CancelMove replaces the current move with one that removes Remove, a subset of the replicas that it was adding.
	CancelMove struct {
		Group  uint32
		Remove []uint64
	}
	// AdoptConfig records a group's reported configuration, and ends its move.
	AdoptConfig struct {
		Group    uint32
		Term     uint64 // of the leader that reported it
		Voters   []uint64
		Learners []uint64
	}
	// AdoptRecovered replaces a group's record with the members that its leader reports. That is needed after
	// cluster.Recover ran on the group. It is also needed after it ran on group 0, which may have lost recent records.
	AdoptRecovered struct {
		Group            uint32
		Term, Generation uint64 // of the leader that reported it
		Next             uint64 // greater than every replica ID that the group has used
		Replicas         []Replica
	}
	// MarkComplete sets Cluster.Whole.
	MarkComplete struct{}
	// RaiseRecords raises the record version, and with it the cluster level. An older build can no longer join.
	RaiseRecords struct{ Records uint8 }
	// SetCopies sets Cluster.Copies to 3 or 5.
	SetCopies struct{ Copies int }
)

func (Bootstrap) step()      {}
func (EnterNode) step()      {}
func (MarkNode) step()       {}
func (DrainNode) step()      {}
func (BeginMove) step()      {}
func (CancelMove) step()     {}
func (AdoptConfig) step()    {}
func (AdoptRecovered) step() {}
func (MarkComplete) step()   {}
func (RaiseRecords) step()   {}
func (SetCopies) step()      {}

// change is a State that a command is modifying, with the set of rows that it has modified.
type change struct {
	State
	now       int64
	bootstrap bool
	cluster   bool
	nodes     map[uint64]bool
	groups    map[uint32]bool
}

// Apply returns the State after a command, and the ops that store the change. It does not modify s.
func (s *State) Apply(cmd Command, now time.Time) (State, []persistence.Op, error) {
	c := change{State: s.Clone(), now: now.UnixMilli(), nodes: map[uint64]bool{}, groups: map[uint32]bool{}}
	if c.Nodes == nil {
		c.Nodes = map[uint64]Node{}
	}
	if err := cmd.apply(&c); err != nil {
		return State{}, nil, err
	}
	return c.State, c.ops(), nil
}

func (c *change) set(n Node) {
	c.Nodes[n.ID] = n
	c.nodes[n.ID] = true
}

func (c *change) node(id uint64) (Node, error) {
	n, ok := c.Nodes[id]
	if !ok {
		return n, fmt.Errorf("%w: %d", ErrNoNode, id)
	}
	return n, nil
}

func (c *change) group(id uint32) (*Group, error) {
	if int(id) >= len(c.Groups) {
		return nil, fmt.Errorf("%w: there is no group %d", ErrBadRequest, id)
	}
	c.groups[id] = true
	return &c.Groups[id], nil
}

func (cmd Bootstrap) apply(c *change) error {
	if cmd.Cluster.ID == "" || cmd.Cluster.ID == c.Cluster.ID || len(cmd.Groups) != cmd.Cluster.Shards+1 {
		return fmt.Errorf("%w: cannot create cluster %q with %d shards in cluster %q",
			ErrBadRequest, cmd.Cluster.ID, cmd.Cluster.Shards, c.Cluster.ID)
	}
	cmd.Cluster.Records = max(cmd.Cluster.Records, c.Cluster.Records) // a restored backup has rows of that version
	cmd.Cluster.Copies = c.Cluster.Copies                             // and the operator's choice
	c.State = State{Cluster: cmd.Cluster, Nodes: map[uint64]Node{}, Groups: slices.Clone(cmd.Groups)}
	for _, n := range cmd.Nodes {
		n.Since = c.now
		c.set(n)
	}
	for i := range c.Groups {
		c.groups[uint32(i)] = true
	}
	c.bootstrap, c.cluster = true, true
	return nil
}

func (cmd EnterNode) apply(c *change) error {
	n := cmd.Node
	if n.ID == 0 || n.Name == "" {
		return fmt.Errorf("%w: a node needs an id and a name", ErrBadRequest)
	}
	if err := n.Records.Check(c.Cluster.Writes()); err != nil {
		return fmt.Errorf("%w (node %s)", err, n.Name)
	}
	old, known := c.Nodes[n.ID]
	if old.State == Left || old.Superseded {
		return fmt.Errorf("%w: %s is %v", ErrGone, n.Name, old.State)
	}
	for _, o := range c.Nodes {
		if o.Name != n.Name || o.ID == n.ID || o.Superseded || o.State == Left {
			continue
		}
		if o.State != Down && o.State != Lost {
			return fmt.Errorf("%w: %s is node %d", ErrNameInUse, n.Name, o.ID)
		}
		o.State, o.Superseded, o.Since = Lost, true, c.now
		c.set(o)
	}
	n.State, n.Since, n.Drain, n.Reduce, n.Superseded = Joining, c.now, false, false, false
	if known {
		n.State, n.Since, n.Drain, n.Reduce = old.State, old.Since, old.Drain, old.Reduce
	}
	if n != old {
		c.set(n)
	}
	return nil
}

func (cmd MarkNode) apply(c *change) error {
	n, err := c.node(cmd.Node)
	if err != nil {
		return err
	}
	if n.State == Left || n.Superseded {
		return fmt.Errorf("%w: node %d", ErrGone, n.ID)
	}
	if cmd.To == Left && n.State != Draining {
		return fmt.Errorf("%w: node %d is no longer draining", ErrBadRequest, n.ID)
	}
	n.State, n.Since = cmd.To, c.now
	if n.State == Active && n.Drain {
		n.State = Draining
	}
	c.set(n)
	return nil
}

func (cmd DrainNode) apply(c *change) error {
	n, err := c.node(cmd.Node)
	if err != nil {
		return err
	}
	if n.State == Left {
		return fmt.Errorf("%w: node %d", ErrGone, n.ID)
	}
	n.Drain, n.Reduce = cmd.Drain, cmd.Drain && cmd.Reduce
	switch {
	case n.Drain && n.State == Active:
		n.State, n.Since = Draining, c.now
	case !n.Drain && n.State == Draining:
		n.State, n.Since = Active, c.now
	}
	c.set(n)
	return nil
}

func (cmd BeginMove) apply(c *change) error {
	g, err := c.group(cmd.Group)
	if err != nil {
		return err
	}
	if g.Move != nil {
		return fmt.Errorf("%w: group %d has a move in flight", ErrBadRequest, cmd.Group)
	}
	m := &Move{Add: slices.Clone(cmd.Promote), Remove: slices.Clone(cmd.Remove), Learner: cmd.Learner, Since: c.now}
	for _, id := range slices.Concat(cmd.Promote, cmd.Remove) {
		if r := g.find(id); r == nil || r.Voter && slices.Contains(cmd.Promote, id) {
			return fmt.Errorf("%w: group %d: replica %d", ErrBadRequest, cmd.Group, id)
		}
	}
	for _, node := range cmd.Nodes {
		if _, err := c.node(node); err != nil {
			return err
		}
		if g.replicaOn(node) != nil {
			return fmt.Errorf("%w: group %d has a replica on node %d", ErrBadRequest, cmd.Group, node)
		}
		g.Replicas = append(g.Replicas, Replica{ID: g.Next, Node: node})
		m.Add = append(m.Add, g.Next)
		g.Next++
	}
	g.Move = m
	return nil
}

func (cmd CancelMove) apply(c *change) error {
	g, err := c.group(cmd.Group)
	if err != nil {
		return err
	}
	if g.Move == nil {
		return fmt.Errorf("%w: group %d has no move", ErrBadRequest, cmd.Group)
	}
	for _, id := range cmd.Remove {
		if !slices.Contains(g.Move.Add, id) {
			return fmt.Errorf("%w: group %d: the move does not add replica %d", ErrBadRequest, cmd.Group, id)
		}
	}
	g.Move = &Move{Remove: slices.Clone(cmd.Remove), Since: c.now}
	return nil
}

func (cmd AdoptConfig) apply(c *change) error {
	g, err := c.group(cmd.Group)
	if err != nil {
		return err
	}
	if cmd.Term < g.Term {
		return fmt.Errorf("%w: group %d: term %d is over", ErrBadRequest, cmd.Group, cmd.Term)
	}
	var kept []Replica
	for _, r := range g.Replicas {
		r.Voter = slices.Contains(cmd.Voters, r.ID)
		if r.Voter || slices.Contains(cmd.Learners, r.ID) {
			kept = append(kept, r)
		}
	}
	for _, id := range cmd.Voters {
		if g.find(id) == nil {
			return fmt.Errorf("%w: group %d: voter %d was never listed", ErrBadRequest, cmd.Group, id)
		}
	}
	g.Replicas, g.Term, g.Move = kept, cmd.Term, nil
	return nil
}

func (cmd AdoptRecovered) apply(c *change) error {
	g, err := c.group(cmd.Group)
	if err != nil {
		return err
	}
	if cmd.Term < g.Term || cmd.Generation < g.Generation {
		return fmt.Errorf("%w: group %d: term %d of generation %d is over", ErrBadRequest, cmd.Group, cmd.Term, cmd.Generation)
	}
	*g = Group{Replicas: slices.Clone(cmd.Replicas), Next: max(g.Next, cmd.Next), Term: cmd.Term, Generation: cmd.Generation}
	if len(g.voters()) == 0 {
		return fmt.Errorf("%w: group %d without voters", ErrBadRequest, cmd.Group)
	}
	return nil
}

func (MarkComplete) apply(c *change) error {
	c.Cluster.Whole, c.cluster = true, true
	return nil
}

func (cmd RaiseRecords) apply(c *change) error {
	if cmd.Records <= c.Cluster.Writes() {
		return fmt.Errorf("%w: record version %d cannot follow version %d",
			ErrBadRequest, cmd.Records, c.Cluster.Writes())
	}
	for _, n := range c.Nodes {
		if n.State != Left && n.State != Lost && n.Records.Newest() < cmd.Records {
			return fmt.Errorf("%w: node %s does not support record version %d", ErrBadRequest, n.Name, cmd.Records)
		}
	}
	c.Cluster.Records, c.cluster = cmd.Records, true
	return nil
}

func (cmd SetCopies) apply(c *change) error {
	if cmd.Copies != minCopies && cmd.Copies != maxCopies {
		return fmt.Errorf("%w: a cluster cannot keep %d copies", ErrBadRequest, cmd.Copies)
	}
	c.Cluster.Copies, c.cluster = cmd.Copies, true
	return nil
}
