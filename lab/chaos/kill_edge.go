//go:build linux

package chaos

import (
	"context"
	"slices"
	"time"

	"muster/actors/presence"
)

const (
	maxAbsentees   = 10 // users who do not reconnect after their edge node is killed
	metricsRetries = 10 // retries of a failed metrics request, one second apart
)

// earliestOffline returns how long the users of a killed edge node must stay online.
func earliestOffline() time.Duration {
	grace := presence.DefaultConfig().GraceNodeLost
	return grace - grace/100 // after a freeze, a server catches up by running its clock 1 % faster
}

// edgeWithUsers returns the edge node to kill: the planned one, unless earlier faults have driven its users to others.
// Nobody might then be kept from reconnecting, and checkOfflineInTime would have nothing to examine.
func edgeWithUsers(planned string, edges []string, people []*person) string {
	users := map[string]int{}
	for _, p := range people {
		users[p.server()]++
	}
	if users[planned] >= maxAbsentees {
		return planned
	}
	return slices.MaxFunc(append([]string{planned}, edges...), func(a, b string) int { return users[a] - users[b] })
}

// killEdge kills an edge node and keeps some of its users from reconnecting until they must have appeared offline.
func (c *campaign) killEdge(ctx context.Context, n *node, hold time.Duration) error {
	var away []*person
	for _, p := range c.people {
		if len(away) < min(maxAbsentees, max(1, len(c.people)/20)) && p.keepOffline(n.name) {
			away = append(away, p)
		}
	}
	from := c.now()
	n.kill()
	sleep(ctx, hold)
	err := c.restart([]*node{n})
	due := from + departureLimit
	if len(c.top.frontends()) == 1 { // the service returns only now
		due = c.now() + departureLimit
	}
	sleep(ctx, due-c.now())
	for _, p := range away {
		c.withLock(func() { c.absences = append(c.absences, absence{user: p.name, from: from, due: due}) })
		p.keptOffline.Store(false)
	}
	return err
}

// countFailovers sums the failover counters of all core nodes. A failover is a leader change because the previous
// leader died or was unreachable.
func (c *campaign) countFailovers(ctx context.Context) (sum float64) {
	for name := range c.joined {
		if n := c.nodes[name]; n.isCore() {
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
