package meta

import (
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/cluster"
	"muster/persistence"
)

// Report describes a node and its replicas to the leader of group 0.
type Report struct {
	Node        uint64          `json:"node"`
	Incarnation uint64          `json:"incarnation"`
	Asked       time.Time       `json:"-"`                // when the report was requested, by the requester's clock
	Yields      bool            `json:"yields,omitempty"` // the node is yielding leadership
	Reason      string          `json:"reason,omitempty"` // why it is yielding
	Probation   bool            `json:"-"`                // set by the requester; see Config.OnProbation
	Replicas    []ReplicaReport `json:"replicas"`
	Packed      []byte          `json:"packed,omitempty"` // replaces Replicas on the wire; see pack.go
}

// ReplicaReport describes one replica. Its Conf has been synced to disk.
type ReplicaReport struct {
	Group      uint32               `json:"g"`
	ID         uint64               `json:"id"`
	Term       uint64               `json:"t"`
	Leader     uint64               `json:"l,omitempty"` // node ID
	Open       uint64               `json:"o,omitempty"` // the term in which it leads, or 0
	Applied    uint64               `json:"a,omitempty"`
	Generation uint64               `json:"n,omitempty"`
	Conf       *raftpb.ConfState    `json:"c"`
	Behind     map[uint64]uint64    `json:"b,omitempty"` // on the leader: replica → entries that it lacks
	CaughtUp   []uint64             `json:"u,omitempty"` // on the leader: learners that are ready for promotion
	Silent     []uint64             `json:"s,omitempty"` // on the leader: replicas that do not respond
	Members    []persistence.Member `json:"m,omitempty"` // on the leader: the nodes of the replicas in Conf

	Stale  []uint64 `json:"stale,omitempty"`  // on the leader: replicas that need a snapshot
	Bytes  uint64   `json:"bytes,omitempty"`  // on the leader: disk space of the group's rows
	Staged uint64   `json:"staged,omitempty"` // disk space of the part of a snapshot that has arrived

	appliedAt, stagedAt time.Time // when Applied and Staged last grew; see trackActivity
}

// Sizes measures groups on a node's disk. It is a *persistence.Store.
type Sizes interface {
	StoredBytes(group uint32) uint64
	StagedBytes(group uint32) uint64
}

// reportReplica describes a local replica. sizes may be nil.
func reportReplica(group uint32, s cluster.Status, sizes Sizes) ReplicaReport {
	r := ReplicaReport{
		Group: group, ID: s.State.Replica, Term: s.Term, Leader: s.Leader, Open: s.Open, Generation: s.State.Generation,
		Applied: s.State.Applied, Conf: s.State.Conf, Behind: s.Behind, CaughtUp: s.CaughtUp, Silent: s.Silent,
	}
	if sizes != nil {
		r.Staged = sizes.StagedBytes(group)
	}
	if s.Open == 0 {
		return r
	}
	r.Members = s.State.Members
	for _, id := range slices.Sorted(maps.Keys(s.Behind)) {
		if s.Last-s.Behind[id] < s.State.Truncated {
			r.Stale = append(r.Stale, id)
		}
	}
	if sizes != nil {
		r.Bytes = sizes.StoredBytes(group)
	}
	return r
}

// Order instructs a group's leader in a given term to change the configuration or transfer leadership.
type Order struct {
	Node   uint64          `json:"node"`
	Group  uint32          `json:"group"`
	Term   uint64          `json:"term"`
	Change *cluster.Change `json:"change,omitempty"`
	Lead   uint64          `json:"lead,omitempty"` // the node to transfer leadership to
}

func (Order) step() {}
