package gossip

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/hashicorp/memberlist"
)

// delegate implements memberlist's callbacks. memberlist usually holds its own lock during them, so they may take g.mu
// but must never call memberlist.
type delegate struct{ g *Gossip }

// NodeMeta returns this node's metadata. Start and Update have checked its size.
func (d delegate) NodeMeta(int) []byte {
	d.g.mu.Lock()
	defer d.g.mu.Unlock()
	meta, err := encodeMeta(&d.g.table.self, d.g.leaving)
	if err != nil {
		d.g.log.print(slog.LevelError, "meta", "node metadata is too large", "error", err)
	}
	return meta
}

func (d delegate) NotifyMsg([]byte)                {}
func (d delegate) GetBroadcasts(int, int) [][]byte { return nil }
func (d delegate) LocalState(bool) []byte          { return nil }
func (d delegate) MergeRemoteState([]byte, bool)   {}

// NotifyMerge cancels a merge if any live node on the other side belongs to a foreign cluster.
func (d delegate) NotifyMerge(peers []*memberlist.Node) (err error) {
	for _, n := range peers {
		if n.State != memberlist.StateDead && n.State != memberlist.StateLeft {
			err = cmp.Or(err, d.admit(n, "rejected a merge with other nodes"))
		}
	}
	return err
}

// NotifyAlive rejects a single foreign node, whose alive message may arrive through a third node.
func (d delegate) NotifyAlive(n *memberlist.Node) error {
	return d.admit(n, "rejected a node")
}

func (d delegate) admit(n *memberlist.Node, text string) error {
	m, _, err := memberOf(n)
	if err == nil {
		d.g.mu.Lock()
		err = d.g.table.checkMember(&m)
		before := m.Gossip == d.g.table.self.Gossip // this node's previous process, which others may still list
		d.g.refresh()
		d.g.mu.Unlock()
		if err != nil && err != errLeft && !before && d.g.cfg.Foreign != nil {
			d.g.cfg.Foreign(m)
		}
	}
	if err != nil && err != errLeft {
		d.g.log.print(slog.LevelWarn, text+n.Name, text, "reason", err)
	}
	return err
}

func (d delegate) NotifyJoin(n *memberlist.Node)   { d.recordAlive(n) }
func (d delegate) NotifyUpdate(n *memberlist.Node) { d.recordAlive(n) }

func (d delegate) recordAlive(n *memberlist.Node) {
	m, leaving, err := memberOf(n)
	if err != nil {
		return // NotifyAlive has rejected it
	}
	d.g.mu.Lock()
	defer d.g.mu.Unlock()
	if m.process() == d.g.table.self.process() {
		d.g.table.self.Gossip = m.Gossip
	}
	d.g.table.recordAlive(m, leaving)
	d.g.refresh()
}

func (d delegate) NotifyLeave(n *memberlist.Node) {
	name, incarnation, err := splitMemberName(n.Name)
	if err != nil {
		return
	}
	d.g.mu.Lock()
	defer d.g.mu.Unlock()
	d.g.table.recordDeparture(process{name, incarnation}, time.Now())
	d.g.refresh()
}

// NotifyConflict logs that one process is announced at two addresses.
func (d delegate) NotifyConflict(existing, other *memberlist.Node) {
	d.g.log.print(slog.LevelError, "conflict "+existing.Name, "one node is announced at two addresses",
		"member", existing.Name, "at", existing.Address(), "other_at", other.Address())
}
