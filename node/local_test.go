package node_test

import (
	"context"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/node"
)

func TestMessageOutlivesItsNode(t *testing.T) {
	t.Parallel()
	nodes := must(node.StartCluster(t.Context(), 3, node.Config{}))
	defer nodes.Stop()
	must(connect(t, nodes[0], "ann", muster.Options{}).Publish(t.Context(), "bob", muster.Message{Body: "see you"}))
	nodes[0].Kill()
	bob := connect(t, nodes[1], "bob", muster.Options{Outbox: new(muster.MemoryPosition), Wait: true})
	if got := firstBody(t, bob); got != `"see you"` {
		t.Errorf("bob is given %q", got)
	}
}

// firstBody is what the first entry of an outbox says; "" if none comes.
func firstBody(t *testing.T, c *muster.Client) string {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for d := range c.Outbox().Deliveries(ctx) {
		return string(d.Entry.Body)
	}
	return ""
}
