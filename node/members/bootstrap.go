package members

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"muster/cluster/bootstrap"
	"muster/cluster/gossip"
	"muster/cluster/meta"
	"muster/internal/release"
	"muster/persistence"
)

const (
	joinEvery = 500 * time.Millisecond // between two rounds of asking to be let in
	joinWait  = 5 * time.Second        // for one answer
	nameWait  = 30 * time.Second       // until the node that had the name, and lost its disk, counts as down
	sayEvery  = 10 * time.Second       // between two lines that say what is waited for
)

// bootstrapMethod is what nodes that found a cluster together ask each other.
const bootstrapMethod = "birth"

func (n *Node) openBootstrap() (err error) {
	cfg := bootstrap.Config{
		Dir: n.cfg.Dir, Name: n.cfg.Name, Expect: n.cfg.Expect, Join: n.cfg.Join, Addr: address(n.cfg.Advertise, n.cfg.GossipPort), Logger: n.log,
	}
	if n.cfg.Store != nil {
		id := n.cfg.Store.Identity()
		cfg.Node, cfg.Cluster = id.Node, id.Cluster
	}
	if n.bootstrap, err = bootstrap.Open(cfg); err != nil {
		return err
	}
	n.self.Node = n.bootstrap.Node()
	return nil
}

// BootstrapOrJoin starts a cluster or joins one, and returns the identity that the node's data directory is to be made
// with. It waits until that has happened. Only a node without a directory calls it.
func (n *Node) BootstrapOrJoin(ctx context.Context) (persistence.Identity, error) {
	id := persistence.Identity{Node: n.self.Node, Name: n.self.Name}
	d, err := n.bootstrap.Decide(ctx, world{n})
	if err != nil {
		return id, err
	}
	if d.Bootstrap {
		id.Cluster, id.BornAt = d.Cluster, d.BornAt.UnixMilli()
		n.log.Info("cluster created", "cluster", d.Cluster)
		return id, nil
	}
	joined, err := n.join(ctx)
	if err != nil {
		return id, err
	}
	n.level.raise(release.OfRecords(joined.Cluster.Writes()))
	n.mu.Lock()
	n.table = joined.Nodes
	n.mu.Unlock()
	id.Cluster, id.BornAt, id.Joined = joined.Cluster.ID, joined.Cluster.Born.UnixMilli(), true
	return id, nil
}

// world is what a bootstrap sees and hears of other nodes.
type world struct{ n *Node }

func (w world) Candidates() (list []bootstrap.Node) {
	for _, m := range w.n.gossip.Members() {
		if m.Role&gossip.Core != 0 {
			list = append(list, bootstrap.Node{ID: m.Node, Name: m.Name, Expect: m.Expect, Cluster: m.Cluster})
		}
	}
	return list
}

func (w world) Call(ctx context.Context, to bootstrap.Node, req []byte) ([]byte, error) {
	for _, m := range w.n.gossip.Members() {
		if m.Node == to.ID {
			return w.n.raft.CallAddr(ctx, m.Raft, bootstrapMethod, req)
		}
	}
	return nil, fmt.Errorf("node %s is unreachable", to.Name)
}

// join asks any core of the cluster to be let in, until one does.
func (n *Node) join(ctx context.Context) (meta.Joined, error) { return n.retryJoin(ctx, n.joinOnce) }

func (n *Node) retryJoin(ctx context.Context, once func(context.Context) (meta.Joined, error)) (meta.Joined, error) {
	said := time.Now()
	var taken time.Time // since when all answers have been that the name is in use
	for {
		joined, err := once(ctx)
		if !errors.Is(err, meta.ErrNameInUse) {
			taken = time.Time{}
		} else if taken.IsZero() {
			taken = time.Now()
		}
		switch {
		case err == nil, errors.Is(err, meta.ErrGone), errors.Is(err, meta.ErrVersion), !taken.IsZero() && time.Since(taken) > nameWait:
			return joined, err
		case time.Since(said) > sayEvery:
			said = time.Now()
			n.log.Warn("not admitted to the cluster yet", "error", err)
		}
		select {
		case <-time.After(joinEvery):
		case <-ctx.Done():
			return joined, fmt.Errorf("joining: %w", ctx.Err())
		}
	}
}

func (n *Node) joinOnce(ctx context.Context) (meta.Joined, error) {
	ctx, cancel := context.WithTimeout(ctx, joinWait)
	defer cancel()
	cores, err := n.reachableCores()
	if err != nil {
		return meta.Joined{}, err
	}
	var addrs []string
	for _, m := range cores {
		addrs = append(addrs, m.Raft)
	}
	joined, err := meta.Join(ctx, n.raft.CallAddr, addrs, n.metaNode())
	if err == nil && joined.Cluster.ID == "" {
		err = errors.New("the cluster's response contains no cluster ID")
	}
	return joined, err
}

func (n *Node) metaNode() meta.Node {
	m := n.gossip.Self()
	return meta.Node{
		ID: m.Node, Name: m.Name, Zone: m.Zone, Version: m.Version, Gossip: m.Gossip, Actor: m.Actor, Raft: m.Raft, Incarnation: m.Incarnation,
		Records: meta.Versions{1, n.cfg.Release.Records()},
	}
}

var errNobody = errors.New("no core node of an existing cluster is reachable")

// reachableCores returns the core nodes of an existing cluster that gossip sees. It returns meta.ErrVersion if this node
// must not join them.
func (n *Node) reachableCores() (cores []gossip.Member, err error) {
	members := n.gossip.Members()
	for _, m := range members {
		if m.Role&gossip.Core != 0 && m.Cluster != "" {
			cores = append(cores, m)
			n.level.raise(m.Level)
		}
	}
	if len(cores) == 0 {
		return nil, errNobody
	}
	return cores, n.checkCluster(members)
}

// FindCluster is the cluster that the cores in sight belong to: an edge waits for it.
func (n *Node) FindCluster(ctx context.Context) (string, error) {
	said := time.Now()
	for {
		switch cores, err := n.reachableCores(); {
		case err == nil:
			return cores[0].Cluster, nil
		case !errors.Is(err, errNobody):
			return "", err
		}
		if time.Since(said) > sayEvery {
			said = time.Now()
			n.log.Warn("no core node of an existing cluster is reachable yet", "join", n.cfg.Join)
		}
		select {
		case <-time.After(joinEvery / 5):
		case <-ctx.Done():
			return "", fmt.Errorf("joining: %w", ctx.Err())
		}
	}
}

// NewID is a new node id: random, never 0.
func NewID() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:])
	return binary.BigEndian.Uint64(b[:])>>1 | 1
}
