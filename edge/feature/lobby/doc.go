// Package lobby is the edge node's part of lobbies, for sockets and the HTTP API.
//
//	join.go        a join from start to finish, usually in the stages find, consent and seat
//	directory.go   the queries that list lobbies, and find one by code, by friend or for a quick join
//	gate.go        what shields a room from a storm of joins: a queue, and a short memory of full lobbies
//	lists.go       the lobby lists that sessions watch
package lobby
