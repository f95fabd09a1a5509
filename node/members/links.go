package members

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/cluster/gossip"
	"muster/cluster/stream"
)

// Classes of the actor port: those of links, and what shards send each other.
const (
	routes  = stream.Class(link.Bulk) + 1
	classes = int(routes) + 1

	kindRoute = link.LastKind + 1
)

// remote is the links with another process.
type remote struct {
	*link.Remote
	incarnation uint64
	end         link.Edge // our edge's; nil: the other process is no core
}

// up begins an epoch with a process. What there was with an older process of the node ends first: an edge has one link
// at a time with a core. A core that was replaced gets none: it has its successor's name.
func (n *Node) up(p stream.Peer) {
	if n.superseded(p.Node) {
		return
	}
	f := n.remoteTo(p.Node)
	if f != nil && f.incarnation != p.Incarnation {
		f.Down(true)
		f.Close()
		f = nil
	}
	if f == nil {
		f = n.newRemote(p)
		n.mu.Lock()
		n.remotes[p.Node] = f
		n.mu.Unlock()
	}
	f.Up()
}

// newRemote makes the ends that this process and the other one can have.
func (n *Node) newRemote(p stream.Peer) *remote {
	cfg := link.RemoteConfig{
		Peer: p.Name, Incarnation: p.Incarnation, Log: n.log,
		Send: func(ctx context.Context, class link.Class, kind byte, payload []byte) error {
			return n.actor.SendWait(ctx, p.Node, stream.Class(class), kind, payload)
		},
	}
	if n.core != nil {
		cfg.Core = n.core
	}
	if n.edge != nil && n.role(p.Node)&gossip.Core != 0 {
		cfg.Edge = n.edge.Core()
	}
	return &remote{link.NewRemote(cfg), p.Incarnation, cfg.Edge}
}

// role of a node; one that is not known may be both.
func (n *Node) role(node uint64) gossip.Role {
	for _, m := range n.gossip.Members() {
		if m.Node == node {
			return m.Role
		}
	}
	return gossip.Core | gossip.Edge
}

func (n *Node) down(p stream.Peer, refused bool) {
	if f := n.remoteTo(p.Node); f != nil && f.incarnation == p.Incarnation {
		f.Down(refused)
	}
	select {
	case n.look <- struct{}{}: // not from here: it may let p go
	default:
	}
}

func (n *Node) remoteTo(node uint64) *remote {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.remotes[node]
}

func (n *Node) allRemotes() (all []*remote) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, f := range n.remotes {
		all = append(all, f)
	}
	return all
}

// receive takes a message of the actor port.
func (n *Node) receive(from stream.Peer, c stream.Class, kind byte, payload []byte) {
	switch {
	case kind <= link.LastKind:
		if f := n.remoteTo(from.Node); f != nil {
			f.Receive(link.Class(c), kind, payload)
		}
	case kind == kindRoute && n.core != nil:
		m := &link.Up{}
		if err := proto.Unmarshal(payload, m); err != nil {
			n.log.Warn("cannot decode a message between shards", "from", from.Name, "error", err)
			return
		}
		n.core.Routed(m)
	}
}

var errNoRoute = errors.New("members: the shard has no known leader")

// Route carries a message to the shard's leader: see shard.Config.
func (n *Node) Route(shard uint32, m *link.Up) error {
	leader, err := n.leader(shard)
	if err != nil {
		return err
	}
	return n.routeTo(leader, m)
}

// leader is the other node that leads a shard. Edges are told at once when one opens; the agent of a core without a
// replica of it, a second later.
func (n *Node) leader(shard uint32) (uint64, error) {
	if node := n.edgesLeader(shard); node != 0 {
		return node, nil
	}
	if node := n.agent.Leader(shard); node != 0 && node != n.self.Node {
		return node, nil
	}
	return 0, fmt.Errorf("%w: %d", errNoRoute, shard)
}

// edgesLeader is the other node to which our edge sends what is for a shard; 0: there is none.
func (n *Node) edgesLeader(shard uint32) uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	for node, f := range n.remotes {
		if f.end != nil && n.edge.Leads(f.end, shard) {
			return node
		}
	}
	return 0
}

func (n *Node) routeTo(node uint64, m *link.Up) error {
	b, err := proto.Marshal(m)
	if err != nil {
		return err
	}
	return n.actor.Send(node, routes, kindRoute, b)
}

// Leaving tells the node that is about to lead a shard what this one has of it in memory alone.
func (n *Node) Leaving(ctx context.Context, shard uint32, to uint64) error {
	return n.core.Leaving(ctx, shard, func(m *link.Up) error { return n.routeTo(to, m) })
}

// Alive are the edges that gossip holds alive: see shard.Config. Each process of the cluster counts, as a core without
// clients has an edge for the HTTP API; one that is about to join has nothing to announce.
//
// A core that has just started knows only those who have found it. If all cores were killed, their shards open again before the edges
// are heard of.
func (n *Node) Alive() (edges []presence.Edge, all bool) {
	for _, m := range n.gossip.Members() {
		if !n.ours(m) {
			continue
		}
		edges = append(edges, presence.Edge{Name: m.Name, Incarnation: m.Incarnation})
	}
	return edges, time.Since(n.began) > introduction
}

// introduction is how long it takes until a core that has started knows the edges: they look for it all the time.
const introduction = 3 * time.Second

// Others are the counts of the other cores: see shard.Config.
func (n *Node) Others() (sessions, lost uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for node, c := range n.counts {
		if !n.raft.Connected(node) {
			continue
		}
		sessions, lost = sessions+c.sessions, lost+c.lost
	}
	return sessions, lost
}
