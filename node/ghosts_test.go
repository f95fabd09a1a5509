package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/presence"
	muster "muster/clients/go"
	"muster/edge"
	"muster/edge/auth"
	"muster/node"
)

func audit(t *testing.T, n *node.Node) (found edge.GhostAudit) {
	must(0, json.Unmarshal(awaitAPI(patient(t), t, n, "GET", node.GhostsPath, "", `"unchecked":[]`), &found))
	return found
}

// churn has users come, hide and go in all ways, on all nodes, until ctx ends.
func churn(ctx context.Context, nodes node.Cluster, first int) {
	for i := first; ctx.Err() == nil; i++ {
		n := nodes[i%len(nodes)]
		c, err := muster.Dial(ctx, n.URL(), muster.Options{Token: must(n.Token(fmt.Sprint("u", i%7)))})
		if err != nil {
			continue
		}
		if c.SetStatus(ctx, muster.Status{State: []muster.State{"invisible", "online"}[i%2]}); i%5 > 0 {
			c.Bye(ctx)
		}
		c.Close()
	}
}

//muster:race release runs a whole cluster in one process
func TestGhostAudit(t *testing.T) {
	t.Parallel() // it waits
	cfg := sseConfig()
	cfg.GhostAudit = 500 * time.Millisecond
	nodes := must(node.StartCluster(patient(t), 3, cfg))
	t.Cleanup(nodes.Stop)
	shardOf := func(user string) uint32 { return link.ShardOf(auth.DefaultApp, link.KindUser, user) }
	dial := func(n *node.Node, user string) (c *muster.Client) {
		insist(t, func() (err error) {
			c, err = muster.Dial(t.Context(), n.URL(), muster.Options{Token: must(n.Token(user))})
			return err
		})
		t.Cleanup(c.Close)
		return c
	}
	for _, n := range nodes {
		dial(n, "two devices")
	}
	dial(nodes[0], "in grace").Close()
	dial(nodes[1], "ann")
	postSoon(patient(t), nodes[0], "/v1/users/claimed/status", `{"state":"dnd"}`)

	ctx, stop := context.WithCancel(t.Context())
	var churning sync.WaitGroup
	defer churning.Wait()
	defer stop()
	for i := range 4 {
		churning.Go(func() { churn(ctx, nodes, i) })
	}
	for range 5 {
		if found := audit(t, nodes[0]); len(found.Findings) > 0 || found.Checked < 3 {
			t.Fatalf("all is well, but: %+v", found)
		}
	}

	var ann struct {
		State presence.Explanation `json:"activation"`
	}
	must(0, json.Unmarshal(awaitAPI(patient(t), t, nodes[0], "GET", "/v1/explain/ann", "", `"live"`), &ann))
	its := ann.State.Sessions[len(ann.State.Sessions)-1]
	forged := map[string]*link.Up{
		"ann": {Body: &link.Up_Detach{Detach: &link.Detach{
			App: auth.DefaultApp, User: "ann", Session: its.Session, Conn: its.Conn,
			Attempt: its.Attempt, Cause: link.Cause_BYE,
		}}},
		"bob": {Body: &link.Up_Attach{Attach: &link.Attach{
			App: auth.DefaultApp, User: "bob", Session: strings.Repeat("0", 32),
			Device: "none", Class: 1, Conn: 1 << 50,
		}}},
	}
	// A shard's next leader asks the edges anew, which undoes a forgery, and a young cluster balances its leaders.
	await(patient(t), t, func() string {
		got := ""
		for _, f := range audit(t, nodes[0]).Findings {
			got += fmt.Sprintln(f.Kind, f.User, f.Shown, f.Sessions, f.Sockets)
		}
		for user, m := range forged {
			if !strings.Contains(got, user) {
				nodes[1].Forge(shardOf(user), proto.CloneOf(m))
			}
		}
		if got != "unshown ann false 0 1\nghost bob true 1 0\n" {
			return "found: " + got
		}
		return unreported(t, nodes)
	})
}

// unreported names a kind of finding that no core has made by itself.
func unreported(t *testing.T, nodes node.Cluster) string {
	metrics := ""
	for _, n := range nodes {
		metrics += string(awaitAPI(patient(t), t, n, "GET", "/metrics", "", "muster_audit_checked_total"))
	}
	for _, kind := range []string{edge.Ghost, edge.Unshown} {
		if !strings.Contains(metrics, `muster_audit_findings{kind="`+kind+`"} 1`) {
			return "no metric has the " + kind
		}
	}
	return ""
}
