// Package durable connects a node's actors to the store that holds their rows, and to the Raft engine that replicates
// them. It adds no logic of its own. It exists so that the server, the benchmark and the crash tests all assemble these
// three in the same way.
package durable
