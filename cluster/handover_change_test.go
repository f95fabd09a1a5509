package cluster

import (
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// shrink begins a change from five members to three, which goes by way of a joint configuration.
func shrink(t *testing.T) (*script, func() bool) {
	t.Helper()
	s := newScript(t, &raftpb.ConfState{Voters: []uint64{1, 2, 3, 4, 5}})
	s.lead(1)
	if err := s.hosts[1].Change(1, Change{From: s.status(1).State.Conf, Remove: []uint64{4, 5}}); err != nil {
		t.Fatal(err)
	}
	return s, func() bool {
		conf := s.status(1).State.Conf
		return slices.Equal(conf.GetVoters(), []uint64{1, 2, 3}) && !isJoint(conf)
	}
}

// TestTransferDuringChange gives a leadership away at each moment of a change of the members. The leader is ahead of
// the others by as much as it can be. Both are over without waiting for any time-out.
func TestTransferDuringChange(t *testing.T) {
	for after := range 12 { // turns of the others
		s, changed := shrink(t)
		for turns := 0; turns < 100; turns++ {
			if turns == after {
				if err := s.hosts[1].Transfer(0, 2); err != nil {
					t.Fatal(err)
				}
			}
			for h := s.hosts[1]; h.Busy(); h.Wake(s.now) {
				s.turn(1, h)
			}
			for _, id := range s.order[1:] {
				if h := s.hosts[id]; h.Busy() {
					s.turn(id, h)
				}
			}
		}
		if s.open[2] == 0 || !changed() {
			t.Errorf("begun after %d turns: node %d leads, the change is over: %v", after, s.leader(), changed())
		}
	}
}

// TestChangeIsConcluded has a transfer fail that did not wait for the change any more. The leader still ends the
// change, though nobody writes.
func TestChangeIsConcluded(t *testing.T) {
	s, changed := shrink(t)
	s.lose = func(m Message) bool {
		slow := m.Raft.GetType() == raftpb.MsgAppResp && s.now < 1200*time.Millisecond
		return slow || m.Raft.GetType() == raftpb.MsgTimeoutNow
	}
	if err := s.hosts[1].Transfer(0, 2); err != nil {
		t.Fatal(err)
	}
	if !s.run(5*time.Second, changed) {
		t.Errorf("the configuration is still %v", s.status(1).State.Conf)
	}
	if s.open[1] == 0 {
		t.Error("node 1 does not lead any more")
	}
}
