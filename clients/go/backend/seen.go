package backend

import (
	"context"
	"sync"
)

// Seen stores the IDs of handled events. Back it with a database to deduplicate across restarts and processes.
type Seen interface {
	Has(ctx context.Context, eventID string) (bool, error)
	Add(ctx context.Context, eventID string) error
}

// Recent returns an in-memory Seen that holds the last n IDs.
func Recent(n int) Seen { return &recent{limit: max(n, 1), ids: map[string]bool{}} }

type recent struct {
	mu    sync.Mutex
	limit int
	ids   map[string]bool
	order []string
}

func (r *recent) Has(_ context.Context, id string) (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ids[id], nil
}

func (r *recent) Add(_ context.Context, id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.ids[id] {
		r.ids[id], r.order = true, append(r.order, id)
	}
	if len(r.order) > r.limit {
		delete(r.ids, r.order[0])
		r.order = r.order[1:]
	}
	return nil
}
