//go:build !race

package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/actors/link"
	muster "muster/clients/go"
	"muster/node"
)

// Large rooms come to the truth by themselves when a node dies that held a third of their occupants, whether it led the
// room or not: at clients, and by HTTP.
func TestLargeRoomsOutliveANode(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cfg := node.Config{GraceSilence: time.Second, APIKey: []string{backendKey}}
	nodes := must(node.StartCluster(ctx, 3, cfg))
	defer nodes.Stop()
	const size = 390 // with long infos two thirds of them are still more than a page
	var rooms []*muster.Room
	for _, mode := range []muster.RoomMode{muster.ModeMerged, muster.ModeCounted} {
		ids := []string{roomLedBy(ctx, t, nodes[1], mode, "n1"), roomLedBy(ctx, t, nodes[1], mode, "n2", "n3")}
		looker := connect(t, nodes[1], "looker-"+string(mode), muster.Options{})
		defer looker.Close()
		look := func(id string) {
			rooms = append(rooms, must(looker.EnterRoom(ctx, muster.RoomOptions{Room: id, SubscribeOnly: true})))
		}
		look(ids[0]) // sees it fill
		for _, c := range fill(t, nodes, mode, size, ids) {
			defer c.Close()
		}
		look(ids[1])
	}
	agree := func(stays func(i int) bool) {
		t.Helper()
		for _, r := range rooms {
			kind, _, _ := strings.Cut(r.Name(), ":")
			var want []string
			for i := range size {
				if stays(i) {
					want = append(want, fmt.Sprintf("%s%03d", kind, i))
				}
			}
			await(ctx, t, func() string { return differs(ctx, t, nodes[1], r, kind, want) })
		}
	}
	agree(func(int) bool { return true })
	nodes[0].Kill()
	agree(func(i int) bool { return i%3 != 0 })
}

// roomLedBy makes a room that is open to all, of a shard that one of some nodes leads.
func roomLedBy(ctx context.Context, t *testing.T, n *node.Node, kind muster.RoomMode, leaders ...string) (id string) {
	await(ctx, t, func() string {
		var doc struct{ Shards []struct{ Leader string } }
		if err := json.Unmarshal(awaitAPI(ctx, t, n, "GET", "/v1/cluster", "", ""), &doc); err != nil {
			return err.Error()
		}
		for i := range 1000 {
			id = fmt.Sprint(kind, ":", leaders[0], "-", i)
			if !slices.Contains(leaders, doc.Shards[link.ShardOf("default", link.KindRoom, id)].Leader) {
				continue
			}
			awaitAPI(ctx, t, n, "POST", "/v1/rooms", `{"room":"`+id+`","settings":{"enter":"everyone"}}`, "")
			return ""
		}
		return fmt.Sprint(leaders, " lead nothing")
	})
	return id
}

// await waits until nothing is wrong.
func await(ctx context.Context, t *testing.T, wrong func() string) {
	t.Helper()
	for what := wrong(); what != ""; what = wrong() {
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			t.Fatal(what)
		}
	}
}

// fill lets users enter rooms, by one node after the other. Those who show their state to nobody make a room counted.
func fill(t *testing.T, nodes node.Cluster, mode muster.RoomMode, size int, rooms []string) []*muster.Client {
	clients := make([]*muster.Client, size)
	var all sync.WaitGroup
	for i := range clients {
		c := connect(t, nodes[i%len(nodes)], fmt.Sprintf("%s%03d", mode, i), muster.Options{})
		clients[i] = c
		all.Go(func() {
			if mode == muster.ModeCounted {
				shy := muster.Audience{State: &muster.Rule{Rule: "nobody"}}
				if err := c.SetAudience(t.Context(), shy); err != nil {
					t.Error(err)
				}
			}
			for _, id := range rooms {
				how := muster.RoomOptions{Room: id, EnterOnly: true, Info: strings.Repeat("i", 1000)}
				if _, err := c.EnterRoom(t.Context(), how); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	return clients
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
