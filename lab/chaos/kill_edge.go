//go:build linux

package chaos

import (
	"context"
	"slices"
	"time"

	"muster/actors/presence"
)

const (
	maxAbsentees   = 10              // users who do not reconnect after their edge node is killed
	edgeDetection  = 5 * time.Second // time for the cluster to detect a dead edge node
	metricsRetries = 10              // retries of a failed metrics request, one second apart
)

// offlineBounds returns when a user who does not reconnect must appear offline after their edge node is killed.
func (c *campaign) offlineBounds() offlineWindow {
	cfg := presence.DefaultConfig()
	// After a freeze, a server catches up by running its clock 1 % faster.
	earliest := cfg.GraceNodeLost - cfg.GraceNodeLost/100
	guard := !slices.Contains(c.opt.Serve, "--storm-guard=false")
	clients := len(c.people) + c.persistentRooms()*chatRoomSize + c.venueCount()*venuePlayers
	if guard && uint64(clients/len(c.top.frontends())) >= cfg.StormFloor {
		return offlineWindow{earliest: earliest, latest: edgeDetection + cfg.StormGrace + cfg.StormRelease}
	}
	return offlineWindow{earliest: earliest, latest: edgeDetection + cfg.GraceNodeLost}
}

// killEdge kills an edge node and keeps some of its users from reconnecting until they must have appeared offline. A
// failover in the meantime, which can happen on an overloaded machine, restarts their grace period.
func (c *campaign) killEdge(ctx context.Context, n *node, hold time.Duration) error {
	var away []*person
	for _, p := range c.people {
		if len(away) < min(maxAbsentees, max(1, len(c.people)/20)) && p.keepOffline(n.name) {
			away = append(away, p)
		}
	}
	from := c.now()
	n.kill()
	sleep(ctx, min(hold, edgeDetection))
	failed := c.countFailovers(ctx, n) // includes those that the kill caused, if the node was also a core node
	sleep(ctx, from+hold-c.now())
	err := c.restart([]*node{n})
	due := from + c.offline.latest
	for c.now() < due+spanMargin && sleep(ctx, time.Second) {
		if now := c.countFailovers(ctx, n); now > failed {
			failed, due = now, c.now()+c.offline.latest
		}
	}
	for _, p := range away {
		c.withLock(func() { c.absences = append(c.absences, absence{user: p.name, from: from, due: due}) })
		p.keptOffline.Store(false)
	}
	return err
}

// countFailovers sums the failover counters of all core nodes except the given one, which may be nil. A failover is a
// leader change because the previous leader died or was unreachable.
func (c *campaign) countFailovers(ctx context.Context, except *node) (sum float64) {
	for name := range c.joined {
		if n := c.nodes[name]; n != except && n.isCore() {
			m, err := c.fetchMetrics(ctx, n.nodeSpec)
			for tries := 0; err != nil && tries < metricsRetries && sleep(ctx, time.Second); tries++ {
				m, err = c.fetchMetrics(ctx, n.nodeSpec)
			}
			if err != nil && ctx.Err() == nil {
				c.failf("cannot read the failover count of %s: %v", name, err)
			}
			sum += m["muster_raft_failovers_total"]
		}
	}
	return sum
}
