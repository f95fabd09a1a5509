// Package gossip tracks which nodes are alive, along with their roles and addresses.
//
// It wraps memberlist, which implements SWIM with the Lifeguard extensions. Gossip is only a hint. It determines which
// nodes to connect to, which edge nodes a shard waits for, and when to act on an expired lease. It never determines the
// membership of a Raft group, so late, lost or false gossip only costs time.
//
// # Files
//
//	gossip.go, join.go       starting and leaving; joining and rejoining
//	member.go, table.go      a node's metadata; the table of members
//	delegate.go, traffic.go  memberlist's callbacks and transport
//	keys.go, log.go          key rotation; rate-limited logging
//
// # One name per process
//
// memberlist identifies a node by name and address. A restarted process must first refute what others remember of its
// predecessor, and at a new address it is rejected until the predecessor is declared dead. This package therefore gives
// memberlist the node's name plus Member.Incarnation, the process's start time, which is unrelated to SWIM's
// incarnation number. Each process is then a separate member, its first message reveals the restart, and Status can
// report on a specific process.
//
// If two processes have the same node ID, or the same name and address, only the newer is visible. The older one counts
// as dead, even before its probes fail. Two live processes with the same name and different node IDs are an operator's
// mistake, which is logged as an error within 10 s.
//
// # Failure detection
//
// A node sends a probe every 500 ms, and falls back to indirect probes after 200 ms without an ack. If those fail too,
// the target is suspected. The suspicion timeout is 1.5 s if another node confirms it, and 3 s otherwise, so a dead
// node is detected in 2 to 5 s. memberlist's default SuspicionMaxTimeoutMult of 6 would make the last of three nodes
// wait 9 s. Updates are gossiped every 100 ms, and a full push/pull sync with a random member runs every 10 s.
//
// # Foreign clusters
//
// Four things keep clusters apart: the label (the cluster's name) on every packet, the encryption key, and two checks
// of the cluster ID in the metadata. The ID is checked on a join, and again for each alive message, because gossip can
// also merge clusters through a third node. A node without a cluster ID uses that of the members it sees, so that it
// cannot bridge two clusters.
//
// # Healing partitions
//
// memberlist forgets dead nodes after 30 s, so a longer partition would never heal. JoinLoop therefore keeps running.
// Every 5 s, it tries each address in the join list that no live member has, and the addresses of members lost in the
// last 24 h. For ten minutes after a loss, it tries every second.
//
// # Limits
//
// The metadata is a version byte followed by protobuf fields, and unknown fields are skipped. It has at most 512 bytes,
// of which 64 are reserved for the cluster ID. Names have 1 to 128 bytes. The last 1,024 departed processes are
// remembered.
package gossip
