// Package api is the HTTP API for an application's backend, on a listener of its
// own: it asks and acts for users, and serves health and metrics.
//
// It holds no state. Each call becomes messages to the shards it concerns, sent
// through a Caller; a batch goes to its shards in parallel and answers 200 with a
// result per item. What a shard cannot say is "unknown", never offline.
//
// The OpenAPI document is generated from the handlers, so it cannot lie; a golden
// file in cmd/muster, with the calls that node adds (see Operator), shows each
// change of it in review. Every error, those of the router, of the decoder and of a
// panic too, has the one body of docs/reference/errors.md.
//
// To read it:
//
//	api.go, serve.go, http.go, keys.go, errors.go  every call: its key, its form, its errors
//	command.go, users.go, item.go                  a command of the socket by HTTP; ids; one of a batch
//	presence.go, lists.go, rooms.go                who is there
//	routes.go, params.go, message.go               generated operations for commands; their parameters and bodies
//	lasting.go, members.go, conversations.go       operations on persistent rooms that have logic of their own
//	finding.go, life.go, seats.go, servers.go      the same for lobbies; what a game server may call
//	acts.go, owned.go, relations.go, contacts.go   what is done for a user
//	publish.go, outbox.go                          the outbox
//	events.go, stream.go, cursor.go                what happened
//	operator.go, actions.go, health.go             for those who run it
package api
