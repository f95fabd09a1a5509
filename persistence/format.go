package persistence

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"muster/internal/release"
)

// A directory's format is the cluster level that its data has reached, so that an older build refuses to open it.
// Until the level is 0.4, it is firstFormat. Backups carry the format of their directory.
const (
	firstFormat   = 1
	formatVersion = int(release.Current) // the newest that this build opens

	formatLine = "muster data directory, format %d\n"
)

func newer(format int) error {
	return fail(ErrNewer, nil, "the directory has format %d, which needs release %v, but this build is %v",
		format, release.Level(format), release.Current)
}

// checkFormat reads the format file, the one thing every version understands.
func (s *Store) checkFormat() (born bool, err error) {
	f, err := s.fs.Open(s.path(formatFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	b, err := io.ReadAll(io.LimitReader(f, 256))
	if err = errors.Join(err, f.Close()); err != nil {
		return false, err
	}
	var format int
	if n, _ := fmt.Sscanf(string(b), formatLine, &format); n != 1 || format < 1 {
		return false, fail(ErrCorrupt, nil, "%s cannot be read", s.path(formatFile))
	}
	if format > formatVersion {
		return false, newer(format)
	}
	s.format.Store(int64(format))
	return true, nil
}

func (s *Store) writeFormat(format int) error {
	if err := s.writeFile(formatFile, fmt.Sprintf(formatLine, format)); err != nil {
		return err
	}
	s.format.Store(int64(format))
	return nil
}

// RaiseFormat records that the directory may hold data of a level. It cannot be undone, and calls must not overlap.
func (s *Store) RaiseFormat(level release.Level) error {
	format := min(int(level), formatVersion)
	if level < release.V04 || int64(format) <= s.format.Load() {
		return nil
	}
	return s.writeFormat(format)
}

// AllowsCompressedEntries reports whether the format has reached the level from which log entries can be compressed.
func (s *Store) AllowsCompressedEntries() bool { return s.format.Load() >= int64(release.V05) }
