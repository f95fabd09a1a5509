// Package unread works out what the members of a room have not read, for conversation lists and push notifications.
//
// Each entry records how many messages the room had at that point. That count never decreases, so a member's unread
// count is the difference between two counts, minus their own messages in between.
//
// Sending a message only plans a push round. The round later reports to the notifier of each member who has still not
// read it. Messages that are read in time therefore cost nothing, and many messages cost as much as one.
//
// # Reading order
//
//	tally.go     what is unread, for the list and the notifier alike
//	counts.go    read positions
//	deleted.go   deleted and expired messages
//	silenced.go  the messages of authors whom a member has blocked
//	addressed.go private messages, and mentions that an edit adds
//	rounds.go    push rounds
//	holding.go   messages that a crowded room holds back
//	followed.go  replies that are also shown in the room
//	reported.go  what has been reported to absent members
package unread
