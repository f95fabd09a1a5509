// Package presence decides who is there, and what a user owns. It holds two pure state
// machines: User, the activation of one user (sessions, devices, claims, audience,
// contacts, outbox), and Shard, which keeps for every watched or active user of one shard
// what it shows and who wants to see it.
//
// Neither does I/O, reads a clock, starts a goroutine, logs or draws randomness: equal
// inputs give equal outputs, so that a naive model and a seeded simulator can be held
// against them and every failure can be replayed. Their callers, the actors, carry
// inputs in and effects out.
//
// A User publishes what it shows (Shown) to its Shard, which knows
// every watch (edge, watcher, watched) with the mask of fields that the watched user's
// audience grants, raises the shard's version counter, and sends one Change to each edge
// with one view per distinct mask there: the cost follows the edges, not the watchers.
// Interest and queries are answered by the Shard alone.
//
// Soft state lives at the edges: after a failover or a lost link they announce again what
// they hold. Until all have done so a Shard is settling, and says "pending" where it
// would otherwise have to say "offline".
//
// What a user owns for good leaves Step as Records, and comes back through Restore, in any
// order. An activation without sessions is stored completely and needs not stay: what ends
// meanwhile ends at the first Step after Restore, and the Shard wakes a user whose offline
// view or audience ends by itself while somebody looks. Lazy records may be lost in a crash;
// what follows from that is a redelivery, never a loss. The events user.online and user.offline follow the Marker: who was
// online by it and is announced again has not come, and who is not goes once.
//
// The outbox keeps what is needed to decide, not the bodies: a Delivery names offsets, and
// the shell reads the rows. Offsets are dense; whatever is dropped before a device has
// acked it is told to it as a Gap with the reason. A purge begins a new epoch but not new
// offsets, so that a lazy record about the old ones can never meet a new entry.
//
// Two users change together only by transfers (TransferOut, TransferIn), in order and applied
// once. The contact handshake stays symmetric when requests, answers and withdrawals
// cross, because each names the request that it is about. Whoever names
// another user, also in a rule, tells it: so a user knows whom its erasure concerns.
//
// To read it:
//
//	types.go, details.go, words.go, config.go                   what is shown, and the rules that can be set
//	input.go, durable_input.go, output.go, record.go            what a User is told, and what it says
//	command.go                                                  what comes in the words of clients, and is kept as it is
//	user.go, deadline.go                                        one step
//	attach.go, session.go, handover.go, guest.go                sessions, their graces; users who are erased after them
//	claim.go, view.go, rules.go, audience.go, sight.go          what is shown, to whom
//	relation.go, contact.go, naming.go, notify.go, transfer.go  what a user is to others
//	outbox.go, delivery.go, dedupe.go, device.go, forget.go     messages
//	vacate.go                                                   deleting the rows of users who never connected
//	reach.go, token.go                                          whether and where a push reaches the user
//	restore.go, fold.go, event.go, explain.go                   records back into a User; events; why it shows what it shows
//	shard.go, message.go, change.go                             the shard: its inputs, and a change that goes out
//	interest.go, watches.go, names.go, online.go, expiry.go     who watches; who is online; what ends by itself
//	edges.go, settle.go                                         links, announcements, the wait for them
package presence
