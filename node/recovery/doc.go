// Package recovery runs backups and disaster recovery on a node. It connects packages backups, owner and attachments
// to the node's shards and to the other nodes.
//
//	host.go      what the other types need of their node
//	sources.go   reading one backup from several nodes
//	schedule.go  scheduled backups and the ledger, whichever node writes them
//	empty.go     starting without data
//	takeover.go  starting after a restore, and promotion
//	replay.go    repeating the erasures and revocations that came after the backup
//	refill.go    restoring attachments
package recovery
