package node

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/api"
	"muster/persistence"
)

// ReplicasPath is where the HTTP API lists a node's replicas.
const ReplicasPath = "/v1/cluster/replicas"

// ReplicasDoc is the response of GET /v1/cluster/replicas: the replicas on this node. Replicas of a group that have the
// same generation and applied index have the same rows, and therefore the same hash.
type ReplicasDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Node     string       `json:"node"`
	Replicas []ReplicaDoc `json:"replicas" nullable:"false"`
}

// ReplicaDoc describes one replica in a ReplicasDoc.
type ReplicaDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Group      uint32   `json:"group" doc:"The Raft group: 0 is the meta group, and shard s is group s+1."`
	Replica    uint64   `json:"replica"`
	Voters     []uint64 `json:"voters" doc:"The IDs of the voting replicas, as of the applied index." nullable:"false"`
	Learners   []uint64 `json:"learners" doc:"The IDs of the non-voting replicas, as of the applied index." nullable:"false"`
	Generation uint64   `json:"generation"`
	Applied    uint64   `json:"applied" doc:"The index of the last log entry that was applied to the rows."`
	Rows       int64    `json:"rows"`
	Hash       string   `json:"hash" doc:"A hash of the rows at the applied index: 16 hexadecimal digits."`
}

type replicasRequest struct {
	Shard string `query:"shard" doc:"Return only this shard: 0 to 63, or meta. Defaults to all."`
}

// listReplicas answers GET /v1/cluster/replicas. It reads every row of the selected groups, so it serves only one
// request at a time.
func (n *Node) listReplicas(ctx context.Context, in *replicasRequest) (doc ReplicasDoc, err error) {
	if n.durable == nil {
		return doc, noDataError()
	}
	groups, err := n.selectGroups(in.Shard)
	if err != nil {
		return doc, api.Fail(wire.CodeBadRequest, 0, "%v", err)
	}
	if !n.hashing.TryLock() {
		return doc, api.Fail(wire.CodeBusy, 0, "another request is already reading the replicas; try again later")
	}
	defer n.hashing.Unlock()
	doc = ReplicasDoc{Node: n.cfg.NodeName, Replicas: []ReplicaDoc{}}
	for _, group := range groups {
		d, err := n.hashReplica(ctx, group)
		var e *persistence.Error
		if errors.As(err, &e) && e.Code == persistence.ErrNoGroup {
			continue // this node does not hold the group, or has just removed it
		}
		if err != nil {
			return doc, api.Fail(wire.CodeInternal, 0, "group %d: %v", group, err)
		}
		doc.Replicas = append(doc.Replicas, d)
	}
	return doc, nil
}

// selectGroups returns the Raft groups that ?shard= selects. It is a shard number, "meta", or empty for all local
// groups.
func (n *Node) selectGroups(shard string) ([]uint32, error) {
	switch shard {
	case "":
		return n.durable.Store.Groups()
	case "meta":
		return []uint32{0}, nil
	}
	number, err := strconv.ParseUint(shard, 10, 32)
	if err != nil || number >= link.Shards {
		return nil, fmt.Errorf("shard: use a number from 0 to %d, or meta", link.Shards-1)
	}
	return []uint32{uint32(number) + 1}, nil
}

// hashReplica describes and hashes a snapshot of one replica.
func (n *Node) hashReplica(ctx context.Context, group uint32) (ReplicaDoc, error) {
	snap, err := n.durable.Store.Snapshot(group)
	if err != nil {
		return ReplicaDoc{}, err
	}
	hash, rows, err := snap.Digest(ctx)
	if err = errors.Join(err, snap.Close()); err != nil {
		return ReplicaDoc{}, err
	}
	st := snap.State
	return ReplicaDoc{
		Group: group, Replica: st.Replica, Voters: append([]uint64{}, st.Conf.GetVoters()...),
		Learners:   append([]uint64{}, st.Conf.GetLearners()...),
		Generation: st.Generation, Applied: st.Applied, Rows: rows, Hash: fmt.Sprintf("%016x", hash),
	}, nil
}
