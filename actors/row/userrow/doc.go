// Package userrow converts the records of package presence to rows and back. Start with the table in kinds.go, then
// read record.go.
//
// All rows of a user lie in one range, except for the online row, dedupe rows and expiry rows. Loading a user is one
// get or one scan. Erasing one is a range delete plus the index rows.
//
// Publishing to an outbox writes two rows: the entry and its dedupe row. The entry implies the rest for as long as it
// exists: the outbox's head is the offset of the last entry, and a sender's counts are those in their last entry. The
// step that drops such an entry writes the outbox row or the sender's floor instead. Entries of a user that expire in
// the same hour, or in the same minute if they are short-lived, share a row of the expiry index.
package userrow
