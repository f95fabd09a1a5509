package cluster

import (
	"sync"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

func TestSameConfWhileAReportIsEncoded(t *testing.T) {
	shared := &raftpb.ConfState{Voters: []uint64{1, 2, 3}}
	for _, tt := range []struct {
		other *raftpb.ConfState
		want  bool
	}{
		{&raftpb.ConfState{Voters: []uint64{3, 1, 2}}, true},
		{&raftpb.ConfState{Voters: []uint64{1, 2}, Learners: []uint64{3}}, false},
		{nil, false},
	} {
		var encoding sync.WaitGroup
		encoding.Go(func() { proto.Size(shared) })
		if SameConf(shared, tt.other) != tt.want || SameConf(tt.other, shared) != tt.want {
			t.Errorf("SameConf(%v, %v) is not %t in both orders", shared, tt.other, tt.want)
		}
		encoding.Wait()
	}
}
