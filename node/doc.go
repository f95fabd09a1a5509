// Package node puts a server together: a core, an edge or both, what stores, and what makes the process a member of a
// cluster. It is the only package that knows edge and core at once. cmd/muster runs one Node; a test or another
// program can start several in one process.
//
// A node changes nothing that belongs to the process: signals, the runtime's limits and the default logger are up to
// who starts it.
//
//	config.go, defaults.go, check.go, check_cluster.go  the settings
//	node.go, stop.go, http.go, hooks.go, push.go        start and stop, the two listeners, webhooks, the push sender
//	launch.go                                           lobbies ask for game servers
//	local.go                                            several nodes in one process
//	storage.go, membership.go, upgrade.go               the data directory, the way into a cluster, versions
//	token.go, secrets.go, reread.go                     keys, and those that change meanwhile
//	operator.go, cluster.go, replicas.go, backup.go     calls of the HTTP API that concern no app
//	usage.go, usage                                     disk usage by node, shard, app and room
//	purge.go                                            removing erased and deleted data from all disks
//	stopcheck.go                                        whether it is safe to stop a node
//	metrics.go, counters.go, audit.go                   what it tells of itself
//	durable, members                                    the store below the actors, and the other nodes
package node
