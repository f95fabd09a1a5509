package persistence

import (
	"errors"
	"io/fs"
	"math"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	ballastFile = "ballast"
	// The disk is low, and a node accepts no more writes, if its free space is below a reserve. That is
	// 1/reserveDivisor of the disk, limited to between minReserve and maxReserve.
	minReserve     = 1 << 30
	reserveDivisor = 20      // 5 %
	maxReserve     = 5 << 30 // a large disk that is nearly full still has room for days
)

// ballast is a file that reserves space, so that it can be deleted when the disk is full.
type ballast struct {
	mu          sync.Mutex
	held        bool
	unavailable bool // the file could not be allocated
}

// FreeSpace returns the disk's free bytes and whether the disk is low. It is low below Options.Reserve, which defaults
// to 5 % of the disk, but at least 1 GiB and at most 5 GiB. FreeSpace costs one system call. When there is room again,
// it recreates the ballast.
func (s *Store) FreeSpace() (free uint64, low bool) {
	u, err := s.fs.GetDiskUsage(s.dir)
	if err != nil {
		return math.MaxUint64, false
	}
	reserve := s.reserve(u.TotalBytes)
	low = u.AvailBytes < reserve
	if !low && !s.readOnly && u.AvailBytes-reserve > uint64(max(0, s.o.Ballast)) {
		s.allocateBallast()
	}
	return u.AvailBytes, low
}

// SpareSpace returns how many bytes can still be written to the disk before it is low. It is negative on a low disk.
func (s *Store) SpareSpace() int64 {
	u, err := s.fs.GetDiskUsage(s.dir)
	if err != nil {
		return math.MaxInt64
	}
	return int64(u.AvailBytes) - int64(s.reserve(u.TotalBytes))
}

func (s *Store) reserve(diskSize uint64) uint64 {
	if s.o.Reserve != 0 {
		return uint64(s.o.Reserve)
	}
	return max(minReserve, min(diskSize/reserveDivisor, maxReserve))
}

// Release deletes the ballast, so that a full disk accepts a few more writes. It returns the number of bytes freed, or
// 0 if there was no ballast.
func (s *Store) Release() (int64, error) {
	s.ballast.mu.Lock()
	defer s.ballast.mu.Unlock()
	if !s.ballast.held {
		return 0, nil
	}
	if err := s.fs.Remove(s.path(ballastFile)); err != nil {
		return 0, fail(classify(err, ErrFailed), err, "%s: cannot release the ballast file", s.dir)
	}
	s.ballast.held = false
	return s.o.Ballast, nil
}

// allocateBallast creates the ballast file if it does not exist. If that fails, the node runs without one, and does not
// try again until it restarts.
func (s *Store) allocateBallast() {
	s.ballast.mu.Lock()
	defer s.ballast.mu.Unlock()
	if s.ballast.held || s.ballast.unavailable || s.o.Ballast < 0 {
		return
	}
	if err := allocate(s.fs, s.path(ballastFile), s.o.Ballast); err != nil {
		s.ballast.unavailable = true
		s.log.Warn("cannot create the ballast file that reserves disk space",
			"dir", s.dir, "bytes", s.o.Ballast, "error", err)
		_ = s.fs.Remove(s.path(ballastFile))
		return
	}
	s.ballast.held = true
}

func allocate(vs vfs.FS, path string, size int64) error {
	f, err := vs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return errors.Join(f.Preallocate(0, size), f.Close())
}

func exists(vs vfs.FS, path string) (bool, error) {
	_, err := vs.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
