package members

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"muster/actors/presence"
	"muster/cluster/gossip"
	"muster/cluster/meta"
	"muster/cluster/stream"
	"muster/internal/release"
)

// This file refuses nodes whose release is too old: more than one release behind this build, or below the cluster
// level. The newer node decides. It exits if it is the one that is joining, and otherwise rejects the other's streams.

// probeTimeout leaves time for the rest of a stream's handshake.
const probeTimeout = time.Second

// releaseOf returns what is known of a node's release. Releases before 0.4 don't announce theirs, and 0.2 counts as 0.3
// until a probe has told them apart.
func (n *Node) releaseOf(m gossip.Member) release.Level {
	if m.Release != 0 {
		return m.Release
	}
	if probed, ok := n.probed.Load(presence.Edge{Name: m.Name, Incarnation: m.Incarnation}); ok {
		return probed.(release.Level)
	}
	if !m.AnyUser {
		return release.V01
	}
	return release.V03
}

// probeConnected recognizes 0.2 on the actor port, which is the only one that an edge node has. There, 0.2 differs from
// 0.3 only in the words with which it rejects a bulk stream.
func (n *Node) probeConnected(p stream.Peer) {
	ctx, cancel := context.WithTimeout(n.ctx, time.Minute)
	defer cancel()
	for {
		err := n.actor.Stream(ctx, p.Node, 0, nil, strings.NewReader(""))
		if rejection, ok := errors.AsType[*stream.RemoteError](err); ok {
			if strings.Contains(rejection.Text, "nobody takes streams of this kind") {
				n.probed.Store(presence.Edge{Name: p.Name, Incarnation: p.Incarnation}, release.V02)
				n.reconcile()
			}
			return
		}
		select {
		case <-time.After(probeTimeout): // a relayed connection, which carries no streams, may become direct
		case <-ctx.Done():
			return
		}
	}
}

// disconnectRefused ends the connections with nodes that were admitted before their release or the level was known.
func (n *Node) disconnectRefused(members []gossip.Member) {
	for _, m := range members {
		if why := n.Refusal(m); why != nil {
			n.actor.Disconnect(m.Node, why)
		}
	}
}

// Refusal returns why this node refuses a member, or nil.
func (n *Node) Refusal(m gossip.Member) error { return n.checkRelease(m.Name, n.releaseOf(m)) }

// identify returns a node's release. A core node that looks like 0.3 must prove it by having a method that 0.3 added.
// If it does not respond, identify returns 0.3 and an error.
func (n *Node) identify(m gossip.Member) (release.Level, error) {
	announced, process := n.releaseOf(m), presence.Edge{Name: m.Name, Incarnation: m.Incarnation}
	if m.Release != 0 || announced != release.V03 || m.Raft == "" {
		return announced, nil
	}
	if known, ok := n.probed.Load(process); ok {
		return known.(release.Level), nil
	}
	ctx, cancel := context.WithTimeout(n.ctx, probeTimeout)
	defer cancel()
	switch _, err := n.actor.CallAddr(ctx, m.Raft, commitsMethod, nil); {
	case errors.Is(err, stream.ErrNoMethod):
		announced = release.V02
	case err != nil && !errors.As(err, new(*stream.RemoteError)):
		return announced, fmt.Errorf("cannot determine the release of node %s: %w", m.Name, err)
	}
	n.probed.Store(process, announced)
	return announced, nil
}

// checkRelease returns meta.ErrVersion if a node of a release cannot be in this node's cluster.
func (n *Node) checkRelease(name string, r release.Level) error {
	runs := r.String()
	if r == release.V03 { // an edge node of 0.2 has the same handshake
		runs += " or older"
	}
	switch level, previous := n.Level(), n.cfg.Release-1; {
	case r < level && level == n.cfg.Release:
		return fmt.Errorf("%w: node %s runs release %v, but the cluster has been upgraded to %v; install %v on it",
			meta.ErrVersion, name, runs, level, level)
	case r < previous:
		return fmt.Errorf("%w: node %s runs release %v, but %v shares a cluster only with %v; install %v on every "+
			"node first, or stop all nodes and start them on %v", meta.ErrVersion, name, runs, n.cfg.Release, previous,
			previous, n.cfg.Release)
	}
	return nil
}

// checkCluster returns meta.ErrVersion if this node must not join the given members.
func (n *Node) checkCluster(members []gossip.Member) error {
	if level := release.Level(n.level.value.Load()); level > n.cfg.Release {
		return meta.Versions{1, n.cfg.Release.Records()}.Check(level.Records())
	}
	if n.Level() == n.cfg.Release {
		return nil // it is the older nodes that must leave
	}
	for _, m := range members {
		// An edge node that started after this node is the one that is joining. It must not stop this node.
		if m.Cluster == "" || m.Role&gossip.Core == 0 && m.Incarnation > n.self.Incarnation {
			continue
		}
		r, _ := n.identify(m) // its streams are checked again
		if err := n.checkRelease(m.Name, r); err != nil {
			return err
		}
		if err := r.Require(n.cfg.Needs, "the setting "+n.cfg.Setting); err != nil {
			return fmt.Errorf("%w: %w", meta.ErrVersion, err)
		}
	}
	return nil
}

// memberOf returns what gossip knows about a process, or else what its handshake reveals.
func (n *Node) memberOf(p stream.Peer, raftAddr string) gossip.Member {
	n.mu.Lock()
	g := n.gossip // the ports open before gossip starts
	n.mu.Unlock()
	if g != nil && p.Release == 0 {
		for _, m := range g.Members() {
			if m.Node == p.Node && m.Incarnation == p.Incarnation {
				return m
			}
		}
	}
	return gossip.Member{Name: p.Name, Incarnation: p.Incarnation, Release: p.Release, AnyUser: true, Raft: raftAddr}
}

// admitRaftPeer implements stream.Config.Admit. No data is replicated with a node whose release is unknown.
func (n *Node) admitRaftPeer(p stream.Peer) error {
	r, err := n.identify(n.memberOf(p, p.Addr))
	if err != nil {
		return err
	}
	return n.checkRelease(p.Name, r)
}

// admitActorPeer implements stream.Config.Admit. It ignores a failed probe, because a firewall may keep edge nodes
// from the Raft port.
func (n *Node) admitActorPeer(p stream.Peer) error {
	r, _ := n.identify(n.memberOf(p, ""))
	return n.checkRelease(p.Name, r)
}

// admitJoiner implements meta.Config.Admit.
func (n *Node) admitJoiner(m meta.Node) error {
	p := stream.Peer{Node: m.ID, Name: m.Name, Addr: m.Raft, Incarnation: m.Incarnation}
	if newest := release.Level(m.Records.Newest()); newest >= release.V04 {
		p.Release = newest
	}
	return n.admitRaftPeer(p)
}
