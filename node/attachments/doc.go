// Package attachments compares a node's rows with its file store, for the operator's commands. The rows decide which
// files exist; see package files.
//
//	inventory.go  which files the rows know
//	purge.go      finishing deletions at once, for muster purge
//	move.go       moving local files to a bucket, and pruning files that no row knows
//	backup.go     which files to back up, and putting them back
package attachments
