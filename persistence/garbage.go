package persistence

import (
	"bytes"
	"errors"
	"math/rand/v2"

	"github.com/cockroachdb/pebble/v2"
)

// garbage estimates the bytes in tables that a compaction of the keys [from, to] would free.
type garbage struct {
	from, to []byte
	bytes    int64
}

// maxSamples is the maximum number of written keys that one measurement looks up, regardless of the write rate.
const maxSamples = 64

// changes records the writes since the last measurement: every range deletion, and a uniform sample of the keys that
// were deleted or overwritten. Recording does no I/O.
type changes struct {
	ranges  []garbage // not measured yet
	samples []sample
	keys    int // the number of keys from which the samples were drawn
	bytes   int // the total size of all batches
}

type sample struct {
	key  []byte
	size int // of the key and its new value; 0 for a deletion
}

// record adds the changes of a batch.
func (c *changes) record(b *pebble.Batch) {
	c.bytes += b.Len()
	for r := b.Reader(); ; {
		kind, key, value, ok, _ := r.Next() // the commit reports any error
		switch {
		case !ok:
			return
		case kind == pebble.InternalKeyKindRangeDelete:
			c.ranges = append(c.ranges, garbage{from: bytes.Clone(key), to: bytes.Clone(value)})
		case kind == pebble.InternalKeyKindDelete || kind == pebble.InternalKeyKindSingleDelete:
			c.sampleKey(key, 0)
		case len(key) > groupPrefix && key[groupPrefix] == partRow:
			c.sampleKey(key, len(key)+len(value))
		}
	}
}

// sampleKey performs one step of reservoir sampling.
func (c *changes) sampleKey(key []byte, size int) {
	c.keys++
	if len(c.samples) < maxSamples {
		c.samples = append(c.samples, sample{bytes.Clone(key), size})
	} else if i := rand.IntN(c.keys); i < maxSamples {
		c.samples[i] = sample{append(c.samples[i].key[:0], key...), size}
	}
}

// measure estimates the garbage that the changes have left in the tables. It underestimates point changes that have
// been flushed since, which happens only under a load at which Pebble compacts often anyway.
//
// If more than busyBytes were written, it leaves out single entries of Raft logs. These are deleted soon after they are
// flushed, so Pebble's next compaction drops them, and the estimate would outlive the garbage.
func (c *changes) measure(db *pebble.DB, busyBytes int) (found []garbage, err error) {
	for _, g := range c.ranges {
		all, err := db.EstimateDiskUsage(g.from, g.to)
		edge, edgeErr := db.EstimateDiskUsage(g.from, g.from) // even an empty range touches a block in each level
		if err := errors.Join(err, edgeErr); err != nil {
			return nil, err
		}
		if g.bytes = int64(all) - int64(edge); g.bytes > 0 {
			found = append(found, g)
		}
	}
	tables, err := db.NewIter(&pebble.IterOptions{OnlyReadGuaranteedDurable: true}) // skips the memtables
	if err != nil {
		return nil, err
	}
	for _, s := range c.samples {
		if c.bytes > busyBytes && s.key[groupPrefix] == partLog || !tables.SeekPrefixGE(s.key) {
			continue
		}
		old := tables.LazyValue()
		if freed := int64(len(s.key) + old.Len() - s.size); freed > 0 {
			found = append(found, garbage{s.key, s.key, freed * int64(c.keys) / int64(len(c.samples))})
		}
	}
	return found, tables.Close()
}

// flushedGarbage returns Pebble's own estimate, based on the deletions in its tables. It replaces the measurements that
// were lost in a restart.
func flushedGarbage(levels [][]pebble.SSTableInfo) (found []garbage) {
	for _, tables := range levels {
		for _, t := range tables {
			if n := t.TableStats.RangeDeletionsBytesEstimate + t.TableStats.PointDeletionsBytesEstimate; n > 0 {
				found = append(found, garbage{t.Smallest.UserKey, t.Largest.UserKey, int64(n)})
			}
		}
	}
	return found
}
