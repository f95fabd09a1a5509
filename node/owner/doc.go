// Package owner keeps a restored copy of a cluster from acting for the original.
//
// The owner of a backup location and a file bucket writes a heartbeat to both. A restored cluster starts isolated: it
// changes nothing there, and calls no backend or push service. If a related cluster's heartbeat advances, it stays
// isolated, as a copy, until an operator promotes it. If the heartbeats are silent, it takes over.
//
// An owner never becomes a copy by itself. Of two owners neither can know which one has the users, and a failing bucket
// must not stop production, so they only report each other.
//
//	standing.go   whether a node is isolated, and how its data directory records that
//	heartbeat.go  writing and watching heartbeats
//	keeper.go     doing so for a running node
package owner
