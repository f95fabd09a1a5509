package persistence

import (
	"log/slog"
	"math"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Default values for Options.
const (
	DefaultCache    = 32 << 20
	DefaultMemtable = 16 << 20
	DefaultBallast  = 64 << 20
	DefaultFiles    = 512
)

// Options configures Open. The zero value opens an existing directory on the real file system.
type Options struct {
	FS      vfs.FS    // default vfs.Default
	Create  *Identity // the identity for a directory that has none yet; nil rejects such a directory
	Cluster string    // the cluster that the directory must belong to; empty accepts any

	Cache    int64 // bytes of the block cache; 0: DefaultCache
	Memtable int64 // bytes per memtable, of which there are two, or four under pressure; 0: derived from Cache
	Files    int   // the approximate limit on open files; 0: DefaultFiles
	Ballast  int64 // bytes reserved for a full disk; 0: DefaultBallast, < 0: none
	Reserve  int64 // free bytes below which the disk is low; 0: 5 % of the disk, but 1 to 5 GiB

	// Supersedes reports whether a purge may leave an earlier value of a shard's row on disk, because it holds nothing
	// worth removing that the current value lacks. If it is nil, a purge removes every earlier value that differs.
	Supersedes func(key, earlier, current []byte) bool

	// Pending returns what a restored node must do before it serves anyone, if anything; see Store.Pending. Restore
	// calls it with the header of the newest backup. It may be nil.
	Pending func(BackupOrigin) ([]byte, error)

	// Journal records the keys of recent writes, which keeps an increment small after a restart or another node's
	// backup. It requires that each Update with ops advances State.Applied or the generation.
	Journal bool

	tableSize int64 // for tests; 0: derived

	Logger *slog.Logger // default slog.Default
	// Fatal is called once when the store has failed permanently. It may be called on any goroutine, even during Open.
	// It should log the error, which is one line, and exit the process. Methods that are running at that time may never
	// return. Without Fatal, Pebble may panic on a goroutine where nothing can recover.
	Fatal func(error)
}

// Store is one node's storage. Get, Scan, Entries, Term, Load, Snapshot and Backup may run concurrently with Write and
// with each other. Write and Ingest must not run concurrently for the same group.
//
// After a failed write, every method returns that failure. The disk's contents are then unknown, so the process must
// exit and read the directory again.
type Store struct {
	dir      string
	o        Options
	fs       vfs.FS
	log      *slog.Logger
	lock     *pebble.Lock
	db       *pebble.DB
	identity Identity
	format   atomic.Int64 // as in the format file; see Identity
	readOnly bool
	limits   limits

	failure atomic.Pointer[Error]
	stuck   atomic.Bool // a failure interrupted Pebble, so it cannot be closed
	closing atomic.Bool
	purging atomic.Bool
	cuts    atomic.Pointer[[][]byte] // see cutTables
	pacer   compactionPacer

	mu      sync.Mutex // serializes writes; guards mark and journal
	mark    syncMark
	journal journal

	logs       sync.RWMutex // guards the next two fields, which are written only with mu held too
	groups     map[uint32]*replicaLog
	tombstones map[uint32]uint64

	copies copyDetector
	chunks chunkCache

	staged   atomic.Uint64 // numbers the directories of staged snapshots
	ballast  ballast
	pressure pressure
	sizes    transferSizes

	maintenance atomic.Pointer[maintenance] // nil until Maintain
}

// replicaLog is the store's in-memory summary of a replica. It is immutable once it is in Store.groups.
type replicaLog struct {
	first, last   uint64 // the log holds [first, last]; empty when last == first-1
	truncatedTerm uint64 // term of first-1
	id            uint64 // replica ID
	applied       uint64
	at            int64 // the shard time of that entry
	generation    uint64
}

func (s *Store) replica(group uint32) *replicaLog {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.groups[group]
}

// setReplica replaces a group's summary, or removes it if r is nil. The caller holds mu.
func (s *Store) setReplica(group uint32, r *replicaLog) {
	s.logs.Lock()
	defer s.logs.Unlock()
	if r == nil {
		delete(s.groups, group)
		return
	}
	s.groups[group] = r
}

// Identity returns the directory's identity.
func (s *Store) Identity() Identity {
	id := s.identity
	id.Format = int(s.format.Load())
	return id
}

// Err returns the error with which the store has failed, or nil.
func (s *Store) Err() error {
	if e := s.failure.Load(); e != nil {
		return e
	}
	return nil
}

// failStore fails the store with err, unless it has already failed, and returns the store's first failure.
func (s *Store) failStore(err error, doing string) error {
	code := classify(err, ErrFailed)
	return s.setFailure(&Error{Code: code, Text: s.dir + ": " + doing + s.advice(code), Err: err})
}

func (s *Store) setFailure(e *Error) error {
	if s.failure.CompareAndSwap(nil, e) && !s.closing.Load() {
		s.log.Error("the store has failed", "error", e)
		if s.o.Fatal != nil {
			s.o.Fatal(e)
		}
	}
	return s.failure.Load()
}

// checkRead takes the error of a read from Pebble, which may be nil, and returns the store's failure, if any. A read
// error fails the store.
func (s *Store) checkRead(err error) error {
	if f := s.Err(); f != nil {
		return f
	}
	if err == nil {
		return nil
	}
	return s.failStore(err, "reading")
}

// Groups returns the groups that have a replica in this store, in ascending order.
func (s *Store) Groups() ([]uint32, error) {
	var out []uint32
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceGroup}, UpperBound: []byte{spaceGroup + 1}})
	if err != nil {
		return nil, s.checkRead(err)
	}
	for ok := it.First(); ok; {
		k, good := ParseKey(it.Key())
		if !good {
			_ = it.Close()
			return nil, s.failStore(fail(ErrCorrupt, nil, "key %x does not match the storage layout",
				it.Key()), "reading")
		}
		out = append(out, k.Group)
		if k.Group == math.MaxUint32 {
			break
		}
		ok = it.SeekGE(appendGroup(nil, k.Group+1))
	}
	return out, s.checkRead(it.Close())
}

// Tombstones returns, for each group whose replica was destroyed here, the smallest replica ID that a new replica may
// have.
func (s *Store) Tombstones() (map[uint32]uint64, error) {
	out := map[uint32]uint64{}
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceTombstone}, UpperBound: []byte{spaceTombstone + 1}})
	if err != nil {
		return nil, s.checkRead(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		k, good := ParseKey(it.Key())
		if !good {
			err = fail(ErrCorrupt, nil, "key %x does not match the storage layout", it.Key())
			break
		}
		out[k.Group], err = decodeTombstone(it.Value())
	}
	if cerr := it.Close(); err == nil {
		err = cerr
	}
	return out, s.checkRead(err)
}
