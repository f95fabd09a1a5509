package muster

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/clients/wire"
)

// QueueStore keeps the commands that have no result yet, so that they survive a restart. It is a key-value store for
// each user. For each app, only one running Client may use a user's part of it. The client keeps the apps apart.
// Its methods are called concurrently. The client reports a failed Save or Delete, and retries it until it succeeds,
// also after Close.
//
// All clients also share two names that are no user's ID, because they start with a space. Those hold the keys that
// complete a sign-out later.
type QueueStore interface {
	// Load returns all of a user's values by key. Dial calls it, and so does a sign-out.
	Load(user string) (map[string][]byte, error)
	// Save adds or replaces a value.
	Save(user, key string, value []byte) error
	// Delete removes a value. It is not an error if there is none.
	Delete(user, key string) error
}

// QueueDir is a QueueStore that keeps one file for each command below a directory, which it creates if necessary.
type QueueDir string

const queueFileSuffix = ".json"

// userDir hashes the ID, which can contain any character and may differ from another only in case.
func (d QueueDir) userDir(user string) string {
	sum := sha256.Sum256([]byte(user))
	return filepath.Join(string(d), fmt.Sprintf("%x", sum[:16]))
}

// Load implements QueueStore.
func (d QueueDir) Load(user string) (map[string][]byte, error) {
	files, err := os.ReadDir(d.userDir(user))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	values := map[string][]byte{}
	for _, f := range files {
		key, isValue := strings.CutSuffix(f.Name(), queueFileSuffix)
		if !isValue {
			continue
		}
		value, err := os.ReadFile(filepath.Join(d.userDir(user), f.Name()))
		if errors.Is(err, fs.ErrNotExist) {
			continue // another client has deleted it
		}
		if err != nil {
			return nil, err
		}
		values[key] = value
	}
	return values, nil
}

// Save implements QueueStore. It replaces the file atomically.
func (d QueueDir) Save(user, key string, value []byte) error {
	if err := os.MkdirAll(d.userDir(user), 0o700); err != nil {
		return err
	}
	path := filepath.Join(d.userDir(user), key)
	f, err := os.OpenFile(path+".tmp", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(value)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path+queueFileSuffix)
}

// Delete implements QueueStore.
func (d QueueDir) Delete(user, key string) error {
	if err := os.Remove(filepath.Join(d.userDir(user), key+queueFileSuffix)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// stored returns the client's part of Options.Queue.
func (q *queue) stored() storedQueue { return storedQueue{q.c.o.Queue, q.c.identity()} }

// Restored returns the calls that Dial has loaded from Options.Queue, in order. Use it to learn their results.
func (c *Client) Restored() []*Call { return slices.Clone(c.queue.restored) }

// restore queues the user's stored writes.
func (q *queue) restore(ctx context.Context) error {
	c := q.c
	if c.o.Queue == nil {
		return nil
	}
	values, err := q.load(ctx)
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		q.mu.Lock()
		q.number = max(q.number, numberOfKey(key))
		q.mu.Unlock()
		stored := storedWrite{record: record{command: new(wire.Command)}}
		err := json.Unmarshal(values[key], &stored)
		if err == nil {
			err = wire.Decode([]byte(stored.Command), stored.command)
		}
		if err != nil || !isWrite(stored.command) || stored.isObsolete(c.serverTime()) {
			c.o.Logger.Warn("muster: dropped a stored command that is obsolete or unreadable", "key", key, "error", err)
			q.forget(&Call{key: key})
			continue
		}
		q.restored = append(q.restored, q.add(context.Background(), key, stored.record))
	}
	return nil
}

// load returns the user's stored values. With Options.Wait, it retries until ctx ends or the client stops.
func (q *queue) load(ctx context.Context) (values map[string][]byte, err error) {
	c := q.c
	for n := 0; ; n++ {
		if err = completeBacklogs(q.stored()); err == nil {
			values, err = q.stored().load(c.report)
		}
		if err == nil {
			return values, nil
		}
		err = storageError(fmt.Errorf("cannot load the queue: %w", err))
		if !c.o.Wait {
			return nil, err
		}
		if n == 0 {
			c.report(err)
		}
		if !sleep(ctx, c.o.Backoff.random(min(n, maxStoreBackoff), 0), c.closed) {
			return nil, err
		}
	}
}

// discardStored deletes all stored writes of a user who has signed out, including those that no Dial has restored.
// After an error, it goes on trying in the background.
func (q *queue) discardStored(id identity) error {
	if q.c.o.Queue == nil || id.user == "" {
		return nil
	}
	return q.backlog.clear(storedQueue{q.c.o.Queue, id})
}

// save stores a write's state. It reports false if the store is left with an earlier one.
func (q *queue) save(w *Call) bool {
	w.storeMu.Lock()
	defer w.storeMu.Unlock()
	return w.forgotten || q.updateStore(w) || !w.isStored.Load()
}

func (q *queue) forget(w *Call) {
	w.storeMu.Lock()
	defer w.storeMu.Unlock()
	if !w.forgotten {
		w.forgotten = true
		q.updateStore(w)
	}
}

// updateStore saves or deletes a write, and reports whether it could. If not, the write continues in memory, and the
// backlog retries. The caller holds w.storeMu.
func (q *queue) updateStore(w *Call) bool {
	if q.c.o.Queue == nil {
		return true
	}
	stored := q.stored()
	if err := w.writeTo(stored); err != nil {
		q.backlog.add(stored, w, err)
		return false
	}
	q.backlog.remove(w)
	return true
}

// writeTo makes the store match the write's current state. The caller holds w.storeMu.
func (w *Call) writeTo(stored storedQueue) error {
	if !w.forgotten {
		r := w.snapshot()
		if err := stored.save(w.key, storedWrite{record: r, Command: string(r.command.AppendJSON(nil))}); err != nil {
			return fmt.Errorf("cannot store a %s: %w", r.command.Name(), err)
		}
		w.isStored.Store(true)
		return nil
	}
	if slices.ContainsFunc(w.skipped, func(earlier *Call) bool { return earlier.isStored.Load() }) {
		return errors.New("cannot delete a stored command before those that it replaces")
	}
	if err := stored.delete(w.key); err != nil {
		return fmt.Errorf("cannot delete a stored command: %w", err)
	}
	w.isStored.Store(false)
	return nil
}
