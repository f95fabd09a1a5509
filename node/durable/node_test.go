package durable

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"

	"muster/cluster"
	"muster/persistence"
)

// TestBornOnce: a node that gave birth to a cluster and was drained starts again, without replicas.
func TestBornOnce(t *testing.T) {
	cfg := Config{Dir: "d", Store: persistence.Options{FS: vfs.NewMem(), Create: &persistence.Identity{Node: 1}}}
	open := func() (*Node, []uint32) {
		t.Helper()
		n, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		groups, err := n.Store.Groups()
		if err != nil {
			t.Fatal(err)
		}
		return n, groups
	}
	n, groups := open()
	if len(groups) == 0 {
		t.Fatal("nothing was born")
	}
	var drained []persistence.Update
	for _, g := range groups {
		drained = append(drained, persistence.Update{Group: g, Destroy: 2})
	}
	if err := n.Store.Write(drained, true); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n, groups = open()
	if len(groups) > 0 {
		t.Errorf("%d groups were born again", len(groups))
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
}

// A learner that is still filled is no lag.
func TestLag(t *testing.T) {
	group := func(behind map[uint64]uint64) cluster.Status {
		return cluster.Status{State: persistence.State{Conf: &raftpb.ConfState{Voters: []uint64{1, 2}, Learners: []uint64{3}}}, Behind: behind}
	}
	if n := maxLag(map[uint32]cluster.Status{0: group(map[uint64]uint64{1: 0, 2: 7, 3: 900}), 1: group(map[uint64]uint64{1: 0, 2: 5}), 2: group(nil)}); n != 7 {
		t.Error(n)
	}
}
