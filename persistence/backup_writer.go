package persistence

import (
	"bytes"
	"context"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/google/uuid"
)

// BackupPlan selects the contents of a compressed backup.
type BackupPlan struct {
	Base   *Manifest    // the previous backup, or nil for a full backup
	Groups []uint32     // the groups to read from this store
	Remote []RemotePart // the groups to copy from other nodes

	NoFiles bool // leave out the local attachments

	// NoHashes leaves the list of chunks, which grows with the store, out of an increment if its format allows that.
	// The caller gets the next base from VerifyAgainst. With the one from ReadManifest, the next backup reuses nothing.
	NoHashes bool
}

// RemotePart is another node's backup of some groups. It is uncompressed, or compressed with the plan's base.
type RemotePart struct {
	Groups []uint32
	Stream io.Reader
}

// WriteBackup writes a compressed backup while the store keeps working. It captures all local groups at one moment,
// each with the rows of its applied index, and then copies the local attachments. It returns ErrChain if the base
// belongs to another cluster.
func (s *Store) WriteBackup(ctx context.Context, w io.Writer, plan BackupPlan) (err error) {
	if err := plan.Base.CheckCluster(s.identity.Cluster); err != nil {
		return err
	}
	local, err := s.openLocalSource(plan.Groups)
	if err != nil {
		return err
	}
	closeLocal := sync.OnceValue(local.close)
	defer func() {
		if closeErr := closeLocal(); closeErr != nil {
			err = closeErr
		}
	}()
	origin := BackupOrigin{Identity: s.Identity(), TakenAt: time.Now().UnixMilli(), ID: uuid.NewString()}
	sources := map[uint32]groupSource{}
	for _, group := range plan.Groups {
		sources[group] = local
	}
	for _, part := range plan.Remote {
		remote, err := openRemoteSource(part, origin.Cluster, plan.Base)
		if err != nil {
			return err
		}
		for _, group := range part.Groups {
			sources[group] = remote
		}
	}
	var files *fileWriter
	if origin.WithFiles = !plan.NoFiles; origin.WithFiles {
		if files, err = s.newFileWriter(plan.Base); err != nil {
			return err
		}
	}
	out, err := newBackupEncoder(w, origin, plan.Base, files)
	if err != nil {
		return err
	}
	for _, group := range slices.Sorted(maps.Keys(sources)) {
		if err := sources[group].writeGroup(ctx, out, group); err != nil {
			_ = out.wait()
			return err
		}
		if err := out.endGroup(); err != nil {
			return err
		}
	}
	if err := closeLocal(); err != nil { // its iterator keeps deleted rows on disk, and files can take hours
		return err
	}
	if err := files.write(ctx, &out.out, &out.manifest); err != nil {
		return err
	}
	return out.finish(plan.NoHashes)
}

// AppliedIndex returns the last log entry of a group that a backup would now include, or 0 if there is no replica.
func (s *Store) AppliedIndex(group uint32) uint64 {
	if r := s.replica(group); r != nil {
		return r.applied
	}
	return 0
}

// groupSource writes the head and chunks of groups, in ascending order.
type groupSource interface {
	writeGroup(ctx context.Context, out *backupEncoder, group uint32) error
}

// localSource reads groups from the store as they were at one moment.
type localSource struct {
	store   *Store
	it      *pebble.Iterator
	session *chunkSession
	chunker chunker
	journal map[uint32][]journalRecord // nil until a group needs it
}

func (s *Store) openLocalSource(groups []uint32) (*localSource, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	session := s.chunks.openSession(groups)
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceGroup}, UpperBound: []byte{spaceGroup + 1}})
	if err != nil {
		session.close()
		return nil, s.checkRead(err)
	}
	return &localSource{store: s, it: it, session: session}, nil
}

func (l *localSource) close() error {
	l.session.close()
	return l.store.checkRead(l.it.Close())
}

// writeGroup reads only the chunks that have changed since the last backup from this store, or that the base lacks.
// The chunks are the same as if it had read every row.
func (l *localSource) writeGroup(ctx context.Context, out *backupEncoder, group uint32) error {
	state, hard, err := readHead(l.it, group)
	if err != nil {
		return err
	}
	if err := out.beginGroup(groupHead{group, state, hard}); err != nil {
		return err
	}
	previous, index := l.session.takePrevious(group), &chunkIndex{}
	sink := l.chooseSink(out, previous, markOf(&state))
	var start []byte // of the next chunk
	for i, seek := 0, true; ctx.Err() == nil; {
		if previous.canSkip(i, start) && out.canReuse(previous.hashes[i]) {
			if err := sink.add(chunk{hash: previous.hashes[i]}); err != nil {
				return err
			}
			start, seek = previous.end(i), true
			index.add(start, previous.hashes[i])
			i++
			continue
		}
		if seek {
			l.it.SeekGE(rowKey(group, start))
		}
		c, end, err := l.readChunk(group)
		if err == nil && len(c.rows) > 0 {
			err = sink.add(c)
		}
		if err != nil {
			return err
		}
		index.add(end, c.hash)
		if end == nil {
			l.session.install(group, index)
			return sink.finish()
		}
		start, i, seek = end, previous.find(end), false
	}
	return ctx.Err()
}

// chooseSink uses the journal if the cache does not describe the base, as after a restart or another node's backup.
func (l *localSource) chooseSink(out *backupEncoder, previous *chunkIndex, now journalMark) chunkSink {
	fromCache := cachePatcher{out: out, previous: previous}
	if !out.patches || previous.describes(out.base.groups[out.group]) {
		return fromCache
	}
	if l.journal == nil {
		l.journal = l.store.readJournal(out.base.Marks)
	}
	base, marked := out.base.Marks[out.group]
	if written := keysBetween(base, now, l.journal[out.group]); marked && written != nil {
		return &gapPatcher{out: out, written: written}
	}
	return fromCache
}

// readChunk reads the chunk at the iterator's position, and returns the smallest key after it. If the group ends
// before the chunk is complete, end is nil and the chunk may be empty.
func (l *localSource) readChunk(group uint32) (c chunk, end []byte, err error) {
	prefix := rowKey(group, nil)
	for ; end == nil && l.it.Valid() && bytes.HasPrefix(l.it.Key(), prefix); l.it.Next() {
		value, err := l.it.ValueAndErr()
		if err != nil {
			return chunk{}, nil, l.store.checkRead(err)
		}
		if key := l.it.Key()[len(prefix):]; l.chunker.add(key, value) {
			end = slices.Concat(key, []byte{0})
		}
	}
	return l.chunker.cut(), end, l.store.checkRead(l.it.Error())
}

// remoteSource copies groups from another node's backup.
type remoteSource struct {
	in   *backupReader
	left int // groups not copied yet
}

func openRemoteSource(part RemotePart, cluster string, base *Manifest) (*remoteSource, error) {
	in, err := openBackup(BackupFile{Name: "another node's part of the backup", Reader: part.Stream})
	if err != nil {
		return nil, err
	}
	if in.origin.Cluster != cluster {
		return nil, in.blame(damaged("it belongs to cluster %s", in.origin.Cluster))
	}
	if base != nil && in.origin.Base.ID == base.ID {
		in.base = base
	}
	return &remoteSource{in: in, left: len(part.Groups)}, nil
}

func (r *remoteSource) writeGroup(ctx context.Context, out *backupEncoder, group uint32) error {
	ok, err := r.in.nextGroup()
	if err != nil {
		return err
	}
	if !ok || r.in.head.group != group {
		return r.in.blame(damaged("group %d is missing", group))
	}
	if err := out.beginGroup(r.in.head); err != nil {
		return err
	}
	err = r.in.chunks(func(c chunk) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		return out.add(c)
	})
	r.left--
	if err != nil || r.left > 0 {
		return err
	}
	return r.in.drain()
}
