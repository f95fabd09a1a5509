package persistence

import (
	"bytes"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"muster/test/testkit/wait"
)

// gated is a file system on which no table can be written while the gate is shut.
type gated struct {
	vfs.FS
	gate *sync.RWMutex
}

func (g gated) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasSuffix(name, ".sst") && !strings.Contains(name, stagedDir) {
		g.gate.RLock()
		defer g.gate.RUnlock()
	}
	return g.FS.Create(name, c)
}

// TestBehind writes faster than the disk takes it: the store says so while it still takes writes, and no more when the
// disk has caught up.
func TestBehind(t *testing.T) {
	var gate sync.RWMutex
	o := small(gated{vfs.NewMem(), &gate})
	o.Memtable = 1 << 20
	s, err := Open("data", o)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for range 5 { // small ones, as a new store has them
		if _, err := s.db.AsyncFlush(); err != nil {
			t.Fatal(err)
		}
	}
	if behind, _ := s.Behind(); behind {
		t.Error("behind at the start")
	}
	gate.Lock()
	value := make([]byte, 64<<10)
	written := 0
	for behind := false; !behind; written++ {
		if written > 1000 {
			gate.Unlock()
			t.Fatal("never behind")
		}
		if err := s.db.Set([]byte{'x', byte(written)}, value, nil); err != nil {
			t.Fatal(err)
		}
		var far bool
		if behind, far = s.Behind(); far && !behind {
			t.Fatal("far behind before it was behind")
		}
	}
	if times, _ := s.WriteStalls(); times > 0 || s.Stalled() {
		t.Errorf("writes were held up before the store was behind")
	}
	done := make(chan error, 1)
	go func() {
		for range 100 {
			if err := s.db.Set([]byte("y"), value, nil); err != nil {
				done <- err
				return
			}
		}
		done <- nil
	}()
	wait.Until(t, "writes to be held up", s.Stalled)
	gate.Unlock()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the disk to catch up", func() bool { behind, far := s.Behind(); return !behind && !far })
	if times, took := s.WriteStalls(); times == 0 || took == 0 || s.Stalled() {
		t.Errorf("held up %d times, for %v", times, took)
	}
}

// A core takes two snapshots at a time when another one is drained. Commands must go on meanwhile.
func TestSnapshotsPutNoStoreBehind(t *testing.T) {
	var gate sync.RWMutex
	src, s := openMem(t), openOn(t, gated{vfs.NewMem(), &gate}, "data")
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	gate.Lock()
	defer gate.Unlock()
	for group := uint32(1); group <= 2; group++ {
		seeded(t, src, group, 10, 20)
		seeded(t, s, group, 10, 10)
		staged, err := s.Receive(bytes.NewReader(send(t, src, group)))
		if err == nil {
			err = s.Ingest(staged, 50, 0, 5)
		}
		if behind, _ := s.Behind(); behind || err != nil {
			t.Fatalf("after %d snapshots: behind %v, %v", group, behind, err)
		}
	}
}

// noCompactions is a file system that takes flushes, and compactions only while the gate is open.
type noCompactions gated

func (g noCompactions) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if c == "pebble-compaction" {
		return gated(g).Create(name, c)
	}
	return g.FS.Create(name, c)
}

// A drain sends a core one snapshot after the other. They wait for compactions before commands would have to.
func TestSnapshotsYieldToCompactions(t *testing.T) {
	var gate sync.RWMutex
	src, s := openMem(t), openOn(t, noCompactions{vfs.NewMem(), &gate}, "data")
	gate.Lock()
	defer gate.Unlock()
	for group := uint32(1); group < 64; group++ {
		seeded(t, src, group, 10, 20)
		seeded(t, s, 0, 10, 10) // a group that is written to meanwhile
		seeded(t, s, group, 10, 10)
		begin := time.Now()
		staged, err := s.Receive(bytes.NewReader(send(t, src, group)))
		waited := time.Since(begin)
		if err == nil {
			err = s.Ingest(staged, 50, 0, 5)
		}
		if err == nil {
			err = s.db.Flush()
		}
		if behind, _ := s.Behind(); behind || err != nil {
			t.Fatalf("after %d snapshots, of which none has waited: behind %v, %v", group, behind, err)
		}
		if waited >= maxSnapshotDelay {
			return
		}
	}
	t.Fatal("level 0 has never been deep")
}
