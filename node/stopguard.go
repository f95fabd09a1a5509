package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/cluster/gossip"
	"muster/cluster/meta"
	"muster/internal/release"
)

// rolloutPoll is the pause between the checks of GuardRollout.
const rolloutPoll = 500 * time.Millisecond

// GuardRollout makes /readyz fail while the majority depends on a core node of release 0.4, which lacks AwaitSafeStop.
// A rollout waits for the nodes that it has already replaced, and so spares that one, which takes their traffic.
// It returns when ctx ends, or when no such node can be in the cluster.
func (n *Node) GuardRollout(ctx context.Context) {
	defer n.rolloutHold.Store(nil)
	if n.members == nil || n.durable == nil {
		return
	}
	for n.level() < release.V05 {
		var hold *string
		if view, err := n.fetchView(ctx); err == nil {
			hold = explainHold(view, n.members.Members())
		}
		if n.rolloutHold.Swap(hold) == nil && hold != nil {
			n.log.Info(*hold)
		}
		select {
		case <-time.After(rolloutPoll):
		case <-ctx.Done():
			return
		}
	}
}

// explainHold returns why a rollout must wait, or nil.
func explainHold(view meta.View, members []gossip.Member) *string {
	for _, m := range members {
		live := func(s meta.ShardView) bool { return slices.Contains(s.Live, m.Node) }
		if m.Release >= release.V05 || m.Draining || !slices.ContainsFunc(view.Shards, live) {
			continue
		}
		if absent := awaitedVoters(view, m.Node, nil); len(absent) > 0 {
			return new(fmt.Sprintf("pausing the rollout until %s is back, because %s cannot delay its stop",
				strings.Join(absent, ", "), m.Name))
		}
	}
	return nil
}
