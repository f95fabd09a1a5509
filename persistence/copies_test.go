package persistence

import (
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// life is one process on a directory: it writes, says how far it came, and ends.
func life(t *testing.T, fs vfs.FS, dir string, start uint64, writes int) Mark {
	t.Helper()
	s := openOn(t, fs, dir)
	defer s.Close()
	if err := s.RecordStart(start); err != nil {
		t.Fatal(err)
	}
	return written(t, s, start, writes)
}

func written(t *testing.T, s *Store, start uint64, writes int) Mark {
	t.Helper()
	for i := range writes {
		err := s.Write([]Update{{Group: 1, State: &State{Replica: 1, Conf: voters(1)},
			Ops: []Op{put(fmt.Sprint(i), "x")}}}, true)
		if err != nil {
			t.Fatal(err)
		}
	}
	return Mark{Start: start, At: s.Synced()}
}

// holds compares a directory with marks of it, each in a process of its own.
func holds(t *testing.T, fs vfs.FS, dir string, marks map[Mark]bool) {
	t.Helper()
	for m, want := range marks {
		s := openOn(t, fs, dir)
		err := s.Compare(m, false, "n2")
		if (err == nil) != want || err != nil && (!hasCode(err, ErrOld) || s.Write(nil, true) == nil) {
			t.Errorf("%s with mark %v: %v", dir, m, err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

func clone(t *testing.T, fs vfs.FS, from, to string) {
	t.Helper()
	if ok, err := vfs.Clone(fs, fs, from, to); !ok || err != nil {
		t.Fatal(ok, err)
	}
}

// Of two copies of a directory each lacks what the other has written since, however much it has written itself.
func TestOlderCopy(t *testing.T) {
	fs := vfs.NewMem()
	first := life(t, fs, "data", 10, 3)
	clone(t, fs, "data", "night")
	second := life(t, fs, "data", 11, 3)
	third := life(t, fs, "data", 12, 0)
	other := life(t, fs, "night", 13, 50)
	holds(t, fs, "data", map[Mark]bool{{}: true, first: true, second: true, third: true, other: false})
	holds(t, fs, "night", map[Mark]bool{{}: true, first: true, second: false, third: false, other: true})
}

// A snapshot of a disk that is in use.
func TestCopyOfRunning(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs, "data")
	if err := s.RecordStart(10); err != nil {
		t.Fatal(err)
	}
	early := written(t, s, 10, 3)
	clone(t, fs, "data", "snapshot")
	late := written(t, s, 10, 1)
	holds(t, fs, "snapshot", map[Mark]bool{early: true, late: false})
	life(t, fs, "snapshot", 11, 50)
	holds(t, fs, "snapshot", map[Mark]bool{early: true, late: false})
}

// Two processes on copies of one directory: the second learns from others that the first one lives.
func TestSecondCopy(t *testing.T) {
	fs := vfs.NewMem()
	first := life(t, fs, "data", 10, 3)
	clone(t, fs, "data", "copy")
	s := openOn(t, fs, "copy")
	if err := s.Compare(first, true, "n2"); !hasCode(err, ErrCopied) || s.Err() != nil {
		t.Errorf("nothing is lacking: %v, %v", err, s.Err())
	}
	if err := s.Compare(first, false, "n2"); err != nil {
		t.Error("the first one has ended:", err)
	}
	first.At++
	if err := s.Compare(first, true, "n2"); !hasCode(err, ErrCopied) || !hasCode(s.Err(), ErrCopied) {
		t.Errorf("something is lacking: %v, %v", err, s.Err())
	}
}

// A directory of a version that listed no starts, and one with more than are kept.
func TestStartsNotListed(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs, "data")
	before := written(t, s, 1, 3)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	clone(t, fs, "data", "night")
	first := life(t, fs, "data", 2, 3)
	holds(t, fs, "data", map[Mark]bool{before: true, first: true})
	holds(t, fs, "night", map[Mark]bool{before: true, first: false})
	s = openOn(t, fs, "data")
	for i := range uint64(2 * maxStarts) {
		if err := s.RecordStart(100 + i); err != nil {
			t.Fatal(err)
		}
	}
	if n := len(s.copies.marks.Starts); n != maxStarts {
		t.Errorf("%d starts are kept", n)
	}
	if err := s.Compare(first, false, "n2"); err != nil {
		t.Error(err)
	}
}

// What is known of others outlives the process.
func TestPeers(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs, "data")
	for node := range uint64(maxPeers + 5) {
		s.SetPeer(node+1, Mark{Start: 9, At: node})
	}
	s.SetPeer(6, Mark{Start: 10, At: 77})
	if err := errors.Join(s.SaveMarks(), s.Close()); err != nil {
		t.Fatal(err)
	}
	s = openOn(t, fs, "data")
	for node, want := range map[uint64]Mark{1: {}, 5: {}, 6: {10, 77}, 7: {9, 6}, maxPeers + 5: {9, maxPeers + 4}} {
		if m := s.Peer(node); m != want {
			t.Errorf("node %d: %v, want %v", node, m, want)
		}
	}
}

// A power loss takes what was not synced, and the file that says how far the last sync reached. What others were told
// holds, and the next process tells no less.
func TestMarkAfterPowerLoss(t *testing.T) {
	disk := vfs.NewCrashableMem()
	s := openOn(t, disk, "data")
	if err := s.RecordStart(10); err != nil {
		t.Fatal(err)
	}
	told := written(t, s, 10, 3)
	if err := s.Write([]Update{{Group: 1, Ops: []Op{put("not synced", "x")}}}, false); err != nil {
		t.Fatal(err)
	}
	after := disk.CrashClone(vfs.CrashCloneCfg{})
	s = openOn(t, after, "data")
	if err := errors.Join(s.Compare(told, false, "n2"), s.RecordStart(11)); err != nil {
		t.Fatal(err)
	}
	if s.Synced() < told.At {
		t.Errorf("%d is told after a power loss, %v was before", s.Synced(), told)
	}
}
