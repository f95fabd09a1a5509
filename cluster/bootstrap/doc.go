// Package bootstrap lets empty nodes agree on which of them starts a cluster, so that at most one cluster forms.
//
// A cluster starts with one node, and all others join it. The nodes must choose that one using only gossip, which may
// be stale or wrong. Systems that let N nodes start "when they see each other" have rolled back data by counting a node
// that had data, formed two clusters from four nodes that saw each other in pairs, or formed none because each node
// waited for another.
//
// # The rules
//
//   - A node whose data directory holds a cluster always joins it (Config.Cluster).
//   - Without a join list or expect, the node bootstraps immediately, alone.
//   - With a join list but no expect, it never bootstraps, and only joins.
//   - With a join list and expect N, the nodes exchange pledges. N is at least 2 and a majority of the planned nodes.
//
// # Pledges
//
// A node becomes the initiator when it sees at least N uninitialized nodes that expect N, itself included, and it has
// the smallest ID. It generates a cluster ID, persists it with the N smallest nodes, and asks each of the others for a
// pledge. A pledge binds a node to one cluster ID, and is persisted before the node replies. With all N pledges,
// including its own, the initiator persists that it has won, and bootstraps. If a node refuses, or does not reply
// within 5 s, the initiator abandons the attempt and retries after 1 to 3 s. A node that sees any initialized node
// stops and joins its cluster.
//
// An initiator numbers its attempts. To abandon one, it persists the next number, and only then sends that number to
// the others. A node that receives it is released from its pledge to an earlier attempt, and rejects any delayed
// message with an earlier number. Every message carries the number, so the initiator need not remember which nodes to
// release.
//
// Two bootstraps would need two sets of N pledges. Since N is a majority of the planned nodes, the sets would share a
// node. But a node pledges to one ID at a time, and is released only by an initiator that can no longer win. Stale
// gossip, wrong clocks and lost messages can delay a bootstrap, but cannot cause a second one. Only two things can:
// running more nodes than the join list names, or wiping a disk, and with it a pledge, during a bootstrap.
//
// If an initiator loses its disk while other nodes are pledged to it, they wait forever, because it may have
// bootstrapped. Their logs then name that node and the file to remove.
//
// # Durability
//
// The file "birth" in the data directory holds the node's ID, its own attempt, its pledge, and the highest attempt
// number received from each other node. The file is replaced atomically, and synced along with its directory. It
// remains after the node is initialized. The directory is locked while a Bootstrap is open.
//
// Type machine implements the protocol without a clock, disk, network or goroutine, and Bootstrap is a thin driver
// around it. A simulator runs the machine through thousands of seeds with lost, duplicated and reordered messages,
// partitions, stale gossip, and crashes before and after every write.
package bootstrap
