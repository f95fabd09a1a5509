package cluster

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

const (
	termLeap    = 1 << 20 // more than any remnant of the old group can reach by elections
	replicaLeap = 1 << 20 // more than any replica ID that is already planned
)

// Errors of Recover.
var (
	ErrEmpty = errors.New("cluster: the replica is empty and is waiting for its first snapshot")
	ErrSole  = errors.New("cluster: the replica is already the only voter")
)

// recoveryKey is the key prefix, within a group, of the records that Recover writes. No table of rows uses it.
const recoveryKey = "\x00recovered"

// Recovery records that a group was recovered from one surviving replica.
type Recovery struct {
	Group      uint32   `json:"group"`
	At         int64    `json:"at"` // Unix ms
	Node       uint64   `json:"node"`
	Replica    uint64   `json:"replica"` // the new replica ID
	Was        uint64   `json:"was"`     // the previous replica ID
	Voters     []uint64 `json:"voters"`  // replica IDs of the previous voters
	Applied    uint64   `json:"applied"` // the applied index
	Last       uint64   `json:"last"`    // the last index; all entries up to it will commit
	WasTerm    uint64   `json:"was_term"`
	Term       uint64   `json:"term"`
	Generation uint64   `json:"generation"` // the new generation
}

// Recover makes this store's replica the only member of its group, after the permanent loss of a majority of the
// voters. Writes that only the lost replicas stored are lost. Nothing else may use the data directory: the open store
// locks out other processes, and the caller must not have started an Engine on it.
//
// The replica gets an ID that no old message addresses, a term that no old election reaches, and a new generation,
// which is part of every stream's epoch. It keeps its log, except for unapplied configuration changes. The old group's
// other replicas must never run again; the meta group has them destroyed.
//
// Recover returns ErrEmpty if the replica never received a snapshot, and ErrSole if it is already the only voter.
func Recover(store *persistence.Store, group uint32, at time.Time) (Recovery, error) {
	hard, state, _, last, err := store.Load(group)
	if err != nil {
		return Recovery{}, fmt.Errorf("cluster: group %d: %w", group, err)
	}
	conf := state.Conf
	switch {
	case state.Applied == 0:
		return Recovery{}, fmt.Errorf("group %d: replica %d: %w", group, state.Replica, ErrEmpty)
	case len(conf.GetVoters()) == 1 && conf.GetVoters()[0] == state.Replica && !isJoint(conf):
		return Recovery{}, fmt.Errorf("group %d: replica %d: %w", group, state.Replica, ErrSole)
	}
	entries, err := survivingLog(store, group, state.Applied, last)
	if err != nil {
		return Recovery{}, fmt.Errorf("cluster: group %d: %w", group, err)
	}
	r := Recovery{
		Group: group, At: at.UnixMilli(), Node: store.Identity().Node,
		Replica: highestReplicaID(&state) + replicaLeap, Was: state.Replica, Voters: conf.GetVoters(),
		Applied: state.Applied, Last: last, WasTerm: hard.GetTerm(), Term: max(hard.GetTerm()+termLeap, uint64(at.Unix())), Generation: persistence.NextGeneration(state.Generation, at),
	}
	record, err := json.Marshal(r)
	if err != nil {
		return Recovery{}, err
	}
	state.Replica, state.Generation = r.Replica, r.Generation
	state.Conf = &raftpb.ConfState{Voters: []uint64{r.Replica}}
	state.Members = []persistence.Member{{Replica: r.Replica, Node: r.Node}}
	return r, store.Write([]persistence.Update{{
		Group: group, Entries: entries, State: &state,
		Hard: &raftpb.HardState{Term: new(r.Term), Vote: new(uint64(0)), Commit: new(max(hard.GetCommit(), state.Applied))},
		Ops:  []persistence.Op{{Key: binary.BigEndian.AppendUint64([]byte(recoveryKey), r.Generation), Value: record}},
	}}, true)
}

// survivingLog returns the entries after applied, with configuration changes replaced by empty entries. That changes
// the rolling hash, so it also removes the old leader's checkpoints.
func survivingLog(store *persistence.Store, group uint32, applied, last uint64) ([]*raftpb.Entry, error) {
	if last == applied {
		return nil, nil
	}
	entries, err := store.Entries(group, applied+1, last+1, 1<<62)
	if err != nil {
		return nil, err
	}
	for i, e := range entries {
		entries[i] = &raftpb.Entry{Index: e.Index, Term: e.Term}
		if e.GetType() != raftpb.EntryNormal || len(e.GetData()) == 0 {
			continue
		}
		c, err := decodeCommand(e.GetData())
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", e.GetIndex(), err)
		}
		c.checkpoint = checkpoint{}
		entries[i].Data = c.encode()
	}
	return entries, nil
}

// highestReplicaID returns the largest replica ID that the state records.
func highestReplicaID(s *persistence.State) uint64 {
	id := s.Replica
	for _, m := range s.Members {
		id = max(id, m.Replica)
	}
	return id
}

// Recoveries returns a group's recovery records, oldest first.
func Recoveries(store *persistence.Store, group uint32) (all []Recovery, err error) {
	var bad error
	err = store.Scan(group-1, []byte(recoveryKey), []byte(recoveryKey+"\xff\xff\xff\xff\xff\xff\xff\xff\xff"), func(_, value []byte) bool {
		var r Recovery
		bad = json.Unmarshal(value, &r)
		all = append(all, r)
		return bad == nil
	})
	if err == nil {
		err = bad
	}
	return all, err
}
