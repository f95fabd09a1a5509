package node

import (
	"context"
	"errors"
	"time"

	"muster/actors/shard"
	"muster/cluster"
	"muster/internal/release"
	"muster/node/members"
	"muster/persistence"
)

// openMember opens the data directory of a node that meets others. With an empty one it first gives birth to a
// cluster or joins one.
func (n *Node) openMember(ctx context.Context) error {
	err := n.openStorage(nil)
	var code persistence.Code
	if errors.As(err, &code) && code == persistence.ErrNotBorn {
		return n.enter(ctx)
	}
	if err != nil {
		return err
	}
	if err := n.startMembers(n.durable.Store); err != nil {
		return err
	}
	return n.replicate()
}

// enter makes the data directory of a new node.
func (n *Node) enter(ctx context.Context) error {
	if err := n.startMembers(nil); err != nil {
		return err
	}
	id, err := n.members.BootstrapOrJoin(ctx)
	if err != nil {
		return Fault(err)
	}
	if err := n.openStorage(&id); err != nil {
		return err
	}
	return n.replicate()
}

// replicate prepares the store for the others: before its engine starts.
func (n *Node) replicate() error {
	agent, err := n.members.Agent(n.durable.Store)
	if err != nil {
		return err
	}
	n.durable.Join(n.members.Transport(), agent, n.leaving)
	return nil
}

// leaving sends the sessions without a socket to the node that is about to lead their shard, and then calls ready.
func (n *Node) leaving(id uint32, to uint64, ready func()) {
	go func() {
		defer ready()
		ctx, cancel := context.WithTimeout(context.Background(), parting)
		defer cancel()
		if err := n.members.Leaving(ctx, id, to); err != nil && !errors.Is(err, shard.ErrNotLeader) {
			n.log.Warn("cannot send disconnected sessions to the next leader of a shard",
				"shard", id, "error", err)
		}
	}()
}

// parting is how long a shard may take to tell its next leader what it has in memory alone.
const parting = 100 * time.Millisecond

func (n *Node) startMembers(store *persistence.Store) (err error) {
	c := n.cfg
	needs, setting := c.neededLevel()
	n.members, err = members.Start(members.Config{
		Name: c.NodeName, Version: c.Version, Zone: c.Zone, Core: c.core(), Edge: c.edge(), Bind: c.Bind,
		Advertise: c.Advertise, GossipPort: c.GossipPort, ActorPort: c.ActorPort, RaftPort: c.RaftPort, Join: c.Join,
		Expect: c.Expect, Secrets: c.Secrets, CA: c.ca, Dir: c.Data, Store: store, Logger: n.log, Clock: n.clock,
		Counters: n.tellCounters, Release: c.release(), Level: max(n.storedLevel, release.Previous), Needs: needs,
		Setting: setting, Fatal: n.cannotBelong, Backups: n.backupStore, Replay: n.replayHere,
		Quota: n.quotas.Cluster, Files: c.hasBucket(),
	})
	return Fault(err)
}

// serveMembers links this node with the others.
func (n *Node) serveMembers(ctx context.Context) error {
	if n.members == nil {
		return nil
	}
	if n.core == nil {
		id, err := n.members.FindCluster(ctx)
		if err != nil {
			return Fault(err)
		}
		return Fault(n.members.Serve(id, nil, n.edge, nil))
	}
	return Fault(n.members.Serve(n.durable.Store.Identity().Cluster, n.core, n.edge, n.engine()))
}

func (n *Node) engine() *cluster.Engine { return n.durable.Engine() }

// incarnation of this process.
func (n *Node) incarnation() uint64 {
	if n.members != nil {
		return n.members.Incarnation()
	}
	return uint64(time.Now().UnixNano())
}

// handingOver is how long a stop may take to give the leaderships away.
const handingOver = 5 * time.Second

// handOver gives the shards that this node leads to others, before its clients go.
func (n *Node) handOver(ctx context.Context) {
	if n.members == nil {
		return
	}
	n.members.Drain()
	if n.core == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, handingOver)
	defer cancel()
	go func() { // a cluster that stops as a whole would pass its shards around
		defer cancel()
		for n.members.HasSuccessor() {
			select {
			case <-time.After(heirsPoll):
			case <-ctx.Done():
				return
			}
		}
	}()
	if err := n.engine().HandOver(ctx); err != nil && !errors.Is(err, context.Canceled) {
		n.log.Warn("not all shards were transferred to other nodes", "error", err)
	}
}

// heirsPoll is how often a node that gives its shards away looks whether anybody is left to take them.
const heirsPoll = 100 * time.Millisecond
