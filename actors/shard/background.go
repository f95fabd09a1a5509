package shard

import (
	"muster/actors/kernel"
	"muster/actors/row"
)

// Commit proposes rows that are built in a shard's turn, and returns when they are durable. It is for a node's
// background tasks, and must not be called in a turn.
func (n *Node) Commit(shard uint32, writes func(*Shard) []row.Write) error {
	return n.propose(shard, kernel.Immediate, writes)
}
