package clusterdemo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/actors/link"
	"muster/clients/go/backend"
	"muster/edge/auth"
	"muster/lab/balancer"
)

// The first user is the visitor. The page runs a client for each of the others.
var (
	userNames = []string{"You", "Ann", "Ben", "Cleo", "Dan", "Eva"}
	roomNames = []string{"General", "Release", "Lunch"}
)

// actor is a sample user or room.
type actor struct {
	Kind  string `json:"kind"` // link.KindUser or link.KindRoom
	ID    string `json:"id"`
	Name  string `json:"name"`
	Shard uint32 `json:"shard"`
}

// placeActors chooses IDs that start out spread evenly over the nodes, so that any node's failure moves a room and
// some users. leaders has the node that leads each shard.
func placeActors(nodes []*process, leaders []string) (list []actor) {
	add := func(kind, prefix string, names []string) {
		for i, name := range names {
			a, home := actor{Kind: kind, Name: name}, nodes[i%len(nodes)].name
			for n := 1; n <= 1000 && (n == 1 || leaders[a.Shard] != home); n++ {
				a.ID = fmt.Sprint(prefix, strings.ToLower(name), "-", n)
				a.Shard = link.ShardOf(auth.DefaultApp, kind, a.ID)
			}
			list = append(list, a)
		}
	}
	add(link.KindUser, "", userNames)
	add(link.KindRoom, "team:", roomNames)
	return list
}

// createActors gives the users their names, and creates the rooms with all of them as members.
func createActors(ctx context.Context, nodes []*process, leaders []string) ([]actor, error) {
	client, err := apiClient(nodes[0], startTimeout)
	if err != nil {
		return nil, err
	}
	list := placeActors(nodes, leaders)
	var users []string
	for _, a := range list {
		if a.Kind == link.KindUser {
			users = append(users, a.ID)
			_, err = client.SetProfile(ctx, a.ID, backend.SetProfileRequest{Name: a.Name})
		} else {
			title := &backend.RoomDocument{Public: fmt.Appendf(nil, `{"title":%q}`, a.Name)}
			_, err = client.CreateRoom(ctx, backend.CreateRoomRequest{Room: a.ID, Members: users, Document: title})
		}
		if err != nil {
			return nil, fmt.Errorf("cannot create the %s %s: %w", a.Kind, a.ID, err)
		}
	}
	return list, nil
}

func apiClient(p *process, timeout time.Duration) (*backend.Client, error) {
	return backend.New(backend.Options{
		URLs: []string{"http://" + p.addresses[balancer.API]}, Key: p.apiKey, Timeout: timeout,
		HTTP: &http.Client{Transport: balancer.Direct},
	})
}

// placement holds the cluster's latest answer to GET /v1/cluster. Without a majority there is no new one.
type placement struct {
	mu  sync.Mutex
	doc backend.ClusterDoc
}

// follow asks the nodes that respond, until ctx ends.
func (p *placement) follow(ctx context.Context, d *demo) {
	for pause(ctx, pollInterval) {
		nodes := d.withHealth(balancer.Ready, balancer.NotReady)
		if len(nodes) == 0 {
			continue
		}
		client, err := apiClient(nodes[rand.IntN(len(nodes))], pollTimeout)
		if err != nil {
			continue
		}
		if doc, err := client.Cluster(ctx, backend.ClusterRequest{}); err == nil {
			p.mu.Lock()
			p.doc = doc
			p.mu.Unlock()
		}
	}
}

func (p *placement) latest() backend.ClusterDoc {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.doc
}

// leaders returns the name of each shard's leader, or "" if it has none.
func (p *placement) leaders() []string {
	names := make([]string, link.Shards)
	for _, s := range p.latest().Shards {
		names[s.Shard] = s.Leader
	}
	return names
}

// minLeads is how many shards each node must lead for placeActors. The founding node gives them away only gradually.
const minLeads = 3

// formed reports whether every shard has a leader and a current replica on each node, and each node leads some.
func (p *placement) formed() bool {
	doc := p.latest()
	idle := func(n backend.NodeDoc) bool { return n.Leads < minLeads }
	incomplete := func(s backend.ShardDoc) bool { return s.Leader == "" || len(s.Live) < size }
	return len(doc.Shards) == link.Shards && !slices.ContainsFunc(doc.Shards, incomplete) &&
		!slices.ContainsFunc(doc.Nodes, idle)
}
