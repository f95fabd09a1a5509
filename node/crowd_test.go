package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/actors/link"
	muster "muster/clients/go"
	"muster/node"
	"muster/test/testkit/wait"
)

// Large rooms come to the truth by themselves, at clients and by HTTP, when an edge dies, and then the node that leads
// them. Each takes a fifth of the occupants along.
//
//muster:tier more
//muster:race release handles large amounts of data
func TestLargeRoomsOutliveNodes(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cfg := node.Config{
		GraceFailure: time.Second, APIKey: []string{backendKey}, ClusterSecret: []string{strings.Repeat("s", 32)},
	}
	nodes := must(node.StartCluster(ctx, 3, cfg))
	t.Cleanup(nodes.Stop)
	cfg.Role, cfg.Bind, cfg.Join = "edge", "127.0.0.1", []string{nodes[0].Gossip()}
	for _, cfg.NodeName = range []string{"e1", "e2"} {
		nodes = append(nodes, start(t, cfg))
	}
	const size = 420 // with long infos three fifths of them are still more than a page
	front, dead := nodes[4], map[*node.Node]bool{}
	var rooms []*muster.Room
	for _, mode := range []muster.RoomMode{muster.ModeMerged, muster.ModeCounted} {
		id := inFirstShard(mode)
		awaitAPI(ctx, t, front, "POST", "/v1/rooms", `{"room":"`+id+`","settings":{"enter":"everyone"}}`, "")
		look := func(user string) {
			c := connect(t, front, user+string(mode), muster.Options{})
			rooms = append(rooms, enter(t, c, muster.RoomOptions{Room: id, SubscribeOnly: true}))
		}
		look("early")
		fill(t, nodes, mode, size, id)
		look("late")
	}
	agree := func() {
		t.Helper()
		for _, r := range rooms {
			kind, _, _ := strings.Cut(r.Name(), ":")
			var want []string
			for i := range size {
				if !dead[nodes[i%len(nodes)]] {
					want = append(want, fmt.Sprintf("%s%03d", kind, i))
				}
			}
			await(ctx, t, func() string { return differs(ctx, t, front, r, kind, want) })
		}
	}
	kill := func(name string) {
		n := nodes[slices.IndexFunc(nodes, func(n *node.Node) bool { return n.Name() == name })]
		n.Kill()
		dead[n] = true
	}
	agree()
	kill("e1")
	agree()
	var doc struct{ Shards []struct{ Leader string } }
	await(ctx, t, func() string {
		_ = json.Unmarshal(awaitAPI(ctx, t, nodes[0], "GET", "/v1/cluster", "", ""), &doc)
		if len(doc.Shards) == 0 || doc.Shards[0].Leader == "" {
			return "nobody leads the rooms"
		}
		return ""
	})
	kill(doc.Shards[0].Leader)
	agree()
}

func inFirstShard(kind muster.RoomMode) string {
	for i := 0; ; i++ {
		if id := fmt.Sprint(kind, ":", i); link.ShardOf("default", link.KindRoom, id) == 0 {
			return id
		}
	}
}

// await waits until nothing is wrong.
func await(ctx context.Context, t *testing.T, wrong func() string) {
	t.Helper()
	var what string
	if !wait.Within(wait.TimeLeft(ctx), func() bool { what = wrong(); return what == "" }) {
		t.Fatal(what)
	}
}

// fill lets users enter a room, by one node after the other. Those who show their state to nobody make it counted.
func fill(t *testing.T, nodes node.Cluster, mode muster.RoomMode, size int, room string) {
	var all sync.WaitGroup
	for i := range size {
		c := connect(t, nodes[i%len(nodes)], fmt.Sprintf("%s%03d", mode, i), muster.Options{})
		all.Go(func() {
			if mode == muster.ModeCounted {
				shy := muster.Audience{State: &muster.Rule{Rule: "nobody"}}
				insist(t, func() error { return c.SetAudience(t.Context(), shy) })
			}
			enter(t, c, muster.RoomOptions{Room: room, EnterOnly: true, Info: strings.Repeat("i", 1000)})
		})
	}
	all.Wait()
}

func enter(t *testing.T, c *muster.Client, how muster.RoomOptions) (r *muster.Room) {
	insist(t, func() (err error) {
		r, err = c.EnterRoom(t.Context(), how)
		return err
	})
	return r
}

// insist tries again while that can help: the shards of a new cluster move.
func insist(t *testing.T, try func() error) {
	err := try()
	for refused := (*muster.Error)(nil); errors.As(err, &refused) && refused.Retryable; err = try() {
		<-time.After(100 * time.Millisecond)
	}
	if err != nil {
		t.Error(err)
	}
}

// differs says what a client or the HTTP API has of a room that is not so; "" if nothing.
func differs(ctx context.Context, t *testing.T, n *node.Node, r *muster.Room, mode string, want []string) string {
	var known, listed []string
	for _, o := range r.Occupants() {
		known = append(known, o.User)
	}
	named := mode == "merged" && slices.Equal(known, want) || mode == "counted" && known == nil
	if string(r.Mode()) != mode || r.Count() != len(want) || !named {
		return fmt.Sprintf("%s is %s at the client, with %d and %d names", r.Name(), r.Mode(), r.Count(), len(known))
	}
	for after, more := "", true; more; {
		var page struct {
			Occupants []struct{ User string }
			Mode      string
			More      bool
		}
		path := "/v1/rooms/" + r.Name() + "/occupants?limit=100&after=" + after
		err := json.Unmarshal(awaitAPI(ctx, t, n, "GET", path, "", ""), &page)
		if err != nil || page.Mode != mode || len(page.Occupants) > 100 {
			return fmt.Sprintf("a page has %d in the mode %q: %v", len(page.Occupants), page.Mode, err)
		}
		for _, o := range page.Occupants {
			listed, after = append(listed, o.User), o.User
		}
		more = page.More
	}
	if !slices.Equal(listed, want) {
		return fmt.Sprint("the pages have ", listed)
	}
	return ""
}
