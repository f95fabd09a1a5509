package owner

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"

	"muster/persistence"
)

// ErrCopy is returned for anything that an isolated cluster must not do.
var ErrCopy = errors.New("this cluster is a copy, and changes nothing outside itself until you run `muster promote`")

// Standing is a cluster's right to act outside itself. Data directories store these values.
type Standing string

// The values of Standing.
const (
	Undecided Standing = ""          // restored, and has yet to watch the heartbeats
	Copy      Standing = "copy"      // isolated until it is promoted
	Owner     Standing = "owner"     // never restored, or has taken over
	Refilling Standing = "refilling" // has taken over, but has yet to restore the attachments
	Promoted  Standing = "promoted"  // an owner, even with the setting copy
)

// Isolated reports whether the cluster must not act outside itself.
func (s Standing) Isolated() bool { return s != Owner && s != Refilling && s != Promoted }

// Load returns the standing of a data directory.
func Load(store *persistence.Store) (Standing, error) {
	text, err := store.Standing()
	stored := Standing(text)
	id := store.Identity()
	switch {
	case err != nil:
		return Undecided, err
	case stored != Undecided:
		return stored, nil
	case !id.Isolated:
		return Owner, nil
	case id.Joined: // the restored node decides for all
		return Copy, nil
	}
	return Undecided, nil
}

// Gate holds the standing of a running node. It starts closed, and once open it stays open.
type Gate struct {
	mu       sync.Mutex // serializes Set
	standing atomic.Value
	opened   chan struct{}
}

// NewGate returns an undecided gate.
func NewGate() *Gate {
	g := &Gate{opened: make(chan struct{})}
	g.standing.Store(Undecided)
	return g
}

// Standing returns the current standing.
func (g *Gate) Standing() Standing { return g.standing.Load().(Standing) }

// Isolated reports whether the gate is closed.
func (g *Gate) Isolated() bool { return g.Standing().Isolated() }

// Check returns ErrCopy while the gate is closed.
func (g *Gate) Check() error {
	if g.Isolated() {
		return ErrCopy
	}
	return nil
}

// Go adds a task to a group. It runs when the isolation ends, unless ctx ends first.
func (g *Gate) Go(ctx context.Context, tasks *sync.WaitGroup, task func()) {
	tasks.Go(func() {
		select {
		case <-g.opened:
			task()
		case <-ctx.Done():
		}
	})
}

// Load sets the gate from the data directory, before gossip announces it. asCopy is the setting copy.
func (g *Gate) Load(store *persistence.Store, asCopy bool, log *slog.Logger) error {
	standing, err := Load(store)
	if err != nil {
		return err
	}
	switch {
	case !asCopy:
	case standing.Isolated(): // removing the setting does not promote it
		return g.Set(Copy, store)
	case standing == Promoted:
		log.Warn("copy: has no effect, because this cluster was promoted; remove the setting")
	default: // an owner is one again without the setting
		standing = Copy
	}
	return g.Set(standing, nil)
}

// Set changes the standing of a closed gate. It first records it in store, unless that is nil.
func (g *Gate) Set(to Standing, store *persistence.Store) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.Isolated() {
		return nil
	}
	if store != nil {
		if err := store.SetStanding(string(to)); err != nil {
			return err
		}
	}
	g.standing.Store(to)
	if !to.Isolated() {
		close(g.opened)
	}
	return nil
}
