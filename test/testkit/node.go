package testkit

import (
	"cmp"
	"context"
	"log/slog"
	"testing"
	"time"

	"muster/edge/auth"
	"muster/node"
)

// StartNode starts a node in the test process, where its goroutines are subject to leak checks, and waits until it is
// ready. Its name defaults to n1.
func StartNode(t testing.TB, cfg node.Config) *node.Node {
	t.Helper()
	cfg.NodeName, cfg.Version = cmp.Or(cfg.NodeName, "n1"), "test"
	cfg.Log = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	n, err := node.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Stop)
	ctx, cancel := context.WithTimeout(t.Context(), Timeout)
	defer cancel()
	if err := n.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	return n
}

// APIURL returns the base URL of a node's HTTP API.
func APIURL(n *node.Node) string { return "http://" + n.APIAddr().String() }

// Token returns a token that a server in dev mode accepts. It was issued a minute ago.
func Token(t testing.TB, user string) string {
	t.Helper()
	now := time.Now()
	token, err := auth.Sign(auth.Secret(node.DevSecret),
		auth.Claims{User: user, Issued: now.Add(-time.Minute), Expires: now.Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	return token
}
