// Package edge holds the sockets of clients and what ends with them: tokens checked, pings
// and idle clocks, limits, and who here watches whom. Everything that outlives a socket is
// the core's; the two talk in the messages of actors/link.
//
// A socket costs no goroutine. netpoll tells when there is something to read, a goroutine
// reads until the kernel has no more and ends. Writing goes through one sequencer per
// socket (sequencer): a server frame is not masked, so its bytes are the same for every socket,
// and they are written straight to the descriptor without blocking. Only while the
// kernel's buffer is full does a goroutine exist that writes for that socket.
//
// Hubs are actors, each owning the shards that are equal to its number modulo the count of
// hubs: for a shard, the sessions of its users, the interest in its users and its rooms. So an
// announcement of a shard is made in one place, and nothing can precede it. What a hub has to
// tell a socket about a watched user it keeps as a reference to that user, never as bytes:
// the latest view wins, and a reader that stalls costs four bytes a user. Of what it told it keeps a sum per user and mask: a
// new leader sends every view again under versions of its own, and what shows the same is not sent on.
//
// There is a link with each core (Edge.Core). A shard is led by the core that tells the highest term in its beats; what
// comes under another term is dropped. When that changes the shard is announced to the new core; calls in flight go again if they may be
// put twice and else end as moving. A shard that no beat has named for 5 s is shown as stale, after 8 s the
// edge is not ready, after 10 s the shard's own clients are sent to another edge, and after 120 s its users are unknown; never is anyone offline for it.
//
// A change goes at once. The hub marks the sockets it concerns and sends itself a flush
// message; what was in the mailbox before it is merged into the same frames, without a
// tick. A socket waits only as package-level rules in schedule say.
//
// A crowd of connects begins a few at a time (connectQueue), so that those who are connected do not wait for all who come.
//
// What a user keeps (contacts, outbox, devices) is the core's; the edge checks, passes on and words it. A publish goes again with
// the same client id while its outcome is open. Outbox entries are neither merged nor dropped: the core's window bounds what
// can wait here, and a reader that stays full is closed and resumes. What a session has acked is all the edge keeps
// of it, and what it announces: a new leader goes on from there.
//
// A session that follows its user's contacts (follow) watches whoever is one. The core tells what changes; after a new link they are
// asked for again, as what was told meanwhile is lost.
//
// In a room most occupants are seen alike by all, and a change is encoded once. Of the others (sight) their shards say who sees what; sockets that
// see the same share a frame.
//
// One timing wheel serves pings, answers, inactivity, token expiry and deadlines; a
// heartbeat reaches no actor and no runtime timer.
//
// To read it:
//
//	accept.go, origin.go, crowd.go, connect.go                 a socket comes in, in turn, and gets its first answer
//	socket.go, table.go, wheel.go, drain.go                    what it is, its number, its deadlines, its end
//	read.go, limits.go, commands.go, package request           a frame, its cost, and what is done with a command
//	transport.go, packages request/runner and lobby            a command on its way to a core node, and its reply
//	claims.go, typing.go, publish.go, contacts.go, reading.go  the commands that need more than a question to the core
//	edge.go, hub.go, calls.go                                  the process's hubs, their mailbox, questions to shards
//	cores.go, announce.go, stale.go                            links: who leads, what is told a new leader, what if nobody is heard
//	interest.go, collector.go, follow.go, links.go             who watches whom, answers for them, what cores say
//	fanout.go, convert.go, frame.go                            a change on its way to many sockets
//	dialect.go                                                 sockets that speak Pusher's protocol: see package pusher
//	http.go, stream.go, relay.go, sessionless.go               without a WebSocket: events and posts; single commands
//	ghosts.go                                                  who is shown, compared with who has a socket
//	trace.go                                                   the spans of commands and writes that are traced
//	sequencer.go                                               the one way out to a client
//	rooms.go, sight.go, window.go, sweep.go                    who is in a room, who sees whom, and how all are told
//	lasting.go, largerooms.go, cast.go                         what rooms that last say
//	conversations.go, followers.go                             who follows them
//	games.go, package pass                                     the tokens of games
//	lobbylists.go                                              lists of lobbies that are watched
package edge
