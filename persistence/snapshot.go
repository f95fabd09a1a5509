package persistence

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"
)

type raftHard = raftpb.HardState

// Snapshot is a point-in-time view of one group: its State, including the ConfState, and its rows.
type Snapshot struct {
	Group uint32
	State State

	s  *Store
	it *pebble.Iterator // not a pebble.Snapshot, from which a concurrent excise would remove rows
}

// Snapshot returns a snapshot of a group. Close it promptly, because it keeps deleted data on disk, and close it before
// the store.
func (s *Store) Snapshot(group uint32) (*Snapshot, error) {
	from, to := groupSpan(group)
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return nil, s.checkRead(err)
	}
	p := &Snapshot{Group: group, s: s, it: it}
	if p.State, _, err = readHead(it, group); err != nil {
		_ = it.Close()
		if classify(err, "") == ErrNoGroup {
			return nil, err
		}
		return nil, s.checkRead(err)
	}
	return p, s.Err()
}

// WriteTo writes the snapshot as a stream for Receive. It may be called again. The
// sender's hard state is not part of it.
func (p *Snapshot) WriteTo(w io.Writer) (int64, error) {
	sw := &streamWriter{w: w}
	if err := sw.begin(streamSnapshot); err != nil {
		return sw.n, err
	}
	err := sw.writeGroup(p.Group, p.it, false)
	if ierr := p.it.Error(); ierr != nil {
		err = p.s.checkRead(ierr)
	}
	return sw.n, err
}

// Close releases the snapshot.
func (p *Snapshot) Close() error { return p.s.checkRead(p.it.Close()) }

// Staged is a snapshot that has been received, verified and written to its own files, but is not yet part of the store.
type Staged struct {
	Group uint32
	State State // the sender's: Applied, AppliedTerm, Conf, Members, Hash, At, Generation

	s     *Store
	dir   string
	paths []string
	w     *sstable.Writer
	mu    sync.Mutex
	done  bool

	finished uint64        // bytes in the files before w
	size     atomic.Uint64 // bytes in all files
}

// Receive reads a snapshot stream and stages its rows. It reads nothing beyond the end of the stream. If the stream is
// truncated, damaged or unreadable, it returns ErrBackup and leaves nothing on disk. A disk error fails the store.
// Receive may wait up to a second for compactions.
func (s *Store) Receive(r io.Reader) (*Staged, error) {
	sr := &streamReader{r: r}
	if err := sr.begin(streamSnapshot); err != nil {
		return nil, err
	}
	kind, b, err := sr.next()
	if err != nil {
		return nil, err
	}
	if kind != chunkGroup {
		return nil, damaged("unexpected chunk %q instead of a group", kind)
	}
	h, err := decodeGroupHead(b, false)
	if err != nil {
		return nil, err
	}
	t, err := s.stage(h, sr)
	if err == nil {
		s.awaitCompactions()
	}
	return t, err
}

// stage writes the rows that follow a group's head into files.
func (s *Store) stage(h groupHead, sr rowSource) (*Staged, error) {
	if s.readOnly {
		return nil, fail(ErrReadOnly, nil, "%s is open read-only", s.dir)
	}
	t := &Staged{Group: h.group, State: h.state, s: s, dir: s.path(stagedDir, strconv.FormatUint(s.staged.Add(1), 10))}
	s.sizes.staged.Store(t.Group, t)
	if err := t.write(sr); err != nil {
		_ = t.Discard()
		return nil, err
	}
	return t, nil
}

func (t *Staged) write(sr rowSource) error {
	if err := t.s.checkStaging(t.s.fs.MkdirAll(t.dir, 0o750)); err != nil {
		return err
	}
	if err := sr.rows(func(inner, value []byte) error { return t.s.checkStaging(t.put(inner, value)) }); err != nil {
		return err
	}
	return t.s.checkStaging(t.finishFile())
}

func (s *Store) checkStaging(err error) error {
	if err == nil {
		return nil
	}
	return s.failStore(err, "staging a snapshot")
}

func (t *Staged) put(inner, value []byte) error {
	if t.w == nil {
		if err := t.createFile("rows"); err != nil {
			return err
		}
	}
	if err := t.w.Set(rowKey(t.Group, inner), value); err != nil {
		return err
	}
	size := t.w.Raw().EstimatedSize()
	t.size.Store(t.finished + size)
	if int64(size) < t.s.limits.tableSize {
		return nil
	}
	t.finished += size
	return t.finishFile()
}

func (t *Staged) createFile(name string) error {
	path := t.s.fs.PathJoin(t.dir, fmt.Sprintf("%s-%d.sst", name, len(t.paths)))
	f, err := t.s.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	o := t.s.pebbleOptions()
	o.EnsureDefaults()
	t.w = sstable.NewWriter(objstorageprovider.NewFileWritable(f), o.MakeWriterOptions(0, t.s.db.TableFormat()))
	t.paths = append(t.paths, path)
	return nil
}

// finishFile syncs and closes the file that is being written.
func (t *Staged) finishFile() error {
	if t.w == nil {
		return nil
	}
	w := t.w
	t.w = nil
	return w.Close()
}

// Discard deletes the staged files. After Ingest it does nothing.
func (t *Staged) Discard() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.done {
		return nil
	}
	t.done = true
	t.s.sizes.staged.CompareAndDelete(t.Group, t)
	if t.w != nil {
		_ = t.w.Close()
	}
	return t.s.fs.RemoveAll(t.dir)
}

// Ingest atomically replaces all of a group's data, including its log, with the staged rows. After a crash, either the
// old or the new replica is present. The new replica has the given term, vote and replica ID, and the sender's
// ConfState. Its commit index is the snapshot's index, and its log is empty. No Write to the group may run
// concurrently. Ingest consumes t, even if it fails.
//
// After ErrInvalid or ErrRetired, nothing has changed. After any other error, the store has failed.
func (s *Store) Ingest(t *Staged, term, vote, replica uint64) (err error) {
	st := t.State
	st.Replica = replica
	st.Truncated, st.TruncatedTerm = st.Applied, st.AppliedTerm
	defer t.Discard() // if this fails, the next Open deletes the files
	if err := s.checkIngest(t.Group, &st, term); err != nil {
		return err
	}
	if err := t.stageState(&st, hardState(term, vote, st.Applied)); err != nil {
		return s.checkStaging(err)
	}
	if err := s.excise(t); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setReplica(t.Group, &replicaLog{
		first: st.Applied + 1, last: st.Applied, truncatedTerm: st.AppliedTerm, id: replica,
		applied: st.Applied, at: st.At, generation: st.Generation,
	})
	return s.commitSynced()
}

func (s *Store) checkIngest(group uint32, st *State, term uint64) error {
	if err := s.Err(); err != nil {
		return err
	}
	s.logs.RLock()
	defer s.logs.RUnlock()
	old := s.groups[group]
	switch {
	case st.Replica == 0:
		return fail(ErrInvalid, nil, "group %d: a snapshot is ingested without a replica id", group)
	case st.Replica < s.tombstones[group]:
		return retiredError(group, st.Replica, s.tombstones[group])
	case term < st.AppliedTerm:
		return fail(ErrInvalid, nil, "group %d: term %d is older than the snapshot's entry (%d)", group, term, st.AppliedTerm)
	case old != nil && old.id != 0 && old.id != st.Replica:
		return fail(ErrInvalid, nil, "group %d: replica %d becomes %d without being destroyed", group, old.id, st.Replica)
	case old != nil && st.Applied < old.applied && st.Generation <= old.generation:
		return fail(ErrInvalid, nil, "group %d: a snapshot of entry %d would undo entry %d", group, st.Applied, old.applied)
	}
	return nil
}

// stageState stages the receiver's hard state and state row, which sort before the sender's rows.
func (t *Staged) stageState(st *State, hard *raftHard) error {
	if err := t.createFile("own"); err != nil {
		return err
	}
	return errors.Join(
		t.w.Set(hardKey(t.Group), encodeHard(hard)),
		t.w.Set(stateKey(t.Group), encodeState(st)),
		t.finishFile())
}

func (s *Store) excise(t *Staged) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = s.failStore(asError(p), "ingesting a snapshot")
		}
	}()
	defer s.chunks.beginReplace(t.Group)()
	defer s.pacer.hurry()() // it may have to wait for a flush
	s.pressure.ingested.Store(true)
	from, to := groupSpan(t.Group)
	if _, err := s.db.IngestAndExcise(context.Background(), t.paths, nil, nil, pebble.KeyRange{Start: from, End: to}); err != nil {
		return s.failStore(err, "ingesting a snapshot")
	}
	return s.Err()
}
