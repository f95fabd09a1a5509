package meta

import (
	"reflect"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"muster/cluster"
	"muster/persistence"
)

func TestPackedReportKeepsEveryField(t *testing.T) {
	full := ReplicaReport{
		Group: 1, ID: 2, Term: 3, Leader: 1 << 63, Open: 5, Applied: 6, Generation: 7, Bytes: 8, Staged: 9,
		Conf:   &raftpb.ConfState{Voters: []uint64{1, 2}, VotersOutgoing: []uint64{3}, AutoLeave: new(true)},
		Behind: map[uint64]uint64{1: 0, 2: 10}, Members: []persistence.Member{{Replica: 1, Node: 11}},
		CaughtUp: []uint64{12}, Silent: []uint64{13, 14}, Stale: []uint64{15},
	}
	for field, value := range reflect.ValueOf(full).Fields() {
		if field.IsExported() && value.IsZero() {
			t.Errorf("this test does not set %s", field.Name)
		}
	}
	sent := []ReplicaReport{full, {Group: 2}, {Group: 3, Conf: &raftpb.ConfState{}}}
	encoded := packReplicas(sent)
	got, err := unpackReplicas(encoded)
	if err != nil || len(got) != len(sent) {
		t.Fatalf("%d replicas: %v", len(got), err)
	}
	for i, want := range sent {
		sameConf := proto.Equal(got[i].Conf, want.Conf)
		got[i].Conf = want.Conf
		if !sameConf || !reflect.DeepEqual(got[i], want) {
			t.Errorf("got %+v, want %+v; same configuration: %v", got[i], want, sameConf)
		}
	}
	for size := range encoded {
		if _, err := unpackReplicas(encoded[:size]); err == nil {
			t.Errorf("the first %d of %d bytes were accepted", size, len(encoded))
		}
	}
}

// followerEngine is an Engine that follows in all groups. It can only report.
type followerEngine struct{ Engine }

func (followerEngine) YieldReason() string { return "" }

func (followerEngine) Statuses() (map[uint32]cluster.Status, error) {
	all := map[uint32]cluster.Status{}
	for group := range uint32(65) {
		state := persistence.State{Replica: 2, Applied: 1000, Conf: &raftpb.ConfState{Voters: []uint64{1, 2, 3}}}
		all[group] = cluster.Status{Term: 1_700_000_000, Leader: 1 << 63, State: state}
	}
	return all, nil
}

func TestReportsArePacked(t *testing.T) {
	a := &Agent{cfg: Config{Now: time.Now, OnNodes: func(Cluster, []Node) {}}, engine: followerEngine{}}
	request := marshal(clusterTable{})
	response, _ := a.Handle(t.Context(), methodReport, 2, request)
	var r Report
	if err := decodeAnswer(response, &r); err != nil {
		t.Fatal(err)
	}
	if len(r.Replicas) > 0 || len(response) > 3500 {
		t.Errorf("%d bytes, with %d replicas in JSON", len(response), len(r.Replicas))
	}
	if err := r.unpack(); err != nil || len(r.Replicas) != 65 {
		t.Errorf("%d replicas: %v", len(r.Replicas), err)
	}
}
