// Package edge is the edge node: it holds the connections of clients and the state that ends with them. Everything that
// outlives a socket belongs to the core nodes, which it reaches through the messages of actors/link.
//
// This package only assembles the parts. Each of them imports only those listed before it:
//
//	conn      sockets: transports, reading, writing, timers and rate limits
//	hub       actors that own the shards: turns, calls, links, announcements and batched output
//	watch     who watches whom, and the fan-out of presence
//	rooms     entering rooms, and who sees which occupant
//	chat      entries of persistent rooms, conversations, casts and typing indicators
//	profiles  users' names and pictures, and who watches them
//	lobby     joins and lobby lists
//	catalog   pages of rooms, merged from all shards
//	session   tokens, connect, the dispatch of commands, claims and the outbox
//
// conn and hub know no feature. A feature has one Service per hub, which attaches through a hub.Feature. Package pusher
// attaches in the same way, from outside.
//
// Reading order:
//
//	config.go, edge.go     the settings; how the parts are connected
//	http.go, origin.go     the HTTP endpoints for clients; which web pages may use them
//	relay.go               requests from one edge node to another
//	ghosts.go              the audit that compares presence with sockets
//	stats.go, answers.go   metrics
package edge
