// Package erasure holds the tombstones by which a shard recognizes the data of recently erased users. It does no I/O.
//
// A tombstone is keyed by a hash, so it does not store the ID that it helps to erase. It covers only data up to the
// time of the erasure, because a new user can take the same ID at once. Package erasurehost stores and uses them.
package erasure
