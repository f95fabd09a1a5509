package members

import (
	"context"

	"muster/cluster/meta"
	"muster/cluster/stream"
)

// Cores returns the core nodes that belong to the cluster, whether they are running or not. It needs no quorum: the
// list is the last one that this node received from the meta group.
func (n *Node) Cores() (cores []meta.Node) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range n.nodeTable {
		if m.State != meta.Lost && m.State != meta.Left {
			cores = append(cores, m)
		}
	}
	return cores
}

// HandleCoreCall registers the handler of a method that other core nodes invoke with CallCore.
func (n *Node) HandleCoreCall(method string, handle func(ctx context.Context, request []byte) ([]byte, error)) {
	n.raft.Handle(method, false, func(ctx context.Context, _ stream.Peer, request []byte) ([]byte, error) {
		return handle(ctx, request)
	})
}

// CallCore invokes a method on a core node. It returns the errors of stream.Net.Call.
func (n *Node) CallCore(ctx context.Context, node uint64, method string, request []byte) ([]byte, error) {
	return n.raft.Call(ctx, node, method, request)
}
