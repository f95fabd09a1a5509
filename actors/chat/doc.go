// Package chat is the core of rooms that last. They are made, have members and a log, and outlive everybody who is
// there. It decides and does no I/O: what a room does not hold in memory it is shown as rows, which are a part of its
// input, and what it changes it returns as rows.
//
// Who is in such a room at the moment is a matter of package room, as for all others.
//
// # The log
//
// Offsets are dense: every change that members are told of is an entry, so whoever sees the last offset knows whether
// something was missed. An entry says how many messages there have been up to it. That never falls, so what somebody
// has not read yet is the difference of two such counts, less its own messages between them.
//
// A message is stored once, as it is now. An edit or a deletion is an entry that leads to it.
//
// The epoch of a log is a number that only rises: the time at which the room was made, and how often its shard has lost
// history.
//
// # Conversations
//
// A List is which rooms a user belongs to, in the user's own shard, and how the user keeps each. How far it has read,
// and what that leaves unread, stands in its row as a member, where what is said and what it has sent is counted, too.
// Rooms and lists tell each other of memberships, blocks and erasures.
//
// # Push
//
// A room looks in rounds at what its members have not read, and tells their Pushers, each in its user's shard. A pusher
// is shown how its user can be reached, decides, and holds back what has to wait. A Token knows whose a push token is.
//
// # Files
//
//	actor.go                what an actor is given, and returns
//	room.go, config.go      a room, and its steps
//	make.go, end.go         how it begins, and ends
//	send.go, change.go      what is said, edited and deleted
//	history.go, trim.go     read again, and not kept any more
//	react.go, thread.go     reactions, replies
//	grow.go, later.go       messages that grow, and that wait for their time
//	receipts.go, timers.go  delivered and read; what happens by itself
//	cast.go, event.go       what is only shown; what the application is told
//	member.go, rights.go    who belongs to it, and may do what
//	join.go, moderate.go    how that changes: by users themselves, and by others
//	once.go                 such a change is made once, however late it comes again
//	set.go, forget.go       settings and document; users who are erased
//	read.go, list.go        how far members have read; a user's conversations
//	direct.go, tell.go      rooms of two; what rooms and lists tell each other
//	round.go, pusher.go     who has not read; what becomes of that
//	decide.go, token.go     the rule of push; whose a push token is
//	lobby.go                a room with seats
//	lobby.go, brief.go      a room with seats; one that is no conversation
//	lobby_seats.go          how seats are taken, changed and held
//	lobby_explain.go        what operators see of a lobby
//	lobby_finding.go        what is held of a lobby elsewhere, for those who look for it
//	code.go                 whose a code is
//	lobby_claim.go          seats in an exclusive group
//	lobby_party.go          a lobby that goes to another as one
//	lobby_match.go          a lobby that a queue has made
//	lobby_life.go           a lobby's timers, owner and ready check
//	lobby_server.go         its game server
//	rows.go, chat.proto     what is stored
package chat
