package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
	"muster/test/testkit/virtualtime"
)

// TestSpare has members whose disks do not keep up. They store nothing that others lead, and cost no leadership.
func TestSpare(t *testing.T) {
	s := newScript(t, &raftpb.ConfState{Voters: []uint64{1, 2, 3}})
	s.lead(1)
	seq, term := uint64(0), s.open[1]
	propose := func(size int) error {
		seq++
		return s.hosts[1].Propose(0, term, seq, 0, []persistence.Op{
			{Key: []byte{byte(seq)}, Value: make([]byte, size)},
		})
	}
	rows := func(id uint64) int { return len(s.disks[id].group(1).rows) }
	pass := s.pass

	s.hosts[3].SpareDisk(true)
	for range 20 {
		if err := propose(100); err != nil {
			t.Fatal(err)
		}
		pass(200 * time.Millisecond)
	}
	if rows(1) != 20 || rows(2) != 20 || rows(3) != 0 {
		t.Errorf("%d, %d and %d rows: one member spares its disk", rows(1), rows(2), rows(3))
	}

	s.hosts[2].SpareDisk(true)
	var err error
	for range 100 {
		if err = propose(100_000); err != nil {
			seq--
			break
		}
		pass(50 * time.Millisecond)
	}
	if !errors.Is(err, ErrBusy) || rows(1) != 20 {
		t.Errorf("%v, %d rows: both others spare their disks", err, rows(1))
	}
	if pass(3 * time.Second); s.open[1] != term || len(s.given) != 1 {
		t.Errorf("%d leaders, node 1 leads in term %d, not %d", len(s.given), s.open[1], term)
	}

	s.hosts[2].SpareDisk(false)
	if !s.run(time.Second, func() bool { return rows(1) == int(seq) }) {
		t.Errorf("%d of %d rows when one keeps up again", rows(1), seq)
	}
	s.die(1)
	if !s.run(3*time.Second, func() bool { return s.leader() != 0 }) {
		t.Error("nobody is elected while one spares its disk")
	}
	s.hosts[3].SpareDisk(false)
	if !s.run(time.Second, func() bool { return rows(3) == int(seq) }) {
		t.Errorf("%d of %d rows in the end", rows(3), seq)
	}
}

// noCompaction is a disk on which Pebble flushes its memory, but compacts nothing while there is a gate.
type noCompaction struct {
	vfs.FS
	gate *chan struct{}
}

func (d noCompaction) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if gate := *d.gate; gate != nil && c == "pebble-compaction" {
		<-gate
	}
	return d.FS.Create(name, c)
}

// TestFollowerSpares has tables pile up on the disk of a follower. It stores no more before Pebble holds its writes up,
// still answers its leader, which needs it, and goes on when the disk has caught up.
func TestFollowerSpares(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, 3, 1, nil)
		gates := make([]chan struct{}, len(c.nodes))
		for i, n := range c.nodes {
			n.adjust = func(o *persistence.Options) { o.FS, o.Memtable = noCompaction{o.FS, &gates[i]}, 256<<10 }
		}
		c.start()
		leader := c.leader(0)
		slow, other := c.nodes[leader.id%3], c.nodes[(leader.id+1)%3]
		gate := make(chan struct{})
		gates[slow.id-1] = gate
		value := strings.Repeat("v", 48<<10)
		for i, stored := 0, true; stored; i++ {
			key := fmt.Sprint("k", i)
			c.put(0, key, value)
			time.Sleep(time.Second)
			if stored = slow.get(0, key) == value; i == 1000 {
				t.Fatal("the follower stores all")
			}
		}
		c.mesh.Isolate(other.id)
		waits, err := leader.propose(0, "last", value)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if len(waits) > 0 || !leader.isOpen(0) {
			t.Errorf("acknowledged: %d, led: %v", len(waits), leader.isOpen(0))
		}
		if times, took := slow.store.WriteStalls(); times > 0 || slow.store.Stalled() {
			t.Errorf("Pebble held its writes up %d times, for %v", times, took)
		}
		if !slow.engine.StoreBehind() || leader.engine.StoreBehind() {
			t.Error("only the follower's store must be reported as behind")
		}
		close(gate)
		if _, ok := <-waits; !ok || slow.get(0, "k0") != value {
			t.Error("it has not caught up")
		}
	})
}
