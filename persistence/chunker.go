package persistence

import (
	"crypto/sha256"

	"github.com/cespare/xxhash/v2"
)

// Chunks average 16 KiB. Smaller ones would grow the manifest and the chunk cache.
// Changing how rows are cut is safe, but makes the next incremental backup as large as a full one.
const (
	minChunkBytes  = 8 << 10
	chunkCutSpread = 8 << 10 // the mean distance from minChunkBytes to the cut
	maxChunkBytes  = 64 << 10
)

// chunk is a run of consecutive rows of one group, encoded as in a snapshot.
type chunk struct {
	hash chunkHash
	rows []byte // nil if only the hash is known

	patch *chunkPatch // if set, an increment stores this instead of the rows
}

func newChunk(rows []byte) chunk {
	sum := sha256.Sum256(rows)
	return chunk{hash: chunkHash(sum[:hashSize]), rows: rows}
}

// chunker cuts rows into chunks. The cuts depend only on the rows, so every replica finds the same chunks, and an
// insertion or deletion changes only the chunks near it.
type chunker struct{ rows []byte }

// add appends a row and reports whether it completes the chunk.
func (c *chunker) add(key, value []byte) bool {
	c.rows = appendBytes(appendBytes(c.rows, key), value)
	if len(c.rows) < minChunkBytes {
		return false
	}
	return len(c.rows) >= maxChunkBytes || xxhash.Sum64(key)%chunkCutSpread < uint64(len(key)+len(value))
}

// cut returns the rows added since the last cut. They are valid until the next add.
func (c *chunker) cut() chunk {
	rows := c.rows
	c.rows = c.rows[:0]
	return newChunk(rows)
}
