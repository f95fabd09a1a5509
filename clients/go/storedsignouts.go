package muster

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"
)

// The names under which all clients of a QueueStore keep their sign-out keys. No user ID starts with a space.
const (
	loginsName   = " logins"    // the key of each identity's last connect
	signOutsName = " sign-outs" // the sign-outs that the server has not confirmed
)

// signOut is a sign-out that can be sent without a session. At is zero while its user is signed in.
type signOut struct {
	Key string    `json:"key"`
	At  time.Time `json:"at,omitzero"`
}

// storedSignOuts holds the sign-out keys in a QueueStore. Each has a value of its own, so clients need no lock. Without
// a store, it holds nothing. Its errors wrap ErrStorageFailed.
type storedSignOuts struct{ store QueueStore }

// hashedKey returns a key for the store, which can become a file name.
func hashedKey(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:16])
}

func loginKey(id identity) string { return hashedKey(id.app + " " + id.user) }

// loadLogin returns an identity's sign-out key, or "".
func (s storedSignOuts) loadLogin(id identity) (string, error) {
	logins, err := s.load(loginsName)
	return logins[loginKey(id)].Key, err
}

func (s storedSignOuts) saveLogin(id identity, key string) error {
	return s.save(loginsName, loginKey(id), signOut{Key: key})
}

func (s storedSignOuts) deleteLogin(id identity) error { return s.delete(loginsName, loginKey(id)) }

// loadUnconfirmed returns the sign-outs of all identities, oldest first.
func (s storedSignOuts) loadUnconfirmed() ([]signOut, error) {
	all, err := s.load(signOutsName)
	return slices.SortedFunc(maps.Values(all), func(a, b signOut) int { return a.At.Compare(b.At) }), err
}

// saveUnconfirmed records that the user of a key signs out now.
func (s storedSignOuts) saveUnconfirmed(key string) error {
	return s.save(signOutsName, hashedKey(key), signOut{Key: key, At: time.Now()})
}

func (s storedSignOuts) deleteUnconfirmed(key string) error {
	return s.delete(signOutsName, hashedKey(key))
}

// load leaves out damaged values.
func (s storedSignOuts) load(name string) (map[string]signOut, error) {
	if s.store == nil {
		return nil, nil
	}
	values, err := s.store.Load(name)
	if err != nil {
		return nil, signOutStorageError("load", err)
	}
	all := map[string]signOut{}
	for key, value := range values {
		var one signOut
		if json.Unmarshal(value, &one) == nil && one.Key != "" {
			all[key] = one
		}
	}
	return all, nil
}

func (s storedSignOuts) save(name, key string, one signOut) error {
	if s.store == nil {
		return nil
	}
	value, err := json.Marshal(one)
	if err != nil {
		return err
	}
	return signOutStorageError("save", s.store.Save(name, key, value))
}

func (s storedSignOuts) delete(name, key string) error {
	if s.store == nil {
		return nil
	}
	return signOutStorageError("delete", s.store.Delete(name, key))
}

func signOutStorageError(verb string, err error) error {
	if err == nil {
		return nil
	}
	return storageError(fmt.Errorf("cannot %s a sign-out key: %w", verb, err))
}
