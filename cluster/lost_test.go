package cluster

import (
	"errors"
	"slices"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// A leader whose follower got an older copy of its disk counts on entries that are not there any more.
func TestLackingWhatWasConfirmed(t *testing.T) {
	s := newStand(t, 3, HostConfig{})
	s.settle()
	st, err := s.host.Status(1)
	if err != nil {
		t.Fatal(err)
	}
	beat := func(term, commit uint64) []Event {
		s.host.Receive(2, 1, &raftpb.Message{
			Type: raftpb.MsgHeartbeat.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: &term, Commit: &commit,
		})
		return slices.DeleteFunc(s.settle(), func(e Event) bool { _, ok := e.(EntriesLost); return !ok })
	}
	if es := beat(st.Term+1, st.Last); len(es) > 0 {
		t.Errorf("a leader that counts on what is there: %v", es)
	}
	if es := beat(st.Term, st.Last+7); len(es) > 0 {
		t.Errorf("a leader that was deposed: %v", es)
	}
	es := beat(st.Term+1, st.Last+7)
	if want := (EntriesLost{Group: 1, Last: st.Last, Confirmed: st.Last + 7}); len(es) != 1 || es[0] != want {
		t.Fatalf("%v, want %v", es, want)
	}
	if err := es[0].(EntriesLost).err(); !errors.Is(err, persistence.ErrOld) {
		t.Error(err)
	}
}
