package members

import (
	"fmt"

	"muster/cluster/gossip"
	"muster/cluster/meta"
)

// recordForeign remembers a core node of another cluster for checkRestored. It ignores edge nodes, which may keep
// running after their cluster is gone.
func (n *Node) recordForeign(m gossip.Member) {
	if m.Role&gossip.Core != 0 {
		n.foreignCore.Store(&m)
	}
}

// checkRestored returns an error if the directory was restored from a backup, and starting would create a second
// cluster next to a running one. That may be the backup's source, or a cluster that another node has restored from the
// same backup. The check applies only until the restored cluster has run once, so that a returning old node cannot
// block a restart.
func (n *Node) checkRestored() error {
	if n.cfg.Store == nil {
		return nil
	}
	id := n.cfg.Store.Identity()
	s, err := meta.Load(n.cfg.Store)
	if id.Origin == "" || err != nil || s.Cluster.ID == id.Cluster {
		return err
	}
	_, _ = n.gossip.Join(n.cfg.Join) // fails if no node is there, or if a foreign node is rejected
	m := n.foreignCore.Load()
	if m == nil {
		return nil
	}
	return fmt.Errorf("the data directory was restored from a backup of cluster %s, but node %s at %s already runs "+
		"cluster %s, so starting would create a second cluster; to join the running cluster, empty the directory "+
		"and restart; to use the backup, stop that cluster first", id.Origin, m.Name,
		m.Gossip, m.Cluster)
}
