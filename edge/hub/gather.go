package hub

import (
	"sync/atomic"

	"muster/edge/transport/conn"
)

// Gather waits for the parts of a request that several hubs work on, like a sync.WaitGroup that never blocks. Whoever
// starts the parts must hold a count of their own until all are started.
type Gather struct {
	Socket *conn.Socket
	Then   func() // runs once, in the socket's home hub, when the count returns to zero
	left   atomic.Int32
}

// Add counts one more part.
func (g *Gather) Add() { g.left.Add(1) }

// Done finishes one part, in a turn of h.
func (g *Gather) Done(h *Hub) {
	if g.left.Add(-1) == 0 {
		h.Pass(g.Socket.User.Shard, g.Then)
	}
}
