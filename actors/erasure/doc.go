// Package erasure holds the tombstones by which a shard recognizes the data of recently erased users.
package erasure
