package bootstrap

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"muster/internal/platform"
)

const (
	fileName   = "birth"
	fileFormat = 1
)

// load reads the state file, or returns an empty state if there is none.
func load(dir string) (s state, found bool, err error) {
	path := filepath.Join(dir, fileName)
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return state{Format: fileFormat}, false, nil
	}
	if err != nil {
		return s, false, fmt.Errorf("bootstrap: %w", err)
	}
	if s, err = decodeState(b); err != nil {
		return s, false, fmt.Errorf("bootstrap: %s: %w", path, err)
	}
	return s, true, nil
}

func decodeState(b []byte) (s state, err error) {
	if err := json.Unmarshal(b, &s); err != nil {
		return s, fmt.Errorf("cannot be read: %w", err)
	}
	switch a := s.Attempt; {
	case s.Format > fileFormat:
		return s, fmt.Errorf("the file has format %d, but this version supports up to %d; run the newer version of "+
			"muster", s.Format, fileFormat)
	case s.Format < 1 || s.Node == 0:
		return s, errors.New("cannot be read: the format or the node ID is missing")
	case a != nil && (a.Cluster == "" || len(a.Parties) == 0 || a.Parties[0].ID != s.Node):
		return s, errors.New("cannot be read: the attempt record is incomplete")
	case s.Pledge != nil && (s.Pledge.Cluster == "" || s.Pledge.To.ID == 0):
		return s, errors.New("cannot be read: the pledge record is incomplete")
	}
	return s, nil
}

// save replaces the state file atomically and durably.
func save(dir string, s state) error {
	b, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	path := filepath.Join(dir, fileName)
	if err := writeSynced(path+".new", append(bytes.TrimSpace(b), '\n')); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	if err := platform.SyncDir(dir); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}

func writeSynced(path string, b []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// ReservedNode returns the node ID that data in a directory must have, because a node has already been started there.
// It returns 0 if there is none, and an error if that node is still running.
func ReservedNode(dir string) (uint64, error) {
	if _, err := os.Stat(filepath.Join(dir, fileName)); err != nil {
		return 0, nil
	}
	lock, err := lockDir(dir)
	if err != nil {
		return 0, err
	}
	s, _, err := load(dir)
	return s.Node, errors.Join(err, lock.Close())
}
