// Package muster is the Go client of Muster: it says who is there.
//
//	client, err := muster.Dial(ctx, "ws://127.0.0.1:8000/v1/ws", muster.Options{
//		Token: token, DeviceID: "laptop-1", Watch: []string{"ann", "bob"},
//	})
//	…
//	for change := range client.View().Changes(ctx) {
//		fmt.Println(change.Kind, change.User, change.Presence.State)
//	}
//
// A [Client] keeps one session alive over as many sockets as that takes: it resumes with
// jittered back-off, declares its watch list and rooms again, answers pings, renews the
// token and moves to another node when asked. A call made while the socket is down
// waits for the next one, until its context ends; every call may safely be sent twice.
//
// The [View] is the state of the watched users. It never goes back (older versions are
// dropped) and it never guesses: a user the cluster cannot answer for keeps the earlier state,
// marked stale, or is unknown. Readers of [View.Changes] and [Room.Changes] may be slow: changes of
// one user that were not read yet become one, so that memory is bounded by the watch list.
//
// The [Outbox] is what was sent to this user while at home or away. The server gives an entry at
// least once, Deliveries gives it exactly once, as long as its [PositionStore] remembers. [Client.Publish] puts an entry
// into the outbox of another user, once, whatever fails meanwhile.
//
// A room that lasts has members and a log. [Room.Messages] gives what is said there once and in order, [Client.History] goes
// back, and [Client.Send] or [Client.Post] write. The [ConversationList] has those that the user belongs to, with what is
// unread, and hears what is said there.
//
// A [Lobby] is such a room with seats. [Client.CreateLobby] and [Client.JoinLobby] give one whose state is kept up to
// date until the user has no seat any more.
//
// A Client ends by [Client.Bye], [Client.Close] or an error that trying again cannot
// mend; then [Client.Done] is closed and [Client.Err] says why. All methods may be called from
// several goroutines.
//
// In the source, begin with
//
//	client.go, options.go              Dial, and the life of a Client
//	session.go, connect.go, socket.go  reconnects; what is declared anew; one socket
//	calls.go, contacts.go, publish.go  the commands
//	view.go, room.go, outbox.go        what comes back
//	presence.go, errors.go             what a user shows; refusals
//	lasting.go, window.go, cast.go     rooms that last: making one, who is there, what is only shown
//	messages.go, sending.go            their logs, read and written
//	list.go, conversations.go          a user's list of them, kept up to date, or asked for once
//	hear.go, members.go                what is said in all of them; who belongs to one
//	chat.go, receipts.go               reactions, messages that grow or wait; delivered and read
//	lobby.go, lobby_*.go               lobbies: following one; its state, its calls, ways into one
//	pace.go, wake.go                   the server's rate; sleep and changes of the network
//	claims.go, feed.go, callbacks.go   claims to set again; changes that wait to be read; callbacks
package muster
