// Package muster is the Go client for Muster's presence, chat and lobbies.
//
//	client, err := muster.Dial(ctx, "ws://127.0.0.1:8000/v1/ws", muster.Options{
//		Token: token, DeviceID: "laptop-1", Watch: []string{"ann", "bob"},
//	})
//	…
//	for change := range client.View().Changes(ctx) {
//		fmt.Println(change.Kind, change.User, change.Presence.State)
//	}
//
// A [Client] maintains one session. It reconnects with jittered backoff, restores its watches and rooms, answers pings,
// renews the token and moves to another node when the server asks. A call made while disconnected waits for the next
// connection until its context ends, and the client retries it safely. [Client.SetBackground] disconnects it while your
// application is in the background.
//
// The [View] holds the presence of the watched users. It drops outdated updates and never guesses: if the cluster
// cannot determine a user's state, the user is unknown or keeps their earlier state, marked stale. [View.Changes] and
// [Room.Changes] merge unconsumed changes to the same user, so a slow reader's memory is bounded by the watch list.
//
// The [Outbox] holds the messages sent to this user, online or offline. The server delivers them at least once, and
// [Outbox.Deliveries] drops duplicates using its [PositionStore]. [Client.Publish] sends to another user's outbox and
// retries idempotently.
//
// A persistent room has members and a message log. [Room.Messages] yields each message once and in order,
// [Client.History] reads backward, and [Client.Send] and [Client.Post] send. The [ConversationList] tracks the user's
// rooms and unread counts, and subscribes to their messages.
//
// A [Lobby] is a persistent room with seats. [Client.CreateLobby] and [Client.JoinLobby] return one that stays up to
// date for as long as the user has a seat.
//
// A [Timeline] holds the messages of a room that are on screen, and keeps them equal to the server's. It can leave out
// replies, or show one thread ([Client.OpenThread]). An [UnreadThreadList] has the followed threads with unread
// replies. [Client.Stale] reports when to fetch anything else again.
//
// [Profiles] keeps the names and pictures of users current, and [Files] uploads attachments and gets their URLs.
//
// Every command that changes something goes through one queue, so that it takes effect once and in order. See
// [Client.Start], and [Options.Queue] to keep the queue across restarts.
//
// [Client.Commands] has a method for every command that does not manage the session, including those that have no
// method of Client.
//
// A Client stops on [Client.Bye], [Client.Close] or a permanent error. [Client.Done] is then closed, and [Client.Err]
// returns the reason. If the user has signed out or was revoked, the client discards all that it has loaded and queued.
// [Options.OnError] receives the errors that have no caller. All methods are safe for concurrent use.
//
// Source files, in reading order:
//
//	client.go, options.go              Dial and the Client's lifecycle
//	identity.go                        the user and app that a client's data belongs to
//	session.go, connect.go, socket.go  reconnecting; restoring state; one socket
//	stall.go                           leaving a silent connection
//	push.go                            passing each push to the parts that it concerns
//	ending.go, status.go               what remains when a client stops; the status of views
//	login.go, signouts.go              keeping the sign-out key; completing a sign-out later
//	storedsignouts.go                  the sign-out keys in the store
//	lifecycle.go                       disconnecting in the background
//	commands.go                        the generated method of each command, and how it is retried
//	queue.go, writes.go, queuestore.go the queue of writes; their order and inverses; storing them
//	attempts.go, storebacklog.go       the ID of each attempt; repeating what the store has failed to do
//	storedqueue.go, replacing.go       one identity's stored writes; skipping outdated ones
//	calls.go, contacts.go, publish.go  presence, contacts and publishing
//	activity.go                        reporting user input
//	view.go, room.go, outbox.go        incoming presence, occupants and outbox entries
//	room_info.go, online.go            sending a room's newest info; online lists
//	reenter.go, stale.go, typing.go    rejected rooms and missed entries; what to fetch again; typing
//	timeline.go, timeline_*.go         the messages on screen: state, window, changes, position, saved windows
//	log_copy.go                        the copy of a room's messages that open and saved windows share
//	threads.go, threads_unread.go      threads: listing, following and reading; the live list of unread ones
//	presence.go, errors.go             presence types; errors
//	persistent.go, window.go, cast.go  persistent rooms: creating, listing, searching; occupants; casts
//	messages.go, sending.go            reading and sending messages
//	list.go, conversations.go          the conversation list, live or fetched once
//	list_rows.go, list_sync.go         updating the list: with pushes; after a connect
//	list_messages.go, members.go       messages of all conversations; membership
//	chat.go, receipts.go               reactions, streamed and scheduled messages; receipts
//	profiles.go, files.go              the cache of profiles; attachments
//	lobby.go, lobby_*.go               lobbies: subscription, state, commands, joining
//	pace.go, overload.go, wake.go      rate limiting; backing off after BUSY; sleep and network changes
//	claims.go, feed.go, callbacks.go   restoring claims; buffered changes; callbacks
//	device.go                          sharing a device ID between clients
package muster
