package muster

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// storedQueue is one identity's part of a QueueStore.
//
// All apps of a user share that user's values. A key ends in a hash of its app, so that two apps never write the same
// one. Releases before 0.6 used keys without an app. Those all belong to the app that the first of their values names,
// and to nobody until one does.
type storedQueue struct {
	store QueueStore
	identity
}

// storedWrite is a value in a QueueStore.
type storedWrite struct {
	record
	Command string `json:"command"` // as text, because a retry must have the same bytes
	App     string `json:"app"`
}

// adoption keeps two clients in one process from adopting the same writes.
var adoption sync.Mutex

// keySuffix hashes the app's ID, because a key can become a file name, which may ignore case.
func (s storedQueue) keySuffix() string {
	sum := sha256.Sum256([]byte(s.app))
	return fmt.Sprintf("-%x", sum[:8])
}

// keyOf returns the key of the nth write. Keys sort in the order of the queue.
func (s storedQueue) keyOf(n uint64) string { return fmt.Sprintf("%016x", n) + s.keySuffix() }

// signOutKey is the key of the note that a sign-out has yet to delete the other values. No write has the number 0.
func (s storedQueue) signOutKey() string { return s.keyOf(0) }

func numberOfKey(key string) uint64 {
	digits, _, _ := strings.Cut(key, "-")
	n, _ := strconv.ParseUint(digits, 16, 64)
	return n
}

// read returns the identity's values, including those that it may adopt. unowned lists the keys of the latter in order.
func (s storedQueue) read() (own map[string][]byte, unowned []string, err error) {
	values, err := s.store.Load(s.user)
	own = map[string][]byte{}
	adopter := s.app
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if strings.Contains(key, "-") {
			if strings.HasSuffix(key, s.keySuffix()) {
				own[key] = values[key]
			}
			continue
		}
		var w storedWrite
		isReadable := json.Unmarshal(values[key], &w) == nil
		if w.App != "" {
			adopter = w.App
		}
		if adopter != s.app {
			continue
		}
		own[key] = values[key]
		if isReadable && w.App == "" {
			unowned = append(unowned, key)
		}
	}
	return own, unowned, err
}

// load returns the identity's values by key, after adopting those of earlier releases. If the store cannot record the
// adoption, load reports that, and leaves them for a later client.
func (s storedQueue) load(report func(error)) (map[string][]byte, error) {
	own, unowned, err := s.read()
	if _, hasSignedOut := own[s.signOutKey()]; err == nil && hasSignedOut {
		return nil, s.clear()
	}
	if err != nil || len(unowned) == 0 {
		return own, err
	}
	adoption.Lock()
	defer adoption.Unlock()
	if own, unowned, err = s.read(); err != nil {
		return nil, err
	}
	for _, key := range unowned {
		var w storedWrite
		_ = json.Unmarshal(own[key], &w) // read has checked it
		if err := s.save(key, w); err != nil {
			report(storageError(fmt.Errorf("cannot adopt the stored commands: %w", err)))
			maps.DeleteFunc(own, func(key string, _ []byte) bool { return !strings.HasSuffix(key, s.keySuffix()) })
			break
		}
	}
	return own, nil
}

func (s storedQueue) save(key string, w storedWrite) error {
	w.App = s.app
	value, err := json.Marshal(w)
	if err != nil {
		return err
	}
	return s.store.Save(s.user, key, value)
}

func (s storedQueue) delete(key string) error { return s.store.Delete(s.user, key) }

// clear deletes all of the identity's values, including those that it would adopt. If that fails, it tries to leave a
// note, so that the next load finishes the job even in another process.
func (s storedQueue) clear() error {
	own, _, err := s.read()
	_, hasNote := own[s.signOutKey()]
	delete(own, s.signOutKey())
	for key := range own {
		err = errors.Join(err, s.delete(key))
	}
	switch {
	case err != nil && !hasNote:
		return errors.Join(err, s.store.Save(s.user, s.signOutKey(), []byte(`{"signed_out":true}`)))
	case err == nil && hasNote:
		return s.delete(s.signOutKey())
	}
	return err
}
