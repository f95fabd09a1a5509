package cluster

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// EntriesLost reports that this replica lacks entries that it has acknowledged to the leader, which means that the disk
// is an older copy. The process must exit, because the leader would keep counting those entries as replicated.
type EntriesLost struct {
	Group     uint32
	Last      uint64 // the last index of the local log
	Confirmed uint64 // an index that this replica has acknowledged
}

func (EntriesLost) event() {}

func (l EntriesLost) err() error {
	return &persistence.Error{Code: persistence.ErrOld, Text: fmt.Sprintf(
		"the directory is an older copy, such as a restored disk snapshot: group %d ends at entry %d, but this "+
			"node has acknowledged entry %d",
		l.Group, l.Last, l.Confirmed)}
}

// detectLostEntries emits EntriesLost and returns true if a heartbeat's commit index is beyond the local log. A leader
// never sends a commit index above what the receiver has acknowledged in that term.
func (g *group) detectLostEntries(m *raftpb.Message) bool {
	if m.GetType() != raftpb.MsgHeartbeat || m.GetCommit() <= g.log.last ||
		m.GetTerm() < g.raft.BasicStatus().GetTerm() {
		return false
	}
	g.host.nextEvents = append(g.host.nextEvents, EntriesLost{Group: g.id, Last: g.log.last, Confirmed: m.GetCommit()})
	g.host.markDirty(g)
	return true
}
