package cluster

import (
	"testing"
	"time"
)

func (s *script) unapplied(id uint64) uint64 { return s.status(1).Last - s.status(id).State.Applied }

// holdingWriter is like pulsingWriter, but node 2 has just applied a batch.
func holdingWriter(t *testing.T) (s *script, write func(n int)) {
	s, write = pulsingWriter(t)
	s.run(2*time.Second, func() bool { return s.hosts[2].sinceApply == 1 })
	return s, write
}

func TestFollowersApplyOnceASecond(t *testing.T) {
	s, write := holdingWriter(t)
	write(3)
	s.idle(500 * time.Millisecond)
	if s.unapplied(1) != 0 || s.unapplied(2) != 3 {
		t.Errorf("the leader holds %d entries and the follower %d, want 0 and 3", s.unapplied(1), s.unapplied(2))
	}
	s.idle(500 * time.Millisecond)
	if n := s.unapplied(2); n != 0 {
		t.Errorf("the follower holds %d entries after a second", n)
	}
}

func TestFollowersHoldFewEntries(t *testing.T) {
	s, write := holdingWriter(t)
	write(maxHeldEntries + 1)
	s.idle(400 * time.Millisecond)
	if n := s.unapplied(2); n != 0 {
		t.Errorf("the follower holds %d entries", n)
	}
}

func TestFollowersOfASilentLeaderHoldNothing(t *testing.T) {
	s, write := holdingWriter(t)
	write(1)
	s.idle(200 * time.Millisecond)
	s.isolateLeader()
	s.idle(500 * time.Millisecond)
	if s.unapplied(2) != 0 {
		t.Error("the follower holds an entry")
	}
}
