package meta

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/internal/release"
)

// NodeState is a node's stage in its life cycle.
type NodeState uint8

// A node is Joining until its first report, and then Active. An operator can make it Draining, and it has Left once it
// is empty. It is Down after 10 s without a report, and Lost after 5 more minutes or when an operator removes it. Lost
// nodes have their replicas replaced. A lost node can return unless another has taken its name, but one that has left
// cannot.
const (
	Joining NodeState = iota + 1
	Active
	Draining
	Down
	Lost
	Left
)

func (s NodeState) String() string {
	if s == 0 || int(s) > len(stateNames) {
		return "unknown"
	}
	return stateNames[s-1]
}

// running reports whether the node has joined and keeps reporting.
func (s NodeState) running() bool { return s == Active || s == Draining }

var stateNames = [...]string{"joining", "active", "draining", "down", "lost", "left"}

// Node is the record of a core node.
type Node struct {
	ID          uint64    `json:"id"` // random, never 0, never reused
	Name        string    `json:"name"`
	Zone        string    `json:"zone,omitempty"`
	Version     string    `json:"version,omitempty"`
	Gossip      string    `json:"gossip,omitempty"` // host:port, as are the next two
	Actor       string    `json:"actor,omitempty"`
	Raft        string    `json:"raft,omitempty"`
	Incarnation uint64    `json:"incarnation,omitempty"` // when its process started, in Unix ns
	State       NodeState `json:"state"`
	Since       int64     `json:"since"`                // when State last changed, in Unix ms
	Drain       bool      `json:"drain,omitempty"`      // an operator is draining it; persists while it is Down
	Reduce      bool      `json:"reduce,omitempty"`     // the drain may lower the number of voters
	Superseded  bool      `json:"superseded,omitempty"` // lost, and another node has its name
	Records     Versions  `json:"records,omitzero"`
}

// Replica is the record of one member of a group.
type Replica struct {
	ID    uint64 `json:"id"` // never reused in its group
	Node  uint64 `json:"node"`
	Voter bool   `json:"voter"`
}

// Move changes a group's configuration.
type Move struct {
	Add     []uint64 `json:"add,omitempty"`     // replica IDs, listed as learners until the move ends
	Remove  []uint64 `json:"remove,omitempty"`  // replica IDs
	Learner bool     `json:"learner,omitempty"` // the replicas in Add are not promoted
	Since   int64    `json:"since"`             // Unix ms
}

// Group records the replicas of a shard or of group 0.
type Group struct {
	Replicas []Replica `json:"replicas"`
	Next     uint64    `json:"next"` // the next unassigned replica ID
	Term     uint64    `json:"term"` // the term of the last adopted configuration
	Move     *Move     `json:"move,omitempty"`

	Generation uint64 `json:"generation,omitempty"` // cluster.Recover raises it
}

// Versions holds the oldest and the newest record version of a cluster that a build can join; see
// release.Level.Records. Release 0.1 leaves both 0, which means 1.
type Versions [2]uint8

// Newest returns the newest version.
func (v Versions) Newest() uint8 { return max(v[1], 1) }

// Check returns ErrVersion if a build is too old for a cluster that writes a record version. No cluster is too old for
// a build, which migrates its data.
func (v Versions) Check(written uint8) error {
	if written > v.Newest() {
		return fmt.Errorf("%w: the cluster has been upgraded to release %v, which cannot be undone; install that "+
			"release", ErrVersion, release.Level(written))
	}
	return nil
}

// Cluster holds the cluster's properties. Only Whole, Records and Copies change after the bootstrap.
type Cluster struct {
	ID     string    `json:"id"`
	Born   time.Time `json:"born"`
	Shards int       `json:"shards"`
	Expect int       `json:"expect,omitempty"` // the value of --expect at the bootstrap
	Whole  bool      `json:"whole,omitempty"`  // set for good once every shard has had min(Expect, 3) voters

	Records uint8 `json:"records,omitempty"` // determines the cluster level, and only rises; 0 means 1
	Copies  int   `json:"copies,omitempty"`  // the operator's choice of voters per shard; 0 means 3; requires level 0.6
}

// ChosenCopies returns how many voters each shard should have, if the nodes allow it.
func (c *Cluster) ChosenCopies() int { return max(c.Copies, minCopies) }

// Writes returns the record version that all nodes write.
func (c *Cluster) Writes() uint8 { return max(c.Records, 1) }

// State is the content of group 0's rows. Groups[0] is group 0, and Groups[s+1] is shard s.
type State struct {
	Cluster Cluster
	Nodes   map[uint64]Node
	Groups  []Group

	Requests []string // the IDs of the operators' latest requests, oldest first
}

// Exists reports whether a cluster is recorded.
func (s *State) Exists() bool { return s.Cluster.ID != "" }

// Clone returns a copy that commands can modify without affecting s.
func (s *State) Clone() State {
	c := State{Cluster: s.Cluster, Nodes: maps.Clone(s.Nodes), Groups: slices.Clone(s.Groups)}
	c.Requests = slices.Clone(s.Requests)
	for i, g := range c.Groups {
		c.Groups[i].Replicas = slices.Clone(g.Replicas)
	}
	return c
}

// Holds returns the replicas that are assigned to a node, as a map from group to replica ID.
func (s *State) Holds(node uint64) map[uint32]uint64 {
	held := map[uint32]uint64{}
	for i, g := range s.Groups {
		for _, r := range g.Replicas {
			if r.Node == node {
				held[uint32(i)] = max(held[uint32(i)], r.ID)
			}
		}
	}
	return held
}

// Find returns the newest node with this name that is not superseded.
func (s *State) Find(name string) (Node, bool) {
	var found Node
	for _, n := range s.Nodes {
		if n.Name == name && !n.Superseded && (found.ID == 0 || found.Since < n.Since || found.Since == n.Since && found.ID < n.ID) {
			found = n
		}
	}
	return found, found.ID != 0
}

func (g *Group) find(id uint64) *Replica {
	for i := range g.Replicas {
		if g.Replicas[i].ID == id {
			return &g.Replicas[i]
		}
	}
	return nil
}

func (g *Group) replicaOn(node uint64) *Replica {
	for i := range g.Replicas {
		if g.Replicas[i].Node == node {
			return &g.Replicas[i]
		}
	}
	return nil
}

func (g *Group) voters() (ids []uint64) {
	for _, r := range g.Replicas {
		if r.Voter {
			ids = append(ids, r.ID)
		}
	}
	return ids
}
