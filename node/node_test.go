package node_test

import (
	"errors"
	"testing"

	muster "muster/clients/go"
	"muster/node"
	"muster/test/testkit/leaks"
	"muster/test/testkit/wait"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// start starts a node that ends with the test, and waits until it serves.
func start(t *testing.T, cfg node.Config) *node.Node {
	t.Helper()
	n, err := node.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Stop)
	if err := n.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return n
}

func connect(t *testing.T, n *node.Node, user string, o muster.Options) *muster.Client {
	t.Helper()
	token, err := n.Token(user)
	if err != nil {
		t.Fatal(err)
	}
	o.Token = token
	var c *muster.Client
	wait.Within(wait.Timeout, func() bool { // the user's shard may be moving
		c, err = muster.Dial(t.Context(), n.URL(), o)
		refused, ok := errors.AsType[*muster.Error](err)
		return !ok || !refused.Retryable
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Nodes that nobody has configured serve beside each other, each with keys and a directory of its own.
func TestZeroConfig(t *testing.T) {
	t.Parallel()
	one, other := start(t, node.Config{}), start(t, node.Config{})
	ann := connect(t, one, "ann", muster.Options{})
	if who, err := connect(t, one, "bob", muster.Options{}).Query(t.Context(), "ann"); err != nil ||
		who[0].State != "online" {
		t.Errorf("ann is %+v (%v)", who, err)
	}
	if who, err := connect(t, other, "bob", muster.Options{}).Query(t.Context(), "ann"); err != nil ||
		who[0].State != "offline" {
		t.Errorf("at the other node ann is %+v (%v)", who, err)
	}
	token, err := other.Token("ann")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := muster.Dial(t.Context(), one.URL(), muster.Options{Token: token}); err == nil {
		t.Error("a token of one node opens the other")
	}
	ann.Close()
}

// A node that was killed goes on with its directory, and has what it had acknowledged.
func TestKilledNodeComesBack(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Data: t.TempDir()}
	n := start(t, cfg)
	ann := connect(t, n, "ann", muster.Options{})
	if _, err := ann.Publish(t.Context(), "bob", muster.Message{Body: "see you"}); err != nil {
		t.Fatal(err)
	}
	n.Kill()
	n = start(t, cfg)
	bob := connect(t, n, "bob", muster.Options{Outbox: new(muster.MemoryPosition)})
	for d := range bob.Outbox().Deliveries(t.Context()) {
		if d.Entry == nil || string(d.Entry.Body) != `"see you"` {
			t.Errorf("bob gets %+v", d)
		}
		break
	}
}
