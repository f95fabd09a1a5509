// Package seating is the pure core of a lobby: who has which seat, and what happens next. It has no I/O, clock,
// goroutine, lock, log or randomness.
//
// A lobby is a room that lasts, and takes members, log and document from package chat. This package knows nothing of
// them: a Step changes seats and notes which, and the room makes memberships and one entry of that.
//
// # Files
//
//	lobby.go, lobby.proto  a lobby, its steps, and what is stored
//	seats.go, types.go     seats are given and freed; teams and spectators
//	join.go, data.go       who gets in; what members keep with their seats
//	passes.go              invites, and the waiting line
//	finding.go             its code, and its row in the list
//	claim.go, claim.proto  seats in an exclusive group
//	match.go               where a party went; who is awaited in a match
//	life.go, life.proto    what a lobby is shown of the world; outages, and when it has to be awake
//	grace.go, owner.go     members who are disconnected; who owns the lobby
//	ready.go, launch.go    ready check and countdown; the game and its server
package seating
