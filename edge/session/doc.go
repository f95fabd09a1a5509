// Package session runs the session of each socket: it authenticates the client, attaches the session to its user's
// shard, dispatches its commands and detaches it. It also keeps what belongs to the session itself: its token, its
// status claims, its idle time and its position in the outbox.
//
// The commands of other features are listed in Service.commandTable. connect.go and end.go call those features in the
// order that the protocol requires.
//
// Reading order:
//
//	service.go, state.go      the two halves of the package; what it keeps for each socket and user
//	token.go                  verifying and refreshing tokens
//	caps.go                   applying a token's caps to commands, and to what the session already has
//	server.go                 ending a game server's credential with its launch
//	connect.go                the command connect
//	commands.go, queue.go     passing a command to package pipeline; keeping a socket's commands in order
//	moderation.go             mutes and the moderation hook outside of commands
//	work.go                   charging expensive commands to their user
//	casts.go                  keeping casts out of the way of commands
//	admit.go                  passing connects and commands through the hub's admission gate
//	transport.go              commands that a core node owns, through package runner
//	end.go                    what happens when the socket closes
//	self.go, claims.go        the user's view of themselves; claims that end with the session
//	idle.go                   becoming away, and returning
//	outbox.go, publish.go     reading the user's outbox; writing to that of another user
//	receipts.go               delivery acks, and who may see receipts
//	sessionless.go            single commands over HTTP
package session
