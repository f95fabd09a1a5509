// Package publish converts between the core's numeric enums for outboxes and contacts and their names in the protocol.
// It also maps a shard's result codes to the error codes of the protocol and the HTTP API, and defines when a publish
// is retried with the same client ID.
package publish
