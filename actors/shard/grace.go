package shard

import (
	"time"

	"muster/actors/domain"
)

const (
	// LateAfter is the silence after which an edge node is late. It sends a beat every second.
	LateAfter = 2 * time.Second

	awaitEvery = 5 // turns between two calls of Hooks.AwaitClients
)

// noService tells the shards that no node accepts clients.
type noService struct{}

// ClientsReturnBy returns the end of the failure grace of the last edge node that failed while it had clients. It is
// for deadlines of users whose connections the shard cannot see.
func (s *Shard) ClientsReturnBy() time.Time { return domain.FromMillis(s.node.returning.Load()) }

// AwaitsClients reports whether a failure grace may be running, even one that began under an earlier leader.
func (s *Shard) AwaitsClients(now time.Time) bool {
	return s.grace.isRunning() || now.Before(s.ClientsReturnBy())
}

func (n *Node) expectClients() {
	n.returning.Store(n.clock.Now().Add(n.cfg.FailureGrace).UnixMilli())
}

// markLate notifies the shards, once, that an edge node has stopped sending beats.
func (n *Node) markLate(e domain.Edge, l *edgeLink) {
	if !l.late {
		l.late = true
		n.postToAll(edgeEvent{edge: e, change: EdgeLate})
	}
}

// noteFailure is called when an edge node has died, has lost its lease or cannot serve.
func (n *Node) noteFailure(l *edgeLink) {
	if l.hasClients {
		l.hasClients = false
		n.expectClients()
	}
}

// holdGraceWithoutService keeps the failure grace from running out while clients have no node to return to. A shard
// without a leader needs no such help, because its graceClock stands still.
func (n *Node) holdGraceWithoutService() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.links {
		if !l.late && !l.refusing {
			return
		}
	}
	if n.returning.Load() > n.clock.Now().UnixMilli() {
		n.expectClients()
	}
	n.postToAll(noService{})
}

// awaitClients leaves a whole grace period to clients, even if the service returns just before the next call.
func (s *Shard) awaitClients(now time.Time) {
	until := now.Add(awaitEvery*turn + s.Config.FailureGrace)
	s.grace.postponeAll(until, now)
	for _, f := range s.On.AwaitClients {
		f(until, now)
	}
}

// extendGracesAfterPause precedes each message. The clock notices a pause of the process only after it has run for a
// part of it, and timers fire before the network is read. Without this, a client that returned in time would be late.
func (s *Shard) extendGracesAfterPause(now time.Time) {
	pausedAt := time.Duration(s.node.clock.pausedAt.Load())
	if pausedAt == s.pausedAt {
		return
	}
	s.pausedAt = pausedAt
	if left := pausedAt + s.remainder() - s.node.clock.runTime(); left > 0 {
		for _, f := range s.On.ExtendGraces {
			f(now.Add(left), now)
		}
	}
}
