// Package edge is the edge node: it holds the connections of clients and the state that ends with them. Everything that
// outlives a socket belongs to the core nodes, which it reaches through the messages of actors/link.
//
// This package only assembles the parts. A hub is an edge node's actor for a share of the shards. These parts know no
// feature:
//
//	transport/conn     sockets: transports, reading, writing, timers, beats and rate limits
//	transport/tlsconn  TLS without a goroutine or a large buffer for each socket
//	transport/listen   the server's ports
//	transport/netpoll  finding readable sockets, so that an idle one needs no goroutine
//	transport/workers  the goroutines that read frames
//	admission          which commands and connects start now, later or never
//	hub                turns, calls to shards, links, announcements and batched output
//
// A feature keeps its state per hub, and attaches through a hub.Feature if it needs the hub's hooks:
//
//	feature/watch     who watches whom, and the fan-out of presence
//	feature/rooms     entering rooms, and who sees which occupant
//	feature/chat      entries of persistent rooms, conversations, casts, typing indicators and alerts
//	feature/chatsync  comparing a client's sync token with its conversations, and updating its saved messages
//	feature/profiles  users' names and pictures, and who watches them
//	feature/members   searching a room's members, and finding typed mentions
//	feature/online    sorting online lists, and each viewer's window
//	feature/lobby     joins and lobby lists
//	feature/bots      the long polls of bots' workers
//	feature/catalog   pages of rooms, merged from all shards
//	feature/archive   batches of an import, and pages of an export
//
// A command enters through one of the first three of these packages, which use the others:
//
//	session    a client's socket: tokens, connect, the order of commands, claims and the outbox
//	api        the HTTP API
//	pusher     the Pusher protocol, whose channels are rooms
//	pipeline   the stages that every command passes
//	request    validating a command, and building its link messages
//	publish    converting the core's enums and result codes to the protocol's
//	auth       verifying clients' tokens
//	secret     reading secrets
//	gametoken  the tokens for game servers and their players
//	access     which keys may call a route, and whether it is audited
//	largebody  the bound on the memory of HTTP requests in flight
//	actions    the action log, which is stored in rooms that callers cannot address
//	hooks      webhooks, and other calls to the backend
//	filestore  the bytes of attachments
//
// Packages console, ui and demo serve the admin console, the chat element and the demo.
//
// An edge node owns this state:
//
//   - Socket, ping and idle timers, rate limits. They end with the connection.
//   - Which sockets watch which users. Fan-out needs no request to a core node.
//   - The order of an online list and who sees which row, while it has a viewer. A shard reports each change once per
//     edge node, with what every possible viewer may see.
//   - A copy of a watched lobby list. It answers the node's browsers. The directory sends one notice when the list
//     changes, and the node then fetches the changes.
//
// Reading order:
//
//	config.go, edge.go     the settings; how the parts are connected
//	http.go, origin.go     the HTTP endpoints for clients; which web pages may use them
//	relay.go               requests from one edge node to another
//	ghosts.go              the audit that compares presence with sockets
//	stats.go, answers.go   metrics
package edge
