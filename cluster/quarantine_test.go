package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/test/testkit/wait"
)

func TestQuarantinedLeaderYieldsOnlyToHealthyVoter(t *testing.T) {
	s := newScript(t, &raftpb.ConfState{Voters: []uint64{1, 2, 3}})
	s.lead(1)
	s.hosts[2].Quarantine(true)
	s.hosts[3].Quarantine(true)
	s.run(time.Second, func() bool { return false })
	s.hosts[1].Quarantine(true)
	if s.run(5*time.Second, func() bool { return len(s.given) > 1 }) {
		t.Fatal("the leadership moved between quarantined nodes")
	}
	s.hosts[3].Quarantine(false)
	if !s.run(time.Second, func() bool { return s.leader() == 3 }) {
		t.Fatalf("node %d leads, want the healthy node 3", s.leader())
	}
}

func TestProbesFindHungDiskOfIdleNode(t *testing.T) {
	var hangs, hung atomic.Bool
	disk, repair := context.WithCancel(t.Context())
	defer repair()
	engine := newCluster(t, 1, 1, 1, func(cfg *EngineConfig) {
		cfg.Failpoint = func(p Failpoint) bool {
			if p == BeforeAppend && hangs.Load() {
				hung.Store(true)
				<-disk.Done()
			}
			return false
		}
	}).start().leader(0).engine
	probe := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		return engine.ProbeDisk(ctx)
	}
	hangs.Store(true)
	wait.Until(t, "a probe reaches the disk", func() bool { return probe() != nil && hung.Load() })
	if err := engine.ProbeLoop(t.Context()); err != nil {
		t.Errorf("ProbeLoop with a hung disk: %v", err)
	}
	if err := probe(); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("ProbeDisk with a hung disk: %v", err)
	}
	repair()
	wait.Until(t, "a probe succeeds", func() bool { return probe() == nil })
}
