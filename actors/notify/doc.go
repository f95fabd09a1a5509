// Package notify decides on push notifications. It has two durable actors and does no I/O.
//
// Each user has a notifier in their own shard. Rooms report to it what the user has not read, and the shard shows it
// how the user can be reached. For each room, for the followed threads of each room, for each ringing invite and for
// the outbox, the notifier pushes, defers or drops the latest message, and retracts a push once its message is read or
// deleted. Pushes leave as events. A user without a push token has no such state, and costs no write.
//
// Each push token has an actor that ensures that the token belongs to one user.
//
// # Reading order
//
//	notify.proto  rows and messages
//	rule/         what counts and what notifies
//	decide.go     when a message is pushed
//	quiet.go      quiet hours
//	notifier.go   the notifier
//	tracking.go   ignoring rooms while the user has no push token
//	alert.go      alerts in a connected client
//	reminder.go   the event user.unread
//	badge.go      the unread total, and events that only update it
//	lobbies.go    the notifications of lobbies, which phones display side by side
//	review.go     whether a push that has waited in the sender may still go
//	explain.go    its recent decisions, for operators
//	token.go      the owner of a push token
package notify
