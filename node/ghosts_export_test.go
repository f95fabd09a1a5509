package node

import "muster/actors/link"

// Forge has the node's edge tell a shard what is not so.
func (n *Node) Forge(shard uint32, m *link.Up) {
	h := n.edge.Hubs().Of(shard)
	h.Send(func() { h.Notify(shard, m) })
}
