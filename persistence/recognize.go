package persistence

import (
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
)

// This file decides what a directory is before anything is written to it. Pebble deletes every table that its
// manifest does not list, and starts an empty database if it finds no manifest, so it must never get write access to
// an incomplete copy.

const (
	lockFile = "LOCK"
	// bootstrapFile belongs to cluster/bootstrap, which writes it before the store is created.
	bootstrapFile = "birth"
)

// verify runs all startup checks on a read-only store. It returns ErrNotInitialized only for a directory in which a
// store may be created.
func verify(dir string, o Options) error {
	o.Fatal, o.Logger = nil, slog.New(slog.DiscardHandler) // the caller reports the error
	s, err := Inspect(dir, o)
	if err != nil {
		return err
	}
	return s.Close()
}

func (s *Store) notBorn() error {
	return fail(ErrNotInitialized, nil, "%s is not a Muster data directory", s.dir)
}

// checkUnused checks a directory that has no format file. It accepts only what an interrupted creation leaves behind.
func (s *Store) checkUnused() error {
	names, err := s.list()
	if err != nil {
		return err
	}
	for _, name := range names {
		switch strings.TrimSuffix(name, ".new") {
		case formatFile, creatingFile, ballastFile, bootstrapFile, "lost+found":
		case pebbleDir, stagedDir:
			inner, err := s.list(name)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(inner, func(n string) bool { return n != lockFile }); i >= 0 {
				return s.unrecognized(s.fs.PathJoin(name, inner[i]))
			}
		default:
			if !strings.HasPrefix(name, ".") { // some volumes contain files such as .snapshot
				return s.unrecognized(name)
			}
		}
	}
	return nil
}

func (s *Store) unrecognized(name string) error {
	return fail(ErrUnrecognized, nil, "%s is not a Muster data directory: it contains %q but no %s file",
		s.dir, name, formatFile)
}

// creationUnfinished reports whether a crash interrupted the creation of the store, which then holds no data.
func (s *Store) creationUnfinished() (bool, error) {
	if ok, err := exists(s.fs, s.path(creatingFile)); !ok || err != nil {
		return false, err
	}
	marked, err := readMark(s.fs, s.path(markFile))
	if err != nil {
		return false, err
	}
	names, err := s.list(pebbleDir)
	hasTables := slices.ContainsFunc(names, func(n string) bool { return strings.HasSuffix(n, ".sst") })
	return marked == 0 && !hasTables, err
}

// requiredFiles exist in every store, but Pebble would not notice their absence. Pebble itself checks the manifest and
// the tables.
var requiredFiles = []struct {
	dir, prefix, suffix string
	code                Code
}{
	{pebbleDir, "marker.manifest.", "", ErrCorrupt},
	{pebbleDir, "marker.format-version.", "", ErrCorrupt},
	{pebbleDir, "", ".log", ErrLost},
	{"", markFile, "", ErrCorrupt},
}

// checkComplete checks that a directory with a format file has all required files.
func (s *Store) checkComplete() error {
	if unfinished, err := s.creationUnfinished(); err != nil {
		return err
	} else if unfinished {
		return s.notBorn()
	}
	for _, want := range requiredFiles {
		names, err := s.list(want.dir)
		if err != nil {
			return err
		}
		matches := func(n string) bool { return strings.HasPrefix(n, want.prefix) && strings.HasSuffix(n, want.suffix) }
		if slices.ContainsFunc(names, matches) {
			continue
		}
		name := want.prefix
		if want.dir != "" {
			name = s.fs.PathJoin(want.dir, want.prefix+"*"+want.suffix)
		}
		return fail(want.code, nil, "%s is incomplete: %s is missing", s.dir, name)
	}
	return nil
}

// list returns the sorted names in a subdirectory, or none if it does not exist.
func (s *Store) list(dir ...string) ([]string, error) {
	names, err := s.fs.List(s.path(dir...))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	slices.Sort(names)
	return names, err
}
