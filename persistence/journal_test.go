package persistence

import (
	"bytes"
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"

	"muster/internal/release"
)

const journaledRows = 4000

// journaled is a replica of group 1 that keeps a journal.
type journaled struct {
	*Store
	t     *testing.T
	disk  *vfs.MemFS
	state State
}

func newJournaled(t *testing.T, replica uint64) *journaled {
	r := &journaled{t: t, disk: vfs.NewCrashableMem()}
	r.open()
	t.Cleanup(func() { _ = r.Close() })
	r.check(r.RaiseFormat(release.V05))
	r.state = State{Applied: 900, AppliedTerm: 3, Truncated: 900, TruncatedTerm: 3, Replica: replica, At: 900}
	r.check(r.Write([]Update{{Group: 1, State: &r.state}}, false))
	rng := randSource()
	var ops []Op
	for i := range journaledRows {
		ops = append(ops, put(historyKey(i), noise(rng, 500)))
	}
	r.apply(1, ops...)
	return r
}

func (r *journaled) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *journaled) open() {
	o := small(r.disk)
	o.Create = &Identity{Cluster: "journaled", Node: 1}
	o.Journal = true
	var err error
	r.Store, err = Open("data", o)
	r.check(err)
}

func (r *journaled) restart() {
	r.check(r.Close())
	r.open()
}

// crash restarts with the given share of the unsynced data.
func (r *journaled) crash(percent int) {
	disk := r.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: randSource()})
	r.check(r.Close())
	r.disk = disk
	r.open()
}

// apply writes the ops of the next entries together. Each entry takes one millisecond.
func (r *journaled) apply(entries int, ops ...Op) {
	u := Update{Group: 1, Ops: ops, State: &r.state}
	for range entries {
		r.state.Applied++
		r.state.At++
		u.Entries = append(u.Entries, &raftpb.Entry{Index: new(r.state.Applied), Term: new(uint64(3))})
	}
	r.check(r.Write([]Update{u}, true))
}

// scatteredChanges touch 40 chunks, which hold about 700 KB.
func scatteredChanges(offset int) (ops []Op) {
	for i := offset; i < journaledRows; i += 200 {
		ops = append(ops, put(historyKey(i), "new"), delRange(historyKey(i+100), historyKey(i+102)))
	}
	return ops
}

// journaledChain is a chain of backups that any replica can extend.
type journaledChain struct {
	files [][]byte
	base  *Manifest
}

// extend adds a backup, checks that the chain has the replica's rows, and reports whether the backup is small.
func (c *journaledChain) extend(r *journaled) (patched bool) {
	r.t.Helper()
	var file []byte
	file, c.base = scheduledBackup(r.t, r.Store, BackupPlan{Base: c.base, Groups: []uint32{1}}, func() {})
	c.files = append(c.files, file)
	if !maps.Equal(chainRows(r.t, c.files...), rowsOf(r.t, r.Store)) {
		r.t.Fatalf("a chain of %d files differs from the store", len(c.files))
	}
	return len(file) < 20_000
}

func TestIncrementIsSmallIfTheJournalIsComplete(t *testing.T) {
	for name, c := range map[string]struct {
		interrupt func(r *journaled)
		patched   bool
	}{
		"restart": {(*journaled).restart, true},
		"kill":    {func(r *journaled) { r.crash(100) }, true},
		"second file": {func(r *journaled) {
			r.apply(1, del(strings.Repeat("x", journalFileBytes)))
			r.apply(1)
			r.restart()
		}, true},
		"power loss": {func(r *journaled) { r.crash(0) }, false},
		"torn frame": {func(r *journaled) {
			r.apply(1, del(historyKey(50)))
			_, err := r.journal.file.WriteAt([]byte("torn"), r.journal.size-8)
			r.check(err)
			r.restart()
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newJournaled(t, 5)
			var chain journaledChain
			chain.extend(r)
			r.apply(1, scatteredChanges(0)...)
			c.interrupt(r)
			r.apply(1, scatteredChanges(1)...)
			if patched := chain.extend(r); patched != c.patched {
				t.Errorf("the increment has %d bytes", len(chain.files[1]))
			}
			r.apply(1, scatteredChanges(10)...)
			r.restart()
			if !chain.extend(r) {
				t.Errorf("the next increment has %d bytes", len(chain.files[2]))
			}
		})
	}
}

// The follower applies the entries before and after the leader's backup together.
func TestIncrementIsSmallOnAnotherReplica(t *testing.T) {
	leader, follower := newJournaled(t, 5), newJournaled(t, 6)
	var chain journaledChain
	for round := range 3 {
		leader.apply(1, scatteredChanges(10*round)...)
		if !chain.extend(leader) && round > 0 {
			t.Errorf("round %d: the leader's increment is large", round)
		}
		leader.apply(1, scatteredChanges(10*round+2)...)
		follower.apply(2, append(scatteredChanges(10*round), scatteredChanges(10*round+2)...)...)
		if !chain.extend(follower) {
			t.Errorf("round %d: the follower's increment is large", round)
		}
	}
}

func TestRemotePartIsPatchedFromTheJournal(t *testing.T) {
	r := newJournaled(t, 5)
	var chain journaledChain
	chain.extend(r)
	r.apply(1, scatteredChanges(0)...)
	r.restart()
	groups := []uint32{1}
	part, _ := scheduledBackup(t, r.Store, BackupPlan{Base: chain.base.Select(groups), Groups: groups}, func() {})
	remote := []RemotePart{{Groups: groups, Stream: bytes.NewReader(part)}}
	file, _ := scheduledBackup(t, r.Store, BackupPlan{Base: chain.base, Remote: remote}, func() {})
	if len(file) > 20_000 || !maps.Equal(chainRows(t, chain.files[0], file), rowsOf(t, r.Store)) {
		t.Errorf("the increment has %d bytes, or other rows than the store", len(file))
	}
}

func TestJournalPatchesFollowRandomChanges(t *testing.T) {
	replicas := []*journaled{newJournaled(t, 5), newJournaled(t, 6)}
	rng := randSource()
	var chain journaledChain
	for range 16 {
		for range 1 + rng.IntN(1<<rng.IntN(10)) {
			op := randomChange(rng, journaledRows)
			replicas[0].apply(1, op)
			replicas[1].apply(1, op)
		}
		r := replicas[rng.IntN(2)]
		if rng.IntN(2) == 0 {
			r.crash(100)
		}
		chain.extend(r)
	}
}

// The base has writes that the journal of a rolled back disk never saw.
func TestJournalOfAnotherHistoryIsIgnored(t *testing.T) {
	for _, batches := range [][]int{{1, 1}, {2}} {
		r, rolledBack := newJournaled(t, 5), newJournaled(t, 5)
		var chain journaledChain
		r.apply(1, scatteredChanges(0)...)
		chain.extend(r)
		rolledBack.state.At += 1000
		for _, entries := range batches {
			rolledBack.apply(entries, scatteredChanges(5)...)
		}
		chain.extend(rolledBack)
	}
}

func TestPurgeRemovesTheJournal(t *testing.T) {
	r := newJournaled(t, 5)
	r.apply(1, del("erased-user"))
	p := purger{s: r.Store, dropLogs: func(context.Context) error { return nil }}
	p.damaged = func() []uint64 { return nil }
	_, err := p.purge(t.Context(), false)
	r.check(err)
	r.apply(1, del("later"))
	file, err := readWhole(r.disk, "data/"+journalFile)
	r.check(err)
	if bytes.Contains(file, []byte("erased-user")) || !bytes.Contains(file, []byte("later")) {
		t.Errorf("the journal has %d bytes", len(file))
	}
}
