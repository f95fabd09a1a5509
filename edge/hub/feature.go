package hub

import (
	"muster/actors/link"
	"muster/edge/transport/conn"
)

// Feature is the set of hooks through which a feature attaches to one hub. Every hook is optional and runs in a turn
// of that hub. Hooks of the same name run in the order in which their features were attached.
type Feature struct {
	// Receive is offered each message from a shard's leader that answers no call. It reports whether the message
	// belongs to the feature; if so, later features do not see it.
	Receive func(*link.Down) bool

	// Observe sees the request and the reply of each [Group.Call] to the hub's shards. The reply may be nil.
	Observe func(*link.Up, *link.Down)

	// AnnounceSessions and Announce add the feature's state to an announcement. A new leader waits for the first
	// part before it considers anyone offline.
	AnnounceSessions, Announce func(*Announcement)
	// Resync runs for each attached socket after its user was announced. Messages for it may have been lost.
	Resync func(*conn.Socket)
	// Silent reports shards that have had no reachable leader for 5 s, and again with expired set after 120 s.
	Silent func(shards []SilentShard, expired bool)

	// Wake runs when a socket accepts frames again after [Output.Writable] returned false. It may also run at other
	// times.
	Wake func(*conn.Socket)
	// Release drops what the feature holds in this hub for a socket whose session has ended.
	Release func(*conn.Socket)

	// Flush runs before the hub writes pending output, and after every tick.
	Flush func()
}

// Attach adds features to the hub. Call it before the edge node has a link.
func (h *Hub) Attach(features ...Feature) {
	h.Send(func() { h.features = append(h.features, features...) })
}

// PerHub holds one instance of a feature's state for each hub. An instance may be used only in the turns of its hub.
type PerHub[T any] []T

// NewPerHub builds an instance for each hub. Instances may keep all, which is complete when NewPerHub returns.
func NewPerHub[T any](g *Group, build func(h *Hub, all PerHub[T]) T) PerHub[T] {
	all := make(PerHub[T], len(g.Hubs))
	for i, h := range g.Hubs {
		all[i] = build(h, all)
	}
	return all
}

// Of returns the instance of the hub that owns a shard.
func (p PerHub[T]) Of(shard uint32) T { return p[shard&uint32(len(p)-1)] }
