package persistence

import (
	"errors"
	"io"
	"io/fs"
)

// pendingFile holds Options.Pending. A restore writes it before the identity, so no complete directory lacks it.
const pendingFile = "restore-pending"

const standingFile = "standing"

func (s *Store) writePending(origin BackupOrigin) error {
	if s.o.Pending == nil {
		return nil
	}
	data, err := s.o.Pending(origin)
	if err != nil || data == nil {
		return err
	}
	return s.writeFile(pendingFile, string(data))
}

// Pending returns what a restore has left for the node to do before it serves anyone, or nil.
func (s *Store) Pending() ([]byte, error) { return s.readOptional(pendingFile) }

// Standing returns the last value of SetStanding, or "".
func (s *Store) Standing() (string, error) {
	data, err := s.readOptional(standingFile)
	return string(data), err
}

// SetStanding records durably whether a restored cluster may act outside itself; see package node/owner.
func (s *Store) SetStanding(text string) error { return s.writeFile(standingFile, text) }

func (s *Store) readOptional(name string) ([]byte, error) {
	f, err := s.fs.Open(s.path(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(f)
	return data, errors.Join(err, f.Close())
}

// ClearPending records durably that the node has done what Pending returns.
func (s *Store) ClearPending() error {
	if err := s.fs.Remove(s.path(pendingFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return syncDir(s.fs, s.dir)
}
