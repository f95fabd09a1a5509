// Package pusher implements Pusher Channels: its WebSocket protocol 7, its HTTP API and its webhooks. See
// docs/reference/pusher.md.
//
// Package request validates the requests and builds the messages to core nodes, as it does for Muster's own sockets and
// HTTP API.
//
// This package keeps no state that outlives a socket. A Pusher socket is an ordinary edge socket with a different
// protocol. A channel is a room (link.ChannelRoom), subscribing enters that room, and a member of a presence channel is
// an occupant. Subscriptions are therefore announced to a new leader like those of any room. A socket that signs in
// becomes a session of its user, and that session watches the users on the watchlist.
//
// The core node sends each edge node a channel's full member list once, and then only changes. The edge node keeps the
// list to answer new subscribers. When a new leader sends its list, the differences become member_added and
// member_removed events.
//
// An event that the backend triggers is retried until the channel's shard answers. Edge nodes deduplicate events by ID,
// and deliver each once.
//
//	pusher.go, sign.go, metrics.go  the server, signatures and metrics
//	conn.go, signin.go, frames.go   one socket: its requests, its user and outgoing frames
//	channels.go                     the subscribers and members of channels
//	api.go, trigger.go, query.go    the HTTP API
//	webhook.go                      delivery of channel events to the backend
package pusher
