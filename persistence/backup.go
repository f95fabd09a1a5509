package persistence

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"go.etcd.io/raft/v3/raftpb"

	"muster/internal/release"
)

// BackupOrigin is the first chunk of a backup. It records the source store and the time of the backup.
type BackupOrigin struct {
	Identity
	TakenAt int64 `json:"taken_at"` // Unix ms

	ID   string    `json:"id,omitempty"`  // set in a compressed backup
	Base BackupRef `json:"base,omitzero"` // set in an incremental backup

	WithFiles bool `json:"with_files,omitempty"` // the backup has all of the node's local attachments, if any
}

// Summary describes the contents of a backup or a restore.
type Summary struct {
	BackupOrigin
	Groups      int
	Rows, Bytes int64 // Bytes counts keys and values, without framing
	FileTotals
}

// Backup writes a point-in-time copy of the given groups, or of all groups if none is given, while the store keeps
// working. Each group is consistent: its rows are those of its applied index. The log and the attachments are omitted.
// Backup writes the uncompressed format, which every release can read. WriteBackup writes the compressed one.
func (s *Store) Backup(w io.Writer, groups ...uint32) (Summary, error) {
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceGroup}, UpperBound: []byte{spaceGroup + 1}})
	if err != nil {
		return Summary{}, s.checkRead(err)
	}
	sum, err := s.backup(w, it, groups)
	if ierr := it.Close(); ierr != nil {
		err = s.checkRead(ierr)
	}
	if err == nil {
		err = s.Err()
	}
	return sum, err
}

func (s *Store) backup(w io.Writer, it *pebble.Iterator, groups []uint32) (Summary, error) {
	sum := Summary{BackupOrigin: BackupOrigin{Identity: s.Identity(), TakenAt: time.Now().UnixMilli()}}
	origin, err := json.Marshal(sum.BackupOrigin)
	if err != nil {
		return sum, err
	}
	sw := &streamWriter{w: w}
	if err := sw.begin(streamBackup); err != nil {
		return sum, err
	}
	if err := sw.chunk(chunkOrigin, origin); err != nil {
		return sum, err
	}
	for ok := it.First(); ok; {
		k, good := ParseKey(it.Key())
		if !good {
			return sum, s.failStore(fail(ErrCorrupt, nil, "key %x does not match the storage layout",
				it.Key()), "reading")
		}
		if len(groups) == 0 || slices.Contains(groups, k.Group) {
			if err := sw.writeGroup(k.Group, it, true); err != nil {
				return sum, err
			}
			sum.Groups++
		}
		_, end := groupSpan(k.Group)
		ok = it.SeekGE(end)
	}
	sum.Rows, sum.Bytes = sw.rows, sw.bytes
	return sum, sw.chunk(chunkLast, binary.AppendUvarint(nil, uint64(sum.Groups)))
}

// termLeap is added to a restored group's term, so that the old cluster, if it still runs, cannot reach that term
// through elections.
const termLeap = 1 << 20

// Restore creates a new single-node cluster from a backup, in an empty directory. The identity comes from
// Options.Create. If that leaves them empty, the cluster ID and store ID are generated, and the node ID and name come
// from the backup.
//
// Every group starts with one voter, a new replica ID, an empty log, a higher term and a new generation, which gives
// its streams a new epoch. The term and the generation are derived from the clock, because restoring a backup twice
// creates two clusters, and clients of the first must not mistake the second for it.
//
// ErrBackup and ErrNewer refer to the backup. Other errors, such as ErrNotEmpty, ErrLocked and ErrDiskFull, refer to
// the directory. After an error, Restore removes everything that it created. After a crash, Open rejects the partial
// directory, and the next Restore replaces it.
func Restore(dir string, r io.Reader, o Options) (Summary, error) {
	return RestoreChain(dir, []BackupFile{{Name: "the backup", Reader: r}}, o)
}

// RestoreChain is Restore for a full backup followed by its increments, oldest first. An error that is caused by one
// of the files, including ErrChain, is a BackupFileError.
func RestoreChain(dir string, files []BackupFile, o Options) (Summary, error) {
	s := &Store{dir: dir, o: o.withDefaults(), groups: map[uint32]*replicaLog{}, tombstones: map[uint32]uint64{}}
	s.fs, s.log = s.o.FS, s.o.Logger
	if err := s.checkEmpty(); err != nil {
		return Summary{}, s.explainOpenError(err)
	}
	created, err := missingDirs(s.fs, dir)
	if err != nil {
		return Summary{}, s.explainOpenError(err)
	}
	chain, err := openChain(files, dir, s.fs.PathDir(dir))
	if err != nil {
		return Summary{}, err
	}
	defer chain.close()
	id, err := restoredIdentity(chain.newest().origin, o.Create)
	if err != nil {
		return Summary{}, err
	}
	sum, err := s.restore(chain, id)
	if cerr := s.Close(); err == nil {
		err = cerr
	}
	switch classify(err, "") {
	case ErrBackup, ErrNewer:
	case ErrLocked: // the directory's contents now belong to another process
		return Summary{}, s.explainOpenError(err)
	default:
		if err == nil {
			return sum, nil
		}
		err = s.explainOpenError(err)
	}
	return Summary{}, errors.Join(err, s.wipe(created))
}

// restoredIdentity returns the identity of the new cluster.
func restoredIdentity(from BackupOrigin, create *Identity) (Identity, error) {
	id := Identity{Node: from.Node, Name: from.Name, Origin: from.Cluster}
	id.BornAt = time.Now().UnixMilli() // before Options.Pending, which thus covers all that is older
	if create != nil {
		id.Cluster, id.Store = create.Cluster, create.Store
		id.Isolated = create.Isolated
		if create.Node != 0 {
			id.Node = create.Node
		}
		if create.Name != "" {
			id.Name = create.Name
		}
	}
	if id.Cluster == from.Cluster || id.Store == from.Identity.Store {
		return id, fail(ErrInvalid, nil, "a restored cluster needs new IDs and cannot reuse those of %s",
			from.Cluster)
	}
	return id, nil
}

// ownNames are the only names that a directory may contain before it has an identity.
var ownNames = []string{formatFile, creatingFile, pebbleDir, stagedDir, markFile, ballastFile, pendingFile}

// errUnfinished explains why a directory has data but no identity: Restore writes the identity last.
var errUnfinished = errors.New("an earlier restore into this directory did not finish; run the restore again")

// IsUnfinishedRestore reports whether an error of Open is for a directory that only another restore can use.
func IsUnfinishedRestore(err error) bool { return errors.Is(err, errUnfinished) }

// checkEmpty returns an error unless the directory is empty. It removes the remains of an interrupted restore.
func (s *Store) checkEmpty() error {
	names, err := s.listContents()
	if len(names) == 0 || err != nil {
		return err
	}
	old, err := Inspect(s.dir, s.o)
	if err == nil {
		_ = old.Close()
	}
	if classify(err, "") == ErrLocked {
		return err
	}
	if !isUnfinishedRestore(names, err) {
		return fail(ErrNotEmpty, nil, "%s is not empty; restore the backup into an empty directory", s.dir)
	}
	s.log.Info("removing the remains of an unfinished restore", "dir", s.dir)
	return s.wipe(nil)
}

// isUnfinishedRestore reports whether a directory holds only what a restore writes before the identity. openErr is the
// error from opening the directory.
func isUnfinishedRestore(names []string, openErr error) bool {
	ours := slices.Contains(names, formatFile) || slices.Contains(names, creatingFile)
	foreign := slices.ContainsFunc(names, func(n string) bool {
		return n != FilesDir && !slices.Contains(ownNames, strings.TrimSuffix(n, ".new"))
	})
	return ours && !foreign && (errors.Is(openErr, errUnfinished) || errors.Is(openErr, ErrNotInitialized))
}

// listContents returns the names in the directory, except for the lost+found that some file systems put in a volume's
// root, and the state of a node that has waited for a cluster.
func (s *Store) listContents() ([]string, error) {
	names, err := s.fs.List(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return slices.DeleteFunc(names, func(n string) bool { return n == "lost+found" || n == bootstrapFile }), err
}

func (s *Store) restore(chain backupChain, id Identity) (Summary, error) {
	if err := s.openPebble(true); err != nil {
		return Summary{}, err
	}
	if err := s.writePending(chain.newest().origin); err != nil {
		return Summary{}, err
	}
	files := &fileRestorer{store: s}
	restoreGroup := func(h groupHead, rows rowSource) error { return s.restoreGroup(h, rows, id.Node) }
	sum, err := chain.readWithFiles(restoreGroup, files.restore)
	if err == nil {
		err = files.syncDirs()
	}
	if err == nil {
		err = s.RaiseFormat(release.Level(chain.newest().origin.Format))
	}
	if err == nil {
		err = s.writeIdentity(id)
	}
	sum.Identity = s.Identity()
	return sum, err
}

func (s *Store) restoreGroup(h groupHead, rows rowSource, node uint64) error {
	t, err := s.stage(h, rows)
	if err != nil {
		return err
	}
	next := t.State.lastReplica() + 1
	t.State.Conf = &raftpb.ConfState{Voters: []uint64{next}}
	t.State.Members = []Member{{Replica: next, Node: node}}
	now := time.Now()
	t.State.Generation = NextGeneration(t.State.Generation, now)
	return s.Ingest(t, max(h.hard.GetTerm(), uint64(now.Unix()))+termLeap, 0, next)
}

// NextGeneration returns the generation that follows last after a loss of history. It is the Unix time in seconds, or
// last+1 if that is greater. Using the time makes two successors of the same generation differ.
func NextGeneration(last uint64, now time.Time) uint64 { return max(last+1, uint64(now.Unix())) }

// lastReplica returns the largest replica ID that the group's state mentions.
func (s *State) lastReplica() uint64 {
	last := s.Replica
	for _, m := range s.Members {
		last = max(last, m.Replica)
	}
	for _, ids := range [][]uint64{s.Conf.GetVoters(), s.Conf.GetLearners(), s.Conf.GetVotersOutgoing(), s.Conf.GetLearnersNext()} {
		for _, id := range ids {
			last = max(last, id)
		}
	}
	return last
}

// wipe empties the directory, which was empty before the restore, and removes the directories that were created for it.
func (s *Store) wipe(created []string) error {
	names, err := s.listContents()
	errs := []error{err}
	for _, n := range names {
		errs = append(errs, s.fs.RemoveAll(s.path(n)))
	}
	for _, dir := range created {
		if ok, _ := exists(s.fs, dir); ok {
			errs = append(errs, s.fs.Remove(dir))
		}
	}
	return errors.Join(errs...)
}

// missingDirs returns the directories that makeDir would create, innermost first.
func missingDirs(vs vfs.FS, dir string) (list []string, err error) {
	for {
		ok, err := exists(vs, dir)
		if ok || err != nil || vs.PathDir(dir) == dir {
			return list, err
		}
		list, dir = append(list, dir), vs.PathDir(dir)
	}
}
