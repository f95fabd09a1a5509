package cluster

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/test/testkit/wait"
)

// writer has node 1 of three lead, and returns what has it commit n entries, 10 ms apart.
func writer(t *testing.T) (s *script, write func(n int)) {
	s = newScript(t, &raftpb.ConfState{Voters: []uint64{1, 2, 3}})
	s.lead(1)
	seq := uint64(0)
	return s, func(n int) {
		for range n {
			seq++
			if err := s.hosts[1].Propose(0, s.open[1], seq, 0, puts(1, 1)); err != nil {
				t.Fatal(err)
			}
			s.run(10*time.Millisecond, func() bool { return false })
		}
	}
}

func (s *script) kept(id uint64) uint64 { return s.status(id).Last - s.status(id).State.Truncated }

func (s *script) levels() bool {
	return s.run(time.Second, func() bool { return s.status(3).State.Applied == s.status(1).Last })
}

func TestWhatAllMembersHaveIsDropped(t *testing.T) {
	s, write := writer(t)
	write(500)
	for _, id := range s.order {
		if kept := s.kept(id); kept > 64 {
			t.Errorf("node %d keeps %d entries that all have", id, kept)
		}
	}
	s.lose = func(m Message) bool { return m.To == 3 }
	write(500)
	if s.kept(1) < 500 || s.kept(2) < 500 {
		t.Errorf("a member lacks 500 entries, and the others keep %d and %d", s.kept(1), s.kept(2))
	}
	if s.lose = func(Message) bool { return false }; !s.levels() { // a snapshot would end the script
		t.Error("it does not catch up")
	}
}

func TestACommitTakesOneMessageToEachFollower(t *testing.T) {
	s, write := writer(t)
	appends := 0
	s.lose = func(m Message) bool {
		if m.Raft.GetType() == raftpb.MsgApp {
			appends++
		}
		return false
	}
	if write(100); appends != 2*100 {
		t.Errorf("100 commits take %d appends", appends)
	}
	if !s.levels() {
		t.Error("a follower does not learn of the last commit")
	}
}

func TestALostLastAppendIsSentAgain(t *testing.T) {
	s, write := writer(t)
	s.lose = func(m Message) bool { return m.To == 3 }
	write(1)
	if s.lose = func(Message) bool { return false }; !s.levels() {
		t.Error("the follower stays behind")
	}
}

func TestNoShardIsSentToANodeThatYields(t *testing.T) {
	s, write := writer(t)
	s.hosts[3].Yield(true)
	write(10)
	if err := s.hosts[1].Transfer(0, 3); !errors.Is(err, ErrNoTarget) {
		t.Errorf("to a node that is about to end: %v", err)
	}
	s.hosts[3].Yield(false)
	write(10)
	if err := s.hosts[1].Transfer(0, 3); err != nil || !s.run(time.Second, func() bool { return s.leader() == 3 }) {
		t.Errorf("to one that stays after all: %v, and %d leads", err, s.leader())
	}
}

func TestAFollowersRowsCanBeWaitedFor(t *testing.T) {
	c := newCluster(t, 3, 3, 1, nil).start()
	for i := range 10 {
		c.put(0, "k", fmt.Sprint(i))
		leader := c.leader(0)
		follower := c.nodes[leader.id%3]
		wait.Until(t, "the entry is there", func() bool {
			ahead, _ := leader.engine.Status(1)
			here, _ := follower.engine.Status(1)
			return here.Last >= ahead.Last
		})
		began := time.Now()
		if follower.engine.AwaitApplied(); follower.get(0, "k") != fmt.Sprint(i) && time.Since(began) < applyTimeout {
			t.Fatalf("it has %q, want %d", follower.get(0, "k"), i)
		}
	}
}

func TestAnIdleGroupDropsTheEndOfABurst(t *testing.T) {
	s, _ := writer(t)
	for seq := range uint64(3) {
		if err := s.hosts[1].Propose(0, s.open[1], seq+1, 0, puts(1, 500<<10)); err != nil {
			t.Fatal(err)
		}
	}
	if !s.levels() || !s.run(time.Second, func() bool { return s.kept(1)+s.kept(2)+s.kept(3) == 0 }) {
		t.Errorf("the logs keep %d, %d and %d entries", s.kept(1), s.kept(2), s.kept(3))
	}
}
