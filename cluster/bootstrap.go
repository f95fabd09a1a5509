package cluster

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// Bootstrap creates this store's replicas for a new cluster: group 0 and one group per shard, with members as the
// voters. The first leader's term is greater than at in Unix seconds. Every store of the cluster must be given the same
// members and time. Bootstrap fails if the store already has replicas (I7).
func Bootstrap(store *persistence.Store, shards int, members []persistence.Member, at time.Time) error {
	if groups, err := store.Groups(); err != nil || len(groups) > 0 {
		return fmt.Errorf("cluster: cannot bootstrap: the store already has %d replicas or cannot be read: %w",
			len(groups), err)
	}
	own := uint64(0)
	conf := &raftpb.ConfState{}
	for _, m := range members {
		conf.Voters = append(conf.Voters, m.Replica)
		if m.Node == store.Identity().Node {
			own = m.Replica
		}
	}
	if own == 0 {
		return fmt.Errorf("cluster: node %d is not one of the initial members", store.Identity().Node)
	}
	term := uint64(at.Unix())
	us := make([]persistence.Update, shards+1)
	for group := range us {
		us[group] = persistence.Update{
			Group: uint32(group),
			Hard:  &raftpb.HardState{Term: new(term), Vote: new(uint64(0)), Commit: new(uint64(1))},
			State: &persistence.State{
				Applied: 1, AppliedTerm: term, Truncated: 1, TruncatedTerm: term, // a new member needs a snapshot
				Conf: conf, Members: members, Replica: own, At: at.UnixMilli(), Generation: 1,
			},
		}
	}
	return store.Write(us, true)
}
