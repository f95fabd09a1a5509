package members

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"muster/actors/presence"
	"muster/cluster/gossip"
	"muster/cluster/meta"
	"muster/cluster/stream"
	"muster/internal/release"
	"muster/persistence"
)

// changed connects with those that gossip has found, and tells the core which edges live.
func (n *Node) changed() {
	if !n.serving.Load() {
		return
	}
	n.looking.Lock() // the newest word is the last one said
	defer n.looking.Unlock()
	members := newest(n.gossip.Members())
	n.observeReleases(members)
	n.actor.SetPeers(n.keep(n.actorPeers(members)))
	if n.raft != nil {
		n.raft.SetPeers(n.raftPeers(members))
	}
	n.tellCore(members)
	n.free(members)
}

// free ends the links with processes that are gone. One that comes back after all gets new ones.
func (n *Node) free(members []gossip.Member) {
	n.mu.Lock()
	var gone []*remote
	for _, node := range lost(slices.Collect(maps.Keys(n.remotes)), members, n.actor.Connected) {
		gone = append(gone, n.remotes[node])
		delete(n.remotes, node)
	}
	n.mu.Unlock()
	for _, f := range gone {
		f.Close()
	}
}

// lost are the nodes that neither gossip nor a stream knows.
func lost(nodes []uint64, members []gossip.Member, connected func(node uint64) bool) []uint64 {
	return slices.DeleteFunc(nodes, func(node uint64) bool {
		return connected(node) || slices.ContainsFunc(members, func(m gossip.Member) bool { return m.Node == node })
	})
}

// keep adds those who are connected although gossip does not see them any more: gossip is a hint, and a stream that is up
// knows better. down looks again when it breaks.
func (n *Node) keep(peers []stream.Peer) []stream.Peer {
	n.mu.Lock()
	defer n.mu.Unlock()
	peers = still(peers, n.peers, n.actor.Connected)
	n.peers = peers
	return peers
}

func still(now, before []stream.Peer, connected func(node uint64) bool) []stream.Peer {
	for _, p := range before {
		listed := slices.ContainsFunc(now, func(q stream.Peer) bool { return q.Node == p.Node })
		if !listed && connected(p.Node) {
			now = append(now, p)
		}
	}
	return now
}

// newest leaves one process of each node.
func newest(members []gossip.Member) (list []gossip.Member) {
	at := map[uint64]int{}
	for _, m := range members {
		i, ok := at[m.Node]
		switch {
		case !ok:
			at[m.Node] = len(list)
			list = append(list, m)
		case m.Incarnation > list[i].Incarnation:
			list[i] = m
		}
	}
	return list
}

func (n *Node) actorPeers(members []gossip.Member) (peers []stream.Peer) {
	for _, m := range members {
		alone := m.Role&gossip.Core == 0 && !n.cfg.Core // two edges have nothing to say
		if m.Node == n.self.Node || alone || !n.ours(m) {
			continue
		}
		p := stream.Peer{Node: m.Node, Name: m.Name, Addr: m.Actor, Incarnation: m.Incarnation}
		switch {
		case !n.cfg.Core:
			p.Dial = stream.Here
		case m.Role&gossip.Core == 0:
			p.Dial = stream.There
		}
		peers = append(peers, p)
	}
	return peers
}

// ours tells whether a member is in this node's cluster. A core that was replaced under its name, and has come back with
// its old directory, is not: it will be told so, and ends.
func (n *Node) ours(m gossip.Member) bool {
	own := n.gossip.Self().Cluster
	return own != "" && m.Cluster == own && !n.superseded(m.Node)
}

func (n *Node) superseded(node uint64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.table, func(m meta.Node) bool { return m.ID == node && m.Superseded })
}

// seeds are the gossip addresses that may find the others: those that were given, and those of the cores that the meta
// group knows, as there may be nobody any more where the first were.
func (n *Node) seeds() []string {
	list := slices.Clone(n.cfg.Join)
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range n.table {
		if m.Gossip != "" && m.State != meta.Lost && m.State != meta.Left {
			list = append(list, m.Gossip)
		}
	}
	return list
}

// raftPeers are the cores that gossip sees, and those that only the meta group knows.
func (n *Node) raftPeers(members []gossip.Member) (peers []stream.Peer) {
	seen := map[uint64]bool{n.self.Node: true}
	for _, m := range members {
		if m.Role&gossip.Core != 0 && n.ours(m) && !seen[m.Node] {
			seen[m.Node] = true
			peers = append(peers, stream.Peer{Node: m.Node, Name: m.Name, Addr: m.Raft, Incarnation: m.Incarnation})
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range n.table {
		if !seen[m.ID] && m.State != meta.Lost && m.State != meta.Left {
			peers = append(peers, stream.Peer{Node: m.ID, Name: m.Name, Addr: m.Raft, Incarnation: m.Incarnation})
		}
	}
	return peers
}

// cores are the nodes that may know who leads the meta group.
func (n *Node) cores() (ids []uint64) {
	for _, m := range n.gossip.Members() {
		if m.Role&gossip.Core != 0 && n.ours(m) {
			ids = append(ids, m.Node)
		}
	}
	return ids
}

// Missing are the names of the cores that belong to the cluster and are not connected.
func (n *Node) Missing() (names []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range n.table {
		if m.ID != n.self.Node && m.State != meta.Lost && m.State != meta.Left && !n.raft.Connected(m.ID) {
			names = append(names, m.Name)
		}
	}
	return names
}

// told takes the meta group's list of cores.
func (n *Node) told(c meta.Cluster, nodes []meta.Node) {
	n.level.raise(release.OfRecords(c.Writes()))
	n.mu.Lock()
	n.table = nodes
	n.mu.Unlock()
	n.changed()
}

// tellCore passes on which edges live.
func (n *Node) tellCore(members []gossip.Member) {
	n.mu.Lock()
	core, was := n.core, n.alive
	n.mu.Unlock()
	if core == nil {
		return
	}
	now := map[presence.Edge]bool{}
	for _, m := range members {
		if n.superseded(m.Node) {
			continue // the core would take it for its successor, restarted
		}
		if announcedRelease(m) < n.Level() {
			continue // it is refused, so shards must not wait for its announcements
		}
		e := presence.Edge{Name: m.Name, Incarnation: m.Incarnation}
		now[e] = true
		if !was[e] {
			core.EdgeAlive(e, true)
		}
	}
	n.mu.Lock()
	n.alive = now
	n.mu.Unlock()
}

// dead passes on that a process is gone, as gossip believes. Should it be a member after all, the next word of
// gossip says so again.
func (n *Node) dead(m gossip.Member, left bool) {
	n.log.Info("node gone", "node", m.Name, "left", left)
	if !left {
		n.level.hold(m.Name, announcedRelease(m), lostHold)
	}
	n.looking.Lock()
	defer n.looking.Unlock()
	e := presence.Edge{Name: m.Name, Incarnation: m.Incarnation}
	n.mu.Lock()
	core := n.core
	delete(n.alive, e)
	n.mu.Unlock()
	if core != nil && !n.superseded(m.Node) {
		core.EdgeAlive(e, false)
	}
}

// ping answers when the engine's loop does.
func (n *Node) ping(_ uint64, pong func()) {
	if e := n.engine.Load(); e != nil {
		e.Ping(pong)
		return
	}
	pong()
}

// note is what travels with pongs: the storm guard's counts, and how far the disk is synced.
func (n *Node) note() []byte {
	n.mu.Lock()
	core := n.core
	n.mu.Unlock()
	if core == nil {
		return nil
	}
	sessions, lost := core.Counts()
	return binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(nil, sessions), lost), n.store.Load().Synced())
}

func (n *Node) noted(from stream.Peer, note []byte, clock time.Time, rtt time.Duration) {
	sessions, k := binary.Uvarint(note)
	lost, l := binary.Uvarint(note[max(k, 0):])
	if k > 0 && l > 0 {
		n.mu.Lock()
		n.counts[from.Node] = counts{sessions, lost}
		n.mu.Unlock()
		at, _ := binary.Uvarint(note[k+l:])
		n.store.Load().SetPeer(from.Node, persistence.Mark{Start: from.Incarnation, At: at})
	}
	n.cfg.Clock.Heard(from.Node, clock, rtt)
}
