// Package match is the pure core of what spans lobbies: a user's seats in exclusive groups, and the queues of
// matchmaking. It has no I/O, clock, goroutine, lock, log or randomness. Both are a kernel.Actor.
//
// # One person, one seat
//
// A lobby writes a seat as pending and claims it from the user's Seats, which grant it or say where the user sits. The
// lobby then writes it as taken, or gives it up, and says so. Only when they hear "taken" do the Seats have another one
// released. Each of these is a tell, which is stored with its cause and arrives once and in order, so any of the three
// may die at any moment. A ticket is held in the same way, by a queue.
//
// # Matchmaking
//
// A Queue has the tickets of one Pool. The write that gives tickets a room decides a match. That room makes itself a
// lobby with their seats reserved, and tells the queue who has come.
//
// # Files
//
//	seats.go               where a user sits and waits
//	queue.go, match.proto  a queue, its steps, and what is stored
//	tickets.go             tickets come and go
//	matches.go             matches are decided, and their lobbies answer
//	outside.go             claim, commit and release
//	pool.go, traits.go     the rules of a pool; what they make of a ticket
//	search.go              who fits whom
package match
