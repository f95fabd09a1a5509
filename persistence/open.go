package persistence

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"runtime"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/google/uuid"
)

// pebbleFormat is set when the directory is created. Excise needs FormatVirtualSSTables or later.
const pebbleFormat = pebble.FormatTableFormatV6

// Names in the directory.
const (
	formatFile   = "FORMAT"
	creatingFile = "CREATING" // exists until Pebble's files have been created
	pebbleDir    = "pebble"
	stagedDir    = "staged"
)

func (s *Store) path(name ...string) string {
	return s.fs.PathJoin(append([]string{s.dir}, name...)...)
}

// Open opens the data directory, and creates it if Options.Create is set. Only one process can have it open. Open
// deletes the staged files of snapshots that were never ingested.
//
// A directory that fails a check is left as it was: ErrNotInitialized, ErrUnrecognized, ErrLocked, ErrNewer, ErrForeign,
// ErrCorrupt, ErrLost. The disk may cause ErrReadOnly and ErrDiskFull.
func Open(dir string, o Options) (*Store, error) {
	if err := verify(dir, o); err != nil && (o.Create == nil || !errors.Is(err, ErrNotInitialized)) {
		return nil, err
	}
	return open(dir, o, false)
}

// Inspect opens the data directory read-only, for tools that examine it while no server is running. It changes nothing
// on disk.
func Inspect(dir string, o Options) (*Store, error) { return open(dir, o, true) }

func open(dir string, o Options, readOnly bool) (s *Store, err error) {
	s = &Store{dir: dir, o: o.withDefaults(), readOnly: readOnly, groups: map[uint32]*replicaLog{}}
	s.fs, s.log = waitingFS{s.o.FS, s.o.Logger}, s.o.Logger
	defer func() {
		if err != nil {
			_ = s.Close()
			err = s.explainOpenError(err)
			s = nil
		}
	}()
	if err := s.openPebble(s.o.Create != nil && !readOnly); err != nil {
		return s, err
	}
	if err := s.checkIdentity(); err != nil {
		return s, err
	}
	if err := s.loadReplicas(); err != nil {
		return s, err
	}
	if !readOnly {
		if err := s.openJournal(); err != nil {
			return s, err
		}
	}
	return s, s.Err()
}

// openPebble checks the directory, locks it and opens Pebble in it.
func (s *Store) openPebble(create bool) error {
	born, err := s.checkFormat()
	if err != nil {
		return err
	}
	if !born {
		if err := s.checkUnused(); err != nil {
			return err
		}
		if !create {
			return s.notBorn()
		}
	}
	if err := s.takeLock(); err != nil {
		return err
	}
	s.limits = deriveLimits(s.o, runtime.GOMAXPROCS(0), int64(s.UsedSpace()))
	s.pacer.maxShare = float64(s.limits.compactions)
	s.pacer.memtable = uint64(s.o.Memtable)
	if s.readOnly {
		return s.openReadOnly()
	}
	if err := s.prepareDir(born); err != nil {
		return err
	}
	if err := s.openOrCreateDB(); err != nil {
		return err
	}
	if err := s.checkMark(); err != nil {
		return err
	}
	if err := s.finishCreation(); err != nil {
		return err
	}
	s.FreeSpace()
	return s.Err()
}

func (s *Store) openReadOnly() error {
	if err := s.checkComplete(); err != nil {
		return err
	}
	if err := s.openDB(); err != nil {
		return err
	}
	return s.checkMark()
}

func (s *Store) openDB() (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = asError(p)
		}
	}()
	s.db, err = pebble.Open(s.path(pebbleDir), s.pebbleOptions())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = fail(ErrCorrupt, err, "%s is incomplete: a file is missing", s.dir)
	case err != nil && strings.Contains(err.Error(), "size mismatch"): // Pebble has no error value for this
		err = fail(ErrCorrupt, err, "%s is incomplete: a table has the wrong size", s.dir)
	}
	return err
}

func (o Options) withDefaults() Options {
	if o.FS == nil {
		o.FS = vfs.Default
	}
	if o.Cache == 0 {
		o.Cache = DefaultCache
	}
	if o.Memtable == 0 {
		o.Memtable = deriveMemtable(o.Cache)
	}
	if o.Files == 0 {
		o.Files = DefaultFiles
	}
	if o.Ballast == 0 {
		o.Ballast = DefaultBallast
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	return o
}

// explainOpenError converts an error from opening the store into a one-line error that names the directory.
func (s *Store) explainOpenError(err error) error {
	var own *Error
	if errors.As(err, &own) {
		if !strings.Contains(own.Text, s.dir) {
			own = &Error{Code: own.Code, Text: s.dir + ": " + own.Text + s.advice(own.Code), Err: own.Err}
		}
		return own
	}
	code := classify(err, ErrFailed)
	return fail(code, err, "%s cannot be opened%s", s.dir, s.advice(code))
}

func (s *Store) takeLock() (err error) {
	if !s.readOnly {
		if err := makeDir(s.fs, s.path(pebbleDir)); err != nil {
			return err
		}
	}
	locker := s.fs
	if ok, _ := exists(s.fs, s.path(pebbleDir, lockFile)); s.readOnly && !ok {
		locker = withoutLock{s.fs} // nobody holds it, and locking would create it
	}
	s.lock, err = pebble.LockDirectory(s.path(pebbleDir), locker)
	if s.readOnly && classify(err, "") == ErrReadOnly {
		// No server can run on a read-only disk, so no lock is needed.
		s.lock, err = pebble.LockDirectory(s.path(pebbleDir), withoutLock{s.fs})
	}
	if err == nil || classify(err, "") != "" {
		return err
	}
	return fail(ErrLocked, nil, "%s is in use by another process", s.dir)
}

type withoutLock struct{ vfs.FS }

func (withoutLock) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// prepareDir creates the directory's own files and deletes staged snapshots.
func (s *Store) prepareDir(born bool) error {
	if err := s.fs.RemoveAll(s.path(stagedDir)); err != nil {
		return err
	}
	if err := s.fs.MkdirAll(s.path(stagedDir), 0o750); err != nil {
		return err
	}
	held, err := exists(s.fs, s.path(ballastFile))
	if err != nil {
		return err
	}
	s.ballast.held = held
	if _, low := s.FreeSpace(); low && held {
		n, err := s.Release()
		if err != nil {
			return err
		}
		s.log.Warn("the disk is almost full; released the ballast file", "dir", s.dir, "bytes", n)
	}
	if born {
		return nil
	}
	// Sync the parent again, in case an earlier process was killed between creating the directory and syncing it.
	if err := syncDir(s.fs, s.fs.PathDir(s.dir)); err != nil {
		return err
	}
	if err := s.writeFile(creatingFile, ""); err != nil {
		return err
	}
	return s.writeFormat(firstFormat)
}

// writeFile writes a file atomically and durably.
func (s *Store) writeFile(name, text string) error {
	tmp := s.path(name + ".new")
	f, err := s.fs.Create(tmp, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, text)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := s.fs.Rename(tmp, s.path(name)); err != nil {
		return err
	}
	return syncDir(s.fs, s.dir)
}

// makeDir creates a directory and any missing parents. It syncs the parent of each one, so that they survive a power
// loss.
func makeDir(vs vfs.FS, dir string) error {
	if ok, err := exists(vs, dir); ok || err != nil {
		return err
	}
	parent := vs.PathDir(dir)
	if parent != dir {
		if err := makeDir(vs, parent); err != nil {
			return err
		}
	}
	if err := vs.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	return syncDir(vs, parent)
}

func syncDir(vs vfs.FS, dir string) error {
	d, err := vs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func (s *Store) pebbleOptions() *pebble.Options {
	o := &pebble.Options{
		FS:                 guardedFS{s.fs, s},
		Lock:               s.lock,
		ReadOnly:           s.readOnly,
		FormatMajorVersion: pebbleFormat,
		// Pebble counts its two memtables against the cache size.
		CacheSize:    s.o.Cache + 2*int64(s.o.Memtable),
		MemTableSize: uint64(s.o.Memtable),
		MaxOpenFiles: s.limits.openTables,
		// Pebble then replaces its manifest whenever that has more edits than tables, which a purge relies on.
		MaxManifestFileSize: 1,
		Logger:              pebbleLogger{s},
		EventListener: &pebble.EventListener{
			BackgroundError: s.backgroundError,
			DataCorruption:  s.foundDamage,
		},
	}
	s.pressure.configure(o, s.limits.compactions)
	s.configureLevels(o)
	return o
}

// backgroundError handles errors from Pebble's flushes and compactions. It ignores a compaction that was canceled
// because a snapshot replaced its key range, since Pebble starts a new one.
func (s *Store) backgroundError(err error) {
	if !errors.Is(err, pebble.ErrCancelledCompaction) {
		s.failStore(err, "in the background")
	}
}

// pebbleLogger is Pebble's logger. Errorf logs the error. Fatalf fails the store and returns.
type pebbleLogger struct{ s *Store }

func (pebbleLogger) Infof(string, ...any) {}

func (q pebbleLogger) Errorf(format string, args ...any) {
	q.s.log.Error(oneLine(fmt.Sprintf(format, args...)), "dir", q.s.dir)
}

func (q pebbleLogger) Fatalf(format string, args ...any) {
	for _, a := range args {
		if err, ok := a.(error); ok {
			q.s.failStore(err, strings.TrimSuffix(format, ": %v"))
			return
		}
	}
	q.s.failStore(errors.New(oneLine(fmt.Sprintf(format, args...))), "in Pebble")
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// checkMark compares what Pebble recovered with what had been synced.
func (s *Store) checkMark() error {
	marked, err := readMark(s.fs, s.path(markFile))
	if err != nil {
		return err
	}
	at, err := nextSeqNum(s.db)
	if err != nil {
		return err
	}
	if at < marked {
		return fail(ErrLost, nil, "%s ends at write %d, but write %d had been synced%s", s.dir, at, marked, s.advice(ErrLost))
	}
	if s.readOnly {
		return nil
	}
	if err := s.mark.open(s.fs, s.path(markFile), marked); err != nil {
		return err
	}
	return s.loadMarks(at)
}

// checkIdentity reads the identity. If the directory has neither an identity nor data, it writes one.
func (s *Store) checkIdentity() error {
	v, ok, err := s.get(identityKey())
	if err != nil {
		return err
	}
	if ok {
		if s.identity, err = decodeIdentity(v); err != nil {
			return err
		}
		if s.o.Cluster != "" && s.o.Cluster != s.identity.Cluster {
			return fail(ErrForeign, nil, "%s belongs to cluster %s, not to cluster %s",
				s.dir, s.identity.Cluster, s.o.Cluster)
		}
		return nil
	}
	if gs, err := s.Groups(); err != nil {
		return err
	} else if len(gs) > 0 {
		return fail(ErrCorrupt, errUnfinished, "%s has data but no identity", s.dir)
	}
	if s.o.Create == nil || s.readOnly {
		return s.notBorn()
	}
	return s.writeIdentity(*s.o.Create)
}

func (s *Store) writeIdentity(id Identity) error {
	if id.Node == 0 {
		return fail(ErrInvalid, nil, "the identity has no node ID")
	}
	id.Format = firstFormat
	if id.Cluster == "" {
		id.Cluster = uuid.NewString()
	}
	if id.Store == "" {
		id.Store = uuid.NewString()
	}
	if id.BornAt == 0 {
		id.BornAt = time.Now().UnixMilli()
	}
	if s.o.Cluster != "" && s.o.Cluster != id.Cluster {
		return fail(ErrForeign, nil, "%s would be created for cluster %s, not for cluster %s",
			s.dir, id.Cluster, s.o.Cluster)
	}
	v, err := encodeIdentity(id)
	if err != nil {
		return err
	}
	b := s.db.NewBatch()
	defer b.Close()
	if err := b.Set(identityKey(), v, nil); err != nil {
		return err
	}
	if err := s.commit(b, true); err != nil {
		return err
	}
	s.identity = id
	return nil
}

// loadReplicas reads the tombstones and the bounds of all logs.
func (s *Store) loadReplicas() (err error) {
	if s.tombstones, err = s.Tombstones(); err != nil {
		return err
	}
	gs, err := s.Groups()
	if err != nil {
		return err
	}
	for _, g := range gs {
		_, st, first, last, err := loadReplica(s.db, g)
		if classify(err, "") == ErrNoGroup {
			err = fail(ErrCorrupt, nil, "group %d has no state row", g)
		}
		if err != nil {
			return err
		}
		s.groups[g] = &replicaLog{
			first: first, last: last, truncatedTerm: st.TruncatedTerm, id: st.Replica,
			applied: st.Applied, at: st.At, generation: st.Generation,
		}
	}
	return nil
}

// Close closes the store. Writes that were not synced may be lost. No other method may run during or after Close. After
// a failure, the directory may stay locked.
func (s *Store) Close() error {
	s.closing.Store(true)
	defer s.pacer.hurry()()
	s.stopMaintenance()
	s.ballast.mu.Lock()
	defer s.ballast.mu.Unlock()
	var errs []error
	if s.stuck.Load() {
		return s.Err()
	}
	if s.db != nil {
		errs = append(errs, s.db.Close())
		s.db = nil
	}
	errs = append(errs, s.mark.close(), s.journal.close())
	if s.lock != nil {
		errs = append(errs, s.lock.Close())
		s.lock = nil
	}
	return errors.Join(errs...)
}
