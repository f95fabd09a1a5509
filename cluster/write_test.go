package cluster

import (
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
	"muster/test/testkit/wait"
)

// TestSlowDisks has all disks take 0.4 s for a write. Nobody loses a leadership over it, and what is proposed is
// committed.
func TestSlowDisks(t *testing.T) {
	s := newScript(t, &raftpb.ConfState{Voters: []uint64{1, 2, 3}})
	s.lead(1)
	s.sync = 400 * time.Millisecond
	term, leader := s.open[1], s.hosts[1]
	for seq := range uint64(50) {
		ops := []persistence.Op{{Key: []byte{byte(seq)}, Value: []byte("v")}}
		if err := leader.Propose(0, term, seq+1, 0, ops); err != nil {
			t.Fatal(err)
		}
		s.run(300*time.Millisecond, func() bool { return false })
	}
	rows := s.disks[1].group(1).rows
	if !s.run(3*time.Second, func() bool { return len(rows) == 50 }) {
		t.Errorf("%d of 50 are committed", len(rows))
	}
	if len(s.given) != 1 || s.open[1] != term {
		t.Errorf("%d leaders; node %d leads", len(s.given), s.leader())
	}
}

// TestWriteTakesLong holds up the writes of all nodes. Reads and pings are answered meanwhile; pings no more when a
// disk hangs.
func TestWriteTakesLong(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		var slow atomic.Bool
		gate := make(chan struct{})
		c := newCluster(t, 3, 3, 1, func(cfg *EngineConfig) {
			if cfg.Hang = time.Hour; hangs {
				cfg.Hang = 1
			}
			cfg.Failpoint = func(p Failpoint) bool {
				if p == BeforeAppend && slow.Load() {
					<-gate
				}
				return false
			}
		}).start()
		c.put(0, "before", "v")
		n := c.leader(0)
		slow.Store(true)
		ack, err := n.propose(0, "k", "v")
		if err != nil {
			t.Fatal(err)
		}
		pongs := make(chan bool, 1)
		ping := func() bool { // a Status is asked behind it, on the same goroutine
			n.engine.Ping(func() { pongs <- true })
			if _, err := n.engine.Status(1); err != nil {
				t.Fatal(err)
			}
			return len(pongs) > 0 && <-pongs
		}
		wait.Until(t, "a read is answered", func() bool {
			read := make(chan error, 1)
			n.engine.ReadIndex(0, func(err error) { read <- err })
			select {
			case err := <-read:
				return err == nil
			case <-time.After(time.Second):
				return false
			}
		})
		if answers := ping(); answers == hangs {
			t.Errorf("the disk hangs: %v, a ping is answered: %v", hangs, answers)
		}
		slow.Store(false)
		close(gate)
		if _, ok := <-ack; !ok {
			t.Error("the write was lost")
		}
		wait.Until(t, "a ping is answered", ping)
	}
}
