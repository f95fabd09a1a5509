// Package archive defines the records of an export, reads them from a room's rows and imports them into a room. It
// does no I/O. docs/reference/archives.md describes the format.
//
// Message IDs increase with the offset. An imported entry stores its ID, and any other entry derives one from its
// offset. A room therefore finds a message by searching its log, and needs no rows to resume an import. The exception
// is a late message, which an update has appended out of that order, and which has a row of its own.
//
// # Updates
//
// A record for something that the room already has is merged three ways. The room remembers what the previous record
// had, so it knows whether the archive has changed a value and whether Muster has. It applies only the first kind of
// change, and only with Batch.Update. Without that, it reports them.
//
// # Reading order
//
//	records.go      the records, and the messages that carry them
//	ids.go          message IDs and offsets
//	export.go       pages of an export
//	import.go       batches of an import
//	size.go         how much of a batch fits into a step
//	members.go      importing and updating members
//	silenced.go     the unread messages of authors whom a member had blocked
//	threads.go      exporting and importing what members follow
//	source.go       what an update may trust
//	changes.go      updating messages
//	reactions.go    updating their reactions
//	settings.go     updating the settings, the document and the pins
//	blocked.go      what a user has done in a direct room while they were blocked
//	queries.go      what a room tells the command about its import
//	erased.go       keeping erased users out of an import, and the record that moves an erasure
//	erased_bans.go  the bans and mutes that outlast an erasure
//	deleted_for.go  the blocks that outlast an erasure
package archive
